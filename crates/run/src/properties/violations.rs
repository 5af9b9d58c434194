//! Describes the violations that the monitors report.

use quorate_check::consistency::{Anomaly, ConsistencyViolation};
use quorate_check::monitor::ViolationKind;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key, LogCommand};
use quorate_protocol_api::InvariantViolation;
use quorate_protocol_api::fact::EntryId;
use quorate_protocol_api::inspect::Inspect;

/// Describes a violation, naming slots and decisions as `protocol` does.
pub fn describe_violation(protocol: &impl Inspect, violation: &ViolationKind) -> LocalizedMsg {
    let labels = protocol.labels();
    // Unquoted, "decided read x" would not parse.
    let decision = |value: LogCommand| match value.command {
        Command::Write { .. } => labels.decision_label(value),
        _ => msg!(
            "status.quoted_request",
            command = labels.decision_label(value)
        ),
    };
    // Only its request distinguishes a command from an equal one.
    let contrast = |value: LogCommand, other: LogCommand| match value.request {
        Some(id) if value.command == other.command => msg!(
            "violation.of_request",
            value = decision(value),
            number = id.number,
            client = id.client
        ),
        _ => decision(value),
    };
    match *violation {
        ViolationKind::Disagreement {
            slot,
            first,
            second,
        } => msg!(
            "violation.agreement",
            node = first.node,
            value = contrast(first.value, second.value),
            other_node = second.node,
            other_value = contrast(second.value, first.value),
            position = labels.slot_label(slot),
        ),
        ViolationKind::DifferentEntries {
            slot,
            first: (node, EntryId::Term(term)),
            second: (other_node, EntryId::Term(other_term)),
        } => msg!(
            "violation.agreement.terms",
            node = node,
            term = term,
            other_node = other_node,
            other_term = other_term,
            name = protocol.info().term_name,
            position = labels.slot_label(slot),
        ),
        ViolationKind::DifferentEntries {
            slot,
            first,
            second,
        } => msg!(
            "violation.agreement.checkpoints",
            node = first.0,
            other_node = second.0,
            height = slot + 1,
        ),
        ViolationKind::ChosenTwice {
            slot,
            first,
            second,
        } => msg!(
            "violation.agreement.chosen",
            value = contrast(first.value, second.value),
            nodes = first.acceptors,
            other_value = contrast(second.value, first.value),
            other_nodes = second.acceptors,
            position = labels.slot_label(slot),
        ),
        ViolationKind::LearnersDisagree {
            slot,
            first,
            second,
        } => msg!(
            "violation.agreement.learned",
            node = first.node,
            value = contrast(first.value, second.value),
            other_node = second.node,
            other_value = contrast(second.value, first.value),
            position = labels.slot_label(slot),
        ),
        ViolationKind::DifferentStates {
            count,
            key,
            first: (node, value),
            second: (other_node, other_value),
        } => msg!(
            "violation.agreement.states",
            node = node,
            value = describe_value(key, value),
            other_node = other_node,
            other_value = describe_value(key, other_value),
            count = count,
        ),
        ViolationKind::IncompleteLeader {
            leader,
            term,
            slot,
            value,
            committed_in,
        } => msg!(
            "violation.leader_completeness",
            value = decision(value),
            position = labels.slot_label(slot),
            committed_in = committed_in,
            node = leader,
            term = term,
        ),
        ViolationKind::NotDurable {
            slot,
            command,
            holders,
            ..
        } if holders.is_empty() => msg!(
            "violation.durability.none",
            command = command,
            position = labels.slot_label(slot)
        ),
        ViolationKind::NotDurable {
            slot,
            command,
            holders,
            dropped_by,
            ..
        } if !dropped_by.is_empty() => msg!(
            "violation.durability.dropped",
            command = command,
            position = labels.slot_label(slot),
            nodes = holders.union(dropped_by),
            dropped_by = dropped_by,
        ),
        ViolationKind::NotDurable {
            slot,
            command,
            holders,
            quorum,
            ..
        } => msg!(
            "violation.durability",
            command = command,
            position = labels.slot_label(slot),
            holders = holders,
            group = quorum,
        ),
        ViolationKind::TwoLeaders {
            term,
            first,
            second,
        } => msg!(
            "violation.election_safety",
            node = first,
            other_node = second,
            term = term
        ),
        ViolationKind::Reverted {
            node,
            slot,
            command,
        } => msg!(
            "violation.finality",
            node = node,
            command = command,
            position = labels.slot_label(slot)
        ),
        ViolationKind::Invariant(ref violation) => describe_invariant_violation(violation),
        ViolationKind::Own { ref reason, .. } => reason.clone(),
    }
}

pub fn describe_invariant_violation(violation: &InvariantViolation) -> LocalizedMsg {
    match *violation {
        InvariantViolation::DoubleSpend(command) => {
            msg!("violation.no_double_spend", command = command)
        }
        InvariantViolation::StaleTokenWrite(command) => {
            msg!("violation.fencing", command = command)
        }
        InvariantViolation::AppliedTwice(command) => {
            msg!("violation.at_most_once", command = command)
        }
        InvariantViolation::EnqueuedTwice(command) => {
            msg!("violation.at_most_once.enqueued", command = command)
        }
        InvariantViolation::ProgramFailure {
            line,
            is_assertion,
            ref reason,
        } => {
            let reason = reason.clone();
            if is_assertion {
                msg!("editor.assertion_failed", line = line, reason = reason)
            } else {
                msg!("editor.runtime_error", line = line, reason = reason)
            }
        }
    }
}

/// Explains why a history is not linearizable.
pub fn describe_anomaly(violation: &ConsistencyViolation) -> LocalizedMsg {
    let client = violation.operation.id.client;
    let label = |value| describe_value(violation.key, value);
    match violation.anomaly {
        Anomaly::NeverWritten { value } => {
            msg!(
                "anomaly.never_written",
                client = client,
                value = label(value)
            )
        }
        Anomaly::NotYetWritten { value, write } => msg!(
            "anomaly.future_read",
            client = client,
            value = label(value),
            writer = write.id.client
        ),
        Anomaly::StaleRead { old, new, newer } => {
            let other = newer.id.client;
            let old = label(old);
            let new = label(new);
            let earlier_op = match newer.command {
                Command::Read { .. } => msg!("anomaly.had_read", client = other, value = new),
                _ => msg!("anomaly.had_written", client = other, value = new),
            };
            match violation.operation.command {
                Command::CompareAndSwap { .. } => msg!(
                    "anomaly.stale_swap",
                    client = client,
                    value = old,
                    earlier_op = earlier_op
                ),
                _ => msg!(
                    "anomaly.stale",
                    client = client,
                    value = old,
                    earlier_op = earlier_op
                ),
            }
        }
        Anomaly::SwappedTwice { value, other } => msg!(
            "anomaly.double_swap",
            client = client,
            other_client = other.id.client,
            value = label(value)
        ),
        Anomaly::NoValidOrder => msg!(
            "anomaly.no_order",
            client = client,
            command = violation.operation.command.to_spelled_out_arg()
        ),
    }
}

/// Describes the content of a key, such as "x = 7" or "an empty x".
pub fn describe_value(key: Key, value: Option<u32>) -> LocalizedMsg {
    match value {
        Some(value) => msg!("anomaly.value", value = Command::Write { key, value }),
        None => msg!("anomaly.no_value", key = &*key.letter().to_string()),
    }
}

#[cfg(test)]
mod tests {
    use quorate_check::consistency::Invocation;
    use quorate_core::i18n::{Lang, render};
    use quorate_core::ids::{ClientId, Micros};
    use quorate_core::op::RequestId;

    use super::*;

    #[test]
    fn anomalies_name_their_clients_and_values() {
        let key = Key(0);
        let by_client = |client, command| Invocation {
            id: RequestId {
                client: ClientId(client),
                number: 1,
            },
            command,
        };
        let stale = |old, command| Anomaly::StaleRead {
            old,
            new: Some(7),
            newer: by_client(0, command),
        };
        for (anomaly, expected) in [
            (
                stale(Some(4), Command::Write { key, value: 7 }),
                "Stale read: B read x = 4, although A had already written x = 7.",
            ),
            (
                stale(None, Command::Read { key }),
                "Stale read: B read an empty x, although A had already read x = 7.",
            ),
            (
                Anomaly::NeverWritten { value: Some(5) },
                "B read x = 5, which was never successfully written.",
            ),
            (
                Anomaly::NoValidOrder,
                "No order of the operations explains the response that B got to “read x”.",
            ),
        ] {
            let violation = ConsistencyViolation {
                step: 1,
                at: Micros(1),
                operation: by_client(1, Command::Read { key }),
                key,
                anomaly,
            };
            assert_eq!(render(&describe_anomaly(&violation), Lang::En), expected);
        }
    }
}
