//! What one node or one client holds.

use quorate_core::ids::{Peer, Peers};
use quorate_protocols::{Protocol, Wait};
use quorate_sim::byzantine;
use smallvec::SmallVec;

use super::clients::Clientele;

/// What somebody holds, and who: two nodes that hold the same are still two.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Seat<P: Protocol, C: Clientele> {
    /// Nodes come first, then clients.
    pub actor: u8,
    pub local: Local<P, C>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Local<P: Protocol, C: Clientele> {
    Node(NodeLocal<P>),
    Client(C::Client),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct NodeLocal<P: Protocol> {
    pub durable: P::Durable,
    /// `None` while it is down.
    pub running: Option<Running<P>>,
    /// More copies of it, if it lies, and who speaks with each: see [`liar`].
    pub twins: Vec<(Peers, NodeLocal<P>)>,
}

impl<P: Protocol> NodeLocal<P> {
    /// Which of its copies speaks with somebody.
    pub(super) fn persona_for(&self, to: Peer) -> usize {
        byzantine::persona_for(self.twins.iter().map(|twin| twin.0), to)
    }

    pub(super) fn personas(&self) -> usize {
        self.twins.len() + 1
    }

    pub(super) fn persona(&self, persona: usize) -> &NodeLocal<P> {
        match persona.checked_sub(1) {
            None => self,
            Some(twin) => &self.twins[twin].1,
        }
    }

    pub(super) fn persona_mut(&mut self, persona: usize) -> &mut NodeLocal<P> {
        match persona.checked_sub(1) {
            None => self,
            Some(twin) => &mut self.twins[twin].1,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Running<P: Protocol> {
    pub volatile: P::Volatile,
    /// The timers that run, in order.
    pub timers: SmallVec<[Armed<P::Timer>; 4]>,
    pub paused: bool,
    /// How many units of time it has seen pass; 0 where time is left out.
    pub clock: u16,
}

/// A timer that runs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Armed<T> {
    pub timer: T,
    /// How long it was set for. Only the look into the future uses it.
    pub wait: Wait,
    /// For how many units of time it cannot go off; where time is left out it may at any moment.
    pub units: u16,
}

impl<P: Protocol> Running<P> {
    pub(super) fn set(&mut self, armed: Armed<P::Timer>) {
        match self
            .timers
            .binary_search_by_key(&armed.timer, |one| one.timer)
        {
            Ok(at) => self.timers[at] = armed,
            Err(at) => self.timers.insert(at, armed),
        }
    }

    pub(super) fn cancel(&mut self, timer: P::Timer) {
        self.timers.retain(|running| running.timer != timer);
    }
}
