//! Says that playback waits for the user, and offers the ending in which nothing is repaired.

use quorate_core::i18n::render;
use quorate_core::msg;
use quorate_session::Hold;
use quorate_session::Intent;
use yew::prelude::*;

use super::clock_text;
use crate::context::{Button, use_app_context};

#[derive(Properties, PartialEq)]
pub(crate) struct HoldNoticeProps {
    pub hold: Hold,
}

#[component]
pub(crate) fn HoldNotice(props: &HoldNoticeProps) -> Html {
    let context = use_app_context();
    let (text, id) = match props.hold.time_left {
        Some(time_left) => {
            let time = clock_text(time_left, context.lang);
            (msg!("hold.before_timeout", time = &*time), "hold-time-out")
        }
        None => (msg!("hold.before_repair"), "hold-resume"),
    };
    html! {
        <div class="hold-notice" data-testid="hold">
            <span role="alert">{ render(&text, context.lang) }</span>
            <Button {id} intent={Intent::Play(true)}>{ context.t(props.hold.resume_label()) }</Button>
        </div>
    }
}
