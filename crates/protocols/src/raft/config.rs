//! Raft's parameters and the timeouts derived from them.

use quorate_core::ids::{Micros, NODES_MAX, NodeId};

use super::Raft;
use crate::any::AnyProtocol;
use crate::param_reader::{Form, SESSIONS};
use crate::params::BadParam;
use crate::{PropertyId, Wait, param, rule, words};

/// How election timeouts are chosen.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timers {
    /// Randomized on every reset, as in the paper.
    Random,
    /// Fixed and increasing with the node id, so that elections are predictable and do not collide.
    Spread,
    /// Fixed and equal on all nodes, so that split votes can repeat forever.
    Aligned,
}

/// How reads are served. See [`super::reads`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    /// The read is replicated as a log entry.
    Log,
    /// The leader confirms its leadership with a round of heartbeats.
    Index,
    /// The leader answers locally while it holds a lease.
    Lease,
    /// Any node answers from its local state. This is not linearizable.
    Stale,
}

/// The membership change algorithm.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    /// Adds or removes one voter at a time (dissertation §4.1).
    Single,
    /// Joint consensus (dissertation §4.3).
    Joint,
}

/// Safety rules that are disabled to demonstrate the resulting failures.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// The leader commits entries of earlier terms by counting replicas (Figure 8).
    pub count_old_terms: bool,
    /// A node forgets its vote on restart.
    pub forget_vote: bool,
    /// Voters skip the check that the candidate's log is up to date (§5.4.1).
    pub no_log_check: bool,
    /// A leader may change the membership before committing an entry in its term.
    pub change_uncommitted: bool,
    /// Leases make no allowance for clock drift.
    pub trust_lease: bool,
}

/// The parameters of a Raft cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Config {
    pub nodes: u8,
    /// The number of initial voters, which have the lowest node ids.
    pub voters: u8,
    /// The number of initial learners, which have the highest node ids.
    pub learners: u8,
    pub timers: Timers,
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub reads: Reads,
    pub change: Change,
    /// The number of committed entries at which the older half is compacted.
    pub compact: u32,
    /// Whether client sessions deduplicate retried requests (dissertation §6.3).
    pub sessions: bool,
    pub broken: Broken,
    /// The base timeout. All timers are multiples of it.
    pub patience: Micros,
}

/// The properties at risk when committed entries can be overwritten.
const LOGS_DIFFER: &[PropertyId] = &[
    PropertyId::Agreement,
    PropertyId::Survival,
    PropertyId::Linearizable,
];
/// The properties at risk when, in addition, a term can have two leaders.
const ALL_DIFFER: &[PropertyId] = &[
    PropertyId::OneLeader,
    PropertyId::Agreement,
    PropertyId::Survival,
    PropertyId::Linearizable,
];

/// Constructs Raft from the parameters of a scenario.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let nodes = form.nodes(param!(raft, nodes), 1..=NODES_MAX, 5)?;
    let learners = form.nodes(param!(raft, learners), 0..=nodes - 1, 0)?;
    let most = nodes - learners;
    let voters = form.nodes(param!(raft, voters), 1..=most, most)?;
    let timers = words!(raft, timers: random = Timers::Random, spread = Timers::Spread,
        aligned = Timers::Aligned);
    let timers = form.choice(param!(raft, timers), timers)?;
    let pre_vote = form.switch(param!(raft, pre_vote), false)?;
    let check_quorum = form.switch(param!(raft, check_quorum), false)?;
    let reads = words!(raft, reads: log = Reads::Log, index = Reads::Index, lease = Reads::Lease,
        stale = Reads::Stale);
    let reads = form.choice(param!(raft, reads), reads)?;
    let change = words!(raft, change: single = Change::Single, joint = Change::Joint);
    let change = form.choice(param!(raft, change), change)?;
    let compact = form.number(param!(raft, compact), 4..=1_000, 64)?;
    let patience = form.millis(param!(raft, patience_ms), 20..=10_000, 250)?;
    let sessions = form.switch(SESSIONS, true)?;
    let (one_by_one, leases) = (change == Change::Single, reads == Reads::Lease);
    let broken = Broken {
        count_old_terms: form.broken(rule!(raft, count_old_terms), LOGS_DIFFER, true),
        forget_vote: form.broken(rule!(raft, forget_vote), ALL_DIFFER, true),
        no_log_check: form.broken(rule!(raft, no_log_check), ALL_DIFFER, true),
        change_uncommitted: form.broken(rule!(raft, change_uncommitted), ALL_DIFFER, one_by_one),
        trust_lease: form.broken(
            rule!(raft, trust_lease),
            &[PropertyId::Linearizable],
            leases,
        ),
    };
    let config = Config {
        nodes,
        voters,
        learners,
        timers,
        pre_vote,
        check_quorum,
        reads,
        change,
        compact,
        sessions,
        broken,
        patience,
    };
    Ok(Raft(config).into())
}

/// The minimum election timeout. This and the following constants are percentages of the base
/// timeout.
pub(super) const ELECTION_MIN: u64 = 400;
const ELECTION_MAX: u64 = 800;
pub(super) const HEARTBEAT: u64 = 40;
/// The lease duration. Clocks run at between half and double speed, so a lease on the slowest clock
/// must expire by the time the minimum election timeout does on the fastest.
const LEASE: u64 = ELECTION_MIN / 4;

impl Config {
    /// Returns the default configuration, in which all nodes vote and no extension is enabled.
    pub fn plain(nodes: u8) -> Config {
        Config {
            nodes,
            voters: nodes,
            learners: 0,
            timers: Timers::Random,
            pre_vote: false,
            check_quorum: false,
            reads: Reads::Log,
            change: Change::Single,
            compact: 64,
            sessions: true,
            broken: Broken::default(),
            patience: Micros::from_millis(250),
        }
    }

    /// Returns a percentage of the base timeout, at least one microsecond.
    fn part(&self, percent: u64) -> Micros {
        Micros((self.patience.0 * percent / 100).max(1))
    }

    pub(super) fn after(&self, percent: u64) -> Wait {
        Wait::Exactly(self.part(percent))
    }

    pub(super) fn election_wait(&self, me: NodeId) -> Wait {
        match self.timers {
            Timers::Random => Wait::Between(self.part(ELECTION_MIN), self.part(ELECTION_MAX)),
            Timers::Spread => self.after(ELECTION_MIN + 40 * u64::from(me.0)),
            Timers::Aligned => self.after(ELECTION_MIN + 100),
        }
    }

    pub(super) fn longest_election(&self) -> Micros {
        self.part(ELECTION_MAX)
    }

    /// Returns the lease duration, measured on the leader's clock from when it sent the heartbeats.
    pub(super) fn lease(&self) -> Micros {
        self.part(if self.broken.trust_lease {
            ELECTION_MIN
        } else {
            LEASE
        })
    }

    /// Returns a time unit that evenly divides the lease and the minimum election timeout.
    pub(super) fn lease_unit(&self) -> Micros {
        self.part(LEASE)
    }

    /// Returns whether a node that has recently heard from a leader rejects vote requests
    /// (dissertation §4.2.3).
    pub(super) fn loyal_voters(&self) -> bool {
        self.check_quorum || self.reads == Reads::Lease
    }
}
