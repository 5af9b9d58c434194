//! The stage at the moment shown, as a picture: what is on the page, with what is said under it.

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

/// The shape of a slide. On one that is 1,200 pixels wide, no word is smaller than 20.
const WIDTH: f64 = 780.0;
const HEIGHT: f64 = 335.0;
/// Under the stage: what is the case, in words.
const STRIP: f64 = 104.0;

/// Where the stage is drawn.
pub const FRAME: Frame = Frame {
    width: WIDTH,
    height: HEIGHT,
    scale: 1.0,
};

/// What it is a picture for.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Kind<'a> {
    Still,
    /// What has just changed is still on its way.
    Film,
    /// A film that says under the stage what happens.
    Told(&'a str),
}

/// Room for two lines of that.
const TOLD: f64 = 46.0;

/// A question about the run may be open, and is asked at a time: nothing here answers it.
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

/// What the page keeps to itself as well: who cannot go on answers most questions before they are asked.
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
