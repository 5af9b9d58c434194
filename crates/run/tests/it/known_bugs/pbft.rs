//! Known bugs of PBFT. Each search starts after the Byzantine node has equivocated.

use crate::known_bugs::harness::Line;

#[test]
fn two_halves_that_have_only_a_liar_in_common() {
    let broken = Line::of_catalogue("pbft-too-few", 150).about(&["agreement"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 4, &right);
}

#[test]
fn prepared_is_not_done() {
    let broken = Line::of_catalogue("pbft-skip-commit", 350).about(&["agreement"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 5, &right);
}

#[test]
fn what_a_node_was_told_is_no_proof() {
    let broken = Line::of_catalogue("pbft-no-proof", 350).about(&["agreement"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 8, &right);
}

#[test]
fn one_answer_can_be_a_lie() {
    let broken = Line::of_catalogue("pbft-first-answer", 300).about(&["linearizable"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("linearizable", 3, &right);
}
