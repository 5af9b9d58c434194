//! Tests of what the status says about writes that are blocked, discarded or lost.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::params::ParamValue;
use quorate_run::probe::diagnose;
use quorate_run::{Run, catalog, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_view::outcome::Severity;
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::manual::waiting_broadcasts;
use quorate_view::stage::{cluster_view, cluster_view_showing};
use quorate_view::status::{Advice, StatusKind, StatusLine, Tolerance, diagnosed_status, status};

pub const A: ClientId = ClientId(0);
pub const B: ClientId = ClientId(1);

/// A protocol's id and parameters.
pub type Setup = (&'static str, &'static [(&'static str, &'static str)]);

pub const VOTE: Setup = ("vote", &[("mode", "leaderless"), ("give_up_ms", "2000")]);

/// Returns a cluster that has committed x = 1. Its clients wait for three seconds.
pub fn cluster((protocol, params): Setup, nodes: u8) -> Run {
    let mut scenario = Scenario {
        schedule: Vec::new(),
        ..catalog::default_for_protocol(protocol)
    };
    scenario.clients.count = 2;
    scenario.clients.timeout = Micros::from_millis(3_000);
    let params = params.iter();
    let params = params.map(|(name, value)| ((*name).to_owned(), ParamValue::from_input(value)));
    scenario.params.extend(params);
    let nodes = ParamValue::Number(nodes.into());
    scenario.params.insert("nodes".to_owned(), nodes);
    let mut run = open(&scenario).expect("the scenario is valid");
    wait(&mut run, 5_000);
    write(&mut run, A, 1);
    wait(&mut run, 2_000);
    run
}

pub fn wait(run: &mut Run, millis: u64) {
    let now = run.position().at;
    run.advance_to(now.saturating_add(Micros::from_millis(millis)));
}

pub fn act(run: &mut Run, action: Action) {
    run.act(action).expect("the action is valid");
}

pub fn write_command(value: u32) -> Command {
    Command::Write { key: Key(0), value }
}

pub fn write(run: &mut Run, client: ClientId, value: u32) {
    request(run, client, None, write_command(value));
}

pub fn request_at(run: &mut Run, client: ClientId, node: u8, command: Command) {
    request(run, client, Some(NodeId(node)), command);
}

fn request(run: &mut Run, client: ClientId, node: Option<NodeId>, command: Command) {
    act(
        run,
        Action::RequestOnce {
            client,
            node,
            command,
            replicas: None,
        },
    );
}

/// Returns the leader, or else the first node, followed by the other nodes.
fn nodes_from_leader(run: &Run) -> Vec<NodeId> {
    let cluster = cluster_view(run);
    let leader = cluster.coordinator.filter(|_| cluster.has_leader);
    let replicas = cluster.nodes.iter().filter(|node| !node.is_service);
    let mut nodes: Vec<NodeId> = replicas.map(|node| node.id).collect();
    nodes.sort_by_key(|node| Some(*node) != leader);
    nodes
}

/// Partitions client B and `count` nodes, including the leader, from client A and the rest.
pub fn cut_off_leader(run: &mut Run, count: usize) {
    let nodes = nodes_from_leader(run);
    act(
        run,
        Action::Partition(nodes[..count].iter().copied().collect()),
    );
    for (client, node) in [(A, nodes[count]), (B, nodes[0])] {
        act(run, Action::PlaceClient { client, node });
    }
}

pub fn lines(run: &Run) -> Vec<String> {
    let text = diagnosed_status(run).to_plain_text(Lang::En);
    text.lines().map(str::to_owned).collect()
}

/// Returns the entries of the row of requests.
pub fn row(run: &Run) -> Vec<String> {
    let entries = status(run, &cluster_view(run), &[]).requests.entries;
    let texts = entries.iter().map(|entry| {
        [entry.title(), entry.summary()]
            .map(|text| render(&text, Lang::En))
            .join(" ")
    });
    texts.collect()
}

#[test]
fn read_is_reported_and_called_stale_if_it_has_missed_a_write() {
    let mut run = cluster(("raft", &[("reads", "stale")]), 5);
    cut_off_leader(&mut run, 2);
    wait(&mut run, 8_000);
    write(&mut run, A, 2);
    wait(&mut run, 2_000);
    for (client, expected) in [
        (A, "Answered. Client A read x = 2."),
        (
            B,
            "Stale read. Client B read x = 1, although x = 2 had been acknowledged.",
        ),
    ] {
        let node = None;
        let command = Command::Read { key: Key(0) };
        let read = Action::RequestOnce {
            client,
            node,
            command,
            replicas: None,
        };
        act(&mut run, read);
        wait(&mut run, 1_000);
        let lines = lines(&run);
        assert!(lines.iter().any(|line| line == expected), "{lines:?}");
    }
}

#[test]
fn blocked_write_is_not_announced_before_its_votes_have_arrived() {
    let mut run = cluster(VOTE, 7);
    cut_off_leader(&mut run, 3);
    write(&mut run, B, 3);
    let mut is_announced = false;
    for _ in 0..60 {
        wait(&mut run, 5);
        let text = status(&run, &cluster_view(&run), &[]).to_plain_text(Lang::En);
        is_announced = text.contains("Blocked");
        assert_eq!(is_announced, text.contains("3 of 7 votes"), "{text}");
    }
    assert!(is_announced);
}

#[test]
fn observers_are_not_counted_as_progress_toward_a_quorum() {
    let scenario = catalog::by_id("zab-observers").expect("the scenario exists");
    let mut run = open(&scenario).expect("the scenario is valid");
    wait(&mut run, 20_000);
    let lines = lines(&run);
    assert_eq!(
        lines,
        ["Blocked. x = 9 has only 1 voting node available, but 2 are needed."]
    );
}

#[test]
fn read_at_an_isolated_raft_leader_counts_its_heartbeat_replies() {
    let mut run = cluster(("raft", &[("reads", "index")]), 5);
    cut_off_leader(&mut run, 2);
    let client = B;
    let command = Command::Read { key: Key(0) };
    let node = Some(nodes_from_leader(&run)[0]);
    act(
        &mut run,
        Action::RequestOnce {
            client,
            node,
            command,
            replicas: None,
        },
    );
    wait(&mut run, 500);
    assert_eq!(
        lines(&run)[..1],
        ["Blocked. “read x” got only 2 of 5 replies: no majority."]
    );
}

#[test]
fn refusal_or_a_missing_leader_is_explained() {
    for (id, reason) in [
        ("kafka-not-enough-replicas", "too few replicas were in sync"),
        ("kafka-single-replica-isr", "can't reach a leader"),
        (
            "lock-fencing",
            "its fencing token was lower than the store's highest",
        ),
        ("paxos-backoff", "had to propose that instead of x = 7"),
        ("redis-min-replicas", "could reach too few replicas"),
    ] {
        let mut run = open(&catalog::by_id(id).expect("the scenario exists")).expect("it is valid");
        wait(&mut run, 130_000);
        let diagnosis = diagnose(&run);
        let lines = Vec::from_iter(run.requests().map(|request| {
            let choice = UserChoice {
                request: Some(request.id),
                node: None,
                recipient: None,
            };
            let cluster = cluster_view_showing(&run, Some(&diagnosis), choice);
            status(&run, &cluster, &[]).to_plain_text(Lang::En)
        }));
        assert!(lines.concat().contains(reason), "{id}: {lines:?}");
    }
}

/// Healing rescues a deposed leader's write only until the other side has replaced that leader.
#[test]
fn healing_is_advised_only_while_it_rescues_the_write() {
    for (setup, nodes, minority) in [(("raft", &[][..]), 5, 2), (("kafka_isr", &[][..]), 3, 1)] {
        let mut was_advised = Vec::new();
        for millis in [400, 2_900, 10_000] {
            let mut run = cluster(setup, nodes);
            cut_off_leader(&mut run, minority);
            write(&mut run, B, 2);
            wait(&mut run, millis);
            let is_advised = matches!(diagnosed_status(&run).advice, Some(Advice::Rescue { .. }));
            act(&mut run, Action::HealAll);
            wait(&mut run, 20_000);
            let status = diagnosed_status(&run);
            let is_committed = status.kind() == StatusKind::Committed;
            assert_eq!(
                is_advised, is_committed,
                "{setup:?} after {millis} ms: {status:?}"
            );
            was_advised.push(is_advised);
        }
        assert!(
            was_advised[0] && !was_advised[2],
            "{setup:?}: {was_advised:?}"
        );
    }
}

#[test]
fn lost_write_comes_first_until_the_next_request() {
    let mut run = cluster(("primary_backup", &[]), 5);
    cut_off_leader(&mut run, 2);
    write(&mut run, B, 3);
    wait(&mut run, 300);
    for _ in 0..200 {
        wait(&mut run, 50);
        let text = status(&run, &cluster_view(&run), &[]).to_plain_text(Lang::En);
        assert!(
            text.contains("can still be lost") || text.contains("at risk"),
            "{text}"
        );
    }
    write(&mut run, A, 2);
    wait(&mut run, 2_000);
    let during = lines(&run);
    assert!(during[1].starts_with("Write at risk."), "{during:?}");
    assert!(during[0].ends_with("has recorded x = 2."), "{during:?}");

    act(&mut run, Action::HealAll);
    wait(&mut run, 20_000);
    let after = lines(&run);
    assert!(
        after[0].starts_with("Lost. x = 3 was acknowledged"),
        "{after:?}"
    );
    assert_eq!(diagnosed_status(&run).kind(), StatusKind::Lost);

    write(&mut run, A, 4);
    wait(&mut run, 2_000);
    assert_eq!(diagnosed_status(&run).kind(), StatusKind::Committed);
}

/// Returns the reason that an example gives for violating durability, as soon as it does.
fn first_durability_violation(id: &str) -> String {
    let scenario = catalog::by_id(id).expect("the scenario exists");
    let mut run = open(&scenario).expect("the scenario is valid");
    let id = PropertyId::DecisionDurability;
    while run.cursor().monitor.violation(id).is_none() {
        assert!(run.position().step < 1_000, "durability is not violated");
        run.step_forward();
    }
    let mut properties = run.properties().into_iter();
    let durability = properties.find(|state| state.property.id == id);
    let reason = durability.expect("Raft guarantees durability").reason;
    quorate_core::i18n::render(&reason, Lang::En)
}

#[test]
fn figure_8_names_the_leader_that_lacks_the_entry() {
    assert_eq!(
        first_durability_violation("raft-figure-8"),
        "x = 4 was committed at log index 2 in term 4, but node 5 became the leader of term 5 without that entry."
    );
}

#[test]
fn deleted_entry_is_said_to_have_been_on_a_majority() {
    assert_eq!(
        first_durability_violation("raft-stale-append"),
        "x = 4 was committed at log index 2 and stored on nodes 1 and 2, but then node 2 lost it."
    );
}

#[test]
fn tolerated_failures_follow_a_membership_change() {
    for mode in [
        &[("membership_change", "single")],
        &[("membership_change", "joint")],
    ] {
        let mut run = cluster(("raft", mode), 5);
        let nodes = nodes_from_leader(&run);
        let node = nodes[0];
        let command = AdminCommand::Remove(nodes[4]);
        act(&mut run, Action::Admin { node, command });
        let key = run.probe_cache_key();
        for millis in [10, 1_000] {
            wait(&mut run, millis);
            let Some(Advice::Available { tolerance, .. }) = diagnosed_status(&run).advice else {
                panic!("{mode:?}: the cluster is available");
            };
            let count = 1;
            let all_up = true;
            assert_eq!(
                tolerance,
                Some(Tolerance::Failures { count, all_up }),
                "{mode:?}"
            );
        }
        assert_ne!(run.probe_cache_key(), key, "{mode:?}");
    }
}

#[test]
fn failure_on_either_side_is_hidden_before_a_question() {
    let mut run = cluster(("raft", &[]), 5);
    let committed = diagnosed_status(&run);
    let [before, after] =
        [committed.clone().before_answer(false), committed.clone()].map(|status| {
            status.lines[0]
                .request()
                .cloned()
                .expect("it is about the write")
        });
    // The reason could answer the question.
    assert_eq!((before.reason, after.reason.is_some()), (None, true));
    assert_eq!(before.progress, after.progress);
    assert_eq!(committed.before_answer(true).lines, [StatusLine::Quiz]);

    cut_off_leader(&mut run, 3);
    assert_eq!(
        diagnosed_status(&run).before_answer(false).lines,
        [StatusLine::Quiz]
    );
    write(&mut run, B, 2);
    wait(&mut run, 500);
    write(&mut run, A, 3);
    wait(&mut run, 100);
    let status = diagnosed_status(&run);
    assert_eq!(status.lines[1].severity(), Severity::Failure, "{status:?}");
    let hidden = status.before_answer(false);
    assert_eq!(
        (hidden.lines, hidden.advice),
        (vec![StatusLine::Quiz], None)
    );
}

#[test]
fn byzantine_quorum_is_not_called_a_majority() {
    let mut run = open(&catalog::default_for_protocol("pbft")).expect("the scenario is valid");
    wait(&mut run, 5_000);
    for node in [2, 3] {
        act(&mut run, Action::Kill(NodeId(node)));
    }
    write(&mut run, A, 3);
    for _ in 0..40 {
        wait(&mut run, 250);
        let text = lines(&run).join(" ");
        assert!(
            (text.contains("2 nodes") || text.contains("2 of 4")) && !text.contains("majority"),
            "{text}"
        );
    }
}

#[test]
fn no_repair_is_advised_once_the_only_value_is_chosen() {
    let mut run = cluster(("paxos", &[("mode", "single")]), 5);
    assert_eq!(diagnosed_status(&run).advice, Some(Advice::Settled(Key(0))));
    for node in 2..5 {
        act(&mut run, Action::Kill(NodeId(node)));
    }
    write(&mut run, A, 2);
    wait(&mut run, 1_000);
    assert_eq!(diagnosed_status(&run).advice, Some(Advice::Settled(Key(0))));
}

#[test]
fn node_without_a_local_quorum_is_not_said_to_complete_writes() {
    let params = &[("datacenters", "2"), ("quorum_scope", "local")];
    let mut run = cluster(("register", params), 6);
    act(
        &mut run,
        Action::Partition([0, 1].map(NodeId).into_iter().collect()),
    );
    let Some(Advice::Available { serving, .. }) = diagnosed_status(&run).advice else {
        panic!("the cluster is available");
    };
    assert_eq!(serving, NodeSet::all(6).without(NodeId(2)));
}

#[test]
fn chosen_value_is_not_called_settled_if_a_rule_is_disabled() {
    let scenario = catalog::by_id("paxos-ignore-accepted").expect("it is built in");
    let mut run = open(&scenario).expect("the scenario is valid");
    for _ in 0..40 {
        wait(&mut run, 50);
        let advice = diagnosed_status(&run).advice;
        assert!(!matches!(advice, Some(Advice::Settled(_))));
    }
}

#[test]
fn write_that_loses_on_arrival_is_not_said_to_be_recorded() {
    let params = &[
        ("replicas", "1"),
        ("read", "1"),
        ("write", "1"),
        ("versions", "clock"),
        ("read_before_write", "false"),
    ];
    let mut run = cluster(("register", params), 2);
    // Node 1 is the only replica. It stores x = 3 while the older x = 2 waits at node 2.
    act(&mut run, Action::Manual(true));
    for (client, node, value) in [(A, 1, 2), (B, 0, 3)] {
        request_at(&mut run, client, node, write_command(value));
        wait(&mut run, 500);
    }
    while let Some(broadcast) = waiting_broadcasts(&run).pop() {
        act(&mut run, Action::Deliver(broadcast.messages[0].key));
        wait(&mut run, 500);
    }
    let text = lines(&run).join("\n");
    assert!(text.contains("x = 2 was overtaken by x = 3"), "{text}");
}
