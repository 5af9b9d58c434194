//! Reasons for what a read has returned.

use quorate_core::op::{Command, Response};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{Reply, Subject, TallyOutcome};
use quorate_protocol_api::view_model::TallyView;
use quorate_protocol_api::{MessageBody, Protocol as _};
use quorate_run::tallies::Tallies;
use quorate_run::{RequestState, Run, WriteFate};

use super::Reason;
use crate::facts::messages::{arrival_in, messages_since};
use crate::outcome::ballot::MAX_RECORDS_SEARCHED;
use crate::outcome::missed_command;
use crate::outcome::order::response_step;
use crate::outcome::overlap::read_quorums;

/// Compares the quorum of a read that has `returned` a value with that of the last write before it.
pub(super) fn overlap(
    tallies: &Tallies,
    read: &RequestState,
    attempt: &TallyView,
    returned: Option<u32>,
) -> Option<Reason> {
    let records = read_quorums(tallies, read, attempt.tally.collector)?;
    let [write, query] = records.map(|record| &record.tally);
    let written @ Command::Write { value, .. } = write.subject.command()? else {
        return None;
    };
    let shared = write.counted_voters().intersection(query.counted_voters());
    let has_reported_it = |node| matches!(query.reply_of(node), Some(Reply::Value { value: own, .. }) if own == Some(value));
    if returned == Some(value) {
        let is_cause = !shared.is_empty() && shared.iter().all(has_reported_it);
        is_cause.then_some(Reason::QuorumsOverlap(shared))
    } else {
        let operation = tallies.run.operation(read.id)?;
        let has_missed_it = missed_command(tallies.run, operation) == Some(written);
        (has_missed_it && shared.is_empty()).then_some(Reason::QuorumsDisjoint(written))
    }
}

/// Says how a protocol with a leader has served a read: after the leader had confirmed its role, through the
/// log, or from one node's copy alone. `attempt` is the read's tally, if it has one.
pub(super) fn way_served(
    run: &Run,
    read: &RequestState,
    attempt: Option<&TallyView>,
) -> Option<Reason> {
    if !run.protocol().info().has_leader {
        return None;
    }
    if let Some(tally) = attempt.map(|attempt| &attempt.tally) {
        let is_won = tally.outcome.is_success() && tally.yes.len() > 1;
        return match tally.subject {
            Subject::Query { .. } if is_won && tally.replies.is_empty() => {
                Some(Reason::LeaderConfirmed(tally.collector))
            }
            Subject::Value { .. } if is_won => Some(Reason::ReadInLog),
            _ => None,
        };
    }
    let answer = run.response_message(read.id.client, read.id.number)?;
    let answer = run.trace().message(answer.0)?;
    let trigger = arrival_in(run, answer.send_step)?;
    let is_at_once = matches!(trigger.body, MessageBody::Request { id, .. } if id == read.id);
    // A client that collects several replies relies on no one node.
    let is_local = is_at_once && run.protocol().capabilities().replies_needed <= 1;
    is_local.then_some(Reason::ReadLocally(answer.key.from.node()?))
}

/// Explains a read that could be answered only once a write in doubt had been aborted.
///
/// For example, node 1 crashes while it counts the votes for x = 2, and a read has to wait. Node 1 restarts and
/// aborts the write, so the read returns x = 1.
pub(super) fn ended_doubt(run: &Run, read: &RequestState) -> Option<Reason> {
    let end = response_step(run, read)?;
    let records = run.trace().tallies.before(end).take(MAX_RECORDS_SEARCHED);
    let mut own = records.take_while(|record| record.step >= read.invoke_step);
    let doubt = own.find(|record| {
        record.tally.request == Some(read.id) && record.tally.outcome == TallyOutcome::InDoubt
    })?;
    let aborted = run.recent_requests().find(|write| {
        let was_stored_and_discarded = write.fate.is_some_and(|record| {
            record.fate == WriteFate::Discarded
                && record.replaced_by.is_none()
                && !record.peak_holders.intersection(doubt.tally.yes).is_empty()
        });
        write.invoke_step < doubt.step
            && write.command.key() == read.command.key()
            && was_stored_and_discarded
    })?;
    // Otherwise, the doubt may have been about a later write.
    let mut later = run.recent_requests().take_while(|it| it.id != aborted.id);
    let is_last_write = !later.any(|it| it.command.is_write() && it.invoke_step < doubt.step);
    is_last_write.then_some(Reason::DoubtEnded(aborted.command))
}

/// Explains a read that a node refuses to serve while there is no leader.
///
/// For example, a Zab follower answers reads itself, but says "unavailable" during an election. That the read
/// cannot reach a leader would be the wrong explanation.
pub(super) fn turned_away(run: &Run, request: &RequestState) -> Option<Reason> {
    if request.command.is_write() {
        return None;
    }
    let answers =
        messages_since(run, request.invoke_step).filter_map(|message| match message.body {
            MessageBody::Response { id, response } if id == request.id => {
                Some((message.key.from, response))
            }
            _ => None,
        });
    let (sender, response) = answers.last()?;
    (response == Response::Busy).then_some(Reason::TurnedAway(sender.node()?))
}

pub(super) fn unsupported(run: &Run, request: &RequestState) -> Option<Reason> {
    let is_read = matches!(request.command, Command::Read { .. });
    (is_read && !run.protocol_info().supports_read).then_some(Reason::NoReads)
}
