//! Tests of search strategies, limits, fault budgets and incremental searching.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::{Step, scenario};
use quorate_check::model_checker::Model;
use quorate_check::model_checker::fingerprint::Fingerprint;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStats, SearchStrategy};
use quorate_check::models::abd::Abd;
use quorate_check::models::paxos::Paxos;
use quorate_check::models::register;
use quorate_check::models::single_copy::SingleCopy;
use quorate_check::models::two_phase::TwoPhase;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::{PropertyId, PropertyKind};
use quorate_run::{build_protocol, catalog};

fn search(
    model: impl Model,
    strategy: SearchStrategy,
    limits: Limits,
) -> (SearchStats, Fingerprint) {
    let mut checker = ModelChecker::new(model, strategy, limits);
    (checker.run(u64::MAX), checker.digest())
}

/// A beam that is wider than every level visits all states, each level in a random order.
fn assert_bfs_matches_wide_beam<M: Model>(model: impl Fn() -> M) {
    let wide = SearchStrategy::Beam {
        seed: 1,
        width: u32::MAX,
    };
    let (bfs, bfs_digest) = search(model(), SearchStrategy::BreadthFirst, Limits::NONE);
    let (beam, beam_digest) = search(model(), wide, Limits::NONE);
    assert_eq!(bfs_digest, beam_digest, "both visit the same states");
    assert_eq!((bfs.unique, bfs.depth), (beam.unique, beam.depth));
    assert_eq!(bfs.generated, beam.generated, "each state is expanded once");
    assert!(bfs.complete);
}

#[test]
fn visited_states_do_not_depend_on_the_order_of_expansion() {
    assert_bfs_matches_wide_beam(|| TwoPhase::new(4));
    assert_bfs_matches_wide_beam(|| register::model(Paxos { servers: 3 }, 1, Budgets::NONE));
    let kinds = BudgetKind::ALL.iter();
    let one_of_each = kinds.fold(Budgets::NONE, |budgets, &kind| budgets.with(kind, 1));
    assert_bfs_matches_wide_beam(|| register::model(SingleCopy { servers: 2 }, 1, one_of_each));
}

#[test]
fn sliced_search_matches_uninterrupted_search() {
    let model = || register::model(Abd { servers: 2 }, 2, Budgets::NONE);
    for strategy in [
        SearchStrategy::BreadthFirst,
        SearchStrategy::Beam { seed: 5, width: 10 },
    ] {
        let mut sliced = ModelChecker::new(model(), strategy, Limits::NONE);
        let mut slices = 0;
        while !sliced.run(7).done {
            slices += 1;
        }
        assert!(slices > 10, "the search ran in several slices");
        let (stats, digest) = search(model(), strategy, Limits::NONE);
        assert_eq!((sliced.stats(), sliced.digest()), (stats, digest));
    }
}

#[test]
fn truncated_search_is_reported_as_incomplete() {
    let model = || register::model(Paxos { servers: 3 }, 1, Budgets::NONE);
    let limited = |states, depth| {
        let limits = Limits {
            states,
            depth,
            stop_at_first: false,
        };
        search(model(), SearchStrategy::BreadthFirst, limits).0
    };
    let truncated = limited(100, u32::MAX);
    assert_eq!(
        (truncated.unique, truncated.complete, truncated.done),
        (100, false, true)
    );
    let shallow = limited(1_000, 5);
    assert_eq!((shallow.depth, shallow.complete), (5, false));
    // Limits that equal the size and depth of the state space are sufficient.
    let enough = limited(265, 14);
    assert_eq!((enough.unique, enough.complete), (265, true));
    assert!(!limited(264, 14).complete && !limited(265, 13).complete);
}

#[test]
fn beam_finds_shallow_bug_and_is_incomplete() {
    let beam = SearchStrategy::Beam { seed: 1, width: 10 };
    let model = register::model(SingleCopy { servers: 2 }, 2, Budgets::NONE);
    let mut checker = ModelChecker::new(model, beam, Limits::NONE);
    let stats = checker.run(u64::MAX);
    assert!(!stats.complete && stats.unique <= 62);
    let counterexample = checker.violations()[0];
    assert_eq!(counterexample.property, PropertyId::Linearizable);
    let trace = checker.trace_to(
        counterexample
            .state
            .expect("the counterexample has a state"),
    );
    assert!(trace.len() >= 4, "the shortest trace has four steps");
}

#[test]
fn beam_coverage_depends_on_width() {
    let beam = |width| SearchStrategy::Beam { seed: 3, width };
    let (full, _) = search(TwoPhase::new(3), SearchStrategy::BreadthFirst, Limits::NONE);
    let (wide, _) = search(TwoPhase::new(3), beam(1_000), Limits::NONE);
    assert_eq!((wide.unique, wide.depth), (full.unique, full.depth));
    let (narrow, _) = search(TwoPhase::new(3), beam(2), Limits::NONE);
    // A narrow beam may reach only terminal states before the last level.
    assert!(narrow.unique < full.unique && narrow.depth <= full.depth);
    assert_eq!(search(TwoPhase::new(3), beam(2), Limits::NONE).0, narrow);
    assert!(
        !wide.complete && !narrow.complete,
        "a randomized search is never complete"
    );
}

#[test]
fn unreachability_is_reported_only_by_exhaustive_search() {
    let model = || register::model(Paxos { servers: 1 }, 2, Budgets::NONE);
    let mut exhaustive = ModelChecker::new(model(), SearchStrategy::BreadthFirst, Limits::NONE);
    exhaustive.run(u64::MAX);
    let counterexample = exhaustive.violations()[0];
    assert_eq!(
        counterexample.property,
        PropertyId::SomeValueReturned,
        "a single server never receives a quorum of replies"
    );
    assert_eq!(
        (counterexample.property.kind(), counterexample.state),
        (PropertyKind::Sometimes, None)
    );
    let one_state = Limits {
        states: 1,
        ..Limits::NONE
    };
    let mut truncated = ModelChecker::new(model(), SearchStrategy::BreadthFirst, one_state);
    truncated.run(u64::MAX);
    assert!(truncated.violations().is_empty() && truncated.unreached_properties().len() == 1);
}

/// No trace exceeds a budget, and exhausted budgets are reported.
#[test]
fn traces_stay_within_budgets() {
    let budgets = Budgets::NONE
        .with(BudgetKind::Timeout, 2)
        .with(BudgetKind::Kill, 1)
        .with(BudgetKind::Restart, 1)
        .with(BudgetKind::Drop, 1);
    let default_scenario = catalog::default_scenario();
    let protocol = build_protocol(&default_scenario).expect("the scenario is valid");
    let model = scenario::model(protocol, &default_scenario, budgets);
    let beam = SearchStrategy::Beam {
        seed: 1,
        width: 200,
    };
    let mut checker = ModelChecker::new(model, beam, Limits::NONE);
    let stats = checker.run(u64::MAX);
    let mut max_spent = [0; BudgetKind::ALL.len()];
    for state in (0..stats.unique).step_by(37) {
        let trace = checker.trace_to(state);
        let mut spent = [0u8; BudgetKind::ALL.len()];
        for kind in trace
            .iter()
            .filter_map(|&transition| budget_kind(&checker.model().step(transition)))
        {
            spent[kind as usize] += 1;
        }
        for (max_spent, spent) in max_spent.iter_mut().zip(spent) {
            *max_spent = spent.max(*max_spent);
        }
    }
    for kind in BudgetKind::ALL {
        assert_eq!(
            max_spent[kind as usize],
            budgets.get(kind),
            "{}",
            kind.name()
        );
    }
    let exhausted: Vec<BudgetKind> = checker.model().exhausted_budgets().collect();
    assert!(exhausted.contains(&BudgetKind::Timeout) && exhausted.contains(&BudgetKind::Kill));
}

fn budget_kind<P: quorate_protocol_api::Protocol>(step: &Step<P>) -> Option<BudgetKind> {
    match step {
        Step::Deliver(_) | Step::Resume(_) | Step::Invoke(_) | Step::Heal => None,
        Step::Drop(_) => Some(BudgetKind::Drop),
        Step::Duplicate(_) => Some(BudgetKind::Duplicate),
        Step::FireTimer(..) => Some(BudgetKind::Timeout),
        Step::Kill(_) => Some(BudgetKind::Kill),
        Step::Restart(_) => Some(BudgetKind::Restart),
        Step::LoseDisk(_) => Some(BudgetKind::LoseDisk),
        Step::Pause(_) => Some(BudgetKind::Pause),
        Step::Retry(_) => Some(BudgetKind::Retry),
        Step::Cut(..) => Some(BudgetKind::Cut),
        Step::Admin(..) => Some(BudgetKind::Admin),
        Step::Tick(_) => Some(BudgetKind::Tick),
        Step::Equivocate(..) => Some(BudgetKind::Byzantine),
    }
}
