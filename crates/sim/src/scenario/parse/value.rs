//! Deserializes a parsed JSON value, and records where that fails.
//!
//! Unlike the deserializer of `serde_json`, this one does not accept an array in place of an object.

use std::{fmt, iter, slice};

use serde::de::{
    self, DeserializeOwned, DeserializeSeed, Deserializer, EnumAccess, Error as _, Expected,
    MapAccess, SeqAccess, Unexpected, VariantAccess, Visitor,
};
use serde::forward_to_deserialize_any;
use serde_json::{Value, map};

/// Deserializes a value of any type.
pub fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T, Box<ValueError>> {
    T::deserialize(Json(value))
}

/// A mismatch between a value and its type.
#[derive(Debug)]
pub struct ValueError {
    /// Serde's description.
    pub(super) text: String,
    /// The keys and indices that lead to the value, innermost first.
    pub(super) path: Vec<String>,
}

/// The box keeps the results small, of which there are hundreds of types.
type Error = Box<ValueError>;

impl ValueError {
    fn within(mut self: Box<Self>, segment: &dyn fmt::Display) -> Error {
        self.path.push(segment.to_string());
        self
    }
}

impl fmt::Display for ValueError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl std::error::Error for ValueError {}

impl de::Error for Error {
    fn custom<T: fmt::Display>(text: T) -> Error {
        Box::new(ValueError {
            text: text.to_string(),
            path: Vec::new(),
        })
    }
}

/// Error messages never say what was found, because that would quote the file without a limit.
fn mismatch(expected: &dyn Expected) -> Error {
    Error::invalid_type(Unexpected::Other("value"), expected)
}

struct Json<'de>(&'de Value);

impl<'de> Deserializer<'de> for Json<'de> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Null => visitor.visit_unit(),
            Value::Bool(value) => visitor.visit_bool(*value),
            Value::Number(number) => match (number.as_u64(), number.as_i64()) {
                (Some(unsigned), _) => visitor.visit_u64(unsigned),
                (None, Some(signed)) => visitor.visit_i64(signed),
                (None, None) => visitor.visit_f64(number.as_f64().unwrap_or(f64::NAN)),
            },
            Value::String(text) => visitor.visit_borrowed_str(text),
            Value::Array(_) => self.deserialize_seq(visitor),
            Value::Object(_) => self.deserialize_map(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let array = self.0.as_array().ok_or_else(|| mismatch(&visitor))?;
        let mut elements = Elements(array.iter().enumerate());
        let value = visitor.visit_seq(&mut elements)?;
        match elements.0.next() {
            None => Ok(value),
            Some(_) => Err(mismatch(&"fewer elements in array")),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let object = self.0.as_object().ok_or_else(|| mismatch(&visitor))?;
        visitor.visit_map(Fields {
            remaining: object.iter(),
            current: None,
        })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_enum(Variant::of(self.0)?)
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct
        tuple tuple_struct identifier ignored_any
    }
}

struct Elements<'de>(iter::Enumerate<slice::Iter<'de, Value>>);

impl<'de> SeqAccess<'de> for Elements<'de> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Error> {
        let Some((index, element)) = self.0.next() else {
            return Ok(None);
        };
        let element = seed.deserialize(Json(element));
        element.map(Some).map_err(|error| error.within(&index))
    }
}

struct Fields<'de> {
    remaining: map::Iter<'de>,
    current: Option<(&'de String, &'de Value)>,
}

impl<'de> MapAccess<'de> for Fields<'de> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, Error> {
        self.current = self.remaining.next();
        let Some((name, _)) = self.current else {
            return Ok(None);
        };
        let key = seed.deserialize(Name(name));
        key.map(Some).map_err(|error| error.within(name))
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        let (name, value) = self.current.expect("a key is read before its value");
        let value = seed.deserialize(Json(value));
        value.map_err(|error| error.within(name))
    }
}

/// A key of an object, which may stand for an unsigned integer or a unit variant.
struct Name<'de>(&'de str);

impl<'de> Deserializer<'de> for Name<'de> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_borrowed_str(self.0)
    }

    fn deserialize_u32<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_u64(visitor)
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let number = self.0.parse().map_err(|_| mismatch(&visitor))?;
        visitor.visit_u64(number)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let name = self.0;
        let content = None;
        visitor.visit_enum(Variant { name, content })
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}

/// A variant of an enum: `"name"`, or `{"name": content}`.
struct Variant<'de> {
    name: &'de str,
    content: Option<&'de Value>,
}

impl<'de> Variant<'de> {
    fn of(value: &'de Value) -> Result<Variant<'de>, Error> {
        let (name, content) = match value {
            Value::String(name) => (name, None),
            Value::Object(object) => {
                let only = object.iter().next().filter(|_| object.len() == 1);
                let (name, content) = only.ok_or_else(|| mismatch(&"map with a single key"))?;
                (name, Some(content))
            }
            _ => return Err(mismatch(&"string or map")),
        };
        Ok(Variant { name, content })
    }

    /// Deserializes the content, which is required. `kind` says what it is for.
    fn read<T>(
        self,
        kind: &str,
        deserialize: impl FnOnce(Json<'de>) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let content = self.content.ok_or_else(|| mismatch(&kind));
        let value = content.map(Json).and_then(deserialize);
        value.map_err(|error| error.within(&self.name))
    }
}

impl<'de> EnumAccess<'de> for Variant<'de> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Error> {
        Ok((seed.deserialize(Name(self.name))?, self))
    }
}

impl<'de> VariantAccess<'de> for Variant<'de> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        match self.content {
            None | Some(Value::Null) => Ok(()),
            Some(_) => Err(mismatch(&"unit").within(&self.name)),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Error> {
        self.read("newtype variant", |content| seed.deserialize(content))
    }

    fn tuple_variant<V: Visitor<'de>>(self, _len: usize, visitor: V) -> Result<V::Value, Error> {
        self.read("tuple variant", |content| content.deserialize_seq(visitor))
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.read("struct variant", |content| content.deserialize_map(visitor))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Serialize};
    use serde_json::json;

    use super::*;

    #[derive(PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    enum Shape {
        Unit,
        Newtype(Option<i32>),
        Tuple(char, bool),
        Struct {
            by_number: BTreeMap<u32, Shape>,
            by_variant: BTreeMap<Shape, (u8, String)>,
        },
    }

    #[test]
    fn reads_what_serde_json_writes() {
        let shapes = vec![
            Shape::Newtype(None),
            Shape::Newtype(Some(-1)),
            Shape::Struct {
                by_number: [(7, Shape::Tuple('x', true))].into(),
                by_variant: [(Shape::Unit, (1, "a".to_owned()))].into(),
            },
        ];
        assert_eq!(from_value::<Vec<Shape>>(&json!(shapes)).unwrap(), shapes);
    }

    #[test]
    fn error_has_the_path_of_its_value() {
        for (value, path) in [
            (json!(["Unit", "Other"]), "1"),
            (json!([{"Unit": 1}]), "0/Unit"),
            (json!(["Newtype"]), "0/Newtype"),
            (json!([{"Tuple": ["x", 1]}]), "0/Tuple/1"),
            (json!([{"Tuple": ["x", true, 1]}]), "0/Tuple"),
            (json!([{"Struct": {"other": 1}}]), "0/Struct/other"),
            (json!([{"Struct": [{}, {}]}]), "0/Struct"),
        ] {
            let mut error = from_value::<Vec<Shape>>(&value).unwrap_err();
            error.path.reverse();
            assert_eq!(error.path.join("/"), path, "{value}");
        }
    }
}
