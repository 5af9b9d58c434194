//! Tests of showing and overriding the rules that handlers check.

mod sequence;
mod steps;
mod wrong_choices;
