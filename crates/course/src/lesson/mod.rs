//! Lessons are data: a run that stands still and asks, what the learner can answer, and what came of it.
//! Whether a text is true is for the run to say: each beat names facts, and `play` holds the run against
//! them, so that a lesson cannot drift away from the protocol it teaches.
//!
//! The format is described in `docs/lesson-format.md`.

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

/// A few beats on one idea.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    pub version: u16,
    /// Its name in addresses.
    pub id: String,
    /// Its place in the course, from 1.
    pub number: u8,
    pub title: Words,
    /// What one can do after it.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub aim: Words,
    /// None for a lesson that is still to come.
    #[serde(default)]
    pub beats: Vec<Beat>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub task: Option<Task>,
    /// Or settings to choose, or things to sort.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub choose: Option<Choose>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sort: Option<Sort>,
    /// Systems that do so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seen_in: Option<Words>,
    /// The file of the lesson that comes after one's own, as seen from its own file, or the name of one that comes
    /// with the page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// What is still to be added to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub coming: Option<Words>,
}

/// A beat of a built-in lesson, both counted from 0. After the last beat of a lesson comes its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Place {
    pub lesson: usize,
    pub beat: usize,
}

impl Place {
    /// The beat of a name such as `split/1`, which counts from 1.
    pub fn named(name: &str) -> Option<Place> {
        let (id, beat) = name.split_once('/')?;
        let beat = beat.parse::<usize>().ok()?.checked_sub(1)?;
        let lesson = all().iter().position(|lesson| lesson.id == id)?;
        let place = Place { lesson, beat };
        place.beat().map(|_| place)
    }

    /// Its name, where it comes with the page.
    pub fn name(self) -> Option<String> {
        let lesson = all().get(self.lesson)?;
        Some(format!("{}/{}", lesson.id, self.beat + 1))
    }

    pub fn beat(self) -> Option<&'static Beat> {
        all().get(self.lesson)?.beats.get(self.beat)
    }
}

impl Lesson {
    /// Its tasks, each of which follows on the one before.
    pub fn tasks(&self) -> impl Iterator<Item = &Task> {
        successors(self.task.as_ref(), |task| task.then.as_deref())
    }

    /// Names the next lesson as the address has to, if this one comes from a folder. That ends with a slash.
    pub fn in_folder(mut self, folder: &str) -> Lesson {
        let next = self.next.as_mut();
        if let Some(next) = next.filter(|next| !is_built_in(next) && !next.starts_with('/')) {
            next.insert_str(0, folder);
        }
        self
    }

    /// Runs that name no version have that of the lesson.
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

    /// All that it says, in both languages, for a search.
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

/// One question, and a run that answers it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Beat {
    pub run: Scenario,
    /// Where the run stands still and asks.
    pub ask_at: Micros,
    /// It plays on to here after the guess.
    pub until: Micros,
    /// What is to be seen when it asks. This and all below only a lecture's own beat may leave out.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub card: Words,
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub ask: Words,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<Choice>,
    /// What came of it, and why.
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub happened: Words,
    #[serde(default, skip_serializing_if = "Words::is_empty")]
    pub why: Words,
    /// For whoever teaches.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<Words>,
    /// The question of the sheet "Numbers" that goes further.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub numbers: Option<String>,
    /// What must be so for the texts to be true.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub truth: Vec<Facts>,
}

impl Beat {
    /// The place of its question among those of "Numbers".
    pub fn numbers(&self) -> Option<usize> {
        let id = self.numbers.as_ref()?;
        QUESTIONS.iter().position(|question| question.id == id)
    }

    /// Whether the run is to wait for an answer, and nothing may give it away.
    pub fn asks(&self) -> bool {
        !self.ask.is_empty() || !self.options.is_empty()
    }

    /// What it asks, for a link.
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

/// The texts of `static/lessons`, by the names of their files.
const FILES: &[Entry] = include!(concat!(env!("OUT_DIR"), "/lessons.rs"));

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

/// The question that a scenario asks, as a lesson of its own, without a place in the course.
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

/// And the other way round: the question of a beat, for a link to whoever does not have the lesson.
pub fn story_of(lesson: &Lesson, beat_index: usize) -> Option<Story> {
    let beat = lesson.beats.get(beat_index)?;
    Some(Story {
        title: Some(lesson.title.clone()),
        about: Some(beat.card.clone()),
        captions: Vec::new(),
        question: Some(beat.question()),
    })
}

/// The lessons that come with the page, in order.
pub fn all() -> &'static [Lesson] {
    &BUILT_IN.0
}

pub fn is_built_in(id: &str) -> bool {
    all().iter().any(|lesson| lesson.id == id)
}

/// Those that are still to come: a title and an aim, but nothing to play yet.
pub fn coming() -> &'static [Lesson] {
    &BUILT_IN.1
}

static BUILT_IN: LazyLock<(Vec<Lesson>, Vec<Lesson>)> = LazyLock::new(|| {
    let lessons = FILES.iter().map(|entry| {
        let lesson: Lesson = parse::built_in(entry.id, entry.text);
        lesson.with_versions()
    });
    lessons.partition(|lesson: &Lesson| !lesson.beats.is_empty())
});

/// A lesson from a file, which may come from anyone. What is wrong is named by its place.
pub fn parse(text: &str) -> Result<Lesson, Say> {
    let lesson: Lesson = parse::fields_of(text.as_bytes())?;
    let lesson = lesson.with_versions();
    lesson.check()?;
    Ok(lesson)
}
