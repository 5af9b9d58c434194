//! The texts of the row of requests.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use crate::outcome::{Answer, RequestSummary};
use crate::spotlight::request_row::{EntryTone, RequestEntry, RequestRow};

impl RequestRow {
    /// Returns a label with the number of requests that are not listed, or `None` if all are listed.
    pub fn folded_label(&self) -> Option<LocalizedMsg> {
        match self.folded as u32 {
            0 => None,
            count if self.entries.is_empty() => Some(msg!("requests.count", count = count)),
            count => Some(msg!("requests.more", count = count)),
        }
    }
}

impl RequestEntry {
    /// Names the client and the operation, such as "A: x = 1".
    pub fn title(&self) -> LocalizedMsg {
        msg!(
            "requests.title",
            client = self.id.client,
            command = self.command
        )
    }

    /// Returns the outcome with the number of nodes that hold the value, such as "committed · on all 5".
    pub fn summary(&self) -> LocalizedMsg {
        if !self.unaware.is_empty() {
            return self.doubt();
        }
        let outcome = self.describe_outcome();
        match self.visible_on.len() {
            // The nodes that have moved on to a later write have not lost this one.
            _ if self.tone == EntryTone::Done => outcome,
            count @ 2.. if count == self.cluster_size => {
                msg!("requests.on_all", outcome = outcome, count = count)
            }
            0 => outcome,
            count if self.is_any_node_down => {
                msg!("requests.on_live", outcome = outcome, count = count)
            }
            count => msg!("requests.on_some", outcome = outcome, count = count),
        }
    }

    /// Gives only what the client knows about a write in doubt.
    fn doubt(&self) -> LocalizedMsg {
        let outcome = match self.answer {
            None => return msg!("stage.verdict.in_doubt"),
            Some(Answer::Unknown) => msg!("requests.timed_out"),
            Some(_) => self.describe_outcome(),
        };
        msg!(
            "requests.in_doubt",
            outcome = outcome,
            count = self.unaware.len()
        )
    }

    pub(crate) fn describe_outcome(&self) -> LocalizedMsg {
        let decided = self.decision_verb;
        let pending = msg!("requests.pending");
        match self.outcome {
            RequestSummary::Pending => pending,
            RequestSummary::ChosenUnlearned => msg!("requests.unlearned", fate = decided),
            RequestSummary::PendingAfterTimeout => msg!("requests.despite_timeout", fate = pending),
            RequestSummary::PendingAfterFailure => msg!("requests.despite_failure", fate = pending),
            RequestSummary::AcknowledgedEarly => msg!("requests.acknowledged_early"),
            RequestSummary::Reverted => msg!("requests.reverted"),
            RequestSummary::Committed => decided.into(),
            RequestSummary::CommittedAfterRevert => msg!("requests.after_revert", fate = decided),
            RequestSummary::CommittedAfterTimeout => {
                msg!("requests.despite_timeout", fate = decided)
            }
            RequestSummary::CommittedAfterFailure => {
                msg!("requests.despite_failure", fate = decided)
            }
            RequestSummary::NotSwapped | RequestSummary::NotSwappedEarly => {
                msg!("message.not_swapped")
            }
            RequestSummary::Discarded => msg!("stage.verdict.discarded"),
            RequestSummary::DiscardedAfterTimeout => msg!("requests.discarded_unnoticed"),
            RequestSummary::DiscardedAfterRevert => msg!("requests.reverted_unnoticed"),
            RequestSummary::DiscardedAfterFailure | RequestSummary::Failed => msg!("client.failed"),
            RequestSummary::Lost => msg!("requests.lost"),
            RequestSummary::LostNotSwapped => msg!("requests.lost.not_swapped"),
            RequestSummary::Unknown => msg!("client.outcome_unknown"),
            RequestSummary::TimedOut => msg!("requests.timed_out"),
            RequestSummary::Acknowledged => msg!("client.ok"),
            RequestSummary::Read { value, missed } => describe_read(value, missed.is_some()),
        }
    }
}

fn describe_read(value: Option<u32>, is_stale: bool) -> LocalizedMsg {
    let returned = |value| msg!("requests.read", value = value);
    let number = value.map(|n| msg!("value.number", n = n));
    match (number, is_stale) {
        (Some(number), false) => returned(number),
        (Some(number), true) => msg!("client.stale", value = returned(number)),
        (None, false) => returned(msg!("client.no_value")),
        (None, true) => returned(msg!("client.stale.no_value")),
    }
}
