//! Reasons that involve another request, which competes for the same slot, chain or lease.

use quorate_core::ids::NodeId;
use quorate_core::op::Command;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{Subject, TallyOutcome, VoteKind};
use quorate_protocol_api::view_model::TallyView;
use quorate_protocol_api::{MessageBody, Protocol as _};
use quorate_run::record::RecordedMessage;
use quorate_run::tallies::Tallies;
use quorate_run::{RequestState, Run, WriteFate};
use quorate_sim::observer::SimEvent;

use super::Reason;
use crate::facts::messages::messages_since;
use crate::outcome::order::effect_step;
use crate::outcome::{Milestone, StaleLeader};

pub(super) fn chosen_value(run: &Run, request: &RequestState) -> Option<Reason> {
    let value = run.cursor().monitor.unlearned_choice()?.1.value;
    (value.request == Some(request.id)).then_some(Reason::GaveUpOnChosen(request.id.client))
}

/// Explains why a Paxos proposer asks for another value than its client's.
///
/// For example, it has a request for x = 2, but a promise reports that x = 1 has been accepted.
pub(super) fn adopted_value(tallies: &Tallies, request: &RequestState) -> Option<Reason> {
    // A read has no value to give up, and returns the one that it finds.
    if !request.command.is_write() {
        return None;
    }
    let promises = tallies.run.tally_for(request.id)?.tally;
    let Subject::Promises { round, slot } = promises.subject else {
        return None;
    };
    let proposer = promises.collector;
    let mut attempts = tallies.attempts(proposer);
    attempts.find_map(|record| match record.tally.subject {
        Subject::Value {
            kind: VoteKind::Accept,
            term,
            slot: proposed_in,
            command: value,
        } if (term, Some(proposed_in)) == (round, slot) && value != request.command => {
            Some(Reason::Adopted {
                proposer,
                promisers: promises.counted_voters(),
                value,
                is_chosen: record.tally.outcome == TallyOutcome::Committed,
            })
        }
        _ => None,
    })
}

/// Explains votes that are split between two writes.
///
/// For example, nodes 1 and 5 propose different values for one slot, and each voter takes the first that it hears
/// of. This does not apply to Paxos, whose acceptors may accept one proposal after another.
pub(super) fn contest(tallies: &Tallies, own: &TallyView) -> Option<Reason> {
    let own = &own.tally;
    let is_plain_vote = matches!(
        own.subject,
        Subject::Value {
            kind: VoteKind::Vote,
            ..
        }
    );
    let slot = own
        .subject
        .slot()
        .filter(|_| is_plain_vote && own.outcome.is_open())?;
    let run = tallies.run;
    let network = &run.cursor().world.network;
    let others = run.running_nodes().without(own.collector).iter();
    let linked = others.filter(|node| network.is_connected((*node).into(), own.collector.into()));
    let mut attempts = linked.flat_map(|node| tallies.attempts(node));
    attempts.find_map(|record| {
        let other = &record.tally;
        let is_rival = other.outcome.is_open()
            && other.subject.slot() == Some(slot)
            && other.subject.term() == own.subject.term()
            && other.request != own.request;
        let rival = run.request(other.request.filter(|_| is_rival)?)?;
        let is_live = rival.answered.is_none() && rival.command.is_write();
        is_live.then_some(Reason::Contested(rival.command))
    })
}

/// Explains a write that has committed in a later slot than it first asked for.
///
/// For example, x = 2 loses slot 1 to x = 1, and wins slot 2 with the attempt `last`.
pub(super) fn taken_slot(run: &Run, request: &RequestState, last: &TallyView) -> Option<Reason> {
    let own_slot = last.tally.subject.slot()?;
    let mut attempts = run
        .trace()
        .tallies
        .attempts_since(request.invoke_step, last.step);
    attempts.find_map(|record| {
        let tally = &record.tally;
        let is_earlier = |slot: &u32| *slot < own_slot && tally.request == Some(request.id);
        let slot = tally.subject.slot().filter(is_earlier)?;
        let winner = run.cursor().monitor.decided_value(slot)?;
        let is_rival =
            winner.request != Some(request.id) && matches!(winner.command, Command::Write { .. });
        let committed_at = run
            .fate(winner.request.filter(|_| is_rival)?)?
            .commit_step?;
        Some(if committed_at > request.invoke_step {
            Reason::SlotTaken(winner.command)
        } else {
            Reason::SlotMissed {
                proposer: tally.collector,
                winner: winner.command,
            }
        })
    })
}

/// Explains a write that no node works on, because a later leader's entries have replaced all its copies.
pub(super) fn overwritten(run: &Run, request: &RequestState) -> Option<Reason> {
    request.fate.filter(|write| write.holders.is_empty())?;
    let markers = &run.trace().markers;
    let first = markers.partition_point(|it| it.step < request.invoke_step);
    let mut milestones = markers
        .range(first..)
        .take_while(|it| it.step < run.position().step)
        .filter_map(|it| Milestone::of(run, it));
    let is_discarded = milestones.any(
        |(_, it)| matches!(it, Milestone::Discarded(entry) if entry.request == Some(request.id)),
    );
    is_discarded.then_some(Reason::Overwritten)
}

/// Explains a request that waits for the lease of a stopped node.
///
/// For example, node 1 crashes while it holds the lock, so `worker`, the node with the next request, cannot
/// get it yet. Returns `None` in a protocol with a leader, whose lease blocks no request.
pub(super) fn held_lease(run: &Run, worker: NodeId) -> Option<Reason> {
    let mut holders = run.lease_countdowns().into_iter().map(|lease| lease.holder);
    let holder = holders.find(|node| *node != worker && !run.running_nodes().contains(*node))?;
    (!run.protocol().info().has_leader).then_some(Reason::LeaseHeld(holder))
}

/// Explains a write that had to wait for a lease to run out.
///
/// For example, node 2 gets the lock because node 1's lease has expired. The run shows this as a message that a
/// lease timer sent to the node with the request, before the write took effect.
pub(super) fn expired_lease(run: &Run, request: &RequestState) -> Option<Reason> {
    let leases = run.protocol().extensions().leases?;
    let end = effect_step(run, request)?;
    let messages = || messages_since(run, request.invoke_step).take_while(|it| it.send_step < end);
    let is_request = |message: &&RecordedMessage| matches!(message.body, MessageBody::Request { id, .. } if id == request.id);
    let worker = messages().filter(is_request).last()?.key.to;
    let follows_expiry = |message: &RecordedMessage| {
        let event = run
            .trace()
            .event(message.send_step)
            .map(|event| &event.kind);
        matches!(event, Some(SimEvent::TimerFired(_, timer)) if leases.is_lease_timer(timer))
    };
    let mut grants = messages().filter(|message| message.key.to == worker);
    grants.any(follows_expiry).then_some(Reason::LeaseExpired)
}

/// Explains that a write is counted by a stale leader, whose successor does not have it.
pub(super) fn successor_without(
    run: &Run,
    request: &RequestState,
    attempt: &TallyView,
) -> Option<Reason> {
    let stale = StaleLeader::find(run, attempt.tally.collector)?;
    let write = request
        .fate
        .filter(|write| write.fate == WriteFate::Pending)?;
    (!write.holders.contains(stale.successor)).then_some(Reason::StaleLeader(stale))
}
