//! N, R, W and the other settings, and whom a key belongs to.

use quorate_core::ids::{Micros, NODES_MAX, NodeId, NodeSet};
use quorate_core::op::Key;

use super::replica_selection::stir;
use crate::any::AnyProtocol;
use crate::common::quorum::{majority, must_meet};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::{PropertyId, param, rule, words};

/// A cluster that keeps registers.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Register {
    pub nodes: u8,
    /// N, R and W.
    pub replicas: u8,
    pub read: u8,
    pub write: u8,
    pub versions: Versions,
    /// A write asks R nodes for the newest version first.
    pub ask_first: bool,
    /// A coordinator remembers the versions that it has read.
    pub read_ahead: bool,
    /// A read sees to it that W nodes have what it answers with.
    pub write_back: bool,
    /// Nodes that turn out to be behind are sent the newest after a read.
    pub read_repair: bool,
    /// Other nodes stand in for replicas that do not answer.
    pub sloppy: bool,
    /// Nodes compare their copies in the background.
    pub anti_entropy: bool,
    pub choice: Choice,
    /// So many more nodes than needed are asked at once.
    pub spare: u8,
    /// Mixed into every random choice, so that runs differ.
    pub lot: u64,
    /// One more node is asked when replies are slow.
    pub speculate: bool,
    /// How long a coordinator waits for replies before it asks again.
    pub patience: Micros,
    pub broken: Broken,
}

/// How versions come about.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Versions {
    Counter,
    Clock,
}

/// Which replicas are asked, and which are sent a write.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Choice {
    All,
    Random,
    LeastLoaded,
    Nearest,
}

/// Rules that can be broken on purpose.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// A write is done with one confirmation fewer than W.
    pub short_write: bool,
    /// The first reply is the answer.
    pub first_answer: bool,
    /// A read returns all replies, and whoever uses it takes the first on the list.
    pub no_choosing: bool,
    /// A write with too few confirmations has failed, it is said, and the old value stays.
    pub partial_failed: bool,
    /// A replica takes whatever comes, older or newer.
    pub no_check: bool,
}

/// Builds a cluster from a scenario's settings.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(register, nodes), 1..=NODES_MAX, 3)?;
    let replicas = form.nodes(param!(register, copies), 1..=nodes, nodes)?;
    if nodes == 1 {
        form.hide_last();
    }
    let read = form.nodes(param!(register, read), 1..=replicas, majority(replicas))?;
    let write = form.nodes(param!(register, write), 1..=replicas, majority(replicas))?;
    let versions = words!(register, versions: counter = Versions::Counter, clock = Versions::Clock);
    let versions = form.choice(param!(register, versions), versions)?;
    let ask_first = form.switch(param!(register, ask_first), true)?;
    let read_ahead = form.switch(param!(register, read_ahead), false)?;
    if ask_first || versions == Versions::Clock {
        form.hide_last();
    }
    let write_back = form.switch(param!(register, write_back), true)?;
    let read_repair = form.switch(param!(register, read_repair), false)?;
    let anti_entropy = form.switch(param!(register, anti_entropy), false)?;
    let sloppy = form.switch(param!(register, sloppy), false)?;
    if replicas == nodes {
        form.hide_last();
    }
    let choice = words!(register, choice: all = Choice::All, random = Choice::Random,
        least_loaded = Choice::LeastLoaded, nearest = Choice::Nearest);
    let choice = form.choice(param!(register, choice), choice)?;
    let spare = form.nodes(param!(register, spare), 0..=replicas - 1, 0)?;
    if choice == Choice::All {
        form.hide_last();
    }
    let speculate = form.switch(param!(register, speculate), false)?;
    if choice == Choice::All {
        form.hide_last();
    }
    let patience = form.millis(param!(register, patience_ms), 20..=10_000, 250)?;

    // Nothing breaks where the quorums that are left still meet.
    let breaks = |can: bool| -> &[PropertyId] {
        if can {
            &[PropertyId::Linearizable, PropertyId::Sequential]
        } else {
            &[]
        }
    };
    let one_reply = breaks(read > 1 && !must_meet(replicas, 1, write));
    let one_fewer = breaks(write > 1 && !must_meet(replicas, read, write - 1));
    let broken = Broken {
        short_write: form.broken(rule!(register, short_write), one_fewer, true),
        first_answer: form.broken(rule!(register, first_answer), one_reply, true),
        no_choosing: form.broken(rule!(register, no_choosing), one_reply, true),
        partial_failed: form.broken(rule!(register, partial_failed), breaks(write > 1), true),
        no_check: form.broken(rule!(register, no_check), breaks(true), true),
    };
    let config = Register {
        nodes,
        replicas,
        read,
        write,
        versions,
        ask_first,
        read_ahead,
        write_back,
        read_repair,
        sloppy,
        anti_entropy,
        choice,
        spare,
        lot: stir(form.lot),
        speculate,
        patience,
        broken,
    };
    Ok(config.into())
}

impl Register {
    /// An atomic register: majorities, writes that ask first, reads that write back.
    pub fn atomic(nodes: u8) -> Register {
        Register {
            nodes,
            replicas: nodes,
            read: majority(nodes),
            write: majority(nodes),
            versions: Versions::Counter,
            ask_first: true,
            read_ahead: false,
            write_back: true,
            read_repair: false,
            sloppy: false,
            anti_entropy: false,
            choice: Choice::All,
            spare: 0,
            lot: 0,
            speculate: false,
            patience: Micros::from_millis(250),
            broken: Broken::default(),
        }
    }

    /// All nodes in the order in which they are to keep a key: the first N are its replicas.
    pub(super) fn ring(&self, key: Key) -> impl Iterator<Item = NodeId> {
        let nodes = u32::from(self.nodes);
        (0..nodes).map(move |i| NodeId(((u32::from(key.0) + i) % nodes) as u8))
    }

    pub fn replicas_of(&self, key: Key) -> NodeSet {
        self.ring(key).take(self.replicas.into()).collect()
    }

    /// Who may answer for a key: its replicas or, with substitutes, any node.
    pub fn who_may_answer(&self, key: Key) -> NodeSet {
        if self.sloppy {
            NodeSet::all(self.nodes)
        } else {
            self.replicas_of(key)
        }
    }

    /// How many confirmations a write waits for.
    pub fn need_to_write(&self) -> u8 {
        let fewer = u8::from(self.broken.short_write);
        self.write.saturating_sub(fewer).max(1)
    }

    /// How many replies a read waits for.
    pub fn need_to_read(&self) -> u8 {
        if self.broken.first_answer {
            1
        } else {
            self.read
        }
    }

    /// So many hundredths of the patience.
    pub(super) fn part(&self, percent: u64) -> Micros {
        Micros(self.patience.0 * percent / 100)
    }
}
