//! A write needs a majority of yes votes, whichever nodes vote no.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Key, Response};
use quorate_run::{Run, catalog};
use quorate_sim::action::Action;
use quorate_test_support::{millis, open_scenario, scenario_with};

const NODES: u8 = 5;

fn all_subsets() -> impl Iterator<Item = NodeSet> {
    (0..1u8 << NODES).map(|mask| {
        (0..NODES)
            .filter(|bit| mask >> bit & 1 == 1)
            .map(NodeId)
            .collect()
    })
}

/// Writes x = 7 at node 1, and runs for one second.
fn write_against(refusers: NodeSet, params: &[(&str, &str)]) -> Run {
    let mut scenario = scenario_with("vote", params);
    scenario.schedule = vec![catalog::write_at(100, 7)];
    scenario.clients.timeout = millis(12_000);
    let mut run = open_scenario(&scenario);
    for node in refusers.iter() {
        run.act(Action::vote_no(node)).expect("the node is up");
    }
    run.advance_to(millis(1_000));
    run
}

fn count_copies(run: &Run) -> usize {
    let has_value = |node: &NodeId| run.local_value(*node, Key(0)) == Some(7);
    NodeSet::all(NODES).iter().filter(has_value).count()
}

#[test]
fn outvoted_write_commits_once_a_majority_accepts() {
    for mode in ["coordinator", "peer", "leaderless"] {
        for refusers in all_subsets() {
            let mut run = write_against(refusers, &[("mode", mode)]);
            let excess = refusers.len().saturating_sub(2);
            for node in refusers.iter().take(excess.into()) {
                assert_eq!(count_copies(&run), 0, "{mode}, {refusers:?}");
                run.act(Action::vote_yes(node)).expect("the node is up");
                run.advance_to(run.position().at.saturating_add(millis(2_500)));
            }
            assert_eq!(count_copies(&run), 5, "{mode}, {refusers:?}");
        }
    }
}

#[test]
fn outvoted_write_fails_before_its_deadline() {
    for refusers in all_subsets() {
        let run = write_against(refusers, &[("mode", "leaderless"), ("give_up_ms", "10000")]);
        let request = run.requests().next().expect("the write was sent");
        let (_, response) = request.answered.expect("the write was answered");
        let expected = match refusers.len() {
            0..=2 => (Response::Done { value: None }, 5),
            _ => (Response::Failed, 0),
        };
        assert_eq!((response, count_copies(&run)), expected, "{refusers:?}");
    }
}

#[test]
fn refusal_survives_a_restart_and_a_heal() {
    let node = NodeId(1);
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut run = write_against(NodeSet::EMPTY.with(node), &[("mode", mode)]);
        for action in [
            Action::Kill(node),
            Action::Isolate(node),
            Action::Restart(node),
            Action::HealAll,
        ] {
            run.act(action).expect("the action applies");
        }
        assert!(run.cursor().world.refusing_nodes().contains(node), "{mode}");
    }
}

#[test]
fn other_protocols_reject_the_action() {
    let mut run = open_scenario(&catalog::default_for_protocol("raft"));
    assert!(run.act(Action::vote_no(NodeId(0))).is_err());
}
