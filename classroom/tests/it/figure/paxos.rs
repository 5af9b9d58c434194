//! Tests of the answers about Paxos acceptors.

use std::collections::BTreeSet;

use quorate_classroom::figure::{Evidence, Exercise, GridKind, Question};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Protocol;
use quorate_test_support::tier;

use super::evidence::play;
use super::{flaw, solve};

#[test]
fn chosen_needs_one_proposal_number_on_a_majority() {
    for (grid, chosen, forced) in [
        ("227,227,118", "x = 7 is chosen", "propose x = 7."),
        ("117,227,2", "don't show whether x = 7", "propose x = 7."),
        ("317,337,228", "No value", "propose x = 7 or x = 8."),
        ("117,1,-", "No value", "propose x = 7."),
        ("1,1,-", "No value", "any value"),
    ] {
        let solution = solve(GridKind::Acceptors, grid);
        for (question, expected) in [(Question::Chosen, chosen), (Question::Forced, forced)] {
            let verdict = render(&solution.answer(question).verdict, Lang::En);
            assert!(verdict.contains(expected), "{grid}: {verdict}");
        }
    }
}

#[test]
fn contradictory_acceptors_are_rejected() {
    for (grid, rule, cells) in [
        ("227,228,-", "two values", "1.2 1.3 2.2 2.3"),
        ("127,2,-", "above its promise", "1.1 1.2"),
        ("2,22,-", "needs a value", "2.2 2.3"),
        ("117,217,228", "same value", "1.2 1.3 2.2 2.3 3.2 3.3"),
    ] {
        let (reason, marked) = flaw(GridKind::Acceptors, grid);
        assert!(reason.contains(rule), "{grid}: {reason}");
        assert_eq!(marked, cells, "{grid}");
    }
}

#[test]
fn outcomes_are_those_of_all_quorums_and_their_evidence_holds() {
    for seed in tier::seeds(20, 1_000) {
        let solution = Exercise::generate(GridKind::Acceptors, seed as u32).solution;
        let outcomes = solution
            .acceptors
            .as_ref()
            .expect("the state can occur")
            .outcomes();
        let quorums = (0u8..32).filter(|mask| mask.count_ones() >= 3);
        let expected: BTreeSet<_> = quorums
            .map(|mask| {
                let members = (0..5).filter(|node| mask >> node & 1 == 1);
                let proposals =
                    members.filter_map(|node| solution.grid.row(NodeId(node)).get(1..3));
                proposals.max().map(|proposal| proposal[1])
            })
            .collect();
        assert_eq!(
            outcomes
                .iter()
                .map(|(value, _)| *value)
                .collect::<BTreeSet<_>>(),
            expected
        );
        for (value, quorum) in outcomes {
            let run = play(&Evidence::Proposal(quorum), &solution);
            let world = &run.cursor().world;
            let (_, _, own) = run.schedule()[0].action.as_request().unwrap();
            let Command::Write { value: own, .. } = own else {
                panic!("the proposer's client writes");
            };
            for node in &world.nodes {
                let learned = world
                    .protocol
                    .local_value(&node.durable, &node.volatile, Key(0));
                assert_eq!(learned, value.or(Some(own)), "{:?}", solution.grid);
            }
        }
    }
}
