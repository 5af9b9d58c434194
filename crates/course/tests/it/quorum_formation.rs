//! Tests that the view model shows quorums forming, in every voting protocol.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_course::lesson::Place;
use quorate_run::view_model::{Gathering, Outcome};
use quorate_run::{Run, open};
use quorate_sim::scenario::catalog;

/// Builds a set from 1-based node labels.
fn nodes(ids: &[u8]) -> NodeSet {
    ids.iter().map(|id| NodeId(id - 1)).collect()
}

fn gatherings(run: &mut Run, millis: u64) -> Vec<Gathering> {
    run.come_to(Micros::from_millis(millis));
    run.stage().gatherings
}

#[test]
fn one_side_of_a_split_gets_its_quorum_and_the_other_falls_short() {
    let place = Place::named("split/1").expect("the lesson step exists");
    let mut run =
        open(&place.beat().expect("the lesson step exists").run).expect("the scenario is valid");
    let [all] = &gatherings(&mut run, 300)[..] else {
        panic!("expected one quorum before the partition");
    };
    assert_eq!(all.outcome, Outcome::Decided);
    let [majority, others] = &gatherings(&mut run, 740)[..] else {
        panic!("expected one quorum attempt per side");
    };
    assert_eq!((majority.have, majority.need, majority.of), (3, 3, 5));
    assert_eq!(
        (majority.outcome, majority.members),
        (Outcome::Decided, nodes(&[1, 2, 3]))
    );
    assert_eq!(
        (others.outcome, others.members),
        (Outcome::Short, nodes(&[4, 5]))
    );
    // Seeking backward shows the quorum while it is still forming.
    let before = gatherings(&mut run, 700);
    assert_eq!(before[0].outcome, Outcome::Open);
    assert_eq!(before[0].have, 1);
}

#[test]
fn whatever_a_protocol_decides_by_votes_closes_a_gathering() {
    for protocol in [
        "vote",
        "register",
        "paxos",
        "raft",
        "insync",
        "zab",
        "pbft",
        "broadcast",
    ] {
        let mut run = open(&catalog::plain(protocol)).expect("the scenario is valid");
        let mut seen = Vec::new();
        for millis in (0..2_000).step_by(5) {
            for gathering in gatherings(&mut run, millis) {
                let enough = gathering.have >= gathering.need;
                let closed = matches!(gathering.outcome, Outcome::Decided | Outcome::Quorum);
                assert_eq!(enough, closed, "{protocol} at {millis} ms: {gathering:?}");
                seen.push(gathering.outcome);
            }
        }
        assert!(seen.contains(&Outcome::Decided), "{protocol}: {seen:?}");
    }
}

#[test]
fn quorums_that_contradict_each_other_are_both_there() {
    for (name, shared) in [("majority/2", nodes(&[])), ("liars/1", nodes(&[2]))] {
        let beat = Place::named(name).and_then(Place::beat);
        let beat = beat.expect("the lesson step exists");
        let mut run = open(&beat.run).expect("the scenario is valid");
        let on = gatherings(&mut run, beat.until.0 / 1_000);
        let [one, other] = &on[..] else {
            panic!("{name}: {on:?}");
        };
        assert_eq!(one.members.intersection(other.members), shared, "{name}");
        assert_eq!(
            (one.outcome, other.outcome),
            (Outcome::Decided, Outcome::Decided)
        );
    }
}
