//! The first-visit intro: a prompt under the nodes, and later a button that explains the result.

use quorate_core::i18n::render;
use quorate_core::key;
use quorate_session::intersection::IntersectionIntent;
use quorate_session::intro::{IntroPrompt, PromptTone};
use quorate_session::{Intent, Session};
use yew::prelude::*;

use crate::context::{AppContext, Button};
use crate::shell::notice;
use crate::widgets::icons::{Icon, outline_icon};

pub(crate) fn welcome(session: &Session, prompt: &IntroPrompt, page: &AppContext) -> Html {
    let mood = match prompt.tone {
        PromptTone::Neutral => "",
        PromptTone::Success => "success",
        PromptTone::Blocked => "pending",
    };
    let (icon, label) = if session.active_run().playing {
        (Icon::Pause, key!("playback.pause"))
    } else {
        (Icon::Play, key!("playback.play"))
    };
    // Each sentence is a keyed element, so that it animates in separately.
    let heading = render(&prompt.headline, page.lang);
    let detail = prompt
        .detail
        .as_ref()
        .map(|detail| render(detail, page.lang));
    html! {
        <section class="intro" aria-label={page.t(key!("intro.label"))}>
            <p class="intro-caption" aria-live="polite" data-testid="intro-caption">
                <b class={mood} key={heading.clone()}>{ heading }</b>
                { " " }
                { detail.map(|detail| html! { <span key={detail.clone()}>{ detail }</span> }) }
            </p>
            if prompt.offers_explanation {
                <Button id="intro-explain" class="primary large" intent={Intent::Intersection(IntersectionIntent::OpenTutorial)}>
                    { page.t(key!("intersection.why_three")) }
                </Button>
            }
            { notice(session.toasts().latest(), page) }
            <Button id="play" class="quiet square intro-play" intent={Intent::TogglePlay} label={page.t(label)}>{ outline_icon(icon) }</Button>
        </section>
    }
}
