//! Known bugs of the majority vote.

use quorate_check::model_checker::search::SearchCoverage;
use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::{CheckCase, small_cluster};

/// Two clients write, one at the first node and one at the last.
fn two_writers(nodes: u32, mode: &str) -> CheckCase {
    small_cluster("vote", nodes, &[("mode", mode)])
        .write(ClientId(0), NodeId(0), 4)
        .write(ClientId(1), NodeId(nodes as u8 - 1), 9)
        .properties(&["agreement", "durability"])
}

#[test]
fn majority_of_replies_violates_safety() {
    let correct = two_writers(4, "leaderless").budget(BudgetKind::Timeout, 2);
    let buggy = correct.clone().inject_defect("count_replies_only");
    buggy.assert_counterexample_length("durability", 2, &correct);
    let (correct, buggy) = (
        correct.properties(&["agreement"]),
        buggy.properties(&["agreement"]),
    );
    buggy.assert_counterexample_length("agreement", 4, &correct);
}

#[test]
fn self_declared_leaders_lose_committed_value() {
    let correct = two_writers(3, "coordinator").budget(BudgetKind::Timeout, 2);
    let buggy = correct.clone().inject_defect("unelected_leader");
    buggy.assert_counterexample_length("durability", 5, &correct);
}

#[test]
fn forgetting_vote_loses_committed_value() {
    let correct = two_writers(3, "leaderless")
        .budget(BudgetKind::Kill, 1)
        .budget(BudgetKind::Restart, 1);
    let buggy = correct.clone().inject_defect("forget_on_restart");
    buggy.assert_counterexample_length("durability", 5, &correct);
}

/// If a bug needs a fault that is not in the budget, the search completes without a counterexample
/// and names the exhausted budget.
#[test]
fn insufficient_budget_is_reported() {
    let case = two_writers(3, "leaderless")
        .budget(BudgetKind::Kill, 1)
        .inject_defect("forget_on_restart");
    let mut result = case.search();
    assert_eq!(
        (result.violations().len(), result.coverage),
        (0, Some(SearchCoverage::Exhaustive))
    );
    assert!(result.exhausted_budgets().contains(&BudgetKind::Restart));
    let limited = case.budget(BudgetKind::Restart, 1).max_states(100);
    let mut result = limited.search();
    assert_eq!(
        (result.violations().len(), result.coverage),
        (0, Some(SearchCoverage::StateLimit))
    );
}
