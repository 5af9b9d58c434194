//! The playback controls: step, play, speed and manual mode.

use quorate_core::i18n::{Lang, format_duration};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, MainButton};
use quorate_sim::action::Action;
use yew::prelude::*;

use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::{Switch, steady_label};

#[derive(Properties, PartialEq)]
pub(crate) struct PlaybackControlsProps {
    pub main_button: MainButton,
    /// A question is waiting for its answer, so the run cannot advance.
    pub awaiting_answer: bool,
}

#[component]
pub(crate) fn PlaybackControls(props: &PlaybackControlsProps) -> Html {
    let context = &use_app_context();
    html! {
        <div class="controls" role="toolbar" aria-label={context.t(key!("playback.label"))}
            data-is-moving={(props.main_button == MainButton::Pause).to_string()}>
            <Button id="step-back" class="quiet" intent={Intent::StepBack} label={context.t(key!("playback.back"))}>
                { outline_icon(Icon::Back) }
            </Button>
            { main_button(props.main_button, context) }
            <Button id="step-forward" class="quiet" intent={Intent::StepForward}
                label={context.t(key!("playback.step"))} disabled={props.awaiting_answer}>
                { outline_icon(Icon::Forward) }
            </Button>
        </div>
    }
}

fn main_button(button: MainButton, context: &AppContext) -> Html {
    let (pause, replay) = (key!("playback.pause"), key!("playback.replay"));
    let (label, icon, intent) = match button {
        MainButton::Pause => (pause, Icon::Pause, Intent::Play(false)),
        MainButton::Play | MainButton::Disabled => {
            (key!("playback.play"), Icon::Play, Intent::Play(true))
        }
        MainButton::Replay => (replay, Icon::Replay, Intent::TogglePlay),
    };
    let hint = match button {
        MainButton::Replay => key!("playback.replay_hint"),
        _ => label,
    };
    html! {
        <Button id="play" class="play" {intent} disabled={button == MainButton::Disabled}
            label={context.t(label)} hint={context.t(hint)}>
            { outline_icon(icon) }{ steady_label(label, [pause, replay], context.lang) }
        </Button>
    }
}

pub(crate) fn manual_switch(on: bool, context: &AppContext) -> Html {
    html! {
        <div class="manual-switch" title={context.t(key!("manual.switch_hint"))}>
            <Switch id="manual" {on} onchange={context.callback(Intent::ApplyAction(Action::Manual(!on)))}>
                { context.t(key!("manual.switch")) }
            </Switch>
        </div>
    }
}

pub(crate) fn speed_picker(current: Speed, auto_speed: bool, context: &AppContext) -> Html {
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
