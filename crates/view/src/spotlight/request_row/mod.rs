//! The row of requests below the status: what has become of each one, and which writes the nodes hold.
//!
//! It lists facts, and gives no reasons or predictions.

mod rewind;

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeSet;
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::{RequestState, Run};

use crate::outcome::doubt::recent_doubts;
use crate::outcome::order::{
    committed_position, effect_step, has_single_order, holders, successors,
};
use crate::outcome::{Answer, RequestSummary};
use crate::spotlight::Spotlight;
pub use rewind::rewind_to_outcome;

/// The requests up to the cursor. It is empty under generated load.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct RequestRow {
    /// The listed requests in chronological order. A request that has taken effect is placed at that moment,
    /// and any other at the moment when it was sent.
    pub entries: Vec<RequestEntry>,
    /// The number of requests that are not listed.
    pub folded: usize,
    /// Whether the nodes agree on one order of the writes.
    pub is_ordered: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub struct RequestEntry {
    pub id: RequestId,
    pub command: Command,
    /// What the client has concluded, or `None` while it is waiting.
    pub answer: Option<Answer>,
    pub outcome: RequestSummary,
    /// The nodes, running or not, that hold the written value. Empty unless the request is a
    /// `Command::Write`.
    pub holders: NodeSet,
    /// The holders that have not crashed.
    pub visible_on: NodeSet,
    /// The nodes on which this write is in doubt.
    pub unaware: NodeSet,
    pub tone: EntryTone,
    pub(crate) cluster_size: u8,
    pub(crate) is_any_node_down: bool,
    pub(crate) decision_verb: TextKey,
}

/// The meaning of an entry's color.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EntryTone {
    /// The last committed write to its key, which some node holds.
    Current,
    /// Any other write that has succeeded.
    Done,
    Read,
    Pending,
    /// A request that has failed, a lost write or a stale read.
    Failed,
}

impl RequestRow {
    pub(crate) fn new(run: &Run, info: &ProtocolInfo, spotlight: &Spotlight) -> RequestRow {
        if run.initial_scenario().clients.request_interval.is_some() {
            return RequestRow::default();
        }
        let recent: Vec<RequestState> = run.recent_requests().collect();
        let is_ordered = has_single_order(run, info, &recent);
        let mut listed: Vec<&RequestState> = recent.iter().collect();
        listed.sort_by_cached_key(|request| {
            // A write takes effect before those that replace it, even if it is committed after them.
            let later = successors(request, &recent).filter(|_| is_ordered);
            let steps = later
                .chain([*request])
                .filter_map(|it| effect_step(run, it));
            (
                steps.min().unwrap_or(request.invoke_step),
                committed_position(request),
                request.invoke_step,
            )
        });
        let doubts = recent_doubts(run, &recent);
        let crashed = run.cursor().world.fault_state().crashed;
        let entries = listed.into_iter().map(|request| {
            let doubt = doubts
                .iter()
                .find(|doubt| doubt.request == Some(request.id));
            let holders = holders(run, request, &recent);
            let is_current = !holders.is_empty() && successors(request, &recent).next().is_none();
            let answer = Answer::of_request(request);
            let outcome = RequestSummary::for_row(run, request, spotlight.request(request.id));
            RequestEntry {
                id: request.id,
                command: request.command,
                answer,
                outcome,
                holders,
                visible_on: holders.difference(crashed),
                unaware: doubt.map_or(NodeSet::EMPTY, |doubt| doubt.unaware),
                tone: match (doubt, answer) {
                    (Some(_), None | Some(Answer::Unknown)) => EntryTone::Pending,
                    _ => EntryTone::of(outcome, is_current),
                },
                cluster_size: run.protocol().size(),
                is_any_node_down: !crashed.is_empty(),
                decision_verb: info.decision_verb,
            }
        });
        let operations = &run.trace().operations;
        let steps = run.position().step;
        let total = operations.partition_point(|operation| operation.is_invoked_by(steps));
        RequestRow {
            entries: entries.collect(),
            folded: total - recent.len(),
            is_ordered,
        }
    }

    /// Removes entries and counts them in `folded` until the row `fits`. The oldest go first, but `Current`
    /// entries go after the others, then pending writes, and the last entry at the very end.
    #[must_use]
    pub fn folded_until(mut self, fits: impl Fn(&RequestRow) -> bool) -> RequestRow {
        let importance = |entry: &RequestEntry| {
            let is_pending = entry.tone == EntryTone::Pending && entry.command.is_write();
            (is_pending, entry.tone == EntryTone::Current)
        };
        while let Some((_, older)) = self.entries.split_last()
            && !fits(&self)
        {
            let least = (0..older.len()).min_by_key(|index| importance(&older[*index]));
            self.entries.remove(least.unwrap_or(0));
            self.folded += 1;
        }
        self
    }
}

impl EntryTone {
    fn of(outcome: RequestSummary, is_current: bool) -> EntryTone {
        match outcome {
            _ if outcome.is_committed() && is_current => EntryTone::Current,
            _ if outcome.is_committed() => EntryTone::Done,
            _ if outcome.has_failed() || outcome.is_lost() => EntryTone::Failed,
            RequestSummary::Acknowledged
            | RequestSummary::NotSwapped
            | RequestSummary::NotSwappedEarly => EntryTone::Done,
            RequestSummary::Read {
                missed: Some(_), ..
            } => EntryTone::Failed,
            RequestSummary::Read { .. } => EntryTone::Read,
            _ => EntryTone::Pending,
        }
    }
}
