//! A second run shown next to the first.
//!
//! It is either another branch of the first run, or the same seed, network, clients and faults under
//! another setup (protocol, parameters and disabled rules). It has no history of its own: actions go to
//! the first run and the second follows.

use std::rc::Rc;

use quorate_core::ids::{ClientId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_protocols::params::ParamValue;
use quorate_run::view_model::{BranchId, ClusterView, RunPosition};
use quorate_run::{Deadline, Replay, Run, last_common_position};
use quorate_sim::scenario::{Scenario, permalink};

use crate::course::position::CoursePosition;
use crate::{ActiveRun, Clock, Side};

/// How long the second run may simulate at a time to catch up with the first.
const SYNC_SLICE_MS: f64 = 25.0;

#[derive(Default)]
pub struct Comparison {
    second: Option<Box<SecondRun>>,
    /// The run that the panels describe.
    side: Side,
}

pub struct SecondRun {
    pub active: ActiveRun,
    /// Set if this is another branch of the first run.
    pub fork: Option<ComparedBranch>,
    /// The revision of the first run that was last copied.
    synced_revision: u64,
    /// The run has not reached the time of the first run yet.
    is_behind: bool,
}

/// The branch being compared, and where it diverges from the current one.
#[derive(Clone, PartialEq)]
pub struct ComparedBranch {
    pub branch: BranchId,
    pub fork_point: RunPosition,
}

/// Combines the protocol setup of `setup` with everything else from `environment`.
pub(crate) fn with_setup(setup: &Scenario, environment: &Scenario) -> Scenario {
    Scenario {
        protocol: setup.protocol.clone(),
        params: setup.params.clone(),
        disabled_rules: setup.disabled_rules.clone(),
        ..environment.clone()
    }
}

/// Returns `setup` with one more node if the protocol allows it, so that a new comparison shows a
/// difference at once.
pub(crate) fn default_setup(setup: Scenario, nodes: usize) -> Scenario {
    let mut larger = setup.clone();
    let nodes = ParamValue::Number(nodes as u32 + 1);
    larger.params.insert("nodes".to_owned(), nodes);
    if quorate_run::protocol_info(&larger).is_ok() {
        larger
    } else {
        setup
    }
}

impl Comparison {
    pub fn second(&self) -> Option<&SecondRun> {
        self.second.as_deref()
    }

    pub fn side(&self) -> Side {
        self.side
    }

    pub(crate) fn focus(&mut self, side: Side) {
        self.side = side;
    }

    /// Returns the scenario of the second run, unless that run is a branch of the first.
    pub(crate) fn setup(&self) -> Option<Rc<Scenario>> {
        let second = self.second().filter(|second| second.fork.is_none())?;
        Some(second.active.base.clone())
    }

    /// Encodes the second run's setup for a link. Links cannot express a comparison of branches.
    pub(crate) fn encode(&self) -> Option<String> {
        Some(permalink::encode(&Scenario {
            schedule: Vec::new(),
            ..(*self.setup()?).clone()
        }))
    }

    pub(crate) fn close(&mut self) {
        *self = Comparison::default();
    }

    pub(crate) fn close_if_branch(&mut self) {
        if self.second().is_some_and(|second| second.fork.is_some()) {
            self.close();
        }
    }

    /// Compares `first` with the same events under `setup`.
    pub(crate) fn open_setup(
        &mut self,
        setup: &Scenario,
        first: &Run,
        clock: Clock,
    ) -> Result<(), LocalizedMsg> {
        self.open(with_setup(setup, &first.scenario()), None, first, clock)
    }

    /// Compares `first` with another of its branches. Returns `false` if `branch` is the current
    /// branch or does not exist.
    pub(crate) fn open_branch(
        &mut self,
        branch: BranchId,
        first: &Run,
        clock: Clock,
    ) -> Result<bool, LocalizedMsg> {
        let (tree, index) = (first.to_tree(), branch.0 as usize);
        if branch == first.current_branch_id() || index >= tree.branches.len() {
            return Ok(false);
        }
        let fork_point =
            last_common_position(&first.branch_summaries(), branch, first.current_branch_id());
        let fork = Some(ComparedBranch { branch, fork_point });
        self.open(tree.scenario(index), fork, first, clock)?;
        self.side = Side::First;
        Ok(true)
    }

    fn open(
        &mut self,
        scenario: Scenario,
        fork: Option<ComparedBranch>,
        first: &Run,
        clock: Clock,
    ) -> Result<(), LocalizedMsg> {
        let run = quorate_run::open(&scenario)?;
        self.second = Some(Box::new(SecondRun {
            active: ActiveRun::new(Rc::new(scenario), run, CoursePosition::default()),
            fork,
            synced_revision: 0,
            is_behind: false,
        }));
        self.refresh(first, clock);
        Ok(())
    }

    /// Synchronizes the second run and updates its panels. Returns `true` if they changed.
    pub(crate) fn refresh(&mut self, first: &Run, clock: Clock) -> bool {
        self.sync(first, clock);
        let second = self.second.as_mut();
        second.is_some_and(|second| second.active.refresh(clock).is_some())
    }

    /// Gives the second run the actions and the time of `first`.
    pub(crate) fn sync(&mut self, first: &Run, clock: Clock) {
        let Some(second) = &mut self.second else {
            return;
        };
        if second.fork.is_none() && second.synced_revision != first.revision() {
            second.synced_revision = first.revision();
            let scenario = with_setup(&second.active.base, &first.scenario());
            if scenario != *second.active.base
                && let Ok(run) = quorate_run::open(&scenario)
            {
                second.active = ActiveRun::new(Rc::new(scenario), run, CoursePosition::default());
            }
        }
        let mut replay = Replay::to_time(first.position().at);
        let deadline = Deadline::after(SYNC_SLICE_MS, clock);
        second.is_behind = replay.resume(&mut second.active.run, deadline).is_none();
    }

    /// Returns `true` while the second run needs more frames to catch up with the first.
    pub(crate) fn is_behind(&self) -> bool {
        self.second().is_some_and(|second| second.is_behind)
    }

    /// Returns the nodes and clients whose state differs between two compared branches.
    pub fn differences(&self, first: &ClusterView) -> (NodeSet, Vec<ClientId>) {
        let Some(second) = self.second().filter(|second| second.fork.is_some()) else {
            return (NodeSet::EMPTY, Vec::new());
        };
        let second = &second.active.panels.cluster;
        let pairs = first.nodes.iter().zip(&second.nodes);
        let nodes = pairs.filter(|(a, b)| a.status != b.status || a.view != b.view);
        let nodes = nodes.map(|(node, _)| node.id).collect();
        let pairs = first.clients.iter().zip(&second.clients);
        let clients = pairs.filter(|(a, b)| a.pending != b.pending || a.last_seen != b.last_seen);
        (nodes, clients.map(|(client, _)| client.id).collect())
    }
}
