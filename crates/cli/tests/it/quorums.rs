//! Tests of `quorate quorums`.

use predicates::str::contains;
use serde_json::{Value, json};

use crate::support::{AssertExt, parse_json, quorate};

/// Results from exact enumeration, and from SciPy for the load.
const CASES: &str = include_str!("../fixtures/quorum_systems.json");

const ROWS: &str = "1 and 2 or 3 and 4";

/// Asserts that `actual` has every field of `expected`, to a relative error of one millionth.
fn assert_matches(actual: &Value, expected: &Value, path: &str) {
    match (expected, expected.as_f64().zip(actual.as_f64())) {
        (Value::Object(fields), _) => {
            for (name, field) in fields {
                assert_matches(&actual[name], field, &format!("{path}/{name}"));
            }
        }
        (_, Some((expected, actual))) => {
            let error = (actual - expected).abs();
            assert!(error <= 1e-6 * expected, "{path} is {actual}");
        }
        _ => assert_eq!(actual, expected, "{path}"),
    }
}

#[test]
fn json_matches_independent_results() {
    for case in parse_json(CASES).as_array().unwrap() {
        let mut args = vec!["quorums", "--json"];
        for (option, field) in [
            ("--write", "write"),
            ("--read", "read"),
            ("--up", "up"),
            ("--read-fraction", "read_fraction"),
        ] {
            if let Some(value) = case[field].as_str() {
                args.extend([option, value]);
            }
        }
        let report = quorate(&args).assert().success().json();
        assert_matches(&report, &case["want"], case["name"].as_str().unwrap());
    }
}

#[test]
fn disjoint_quorums_are_a_result_with_an_example() {
    let args = ["quorums", "--write", ROWS, "--read", "1 or 2", "--json"];
    let report = quorate(&args).assert().success().json();
    assert_eq!(report["disjoint_read_and_write"], json!([[1], [3, 4]]));
    assert_eq!(report["disjoint_writes"], json!([[1, 2], [3, 4]]));
    assert_eq!(report["write"]["blocked_by"], json!([1, 3]));
    quorate(&args[..5])
        .assert()
        .success()
        .stdout(contains("Reads meet writes: no ({1} misses {3, 4})"))
        .stdout(contains("1 (no quorum is left without {1, 3})"));
}

#[test]
fn invalid_input_exits_with_2() {
    for (option, value, reason) in [
        ("--write", "1 and", "--write: Column 6"),
        ("--read", "1 or 13", "--read: Column 6"),
        ("--up", "99", "from 0 to 1"),
        ("--read-fraction", "NaN", "from 0 to 1"),
    ] {
        quorate(&["quorums", "--write", ROWS, option, value])
            .assert()
            .code(2)
            .stderr(contains(reason));
    }
}
