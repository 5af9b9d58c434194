//! Tests of the JSON parser's values, limits and error messages.

use quorate_core::i18n::{Lang, render};

use super::*;

fn refused(text: &str) -> String {
    let why = read(text).expect_err("the text is invalid");
    render(&why.say(), Lang::En)
}

#[test]
fn every_kind_of_value_is_read() {
    let text = r#" { "a" : [ 1 , -2, 2.5, 1e3, true, null, 18446744073709551616 ], "b": "\u00e9\n\ud83d\ude00/" } "#;
    let list = vec![
        Value::Whole(1),
        Value::Minus(-2),
        Value::Odd(2.5),
        Value::Odd(1e3),
        Value::Bool(true),
        Value::Null,
        Value::Odd(18446744073709551616.0),
    ];
    let text_value = Value::Text("é\n😀/".to_owned());
    let fields = vec![
        ("a".to_owned(), Value::List(list)),
        ("b".to_owned(), text_value),
    ];
    assert_eq!(
        read(text).expect("the text is valid JSON"),
        Value::Object(fields)
    );
}

#[test]
fn what_is_wrong_is_found_where_it_is() {
    assert_eq!(
        refused("{\"params\": {\"nodes\":\n NaN}}"),
        "/params/nodes: Not valid JSON: line 2, column 2: NaN is not expected here."
    );
    assert_eq!(
        refused("{\"plan\": [1, {\"at\": }]}"),
        "/plan/1/at: Not valid JSON: line 1, column 21: } is not expected here."
    );
    assert_eq!(refused("{\"a\":1,\"a\":2}"), "/a: This appears twice.");
}

/// The reported position is where the fix belongs, not where parsing stopped.
#[test]
fn usual_mistakes_are_told_with_what_to_do() {
    for (text, place, told) in [
        (
            "{\"a\": 1\n \"b\": 2}",
            "line 1, column 8",
            "comma is missing",
        ),
        ("{\"a\": [1, 2],\n}", "line 1, column 13", "no comma after"),
        ("{\"a\": “b”}", "line 1, column 7", "Write \" instead of “"),
        ("{\"a\": 1， \"b\": 2}", "column 8", "Write , instead of ，"),
        ("{\"a\": \"say \"no\" now\"}", "column 13", "within a text"),
        ("{\"a\": 1 // one\n}", "column 9", "no comments"),
        ("{\"a\": \"b\n\"}", "line 1, column 9", "line break"),
        ("{\"a\": \"\tb\"}", "line 1, column 8", "a tab"),
    ] {
        let said = refused(text);
        assert!(said.contains(place) && said.contains(told), "{said}");
    }
}

#[test]
fn every_limit_is_held() {
    let deep = "[".repeat(100_000);
    assert!(refused(&deep).contains("16 levels"), "{}", refused(&deep));
    let many = format!("[{}1]", "1,".repeat(VALUES_MAX));
    assert!(refused(&many).contains("200000"), "{}", refused(&many));
    let long = format!("\"{}\"", "x".repeat(TEXT_MAX + 1));
    assert!(refused(&long).contains("8000"), "{}", refused(&long));
    let fields: Vec<String> = (0..=FIELDS_MAX).map(|n| format!("\"f{n}\":1")).collect();
    assert!(refused(&format!("{{{}}}", fields.join(","))).contains("100"));
}

#[test]
fn words_of_a_file_are_repeated_short_and_tame() {
    let name = "x".repeat(1_000);
    let said = refused(&format!("{{\"{name}\": ?}}"));
    assert!(
        said.starts_with(&format!("/{}…: ", "x".repeat(40))),
        "{said}"
    );
    assert!(!refused("{\"\u{202e}a\": ?}").contains('\u{202e}'));
}
