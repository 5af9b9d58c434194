//! The first-visit intro: a prompt under the nodes, and later a button that explains the result.

use quorate_core::i18n::render;
use quorate_core::key;
use quorate_session::intersection::OverlapIntent;
use quorate_session::intro::{Mood, Told};
use quorate_session::{Intent, Session};
use yew::prelude::*;

use crate::context::{Button, Page};
use crate::shell::notice;
use crate::widgets::icons::{Sign, sign};

pub fn welcome(session: &Session, told: &Told, page: &Page) -> Html {
    let mood = match told.mood {
        Mood::Plain => "",
        Mood::Good => "good",
        Mood::Waits => "waits",
    };
    let (icon, label) = match session.stage().playing {
        true => (Sign::Pause, key!("transport.pause")),
        false => (Sign::Play, key!("transport.play")),
    };
    // Each sentence is a keyed element, so that it animates in separately.
    let what = render(&told.what, page.lang);
    let more = told.more.as_ref().map(|more| render(more, page.lang));
    html! {
        <section class="welcome" aria-label={page.t(key!("welcome.label"))}>
            <p class="welcome-say" aria-live="polite" data-testid="welcome-say">
                <b class={mood} key={what.clone()}>{ what }</b>
                { " " }
                { more.map(|more| html! { <span key={more.clone()}>{ more }</span> }) }
            </p>
            if told.why {
                <Button id="welcome-why" class="primary large" wants={Intent::Overlap(OverlapIntent::Why)}>
                    { page.t(key!("overlap.why_three")) }
                </Button>
            }
            { notice(session.toasts().latest(), page) }
            <Button id="play" class="quiet square" wants={Intent::TogglePlay} label={page.t(label)}>{ sign(icon) }</Button>
        </section>
    }
}
