//! GIF export. The run is replayed and painted frame by frame, yielding between frames to keep the
//! page responsive.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use gloo::utils::document;
use quorate_core::i18n::{Lang, either, render, t};
use quorate_core::ids::Micros;
use quorate_core::{key, say};
use quorate_render::export::animation::{Film, Shot, shots};
use quorate_render::export::options::Setting;
use quorate_render::export::stage::{self, Kind};
use quorate_run::probe::{Advice, Occasion, advice_on};
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Caption;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::export::Export;
use crate::browser::canvas::draw;
use crate::browser::file_io;
use crate::context::use_page;

#[derive(Clone, PartialEq, Properties)]
pub struct FilmButtonProps {
    pub export: Rc<Export>,
}

struct Job {
    scenario: Scenario,
    shots: Vec<Shot>,
    captions: Rc<[Caption]>,
    setting: Setting,
}

#[component]
pub fn FilmButton(props: &FilmButtonProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let done = use_state(|| None::<(usize, usize)>);
    let stop = use_memo((), |()| Cell::new(false));
    {
        let stop = stop.clone();
        use_effect_with((), move |()| move || stop.set(true));
    }
    let make = {
        let (export, done, stop) = (props.export.clone(), done.setter(), stop.clone());
        move |_: MouseEvent| {
            let captions = if export.choice.tells {
                export.captions.clone()
            } else {
                [].into()
            };
            let stops: Vec<Micros> = captions.iter().map(|caption| caption.at).collect();
            let job = Job {
                scenario: export.scenario.clone(),
                shots: shots(export.span, export.choice.seconds, &stops),
                captions,
                setting: export.setting,
            };
            let name = export.file_name("gif");
            stop.set(false);
            let (done, stop, page) = (done.clone(), stop.clone(), page.clone());
            spawn_local(async move {
                let film = film(&job, &stop, &done).await;
                done.set(None);
                let saved = film
                    .map(|film| film.map(|film| file_io::save_bytes(&name, "image/gif", &film)));
                if !matches!(saved, Ok(None | Some(Ok(())))) {
                    page.want(Intent::Files(FilesIntent::Refused(say!("file.unsaved"))));
                }
            });
        }
    };
    html! {
        <div class="files-buttons">
            if let Some((done, all)) = *done {
                <>
                    <button key="stop" type="button" data-testid="stop-film"
                        onclick={move |_| stop.set(true)}>
                        { t(lang, key!("export.film.stop")) }
                    </button>
                    <p class="files-progress" role="status" data-testid="film-progress">
                        { render(&say!("export.film.done", done = done as u32, all = all as u32), lang) }
                    </p>
                </>
            } else {
                <button key="make" type="button" class="primary" data-testid="save-export" onclick={make}>
                    { t(lang, key!("export.film.make")) }
                </button>
            }
        </div>
    }
}

fn words(said: &Caption, lang: Lang) -> &str {
    either(lang, &said.en, &said.zh).0
}

/// Encodes the GIF, or returns `None` if `stop` is set. Reports (finished, total) frames through
/// `done`.
async fn film(
    job: &Job,
    stop: &Rc<Cell<bool>>,
    done: &UseStateSetter<Option<(usize, usize)>>,
) -> Result<Option<Vec<u8>>, JsValue> {
    let wrong = |why: &dyn std::fmt::Display| JsValue::from_str(&why.to_string());
    let mut player = quorate_run::open(&job.scenario).map_err(|why| wrong(&why.key))?;
    let canvas: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
    let Setting {
        lang,
        theme,
        layout,
        asks,
        ..
    } = job.setting;
    let mut film: Option<Film> = None;
    let mut known: Option<(Occasion, Advice)> = None;
    for (number, shot) in job.shots.iter().enumerate() {
        done.set(Some((number, job.shots.len())));
        // Yield, so that the page can render and handle the stop button.
        TimeoutFuture::new(0).await;
        if stop.get() {
            return Ok(None);
        }
        player.advance_to(shot.at);
        let occasion = player.occasion();
        let advice = match known.take() {
            Some((of, advice)) if of == occasion => advice,
            _ => advice_on(&player),
        };
        let said = job.captions.iter().rev().find(|said| said.at <= shot.at);
        let said = said.map_or("", |said| words(said, lang));
        let kind = match job.captions.iter().all(|said| words(said, lang).is_empty()) {
            true => Kind::Film,
            false => Kind::Told(said),
        };
        let picture = stage::picture(&player, &advice, layout, lang, kind, asks);
        known = Some((occasion, advice));
        let (width, height) = (picture.width as u16, picture.height as u16);
        let painted = draw(&canvas, &picture, theme, 1.0)?;
        let image = painted.get_image_data(0.0, 0.0, picture.width, picture.height)?;
        let pixels = image.data().0;
        if film.is_none() {
            film = Some(Film::new(width, height, theme).map_err(|why| wrong(&why))?);
        }
        if let Some(film) = &mut film {
            film.add(&pixels, shot.cs).map_err(|why| wrong(&why))?;
        }
    }
    film.map(|film| film.finish().map_err(|why| wrong(&why)))
        .transpose()
}
