//! The local state of one actor (a node or a client) in the cluster model.

use quorate_core::ids::{Endpoint, EndpointSet};
use quorate_protocol_api::{Protocol, TimerDuration};
use quorate_sim::byzantine;
use smallvec::SmallVec;

use super::clients::ClientModel;

/// An actor's local state, tagged with its index so that equal states of different actors have
/// different fingerprints.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct ActorState<P: Protocol, C: ClientModel> {
    /// The actor index: nodes first, then clients.
    pub actor: u8,
    pub local: LocalState<P, C>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum LocalState<P: Protocol, C: ClientModel> {
    Node(NodeLocalState<P>),
    Client(C::Client),
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct NodeLocalState<P: Protocol> {
    pub durable: P::Durable,
    /// `None` while the node is down.
    pub running: Option<RunningNode<P>>,
    /// The additional twins (honest copies) of a Byzantine node, each with the peers it talks to.
    pub twins: Vec<(EndpointSet, NodeLocalState<P>)>,
}

impl<P: Protocol> NodeLocalState<P> {
    /// Returns the index of the twin that talks to the peer; 0 is the node itself.
    pub(super) fn twin_for(&self, to: Endpoint) -> usize {
        byzantine::twin_for(self.twins.iter().map(|(peers, _)| *peers), to)
    }

    /// Returns the number of twins, including the node itself.
    pub(super) fn twin_count(&self) -> usize {
        self.twins.len() + 1
    }

    pub(super) fn twin(&self, twin_index: usize) -> &NodeLocalState<P> {
        match twin_index.checked_sub(1) {
            None => self,
            Some(index) => &self.twins[index].1,
        }
    }

    pub(super) fn twin_mut(&mut self, twin_index: usize) -> &mut NodeLocalState<P> {
        match twin_index.checked_sub(1) {
            None => self,
            Some(index) => &mut self.twins[index].1,
        }
    }
}

/// The state that a node loses when it crashes.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct RunningNode<P: Protocol> {
    pub volatile: P::Volatile,
    /// The active timers, sorted by timer.
    pub timers: SmallVec<ArmedTimer<P::Timer>, 4>,
    pub paused: bool,
    /// Elapsed time in ticks; always 0 in an untimed model.
    pub clock: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct ArmedTimer<T> {
    pub timer: T,
    /// The requested duration. Only liveness checking uses it.
    pub wait: TimerDuration,
    /// Ticks until the timer may fire; always 0 in an untimed model.
    pub ticks_left: u16,
}

impl<P: Protocol> RunningNode<P> {
    pub(super) fn set_timer(&mut self, armed: ArmedTimer<P::Timer>) {
        match self
            .timers
            .binary_search_by(|existing| existing.timer.cmp(&armed.timer))
        {
            Ok(index) => self.timers[index] = armed,
            Err(index) => self.timers.insert(index, armed),
        }
    }

    pub(super) fn cancel_timer(&mut self, timer: &P::Timer) {
        self.timers.retain(|armed| armed.timer != *timer);
    }
}
