//! The events that the timeline, the sequence diagram and the captions report.

use quorate_core::ids::NodeId;
use quorate_core::op::LogCommand;
use quorate_protocol_api::{ProtocolEvent, Slot};
use quorate_run::Run;
use quorate_run::record::{MarkerEvent, TraceMarker};

/// An election, decision or discarded entry that a node has reported.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Milestone {
    /// The node has won an election.
    Elected { term: u32 },
    /// The node has decided a value. A write without a `slot`, as in a register, names no request.
    Decided {
        entry: LogCommand,
        slot: Option<Slot>,
    },
    /// The node has removed its copy of an entry, or has taken back its decision for it.
    Discarded(LogCommand),
}

impl Milestone {
    /// Returns the milestone of a marker, with the node that has reached it.
    pub(crate) fn of(run: &Run, marker: &TraceMarker) -> Option<(NodeId, Milestone)> {
        let MarkerEvent::Protocol(node, event) = marker.event else {
            return None;
        };
        let milestone = match event {
            ProtocolEvent::BecameLeader { term } => {
                // A leader that restarts and resumes its role has won no election.
                let effect = run.trace().faults.at_step(marker.step);
                if effect.is_some_and(|effect| effect.restarted().contains(node)) {
                    return None;
                }
                Milestone::Elected { term }
            }
            ProtocolEvent::Decided { slot, log_command } => Milestone::Decided {
                entry: log_command,
                slot: Some(slot),
            },
            ProtocolEvent::WriteCommitted { command } => Milestone::Decided {
                entry: LogCommand {
                    request: None,
                    command,
                },
                slot: None,
            },
            ProtocolEvent::Discarded { log_command }
            | ProtocolEvent::Reverted {
                log_command,
                lost: true,
                ..
            } => Milestone::Discarded(log_command),
            _ => return None,
        };
        Some((node, milestone))
    }
}
