//! The fates of writes in situations that define them.

use std::assert_matches;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_run::WriteFate::{self, Committed, Discarded, Lost, Pending};
use quorate_run::{FateRecord, Run};
use quorate_sim::action::Action;
use quorate_test_support::random_actions::repair_everything;
use quorate_test_support::{all_scenarios, millis, open_scenario, scenario_with};

use super::random_run::{all_nodes, wait};

/// Returns a cluster that has had time to elect a leader.
fn cluster(protocol: &str, params: &[(&str, &str)]) -> Run {
    let mut scenario = scenario_with(protocol, params);
    scenario.schedule.clear();
    scenario.clients.count = 2;
    let mut run = open_scenario(&scenario);
    wait(&mut run, millis(3_000));
    run
}

fn act(run: &mut Run, action: Action) {
    run.act(action).expect("the action applies");
}

fn nodes(ids: &[u8]) -> NodeSet {
    ids.iter().copied().map(NodeId).collect()
}

fn leader(run: &Run) -> NodeId {
    let leader = run.cursor().monitor.last_leader();
    leader.expect("a leader was elected")
}

fn write_command(value: u32) -> Command {
    Command::Write { key: Key(0), value }
}

/// Places a client next to `node`, and lets it write `x` there once.
fn write(run: &mut Run, client: u8, node: NodeId, value: u32) {
    let client = ClientId(client);
    let command = write_command(value);
    act(run, Action::PlaceClient { client, node });
    let node = Some(node);
    let request = Action::RequestOnce {
        client,
        node,
        command,
        replicas: None,
    };
    act(run, request);
}

fn writes(run: &Run) -> Vec<FateRecord> {
    run.requests().filter_map(|request| request.fate).collect()
}

/// Waits, and returns the fates of all writes.
fn fates_after(run: &mut Run, ms: u64) -> Vec<WriteFate> {
    wait(run, millis(ms));
    writes(run).iter().map(|write| write.fate).collect()
}

#[test]
fn retry_restores_a_write_that_died_with_its_primary() {
    let mut run = cluster("primary_backup", &[("nodes", "3"), ("required_acks", "0")]);
    let primary = leader(&run);
    act(&mut run, Action::Isolate(primary));
    let request = Action::Request {
        client: ClientId(0),
        node: Some(primary),
        command: write_command(7),
        replicas: None,
    };
    act(&mut run, request);
    while writes(&run)[0].fate != Committed {
        assert!(run.position().at < millis(4_000), "nothing is committed");
        run.step_forward();
    }
    let messages = run.cursor().world.in_flight().map(|sent| sent.key);
    let replies: Vec<_> = messages.filter(|key| key.to.node().is_none()).collect();
    act(&mut run, Action::Drop(replies[0]));
    act(&mut run, Action::Kill(primary));
    assert_eq!(fates_after(&mut run, 15_000), [Committed]);
    assert_eq!(run.local_value(leader(&run), Key(0)), Some(7));
}

#[test]
fn old_primary_loses_its_acknowledged_writes_when_the_partition_heals() {
    // The second count is enough for both sides to compact their logs.
    for count in [1, 140] {
        let mut run = cluster("primary_backup", &[("nodes", "5"), ("required_acks", "0")]);
        write(&mut run, 0, NodeId(0), 1);
        wait(&mut run, millis(500));
        act(&mut run, Action::Partition(nodes(&[0, 1])));
        wait(&mut run, millis(6_000));
        let new_primary = leader(&run);
        let mut expected = vec![Committed];
        for value in 0..count {
            write(&mut run, 0, NodeId(0), 1_000 + value);
            write(&mut run, 1, new_primary, 2_000 + value);
            wait(&mut run, millis(300));
            expected.extend([Lost, Committed]);
        }
        let split = fates_after(&mut run, 1_000);
        assert_eq!(split, vec![Committed; expected.len()]);
        let healed_at = run.position();
        let last_lost = run.requests().nth_back(1);
        repair_everything(&mut run);
        assert_eq!(fates_after(&mut run, 3_000), expected);
        assert_eq!(run.last_lost_write(), last_lost.map(|write| write.id));

        run.seek_to_step(healed_at.step);
        assert_eq!(run.last_lost_write(), None);
        act(&mut run, Action::Pause(NodeId(1)));
        assert_eq!(fates_after(&mut run, 3_000), split, "on a new branch");
    }
}

#[test]
fn write_on_a_crashed_primary_is_lost_once_another_is_elected() {
    let mut run = cluster("primary_backup", &[("required_acks", "0")]);
    act(&mut run, Action::Isolate(NodeId(0)));
    write(&mut run, 0, NodeId(0), 1);
    wait(&mut run, millis(200));
    act(&mut run, Action::Kill(NodeId(0)));
    assert_eq!(fates_after(&mut run, 0), [Committed]);
    assert_eq!(fates_after(&mut run, 6_000), [Lost]);
    repair_everything(&mut run);
    for _ in 0..100 {
        assert_eq!(fates_after(&mut run, 10), [Lost]);
    }
}

#[test]
fn entry_of_an_isolated_leader_is_discarded_once_a_new_leader_commits() {
    let mut run = cluster("raft", &[("nodes", "5")]);
    let old_leader = leader(&run);
    act(&mut run, Action::Isolate(old_leader));
    write(&mut run, 0, old_leader, 1);
    write(&mut run, 1, old_leader, 2);
    assert_eq!(fates_after(&mut run, 150), [Pending, Pending]);
    assert_eq!(fates_after(&mut run, 5_000), [Discarded, Discarded]);
    assert_eq!(writes(&run)[0].peak_holders, nodes(&[old_leader.0]));
}

#[test]
fn write_without_a_majority_outlives_its_client() {
    for protocol in ["raft", "paxos", "vote", "broadcast"] {
        let mut run = cluster(protocol, &[]);
        let node = run.cursor().monitor.last_leader().unwrap_or(NodeId(0));
        for other in all_nodes(&run).without(node).iter() {
            act(&mut run, Action::Pause(other));
        }
        write(&mut run, 0, node, 1);
        assert_eq!(fates_after(&mut run, 20_000), [Pending], "{protocol}");
        let answer = run.requests().find_map(|request| request.answered);
        assert_matches!(answer, Some((_, Response::Indeterminate)));
    }
}

#[test]
fn write_that_no_node_accepts_is_discarded() {
    let mut run = cluster("raft", &[("nodes", "3")]);
    let old_leader = leader(&run);
    let follower = NodeId((old_leader.0 + 1) % 3);
    act(&mut run, Action::Isolate(follower));
    write(&mut run, 0, follower, 1);
    assert_eq!(fates_after(&mut run, 20_000), [Discarded]);
    assert_eq!(writes(&run)[0].peak_holders, NodeSet::EMPTY);
}

#[test]
fn register_write_is_pending_until_a_write_quorum_stores_it() {
    let params = [("read_before_write", "no"), ("anti_entropy", "yes")];
    let mut run = cluster("register", &params);
    act(&mut run, Action::Isolate(NodeId(0)));
    write(&mut run, 0, NodeId(0), 1);
    assert_eq!(fates_after(&mut run, 10_000), [Pending]);
    repair_everything(&mut run);
    assert_eq!(fates_after(&mut run, 10_000), [Committed]);
    write(&mut run, 0, NodeId(1), 2);
    assert_eq!(fates_after(&mut run, 10_000), [Committed, Committed]);
}

#[test]
fn register_write_is_lost_to_an_earlier_write_but_not_to_a_concurrent_one() {
    let params = [
        ("read_before_write", "no"),
        ("read", "1"),
        ("write", "1"),
        ("anti_entropy", "yes"),
    ];
    for (gap, second) in [(0, Committed), (500, Lost)] {
        let mut run = cluster("register", &params);
        act(&mut run, Action::Isolate(NodeId(2)));
        // Both get the same timestamp, and the higher node id wins.
        write(&mut run, 0, NodeId(2), 1);
        wait(&mut run, millis(gap));
        write(&mut run, 1, NodeId(0), 2);
        assert_eq!(fates_after(&mut run, 1_000), [Committed, Committed]);
        repair_everything(&mut run);
        assert_eq!(fates_after(&mut run, 10_000), [Committed, second]);
        let winner = (second == Lost).then_some(write_command(1));
        assert_eq!(writes(&run)[1].replaced_by, winner);
    }
}

#[test]
fn committed_write_is_lost_with_the_last_disk() {
    for protocol in ["raft", "register", "vote", "blockchain"] {
        let mut run = cluster(protocol, &[]);
        let node = run.cursor().monitor.last_leader().unwrap_or(NodeId(0));
        write(&mut run, 0, node, 1);
        for node in all_nodes(&run).iter() {
            assert_eq!(fates_after(&mut run, 30_000), [Committed], "{protocol}");
            act(&mut run, Action::LoseDisk(node));
        }
        let is_acknowledged = |(_, response)| response == Response::Done { value: None };
        let answer = run.requests().find_map(|request| request.answered);
        let expected = if answer.is_some_and(is_acknowledged) {
            Lost
        } else {
            Discarded
        };
        assert_eq!(fates_after(&mut run, 1_000), [expected], "{protocol}");
    }
}

#[test]
fn library_scenarios_lose_the_writes_that_they_are_about() {
    for id in [
        "blockchain-double-spend",
        "blockchain-partition",
        "ethereum-double-votes",
        "kafka-unclean-election",
        "mongodb-w1",
        "mysql-asynchronous",
        "redis-no-persistence",
        "redis-sentinel",
        "register-last-write-wins",
    ] {
        let mut entries = all_scenarios().iter();
        let entry = entries.find(|entry| entry.id == id);
        let file = entry.expect("the scenario is in the library").file();
        let mut run = open_scenario(&file.scenario());
        run.advance_to(file.expect.expect("the scenario has expectations").until);
        assert!(fates_after(&mut run, 0).contains(&Lost), "{id}");
    }
}
