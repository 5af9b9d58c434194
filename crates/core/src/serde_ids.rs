//! Serde implementations for ids, keys and times.
//!
//! Human-readable formats (JSON files) use one-based node numbers and letters for clients and keys.
//! Binary formats (postcard, in links) use the raw zero-based integers.

use std::fmt;

use serde::de::{Error, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::ids::{ClientId, MAX_CLIENTS, MAX_NODES, Micros, NodeId};
use crate::op::Key;

impl Serialize for NodeId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.serialize_u32(self.display_number())
        } else {
            serializer.serialize_u8(self.0)
        }
    }
}

impl<'de> Deserialize<'de> for NodeId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if !deserializer.is_human_readable() {
            return u8::deserialize(deserializer).map(NodeId);
        }
        // Treat any other type as 0, so that it gets the same error as an out-of-range number.
        match u64::deserialize(deserializer).unwrap_or_default() {
            label @ 1.. if label <= MAX_NODES.into() => Ok(NodeId((label - 1) as u8)),
            label => Err(D::Error::invalid_value(
                Unexpected::Unsigned(label),
                &format!("a node number from 1 to {MAX_NODES}, without quotation marks").as_str(),
            )),
        }
    }
}

impl Serialize for ClientId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.serialize_char(self.letter())
        } else {
            serializer.serialize_u8(self.0)
        }
    }
}

impl<'de> Deserialize<'de> for ClientId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if !deserializer.is_human_readable() {
            return u8::deserialize(deserializer).map(ClientId);
        }
        match char::deserialize(deserializer)? {
            letter @ 'A'..='Z' => Ok(ClientId(letter as u8 - b'A')),
            other => Err(D::Error::invalid_value(
                Unexpected::Char(other),
                &format!("a client from A to {}", ClientId(MAX_CLIENTS - 1).letter()).as_str(),
            )),
        }
    }
}

impl Serialize for Key {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.serialize_char(self.letter())
        } else {
            serializer.serialize_u8(self.0)
        }
    }
}

impl<'de> Deserialize<'de> for Key {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if !deserializer.is_human_readable() {
            return u8::deserialize(deserializer).map(Key);
        }
        let letter = char::deserialize(deserializer)?;
        let keys = || (0..Key::COUNT).map(Key);
        keys().find(|key| key.letter() == letter).ok_or_else(|| {
            let letters: Vec<String> = keys().map(|key| key.letter().to_string()).collect();
            let expected = format!("one of these keys: {}", letters.join(", "));
            D::Error::invalid_value(Unexpected::Char(letter), &expected.as_str())
        })
    }
}

/// Human-readable formats accept a string with a unit (`"620ms"`, `"2.6s"`) or a number of
/// microseconds.
impl<'de> Deserialize<'de> for Micros {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_any(MicrosVisitor)
        } else {
            u64::deserialize(deserializer).map(Micros)
        }
    }
}

struct MicrosVisitor;

impl Visitor<'_> for MicrosVisitor {
    type Value = Micros;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(r#"a time such as "620ms" or "2.6s", or an integer number of microseconds"#)
    }

    fn visit_u64<E: Error>(self, micros: u64) -> Result<Micros, E> {
        Ok(Micros(micros))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Micros, E> {
        let micros = parse_micros(text).map(Micros);
        micros.ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
    }
}

/// Parses a time such as `620ms` or `2.6s` into microseconds.
///
/// Avoids floating point so that the result is exact. Returns `None` on invalid syntax, overflow,
/// or more precision than one microsecond.
pub fn parse_micros(text: &str) -> Option<u64> {
    let (number, decimal_places) = match text.strip_suffix("ms") {
        Some(millis) => (millis, 3),
        None => (text.strip_suffix('s')?, 6),
    };
    let number = number.trim_suffix(' ');
    let (integer, fraction) = number.split_once('.').unwrap_or((number, "0"));
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let is_valid = is_digits(integer) && is_digits(fraction) && fraction.len() <= decimal_places;
    is_valid.then(|| {
        format!("{integer}{fraction:0<decimal_places$}")
            .parse()
            .ok()
    })?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_labels_in_json_and_indices_in_postcard() {
        let json = serde_json::to_string(&(NodeId(0), ClientId(1), Key(2)))
            .expect("ids serialize to JSON");
        assert_eq!(json, r#"[1,"B","z"]"#);
        let parsed: (NodeId, ClientId, Key) =
            serde_json::from_str(&json).expect("serialized ids parse");
        assert_eq!(parsed, (NodeId(0), ClientId(1), Key(2)));
        let bytes =
            postcard::to_vec(&(NodeId(0), ClientId(1), Key(2))).expect("ids serialize to postcard");
        assert_eq!(bytes, [0, 1, 2]);
    }

    #[test]
    fn invalid_ids_are_rejected() {
        for text in ["0", "102", "-1", "1.5", "4294967296", "\"1\""] {
            assert!(serde_json::from_str::<NodeId>(text).is_err(), "{text}");
        }
        assert!(serde_json::from_str::<ClientId>("\"a\"").is_err());
        assert!(serde_json::from_str::<Key>("\"q\"").is_err());
    }

    #[test]
    fn times_accept_unit_suffixes() {
        for (text, micros) in [
            ("620000", 620_000),
            ("\"620ms\"", 620_000),
            ("\"2.6s\"", 2_600_000),
            ("\"0.5ms\"", 500),
            ("\"250 ms\"", 250_000),
            ("\"1.000001s\"", 1_000_001),
        ] {
            let parsed: Micros = serde_json::from_str(text).expect(text);
            assert_eq!(parsed, Micros(micros), "{text}");
        }
        for text in [
            "-1",
            "1.5",
            "\"5\"",
            "\"s\"",
            "\".5s\"",
            "\"5.s\"",
            "\"-5s\"",
            "\"1  s\"",
            "\"1m\"",
            "\"0.0001ms\"",
            "\"99999999999999999999s\"",
        ] {
            assert!(serde_json::from_str::<Micros>(text).is_err(), "{text}");
        }
        let bytes = postcard::to_vec(&Micros(5)).expect("times serialize to postcard");
        assert_eq!(postcard::from_bytes(&bytes), Ok(Micros(5)));
    }
}
