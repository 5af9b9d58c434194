//! Asks a Paxos proposer which value it proposes, once its promises have reported two different ones.
//!
//! The handler decides this in two yes-or-no steps: whether the last promise's value replaces the one
//! reported earlier, and whether it may propose its own value instead.

use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::rules::{DecisionPoint, DecisionRecord, Operand};
use quorate_protocols::paxos::rules as paxos;

use super::question::{AnswerVerdict, Choice, Question};
use super::simulation::Delivery;

pub(super) const POINT: DecisionPoint = paxos::ADOPT_VALUE;

/// Returns `true` if the promise competes with an earlier one, and completes the quorum of a proposer
/// that has a third value of its own.
pub(super) fn applies(delivery: &Delivery) -> bool {
    let reported = delivery.record(POINT).map(values).unwrap_or_default();
    let own = own_value(delivery).and_then(|own| value_in(own.values.first()?));
    reported.len() == 2 && own.is_some_and(|own| !reported.contains(&own))
}

/// Returns `true` if the decision is between two equal values, so that neither answer is wrong.
pub(super) fn is_moot(record: &DecisionRecord) -> bool {
    [POINT, paxos::PROPOSE_OWN_VALUE].contains(&record.point)
        && matches!(values(record)[..], [first, second] if first == second)
}

/// Returns the values that a decision chooses between, without their ballots.
fn values(record: &DecisionRecord) -> Vec<Command> {
    let operands = record.state().into_iter().chain(record.message());
    operands
        .filter_map(|operand| value_in(operand.values.first()?))
        .collect()
}

fn value_in(label: &LocalizedMsg) -> Option<Command> {
    label.args.iter().find_map(|(_, arg)| match arg {
        MsgArg::Command(command) => Some(*command),
        _ => None,
    })
}

fn own_value(delivery: &Delivery) -> Option<Operand> {
    let state = delivery.record(paxos::PROPOSE_OWN_VALUE)?.state();
    state.into_iter().find(|operand| operand.name == "ownValue")
}

/// Turns the question whether to adopt the reported value into a choice among three values.
pub(super) fn convert(mut question: Question, delivery: &Delivery) -> Option<Question> {
    let value = |operands: &[Operand]| operands.first()?.values.first().cloned();
    let earlier = value(&question.state)?;
    let reported = value(&question.message)?;
    let own = own_value(delivery)?;
    let [yes, no] = question.choices.try_into().ok()?;
    let explanation = paxos::REPORTED_BALLOT_HIGHEST.refusal?.purpose;
    let reword = |choice: Choice, text: LocalizedMsg| Choice {
        text,
        is_refusal: false,
        explanation: explanation.into(),
        ..choice
    };
    let own_choice = Choice {
        text: msg!("practice.value.own", value = own.values.first()?.clone()),
        is_refusal: false,
        verdict: AnswerVerdict::Wrong,
        explanation: paxos::NO_VALUE_REPORTED.refusal?.purpose.into(),
        rules: vec![paxos::NO_VALUE_REPORTED],
        overrides: delivery.step.override_actions(
            &delivery
                .record(paxos::PROPOSE_OWN_VALUE)?
                .overrides_for_yes(),
        ),
    };
    question.prompt = msg!("practice.ask.which_value");
    question.choices = vec![
        reword(yes, msg!("practice.value.reported", value = reported)),
        reword(no, msg!("practice.value.earlier", value = earlier)),
        own_choice,
    ];
    question.state.push(own);
    Some(question)
}
