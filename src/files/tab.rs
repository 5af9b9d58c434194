//! The Files tab of the share dialog: open a file or export the run.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_render::export::options::ExportKind;
use quorate_render::export::svg;
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::animation::GifButton;
use super::controls::{format_list, options};
use super::export::Export;
use super::preview::{ExportContent, Preview};
use crate::browser::{clipboard, file_io};
use crate::context::{Button, use_app_context};

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct FilesTabProps {
    pub export: Rc<Export>,
    /// Why the last file was rejected.
    pub error: Option<LocalizedMsg>,
}

#[component]
pub(crate) fn FilesTab(props: &FilesTabProps) -> Html {
    let export = &props.export;
    let context = use_app_context();
    let lang = context.lang;
    let on_options = context
        .on_intent
        .reform(|options| Intent::Files(FilesIntent::SetExportOptions(options)));
    html! {
        <div class="files">
            { open_section(props.error.as_ref(), lang) }
            <div class="files-body">
                { format_list(lang, export.options, &on_options) }
                <div class="files-output">
                    { options(lang, export.options, export.span, &on_options) }
                    <Output export={export.clone()} />
                </div>
            </div>
        </div>
    }
}

/// Renders the open button and the last load error.
fn open_section(error: Option<&LocalizedMsg>, lang: Lang) -> Html {
    html! {
        <div class="files-open">
            <Button id="open-file" intent={Intent::Files(FilesIntent::Browse)}>
                { t(lang, key!("export.open")) }
            </Button>
            <span>{ t(lang, key!("export.drop")) }</span>
            if let Some(reason) = error {
                <p class="files-error" role="alert" data-testid="file-error">
                    { render(&msg!("file.rejected", reason = reason.clone()), lang) }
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
    let context = use_app_context();
    let export = &props.export;
    let options = export.options;
    let theme = export.export_context.theme;
    let canvas = use_node_ref();
    let on_error =
        context.callback::<()>(Intent::Files(FilesIntent::Failed(msg!("file.save_failed"))));
    let save = {
        let export = export.clone();
        let on_error = on_error.clone();
        move |_: MouseEvent| {
            let (extension, mime_type) = options.kind.extension_and_mime();
            let name = export.file_name(extension);
            let saved = match &export.content {
                ExportContent::Text(text) => file_io::save_text(&name, mime_type, text),
                ExportContent::Picture(picture) => {
                    file_io::save_text(&name, mime_type, &svg::to_svg(picture, theme))
                }
            };
            if saved.is_err() {
                on_error.emit(());
            }
        }
    };
    let save_png = {
        let export = export.clone();
        let canvas = canvas.clone();
        move |_: MouseEvent| {
            let name = export.file_name("png");
            let element = canvas.cast::<HtmlCanvasElement>();
            let saved = element.map(|canvas| file_io::save_canvas(name, &canvas, on_error.clone()));
            if !matches!(saved, Some(Ok(()))) {
                on_error.emit(());
            }
        }
    };
    let copy = {
        let export = export.clone();
        let context = context.clone();
        move |_: MouseEvent| {
            if let ExportContent::Text(text) = &export.content {
                let context = context.clone();
                clipboard::copy(text, move |copied| {
                    context.dispatch(Intent::Files(FilesIntent::Copied(copied)));
                });
            }
        }
    };
    html! {
        <>
            <Preview content={export.content.clone()} {theme} {canvas} />
            if options.kind == ExportKind::Gif {
                <GifButton export={export.clone()} />
            } else {
                <div class="files-buttons">
                    if options.kind.is_picture() {
                        <>
                            <button type="button" class="primary" data-testid="save-export" onclick={save}>
                                { context.t(key!("export.svg")) }
                            </button>
                            <button type="button" data-testid="save-png" onclick={save_png}>
                                { context.t(key!("export.png")) }
                            </button>
                        </>
                    } else {
                        <>
                            <button type="button" class="primary" data-testid="save-export" onclick={save}>
                                { context.t(key!("export.save")) }
                            </button>
                            <button type="button" data-testid="copy-export" onclick={copy}>
                                { context.t(key!("export.copy")) }
                            </button>
                        </>
                    }
                </div>
            }
        </>
    }
}
