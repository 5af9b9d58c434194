//! Encodes a scenario's narration for a permalink as base64 JSON, which is parsed as strictly as a
//! file.

use quorate_core::localized::Say;

use super::{LINK_MAX, letters, unpacked_letters};
use crate::scenario::parse;
use crate::scenario::quiz::Story;

/// Returns `None` if the narration is empty or too long for a link.
pub fn encode_story(story: &Story) -> Option<String> {
    if *story == Story::default() {
        return None;
    }
    encode_words(serde_json::to_vec(story).expect("a narration is serializable"))
}

/// Encodes arbitrary JSON for a link. Returns `None` if the result is too long.
pub fn encode_words(json: Vec<u8>) -> Option<String> {
    Some(letters(json)).filter(|letters| letters.len() <= LINK_MAX)
}

pub fn decode_words(text: &str) -> Result<Vec<u8>, Say> {
    unpacked_letters(text)
}

/// Decodes a narration without validating it against a scenario.
pub fn decode_story(text: &str) -> Result<Story, Say> {
    parse::fields_of(&unpacked_letters(text)?)
}
