//! What is said about a run, beside the run in a link: JSON in letters, read as strictly as a file.

use quorate_core::localized::Say;

use super::{LINK_MAX, letters, unpacked_letters};
use crate::scenario::parse;
use crate::scenario::quiz::Story;

/// As letters for a link; nothing where nothing is said, or more than a link can hold.
pub fn encode_story(story: &Story) -> Option<String> {
    if *story == Story::default() {
        return None;
    }
    encode_words(serde_json::to_vec(story).expect("words can be written"))
}

/// Any other words for a link.
pub fn encode_words(json: Vec<u8>) -> Option<String> {
    Some(letters(json)).filter(|letters| letters.len() <= LINK_MAX)
}

pub fn decode_words(text: &str) -> Result<Vec<u8>, Say> {
    unpacked_letters(text)
}

/// What a link says about its run, not held against it yet.
pub fn decode_story(text: &str) -> Result<Story, Say> {
    parse::fields_of(&unpacked_letters(text)?)
}
