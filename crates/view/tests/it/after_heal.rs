//! Tests of what the screen says once a partition has healed.

use std::assert_matches;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_run::outlook::{RequestOutlook, request_outlook};
use quorate_run::{Run, catalog};
use quorate_sim::action::Action;
use quorate_test_support::{millis, open_scenario, scenario_with};
use quorate_view::outcome::ClientOutcome;
use quorate_view::stage::cluster_sizes::ClusterSizes;
use quorate_view::stage::cluster_view;
use quorate_view::status::{Remark, diagnosed_status};

use crate::write_status::{
    A, B, VOTE, act, cluster, cut_off_leader, lines, row, wait, write, write_command,
};

/// Partitions client B and `count` nodes off, writes x = 2 there and x = 3 on the other side, and
/// heals the network after `duration_ms`.
fn write_on_both_sides_and_heal(run: &mut Run, count: usize, duration_ms: u64) {
    cut_off_leader(run, count);
    write(run, B, 2);
    wait(run, 300);
    write(run, A, 3);
    wait(run, duration_ms);
    act(run, Action::HealAll);
}

/// Returns the heading, the summary and the briefest result of each tally.
fn cards(run: &Run) -> Vec<String> {
    let cluster = cluster_view(run);
    let cards = cluster
        .counts
        .iter()
        .filter(|count| !count.is_background)
        .map(|count| {
            let result = count.attempt.result(&cluster.vocabulary).text;
            let heading = count.attempt.heading();
            let texts = [Some(&heading), count.summary().last(), result.last()]
                .map(|text| render(text.expect("there is a wording"), Lang::En));
            texts.join(" | ")
        });
    cards.collect()
}

fn open_pbft() -> Run {
    let mut scenario = scenario_with("pbft", &[]);
    scenario.schedule.clear();
    (scenario.clients.count, scenario.clients.timeout) = (2, millis(6_000));
    open_scenario(&scenario)
}

#[test]
fn order_is_told_whichever_side_writes_first_and_however_long_the_pause() {
    for (first, second) in [(A, B), (B, A)] {
        for pause_ms in [0, 300, 2_000] {
            let mut run = cluster(("vote", &[("mode", "leaderless")]), 7);
            let value = |client| if client == A { 2 } else { 3 };
            cut_off_leader(&mut run, 3);
            write(&mut run, first, value(first));
            wait(&mut run, pause_ms);
            write(&mut run, second, value(second));
            wait(&mut run, 500);
            act(&mut run, Action::HealAll);
            wait(&mut run, 5_000);
            let row = row(&run);
            let case = format!("{first:?} first, {pause_ms} ms: {row:?}");
            assert_eq!(row[1], "A: x = 2 committed", "{case}");
            assert!(row[2].starts_with("B: x = 3 "), "{case}");
            assert!(row[2].ends_with("committed · on all 7"), "{case}");
        }
    }
}

#[test]
fn broadcasts_are_listed_without_an_order() {
    let mut scenario = scenario_with("broadcast", &[]);
    scenario.schedule.clear();
    scenario.clients.count = 2;
    let mut run = open_scenario(&scenario);
    write(&mut run, A, 1);
    wait(&mut run, 1_000);
    act(&mut run, Action::Isolate(NodeId(3)));
    for (client, node, value) in [(A, NodeId(0), 2), (B, NodeId(3), 3)] {
        act(&mut run, Action::PlaceClient { client, node });
        let node = Some(node);
        let command = Command::Write { key: Key(0), value };
        act(
            &mut run,
            Action::RequestOnce {
                client,
                node,
                command,
                replicas: None,
            },
        );
        wait(&mut run, 1_000);
    }
    act(&mut run, Action::HealAll);
    wait(&mut run, 10_000);
    assert_eq!(lines(&run), ["Healed. All 4 have x = 2."]);
    assert!(!diagnosed_status(&run).requests.is_ordered);
    assert!(row(&run)[1].ends_with("on all 4"), "{:?}", row(&run));
}

#[test]
fn both_failed_writes_are_reported_until_the_heal() {
    for setup in [VOTE, ("register", &[])] {
        for pause_ms in [0, 300, 5_000] {
            let mut run = cluster(setup, 7);
            act(&mut run, Action::Kill(NodeId(6)));
            cut_off_leader(&mut run, 3);
            write(&mut run, A, 2);
            wait(&mut run, pause_ms);
            write(&mut run, B, 3);
            wait(&mut run, 5_000);
            let lines = lines(&run);
            let case = format!("{setup:?}, {pause_ms} ms: {lines:?}");
            assert_eq!(lines.len(), 2, "{case}");
            for write in ["x = 2 got", "x = 3 got"] {
                let reports_failure =
                    |line: &String| line.starts_with("Failed.") && line.contains(write);
                assert!(lines.iter().any(reports_failure), "{case}");
            }
            assert_eq!(cards(&run).len(), 2, "{case}");

            act(&mut run, Action::HealAll);
            wait(&mut run, 5_000);
            let chart = cluster_view(&run).chart(0).expect("it has a chart");
            assert_eq!(
                render(&chart.result.text[0], Lang::En),
                "6 of 7 up: a majority"
            );
            let entries = diagnosed_status(&run).requests.entries;
            let fates = Vec::from_iter(entries[1..].iter().map(|entry| entry.outcome.has_failed()));
            assert_eq!(fates, [true; 2], "{case}");
        }
    }
}

#[test]
fn unfinished_write_is_listed_where_it_was_sent() {
    let mut run = cluster(("register", &[("anti_entropy", "yes")]), 5);
    let client = B;
    let node = NodeId(4);
    let value = 2;
    act(&mut run, Action::PlaceClient { client, node });
    let node = Some(node);
    let command = Command::Write { key: Key(0), value };
    act(
        &mut run,
        Action::RequestOnce {
            client,
            node,
            command,
            replicas: None,
        },
    );
    while run.local_value(NodeId(4), Key(0)) != Some(value) {
        run.step_forward();
    }
    act(&mut run, Action::Isolate(NodeId(4)));
    write(&mut run, A, 3);
    wait(&mut run, 5_000);
    assert_eq!(
        row(&run)[1..],
        [
            "B: x = 2 timed out, but pending · visible on 1 node",
            "A: x = 3 committed · visible on 4 nodes"
        ]
    );
    act(&mut run, Action::HealAll);
    wait(&mut run, 10_000);
    assert_eq!(run.local_value(NodeId(0), Key(0)), Some(2));
}

#[test]
fn write_is_not_written_off_while_it_can_get_its_votes() {
    let mut run = open_pbft();
    cut_off_leader(&mut run, 2);
    write(&mut run, B, 2);
    wait(&mut run, 7_000);
    let liveness = |run: &Run| request_outlook(run, &run.reported_requests()[0], None);
    assert!(liveness(&run).is_stuck());
    act(&mut run, Action::HealAll);
    assert_eq!(liveness(&run), RequestOutlook::Proceeding);
}

#[test]
fn view_change_that_no_one_joins_is_explained() {
    let mut run = open_pbft();
    write_on_both_sides_and_heal(&mut run, 1, 8_000);
    wait(&mut run, 5_000);
    let cards = cards(&run);
    assert!(
        cards
            .iter()
            .any(|card| card.ends_with("1 of 4 | no one else asks")),
        "{cards:?}"
    );
    let remarks = diagnosed_status(&run).remarks;
    let is_dissent =
        |remark: &Remark| matches!(remark, Remark::Dissent(dissent) if dissent.node == NodeId(0));
    assert!(remarks.iter().any(is_dissent), "{remarks:?}");
}

#[test]
fn stale_read_is_marked() {
    let mut run =
        open_scenario(&catalog::by_id("register-small-write-quorum").expect("it is built in"));
    wait(&mut run, 3_000);
    let cluster = cluster_view(&run);
    assert_matches!(
        cluster.clients[B.index()].outcome,
        ClientOutcome::Read {
            missed: Some(_),
            ..
        }
    );
    // The disabled rule that causes it also shows in the top bar.
    let steppers = ClusterSizes::new(&run.protocol_info(), &cluster).steppers;
    let effective: Vec<_> = steppers
        .iter()
        .map(|stepper| (stepper.symbol, stepper.effective))
        .collect();
    assert_eq!(effective, [("N", None), ("R", None), ("W", Some(2))]);
}

#[test]
fn top_bar_follows_joint_consensus() {
    let mut run = cluster(
        ("raft", &[("membership_change", "joint"), ("voters", "3")]),
        5,
    );
    let label = |run: &Run| {
        let sizes = ClusterSizes::new(&run.protocol_info(), &cluster_view(run));
        render(&sizes.quorum_label().expect("Raft has a quorum"), Lang::En)
    };
    let mut labels = vec![label(&run)];
    let node = run.newest_leader().expect("a leader has been elected");
    let command = AdminCommand::SetVoters(NodeSet::all(5));
    act(&mut run, Action::Admin { node, command });
    for _ in 0..200 {
        run.step_forward();
        labels.push(label(&run));
    }
    labels.dedup();
    assert_eq!(labels.first().map(String::as_str), Some("quorum: 2"));
    assert!(
        labels
            .iter()
            .any(|label| label == "quorum: 2 old and 3 new"),
        "{labels:?}"
    );
    assert_eq!(labels.last().map(String::as_str), Some("quorum: 3"));
}

#[test]
fn pending_writes_fold_after_the_current_value() {
    let mut run = cluster(VOTE, 5);
    write(&mut run, A, 2);
    wait(&mut run, 1_000);
    write(&mut run, A, 3);
    write(&mut run, B, 4);
    for kept in [&[2, 3, 4][..], &[3, 4]] {
        let row = diagnosed_status(&run).requests;
        let row = row.folded_until(|row| row.entries.len() <= kept.len());
        let commands = row.entries.iter().map(|entry| entry.command);
        assert!(
            commands.eq(kept.iter().copied().map(write_command)),
            "{row:?}"
        );
        assert_eq!(row.folded, 4 - kept.len());
    }
}

#[test]
fn row_is_absent_before_an_answer_and_under_load() {
    let run = cluster(VOTE, 5);
    for is_asked in [false, true] {
        assert_eq!(
            diagnosed_status(&run)
                .before_answer(is_asked)
                .requests
                .entries,
            []
        );
    }
    let mut scenario = run.scenario();
    scenario.clients.request_interval = Some(millis(100));
    let mut run = open_scenario(&scenario);
    wait(&mut run, 1_000);
    assert!(run.requests().next().is_some() && row(&run).is_empty());
}
