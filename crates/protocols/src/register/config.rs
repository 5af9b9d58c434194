//! The register's parameters and the placement of keys on replicas.

use quorate_core::ids::{Micros, NODES_MAX, NodeId, NodeSet};
use quorate_core::op::Key;

use super::replica_selection::stir;
use crate::any::AnyProtocol;
use crate::common::quorum::{majority, must_meet};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::{PropertyId, param, rule, words};

/// The configuration of a quorum register.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Register {
    pub nodes: u8,
    /// N, the number of replicas of each key.
    pub replicas: u8,
    /// R, the read quorum.
    pub read: u8,
    /// W, the write quorum.
    pub write: u8,
    pub versions: Versions,
    /// A write first queries R replicas for the newest version, as in ABD.
    pub ask_first: bool,
    /// A coordinator remembers the versions it has read and gives its writes higher ones.
    pub read_ahead: bool,
    /// A read ensures that W replicas have its result before returning, as in ABD.
    pub write_back: bool,
    /// After a read, replicas found to be stale are sent the newest value.
    pub read_repair: bool,
    /// Sloppy quorums: other nodes stand in for unresponsive replicas and hand their writes off
    /// later.
    pub sloppy: bool,
    /// Nodes periodically compare versions and exchange newer values.
    pub anti_entropy: bool,
    pub choice: Choice,
    /// The number of replicas contacted at first in addition to the quorum.
    pub spare: u8,
    /// Seeds the random choice of replicas.
    pub lot: u64,
    /// Contacts one more replica when replies are slow (speculative retry).
    pub speculate: bool,
    /// How long a coordinator waits for replies before it retries.
    pub patience: Micros,
    pub broken: Broken,
}

/// The source of version timestamps.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Versions {
    /// A logical counter.
    Counter,
    /// The coordinator's clock, which may be skewed (last write wins).
    Clock,
}

/// The strategy for choosing which replicas to contact first.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Choice {
    All,
    Random,
    /// Prefers the replicas with the fewest unanswered requests from this coordinator.
    LeastLoaded,
    /// Prefers the replicas that recently replied first.
    Nearest,
}

/// Safety rules that can be disabled to demonstrate why they are needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// A write completes after W − 1 acknowledgments.
    pub short_write: bool,
    /// A read returns the first reply.
    pub first_answer: bool,
    /// A read ignores versions and returns the reply of the lowest-numbered node.
    pub no_choosing: bool,
    /// A write that times out is reported as failed, although some replicas may have stored it.
    pub partial_failed: bool,
    /// A replica accepts every write, even one older than its current value.
    pub no_check: bool,
}

/// Builds the protocol from a scenario's parameters.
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

    // A disabled rule violates nothing if the reduced quorums still intersect.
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
    /// Returns the ABD configuration: majority quorums, a query phase before writes, and write-back
    /// on reads.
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

    /// Returns a key's preference list: all nodes in ring order, of which the first N are its
    /// replicas.
    pub(super) fn ring(&self, key: Key) -> impl Iterator<Item = NodeId> {
        let nodes = u32::from(self.nodes);
        (0..nodes).map(move |i| NodeId(((u32::from(key.0) + i) % nodes) as u8))
    }

    pub fn replicas_of(&self, key: Key) -> NodeSet {
        self.ring(key).take(self.replicas.into()).collect()
    }

    /// Returns the nodes that count towards a key's quorums: its replicas or, with sloppy quorums,
    /// all nodes.
    pub fn who_may_answer(&self, key: Key) -> NodeSet {
        if self.sloppy {
            NodeSet::all(self.nodes)
        } else {
            self.replicas_of(key)
        }
    }

    /// Returns the number of acknowledgments that a write waits for.
    pub fn need_to_write(&self) -> u8 {
        let fewer = u8::from(self.broken.short_write);
        self.write.saturating_sub(fewer).max(1)
    }

    /// Returns the number of replies that a read waits for.
    pub fn need_to_read(&self) -> u8 {
        if self.broken.first_answer {
            1
        } else {
            self.read
        }
    }

    /// Returns the given percentage of the timeout.
    pub(super) fn part(&self, percent: u64) -> Micros {
        Micros(self.patience.0 * percent / 100)
    }
}
