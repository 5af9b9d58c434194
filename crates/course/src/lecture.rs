//! A lecture: moments in the order of an hour in front of people. Each is a beat of a lesson, or a run of
//! one's own. The one that comes with the page and those that lecturers make are the same kind of file.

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

/// Nobody shows more in an hour.
pub const MOMENTS_MAX: usize = 100;
/// And nobody remembers more.
pub const CLOSING_MAX: usize = 3;

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lecture {
    pub version: u16,
    pub title: Words,
    /// What is to be remembered: these sentences end it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub closing: Vec<Words>,
    pub moments: Vec<Moment>,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moment {
    pub beat: Shows,
    /// Several things may happen at the time where it begins: after so many events.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub step: Option<u64>,
    /// How the stage is laid out; a ring if it is not said.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<Layout>,
    /// Two groups of nodes stand before the run, to find out why quorums overlap.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub overlap: bool,
    /// Where a run of one's own stops, and what is said there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<Caption>,
    /// The shortest version of the lecture that has it, in minutes. Without it, it is in the whole one alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub short: Option<u32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minutes: Option<u32>,
    /// For whoever speaks, in place of the beat's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<Words>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_asked: Option<Words>,
}

/// What a moment shows.
#[derive(Clone, PartialEq, Debug)]
pub enum Shows {
    /// A beat that comes with the page. In a file it is named, as `split/1`.
    Lesson(Place),
    /// A beat of the lecture's own, of which all but the run can be left out.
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

    /// What is on show, as it is: the branch with all that was done in it, at this very moment. It plays
    /// on to where the branch has been run, or to the last thing that is said.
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

    /// What a link says about a run of the lecture's own. A beat of a lesson has a name instead.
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
        // A card may be longer than a title can be.
        let opens = story.clone().about(beat.run.clone()).is_ok();
        opens.then_some(story)
    }

    /// What to say.
    pub fn notes(&self) -> Option<&Words> {
        let of_beat = || self.beat.beat()?.notes.as_ref();
        self.notes.as_ref().or_else(of_beat)
    }
}

impl Lecture {
    /// Runs that name no version have that of the lecture.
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

    /// The version for so many minutes; a lecture that has none stays whole.
    pub fn in_minutes(mut self, minutes: u32) -> Lecture {
        let fits = |moment: &Moment| moment.short.is_some_and(|short| short <= minutes);
        if self.moments.iter().any(fits) {
            self.moments.retain(fits);
        }
        self
    }

    /// Everything that its runs do not bear out, with the number of the moment.
    pub fn unproven(&self, plays: Plays) -> Vec<Say> {
        let wrong = (1u32..).zip(&self.moments).flat_map(|(number, moment)| {
            let wrong = match &moment.beat {
                Shows::Own(beat) => verify::unproven_beat(beat, plays),
                // The lessons have a test for it.
                Shows::Lesson(_) => Vec::new(),
            };
            let named = move |why| say!("lesson.moment", number = number, why = why);
            wrong.into_iter().map(named)
        });
        wrong.collect()
    }
}

/// The one that comes with the page.
pub fn ready_made() -> &'static Lecture {
    static LECTURE: LazyLock<Lecture> = LazyLock::new(|| {
        let text = include_str!("../../../static/lectures/quorums.json");
        let lecture: Lecture = parse::built_in("quorums", text);
        lecture.with_versions()
    });
    &LECTURE
}

/// A lecture from a file, which may come from anyone. What is wrong is named by its place.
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
