//! The encoding of the messages between the page and its web workers.

use serde::Serialize;
use serde::de::DeserializeOwned;

pub fn to_bytes(message: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(message).expect("worker messages are serializable")
}

/// Decodes a message. Returns `None` if it is malformed or has trailing bytes.
pub fn from_bytes<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (message, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(message)
}
