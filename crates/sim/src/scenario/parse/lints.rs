//! Warnings about likely mistakes in valid files: times without a unit, and missing translations.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde_json::Value;

use super::error::sanitize;
use super::parse_json;

const MAX_WARNINGS: usize = 8;

/// The path suffixes of time fields, each with the smallest plausible value in microseconds. A
/// smaller bare number was probably meant as milliseconds.
const TIME_FIELDS: [(&str, u64); 10] = [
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
pub fn lint(file: &[u8]) -> Vec<LocalizedMsg> {
    let Ok(file) = parse_json(file) else {
        return Vec::new();
    };
    // Lectures (files with `slides`) are written in one language, even if their generated title
    // has both.
    let slides = file.get("slides");
    let title_languages = match (file.get("title"), slides) {
        (Some(title), None) => languages(title),
        _ => [false; 2],
    };
    let mut warnings = Vec::new();
    lint_value(&file, "", title_languages, &mut warnings);
    warnings.truncate(MAX_WARNINGS);
    warnings
}

/// Lints a value recursively. Texts are expected in every language that the file's title has.
fn lint_value(
    value: &Value,
    path: &str,
    title_languages: [bool; 2],
    warnings: &mut Vec<LocalizedMsg>,
) {
    match value {
        Value::Number(number) => {
            let number = number.as_u64().unwrap_or_default();
            let time = TIME_FIELDS.iter().find(|(field, _)| path.ends_with(field));
            // The `from` of a compare-and-swap is a value, not a time.
            let time = time.filter(|_| !path.ends_with("/swap/from"));
            if time.is_some_and(|(_, min)| (1..*min).contains(&number)) {
                let number = number.to_string();
                warnings.push(msg!(
                    "file.bare_microseconds",
                    path = path,
                    number = number.as_str()
                ));
            }
        }
        Value::Array(items) => {
            for (number, item) in items.iter().enumerate() {
                lint_value(item, &format!("{path}/{number}"), title_languages, warnings);
            }
        }
        Value::Object(fields) => {
            match (languages(value), title_languages) {
                ([false, true], [true, _]) => warnings.push(msg!("file.no_english", path = path)),
                ([true, false], [_, true]) => warnings.push(msg!("file.no_chinese", path = path)),
                _ => {}
            }
            for (name, child) in fields {
                lint_value(
                    child,
                    &format!("{path}/{}", sanitize(name)),
                    title_languages,
                    warnings,
                );
            }
        }
        _ => {}
    }
}

/// Returns whether a localized text has each of [`LANGUAGES`].
fn languages(text: &Value) -> [bool; 2] {
    LANGUAGES.map(|lang| matches!(text.get(lang), Some(Value::String(text)) if !text.is_empty()))
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};

    use super::*;

    #[test]
    fn warns_about_missing_unit_and_translation() {
        let file = r#"{"title": {"en": "Week 6"}, "steps": [{"ask_at": 420, "until": "1s",
            "prompt": {"zh": "能写吗？"}, "explanation": {"en": "Yes.", "zh": "能。"},
            "run": {"network": {"delay": {"fixed": 500}}, "plan": [{"at": 60000, "action": {"kill": 3}}]}}]}"#;
        let warnings = lint(file.as_bytes()).into_iter();
        let warnings: Vec<String> = warnings.map(|warning| render(&warning, Lang::En)).collect();
        assert_eq!(warnings.len(), 2, "{warnings:?}");
        assert!(
            warnings[0].starts_with("/steps/0/ask_at") && warnings[0].contains("\"420ms\""),
            "{warnings:?}"
        );
        assert!(warnings[1].starts_with("/steps/0/prompt "), "{warnings:?}");
    }

    #[test]
    fn expected_value_of_swap_is_not_a_time() {
        let file = br#"{"command": {"swap": {"key": "x", "from": 4, "to": 7}}}"#;
        assert_eq!(lint(file), []);
        assert_eq!(lint(br#"{"from": 4}"#).len(), 1);
    }
}
