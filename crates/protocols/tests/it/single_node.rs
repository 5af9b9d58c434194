//! A harness that runs one node in isolation, to test how it handles individual inputs.

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::rules::{Rule, RuleOverride};
use quorate_protocol_api::{Input, Outbox, Output, Protocol, State};

/// A node and the outputs of its most recent step.
pub struct TestNode<P: Protocol> {
    pub protocol: P,
    pub me: NodeId,
    pub durable: P::Durable,
    pub volatile: P::Volatile,
    pub outputs: Vec<Output<P>>,
}

impl<P: Protocol> TestNode<P> {
    pub fn new(me: u8, protocol: P) -> TestNode<P> {
        let mut out = Outbox::default();
        let mut durable = protocol.initial_durable();
        let is_restart = false;
        let volatile = protocol.start(NodeId(me), &mut durable, is_restart, &mut out);
        TestNode {
            protocol,
            me: NodeId(me),
            durable,
            volatile,
            outputs: out.outputs,
        }
    }

    /// Crashes the node and restarts it.
    pub fn restart(&mut self) -> &mut TestNode<P> {
        let mut out = Outbox::default();
        let is_restart = true;
        self.volatile = self
            .protocol
            .start(self.me, &mut self.durable, is_restart, &mut out);
        self.outputs = out.outputs;
        self
    }

    pub fn step(&mut self, input: Input<P>) -> &mut TestNode<P> {
        self.step_with(input, Outbox::default())
    }

    /// Handles a message as if `rule` held.
    pub fn receive_despite(
        &mut self,
        rule: Rule,
        from: u8,
        message: P::Message,
    ) -> &mut TestNode<P> {
        let out = Outbox::recording(&self.protocol, &[RuleOverride { rule, holds: true }]);
        let from = NodeId(from);
        self.step_with(Input::Message { from, message }, out)
    }

    fn step_with(&mut self, input: Input<P>, mut out: Outbox<P>) -> &mut TestNode<P> {
        let state = State {
            durable: &mut self.durable,
            volatile: &mut self.volatile,
            clock: Micros::ZERO,
        };
        self.protocol.step(self.me, state, input, &mut out);
        self.outputs = out.outputs;
        self
    }

    pub fn receive(&mut self, from: u8, message: P::Message) -> &mut TestNode<P> {
        self.step(Input::Message {
            from: NodeId(from),
            message,
        })
    }

    /// Returns whether the most recent step sent `message`.
    pub fn has_sent(&self, message: &P::Message) -> bool {
        self.sent_messages().any(|sent| sent == message)
    }

    /// Returns the messages that the most recent step sent.
    pub fn sent_messages(&self) -> impl Iterator<Item = &P::Message> {
        self.outputs.iter().filter_map(|output| match output {
            Output::Send { message, .. } => Some(message),
            _ => None,
        })
    }
}
