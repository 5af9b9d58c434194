//! The rules that a node checks in a step.
//!
//! The trace does not store rules. These methods simulate a copy of the world up to the step, and
//! execute that step with recording turned on, so they work for past and future steps alike. See
//! [`quorate_protocol_api::rules`] for rules, decision points and overrides.

use super::contents::MessageContents;
use super::node::message_view;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::rules::DecisionRecord;
use quorate_protocol_api::{Input, MessageBody, Protocol};
use quorate_sim::action::Action;
use quorate_sim::observer::{DeliveryStatus, SimEvent};
use quorate_sim::stepper::Stepper;

use super::MessageId;
use super::timeline::{describe_command, endpoint_label};
use crate::any::AnyProtocol;
use crate::cursor::Cursor;
use crate::lookahead::{Lookahead, TracedEvent, Tracing};
use crate::tree::Run;

/// One step of one node, with the rules that its handler checked.
#[derive(Clone, PartialEq, Debug)]
pub struct StepRules {
    /// The zero-based number of the event.
    pub step: u64,
    pub at: Micros,
    pub node: NodeId,
    /// Names the node and its input.
    pub handler: LocalizedMsg,
    /// Text key of what this kind of message is for.
    pub explanation: Option<TextKey>,
    /// The decisions in order, followed by the points that the step did not reach.
    pub decisions: Vec<DecisionRecord>,
}

impl StepRules {
    fn new(protocol: &AnyProtocol, event: TracedEvent) -> StepRules {
        let TracedEvent { step, trace } = event;
        let node = trace.node;
        let describe_message = |from: Endpoint, body: MessageBody<AnyProtocol>| {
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
            Input::Request { id, command } => {
                describe_message(id.client.into(), MessageBody::Request { id, command })
            }
            Input::Timeout(timer) => {
                let timer = protocol.timer_label(timer);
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

impl Run {
    /// Returns whether the protocol has decision points.
    pub fn has_rules(&self) -> bool {
        !self.protocol.decision_points().is_empty()
    }

    /// Returns the rules of a recorded event, or `None` if no node took a step in it. This replays
    /// the events since the preceding snapshot.
    pub fn step_rules(&self, step: u64) -> Option<StepRules> {
        self.stepping_node(step)?;
        let mut snapshots = self.branch().snapshots.iter();
        let snapshot = snapshots.rfind(|snapshot| snapshot.world.steps() <= step)?;
        let mut lookahead = self.lookahead_from(snapshot);
        for _ in snapshot.world.steps()..step {
            lookahead.execute_next(Tracing::Off);
        }
        let event = lookahead.execute_next(Tracing::AnyNode)?;
        Some(StepRules::new(&self.protocol, event))
    }

    /// Returns the rules of the last step before the cursor, of `node` or else of any node.
    pub fn latest_step_rules(&self, node: Option<NodeId>) -> Option<StepRules> {
        let step = (self.first_step()..self.cursor.world.steps()).rfind(|&step| {
            let stepping = self.stepping_node(step);
            stepping.is_some() && (node.is_none() || stepping == node)
        })?;
        self.step_rules(step)
    }

    /// Returns the rules of the step that handled a message or, if the message is still in flight,
    /// of the step that will handle it. Returns `None` if no node receives it.
    pub fn message_rules(&self, id: MessageId) -> Option<StepRules> {
        let trace = &self.branch().trace;
        let message = trace.message(id.0)?;
        match message.status {
            DeliveryStatus::Delivered(at) => {
                let mut events = trace.events_between(at, at);
                let (step, _) = events.find(|(_, event)| event.kind == SimEvent::Arrived(id.0))?;
                self.step_rules(step)
            }
            DeliveryStatus::InFlight | DeliveryStatus::Deferred => {
                let event = self
                    .lookahead_from(&self.cursor)
                    .find_delivery(message.key)?;
                Some(StepRules::new(&self.protocol, event))
            }
            DeliveryStatus::Lost(..) => None,
        }
    }

    /// Returns the node that took a step in a recorded event.
    fn stepping_node(&self, step: u64) -> Option<NodeId> {
        let trace = &self.branch().trace;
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

    fn lookahead_from(&self, cursor: &Cursor) -> Lookahead<'_> {
        Lookahead {
            world: cursor.world.clone(),
            stepper: Stepper::resume(&self.branch().schedule, cursor.next_action_index),
        }
    }
}
