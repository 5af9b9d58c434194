//! Generates the JSON Schema of scenario files, published as `docs/scenario.schema.json`.
//!
//! The doc comments of the types in a [`ScenarioFile`] become the schema's descriptions.

use std::borrow::Cow;

use schemars::generate::SchemaSettings;
use schemars::transform::{RestrictFormats, transform_subschemas};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use super::file::{MAX_TEXT_CHARS, MAX_TITLE_CHARS, ScenarioFile};
use super::validate::MAX_TIME;

/// Returns the schema of a scenario file that uses one of `protocols` and overrides only
/// `rules`, as formatted JSON.
pub fn generate(protocols: &[&str], rules: &[&str]) -> String {
    let mut schema = SchemaSettings::draft2020_12()
        .with_transform(RestrictFormats::default())
        .into_generator()
        .into_root_schema_for::<ScenarioFile>();
    let mut constrain = |pointer: &str, keyword: &str, value: Value| {
        schema.pointer_mut(pointer).expect("the subschema exists")[keyword] = value;
    };
    constrain("/properties/protocol", "enum", json!(protocols));
    constrain("/$defs/RuleName", "enum", json!(rules));
    constrain("/$defs/Micros", "maximum", json!(MAX_TIME));
    serde_json::to_string_pretty(&schema).expect("a schema is valid JSON") + "\n"
}

/// Makes the `Option` fields of a type omissible but not nullable.
pub(super) fn deny_null(schema: &mut Schema) {
    if let Some(Value::Array(types)) = schema.get_mut("type") {
        types.retain(|name| name != "null");
        if let [name] = types.as_slice() {
            let name = name.clone();
            schema.insert("type".to_owned(), name);
        }
    }
    if let Some(Value::Array(choices)) = schema.get("anyOf")
        && let [Value::Object(inner), null] = choices.as_slice()
        && null["type"] == "null"
    {
        let inner = inner.clone();
        schema.remove("anyOf");
        schema.ensure_object().extend(inner);
    }
    transform_subschemas(&mut deny_null, schema);
}

pub(super) type Title = LocalizedText<MAX_TITLE_CHARS>;
pub(super) type Paragraph = LocalizedText<MAX_TEXT_CHARS>;

/// The schema of a localized string of at most `MAX_LENGTH` characters per language.
pub(super) struct LocalizedText<const MAX_LENGTH: usize>;

impl<const MAX_LENGTH: usize> JsonSchema for LocalizedText<MAX_LENGTH> {
    fn schema_name() -> Cow<'static, str> {
        format!("LocalizedText{MAX_LENGTH}").into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let text = json!({ "type": "string", "minLength": 1, "maxLength": MAX_LENGTH });
        json_schema!({
            "description": "In English, Chinese or both.",
            "type": "object",
            "properties": { "en": text, "zh": text },
            "minProperties": 1,
            "additionalProperties": false,
        })
    }
}
