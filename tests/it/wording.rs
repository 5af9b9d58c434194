//! Keeps informal substitutes for standard terms out of the English text that users see.

use std::fs;

use quorate_core::i18n::{Lang, TextKey, t};
use serde_json::Value;

/// Each banned phrase, in lowercase, and the term to use instead.
const BANNED_PHRASES: &[(&str, &str)] = &[
    ("goes down", "crashes"),
    ("go down", "crash"),
    ("went down", "crashed"),
    ("liar", "Byzantine node"),
    ("liars", "Byzantine nodes"),
    ("split the network", "partition the network"),
    ("network splits", "network partitions"),
    ("confirmed write", "acknowledged write"),
    ("confirms writes", "acknowledges writes"),
    ("told “done”", "acknowledged"),
    ("for good", "permanently"),
    ("runs out", "expires"),
    ("nobody leads", "there is no leader"),
    ("hand the lead", "transfer leadership"),
    ("the lock's number", "fencing token"),
    ("guarantee is broken", "guarantee is violated"),
    ("can this break", "model checker"),
    ("computing power", "hash power"),
    ("all the same", "anyway"),
    ("anew", "again"),
    ("afresh", "again"),
    ("in vain", "wasted"),
    ("mend", "heal"),
    ("time-out", "timeout"),
    ("time-outs", "timeouts"),
];

const CONTENT_DIRECTORIES: [&str; 5] = [
    "static/lectures",
    "static/lessons",
    "static/library",
    "static/scenarios",
    "static/tasks",
];

/// Returns the banned phrases that occur in `text` as whole words, with their replacements.
fn banned_phrases_in(text: &str) -> Vec<(&'static str, &'static str)> {
    let text = text.to_lowercase();
    let occurs = |phrase: &str| {
        text.match_indices(phrase).any(|(start, _)| {
            !text[..start].ends_with(char::is_alphabetic)
                && !text[start + phrase.len()..].starts_with(char::is_alphabetic)
        })
    };
    let phrases = BANNED_PHRASES.iter().copied();
    phrases.filter(|(phrase, _)| occurs(phrase)).collect()
}

/// Returns the value of every `en` field in a JSON document.
fn english_texts(value: &Value) -> Vec<&str> {
    match value {
        Value::Object(fields) => {
            let nested = fields.values().flat_map(english_texts);
            nested
                .chain(fields.get("en").and_then(Value::as_str))
                .collect()
        }
        Value::Array(items) => items.iter().flat_map(english_texts).collect(),
        _ => Vec::new(),
    }
}

fn complaints(source: &str, text: &str) -> Vec<String> {
    let phrases = banned_phrases_in(text).into_iter();
    phrases
        .map(|(phrase, term)| format!("{source}: write “{term}” instead of “{phrase}”"))
        .collect()
}

#[test]
fn banned_phrases_match_whole_words_in_any_case() {
    assert_eq!(
        banned_phrases_in("Liars lie."),
        [("liars", "Byzantine nodes")]
    );
    assert!(banned_phrases_in("A familiar recommendation").is_empty());
}

#[test]
fn interface_text_uses_standard_terms() {
    let found: Vec<String> = TextKey::all()
        .flat_map(|key| complaints(key.name(), t(Lang::En, key)))
        .collect();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn bundled_content_uses_standard_terms() {
    let mut found = Vec::new();
    let entries = CONTENT_DIRECTORIES
        .into_iter()
        .flat_map(|directory| fs::read_dir(directory).expect("the directory is readable"));
    for entry in entries {
        let path = entry.expect("the directory is readable").path();
        let file = fs::read_to_string(&path).expect("the content file is readable");
        let document: Value = serde_json::from_str(&file).expect("the content file is valid JSON");
        for text in english_texts(&document) {
            found.extend(complaints(&path.display().to_string(), text));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
