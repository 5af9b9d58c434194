//! Lessons on the stage: the run of a beat plays up to its question, waits for an answer, and goes on to
//! where that can be seen.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::{key, say};
use quorate_course::lecture::{self, Lecture};
use quorate_course::lesson::{self, Beat, Place};
use quorate_run::Run;
use quorate_run::view_model::blocktree::SETTLES;

use super::position::{Answer, Learning};
use super::review_quiz::again;
use crate::active_run::Leg;
use crate::intersection::{Groups, Overlapping, Step};
use crate::{Effect, Intent, LearnIntent, OnStage, Selection, Session, ToastKind, View, storage};

impl Session {
    fn beat(&self) -> Option<&Beat> {
        self.stage.learning.beat()
    }

    /// Whether the run on the stage is the lesson's, and nothing was done to it by hand.
    pub fn is_on_lesson(&self) -> bool {
        self.beat()
            .is_none_or(|beat| !self.stage.is_touched() && *self.stage.base == beat.run)
    }

    /// Whether a beat is on show as it is.
    pub(crate) fn is_on_moment(&self) -> bool {
        self.view != View::Explore && self.beat().is_some() && self.is_on_lesson()
    }

    /// Where the run stops by itself: at the question, then where the answer can be seen.
    pub(crate) fn stop_at(&self) -> Option<Micros> {
        if self.view == View::Explore || !self.is_on_lesson() || self.stage.learning.seen {
            return None;
        }
        let beat = self.beat()?;
        match self.stage.learning.answer {
            None => beat.asks().then_some(beat.ask_at),
            Some(_) => Some(beat.until),
        }
    }

    /// How much time passes at least in a frame, so that whoever has guessed soon sees the answer, and a clicker
    /// soon leads to the next caption, however much there is to see on the way.
    pub(crate) fn hurry(&self, frame_ms: f64) -> Micros {
        const SEEN_AFTER_MS: f64 = 7_000.0;
        let guessed = self.stage.learning.answer.is_some() && self.stop_at().is_some();
        let beat = self.beat().filter(|_| guessed);
        let to_answer = beat.map(|beat| beat.until.minus(beat.ask_at));
        let to_caption = self.stage.leg.map(|leg| leg.to.minus(leg.from));
        let span = to_caption.or(to_answer).unwrap_or_default().0;
        Micros((span as f64 * frame_ms.min(50.0) / SEEN_AFTER_MS) as u64)
    }

    /// What a lesson is about to ask may be said nowhere yet.
    pub fn is_secret(&self) -> bool {
        self.stop_at().is_some() && self.beat().is_some_and(Beat::asks)
    }

    /// A question is open, and the run waits for an answer.
    pub fn is_asking(&self) -> bool {
        let stop = self
            .stop_at()
            .filter(|_| self.stage.learning.answer.is_none());
        stop.is_some_and(|stop| self.stage.run.moment().at >= stop)
    }

    /// Stops where the lesson wants it; true when the card changes by that.
    pub(crate) fn follow_lesson(&mut self) -> bool {
        let Some(stop) = self.stop_at() else {
            return false;
        };
        if self.stage.run.moment().at < stop {
            return false;
        }
        let was_playing = std::mem::take(&mut self.stage.playing);
        if self.stage.learning.answer.is_some() {
            self.stage.learning.seen = true;
            return true;
        }
        was_playing
    }

    /// How many options the question has that is open.
    pub fn options(&self) -> usize {
        let open = self.view != View::Explore
            && self.stage.learning.answer.is_none()
            && self.is_on_lesson();
        self.beat()
            .filter(|_| open)
            .map_or(0, |beat| beat.options.len())
    }

    pub(crate) fn learn(&mut self, intent: LearnIntent) {
        if self.view == View::Present && matches!(intent, LearnIntent::Forward | LearnIntent::Back)
        {
            self.toasts.read();
        }
        match intent {
            LearnIntent::Guess(at) => self.answer(Answer::Guessed(at)),
            LearnIntent::Tell => self.answer(Answer::Told),
            LearnIntent::Skip => {
                if let Some(stop) = self.stop_at() {
                    self.stage.run.run_on(stop);
                    self.stage.run.go_to_time(stop);
                    self.follow_lesson();
                }
            }
            LearnIntent::Next if self.is_last_on_wall() => {
                self.closing = self.stage.learning.lecturing.is_some();
                self.tell_last();
            }
            LearnIntent::Next => self.go_to_beat(self.stage.learning.next()),
            LearnIntent::Forward if self.closing => self.learn(LearnIntent::Next),
            LearnIntent::Back if self.closing => self.closing = false,
            LearnIntent::Forward if self.stage.overlap.is_some() => {
                if !self.goes_on_in_overlap(true) {
                    self.learn(LearnIntent::Next);
                }
            }
            LearnIntent::Back if self.stage.overlap.is_some() => {
                if !self.goes_on_in_overlap(false) {
                    let before = self.stage.learning.moment().saturating_sub(1);
                    self.learn(LearnIntent::Moment(before));
                }
            }
            LearnIntent::Forward if self.is_own_run() => self.go_to_caption(true),
            LearnIntent::Back if self.is_own_run() => self.go_to_caption(false),
            // A frame asks one question, and goes to no other.
            LearnIntent::Forward if self.embedded.is_some() && self.stage.learning.seen => {
                self.go_to_caption(true);
            }
            LearnIntent::Back if self.embedded.is_some() => self.learn(LearnIntent::Return),
            LearnIntent::Forward => match self.forward() {
                Some(LearnIntent::Tell) => {
                    self.answer(Answer::Told);
                    // What a lecturer says on the way to the answer.
                    if self.has_captions_left() {
                        self.go_to_caption(true);
                    }
                }
                intent => self.learn(intent.unwrap_or(LearnIntent::Next)),
            },
            LearnIntent::Back => {
                let here = self.stage.learning.moment();
                let before = here.saturating_sub(usize::from(self.is_as_prepared()));
                self.learn(LearnIntent::Moment(before));
            }
            LearnIntent::GoTo(place) => self.go_to_beat(Learning::at(place)),
            LearnIntent::Return if self.stage.detour.is_some() => self.take_back_reopen(),
            LearnIntent::Return if self.view == View::Present && self.is_own_run() => {
                self.apply(Intent::GoToStart);
            }
            LearnIntent::Return => self.go_to_beat(self.stage.learning.afresh()),
            LearnIntent::Lecture(minutes) => self.begin_lecture(ready_made(minutes), 0),
            LearnIntent::Stay => {
                self.black = false;
                self.stage.arm = None;
                if self.view == View::Present {
                    let end = Some((key!("wall.end"), Intent::View(View::Learn)));
                    self.toasts.add(ToastKind::Info, say!("wall.stays"), end);
                }
            }
            LearnIntent::Moment(moment) => {
                self.sheets.moments = false;
                self.go_to_beat(self.stage.learning.at_moment(moment));
            }
            LearnIntent::Again => {
                let number = self.stage.learning.lesson.number;
                let again = lesson::open(again(number, (self.clock)() as u32));
                self.go_to_beat(Learning::start(
                    again.expect("its runs are tried by a test"),
                ));
            }
            LearnIntent::Caption => self.go_to_caption(true),
            LearnIntent::Task(number) => self.begin_task(number),
            LearnIntent::GiveUp => self.search_for_a_way(),
            LearnIntent::Speaker => self.effects.push(Effect::OpenSpeaker),
            LearnIntent::List(open) => self.sheets.moments = open,
            LearnIntent::Digit(digit) => {
                let wanted = self.wanted.unwrap_or_default() * 10 + digit;
                self.wanted = Some(wanted).filter(|wanted| (1..100).contains(wanted));
            }
        }
    }

    /// A run that neither a lesson nor a lecture has put on the stage, or that is looked into.
    pub fn is_own_run(&self) -> bool {
        let others = self.beat().is_some_and(|beat| *self.stage.base != beat.run);
        self.view == View::Explore || (others && self.stage.learning.lecturing.is_none())
    }

    /// Whether nothing comes after this in front of people: no other lesson begins by itself.
    fn is_last_on_wall(&self) -> bool {
        let learning = &self.stage.learning;
        let last = learning.moments().len().saturating_sub(1);
        self.view == View::Present && learning.moment() >= last
    }

    /// Whether the moment stands as it begins.
    fn is_as_prepared(&self) -> bool {
        let at = self.stage.run.moment().at;
        let begins = self.beat().is_none_or(|beat| at <= beat.ask_at);
        begins && self.stage.learning.answer.is_none() && self.is_on_lesson()
    }

    /// What comes next for a clicker, if not the next moment.
    fn forward(&self) -> Option<LearnIntent> {
        // Whoever has tried something out goes on from there.
        let beat = self.beat().filter(|_| self.is_on_lesson())?;
        let at = self.stage.run.moment().at;
        let waits = beat.asks() && self.stage.learning.answer.is_none();
        if !waits && self.has_captions_left() {
            return Some(LearnIntent::Caption);
        }
        let over = self.stage.learning.seen || (!beat.asks() && at >= beat.until);
        let waits = self.stage.learning.answer.is_none() && (self.is_asking() || !beat.asks());
        match (over, waits) {
            (true, _) => None,
            (false, true) => Some(LearnIntent::Tell),
            (false, false) => Some(LearnIntent::Skip),
        }
    }

    /// Whoever presses once more should not think that the clicker has failed.
    fn tell_last(&mut self) {
        if self.view == View::Present {
            let end = Some((key!("wall.end"), Intent::View(View::Learn)));
            self.toasts.add(ToastKind::Info, say!("wall.last"), end);
        }
    }

    fn has_captions_left(&self) -> bool {
        let at = self.stage.run.moment().at;
        self.captions().iter().any(|caption| caption.at > at)
    }

    /// Plays on to the next caption, or at once to where it is played to already; or goes back to the one
    /// before. A run without captions goes on and back event by event.
    fn go_to_caption(&mut self, on: bool) {
        let now = self.stage.run.moment().at;
        let captions = self.captions();
        let mut times = captions.iter().map(|caption| caption.at);
        // What was just tried out needs no stop of its own.
        let tried = match self.stage.detour {
            Some(_) => now.plus(SETTLES),
            None => now,
        };
        let target = match on {
            true => times.find(|at| *at > tried),
            false => times.rfind(|at| *at < now),
        };
        let began = self.stage.detour.as_ref().map(|detour| detour.from);
        if !on && began.is_some_and(|from| target.is_none_or(|at| at <= from.plus(SETTLES))) {
            return self.take_back_reopen();
        }
        match (target, on) {
            (Some(to), true) if self.stage.leg.is_none() && !self.reduced_motion => {
                self.stage.leg = Some(Leg { from: now, to });
                self.stage.playing = true;
            }
            (Some(at), _) => {
                self.stage.run.run_on(at);
                self.stage.leg = None;
                self.travel(|run| run.go_to_time(at));
            }
            // A story that is over is over.
            (None, true) if !captions.is_empty() => self.tell_last(),
            (None, true) => self.travel(Run::step_on),
            (None, false) => self.travel(Run::step_back),
        }
    }

    /// Whether there is a caption or a question that the run has not come to yet.
    pub fn has_more(&self) -> bool {
        let now = self.stage.run.moment().at;
        let asks = self.beat().is_some_and(Beat::asks) && !self.stage.learning.seen;
        let asks = asks && !self.is_own_run() && self.is_on_lesson();
        asks || self.captions().last().is_some_and(|last| last.at > now)
    }

    /// Whether a clicker can go back within the run.
    pub fn has_less(&self) -> bool {
        let now = self.stage.run.moment().at;
        let asks = !self.is_own_run() && !self.is_as_prepared();
        asks || self.captions().first().is_some_and(|first| first.at < now)
    }

    fn answer(&mut self, answer: Answer) {
        if self.stage.learning.answer.is_some() || self.stage.learning.seen {
            return;
        }
        self.stage.learning.answer = Some(answer);
        self.stage.playing = true;
        // Whoever came by a link is at home here from now on.
        self.remember_place(&self.stage.learning);
    }

    /// Where one is in the course, for the next visit.
    fn remember_place(&self, learning: &Learning) {
        let is_own = learning.lecturing.is_none() && self.embedded.is_none();
        // The end of a lesson has nothing to come back to but its last question.
        let is_own = is_own && learning.beat().is_some();
        if let Some(name) = learning.place().and_then(Place::name).filter(|_| is_own) {
            self.storage.set(storage::PLACE, &name);
        }
    }

    /// Plays a beat from its beginning; the end of a lesson leaves the last run on the stage.
    pub(crate) fn go_to_beat(&mut self, learning: Learning) {
        self.wanted = None;
        self.closing = false;
        if self.view == View::Explore {
            self.enter(View::Learn);
        }
        self.sheets.library = false;
        self.panel = None;
        self.remember_place(&learning);
        let Some(beat) = learning.beat() else {
            self.stage.beside = None;
            self.stage.selection = Selection::Nothing;
            // Others than the page's own are not counted.
            if learning.place().is_some() {
                self.progress.add(&learning.lesson.id, &*self.storage);
            }
            self.stage.learning = learning;
            return;
        };
        // In front of people, and on slides, nothing moves before the lecturer wants it to.
        let stands = self.view == View::Present || self.embedded.is_some() || self.reduced_motion;
        let mut next = OnStage::of_beat(beat, &learning, stands);
        next.playing = !stands;
        self.put_on(next);
    }
}

/// The lecture that comes with the page, for so many minutes.
pub(crate) fn ready_made(minutes: Option<u32>) -> Lecture {
    let lecture = lecture::ready_made().clone();
    match minutes {
        Some(minutes) => lecture.in_minutes(minutes),
        None => lecture,
    }
}

impl OnStage {
    /// A beat with its question in sight, or at its question where nothing moves by itself.
    pub(crate) fn of_beat(beat: &Beat, learning: &Learning, stands: bool) -> OnStage {
        // What led to the question is worth watching; what came long before is on the line of time.
        const WATCHED: Micros = Micros(350_000);
        // Every lesson is played by the tests.
        let mut run = quorate_run::open(&beat.run).expect("the lesson's run is sound");
        let at = match stands {
            true => beat.ask_at,
            false => beat.ask_at.minus(WATCHED),
        };
        // A lesson may come from anyone, and its run be endless work.
        run.run_on(at);
        let moment = learning.of_lecture();
        let step = moment.and_then(|moment| moment.step);
        if let Some(step) = step.filter(|step| run.moment().step > *step) {
            run.go_to_step(step);
        }
        let mut on_stage = OnStage::new(Rc::new(beat.run.clone()), run, learning.clone());
        if let Some(layout) = moment.and_then(|moment| moment.layout) {
            on_stage.layout = layout;
        }
        if moment.is_some_and(|moment| moment.overlap) {
            on_stage.overlap = Some(Overlapping::new(Groups::new(Step::Three)));
        }
        on_stage
    }
}
