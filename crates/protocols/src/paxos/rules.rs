//! The conditions that the handlers of single-decree Paxos and Multi-Paxos check, one function per
//! [`Rule`](quorate_protocol_api::rules::Rule). As in "Paxos Made Simple", `n` is a proposal number.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::rules::{DecisionPoint, nodes_label, quorum_label};
use quorate_protocol_api::{Outbox, Protocol, Slot, check, decision_point, define_rules};

use super::inspect::accepted_label;
use super::{AcceptedValue, Ballot, Config};

define_rules! {
    ALREADY_CHOSEN = paxos_already_chosen: "paper.after_paxos" "2.3";
    PREPARE_NOT_OUTDATED = paxos_prepare_not_outdated: "paper.paxos" "2.2",
        refusal "practice.reason.promised_higher";
    PROMISE_FOR_BALLOT = paxos_promise_for_ballot: "paper.paxos" "2.2",
        refusal "practice.reason.other_ballot";
    REPORTED_BALLOT_HIGHEST = paxos_reported_ballot_highest: "paper.paxos" "2.2",
        refusal "practice.reason.higher_report";
    PROMISE_QUORUM = paxos_promise_quorum: "paper.paxos" "2.2",
        refusal "practice.reason.too_few_promises";
    NO_VALUE_REPORTED = paxos_no_value_reported: "paper.paxos" "2.2",
        refusal "practice.reason.value_reported";
    ACCEPT_NOT_OUTDATED = paxos_accept_not_outdated: "paper.paxos" "2.2",
        refusal "practice.reason.promised_higher";
    ACCEPTED_FOR_BALLOT = paxos_accepted_for_ballot: "paper.paxos" "2.3",
        refusal "practice.reason.other_ballot";
    ACCEPT_QUORUM = paxos_accept_quorum: "paper.paxos" "2.3",
        refusal "practice.reason.too_few_acceptances";
    LEADER_NOT_OUTDATED = paxos_leader_not_outdated: "paper.after_paxos" "3";
}

pub const REPORT_CHOSEN: DecisionPoint = decision_point!(paxos_report_chosen, [ALREADY_CHOSEN]);
pub const PROMISE: DecisionPoint = decision_point!(paxos_promise, [PREPARE_NOT_OUTDATED])
    .ask(|sender| msg!("practice.ask.promise", sender = sender));
pub const COUNT_PROMISE: DecisionPoint = decision_point!(paxos_count_promise, [PROMISE_FOR_BALLOT])
    .then(&[ADOPT_VALUE, START_PHASE2, PROPOSE_OWN_VALUE])
    .ask(|_| msg!("practice.ask.count_reply"))
    .routine();
pub const ADOPT_VALUE: DecisionPoint =
    decision_point!(paxos_adopt_value, [REPORTED_BALLOT_HIGHEST])
        .ask(|_| msg!("practice.ask.adopt_value"));
pub const START_PHASE2: DecisionPoint = decision_point!(paxos_start_phase2, [PROMISE_QUORUM])
    .then(&[PROPOSE_OWN_VALUE])
    .ask(|_| msg!("practice.ask.start_phase2"));
pub const PROPOSE_OWN_VALUE: DecisionPoint =
    decision_point!(paxos_propose_own_value, [NO_VALUE_REPORTED])
        .ask(|_| msg!("practice.ask.propose_own_value"));
pub const ACCEPT: DecisionPoint =
    decision_point!(paxos_accept, [ACCEPT_NOT_OUTDATED]).ask(|_| msg!("practice.ask.accept"));
pub const COUNT_ACCEPTED: DecisionPoint =
    decision_point!(paxos_count_accepted, [ACCEPTED_FOR_BALLOT])
        .then(&[CHOOSE])
        .ask(|_| msg!("practice.ask.count_reply"))
        .routine();
pub const CHOOSE: DecisionPoint =
    decision_point!(paxos_choose, [ACCEPT_QUORUM]).ask(|_| msg!("practice.ask.choose"));
pub const FOLLOW_LEADER: DecisionPoint =
    decision_point!(paxos_follow_leader, [LEADER_NOT_OUTDATED]);

/// The questions that the handlers of single-decree Paxos answer.
pub(super) const SINGLE_DECISION_POINTS: &[DecisionPoint] = &[
    REPORT_CHOSEN,
    PROMISE,
    COUNT_PROMISE,
    ADOPT_VALUE,
    START_PHASE2,
    PROPOSE_OWN_VALUE,
    ACCEPT,
    COUNT_ACCEPTED,
    CHOOSE,
];

/// The questions that the handlers of Multi-Paxos answer.
pub(super) const MULTI_DECISION_POINTS: &[DecisionPoint] = &[
    PROMISE,
    COUNT_PROMISE,
    ADOPT_VALUE,
    START_PHASE2,
    PROPOSE_OWN_VALUE,
    ACCEPT,
    COUNT_ACCEPTED,
    CHOOSE,
    FOLLOW_LEADER,
];

pub(super) fn is_already_chosen(
    out: &mut Outbox<impl Protocol>,
    chosen: Option<LogCommand>,
) -> bool {
    check!(out, ALREADY_CHOSEN, chosen.is_some(),
        state { "chosen" => chosen.map(|chosen| chosen.command) },
    )
}

pub(super) fn may_promise(
    out: &mut Outbox<impl Protocol>,
    ballot: Ballot,
    promised: Ballot,
) -> bool {
    check!(out, PREPARE_NOT_OUTDATED, ballot >= promised,
        state { "promised" => promised },
        message { "n" => ballot },
    )
}

pub(super) fn may_accept(
    out: &mut Outbox<impl Protocol>,
    ballot: Ballot,
    promised: Ballot,
) -> bool {
    check!(out, ACCEPT_NOT_OUTDATED, ballot >= promised,
        state { "promised" => promised },
        message { "n" => ballot },
    )
}

pub(super) fn may_follow(
    out: &mut Outbox<impl Protocol>,
    ballot: Ballot,
    promised: Ballot,
) -> bool {
    check!(out, LEADER_NOT_OUTDATED, ballot >= promised,
        state { "promised" => promised },
        message { "n" => ballot },
    )
}

pub(super) fn is_promise_current(
    out: &mut Outbox<impl Protocol>,
    reply_ballot: Ballot,
    own_ballot: Ballot,
) -> bool {
    check!(out, PROMISE_FOR_BALLOT, reply_ballot == own_ballot,
        state { "n" => own_ballot },
        message { "n" => reply_ballot },
    )
}

pub(super) fn is_acceptance_current(
    out: &mut Outbox<impl Protocol>,
    reply_ballot: Ballot,
    own_ballot: Ballot,
) -> bool {
    check!(out, ACCEPTED_FOR_BALLOT, reply_ballot == own_ballot,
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
    let (ballot, value) = reported;
    let rival = highest.filter(|highest| highest.0 > ballot || highest.1 != value);
    let Some(rival @ (rival_ballot, _)) = rival else {
        return highest != Some(reported)
            && check!(out, REPORTED_BALLOT_HIGHEST, true,
                state {},
                message { "accepted" => accepted_label(reported) },
            );
    };
    check!(out, REPORTED_BALLOT_HIGHEST, ballot >= rival_ballot,
        state { "highestAccepted" => accepted_label(rival) },
        message { "accepted" => accepted_label(reported) },
    )
}

pub(super) fn has_promise_quorum(
    out: &mut Outbox<impl Protocol>,
    config: &Config,
    promises: NodeSet,
) -> bool {
    check!(out, PROMISE_QUORUM, config.is_phase1_quorum(promises),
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
    check!(out, ACCEPT_QUORUM, config.is_phase2_quorum(accepted_by),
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
    check!(out, NO_VALUE_REPORTED, highest.is_none(),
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
    check!(out, NO_VALUE_REPORTED, reported.clone().next().is_none(),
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
        Quorum::Sets(sets) => {
            let minimal = sets.minimal().iter().copied();
            minimal.filter_map(nodes_label).collect()
        }
    }
}
