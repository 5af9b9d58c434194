//! GIF export. The run is replayed and painted frame by frame, yielding between frames to keep the
//! page responsive.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use gloo::utils::document;
use quorate_core::i18n::{render, t};
use quorate_core::{key, msg};
use quorate_render::export::animation::Animation;
use quorate_render::export::gif::GifEncoder;
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::export::Export;
use crate::browser::canvas::draw_for_export;
use crate::browser::file_io;
use crate::context::use_app_context;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct GifButtonProps {
    pub export: Rc<Export>,
}

#[component]
pub(crate) fn GifButton(props: &GifButtonProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let progress = use_state(|| None::<u32>);
    let cancelled = use_memo((), |()| Cell::new(false));
    {
        let cancelled = cancelled.clone();
        use_effect_with((), move |()| move || cancelled.set(true));
    }
    let start = {
        let export = props.export.clone();
        let progress = progress.setter();
        let cancelled = cancelled.clone();
        move |_: MouseEvent| {
            let export = export.clone();
            let name = export.file_name("gif");
            cancelled.set(false);
            let progress = progress.clone();
            let cancelled = cancelled.clone();
            let context = context.clone();
            spawn_local(async move {
                let gif = encode_gif(&export, &cancelled, &progress).await;
                progress.set(None);
                let saved =
                    gif.map(|gif| gif.map(|gif| file_io::save_bytes(&name, "image/gif", &gif)));
                if !matches!(saved, Ok(None | Some(Ok(())))) {
                    context.dispatch(Intent::Files(FilesIntent::Failed(msg!("file.save_failed"))));
                }
            });
        }
    };
    html! {
        <div class="files-buttons">
            if let Some(percent) = *progress {
                <>
                    <button key="stop" type="button" data-testid="gif-cancel"
                        onclick={move |_| cancelled.set(true)}>
                        { t(lang, key!("export.animation.stop")) }
                    </button>
                    <p class="files-progress" role="status" data-testid="gif-progress">
                        { render(&msg!("export.animation.progress", percent = percent), lang) }
                    </p>
                </>
            } else {
                <button key="make" type="button" class="primary" data-testid="save-export" onclick={start}>
                    { t(lang, key!("export.animation.start")) }
                </button>
            }
        </div>
    }
}

/// Encodes the GIF, or returns `None` if `cancelled` is set. Reports the percentage done through
/// `progress`.
async fn encode_gif(
    export: &Export,
    cancelled: &Rc<Cell<bool>>,
    progress: &UseStateSetter<Option<u32>>,
) -> Result<Option<Vec<u8>>, JsValue> {
    let to_js_error = |error: &dyn std::fmt::Display| JsValue::from_str(&error.to_string());
    let run = quorate_run::open(&export.scenario).map_err(|error| to_js_error(&error.key))?;
    let captions = if export.options.narrate {
        export.captions.clone()
    } else {
        [].into()
    };
    let mut animation = Animation::new(run, export.span, captions, export.export_context);
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
    let theme = export.export_context.theme;
    let mut encoder: Option<GifEncoder> = None;
    loop {
        progress.set(Some(animation.percent_done()));
        // Yield, so that the page can render and handle the stop button.
        TimeoutFuture::new(0).await;
        if cancelled.get() {
            return Ok(None);
        }
        let Some(frame) = animation.next() else {
            break;
        };
        let picture = frame.picture;
        let (width, height) = (picture.width as u16, picture.height as u16);
        let context = draw_for_export(&canvas, &picture, theme, 1.0)?;
        let image = context.get_image_data(0.0, 0.0, picture.width, picture.height)?;
        let pixels = image.data().0;
        if encoder.is_none() {
            encoder =
                Some(GifEncoder::new(width, height, theme).map_err(|error| to_js_error(&error))?);
        }
        if let Some(encoder) = &mut encoder {
            encoder
                .add_frame(&pixels, (frame.duration_ms / 10.0).round() as u16)
                .map_err(|error| to_js_error(&error))?;
        }
    }
    encoder
        .map(|encoder| encoder.finish().map_err(|error| to_js_error(&error)))
        .transpose()
}
