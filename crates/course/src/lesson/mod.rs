//! Lessons: sequences of steps that pause a run, ask the learner for a prediction and explain the
//! outcome.
//!
//! Each step carries assertions that back its text. [`verify`] checks them by simulation, so a
//! lesson cannot silently diverge from the protocol it teaches. The file format is described in
//! `docs/lesson-format.md`.

pub mod lint_no_ops;
pub mod validate;
pub mod verify;

use std::iter::successors;
use std::rc::Rc;
use std::sync::LazyLock;

use quorate_core::ids::Micros;
use quorate_core::localized::{Say, Words};
use quorate_sim::scenario::assertions::Facts;
use quorate_sim::scenario::file::ScenarioFile;
pub use quorate_sim::scenario::quiz::Choice;
use quorate_sim::scenario::quiz::{Question, Story};
use quorate_sim::scenario::{Scenario, VERSION, parse};
use serde::{Deserialize, Serialize};

use crate::Content;
pub use crate::exercise::challenge::Task;
pub use crate::exercise::classify::Sort;
pub use crate::exercise::parameters::Choose;
use crate::experiments::QUESTIONS;
pub use crate::file_kind::{Kind, kind_of};

/// A few steps on one topic, optionally followed by an exercise.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    pub version: u16,
    /// The identifier used in URLs.
    pub id: String,
    /// The one-based position in the course.
    pub number: u8,
    pub title: Words,
    /// The learning objective.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub aim: Words,
    /// Empty for a lesson that is planned but not yet written.
    #[serde(default)]
    pub beats: Vec<Beat>,
    /// The closing exercise. `choose` and `sort` are alternatives to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub task: Option<Task>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choose: Option<Choose>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sort: Option<Sort>,
    /// Real systems that use the technique.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen_in: Option<Words>,
    /// The next lesson: a path relative to this lesson's file, or the id of a built-in lesson.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Describes content that is planned but not yet written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub coming: Option<Words>,
}

/// The zero-based position of a step among the built-in lessons. One past a lesson's last step
/// denotes its end screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Place {
    pub lesson: usize,
    pub beat: usize,
}

impl Place {
    /// Resolves a name such as `split/1`, in which the step number is one-based.
    pub fn named(name: &str) -> Option<Place> {
        let (id, beat) = name.split_once('/')?;
        let beat = beat.parse::<usize>().ok()?.checked_sub(1)?;
        let lesson = all().iter().position(|lesson| lesson.id == id)?;
        let place = Place { lesson, beat };
        place.beat().map(|_| place)
    }

    /// Returns a name such as `split/1`, or `None` if there is no such built-in lesson.
    pub fn name(self) -> Option<String> {
        let lesson = all().get(self.lesson)?;
        Some(format!("{}/{}", lesson.id, self.beat + 1))
    }

    pub fn beat(self) -> Option<&'static Beat> {
        all().get(self.lesson)?.beats.get(self.beat)
    }
}

impl Lesson {
    /// Iterates over the lesson's chain of challenges.
    pub fn tasks(&self) -> impl Iterator<Item = &Task> {
        successors(self.task.as_ref(), |task| task.then.as_deref())
    }

    /// Resolves a relative `next` path against the lesson's folder, which must end with a slash.
    pub fn in_folder(mut self, folder: &str) -> Lesson {
        let next = self.next.as_mut();
        if let Some(next) = next.filter(|next| !is_built_in(next) && !next.starts_with('/')) {
            next.insert_str(0, folder);
        }
        self
    }

    /// Assigns the lesson's format version to scenarios that do not specify one.
    fn with_versions(mut self) -> Lesson {
        let beats = self.beats.iter_mut().map(|beat| &mut beat.run);
        let trials = self.choose.iter_mut().flat_map(|choose| &mut choose.trials);
        let mut runs: Vec<&mut Scenario> =
            beats.chain(trials.map(|trial| &mut trial.run)).collect();
        let mut next = self.task.as_mut();
        while let Some(task) = next {
            runs.push(&mut task.run);
            next = task.then.as_deref_mut();
        }
        for run in runs {
            if run.version == 0 {
                run.version = self.version;
            }
        }
        self
    }

    /// Returns the text to match search queries against, in both languages.
    pub fn words(&self) -> String {
        let of_beats = self
            .beats
            .iter()
            .flat_map(|beat| [&beat.card, &beat.ask, &beat.why]);
        let all = [&self.title, &self.aim]
            .into_iter()
            .chain(&self.seen_in)
            .chain(of_beats);
        all.map(|words| format!("{} {} ", words.en, words.zh))
            .collect()
    }
}

/// A question and the run that answers it.
///
/// The texts, options and assertions may be empty only in a lecture's custom step.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Beat {
    pub run: Scenario,
    /// The time at which the run pauses for the question.
    pub ask_at: Micros,
    /// The time up to which the run plays after the learner answers.
    pub until: Micros,
    /// Describes the situation when the question is asked.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub card: Words,
    /// The question.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub ask: Words,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<Choice>,
    /// Describes the outcome.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub happened: Words,
    /// Explains the outcome.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub why: Words,
    /// Speaker notes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<Words>,
    /// The id of a related experiment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub numbers: Option<String>,
    /// Assertions on the run that back the texts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub truth: Vec<Facts>,
}

impl Beat {
    /// Returns the index of the related experiment in [`QUESTIONS`].
    pub fn numbers(&self) -> Option<usize> {
        let id = self.numbers.as_ref()?;
        QUESTIONS.iter().position(|question| question.id == id)
    }

    /// Returns whether the step has a question, in which case the run pauses and its outcome stays
    /// hidden until the learner answers.
    pub fn asks(&self) -> bool {
        !self.ask.is_empty() || !self.options.is_empty()
    }

    /// Returns the question without its assertions, for embedding in a link.
    pub(crate) fn question(&self) -> Question {
        let without_proof = |option: &Choice| Choice {
            holds: None,
            ..option.clone()
        };
        Question {
            ask_at: self.ask_at,
            until: self.until,
            ask: self.ask.clone(),
            options: self.options.iter().map(without_proof).collect(),
            happened: self.happened.clone(),
            why: self.why.clone(),
        }
    }
}

/// The files of `static/lessons`, sorted by name.
const FILES: &[Entry] = include!(concat!(env!("OUT_DIR"), "/lessons.rs"));

/// A JSON file embedded by the build script, which generates code that names this type and its
/// fields.
pub(crate) struct Entry {
    pub id: &'static str,
    pub text: &'static str,
}

/// Returns the built-in lesson at `index`.
pub fn built_in(index: usize) -> Option<Content<Lesson>> {
    Some(Content::BuiltIn(index, all().get(index)?))
}

/// Checks that every beat and task of a loaded lesson can be run, and returns a handle to it.
pub fn open(lesson: Lesson) -> Result<Content<Lesson>, Say> {
    for (number, beat) in lesson.beats.iter().enumerate() {
        let place = format!("/beats/{number}/run");
        quorate_run::open(&beat.run).map_err(|why| validate::within(why, &place))?;
    }
    for task in lesson.tasks() {
        quorate_run::open(&task.run).map_err(|why| validate::within(why, "/task/run"))?;
    }
    Ok(Content::Loaded(Rc::new(lesson)))
}

/// Wraps a scenario's quiz in a one-step lesson that is not part of the course.
pub fn of_question(file: &ScenarioFile) -> Option<Lesson> {
    let question = file.question.clone()?;
    let title = file.title.clone().unwrap_or_default();
    Some(Lesson {
        version: VERSION,
        id: "question".to_owned(),
        number: 0,
        aim: title.clone(),
        title,
        beats: vec![Beat {
            run: file.scenario(),
            ask_at: question.ask_at,
            until: question.until,
            card: file.about.clone().unwrap_or_default(),
            ask: question.ask,
            options: question.options,
            happened: question.happened,
            why: question.why,
            notes: None,
            numbers: None,
            truth: Vec::new(),
        }],
        task: None,
        choose: None,
        sort: None,
        seen_in: None,
        next: None,
        coming: None,
    })
}

/// Converts a step to narration that can be embedded in a link, for recipients who do not have the
/// lesson.
pub fn story_of(lesson: &Lesson, beat_index: usize) -> Option<Story> {
    let beat = lesson.beats.get(beat_index)?;
    Some(Story {
        title: Some(lesson.title.clone()),
        about: Some(beat.card.clone()),
        captions: Vec::new(),
        question: Some(beat.question()),
    })
}

/// Returns the built-in lessons in course order.
pub fn all() -> &'static [Lesson] {
    &BUILT_IN.0
}

pub fn is_built_in(id: &str) -> bool {
    all().iter().any(|lesson| lesson.id == id)
}

/// Returns the planned lessons, which have a title and an objective but no steps.
pub fn coming() -> &'static [Lesson] {
    &BUILT_IN.1
}

/// The built-in lessons, partitioned into available and planned ones.
static BUILT_IN: LazyLock<(Vec<Lesson>, Vec<Lesson>)> = LazyLock::new(|| {
    let lessons = FILES.iter().map(|entry| {
        let lesson: Lesson = parse::built_in(entry.id, entry.text);
        lesson.with_versions()
    });
    lessons.partition(|lesson: &Lesson| !lesson.beats.is_empty())
});

/// Parses and validates an untrusted lesson file. Errors include the JSON path of the invalid
/// field.
pub fn parse(text: &str) -> Result<Lesson, Say> {
    let lesson: Lesson = parse::fields_of(text.as_bytes())?;
    let lesson = lesson.with_versions();
    lesson.check()?;
    Ok(lesson)
}
