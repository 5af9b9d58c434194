//! The network model: link cuts and partitions, per-link overrides, and the sampling of delay, loss
//! and duplication.
//!
//! A peer is a node or a client. A link is one direction between two peers.

mod link_set;

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};

use crate::action::{LinkOverride, MessageKey};
use crate::delay::{Delay, MAX_DELAY};
use crate::fault_state::DegradedLink;
use crate::rng::{KeyedRng, RngPurpose};
use crate::scenario::NetworkSettings;
pub use link_set::LinkSet;

/// The maximum number of nodes and clients together. Each needs one bit in a `u128` row of a
/// [`LinkSet`].
const MAX_PEERS: u8 = 127;
/// The loss rate at which every message is lost.
const TOTAL_LOSS_PERMILLE: u16 = 1_000;

/// The state of all directed links between nodes and clients.
#[derive(Clone, PartialEq, Debug)]
pub struct Network {
    settings: NetworkSettings,
    seed: u64,
    node_count: u8,
    /// The number of nodes plus the number of clients.
    peer_count: u8,
    cut: LinkSet,
    /// Per-link overrides as `(from, to, override)`, sorted by link.
    overrides: Vec<(u8, u8, LinkOverride)>,
    /// The number of messages sent on each link. The count seeds the random delay and loss of the
    /// next message.
    sent: Vec<u32>,
    /// The latest arrival time on each link if links are FIFO; otherwise empty.
    last_arrival: Vec<Micros>,
    /// For each client, the node next to which it has been placed.
    client_positions: Vec<Option<NodeId>>,
    /// No message is lost or duplicated at random, whatever the settings say.
    is_reliable: bool,
}

/// One direction of a link that is cut or degraded.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LinkFault {
    pub from: Endpoint,
    pub to: Endpoint,
    pub cut: bool,
    /// The link's own delay and loss settings.
    pub degradation: LinkOverride,
}

/// The sampled outcome of sending one message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Transmission {
    /// The message's sequence number on its link.
    pub number: u32,
    /// The arrival time.
    pub due: Micros,
    pub lost: bool,
    /// The arrival time of the duplicate, if the network creates one.
    pub duplicate_due: Option<Micros>,
}

impl Network {
    pub(crate) fn new(settings: NetworkSettings, seed: u64, nodes: u8, clients: u8) -> Network {
        let peers = nodes + clients;
        assert!(peers <= MAX_PEERS, "peers must fit in a 128-bit mask");
        let links = usize::from(peers) * usize::from(peers);
        Network {
            settings,
            seed,
            node_count: nodes,
            peer_count: peers,
            cut: LinkSet::new(nodes),
            overrides: Vec::new(),
            sent: vec![0; links],
            client_positions: vec![None; clients.into()],
            is_reliable: false,
            last_arrival: if settings.reorder {
                Vec::new()
            } else {
                vec![Micros::ZERO; links]
            },
        }
    }

    /// Adds a client whose links have the default settings.
    pub(crate) fn add_client(&mut self) {
        let peers = usize::from(self.peer_count);
        self.sent = grow_matrix(&self.sent, peers);
        self.last_arrival = grow_matrix(&self.last_arrival, peers);
        self.client_positions.push(None);
        self.peer_count += 1;
        assert!(
            self.peer_count <= MAX_PEERS,
            "peers must fit in a 128-bit mask"
        );
    }

    fn peer_index(&self, peer: Endpoint) -> u8 {
        peer_index(self.node_count, peer)
    }

    fn peer(&self, index: u8) -> Endpoint {
        if index < self.node_count {
            Endpoint::Node(NodeId(index))
        } else {
            Endpoint::Client(ClientId(index - self.node_count))
        }
    }

    fn link_index(&self, from: Endpoint, to: Endpoint) -> usize {
        usize::from(self.peer_index(from)) * usize::from(self.peer_count)
            + usize::from(self.peer_index(to))
    }

    /// Numbers a message and samples its delay, loss and duplication. Messages on a cut link are
    /// numbered too, so that a cut does not change the delays of later messages.
    pub(crate) fn transmit(&mut self, from: Endpoint, to: Endpoint, now: Micros) -> Transmission {
        let link = self.link_index(from, to);
        let number = self.sent[link];
        self.sent[link] += 1;
        let link_override = self.link_override(from, to);
        let rng_for =
            |purpose| KeyedRng::new(self.seed, purpose, link_key(from, to), number.into());
        let mut delays = rng_for(RngPurpose::Delay);
        let due = now.saturating_add(
            self.scale_delay(self.settings.delay.sample(&mut delays), link_override),
        );
        let loss = self.loss_permille(link_override);
        let lost = loss > 0 && rng_for(RngPurpose::Loss).bernoulli_permille(loss);
        let duplicates = self.settings.duplicate_permille;
        let duplicate_due = (duplicates > 0
            && !self.is_reliable
            && rng_for(RngPurpose::Duplicate).bernoulli_permille(duplicates))
        .then(|| {
            now.saturating_add(
                self.scale_delay(self.settings.delay.sample(&mut delays), link_override),
            )
        });
        Transmission {
            number,
            due: self.keep_order(link, due),
            lost,
            duplicate_due,
        }
    }

    /// Returns the arrival time of a message that has waited and sets off at `now`. It gets the delay
    /// that [`Network::transmit`] would sample for it.
    pub(crate) fn release(&mut self, key: MessageKey, now: Micros) -> Micros {
        let from = key.from;
        let to = key.to;
        let number = key.number.into();
        let mut rng = KeyedRng::new(self.seed, RngPurpose::Delay, link_key(from, to), number);
        let samples = (0..=key.copy).map(|_| self.settings.delay.sample(&mut rng));
        let delay = samples.last().expect("each copy has a sample");
        let due = now.saturating_add(self.scale_delay(delay, self.link_override(from, to)));
        if self.keeps_order_of(key) {
            self.keep_order(self.link_index(from, to), due)
        } else {
            due
        }
    }

    /// Returns whether a message must neither overtake nor be overtaken. Duplicates are exempt.
    pub(crate) fn keeps_order_of(&self, key: MessageKey) -> bool {
        !self.settings.reorder && key.copy == 0
    }

    /// Keeps later messages from overtaking one whose arrival time an action has chosen.
    pub(crate) fn record_arrival(&mut self, key: MessageKey, due: Micros) {
        if self.keeps_order_of(key) {
            self.keep_order(self.link_index(key.from, key.to), due);
        }
    }

    /// Returns `due`, or on a FIFO link, the earliest time from `due` on that follows the previous
    /// arrival.
    fn keep_order(&mut self, link: usize, due: Micros) -> Micros {
        let Some(last_arrival) = self.last_arrival.get_mut(link) else {
            return due;
        };
        *last_arrival = due.max(last_arrival.saturating_add(Micros(1)));
        *last_arrival
    }

    /// Turns random loss and duplication off, or on again.
    pub(crate) fn set_reliable(&mut self, is_reliable: bool) {
        self.is_reliable = is_reliable;
    }

    fn loss_permille(&self, link_override: LinkOverride) -> u16 {
        if self.is_reliable {
            return 0;
        }
        let own = link_override.loss_permille;
        own.unwrap_or(self.settings.loss_permille)
    }

    fn scale_delay(&self, delay: Micros, link_override: LinkOverride) -> Micros {
        match link_override.slow_percent {
            None => delay,
            Some(percent) => Micros((delay.0 * u64::from(percent) / 100).clamp(1, MAX_DELAY.0)),
        }
    }

    pub(crate) fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        self.cut.contains(from, to)
    }

    /// Puts a client on the same side of any partition as `node`.
    pub(crate) fn place_client(&mut self, client: ClientId, node: NodeId) {
        self.client_positions[client.index()] = Some(node);
    }

    /// Returns the node next to which a client has been placed. A client that has not been placed
    /// can reach every side of a partition.
    pub fn client_position(&self, client: ClientId) -> Option<NodeId> {
        self.client_positions[client.index()]
    }

    /// Returns whether the link joins a node and a client that has been placed on the other side of
    /// a partition.
    pub(crate) fn is_separated_by_placement(&self, from: Endpoint, to: Endpoint) -> bool {
        let ((Endpoint::Client(client), Endpoint::Node(node))
        | (Endpoint::Node(node), Endpoint::Client(client))) = (from, to)
        else {
            return false;
        };
        self.client_position(client).is_some_and(|position| {
            !self.is_linked(position, node) && !self.component_of(position).contains(node)
        })
    }

    /// Returns whether the link is cut or leads to another side of a partition.
    pub fn is_blocked(&self, from: Endpoint, to: Endpoint) -> bool {
        self.is_cut(from, to) || self.is_separated_by_placement(from, to)
    }

    pub fn set_cut(&mut self, from: Endpoint, to: Endpoint, cut: bool) {
        if cut {
            self.cut.insert(from, to);
        } else {
            self.cut.remove(from, to);
        }
    }

    pub(crate) fn link_override(&self, from: Endpoint, to: Endpoint) -> LinkOverride {
        let (from, to) = (self.peer_index(from), self.peer_index(to));
        match self
            .overrides
            .binary_search_by_key(&(from, to), |entry| (entry.0, entry.1))
        {
            Ok(found) => self.overrides[found].2,
            Err(_) => LinkOverride::default(),
        }
    }

    pub(crate) fn set_link_override(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        link_override: LinkOverride,
    ) {
        let (from, to) = (self.peer_index(from), self.peer_index(to));
        let found = self
            .overrides
            .binary_search_by_key(&(from, to), |entry| (entry.0, entry.1));
        match (found, link_override == LinkOverride::default()) {
            (Ok(index), true) => {
                self.overrides.remove(index);
            }
            (Ok(index), false) => self.overrides[index].2 = link_override,
            (Err(_), true) => {}
            (Err(index), false) => self.overrides.insert(index, (from, to, link_override)),
        }
    }

    /// Restores all links and removes all overrides.
    pub fn heal(&mut self) {
        self.cut.clear();
        self.overrides.clear();
    }

    /// Gives every later message the same delay, on every link. Cuts and losses stay.
    pub fn set_fixed_delay(&mut self, delay: Micros) {
        self.settings.delay = Delay::Fixed(delay);
        self.overrides.retain_mut(|(_, _, settings)| {
            settings.slow_percent = None;
            *settings != LinkOverride::default()
        });
    }

    pub fn is_healthy(&self) -> bool {
        self.overrides.is_empty() && self.cut.is_empty()
    }

    /// Returns whether a link is cut or has been made lossy. A link that is only slow does not count.
    pub fn drops_messages(&self) -> bool {
        let mut links = self.degraded_links();
        !self.cut.is_empty() || links.any(|link| link.settings.loss_permille > Some(0))
    }

    /// Returns the delay of a message on a link that has the default settings.
    pub(crate) fn typical_delay(&self) -> Micros {
        self.settings.delay.typical()
    }

    /// Returns the [longest delay](crate::delay::Delay::longest) on the working links between the peers
    /// that `is_involved` accepts. It is at least that of a link with the default settings.
    pub fn longest_delay(&self, is_involved: impl Fn(Endpoint) -> bool) -> Micros {
        let default = self.settings.delay.longest();
        let links = self.degraded_links().filter(|link| {
            is_involved(link.from) && is_involved(link.to) && self.can_deliver(link.from, link.to)
        });
        let delays = links.map(|link| self.scale_delay(default, link.settings));
        delays.fold(default, Micros::max)
    }

    /// Returns the number of directed links that are cut.
    pub fn cut_count(&self) -> u32 {
        self.cut.len()
    }

    pub(crate) fn cut_links(&self) -> &LinkSet {
        &self.cut
    }

    pub(crate) fn degraded_links(&self) -> impl Iterator<Item = DegradedLink> {
        self.overrides
            .iter()
            .map(|&(from, to, settings)| DegradedLink {
                from: self.peer(from),
                to: self.peer(to),
                settings,
            })
    }

    /// Returns each client that has been placed, with the node that it is next to.
    pub(crate) fn placed_clients(&self) -> impl Iterator<Item = (ClientId, NodeId)> {
        let positions = (0..).map(ClientId).zip(&self.client_positions);
        positions.filter_map(|(client, node)| Some((client, (*node)?)))
    }

    /// Returns every link that is cut or has an override, in link order.
    pub fn faults(&self) -> Vec<LinkFault> {
        let mut faults = Vec::new();
        if self.is_healthy() {
            return faults;
        }
        for from in 0..self.peer_count {
            for to in (0..self.peer_count).filter(|&to| to != from) {
                let (from, to) = (self.peer(from), self.peer(to));
                let cut = self.is_cut(from, to);
                let degradation = self.link_override(from, to);
                if cut || degradation != LinkOverride::default() {
                    faults.push(LinkFault {
                        from,
                        to,
                        cut,
                        degradation,
                    });
                }
            }
        }
        faults
    }

    /// Returns whether the link is neither cut nor losing every message.
    pub fn can_deliver(&self, from: Endpoint, to: Endpoint) -> bool {
        let loss = self.loss_permille(self.link_override(from, to));
        !self.is_blocked(from, to) && loss < TOTAL_LOSS_PERMILLE
    }

    /// Returns `true` if no link has a fault and the loss rate is below 100%. Faster than testing
    /// each link.
    pub(crate) fn can_deliver_everywhere(&self) -> bool {
        self.is_healthy() && self.loss_permille(LinkOverride::default()) < TOTAL_LOSS_PERMILLE
    }

    /// Returns whether a link loses some of its messages at random, but not all of them.
    pub fn loses_messages_at_random(&self) -> bool {
        let is_lossy = |from: u8, to: u8| {
            let loss = self.loss_permille(self.link_override(self.peer(from), self.peer(to)));
            from != to && (1..TOTAL_LOSS_PERMILLE).contains(&loss)
        };
        (0..self.node_count).any(|node| {
            (0..self.peer_count).any(|peer| is_lossy(node, peer) || is_lossy(peer, node))
        })
    }

    /// Returns whether messages can pass in both directions.
    pub fn is_connected(&self, a: Endpoint, b: Endpoint) -> bool {
        self.can_deliver(a, b) && self.can_deliver(b, a)
    }

    /// Returns, for each node, the nodes it can send to directly, including itself.
    pub fn reachable_sets(&self) -> Vec<NodeSet> {
        let all = NodeSet::all(self.node_count);
        if self.can_deliver_everywhere() {
            return vec![all; self.node_count.into()];
        }
        let can_send =
            |from: NodeId, to: NodeId| to == from || self.can_deliver(from.into(), to.into());
        let reachable_from = |from| all.iter().filter(|to| can_send(from, *to)).collect();
        all.iter().map(reachable_from).collect()
    }

    /// Returns the connected components over links that are uncut in both directions, ordered by
    /// decreasing size and then by members.
    pub fn components(&self) -> Vec<NodeSet> {
        let mut rest = NodeSet::all(self.node_count);
        let mut components = Vec::new();
        while let Some(first) = rest.iter().next() {
            let component = self.component_of(first);
            rest = rest.difference(component);
            components.push(component);
        }
        components.sort_by_key(|component| (std::cmp::Reverse(component.len()), *component));
        components
    }

    /// Returns the connected component that contains `first`.
    pub fn component_of(&self, first: NodeId) -> NodeSet {
        let mut component = NodeSet::EMPTY.with(first);
        let mut stack = vec![first];
        while let Some(node) = stack.pop() {
            for other in NodeSet::all(self.node_count).difference(component).iter() {
                if self.is_linked(node, other) && component.insert(other) {
                    stack.push(other);
                }
            }
        }
        component
    }

    /// Returns whether neither direction between two nodes is cut.
    fn is_linked(&self, a: NodeId, b: NodeId) -> bool {
        !self.is_cut(a.into(), b.into()) && !self.is_cut(b.into(), a.into())
    }
}

/// Returns the index of a peer: nodes first, then clients.
fn peer_index(node_count: u8, peer: Endpoint) -> u8 {
    match peer {
        Endpoint::Node(node) => node.0,
        Endpoint::Client(client) => node_count + client.0,
    }
}

/// Extends a square matrix by one row and one column. An empty matrix stays empty.
fn grow_matrix<T: Copy + Default>(links: &[T], peers: usize) -> Vec<T> {
    let mut grown = Vec::new();
    for row in links.chunks(peers) {
        grown.extend_from_slice(row);
        grown.push(T::default());
    }
    if !grown.is_empty() {
        grown.resize((peers + 1) * (peers + 1), T::default());
    }
    grown
}

/// Returns the number that identifies a link when seeding random values. It does not depend on the
/// cluster size, so adding a node does not change the delays on existing links.
fn link_key(from: Endpoint, to: Endpoint) -> u64 {
    const FIRST_CLIENT_KEY: u64 = 1_000;
    let peer_key = |peer| match peer {
        Endpoint::Node(node) => u64::from(node.0),
        Endpoint::Client(client) => FIRST_CLIENT_KEY + u64::from(client.0),
    };
    peer_key(from) << 32 | peer_key(to)
}

#[cfg(test)]
mod tests;
