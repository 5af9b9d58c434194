//! State that survives a reload. The run itself is stored as a link.

use std::rc::Rc;

use quorate_course::lecture;
use quorate_sim::scenario::file::Layout;
use serde::{Deserialize, Serialize};

use crate::active_run::mode::RunMode;
use crate::course::coding::{Exercise, SavedExercise};
use crate::course::lesson::LessonState;
use crate::course::position::{Learning, SavedLearning};
use crate::course::progress;
use crate::playback::Playback;
use crate::playback::speed::{Pace, Speed};
use crate::{ActiveRun, Selection, Storage, View};

/// The session state to restore after a reload, stored as JSON.
#[derive(Serialize, Deserialize)]
pub struct Left {
    pub link: String,
    view: View,
    speed: Speed,
    automatic: bool,
    layout: Layout,
    selection: Selection,
    learning: SavedLearning,
    /// The lecture being presented, as JSON.
    #[serde(default)]
    lecture: Option<String>,
    #[serde(default)]
    exercise: Option<SavedExercise>,
    /// Editor contents that were not running yet.
    #[serde(default)]
    draft: Option<String>,
    /// When the presentation started, in milliseconds since the Unix epoch.
    #[serde(default)]
    pub began_ms: f64,
}

impl Left {
    pub(crate) fn capture(link: String, lesson: LessonState, pace: Pace, began_ms: f64) -> Left {
        let stage = lesson.stage();
        let lecture = stage.learning.lecture();
        Left {
            link,
            view: lesson.view(),
            speed: pace.speed,
            automatic: pace.automatic,
            layout: stage.layout,
            selection: stage.selection,
            learning: stage.learning.save(),
            lecture: lecture.and_then(|lecture| serde_json::to_string(lecture).ok()),
            exercise: stage.mode.exercise().map(Exercise::save),
            draft: stage.editor.draft().map(|draft| draft.text.to_string()),
            began_ms,
        }
    }

    pub(crate) fn view(&self) -> View {
        self.view
    }

    pub(crate) fn draft(&self) -> Option<&str> {
        self.draft.as_deref()
    }

    /// Returns the current step if the lesson came from a file.
    pub(crate) fn step_in_file(&self) -> Option<usize> {
        self.learning.loaded_beat_index()
    }

    /// Restores the position in the course. `question` is the question in the link, which is all that
    /// remains of a lesson from a file.
    pub(crate) fn learning(&self, question: Option<Learning>, storage: &dyn Storage) -> Learning {
        let lecture = self.lecture.as_ref();
        let lecture = lecture.and_then(|text| lecture::parse(text.as_bytes()).ok());
        let lecture = Rc::new(lecture.unwrap_or_else(|| lecture::ready_made().clone()));
        let learning = match question {
            Some(question) if self.step_in_file().is_some() => {
                let saved = self.learning.with_beat_index(question.beat_index);
                saved.restore(Some(question.lesson), Some(lecture))
            }
            _ => self.learning.restore(None, Some(lecture)),
        };
        learning.unwrap_or_else(|| progress::resume(storage))
    }

    /// Restores the speed, layout, exercise and selection.
    pub(crate) fn restore(&self, stage: &mut ActiveRun, playback: &mut Playback) {
        playback.set_speed(self.speed);
        playback.set_automatic(self.automatic);
        stage.layout = self.layout;
        let linked_task = stage.mode.exercise().map(|exercise| exercise.task.clone());
        let exercise = self.exercise.and_then(|saved| saved.restore(linked_task));
        stage.mode = exercise.map_or(RunMode::Normal, RunMode::Exercise);
        if stage.has(self.selection) {
            stage.selection = self.selection;
        }
    }
}
