//! Checks the happens-before relation of the space-time diagram against vector clocks.

use std::collections::BTreeMap;

use quorate_core::ids::{Endpoint, Micros};
use quorate_run::catalog::{BUILT_IN_SCENARIOS, by_id};
use quorate_run::{Run, open};
use quorate_view::spacetime::{
    CausalRelation, DiagramEventKind, Spacetime, causal_cone, spacetime,
};

type VectorClock = BTreeMap<Endpoint, u64>;

fn full_diagram(run: &Run) -> Spacetime {
    spacetime(run, Micros::ZERO, run.end().at)
}

/// Computes the endpoint and vector clock of each event, keyed by event number.
fn clocks(diagram: &Spacetime) -> BTreeMap<u64, (Endpoint, VectorClock)> {
    let sent_in: BTreeMap<_, _> = diagram
        .edges
        .iter()
        .map(|edge| (edge.arrow.message, (edge.arrow.from, edge.send_step)))
        .collect();
    let mut current: BTreeMap<Endpoint, VectorClock> = BTreeMap::new();
    let mut clocks: BTreeMap<u64, (Endpoint, VectorClock)> = BTreeMap::new();
    for event in &diagram.events {
        let mut clock = current.get(&event.endpoint).cloned().unwrap_or_default();
        if let DiagramEventKind::Received(message_id) = event.kind {
            let (from, sent) = sent_in[&message_id];
            // The message carries the clock of the sender's last event up to the send.
            let mut earlier_events = clocks.range(..=sent).rev();
            if let Some((_, (_, sender_clock))) =
                earlier_events.find(|(_, (endpoint, _))| *endpoint == from)
            {
                for (endpoint, count) in sender_clock {
                    let local = clock.entry(*endpoint).or_default();
                    *local = (*local).max(*count);
                }
            }
        }
        *clock.entry(event.endpoint).or_default() += 1;
        current.insert(event.endpoint, clock.clone());
        clocks.insert(event.step, (event.endpoint, clock));
    }
    clocks
}

#[test]
fn happens_before_matches_vector_clocks() {
    let mut relation_counts = [0usize; 4];
    for entry in BUILT_IN_SCENARIOS {
        let mut run = open(&entry.scenario()).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(1_200));
        let diagram = full_diagram(&run);
        let clocks = clocks(&diagram);
        let includes = |clock: &VectorClock, endpoint: &Endpoint, count: u64| {
            clock.get(endpoint).is_some_and(|n| *n >= count)
        };
        let stride = clocks.len() / 12 + 1;
        for (step, (endpoint, clock)) in clocks.iter().step_by(stride) {
            let cone = causal_cone(&run, *step).expect("the event is in the diagram");
            let (mut predecessors, mut successors) = (0, 0);
            for (other_step, (other_endpoint, other_clock)) in &clocks {
                let expected = if other_step == step {
                    CausalRelation::Selected
                } else if includes(clock, other_endpoint, other_clock[other_endpoint]) {
                    predecessors += 1;
                    CausalRelation::Before
                } else if includes(other_clock, endpoint, clock[endpoint]) {
                    successors += 1;
                    CausalRelation::After
                } else {
                    CausalRelation::Concurrent
                };
                assert_eq!(
                    cone.relation(*other_endpoint, *other_step),
                    expected,
                    "{}: event {other_step} of {other_endpoint:?} to {step} of {endpoint:?}",
                    entry.id
                );
                relation_counts[expected as usize] += 1;
            }
            assert_eq!(
                (cone.past_count, cone.future_count),
                (predecessors, successors),
                "{}",
                entry.id
            );
        }
    }
    assert!(
        relation_counts.iter().all(|count| *count > 100),
        "{relation_counts:?}"
    );
}

#[test]
fn delivered_messages_end_at_their_receive_event() {
    let scenario = by_id("vote-unelected-leader").expect("the scenario exists");
    let mut run = open(&scenario).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(900));
    let diagram = full_diagram(&run);
    let event = |step: u64| diagram.events.iter().find(|event| event.step == step);
    let mut received = 0;
    for edge in &diagram.edges {
        assert!(edge.arrow.lost || edge.arrow.end >= edge.arrow.sent_at);
        if let Some(step) = edge.receive_step {
            let event = event(step).expect("the receive event is in the diagram");
            assert_eq!((event.endpoint, event.at), (edge.arrow.to, edge.arrow.end));
            assert_eq!(event.kind, DiagramEventKind::Received(edge.arrow.message));
            received += 1;
        }
    }
    assert!(received > 10, "{received}");
    let slice = spacetime(&run, Micros::from_millis(200), Micros::from_millis(300));
    assert!(!slice.events.is_empty() && slice.events.len() < diagram.events.len());
    let window = Micros::from_millis(200)..=Micros::from_millis(300);
    assert!(slice.events.iter().all(|event| window.contains(&event.at)));
}
