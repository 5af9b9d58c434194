//! Side-by-side comparison: a second run, shown next to the user's own (the first run).
//!
//! The second run is derived from the first, and is rebuilt when that changes. It has either the
//! actions of another branch, or the same environment and actions but a different
//! [setup](super::setup).

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::{BranchId, Deadline, Replay, Run};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;

use super::presets::Presets;
use crate::{ActiveRun, Clock, ComparisonSide, Document, playback};

/// The real time that the second run may spend simulating in each call, to catch up with the first
/// run.
const SYNC_SLICE_MS: f64 = 25.0;

#[derive(Default)]
pub struct Comparison {
    second: Option<Box<ActiveRun>>,
    /// The branch that the second run shows, if two branches are compared.
    branch: Option<BranchId>,
    /// The selected side, which the panels describe and commands apply to.
    pub side: ComparisonSide,
    /// The first run's change counter when the second run was last derived from it.
    synced_revision: Option<u64>,
    /// Whether the second run has yet to reach the simulated time of the first run.
    is_behind: bool,
    /// Whether it has not reached that time since it was built. Playback does not pause at the
    /// violations that it passes while catching up.
    is_new: bool,
}

/// Returns a scenario with the protocol, parameters, disabled rules and initial state of `setup`, and
/// all other fields of `environment`. Overrides of another protocol's rules are left out.
pub(crate) fn with_setup(setup: &Scenario, environment: &Scenario) -> Scenario {
    let mut scenario = Scenario {
        protocol: setup.protocol.clone(),
        params: setup.params.clone(),
        disabled_rules: setup.disabled_rules.clone(),
        initial_state: setup.initial_state.clone(),
        ..environment.clone()
    };
    if setup.protocol != environment.protocol {
        scenario
            .schedule
            .retain(|entry| !matches!(entry.action, Action::OverrideRule { .. }));
    }
    scenario
}

impl ActiveRun {
    /// Derives the second run from the document and the first run. The comparison closes if two
    /// branches have become one. Fails if the second setup cannot have the first run's actions.
    pub(crate) fn sync_comparison(&mut self) -> Result<(), LocalizedMsg> {
        if self.document.second.is_some() {
            self.check_comparable()?;
        }
        let (comparison, first) = (&mut self.comparison, &self.run);
        let revision = Some(first.revision());
        if std::mem::replace(&mut comparison.synced_revision, revision) == revision {
            return Ok(());
        }
        let (setup, current) = (self.document.second.as_deref(), first.current_branch_id());
        comparison
            .branch
            .take_if(|branch| setup.is_some() || *branch == current);
        let scenario = match setup {
            Some(setup) => Some(with_setup(setup, &first.scenario())),
            None => comparison.branch.and_then(|it| first.branch_scenario(it)),
        };
        let Some(scenario) = scenario else {
            (comparison.second, comparison.branch) = (None, None);
            comparison.side = ComparisonSide::First;
            return Ok(());
        };
        let shown = comparison.second().map(ActiveRun::initial_scenario);
        if shown.is_none_or(|shown| **shown != scenario) {
            let run = quorate_run::open(&scenario)
                .map_err(|reason| msg!("compare.closed", reason = reason))?;
            let second = ActiveRun::new(Document::new(scenario), run, &Presets::default());
            comparison.second = Some(Box::new(second));
            (comparison.is_behind, comparison.is_new) = (true, true);
        }
        Ok(())
    }

    /// Moves the second run to the cursor and updates its panels. Returns `true` if they changed.
    ///
    /// With `pauses_at_violation`, both runs pause at a new violation in the second.
    pub(crate) fn refresh_comparison(&mut self, pauses_at_violation: bool, clock: Clock) -> bool {
        self.comparison.sync_time(&self.run, self.playing, clock);
        let hidden = self.hidden();
        let Some(second) = &mut self.comparison.second else {
            return false;
        };
        let may_pause = pauses_at_violation && !self.comparison.is_new;
        self.comparison.is_new &= self.comparison.is_behind;
        second.constraints.hidden = hidden;
        let Some(before) = second.refresh(clock) else {
            return false;
        };
        if may_pause && playback::pause_at_violation(second, &before) {
            self.playing = false;
            self.run.seek_to_time(second.now());
        }
        true
    }

    /// Returns the nodes and clients whose state differs between two compared branches.
    pub fn differences(&self) -> (NodeSet, Vec<ClientId>) {
        let (Some(second), Some(_)) = (self.comparison.second(), self.comparison.branch()) else {
            return (NodeSet::EMPTY, Vec::new());
        };
        // The view of a node can omit what it stores, such as its term and its vote.
        let stores_same = |node: NodeId| {
            let [a, b] = [self, second].map(|it| &it.run.cursor().world.nodes[node.index()]);
            a.durable == b.durable
        };
        let (first, second) = (&self.panels.cluster, &second.panels.cluster);
        let pairs = first.nodes.iter().zip(&second.nodes);
        let nodes =
            pairs.filter(|(a, b)| a.status != b.status || a.view != b.view || !stores_same(a.id));
        let nodes = nodes.map(|(node, _)| node.id).collect();
        let pairs = first.clients.iter().zip(&second.clients);
        let clients = pairs.filter(|(a, b)| a.pending != b.pending || a.last_seen != b.last_seen);
        (nodes, clients.map(|(client, _)| client.id).collect())
    }
}

impl Comparison {
    pub fn second(&self) -> Option<&ActiveRun> {
        self.second.as_deref()
    }

    /// Returns the branch that the second run shows, if two branches are compared.
    pub fn branch(&self) -> Option<BranchId> {
        self.branch
    }

    /// Returns the side on which the first run is shown. Of two branches, the selected one is the
    /// first run's current branch.
    pub fn own_side(&self) -> ComparisonSide {
        self.branch().map_or(ComparisonSide::First, |_| self.side)
    }

    /// Returns the second run if its side is selected.
    pub(crate) fn focused_second(&mut self) -> Option<&mut ActiveRun> {
        let is_focused = self.side != self.own_side();
        self.second.as_deref_mut().filter(|_| is_focused)
    }

    /// Selects the other side. Two compared branches trade places between `first` and the second run.
    pub(super) fn switch_side(&mut self, first: &mut Run) {
        self.side = self.side.other();
        if let Some(branch) = &mut self.branch {
            let now = first.position().at;
            first.switch_branch(std::mem::replace(branch, first.current_branch_id()));
            first.advance_bounded(now);
        }
    }

    /// Chooses the branch to show beside the current one, if any, and the selected side.
    pub(crate) fn show(&mut self, branch: Option<BranchId>, side: ComparisonSide) {
        (self.branch, self.side) = (branch, side);
        self.invalidate();
    }

    /// Ends a comparison of two branches.
    pub(crate) fn close_branch(&mut self) {
        if self.branch.is_some() {
            *self = Comparison::default();
        }
    }

    /// Makes the next synchronization derive the second run again.
    pub(super) fn invalidate(&mut self) {
        self.synced_revision = None;
    }

    /// Moves the second run to the time of `first`.
    pub(crate) fn sync_time(&mut self, first: &Run, is_playing: bool, clock: Clock) {
        let Some(second) = &mut self.second else {
            return;
        };
        // The user may have stepped to one of several events at this time.
        if !is_playing && !self.is_behind && second.now() == first.position().at {
            return;
        }
        let mut replay = Replay::to_time(first.position().at);
        let deadline = Deadline::after(SYNC_SLICE_MS, clock);
        self.is_behind = replay.resume(&mut second.run, deadline).is_none();
    }

    /// Returns `true` while the second run needs more frames to catch up with the first.
    pub(crate) fn is_behind(&self) -> bool {
        self.second.is_some() && self.is_behind
    }
}
