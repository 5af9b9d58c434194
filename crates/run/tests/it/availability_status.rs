//! Tests of the status line, the phase chart and the availability diagnosis.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_core::op::{Command, Key};
use quorate_protocols::params::ParamValue;
use quorate_protocols::view_model::phases::Progress;
use quorate_protocols::view_model::{Scene, VerdictKind};
use quorate_run::probe::advice_on;
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::{Scenario, catalog};

fn vote(mode: &str, needed: &str) -> Scenario {
    let mut scenario = catalog::vote(mode, 5);
    let rule = ParamValue::Word(needed.to_owned());
    scenario.params.insert("threshold".to_owned(), rule);
    scenario
}

fn opened(scenario: &Scenario, millis: u64) -> Run {
    let mut player = open(scenario).expect("the scenario is valid");
    player.advance_to(Micros::from_millis(millis));
    player
}

fn wait(player: &mut Run, millis: u64) {
    let until = player.moment().at.plus(Micros::from_millis(millis));
    player.advance_to(until);
}

fn ask(player: &mut Run) {
    let request = Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Write {
            key: Key(0),
            value: 9,
        },
    };
    player.act(request).expect("requests are always valid");
}

fn kill(player: &mut Run, node: u8) {
    player
        .act(Action::Kill(NodeId(node)))
        .expect("the node is up");
}

#[test]
fn a_confirmation_of_what_nobody_proposes_any_more_decides_nothing() {
    let mut confirmed = 0;
    for late in 0..40 {
        let mut player = opened(&vote("leaderless", "majority"), 1_000);
        ask(&mut player);
        wait(&mut player, 2 * late);
        kill(&mut player, 0);
        for _ in 0..40 {
            wait(&mut player, 3);
            let Scene {
                progress, verdict, ..
            } = player.stage().scene;
            if verdict.kind != VerdictKind::Committed {
                assert!(!progress.is_lit(2), "{late}: nothing is decided");
                confirmed += 1;
            }
        }
    }
    assert!(confirmed > 100);
}

#[test]
fn the_chart_is_not_at_its_end_while_somebody_waits() {
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut player = opened(&vote(mode, "majority"), 1_000);
        ask(&mut player);
        wait(&mut player, 2_000);
        assert_eq!(player.stage().scene.progress, Progress::END, "{mode}");
        kill(&mut player, 0);
        wait(&mut player, 3_000);
        ask(&mut player);
        let mut waited = 0;
        loop {
            wait(&mut player, 5);
            let history = player.history(9);
            let asked = history.last().expect("the request is in the history");
            if asked.answered.is_some() {
                break;
            }
            assert_ne!(player.stage().scene.progress, Progress::END, "{mode}");
            waited += 1;
        }
        assert!(waited > 5, "{mode}");
    }
}

#[test]
fn a_request_that_gets_nowhere_is_told_of() {
    let mut player = opened(&vote("coordinator", "majority"), 1_000);
    ask(&mut player);
    wait(&mut player, 1);
    assert_eq!(player.stage().scene.verdict.head.key, key!("verdict.asked"));
    wait(&mut player, 1_000);
    assert_eq!(player.stage().scene.verdict.kind, VerdictKind::Committed);
    kill(&mut player, 0);
    wait(&mut player, 4_000);
    ask(&mut player);
    let mut waited = false;
    for _ in 0..300 {
        wait(&mut player, 5);
        let Scene { verdict, .. } = player.stage().scene;
        waited |= verdict.head.key == key!("verdict.waiting");
    }
    assert!(
        waited,
        "the request to the crashed node is reported as waiting"
    );
}

/// A request is reported as in progress even though it involves no vote.
#[test]
fn a_request_that_a_node_works_on_is_told_of() {
    let mut player = at_rest("lock", "", 3);
    ask(&mut player);
    let mut said = Vec::new();
    for _ in 0..100 {
        wait(&mut player, 10);
        said.push(player.stage().scene.verdict.body.key);
    }
    said.dedup();
    let expected = [
        key!("verdict.asked.body"),
        key!("verdict.waiting.for"),
        key!("present.committed"),
    ];
    assert_eq!(said, expected);
}

#[test]
fn the_dial_of_what_is_kept_never_goes_back() {
    for mode in ["coordinator", "leaderless"] {
        let mut player = opened(&vote(mode, "majority"), 1_000);
        ask(&mut player);
        let mut dots = Vec::new();
        let mut late = false;
        let mut most = 0;
        for _ in 0..1_000 {
            wait(&mut player, 1);
            player.dots(&mut dots);
            let to_the_third = dots.iter().find_map(|dot| {
                let key = player.message(dot.message)?.key;
                (key.to == NodeId(2).into() && key.from == NodeId(0).into()).then_some(key)
            });
            if let Some(message) = to_the_third.filter(|_| !late) {
                let by = Micros::from_millis(400);
                player
                    .act(Action::Delay { message, by })
                    .expect("the message is in flight");
                late = true;
            }
            let scene = player.stage().scene;
            let tally = scene
                .tally
                .filter(|tally| tally.title.key == key!("tally.kept"));
            let have = tally.map_or(most, |tally| tally.yes.len());
            assert!(have >= most, "{mode}: from {most} to {have}");
            most = have;
        }
        assert!(late && most == 5, "{mode}: {most}");
    }
}

#[test]
fn nothing_can_be_committed_where_all_is_lost() {
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut scenario = vote(mode, "majority");
        scenario.network.loss_permille = 1_000;
        let player = opened(&scenario, 10);
        assert!(advice_on(&player).blocked, "{mode}");
    }
}

/// Returns an idle cluster that has served one write.
fn at_rest(protocol: &str, mode: &str, nodes: u8) -> Run {
    let mut scenario = Scenario {
        plan: Vec::new(),
        ..catalog::plain(protocol)
    };
    let nodes = ParamValue::Number(nodes.into());
    scenario.params.insert("nodes".to_owned(), nodes);
    if !mode.is_empty() {
        let mode = ParamValue::Word(mode.to_owned());
        scenario.params.insert("mode".to_owned(), mode);
    }
    let mut player = opened(&scenario, 5_000);
    ask(&mut player);
    wait(&mut player, 5_000);
    player
}

/// Applies the actions, sends a write, and returns the diagnosis in English two seconds later.
fn advice_after(player: &mut Run, deeds: &[Action]) -> String {
    player.act_together(deeds).expect("the actions are valid");
    ask(player);
    wait(player, 2_000);
    render(&advice_on(player).say(), Lang::En)
}

fn nodes(labels: std::ops::RangeInclusive<u8>) -> impl Iterator<Item = NodeId> {
    labels.map(|label| NodeId(label - 1))
}

#[test]
fn a_replaced_primary_that_goes_on_is_not_counted_upon() {
    // The deposed primary still responds, but must not count toward fault tolerance.
    let scenario = catalog::named("redis-sentinel").expect("the scenario exists");
    let said = advice_on(&opened(&scenario, 2_600)).say();
    assert_eq!(
        render(&said, Lang::En),
        "Any 2 nodes can fail, and writes still succeed."
    );
}

#[test]
fn every_protocol_gets_the_same_advice_for_the_same_faults() {
    let kill = |labels| nodes(labels).map(Action::Kill).collect::<Vec<_>>();
    let pause = |labels| nodes(labels).map(Action::Pause).collect::<Vec<_>>();
    let split = |labels| vec![Action::Split(nodes(labels).collect())];
    let table = [
        (5, vec![], "Any 2 nodes can fail, and writes still succeed."),
        (
            5,
            kill(4..=5),
            "If any of nodes 1, 2 and 3 fails, writes stop.",
        ),
        (
            5,
            kill(3..=5),
            "For now, “x = 9” cannot be answered. To fix that, restart one of nodes 3, 4 and 5.",
        ),
        (
            5,
            kill(2..=5),
            "For now, “x = 9” cannot be answered. To fix that, restart any 2 of nodes 2, 3, 4 and 5.",
        ),
        (
            5,
            pause(3..=5),
            "For now, “x = 9” cannot be answered. To fix that, resume one of nodes 3, 4 and 5.",
        ),
        (
            5,
            split(4..=5),
            "Only nodes 1, 2 and 3 can go on accepting writes. If any of nodes 1, 2 and 3 fails, writes stop.",
        ),
        (
            4,
            split(3..=4),
            "For now, “x = 9” cannot be answered. To fix that, heal the links.",
        ),
        (
            31,
            vec![],
            "Any 15 nodes can fail, and writes still succeed.",
        ),
        (
            31,
            kill(12..=31),
            "For now, “x = 9” cannot be answered. To fix that, restart any 5 of nodes 12–31.",
        ),
    ];
    let protocols = [
        ("vote", "coordinator"),
        ("vote", "peer"),
        ("vote", "leaderless"),
        ("paxos", "multi"),
        ("raft", ""),
    ];
    for (protocol, mode) in protocols {
        for (size, deeds, expected) in &table {
            let mut player = at_rest(protocol, mode, *size);
            let said = advice_after(&mut player, deeds);
            assert_eq!(said, *expected, "{protocol} {mode}");
        }
    }
}

/// With a commit quorum of one but majority elections, a minority can make progress only while it
/// has the current leader.
#[test]
fn whoever_leads_counts_for_more_where_an_election_takes_more_votes() {
    let mut player = opened(&vote("coordinator", "one"), 1_000);
    let advice = advice_on(&player);
    assert_eq!((advice.blocked, advice.spare), (false, 2));
    let others = nodes(2..=4).map(Action::Kill).collect::<Vec<_>>();
    let said = advice_after(&mut player, &others);
    let expected = "If node 1 fails, writes stop.";
    assert_eq!(said, expected);
}

/// Returns an idle cluster with the given parameters.
fn copying(protocol: &str, settings: &[(&str, &str)]) -> Run {
    let mut scenario = Scenario {
        plan: Vec::new(),
        ..catalog::plain(protocol)
    };
    let settings = settings.iter();
    let settings = settings.map(|(name, value)| ((*name).to_owned(), ParamValue::typed(value)));
    scenario.params.extend(settings);
    opened(&scenario, 5_000)
}

/// Right after a restart the primary assumes that its replicas are up and accepts one write, but no
/// more.
#[test]
fn a_primary_that_refuses_writes_without_its_replicas_is_not_enough() {
    let mut player = copying("primary", &[("voters", "nobody"), ("min", "1")]);
    let all: Vec<Action> = nodes(1..=3).map(Action::Kill).collect();
    assert_eq!(
        advice_after(&mut player, &all),
        "For now, “x = 9” cannot be answered. To fix that, restart nodes 1 and 2."
    );
}

/// Restarted followers rejoin the ISR without any user action, which must invalidate the cached
/// diagnosis.
#[test]
fn what_has_changed_by_itself_is_looked_at_again() {
    let mut player = copying("insync", &[]);
    let followers = || nodes(2..=3);
    let kill: Vec<Action> = followers().map(Action::Kill).collect();
    advice_after(&mut player, &kill);
    wait(&mut player, 5_000);
    let restart: Vec<Action> = followers().map(Action::Restart).collect();
    player
        .act_together(&restart)
        .expect("the followers are down");
    let said = |player: &Run| render(&advice_on(player).say(), Lang::En);
    let before = player.occasion();
    assert_eq!(said(&player), "If node 1 fails, writes stop.");
    wait(&mut player, 2_000);
    assert_eq!(said(&player), "Any single node is enough for writes.");
    assert_ne!(player.occasion(), before);
}
