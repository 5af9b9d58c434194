//! The playback controls: step, play and speed.

use quorate_core::i18n::{Lang, format_duration};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, View};
use yew::prelude::*;

use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct PlaybackControlsProps {
    pub playing: bool,
    /// A question is waiting for its answer, so the run cannot advance.
    pub asking: bool,
    pub view: View,
    pub speed: Speed,
    pub automatic_pace: bool,
}

#[component]
pub(crate) fn PlaybackControls(props: &PlaybackControlsProps) -> Html {
    let page = &use_app_context();
    let (playing, blocked) = (props.playing, props.asking);
    let (key, icon) = if playing {
        (key!("playback.pause"), Icon::Pause)
    } else {
        (key!("playback.play"), Icon::Play)
    };
    // In the other views, another button is the primary action.
    let kind = match props.view {
        View::Explore => "primary",
        _ => "outline",
    };
    html! {
        <div class="controls" role="toolbar" aria-label={page.t(key!("playback.label"))} data-playing={playing.to_string()}>
            <Button id="step-back" class="quiet square" intent={Intent::StepBack} label={page.t(key!("playback.back"))}>
                { outline_icon(Icon::Back) }
            </Button>
            <Button id="play" class={classes!("play", kind)} intent={Intent::TogglePlay} disabled={blocked}
                hint={page.t(key)}>
                { outline_icon(icon) }<span>{ page.t(key) }</span>
            </Button>
            <Button id="step-forward" class="quiet square" intent={Intent::StepForward} label={page.t(key!("playback.step"))} disabled={blocked}>
                { outline_icon(Icon::Forward) }
            </Button>
            { speed_picker(props.speed, props.automatic_pace, page) }
        </div>
    }
}

fn speed_picker(chosen: Speed, automatic: bool, page: &AppContext) -> Html {
    let onchange = page.on_intent.reform(move |event: Event| {
        let select: web_sys::HtmlSelectElement = event.target_unchecked_into();
        let index = usize::try_from(select.selected_index()).unwrap_or_default();
        match Speed::ALL.get(index) {
            Some(speed) => Intent::Speed(*speed),
            // The last option toggles automatic pacing and leaves the speed unchanged.
            None => {
                select.set_selected_index(chosen as i32);
                Intent::AutoSpeed(!automatic)
            }
        }
    });
    let option = |speed: Speed| {
        html! {
            <option key={speed as usize} selected={speed == chosen}>
                { speed.label().unwrap_or(page.t(key!("playback.max"))) }
            </option>
        }
    };
    html! {
        <select class="speed-picker" data-testid="speed" data-selected-index={(chosen as usize).to_string()} data-auto-speed={automatic.to_string()}
            title={page.t(key!("playback.speed"))} aria-label={page.t(key!("playback.speed"))} {onchange}>
            { for Speed::ALL.into_iter().map(option) }
            <option key="pace">{ if automatic { "✓ " } else { "" } }{ page.t(key!("playback.auto_speed")) }</option>
        </select>
    }
}

/// Formats the clock, rounded to whole milliseconds so that its width stays steady.
pub(crate) fn clock_text(at: Micros, lang: Lang) -> String {
    format_duration(Micros((at.0 + 500) / 1_000 * 1_000), lang)
}
