//! Protocol configurations, and the workload that each protocol is tested with.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Key};
use quorate_protocol_api::quorum::{Quorum, QuorumSets, Threshold, majority};
use quorate_protocols::common::LogLimits;
use quorate_protocols::paxos::multi::MultiPaxos;
use quorate_protocols::paxos::quorums::{QuorumSystem, Quorums};
use quorate_protocols::paxos::single::SinglePaxos;
use quorate_protocols::raft::{self, ElectionTimers, Raft, ReadMode, ReconfigMode};
use quorate_protocols::register::{Placement, QuorumScope, Register, ReplicaSelection, Versioning};
use quorate_protocols::vote::coordinator::CoordinatorVote;
use quorate_protocols::vote::leaderless::LeaderlessVote;
use quorate_protocols::{paxos, vote};
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};

use super::driver::{FaultRun, FaultRunOutcome, FaultSequence};

const TIMEOUT: Micros = Micros::from_millis(250);
const CLUSTER_SIZES: [u8; 7] = [1, 2, 3, 4, 5, 7, 8];

pub const VOTE_MODES: [vote::Mode; 3] = [
    vote::Mode::Coordinator,
    vote::Mode::AllToAll,
    vote::Mode::Leaderless,
];

/// The protocol variants to test, each as a protocol id and the parameters that affect its
/// guarantees.
#[rustfmt::skip]
pub const VARIANTS: &[(&str, &[(&str, &str)])] = &[
    ("vote", &[("mode", "leaderless"), ("give_up_ms", "1000")]),
    ("vote", &[("mode", "coordinator"), ("nodes", "4"), ("threshold", "number"), ("votes", "2")]),
    ("kafka_isr", &[]),
    ("primary_backup", &[]),
    ("primary_backup", &[("required_acks", "1")]),
    ("primary_backup", &[("required_acks", "2"), ("nodes", "5"), ("check_quorum", "yes")]),
    ("primary_backup", &[("required_acks", "1"), ("nodes", "2"), ("voters", "sentinels"), ("check_quorum", "yes")]),
    ("primary_backup", &[("required_acks", "1"), ("ack_timeout_ms", "900"), ("min_replicas", "1"), ("voters", "none")]),
    ("zab", &[]),
    ("zab", &[("reads", "log")]),
    ("zab", &[("nodes", "5"), ("observers", "2")]),
    ("pbft", &[]),
    ("pbft", &[("retained_slots", "1")]),
    ("pbft", &[("retained_slots", "16")]),
    ("broadcast", &[]),
    ("blockchain", &[]),
    ("blockchain", &[("finality", "yes"), ("nodes", "4")]),
    ("blockchain", &[("finality", "yes"), ("nodes", "7")]),
    ("blockchain", &[("finality", "yes"), ("nodes", "7"), ("inactivity_leak", "yes")]),
    ("lock", &[]),
    ("queue", &[]),
];

pub fn vote_config(mode: vote::Mode, nodes: u8) -> vote::Config {
    vote::Config {
        mode,
        nodes,
        threshold: Threshold::Majority,
        defects: vote::Defects::default(),
        timeout: TIMEOUT,
        give_up_timeout: None,
        limits: LogLimits::default(),
    }
}

/// Returns a configuration of the vote protocol. Consecutive seeds cycle through all modes and
/// cluster sizes.
pub fn any_vote(seed: u64) -> vote::Config {
    let mode = VOTE_MODES[(seed % 3) as usize];
    vote_config(mode, CLUSTER_SIZES[(seed / 3 % 7) as usize])
}

pub fn run_vote(config: vote::Config, seed: u64, faults: usize) -> FaultRunOutcome {
    if config.mode == vote::Mode::Coordinator {
        FaultRun::new(CoordinatorVote { settings: config }, config, seed).run_with_faults(faults)
    } else {
        FaultRun::new(LeaderlessVote { settings: config }, config, seed).run_with_faults(faults)
    }
}

pub fn paxos_config(nodes: u8, system: QuorumSystem) -> paxos::Config {
    paxos::Config {
        quorums: Quorums {
            nodes,
            system,
            allow_disjoint: false,
        },
        back_off: true,
        limits: LogLimits::default(),
        defects: paxos::Defects::default(),
        timeout: TIMEOUT,
    }
}

/// Returns a Paxos configuration. Consecutive seeds cycle through all cluster sizes and quorum
/// systems.
pub fn any_paxos(seed: u64) -> paxos::Config {
    let nodes = CLUSTER_SIZES[(seed / 5 % 7) as usize];
    let q1 = 1 + (seed / 35 % u64::from(nodes)) as u8;
    let q2 = nodes - q1 + 1;
    let weight = 2 + (seed / 35 % 3) as u8;
    let system = match seed % 5 {
        0 | 1 => QuorumSystem::Majority,
        2 => QuorumSystem::Sizes { q1, q2 },
        3 => QuorumSystem::Grid,
        _ => QuorumSystem::Weighted { weight },
    };
    paxos_config(nodes, system)
}

/// Creates a run of single-decree Paxos. Clients use every key, because each key is decided only
/// once.
pub fn single_paxos_run(config: paxos::Config, seed: u64) -> FaultRun<SinglePaxos> {
    FaultRun::new(SinglePaxos::new(config), config, seed)
        .keys(Key::COUNT)
        .appends(seed % 3 == 2)
}

pub fn multi_paxos_run(config: paxos::Config, seed: u64) -> FaultRun<MultiPaxos> {
    FaultRun::new(MultiPaxos { settings: config }, config, seed).appends(seed % 3 == 2)
}

/// Returns a Raft configuration with a random cluster size and random options.
pub fn any_raft(seed: u64) -> raft::Config {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, 4, 0);
    let nodes = [1, 2, 3, 4, 5, 5, 7, 8][rng.between(0, 7) as usize];
    let learners = rng.between(0, u64::from(nodes) - 1).saturating_sub(2) as u8;
    let voters = rng.between(1, u64::from(nodes - learners)) as u8;
    raft::Config {
        voters: if rng.bernoulli_permille(700) {
            nodes - learners
        } else {
            voters
        },
        learners,
        timers: [ElectionTimers::Random, ElectionTimers::Staggered][rng.between(0, 1) as usize],
        pre_vote: rng.bernoulli_permille(500),
        check_quorum: rng.bernoulli_permille(500),
        read_mode: [
            ReadMode::Log,
            ReadMode::ReadIndex,
            ReadMode::Lease,
            ReadMode::Stale,
        ][rng.between(0, 3) as usize],
        reconfig_mode: [ReconfigMode::SingleServer, ReconfigMode::Joint]
            [rng.between(0, 1) as usize],
        compaction_threshold: [4, 8, 64][rng.between(0, 2) as usize],
        ..raft::Config::with_nodes(nodes)
    }
}

pub fn raft_run(config: raft::Config, seed: u64) -> FaultRun<Raft> {
    FaultRun::new(Raft::new(config), config, seed).appends(seed % 3 == 2)
}

/// Returns a random configuration of an atomic register: R + W > N, with a query phase and
/// write-back. All other options are random.
pub fn any_atomic_register(seed: u64) -> Register {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, 4, 0);
    let mut random_below = |bound: u8| rng.between(0, u64::from(bound) - 1) as u8;
    let nodes = [1, 2, 3, 4, 5, 7][(seed % 6) as usize];
    let replicas = nodes - random_below(2).min(nodes - 1);
    let write_quorum = 1 + random_below(replicas);
    let choices = [
        ReplicaSelection::All,
        ReplicaSelection::Random,
        ReplicaSelection::LeastLoaded,
        ReplicaSelection::Nearest,
    ];
    Register {
        replicas,
        read_quorum: Quorum::of_size(replicas - write_quorum + 1 + random_below(write_quorum)),
        write_quorum: Quorum::of_size(write_quorum),
        versioning: [Versioning::Counter, Versioning::Clock][usize::from(random_below(2))],
        read_repair: random_below(2) == 1,
        anti_entropy: random_below(2) == 1,
        selection: choices[usize::from(random_below(4))],
        extra_replicas: random_below(2),
        speculate: random_below(2) == 1,
        timeout: Micros::from_millis([100, 250][usize::from(random_below(2))]),
        ..Register::atomic(nodes)
    }
}

/// Returns an atomic register with random explicit quorums, whose reads meet its writes. Its writes
/// need not meet each other.
pub fn any_register_with_sets(seed: u64) -> Register {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, 6, 0);
    let nodes = 3 + (seed % 4) as u8;
    loop {
        let [read, write] = [(); 2].map(|()| {
            let expression = any_expression(&mut rng, nodes, 2);
            expression
                .parse::<QuorumSets>()
                .expect("the expression is valid")
        });
        let meets_writes = |read: &NodeSet| {
            let mut writes = write.minimal().iter();
            writes.all(|write| !write.intersection(*read).is_empty())
        };
        if read.minimal().iter().all(meets_writes) {
            return Register {
                read_quorum: read.into(),
                write_quorum: write.into(),
                read_repair: rng.bernoulli_permille(500),
                anti_entropy: rng.bernoulli_permille(500),
                ..Register::atomic(nodes)
            };
        }
    }
}

fn any_expression(rng: &mut KeyedRng, nodes: u8, depth: u8) -> String {
    if depth == 0 {
        return rng.between(1, nodes.into()).to_string();
    }
    let count = rng.between(2, 3);
    let parts: Vec<String> = (0..count)
        .map(|_| any_expression(rng, nodes, depth - 1))
        .collect();
    format!("{} of ({})", rng.between(1, count), parts.join(", "))
}

/// Returns a random atomic register with a spare. In every other one, work takes time.
pub fn any_joining_register(seed: u64) -> Register {
    let atomic = any_atomic_register(seed);
    Register {
        nodes: atomic.replicas + 1 + (seed / 6 % 2) as u8,
        placement: Placement::Ring,
        has_spare: true,
        service_time: Micros::from_millis(seed / 12 % 2 * 8),
        ..atomic
    }
}

/// Runs a register whose spare is told to join at a random moment, with requests for every key.
pub fn run_join(register: Register, seed: u64) -> FaultRunOutcome {
    let join: FaultSequence<Register> = |harness, _| {
        let node = NodeId(harness.world.protocol.nodes - 1);
        let command = AdminCommand::AddVoter(node);
        harness.act(Action::Admin { node, command });
    };
    let run = FaultRun::new(register.clone(), register, seed).keys(Key::COUNT);
    run.fault_sequence(join).run_with_faults(300)
}

/// Returns an atomic register whose writes wait for a majority of each of two data centers.
pub fn any_register_in_two_datacenters(seed: u64) -> Register {
    let per_datacenter = 1 + (seed % 3) as u8;
    Register {
        read_quorum: Quorum::of_size(majority(per_datacenter)),
        write_quorum: Quorum::of_size(majority(per_datacenter)),
        wan_delay: Some(Micros::from_millis(20)),
        scope: QuorumScope::Each,
        read_repair: seed.is_multiple_of(2),
        ..Register::atomic(2 * per_datacenter)
    }
}

pub fn run_register(register: Register, seed: u64, faults: usize) -> FaultRunOutcome {
    FaultRun::new(register.clone(), register, seed).run_with_faults(faults)
}
