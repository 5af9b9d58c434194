//! A second run shown next to the first.
//!
//! It is either another branch of the first run, or the same seed, network, clients and faults under
//! another setup (protocol, parameters and disabled rules). It has no history of its own: actions go to
//! the first run and the second follows.

use std::rc::Rc;

use quorate_core::ids::{ClientId, NodeSet};
use quorate_core::localized::Say;
use quorate_protocols::params::ParamValue;
use quorate_run::view_model::{BranchId, Moment, Stage};
use quorate_run::{Run, parting};
use quorate_sim::scenario::{Scenario, permalink};

use crate::course::position::Learning;
use crate::{ActiveRun, Clock, Side};

#[derive(Default)]
pub struct Comparison {
    second: Option<Box<SecondRun>>,
    /// The run that the panels describe.
    side: Side,
}

pub struct SecondRun {
    pub stage: ActiveRun,
    /// Set if this is another branch of the first run.
    pub fork: Option<Fork>,
    /// The revision of the first run that was last copied.
    synced_revision: u64,
}

/// The branch being compared, and where it diverges from the current one.
#[derive(Clone, PartialEq)]
pub struct Fork {
    pub lane: BranchId,
    pub moment: Moment,
}

/// Combines the protocol setup of `setup` with everything else from `environment`.
pub(crate) fn with_setup(setup: &Scenario, environment: &Scenario) -> Scenario {
    Scenario {
        protocol: setup.protocol.clone(),
        params: setup.params.clone(),
        broken_rules: setup.broken_rules.clone(),
        ..environment.clone()
    }
}

/// Returns `setup` with one more node if the protocol allows it, so that a new comparison shows a
/// difference at once.
pub(crate) fn default_setup(setup: Scenario, nodes: usize) -> Scenario {
    let mut larger = setup.clone();
    let nodes = ParamValue::Number(nodes as u32 + 1);
    larger.params.insert("nodes".to_owned(), nodes);
    if quorate_run::spec_of(&larger).is_ok() {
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
        Some(second.stage.base.clone())
    }

    /// Encodes the second run's setup for a link. Links cannot express a comparison of branches.
    pub(crate) fn encode(&self) -> Option<String> {
        Some(permalink::encode(&Scenario {
            plan: Vec::new(),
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
    ) -> Result<(), Say> {
        self.open(with_setup(setup, &first.scenario()), None, first, clock)
    }

    /// Compares `first` with another of its branches. Returns `false` if `lane` is the current branch or
    /// does not exist.
    pub(crate) fn open_branch(
        &mut self,
        lane: BranchId,
        first: &Run,
        clock: Clock,
    ) -> Result<bool, Say> {
        let (tree, index) = (first.tree(), lane.0 as usize);
        if lane == first.lane() || index >= tree.branches.len() {
            return Ok(false);
        }
        let moment = parting(&first.lanes(), lane, first.lane());
        let fork = Some(Fork { lane, moment });
        self.open(tree.scenario(index), fork, first, clock)?;
        self.side = Side::First;
        Ok(true)
    }

    fn open(
        &mut self,
        scenario: Scenario,
        fork: Option<Fork>,
        first: &Run,
        clock: Clock,
    ) -> Result<(), Say> {
        let run = quorate_run::open(&scenario)?;
        self.second = Some(Box::new(SecondRun {
            stage: ActiveRun::new(Rc::new(scenario), run, Learning::default()),
            fork,
            synced_revision: 0,
        }));
        self.refresh(first, clock);
        Ok(())
    }

    /// Synchronizes the second run and updates its panels. Returns `true` if they changed.
    pub(crate) fn refresh(&mut self, first: &Run, clock: Clock) -> bool {
        self.sync(first);
        let second = self.second.as_mut();
        second.is_some_and(|second| second.stage.refresh(clock).is_some())
    }

    /// Gives the second run the actions and the time of `first`.
    pub(crate) fn sync(&mut self, first: &Run) {
        let Some(second) = &mut self.second else {
            return;
        };
        if second.fork.is_none() && second.synced_revision != first.revision() {
            second.synced_revision = first.revision();
            let scenario = with_setup(&second.stage.base, &first.scenario());
            if scenario != *second.stage.base
                && let Ok(run) = quorate_run::open(&scenario)
            {
                second.stage = ActiveRun::new(Rc::new(scenario), run, Learning::default());
            }
        }
        second.stage.run.come_to(first.moment().at);
    }

    /// Returns the nodes and clients whose state differs between two compared branches.
    pub fn differences(&self, first: &Stage) -> (NodeSet, Vec<ClientId>) {
        let Some(second) = self.second().filter(|second| second.fork.is_some()) else {
            return (NodeSet::EMPTY, Vec::new());
        };
        let second = &second.stage.shown.stage;
        let pairs = first.nodes.iter().zip(&second.nodes);
        let nodes = pairs.filter(|(a, b)| a.condition != b.condition || a.face != b.face);
        let nodes = nodes.map(|(node, _)| node.id).collect();
        let pairs = first.clients.iter().zip(&second.clients);
        let clients = pairs.filter(|(a, b)| a.waiting != b.waiting || a.seen != b.seen);
        (nodes, clients.map(|(client, _)| client.id).collect())
    }
}
