//! A run on the stage, with all that belongs to it. Another run is another value, so nothing of the one
//! before can stay.

pub mod branches;
pub mod compare;
pub mod presets;
pub mod switch;

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::localized::{Say, Words};
use quorate_core::op::Command;
use quorate_course::exercise::challenge::Judgement;
use quorate_protocols::params::BadParam;
use quorate_protocols::view_model::{Spec, VerdictKind};
use quorate_render::status_line;
use quorate_run::Run;
use quorate_run::probe::Advice;
use quorate_run::view_model::{BranchId, Dot, EventLine, Lane, Moment, PromiseState, Seen, Stage};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Layout;

use crate::course::challenge::Judged;
use crate::course::coding::Exercise;
use crate::course::position::Learning;
use crate::files::Opened;
use crate::intersection::Overlapping;
use crate::intro::Welcome;
use crate::playback::presentation::Found;
use crate::playback::probe_driver::Adviser;
use crate::program::Draft;
use crate::search::Watching;
use crate::{Arm, Clock, Selection, Side};
use compare::Beside;

/// A part of a run, from one caption to another.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Leg {
    pub from: Micros,
    pub to: Micros,
}

pub struct OnStage {
    pub(crate) run: Run,
    /// What it was opened from, without what was done by hand since.
    pub base: Rc<Scenario>,
    /// Where the visitor is in the course.
    pub learning: Learning,
    /// The file that it was opened from.
    pub opened: Option<Opened>,
    /// The real system that it stands for.
    pub system: Option<&'static Words>,
    pub playing: bool,
    /// The way to the next caption, while it is played.
    pub(crate) leg: Option<Leg>,

    pub shown: Shown,
    /// The run's clock as the inspector shows it: renewed a few times a second.
    pub slow_now: Micros,
    /// Messages on their way.
    pub dots: Vec<Dot>,
    adviser: Adviser,

    pub layout: Layout,
    pub selection: Selection,
    /// Nodes are being chosen for a split.
    pub splitting: bool,
    /// A tool that waits for what it is to be used on.
    pub arm: Option<Arm>,
    /// A program that is being written, where it does not run yet.
    pub draft: Option<Draft>,
    /// The task for which it is written.
    pub exercise: Option<Exercise>,
    /// What is wrong with the settings that were asked for last.
    pub bad: Option<BadParam>,
    pub judged: Judged,
    /// The finding whose branch was made last.
    pub watching: Option<Watching>,

    /// Where it stops for a clicker.
    pub(crate) found: Found,
    /// Something is tried out in front of people. The run before waits.
    pub detour: Option<Detour>,

    /// Two groups of nodes are looked at instead, and whether they overlap.
    pub overlap: Option<Overlapping>,
    /// It welcomes a first visitor, who needs no tools for it.
    pub welcome: Option<Welcome>,

    /// A second run, when two are compared, and which of the two the panels are about.
    pub beside: Option<Box<Beside>>,
    pub side: Side,
}

/// What was done first, and when.
#[derive(Clone, PartialEq, Debug)]
pub struct Detour {
    pub what: Say,
    pub from: Micros,
}

impl OnStage {
    pub fn new(base: Rc<Scenario>, run: Run, learning: Learning) -> OnStage {
        let shown = Shown::of(&run, None);
        let mut on_stage = OnStage {
            run,
            base,
            learning,
            opened: None,
            system: None,
            playing: false,
            leg: None,
            slow_now: shown.moment.at,
            dots: Vec::new(),
            adviser: Adviser::default(),
            layout: Layout::default(),
            shown,
            selection: Selection::Nothing,
            splitting: false,
            arm: None,
            draft: None,
            exercise: None,
            bad: None,
            judged: Judged::default(),
            watching: None,
            found: Found::default(),
            detour: None,
            overlap: None,
            welcome: None,
            beside: None,
            side: Side::First,
        };
        on_stage.find_dots();
        on_stage
    }

    /// Returns the run, read-only. Only the session mutates it.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// Gives way to another run, and may come back: it stands still, and nothing waits for a click.
    pub(crate) fn rest(&mut self) {
        self.playing = false;
        self.leg = None;
        self.splitting = false;
        self.arm = None;
    }

    /// Whether anything was done to it by hand.
    pub fn is_touched(&self) -> bool {
        self.run.plan().len() != self.base.plan.len()
    }

    /// One more than the largest value that was ever asked for.
    pub fn next_value(&self) -> u32 {
        let run = &self.run;
        let seen = self.shown.history.iter().map(|seen| seen.command);
        let planned = run
            .plan()
            .iter()
            .filter_map(|planned| match planned.action {
                Action::Request { command, .. } => Some(command),
                _ => None,
            });
        let values = seen.chain(planned).filter_map(|command| match command {
            Command::Write { value, .. } | Command::Swap { to: value, .. } => Some(value),
            _ => None,
        });
        values.max().map_or(1, |most| most.saturating_add(1))
    }

    /// Whether there is more to find out about what is shown.
    pub fn is_probing(&self) -> bool {
        self.adviser.is_busy(&self.run)
    }

    /// Renews what is shown: what it was before, if anything is new.
    pub(crate) fn refresh(&mut self, clock: Clock) -> Option<Shown> {
        let advice = self.adviser.advise(&self.run, clock);
        let is_old = {
            let (run, shown) = (&self.run, &self.shown);
            let (now, before) = (run.moment().at, shown.moment.at);
            let moves = now > before && shown.stage.is_moving();
            run.revision() != shown.revision || advice != shown.advice || now < before || moves
        };
        is_old.then(|| self.show_anew(advice))
    }

    /// Shows the run as it is now; gives back what was shown.
    pub(crate) fn show_anew(&mut self, advice: Option<Rc<Advice>>) -> Shown {
        let mut shown = Shown::of(&self.run, advice);
        if self.learning.task().is_some() && self.judged.judgement == Judgement::NotYet {
            shown.hide_what_can_fail();
        }
        self.slow_now = shown.moment.at;
        self.find_dots();
        std::mem::replace(&mut self.shown, shown)
    }

    pub(crate) fn find_dots(&mut self) {
        self.run.dots(&mut self.dots);
    }

    /// Whether what is selected exists in the run shown.
    pub(crate) fn has(&self, selection: Selection) -> bool {
        let stage = &self.shown.stage;
        match selection {
            Selection::Node(node) => node.index() < stage.nodes.len(),
            Selection::Client(client) => client.index() < stage.clients.len(),
            Selection::Nothing => true,
            Selection::Link(..) | Selection::Message(_) | Selection::Nodes(_) => false,
        }
    }
}

/// Everything the panels draw, taken from the run once for each revision.
#[derive(Clone, PartialEq)]
pub struct Shown {
    pub revision: u64,
    pub moment: Moment,
    pub end: Moment,
    pub last_event: Option<EventLine>,
    pub spec: Rc<Spec>,
    pub stage: Rc<Stage>,
    pub promises: Rc<Vec<PromiseState>>,
    /// What a probe found out; until it is done the sentence on the present stands alone.
    pub advice: Option<Rc<Advice>>,
    pub history: Rc<Vec<Seen>>,
    pub lanes: Rc<Vec<Lane>>,
    pub lane: BranchId,
}

/// As many operations as the list of what clients saw shows.
const HISTORY_SHOWN: usize = 40;

impl Shown {
    pub fn of(run: &Run, advice: Option<Rc<Advice>>) -> Shown {
        let promises = run.promises();
        let mut stage = run.stage();
        stage.scene = status_line::summary(&stage.scene, advice.as_deref(), &promises);
        Shown {
            revision: run.revision(),
            moment: run.moment(),
            end: run.end(),
            last_event: run.last_event(),
            spec: Rc::new(run.spec()),
            stage: Rc::new(stage),
            promises: Rc::new(promises),
            advice,
            history: Rc::new(run.history(HISTORY_SHOWN)),
            lanes: Rc::new(run.lanes()),
            lane: run.lane(),
        }
    }

    /// How many failures the cluster can take is often what a task asks. What helps a blocked one may be said.
    fn hide_what_can_fail(&mut self) {
        let verdict = &mut Rc::make_mut(&mut self.stage).scene.verdict;
        if !matches!(verdict.kind, VerdictKind::Blocked | VerdictKind::Broken) {
            verdict.more = None;
        }
    }
}
