//! Tests of the status line, the phase chart and the availability diagnosis.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::params::ParamValue;
use quorate_run::probe::diagnose;
use quorate_run::{Run, catalog, open};
use quorate_sim::action::Action;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;
use quorate_test_support::scenario_with;
use quorate_view::diagram::message_detail;
use quorate_view::outcome::{Activity, Commit, RequestOutcome, RequestProgress};
use quorate_view::stage::count::Transit;
use quorate_view::stage::phases::PhaseChartState;
use quorate_view::stage::{cluster_view, in_flight_messages};
use quorate_view::status::{Status, StatusKind, StatusLine, diagnosed_status};

fn vote(mode: &str, threshold: &str) -> Scenario {
    let mut scenario = catalog::vote(mode, 5);
    let rule = ParamValue::Text(threshold.to_owned());
    scenario.params.insert("threshold".to_owned(), rule);
    scenario
}

fn run_until_ms(scenario: &Scenario, millis: u64) -> Run {
    let mut run = open(scenario).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(millis));
    run
}

fn advance_ms(run: &mut Run, millis: u64) {
    let until = run
        .position()
        .at
        .saturating_add(Micros::from_millis(millis));
    run.advance_to(until);
}

fn submit_write(run: &mut Run) {
    let request = Action::Request {
        client: ClientId(0),
        node: None,
        command: Command::Write {
            key: Key(0),
            value: 9,
        },
        replicas: None,
    };
    run.act(request).expect("requests are always valid");
}

fn kill(run: &mut Run, node: u8) {
    run.act(Action::Kill(NodeId(node))).expect("the node is up");
}

/// Returns the status without a diagnosis.
fn status(run: &Run) -> Status {
    quorate_view::status::status(run, &cluster_view(run), &[])
}

/// Returns the progress of the request in the first line of the status, if there is one.
fn progress(run: &Run) -> Option<RequestProgress> {
    match status(run).lines.swap_remove(0) {
        StatusLine::Request(RequestOutcome { progress, .. }) => Some(progress),
        _ => None,
    }
}

fn advice(run: &Run) -> String {
    let advice = diagnosed_status(run).text(Lang::En).advice;
    advice.unwrap_or_default()
}

#[test]
fn ack_for_abandoned_proposal_is_not_shown_as_decided() {
    let mut undecided_samples = 0;
    for crash_delay in 0..40 {
        let mut run = run_until_ms(&vote("leaderless", "majority"), 1_000);
        submit_write(&mut run);
        advance_ms(&mut run, 2 * crash_delay);
        kill(&mut run, 0);
        for _ in 0..40 {
            advance_ms(&mut run, 3);
            if status(&run).kind() != StatusKind::Committed {
                let progress = cluster_view(&run).progress;
                assert!(!progress.is_active(2), "{crash_delay}: nothing is decided");
                undecided_samples += 1;
            }
        }
    }
    assert!(undecided_samples > 100);
}

#[test]
fn phase_chart_is_unfinished_while_request_is_pending() {
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut run = run_until_ms(&vote(mode, "majority"), 1_000);
        submit_write(&mut run);
        advance_ms(&mut run, 2_000);
        assert_eq!(cluster_view(&run).progress, PhaseChartState::END, "{mode}");
        kill(&mut run, 0);
        advance_ms(&mut run, 3_000);
        submit_write(&mut run);
        let mut waited = 0;
        loop {
            advance_ms(&mut run, 5);
            let history = run.history(9);
            let request = history.last().expect("the request is in the history");
            if request.answered.is_some() {
                break;
            }
            assert_ne!(cluster_view(&run).progress, PhaseChartState::END, "{mode}");
            waited += 1;
        }
        assert!(waited > 5, "{mode}");
    }
}

#[test]
fn stalled_request_is_reported() {
    let mut run = run_until_ms(&vote("coordinator", "majority"), 1_000);
    submit_write(&mut run);
    advance_ms(&mut run, 1);
    assert_eq!(
        progress(&run),
        Some(RequestProgress::UnderWay(Activity::Sent))
    );
    advance_ms(&mut run, 1_000);
    assert_eq!(status(&run).kind(), StatusKind::Committed);
    kill(&mut run, 0);
    advance_ms(&mut run, 4_000);
    submit_write(&mut run);
    let mut waited = false;
    for _ in 0..300 {
        advance_ms(&mut run, 5);
        waited |=
            progress(&run) == Some(RequestProgress::UnderWay(Activity::Waiting { node: None }));
    }
    assert!(
        waited,
        "the request to the crashed node is reported as waiting"
    );
}

/// A request is reported as in progress even though it involves no vote.
#[test]
fn request_in_progress_is_reported() {
    let mut run = idle_cluster("lock", "", 3);
    submit_write(&mut run);
    let mut stages = Vec::new();
    for _ in 0..100 {
        advance_ms(&mut run, 10);
        stages.push(match progress(&run) {
            Some(RequestProgress::UnderWay(Activity::Sent)) => "sent",
            Some(RequestProgress::UnderWay(Activity::Waiting { node: Some(_) })) => "processing",
            Some(RequestProgress::Committed(_)) => "committed",
            other => panic!("{other:?}"),
        });
    }
    stages.dedup();
    assert_eq!(stages, ["sent", "processing", "committed"]);
}

#[test]
fn committed_status_names_the_nodes_of_the_highlighted_quorum() {
    let votes = ["coordinator", "peer", "leaderless"].map(|mode| vote(mode, "majority"));
    let others = ["raft", "paxos", "register", "zab"].map(catalog::default_for_protocol);
    for mut scenario in votes.into_iter().chain(others) {
        scenario.schedule.clear();
        let mut run = run_until_ms(&scenario, 2_000);
        submit_write(&mut run);
        let mut checked = 0;
        for _ in 0..200 {
            advance_ms(&mut run, 3);
            let Some(RequestProgress::Committed(Commit::Quorum(named))) = progress(&run) else {
                continue;
            };
            let cluster = cluster_view(&run);
            let shown = cluster
                .spotlight
                .current_tally()
                .expect("the quorum stays on the stage");
            assert_eq!(named.tally.yes, shown.tally.yes, "{}", scenario.protocol);
            checked += 1;
        }
        assert!(checked > 0, "{} commits nothing", scenario.protocol);
    }
}

#[test]
fn replica_count_is_monotonic_with_delayed_messages() {
    for mode in ["coordinator", "leaderless"] {
        let mut run = run_until_ms(&vote(mode, "majority"), 1_000);
        submit_write(&mut run);
        let mut in_flight = Vec::new();
        let mut delayed = false;
        let mut previous = 0;
        for _ in 0..1_000 {
            advance_ms(&mut run, 1);
            in_flight_messages(&run, &mut in_flight);
            let to_third_node = in_flight.iter().find_map(|message| {
                let key = message_detail(&run, message.message)?.key;
                (key.to == NodeId(2).into() && key.from == NodeId(0).into()).then_some(key)
            });
            if let Some(message) = to_third_node.filter(|_| !delayed) {
                let by = Micros::from_millis(400);
                run.act(Action::Delay { message, by })
                    .expect("the message is in flight");
                delayed = true;
            }
            let write = run.requests().next_back().and_then(|request| request.fate);
            let count = write.expect("the write has a fate").holders.len();
            assert!(count >= previous, "{mode}: from {previous} to {count}");
            previous = count;
        }
        assert!(delayed && previous == 5, "{mode}: {previous}");
    }
}

#[test]
fn total_message_loss_is_diagnosed_as_blocked() {
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut scenario = vote(mode, "majority");
        scenario.network.loss_permille = 1_000;
        let run = run_until_ms(&scenario, 10);
        assert!(diagnose(&run).blocked, "{mode}");
    }
}

/// Returns an idle cluster that has served one write.
fn idle_cluster(protocol: &str, mode: &str, nodes: u8) -> Run {
    let mut scenario = Scenario {
        schedule: Vec::new(),
        ..catalog::default_for_protocol(protocol)
    };
    let nodes = ParamValue::Number(nodes.into());
    scenario.params.insert("nodes".to_owned(), nodes);
    if !mode.is_empty() {
        let mode = ParamValue::Text(mode.to_owned());
        scenario.params.insert("mode".to_owned(), mode);
    }
    let mut run = run_until_ms(&scenario, 5_000);
    submit_write(&mut run);
    advance_ms(&mut run, 5_000);
    run
}

/// Applies the actions, sends a write, and returns the advice in English two seconds later.
fn diagnosis_after(run: &mut Run, actions: &[Action]) -> String {
    run.act_as_group(actions).expect("the actions are valid");
    submit_write(run);
    advance_ms(run, 2_000);
    advice(run)
}

fn nodes(labels: std::ops::RangeInclusive<u8>) -> impl Iterator<Item = NodeId> {
    labels.map(|label| NodeId(label - 1))
}

#[test]
fn deposed_primary_does_not_count_as_available() {
    // The deposed primary still responds, but must not count toward fault tolerance.
    let scenario = catalog::by_id("redis-sentinel").expect("the scenario exists");
    let diagnosis = diagnose(&run_until_ms(&scenario, 2_600));
    assert_eq!(
        (diagnosis.tolerated_failures, diagnosis.critical.len()),
        (2, 0)
    );
}

#[test]
fn majority_protocols_get_the_same_diagnosis() {
    let kill = |labels| nodes(labels).map(Action::Kill).collect::<Vec<_>>();
    let pause = |labels| nodes(labels).map(Action::Pause).collect::<Vec<_>>();
    let partition = |labels| vec![Action::Partition(nodes(labels).collect())];
    let table = [
        (5, vec![], "Writes can continue if 2 nodes fail."),
        (5, kill(4..=5), "If node 1, 2 or 3 fails, writes stop."),
        (5, kill(3..=5), "To commit x = 9, restart node 3, 4 or 5."),
        (
            5,
            kill(2..=5),
            "To commit x = 9, restart any 2 of nodes 2, 3, 4 and 5.",
        ),
        (5, pause(3..=5), "To commit x = 9, resume node 3, 4 or 5."),
        (
            5,
            partition(4..=5),
            "Only nodes 1, 2 and 3 can still complete writes. If node 1, 2 or 3 fails, writes stop.",
        ),
        (4, partition(3..=4), "To commit x = 9, heal the network."),
        (31, vec![], "Writes can continue if 15 nodes fail."),
        (
            31,
            kill(12..=31),
            "To commit x = 9, restart any 5 of nodes 12–31.",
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
        for (size, actions, expected) in &table {
            let mut run = idle_cluster(protocol, mode, *size);
            let text = diagnosis_after(&mut run, actions);
            assert_eq!(text, *expected, "{protocol} {mode}");
        }
    }
}

/// With a commit quorum of one but majority elections, a minority can make progress only while it
/// has the current leader.
#[test]
fn leader_is_critical_when_election_quorum_is_larger() {
    let mut run = run_until_ms(&vote("coordinator", "one"), 1_000);
    let diagnosis = diagnose(&run);
    assert_eq!(
        (diagnosis.blocked, diagnosis.tolerated_failures),
        (false, 2)
    );
    let kill_followers = nodes(2..=4).map(Action::Kill).collect::<Vec<_>>();
    diagnosis_after(&mut run, &kill_followers);
    assert_eq!(diagnose(&run).critical, nodes(1..=1).collect());
}

/// Returns an idle cluster with the given parameters.
fn idle_cluster_with(protocol: &str, params: &[(&str, &str)]) -> Run {
    let mut scenario = Scenario {
        schedule: Vec::new(),
        ..catalog::default_for_protocol(protocol)
    };
    let params = params.iter();
    let params = params.map(|(name, value)| ((*name).to_owned(), ParamValue::from_input(value)));
    scenario.params.extend(params);
    run_until_ms(&scenario, 5_000)
}

/// Right after a restart the primary assumes that its replicas are up and accepts one write, but no
/// more.
#[test]
fn repair_includes_replicas_that_primary_requires() {
    let mut run = idle_cluster_with(
        "primary_backup",
        &[("voters", "none"), ("min_replicas", "1")],
    );
    let kill_all: Vec<Action> = nodes(1..=3).map(Action::Kill).collect();
    assert_eq!(
        diagnosis_after(&mut run, &kill_all),
        "To commit x = 9, restart nodes 1 and 2."
    );
    let repair = diagnose(&run).combined_repair;
    let repair = repair.expect("new writes need more than one restart");
    assert_eq!(
        (repair.count, repair.candidates),
        (2, nodes(1..=2).collect())
    );
}

/// Restarted followers rejoin the ISR without any user action, which must invalidate the cached
/// diagnosis.
#[test]
fn diagnosis_is_refreshed_when_followers_rejoin() {
    let mut run = idle_cluster_with("kafka_isr", &[]);
    let followers = || nodes(2..=3);
    let kill: Vec<Action> = followers().map(Action::Kill).collect();
    diagnosis_after(&mut run, &kill);
    advance_ms(&mut run, 5_000);
    let restart: Vec<Action> = followers().map(Action::Restart).collect();
    run.act_as_group(&restart).expect("the followers are down");
    let before = run.probe_cache_key();
    assert_eq!(advice(&run), "If node 1 fails, writes stop.");
    advance_ms(&mut run, 2_000);
    assert_eq!(diagnose(&run).tolerated_failures, 2);
    assert_ne!(run.probe_cache_key(), before);
}

#[test]
fn leader_has_no_quorum_unless_its_side_can_accept() {
    for (quorums, side, can_accept) in [
        (
            &[("quorums", "flexible"), ("q1", "8"), ("q2", "2")][..],
            &[0][..],
            false,
        ),
        (
            &[("quorums", "flexible"), ("q1", "8"), ("q2", "2")],
            &[0, 1],
            true,
        ),
        (
            &[("quorums", "flexible"), ("q1", "2"), ("q2", "8")],
            &[0, 1],
            false,
        ),
        (&[("quorums", "grid")], &[0, 1, 2], false),
        (&[("quorums", "grid")], &[0, 3, 6], true),
    ] {
        let params = [&[("mode", "multi"), ("nodes", "9")][..], quorums].concat();
        let mut scenario = scenario_with("paxos", &params);
        scenario.schedule.clear();
        let mut run = run_until_ms(&scenario, 1_000);
        assert!(run.acts_as_leader(NodeId(0)));
        for node in (0..9).filter(|node| !side.contains(node)) {
            kill(&mut run, node);
        }
        let text = status(&run).to_plain_text(Lang::En);
        assert_eq!(
            text.starts_with("No quorum"),
            !can_accept,
            "{quorums:?} {side:?}: {text}"
        );
    }
}

#[test]
fn timeout_that_counts_as_a_failure_is_no_reply() {
    let mut scenario = scenario_with("register", &[("nodes", "5")]);
    scenario.schedule.clear();
    scenario.disabled_rules = vec!["partial_write_fails".to_owned()];
    scenario.network.delay = Delay::Fixed(Micros::from_millis(20));
    scenario.clients.timeout = Micros::from_millis(750);
    let mut run = run_until_ms(&scenario, 100);
    let write = Action::RequestOnce {
        client: ClientId(0),
        node: Some(NodeId(0)),
        command: Command::Write {
            key: Key(0),
            value: 9,
        },
        replicas: None,
    };
    run.act(write).expect("requests are always valid");
    // The coordinator crashes after it has sent the value to the replicas.
    advance_ms(&mut run, 70);
    kill(&mut run, 0);
    advance_ms(&mut run, 1_400);

    let expected = RequestProgress::Committed(Commit::ReportedFailed);
    assert_eq!(progress(&run), Some(expected));
    let chart = cluster_view(&run).chart(0);
    let edges = chart.and_then(|chart| chart.request);
    assert_eq!(edges.map(|edges| edges.reply), Some(Transit::Unused));
}
