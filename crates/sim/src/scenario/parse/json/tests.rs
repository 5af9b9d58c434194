//! Tests of the JSON parser's values, limits and error messages.

use quorate_core::i18n::{Lang, render};

use super::*;

fn error_text(text: &str) -> String {
    let error = parse(text).expect_err("the text is invalid");
    render(&error, Lang::En)
}

#[test]
fn parses_every_value_type() {
    let text = r#" { "a" : [ 1 , -2, 2.5, 1e3, true, null, 18446744073709551616 ], "b": "\u00e9\n\ud83d\ude00/" } "#;
    let expected: Value = serde_json::from_str(text).expect("the text is valid JSON");
    assert_eq!(parse(text), Ok(expected));
}

#[test]
fn errors_report_path_and_position() {
    assert_eq!(
        error_text("{\"params\": {\"nodes\":\n NaN}}"),
        "/params/nodes: Invalid JSON at line 2, column 2: Unexpected NaN."
    );
    assert_eq!(
        error_text("{\"plan\": [1, {\"at\": }]}"),
        "/plan/1/at: Invalid JSON at line 1, column 21: Unexpected }."
    );
    assert_eq!(error_text("{\"a\":1,\"a\":2}"), "/a: This appears twice.");
}

/// The reported position is where the fix belongs, not where parsing stopped.
#[test]
fn common_mistakes_get_hints() {
    for (text, position, hint) in [
        (
            "{\"a\": 1\n \"b\": 2}",
            "line 1, column 8",
            "comma is missing",
        ),
        (
            "{\"a\": [1, 2],\n}",
            "line 1, column 13",
            "Remove the comma",
        ),
        ("{\"a\": “b”}", "line 1, column 7", "Write \" instead of “"),
        ("{\"a\": 1， \"b\": 2}", "column 8", "Write , instead of ，"),
        (
            "{\"a\": \"say \"no\" now\"}",
            "column 13",
            "Inside a string",
        ),
        ("{\"a\": 1 // one\n}", "column 9", "allow comments"),
        ("{\"a\": \"b\n\"}", "line 1, column 9", "line break"),
        ("{\"a\": \"\tb\"}", "line 1, column 8", "a tab"),
    ] {
        let message = error_text(text);
        assert!(
            message.contains(position) && message.contains(hint),
            "{message}"
        );
    }
}

#[test]
fn limits_are_enforced() {
    let deep = "[".repeat(100_000);
    assert!(
        error_text(&deep).contains("16 levels"),
        "{}",
        error_text(&deep)
    );
    let many = format!("[{}1]", "1,".repeat(MAX_VALUES));
    assert!(
        error_text(&many).contains("200000"),
        "{}",
        error_text(&many)
    );
    let long = format!("\"{}\"", "x".repeat(MAX_STRING_BYTES + 1));
    assert!(error_text(&long).contains("80000"), "{}", error_text(&long));
    let fields: Vec<String> = (0..=MAX_FIELDS).map(|n| format!("\"f{n}\":1")).collect();
    assert!(error_text(&format!("{{{}}}", fields.join(","))).contains("100"));
}

#[test]
fn quoted_input_is_truncated_and_sanitized() {
    let name = "x".repeat(1_000);
    let message = error_text(&format!("{{\"{name}\": ?}}"));
    assert!(
        message.starts_with(&format!("/{}…: ", "x".repeat(40))),
        "{message}"
    );
    assert!(!error_text("{\"\u{202e}a\": ?}").contains('\u{202e}'));
}
