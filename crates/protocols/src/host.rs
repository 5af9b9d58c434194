//! The interface between a node and the environment that runs it.
//!
//! The simulator, the model checker and its liveness check each implement [`Host`].
//! [`Outbox::apply`] maps outputs to host calls, so that all of them interpret outputs in the same
//! way.

use quorate_core::ids::Peer;

use crate::{Body, Input, Note, Outbox, Output, Protocol, Wait};

/// The environment of one node during one step.
pub trait Host<P: Protocol> {
    fn send(&mut self, to: Peer, body: Body<P>);

    /// Starts a timer, or restarts it if it is already running.
    fn set_timer(&mut self, timer: P::Timer, wait: Wait);

    fn cancel_timer(&mut self, timer: P::Timer);

    fn note(&mut self, note: Note);

    /// Returns whether the node is Byzantine. Its events are then hidden from property checks.
    fn lies(&self) -> bool {
        false
    }

    /// Returns whether this node may send to the given endpoint. Each twin of a Byzantine node
    /// talks to only some endpoints; its messages to the rest are dropped.
    fn speaks_with(&self, _to: Peer) -> bool {
        true
    }
}

impl<P: Protocol> Outbox<P> {
    /// Drains the outputs and performs them on `host`, in order.
    pub fn apply(&mut self, host: &mut impl Host<P>) {
        for output in self.outputs.drain(..) {
            match output {
                Output::Send { to, message } => say(host, to.into(), Body::Between(message)),
                Output::Answer { id, response } => {
                    say(host, id.client.into(), Body::Response { id, response });
                }
                Output::SetTimer { timer, wait } => host.set_timer(timer, wait),
                Output::CancelTimer(timer) => host.cancel_timer(timer),
                Output::Note(note) if !host.lies() => host.note(note),
                // Disk writes are modeled as instantaneous, so they do not delay later messages.
                Output::Note(_) | Output::Persisted => {}
            }
        }
    }
}

fn say<P: Protocol>(host: &mut impl Host<P>, to: Peer, body: Body<P>) {
    if host.speaks_with(to) {
        host.send(to, body);
    }
}

impl<P: Protocol> Input<P> {
    /// Converts a delivered message to an input.
    ///
    /// # Panics
    ///
    /// Panics on a response or on a protocol message from a client. Nodes receive neither.
    pub fn heard(from: Peer, body: Body<P>) -> Input<P> {
        match (body, from) {
            (Body::Between(message), Peer::Node(from)) => Input::Message { from, message },
            (Body::Request { id, command }, _) => Input::Request { id, command },
            _ => unreachable!(
                "nodes receive only protocol messages from nodes and requests from clients"
            ),
        }
    }
}
