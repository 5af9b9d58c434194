//! What a slide shows, and its three forms in a file.

use std::fmt;

use quorate_core::localized::LocalizedString;
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{Error, MapAccess, SeqAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::lesson::{LessonStep, StepIndex};

/// The content of a slide.
#[derive(Clone, PartialEq, Debug)]
pub enum SlideContent {
    /// A step of a built-in lesson, serialized by name, such as `partitions/1`.
    BuiltIn(StepIndex),
    /// A step defined in the lecture file. Its texts and options are optional.
    Custom(Box<LessonStep>),
    /// The lines below the heading of a slide that has no run.
    Text(Vec<LocalizedString>),
}

impl SlideContent {
    pub fn step(&self) -> Option<&LessonStep> {
        match self {
            SlideContent::BuiltIn(index) => index.step(),
            SlideContent::Custom(step) => Some(step),
            SlideContent::Text(_) => None,
        }
    }

    /// Returns the lines of a text slide.
    pub fn lines(&self) -> Option<&[LocalizedString]> {
        match self {
            SlideContent::Text(lines) => Some(lines),
            SlideContent::BuiltIn(_) | SlideContent::Custom(_) => None,
        }
    }
}

impl Serialize for SlideContent {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            SlideContent::BuiltIn(index) => {
                serializer.serialize_str(&index.name().unwrap_or_default())
            }
            SlideContent::Custom(step) => step.serialize(serializer),
            SlideContent::Text(lines) => lines.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for SlideContent {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SlideContentVisitor)
    }
}

/// Accepts the name of a built-in step, an inline step or a list of lines.
struct SlideContentVisitor;

impl<'de> Visitor<'de> for SlideContentVisitor {
    type Value = SlideContent;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(r#"a step of a built-in lesson, such as "partitions/1", a step object, or a list of lines"#)
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<SlideContent, E> {
        if let Some(index) = StepIndex::from_name(name) {
            return Ok(SlideContent::BuiltIn(index));
        }
        let id = name.split('/').next();
        let found = Unexpected::Str(name);
        Err(if id.is_some_and(crate::lesson::is_built_in) {
            E::invalid_value(found, &"a step that the lesson has, numbered from 1")
        } else {
            E::invalid_value(found, &self)
        })
    }

    fn visit_seq<S: SeqAccess<'de>>(self, lines: S) -> Result<SlideContent, S::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(lines)).map(SlideContent::Text)
    }

    fn visit_map<M: MapAccess<'de>>(self, fields: M) -> Result<SlideContent, M::Error> {
        let step = LessonStep::deserialize(MapAccessDeserializer::new(fields))?;
        Ok(SlideContent::Custom(Box::new(step)))
    }
}
