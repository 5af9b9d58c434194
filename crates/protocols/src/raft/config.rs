//! Raft's parameters and the timeouts derived from them.

use quorate_core::ids::{MAX_NODES, Micros, NodeId};
use quorate_core::key;
use quorate_protocol_api::definition::{Family, MenuPlace, ProtocolDefinition, ProtocolPreset};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::param_reader::{ParamReader, SESSIONS};
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::{PropertyId, TimerDuration, choices, param, rule};

use super::{Raft, rules};
use crate::common::LogLimits;

/// How election timeouts are chosen.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ElectionTimers {
    /// Randomized on every reset, as in the paper.
    Random,
    /// Fixed and increasing with the node id, so that elections are predictable and do not collide.
    Staggered,
    /// Fixed and equal on all nodes, so that split votes can repeat forever.
    Identical,
}

/// How reads are served. See `raft::reads`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReadMode {
    /// The read is replicated as a log entry.
    Log,
    /// The leader confirms its leadership with a round of heartbeats.
    ReadIndex,
    /// The leader answers locally while it holds a lease.
    Lease,
    /// Any node answers from its local state. This is not linearizable.
    Stale,
}

/// The membership change algorithm.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ReconfigMode {
    /// Adds or removes one voter at a time (dissertation §4.1).
    SingleServer,
    /// Joint consensus (dissertation §4.3).
    Joint,
}

/// Deliberate bugs. Each one breaks a safety rule to demonstrate why the rule is needed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Defects {
    /// The leader commits entries of earlier terms by counting replicas (Figure 8).
    pub commit_old_terms: bool,
    /// A node forgets its vote on restart.
    pub forget_vote: bool,
    /// Voters skip the check that the candidate's log is up to date (§5.4.1).
    pub no_log_check: bool,
    /// A leader may change the membership before committing an entry in its term.
    pub early_reconfig: bool,
    /// Leases make no allowance for clock drift.
    pub ignore_clock_drift: bool,
    /// A follower deletes everything after the entries of an `AppendEntries`, even without a
    /// conflict.
    pub always_truncate: bool,
    /// A follower skips the consistency check of `AppendEntries` (§5.3).
    pub no_prev_log_check: bool,
    /// On a successful reply, the leader sets the follower's match index to the current end of its
    /// own log.
    pub match_index_from_log_length: bool,
    /// A candidate counts votes that were granted in an earlier term.
    pub count_old_term_votes: bool,
}

/// The parameters of a Raft cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Config {
    pub nodes: u8,
    /// The number of initial voters, which have the lowest node ids.
    pub voters: u8,
    /// The number of initial learners, which have the highest node ids.
    pub learners: u8,
    pub timers: ElectionTimers,
    /// Whether a node checks that it could win before it starts an election (dissertation §9.6).
    pub pre_vote: bool,
    /// Whether a leader steps down when it stops hearing from a quorum (dissertation §6.2).
    pub check_quorum: bool,
    pub read_mode: ReadMode,
    pub reconfig_mode: ReconfigMode,
    /// When the log holds this many committed entries, the older half of them is compacted.
    pub compaction_threshold: u32,
    /// The leader rejects requests while this many entries are uncommitted. Only tests change it.
    pub max_uncommitted: u32,
    /// Whether a new leader appends a no-op (§8). Without it, entries of earlier terms stay
    /// uncommitted until the next request.
    pub no_op: bool,
    /// The maximum number of entries in one `AppendEntries`.
    pub batch_size: u32,
    /// Whether client sessions deduplicate retried requests (dissertation §6.3).
    pub sessions: bool,
    pub defects: Defects,
    /// The base timeout. All timers are multiples of it.
    pub timeout: Micros,
}

const MAX_BATCH_SIZE: u32 = 64;

/// The properties at risk when committed entries can be overwritten.
const LOG_SAFETY: &[PropertyId] = &[
    PropertyId::Agreement,
    PropertyId::DecisionDurability,
    PropertyId::Linearizable,
];
/// The properties at risk when, in addition, a term can have two leaders.
const LOG_AND_ELECTION_SAFETY: &[PropertyId] = &[
    PropertyId::ElectionSafety,
    PropertyId::Agreement,
    PropertyId::DecisionDurability,
    PropertyId::Linearizable,
];

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    family: Family::Consensus,
    menu_place: MenuPlace::Main,
    keywords: "RequestVote, AppendEntries, InstallSnapshot, PreVote, CheckQuorum, ReadIndex, \
        currentTerm, votedFor, commitIndex, lastApplied, nextIndex, matchIndex, \
        prevLogIndex, prevLogTerm, leaderCommit, heartbeat, leader election, \
        election timeout, log replication, joint consensus, membership change, \
        Election Safety, Log Matching, Leader Completeness, State Machine Safety \
        领导者选举 日志复制 心跳 任期 成员变更 共识",
    decision_points: &[rules::DECISION_POINTS],
    presets: &[ProtocolPreset::with_defaults(
        "raft",
        key!("raft.preset.default"),
    )],
    ..ProtocolDefinition::new("raft", key!("raft.name"), build)
};

/// Constructs Raft from the parameters of a scenario.
fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    let nodes = reader.node_count(param!(raft, nodes), 1..=MAX_NODES, 5)?;
    let learners = reader.node_count(param!(raft, learners), 0..=nodes - 1, 0)?;
    let max_voters = nodes - learners;
    let voters = reader.node_count(param!(raft, voters), 1..=max_voters, max_voters)?;
    let timers = choices!(raft, timers: random = ElectionTimers::Random, staggered = ElectionTimers::Staggered,
        aligned = ElectionTimers::Identical);
    let timers = reader.choice(param!(raft, timers), timers)?;
    let pre_vote = reader.switch(param!(raft, pre_vote), false)?;
    let check_quorum = reader.switch(param!(raft, check_quorum), false)?;
    let reads = choices!(raft, reads: log = ReadMode::Log, index = ReadMode::ReadIndex, lease = ReadMode::Lease,
        stale = ReadMode::Stale);
    let read_mode = reader.choice(param!(raft, reads), reads)?;
    let change = choices!(raft, membership_change: single = ReconfigMode::SingleServer, joint = ReconfigMode::Joint);
    let reconfig_mode = reader.choice(param!(raft, membership_change), change)?;
    let compaction_threshold = reader.number(param!(raft, snapshot_threshold), 4..=1_000, 64)?;
    let no_op = reader.switch(param!(raft, no_op), true)?;
    let batch_size = reader.number(param!(raft, batch_size), 1..=MAX_BATCH_SIZE, MAX_BATCH_SIZE)?;
    let timeout = reader.duration(param!(raft, timeout_ms), 20..=10_000, 250)?;
    let sessions = reader.switch(SESSIONS, true)?;
    let is_single_server = reconfig_mode == ReconfigMode::SingleServer;
    let uses_leases = read_mode == ReadMode::Lease;
    let defects = Defects {
        commit_old_terms: reader
            .rule_disabled(rule!(raft, commit_old_terms, Timeout = 1), LOG_SAFETY),
        forget_vote: reader.rule_disabled(
            rule!(raft, forget_vote, Timeout = 1, Kill = 1, Restart = 1),
            LOG_AND_ELECTION_SAFETY,
        ),
        no_log_check: reader.rule_disabled(
            rule!(raft, no_log_check, Timeout = 1),
            LOG_AND_ELECTION_SAFETY,
        ),
        early_reconfig: reader.conditional_rule_disabled(
            rule!(raft, early_membership_change, Timeout = 1, Admin = 1),
            LOG_AND_ELECTION_SAFETY,
            is_single_server,
        ),
        ignore_clock_drift: reader.conditional_rule_disabled(
            rule!(raft, ignore_clock_drift, Timeout = 1, Tick = 1, Skew = 1),
            &[PropertyId::Linearizable],
            uses_leases,
        ),
        always_truncate: reader
            .rule_disabled(rule!(raft, always_truncate, Timeout = 2), LOG_SAFETY),
        no_prev_log_check: reader
            .rule_disabled(rule!(raft, no_prev_log_check, Timeout = 2), LOG_SAFETY),
        match_index_from_log_length: reader
            .rule_disabled(rule!(raft, match_index_from_log_length), LOG_SAFETY),
        // One candidate campaigns twice, and its rival once.
        count_old_term_votes: reader.rule_disabled(
            rule!(raft, count_old_term_votes, Timeout = 3),
            LOG_AND_ELECTION_SAFETY,
        ),
    };
    let config = Config {
        nodes,
        voters,
        learners,
        timers,
        pre_vote,
        check_quorum,
        read_mode,
        reconfig_mode,
        compaction_threshold,
        max_uncommitted: LogLimits::default().window,
        no_op,
        batch_size,
        sessions,
        defects,
        timeout,
    };
    let mut logs = reader.initial_logs();
    logs.truncate(nodes.into());
    Ok(DynProtocol::new(Raft {
        settings: config,
        initial_logs: logs,
    }))
}

/// The minimum election timeout. This and the following constants are percentages of the base
/// timeout.
pub(super) const MIN_ELECTION_PERCENT: u64 = 400;
const MAX_ELECTION_PERCENT: u64 = 800;
/// The difference between the staggered election timeouts of consecutive nodes.
const STAGGER_PERCENT: u64 = 40;
const IDENTICAL_ELECTION_PERCENT: u64 = 500;
pub(super) const HEARTBEAT_PERCENT: u64 = 40;
/// The lease duration. Clocks run at between half and double speed, so a lease on the slowest clock
/// must expire by the time the minimum election timeout does on the fastest.
const LEASE_PERCENT: u64 = MIN_ELECTION_PERCENT / 4;

impl Config {
    /// Returns the default configuration, in which all nodes vote and no extension is enabled.
    pub fn with_nodes(nodes: u8) -> Config {
        Config {
            nodes,
            voters: nodes,
            learners: 0,
            timers: ElectionTimers::Random,
            pre_vote: false,
            check_quorum: false,
            read_mode: ReadMode::Log,
            reconfig_mode: ReconfigMode::SingleServer,
            compaction_threshold: 64,
            max_uncommitted: LogLimits::default().window,
            no_op: true,
            batch_size: MAX_BATCH_SIZE,
            sessions: true,
            defects: Defects::default(),
            timeout: Micros::from_millis(250),
        }
    }

    /// Returns a percentage of the base timeout, at least one microsecond.
    fn scaled_timeout(&self, percent: u64) -> Micros {
        Micros((self.timeout.0 * percent / 100).max(1))
    }

    pub(super) fn fixed_timeout(&self, percent: u64) -> TimerDuration {
        TimerDuration::Exactly(self.scaled_timeout(percent))
    }

    pub(super) fn election_timeout(&self, me: NodeId) -> TimerDuration {
        match self.timers {
            ElectionTimers::Random => TimerDuration::Uniform(
                self.scaled_timeout(MIN_ELECTION_PERCENT),
                self.scaled_timeout(MAX_ELECTION_PERCENT),
            ),
            ElectionTimers::Staggered => {
                self.fixed_timeout(MIN_ELECTION_PERCENT + STAGGER_PERCENT * u64::from(me.0))
            }
            ElectionTimers::Identical => self.fixed_timeout(IDENTICAL_ELECTION_PERCENT),
        }
    }

    /// Returns the shortest election timeout that any node can have.
    pub(super) fn min_election_timeout(&self) -> Micros {
        self.scaled_timeout(match self.timers {
            ElectionTimers::Random | ElectionTimers::Staggered => MIN_ELECTION_PERCENT,
            ElectionTimers::Identical => IDENTICAL_ELECTION_PERCENT,
        })
    }

    pub(super) fn max_election_timeout(&self) -> Micros {
        self.scaled_timeout(MAX_ELECTION_PERCENT)
    }

    /// Returns the lease duration, measured on the leader's clock from when it sent the heartbeats.
    pub(super) fn lease_duration(&self) -> Micros {
        self.scaled_timeout(if self.defects.ignore_clock_drift {
            MIN_ELECTION_PERCENT
        } else {
            LEASE_PERCENT
        })
    }

    /// Returns a time unit that evenly divides the lease and the minimum election timeout.
    pub(super) fn lease_unit(&self) -> Micros {
        self.scaled_timeout(LEASE_PERCENT)
    }

    /// Returns whether a node that has recently heard from a leader rejects vote requests
    /// (dissertation §4.2.3).
    pub(super) fn has_leader_stickiness(&self) -> bool {
        self.check_quorum || self.read_mode == ReadMode::Lease
    }
}
