//! Rows are grouped by request only where their order cannot matter.

use quorate_core::ids::{ClientId, Endpoint, NodeId, NodeSet};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;
use quorate_test_support::all_scenarios;
use quorate_view::diagram::sequence::{Detail, NoteKind};
use quorate_view::stage::cluster_view;

use super::{
    act, advance_ms, idle_scenario, is_note, log_of, rows_of, settled_run, texts,
    write_on_both_sides, write_to,
};

fn play(id: &str, millis: u64) -> Run {
    let entry = all_scenarios().iter().find(|entry| entry.id == id);
    let scenario = entry.expect("the scenario is in the catalog").scenario();
    let mut run = open(&scenario).expect("the scenario is valid");
    let last_action = scenario.schedule.last().expect("there is a schedule").at;
    run.advance_to(last_action);
    advance_ms(&mut run, millis);
    run
}

/// Asserts that rows with these beginnings appear in this order.
#[track_caller]
fn assert_order(texts: &[String], expected: &[&str]) {
    let mut rest = texts.iter();
    for start in expected {
        let is_found = rest.any(|text| text.starts_with(start));
        assert!(is_found, "{start} is out of place in {texts:#?}");
    }
}

#[test]
fn timeout_follows_a_write_that_completed_on_the_other_side() {
    for (give_up_ms, ending) in [(0, "times out"), (1_000, "gives up")] {
        let mut scenario = idle_scenario("vote", 5);
        scenario.set_param("mode", ParamValue::Text("leaderless".to_owned()));
        scenario.set_param("give_up_ms", ParamValue::Number(give_up_ms));
        scenario.clients.count = 2;
        let mut run = open(&scenario).expect("the scenario is valid");
        act(&mut run, Action::Partition(NodeSet::all(2)));
        write_to(&mut run, ClientId(0), Some(NodeId(0)), 1);
        advance_ms(&mut run, 300);
        write_to(&mut run, ClientId(1), Some(NodeId(3)), 2);
        advance_ms(&mut run, 3_000);
        let texts = texts(&rows_of(&run, Detail::Summary));
        let row = |part| texts.iter().position(|text| text.contains(part));
        let rows = row("committed").zip(row(ending));
        assert!(rows.is_some_and(|(commit, end)| commit < end), "{texts:#?}");
    }
}

#[test]
fn moving_a_node_to_another_side_draws_one_note() {
    let mut run = settled_run("register", 5);
    act(&mut run, Action::Partition(NodeSet::all(2)));
    advance_ms(&mut run, 100);
    act(&mut run, Action::HealAll);
    act(&mut run, Action::Partition(NodeSet::all(3)));
    advance_ms(&mut run, 100);
    let mut rows = rows_of(&run, Detail::Summary);
    rows.retain(|row| is_note(row, NoteKind::Network));
    assert_eq!(rows.len(), 2, "{:#?}", texts(&rows));
}

#[test]
fn concurrent_writes_on_different_sides_keep_their_rows_together() {
    let mut run = settled_run("register", 7);
    act(&mut run, Action::Partition(NodeSet::all(4)));
    for (client, node, value) in [(ClientId(0), NodeId(0), 2), (ClientId(1), NodeId(4), 3)] {
        act(&mut run, Action::PlaceClient { client, node });
        write_to(&mut run, client, Some(node), value);
    }
    advance_ms(&mut run, 1_000);
    let rows = |detail| texts(&rows_of(&run, detail));
    assert_order(
        &rows(Detail::Summary),
        &[
            "write x = 2",
            "4 of 7: committed (x = 2)",
            "ok",
            "write x = 3",
            "3 of 7: no majority (x = 3)",
        ],
    );
    assert_order(
        &rows(Detail::EveryMessage),
        &[
            "write x = 2",
            "write x = 3",
            "3 of 7: no majority (x = 3)",
            "4 of 7: committed (x = 2)",
            "ok",
        ],
    );
}

#[test]
fn dueling_proposers_alternate_and_are_not_folded() {
    let run = play("paxos-livelock", 0);
    let rows = log_of(&run, Detail::Summary, 12).to_sequence(&run).rows;
    let expected = [
        "Prepare (1,1)",
        "Prepare (2,5)",
        "Accept (1,1)",
        "“Prepare (2,5)” arrives late",
        "Nack (1,1): promised (2,5)",
        "Prepare (4,5)",
        "Accept (3,1)",
        "Nack (3,1): promised (4,5)",
    ];
    assert_order(&texts(&rows), &expected);
}

#[test]
fn reads_stay_inside_the_write_that_they_race() {
    let run = play("register-new-then-old", 1_500);
    let expected = [
        "Write x = 7",
        "value 7",
        "value 4",
        "“Write x = 7 (v2)” arrives late",
        "3 of 3: committed (x = 7)",
    ];
    assert_order(&texts(&rows_of(&run, Detail::Summary)), &expected);
}

#[test]
fn stale_leaders_message_follows_the_election_that_makes_it_fail() {
    let mut run = settled_run("raft", 5);
    let leader = cluster_view(&run).coordinator.expect("there is a leader");
    act(&mut run, Action::Isolate(leader));
    write_to(&mut run, ClientId(0), Some(leader), 1);
    advance_ms(&mut run, 300);
    act(&mut run, Action::Pause(leader));
    advance_ms(&mut run, 3_000);
    for action in [Action::HealAll, Action::Resume(leader)] {
        act(&mut run, action);
    }
    advance_ms(&mut run, 1_000);
    let expected = [
        "> 1 of 5: no majority (x = 1)",
        "> Node",
        "AppendEntries x = 1",
        "success = false",
    ];
    assert_order(&texts(&rows_of(&run, Detail::Summary)), &expected);
}

/// After a heal, the minority rejects the heartbeats of the old leader, and then elects a new one.
#[test]
fn rejection_is_above_an_election_that_its_sender_joins_later() {
    for (protocol, mode) in [("paxos", "multi"), ("vote", "coordinator")] {
        let mut scenario = idle_scenario(protocol, 7);
        scenario.set_param("mode", ParamValue::from_input(mode));
        let mut partitioned = open(&scenario).expect("the scenario is valid");
        advance_ms(&mut partitioned, 2_000);
        let followers = (0..7)
            .map(NodeId)
            .filter(|node| !partitioned.acts_as_leader(*node));
        let minority = followers.take(3).collect();
        write_on_both_sides(&mut partitioned, minority);
        let mut rejections = 0;
        for _ in 0..20 {
            advance_ms(&mut partitioned, 70);
            let mut run = partitioned.copy_to_cursor();
            act(&mut run, Action::HealAll);
            advance_ms(&mut run, 1_500);
            rejections += check_rejections(&run);
        }
        assert!(rejections > 0, "{protocol}");
    }
}

/// Asserts that no rejection is below an election that its sender voted in only after sending it.
/// Returns the number of rejections.
fn check_rejections(run: &Run) -> usize {
    let rows = rows_of(run, Detail::Summary);
    let mut count = 0;
    for (index, shown) in rows.iter().enumerate() {
        let group = shown.row.messages();
        let group = group.filter(|group| group.kind == MessageKind::Rejection);
        for arrow in group.into_iter().flat_map(|group| &group.arrows) {
            let message = run.trace().message(arrow.message.0);
            let send_step = message.expect("the message is retained").send_step;
            let is_misplaced = rows[..index].iter().any(|above| {
                let voters = above.row.note().map(|note| note.subjects);
                is_note(above, NoteKind::Election)
                    && voters.is_some_and(|voters| voters.contains(arrow.from))
                    && above.row.position.step > send_step + 1
                    && !has_voted_by(run, arrow.from, above.row.position.step, send_step)
            });
            assert!(!is_misplaced, "{arrow:?} in {:#?}", texts(&rows));
            count += 1;
        }
    }
    count
}

/// Returns whether `voter` had cast its vote by `step` in the election that ended before `end`.
fn has_voted_by(run: &Run, voter: Endpoint, end: u64, step: u64) -> bool {
    let tallies = &run.trace().tallies;
    let won = &tallies
        .before(end)
        .next()
        .expect("votes were counted")
        .tally;
    let counted = tallies.before(end).find(|record| {
        record.tally.is_same_attempt(won)
            && record.new_votes.iter().any(|node| voter == node.into())
    });
    let counted = counted.expect("the vote was counted").step;
    let cast = match run.trace().event(counted).map(|event| event.kind.clone()) {
        Some(SimEvent::Arrived(number)) => run.trace().message(number).map(|vote| vote.send_step),
        _ => None,
    };
    cast.unwrap_or(counted) <= step
}
