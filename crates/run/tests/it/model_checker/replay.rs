//! Tests that counterexamples are shrunk and converted to schedules that violate the same property
//! in the simulator.

use quorate_check::cluster::scenario::{self, usual_budgets};
use quorate_check::cluster::schedule::{lay_out, lay_out_so_that};
use quorate_check::cluster::scripted_clients::Planned;
use quorate_check::cluster::{Cluster, Step};
use quorate_check::model_checker::search::{Explorer, Finding, Limits, Order};
use quorate_core::ids::Micros;
use quorate_protocols::any::AnyProtocol;
use quorate_run::view_model::Standing;
use quorate_run::{open, protocol_of};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;

use crate::model_checker::disabled_rules::vote;

const DEPTH: u32 = 9;

fn explored(
    scenario: &Scenario,
    order: Order,
    limits: Limits,
) -> Explorer<Cluster<AnyProtocol, Planned>> {
    let protocol = protocol_of(scenario).expect("the scenario is valid");
    let model = scenario::model(protocol, scenario, usual_budgets());
    let mut explorer = Explorer::new(model, order, limits);
    explorer.run(u64::MAX);
    explorer
}

/// Returns whether a timed run of the counterexample violates its property.
fn breaks(
    explorer: &mut Explorer<Cluster<AnyProtocol, Planned>>,
    scenario: &Scenario,
    finding: Finding,
) -> bool {
    let way = explorer
        .way_of(finding)
        .expect("the counterexample has a trace");
    let model = explorer.model();
    let steps: Vec<_> = way.into_iter().map(|choice| model.step(choice)).collect();
    let laid_out = lay_out(model.protocol(), model.clients(), scenario, &steps);
    let laid_out = laid_out.expect("the trace can be scheduled");
    let last = laid_out.plan.last().expect("the schedule is not empty").at;
    let mut player = open(&laid_out).expect("the schedule is valid");
    player.advance_to(last.plus(Micros(1)));
    let mut states = player.promises().into_iter();
    states.any(|s| s.promise.id == finding.promise && s.standing == Standing::Broken)
}

#[test]
fn what_is_found_happens_in_a_run() {
    let broken = [
        ("leaderless", 4, "count_replies_only", 2),
        ("peer", 3, "forget_on_restart", 1),
        ("coordinator", 3, "forget_on_restart", 1),
        ("coordinator", 3, "believe_leaders", 1),
    ];
    let limits = Limits {
        depth: DEPTH,
        ..Limits::NONE
    };
    for (mode, nodes, rule, least) in broken {
        let scenario = vote(mode, nodes, 2, &[rule]);
        let mut explorer = explored(&scenario, Order::Breadth, limits);
        let findings = explorer.findings().to_vec();
        assert!(findings.len() >= least, "{mode}, {rule}: {findings:?}");
        for finding in findings {
            let violates = breaks(&mut explorer, &scenario, finding);
            assert!(violates, "{mode}, {rule}: {finding:?}");
        }
    }
}

/// Each step is scheduled at its reported time, regardless of the setup actions that precede the
/// first step.
#[test]
fn every_step_has_its_time_also_where_a_clock_runs_wrong() {
    let scenario = vote("leaderless", 4, 2, &["count_replies_only"]);
    let limits = Limits {
        depth: DEPTH,
        ..Limits::NONE
    };
    let mut explorer = explored(&scenario, Order::Breadth, limits);
    let finding = explorer.findings()[0];
    let way = explorer
        .way_of(finding)
        .expect("the counterexample has a trace");
    let model = explorer.model();
    let steps: Vec<_> = way.into_iter().map(|choice| model.step(choice)).collect();
    let skewed = |laid_out: &Scenario| {
        let mut actions = laid_out.plan.iter().map(|planned| planned.action);
        actions.any(|action| matches!(action, Action::Skew { .. }))
    };
    for wants_skew in [false, true] {
        let good_for = |laid_out: &Scenario| (skewed(laid_out) == wants_skew).then_some(());
        let (protocol, clients) = (model.protocol(), model.clients());
        let laid_out = lay_out_so_that(protocol, clients, &scenario, None, &steps, good_for);
        let (laid_out, ()) = laid_out.expect("a matching schedule exists");
        let begun: Vec<Action> = laid_out.begun.iter().map(|begun| begun.action).collect();
        let asked = begun.iter();
        let asked = asked.filter(|action| matches!(action, Action::Request { .. }));
        assert_eq!(asked.count(), 2, "{begun:?}");
        assert_eq!(begun.len(), 2 + usize::from(wants_skew), "{begun:?}");
        assert_eq!(laid_out.times.len(), steps.len());
        for (step, at) in steps.iter().zip(&laid_out.times) {
            let plan = laid_out.scenario.plan.iter();
            let then = plan.filter(|planned| planned.at == *at);
            let then: Vec<_> = then.map(|planned| planned.action).collect();
            let is_it = match step {
                Step::Deliver(_) => matches!(then[..], [Action::DeliverNow(_)]),
                Step::Ring(node, ..) => {
                    matches!(then[..], [Action::Ring { node: n, .. }] if n == *node)
                }
                other => panic!("unexpected step: {other:?}"),
            };
            assert!(is_it, "{step:?} at {at:?}: {then:?}");
        }
    }
}

#[test]
fn a_way_that_wanders_is_made_shorter() {
    let scenario = vote("leaderless", 3, 1, &["forget_on_restart"]);
    let first = Limits {
        states: 200_000,
        depth: 40,
        first: true,
    };
    let mut saved = 0;
    for seed in 0..3 {
        let walks = Order::Walks {
            seed,
            walks: 1_000,
            length: 40,
        };
        let mut explorer = explored(&scenario, walks, first);
        let finding = explorer.findings()[0];
        let long = explorer.way_to(finding.state.expect("the counterexample has a state"));
        let short = explorer
            .way_of(finding)
            .expect("the counterexample has a trace");
        assert!((5..=long.len()).contains(&short.len()), "seed {seed}");
        assert!(breaks(&mut explorer, &scenario, finding), "seed {seed}");
        saved += long.len() - short.len();
    }
    assert!(saved > 0, "shrinking removed no step");
}
