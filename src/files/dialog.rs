//! The files dialog: open a file or export the run.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_render::export::options::{Choice, What};
use quorate_render::export::svg;
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::animation::FilmButton;
use super::controls::{options, what_list};
use super::export::Export;
use super::preview::{Made, Preview};
use crate::browser::{clipboard, file_io};
use crate::context::{Button, use_page};
use crate::dialogs::help::Dialog;

#[derive(Clone, PartialEq, Properties)]
pub struct FilesSheetProps {
    /// The export to preview; `None` while the dialog is closed.
    pub export: Option<Rc<Export>>,
    pub on_choice: Callback<Choice>,
    /// Why the last file was rejected.
    pub refused: Option<Say>,
}

#[component]
pub fn FilesSheet(props: &FilesSheetProps) -> Html {
    let lang = use_page().lang;
    html! {
        <Dialog id="files-sheet" open={props.export.is_some()} title={t(lang, key!("export.title"))}
            closes={Intent::Files(FilesIntent::Close)}>
            if let Some(export) = &props.export {
                <div class="files">
                    { head(props.refused.as_ref(), lang) }
                    <div class="files-body">
                        { what_list(lang, export.choice, &props.on_choice) }
                        <div class="files-made">
                            { options(lang, export.choice, export.span, &props.on_choice) }
                            <Output export={export.clone()} />
                        </div>
                    </div>
                </div>
            }
        </Dialog>
    }
}

/// Renders the open button and the last load error.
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
    export: Rc<Export>,
}

/// The preview and the buttons that save it.
#[component]
fn Output(props: &OutputProps) -> Html {
    let page = use_page();
    let export = &props.export;
    let (choice, theme) = (export.choice, export.setting.theme);
    let canvas = use_node_ref();
    let failed = page.wants::<()>(Intent::Files(FilesIntent::Refused(say!("file.unsaved"))));
    let save = {
        let (export, failed) = (export.clone(), failed.clone());
        move |_: MouseEvent| {
            let (ending, kind) = choice.what.ending();
            let name = export.file_name(ending);
            let saved = match &export.content {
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
        let (export, canvas) = (export.clone(), canvas.clone());
        move |_: MouseEvent| {
            let name = export.file_name("png");
            let painted = canvas.cast::<HtmlCanvasElement>();
            let saved = painted.map(|canvas| file_io::save_canvas(name, &canvas, failed.clone()));
            if !matches!(saved, Some(Ok(()))) {
                failed.emit(());
            }
        }
    };
    let copy = {
        let (export, page) = (export.clone(), page.clone());
        move |_: MouseEvent| {
            if let Made::Text(text) = &export.content {
                let page = page.clone();
                clipboard::copy(text, move |done| {
                    page.want(Intent::Files(FilesIntent::Copied(done)));
                });
            }
        }
    };
    html! {
        <>
            <Preview made={export.content.clone()} {theme} {canvas} />
            if choice.what == What::Film {
                <FilmButton export={export.clone()} />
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
