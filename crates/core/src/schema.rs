//! JSON schemas of the types whose serialized form differs from their definition.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

use crate::ids::{
    ClientId, Endpoint, EndpointSet, MAX_CLIENTS, MAX_NODES, Micros, NodeId, NodeSet,
};
use crate::op::Key;

macro_rules! impl_json_schema {
    ($type:ident, |$generator:pat_param| $schema:tt) => {
        impl JsonSchema for $type {
            fn schema_name() -> Cow<'static, str> {
                stringify!($type).into()
            }

            fn json_schema($generator: &mut SchemaGenerator) -> Schema {
                json_schema!($schema)
            }
        }
    };
}

impl_json_schema!(NodeId, |_| {
    "description": "The number of a node, from 1.",
    "type": "integer",
    "minimum": 1,
    "maximum": MAX_NODES,
});

impl_json_schema!(ClientId, |_| {
    "description": "The letter of a client, from A.",
    "type": "string",
    "pattern": format!("^[A-{}]$", ClientId(MAX_CLIENTS - 1).letter()),
});

impl_json_schema!(Key, |_| {
    "enum": (0..Key::COUNT).map(|key| Key(key).letter()).collect::<Vec<_>>(),
});

impl_json_schema!(Micros, |_| {
    "description": r#"A time such as "620ms" or "2.6s". A number without a unit is in microseconds."#,
    "type": ["integer", "string"],
    "minimum": 0,
    "pattern": r"^[0-9]+(\.[0-9]{1,3} ?ms|\.[0-9]{1,6} ?s| ?ms| ?s)$",
});

impl_json_schema!(NodeSet, |generator| {
    "type": "array",
    "items": generator.subschema_for::<NodeId>(),
});

impl_json_schema!(EndpointSet, |generator| {
    "type": "array",
    "items": generator.subschema_for::<Endpoint>(),
    "minItems": 1,
    "maxItems": MAX_NODES + MAX_CLIENTS,
});

/// A stored value or `null`. Unlike an `Option` field, a field with this schema is required.
pub(crate) fn nullable_value(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": ["integer", "null"], "minimum": 0, "maximum": u32::MAX })
}
