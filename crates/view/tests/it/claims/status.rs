//! Checks the status throughout random runs with faults, membership changes and rewinds.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::RoleKind;
use quorate_protocol_api::writes::{LocateWrites, WriteStorage};
use quorate_run::Run;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_test_support::{all_scenarios, millis, open_scenario, scenario_with, tier};
use quorate_view::stage::cluster_view;
use quorate_view::status::status;
use serde_json::json;

use super::advice::check_predictions;
use super::disk_history::DiskHistory;
use super::lines::check_lines;
use super::random_run::{RandomRun, check_all, settling_scenario, wait};

/// The number of actions in a run.
const ACTION_COUNT: u32 = 14;
/// How often the status is checked between actions, in thousandths of the events.
const CHECK_PERMILLE: u16 = 40;

#[test]
fn status_is_true_in_random_runs() {
    check_all(tier::seed_range(24, 1_000), check_seed);
}

#[test]
fn write_at_risk_does_not_displace_a_lost_one() {
    assert_eq!(check_seed("primary_backup", 954), Ok(()));
}

/// After another crash, only the last of seven replicas can lead.
#[test]
fn node_is_not_critical_if_pbft_recovers_after_many_views() {
    assert_eq!(check_seed("pbft", 3_270_992_945), Ok(()));
}

/// With a one-way cut, one primary must prepare the write, and a later one commit it.
#[test]
fn pbft_is_not_blocked_if_a_write_needs_two_primaries() {
    for seed in [1_412_261_305, 1_412_261_499] {
        assert_eq!(check_seed("pbft", seed), Ok(()));
    }
}

/// Messages from crashed replicas commit the write, but not the one in the slot before it.
#[test]
fn pbft_write_is_rescued_although_it_cannot_be_executed() {
    assert_eq!(check_seed("pbft", 1_412_261_991), Ok(()));
}

/// Node 1 can write only half of the keys, and the other nodes could write the rest.
#[test]
fn node_serves_only_if_it_can_write_every_key_itself() {
    assert_eq!(check_seed("register with a spare", 1_412_261_370), Ok(()));
}

/// Proposers give up after 97 ms, which is less than many round trips take.
#[test]
fn node_is_not_critical_because_a_read_timed_out() {
    assert_eq!(check_seed("vote", 1_412_262_209), Ok(()));
}

/// The primary refuses writes for lack of replicas, but answers the read.
#[test]
fn read_that_outlasts_later_writes_is_not_blocked_with_them() {
    assert_eq!(check_seed("primary_backup", 1_412_262_182), Ok(()));
}

/// The screen shows the read although two writes are pending too, and its client's retries get through.
#[test]
fn read_beside_two_pending_writes_is_not_blocked() {
    assert_eq!(check_seed("paxos", 20_270_541), Ok(()));
}

/// Both replicas store the write, which counts as committed once its paused coordinator gives up.
#[test]
fn write_is_rescued_although_no_further_node_stores_it() {
    assert_eq!(check_seed("register", 20_270_119), Ok(()));
}

/// The votes that finalize the oldest payment were cast before the validators were paused.
#[test]
fn last_request_that_the_cluster_answers_is_not_blocked() {
    assert_eq!(check_seed("blockchain", 20_270_773), Ok(()));
}

fn check_seed(protocol: &str, seed: u64) -> Result<(), String> {
    let mut random = RandomRun::new(scenario(protocol, seed));
    random.loses_disks = seed.is_multiple_of(4);
    let mut disks = DiskHistory::default();
    let result = check_random_run(&mut random, &mut disks);
    result.map_err(|error| {
        let at = random.run.position().at;
        let scenario = json!(random.run.scenario());
        format!("at {at:?}: {error}\n  {scenario}")
    })
}

/// Random runs seldom end with a changed membership and no fault.
#[test]
fn predictions_are_true_after_each_admin_command() {
    let mut random = RandomRun::new(scenario_with("raft", &[("nodes", "5")]));
    wait(&mut random.run, millis(3_000));
    let actions = admin_actions(&random.run);
    assert!(!actions.is_empty());
    for action in actions {
        let mut run = random.run.copy_to_cursor();
        run.act(action).expect("the node offers the command");
        wait(&mut run, millis(3_000));
        assert_eq!(
            check_predictions(&run, &mut random.rng),
            Ok(()),
            "{action:?}"
        );
    }
}

/// If it accepted writes for a moment, a prediction would depend on when the probe writes.
#[test]
fn elected_primary_counts_no_replica_that_it_has_not_heard_from() {
    let params = [
        ("nodes", "2"),
        ("voters", "sentinels"),
        ("min_replicas", "1"),
    ];
    let mut run = open_scenario(&scenario_with("primary_backup", &params));
    let primary = NodeId(0);
    let replica = NodeId(1);
    wait(&mut run, millis(1_500));
    run.act(Action::Kill(primary)).expect("it is running");
    while cluster_view(&run).nodes[replica.index()].view.kind != RoleKind::Leader {
        assert!(run.position().at < millis(20_000), "no primary is elected");
        wait(&mut run, millis(10));
    }
    let key = Key(0);
    let value = 9;
    let request = Action::Request {
        client: ClientId(0),
        node: Some(replica),
        command: Command::Write { key, value },
        replicas: None,
    };
    run.act(request).expect("the client exists");
    wait(&mut run, millis(500));
    let answer = run.requests().last().and_then(|request| request.answered);
    assert_eq!(answer.map(|(_, response)| response), Some(Response::Failed));
}

/// The library reaches moments that random runs seldom do, such as Figure 8 of the Raft paper.
#[test]
fn status_is_true_in_the_library_scenarios_that_break_a_rule() {
    for entry in all_scenarios() {
        let file = entry.file();
        let mut disks = DiskHistory::default();
        let mut run = open_scenario(&file.scenario());
        let Some(expect) = file.expect.filter(|_| is_checkable(&run)) else {
            continue;
        };
        while run.next_event_at().is_some_and(|at| at <= expect.until) {
            let known = run.cursor().monitor.violations().len();
            run.step_forward();
            disks.record(&run);
            if run.cursor().monitor.violations().len() > known {
                assert_eq!(check_status(&run, &disks), Ok(()), "{}", entry.id);
            }
        }
        assert_eq!(check_status(&run, &disks), Ok(()), "{}", entry.id);
    }
}

/// Returns whether a scenario breaks a rule, and has disks that [`DiskHistory`] can follow.
fn is_checkable(run: &Run) -> bool {
    let scenario = run.scenario();
    let actions = || scenario.schedule.iter().map(|timed| timed.action);
    let requests = actions().filter_map(|action| action.as_request());
    let mut writes: Vec<Command> = requests.map(|(.., command)| command).collect();
    writes.retain(|command| command.is_write());
    writes.sort();
    !scenario.disabled_rules.is_empty()
        && scenario.clients.request_interval.is_none()
        && writes
            .iter()
            .all(|write| matches!(write, Command::Write { .. }))
        && writes.windows(2).all(|pair| pair[0] != pair[1])
        && !actions().any(|action| matches!(action, Action::Equivocate { .. }))
        && run.cursor().world.protocol.write_storage() != WriteStorage::Opaque
}

fn scenario(protocol: &str, seed: u64) -> Scenario {
    // A snapshot hides which writes a disk has.
    settling_scenario(protocol, seed, &["snapshot_threshold", "retained_slots"])
}

fn check_random_run(random: &mut RandomRun, disks: &mut DiskHistory) -> Result<(), String> {
    for value in 1..=ACTION_COUNT {
        match random.rng.between(0, 9) {
            0..=3 => {
                let key = Key(random.rng.between(0, 2) as u8);
                let is_read = random.run.protocol_info().supports_read && value.is_multiple_of(5);
                random.request(if is_read {
                    Command::Read { key }
                } else {
                    Command::Write { key, value }
                });
            }
            4 if administer(random) => {}
            5 => {
                // The next action starts a branch.
                let step = random.run.position().step;
                let back = random.rng.between(0, 60).min(step);
                random.run.seek_to_step(step - back);
                disks.record(&random.run);
                check_status(&random.run, disks)?;
                random.random_fault();
            }
            _ => random.random_fault(),
        }
        disks.record(&random.run);
        check_status(&random.run, disks)?;
        let until = random
            .run
            .position()
            .at
            .saturating_add(random.random_delay());
        while random.run.next_event_at().is_some_and(|at| at <= until) {
            random.run.step_forward();
            disks.record(&random.run);
            if random.rng.bernoulli_permille(CHECK_PERMILLE) {
                check_status(&random.run, disks)?;
            }
        }
        random.run.advance_to(until);
    }
    // A lost disk is outside the protocols' fault models, so little can be predicted after one.
    if random.loses_disks {
        return Ok(());
    }
    check_predictions(&random.run, &mut random.rng)
}

fn check_status(run: &Run, disks: &DiskHistory) -> Result<(), String> {
    let cluster = cluster_view(run);
    let status = status(run, &cluster, &run.properties());
    check_lines(run, &cluster, disks, &status.lines)
        .map_err(|error| format!("{error}, in {:?}", status.lines))
}

/// Performs one of the admin commands that the nodes offer. Returns `false` if there is none.
pub fn administer(random: &mut RandomRun) -> bool {
    let offered = admin_actions(&random.run);
    let Some(last) = offered.len().checked_sub(1) else {
        return false;
    };
    let index = random.rng.between(0, last as u64);
    random.act(offered[index as usize]);
    true
}

fn admin_actions(run: &Run) -> Vec<Action> {
    let nodes = cluster_view(run).nodes.into_iter();
    let running = nodes.filter(|node| node.status == NodeStatus::Up);
    let offered = running.flat_map(|node| {
        let commands = node.admin_commands.into_iter();
        commands.map(move |(_, command)| Action::Admin {
            node: node.id,
            command,
        })
    });
    offered.collect()
}
