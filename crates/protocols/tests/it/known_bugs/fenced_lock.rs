//! Known bugs of a lease-based lock whose store ignores fencing tokens.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::budget::BudgetKind;

use crate::known_bugs::harness::small_cluster;

/// The first holder's lease expires, a second holder acquires the lock, and both write.
#[test]
fn store_without_fencing_accepts_stale_holder() {
    let correct = small_cluster("lock", 2, &[])
        .write(ClientId(0), NodeId(0), 4)
        .write(ClientId(1), NodeId(1), 7)
        .properties(&["fencing"])
        .budget(BudgetKind::Timeout, 3);
    let buggy = correct.clone().inject_defect("no_fencing");
    buggy.assert_counterexample_length("fencing", 11, &correct);
}
