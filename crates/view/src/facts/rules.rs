//! The rules that a node checks in a step.
//!
//! The trace does not store rules. These functions simulate a copy of the world up to the step, and execute
//! that step with recording turned on, so they work for past and future steps alike. See
//! [`quorate_protocol_api::rules`] for rules, decision points and overrides.

use crate::facts::contents::MessageContents;
use crate::facts::node::message_view;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::rules::DecisionRecord;
use quorate_protocol_api::{Input, MessageBody};
use quorate_run::lookahead::{Lookahead, TracedEvent, Tracing};
use quorate_run::{Cursor, MessageId, Run, describe_command, endpoint_label};
use quorate_sim::action::Action;
use quorate_sim::observer::{DeliveryStatus, SimEvent};
use quorate_sim::stepper::Stepper;

/// One step of one node, with the rules that its handler checked.
#[derive(Clone, PartialEq, Debug)]
pub struct StepRules {
    /// The zero-based number of the event.
    pub step: u64,
    pub at: Micros,
    pub node: NodeId,
    /// A description of the node and of the message, timer or command that it handles.
    pub handler: LocalizedMsg,
    /// Text key of what this kind of message is for.
    pub explanation: Option<TextKey>,
    /// The decisions in order, followed by the points that the step did not reach.
    pub decisions: Vec<DecisionRecord>,
}

impl StepRules {
    fn new(protocol: &DynProtocol, event: TracedEvent) -> StepRules {
        let TracedEvent { step, trace } = event;
        let node = trace.node;
        let describe_message = |from: Endpoint, body: MessageBody<DynProtocol>| {
            let message = message_view(protocol, &body, None).label;
            let handler = msg!(
                "handler.message",
                node = node,
                message = message,
                from = endpoint_label(from)
            );
            (
                handler,
                Some(MessageContents::new(protocol, from, &body, None).explanation),
            )
        };
        let (handler, explanation) = match trace.input {
            Input::Message { from, message } => {
                describe_message(from.into(), MessageBody::Protocol(message))
            }
            Input::Request {
                id,
                command,
                replicas,
            } => describe_message(
                id.client.into(),
                MessageBody::Request {
                    id,
                    command,
                    replicas,
                },
            ),
            Input::Timeout(timer) => {
                let timer = protocol.timer_label(&timer);
                (msg!("handler.timer", node = node, timer = timer), None)
            }
            Input::Admin(command) => {
                let command = describe_command(command);
                (
                    msg!("handler.admin_command", node = node, command = command),
                    None,
                )
            }
        };
        StepRules {
            step,
            at: trace.at,
            node,
            handler,
            explanation,
            decisions: trace.decisions,
        }
    }
}

/// Returns the rules of a recorded event, or `None` if no node took a step in it. This replays
/// the events since the preceding snapshot.
pub fn step_rules(run: &Run, step: u64) -> Option<StepRules> {
    stepping_node(run, step)?;
    let snapshot = run.snapshot_before(step)?;
    let mut lookahead = lookahead_from(run, snapshot);
    for _ in snapshot.world.steps()..step {
        lookahead.execute_next(Tracing::Off);
    }
    let event = lookahead.execute_next(Tracing::AnyNode)?;
    Some(StepRules::new(run.protocol(), event))
}

/// Returns the rules of the last step before the cursor, of `node` or else of any node.
pub fn latest_step_rules(run: &Run, node: Option<NodeId>) -> Option<StepRules> {
    let step = (run.first_step()..run.cursor().world.steps()).rfind(|&step| {
        let stepping = stepping_node(run, step);
        stepping.is_some() && (node.is_none() || stepping == node)
    })?;
    step_rules(run, step)
}

/// Returns the rules of the step that handled a message or, if the message is still in flight,
/// of the step that will handle it. Returns `None` if no node receives it.
pub fn message_rules(run: &Run, id: MessageId) -> Option<StepRules> {
    let trace = run.trace();
    let message = trace.message(id.0)?;
    match message.status {
        DeliveryStatus::Delivered(at) => {
            let mut events = trace.events_between(at, at);
            let (step, _) = events.find(|(_, event)| event.kind == SimEvent::Arrived(id.0))?;
            step_rules(run, step)
        }
        DeliveryStatus::InFlight | DeliveryStatus::Deferred => {
            let event = lookahead_from(run, run.cursor()).find_delivery(message.key)?;
            Some(StepRules::new(run.protocol(), event))
        }
        DeliveryStatus::Lost(..) => None,
    }
}

/// Returns the node that took a step in a recorded event.
fn stepping_node(run: &Run, step: u64) -> Option<NodeId> {
    let trace = run.trace();
    match trace.event(step)?.kind {
        SimEvent::Arrived(id) => {
            let message = trace.message(id)?;
            let is_delivered = matches!(message.status, DeliveryStatus::Delivered(_));
            message.key.to.node().filter(|_| is_delivered)
        }
        SimEvent::TimerFired(node, _)
        | SimEvent::Action(Action::FireTimer { node, .. } | Action::Admin { node, .. }) => {
            Some(node)
        }
        _ => None,
    }
}

fn lookahead_from<'a>(run: &'a Run, cursor: &Cursor) -> Lookahead<'a> {
    Lookahead {
        world: cursor.world.clone(),
        stepper: Stepper::resume(run.schedule(), cursor.next_action_index),
    }
}
