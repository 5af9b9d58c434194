//! Known bugs of a lease-based lock whose store ignores fencing tokens.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::small;

/// The first holder's lease expires, a second holder acquires the lock, and both write.
#[test]
fn a_write_under_an_old_lock() {
    let right = small("lock", 2, &[])
        .writes(0, 0, 4)
        .writes(1, 1, 7)
        .about(&["fenced"])
        .spending(Cost::Timeout, 3);
    let broken = right.clone().breaking("no_fencing");
    broken.is_found("fenced", 11, &right);
}
