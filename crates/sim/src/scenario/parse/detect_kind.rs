//! Helpers for guessing a file's kind from its top-level field names. Matching is fuzzy, so that
//! one misspelled field does not make a lesson parse as a scenario and produce misleading errors.

use serde::de::{DeserializeOwned, Deserializer, Error as _, Visitor};
use serde::forward_to_deserialize_any;
use serde_json::{Error, Value};

use super::parse_json;

/// Returns the top-level field names in lowercase, or nothing if the file is not a JSON object.
pub fn top_level_fields(file: &[u8]) -> Vec<String> {
    let Ok(Value::Object(fields)) = parse_json(file) else {
        return Vec::new();
    };
    let names = fields.keys().map(|name| name.to_ascii_lowercase());
    names.collect()
}

/// Counts the names that are a prefix or an extension of a known name, such as `param` for
/// `params`.
pub fn count_matching_fields(found: &[String], known: &[&str]) -> usize {
    let is_known = |found: &&String| {
        let mut known = known.iter();
        known.any(|name| name.starts_with(&***found) || found.starts_with(name))
    };
    found.iter().filter(is_known).count()
}

/// Returns the serialized field names of a struct.
pub fn struct_fields<T: DeserializeOwned>() -> &'static [&'static str] {
    let mut names: &[&str] = &[];
    // Deserialization always fails, but passes the field names to the deserializer first.
    let _ = T::deserialize(FieldNameCollector(&mut names));
    names
}

/// A deserializer that only captures the field names of the requested struct.
struct FieldNameCollector<'a>(&'a mut &'static [&'static str]);

impl<'de> Deserializer<'de> for FieldNameCollector<'_> {
    type Error = Error;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        *self.0 = names;
        self.deserialize_any(visitor)
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(Error::custom("only the field names are needed"))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}
