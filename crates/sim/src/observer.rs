//! The observer interface through which the simulator reports events.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocols::{Body, Input, Note, Protocol};

use crate::action::{Action, MessageKey};

/// The reason a message was lost.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub enum Loss {
    /// Random loss, according to the link's loss rate.
    Chance,
    Cut,
    ReceiverDown,
    /// An action dropped the message.
    Dropped,
}

/// The delivery status of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    UnderWay,
    /// The message has reached a paused node and waits for it to resume.
    AtTheDoor,
    Delivered(Micros),
    Lost(Micros, Loss),
}

/// One step of a run.
#[derive(PartialEq, Debug)]
pub enum Happening<P: Protocol> {
    /// All nodes started. This is always the first event.
    Started,
    /// The message with this id reached its receiver. Its delivery status tells whether it was
    /// processed.
    Arrived(u32),
    Rang(NodeId, P::Timer),
    /// A client timed out or generated a new request.
    Asked(ClientId),
    Acted(Action),
}

// Implemented by hand because deriving would require `P: Copy`.
impl<P: Protocol> Clone for Happening<P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<P: Protocol> Copy for Happening<P> {}

/// A message at the moment it is sent.
#[derive(Debug)]
pub struct Sent<'a, P: Protocol> {
    /// The message's sequence number within the run.
    pub no: u32,
    pub key: MessageKey,
    pub body: &'a Body<P>,
    pub at: Micros,
    pub due: Micros,
    /// The time and reason of the loss, if it is already determined.
    pub lost: Option<(Micros, Loss)>,
}

/// Receives each event of a run, followed by its effects. All methods default to doing nothing.
pub trait Sink<P: Protocol> {
    /// Begins an event. The last argument is the step number of the event that caused it.
    fn event(&mut self, _at: Micros, _what: Happening<P>, _cause: u64) {}
    fn sent(&mut self, _message: Sent<'_, P>) {}
    fn fate(&mut self, _no: u32, _fate: Fate) {}
    /// Reports that the arrival time of a message has changed.
    fn moved(&mut self, _no: u32, _now: Micros, _due: Micros) {}
    /// Reports an input to a node, with the node's state before it handles the input.
    fn hears(
        &mut self,
        _protocol: &P,
        _node: NodeId,
        _now: (&P::Durable, &P::Volatile),
        _input: &Input<P>,
    ) {
    }
    fn note(&mut self, _node: NodeId, _note: Note) {}
    /// Reports that a node restarted, which may have changed its durable state.
    fn started(&mut self, _node: NodeId) {}
    /// Reports that a node's durable state was erased.
    fn disk_lost(&mut self, _node: NodeId) {}
    /// Reports the first transmission of a client request.
    fn asked(&mut self, _id: RequestId, _command: Command) {}
    /// Reports the outcome of a client request.
    fn settled(&mut self, _id: RequestId, _response: Response) {}
}

/// An observer that ignores everything.
pub struct Deaf;

impl<P: Protocol> Sink<P> for Deaf {}
