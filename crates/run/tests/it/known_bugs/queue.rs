//! A queue whose consumer goes down before it confirms, and a store that does not remember.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::small;

/// The work was done, but not confirmed in time.
#[test]
fn work_that_is_done_twice() {
    let right = small("queue", 2, &[])
        .writes(0, 2, 4)
        .about(&["once"])
        .spending(Cost::Timeout, 3);
    let broken = right.clone().breaking("forgetful");
    broken.is_found("once", 6, &right);
}
