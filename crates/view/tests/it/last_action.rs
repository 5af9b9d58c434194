//! Tests of what the chart and the status answer to a fault, a repair or a request after them.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_run::Run;
use quorate_sim::action::Action;
use quorate_view::diagram::sequence::{Detail, SequenceLog, SequenceRow, sequence};
use quorate_view::stage::cluster_view;
use quorate_view::status::diagnosed_status;
use quorate_view::wording::Tone;

use crate::flow::{chart_of, chart_of_write};
use crate::write_status::{
    A, B, Setup, act, cluster, cut_off_leader, lines, request_at, row, wait, write_command,
};

const VOTE: Setup = ("vote", &[("mode", "leaderless")]);
const PEERS: Setup = ("vote", &[("mode", "peer")]);
const READ: Command = Command::Read { key: Key(0) };

#[track_caller]
fn assert_result(run: &Run, side: usize, text: &str, tone: Tone) {
    let result = chart_of(run, side).result;
    assert_eq!(
        (render(&result.text[0], Lang::En).as_str(), result.tone),
        (text, tone)
    );
}

/// Returns the rows of the summary, with its stories folded.
fn folded_diagram(run: &Run) -> Vec<String> {
    let mut log = SequenceLog::default();
    while log.update(run) > 0 {}
    let rows = log.to_sequence(run).rows.into_iter();
    rows.map(|shown| render(&shown.row.text(), Lang::En))
        .collect()
}

fn diagram(run: &Run) -> Vec<String> {
    let rows = sequence(
        run,
        run.earliest_position().at,
        run.position().at,
        Detail::EveryMessage,
    )
    .rows;
    rows.iter()
        .map(|shown| render(&shown.row.text(), Lang::En))
        .collect()
}

#[test]
fn two_quorums_for_one_slot_are_a_conflict_that_no_fault_displaces() {
    let mut run = cluster(
        (
            "vote",
            &[
                ("mode", "leaderless"),
                ("threshold", "number"),
                ("votes", "2"),
            ],
        ),
        5,
    );
    request_at(&mut run, A, 0, write_command(2));
    request_at(&mut run, B, 4, write_command(3));
    act(&mut run, Action::Partition(NodeSet::all(2)));
    wait(&mut run, 500);
    for action in [Action::HealAll, Action::Kill(NodeId(2))] {
        act(&mut run, action);
        assert_result(&run, 0, "x = 3 is committed", Tone::Conflict);
    }
}

#[test]
fn failed_comparison_is_no_success() {
    let mut run = cluster(("raft", &[]), 3);
    let swap = Command::CompareAndSwap {
        key: Key(0),
        from: Some(7),
        to: 8,
    };
    request_at(&mut run, A, 0, swap);
    wait(&mut run, 1_000);
    assert_result(&run, 0, "the comparison failed: not swapped", Tone::Neutral);
    assert!(lines(&run)[0].starts_with("Not swapped."));
}

#[test]
fn peer_that_loses_a_slot_retries_its_own_write() {
    let mut retries = 0;
    for pause_ms in [0, 5, 10, 20, 30] {
        let mut run = cluster(PEERS, 5);
        request_at(&mut run, A, 0, write_command(2));
        wait(&mut run, pause_ms);
        request_at(&mut run, B, 4, write_command(3));
        wait(&mut run, 2_000);
        for note in diagram(&run)
            .iter()
            .filter(|row| row.contains("will retry"))
        {
            assert!(
                ["Node 1 will retry x = 2", "Node 5 will retry x = 3"].contains(&note.as_str()),
                "{note}"
            );
            retries += 1;
        }
    }
    assert!(retries > 0);
}

#[test]
fn interleaved_counts_of_peers_give_each_write_one_commit_bar() {
    let mut run = cluster(PEERS, 5);
    act(&mut run, Action::Isolate(NodeId(0)));
    request_at(&mut run, A, 0, write_command(2));
    request_at(&mut run, B, 0, write_command(3));
    wait(&mut run, 500);
    act(&mut run, Action::HealAll);
    wait(&mut run, 2_000);
    let rows = sequence(
        &run,
        run.earliest_position().at,
        run.position().at,
        Detail::Summary,
    )
    .rows;
    let notes = rows.iter().filter_map(|shown| shown.row.note());
    let mut bars: Vec<Command> = notes
        .filter_map(|note| note.write?.request.and(Some(note.write?.command)))
        .collect();
    bars.dedup();
    assert_eq!(bars.len(), 3, "{bars:?}");
}

#[test]
fn value_that_a_quorum_has_accepted_is_not_said_to_lack_one() {
    let mut run = cluster(("paxos", &[("mode", "multi")]), 3);
    let leader = run.newest_leader().expect("there is a leader");
    act(&mut run, Action::Kill(NodeId((leader.0 + 1) % 3)));
    request_at(&mut run, A, leader.0, write_command(2));
    while cluster_view(&run).nodes[leader.index()].tally.is_none() {
        run.step_forward();
    }
    act(&mut run, Action::Kill(leader));
    wait(&mut run, 200);
    let result = "x = 2 is chosen: a quorum accepted it";
    assert_result(&run, 0, result, Tone::Pending);
    assert!(lines(&run)[0].starts_with("Blocked. A quorum stored x = 2"));
    act(&mut run, Action::Restart(leader));
    wait(&mut run, 10_000);
    let rows = diagram(&run);
    for row in [
        "2 of 3: chosen (x = 1)",
        "2 of 3: now known as chosen (x = 2)",
    ] {
        assert!(rows.contains(&row.to_owned()), "{rows:?}");
    }
}

#[test]
fn commit_that_a_restarted_node_has_forgotten_is_said_to_stand() {
    let mut run = cluster(("raft", &[]), 3);
    for node in NodeSet::all(3).iter() {
        act(&mut run, Action::Kill(node));
    }
    act(&mut run, Action::Restart(NodeId(0)));
    assert_eq!(row(&run), ["A: x = 1 committed"]);
    act(&mut run, Action::Restart(NodeId(1)));
    wait(&mut run, 8_000);
    let rows = diagram(&run);
    let bar = rows.iter().rfind(|row| row.ends_with("x = 1)"));
    assert_eq!(
        bar.unwrap(),
        "2 of 3: confirmed as still committed (no-op, and with it x = 1)"
    );
}

#[test]
fn diagram_marks_a_stale_read() {
    let rows = folded_diagram(&register_after_stale_read());
    assert!(
        rows.contains(&"read x: value 1, stale".to_owned()),
        "{rows:?}"
    );
}

fn register_after_stale_read() -> Run {
    let mut run = cluster(("register", &[("read", "2"), ("write", "2")]), 5);
    act(&mut run, Action::Partition(NodeSet::all(2)));
    for (client, node, command) in [(A, 0, write_command(2)), (B, 4, READ)] {
        request_at(&mut run, client, node, command);
        wait(&mut run, 2_000);
    }
    run
}

/// Returns Raft with the leader and two followers cut off from the other two nodes, and that leader.
fn partitioned_raft() -> (Run, NodeId) {
    let mut run = cluster(("raft", &[]), 5);
    let leader = run.newest_leader().expect("there is a leader");
    cut_off_leader(&mut run, 3);
    (run, leader)
}

#[test]
fn election_is_drawn_below_the_rejections_that_preceded_it() {
    for partition_ms in (3_000..9_000).step_by(50) {
        let (mut run, leader) = partitioned_raft();
        request_at(&mut run, B, leader.0, write_command(2));
        wait(&mut run, partition_ms);
        act(&mut run, Action::HealAll);
        wait(&mut run, 5_000);
        let rows = sequence(&run, Micros::ZERO, run.position().at, Detail::Summary).rows;
        let text = |row: &SequenceRow| render(&row.text(), Lang::En);
        let rows: Vec<_> = rows.iter().map(|shown| &shown.row).collect();
        let won = rows
            .iter()
            .rposition(|row| text(row).contains("leads term"));
        let (election, below) = rows[won.unwrap()..].split_first().unwrap();
        let mut earlier = below
            .iter()
            .filter(|row| row.position.step < election.position.step);
        assert!(
            !earlier.any(|row| text(row).starts_with("success = false")),
            "healed after {partition_ms} ms"
        );
    }
}

#[test]
fn learning_of_a_logged_read_is_no_catching_up() {
    let (mut run, leader) = partitioned_raft();
    request_at(&mut run, B, leader.0, READ);
    while run.requests().any(|request| request.answered.is_none()) {
        run.step_forward();
    }
    act(&mut run, Action::HealAll);
    wait(&mut run, 1_000);
    let rows = folded_diagram(&run);
    assert!(!rows.iter().any(|row| row.contains("catch")), "{rows:?}");
}

#[test]
fn request_to_a_crashed_node_is_not_blamed_on_the_quorum() {
    for command in [READ, write_command(2)] {
        let mut run = cluster(("raft", &[]), 3);
        act(&mut run, Action::Kill(NodeId(0)));
        act(&mut run, Action::Kill(NodeId(1)));
        request_at(&mut run, A, 0, command);
        for millis in [200, 5_000] {
            wait(&mut run, millis);
            let line = &lines(&run)[0];
            assert!(line.contains("sent to node 1, but never arrived"), "{line}");
        }
    }
}

#[test]
fn register_write_with_a_lower_version_is_not_said_to_be_rolled_back() {
    let mut run = cluster(("register", &[("read", "2"), ("write", "3")]), 5);
    act(&mut run, Action::Partition(NodeSet::all(2)));
    for (client, node, value) in [(B, 4, 2), (A, 0, 3)] {
        request_at(&mut run, client, node, write_command(value));
        wait(&mut run, 5_000);
    }
    act(&mut run, Action::HealAll);
    request_at(&mut run, B, 0, READ);
    wait(&mut run, 5_000);
    assert_eq!(
        render(&chart_of_write(&run, 3).result.text[0], Lang::En),
        "x = 2 has a higher version than x = 3"
    );
}

#[test]
fn peers_that_get_a_proposal_one_by_one_share_a_commit_bar() {
    let mut run = cluster(PEERS, 5);
    for node in 1..4 {
        let from = NodeId(0).into();
        let to = NodeId(node).into();
        let both = true;
        act(&mut run, Action::Cut { from, to, both });
    }
    request_at(&mut run, A, 0, write_command(2));
    wait(&mut run, 300);
    act(&mut run, Action::HealAll);
    wait(&mut run, 2_000);
    let rows = folded_diagram(&run);
    let bars = rows.iter().filter(|row| row.ends_with("committed (x = 2)"));
    assert_eq!(bars.count(), 1, "{rows:?}");
}

#[test]
fn timeout_of_a_client_is_drawn_in_its_place_and_judges_no_open_count() {
    for pause_ms in (2_700..3_000).step_by(20) {
        let mut run = cluster(VOTE, 3);
        act(&mut run, Action::Pause(NodeId(0)));
        request_at(&mut run, A, 0, write_command(2));
        wait(&mut run, pause_ms);
        act(&mut run, Action::Resume(NodeId(0)));
        wait(&mut run, 1_000);
        let rows = diagram(&run);
        assert!(
            !rows.iter().any(|row| row.contains("no majority")),
            "{rows:?}"
        );
    }
    let mut run = cluster(VOTE, 3);
    act(&mut run, Action::Kill(NodeId(0)));
    request_at(&mut run, A, 0, write_command(2));
    request_at(&mut run, B, 1, write_command(3));
    wait(&mut run, 4_000);
    assert_eq!(folded_diagram(&run).pop().unwrap(), "A times out");
}

#[test]
fn no_tolerance_is_promised_while_it_depends_on_the_contacted_node() {
    let mut run = cluster(PEERS, 5);
    let from = NodeId(2).into();
    let to = NodeId(3).into();
    let both = true;
    act(&mut run, Action::Cut { from, to, both });
    assert_eq!(diagnosed_status(&run).advice, None);
}
