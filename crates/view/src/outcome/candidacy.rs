//! Why a node stands for election, and against whom.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::tally::Subject;
use quorate_protocol_api::view_model::TallyView;
use quorate_sim::observer::SimEvent;

use super::Judge;
use super::ballot::first_step;
use crate::facts::leaders::last_election_before;

/// An election that began with a timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Candidacy {
    /// The other nodes that the candidate reaches, and whose timeouts have made them stand in the same term.
    pub rivals: NodeSet,
    /// The previous leader, if it was running then, but its messages could not reach the candidate.
    pub unheard_leader: Option<NodeId>,
    /// Whether that node still leads the candidate's side.
    pub is_leader_in_office: bool,
}

impl Judge<'_> {
    /// Returns `None` unless `attempt` is an election that a timer has started.
    pub(super) fn candidacy(self, attempt: &TallyView) -> Option<Candidacy> {
        let (run, tally) = (self.run, &attempt.tally);
        let start = self.timeout_step(attempt)?;
        let network = &run.cursor().world.network;
        let is_rival = |node: &NodeId| {
            let mut attempts = self.tallies.attempts(*node);
            let rival = attempts.find(|record| record.tally.subject == tally.subject);
            network.is_connected((*node).into(), tally.collector.into())
                && rival
                    .is_some_and(|record| self.timeout_step(&self.tallies.view(record)).is_some())
        };
        let others = run.running_nodes().without(tally.collector);
        let faults = run
            .trace()
            .faults
            .during(0..start)
            .last()
            .map(|it| &it.after);
        let is_unheard = |leader: &NodeId| {
            faults.is_some_and(|faults| {
                !faults.stopped().contains(*leader)
                    && faults
                        .cut_links
                        .contains((*leader).into(), tally.collector.into())
            })
        };
        let leader = last_election_before(run, start)
            .map(|(node, _)| node)
            .filter(is_unheard);
        let side = network.component_of(tally.collector).intersection(others);
        Some(Candidacy {
            rivals: others.iter().filter(is_rival).collect(),
            unheard_leader: leader,
            is_leader_in_office: leader.is_some() && leader == run.newest_leader_among(side),
        })
    }

    fn timeout_step(self, attempt: &TallyView) -> Option<u64> {
        let Subject::Election { .. } = attempt.tally.subject else {
            return None;
        };
        let step = first_step(self.run, attempt);
        matches!(self.run.trace().event(step)?.kind, SimEvent::TimerFired(..)).then_some(step)
    }
}
