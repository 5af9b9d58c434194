//! A serde `Deserializer` over parsed JSON that reports unknown, missing and mistyped fields with
//! their path.

use quorate_core::say;
use serde::de::value::BorrowedStrDeserializer;
use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Error as _, MapAccess, SeqAccess, VariantAccess,
    Visitor,
};
use serde::forward_to_deserialize_any;

use super::error::{Refusal, shown};
use super::json::Value;

macro_rules! whole_numbers {
    ($($name:ident, $visit:ident: $kind:ty;)*) => {
        $(fn $name<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
            let number = match self {
                Value::Whole(number) => <$kind>::try_from(*number).ok(),
                Value::Minus(number) => <$kind>::try_from(*number).ok(),
                _ => None,
            };
            let Some(number) = number else {
                let (min, max) = (<$kind>::MIN.to_string(), <$kind>::MAX.to_string());
                let wanted = say!("file.whole", min = min.as_str(), max = max.as_str());
                return Err(Refusal::new(wanted));
            };
            visitor.$visit(number)
        })*
    };
}

impl<'de> Deserializer<'de> for &'de Value {
    type Error = Refusal;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::Null => visitor.visit_unit(),
            Value::Bool(yes) => visitor.visit_bool(*yes),
            Value::Whole(number) => visitor.visit_u64(*number),
            Value::Minus(number) => visitor.visit_i64(*number),
            Value::Odd(number) => visitor.visit_f64(*number),
            Value::Text(text) => visitor.visit_borrowed_str(text),
            Value::List(items) => visitor.visit_seq(Items { items, next: 0 }),
            Value::Object(fields) => visitor.visit_map(Fields { fields, next: 0 }),
        }
    }

    whole_numbers! {
        deserialize_u8, visit_u8: u8;
        deserialize_u16, visit_u16: u16;
        deserialize_u32, visit_u32: u32;
        deserialize_u64, visit_u64: u64;
        deserialize_i8, visit_i8: i8;
        deserialize_i16, visit_i16: i16;
        deserialize_i32, visit_i32: i32;
        deserialize_i64, visit_i64: i64;
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::Bool(yes) => visitor.visit_bool(*yes),
            _ => Err(Refusal::new(say!("file.yes_or_no"))),
        }
    }

    fn deserialize_char<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::Text(text) if text.chars().count() == 1 => visitor.visit_str(text),
            _ => Err(Refusal::new(say!("file.letter"))),
        }
    }

    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::Text(text) => visitor.visit_borrowed_str(text),
            _ => Err(Refusal::new(say!("file.text"))),
        }
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        self.deserialize_str(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Refusal> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::List(items) => visitor.visit_seq(Items { items, next: 0 }),
            _ => Err(Refusal::new(say!("file.list"))),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Refusal> {
        match self {
            Value::Object(fields) => visitor.visit_map(Fields { fields, next: 0 }),
            _ => Err(Refusal::new(say!("file.object"))),
        }
    }

    /// Rejects unknown fields for every struct, with or without `deny_unknown_fields`.
    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Refusal> {
        if let Value::Object(fields) = self
            && let Some((odd, _)) = fields
                .iter()
                .find(|(name, _)| !known.contains(&name.as_str()))
        {
            return Err(Refusal::unknown_field(odd, known));
        }
        self.not_bare(known)?;
        self.deserialize_map(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Refusal> {
        let (name, inside) = match self {
            Value::Text(name) => (name, None),
            Value::Object(fields) if fields.len() == 1 => (&fields[0].0, Some(&fields[0].1)),
            _ => {
                return Err(Refusal::new(say!(
                    "file.one_of",
                    known = known.join(", ").as_str()
                )));
            }
        };
        if !known.contains(&name.as_str()) {
            self.not_bare(known)?;
            return Err(Refusal::unknown_variant(name, known));
        }
        visitor.visit_enum(Choice { name, inside })
    }

    forward_to_deserialize_any! {
        f32 f64 bytes byte_buf unit unit_struct tuple tuple_struct identifier ignored_any
    }
}

impl Value {
    /// Rejects a bare string where a localized text or a delay distribution is expected, and
    /// suggests the object to write instead.
    fn not_bare(&self, known: &[&str]) -> Result<(), Refusal> {
        let name = known.first().filter(|name| ["en", "fixed"].contains(name));
        let (Some(name), Value::Text(text)) = (name, self) else {
            return Ok(());
        };
        // Assume that non-ASCII text is Chinese.
        let is_chinese = *name == "en" && !text.is_ascii();
        let name = if is_chinese { "zh" } else { name };
        let found = format!("\"{}\"", shown(text));
        let plain = format!("{{ \"{name}\": {found} }}");
        Err(Refusal::new(say!(
            "file.instead",
            plain = plain.as_str(),
            found = found.as_str()
        )))
    }
}

struct Items<'de> {
    items: &'de [Value],
    next: usize,
}

impl<'de> SeqAccess<'de> for Items<'de> {
    type Error = Refusal;

    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Refusal> {
        let Some(item) = self.items.get(self.next) else {
            return Ok(None);
        };
        let place = self.next;
        self.next += 1;
        let read = seed.deserialize(item);
        read.map(Some).map_err(|why| why.within(&place.to_string()))
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.items.len() - self.next)
    }
}

struct Fields<'de> {
    fields: &'de [(String, Value)],
    next: usize,
}

impl<'de> MapAccess<'de> for Fields<'de> {
    type Error = Refusal;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Refusal> {
        let field = self.fields.get(self.next);
        field
            .map(|(name, _)| seed.deserialize(BorrowedStrDeserializer::new(name)))
            .transpose()
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Refusal> {
        let (name, value) = &self.fields[self.next];
        self.next += 1;
        seed.deserialize(value).map_err(|why| why.within(name))
    }
}

/// An enum variant's name and optional payload.
struct Choice<'de> {
    name: &'de str,
    inside: Option<&'de Value>,
}

impl<'de> Choice<'de> {
    fn within(&self, why: Refusal) -> Refusal {
        why.within(self.name)
    }

    fn inside(&self) -> Result<&'de Value, Refusal> {
        self.inside
            .ok_or_else(|| self.within(Refusal::new(say!("file.empty_choice"))))
    }
}

impl<'de> EnumAccess<'de> for Choice<'de> {
    type Error = Refusal;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self), Refusal> {
        let name = seed.deserialize(BorrowedStrDeserializer::new(self.name))?;
        Ok((name, self))
    }
}

impl<'de> VariantAccess<'de> for Choice<'de> {
    type Error = Refusal;

    fn unit_variant(self) -> Result<(), Refusal> {
        match self.inside {
            None | Some(Value::Null) => Ok(()),
            Some(_) => Err(self.within(Refusal::new(say!("file.full_choice")))),
        }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Refusal> {
        let inside = self.inside()?;
        seed.deserialize(inside).map_err(|why| self.within(why))
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Refusal> {
        let inside = self.inside()?;
        inside
            .deserialize_seq(visitor)
            .map_err(|why| self.within(why))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Refusal> {
        let inside = self.inside()?;
        let read = inside.deserialize_struct("", known, visitor);
        read.map_err(|why| self.within(why))
    }
}
