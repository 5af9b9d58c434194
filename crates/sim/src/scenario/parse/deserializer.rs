//! A serde `Deserializer` over parsed JSON that reports unknown, missing and mistyped fields with
//! their path.

use quorate_core::msg;
use serde::de::value::BorrowedStrDeserializer;
use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error as _, MapAccess, SeqAccess, VariantAccess,
    Visitor,
};
use serde::forward_to_deserialize_any;

use super::error::{ParseError, sanitize};
use super::json::Value;

macro_rules! deserialize_integers {
    ($($name:ident, $visit:ident: $kind:ty;)*) => {
        $(fn $name<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
            let number = match self {
                Value::Unsigned(number) => <$kind>::try_from(*number).ok(),
                Value::Negative(number) => <$kind>::try_from(*number).ok(),
                _ => None,
            };
            let Some(number) = number else {
                let (min, max) = (<$kind>::MIN.to_string(), <$kind>::MAX.to_string());
                let expected = msg!("file.expected_integer", min = min.as_str(), max = max.as_str());
                return Err(ParseError::new(expected));
            };
            visitor.$visit(number)
        })*
    };
}

impl<'de> Deserializer<'de> for &'de Value {
    type Error = ParseError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::Null => visitor.visit_unit(),
            Value::Bool(value) => visitor.visit_bool(*value),
            Value::Unsigned(number) => visitor.visit_u64(*number),
            Value::Negative(number) => visitor.visit_i64(*number),
            Value::Float(number) => visitor.visit_f64(*number),
            Value::String(text) => visitor.visit_borrowed_str(text),
            Value::Array(items) => visitor.visit_seq(SeqAccessor { items, next: 0 }),
            Value::Object(fields) => visitor.visit_map(MapAccessor { fields, next: 0 }),
        }
    }

    deserialize_integers! {
        deserialize_u8, visit_u8: u8;
        deserialize_u16, visit_u16: u16;
        deserialize_u32, visit_u32: u32;
        deserialize_u64, visit_u64: u64;
        deserialize_i8, visit_i8: i8;
        deserialize_i16, visit_i16: i16;
        deserialize_i32, visit_i32: i32;
        deserialize_i64, visit_i64: i64;
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::Bool(value) => visitor.visit_bool(*value),
            _ => Err(ParseError::new(msg!("file.expected_bool"))),
        }
    }

    fn deserialize_char<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::String(text) if text.chars().count() == 1 => visitor.visit_str(text),
            _ => Err(ParseError::new(msg!("file.expected_char"))),
        }
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::String(text) => visitor.visit_borrowed_str(text),
            _ => Err(ParseError::new(msg!("file.expected_string"))),
        }
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, ParseError> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::Array(items) => visitor.visit_seq(SeqAccessor { items, next: 0 }),
            _ => Err(ParseError::new(msg!("file.expected_list"))),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ParseError> {
        match self {
            Value::Object(fields) => visitor.visit_map(MapAccessor { fields, next: 0 }),
            _ => Err(ParseError::new(msg!("file.expected_object"))),
        }
    }

    /// Rejects unknown fields for every struct, with or without `deny_unknown_fields`.
    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ParseError> {
        if let Value::Object(fields) = self
            && let Some((unknown, _)) = fields
                .iter()
                .find(|(name, _)| !known.contains(&name.as_str()))
        {
            return Err(ParseError::unknown_field(unknown, known));
        }
        self.reject_bare_string(known)?;
        self.deserialize_map(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ParseError> {
        let (name, payload) = match self {
            Value::String(name) => (name, None),
            Value::Object(fields) if fields.len() == 1 => (&fields[0].0, Some(&fields[0].1)),
            _ => {
                return Err(ParseError::new(msg!(
                    "file.one_of",
                    known = known.join(", ").as_str()
                )));
            }
        };
        if !known.contains(&name.as_str()) {
            self.reject_bare_string(known)?;
            return Err(ParseError::unknown_variant(name, known));
        }
        visitor.visit_enum(EnumAccessor { name, payload })
    }

    forward_to_deserialize_any! {
        f32 f64 bytes byte_buf unit unit_struct tuple tuple_struct identifier ignored_any
    }
}

impl Value {
    /// Rejects a bare string where a localized text or a delay distribution is expected, and
    /// suggests the object to write instead.
    fn reject_bare_string(&self, known: &[&str]) -> Result<(), ParseError> {
        let name = known.first().filter(|name| ["en", "fixed"].contains(name));
        let (Some(name), Value::String(text)) = (name, self) else {
            return Ok(());
        };
        // Assume that non-ASCII text is Chinese.
        let is_chinese = *name == "en" && !text.is_ascii();
        let name = if is_chinese { "zh" } else { name };
        let found = format!("\"{}\"", sanitize(text));
        let suggestion = format!("{{ \"{name}\": {found} }}");
        Err(ParseError::new(msg!(
            "file.wrong_character",
            expected = suggestion.as_str(),
            found = found.as_str()
        )))
    }
}

struct SeqAccessor<'de> {
    items: &'de [Value],
    /// The index of the next item to deserialize.
    next: usize,
}

impl<'de> SeqAccess<'de> for SeqAccessor<'de> {
    type Error = ParseError;

    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, ParseError> {
        let Some(item) = self.items.get(self.next) else {
            return Ok(None);
        };
        let index = self.next;
        self.next += 1;
        let result = seed.deserialize(item);
        result
            .map(Some)
            .map_err(|error| error.in_field(&index.to_string()))
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.items.len() - self.next)
    }
}

struct MapAccessor<'de> {
    fields: &'de [(String, Value)],
    /// The index of the next field to deserialize.
    next: usize,
}

impl<'de> MapAccess<'de> for MapAccessor<'de> {
    type Error = ParseError;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, ParseError> {
        let field = self.fields.get(self.next);
        field
            .map(|(name, _)| seed.deserialize(BorrowedStrDeserializer::new(name)))
            .transpose()
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<S::Value, ParseError> {
        let (name, value) = &self.fields[self.next];
        self.next += 1;
        seed.deserialize(value)
            .map_err(|error| error.in_field(name))
    }
}

/// An enum variant's name and optional payload.
struct EnumAccessor<'de> {
    name: &'de str,
    payload: Option<&'de Value>,
}

impl<'de> EnumAccessor<'de> {
    fn add_context(&self, error: ParseError) -> ParseError {
        error.in_field(self.name)
    }

    fn payload(&self) -> Result<&'de Value, ParseError> {
        self.payload
            .ok_or_else(|| self.add_context(ParseError::new(msg!("file.variant_needs_value"))))
    }
}

impl<'de> EnumAccess<'de> for EnumAccessor<'de> {
    type Error = ParseError;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(
        self,
        seed: S,
    ) -> Result<(S::Value, Self), ParseError> {
        let name = seed.deserialize(BorrowedStrDeserializer::new(self.name))?;
        Ok((name, self))
    }
}

impl<'de> VariantAccess<'de> for EnumAccessor<'de> {
    type Error = ParseError;

    fn unit_variant(self) -> Result<(), ParseError> {
        match self.payload {
            None | Some(Value::Null) => Ok(()),
            Some(_) => Err(self.add_context(ParseError::new(msg!("file.variant_takes_no_value")))),
        }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(
        self,
        seed: S,
    ) -> Result<S::Value, ParseError> {
        let payload = self.payload()?;
        seed.deserialize(payload)
            .map_err(|error| self.add_context(error))
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, ParseError> {
        let payload = self.payload()?;
        payload
            .deserialize_seq(visitor)
            .map_err(|error| self.add_context(error))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ParseError> {
        let payload = self.payload()?;
        let result = payload.deserialize_struct("", known, visitor);
        result.map_err(|error| self.add_context(error))
    }
}
