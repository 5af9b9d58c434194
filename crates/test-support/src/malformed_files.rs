//! Malformed input files and their expected errors, shared by native and browser tests.

use serde_json::Value;

/// Yields each file's content and a substring that its error message must contain.
pub fn files() -> impl Iterator<Item = (String, String)> {
    include_str!("../fixtures/malformed_files.jsonl")
        .lines()
        .map(|line| {
            let case: Value = serde_json::from_str(line).expect("each line is JSON");
            let file = match &case["file"] {
                Value::Array(fragments) => fragments.iter().map(expand_fragment).collect(),
                content => expand_fragment(content),
            };
            let expected_error = case["error"].as_str().expect("`error` is a string");
            (file, expected_error.to_owned())
        })
}

/// Expands a fragment of a file, which is either a string or `[string, repetitions]`.
fn expand_fragment(fragment: &Value) -> String {
    let text = |value: &Value| value.as_str().expect("a fragment is a string").to_owned();
    match fragment {
        Value::Array(repeated) => text(&repeated[0]).repeat(
            repeated[1]
                .as_u64()
                .expect("the repetition count is an integer") as usize,
        ),
        literal => text(literal),
    }
}
