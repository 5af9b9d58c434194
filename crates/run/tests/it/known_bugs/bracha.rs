//! Known bugs of Bracha's reliable broadcast. Each search starts when the Byzantine sender
//! equivocates, by sending node 3 a different value.

use crate::known_bugs::harness::Line;

fn two_stories() -> Line {
    Line::of_catalogue("broadcast-two-stories", 20)
}

#[test]
fn two_halves_that_have_only_a_liar_in_common() {
    let right = two_stories().about(&["agreement"]);
    let broken = right.clone().breaking("too_few");
    broken.is_found("agreement", 6, &right);
}

#[test]
fn one_honest_word_is_not_enough() {
    let broken = Line::of_catalogue("broadcast-one-honest", 20).about(&["agreement"]);
    let right = broken.clone().keeping_all_rules();
    broken.is_found("agreement", 6, &right);
}

/// No two nodes deliver different values, but some deliver nothing.
#[test]
fn without_ready_some_are_left_behind() {
    let right = two_stories().about(&["converges"]).ahead();
    let broken = right.clone().breaking("no_ready");
    broken.goes_on_for_ever("converges", 3, &right);
}
