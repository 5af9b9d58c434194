//! Facts about a write that the screen is not about, without which the screen would mislead.

use quorate_core::ids::ClientId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_run::{Run, WriteFate, WritePosition};

use super::Answer;
use super::doubt::latest_key;
use super::order::{has_single_order, response_step};

#[derive(Clone, PartialEq, Debug)]
pub enum WriteRemark {
    /// A quorum has accepted this command, but no node has learned that.
    Chosen {
        command: Command,
        /// The protocol's name for its slot or key.
        position: LocalizedMsg,
    },
    /// `write` committed last, but `latest` has a later slot, and so remains the value of their key.
    EarlierSlot { write: Command, latest: Command },
    /// `write` can no longer take effect, and its client has not been told so.
    DiscardedUnnoticed { client: ClientId, write: Command },
}

impl WriteRemark {
    /// Reports a value that is chosen, although no node has learned that. Returns `None` if any node is
    /// Byzantine, since such a node does not report what it has learned.
    pub(crate) fn unlearned_choice(run: &Run) -> Option<WriteRemark> {
        let cursor = run.cursor();
        let (slot, choice) = cursor.monitor.unlearned_choice()?;
        let is_honest = cursor.world.byzantine_nodes().is_empty();
        is_honest.then(|| WriteRemark::Chosen {
            command: choice.value.command,
            position: run.protocol().labels().slot_label(slot),
        })
    }

    /// Reports the latest write, if the last fault or repair has ended it without its client's knowledge.
    pub(crate) fn unnoticed_discard(run: &Run) -> Option<WriteRemark> {
        let request = run.requests().next_back()?;
        let write = request.fate?;
        let fault_step = run.cursor().faults.last_change?.step;
        let was_open = response_step(run, &request).is_none_or(|step| step > fault_step)
            || write.since_step > fault_step + 1;
        let is_told = Answer::of_request(&request) == Some(Answer::Failed);
        let is_unnoticed = write.fate == WriteFate::Discarded && was_open && !is_told;
        (is_unnoticed && run.doubt_about(&request).is_none()).then_some(
            WriteRemark::DiscardedUnnoticed {
                client: request.id.client,
                write: request.command,
            },
        )
    }

    /// Explains a write that seems lost, because it has committed after the write that replaces it.
    pub(crate) fn earlier_slot(run: &Run) -> Option<WriteRemark> {
        let key = latest_key(run)?;
        let recent: Vec<_> = run.recent_requests().collect();
        // The slots of rival chains or logs cannot be compared.
        if !has_single_order(run, &run.protocol().info(), &recent) {
            return None;
        }
        let commits: Vec<_> = recent
            .iter()
            .filter(
                |request| matches!(request.command, Command::Write { key: own, .. } if own == key),
            )
            .map(|request| Some((request.command, request.fate?)))
            .collect::<Option<_>>()?;
        let is_open = commits
            .iter()
            .any(|(_, write)| write.fate == WriteFate::Pending);
        let commits = commits.iter().filter(|(_, write)| {
            write.fate == WriteFate::Committed
                && matches!(write.position, Some(WritePosition::Slot { .. }))
        });
        let (write, own) = commits.clone().max_by_key(|(_, write)| write.commit_step)?;
        let (latest, other) = commits.max_by_key(|(_, write)| write.position)?;
        (!is_open && other.commit_step < own.commit_step).then_some(WriteRemark::EarlierSlot {
            write: *write,
            latest: *latest,
        })
    }
}
