//! The conditions that the handlers of single-decree Paxos and Multi-Paxos check, one function per
//! [`Rule`](quorate_protocol_api::rules::Rule). As in "Paxos Made Simple", `n` is a proposal number.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::rules::{DecisionPoint, nodes_label, quorum_label};
use quorate_protocol_api::{Outbox, Protocol, Slot, check};

use super::inspect::accepted_label;
use super::{AcceptedValue, Ballot, Config};

/// The questions that the handlers of single-decree Paxos answer.
pub(super) const SINGLE_DECISION_POINTS: &[DecisionPoint] = &[
    DecisionPoint::PaxosReportChosen,
    DecisionPoint::PaxosPromise,
    DecisionPoint::PaxosCountPromise,
    DecisionPoint::PaxosAdoptValue,
    DecisionPoint::PaxosStartPhase2,
    DecisionPoint::PaxosProposeOwnValue,
    DecisionPoint::PaxosAccept,
    DecisionPoint::PaxosCountAccepted,
    DecisionPoint::PaxosChoose,
];

/// The questions that the handlers of Multi-Paxos answer.
pub(super) const MULTI_DECISION_POINTS: &[DecisionPoint] = &[
    DecisionPoint::PaxosPromise,
    DecisionPoint::PaxosCountPromise,
    DecisionPoint::PaxosAdoptValue,
    DecisionPoint::PaxosStartPhase2,
    DecisionPoint::PaxosProposeOwnValue,
    DecisionPoint::PaxosAccept,
    DecisionPoint::PaxosCountAccepted,
    DecisionPoint::PaxosChoose,
    DecisionPoint::PaxosFollowLeader,
];

pub(super) fn is_already_chosen(
    out: &mut Outbox<impl Protocol>,
    chosen: Option<LogCommand>,
) -> bool {
    check!(out, PaxosAlreadyChosen, chosen.is_some(),
        state { "chosen" => chosen.map(|chosen| chosen.command) },
    )
}

pub(super) fn may_promise(
    out: &mut Outbox<impl Protocol>,
    ballot: Ballot,
    promised: Ballot,
) -> bool {
    check!(out, PaxosPrepareNotOutdated, ballot >= promised,
        state { "promised" => promised },
        message { "n" => ballot },
    )
}

pub(super) fn may_accept(
    out: &mut Outbox<impl Protocol>,
    ballot: Ballot,
    promised: Ballot,
) -> bool {
    check!(out, PaxosAcceptNotOutdated, ballot >= promised,
        state { "promised" => promised },
        message { "n" => ballot },
    )
}

pub(super) fn may_follow(
    out: &mut Outbox<impl Protocol>,
    ballot: Ballot,
    promised: Ballot,
) -> bool {
    check!(out, PaxosLeaderNotOutdated, ballot >= promised,
        state { "promised" => promised },
        message { "n" => ballot },
    )
}

pub(super) fn is_promise_current(
    out: &mut Outbox<impl Protocol>,
    reply_ballot: Ballot,
    own_ballot: Ballot,
) -> bool {
    check!(out, PaxosPromiseForBallot, reply_ballot == own_ballot,
        state { "n" => own_ballot },
        message { "n" => reply_ballot },
    )
}

pub(super) fn is_acceptance_current(
    out: &mut Outbox<impl Protocol>,
    reply_ballot: Ballot,
    own_ballot: Ballot,
) -> bool {
    check!(out, PaxosAcceptedForBallot, reply_ballot == own_ballot,
        state { "n" => own_ballot },
        message { "n" => reply_ballot },
    )
}

/// Returns whether `reported` replaces `highest`, the highest proposal reported so far. The same
/// proposal reported again needs no decision.
pub(super) fn replaces_highest(
    out: &mut Outbox<impl Protocol>,
    reported: AcceptedValue,
    highest: Option<AcceptedValue>,
) -> bool {
    let (reported_ballot, _) = reported;
    let is_highest = highest.is_none_or(|(highest_ballot, _)| reported_ballot >= highest_ballot);
    highest != Some(reported)
        && check!(out, PaxosReportedBallotHighest, is_highest,
            state { "highestAccepted" => highest.map(accepted_label) },
            message { "accepted" => accepted_label(reported) },
        )
}

pub(super) fn has_promise_quorum(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    promises: NodeSet,
) -> bool {
    check!(out, PaxosPromiseQuorum, config.is_phase1_quorum(promises),
        state {
            "promises" => nodes_label(promises),
            "quorum" => quorum_items(config.quorums.phase1(), config.nodes()),
        },
    )
}

pub(super) fn has_accept_quorum(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    accepted_by: NodeSet,
) -> bool {
    check!(out, PaxosAcceptQuorum, config.is_phase2_quorum(accepted_by),
        state {
            "acceptedBy" => nodes_label(accepted_by),
            "quorum" => quorum_items(config.quorums.phase2(), config.nodes()),
        },
    )
}

/// Returns whether a single-decree proposer may propose `own_value`.
pub(super) fn may_propose_own_value(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    highest: Option<AcceptedValue>,
    own_value: LogCommand,
) -> bool {
    check!(out, PaxosNoValueReported, highest.is_none(),
        disabled: config.defects.ignore_accepted,
        state { "highestAccepted" => highest.map(accepted_label), "ownValue" => own_value.command },
    )
}

/// Returns whether a new leader may use all unapplied slots for new values, given the proposals
/// reported for them.
pub(super) fn are_slots_free<'a>(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    reported: impl Iterator<Item = (&'a Slot, &'a AcceptedValue)> + Clone,
) -> bool {
    let item = |(slot, value): (&Slot, &AcceptedValue)| {
        msg!(
            "operand.in_slot",
            slot = slot + 1,
            value = accepted_label(*value)
        )
    };
    check!(out, PaxosNoValueReported, reported.clone().next().is_none(),
        disabled: config.defects.ignore_accepted,
        state { "highestAccepted[]" => reported.map(item).collect::<Vec<_>>() },
    )
}

/// Describes a quorum by its size, or else lists the sets that form one.
fn quorum_items(quorum: Quorum, nodes: u8) -> Vec<LocalizedMsg> {
    match quorum {
        Quorum::Votes {
            required,
            weight: 1,
        } => vec![quorum_label(required, nodes)],
        Quorum::Votes { required, weight } => {
            vec![msg!(
                "operand.weighted_quorum",
                required = required,
                weight = weight
            )]
        }
        Quorum::Sets(sets) => sets.iter().copied().filter_map(nodes_label).collect(),
    }
}
