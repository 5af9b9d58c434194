//! What the room sees, and what the next press will show it.

use quorate_app::context::AppContext;
use quorate_app::widgets::inline_markup;
use quorate_core::i18n::{Lang, render, with_fallback};
use quorate_render::viewport::Viewport;
use quorate_session::{Pane, Session};
use serde::{Deserialize, Serialize};
use yew::prelude::*;

use crate::extension::ClassroomSession as _;
use crate::lecture::state::announce_press;
use crate::lecture::ui::presentation::{lettered_options, step_text};
use crate::lesson::LessonStep;
use crate::overlap::state::Picks;
use crate::overlap::ui::IntersectionPicture;

/// The size in pixels for which the picture of two quorums is laid out.
const INTERSECTION_SIZE: (f64, f64) = (900.0, 480.0);

/// The words on the projector, in its language. They may have bold text.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RoomText {
    /// The caption or the sentence and, in a what-if, its title and its ending.
    lines: Vec<String>,
    pub has_question: bool,
    is_answer_shown: bool,
    reason: Option<String>,
    pub next_press: String,
    /// Whether the next press ends the audience's turn, or shows the answer.
    pub next_press_tells: bool,
}

impl RoomText {
    pub(super) fn of(session: &Session) -> RoomText {
        let (scene, lang) = (session.scene(), session.lang());
        let title = scene.active.what_if().map(|it| render(&it.title, lang));
        let ending = scene.active.what_if_report(lang);
        let (next_press, next_press_tells) = announce_press(session);
        let lines = title.into_iter().chain(caption(session));
        RoomText {
            lines: lines.chain(ending.unwrap_or_default()).collect(),
            has_question: scene.presented_question().is_some()
                && !scene.active.constraints().chrome.covers_stage,
            is_answer_shown: scene.is_answer_shown(),
            reason: scene.shown_reason(lang).map(str::to_owned),
            next_press: render(&next_press, lang),
            next_press_tells,
        }
    }

    pub(super) fn view(&self, step: Option<&LessonStep>, lang: Lang) -> Html {
        html! {
            <>
                <div data-testid="speaker-caption">for line in &self.lines { <p>{ inline_markup(line) }</p> }</div>
                if let Some(step) = step.filter(|_| self.has_question) {
                    <div class="speaker-question" data-testid="speaker-question">
                        <b>{ step.question.prompt.in_lang(lang) }</b>
                        { lettered_options(step, self.is_answer_shown, lang) }
                        if let Some(reason) = &self.reason { <p class="slide-reason">{ inline_markup(reason) }</p> }
                    </div>
                }
            </>
        }
    }
}

/// Returns the text that goes with the picture on the projector, if there is a picture.
fn caption(session: &Session) -> Option<String> {
    let (scene, lang) = (session.scene(), session.lang());
    if let Some(overlay) = scene.intersection {
        return Some(render(&overlay.picker().card_text().caption, lang));
    }
    if scene.active.constraints().chrome.covers_stage {
        return None;
    }
    let caption = match scene.shown_position() {
        Some(_) => scene.slide_caption(session.presets()),
        None => session.caption().filter(|_| !session.is_live_demo()),
    };
    let sentence = || {
        let lines = session.sentence(Pane::First)?.text.lines;
        Some(Vec::from_iter(lines.iter().map(|line| line.joined(lang))).join(" "))
    };
    caption
        .map(|caption| with_fallback(lang, &caption.en, &caption.zh).0.to_owned())
        .or_else(|| Some(step_text(session)?.in_lang(lang).to_owned()))
        .or_else(sentence)
}

/// Renders the picture of two quorums, unless the presenter has designed their rule.
pub(super) fn intersection(picks: Picks, context: AppContext) -> Option<Html> {
    let pair = picks.restore()?.render_data();
    let viewport = Viewport::from_pixels(INTERSECTION_SIZE.0, INTERSECTION_SIZE.1);
    Some(html! { <IntersectionPicture {pair} {viewport} reduced_motion=true {context} /> })
}
