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

/// The expected values were computed with 2,600 decimal digits.
#[test]
fn probabilities_near_0_and_1_keep_their_digits() {
    for (settings, expected) in [
        (
            "double-spend share=0.45 depth=1000 poisson=true",
            "3.65942e-9",
        ),
        ("double-spend share=0.01 depth=1000", "9.02239e-1405"),
        ("double-spend share=0.1 depth=50 lead=0", "1.28032e-24"),
        ("availability nodes=5 up=0.99", "1 - 9.8506e-6"),
        ("availability nodes=101 up=0.99", "1 - 1.22068e-73"),
        ("weighted nodes=41 heavy=5 up=0.99", "1 - 9.19635e-28"),
        ("grid rows=15 columns=30 up=0.999", "1 - 3e-44"),
        ("grid rows=30 columns=30 up=0.01", "3.35624e-76"),
        ("staleness versions=1000", "1 - 8.10477e-177"),
        ("split-vote nodes=101 down=0 spread=1000000", "1.99794e-277"),
    ] {
        let line = format!("formula --json {}", settings.replace(' ', " --set "));
        let args: Vec<&str> = line.split(' ').collect();
        let result = quorate(&args).assert().success().json();
        let value = result["value"].as_f64().unwrap();
        assert!(0.0 < value && value < 1.0, "{settings}: {value}");
        let (digits, exponent) = expected.split_once('e').unwrap();
        let text = result["text"].as_str().unwrap_or_default();
        let is_expected = text.starts_with(digits) && text.ends_with(&format!("e{exponent}"));
        assert!(is_expected, "{settings}: {text}");
    }
}

#[test]
fn only_exact_probabilities_are_0_or_1() {
    for (args, expected) in [
        (["availability", "--set=up=1"], "1\n"),
        (["grid", "--set=up=0"], "0\n"),
        (["staleness", "--set=read=3"], "1\n"),
        (["double-spend", "--set=share=0"], "0\n"),
        (["double-spend", "--set=share=0.5"], "1\n"),
    ] {
        quorate(&["formula"]).args(args).assert().stdout(expected);
    }
}

#[test]
fn value_out_of_range_exits_with_2() {
    quorate(&["formula", "double-spend", "--set", "share=7"])
        .assert()
        .code(2)
        .stderr(contains("share must be a number from"));
}
