//! GIF export. The run is replayed and painted frame by frame, yielding between frames to keep the
//! page responsive.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use gloo::utils::document;
use quorate_core::i18n::{Lang, render, t, with_fallback};
use quorate_core::ids::Micros;
use quorate_core::{key, msg};
use quorate_render::export::gif::{FrameTiming, GifEncoder, schedule_frames};
use quorate_render::export::options::ExportContext;
use quorate_render::export::stage::{self, FrameKind};
use quorate_run::probe::{Diagnosis, ProbeCacheKey, diagnose};
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Caption;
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

struct GifJob {
    scenario: Scenario,
    frames: Vec<FrameTiming>,
    captions: Rc<[Caption]>,
    export_context: ExportContext,
}

#[component]
pub(crate) fn GifButton(props: &GifButtonProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let progress = use_state(|| None::<(usize, usize)>);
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
            let captions = if export.options.narrate {
                export.captions.clone()
            } else {
                [].into()
            };
            let pauses: Vec<Micros> = captions.iter().map(|caption| caption.at).collect();
            let job = GifJob {
                scenario: export.scenario.clone(),
                frames: schedule_frames(export.span, export.options.seconds, &pauses),
                captions,
                export_context: export.export_context,
            };
            let name = export.file_name("gif");
            cancelled.set(false);
            let progress = progress.clone();
            let cancelled = cancelled.clone();
            let context = context.clone();
            spawn_local(async move {
                let gif = encode_gif(&job, &cancelled, &progress).await;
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
            if let Some((progress, total)) = *progress {
                <>
                    <button key="stop" type="button" data-testid="gif-cancel"
                        onclick={move |_| cancelled.set(true)}>
                        { t(lang, key!("export.animation.stop")) }
                    </button>
                    <p class="files-progress" role="status" data-testid="gif-progress">
                        { render(
                            &msg!("export.animation.progress", done = progress as u32, total = total as u32),
                            lang,
                        ) }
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

fn caption_text(caption: &Caption, lang: Lang) -> &str {
    with_fallback(lang, &caption.en, &caption.zh).0
}

/// Encodes the GIF, or returns `None` if `cancelled` is set. Reports (finished, total) frames through
/// `progress`.
async fn encode_gif(
    job: &GifJob,
    cancelled: &Rc<Cell<bool>>,
    progress: &UseStateSetter<Option<(usize, usize)>>,
) -> Result<Option<Vec<u8>>, JsValue> {
    let to_js_error = |error: &dyn std::fmt::Display| JsValue::from_str(&error.to_string());
    let mut run = quorate_run::open(&job.scenario).map_err(|error| to_js_error(&error.key))?;
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
    let ExportContext {
        lang,
        theme,
        layout,
        pending_quiz_at,
        ..
    } = job.export_context;
    let mut encoder: Option<GifEncoder> = None;
    let mut cached: Option<(ProbeCacheKey, Diagnosis)> = None;
    for (number, frame) in job.frames.iter().enumerate() {
        progress.set(Some((number, job.frames.len())));
        // Yield, so that the page can render and handle the stop button.
        TimeoutFuture::new(0).await;
        if cancelled.get() {
            return Ok(None);
        }
        run.advance_to(frame.at);
        let cache_key = run.probe_cache_key();
        let diagnosis = match cached.take() {
            Some((cached_key, diagnosis)) if cached_key == cache_key => diagnosis,
            _ => diagnose(&run),
        };
        let caption = job
            .captions
            .iter()
            .rev()
            .find(|caption| caption.at <= frame.at);
        let caption = caption.map_or("", |caption| caption_text(caption, lang));
        let kind = if job
            .captions
            .iter()
            .all(|caption| caption_text(caption, lang).is_empty())
        {
            FrameKind::Animated
        } else {
            FrameKind::Captioned(caption)
        };
        let picture = stage::picture(&run, &diagnosis, layout, lang, kind, pending_quiz_at);
        cached = Some((cache_key, diagnosis));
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
                .add_frame(&pixels, frame.duration_cs)
                .map_err(|error| to_js_error(&error))?;
        }
    }
    encoder
        .map(|encoder| encoder.finish().map_err(|error| to_js_error(&error)))
        .transpose()
}
