//! A harness that runs one node in isolation, to test how it handles individual inputs.

use quorate_core::ids::{Micros, NodeId};
use quorate_protocols::{Input, Outbox, Output, Protocol, State};

/// A node and the outputs of its most recent step.
pub struct Node<P: Protocol> {
    pub protocol: P,
    pub me: NodeId,
    pub durable: P::Durable,
    pub volatile: P::Volatile,
    pub said: Vec<Output<P>>,
}

impl<P: Protocol> Node<P> {
    pub fn new(me: u8, protocol: P) -> Node<P> {
        let mut out = Outbox::default();
        let mut durable = protocol.blank();
        let volatile = protocol.start(NodeId(me), &mut durable, false, &mut out);
        Node {
            protocol,
            me: NodeId(me),
            durable,
            volatile,
            said: out.outputs,
        }
    }

    pub fn input(&mut self, input: Input<P>) -> &mut Node<P> {
        let mut out = Outbox::default();
        let state = State {
            durable: &mut self.durable,
            volatile: &mut self.volatile,
            clock: Micros::ZERO,
        };
        self.protocol.step(self.me, state, input, &mut out);
        self.said = out.outputs;
        self
    }

    pub fn hear(&mut self, from: u8, message: P::Message) -> &mut Node<P> {
        self.input(Input::Message {
            from: NodeId(from),
            message,
        })
    }

    /// Returns whether the most recent step sent `message`.
    pub fn says(&self, message: &P::Message) -> bool {
        let mut said = self.said.iter();
        said.any(|o| matches!(o, Output::Send { message: m, .. } if m == message))
    }
}
