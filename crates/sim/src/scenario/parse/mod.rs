//! Parses untrusted JSON files within size limits.
//!
//! `serde_json` only parses the text. A custom deserializer maps the values to Rust types, so that
//! errors are localized and carry the JSON Pointer of the offending value.

pub mod deserializer;
pub mod detect_kind;
pub mod error;
pub mod json;
pub mod lints;

use quorate_core::localized::{Arg, Say};
use quorate_core::say;
use serde::de::DeserializeOwned;

use super::file::ScenarioFile;
use super::validate::check_planned;
pub use detect_kind::{fits, names_in, names_of};
use error::Refusal;
pub use error::shown;
use json::Value;
pub use lints::slips;

/// The maximum file size, in bytes.
pub const FILE_MAX: usize = 4 << 20;

/// Parses a scenario file and validates it as far as possible without running it.
pub fn scenario_file(bytes: &[u8]) -> Result<ScenarioFile, Say> {
    let file: ScenarioFile = fields_of(bytes)?;
    file.check()?;
    for (number, planned) in file.plan.iter().enumerate() {
        check_planned(planned).map_err(|why| numbered(why, number))?;
    }
    file.scenario().check()?;
    Ok(file)
}

/// Deserializes a JSON file, rejecting unknown fields.
pub fn fields_of<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Say> {
    T::deserialize(&value_of(bytes)?).map_err(Refusal::say)
}

fn value_of(bytes: &[u8]) -> Result<Value, Say> {
    if bytes.len() > FILE_MAX {
        let most = (FILE_MAX >> 20) as u32;
        return Err(say!("file.large", most = most));
    }
    let text = std::str::from_utf8(bytes).map_err(|_| say!("file.not_text"))?;
    // Some editors prepend a byte order mark.
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    json::read(text).map_err(Refusal::say)
}

/// Parses a bundled file. Panics if it is invalid.
pub fn built_in<T: DeserializeOwned>(name: &str, text: &str) -> T {
    fields_of(text.as_bytes()).unwrap_or_else(|why| panic!("{name}: {why:?}"))
}

/// Inserts the action's index into the path of a validation error.
fn numbered(mut why: Say, number: usize) -> Say {
    for (_, arg) in &mut why.args {
        if let Arg::Word(field) = arg
            && let Some(rest) = field.strip_prefix("/plan/")
        {
            *field = format!("/plan/{number}/{rest}");
        }
    }
    why
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};
    use quorate_core::key;

    use super::*;

    fn refused(text: &str) -> String {
        let why = scenario_file(text.as_bytes()).expect_err("the file is invalid");
        render(&why, Lang::En)
    }

    #[test]
    fn a_file_too_large_is_not_even_read() {
        let text = " ".repeat(FILE_MAX + 1);
        assert_eq!(refused(&text), "The file is larger than 4 MB.");
    }

    #[test]
    fn bytes_that_are_no_text_are_refused() {
        let why = scenario_file(&[0xff, 0xfe, 0x00]).expect_err("the bytes are not UTF-8");
        assert_eq!(why.key, key!("file.not_text"));
    }

    #[test]
    fn a_mark_at_the_beginning_does_no_harm() {
        let text = "\u{feff}{\"version\":1,\"protocol\":\"vote\"}";
        let file = scenario_file(text.as_bytes()).expect("the file is valid");
        assert_eq!(file.protocol, "vote");
    }
}
