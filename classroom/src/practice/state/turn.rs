//! One question, and the user's response to it.

use std::rc::Rc;

use serde::{Deserialize, Serialize};

use crate::practice::{AnswerVerdict, Choice, Consequence, PreparedQuestion, Question};

/// A question, with the consequences of those of its wrong choices that have been searched.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "PreparedQuestion", into = "PreparedQuestion")]
pub struct Turn {
    question: Rc<Question>,
    /// Each consequence with the index of its choice.
    consequences: Vec<(usize, Consequence)>,
}

impl Turn {
    pub(super) fn new(question: Rc<Question>) -> Turn {
        Turn {
            question,
            consequences: Vec::new(),
        }
    }

    pub fn question(&self) -> &Question {
        &self.question
    }

    /// Returns the choices that are accepted. A refusal can have several correct reasons.
    pub fn correct_choices(&self) -> impl Iterator<Item = &Choice> {
        let choices = self.question.choices.iter();
        choices.filter(|choice| choice.verdict == AnswerVerdict::Correct)
    }

    /// Returns the index of a choice that is known to lead to harm.
    pub fn harmful_choice(&self) -> Option<usize> {
        let mut consequences = self.consequences.iter();
        let (choice, _) = consequences.find(|(_, consequence)| consequence.harm().is_some())?;
        Some(*choice)
    }

    pub(super) fn consequence(&self, choice: usize) -> Option<&Consequence> {
        let mut consequences = self.consequences.iter();
        let (_, consequence) = consequences.find(|(index, _)| *index == choice)?;
        Some(consequence)
    }

    pub(super) fn add_consequence(&mut self, choice: usize, consequence: Consequence) {
        self.consequences.push((choice, consequence));
    }
}

impl TryFrom<PreparedQuestion> for Turn {
    type Error = &'static str;

    fn try_from(prepared: PreparedQuestion) -> Result<Turn, Self::Error> {
        let question = Question::new(&prepared.decision).ok_or("the run has no such decision")?;
        Ok(Turn {
            question: Rc::new(question),
            consequences: prepared.consequences,
        })
    }
}

impl From<Turn> for PreparedQuestion {
    fn from(turn: Turn) -> PreparedQuestion {
        PreparedQuestion {
            decision: turn.question.decision.clone(),
            consequences: turn.consequences,
        }
    }
}

/// The user's response to a question.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Response {
    /// Answered with the choice at this index.
    Chose(usize),
    /// Asked for the correct answer.
    Revealed,
    /// Having seen the correct answer, asked what the wrong choice at this index leads to.
    Demonstrated(usize),
}

impl Response {
    /// Returns the index of the choice that takes effect, or `None` if the node follows its protocol.
    pub fn choice(self) -> Option<usize> {
        match self {
            Response::Chose(index) | Response::Demonstrated(index) => Some(index),
            Response::Revealed => None,
        }
    }
}

/// A response, and how much of its effect has been shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Feedback {
    pub response: Response,
    pub status: FeedbackStatus,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum FeedbackStatus {
    /// A worker is searching for the consequence of a wrong choice.
    Searching,
    /// The search failed, so the run has stayed at the decision.
    SearchFailed,
    Playing,
    Finished,
}
