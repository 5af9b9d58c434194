//! Checks the availability diagnosis against what actually happens.
//!
//! Random faults are injected into a cluster. Each diagnosis is then tested on a copy of the run
//! after a random delay, which changes all message and timer timings. A blocked cluster must stay
//! blocked, a suggested repair must unblock it, and a failure reported as tolerable must be
//! tolerated.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::params::ParamValue;
use quorate_run::probe::{Diagnosis, Repair, diagnose};
use quorate_run::{Run, build_protocol, catalog, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_test_support::any_scenario::random_scenario;
use quorate_test_support::{all_protocols, is_built_in, tier};
use quorate_view::stage::cluster_view;

/// Long enough for an election, a client retry and a vote.
const RESPONSE_TIMEOUT: Micros = Micros::from_millis(30_000);

/// The SplitMix64 random number generator.
struct SplitMix64(u64);

impl SplitMix64 {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % bound
    }

    fn pick(&mut self, nodes: NodeSet) -> NodeId {
        let index = self.below(nodes.len().into()) as usize;
        nodes
            .iter()
            .nth(index)
            .expect("the index is below the length")
    }

    fn pick_some(&mut self, mut nodes: NodeSet, count: u8) -> NodeSet {
        let picked = (0..count).map(|_| {
            let node = self.pick(nodes);
            nodes.remove(node);
            node
        });
        picked.collect()
    }
}

fn advance_ms(run: &mut Run, millis: u64) {
    let until = run
        .position()
        .at
        .saturating_add(Micros::from_millis(millis));
    run.advance_to(until);
}

fn submit_write(run: &mut Run, client: u8, node: Option<NodeId>) {
    let request = Action::Request {
        client: ClientId(client),
        node,
        command: Command::Write {
            key: Key(5 * client),
            value: 9,
        },
        replicas: None,
    };
    run.act(request).expect("requests are always valid");
}

fn apply_random_action(run: &mut Run, rng: &mut SplitMix64) {
    let nodes: NodeSet = cluster_view(run).nodes.iter().map(|node| node.id).collect();
    let node = rng.pick(nodes);
    let (from, to) = (node.into(), rng.pick(nodes).into());
    let group = nodes.iter().filter(|_| rng.below(2) == 0).collect();
    let action = match rng.below(12) {
        0..=1 => Action::Kill(node),
        2..=3 => Action::Restart(node),
        4 => Action::Pause(node),
        5 => Action::Resume(node),
        6 => Action::Partition(group),
        7 => Action::Isolate(node),
        8 => Action::Cut {
            from,
            to,
            both: rng.below(2) == 0,
        },
        9 => Action::HealAll,
        _ => return submit_write(run, 0, Some(node)),
    };
    // Actions that are invalid in the current state are skipped.
    let _ = run.act(action);
}

/// Returns a copy of the run that has advanced by `millis` and then applied the given actions.
fn fork_after(run: &Run, millis: u64, actions: &[Action]) -> Run {
    let mut copy = open(&run.scenario()).expect("the scenario is valid");
    copy.advance_to(run.position().at);
    assert_eq!(copy.hash(), run.hash());
    advance_ms(&mut copy, millis);
    copy.act_as_group(actions)
        .expect("the actions are still valid");
    copy
}

/// Waits for the response to the client's pending request. Returns `None` on timeout, and
/// `Indeterminate` if no request is pending.
fn await_response(run: &mut Run, client: u8) -> Option<Response> {
    let history = run.history(usize::MAX);
    let mut client_ops = history.iter().filter(|op| op.client.0 == client);
    let Some(pending) = client_ops.find(|op| op.answered.is_none()) else {
        return Some(Response::Indeterminate);
    };
    let number = pending.number;
    run.advance_to(run.position().at.saturating_add(RESPONSE_TIMEOUT));
    let history = run.history(usize::MAX);
    let mut client_ops = history.iter().filter(|op| op.client.0 == client);
    let (_, response) = client_ops.find(|op| op.number == number)?.answered?;
    Some(response)
}

/// Returns whether a second client's write succeeds at any of `nodes`. Each attempt uses a fresh
/// copy of the run.
fn accepts_writes(make_run: impl Fn() -> Run, nodes: NodeSet) -> bool {
    nodes.iter().any(|node| {
        let mut run = make_run();
        // Let failure detection catch up. Until then, a primary may still accept writes.
        advance_ms(&mut run, 4_000);
        submit_write(&mut run, 1, Some(node));
        matches!(await_response(&mut run, 1), Some(Response::Done { .. }))
    })
}

/// Returns whether the pending request succeeds or, if there is none, a new one does.
fn makes_progress(make_run: impl Fn() -> Run, diagnosis: &Diagnosis) -> bool {
    let has_pending = diagnosis.request.is_some();
    match await_response(&mut make_run(), 0).filter(|_| has_pending) {
        Some(Response::Done { .. }) => true,
        None if has_pending => false,
        _ => accepts_writes(&make_run, running_nodes(&make_run())),
    }
}

fn running_nodes(run: &Run) -> NodeSet {
    let view = cluster_view(run);
    let nodes = view.nodes.iter();
    let nodes = nodes.filter(|node| node.status == NodeStatus::Up);
    nodes.map(|node| node.id).collect()
}

/// Returns the action for a repair, if a single action implements it.
fn repair_action(repair: &Repair) -> Option<Action> {
    match *repair {
        Repair::Restart(node) => Some(Action::Restart(node)),
        Repair::Resume(node) => Some(Action::Resume(node)),
        Repair::Kill(node) => Some(Action::Kill(node)),
        Repair::VoteYes(node) => Some(Action::vote_yes(node)),
        Repair::HealAll => Some(Action::HealAll),
        Repair::Heal(_) => None,
    }
}

/// Tests one prediction of the diagnosis. Returns the kind of prediction and whether it was
/// correct.
fn verify_diagnosis(
    run: &Run,
    diagnosis: &Diagnosis,
    rng: &mut SplitMix64,
) -> (&'static str, bool) {
    let delay = rng.below(900);
    let after = |actions: &[Action]| fork_after(run, delay, actions);
    let unblocks = |actions: &[Action]| makes_progress(|| after(actions), diagnosis);
    let running = running_nodes(run);
    let repairs: Vec<Action> = diagnosis.repairs.iter().filter_map(repair_action).collect();
    if diagnosis.blocked && rng.below(3) == 0 {
        ("blocked", !unblocks(&[]))
    } else if let (true, Some(combined_repair)) = (diagnosis.blocked, diagnosis.combined_repair) {
        let revived = rng.pick_some(combined_repair.candidates, combined_repair.count);
        let view = cluster_view(run);
        let revive = |node: NodeId| match view.nodes[node.index()].status {
            NodeStatus::Paused => Action::Resume(node),
            NodeStatus::Up | NodeStatus::Down => Action::Restart(node),
        };
        let heal = combined_repair.heal.then_some(Action::HealAll).into_iter();
        let actions: Vec<Action> = heal.chain(revived.iter().map(revive)).collect();
        ("combined repair", unblocks(&actions))
    } else if diagnosis.blocked && !repairs.is_empty() {
        let target = repairs[rng.below(repairs.len() as u64) as usize];
        ("repair", unblocks(&[target]))
    } else if diagnosis.blocked {
        ("blocked", !unblocks(&[]))
    } else if !diagnosis.accepting.is_empty() && rng.below(2) == 0 {
        let target = NodeSet::EMPTY.with(rng.pick(diagnosis.accepting));
        ("accepting node", accepts_writes(|| after(&[]), target))
    } else if !diagnosis.critical.is_empty() {
        let target = rng.pick(diagnosis.critical);
        let rest = running.without(target);
        (
            "critical node",
            !accepts_writes(|| after(&[Action::Kill(target)]), rest),
        )
    } else {
        let protocol = build_protocol(&run.scenario()).expect("the scenario is valid");
        let fallible = running
            .iter()
            .filter(|node| !protocol.is_external_service(*node));
        let crashed = rng.pick_some(fallible.collect(), diagnosis.tolerated_failures);
        let actions: Vec<Action> = crashed.iter().map(Action::Kill).collect();
        (
            "tolerated failures",
            accepts_writes(|| after(&actions), running.difference(crashed)),
        )
    }
}

/// A protocol ID and its parameters.
type Setup = (&'static str, &'static [(&'static str, &'static str)]);

fn scenario((protocol, params): Setup, nodes: u8, seed: u64) -> Scenario {
    let mut scenario = Scenario {
        schedule: Vec::new(),
        seed,
        ..catalog::default_for_protocol(protocol)
    };
    scenario.clients.count = 2;
    if protocol != "pbft" {
        let nodes = ParamValue::Number(nodes.into());
        scenario.params.insert("nodes".to_owned(), nodes);
    }
    for (name, value) in params {
        let value = match *value {
            "on" => ParamValue::switch(true),
            value => ParamValue::from_input(value),
        };
        scenario.params.insert((*name).to_owned(), value);
    }
    scenario
}

/// Asserts that at least 99% of the diagnoses are correct. Some errors are unavoidable, because a
/// node that reaches only some of its peers may win or lose an election by a millisecond. The seeds
/// are fixed, because so low an error rate would make the test flaky with random ones.
fn assert_accurate(name: &str, seeds: u64, scenario: impl Fn(u64, &mut SplitMix64) -> Scenario) {
    let mut kinds = Vec::new();
    let mut wrong = Vec::new();
    for seed in 0..seeds {
        let mut rng = SplitMix64(seed);
        let scenario = scenario(seed, &mut rng);
        let mut run = open(&scenario).expect("the scenario is valid");
        for _ in 0..6 {
            for _ in 0..2 {
                apply_random_action(&mut run, &mut rng);
                let gaps = [1, 7, 30, 150, 900];
                advance_ms(&mut run, gaps[rng.below(5) as usize]);
            }
            let diagnosis = diagnose(&run);
            let (kind, is_correct) = verify_diagnosis(&run, &diagnosis, &mut rng);
            kinds.push(kind);
            if !is_correct {
                let text = format!("{diagnosis:?}");
                let at = run.position().at;
                let schedule = run.scenario().schedule;
                let params = &scenario.params;
                let description = format!("{params:?}\n  {schedule:?}");
                wrong.push(format!(
                    "{kind}, seed {seed}, {at:?}: {text}\n  {description}"
                ));
            }
        }
    }
    let tried = kinds.len();
    kinds.sort_unstable();
    kinds.dedup();
    println!("{name}: {tried} of {kinds:?}, {} wrong", wrong.len());
    assert!(kinds.len() >= 4, "{name}: {kinds:?}");
    assert!(wrong.len() * 100 <= tried, "{name}: {wrong:#?}");
}

fn assert_accurate_for(setups: &[Setup]) {
    for setup in setups {
        assert_accurate(
            &format!("{setup:?}"),
            tier::quick_or_soak(6, 40),
            |seed, rng| {
                let nodes = 3 + rng.below(4) as u8;
                scenario(*setup, nodes, seed)
            },
        );
    }
}

/// Excludes the parameters that can prevent a leader from ever being elected.
#[test]
fn diagnosis_is_accurate_with_random_parameters() {
    const EXEMPT: [&str; 4] = ["register", "broadcast", "blockchain", "queue"];
    let ids = all_protocols().iter().map(|protocol| protocol.id);
    let protocols: Vec<_> = ids
        .filter(|id| is_built_in(id) && !EXEMPT.contains(id))
        .collect();
    assert_accurate("any settings", tier::quick_or_soak(24, 160), |seed, _| {
        let protocol = protocols[seed as usize % protocols.len()];
        let mut scenario = random_scenario(protocol, seed, &["timers", "back_off"]);
        scenario.clients.count = 2;
        scenario
    });
}

#[test]
fn diagnosis_is_accurate_for_vote() {
    assert_accurate_for(&[
        ("vote", &[("mode", "coordinator")]),
        ("vote", &[("mode", "peer")]),
        ("vote", &[("mode", "leaderless")]),
        ("vote", &[("mode", "coordinator"), ("threshold", "all")]),
        ("vote", &[("threshold", "ceil_half_plus_one")]),
    ]);
}

#[test]
fn diagnosis_is_accurate_for_leaderless_protocols() {
    assert_accurate_for(&[
        ("register", &[]),
        ("register", &[("sloppy", "on")]),
        ("paxos", &[("mode", "single")]),
    ]);
}

#[test]
fn diagnosis_is_accurate_for_leader_based_protocols() {
    assert_accurate_for(&[
        ("paxos", &[("mode", "multi")]),
        ("raft", &[]),
        ("raft", &[("pre_vote", "on")]),
        ("raft", &[("check_quorum", "on")]),
        ("zab", &[]),
        ("pbft", &[]),
    ]);
}

#[test]
fn diagnosis_is_accurate_for_primary_backup() {
    assert_accurate_for(&[
        (
            "primary_backup",
            &[("voters", "sentinels"), ("min_replicas", "1")],
        ),
        ("primary_backup", &[("voters", "nodes")]),
        ("kafka_isr", &[("min_insync_replicas", "2")]),
    ]);
}
