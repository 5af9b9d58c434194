//! The run on screen and the state that belongs to it.
//!
//! Loading another run replaces the whole [`ActiveRun`], so no per-run state can outlive its run.

pub(crate) mod branches;
pub mod compare;
pub(crate) mod history;
mod panel_data;
pub(crate) mod pointer;
pub mod presets;
pub(crate) mod replay;
mod request_choice;
pub mod sandbox;
pub mod setup;
mod sides;
mod step_rules;

use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use quorate_core::i18n::{Lang, t};
use quorate_core::ids::{Endpoint, Micros, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::params::{ParamError, ParamKind, ParamValue, Params};
use quorate_run::Run;
use quorate_run::probe::{CombinedRepair, Diagnosis};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::{LayoutName, ScenarioFile};
use quorate_view::{InFlightMessage, in_flight_messages, message_detail};

use crate::extension::{Constraints, ScenarioKind};
use crate::files::OpenedScenario;
use crate::playback::Stop;
use crate::playback::hold::HoldState;
use crate::playback::mode::PlaybackMode;
use crate::playback::narration::CaptionCache;
use crate::playback::pacing::Pacing;
use crate::playback::probe_driver::ProbeDriver;
use crate::playback::tour::Tour;
use crate::search::CounterexampleReplay;
use crate::{Clock, RequestKind, Selection};
use compare::Comparison;
use pointer::PointerMode;
use presets::Presets;
use replay::PendingReplay;
use request_choice::RequestChoice;
use step_rules::StepRulesCache;

pub use panel_data::PanelData;

/// Identifies an [`ActiveRun`] until the page is closed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RunId(u64);

impl RunId {
    fn unique() -> RunId {
        static NEXT: AtomicU64 = AtomicU64::new(0);
        RunId(NEXT.fetch_add(1, Ordering::Relaxed))
    }
}

/// The sole owner of a [`Run`].
///
/// The run is held by value, so mutating it takes `&mut self` and the borrow checker rejects any
/// overlapping read. Do not put it behind a `RefCell`: UI code that outlives a render, such as Yew
/// props and callbacks, must be given data derived from the run instead.
pub struct ActiveRun {
    pub id: RunId,
    pub run: Run,
    /// The scenario the run was opened from, without the user's later actions.
    pub initial_scenario: Rc<Scenario>,
    /// Caches [`sandbox::is_default`].
    pub(crate) is_default_sandbox: bool,
    /// The file the run was opened from.
    pub source_file: Option<OpenedScenario>,
    pub constraints: Constraints,
    pub(crate) mode: PlaybackMode,
    /// Set in a prepared run that has a conclusion.
    pub tour: Option<Tour>,

    pub playing: bool,
    /// Where the user has asked playback to pause: at the next caption, for example.
    pub requested_stop: Option<Stop>,
    /// Lower bounds on the playback speed, so that the result of the user's last action appears
    /// soon.
    pub pacing: Pacing,
    pub(crate) hold_state: HoldState,
    /// The rest of an advised repair that the user has begun at a hold.
    pub(crate) unfinished_repair: Option<CombinedRepair>,
    pub(crate) caption_cache: CaptionCache,
    step_rules_cache: StepRulesCache,
    pub panels: PanelData,
    /// The time shown in the inspector, updated a few times per second.
    pub inspector_time: Micros,
    /// Messages in flight.
    pub in_flight: Vec<InFlightMessage>,
    pub(crate) probe_driver: ProbeDriver,
    replay: Option<PendingReplay>,

    pub layout: LayoutName,
    request_choice: Option<RequestChoice>,
    /// The key that the user has chosen, if keys are sharded.
    pub selected_key: Option<Key>,
    pub selection: Selection,
    pub pointer: PointerMode,
    /// Why the last change of settings was rejected.
    pub param_error: Option<ParamError>,
    /// The parameters that did not fit this number of nodes. Until the user acts or changes something
    /// else, they return at the next number that they fit, so that stepping to a number has the same
    /// result as typing it.
    pub(crate) displaced_params: Params,

    pub comparison: Comparison,
    /// The counterexample most recently added as a branch.
    pub(crate) counterexample: Option<CounterexampleReplay>,
}

impl ActiveRun {
    pub fn new(initial_scenario: Rc<Scenario>, run: Run) -> ActiveRun {
        let mode = if sandbox::is_idle(&initial_scenario) {
            PlaybackMode::Sandbox
        } else {
            PlaybackMode::Prepared
        };
        let panels = PanelData::capture(&run, None);
        let mut in_flight = Vec::new();
        in_flight_messages(&run, &mut in_flight);
        ActiveRun {
            id: RunId::unique(),
            is_default_sandbox: sandbox::is_default(&initial_scenario),
            run,
            initial_scenario,
            source_file: None,
            constraints: Constraints::default(),
            mode,
            tour: None,
            playing: false,
            requested_stop: None,
            pacing: Pacing::default(),
            hold_state: HoldState::default(),
            unfinished_repair: None,
            caption_cache: CaptionCache::default(),
            step_rules_cache: StepRulesCache::default(),
            inspector_time: panels.position.at,
            panels,
            in_flight,
            probe_driver: ProbeDriver::default(),
            replay: None,
            layout: LayoutName::default(),
            request_choice: None,
            selected_key: None,
            selection: Selection::Nothing,
            pointer: PointerMode::Select,
            param_error: None,
            displaced_params: Params::new(),
            comparison: Comparison::default(),
            counterexample: None,
        }
    }

    /// Opens a scenario that is built in or has been validated. Panics if it is invalid.
    pub fn open(scenario: Scenario) -> ActiveRun {
        let run = quorate_run::open(&scenario).expect("the scenario is valid");
        ActiveRun::new(Rc::new(scenario), run)
    }

    /// Returns a copy of the current branch in which actions can be tried without affecting this
    /// run.
    pub(crate) fn what_if_copy(&self) -> ActiveRun {
        let run = self.run.copy_to_cursor();
        ActiveRun {
            layout: self.layout,
            selected_key: self.selected_key,
            pointer: self.pointer,
            source_file: self.source_file.clone(),
            constraints: Constraints {
                scenario: self.constraints.scenario,
                ..Constraints::default()
            },
            mode: PlaybackMode::WhatIf,
            ..ActiveRun::new(self.initial_scenario.clone(), run)
        }
    }

    /// Replaces the run with another one, keeping the layout. Returns the rest
    /// of the old state. For undo and the browser's history, it remains the same run.
    pub fn continue_with(&mut self, scenario: Scenario, run: Run) -> ActiveRun {
        let next = ActiveRun {
            id: self.id,
            layout: self.layout,
            ..ActiveRun::new(Rc::new(scenario), run)
        };
        std::mem::replace(self, next)
    }

    /// Copies the layout, selection and source file from `old`, the same run with earlier settings.
    pub(crate) fn inherit_view(&mut self, old: &ActiveRun) {
        let (cluster, old_cluster) = (&self.panels.cluster, &old.panels.cluster);
        let hides_something_new = cluster.needs_ring() && !old_cluster.needs_ring();
        if (old.layout != LayoutName::Logs || cluster.has_logs()) && !hides_something_new {
            self.layout = old.layout;
        }
        if let Some(key) = old.selected_key {
            self.select_key(key);
        }
        self.inherit_selection(old.selection);
        if self.initial_scenario == old.initial_scenario {
            self.set_source_file(old.source_file.clone());
            self.tour = old.tour.map(|tour| Tour::new(tour.end));
        }
    }

    /// Adopts a selection from another run, provided that the selected node or client exists in
    /// this run.
    pub fn inherit_selection(&mut self, selection: Selection) {
        if matches!(selection, Selection::Node(_) | Selection::Client(_))
            && self.contains(selection)
        {
            self.selection = selection;
        }
    }

    /// Returns `true` if `selection` names a node, client, link or message of the focused run.
    pub fn contains(&self, selection: Selection) -> bool {
        let focused = self.focused();
        let cluster = &focused.panels.cluster;
        let has_endpoint = |endpoint| match endpoint {
            Endpoint::Node(node) => node.index() < cluster.nodes.len(),
            Endpoint::Client(client) => client.index() < cluster.clients.len(),
        };
        match selection {
            Selection::Node(node) => has_endpoint(Endpoint::Node(node)),
            Selection::Client(client) => has_endpoint(Endpoint::Client(client)),
            Selection::Link(from, to) => has_endpoint(from) && has_endpoint(to),
            Selection::Message(id) => message_detail(&focused.run, id).is_some(),
            Selection::Nothing => true,
            Selection::Nodes(_) => false,
        }
    }

    pub fn run(&self) -> &Run {
        &self.run
    }

    pub fn now(&self) -> Micros {
        self.run.position().at
    }

    pub fn file(&self) -> Option<&Rc<ScenarioFile>> {
        self.source_file
            .as_ref()
            .map(|source_file| &source_file.file)
    }

    /// Returns the source of the running program, if the protocol is user-defined.
    pub fn program(&self) -> Option<&str> {
        let params = &self.panels.protocol.params;
        let program = params.iter().find(|param| param.kind == ParamKind::Program);
        match &program?.value {
            ParamValue::Text(text) => Some(text),
            ParamValue::Number(_) => None,
        }
    }

    /// Returns the run's name, taken from its constraints, file, preset or protocol, in that order.
    pub(crate) fn name(&self, presets: &Presets, lang: Lang) -> String {
        if let Some(name) = &self.constraints.name {
            return name.clone();
        }
        let title = self.file().and_then(|file| file.title.as_ref());
        // A sandbox is named after its protocol, even if a preset describes it.
        let preset = presets.find_by_scenario(&self.initial_scenario);
        let example = preset.filter(|preset| presets.is_example(preset));
        match title.or(example.map(|preset| &preset.name)) {
            Some(title) => title.in_lang(lang).to_owned(),
            None => t(lang, self.panels.protocol.name).to_owned(),
        }
    }

    /// Returns `true` if the user's actions must be applied exactly as they are.
    pub(crate) fn has_fixed_scenario(&self) -> bool {
        self.constraints.scenario == ScenarioKind::Fixed
    }

    /// Returns the counterexample being replayed, if its branch is the current one.
    pub fn counterexample(&self) -> Option<&CounterexampleReplay> {
        let panels = &self.panels;
        let branch = panels
            .branches
            .iter()
            .find(|branch| branch.id == panels.branch)?;
        self.counterexample
            .as_ref()
            .filter(|replay| replay.is_on_branch(branch))
    }

    /// Returns `true` if the user has added or removed actions.
    pub fn is_modified(&self) -> bool {
        self.run.schedule().len() != self.initial_scenario.schedule.len()
    }

    pub(crate) fn has_actions_ahead(&self) -> bool {
        self.run.cursor().next_action_index < self.run.schedule().len()
    }

    /// Returns the key that the Write and Read buttons use.
    pub fn request_key(&self) -> Key {
        self.selected_key.unwrap_or(Key(0))
    }

    /// Returns the command that a client's Write or Read button would send.
    pub fn next_command(&self, kind: RequestKind) -> Command {
        let key = self.request_key();
        match kind {
            RequestKind::Write => Command::Write {
                key,
                value: self.next_value(),
            },
            RequestKind::Read => Command::Read { key },
        }
    }

    /// Does nothing unless keys are sharded, since nothing else shows which one is selected.
    pub(crate) fn select_key(&mut self, key: Key) {
        let is_offered = self.focused().panels.cluster.shards.is_some() && key.0 < Key::COUNT;
        self.selected_key = is_offered.then_some(key);
    }

    /// Returns one more than the largest value any client has tried to write.
    pub fn next_value(&self) -> u32 {
        let requested = self
            .panels
            .history
            .iter()
            .map(|operation| operation.command);
        let schedule = self.run.schedule().iter();
        let scheduled = schedule.filter_map(|entry| Some(entry.action.as_request()?.2));
        let values = requested
            .chain(scheduled)
            .filter_map(|command| match command {
                Command::Write { value, .. } | Command::CompareAndSwap { to: value, .. } => {
                    Some(value)
                }
                _ => None,
            });
        values.max().map_or(1, |max| max.saturating_add(1))
    }

    /// Returns `true` while the availability probe, which simulates ahead to find out whether
    /// requests can succeed, has work left.
    pub fn is_probing(&self) -> bool {
        self.probe_driver.is_busy(&self.run)
    }

    /// Pauses the run and deactivates the current tool. Called before another run replaces this
    /// one.
    pub(crate) fn suspend(&mut self) {
        self.playing = false;
        self.requested_stop = None;
        self.clear_request_choice();
        self.pointer = PointerMode::Select;
    }

    /// Deactivates the kill or cut tool, and stops picking nodes.
    pub fn cancel_tool(&mut self) {
        if self.pointer.picks_nodes() {
            self.pick_nodes_for(None);
        }
        self.pointer.disarm();
    }

    /// Enters a mode that picks nodes, or leaves it. Nodes that are already selected stay selected
    /// on entering.
    pub(crate) fn pick_nodes_for(&mut self, mode: Option<PointerMode>) {
        if let Some(mode) = mode {
            self.pointer = mode;
            if !matches!(self.selection, Selection::Nodes(_)) {
                self.selection = Selection::Nodes(NodeSet::EMPTY);
            }
        } else {
            self.pointer.stop_picking_nodes();
            self.selection = Selection::Nothing;
        }
    }

    /// Undoes the last action in the run.
    pub(crate) fn undo(&mut self) -> Result<(), LocalizedMsg> {
        self.run.undo()?;
        self.clear_request_choice();
        self.reset_hold();
        self.pacing = Pacing::default();
        // Undo can create a branch. Update the branch list now, so that the next refresh does not
        // announce the branch with a toast.
        self.panels.branches = Rc::new(self.run.branch_summaries());
        Ok(())
    }

    /// Returns `true` if clients send requests continuously. Decisions are then too frequent to be
    /// highlighted.
    pub fn is_under_load(&self) -> bool {
        self.initial_scenario.clients.request_interval.is_some()
    }

    /// Simulates up to `until` and returns to the current position.
    pub(crate) fn simulate_ahead(&mut self, until: Micros) {
        let now = self.run.position();
        self.run.advance_bounded(until);
        self.run.seek_to_time(now.at);
        // Several events can share a timestamp, so seeking by time may not restore the exact
        // position.
        if self.run.position() != now {
            self.run.seek_to_step(now.step);
        }
    }

    /// Updates the panel data if it is stale, and returns the data it replaced.
    pub(crate) fn refresh(&mut self, clock: Clock) -> Option<PanelData> {
        self.expire_request_choice();
        let diagnosis = self.probe_driver.poll(&self.run, clock);
        let (panels, now) = (&self.panels, self.now());
        let is_stale = self.run.revision() != panels.revision
            || diagnosis != panels.diagnosis
            || self.hidden() != panels.hidden
            || self.chosen_request() != panels.chosen_request
            || now < panels.position.at
            || (now > panels.position.at && panels.cluster.is_animating());
        is_stale.then(|| self.rebuild_panels(diagnosis))
    }

    /// Rebuilds the panel data, and returns the data it replaced.
    pub fn rebuild_panels(&mut self, diagnosis: Option<Rc<Diagnosis>>) -> PanelData {
        let mut panels = PanelData::capture_showing(&self.run, diagnosis, self.chosen_request());
        panels.hide(self.hidden());
        self.inspector_time = panels.position.at;
        in_flight_messages(&self.run, &mut self.in_flight);
        std::mem::replace(&mut self.panels, panels)
    }
}
