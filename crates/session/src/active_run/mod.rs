//! The run on screen and the state that belongs to it.
//!
//! Loading another run replaces the whole [`ActiveRun`], so no per-run state can outlive its run.

pub mod branches;
pub mod compare;
pub(crate) mod history;
pub mod mode;
pub mod presets;
mod shown;

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeSet, Peer};
use quorate_core::localized::{Say, Words};
use quorate_core::op::Command;
use quorate_protocols::params::{BadParam, ParamKind, ParamValue};
use quorate_run::Run;
use quorate_run::probe::Advice;
use quorate_run::view_model::Dot;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::{Layout, ScenarioFile};

use crate::course::challenge::Grader;
use crate::course::position::Learning;
use crate::files::Opened;
use crate::intersection::Overlapping;
use crate::playback::Leg;
use crate::playback::narration::StopCache;
use crate::playback::probe_driver::Adviser;
use crate::program::Editor;
use crate::search::Watching;
use crate::{Clock, Selection, Side};
use compare::Comparison;
use mode::{Detour, PointerMode, RunMode};
pub use shown::Shown;

/// The sole owner of a [`Run`].
///
/// The run is held by value, so mutating it takes `&mut self` and the borrow checker rejects any
/// overlapping read. Do not put it behind a `RefCell`: UI code that outlives a render, such as Yew props
/// and callbacks, must be given data derived from the run instead.
pub struct ActiveRun {
    pub(crate) run: Run,
    /// The scenario the run was opened from, without the user's later actions.
    pub base: Rc<Scenario>,
    /// The user's position in the course.
    pub learning: Learning,
    /// The file the run was opened from.
    pub opened: Option<Opened>,
    /// The real system that the run illustrates.
    pub system: Option<&'static Words>,
    pub mode: RunMode,

    pub playing: bool,
    pub(crate) leg: Option<Leg>,
    pub(crate) stops: StopCache,
    pub shown: Shown,
    /// The time shown in the inspector, updated a few times per second.
    pub slow_now: Micros,
    /// Messages in flight.
    pub dots: Vec<Dot>,
    adviser: Adviser,

    pub layout: Layout,
    pub selection: Selection,
    pub pointer: PointerMode,
    /// Why the last change of settings was rejected.
    pub bad: Option<BadParam>,

    pub editor: Editor,
    pub grader: Grader,
    pub comparison: Comparison,
    /// The quorum intersection overlay, while it is open.
    pub overlap: Option<Overlapping>,
    /// The counterexample most recently added as a branch.
    pub(crate) counterexample: Option<Watching>,
}

impl ActiveRun {
    pub(crate) fn new(base: Rc<Scenario>, run: Run, learning: Learning) -> ActiveRun {
        let shown = Shown::of(&run, None);
        let mut dots = Vec::new();
        run.dots(&mut dots);
        ActiveRun {
            run,
            base,
            learning,
            opened: None,
            system: None,
            mode: RunMode::Normal,
            playing: false,
            leg: None,
            stops: StopCache::default(),
            slow_now: shown.moment.at,
            shown,
            dots,
            adviser: Adviser::default(),
            layout: Layout::default(),
            selection: Selection::Nothing,
            pointer: PointerMode::Select,
            bad: None,
            editor: Editor::default(),
            grader: Grader::default(),
            comparison: Comparison::default(),
            overlap: None,
            counterexample: None,
        }
    }

    /// Returns a copy of the current branch in which `action` can be tried without affecting this run.
    pub(crate) fn detour_for(&self, action: &Action) -> Option<ActiveRun> {
        let moment = self.run.moment();
        let mut run = quorate_run::open(&self.run.scenario()).ok()?;
        run.reach(moment);
        Some(ActiveRun {
            layout: self.layout,
            opened: self.opened.clone(),
            system: self.system,
            mode: RunMode::Detour(Detour {
                what: quorate_run::describe(action),
                from: moment.at,
            }),
            ..ActiveRun::new(self.base.clone(), run, self.learning.clone())
        })
    }

    /// Takes over the layout, selection and file of a run that differs only in its settings.
    pub(crate) fn inherit_view(&mut self, old: &ActiveRun) {
        if old.layout != Layout::Logs || self.shown.stage.has_logs() {
            self.layout = old.layout;
        }
        self.inherit_selection(old.selection);
        if self.base == old.base {
            self.opened = old.opened.clone();
        }
    }

    /// Keeps a selection made in another run if it names a node or client that exists in this one.
    pub(crate) fn inherit_selection(&mut self, selection: Selection) {
        if matches!(selection, Selection::Node(_) | Selection::Client(_)) && self.has(selection) {
            self.selection = selection;
        }
    }

    /// Returns `true` if `selection` names a node, client, link or message of this run.
    pub(crate) fn has(&self, selection: Selection) -> bool {
        let stage = &self.shown.stage;
        let has_peer = |peer| match peer {
            Peer::Node(node) => node.index() < stage.nodes.len(),
            Peer::Client(client) => client.index() < stage.clients.len(),
        };
        match selection {
            Selection::Node(node) => has_peer(Peer::Node(node)),
            Selection::Client(client) => has_peer(Peer::Client(client)),
            Selection::Link(from, to) => has_peer(from) && has_peer(to),
            Selection::Message(number) => self.run.message(number).is_some(),
            Selection::Nothing => true,
            Selection::Nodes(_) => false,
        }
    }

    pub fn run(&self) -> &Run {
        &self.run
    }

    pub(crate) fn now(&self) -> Micros {
        self.run.moment().at
    }

    /// Returns the run that the panels describe: this one, or the one it is compared with.
    pub fn focused(&self) -> &ActiveRun {
        match (self.comparison.second(), self.comparison.side()) {
            (Some(second), Side::Second) => &second.stage,
            _ => self,
        }
    }

    pub fn file(&self) -> Option<&Rc<ScenarioFile>> {
        self.opened.as_ref().map(|opened| &opened.file)
    }

    /// Returns the source of the running program, if the protocol is user-defined.
    pub fn program(&self) -> Option<&str> {
        let params = &self.shown.spec.params;
        let program = params.iter().find(|param| param.kind == ParamKind::Program);
        match &program?.value {
            ParamValue::Word(text) => Some(text),
            ParamValue::Number(_) => None,
        }
    }

    /// Returns the counterexample being replayed, if its branch is the current one.
    pub fn counterexample(&self) -> Option<&Watching> {
        let shown = &self.shown;
        let lane = shown.lanes.iter().find(|lane| lane.id == shown.lane)?;
        self.counterexample.as_ref().filter(|it| it.is_on(lane))
    }

    /// Returns `true` if the user has added or removed actions.
    pub fn is_touched(&self) -> bool {
        self.run.plan().len() != self.base.plan.len()
    }

    /// Returns one more than the largest value any client has tried to write.
    pub fn next_value(&self) -> u32 {
        let seen = self.shown.history.iter().map(|seen| seen.command);
        let plan = self.run.plan().iter();
        let planned = plan.filter_map(|planned| match planned.action {
            Action::Request { command, .. } => Some(command),
            _ => None,
        });
        let values = seen.chain(planned).filter_map(|command| match command {
            Command::Write { value, .. } | Command::Swap { to: value, .. } => Some(value),
            _ => None,
        });
        values.max().map_or(1, |max| max.saturating_add(1))
    }

    /// Returns `true` while the availability probe has work left.
    pub fn is_probing(&self) -> bool {
        self.adviser.is_busy(&self.run)
    }

    /// Pauses the run and cancels any pending tool before another run replaces it.
    pub(crate) fn suspend(&mut self) {
        self.playing = false;
        self.leg = None;
        self.pointer = PointerMode::Select;
    }

    /// Enters or leaves partition mode. A multi-node selection carries over into it.
    pub(crate) fn set_partitioning(&mut self, on: bool) {
        if on {
            self.pointer = PointerMode::Partition;
            if !matches!(self.selection, Selection::Nodes(_)) {
                self.selection = Selection::Nodes(NodeSet::EMPTY);
            }
        } else {
            self.pointer.stop_partitioning();
            self.selection = Selection::Nothing;
        }
    }

    /// Undoes the last action in the run.
    pub(crate) fn undo(&mut self) -> Result<(), Say> {
        self.run.undo()?;
        self.grader = Grader::default();
        // Undo can create a branch. Recording it now suppresses the "new branch" toast.
        self.shown.lanes = Rc::new(self.run.lanes());
        Ok(())
    }

    /// Simulates up to `until` and returns to the current position.
    pub(crate) fn simulate_ahead(&mut self, until: Micros) {
        let now = self.run.moment();
        self.run.run_on(until);
        self.run.go_to_time(now.at);
        // Several events can share a timestamp.
        if self.run.moment() != now {
            self.run.go_to_step(now.step);
        }
    }

    /// Updates the panel data if it is stale, and returns the data it replaced.
    pub(crate) fn refresh(&mut self, clock: Clock) -> Option<Shown> {
        let advice = self.adviser.advise(&self.run, clock);
        let (shown, now) = (&self.shown, self.now());
        let is_stale = self.run.revision() != shown.revision
            || advice != shown.advice
            || now < shown.moment.at
            || (now > shown.moment.at && shown.stage.is_moving());
        is_stale.then(|| self.rebuild_shown(advice))
    }

    /// Rebuilds the panel data, and returns the data it replaced.
    pub(crate) fn rebuild_shown(&mut self, advice: Option<Rc<Advice>>) -> Shown {
        let mut shown = Shown::of(&self.run, advice);
        if self.learning.task().is_some() && self.grader.is_undecided() {
            shown.hide_fault_tolerance();
        }
        self.slow_now = shown.moment.at;
        self.run.dots(&mut self.dots);
        std::mem::replace(&mut self.shown, shown)
    }
}
