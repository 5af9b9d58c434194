//! The terms of office of the leaders in a trace.

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::ProtocolEvent;

use super::{MarkerEvent, Trace};

/// An interval of leadership, which ends when the leader crashes or another is elected.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaderTerm {
    pub leader: NodeId,
    pub term: u32,
    pub from: Micros,
    /// `None` while the node still leads.
    pub to: Option<Micros>,
}

/// Returns the intervals of leadership. If several nodes claim to lead, the latest claim counts.
pub fn leader_terms(trace: &Trace) -> Vec<LeaderTerm> {
    let elections = trace
        .markers
        .iter()
        .filter_map(|marker| match marker.event {
            MarkerEvent::Protocol(leader, ProtocolEvent::BecameLeader { term }) => {
                Some((marker, leader, term))
            }
            _ => None,
        });
    let mut elections = elections.peekable();
    let mut terms = Vec::new();
    while let Some((election, leader, term)) = elections.next() {
        let next_election = elections.peek().map(|(marker, ..)| *marker);
        let end_step = next_election.map_or(trace.steps(), |next| next.step);
        let mut effects = trace.faults.during(election.step..end_step).iter();
        let crash = effects.find(|effect| effect.crashed().contains(leader));
        let crashed_at = crash.map(|crash| crash.at);
        terms.push(LeaderTerm {
            leader,
            term,
            from: election.at,
            to: crashed_at.or(next_election.map(|next| next.at)),
        });
    }
    terms
}
