//! Which kind of file it is, by the names of its fields: one that is spelt wrong must not make a lesson a
//! scenario, of which nothing would be right.

use quorate_core::say;
use serde::de::{DeserializeOwned, Deserializer, Visitor};
use serde::forward_to_deserialize_any;

use super::error::Refusal;
use super::json::Value;
use super::value_of;

/// The names of a file's fields, in small letters.
pub fn names_in(file: &[u8]) -> Vec<String> {
    let Ok(Value::Object(fields)) = value_of(file) else {
        return Vec::new();
    };
    let names = fields.iter().map(|(name, _)| name.to_ascii_lowercase());
    names.collect()
}

/// How many names are among those that are known, or nearly: `beat` for `beats`.
pub fn fits(found: &[String], known: &[&str]) -> usize {
    let is_known = |found: &&String| {
        let mut known = known.iter();
        known.any(|name| name.starts_with(&***found) || found.starts_with(name))
    };
    found.iter().filter(is_known).count()
}

/// The names of the fields that a type has in a file.
pub fn names_of<T: DeserializeOwned>() -> &'static [&'static str] {
    let mut names: &[&str] = &[];
    // It says what it looks for, and is given nothing.
    let _ = T::deserialize(Listener(&mut names));
    names
}

struct Listener<'a>(&'a mut &'static [&'static str]);

impl<'de> Deserializer<'de> for Listener<'_> {
    type Error = Refusal;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        names: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Refusal> {
        *self.0 = names;
        self.deserialize_any(visitor)
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Refusal> {
        Err(Refusal::new(say!("file.missing")))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option unit
        unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}
