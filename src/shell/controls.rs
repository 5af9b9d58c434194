//! The playback controls: step, play, speed and manual mode.

use quorate_core::i18n::{Lang, format_duration};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, View};
use quorate_sim::action::Action;
use yew::prelude::*;

use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::Switch;
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct PlaybackControlsProps {
    pub playing: bool,
    /// A question is waiting for its answer, so the run cannot advance.
    pub awaiting_answer: bool,
    pub view: View,
    pub speed: Speed,
    /// The speed adapts to what is happening in the run.
    pub auto_speed: bool,
    /// Whether manual mode is on, or `None` if it is not offered.
    pub manual: Option<bool>,
}

#[component]
pub(crate) fn PlaybackControls(props: &PlaybackControlsProps) -> Html {
    let context = &use_app_context();
    let playing = props.playing;
    let blocked = props.awaiting_answer;
    let (key, icon) = if playing {
        (key!("playback.pause"), Icon::Pause)
    } else {
        (key!("playback.play"), Icon::Play)
    };
    // Play is the primary button only in the Explore view. The other views have a different primary
    // action.
    let play_class = match props.view {
        View::Explore => "primary",
        _ => "outline",
    };
    html! {
        <div class="controls" role="toolbar" aria-label={context.t(key!("playback.label"))}
            data-playing={playing.to_string()}>
            <Button id="step-back" class="quiet square" intent={Intent::StepBack}
                label={context.t(key!("playback.back"))}>
                { outline_icon(Icon::Back) }
            </Button>
            <Button id="play" class={classes!("play", play_class)} intent={Intent::Play(!playing)}
                disabled={blocked} hint={context.t(key)}>
                { outline_icon(icon) }<span>{ context.t(key) }</span>
            </Button>
            <Button id="step-forward" class="quiet square" intent={Intent::StepForward}
                label={context.t(key!("playback.step"))} disabled={blocked}>
                { outline_icon(Icon::Forward) }
            </Button>
            { speed_picker(props.speed, props.auto_speed, context) }
            if let Some(on) = props.manual {
                <div class="manual-switch" title={context.t(key!("manual.switch_hint"))}>
                    <Switch id="manual" {on} onchange={context.callback(Intent::ApplyAction(Action::Manual(!on)))}>
                        { context.t(key!("manual.switch")) }
                    </Switch>
                </div>
            }
        </div>
    }
}

fn speed_picker(current: Speed, auto_speed: bool, context: &AppContext) -> Html {
    let onchange = context.on_intent.reform(move |event: Event| {
        let select: web_sys::HtmlSelectElement = event.target_unchecked_into();
        let index = usize::try_from(select.selected_index()).unwrap_or_default();
        match Speed::ALL.get(index) {
            Some(speed) => Intent::Speed(*speed),
            // The last option toggles automatic speed and leaves the speed unchanged.
            None => {
                select.set_selected_index(current as i32);
                Intent::AutoSpeed(!auto_speed)
            }
        }
    });
    let option = |speed: Speed| {
        html! {
            <option key={speed as usize} selected={speed == current}>
                { speed.label().unwrap_or(context.t(key!("playback.max"))) }
            </option>
        }
    };
    html! {
        <select class="speed-picker" data-testid="speed" data-selected-index={(current as usize).to_string()}
            data-auto-speed={auto_speed.to_string()} title={context.t(key!("playback.speed"))}
            aria-label={context.t(key!("playback.speed"))} {onchange}>
            { for Speed::ALL.into_iter().map(option) }
            <option key="auto">{ if auto_speed { "✓ " } else { "" } }{ context.t(key!("playback.auto_speed")) }</option>
        </select>
    }
}

/// Formats the clock, rounded to whole milliseconds so that its width stays steady.
pub(crate) fn clock_text(time: Micros, lang: Lang) -> String {
    const MICROS_PER_MS: u64 = 1_000;
    format_duration(
        Micros((time.0 + MICROS_PER_MS / 2) / MICROS_PER_MS * MICROS_PER_MS),
        lang,
    )
}
