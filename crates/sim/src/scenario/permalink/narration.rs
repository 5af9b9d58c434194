//! Encodes a scenario's narration for a permalink as base64 JSON, which is parsed as strictly as a
//! file.
//!
//! The narration is the text that accompanies a scenario: its title, description, captions and
//! quiz.

use quorate_core::localized::LocalizedMsg;

use super::{MAX_LINK_BYTES, decode_base64, encode_base64};
use crate::scenario::parse;
use crate::scenario::quiz::Narration;

/// Returns `None` if the narration is empty or too long for a link.
pub fn encode_narration(narration: &Narration) -> Option<String> {
    if *narration == Narration::default() {
        return None;
    }
    encode_json(serde_json::to_vec(narration).expect("a narration is serializable"))
}

/// Encodes arbitrary JSON for a link. Returns `None` if the result is too long.
pub fn encode_json(json: Vec<u8>) -> Option<String> {
    Some(encode_base64(json)).filter(|encoded| encoded.len() <= MAX_LINK_BYTES)
}

pub fn decode_json(text: &str) -> Result<Vec<u8>, LocalizedMsg> {
    decode_base64(text)
}

/// Decodes a narration without validating it against a scenario.
pub fn decode_narration(text: &str) -> Result<Narration, LocalizedMsg> {
    parse::deserialize(&decode_base64(text)?)
}
