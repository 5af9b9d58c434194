//! Lectures: sequences of slides, each showing a step of a built-in lesson or a custom run.
//!
//! The built-in lecture and user-defined lectures share one file format.

use std::fmt;
use std::sync::LazyLock;

use quorate_core::expected::ExpectedValue;
use quorate_core::localized::{Say, Words};
use quorate_core::say;
use quorate_run::Run;
use quorate_sim::scenario::file::{Caption, Layout};
use quorate_sim::scenario::quiz::Story;
use quorate_sim::scenario::{VERSION, parse};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error, MapAccess, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::lesson::verify::{self, Plays};
use crate::lesson::{Beat, Place, validate};

pub const MOMENTS_MAX: usize = 100;
/// The maximum number of takeaways on the closing slide.
pub const CLOSING_MAX: usize = 3;

/// The contents of a lecture file.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lecture {
    pub version: u16,
    pub title: Words,
    /// The takeaways shown at the end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub closing: Vec<Words>,
    pub moments: Vec<Moment>,
}

/// One slide of a lecture.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moment {
    pub beat: Shows,
    /// The number of events processed when the slide starts. Disambiguates events with the same
    /// timestamp.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub step: Option<u64>,
    /// The stage layout. Defaults to a ring.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<Layout>,
    /// Shows the quorum intersection demo before the run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub overlap: bool,
    /// The times at which a custom run pauses, and the text shown there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<Caption>,
    /// The length in minutes of the shortest abridged lecture that includes this slide. If `None`,
    /// only the full lecture does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub short: Option<u32>,
    /// The planned speaking time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minutes: Option<u32>,
    /// Speaker notes, which override those of the step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<Words>,
    /// Extra speaker notes for answering likely audience questions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_asked: Option<Words>,
}

/// The content of a slide.
#[derive(Clone, PartialEq, Debug)]
pub enum Shows {
    /// A step of a built-in lesson, serialized by name, such as `split/1`.
    Lesson(Place),
    /// A step defined in the lecture file. Its texts and options are optional.
    Own(Box<Beat>),
}

impl Shows {
    pub fn beat(&self) -> Option<&Beat> {
        match self {
            Shows::Lesson(place) => place.beat(),
            Shows::Own(beat) => Some(beat),
        }
    }
}

impl Moment {
    pub fn of(beat: Shows) -> Moment {
        Moment {
            beat,
            step: None,
            layout: None,
            overlap: false,
            captions: Vec::new(),
            short: None,
            minutes: None,
            notes: None,
            if_asked: None,
        }
    }

    /// Creates a slide from the current branch of a run, starting at the cursor.
    ///
    /// The slide plays to the end of the branch or to the last caption, whichever is later.
    /// Captions before the currently visible one are dropped.
    pub fn kept(player: &Run, name: Words, captions: &[Caption]) -> Moment {
        let moment = player.moment();
        let now = captions.iter().rposition(|caption| caption.at <= moment.at);
        let mut captions = captions[now.unwrap_or_default()..].to_vec();
        for caption in &mut captions {
            caption.at = caption.at.max(moment.at);
        }
        let last = captions.last().map_or(moment.at, |last| last.at);
        let beat = Beat {
            run: player.scenario(),
            ask_at: moment.at,
            until: player.end().at.max(last),
            card: name,
            ask: Words::default(),
            options: Vec::new(),
            happened: Words::default(),
            why: Words::default(),
            notes: None,
            numbers: None,
            truth: Vec::new(),
        };
        Moment {
            step: Some(moment.step),
            captions,
            ..Moment::of(Shows::Own(Box::new(beat)))
        }
    }

    /// Returns the narration to embed in a link to a custom slide.
    ///
    /// Returns `None` for a built-in step, which is linked by name, and for narration that would
    /// fail validation.
    pub fn story(&self) -> Option<Story> {
        let Shows::Own(beat) = &self.beat else {
            return None;
        };
        let story = Story {
            title: Some(beat.card.clone()).filter(|card| !card.is_empty()),
            captions: self.captions.clone(),
            question: beat.asks().then(|| beat.question()),
            ..Story::default()
        };
        // The card text becomes the title, which has a lower length limit.
        let opens = story.clone().into_file(beat.run.clone()).is_ok();
        opens.then_some(story)
    }

    /// Returns the slide's speaker notes, falling back to those of its step.
    pub fn notes(&self) -> Option<&Words> {
        let of_beat = || self.beat.beat()?.notes.as_ref();
        self.notes.as_ref().or_else(of_beat)
    }
}

impl Lecture {
    /// Assigns the lecture's format version to scenarios that do not specify one.
    fn with_versions(mut self) -> Lecture {
        for moment in &mut self.moments {
            if let Shows::Own(beat) = &mut moment.beat
                && beat.run.version == 0
            {
                beat.run.version = self.version;
            }
        }
        self
    }

    pub fn new(title: Words) -> Lecture {
        Lecture {
            version: VERSION,
            title,
            closing: Vec::new(),
            moments: Vec::new(),
        }
    }

    /// Returns the abridged lecture for the given length, or the full lecture if no slide is marked
    /// for that length.
    pub fn in_minutes(mut self, minutes: u32) -> Lecture {
        let fits = |moment: &Moment| moment.short.is_some_and(|short| short <= minutes);
        if self.moments.iter().any(fits) {
            self.moments.retain(fits);
        }
        self
    }

    /// Simulates the custom slides and returns a message, with the slide number, for each assertion
    /// that fails.
    pub fn unproven(&self, plays: Plays) -> Vec<Say> {
        let wrong = (1u32..).zip(&self.moments).flat_map(|(number, moment)| {
            let wrong = match &moment.beat {
                Shows::Own(beat) => verify::unproven_beat(beat, plays),
                // Built-in lessons are verified by their own tests.
                Shows::Lesson(_) => Vec::new(),
            };
            let named = move |why| say!("lesson.moment", number = number, why = why);
            wrong.into_iter().map(named)
        });
        wrong.collect()
    }
}

/// Returns the built-in lecture.
pub fn ready_made() -> &'static Lecture {
    static LECTURE: LazyLock<Lecture> = LazyLock::new(|| {
        let text = include_str!("../../../static/lectures/quorums.json");
        let lecture: Lecture = parse::built_in("quorums", text);
        lecture.with_versions()
    });
    &LECTURE
}

/// Parses and validates an untrusted lecture file. Errors include the JSON path of the invalid
/// field.
pub fn parse(file: &[u8]) -> Result<Lecture, Say> {
    let lecture: Lecture = parse::fields_of(file)?;
    let lecture = lecture.with_versions();
    lecture.check()?;
    for (number, moment) in lecture.moments.iter().enumerate() {
        if let Shows::Own(beat) = &moment.beat {
            let place = format!("/moments/{number}/beat/run");
            quorate_run::open(&beat.run).map_err(|why| validate::within(why, &place))?;
        }
    }
    Ok(lecture)
}

impl Serialize for Shows {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Shows::Lesson(place) => to.serialize_str(&place.name().unwrap_or_default()),
            Shows::Own(beat) => beat.serialize(to),
        }
    }
}

impl<'de> Deserialize<'de> for Shows {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(NameOrBeat)
    }
}

/// Accepts the name of a built-in step or an inline step.
struct NameOrBeat;

impl<'de> Visitor<'de> for NameOrBeat {
    type Value = Shows;

    fn expecting(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(ExpectedValue::LessonStep.description())
    }

    fn visit_str<E: Error>(self, name: &str) -> Result<Shows, E> {
        if let Some(place) = Place::named(name) {
            return Ok(Shows::Lesson(place));
        }
        let id = name.split('/').next();
        let found = Unexpected::Str(name);
        Err(match id.is_some_and(crate::lesson::is_built_in) {
            true => E::invalid_value(found, &ExpectedValue::LessonStepNumber),
            false => E::invalid_value(found, &self),
        })
    }

    fn visit_map<M: MapAccess<'de>>(self, fields: M) -> Result<Shows, M::Error> {
        let beat = Beat::deserialize(MapAccessDeserializer::new(fields))?;
        Ok(Shows::Own(Box::new(beat)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ready_made_lecture_has_notes_for_every_moment_and_ends_in_time() {
        let lecture = ready_made();
        assert_eq!(lecture.check(), Ok(()));
        for (number, moment) in lecture.moments.iter().enumerate() {
            assert!(moment.notes().is_some(), "{number}");
        }
        let minutes = lecture.moments.iter().filter_map(|moment| moment.minutes);
        assert!(minutes.sum::<u32>() <= 45);
        for length in [10, 25] {
            let short = lecture.clone().in_minutes(length);
            let minutes = short.moments.iter().filter_map(|moment| moment.minutes);
            assert!(minutes.sum::<u32>().abs_diff(length) <= 1, "{length}");
        }
    }
}
