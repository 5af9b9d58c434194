//! Every protocol keeps its promises to clients through long outages.
//!
//! This file mirrors the table of promises in `docs/protocols.md`. A protocol promises everything
//! unless it is listed here, and each exemption needs a reason in that table.

use quorate_core::ids::{Micros, NodeSet};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::fields::ListFields;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::writes::LocateWrites;
use quorate_protocol_api::{PropertyId, Protocol};
use quorate_protocols::common::LogLimits;
use quorate_protocols::kafka_isr;
use quorate_protocols::nakamoto::{Attack, Nakamoto};
use quorate_protocols::paxos::multi::MultiPaxos;
use quorate_protocols::paxos::single::SinglePaxos;
use quorate_protocols::raft::Raft;
use quorate_protocols::vote::Mode;
use quorate_protocols::vote::coordinator::CoordinatorVote;
use quorate_protocols::vote::leaderless::LeaderlessVote;
use quorate_run::build_protocol;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::world::World;
use quorate_test_support::any_scenario::random_scenario_with;
use quorate_test_support::{all_protocols, millis, par_map, tier};

use super::final_value::FinalValue;
use super::outages::OutageRun;

pub struct Promises {
    pub final_value: FinalValue,
    pub liveness: QuorumLiveness,
    /// The time within which a bare quorum acknowledges a write.
    pub max_wait: Micros,
    /// Whether writes can be in doubt, which a full repair must end for good.
    pub ends_doubt: bool,
}

/// When a bare quorum acknowledges writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QuorumLiveness {
    /// Whatever faults the other nodes and links have.
    Always,
    /// If it is cut off from the other nodes in both directions.
    IfUndisturbed,
    NotPromised,
}

impl Promises {
    pub fn of(protocol: &DynProtocol) -> Promises {
        let leaderless = protocol.downcast_ref::<LeaderlessVote>();
        Promises {
            final_value: final_value(protocol),
            liveness: liveness(protocol),
            max_wait: match protocol.info().id {
                _ if leaderless.is_some_and(|vote| vote.settings.give_up_timeout.is_some()) => {
                    millis(10_000)
                }
                "pbft" | "blockchain" => protocol.info().response_deadline,
                // These work off their backlog one write at a time.
                "lock" | "queue" => millis(300_000),
                _ => millis(25_000),
            },
            ends_doubt: leaderless.is_some_and(|vote| vote.settings.mode == Mode::Leaderless),
        }
    }
}

pub fn claims(protocol: &DynProtocol, property: PropertyId) -> bool {
    protocol.properties().contains(&property.guaranteed())
}

/// Of a register's unsafe settings, only a missing write-back leaves the order of writes intact.
fn can_misorder_writes(register: &DynProtocol) -> bool {
    let mut settings = register.info().unsafe_settings.into_iter();
    settings.any(|setting| setting.params != ["write_back"])
}

fn final_value(protocol: &DynProtocol) -> FinalValue {
    let converges = claims(protocol, PropertyId::ReplicasConverge);
    match protocol.info().id {
        "register" if can_misorder_writes(protocol) => FinalValue::NotPromised,
        "register" if !converges => FinalValue::OnSomeReplica,
        "primary_backup" | "blockchain" if !claims(protocol, PropertyId::DecisionDurability) => {
            FinalValue::NotPromised
        }
        "raft" if !converges => FinalValue::NotPromised,
        "broadcast" => FinalValue::NotPromised,
        "paxos" if protocol.is::<SinglePaxos>() => FinalValue::OnSomeReplica,
        "pbft" | "queue" => FinalValue::OnSomeReplica,
        _ => FinalValue::OnEveryReplica,
    }
}

fn liveness(protocol: &DynProtocol) -> QuorumLiveness {
    let is_unstable = |chain: &Nakamoto| chain.attack != Attack::None || chain.inactivity_leak;
    let can_be_disrupted = |raft: &Raft| !(raft.settings.pre_vote && raft.settings.check_quorum);
    match protocol.info().id {
        "paxos" | "raft" if !claims(protocol, PropertyId::RequestsAnswered) => {
            QuorumLiveness::NotPromised
        }
        "blockchain" if protocol.downcast_ref().is_some_and(is_unstable) => {
            QuorumLiveness::NotPromised
        }
        "raft" if protocol.downcast_ref().is_some_and(can_be_disrupted) => {
            QuorumLiveness::IfUndisturbed
        }
        "vote" if protocol.is::<CoordinatorVote>() => QuorumLiveness::IfUndisturbed,
        "paxos" if protocol.is::<MultiPaxos>() => QuorumLiveness::IfUndisturbed,
        "kafka_isr" | "primary_backup" | "zab" | "blockchain" => QuorumLiveness::IfUndisturbed,
        _ => QuorumLiveness::Always,
    }
}

/// Returns whether `group` is a quorum. In Kafka, it must include a member of the ISR.
pub fn can_serve(world: &World<DynProtocol>, group: NodeSet) -> bool {
    let last = world.nodes.last().expect("a cluster has a node");
    let controller = last.durable.downcast_ref::<kafka_isr::Durable>();
    let eligible_leaders = controller.map_or(group, |it| it.leader_and_isr.isr);
    world.protocol.can_serve(group) && !group.intersection(eligible_leaders).is_empty()
}

/// Shrinks the window and the retention of the log to a few entries.
fn shrink_limits(protocol: &mut DynProtocol, seed: u64) {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, 8, 0);
    let limits = LogLimits {
        retained: rng.between(2, 8) as u32,
        window: rng.between(2, 8) as u32,
    };
    modify(protocol, |vote: &mut CoordinatorVote| {
        vote.settings.limits = limits;
    });
    modify(protocol, |vote: &mut LeaderlessVote| {
        vote.settings.limits = limits;
    });
    modify(protocol, |paxos: &mut MultiPaxos| {
        paxos.settings.limits = limits;
    });
    modify(protocol, |raft: &mut Raft| {
        raft.settings.compaction_threshold = 2 * limits.retained;
        raft.settings.max_uncommitted = limits.window;
    });
}

/// Applies `change` if the protocol is a `P`.
fn modify<P: Inspect + ListFields + LocateWrites>(
    protocol: &mut DynProtocol,
    change: impl FnOnce(&mut P),
) {
    if let Some(mut original) = protocol.downcast_ref().cloned() {
        change(&mut original);
        *protocol = DynProtocol::new(original);
    }
}

/// The parameters that keep their defaults. The promises assume intersecting vote quorums,
/// deduplicated requests, and timeouts that suit the network.
const DEFAULT_PARAMS: &[&str] = &[
    "threshold",
    "sessions",
    "timeout_ms",
    "give_up_ms",
    "lease_ms",
    "block_interval_ms",
];

/// Checks random configurations that have the `fixed` parameters. Every other one has small limits.
fn check(id: &str, fixed: &[(&str, &str)]) {
    let results = par_map(tier::seed_range(16, 300), |seed| {
        let mut scenario = random_scenario_with(id, fixed, seed, DEFAULT_PARAMS);
        if id == "raft" {
            scenario.params.remove("voters"); // Every node is a member.
        }
        let mut protocol = build_protocol(&scenario).expect("the scenario is valid");
        if seed % 2 == 1 {
            shrink_limits(&mut protocol, seed);
        }
        let result = OutageRun::new(protocol, seed).run();
        result.map_err(|error| format!("{id}, seed {seed}: {error}, with {:?}", scenario.params))
    });
    let runs = results.len();
    let writes: usize = results.iter().flatten().sum();
    let failures: Vec<String> = results.into_iter().filter_map(Result::err).collect();
    assert!(
        failures.is_empty(),
        "{} of {runs} runs failed:\n{}",
        failures.len(),
        failures.join("\n")
    );
    assert!(writes >= runs, "{id}: only {writes} writes succeeded");
}

/// Defines one test for each family of configurations, and one that no protocol is left out.
macro_rules! families {
    ($($name:ident: $id:literal, $fixed:expr;)*) => {
        $(#[test]
        fn $name() {
            check($id, &$fixed);
        })*

        #[test]
        fn every_built_in_protocol_is_checked() {
            for id in all_protocols().iter().map(|protocol| protocol.id) {
                assert!(id == "python" || [$($id),*].contains(&id), "add {id} to `families!` in fault_injection/promises.rs");
            }
        }
    };
}

families! {
    coordinator_vote: "vote", [("mode", "coordinator")];
    coordinator_vote_with_long_timeout: "vote", [("mode", "coordinator"), ("timeout_ms", "500")];
    peer_vote: "vote", [("mode", "peer")];
    leaderless_vote: "vote", [("mode", "leaderless")];
    leaderless_vote_that_gives_up: "vote", [("mode", "leaderless"), ("give_up_ms", "1200")];
    register: "register", [];
    single_decree_paxos: "paxos", [("mode", "single"), ("back_off", "yes")];
    multi_paxos: "paxos", [("mode", "multi"), ("back_off", "yes")];
    multi_paxos_with_long_timeout: "paxos", [("mode", "multi"), ("back_off", "yes"), ("timeout_ms", "500")];
    raft: "raft", [];
    raft_with_pre_vote_and_check_quorum: "raft", [("pre_vote", "yes"), ("check_quorum", "yes")];
    kafka: "kafka_isr", [];
    primary_backup: "primary_backup", [];
    zab: "zab", [];
    pbft: "pbft", [];
    broadcast: "broadcast", [];
    blockchain: "blockchain", [];
    lock: "lock", [];
    queue: "queue", [];
}
