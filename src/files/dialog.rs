//! The sheet of files: one to open, and everything that the run can be saved as.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_render::export::options::{Choice, Setting, What};
use quorate_render::export::svg;
use quorate_session::files::FilesIntent;
use quorate_session::{Intent, SharedRun};
use quorate_sim::scenario::file::{Caption, ScenarioFile};
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::animation::FilmButton;
use super::controls::{options, what_list};
use super::preview::{Made, Preview};
use crate::browser::{clipboard, file_io};
use crate::context::{Button, use_page};
use crate::dialogs::help::Dialog;

#[derive(Clone, PartialEq, Properties)]
pub struct FilesSheetProps {
    pub open: bool,
    /// What is made, until something else is chosen.
    pub what: What,
    pub setting: Setting,
    /// Why the last file was refused.
    pub refused: Option<Say>,
    pub opened: Option<Rc<ScenarioFile>>,
    /// What there is to say about the run.
    pub captions: Rc<[Caption]>,
    /// The run, and what changes with what it shows.
    pub player: Run,
}

/// The run as of one revision.
#[derive(Clone)]
pub struct Run {
    pub player: SharedRun,
    pub revision: u64,
}

impl PartialEq for Run {
    fn eq(&self, other: &Run) -> bool {
        Rc::ptr_eq(&self.player, &other.player) && self.revision == other.revision
    }
}

#[component]
pub fn FilesSheet(props: &FilesSheetProps) -> Html {
    let lang = use_page().lang;
    let end = props.captions.last().map(|last| last.at);
    let choice = use_state_eq(|| Choice::of(props.what, end));
    let set = {
        let choice = choice.setter();
        Callback::from(move |chosen| choice.set(chosen))
    };
    let span = || {
        let player = props.player.player.borrow();
        choice.span(&player, props.setting.window)
    };
    html! {
        <Dialog id="files-sheet" open={props.open} title={t(lang, key!("export.title"))}
            closes={Intent::Files(FilesIntent::Close)}>
            if props.open {
                <div class="files">
                    { head(props.refused.as_ref(), lang) }
                    <div class="files-body">
                        { what_list(lang, *choice, &set) }
                        <div class="files-made">
                            { options(lang, *choice, span(), &set) }
                            <Output sheet={props.clone()} choice={*choice} />
                        </div>
                    </div>
                </div>
            }
        </Dialog>
    }
}

/// Opening, and why that did not work.
fn head(refused: Option<&Say>, lang: Lang) -> Html {
    html! {
        <div class="files-open">
            <Button id="open-file" wants={Intent::Files(FilesIntent::Choose)}>
                { t(lang, key!("export.open")) }
            </Button>
            <span>{ t(lang, key!("export.drop")) }</span>
            if let Some(why) = refused {
                <p class="files-refused" role="alert" data-testid="file-refused">
                    { render(&say!("file.refused", why = why.clone()), lang) }
                </p>
            }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct OutputProps {
    sheet: FilesSheetProps,
    choice: Choice,
}

/// What is made of the run, and the buttons that save it. Made anew only when something changes.
#[component]
fn Output(props: &OutputProps) -> Html {
    let page = use_page();
    let OutputProps { sheet, choice } = props;
    let theme = sheet.setting.theme;
    let canvas = use_node_ref();
    let made = use_memo(props.clone(), |props| {
        let OutputProps { sheet, choice } = props;
        let player = sheet.player.player.borrow();
        match choice.picture(&player, sheet.setting) {
            Some(picture) => Made::Picture(Rc::new(picture)),
            None => Made::Text(
                choice
                    .text(&player, sheet.opened.as_deref(), sheet.setting)
                    .into(),
            ),
        }
    });
    let failed = page.wants::<()>(Intent::Files(FilesIntent::Refused(say!("file.unsaved"))));
    // What is saved is what is seen.
    let save = {
        let (player, choice) = (sheet.player.player.clone(), *choice);
        let (made, failed) = (made.clone(), failed.clone());
        move |_: MouseEvent| {
            let (ending, kind) = choice.what.ending();
            let name = choice.file_name(&player.borrow(), ending);
            let saved = match &*made {
                Made::Text(text) => file_io::save_text(&name, kind, text),
                Made::Picture(picture) => {
                    file_io::save_text(&name, kind, &svg::write(picture, theme))
                }
            };
            if saved.is_err() {
                failed.emit(());
            }
        }
    };
    let save_painted = {
        let (player, choice, canvas) = (sheet.player.player.clone(), *choice, canvas.clone());
        move |_: MouseEvent| {
            let name = choice.file_name(&player.borrow(), "png");
            let painted = canvas.cast::<HtmlCanvasElement>();
            let saved = painted.map(|canvas| file_io::save_canvas(name, &canvas, failed.clone()));
            if !matches!(saved, Some(Ok(()))) {
                failed.emit(());
            }
        }
    };
    let copy = {
        let (made, page) = (made.clone(), page.clone());
        move |_: MouseEvent| {
            if let Made::Text(text) = &*made {
                let page = page.clone();
                clipboard::copy(text, move |done| {
                    page.want(Intent::Files(FilesIntent::Copied(done)));
                });
            }
        }
    };
    html! {
        <>
            <Preview made={(*made).clone()} {theme} {canvas} />
            if choice.what == What::Film {
                <FilmButton sheet={sheet.clone()} choice={*choice} />
            } else {
                <div class="files-buttons">
                    if choice.what.is_picture() {
                        <>
                            <button type="button" class="primary" data-testid="save-export" onclick={save}>
                                { page.t(key!("export.svg")) }
                            </button>
                            <button type="button" data-testid="save-png" onclick={save_painted}>
                                { page.t(key!("export.png")) }
                            </button>
                        </>
                    } else {
                        <>
                            <button type="button" class="primary" data-testid="save-export" onclick={save}>
                                { page.t(key!("export.save")) }
                            </button>
                            <button type="button" data-testid="copy-export" onclick={copy}>
                                { page.t(key!("export.copy")) }
                            </button>
                        </>
                    }
                </div>
            }
        </>
    }
}
