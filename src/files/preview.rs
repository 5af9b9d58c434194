//! The export preview: the image, or the beginning of the text.

use std::rc::Rc;

use quorate_core::i18n::{render, t};
use quorate_core::{key, say};
use quorate_render::picture::{Picture, Theme};
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use crate::browser::canvas::draw;
use crate::context::use_page;

#[derive(Clone, PartialEq)]
pub enum Made {
    Text(AttrValue),
    Picture(Rc<Picture>),
}

#[derive(Clone, PartialEq, Properties)]
pub struct PreviewProps {
    pub made: Made,
    pub theme: Theme,
    /// The canvas on which an image is painted. PNG export reads it back.
    pub canvas: NodeRef,
}

/// Pixels per unit, high enough for a full-size slide.
const SCALE: f64 = 2.0;
const SHOWN_MAX: usize = 40_000;

#[component]
pub fn Preview(props: &PreviewProps) -> Html {
    let lang = use_page().lang;
    let drawn = (props.made.clone(), props.theme, props.canvas.clone());
    use_effect_with(drawn, |(made, theme, canvas)| {
        if let (Made::Picture(picture), Some(canvas)) = (made, canvas.cast::<HtmlCanvasElement>()) {
            // Canvas calls fail only on invalid numbers, which pictures do not contain.
            draw(&canvas, picture, *theme, SCALE).ok();
        }
    });
    match &props.made {
        // Focusable, so that a wide image can be scrolled with the keyboard.
        Made::Picture(picture) => html! {
            <div key="picture" class="files-room" tabindex="0" role="group"
                aria-label={t(lang, key!("export.preview"))}>
                <canvas class="files-picture" role="img" data-testid="export-picture"
                    aria-label={picture.title.clone()} ref={props.canvas.clone()} />
            </div>
        },
        Made::Text(text) => {
            let end = text.char_indices().nth(SHOWN_MAX).map(|(at, _)| at);
            let more = end.map(|at| text[at..].chars().count() as u32);
            html! {
                <div key="text" class="files-text">
                    <pre tabindex="0" data-testid="export-text" aria-label={t(lang, key!("export.preview"))}>
                        { end.map_or_else(|| text.to_string(), |at| text[..at].to_owned()) }
                    </pre>
                    if let Some(count) = more {
                        <p class="files-more">{ render(&say!("export.more", count = count), lang) }</p>
                    }
                </div>
            }
        }
    }
}
