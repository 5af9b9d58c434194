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
use super::file::{Caption, ScenarioFile, validate_optional_text, validate_text};
#[cfg(feature = "schema")]
use super::schema;
use super::validate::{MAX_TIME, ensure_field, ensure_time_in_range};

/// The maximum length of a question or an option, in characters.
const MAX_LINE_CHARS: usize = 120;
/// The maximum length of an outcome or an explanation, in characters.
const MAX_EXPLANATION_CHARS: usize = 400;
/// Options are labeled A to D.
pub const MAX_OPTIONS: usize = 4;

// The schema is that of scenario files, whose quiz needs a prompt and options.
/// A multiple-choice question about a run.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Quiz {
    /// The time at which the run pauses for the question.
    pub ask_at: Micros,
    /// The time by which the run has shown the answer.
    pub until: Micros,
    /// The text of the question.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title", !default, !skip_serializing_if))]
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub prompt: LocalizedString,
    /// The possible answers. Exactly one must be correct.
    #[cfg_attr(feature = "schema", schemars(length(min = 2, max = MAX_OPTIONS), !default, !skip_serializing_if))]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<QuizOption>,
    /// The outcome of the run.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub outcome: LocalizedString,
    /// The explanation of the outcome.
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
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
    /// Returns `true` if there is nothing to ask, as on a slide that only plays its run.
    pub fn is_blank(&self) -> bool {
        self.prompt.is_empty() && self.options.is_empty()
    }

    /// Returns a copy for a link, without the assertions that only serve to verify a file.
    pub fn without_assertions(&self) -> Quiz {
        let mut quiz = self.clone();
        for option in &mut quiz.options {
            option.asserts = None;
        }
        quiz
    }

    /// Validates a complete quiz, which has a prompt and exactly one correct option.
    pub fn validate(&self) -> Result<(), LocalizedMsg> {
        ensure_field("/question/ask_at", self.ask_at < self.until, || {
            msg!("lesson.quiz_too_late")
        })?;
        let is_valid = (2..=MAX_OPTIONS).contains(&self.options.len()) && self.correct_count() == 1;
        ensure_field("/question/options", is_valid, || {
            msg!("lesson.invalid_options")
        })?;
        self.validate_fields(|path, text, max| validate_text(path, &text.en, &text.zh, max))
    }

    /// Validates the quiz of a lecture's slide, in which texts and options are optional.
    pub fn validate_partial(&self) -> Result<(), LocalizedMsg> {
        ensure_field("/question/ask_at", self.ask_at <= self.until, || {
            msg!("lesson.quiz_too_late")
        })?;
        let is_valid = self.options.len() <= MAX_OPTIONS && self.correct_count() <= 1;
        ensure_field("/question/options", is_valid, || {
            msg!("lesson.custom_options")
        })?;
        self.validate_fields(validate_optional_text)
    }

    fn correct_count(&self) -> usize {
        self.options.iter().filter(|option| option.correct).count()
    }

    fn validate_fields(
        &self,
        check_text: impl Fn(&str, &LocalizedString, usize) -> Result<(), LocalizedMsg>,
    ) -> Result<(), LocalizedMsg> {
        ensure_time_in_range("/question/until", self.until, Micros::ZERO, MAX_TIME)?;
        check_text("/question/prompt", &self.prompt, MAX_LINE_CHARS)?;
        for (path, text) in [
            ("/question/outcome", &self.outcome),
            ("/question/explanation", &self.explanation),
        ] {
            if !text.is_empty() {
                check_text(path, text, MAX_EXPLANATION_CHARS)?;
            }
        }
        for (index, option) in self.options.iter().enumerate() {
            let path = format!("/question/options/{index}");
            check_text(&format!("{path}/text"), &option.text, MAX_LINE_CHARS)?;
            if let Some(assertions) = &option.asserts {
                assertions.validate(&format!("{path}/asserts"), self.until)?;
            }
        }
        Ok(())
    }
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
    pub fn from_file(file: &ScenarioFile) -> Narration {
        Narration {
            title: file.title.clone(),
            description: file.description.clone(),
            captions: file.captions.clone(),
            question: file.question.as_ref().map(Quiz::without_assertions),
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
