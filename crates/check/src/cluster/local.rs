//! The local state of one actor (a node or a client) in the cluster model.

use quorate_core::ids::{Peer, Peers};
use quorate_protocols::{Protocol, Wait};
use quorate_sim::byzantine;
use smallvec::SmallVec;

use super::clients::Clientele;

/// An actor's local state, tagged with its index so that equal states of different actors have
/// different fingerprints.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Seat<P: Protocol, C: Clientele> {
    /// The actor index: nodes first, then clients.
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
    /// `None` while the node is down.
    pub running: Option<Running<P>>,
    /// The additional twins of a Byzantine node, each with the peers it talks to. See
    /// [`byzantine`].
    pub twins: Vec<(Peers, NodeLocal<P>)>,
}

impl<P: Protocol> NodeLocal<P> {
    /// Returns the index of the twin that talks to the peer; 0 is the node itself.
    pub(super) fn persona_for(&self, to: Peer) -> usize {
        byzantine::persona_for(self.twins.iter().map(|twin| twin.0), to)
    }

    /// Returns the number of twins, including the node itself.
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

/// The state that a node loses when it crashes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Running<P: Protocol> {
    pub volatile: P::Volatile,
    /// The active timers, sorted by timer.
    pub timers: SmallVec<[Armed<P::Timer>; 4]>,
    pub paused: bool,
    /// Elapsed time in ticks; always 0 in an untimed model.
    pub clock: u16,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Armed<T> {
    pub timer: T,
    /// The requested duration. Only liveness checking uses it.
    pub wait: Wait,
    /// Ticks until the timer may fire; always 0 in an untimed model.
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
