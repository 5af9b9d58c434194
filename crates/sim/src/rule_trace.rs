//! Finds out which rules a step checks, by executing it on a copy of the node's state.
//!
//! Ordinary steps record nothing. Protocols are pure, so the copy takes exactly the same step as
//! the node itself. See [`quorate_protocol_api::rules`] for rules, decision points and overrides.

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::rules::{DecisionRecord, RuleName, RuleOverride};
use quorate_protocol_api::{Input, Outbox, Protocol, State};

use crate::action::{Action, MessageKey, TimedAction};
use crate::queue::PendingEvent;
use crate::world::{InFlight, World};

/// The decisions of one node in one step.
#[derive(Clone, PartialEq, Debug)]
pub struct StepTrace<P: Protocol> {
    pub node: NodeId,
    pub at: Micros,
    /// The message that the step handles, or `None` for a timeout or an admin command.
    pub message: Option<MessageKey>,
    pub input: Input<P>,
    /// The decisions in order, followed by the points that the step did not reach.
    pub decisions: Vec<DecisionRecord>,
}

/// Returns the latest time at which an action can override a rule of a delivery at `at`. An action
/// scheduled for `at` itself would run after the delivery.
fn override_time(at: Micros) -> Micros {
    at.saturating_sub(Micros(1))
}

impl<P: Protocol> StepTrace<P> {
    /// Returns the scheduled actions that apply `overrides` to this step. There are none unless the
    /// step handles a message.
    pub fn override_actions(&self, overrides: &[RuleOverride]) -> Vec<TimedAction> {
        let Some(message) = self.message else {
            return Vec::new();
        };
        let actions = overrides
            .iter()
            .map(|&RuleOverride { rule, holds }| TimedAction {
                at: override_time(self.at),
                action: Action::OverrideRule {
                    message,
                    rule: rule.into(),
                    holds,
                },
            });
        actions.collect()
    }

    /// Returns whether the step evaluates the rule with this name.
    pub fn checks(&self, name: RuleName) -> bool {
        self.decisions.iter().any(|decision| {
            let rule = decision.point.rule(name.as_str());
            rule.is_some_and(|rule| decision.has_checked(rule))
        })
    }

    fn forbid_overrides(&mut self) {
        for decision in &mut self.decisions {
            decision.can_override = false;
        }
    }
}

impl<P: Protocol> World<P> {
    /// Traces the next event without executing it, if it delivers a message to a running node.
    pub fn preview_next_delivery(&self) -> Option<StepTrace<P>> {
        let next = self.queue.peek()?;
        let message = match next.event {
            PendingEvent::Arrival { index } => {
                let message = self.in_flight[index as usize].as_ref();
                message.filter(|message| self.server_of(message).is_none())?
            }
            PendingEvent::ServiceEnd { node } => {
                let index = *self.nodes[node.index()].service.messages.front()?;
                self.in_flight[index as usize].as_ref()?
            }
            _ => return None,
        };
        let node = message.key.to.node()?;
        let is_running = self.nodes[node.index()].status == NodeStatus::Up;
        is_running.then(|| self.trace_delivery(node, message, next.at))
    }

    /// Traces the step in which `node` handles `message` at time `at`.
    pub(crate) fn trace_delivery(
        &self,
        node: NodeId,
        message: &InFlight<P>,
        at: Micros,
    ) -> StepTrace<P> {
        let from = message.key.from;
        let twin_index = self.nodes[node.index()].twin_for(from);
        let input = Input::from_delivery(from, message.body.clone());
        let mut trace = self.trace_step(node, twin_index, input, at, &message.overrides);
        trace.message = Some(message.key);
        if message.sent_at == at {
            trace.forbid_overrides(); // no action can run between sending and delivery
        }
        trace
    }

    pub(crate) fn trace_step(
        &self,
        node: NodeId,
        twin_index: usize,
        input: Input<P>,
        at: Micros,
        overrides: &[RuleOverride],
    ) -> StepTrace<P> {
        let sim_node = &self.nodes[node.index()];
        let protocol = if sim_node.is_byzantine() {
            &self.byzantine_protocol
        } else {
            &self.protocol
        };
        let twin = sim_node.twin(twin_index);
        let state = State {
            durable: &mut twin.durable.clone(),
            volatile: &mut twin.volatile.clone(),
            clock: sim_node.clock(at),
        };
        let mut outbox = Outbox::recording(&**protocol, overrides);
        protocol.step(node, state, input.clone(), &mut outbox);
        let mut trace = StepTrace {
            node,
            at,
            message: None,
            input,
            decisions: outbox.take_decisions(),
        };
        if let Input::Timeout(_) | Input::Admin(_) = trace.input {
            trace.forbid_overrides(); // an override names a message
        }
        trace
    }
}
