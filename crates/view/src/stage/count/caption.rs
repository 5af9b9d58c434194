//! The caption of a *band*, the tinted area around a quorum on the ring. It is used if no count is drawn
//! there.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::tally::{Subject, Tally, VoteKind};

use crate::spotlight::UnlearnedChoice;

/// Two lines that form one statement, such as "A majority" and "accepted x = 4".
pub type Caption = [LocalizedMsg; 2];

/// Says what the quorum of a successful tally has done.
pub fn quorum_caption(tally: &Tally) -> Caption {
    let name = if tally.needs_majority() {
        msg!("band.majority")
    } else if matches!(tally.subject, Subject::Query { command } if !command.is_write()) {
        msg!("band.read_quorum")
    } else {
        msg!("band.quorum")
    };
    let node = tally.collector;
    let deed = match tally.subject {
        Subject::Promises { round, .. } | Subject::LeaderPromises { round } => {
            let ballot = msg!("paxos.ballot", round = round, node = node);
            msg!("band.promised", ballot = ballot)
        }
        Subject::Election { .. } => msg!("band.elected", node = node),
        Subject::PreVote { .. } => msg!("band.would_elect", node = node),
        Subject::ViewChange { view } => msg!("band.changed_view", view = view),
        Subject::Request { kind, command, .. } | Subject::Value { kind, command, .. }
            if command.is_write() =>
        {
            match kind {
                VoteKind::Accept => msg!("band.accepted", command = command),
                VoteKind::Copy => msg!("band.stored", command = command),
                _ => msg!("band.voted", command = command),
            }
        }
        Subject::Store { command } | Subject::WriteBack { command } => {
            msg!("band.stored", command = command)
        }
        _ if tally.counted_voters().without(node).is_empty() => msg!("band.alone", node = node),
        _ => msg!("band.replied", node = node),
    };
    [name, deed]
}

impl UnlearnedChoice {
    pub fn caption(self) -> Caption {
        [
            msg!("band.chosen", command = self.command),
            msg!("band.unlearned"),
        ]
    }
}
