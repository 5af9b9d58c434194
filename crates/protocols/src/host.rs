//! Where nodes run. A node asks for things to be done; the world, the explorer and its look at the future
//! each do them in their own way, but what an output means is said once, here.

use quorate_core::ids::Peer;

use crate::{Body, Input, Note, Outbox, Output, Protocol, Wait};

/// One node's surroundings, for one step.
pub trait Host<P: Protocol> {
    fn send(&mut self, to: Peer, body: Body<P>);

    /// Starts a timer, or starts it anew.
    fn set_timer(&mut self, timer: P::Timer, wait: Wait);

    fn cancel_timer(&mut self, timer: P::Timer);

    fn note(&mut self, note: Note);

    /// Whether the node lies: then promises hear nothing of it.
    fn lies(&self) -> bool {
        false
    }

    /// Whether this persona of a liar speaks with somebody. The others send them nothing.
    fn speaks_with(&self, _to: Peer) -> bool {
        true
    }
}

impl<P: Protocol> Outbox<P> {
    /// Has everything done that a node asked for in a step, in that order.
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
                // A disk takes no time here: whatever is sent after it is sent at once.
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
    /// What a node hears when a message comes to it.
    pub fn heard(from: Peer, body: Body<P>) -> Input<P> {
        match (body, from) {
            (Body::Between(message), Peer::Node(from)) => Input::Message { from, message },
            (Body::Request { id, command }, _) => Input::Request { id, command },
            _ => unreachable!("nodes send nodes messages, and clients send requests"),
        }
    }
}
