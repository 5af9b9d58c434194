//! Liveness checking by simulating a fair continuation of a state.
//!
//! Every consensus protocol has an asynchronous schedule that never decides (Fischer, Lynch and
//! Paterson, 1985), and exhausting the budgets stops the search even though timers and clients
//! would go on. Liveness is therefore checked on one fault-free, timed execution from the state:
//! every message takes the same short delay, timers fire on time (randomized if the protocol asks
//! for it), and clients retry. A cluster that makes no progress under these conditions is
//! deadlocked or livelocked. That is a violation if it [owes progress](crate::progress) at the end.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocol_api::Protocol;

use super::Cluster;
use super::clients::ClientModel;
use super::fair_run::{FairOutcome, StopCondition};
use super::local::LocalState;
use crate::progress::{Conditions, Exemption};

/// Why liveness was taken to hold in some state, although its fair execution did not show that.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum LivenessGap {
    /// The execution reached its limit of events.
    LongExecution,
    /// A request ended with a reply that left its outcome unknown.
    UnknownOutcome,
    /// The state owed no progress.
    Exempt(Exemption),
}

impl<P: Protocol, C: ClientModel> Cluster<P, C> {
    /// Returns what decides whether the state that was last passed to `Model::load` owes progress.
    pub fn conditions(&self) -> Conditions<'_, P> {
        let locals = (0..self.cache.protocol.size()).map(|node| self.local(node));
        let cuts = &self.fault_states.resolve(self.current.faults).cuts;
        conditions_of(&self.cache.protocol, locals, cuts)
    }

    /// Returns the gaps in the liveness checks so far.
    pub fn liveness_gaps(&self) -> Vec<LivenessGap> {
        self.liveness_gaps.borrow().iter().copied().collect()
    }

    /// Returns the period of the livelock that leaves a request unanswered, or `None` if the
    /// cluster makes progress or is deadlocked.
    pub fn livelock_period(&self) -> Option<Micros> {
        self.simulate_fair_run(StopCondition::Answered)
            .livelock_period
    }

    /// Returns whether every request that is owed a response eventually gets one.
    pub(super) fn is_eventually_answered(&self) -> bool {
        let Some(outcome) = self.finished_fair_run(StopCondition::Answered) else {
            return true;
        };
        if outcome.has_unretried_request {
            self.note_gap(LivenessGap::Exempt(Exemption::Unretried));
        }
        // Such a reply may also have arrived before this state.
        if outcome.has_unknown_outcome || self.cache.has_unknown_outcome {
            self.note_gap(LivenessGap::UnknownOutcome);
        }
        let mut exemptions = outcome.unanswered.into_iter();
        exemptions.all(|exemption| self.is_excused(exemption))
    }

    /// Returns whether the replicas eventually agree, or need not. For a broadcast, that is totality.
    pub(super) fn converges(&self) -> bool {
        self.is_excused(self.conditions().convergence_exemption())
            || self
                .finished_fair_run(StopCondition::Converged)
                .is_none_or(|outcome| outcome.converged)
    }

    /// Returns whether a leader eventually takes office and keeps it. This property and the next one ask
    /// whether a protocol can be disturbed, so a partial partition does not excuse it.
    pub(super) fn has_stable_leader(&self) -> bool {
        self.is_excused(self.conditions().quorum_exemption())
            || self
                .finished_fair_run(StopCondition::Never)
                .is_none_or(|outcome| {
                    outcome.has_stable_leader() || self.is_excused(outcome.quorum_exemption)
                })
    }

    /// Returns whether an active leader that is connected to a quorum stays in office.
    pub(super) fn leader_stays_in_office(&self) -> bool {
        let Some(leader) = self.histories.resolve(self.current.history).active_leader else {
            return true;
        };
        !self.is_in_office(leader)
            || !self.conditions().nodes_with_quorum().contains(leader)
            || self
                .finished_fair_run(StopCondition::Elected)
                .is_none_or(|outcome| {
                    outcome.elections.is_empty() || self.is_excused(outcome.quorum_exemption)
                })
    }

    /// Returns whether the winner of the latest election still acts as the leader. If it has restarted or
    /// stepped down, the next election disrupts nobody.
    fn is_in_office(&self, leader: NodeId) -> bool {
        let LocalState::Node(node) = self.local(leader.0) else {
            unreachable!("nodes come first")
        };
        // A program reports its elections, but not that a leader has stepped down.
        let leadership = self.cache.protocol.extensions().leadership;
        node.running.as_ref().is_some_and(|running| {
            leadership.is_none_or(|it| it.is_leader(leader, &node.durable, &running.volatile))
        })
    }

    /// Simulates a fair execution. Returns `None`, and takes note of that, if it reaches its limit of
    /// events.
    fn finished_fair_run(&self, stop_condition: StopCondition) -> Option<FairOutcome> {
        let outcome = self.simulate_fair_run(stop_condition);
        if outcome.is_unfinished {
            self.note_gap(LivenessGap::LongExecution);
            return None;
        }
        Some(outcome)
    }

    /// Returns whether there is an exemption, and takes note of it.
    fn is_excused(&self, exemption: Option<Exemption>) -> bool {
        if let Some(exemption) = exemption {
            self.note_gap(LivenessGap::Exempt(exemption));
        }
        exemption.is_some()
    }

    fn note_gap(&self, gap: LivenessGap) {
        self.liveness_gaps.borrow_mut().insert(gap);
    }
}

/// Returns the conditions in a model whose actors have the states `locals`, starting with the nodes.
pub(super) fn conditions_of<'a, P: Protocol, C: ClientModel>(
    protocol: &'a P,
    locals: impl Iterator<Item = &'a LocalState<P, C>>,
    cuts: &[(NodeId, NodeId)],
) -> Conditions<'a, P> {
    let mut conditions = Conditions {
        protocol,
        durables: Vec::new(),
        running: NodeSet::EMPTY,
        paused: NodeSet::EMPTY,
        byzantine: NodeSet::EMPTY,
        receivers: vec![NodeSet::all(protocol.size()); protocol.size().into()],
    };
    for (id, local) in (0..).map(NodeId).zip(locals) {
        let LocalState::Node(node) = local else {
            break;
        };
        conditions.durables.push(&node.durable);
        if let Some(running) = &node.running {
            if running.paused {
                conditions.paused.insert(id);
            } else {
                conditions.running.insert(id);
            }
        }
        if node.twin_count() > 1 {
            conditions.byzantine.insert(id);
        }
    }
    for &(from, to) in cuts {
        conditions.receivers[from.index()].remove(to);
    }
    conditions
}
