//! Tests that the view model shows quorums forming, in every voting protocol. A *vote count* is one
//! attempt to collect a quorum, with the votes received so far.

use quorate_classroom::lesson::StepIndex;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_protocol_api::view_model::QuorumState;
use quorate_run::{Run, catalog, open};
use quorate_view::facts::TallyView;
use quorate_view::stage::cluster_view;

/// Builds a set from 1-based node labels.
fn nodes(ids: &[u8]) -> NodeSet {
    ids.iter().map(|id| NodeId(id - 1)).collect()
}

fn vote_counts_at(run: &mut Run, millis: u64) -> Vec<TallyView> {
    run.seek_or_simulate(Micros::from_millis(millis));
    let shown = cluster_view(run).spotlight.attempts.into_iter();
    shown.map(|shown| shown.view).collect()
}

#[test]
fn only_majority_side_forms_a_quorum() {
    let step_index = StepIndex::from_name("partitions/1").expect("the lesson step exists");
    let mut run = open(&step_index.step().expect("the lesson step exists").scenario)
        .expect("the scenario is valid");
    let [vote_count] = &vote_counts_at(&mut run, 300)[..] else {
        panic!("expected one quorum before the partition");
    };
    assert_eq!(vote_count.state(), QuorumState::Decided);
    let [majority, minority] = &vote_counts_at(&mut run, 740)[..] else {
        panic!("expected one quorum attempt per side");
    };
    let count = majority.tally.count();
    assert_eq!((count.votes, count.required, count.total), (3, Some(3), 5));
    assert_eq!(
        (majority.state(), majority.tally.yes),
        (QuorumState::Decided, nodes(&[1, 2, 3]))
    );
    assert_eq!(
        (minority.state(), minority.tally.yes),
        (QuorumState::Unreachable, nodes(&[4, 5]))
    );
    // Seeking backward shows the quorum while it is still forming.
    let before = vote_counts_at(&mut run, 700);
    assert_eq!(before[0].state(), QuorumState::Collecting);
    assert_eq!(before[0].tally.count().votes, 1);
}

#[test]
fn vote_count_completes_iff_it_has_enough_votes() {
    for protocol in [
        "vote",
        "register",
        "paxos",
        "raft",
        "kafka_isr",
        "zab",
        "pbft",
        "broadcast",
    ] {
        let mut run =
            open(&catalog::default_for_protocol(protocol)).expect("the scenario is valid");
        let mut outcomes = Vec::new();
        for millis in (0..2_000).step_by(5) {
            for vote_count in vote_counts_at(&mut run, millis) {
                let has_quorum = vote_count.tally.is_quorum(vote_count.tally.yes);
                let is_complete = matches!(
                    vote_count.state(),
                    QuorumState::Decided | QuorumState::Reached
                );
                assert_eq!(
                    has_quorum, is_complete,
                    "{protocol} at {millis} ms: {vote_count:?}"
                );
                outcomes.push(vote_count.state());
            }
        }
        assert!(
            outcomes.contains(&QuorumState::Decided),
            "{protocol}: {outcomes:?}"
        );
    }
}

#[test]
fn conflicting_quorums_are_both_shown() {
    for (name, shared) in [
        ("majority/2", nodes(&[])),
        ("byzantine-faults/1", nodes(&[2])),
    ] {
        let step = StepIndex::from_name(name).and_then(StepIndex::step);
        let step = step.expect("the lesson step exists");
        let mut run = open(&step.scenario).expect("the scenario is valid");
        let vote_counts = vote_counts_at(&mut run, step.question.until.0 / 1_000);
        let [first, second] = &vote_counts[..] else {
            panic!("{name}: {vote_counts:?}");
        };
        assert_eq!(
            first.tally.yes.intersection(second.tally.yes),
            shared,
            "{name}"
        );
        assert_eq!(
            (first.state(), second.state()),
            (QuorumState::Decided, QuorumState::Decided)
        );
    }
}
