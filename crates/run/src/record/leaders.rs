//! The terms of office of the leaders in a trace.

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::ProtocolEvent;
use quorate_sim::action::Action;

use super::{MarkerEvent, TraceMarker};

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
pub fn leader_terms<'a>(markers: impl Iterator<Item = &'a TraceMarker>) -> Vec<LeaderTerm> {
    let mut terms: Vec<LeaderTerm> = Vec::new();
    for marker in markers {
        let next = match marker.event {
            MarkerEvent::Protocol(leader, ProtocolEvent::BecameLeader { term }) => {
                Some((leader, term))
            }
            MarkerEvent::Action(Action::Kill(node) | Action::LoseDisk(node))
                if terms.last().is_some_and(|last| last.leader == node) =>
            {
                None
            }
            _ => continue,
        };
        if let Some(last) = terms.last_mut() {
            last.to.get_or_insert(marker.at);
        }
        terms.extend(next.map(|(leader, term)| LeaderTerm {
            leader,
            term,
            from: marker.at,
            to: None,
        }));
    }
    terms
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crash_or_disk_loss_ends_leader_term() {
        let node = NodeId(1);
        let marker = |at, event| TraceMarker {
            step: at,
            at: Micros(at),
            event,
        };
        for end in [Action::Kill(node), Action::LoseDisk(node)] {
            let elected = MarkerEvent::Protocol(node, ProtocolEvent::BecameLeader { term: 1 });
            let markers = [marker(1, elected), marker(2, MarkerEvent::Action(end))];
            let terms = leader_terms(markers.iter());
            assert_eq!(terms.len(), 1);
            assert_eq!((terms[0].from, terms[0].to), (Micros(1), Some(Micros(2))));
        }
    }
}
