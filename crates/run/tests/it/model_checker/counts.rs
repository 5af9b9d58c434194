//! Compares state counts with those of the examples in stateright 0.31, which were run to
//! completion at the same sizes.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::model_checker::Model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_check::models::abd::Abd;
use quorate_check::models::paxos::Paxos;
use quorate_check::models::register;
use quorate_check::models::single_copy::SingleCopy;
use quorate_check::models::two_phase::TwoPhase;
use quorate_protocol_api::Protocol;

/// The unique states, generated states and depth of a complete state space.
pub type Counts = (u32, u64, u32);

fn counts(model: impl Model) -> Counts {
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, Limits::NONE);
    let stats = checker.run(u64::MAX);
    assert!(stats.complete, "the search is exhaustive");
    (stats.unique, stats.generated, stats.depth)
}

pub fn register_counts(servers: impl Protocol, clients: u8) -> Counts {
    counts(register::model(servers, clients, Budgets::NONE))
}

/// Checks a table of `((servers, clients), expected counts)`.
fn check<P: Protocol>(protocol: impl Fn(u8) -> P, table: &[((u8, u8), Counts)]) {
    for &((servers, clients), expected) in table {
        let actual = register_counts(protocol(servers), clients);
        assert_eq!(actual, expected, "{servers} servers, {clients} clients");
    }
}

#[test]
fn two_phase_commit() {
    let table = [
        (12, 20, 5),
        (56, 154, 8),
        (288, 1_146, 11),
        (1_568, 8_258, 14),
        (8_832, 58_146, 17),
        (50_816, 402_306, 20),
    ];
    for (managers, expected) in (1..).zip(table) {
        assert_eq!(
            counts(TwoPhase::new(managers)),
            expected,
            "{managers} managers"
        );
    }
}

#[test]
fn single_copy_register() {
    let table = [
        ((1, 1), (5, 5, 5)),
        ((1, 2), (93, 121, 9)),
        ((1, 3), (4_243, 6_778, 13)),
        ((2, 1), (5, 5, 5)),
        ((2, 2), (62, 81, 9)),
        ((2, 3), (2_519, 4_085, 13)),
        ((3, 2), (51, 69, 9)),
        ((3, 3), (1_214, 2_002, 13)),
    ];
    check(|servers| SingleCopy { servers }, &table);
}

#[test]
fn abd_register() {
    let table = [
        ((1, 1), (2, 2, 2)),
        ((1, 2), (3, 3, 2)),
        ((2, 1), (13, 13, 13)),
        ((2, 2), (544, 875, 25)),
        ((3, 1), (1_449, 3_728, 17)),
        ((2, 3), (35_009, 68_115, 37)),
    ];
    check(|servers| Abd { servers }, &table);
}

#[test]
fn single_decree_paxos() {
    let table = [
        ((1, 1), (2, 2, 2)),
        ((1, 2), (3, 3, 2)),
        ((2, 1), (11, 12, 10)),
        ((2, 2), (111, 137, 14)),
        ((2, 3), (211, 262, 14)),
        ((3, 1), (265, 482, 14)),
        ((3, 2), (16_668, 32_971, 21)),
        ((4, 1), (1_169, 2_742, 19)),
        ((5, 1), (39_649, 123_506, 23)),
    ];
    check(|servers| Paxos { servers }, &table);
}

#[test]
#[ignore = "soak"]
fn large_state_spaces_match_stateright() {
    assert_eq!(counts(TwoPhase::new(7)), (296_448, 2_744_706, 23));
    let table = [
        ((1, 4), (400_233, 731_789, 17)),
        ((3, 4), (86_041, 163_855, 17)),
    ];
    check(|servers| SingleCopy { servers }, &table);
    let table = [
        ((3, 3), (1_194_428, 2_420_477, 28)),
        ((4, 2), (442_518, 1_119_045, 30)),
    ];
    check(|servers| Paxos { servers }, &table);
}
