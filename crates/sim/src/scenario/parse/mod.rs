//! Parses untrusted JSON files within size limits.
//!
//! Errors carry the JSON Pointer of the offending value. Descriptions of an expected type come from
//! serde and are in English; everything else is localized.

mod error;
mod json;
mod lints;
mod value;

use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use serde::Deserialize as _;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::file::ScenarioFile;
use super::validate::{validate_timed_action, validate_version};
pub use error::{is_bidi_control, sanitize};
pub use lints::lint;
pub use value::{ValueError, from_value};

/// The maximum file size, in bytes.
pub const MAX_FILE_BYTES: usize = 4 << 20;

/// Top-level fields that identify the files of pre-release versions, some of which have the current
/// version number.
const PRE_RELEASE_FIELDS: [&str; 5] = ["about", "beats", "broken_rules", "moments", "searches"];

/// Parses a scenario file and validates it as far as possible without running it.
pub fn scenario_file(bytes: &[u8]) -> Result<ScenarioFile, LocalizedMsg> {
    let file: ScenarioFile = deserialize(bytes)?;
    file.validate()?;
    for (index, timed_action) in file.schedule.iter().enumerate() {
        validate_timed_action(timed_action).map_err(|error| with_action_index(error, index))?;
    }
    file.scenario().validate()?;
    Ok(file)
}

/// Deserializes a JSON file.
pub fn deserialize<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, LocalizedMsg> {
    let document = parse_json(bytes)?;
    check_version(&document)?;
    from_value(&document).map_err(|error| error::describe(&error, &document))
}

/// Rejects a file of another version, whose fields would only cause misleading errors.
fn check_version(document: &Value) -> Result<(), LocalizedMsg> {
    if PRE_RELEASE_FIELDS
        .iter()
        .any(|name| document.get(name).is_some())
    {
        return Err(msg!("file.pre_release"));
    }
    let version = u16::deserialize(&document["version"]);
    version.map_or(Ok(()), validate_version)
}

fn parse_json(bytes: &[u8]) -> Result<Value, LocalizedMsg> {
    if bytes.len() > MAX_FILE_BYTES {
        let max = (MAX_FILE_BYTES >> 20) as u32;
        return Err(msg!("file.too_large", max = max));
    }
    let text = std::str::from_utf8(bytes).map_err(|_| msg!("file.not_text"))?;
    // Some editors prepend a byte order mark.
    let text = text.trim_prefix('\u{feff}');
    json::parse(text)
}

/// Parses a bundled file. Panics if it is invalid.
pub fn parse_bundled<T: DeserializeOwned>(name: &str, text: &str) -> T {
    deserialize(text.as_bytes()).unwrap_or_else(|error| panic!("{name}: {error:?}"))
}

/// Inserts the action's index into the path of a validation error.
fn with_action_index(mut error: LocalizedMsg, index: usize) -> LocalizedMsg {
    for (_, arg) in &mut error.args {
        if let MsgArg::Verbatim(field) = arg
            && let Some(rest) = field.strip_prefix("/plan/")
        {
            *field = format!("/plan/{index}/{rest}");
        }
    }
    error
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};
    use quorate_core::key;

    use super::*;

    fn error_text(text: &str) -> String {
        let error = scenario_file(text.as_bytes()).expect_err("the file is invalid");
        render(&error, Lang::En)
    }

    #[test]
    fn errors_do_not_quote_long_or_unsafe_text() {
        let text = "\u{202e}".to_owned() + &"x".repeat(1_000);
        for field in [
            format!(r#""{text}": 1"#),
            format!(r#""seed": "{text}""#),
            format!(r#""layout": "{text}""#),
            format!(r#""title": "{text}""#),
            format!(r#""seed": "{text}, expected {text}""#),
            format!(r#""layout": "{text}, expected {text}""#),
        ] {
            let error = error_text(&format!(r#"{{"version": 2, "protocol": "vote", {field}}}"#));
            assert!(error.len() < 400 && !error.contains('\u{202e}'), "{error}");
        }
    }

    #[test]
    fn array_does_not_stand_for_an_object() {
        let error = error_text(r#"{"version": 2, "protocol": "vote", "title": ["A", "B"]}"#);
        assert_eq!(error, "/title: Expected an object in braces.");
    }

    #[test]
    fn oversized_file_is_rejected() {
        let text = " ".repeat(MAX_FILE_BYTES + 1);
        assert_eq!(error_text(&text), "The file is larger than 4 MB.");
    }

    #[test]
    fn invalid_utf8_is_rejected() {
        let error = scenario_file(&[0xff, 0xfe, 0x00]).expect_err("the bytes are not UTF-8");
        assert_eq!(error.key, key!("file.not_text"));
    }

    #[test]
    fn byte_order_mark_is_ignored() {
        let text = "\u{feff}{\"version\":2,\"protocol\":\"vote\"}";
        let file = scenario_file(text.as_bytes()).expect("the file is valid");
        assert_eq!(file.protocol, "vote");
    }
}
