//! The contents of the space-time diagram.

use quorate_core::ids::{Micros, NodeId};
use quorate_run::catalog::{by_id, default_for_protocol};
use quorate_run::open;
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;
use quorate_view::diagram::MarkerKind;
use quorate_view::diagram::spacetime::{DiagramEvent, spacetime};

#[test]
fn delivered_messages_end_at_their_receive_event() {
    let scenario = by_id("vote-unelected-leader").expect("the scenario exists");
    let mut run = open(&scenario).expect("the scenario is valid");
    let end = Micros::from_millis(900);
    run.advance_to(end);
    let diagram = spacetime(&run, Micros::ZERO, end);
    let arrows = || diagram.edges.iter().map(|edge| edge.arrow);
    assert!(arrows().all(|arrow| arrow.lost || arrow.end >= arrow.sent_at));

    let mut received = 0;
    for (_, event) in run.trace().events_between(Micros::ZERO, end) {
        let SimEvent::Arrived(number) = event.kind else {
            continue;
        };
        let arrow = arrows().find(|arrow| arrow.message.0 == number);
        let arrow = arrow.expect("the message is in the diagram");
        assert_eq!(arrow.end, event.at);
        assert!(diagram.events.contains(&DiagramEvent {
            at: arrow.end,
            endpoint: arrow.to,
            is_timer: false,
        }));
        received += 1;
    }
    assert!(received > 10, "{received}");

    let slice = spacetime(&run, Micros::from_millis(200), Micros::from_millis(300));
    assert!(!slice.events.is_empty() && slice.events.len() < diagram.events.len());
    let window = Micros::from_millis(200)..=Micros::from_millis(300);
    assert!(slice.events.iter().all(|event| window.contains(&event.at)));
}

#[test]
fn restart_of_a_primary_is_no_election() {
    let mut scenario = default_for_protocol("primary_backup");
    scenario.schedule.clear();
    let mut run = open(&scenario).expect("the scenario is valid");
    let crash = Micros::from_millis(500);
    let end = Micros::from_millis(600);
    run.advance_to(crash);
    for action in [Action::Kill(NodeId(0)), Action::Restart(NodeId(0))] {
        run.act(action).expect("the action applies");
    }
    run.advance_to(end);
    let markers = spacetime(&run, crash, end).timeline.markers;
    let has = |kind: MarkerKind| markers.iter().any(|marker| marker.kind == kind);
    assert!(has(MarkerKind::Restarted) && !has(MarkerKind::Elected));
}
