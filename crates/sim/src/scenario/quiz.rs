//! The quiz and the narration of a scenario. Neither affects the run, and a permalink carries them
//! separately from it.
//!
//! The narration is the text that accompanies a scenario: its title, description, captions and
//! quiz.

use quorate_core::ids::Micros;
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use serde::{Deserialize, Serialize};

use super::Scenario;
use super::assertions::Assertions;
use super::file::{Caption, ScenarioFile, validate_text};
#[cfg(feature = "schema")]
use super::schema;
use super::validate::{MAX_TIME, ensure_field, ensure_time_in_range};

/// The maximum length of a question or an option, in characters.
const MAX_LINE_CHARS: usize = 120;
/// The maximum length of an outcome or an explanation, in characters.
const MAX_EXPLANATION_CHARS: usize = 400;
/// Options are labeled A to D.
pub const MAX_OPTIONS: usize = 4;

/// A multiple-choice question about a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Quiz {
    /// The time at which the run pauses for the question.
    pub ask_at: Micros,
    /// The time by which the run has shown the answer.
    pub until: Micros,
    /// The text of the question.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title"))]
    pub prompt: LocalizedString,
    /// The possible answers. Exactly one must be correct.
    #[cfg_attr(feature = "schema", schemars(length(min = 2, max = MAX_OPTIONS)))]
    pub options: Vec<QuizOption>,
    /// The outcome of the run.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    pub outcome: LocalizedString,
    /// The explanation of the outcome.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    pub explanation: LocalizedString,
}

/// A possible answer.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(transform = schema::deny_null))]
pub struct QuizOption {
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title"))]
    pub text: LocalizedString,
    /// Whether this is the correct answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub correct: bool,
    /// Assertions that would hold for the run if this answer were correct.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asserts: Option<Assertions>,
}

impl Quiz {
    pub(super) fn validate(&self) -> Result<(), LocalizedMsg> {
        ensure_time_in_range("/question/until", self.until, Micros::ZERO, MAX_TIME)?;
        ensure_field("/question/ask_at", self.ask_at < self.until, || {
            msg!("lesson.quiz_too_late")
        })?;
        let text = |name: &str, text: &LocalizedString, max| {
            validate_text(&format!("/question/{name}"), &text.en, &text.zh, max)
        };
        text("prompt", &self.prompt, MAX_LINE_CHARS)?;
        text("outcome", &self.outcome, MAX_EXPLANATION_CHARS)?;
        text("explanation", &self.explanation, MAX_EXPLANATION_CHARS)?;
        validate_options("/question/options", &self.options)?;
        for (index, option) in self.options.iter().enumerate() {
            text(
                &format!("options/{index}/text"),
                &option.text,
                MAX_LINE_CHARS,
            )?;
            let path = format!("/question/options/{index}/asserts");
            let asserts = option.asserts.as_ref();
            asserts.map_or(Ok(()), |assertions| assertions.validate(&path, self.until))?;
        }
        Ok(())
    }
}

/// Checks that there are two to four options and that exactly one is correct.
pub fn validate_options(path: &str, options: &[QuizOption]) -> Result<(), LocalizedMsg> {
    let correct = options.iter().filter(|option| option.correct).count();
    let is_valid = (2..=MAX_OPTIONS).contains(&options.len()) && correct == 1;
    ensure_field(path, is_valid, || msg!("lesson.invalid_options"))
}

/// The texts of a scenario file, as a permalink carries them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Narration {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<LocalizedString>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub description: Option<LocalizedString>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<Caption>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Quiz>,
}

impl Narration {
    /// Extracts the narration. The options' assertions are dropped, since they only serve to verify
    /// the file.
    pub fn from_file(file: &ScenarioFile) -> Narration {
        let mut question = file.question.clone();
        for option in question.iter_mut().flat_map(|quiz| &mut quiz.options) {
            option.asserts = None;
        }
        Narration {
            title: file.title.clone(),
            description: file.description.clone(),
            captions: file.captions.clone(),
            question,
        }
    }

    /// Combines the narration with a scenario and validates the result.
    pub fn into_file(self, scenario: Scenario) -> Result<ScenarioFile, LocalizedMsg> {
        let file = ScenarioFile {
            title: self.title,
            description: self.description,
            captions: self.captions,
            question: self.question,
            ..ScenarioFile::from_scenario(scenario)
        };
        file.validate()?;
        Ok(file)
    }
}
