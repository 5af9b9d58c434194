//! Tests that the quorum gauge and the phase chart advance without skipping states.

use quorate_core::ids::Micros;
use quorate_protocols::view_model::phases::PhaseChartState;
use quorate_run::{PROTOCOLS, open};
use quorate_sim::scenario::{Scenario, catalog};

/// Returns the gauge's subject and vote count, and the phase chart's state, after each event of the
/// first three seconds.
fn first_three_seconds(scenario: &Scenario) -> (Vec<(String, u8)>, Vec<PhaseChartState>) {
    let mut run = open(scenario).expect("the scenario is valid");
    let (mut gauge, mut chart) = (Vec::new(), Vec::new());
    run.advance_to(Micros::from_millis(3_000));
    let end = run.position().step;
    for step in 0..=end {
        run.seek_to_step(step);
        let summary = run.cluster_view().summary;
        chart.push(summary.progress);
        if let Some(tally) = &summary.tally {
            let subject = tally.title.args.iter().map(|(_, arg)| format!("{arg:?}"));
            gauge.push((subject.collect::<Vec<_>>().join(" "), tally.yes.len()));
        }
    }
    (gauge, chart)
}

#[test]
fn gauge_advances_one_vote_at_a_time() {
    // The register's gauge switches from replies to replicas. PBFT and broadcast nodes count their
    // own vote together with another's. The chain counts blocks, and the lock and the queue have no
    // gauge.
    let excluded = [
        "register",
        "pbft",
        "broadcast",
        "blockchain",
        "lock",
        "queue",
    ];
    let protocols = PROTOCOLS.iter().filter(|(id, ..)| !excluded.contains(id));
    for (protocol, ..) in protocols {
        for (id, _, scenario) in catalog::default_presets(protocol) {
            let (gauge, _) = first_three_seconds(&scenario);
            assert!(gauge.iter().any(|(_, yes)| *yes > 1), "{id}");
            for pair in gauge.windows(2) {
                let ((subject, before), (next_subject, after)) = (&pair[0], &pair[1]);
                let jumps = subject == next_subject && *after > before + 1;
                assert!(!jumps, "{id}: {subject} from {before} to {after}");
            }
        }
    }
}

#[test]
fn phase_chart_visits_every_phase_and_finishes() {
    for (id, _, scenario) in catalog::default_presets("vote") {
        let phases = open(&scenario)
            .expect("the scenario is valid")
            .protocol_info()
            .phases
            .len();
        let (_, chart) = first_three_seconds(&scenario);
        for phase in 0..phases {
            let was_active = chart.iter().any(|state| state.is_active(phase));
            assert!(was_active, "{id}: phase {phase} is never active");
        }
        assert_eq!(chart.last(), Some(&PhaseChartState::END), "{id}");
    }
}
