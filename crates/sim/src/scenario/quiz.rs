//! The quiz and the narration of a scenario. Neither affects the run, and a permalink carries them
//! separately from it.

use quorate_core::ids::Micros;
use quorate_core::localized::{Say, Words};
use quorate_core::say;
use serde::{Deserialize, Serialize};

use super::Scenario;
use super::assertions::Facts;
use super::file::{Caption, ScenarioFile, check_words};
#[cfg(feature = "schema")]
use super::schema;
use super::validate::{TIME_MAX, field, span};

/// The maximum length of a question or an option, in characters.
const LINE_MAX: usize = 120;
/// The maximum length of an outcome or an explanation, in characters.
const WORDS_MAX: usize = 400;
/// Options are labeled A to D.
pub const OPTIONS_MAX: usize = 4;

/// A multiple-choice question about a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// When the run pauses for the question.
    pub ask_at: Micros,
    /// When the answer can be seen.
    pub until: Micros,
    /// The text of the question.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title"))]
    pub ask: Words,
    /// The possible answers. Exactly one must be correct.
    #[cfg_attr(feature = "schema", schemars(length(min = 2, max = OPTIONS_MAX)))]
    pub options: Vec<Choice>,
    /// The outcome of the run.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    pub happened: Words,
    /// The explanation of the outcome.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    pub why: Words,
}

/// A possible answer.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub struct Choice {
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title"))]
    pub text: Words,
    /// Whether this is the correct answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub right: bool,
    /// What would be true of the run if this answer were correct.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub holds: Option<Facts>,
}

impl Question {
    pub(super) fn check(&self) -> Result<(), Say> {
        span("/question/until", self.until, Micros::ZERO, TIME_MAX)?;
        field("/question/ask_at", self.ask_at < self.until, || {
            say!("lesson.asks_late")
        })?;
        let words = |name: &str, words: &Words, most| {
            check_words(&format!("/question/{name}"), &words.en, &words.zh, most)
        };
        words("ask", &self.ask, LINE_MAX)?;
        words("happened", &self.happened, WORDS_MAX)?;
        words("why", &self.why, WORDS_MAX)?;
        check_options("/question/options", &self.options)?;
        for (number, option) in self.options.iter().enumerate() {
            words(&format!("options/{number}/text"), &option.text, LINE_MAX)?;
            let place = format!("/question/options/{number}/holds");
            let holds = option.holds.as_ref();
            holds.map_or(Ok(()), |facts| facts.check(&place, self.until))?;
        }
        Ok(())
    }
}

/// Checks that there are two to four options and that exactly one is correct.
pub fn check_options(place: &str, options: &[Choice]) -> Result<(), Say> {
    let right = options.iter().filter(|option| option.right).count();
    let sound = (2..=OPTIONS_MAX).contains(&options.len()) && right == 1;
    field(place, sound, || say!("lesson.options"))
}

/// The texts of a scenario file, as a permalink carries them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Story {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Words>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub about: Option<Words>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<Caption>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Question>,
}

impl Story {
    /// Extracts the narration. The options' assertions are dropped, since they only serve to verify
    /// the file.
    pub fn of(file: &ScenarioFile) -> Story {
        let mut question = file.question.clone();
        for option in question.iter_mut().flat_map(|it| &mut it.options) {
            option.holds = None;
        }
        Story {
            title: file.title.clone(),
            about: file.about.clone(),
            captions: file.captions.clone(),
            question,
        }
    }

    /// Combines the narration with a scenario and validates the result.
    pub fn into_file(self, scenario: Scenario) -> Result<ScenarioFile, Say> {
        let file = ScenarioFile {
            title: self.title,
            about: self.about,
            captions: self.captions,
            question: self.question,
            ..ScenarioFile::of(scenario)
        };
        file.check()?;
        Ok(file)
    }
}
