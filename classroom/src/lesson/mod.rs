//! Lessons: sequences of steps that pause a run, ask the learner for a prediction and explain the
//! outcome.
//!
//! Each step carries assertions for the claims in its text. `verify` checks them by simulation, so
//! a lesson cannot silently diverge from the protocol it teaches. The file format is described in
//! `docs/lesson-format.md`.

pub mod exercise;
mod lint_no_ops;
pub mod staging;
#[cfg(feature = "ui")]
pub mod state;
pub mod stops;
#[cfg(feature = "ui")]
pub mod ui;
pub mod units;
pub mod validate;
pub mod verify;

use std::iter::successors;
use std::rc::Rc;
use std::sync::LazyLock;

use quorate_content::validate::prefix_path;
use quorate_content::{Content, bundle};
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_sim::scenario::assertions::Assertions;
use quorate_sim::scenario::file::{Caption, LayoutName, ScenarioFile};
use quorate_sim::scenario::quiz::{Narration, Quiz};
use quorate_sim::scenario::{Scenario, VERSION, parse};
use quorate_view::stage::Layer;
use serde::{Deserialize, Serialize};

use crate::experiments::EXPERIMENTS;
use staging::StepPanel;

pub use quorate_sim::scenario::quiz::QuizOption;

pub use crate::lesson::exercise::challenge::Challenge;
pub use crate::lesson::exercise::classify::ClassifyExercise;
pub use crate::lesson::exercise::parameters::ParameterExercise;

/// A few steps on one topic, optionally followed by an exercise.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    /// The version of the file format.
    pub version: u16,
    /// The identifier used in URLs.
    pub id: String,
    /// The one-based position in the course.
    pub number: u8,
    pub title: LocalizedString,
    /// The learning objective.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    #[serde(rename = "aim")]
    pub objective: LocalizedString,
    /// The stage layout of the steps. Defaults to a ring.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<LayoutName>,
    /// The layers that the steps leave out, unless they have a list of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hide: Vec<Layer>,
    /// Empty for a lesson that is planned but not yet written.
    #[serde(default)]
    pub steps: Vec<LessonStep>,
    /// The closing exercise. `parameter_exercise` and `classify_exercise` are alternatives to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub challenge: Option<Challenge>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parameter_exercise: Option<ParameterExercise>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub classify_exercise: Option<ClassifyExercise>,
    /// Real systems that use the technique.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "seen_in")]
    pub real_world_uses: Option<LocalizedString>,
    /// The next lesson: a path relative to this lesson's file, or the id of a built-in lesson.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Describes content that is planned but not yet written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub planned: Option<LocalizedString>,
}

/// The zero-based position of a step among the built-in lessons. One past a lesson's last step
/// denotes its end screen.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
pub struct StepIndex {
    pub lesson: usize,
    pub step: usize,
}

impl StepIndex {
    /// Resolves a name such as `partitions/1`, in which the step number is one-based.
    pub fn from_name(name: &str) -> Option<StepIndex> {
        let (id, step) = name.split_once('/')?;
        let step = step.parse::<usize>().ok()?.checked_sub(1)?;
        let lesson = all().iter().position(|lesson| lesson.id == id)?;
        let index = StepIndex { lesson, step };
        index.step().map(|_| index)
    }

    /// Returns a name such as `partitions/1`, or `None` if there is no such built-in lesson.
    pub fn name(self) -> Option<String> {
        let lesson = all().get(self.lesson)?;
        Some(format!("{}/{}", lesson.id, self.step + 1))
    }

    pub fn step(self) -> Option<&'static LessonStep> {
        all().get(self.lesson)?.steps.get(self.step)
    }
}

impl Lesson {
    /// Iterates over the lesson's chain of challenges.
    pub fn challenges(&self) -> impl Iterator<Item = &Challenge> {
        successors(self.challenge.as_ref(), |challenge| {
            challenge.next.as_deref()
        })
    }

    /// Resolves a relative `next` path against the lesson's folder, which must end with a slash.
    pub fn resolve_next(mut self, folder: &str) -> Lesson {
        let next = self.next.as_mut();
        if let Some(next) = next.filter(|next| !is_built_in(next) && !next.starts_with('/')) {
            next.insert_str(0, folder);
        }
        self
    }

    /// Returns the text to match search queries against, in both languages.
    pub fn search_text(&self) -> String {
        let texts = [&self.title, &self.objective]
            .into_iter()
            .chain(&self.real_world_uses);
        let texts = texts.map(|text| format!("{} {} ", text.en, text.zh));
        let steps = self.steps.iter().map(LessonStep::search_text);
        texts.chain(steps).collect()
    }

    pub fn has_exercise(&self) -> bool {
        self.challenge.is_some()
            || self.parameter_exercise.is_some()
            || self.classify_exercise.is_some()
    }
}

/// A question and the run that answers it.
///
/// The texts, options and assertions may be empty only in a lecture's custom step.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonStep {
    /// The scenario to simulate.
    #[serde(rename = "run")]
    pub scenario: Scenario,
    /// The text of the lesson card (the panel beside the cluster), which sets up the question.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub card: LocalizedString,
    pub question: Quiz,
    /// Overrides the lesson's layout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<LayoutName>,
    /// The sentences that lead to the question, and from there to the outcome.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<Caption>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub panel: Option<StepPanel>,
    /// Replaces the lesson's list of hidden layers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hide: Option<Vec<Layer>>,
    /// Further layers, which appear once the question has been answered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hide_until_answer: Vec<Layer>,
    /// Speaker notes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<LocalizedString>,
    /// The id of a related experiment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub experiment: Option<String>,
    /// The id of a related built-in scenario.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub example: Option<String>,
    /// Assertions that check the claims in the texts against the run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assertions: Vec<Assertions>,
}

impl LessonStep {
    pub(crate) fn new(scenario: Scenario, card: LocalizedString, question: Quiz) -> LessonStep {
        LessonStep {
            scenario,
            card,
            question,
            layout: None,
            captions: Vec::new(),
            panel: None,
            hide: None,
            hide_until_answer: Vec::new(),
            notes: None,
            experiment: None,
            example: None,
            assertions: Vec::new(),
        }
    }

    /// Returns the text to match search queries against, in both languages.
    pub fn search_text(&self) -> String {
        let question = &self.question;
        let texts = [
            &self.card,
            &question.prompt,
            &question.outcome,
            &question.explanation,
        ];
        let texts = texts.into_iter().map(|text| [&text.en, &text.zh]);
        let captions = self.captions.iter().map(|text| [&text.en, &text.zh]);
        let texts = texts.chain(captions);
        texts.map(|[en, zh]| format!("{en} {zh} ")).collect()
    }

    /// Returns the index of the related experiment in [`EXPERIMENTS`].
    pub fn experiment(&self) -> Option<usize> {
        let id = self.experiment.as_ref()?;
        EXPERIMENTS
            .iter()
            .position(|experiment| experiment.id == id)
    }

    /// Returns whether the step has a question, in which case the run pauses and its outcome stays
    /// hidden until the learner answers.
    pub fn has_question(&self) -> bool {
        !self.question.is_blank()
    }
}

/// Returns the built-in lesson at `index`.
pub fn built_in(index: usize) -> Option<Content<Lesson>> {
    Some(Content::BuiltIn(index, all().get(index)?))
}

/// Checks that every step and exercise of a loaded lesson can be run, and returns a handle to it.
pub fn open(lesson: Lesson) -> Result<Content<Lesson>, LocalizedMsg> {
    for (index, step) in lesson.steps.iter().enumerate() {
        let path = format!("/steps/{index}/run");
        quorate_run::open(&step.scenario).map_err(|error| prefix_path(error, &path))?;
    }
    for challenge in lesson.challenges() {
        quorate_run::open(&challenge.scenario)
            .map_err(|error| prefix_path(error, "/challenge/run"))?;
    }
    Ok(Content::Loaded(Rc::new(lesson)))
}

/// Wraps a scenario's quiz in a one-step lesson that is not part of the course.
pub fn from_quiz(file: &ScenarioFile) -> Option<Lesson> {
    let question = file.question.clone()?;
    let card = file.description.clone().unwrap_or_default();
    let title = file.title.clone().unwrap_or_default();
    Some(Lesson {
        version: VERSION,
        id: "question".to_owned(),
        number: 0,
        objective: title.clone(),
        title,
        layout: file.layout,
        hide: Vec::new(),
        steps: vec![LessonStep::new(file.scenario(), card, question)],
        challenge: None,
        parameter_exercise: None,
        classify_exercise: None,
        real_world_uses: None,
        next: None,
        planned: None,
    })
}

/// Converts a step to a [`Narration`]: the texts and the question that a link carries
/// along with its scenario, for recipients who do not have the lesson.
pub fn narration_for(lesson: &Lesson, step_index: usize) -> Option<Narration> {
    let step = lesson.steps.get(step_index)?;
    Some(Narration {
        title: Some(lesson.title.clone()),
        description: Some(step.card.clone()).filter(|card| !card.is_empty()),
        captions: without_markup(&step.captions),
        question: Some(step.question.without_assertions()),
    })
}

/// Returns captions for a scenario or the player, which show them as plain text.
pub(crate) fn without_markup(captions: &[Caption]) -> Vec<Caption> {
    let plain = |caption: &Caption| Caption {
        at: caption.at,
        en: plain_text(&caption.en),
        zh: plain_text(&caption.zh),
    };
    captions.iter().map(plain).collect()
}

/// Removes the marks of bold text and of code.
pub(crate) fn plain_text(text: &str) -> String {
    text.replace("**", "").replace('`', "")
}

/// Returns the built-in lessons in course order.
pub fn all() -> &'static [Lesson] {
    &BUILT_IN.available
}

pub fn is_built_in(id: &str) -> bool {
    number_of(id).is_some()
}

/// Returns the number of the built-in lesson with this id.
pub fn number_of(id: &str) -> Option<u8> {
    let lesson = all().iter().find(|lesson| lesson.id == id)?;
    Some(lesson.number)
}

/// Returns the planned lessons, which have a title and an objective but no steps.
pub fn planned() -> &'static [Lesson] {
    &BUILT_IN.planned
}

struct BuiltInLessons {
    available: Vec<Lesson>,
    planned: Vec<Lesson>,
}

static BUILT_IN: LazyLock<BuiltInLessons> = LazyLock::new(|| {
    let lessons = bundle::parse_files("lessons/");
    let (available, planned) = lessons.partition(|lesson: &Lesson| !lesson.steps.is_empty());
    BuiltInLessons { available, planned }
});

/// Parses and validates an untrusted lesson file. Errors include the JSON path of the invalid
/// field.
pub fn parse(text: &str) -> Result<Lesson, LocalizedMsg> {
    let lesson: Lesson = parse::deserialize(text.as_bytes())?;
    lesson.validate()?;
    Ok(lesson)
}
