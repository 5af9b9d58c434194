//! The drills of each topic: for each rule, a script that tends to make it fail.
//!
//! A script need not succeed every time. Its outcome depends on random message delays, and the
//! generator plays it until it does.

use quorate_protocol_api::rules::{DecisionPoint, Rule};
use quorate_protocols::paxos::rules as paxos;
use quorate_protocols::raft::rules as raft;
use quorate_protocols::register::rules as register;
use quorate_protocols::vote::rules as vote;
use quorate_run::registry;

use super::script::Role::{A, B, C};
use super::script::Script;
use super::script::Step::{
    self, Campaign, Cut, Isolate, OneOf, Read, Repair, Slow, WaitForCommit, WaitMs, Write,
};

/// A way to arrive at a decision in which a rule fails.
pub(super) struct Drill {
    pub rule: Rule,
    /// The protocol's `mode` parameter, if it is not the default.
    pub mode: Option<&'static str>,
    /// A fault-free beginning that varies the terms and values. No question is taken from it.
    pub setup: Script,
    pub script: Script,
    /// Whether the generator must find harm in ignoring the rule.
    pub is_harmful: bool,
}

impl Drill {
    /// Returns the decision point that the drill's rule belongs to.
    pub fn point(&self) -> DecisionPoint {
        registry::decision_point_of(self.rule.name)
            .expect("drills use the rules of built-in protocols")
    }
}

const fn drill(rule: Rule, setup: Script, script: Script) -> Drill {
    Drill {
        rule,
        mode: None,
        setup,
        script,
        is_harmful: true,
    }
}

/// Long enough for an election or a request to complete.
const SETTLE: Step = WaitMs(400);
/// Long enough for a message to cross a slow link, or for a proposer to retry.
const LONG_WAIT: Step = WaitMs(800);

/// Makes `A` the leader, possibly after an earlier leader and some writes.
const ELECT_A: Script = &[
    OneOf(&[
        &[],
        &[Campaign(B), SETTLE],
        &[Campaign(C), SETTLE, Write(C), SETTLE],
    ]),
    Campaign(A),
    SETTLE,
    OneOf(&[&[], &[Write(A), SETTLE]]),
];

/// Two candidates compete in one term.
const RIVAL_CANDIDATES: Script = &[Campaign(B), Campaign(C), SETTLE];

/// `C`'s request for a vote reaches `B` after a later election.
#[rustfmt::skip]
const LATE_VOTE_REQUEST: Script = &[
    Slow(B, C), Campaign(C), WaitMs(120), Campaign(A), LONG_WAIT,
];

/// `A` is replaced while it is partitioned, and then sends a write to `C`.
#[rustfmt::skip]
const DEPOSED_LEADER: Script = &[
    Isolate(A), Campaign(B), SETTLE, Write(B), SETTLE,
    Write(A), Isolate(B), SETTLE,
];

const ONE_WRITE: Script = &[Write(A), SETTLE];

#[rustfmt::skip]
pub(super) const RAFT: &[Drill] = &[
    drill(raft::NOT_VOTED_YET, ELECT_A, RIVAL_CANDIDATES),
    drill(raft::VOTE_GRANTED, ELECT_A, RIVAL_CANDIDATES),
    drill(raft::VOTE_QUORUM, ELECT_A, RIVAL_CANDIDATES),
    Drill { is_harmful: false, ..drill(raft::CANDIDATE_TERM_CURRENT, ELECT_A, LATE_VOTE_REQUEST) },
    // The candidate has missed a committed write.
    drill(raft::LOG_UP_TO_DATE, ELECT_A, &[
        Isolate(C), Write(A), SETTLE,
        Isolate(A), OneOf(&[&[Campaign(C)], &[Campaign(C)], &[Campaign(B)]]), SETTLE,
    ]),
    // The candidate's log may be longer, but it ends in an older term.
    drill(raft::LOG_UP_TO_DATE, ELECT_A, &[
        Isolate(A), Write(A), Write(A), OneOf(&[&[], &[Write(A)]]),
        Campaign(B), WaitMs(250), Write(B), SETTLE,
        Isolate(B), WaitMs(300), OneOf(&[&[Campaign(A)], &[Campaign(A)], &[Campaign(C)]]), SETTLE,
    ]),
    // `C`'s vote reaches `B` after both have moved on to the next term.
    drill(raft::VOTE_TERM_CURRENT, ELECT_A, &[
        Cut(A, B), Campaign(B), Slow(B, C), WaitMs(250), Campaign(A), Campaign(B), LONG_WAIT,
    ]),
    drill(raft::LEADER_TERM_CURRENT, ELECT_A, DEPOSED_LEADER),
    // `A` returns with an uncommitted entry that conflicts with the new leader's log.
    drill(raft::PREV_LOG_MATCHES, ELECT_A, &[
        Isolate(A), Write(A), Campaign(B), SETTLE, OneOf(&[&[], &[Write(B), SETTLE]]),
        Campaign(C), WaitMs(200), Repair, SETTLE,
    ]),
    // An old AppendEntries reaches `B` after a newer one.
    drill(raft::ENTRY_CONFLICTS, ELECT_A, &[
        Isolate(C), Slow(A, B), Write(A), WaitMs(110), Isolate(C), Write(A), LONG_WAIT,
    ]),
    // The leader's log grows while an acknowledgment is on its way.
    drill(raft::ACK_COVERS_LOG, ELECT_A, &[Write(A), WaitMs(80), Write(A), SETTLE]),
    drill(raft::STORED_ON_QUORUM, ELECT_A, ONE_WRITE),
];

/// `C` misses a write that `A` commits, and `A` is partitioned before it can tell `B`.
const UNANNOUNCED_COMMIT: Step = OneOf(&[&[Isolate(C), Write(A), WaitForCommit, Isolate(A)]]);

#[rustfmt::skip]
pub(super) const VOTE: &[Drill] = &[
    drill(vote::COMMIT_QUORUM, ELECT_A, ONE_WRITE),
    drill(vote::NOT_VOTED_YET, ELECT_A, RIVAL_CANDIDATES),
    Drill { is_harmful: false, ..drill(vote::CANDIDATE_TERM_CURRENT, ELECT_A, LATE_VOTE_REQUEST) },
    drill(vote::PROPOSAL_TERM_CURRENT, ELECT_A, DEPOSED_LEADER),
    drill(vote::NO_VALUE_REPORTED, ELECT_A, &[UNANNOUNCED_COMMIT, Campaign(C), SETTLE]),
    // Without a coordinator, two nodes propose values for the same slot.
    Drill {
        mode: Some("leaderless"),
        ..drill(vote::SLOT_UNUSED, EARLIER_WRITES, &[Write(A), Write(C), SETTLE])
    },
];

/// Reads use up proposal numbers without choosing a value.
const EARLIER_READS: Script = &[
    OneOf(&[&[], &[Read(B), SETTLE]]),
    OneOf(&[&[], &[Read(A), SETTLE], &[Read(C), SETTLE]]),
];

/// Two proposers compete for `B` without hearing from each other.
const RIVAL_PROPOSERS: Script = &[Cut(A, C), Write(A), WaitMs(50), Write(C), SETTLE];

#[rustfmt::skip]
pub(super) const PAXOS: &[Drill] = &[
    Drill { is_harmful: false, ..drill(paxos::PREPARE_NOT_OUTDATED, EARLIER_READS, RIVAL_PROPOSERS) },
    drill(paxos::ACCEPT_NOT_OUTDATED, EARLIER_READS, RIVAL_PROPOSERS),
    drill(paxos::PROMISE_QUORUM, EARLIER_READS, &[UNANNOUNCED_COMMIT, Write(C), SETTLE]),
    drill(paxos::NO_VALUE_REPORTED, EARLIER_READS, &[UNANNOUNCED_COMMIT, Write(C), SETTLE]),
    drill(paxos::ACCEPT_QUORUM, EARLIER_READS, ONE_WRITE),
    // Only `A` accepts its own value. `B` accepts a later one, and then hears of `A`'s.
    drill(paxos::REPORTED_BALLOT_HIGHEST, EARLIER_READS, &[
        Write(A), WaitMs(150), Isolate(A), Write(C), WaitForCommit, Isolate(C), Write(B), LONG_WAIT,
    ]),
];

const EARLIER_WRITES: Script = &[
    OneOf(&[&[], &[Write(B), SETTLE]]),
    OneOf(&[&[], &[Write(A), SETTLE], &[Write(C), SETTLE]]),
];

/// `C` misses a write, and then takes part in a read.
#[rustfmt::skip]
const READ_WITH_STALE_REPLICA: Script = &[
    Isolate(C), Write(A), WaitForCommit, WaitMs(120),
    Isolate(A), OneOf(&[&[Read(C)], &[Read(B)]]), SETTLE,
];

#[rustfmt::skip]
pub(super) const REGISTER: &[Drill] = &[
    drill(register::READ_QUORUM, EARLIER_WRITES, READ_WITH_STALE_REPLICA),
    drill(register::OWN_VALUE_NEWEST, EARLIER_WRITES, READ_WITH_STALE_REPLICA),
    drill(register::WRITE_QUORUM, EARLIER_WRITES, &[
        Write(A), SETTLE, OneOf(&[&[], &[Read(B), SETTLE]]),
    ]),
    // `A`'s write reaches `B` after a newer one.
    drill(register::VERSION_NEWER, EARLIER_WRITES, &[
        Slow(A, B), Write(A), WaitForCommit, WaitMs(100), Cut(A, C), Write(C), LONG_WAIT,
    ]),
    // A read sees a write that so far has reached only `A`.
    drill(register::VALUE_ON_WRITE_QUORUM, EARLIER_WRITES, &[
        Write(A), WaitMs(150), Isolate(A), Isolate(C), OneOf(&[&[Read(A)], &[Read(B)]]), SETTLE,
    ]),
    // `B`'s reply to one read reaches `C` during the next, after a write.
    drill(register::REPLY_FOR_REQUEST, EARLIER_WRITES, &[
        Read(C), WaitMs(60), Slow(B, C), WaitMs(100),
        Cut(A, C), Write(A), WaitForCommit, WaitMs(100), Read(C), SETTLE,
    ]),
];
