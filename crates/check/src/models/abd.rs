//! The multi-writer ABD register (Attiya, Bar-Noy and Dolev, "Sharing memory robustly in
//! message-passing systems", 1995).
//!
//! An operation first queries a majority for the latest value and its sequence number. It then
//! stores a value on a majority: a put stores its own under a higher number, and a get writes back
//! the one it read.
//!
//! A server coordinates one operation at a time and ignores other requests meanwhile.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{RequestId, Response};
use quorate_protocols::common::quorum::majority;
use quorate_protocols::{Held, Input, Outbox, Protocol, Slot, State};

use super::register::put;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Abd {
    pub servers: u8,
}

/// A counter and the id of the writer, which makes it unique.
type Seq = (u32, NodeId);

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Copy {
    seq: Seq,
    value: Option<u32>,
}

/// The phase of the operation that a server is coordinating.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Phase {
    /// Querying a majority for the latest value.
    Asking {
        id: RequestId,
        put: Option<u32>,
        heard: BTreeMap<NodeId, (Seq, Option<u32>)>,
    },
    /// Storing a value on a majority. `got` is the result of a get, and `None` for a put.
    Recording {
        id: RequestId,
        got: Option<Option<u32>>,
        by: NodeSet,
    },
}

/// The first field is the request number, which alone identifies the operation.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Message {
    Query(u32),
    QueryAnswer(u32, Seq, Option<u32>),
    Record(u32, Seq, Option<u32>),
    Recorded(u32),
}

impl Protocol for Abd {
    type Durable = Copy;
    type Volatile = Option<Phase>;
    type Message = Message;
    type Timer = ();

    fn size(&self) -> u8 {
        self.servers
    }

    fn blank(&self) -> Copy {
        Copy {
            seq: (0, NodeId(0)),
            value: None,
        }
    }

    fn start(
        &self,
        me: NodeId,
        copy: &mut Copy,
        again: bool,
        _: &mut Outbox<Self>,
    ) -> Option<Phase> {
        if !again {
            copy.seq = (0, me);
        }
        None
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let State {
            durable, volatile, ..
        } = state;
        match input {
            Input::Request { id, command } if volatile.is_none() => {
                let heard = BTreeMap::from([(me, (durable.seq, durable.value))]);
                *volatile = Some(Phase::Asking {
                    id,
                    put: put(command),
                    heard,
                });
                out.broadcast(me, self.servers, &Message::Query(id.number));
            }
            Input::Request { .. } | Input::Timeout(()) | Input::Order(_) => {}
            Input::Message { from, message } => match message {
                Message::Query(number) => {
                    let answer = Message::QueryAnswer(number, durable.seq, durable.value);
                    out.send(from, answer);
                }
                Message::QueryAnswer(number, seq, value) => {
                    self.on_answer(me, durable, volatile, (from, number, seq, value), out);
                }
                Message::Record(number, seq, value) => {
                    out.send(from, Message::Recorded(number));
                    durable.record(seq, value);
                }
                Message::Recorded(number) => self.on_recorded(volatile, from, number, out),
            },
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.servers)
    }

    fn held(&self, _: &Copy, _: Slot) -> Held {
        Held::Nothing
    }
}

impl Copy {
    fn record(&mut self, seq: Seq, value: Option<u32>) {
        if seq > self.seq {
            (self.seq, self.value) = (seq, value);
        }
    }
}

impl Abd {
    fn on_answer(
        &self,
        me: NodeId,
        copy: &mut Copy,
        phase: &mut Option<Phase>,
        (from, number, seq, value): (NodeId, u32, Seq, Option<u32>),
        out: &mut Outbox<Self>,
    ) {
        let Some(Phase::Asking { id, put, heard }) = phase else {
            return;
        };
        if id.number != number {
            return;
        }
        heard.insert(from, (seq, value));
        if heard.len() != usize::from(majority(self.servers)) {
            return;
        }
        let latest = heard.values().max_by_key(|(seq, _)| *seq);
        let (latest, there) = *latest.expect("a majority is not empty");
        let (seq, value, got) = match *put {
            Some(value) => ((latest.0 + 1, me), Some(value), None),
            None => (latest, there, Some(there)),
        };
        out.broadcast(me, self.servers, &Message::Record(number, seq, value));
        // The coordinator stores and acknowledges locally, without a message.
        copy.record(seq, value);
        *phase = Some(Phase::Recording {
            id: *id,
            got,
            by: NodeSet::EMPTY.with(me),
        });
    }

    fn on_recorded(
        &self,
        phase: &mut Option<Phase>,
        from: NodeId,
        number: u32,
        out: &mut Outbox<Self>,
    ) {
        let Some(Phase::Recording { id, got, by }) = phase else {
            return;
        };
        if id.number != number || !by.insert(from) || by.len() != majority(self.servers) {
            return;
        }
        let value = got.flatten();
        out.answer(*id, Response::Done { value });
        *phase = None;
    }
}
