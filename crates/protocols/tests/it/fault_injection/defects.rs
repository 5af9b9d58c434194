//! With a rule disabled, random faults violate the properties that depend on it.
//!
//! Each defect has *pinned* seeds that are known to expose it, and an ordinary test run uses only
//! those. If a change to a protocol or to the simulator invalidates them, the test searches for
//! replacements and prints them.

use std::collections::BTreeSet;

use quorate_core::ids::Micros;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::quorum::Quorum;
use quorate_protocols::paxos::quorums::QuorumSystem;
use quorate_protocols::raft::{self, Raft, ReadMode};
use quorate_protocols::register::{self, Register, Versioning};
use quorate_protocols::{paxos, vote};
use quorate_run::protocol_info;
use quorate_sim::scenario::Scenario;
use quorate_test_support::{par_map, scenario_with, tier};

use super::configs::{
    VARIANTS, multi_paxos_run, paxos_config, raft_run, run_register, run_vote, single_paxos_run,
    vote_config,
};
use super::driver::{FaultRun, FaultRunOutcome, FaultSequence};
use super::raft_faults;

type Properties = BTreeSet<PropertyId>;

const FAULTS: usize = 300;

/// A protocol that is known to be unsafe.
struct Defect {
    name: String,
    /// Performs the run for one seed.
    run: Box<dyn Fn(u64) -> FaultRunOutcome + Send>,
    /// The properties that the defect must violate, each with at least one pinned seed.
    expected: Properties,
    /// The seeds that are known to expose the defect.
    pinned: &'static [u64],
    /// The long-running soak tests also run all seeds below this number, to exercise the assertions
    /// in `run`.
    soak_runs: u64,
}

/// Lists the defects. The last argument of each row is its pinned seeds. In the rows for Paxos and
/// Raft, the second-to-last argument is `soak_runs`.
#[rustfmt::skip]
fn defects() -> Vec<Defect> {
    use raft_faults::{competing_candidates, early_membership_change, impatient_candidate, slow_leader_clock, unstable_leader, unstable_leader_or_removed_nodes};
    use vote::Mode::{Coordinator, Leaderless, AllToAll};

    const ALL: &[PropertyId] = &[PropertyId::Agreement, PropertyId::DecisionDurability, PropertyId::Linearizable];
    // With large quorums, runs rarely decide a second value for a slot, so expect only the loss of
    // a decided value, which is detected immediately.
    const LOST: &[PropertyId] = &[PropertyId::DecisionDurability];
    const LOST_AND_REPLACED: &[PropertyId] = &[PropertyId::DecisionDurability, PropertyId::Agreement];
    let majority = QuorumSystem::Majority;
    let grid = QuorumSystem::Grid;
    let sizes = QuorumSystem::Sizes { q1: 2, q2: 4 };
    let weighted = QuorumSystem::Weighted { weight: 3 };
    let atomic = short_timeout_register;

    vec![
        vote(Coordinator, "count_replies_only", &[0, 4, 15]),
        vote(AllToAll, "count_replies_only", &[0]),
        vote(Leaderless, "count_replies_only", &[0]),
        vote(Coordinator, "forget_on_restart", &[0, 1]),
        vote(AllToAll, "forget_on_restart", &[0]),
        vote(Leaderless, "forget_on_restart", &[0, 1]),
        vote(Coordinator, "unelected_leader", &[0, 4]),

        register_rule("write_quorum_minus_one", &[0, 3]),
        register_rule("first_reply", &[0]),
        register_rule("no_version_comparison", &[0, 1]),
        register_rule("partial_write_fails", &[0]),
        register_rule("no_version_check", &[4]),
        weak_register("disjoint quorums", Register { read_quorum: Quorum::of_size(1), write_quorum: Quorum::of_size(2), ..atomic() }, &[1]),
        weak_register("no write-back", Register { write_back: false, ..atomic() }, &[11]),
        weak_register("no write-back, W = N", Register { write_back: false, write_quorum: Quorum::of_size(3), ..atomic() }, &[2]),
        weak_register("no query phase", Register { query_before_write: false, ..atomic() }, &[2]),
        weak_register("read-ahead", Register { query_before_write: false, read_ahead: true, ..atomic() }, &[2]),
        weak_register("clock versions", Register { query_before_write: false, versioning: Versioning::Clock, ..atomic() }, &[0]),
        weak_register("sloppy quorums", Register { nodes: 5, replicas: 3, sloppy: true, ..atomic() }, &[0]),

        paxos(Decrees::Single, majority, "forget_promise", ALL, 2_100, &[3, 40, 286]),
        paxos(Decrees::Multi, majority, "forget_promise", ALL, 700, &[0, 11, 80]),
        paxos(Decrees::Single, majority, "ignore_accepted_values", ALL, 1_500, &[40, 684]),
        paxos(Decrees::Multi, majority, "ignore_accepted_values", ALL, 500, &[8]),
        paxos(Decrees::Single, majority, "disjoint_quorums", ALL, 150, &[0, 17, 55]),
        paxos(Decrees::Multi, majority, "disjoint_quorums", ALL, 50, &[0, 1]),
        paxos(Decrees::Single, sizes, "disjoint_quorums", LOST_AND_REPLACED, 900, &[0, 862]),
        paxos(Decrees::Multi, sizes, "disjoint_quorums", LOST, 150, &[0]),
        paxos(Decrees::Single, grid, "disjoint_quorums", LOST, 450, &[1]),
        paxos(Decrees::Multi, grid, "disjoint_quorums", LOST_AND_REPLACED, 150, &[0, 23]),
        paxos(Decrees::Single, weighted, "disjoint_quorums", LOST_AND_REPLACED, 450, &[0, 5]),
        paxos(Decrees::Multi, weighted, "disjoint_quorums", LOST, 150, &[0]),

        // This defect causes a violation that clients can observe only once in several thousand
        // runs.
        raft("commit_old_terms", &[3, 5], unstable_leader, 300, &[4_686]),
        raft("forget_vote", &[3], competing_candidates, 300, &[5, 33, 54, 187]),
        raft("no_log_check", &[5], unstable_leader_or_removed_nodes, 100, &[0]),
        raft("early_membership_change", &[4], early_membership_change, 300, &[2, 17]),
        raft("ignore_clock_drift", &[3], slow_leader_clock, 300, &[53]),
        raft("always_truncate", &[3], unstable_leader, 100, &[0, 1, 19]),
        raft("no_prev_log_check", &[3], unstable_leader, 100, &[0, 5]),
        raft("match_index_from_log_length", &[3], unstable_leader, 100, &[0, 22]),
        raft("count_old_term_votes", &[3], impatient_candidate, 300, &[5, 40]),

        // The rules of PBFT and Bracha's broadcast, and `rejoin_at_high_watermark`, are not listed
        // because random faults do not expose them. The `known_bugs` tests cover them with the
        // model checker.
        variants("kafka_isr", "unclean_election", &[0]),
        variants("kafka_isr", "truncate_to_high_watermark", &[8]),
        variants("primary_backup", "vote_twice", &[6, 42]),
        variants("primary_backup", "vote_for_anyone", &[0]),
        variants("zab", "skip_sync", &[34, 40]),
        variants("zab", "ignore_zxid", &[0, 4]),
        variants("blockchain", "skip_validation", &[0]),
        variants("blockchain", "half_stake_quorum", &[0, 6]),
        variants("lock", "no_fencing", &[0]),
        variants("queue", "no_deduplication", &[0]),
    ]
}

#[test]
fn pinned_seeds_expose_every_defect() {
    let failures = par_map(defects(), |defect| defect.check().err());
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// If the remaining quorums still intersect, disabling a rule is harmless and documented as such.
#[test]
fn redundant_register_rules_violate_nothing() {
    for (read_quorum, write_quorum, rule) in [
        (3, 2, "write_quorum_minus_one"),
        (1, 3, "first_reply"),
        (1, 3, "no_version_comparison"),
    ] {
        let config = Register {
            read_quorum: Quorum::of_size(read_quorum),
            write_quorum: Quorum::of_size(write_quorum),
            defects: register_defects(rule),
            ..Register::atomic(3)
        };
        assert_eq!(
            register_protected_properties(&config, rule),
            Properties::new(),
            "{rule}"
        );
        for seed in tier::seeds(10, 60) {
            let outcome = run_register(config.clone(), seed, FAULTS);
            assert!(outcome.violated.is_empty(), "{outcome:?}");
            assert!(outcome.answered, "{outcome:?}");
        }
    }
}

impl Defect {
    fn check(&self) -> Result<(), String> {
        if tier::is_soak() {
            for seed in tier::Seeds::from(0..self.soak_runs) {
                (self.run)(seed);
            }
        }
        assert!(!self.expected.is_empty(), "{} expects nothing", self.name);
        if self
            .find_violating_seeds(self.pinned.iter().copied())
            .1
            .is_empty()
        {
            return Ok(());
        }
        let (seeds, missing) =
            self.find_violating_seeds(self.pinned.iter().copied().chain(0..self.soak_runs));
        if missing.is_empty() {
            Err(format!("{}: pin the seeds {seeds:?}", self.name))
        } else {
            Err(format!("{}: no seed violates {missing:?}", self.name))
        }
    }

    /// Runs seeds until all expected properties have been violated. Returns the seeds that
    /// contributed and the properties that were never violated.
    fn find_violating_seeds(&self, seeds: impl Iterator<Item = u64>) -> (Vec<u64>, Properties) {
        let mut missing = self.expected.clone();
        let mut violating = Vec::new();
        for seed in seeds {
            let violated = (self.run)(seed).violated;
            if !missing.is_disjoint(&violated) {
                missing = &missing - &violated;
                violating.push(seed);
            }
            if missing.is_empty() {
                break;
            }
        }
        (violating, missing)
    }
}

/// Returns the properties that `rule` is documented to protect, if `scenario` has that rule.
fn protected_properties(scenario: &Scenario, rule: &str) -> Option<Properties> {
    let rules = protocol_info(scenario)
        .expect("the scenario is valid")
        .rules;
    let rule = rules.iter().find(|known| known.id == rule)?;
    Some(rule.violates.iter().copied().collect())
}

fn assert_violates_only(allowed: &Properties, outcome: FaultRunOutcome) -> FaultRunOutcome {
    assert!(outcome.violated.is_subset(allowed), "{outcome:?}");
    outcome
}

fn assert_answered(outcome: FaultRunOutcome) -> FaultRunOutcome {
    assert!(outcome.answered, "{outcome:?}");
    outcome
}

fn vote(mode: vote::Mode, rule: &str, pinned: &'static [u64]) -> Defect {
    let config = vote::Config {
        defects: vote::Defects {
            count_replies_only: rule == "count_replies_only",
            trust_coordinator_claims: rule == "unelected_leader",
            forget_on_restart: rule == "forget_on_restart",
        },
        ..vote_config(mode, 5)
    };
    let name = match mode {
        vote::Mode::Coordinator => "coordinator",
        vote::Mode::AllToAll => "peer",
        vote::Mode::Leaderless => "leaderless",
    };
    let scenario = scenario_with("vote", &[("mode", name)]);
    Defect {
        name: format!("vote, {mode:?}, {rule}"),
        run: Box::new(move |seed| run_vote(config, seed, FAULTS)),
        expected: protected_properties(&scenario, rule).expect("the rule exists"),
        pinned,
        soak_runs: 60,
    }
}

/// An atomic register whose coordinators time out before the clients do.
fn short_timeout_register() -> Register {
    Register {
        timeout: Micros::from_millis(100),
        ..Register::atomic(3)
    }
}

fn register_defects(disabled: &str) -> register::Defects {
    register::Defects {
        write_quorum_too_small: disabled == "write_quorum_minus_one",
        trust_first_reply: disabled == "first_reply",
        ignore_versions: disabled == "no_version_comparison",
        report_partial_as_failed: disabled == "partial_write_fails",
        skip_version_check: disabled == "no_version_check",
        serve_before_handover: disabled == "serve_before_handover",
        serve_after_handover: disabled == "serve_after_handover",
    }
}

fn register_protected_properties(config: &Register, rule: &str) -> Properties {
    let (read, write) = (
        config.read_quorum.min_size().to_string(),
        config.write_quorum.min_size().to_string(),
    );
    let scenario = scenario_with("register", &[("read", &read), ("write", &write)]);
    protected_properties(&scenario, rule).expect("the rule exists")
}

fn register_rule(rule: &str, pinned: &'static [u64]) -> Defect {
    let config = Register {
        defects: register_defects(rule),
        ..short_timeout_register()
    };
    let expected = Properties::from([PropertyId::Linearizable, PropertyId::SequentiallyConsistent]);
    assert_eq!(
        register_protected_properties(&config, rule),
        expected,
        "{rule}"
    );
    Defect {
        expected,
        ..weak_register(rule, config, pinned)
    }
}

fn weak_register(name: &str, config: Register, pinned: &'static [u64]) -> Defect {
    Defect {
        name: format!("register, {name}"),
        run: Box::new(move |seed| assert_answered(run_register(config.clone(), seed, FAULTS))),
        expected: Properties::from([PropertyId::Linearizable]),
        pinned,
        soak_runs: 100,
    }
}

#[derive(Clone, Copy, Debug)]
enum Decrees {
    Single,
    Multi,
}

fn paxos(
    decrees: Decrees,
    system: QuorumSystem,
    rule: &str,
    expected: &[PropertyId],
    soak_runs: u64,
    pinned: &'static [u64],
) -> Defect {
    let mut config = paxos_config(5, system);
    config.quorums.allow_disjoint = rule == "disjoint_quorums";
    config.defects = paxos::Defects {
        forget_promise: rule == "forget_promise",
        ignore_accepted: rule == "ignore_accepted_values",
    };
    let run = move |seed| {
        assert_answered(match decrees {
            Decrees::Single => single_paxos_run(config, seed).run_with_faults(60),
            Decrees::Multi => multi_paxos_run(config, seed).run_with_faults(FAULTS),
        })
    };
    Defect {
        name: format!("paxos, {decrees:?}, {system:?}, {rule}"),
        run: Box::new(run),
        expected: expected.iter().copied().collect(),
        pinned,
        soak_runs,
    }
}

/// Creates a Raft defect by disabling one rule. The seed selects the cluster size from `sizes`.
fn raft(
    rule: &str,
    sizes: &'static [u8],
    fault_sequence: FaultSequence<Raft>,
    soak_runs: u64,
    pinned: &'static [u64],
) -> Defect {
    let disabled_rules = raft::Defects {
        commit_old_terms: rule == "commit_old_terms",
        forget_vote: rule == "forget_vote",
        no_log_check: rule == "no_log_check",
        early_reconfig: rule == "early_membership_change",
        ignore_clock_drift: rule == "ignore_clock_drift",
        always_truncate: rule == "always_truncate",
        no_prev_log_check: rule == "no_prev_log_check",
        match_index_from_log_length: rule == "match_index_from_log_length",
        count_old_term_votes: rule == "count_old_term_votes",
    };
    let read_mode = if disabled_rules.ignore_clock_drift {
        ReadMode::Lease
    } else {
        ReadMode::ReadIndex
    };
    let with_all_rules = scenario_with("raft", &[("reads", "lease")]);
    let expected = protected_properties(&with_all_rules, rule).expect("the rule exists");
    let allowed = expected.clone();
    let run = move |seed: u64| {
        let config = raft::Config {
            defects: disabled_rules,
            read_mode,
            ..raft::Config::with_nodes(sizes[seed as usize % sizes.len()])
        };
        assert_violates_only(
            &allowed,
            raft_run(config, seed)
                .fault_sequence(fault_sequence)
                .run_with_faults(FAULTS),
        )
    };
    Defect {
        name: format!("raft, {rule}"),
        run: Box::new(run),
        expected,
        pinned,
        soak_runs,
    }
}

/// Creates a defect by disabling `rule`. The seed selects one of the [`VARIANTS`] of `protocol`
/// that have the rule.
fn variants(protocol: &str, rule: &str, pinned: &'static [u64]) -> Defect {
    let variants: Vec<(Scenario, Properties)> = VARIANTS
        .iter()
        .filter(|(id, _)| *id == protocol)
        .filter_map(|(_, params)| {
            let mut scenario = scenario_with(protocol, params);
            let allowed = protected_properties(&scenario, rule)?;
            scenario.disabled_rules = vec![rule.to_owned()];
            Some((scenario, allowed))
        })
        .collect();
    let count = variants.len() as u64;
    let expected = variants.iter().flat_map(|(_, allowed)| allowed.clone());
    Defect {
        name: format!("{protocol}, {rule}"),
        expected: expected.collect(),
        run: Box::new(move |seed| {
            let (scenario, allowed) = &variants[(seed % count) as usize];
            let outcome = FaultRun::from_scenario(scenario, seed / count).run_with_faults(FAULTS);
            assert_violates_only(allowed, outcome)
        }),
        pinned,
        soak_runs: 400 * count,
    }
}
