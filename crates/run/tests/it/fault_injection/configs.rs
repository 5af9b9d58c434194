//! Protocol configurations, and the workload that each protocol is tested with.

use quorate_core::ids::Micros;
use quorate_core::op::Key;
use quorate_protocols::common::quorum::Threshold;
use quorate_protocols::paxos::multi::MultiPaxos;
use quorate_protocols::paxos::quorums::{Quorums, System};
use quorate_protocols::paxos::single::SinglePaxos;
use quorate_protocols::raft::{Change, Raft, Reads, Timers};
use quorate_protocols::register::{Choice, Register, Versions};
use quorate_protocols::vote::ballotless::BallotlessVote;
use quorate_protocols::vote::coordinator::PrimaryVote;
use quorate_protocols::{paxos, raft, vote};
use quorate_sim::rng::{Draw, For};

use super::driver::{Outcome, Trial};

const TIMEOUT: Micros = Micros::from_millis(250);
const CLUSTER_SIZES: [u8; 7] = [1, 2, 3, 4, 5, 7, 8];

pub const VOTE_MODES: [vote::Mode; 3] = [
    vote::Mode::Coordinator,
    vote::Mode::Peer,
    vote::Mode::Leaderless,
];

/// Protocols with the parameters that decide what they guarantee.
#[rustfmt::skip]
pub const VARIANTS: &[(&str, &[(&str, &str)])] = &[
    ("insync", &[]),
    ("primary", &[]),
    ("primary", &[("waits_for", "1")]),
    ("primary", &[("waits_for", "2"), ("nodes", "5"), ("check_quorum", "yes")]),
    ("primary", &[("waits_for", "1"), ("nodes", "2"), ("voters", "watchers"), ("check_quorum", "yes")]),
    ("primary", &[("waits_for", "1"), ("gives_up_ms", "900"), ("min", "1"), ("voters", "nobody")]),
    ("zab", &[]),
    ("zab", &[("reads", "log")]),
    ("zab", &[("nodes", "5"), ("observers", "2")]),
    ("pbft", &[]),
    ("pbft", &[("kept", "1")]),
    ("pbft", &[("kept", "16")]),
    ("broadcast", &[]),
    ("chain", &[]),
    ("chain", &[("finality", "yes"), ("nodes", "4")]),
    ("chain", &[("finality", "yes"), ("nodes", "7")]),
    ("chain", &[("finality", "yes"), ("nodes", "7"), ("leak", "yes")]),
    ("lock", &[]),
    ("queue", &[]),
];

pub fn vote_config(mode: vote::Mode, nodes: u8) -> vote::Config {
    vote::Config {
        mode,
        nodes,
        threshold: Threshold::Majority,
        broken: vote::Broken::default(),
        patience: TIMEOUT,
    }
}

/// Cycles through all modes and cluster sizes.
pub fn any_vote(seed: u64) -> vote::Config {
    let mode = VOTE_MODES[(seed % 3) as usize];
    vote_config(mode, CLUSTER_SIZES[(seed / 3 % 7) as usize])
}

pub fn run_vote(config: vote::Config, seed: u64, faults: usize) -> Outcome {
    if config.mode == vote::Mode::Coordinator {
        Trial::new(PrimaryVote(config), config, seed).run(faults)
    } else {
        Trial::new(BallotlessVote(config), config, seed).run(faults)
    }
}

pub fn paxos_config(nodes: u8, system: System) -> paxos::Config {
    paxos::Config {
        quorums: Quorums {
            nodes,
            system,
            apart: false,
        },
        back_off: true,
        broken: paxos::Broken::default(),
        patience: TIMEOUT,
    }
}

/// Cycles through all cluster sizes and quorum systems.
pub fn any_paxos(seed: u64) -> paxos::Config {
    let nodes = CLUSTER_SIZES[(seed / 5 % 7) as usize];
    let q1 = 1 + (seed / 35 % u64::from(nodes)) as u8;
    let q2 = nodes - q1 + 1;
    let weight = 2 + (seed / 35 % 3) as u8;
    let system = match seed % 5 {
        0 | 1 => System::Majority,
        2 => System::Sizes { q1, q2 },
        3 => System::Grid,
        _ => System::Weighted { weight },
    };
    paxos_config(nodes, system)
}

/// Uses every key, because each one is decided only once.
pub fn single_paxos_trial(config: paxos::Config, seed: u64) -> Trial<SinglePaxos> {
    Trial::new(SinglePaxos(config), config, seed)
        .keys(Key::COUNT)
        .appends(seed % 3 == 2)
}

pub fn multi_paxos_trial(config: paxos::Config, seed: u64) -> Trial<MultiPaxos> {
    Trial::new(MultiPaxos(config), config, seed).appends(seed % 3 == 2)
}

/// Draws a cluster size and all options.
pub fn any_raft(seed: u64) -> raft::Config {
    let mut draw = Draw::new(seed, For::Command, 4, 0);
    let nodes = [1, 2, 3, 4, 5, 5, 7, 8][draw.between(0, 7) as usize];
    let learners = draw.between(0, u64::from(nodes) - 1).saturating_sub(2) as u8;
    let voters = draw.between(1, u64::from(nodes - learners)) as u8;
    raft::Config {
        voters: if draw.permille(700) {
            nodes - learners
        } else {
            voters
        },
        learners,
        timers: [Timers::Random, Timers::Spread][draw.between(0, 1) as usize],
        pre_vote: draw.permille(500),
        check_quorum: draw.permille(500),
        reads: [Reads::Log, Reads::Index, Reads::Lease, Reads::Stale][draw.between(0, 3) as usize],
        change: [Change::Single, Change::Joint][draw.between(0, 1) as usize],
        compact: [4, 8, 64][draw.between(0, 2) as usize],
        ..raft::Config::plain(nodes)
    }
}

pub fn raft_trial(config: raft::Config, seed: u64) -> Trial<Raft> {
    Trial::new(Raft(config), config, seed).appends(seed % 3 == 2)
}

/// Draws an atomic register: R + W > N, with a query phase and write-back. All else varies.
pub fn any_atomic_register(seed: u64) -> Register {
    let mut draw = Draw::new(seed, For::Command, 4, 0);
    let mut below = |bound: u8| draw.between(0, u64::from(bound) - 1) as u8;
    let nodes = [1, 2, 3, 4, 5, 7][(seed % 6) as usize];
    let replicas = nodes - below(2).min(nodes - 1);
    let write = 1 + below(replicas);
    let choices = [
        Choice::All,
        Choice::Random,
        Choice::LeastLoaded,
        Choice::Nearest,
    ];
    Register {
        replicas,
        read: replicas - write + 1 + below(write),
        write,
        versions: [Versions::Counter, Versions::Clock][usize::from(below(2))],
        read_repair: below(2) == 1,
        anti_entropy: below(2) == 1,
        choice: choices[usize::from(below(4))],
        spare: below(2),
        speculate: below(2) == 1,
        patience: Micros::from_millis([100, 250][usize::from(below(2))]),
        ..Register::atomic(nodes)
    }
}

pub fn run_register(register: Register, seed: u64, faults: usize) -> Outcome {
    Trial::new(register, register, seed).run(faults)
}
