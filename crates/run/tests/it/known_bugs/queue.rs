//! Known bugs of an at-least-once queue whose store does not deduplicate.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::small;

/// A job is processed but not acknowledged in time, so it is redelivered.
#[test]
fn work_that_is_done_twice() {
    let right = small("queue", 2, &[])
        .writes(0, 2, 4)
        .about(&["once"])
        .spending(Cost::Timeout, 3);
    let broken = right.clone().breaking("forgetful");
    broken.is_found("once", 6, &right);
}
