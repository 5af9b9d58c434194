//! Tests that every part of the UI shows the same vote count, and that the vote count and the phase
//! chart advance one step at a time.

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::tally::Tally;
use quorate_run::{catalog, open, registry};
use quorate_sim::scenario::Scenario;
use quorate_test_support::{EXTRA_PROTOCOLS, all_scenarios, tier};
use quorate_view::outcome::{Activity, Attempt, Commit, RequestOutcome, RequestProgress};
use quorate_view::stage::cluster_view;
use quorate_view::stage::phases::PhaseChartState;
use quorate_view::status::{StatusLine, status};

/// Runs the first three seconds of a scenario. After each event, records the node that is counting
/// votes with its count, and the state of the phase chart.
fn first_three_seconds(scenario: &Scenario) -> (Vec<(NodeId, u8)>, Vec<PhaseChartState>) {
    let mut run = open(scenario).expect("the scenario is valid");
    let mut counts = Vec::new();
    let mut chart = Vec::new();
    run.advance_to(Micros::from_millis(3_000));
    let end = run.position().step;
    for step in 0..=end {
        run.seek_to_step(step);
        let cluster = cluster_view(&run);
        chart.push(cluster.progress);
        counts.extend(
            cluster
                .spotlight
                .current_tally()
                .map(|view| (view.tally.collector, view.tally.count().votes)),
        );
    }
    (counts, chart)
}

/// Returns the id and the scenario of each of a protocol's presets.
fn presets(protocol: &str) -> impl Iterator<Item = (&'static str, Scenario)> {
    quorate_test_support::install_python();
    let protocol = registry::definition(protocol).expect("the protocol exists");
    let presets = catalog::default_presets(protocol).into_iter();
    presets.map(|(preset, scenario)| (preset.id, scenario))
}

#[test]
fn count_advances_one_vote_at_a_time() {
    // In these protocols, one node collects the votes and each reply carries one.
    let extra = EXTRA_PROTOCOLS.iter().map(|extra| extra.id);
    for protocol in ["vote", "paxos", "raft", "zab"].into_iter().chain(extra) {
        for (id, scenario) in presets(protocol) {
            let (counts, _) = first_three_seconds(&scenario);
            assert!(counts.iter().any(|(_, yes)| *yes > 1), "{id}");
            for pair in counts.windows(2) {
                let (collector, before) = &pair[0];
                let (next_collector, after) = &pair[1];
                let jumps = collector == next_collector && *after > before + 1;
                assert!(!jumps, "{id}: {collector:?} from {before} to {after}");
            }
        }
    }
}

#[test]
fn phase_chart_visits_every_phase_and_finishes() {
    for (id, scenario) in presets("vote") {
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

#[test]
fn status_line_and_stage_show_the_same_count() {
    let mut counts_checked = 0;
    for entry in all_scenarios().iter().step_by(tier::quick_or_soak(4, 1)) {
        let mut run = open(&entry.scenario()).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(2_000));
        for step in 0..=run.position().step.min(400) {
            run.seek_to_step(step);
            let cluster = cluster_view(&run);
            let context = format!("{} at step {step}", entry.id);
            for line in status(&run, &cluster, &[]).lines {
                let (StatusLine::Vote(Attempt {
                    view: described, ..
                })
                | StatusLine::Request(RequestOutcome {
                    progress:
                        RequestProgress::UnderWay(Activity::Voting(described))
                        | RequestProgress::NotShownYet(Activity::Voting(described))
                        | RequestProgress::Committed(Commit::Quorum(described)),
                    ..
                })) = line
                else {
                    continue;
                };
                // The stage may show another vote, but never another count for the same one.
                let mut shown = cluster.spotlight.attempts.iter().map(|view| &view.tally);
                let described = &described.tally;
                let is_same_vote = |tally: &&Tally| {
                    (tally.subject, tally.request) == (described.subject, described.request)
                };
                if shown.clone().any(|tally| is_same_vote(&tally)) && !cluster.is_partitioned() {
                    assert!(
                        shown.any(|tally| tally.count() == described.count()),
                        "{context}"
                    );
                    counts_checked += 1;
                }
            }
        }
    }
    assert!(
        counts_checked > 300,
        "only {counts_checked} counts were shown"
    );
}
