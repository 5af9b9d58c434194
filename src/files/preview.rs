//! The export preview: the image, or the beginning of the text.

use std::rc::Rc;

use quorate_core::i18n::{render, t};
use quorate_core::{key, msg};
use quorate_render::picture::{Picture, Theme};
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use crate::browser::canvas::draw_for_export;
use crate::context::use_app_context;

#[derive(Clone, PartialEq)]
pub(crate) enum ExportContent {
    Text(AttrValue),
    Picture(Rc<Picture>),
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PreviewProps {
    pub content: ExportContent,
    pub theme: Theme,
    /// The canvas on which an image is painted. PNG export reads it back.
    pub canvas: NodeRef,
}

/// Pixels per unit, high enough for a full-size slide.
const SCALE: f64 = 2.0;
const MAX_PREVIEW_CHARS: usize = 40_000;

#[component]
pub(crate) fn Preview(props: &PreviewProps) -> Html {
    let lang = use_app_context().lang;
    let deps = (props.content.clone(), props.theme, props.canvas.clone());
    use_effect_with(deps, |(content, theme, canvas)| {
        if let (ExportContent::Picture(picture), Some(canvas)) =
            (content, canvas.cast::<HtmlCanvasElement>())
        {
            // Canvas calls fail only on invalid numbers, which pictures do not contain.
            draw_for_export(&canvas, picture, *theme, SCALE).ok();
        }
    });
    match &props.content {
        // Focusable, so that a wide image can be scrolled with the keyboard.
        ExportContent::Picture(picture) => html! {
            <div key="picture" class="files-preview" tabindex="0" role="group"
                aria-label={t(lang, key!("export.preview"))}>
                <canvas class="files-picture" role="img" data-testid="export-picture"
                    aria-label={picture.title.clone()} ref={props.canvas.clone()} />
            </div>
        },
        ExportContent::Text(text) => {
            let end = text
                .char_indices()
                .nth(MAX_PREVIEW_CHARS)
                .map(|(index, _)| index);
            let omitted = end.map(|index| text[index..].chars().count() as u32);
            html! {
                <div key="text" class="files-text">
                    <pre tabindex="0" data-testid="export-text" aria-label={t(lang, key!("export.preview"))}>
                        { end.map_or_else(|| text.to_string(), |index| text[..index].to_owned()) }
                    </pre>
                    if let Some(count) = omitted {
                        <p class="files-truncated">{ render(&msg!("export.truncated", count = count), lang) }</p>
                    }
                </div>
            }
        }
    }
}
