//! The student's answers to the exercises at the end of a lesson.

use serde::{Deserialize, Serialize};

use crate::lesson::Lesson;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExerciseIntent {
    Open,
    /// Chooses the value of the parameter exercise's setting with this index.
    SetValue {
        setting: usize,
        value: u32,
    },
    /// Runs the trials with the chosen values.
    Check,
    /// Puts the next item in the category with this number, counted from 1.
    Classify(usize),
    ClassifyAgain,
}

#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ExerciseAnswers {
    /// The card shows the exercises in place of the lesson's end.
    pub is_open: bool,
    /// The value chosen for each setting. It is empty until the exercise is opened.
    pub values: Vec<Option<u32>>,
    /// The trials have been run with these values.
    pub is_checked: bool,
    /// The category chosen for each item so far, counted from 1.
    pub categories: Vec<usize>,
    /// The student has come from the Practice page, and not from the lesson.
    #[serde(default)]
    pub is_from_practice: bool,
}

impl ExerciseAnswers {
    /// Returns a value for each setting, once all are chosen.
    pub fn complete_values(&self) -> Option<Vec<u32>> {
        self.values.iter().copied().collect()
    }

    /// Returns `true` if the student has submitted the best values, or put every item in its category.
    pub fn solves(&self, lesson: &Lesson) -> bool {
        match (&lesson.parameter_exercise, &lesson.classify_exercise) {
            (Some(exercise), _) => {
                self.is_checked && self.complete_values().as_ref() == Some(&exercise.best)
            }
            (_, Some(exercise)) => exercise
                .items
                .iter()
                .map(|item| &item.kind)
                .eq(&self.categories),
            (None, None) => false,
        }
    }

    /// Applies an intent. A click on something that `lesson` no longer offers has no effect.
    pub(super) fn update(&mut self, lesson: &Lesson, intent: ExerciseIntent) {
        let settings = lesson
            .parameter_exercise
            .as_ref()
            .map_or(&[][..], |exercise| &exercise.settings);
        match intent {
            ExerciseIntent::Open => {
                self.is_open =
                    lesson.parameter_exercise.is_some() || lesson.classify_exercise.is_some();
                self.values.resize(settings.len(), None);
            }
            _ if !self.is_open => {}
            ExerciseIntent::SetValue { setting, value } => {
                if settings
                    .get(setting)
                    .is_some_and(|range| (range.min..=range.max).contains(&value))
                {
                    self.values[setting] = Some(value);
                    self.is_checked = false;
                }
            }
            ExerciseIntent::Check => self.is_checked = self.complete_values().is_some(),
            ExerciseIntent::Classify(category) => {
                if let Some(exercise) = &lesson.classify_exercise
                    && self.categories.len() < exercise.items.len()
                    && (1..=exercise.kinds.len()).contains(&category)
                {
                    self.categories.push(category);
                }
            }
            ExerciseIntent::ClassifyAgain => self.categories.clear(),
        }
    }
}
