//! The network model: link cuts and partitions, per-link overrides, and the sampling of delay, loss
//! and duplication.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};

use crate::action::LinkTrouble;
use crate::delay::DELAY_MAX;
use crate::rng::{Draw, For};
use crate::scenario::NetworkSettings;

/// The loss rate at which every message is lost.
const ALL_PERMILLE: u16 = 1_000;

/// The state of all directed links between nodes and clients.
#[derive(Clone, PartialEq, Debug)]
pub struct Network {
    settings: NetworkSettings,
    seed: u64,
    nodes: u8,
    peers: u8,
    /// A bit matrix: bit `to` of row `from` is set if that link is cut.
    cut: Vec<u128>,
    /// Per-link overrides as `(from, to, override)`, sorted by link.
    trouble: Vec<(u8, u8, LinkTrouble)>,
    /// The number of messages sent on each link, which keys their random samples.
    sent: Vec<u32>,
    /// The latest arrival time on each link if links are FIFO; otherwise empty.
    latest: Vec<Micros>,
}

/// The sampled outcome of sending one message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Passage {
    /// The message's sequence number on its link.
    pub number: u32,
    pub due: Micros,
    pub lost: bool,
    /// The arrival time of the duplicate, if the network creates one.
    pub copy_due: Option<Micros>,
}

impl Network {
    pub fn new(settings: NetworkSettings, seed: u64, nodes: u8, clients: u8) -> Network {
        let peers = nodes + clients;
        assert!(peers < 128, "peers must fit in a 128-bit mask");
        let links = usize::from(peers) * usize::from(peers);
        Network {
            settings,
            seed,
            nodes,
            peers,
            cut: vec![0; usize::from(peers)],
            trouble: Vec::new(),
            sent: vec![0; links],
            latest: if settings.reorder {
                Vec::new()
            } else {
                vec![Micros::ZERO; links]
            },
        }
    }

    /// Adds a client whose links have the default settings.
    pub fn add_client(&mut self) {
        let peers = usize::from(self.peers);
        self.sent = with_one_more(&self.sent, peers);
        self.latest = with_one_more(&self.latest, peers);
        self.cut.push(0);
        self.peers += 1;
        assert!(self.peers < 128, "peers must fit in a 128-bit mask");
    }

    /// Returns the index of a peer: nodes first, then clients.
    fn flat(&self, peer: Peer) -> u8 {
        match peer {
            Peer::Node(node) => node.0,
            Peer::Client(client) => self.nodes + client.0,
        }
    }

    fn peer(&self, flat: u8) -> Peer {
        if flat < self.nodes {
            Peer::Node(NodeId(flat))
        } else {
            Peer::Client(ClientId(flat - self.nodes))
        }
    }

    fn link(&self, from: Peer, to: Peer) -> usize {
        usize::from(self.flat(from)) * usize::from(self.peers) + usize::from(self.flat(to))
    }

    /// Numbers a message and samples its delay, loss and duplication. Messages on a cut link are
    /// numbered too, so that a cut does not change the delays of later messages.
    pub fn pass(&mut self, from: Peer, to: Peer, now: Micros) -> Passage {
        let link = self.link(from, to);
        let number = self.sent[link];
        self.sent[link] += 1;
        let trouble = self.trouble_of(from, to);
        let key = |what| Draw::new(self.seed, what, link_key(from, to), number.into());
        let mut delays = key(For::Delay);
        let due = now.plus(self.stretch(self.settings.delay.draw(&mut delays), trouble));
        let loss = trouble.loss_permille.unwrap_or(self.settings.loss_permille);
        let lost = loss > 0 && key(For::Loss).permille(loss);
        let twice = self.settings.duplicate_permille;
        let copy_due = (twice > 0 && key(For::Duplicate).permille(twice))
            .then(|| now.plus(self.stretch(self.settings.delay.draw(&mut delays), trouble)));
        let due = match self.latest.get_mut(link) {
            None => due,
            Some(latest) => {
                // FIFO link: arrive after the previous message.
                *latest = due.max(latest.plus(Micros(1)));
                *latest
            }
        };
        Passage {
            number,
            due,
            lost,
            copy_due,
        }
    }

    fn stretch(&self, delay: Micros, trouble: LinkTrouble) -> Micros {
        match trouble.slow_percent {
            None => delay,
            Some(percent) => Micros((delay.0 * u64::from(percent) / 100).clamp(1, DELAY_MAX.0)),
        }
    }

    pub fn is_cut(&self, from: Peer, to: Peer) -> bool {
        self.cut[usize::from(self.flat(from))] >> self.flat(to) & 1 == 1
    }

    pub fn set_cut(&mut self, from: Peer, to: Peer, cut: bool) {
        let bit = 1u128 << self.flat(to);
        let from = usize::from(self.flat(from));
        if cut {
            self.cut[from] |= bit;
        } else {
            self.cut[from] &= !bit;
        }
    }

    pub fn trouble_of(&self, from: Peer, to: Peer) -> LinkTrouble {
        let (from, to) = (self.flat(from), self.flat(to));
        match self
            .trouble
            .binary_search_by_key(&(from, to), |t| (t.0, t.1))
        {
            Ok(found) => self.trouble[found].2,
            Err(_) => LinkTrouble::default(),
        }
    }

    pub fn set_trouble(&mut self, from: Peer, to: Peer, trouble: LinkTrouble) {
        let (from, to) = (self.flat(from), self.flat(to));
        let found = self
            .trouble
            .binary_search_by_key(&(from, to), |t| (t.0, t.1));
        match (found, trouble == LinkTrouble::default()) {
            (Ok(at), true) => {
                self.trouble.remove(at);
            }
            (Ok(at), false) => self.trouble[at].2 = trouble,
            (Err(_), true) => {}
            (Err(at), false) => self.trouble.insert(at, (from, to, trouble)),
        }
    }

    /// Restores all links and removes all overrides.
    pub fn heal(&mut self) {
        self.cut.fill(0);
        self.trouble.clear();
    }

    pub fn is_healthy(&self) -> bool {
        self.trouble.is_empty() && self.cut.iter().all(|&row| row == 0)
    }

    /// Returns `(from, to, is_cut, override)` for every link that is cut or has an override, in
    /// link order.
    pub fn faults(&self) -> Vec<(Peer, Peer, bool, LinkTrouble)> {
        let mut faults = Vec::new();
        if self.is_healthy() {
            return faults;
        }
        for from in 0..self.peers {
            for to in (0..self.peers).filter(|&to| to != from) {
                let (from, to) = (self.peer(from), self.peer(to));
                let (cut, trouble) = (self.is_cut(from, to), self.trouble_of(from, to));
                if cut || trouble != LinkTrouble::default() {
                    faults.push((from, to, cut, trouble));
                }
            }
        }
        faults
    }

    /// Returns whether the link is neither cut nor losing every message.
    pub fn carries(&self, from: Peer, to: Peer) -> bool {
        let loss = self.trouble_of(from, to).loss_permille;
        let loss = loss.unwrap_or(self.settings.loss_permille);
        !self.is_cut(from, to) && loss < ALL_PERMILLE
    }

    /// Returns `true` if no link has a fault and the loss rate is below 100%. Faster than testing
    /// each link.
    pub fn carries_all(&self) -> bool {
        self.is_healthy() && self.settings.loss_permille < ALL_PERMILLE
    }

    /// Returns whether messages can pass in both directions.
    pub fn links(&self, a: Peer, b: Peer) -> bool {
        self.carries(a, b) && self.carries(b, a)
    }

    /// Returns, for each node, the nodes it can send to directly, including itself.
    pub fn reach(&self) -> Vec<NodeSet> {
        let all = NodeSet::all(self.nodes);
        if self.carries_all() {
            return vec![all; self.nodes.into()];
        }
        let carries = |from: NodeId, to: NodeId| to == from || self.carries(from.into(), to.into());
        let of = |from| all.iter().filter(|to| carries(from, *to)).collect();
        all.iter().map(of).collect()
    }

    /// Returns the connected components over links that are uncut in both directions, ordered by
    /// decreasing size and then by members.
    pub fn islands(&self) -> Vec<NodeSet> {
        let mut rest = NodeSet::all(self.nodes);
        let mut islands = Vec::new();
        while let Some(first) = rest.iter().next() {
            let mut island = NodeSet::EMPTY.with(first);
            let mut edge = vec![first];
            while let Some(node) = edge.pop() {
                for other in rest.difference(island).iter() {
                    let apart = self.is_cut(node.into(), other.into())
                        || self.is_cut(other.into(), node.into());
                    if !apart && island.insert(other) {
                        edge.push(other);
                    }
                }
            }
            rest = rest.difference(island);
            islands.push(island);
        }
        islands.sort_by_key(|island| (std::cmp::Reverse(island.len()), *island));
        islands
    }
}

/// Extends a square matrix by one row and one column. An empty matrix stays empty.
fn with_one_more<T: Copy + Default>(links: &[T], peers: usize) -> Vec<T> {
    let mut wider = Vec::new();
    for row in links.chunks(peers) {
        wider.extend_from_slice(row);
        wider.push(T::default());
    }
    if !wider.is_empty() {
        wider.resize((peers + 1) * (peers + 1), T::default());
    }
    wider
}

/// Returns an RNG key that is independent of the cluster size, so that adding a node changes no
/// other delay.
fn link_key(from: Peer, to: Peer) -> u64 {
    let one = |peer| match peer {
        Peer::Node(node) => u64::from(node.0),
        Peer::Client(client) => 1_000 + u64::from(client.0),
    };
    one(from) << 32 | one(to)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(n: u8) -> Peer {
        Peer::Node(NodeId(n))
    }

    fn network(settings: NetworkSettings) -> Network {
        Network::new(settings, 1, 5, 1)
    }

    #[test]
    fn a_cut_can_be_one_way() {
        let mut net = network(NetworkSettings::default());
        net.set_cut(node(0), node(1), true);
        assert!(net.is_cut(node(0), node(1)) && !net.is_cut(node(1), node(0)));
        assert_eq!(net.faults().len(), 1);
        assert_eq!(net.reach()[0].len(), 4);
        net.heal();
        assert!(net.is_healthy());
    }

    #[test]
    fn islands_are_what_can_still_talk() {
        let mut net = network(NetworkSettings::default());
        assert_eq!(net.islands().len(), 1);
        for a in [3, 4] {
            for b in [0, 1, 2] {
                net.set_cut(node(a), node(b), true);
                net.set_cut(node(b), node(a), true);
            }
        }
        let sizes: Vec<u8> = net.islands().iter().map(|i| i.len()).collect();
        assert_eq!(sizes, [3, 2]);
    }

    #[test]
    fn a_network_that_keeps_order_delivers_in_the_order_of_sending() {
        let mut net = network(NetworkSettings {
            reorder: false,
            ..Default::default()
        });
        let dues: Vec<Micros> = (0..50)
            .map(|i| net.pass(node(0), node(1), Micros(i * 100)).due)
            .collect();
        assert!(dues.is_sorted_by(|a, b| a < b));
        let mut free = network(NetworkSettings::default());
        let dues: Vec<Micros> = (0..50)
            .map(|i| free.pass(node(0), node(1), Micros(i * 100)).due)
            .collect();
        assert!(
            !dues.is_sorted(),
            "a reordering network lets messages overtake"
        );
    }

    #[test]
    fn a_delay_depends_on_its_link_and_number_only() {
        let mut one = network(NetworkSettings::default());
        let mut other = network(NetworkSettings::default());
        for _ in 0..7 {
            other.pass(node(2), node(3), Micros::ZERO);
        }
        other.set_cut(node(4), node(1), true);
        for _ in 0..20 {
            let now = Micros(5);
            assert_eq!(
                one.pass(node(0), node(1), now),
                other.pass(node(0), node(1), now)
            );
        }
    }

    #[test]
    fn one_more_client_changes_nothing_for_the_others() {
        for reorder in [true, false] {
            let settings = NetworkSettings {
                reorder,
                ..Default::default()
            };
            let mut one = network(settings);
            for i in 0..7 {
                one.pass(node(2), node(3), Micros(i));
            }
            one.set_cut(node(4), node(1), true);
            let mut other = one.clone();
            other.add_client();
            for (from, to) in [(2, 3), (3, 2), (0, 4)] {
                let (from, to) = (node(from), node(to));
                assert_eq!(
                    one.pass(from, to, Micros(9)),
                    other.pass(from, to, Micros(9))
                );
            }
            assert_eq!(other.faults().len(), 1);
            let new = Peer::Client(ClientId(1));
            assert_eq!(other.pass(node(0), new, Micros(9)).number, 0);
        }
    }

    #[test]
    fn loss_and_copies_follow_the_settings() {
        let mut net = network(NetworkSettings {
            loss_permille: 500,
            duplicate_permille: 100,
            ..Default::default()
        });
        let all: Vec<Passage> = (0..10_000)
            .map(|_| net.pass(node(0), node(1), Micros::ZERO))
            .collect();
        let lost = all.iter().filter(|p| p.lost).count();
        let twice = all.iter().filter(|p| p.copy_due.is_some()).count();
        assert!((4_800..5_200).contains(&lost) && (900..1_100).contains(&twice));
        net.set_trouble(
            node(0),
            node(1),
            LinkTrouble {
                loss_permille: Some(0),
                slow_percent: None,
            },
        );
        assert!((0..1_000).all(|_| !net.pass(node(0), node(1), Micros::ZERO).lost));
        net.set_trouble(
            node(0),
            node(1),
            LinkTrouble {
                loss_permille: Some(900),
                slow_percent: None,
            },
        );
        let lossy = |net: &mut Network| net.pass(node(0), node(1), Micros::ZERO).lost;
        let lost = (0..1_000).filter(|_| lossy(&mut net)).count();
        assert!((860..940).contains(&lost), "lost {lost} of 1,000 messages");
    }
}
