//! The outcome of a request in a few words, which is cheap enough to find for every recent request.

use quorate_core::op::{RequestId, Response};
use quorate_run::{RequestState, Run, WriteFate};

use super::{RequestOutcome, RequestProgress, missed_command};

/// What has become of a request, and what its client has concluded if that differs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestSummary {
    Pending,
    /// A quorum has accepted the write, but no node has learned that.
    ChosenUnlearned,
    /// The write can still take effect, although its client has given up.
    PendingAfterTimeout,
    /// The write can still take effect, although its client was told that it failed.
    PendingAfterFailure,
    /// The write was acknowledged before it has taken effect.
    AcknowledgedEarly,
    /// The write was acknowledged, and then a longer chain replaced its block.
    Reverted,
    Committed,
    CommittedAfterRevert,
    CommittedAfterTimeout,
    CommittedAfterFailure,
    /// The comparison of a compare-and-set has failed.
    NotSwapped,
    /// The write can no longer take effect, and its client is still waiting.
    Discarded,
    DiscardedAfterTimeout,
    Failed,
    /// The write was acknowledged, and then destroyed.
    Lost,
    LostNotSwapped,
    /// The client has given up on a request whose fate is not tracked.
    TimedOut,
    /// A node has answered that it cannot tell the outcome of a request whose fate is not tracked.
    Unknown,
    /// The client was told that its write succeeded, and the write's fate is not tracked.
    Acknowledged,
    Read {
        value: Option<u32>,
        is_stale: bool,
    },
}

impl RequestSummary {
    /// Summarizes `request`. `shown` is its full outcome, if the screen is about it.
    pub(crate) fn new(
        run: &Run,
        request: &RequestState,
        shown: Option<&RequestOutcome>,
    ) -> RequestSummary {
        if shown.is_some_and(|it| matches!(it.progress, RequestProgress::NotShownYet(_))) {
            return RequestSummary::Pending;
        }
        let response = request.answered.map(|(_, response)| response);
        let is_not_swapped = response == Some(Response::Swapped { succeeded: false });
        let was_reverted = request.fate.is_some_and(|write| write.was_reverted);
        let is_chosen = || {
            let choice = run.cursor().monitor.unlearned_choice();
            choice.is_some_and(|(_, it)| it.value.request == Some(request.id))
        };
        match (request.write_fate(), response) {
            (Some(WriteFate::Lost), _) if is_not_swapped => RequestSummary::LostNotSwapped,
            (Some(WriteFate::Lost), _) => RequestSummary::Lost,
            _ if is_not_swapped => RequestSummary::NotSwapped,
            (Some(WriteFate::Committed), response) => match response {
                Some(Response::Indeterminate) => RequestSummary::CommittedAfterTimeout,
                Some(Response::Failed) => RequestSummary::CommittedAfterFailure,
                _ if was_reverted => RequestSummary::CommittedAfterRevert,
                _ => RequestSummary::Committed,
            },
            (Some(WriteFate::Pending), _) if is_chosen() => RequestSummary::ChosenUnlearned,
            (Some(WriteFate::Pending), Some(response)) => match response {
                Response::Indeterminate => RequestSummary::PendingAfterTimeout,
                Response::Failed => RequestSummary::PendingAfterFailure,
                _ if was_reverted => RequestSummary::Reverted,
                _ => RequestSummary::AcknowledgedEarly,
            },
            (Some(WriteFate::Pending) | None, None) => RequestSummary::Pending,
            (_, Some(Response::Failed)) => RequestSummary::Failed,
            (Some(WriteFate::Discarded), Some(_)) => RequestSummary::DiscardedAfterTimeout,
            (Some(WriteFate::Discarded), None) => RequestSummary::Discarded,
            (None, Some(Response::Indeterminate)) => {
                match run.response_message(request.id.client, request.id.number) {
                    Some(_) => RequestSummary::Unknown,
                    None => RequestSummary::TimedOut,
                }
            }
            (None, Some(Response::Done { value })) if !request.command.is_write() => {
                let read = run.operation(request.id);
                let is_stale = read.is_some_and(|read| missed_command(run, read).is_some());
                RequestSummary::Read { value, is_stale }
            }
            (None, Some(_)) => RequestSummary::Acknowledged,
        }
    }

    pub(crate) fn of_id(run: &Run, id: RequestId) -> Option<RequestSummary> {
        Some(RequestSummary::new(run, &run.request(id)?, None))
    }

    pub fn is_committed(self) -> bool {
        matches!(
            self,
            RequestSummary::Committed
                | RequestSummary::CommittedAfterRevert
                | RequestSummary::CommittedAfterTimeout
                | RequestSummary::CommittedAfterFailure
        )
    }

    /// Returns whether the request has been carried out, whether or not its client knows.
    pub fn has_succeeded(self) -> bool {
        self.is_committed()
            || matches!(
                self,
                RequestSummary::Acknowledged
                    | RequestSummary::NotSwapped
                    | RequestSummary::Read { .. }
            )
    }

    /// Returns whether the request has failed for good, without having been acknowledged.
    pub fn has_failed(self) -> bool {
        matches!(
            self,
            RequestSummary::Discarded
                | RequestSummary::DiscardedAfterTimeout
                | RequestSummary::Failed
        )
    }

    pub fn is_lost(self) -> bool {
        matches!(self, RequestSummary::Lost | RequestSummary::LostNotSwapped)
    }
}
