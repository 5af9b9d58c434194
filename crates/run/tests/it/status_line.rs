//! Tests that the quorum gauge and the phase chart advance without skipping states.

use quorate_core::ids::Micros;
use quorate_protocols::view_model::phases::Progress;
use quorate_run::{PROTOCOLS, open};
use quorate_sim::scenario::{Scenario, catalog};

/// Returns the gauge's subject and vote count, and the phase chart's state, after each event of the
/// first three seconds.
fn first_three_seconds(scenario: &Scenario) -> (Vec<(String, u8)>, Vec<Progress>) {
    let mut player = open(scenario).expect("the scenario is valid");
    let (mut dial, mut chart) = (Vec::new(), Vec::new());
    player.advance_to(Micros::from_millis(3_000));
    let end = player.moment().step;
    for step in 0..=end {
        player.go_to_step(step);
        let scene = player.stage().scene;
        chart.push(scene.progress);
        if let Some(tally) = &scene.tally {
            let what = tally.title.args.iter().map(|(_, arg)| format!("{arg:?}"));
            dial.push((what.collect::<Vec<_>>().join(" "), tally.yes.len()));
        }
    }
    (dial, chart)
}

#[test]
fn the_dial_fills_seat_by_seat() {
    // The register's gauge switches from replies to replicas. PBFT and broadcast nodes count their
    // own vote together with another's. The chain counts blocks, and the lock and the queue have no
    // gauge.
    let apart = ["register", "pbft", "broadcast", "chain", "lock", "queue"];
    let others = PROTOCOLS.iter().filter(|(id, ..)| !apart.contains(id));
    for (protocol, ..) in others {
        for (id, _, scenario) in catalog::plain_offers(protocol) {
            let (dial, _) = first_three_seconds(&scenario);
            assert!(dial.iter().any(|(_, yes)| *yes > 1), "{id}");
            for pair in dial.windows(2) {
                let ((what, before), (then, after)) = (&pair[0], &pair[1]);
                let jumps = what == then && *after > before + 1;
                assert!(!jumps, "{id}: {what} from {before} to {after}");
            }
        }
    }
}

#[test]
fn the_chart_lights_every_box_and_ends_with_all_behind() {
    for (id, _, scenario) in catalog::plain_offers("vote") {
        let phases = open(&scenario)
            .expect("the scenario is valid")
            .spec()
            .phases
            .len();
        let (_, chart) = first_three_seconds(&scenario);
        for phase in 0..phases {
            let lit = chart.iter().any(|progress| progress.is_lit(phase));
            assert!(lit, "{id}: phase {phase} is never active");
        }
        assert_eq!(chart.last(), Some(&Progress::END), "{id}");
    }
}
