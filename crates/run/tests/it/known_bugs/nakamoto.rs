//! Known bugs of Nakamoto consensus and of its finality gadget.

use quorate_check::cluster::budgets::Cost;

use crate::known_bugs::harness::{Line, small};

/// The same payment is included in two consecutive blocks.
#[test]
fn a_payment_without_a_look_at_the_coin() {
    let right = small("chain", 2, &[])
        .writes(0, 0, 4)
        .about(&["spent_once"])
        .spending(Cost::Timeout, 3);
    let broken = right.clone().breaking("unchecked");
    broken.is_found("spent_once", 3, &right);
}

/// In a 2-2 partition each side mines one more block, and then has half of the votes in its chain.
#[test]
fn half_of_the_votes() {
    let broken = Line::of_catalogue("chain-half", 2_150)
        .about(&["agreement"])
        .spending(Cost::Timeout, 2);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 2, &right);
}
