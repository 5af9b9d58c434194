//! Finds the message behind a vote in a tally, to tell when the vote was cast and why it was a no.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::{MessageKind, TallyView};
use quorate_run::record::{RecordedMessage, TallyRecord};
use quorate_run::{Run, WriteFate};

use crate::facts::messages::{arrival_in, message_kind};
use crate::facts::rules::step_rules;

/// Limits a search of the tallies, so that its cost does not grow with the run.
pub(crate) const MAX_RECORDS_SEARCHED: usize = 2_048;

/// A vote that counts against an attempt, and why it does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NoVote {
    pub node: NodeId,
    pub cause: NoVoteCause,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoVoteCause {
    /// The voter has rejected the attempt. The payload is the protocol's reason, in the words of the voter.
    Rule(TextKey),
    /// The voter has rejected nothing, but has given its only vote to this rival.
    Rival(Command),
    /// The voter had given its only vote in the slot to this write, which has failed since.
    Spent(Command),
}

impl NoVote {
    /// Explains the first no vote of an attempt, unless the user has told that node to vote no, or the
    /// protocol gives no reason.
    pub(crate) fn first_in(run: &Run, attempt: &TallyView) -> Option<NoVote> {
        let tally = &attempt.tally;
        let willing = tally.no.difference(tally.refusers());
        let node = willing.without(tally.collector).iter().next()?;
        let message = answer(run, attempt, node, |tally| tally.no)?;
        // The step that sent any other message has checked rules, too, but not for this attempt.
        if message_kind(run, message).0 != MessageKind::Rejection {
            let MessageBody::Protocol(body) = &message.body else {
                return None;
            };
            let voted_for = run.protocol().command_in(body);
            let rival = voted_for.filter(|it| Some(*it) != tally.subject.command())?;
            let cause = NoVoteCause::Rival(rival);
            return Some(NoVote { node, cause });
        }
        if let Some(write) = spent_vote(run, attempt, node) {
            let cause = NoVoteCause::Spent(write);
            return Some(NoVote { node, cause });
        }
        // Finding the rule replays part of the run.
        let reason = message.refusal.get_or_init(|| {
            let decisions = step_rules(run, message.send_step)?.decisions;
            let refused = decisions.iter().find(|it| it.answer() == Some(false))?;
            let mut failed = refused.failed_rules().into_iter();
            Some(failed.find_map(|rule| rule.refusal)?.reason)
        });
        Some(NoVote {
            node,
            cause: NoVoteCause::Rule((*reason)?),
        })
    }
}

/// Returns the discarded write for which `node` has voted in the slot and the term of `attempt`.
fn spent_vote(run: &Run, attempt: &TallyView, node: NodeId) -> Option<Command> {
    let own = attempt.tally.subject;
    let Subject::Value {
        kind: VoteKind::Vote,
        ..
    } = own
    else {
        return None;
    };
    let mut discarded = run
        .recent_requests()
        .filter(|it| it.write_fate() == Some(WriteFate::Discarded));
    discarded.find_map(|write| {
        let earlier = run.tally_for(write.id)?.tally;
        let is_same_vote =
            (earlier.subject.slot(), earlier.subject.term()) == (own.slot(), own.term());
        (is_same_vote && earlier.yes.contains(node)).then_some(write.command)
    })
}

/// Returns the step in which a node has cast its yes vote in an attempt.
pub(crate) fn voting_step(run: &Run, attempt: &TallyView, node: NodeId) -> Option<u64> {
    if node == attempt.tally.collector {
        return Some(first_record_with(run, attempt, node, |tally| tally.yes)?.step);
    }
    Some(answer(run, attempt, node, |tally| tally.yes)?.send_step)
}

/// Returns the step in which the collector began an attempt.
pub(crate) fn first_step(run: &Run, attempt: &TallyView) -> u64 {
    let first = records(run, attempt).last();
    first.map_or(attempt.step, |record| record.step)
}

/// Returns the message that carried the vote of `node`. `voters` selects the yes or the no voters of a tally.
fn answer<'a>(
    run: &'a Run,
    attempt: &TallyView,
    node: NodeId,
    voters: fn(&Tally) -> NodeSet,
) -> Option<&'a RecordedMessage> {
    let message = arrival_in(run, first_record_with(run, attempt, node, voters)?.step)?;
    (message.key.from == node.into()).then_some(message)
}

fn first_record_with<'a>(
    run: &'a Run,
    attempt: &TallyView,
    node: NodeId,
    voters: fn(&Tally) -> NodeSet,
) -> Option<&'a TallyRecord> {
    let with_node = records(run, attempt).take_while(|it| voters(&it.tally).contains(node));
    with_node.last()
}

/// Returns the tallies of an attempt, newest first.
fn records<'a>(run: &'a Run, attempt: &TallyView) -> impl Iterator<Item = &'a TallyRecord> {
    let (tally, last_step) = (&attempt.tally, attempt.step);
    let all = run
        .trace()
        .tallies
        .of_collector(tally.collector, last_step + 1);
    let own = all
        .take(MAX_RECORDS_SEARCHED)
        .filter(move |record| record.tally.is_same_attempt(tally));
    // A closed tally belongs to an earlier attempt on the same subject.
    own.take_while(move |record| record.step == last_step || record.tally.outcome.is_open())
}
