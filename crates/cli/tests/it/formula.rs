//! Tests of `quorate formula`.

use predicates::str::contains;

use crate::support::{AssertExt, quorate};

#[test]
fn every_listed_formula_evaluates_with_its_defaults() {
    let list = quorate(&["formula", "--json"]).assert().success().json();
    let formulas = list.as_array().unwrap();
    assert!(!formulas.is_empty());
    for formula in formulas {
        let name = formula["formula"].as_str().unwrap();
        let result = quorate(&["formula", name, "--json"]).assert().success();
        assert!(result.json()["value"].is_f64(), "{name}");
    }
}

/// Table 1 of Rosenfeld, "Analysis of hashrate-based double-spending" (2014), gives 0.059%.
#[test]
fn double_spend_matches_published_value() {
    let result = quorate(&["formula", "double-spend", "--set", "share=0.1"])
        .arg("--set=depth=6")
        .assert();
    let probability: f64 = result.success().text().trim().parse().unwrap();
    assert!((probability - 0.000_59).abs() < 0.000_005, "{probability}");
}

#[test]
fn value_out_of_range_exits_with_2() {
    quorate(&["formula", "double-spend", "--set", "share=7"])
        .assert()
        .code(2)
        .stderr(contains("share must be a number from"));
}
