//! A round of generated questions: its results so far, and the preparation of its next question.

use quorate_protocol_api::rules::{DecisionPoint, Rule};
use quorate_run::registry;
use serde::{Deserialize, Serialize};

use super::{PracticeIntent, Response, Turn};
use crate::practice::{
    AnswerVerdict, PracticeTopic, PreparedQuestion, QuestionRequest, ROUND_LENGTH,
};

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Round {
    pub topic: PracticeTopic,
    pub seed: u32,
    /// The last lesson whose rules the round asks about, as [`PracticeTopic::lessons_up_to`] takes it.
    after_lesson: Option<String>,
    /// The number of questions asked so far, including the current one.
    asked: u8,
    results: Vec<DecisionResult>,
    /// The rules that were answered wrongly in earlier rounds, most recent first.
    #[serde(deserialize_with = "registry::deserialize_rules")]
    missed: Vec<Rule>,
    /// `None` once the last question has been asked.
    next: Option<NextQuestion>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
enum NextQuestion {
    Preparing(QuestionRequest),
    Ready(Turn),
    Failed,
}

/// The first response to one question.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DecisionResult {
    #[serde(deserialize_with = "registry::deserialize_decision_point")]
    pub point: DecisionPoint,
    /// The rules that the answer got right or wrong.
    #[serde(deserialize_with = "registry::deserialize_rules")]
    pub rules: Vec<Rule>,
    /// `None` if the answer was revealed instead.
    pub is_correct: Option<bool>,
}

impl Round {
    /// Starts the round that `first` is the first question of.
    pub(crate) fn new(first: QuestionRequest, after_lesson: Option<String>) -> Round {
        let mut round = Round {
            topic: first.topic,
            seed: first.seed,
            after_lesson,
            asked: 0,
            results: Vec::new(),
            missed: first.missed,
            next: None,
        };
        round.request_next();
        round
    }

    /// Returns the query parameters that start this round.
    pub(crate) fn query(&self) -> String {
        let after = self
            .after_lesson
            .as_ref()
            .map(|lesson| format!("&after={lesson}"));
        let topic = self.topic.id();
        let after = after.unwrap_or_default();
        format!("practice={topic}{after}&round={}", self.seed)
    }

    /// Returns the intent that starts another round on the same rules.
    pub fn restart_intent(&self) -> PracticeIntent {
        let taught = self
            .lesson_count()
            .map(|count| self.topic.lesson_ids().take(count.into()));
        match taught.and_then(Iterator::last) {
            Some(id) => PracticeIntent::ReviewLesson(id),
            None => PracticeIntent::StartRound(self.topic),
        }
    }

    fn lesson_count(&self) -> Option<u8> {
        self.topic.lessons_up_to(self.after_lesson.as_ref()?)
    }

    /// Returns the number of questions asked so far, including the current one.
    pub fn asked(&self) -> u8 {
        self.asked
    }

    pub fn results(&self) -> &[DecisionResult] {
        &self.results
    }

    pub fn is_complete(&self) -> bool {
        self.results.len() == usize::from(ROUND_LENGTH)
    }

    /// Returns `true` if a rule that was missed in this round is one that later rounds ask about.
    pub fn will_repeat_missed_rule(&self) -> bool {
        let repeatable = self.topic.rules();
        let mistakes = self
            .results
            .iter()
            .filter(|result| result.is_correct == Some(false));
        mistakes
            .flat_map(|result| &result.rules)
            .any(|rule| repeatable.contains(rule))
    }

    /// Returns `true` if the next question could not be prepared.
    pub fn has_failed(&self) -> bool {
        self.next == Some(NextQuestion::Failed)
    }

    /// Scores a response to the current question. Returns `None` unless it is the first response.
    pub(crate) fn score(&mut self, turn: &Turn, response: Response) -> Option<&DecisionResult> {
        if self.results.len() == usize::from(self.asked) {
            return None;
        }
        let question = turn.question();
        let choice = response.choice().map(|index| &question.choices[index]);
        let is_correct = choice.map(|choice| choice.verdict == AnswerVerdict::Correct);
        let rules = choice.map_or_default(|choice| choice.rules.clone());
        self.results.push(DecisionResult {
            point: question.record.point,
            rules,
            is_correct,
        });
        self.results.last()
    }

    /// Returns the request for the question that a worker should be preparing.
    pub(super) fn pending_request(&self) -> Option<&QuestionRequest> {
        match &self.next {
            Some(NextQuestion::Preparing(request)) => Some(request),
            _ => None,
        }
    }

    /// Stores the answer to [`Round::pending_request`], which is `None` if the worker failed.
    pub(super) fn set_next(&mut self, prepared: Option<PreparedQuestion>) {
        let turn = prepared.and_then(|prepared| Turn::try_from(prepared).ok());
        self.next = Some(turn.map_or(NextQuestion::Failed, NextQuestion::Ready));
    }

    pub(super) fn retry_if_failed(&mut self) {
        if self.has_failed() {
            self.request_next();
        }
    }

    /// Returns the next question if it is ready, and requests the one after it.
    pub(super) fn take_next_turn(&mut self) -> Option<Turn> {
        let Some(NextQuestion::Ready(turn)) = self.next.clone() else {
            return None;
        };
        self.asked += 1;
        self.request_next();
        Some(turn)
    }

    fn request_next(&mut self) {
        self.next = (self.asked < ROUND_LENGTH).then(|| {
            NextQuestion::Preparing(QuestionRequest {
                lesson_count: self.lesson_count(),
                missed: self.missed.clone(),
                ..QuestionRequest::new(self.topic, self.seed, self.asked)
            })
        });
    }
}
