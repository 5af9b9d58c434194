//! Why a node stands for election, and against whom.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::tally::{Subject, TallyOutcome};
use quorate_protocol_api::view_model::TallyView;
use quorate_run::Run;
use quorate_run::tallies::Tallies;
use quorate_sim::observer::SimEvent;

use super::Judge;
use super::ballot::{MAX_RECORDS_SEARCHED, first_step};
use crate::facts::leaders::last_election_before;

/// An election that began with a timeout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Candidacy {
    /// The other nodes that the candidate reaches, and whose timeouts have made them stand in the same term.
    pub rivals: NodeSet,
    /// The first node that stood against the previous leader without hearing it. It may be the candidate.
    pub challenger: NodeId,
    /// That leader, if there was such a node.
    pub unheard_leader: Option<NodeId>,
    /// Whether that node still leads the candidate's side.
    pub is_leader_in_office: bool,
}

/// Returns the voters of the last election that `node` has won, unless that was before `step`.
pub(crate) fn electors_since(run: &Run, node: NodeId, step: u64) -> Option<NodeSet> {
    let tallies = Tallies::new(run);
    let mut attempts = tallies.attempts(node);
    let won = attempts.find(|it| it.step >= step && it.tally.outcome == TallyOutcome::Elected)?;
    Some(won.tally.counted_voters())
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
        let challenge = self.first_challenge(tally.collector, start);
        let leader = challenge.map(|(leader, _)| leader);
        let side = network.component_of(tally.collector).intersection(others);
        Some(Candidacy {
            rivals: others.iter().filter(is_rival).collect(),
            challenger: challenge.map_or(tally.collector, |(_, node)| node),
            unheard_leader: leader,
            is_leader_in_office: leader.is_some() && leader == run.newest_leader_among(side),
        })
    }

    /// Returns the leader before an election that `candidate` began at `start`, and a node that stood for election
    /// because that leader's messages could not reach it. This is the candidate if possible.
    fn first_challenge(self, candidate: NodeId, start: u64) -> Option<(NodeId, NodeId)> {
        let trace = self.run.trace();
        let (leader, elected_at) = last_election_before(self.run, start)?;
        let is_unheard = |node: NodeId, step| {
            let faults = trace.faults.during(0..step).last().map(|it| &it.after);
            faults.is_some_and(|faults| {
                !faults.stopped().contains(leader)
                    && faults.cut_links.contains(leader.into(), node.into())
            })
        };
        if is_unheard(candidate, start) {
            return Some((leader, candidate));
        }
        let side = self.run.cursor().world.network.component_of(candidate);
        let records = trace.tallies.before(start).take(MAX_RECORDS_SEARCHED);
        let elections = records.take_while(|it| it.step > elected_at).filter(|it| {
            matches!(it.tally.subject, Subject::Election { .. })
                && side.without(leader).contains(it.tally.collector)
        });
        let first = elections.last()?;
        let node = first.tally.collector;
        let is_running = self.run.running_nodes().contains(node);
        (is_running && is_unheard(node, first.step)).then_some((leader, node))
    }

    fn timeout_step(self, attempt: &TallyView) -> Option<u64> {
        let Subject::Election { .. } = attempt.tally.subject else {
            return None;
        };
        let step = first_step(self.run, attempt);
        matches!(self.run.trace().event(step)?.kind, SimEvent::TimerFired(..)).then_some(step)
    }
}
