//! Checks a run against the assertions in its scenario file.

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Response};
use quorate_protocol_api::ProtocolEvent;
use quorate_run::{ClientOp, PropertyState, PropertyStatus, Run};
use quorate_sim::scenario::assertions::{Assertions, ExpectedEvent, ExpectedResponse};
use quorate_sim::scenario::file::Expectations;
use quorate_sim::scenario::parse::sanitize;
use serde::Serialize;

use crate::diagram::history::{arrows, message_detail, protocol_events};
use crate::status::diagnosed_status;

/// Runs to `expect.until` and returns a message for every failed expectation.
///
/// A violated invariant is a failure unless the file expects it.
pub fn check_expectations(run: &mut Run, expect: &Expectations) -> Vec<LocalizedMsg> {
    run.advance_to(expect.until);
    run.seek_to_time(expect.until);
    if let Err(storm) = run.check_message_storm() {
        return vec![storm];
    }
    let assertions = expect.assertions.iter();
    let mut failures: Vec<LocalizedMsg> = assertions
        .flat_map(|assertions| check_assertions_at(run, assertions, expect.until))
        .collect();
    run.seek_to_time(expect.until);
    let properties = run.properties();
    for state in &properties {
        let id = state.property.id.as_str();
        let status = state.status;
        match expect.properties.get(id) {
            Some(expected) if !has_status(state, *expected) => {
                failures.push(mismatch(id, expected.as_str(), status.as_str()));
            }
            None if status == PropertyStatus::Violated && state.property.is_invariant() => {
                failures.push(msg!("file.unmet.violated", property = id));
            }
            _ => {}
        }
    }
    for id in expect.properties.keys() {
        if !properties
            .iter()
            .any(|state| state.property.id.as_str() == id)
        {
            failures.push(unknown_property(id, &properties));
        }
    }
    if let Some(expected) = expect.answered {
        let history = run.history(usize::MAX);
        let answered = history.iter().filter(|op| op.answered.is_some()).count();
        let found = answered as u32;
        if found != expected {
            failures.push(msg!(
                "file.unmet.answered",
                expected = expected,
                found = found
            ));
        }
    }
    let hash = format!("{:016x}", run.hash());
    if let Some(expected) = expect.hash.as_ref().filter(|expected| **expected != hash) {
        failures.push(mismatch("hash", expected, &hash));
    }
    failures
}

/// Returns whether a property has the `expected` status.
///
/// An expectation describes what happened in this run. `holds` therefore also matches a property
/// that is no longer guaranteed, because of an unsafe setting or a disabled rule, as long as the
/// run has not violated it.
fn has_status(state: &PropertyState, expected: PropertyStatus) -> bool {
    let is_at_risk = state.status == PropertyStatus::NotGuaranteed
        && state.property.guaranteed
        && state.violated_at.is_none();
    state.status == expected || (is_at_risk && expected == PropertyStatus::Holds)
}

/// Checks `assertions` at the time that they specify, or at `end` if they specify none, and returns
/// the failures. Leaves the run at that time.
pub fn check_assertions_at(
    run: &mut Run,
    assertions: &Assertions,
    end: Micros,
) -> Vec<LocalizedMsg> {
    let at = assertions.at.unwrap_or(end);
    run.advance_to(at);
    run.seek_to_time(at);
    let failures = check_assertions(run, assertions).into_iter();
    failures
        .map(|reason| msg!("file.unmet.at", time = at, reason = reason))
        .collect()
}

/// Checks `assertions` at the cursor and returns the failures.
pub fn check_assertions(run: &Run, assertions: &Assertions) -> Vec<LocalizedMsg> {
    let mut failures = Vec::new();
    let properties = run.properties();
    if let Some(expected) = assertions.status {
        let found = diagnosed_status(run).kind();
        if found != expected {
            failures.push(mismatch(
                "status",
                &json_spelling(&expected),
                &json_spelling(&found),
            ));
        }
    }
    let history = run.history(usize::MAX);
    for (client, expected) in &assertions.answered {
        let client_ops = history.iter().filter(|op| op.client == *client);
        let found = client_ops.filter(|op| op.answered.is_some()).count() as u32;
        if found != *expected {
            failures.push(msg!(
                "file.unmet.answers",
                client = *client,
                expected = *expected,
                found = found
            ));
        }
    }
    for (id, expected) in &assertions.properties {
        match properties
            .iter()
            .find(|state| state.property.id.as_str() == id)
        {
            Some(state) if has_status(state, *expected) => {}
            Some(state) => failures.push(mismatch(id, expected.as_str(), state.status.as_str())),
            None => failures.push(unknown_property(id, &properties)),
        }
    }
    if let Some(expected) = assertions.sent {
        let now = run.position().at;
        let arrows = arrows(run, expected.since, now).into_iter();
        let sent = arrows.filter(|arrow| arrow.sent_at >= expected.since && !arrow.background);
        let sent = sent.count();
        if sent != expected.count as usize {
            failures.push(mismatch(
                "sent",
                &expected.count.to_string(),
                &sent.to_string(),
            ));
        }
    }
    for expected in &assertions.stored {
        let found = run.local_value(expected.node, expected.key);
        if found != expected.value {
            let field = format!("stored/{}", json_spelling(&expected.node));
            failures.push(mismatch(
                &field,
                &json_spelling(&expected.value),
                &json_spelling(&found),
            ));
        }
    }
    let expected = assertions.happened.iter().map(|event| (event, true));
    let forbidden = assertions.never.iter().map(|event| (event, false));
    for (event, expected) in expected.chain(forbidden) {
        let occurred = has_occurred(run, &history, event);
        if occurred != expected {
            failures.push(event_mismatch(event, occurred));
        }
    }
    failures
}

/// Returns an error for each property in `assertions` that the run's protocol does not have. Where assertions
/// are expected to fail, a misspelled name could otherwise be mistaken for the expected failure.
pub fn unknown_properties(run: &Run, assertions: &Assertions) -> Vec<LocalizedMsg> {
    let properties = run.properties();
    let is_known = |id: &str| properties.iter().any(|it| it.property.id.as_str() == id);
    let unknown = assertions.properties.keys().filter(|id| !is_known(id));
    unknown
        .map(|id| unknown_property(id, &properties))
        .collect()
}

/// Builds the error for an unknown property id, listing the valid ids.
fn unknown_property(id: &str, properties: &[PropertyState]) -> LocalizedMsg {
    let known: Vec<&str> = properties
        .iter()
        .map(|state| state.property.id.as_str())
        .collect();
    msg!(
        "file.unmet.unknown",
        property = sanitize(id).as_str(),
        known = known.join(", ").as_str()
    )
}

/// Describes an event that unexpectedly did or did not occur. Events without a dedicated message
/// are quoted as JSON.
fn event_mismatch(event: &ExpectedEvent, occurred: bool) -> LocalizedMsg {
    let occurred_flag = u8::from(occurred);
    let (node, reason) = match *event {
        ExpectedEvent::Response {
            client,
            outcome,
            node,
        } => {
            let subject = match outcome {
                ExpectedResponse::Done => msg!("message.done"),
                ExpectedResponse::Failed => msg!("message.failed"),
                ExpectedResponse::Unknown => msg!("message.outcome_unknown"),
            };
            let reason = msg!(
                "file.unmet.response",
                client = client,
                happened = occurred_flag,
                response = subject
            );
            (node, reason)
        }
        ExpectedEvent::Read {
            client,
            value: Some(value),
            node,
        } => {
            let reason = msg!(
                "file.unmet.read",
                client = client,
                happened = occurred_flag,
                value = value
            );
            (node, reason)
        }
        ExpectedEvent::Decided { key, value, node } => {
            let subject = Command::Write { key, value };
            (
                node,
                msg!(
                    "file.unmet.decided",
                    command = subject,
                    happened = occurred_flag
                ),
            )
        }
        ExpectedEvent::Elected { node, term: None } => {
            return match node {
                Some(node) => msg!(
                    "file.unmet.node_elected",
                    node = node,
                    happened = occurred_flag
                ),
                None => msg!("file.unmet.elected", happened = occurred_flag),
            };
        }
        _ if occurred => return msg!("file.unmet.happened", event = json_spelling(event).as_str()),
        _ => return msg!("file.unmet.missing", event = json_spelling(event).as_str()),
    };
    match node {
        Some(node) => msg!("file.unmet.at_node", node = node, reason = reason),
        None => reason,
    }
}

fn has_occurred(run: &Run, history: &[ClientOp], event: &ExpectedEvent) -> bool {
    // An unspecified node matches any node.
    let node_matches =
        |expected: Option<NodeId>, node| expected.is_none_or(|expected| expected == node);
    let answered_by = |expected: Option<NodeId>, op: &ClientOp| {
        let answer = || message_detail(run, run.response_message(op.client, op.number)?);
        expected.is_none_or(|_| answer().and_then(|reply| reply.key.from.node()) == expected)
    };
    let was_emitted = |expected, predicate: &dyn Fn(ProtocolEvent) -> bool| {
        let mut events = protocol_events(run).into_iter();
        events.any(|(node, emitted)| node_matches(expected, node) && predicate(emitted))
    };
    match *event {
        ExpectedEvent::Read {
            client,
            value,
            node,
        } => history.iter().any(|op| {
            let is_read = op.client == client && matches!(op.command, Command::Read { .. });
            let found =
                matches!(op.answered, Some((_, Response::Done { value: found })) if found == value);
            is_read && found && answered_by(node, op)
        }),
        ExpectedEvent::Response {
            client,
            outcome,
            node,
        } => history.iter().any(|op| {
            let is_update = op.client == client && !matches!(op.command, Command::Read { .. });
            is_update
                && op
                    .answered
                    .is_some_and(|(_, reply)| outcome_of(reply) == Some(outcome))
                && answered_by(node, op)
        }),
        ExpectedEvent::Decided { key, value, node } => {
            let write = Command::Write { key, value };
            was_emitted(node, &|emitted| match emitted {
                ProtocolEvent::Decided { log_command, .. } => log_command.command == write,
                ProtocolEvent::WriteCommitted { command } => command == write,
                _ => false,
            })
        }
        ExpectedEvent::Revoked { key, value, node } => {
            let write = Command::Write { key, value };
            was_emitted(
                node,
                &|emitted| matches!(emitted, ProtocolEvent::Reverted { log_command, lost: true, .. } if log_command.command == write),
            )
        }
        ExpectedEvent::Elected { node, term } => was_emitted(
            node,
            &|emitted| matches!(emitted, ProtocolEvent::BecameLeader { term: leader_term } if term.is_none_or(|term| leader_term >= term)),
        ),
        ExpectedEvent::Truncated { node } => was_emitted(node, &|emitted| {
            matches!(emitted, ProtocolEvent::Truncated { .. })
        }),
    }
}

fn outcome_of(response: Response) -> Option<ExpectedResponse> {
    match response {
        Response::Done { .. } | Response::Swapped { succeeded: true } => {
            Some(ExpectedResponse::Done)
        }
        Response::Failed | Response::Swapped { succeeded: false } => Some(ExpectedResponse::Failed),
        Response::Indeterminate => Some(ExpectedResponse::Unknown),
        Response::Redirect(_) | Response::Busy => None,
    }
}

/// Returns a value as it is spelled in a scenario file.
fn json_spelling(value: &impl Serialize) -> String {
    let json = serde_json::to_string(value).expect("assertion values serialize to JSON");
    json.trim_matches('"').to_owned()
}

fn mismatch(field: &str, expected: &str, found: &str) -> LocalizedMsg {
    msg!(
        "file.unmet.mismatch",
        field = field,
        expected = expected,
        found = found
    )
}
