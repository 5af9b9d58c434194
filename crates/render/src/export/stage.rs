//! Exports the stage at the cursor, with the status line below it.

use quorate_core::i18n::{Lang, render, span};
use quorate_core::ids::Micros;
use quorate_core::say;
use quorate_protocols::view_model::{Scene, VerdictKind};
use quorate_run::Run;
use quorate_run::probe::Advice;
use quorate_sim::scenario::file::Layout;

use crate::geometry::{Rect, at};
use crate::layout::{Arrangement, Plan};
use crate::picture::{Anchor, Ink, Picture, TextStyle};
use crate::quorum_gauge::Seating;
use crate::stage::{self, Backdrop, Flight, Net};
use crate::status_line::{sign, summary};
use crate::viewport::Frame;

/// Chosen so that all text is at least 20 pixels high on a slide 1,200 pixels wide.
const WIDTH: f64 = 780.0;
const HEIGHT: f64 = 335.0;
/// Height of the status area below the stage.
const STRIP: f64 = 104.0;

/// The viewport of the stage, excluding the status area.
pub const FRAME: Frame = Frame {
    width: WIDTH,
    height: HEIGHT,
    scale: 1.0,
};

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Kind<'a> {
    /// A still image, with all transitions completed.
    Still,
    /// An animation frame, with transitions in progress.
    Film,
    /// An animation frame with a caption below the stage.
    Told(&'a str),
}

/// Space for two lines of caption.
const TOLD: f64 = 46.0;

/// Draws the stage and its status line. If `asks` gives the time of an unanswered quiz question,
/// anything that would reveal the answer is hidden.
pub fn picture(
    player: &Run,
    advice: &Advice,
    layout: Layout,
    lang: Lang,
    kind: Kind,
    asks: Option<Micros>,
) -> Picture {
    let mut stage = player.stage();
    stage.scene = summary(&stage.scene, Some(advice), &player.promises());
    if let Some(asked) = asks {
        hide_answer(&mut stage.scene, player.moment().at >= asked);
    }
    let verdict = &stage.scene.verdict;
    let (head, body) = (render(&verdict.head, lang), render(&verdict.body, lang));
    let mut pen = Picture::new(WIDTH, HEIGHT + STRIP, &format!("{head} {body}"));
    let arrangement = Arrangement::of(layout, stage.scene.coordinator);
    let mut frame = FRAME;
    if let Kind::Told(words) = kind {
        frame.height -= TOLD;
        let top = at(WIDTH / 2.0, frame.height + 18.0);
        let style = TextStyle::new(16.0, Anchor::Middle, Ink::Ink).bold();
        pen.lines(top, words, style, WIDTH - 40.0);
    }
    let plan = Plan::of(frame, arrangement, &stage, kind == Kind::Still);
    let net = Net::of(&stage, asks.is_none().then(|| advice.can_go_on(stage.up())));
    let groups = stage::picture(&stage, &plan, &net, lang);
    let mut flight = Flight::default();
    let words: Vec<Rect> = stage::words(&groups).collect();
    let backdrop = Backdrop {
        plan: &plan,
        words: &words,
        lang,
        calm: false,
        selected: None,
    };
    let now = player.moment().at;
    let areas = stage::quorum_highlight::draw(&stage.gatherings, now, backdrop);
    let words: Vec<Rect> = words.iter().copied().chain(areas.words()).collect();
    flight.draw(player, backdrop.over(&words));
    let still = groups.into_iter().flat_map(|group| group.shapes);
    let still = areas.ground.shapes.into_iter().chain(still);
    let moving = flight.picture.shapes.into_iter();
    pen.shapes.extend(still.chain(moving).chain(areas.counts));

    let strip = at(24.0, HEIGHT + 14.0);
    if let Some(tally) = &stage.scene.tally {
        pen.shapes.extend(Seating::new(tally).moved(strip).shapes());
    }
    let clock = at(WIDTH - 24.0, HEIGHT + 38.0);
    let now = span(player.moment().at, lang);
    pen.text(clock, &now, TextStyle::new(14.0, Anchor::End, Ink::Soft));
    let words = strip.plus(at(176.0, 24.0));
    let room = WIDTH - words.x - 110.0;
    let ink = match verdict.kind {
        VerdictKind::Broken | VerdictKind::Blocked => Ink::No,
        VerdictKind::Committed => Ink::Yes,
        VerdictKind::Working => Ink::Wait,
        VerdictKind::Idle => Ink::Ink,
    };
    let heading = TextStyle::new(17.0, Anchor::Start, ink).bold();
    let head = format!("{} {head}", sign(verdict.kind));
    let below = pen.lines(words, &head, heading, room);
    let plain = TextStyle::new(14.0, Anchor::Start, Ink::Ink);
    let below = pen.lines(below, &body, plain, room);
    if let Some(more) = &verdict.more {
        let more = render(more, lang);
        let small = TextStyle::new(13.0, Anchor::Start, Ink::Soft);
        pen.lines(below, &more, small, room);
    }
    pen
}

/// Replaces the status with a prompt to guess, as the page does. A blocked or violated status is
/// hidden even before the question is asked, since it would answer most questions.
fn hide_answer(scene: &mut Scene, is_asked: bool) {
    let verdict = &mut scene.verdict;
    verdict.more = None;
    if is_asked || matches!(verdict.kind, VerdictKind::Blocked | VerdictKind::Broken) {
        verdict.kind = VerdictKind::Idle;
        verdict.head = say!("verdict.guess");
        verdict.body = say!("verdict.guess.then");
        scene.tally = None;
    }
}
