//! Warnings about likely mistakes in valid files: times without a unit, and missing translations.

use quorate_core::localized::Say;
use quorate_core::say;

use super::error::shown;
use super::json::Value;
use super::value_of;

const TOLD_MAX: usize = 8;

/// The path suffixes of time fields, each with the smallest plausible value in microseconds. A
/// smaller bare number was probably meant as milliseconds.
const TIMES: [(&str, u64); 10] = [
    ("/at", 10_000),
    ("/ask_at", 10_000),
    ("/until", 10_000),
    ("/from", 10_000),
    ("/since", 10_000),
    ("/delay/by", 200),
    ("/delay/fixed", 200),
    ("/uniform/max", 200),
    ("/exponential/mean", 200),
    ("/log_normal/median", 200),
];

const LANGUAGES: [&str; 2] = ["en", "zh"];

/// Returns the warnings for a file of any kind.
pub fn slips(file: &[u8]) -> Vec<Say> {
    let Ok(file) = value_of(file) else {
        return Vec::new();
    };
    // Lectures (files with `moments`) are written in one language, even if their generated title
    // has both.
    let titled = match (file.field("title"), file.field("moments")) {
        (Some(title), None) => languages(title),
        _ => [false; 2],
    };
    let mut told = Vec::new();
    look(&file, "", titled, &mut told);
    told.truncate(TOLD_MAX);
    told
}

/// Lints a value recursively. Texts are expected in every language that the file's title has.
fn look(value: &Value, place: &str, titled: [bool; 2], told: &mut Vec<Say>) {
    match value {
        Value::Whole(number) => {
            let time = TIMES.iter().find(|(field, _)| place.ends_with(field));
            if time.is_some_and(|(_, least)| (1..*least).contains(number)) {
                let number = number.to_string();
                told.push(say!("file.micros", place = place, number = number.as_str()));
            }
        }
        Value::List(items) => {
            for (number, item) in items.iter().enumerate() {
                look(item, &format!("{place}/{number}"), titled, told);
            }
        }
        Value::Object(fields) => {
            match (languages(value), titled) {
                ([false, true], [true, _]) => told.push(say!("file.no_english", place = place)),
                ([true, false], [_, true]) => told.push(say!("file.no_chinese", place = place)),
                _ => {}
            }
            for (name, inside) in fields {
                look(inside, &format!("{place}/{}", shown(name)), titled, told);
            }
        }
        _ => {}
    }
}

/// Returns whether a localized text has each of [`LANGUAGES`].
fn languages(text: &Value) -> [bool; 2] {
    LANGUAGES.map(|lang| matches!(text.field(lang), Some(Value::Text(text)) if !text.is_empty()))
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};

    use super::*;
    use crate::scenario::catalog::ENTRIES;

    #[test]
    fn a_time_without_its_unit_and_a_text_in_another_language_are_told() {
        let file = r#"{"title": {"en": "Week 6"}, "beats": [{"ask_at": 420, "until": "1s",
            "ask": {"zh": "能写吗？"}, "why": {"en": "Yes.", "zh": "能。"},
            "run": {"network": {"delay": {"fixed": 500}}, "plan": [{"at": 60000, "action": {"kill": 3}}]}}]}"#;
        let told = slips(file.as_bytes()).into_iter();
        let told: Vec<String> = told.map(|say| render(&say, Lang::En)).collect();
        assert_eq!(told.len(), 2, "{told:?}");
        assert!(
            told[0].starts_with("/beats/0/ask_at") && told[0].contains("\"420ms\""),
            "{told:?}"
        );
        assert!(told[1].starts_with("/beats/0/ask "), "{told:?}");
    }

    #[test]
    fn what_comes_with_the_page_has_none() {
        for entry in ENTRIES {
            let file = serde_json::to_vec(&entry.file()).expect("a scenario file is serializable");
            assert_eq!(slips(&file), [], "{}", entry.id);
        }
    }
}
