//! With what parameters a cluster runs, and the times that follow from them.

use quorate_core::ids::{Micros, NODES_MAX, NodeId};

use super::Raft;
use crate::any::AnyProtocol;
use crate::param_reader::{Form, SESSIONS};
use crate::params::BadParam;
use crate::{PropertyId, Wait, param, rule, words};

/// How long a node waits for a leader.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Timers {
    /// Anew by chance each time, as in the paper.
    Random,
    /// Each node a little longer than the one before: predictable, and they never collide.
    Spread,
    /// All the same: they collide for ever.
    Aligned,
}

/// What a read goes through.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Reads {
    Log,
    Index,
    Lease,
    Stale,
}

/// How the members change.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Change {
    Single,
    Joint,
}

/// Rules of Raft that can be switched off.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// What a majority has is committed, whatever its term (figure 8).
    pub count_old_terms: bool,
    /// Whom a node voted for is not on its disk.
    pub forget_vote: bool,
    /// A vote does not depend on the logs.
    pub no_log_check: bool,
    /// Members may change before the leader has committed anything in its term.
    pub change_uncommitted: bool,
    /// A lease trusts all clocks to run equally fast.
    pub trust_lease: bool,
}

/// With what parameters a cluster runs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Config {
    pub nodes: u8,
    /// The first so many nodes vote at the beginning.
    pub voters: u8,
    /// The last so many nodes learn at the beginning, and do not vote.
    pub learners: u8,
    pub timers: Timers,
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub reads: Reads,
    pub change: Change,
    /// So many committed entries are kept before half of them are folded together.
    pub compact: u32,
    /// What a client asks for again takes effect once (6.3 of the dissertation).
    pub sessions: bool,
    pub broken: Broken,
    /// What all other times are made from.
    pub patience: Micros,
}

const LOGS_DIFFER: &[PropertyId] = &[
    PropertyId::Agreement,
    PropertyId::Survival,
    PropertyId::Linearizable,
];
/// Where members change, who leads can differ, too.
const ALL_DIFFER: &[PropertyId] = &[
    PropertyId::OneLeader,
    PropertyId::Agreement,
    PropertyId::Survival,
    PropertyId::Linearizable,
];

/// Builds a cluster from a scenario's settings.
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

/// The shortest election time-out, in hundredths of the patience. A leader that was heard more
/// recently is believed to be there.
pub(super) const ELECTION_MIN: u64 = 400;
const ELECTION_MAX: u64 = 800;
pub(super) const HEARTBEAT: u64 = 40;
/// Clocks may run from half to double speed. A leader's lease, shown by a clock of half the speed,
/// must end before the shortest election time-out does, measured by one of double the speed.
const LEASE: u64 = ELECTION_MIN / 4;

impl Config {
    /// A cluster in which all nodes vote and nothing special is switched on.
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

    /// How long after asking a majority a leader may answer reads alone, by its own clock.
    pub(super) fn lease(&self) -> Micros {
        self.part(if self.broken.trust_lease {
            ELECTION_MIN
        } else {
            LEASE
        })
    }

    /// A span of time in which leases and the waits for a leader are whole numbers.
    pub(super) fn lease_unit(&self) -> Micros {
        self.part(LEASE)
    }

    /// Whether a node refuses its vote while it believes that a leader is there.
    pub(super) fn loyal_voters(&self) -> bool {
        self.check_quorum || self.reads == Reads::Lease
    }
}
