//! Checks the formulas against published values and brute-force enumeration.

use super::*;

/// Asserts that the result equals `expected` when rounded to the same number of decimals.
fn assert_value(id: &str, overrides: &[(&str, f64)], expected: &str) {
    let formula = Formula::find(id).expect("the formula exists");
    let overrides: Vec<_> = overrides
        .iter()
        .map(|(id, value)| (id.to_string(), *value))
        .collect();
    let value = formula
        .evaluate(&overrides)
        .expect("the arguments are valid")
        .to_f64();
    let digits = expected
        .split_once('.')
        .map_or(0, |(_, digits)| digits.len());
    assert_eq!(format!("{value:.digits$}"), expected, "{id} {overrides:?}");
}

#[test]
fn formulas_match_known_values() {
    assert_value("availability", &[("nodes", 5.0), ("up", 0.9)], "0.99144");
    assert_value("availability", &[("nodes", 4.0), ("up", 0.9)], "0.9477");
    assert_value(
        "availability",
        &[("nodes", 5.0), ("need", 5.0), ("up", 0.9)],
        "0.59049",
    );
    assert_value("wait", &[("nodes", 3.0), ("need", 2.0)], "0.8333");
    assert_value("staleness", &[], "0.3333");
    assert_value("staleness", &[("read", 2.0), ("write", 2.0)], "1.0000");
    assert_value("staleness", &[("versions", 10.0)], "0.9827");
    assert_value("messages", &[("nodes", 5.0)], "14");
    assert_value("messages", &[("nodes", 9.0), ("protocol", 1.0)], "74");
    // The timeouts of two nodes are less than one message delay apart with probability 1 - (1 -
    // 1/4)².
    let two_nodes = [("nodes", 2.0), ("down", 0.0), ("spread", 4.0)];
    assert_value("split-vote", &two_nodes, "0.4375");
    assert_value("split-vote", &[("nodes", 1.0), ("down", 0.0)], "0");
    assert_value("split-vote", &[("down", 3.0)], "1");
    assert_value("selfish-mining", &[("share", 0.4)], "0.48372");
    // Selfish mining breaks even at a share of 1/3 for γ = 0, and at 1/4 for γ = 1/2.
    assert_value("selfish-mining", &[("share", 1.0 / 3.0)], "0.333333333");
    assert_value(
        "selfish-mining",
        &[("share", 0.25), ("connected", 0.5)],
        "0.250000000",
    );
}

/// Values from the tables in Rosenfeld (2014) and Nakamoto (2008), and the depths at which the
/// risk falls below 0.1 %.
#[test]
fn double_spend_matches_published_tables() {
    let exact = |share, depth, value| {
        assert_value("double-spend", &[("share", share), ("depth", depth)], value);
    };
    exact(0.1, 6.0, "0.0005914");
    exact(0.1, 1.0, "0.20");
    exact(0.3, 6.0, "0.15645");
    exact(0.5, 6.0, "1.0");
    let poisson = |share, depth, value| {
        assert_value(
            "double-spend",
            &[("share", share), ("depth", depth), ("poisson", 1.0)],
            value,
        );
    };
    poisson(0.1, 6.0, "0.0002428");
    poisson(0.3, 5.0, "0.1773523");
    let min_safe_depth =
        |risk: &dyn Fn(u32) -> Probability| (1..).find(|depth| risk(*depth).value() < 0.001);
    assert_eq!(
        min_safe_depth(&|depth| chains::double_spend(0.1, depth, 1)),
        Some(6)
    );
    assert_eq!(
        min_safe_depth(&|depth| chains::double_spend(0.3, depth, 1)),
        Some(32)
    );
    assert_eq!(
        min_safe_depth(&|depth| chains::double_spend_poisson(0.1, depth)),
        Some(5)
    );
    assert_eq!(
        min_safe_depth(&|depth| chains::double_spend_poisson(0.3, depth)),
        Some(24)
    );
}

/// Computes availability by brute force, summing over every bit mask of live nodes.
fn brute_force_availability(nodes: u32, uptime: f64, has_quorum: impl Fn(u32) -> bool) -> f64 {
    let probability = |live: u32| {
        let live_count = live.count_ones();
        libm::pow(uptime, live_count.into()) * libm::pow(1.0 - uptime, (nodes - live_count).into())
    };
    (0..1 << nodes)
        .filter(|live| has_quorum(*live))
        .map(probability)
        .sum()
}

#[test]
fn weighted_and_grid_availability_match_brute_force() {
    for heavy_weight in 1..=4 {
        let has_quorum = |live: u32| {
            let votes = live.count_ones() + (live & 1) * (heavy_weight - 1);
            2 * votes > 4 + heavy_weight
        };
        let expected = brute_force_availability(5, 0.8, has_quorum);
        assert!(
            (quorums::weighted_availability(5, heavy_weight, 0.8).value() - expected).abs() < 1e-12
        );
    }
    let column = |index: u32| 0b_001_001_001 << index;
    let has_full_column = |live: u32| (0..3).any(|index| live & column(index) == column(index));
    let covers_all_columns = |live: u32| (0..3).all(|index| live & column(index) != 0);
    let expected = brute_force_availability(9, 0.8, |live| {
        has_full_column(live) && covers_all_columns(live)
    });
    assert!((quorums::grid_availability(3, 3, 0.8).value() - expected).abs() < 1e-12);
}

#[test]
fn capacity_grows_with_sharding_but_not_with_replication() {
    for (nodes, replicas, expected) in [
        (1.0, 1.0, "100"),
        (3.0, 3.0, "150"),
        (9.0, 9.0, "180"),
        (101.0, 101.0, "198"),
        (6.0, 3.0, "300"),
        (9.0, 3.0, "450"),
        // Six keys cannot keep more nodes equally busy.
        (12.0, 3.0, "450"),
    ] {
        let sizes = [("nodes", nodes), ("replicas", replicas)];
        assert_value("capacity", &sizes, expected);
    }
}

#[test]
fn invalid_arguments_are_rejected() {
    let wait = Formula::find("wait").expect("the formula exists");
    let value = |id: &str, value| wait.evaluate(&[(id.to_owned(), value)]);
    assert_eq!(
        value("need", 6.0),
        Err(FormulaError::ExceedsNodeCount("need"))
    );
    assert_eq!(value("nodes", 2.5), Err(FormulaError::OutOfRange("nodes")));
    assert_eq!(
        value("nodes", f64::NAN),
        Err(FormulaError::OutOfRange("nodes"))
    );
    assert_eq!(
        value("up", 1.0),
        Err(FormulaError::UnknownParam("up".to_owned()))
    );
}
