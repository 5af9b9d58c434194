//! The playback controls: step, play and speed.

use quorate_core::i18n::{Lang, span};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, View};
use yew::prelude::*;

use crate::context::{Button, Page, use_page};
use crate::widgets::icons::{Sign, sign};

#[derive(Properties, PartialEq)]
pub struct ControlsProps {
    pub playing: bool,
    /// A question is waiting for its answer, so the run cannot advance.
    pub asking: bool,
    pub view: View,
    pub speed: Speed,
    pub automatic_pace: bool,
}

#[component]
pub fn Controls(props: &ControlsProps) -> Html {
    let page = &use_page();
    let (playing, waits) = (props.playing, props.asking);
    let (key, icon) = match playing {
        true => (key!("transport.pause"), Sign::Pause),
        false => (key!("transport.play"), Sign::Play),
    };
    // In the other views, another button is the primary action.
    let kind = match props.view {
        View::Explore => "primary",
        _ => "outline",
    };
    html! {
        <div class="controls" role="toolbar" aria-label={page.t(key!("transport.label"))} data-playing={playing.to_string()}>
            <Button id="step-back" class="quiet square" wants={Intent::StepBack} label={page.t(key!("transport.back"))}>
                { sign(Sign::Back) }
            </Button>
            <Button id="play" class={classes!("play", kind)} wants={Intent::TogglePlay} disabled={waits}
                hint={page.t(key)}>
                { sign(icon) }<span>{ page.t(key) }</span>
            </Button>
            <Button id="step-on" class="quiet square" wants={Intent::StepOn} label={page.t(key!("transport.step"))} disabled={waits}>
                { sign(Sign::Forward) }
            </Button>
            { pace(props.speed, props.automatic_pace, page) }
        </div>
    }
}

fn pace(chosen: Speed, automatic: bool, page: &Page) -> Html {
    let onchange = page.on_intent.reform(move |event: Event| {
        let select: web_sys::HtmlSelectElement = event.target_unchecked_into();
        let at = usize::try_from(select.selected_index()).unwrap_or_default();
        match Speed::ALL.get(at) {
            Some(chosen) => Intent::Speed(*chosen),
            // The last option toggles automatic pacing and leaves the speed unchanged.
            None => {
                select.set_selected_index(chosen as i32);
                Intent::AutoPace(!automatic)
            }
        }
    });
    let option = |speed: Speed| {
        html! {
            <option key={speed as usize} selected={speed == chosen}>
                { speed.sign().unwrap_or(page.t(key!("transport.max"))) }
            </option>
        }
    };
    html! {
        <select class="pace" data-testid="speed" data-at={(chosen as usize).to_string()} data-pace={automatic.to_string()}
            title={page.t(key!("transport.speed"))} aria-label={page.t(key!("transport.speed"))} {onchange}>
            { for Speed::ALL.into_iter().map(option) }
            <option key="pace">{ if automatic { "✓ " } else { "" } }{ page.t(key!("transport.pace")) }</option>
        </select>
    }
}

/// Formats the clock, rounded to whole milliseconds so that its width stays steady.
pub fn clock_text(at: Micros, lang: Lang) -> String {
    span(Micros((at.0 + 500) / 1_000 * 1_000), lang)
}
