//! Known bugs of an at-least-once queue whose store does not deduplicate.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::small_cluster;

/// A job is processed but not acknowledged in time, so it is redelivered.
#[test]
fn redelivery_without_deduplication_runs_job_twice() {
    let correct = small_cluster("queue", 2, &[])
        .write(ClientId(0), NodeId(2), 4)
        .properties(&["at_most_once"])
        .budget(BudgetKind::Timeout, 3);
    let buggy = correct.clone().inject_defect("no_deduplication");
    buggy.assert_counterexample_length("at_most_once", 6, &correct);
}
