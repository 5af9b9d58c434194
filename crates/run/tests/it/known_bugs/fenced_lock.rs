//! Known bugs of a lease-based lock whose store ignores fencing tokens.

use quorate_check::cluster::budgets::BudgetKind;

use crate::known_bugs::harness::small_cluster;

/// The first holder's lease expires, a second holder acquires the lock, and both write.
#[test]
fn store_without_fencing_accepts_stale_holder() {
    let correct = small_cluster("lock", 2, &[])
        .write(0, 0, 4)
        .write(1, 1, 7)
        .properties(&["fenced"])
        .budget(BudgetKind::Timeout, 3);
    let buggy = correct.clone().disable_rule("no_fencing");
    buggy.assert_counterexample("fenced", 11, &correct);
}
