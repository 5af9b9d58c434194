//! State that survives a reload. The run itself is stored as a link.

use std::rc::Rc;

use quorate_course::lecture;
use quorate_sim::scenario::file::LayoutName;
use serde::{Deserialize, Serialize};

use crate::active_run::mode::RunMode;
use crate::course::lesson::LessonState;
use crate::course::position::{CoursePosition, SavedPosition};
use crate::course::progress;
use crate::course::task::{SavedTaskAttempt, TaskAttempt};
use crate::navigation::HistoryEntry;
use crate::navigation::history::History;
use crate::playback::Playback;
use crate::playback::speed::{Speed, SpeedControl};
use crate::{ActiveRun, Selection, Storage, View};

/// The session state to restore after a reload, stored as JSON.
#[derive(Serialize, Deserialize)]
pub struct SavedState {
    /// A link that encodes the run and the position in it.
    pub link: String,
    view: View,
    speed: Speed,
    #[serde(rename = "automatic")]
    auto_speed: bool,
    layout: LayoutName,
    selection: Selection,
    #[serde(rename = "learning")]
    position: SavedPosition,
    /// The lecture being presented, as JSON.
    #[serde(default)]
    lecture: Option<String>,
    #[serde(default)]
    #[serde(rename = "exercise")]
    task_attempt: Option<SavedTaskAttempt>,
    /// The state of "Be a node", as JSON, so that the rest is restored even if this part has changed
    /// in a new version of the app.
    #[serde(default)]
    practice: Option<String>,
    /// The program in the editor, if it differed from the running program.
    #[serde(default)]
    draft: Option<String>,
    /// When the presentation started, in milliseconds since the Unix epoch.
    #[serde(default)]
    #[serde(rename = "began_ms")]
    pub presentation_start_ms: f64,
    #[serde(default)]
    pub(crate) history: Option<History>,
}

impl SavedState {
    pub(crate) fn capture(
        link: String,
        lesson: LessonState,
        speed_control: SpeedControl,
        presentation_start_ms: f64,
        history: Option<History>,
    ) -> SavedState {
        let active = lesson.active();
        let lecture = active.position.lecture();
        let practice = active.mode.practice();
        SavedState {
            link,
            view: lesson.view(),
            speed: speed_control.speed,
            auto_speed: speed_control.automatic,
            layout: active.layout,
            selection: active.selection,
            position: active.position.save(),
            lecture: lecture.and_then(|lecture| serde_json::to_string(lecture).ok()),
            task_attempt: active.mode.task_attempt().map(TaskAttempt::save),
            practice: practice.and_then(|practice| serde_json::to_string(practice).ok()),
            draft: active.editor.draft().map(|draft| draft.text.to_string()),
            presentation_start_ms,
            history,
        }
    }

    /// Returns `true` if the state was saved while the browser was at `entry`.
    pub fn belongs_to(&self, entry: &HistoryEntry) -> bool {
        self.history
            .as_ref()
            .is_some_and(|history| history.is_at(entry))
    }

    pub(crate) fn view(&self) -> View {
        self.view
    }

    pub(crate) fn draft(&self) -> Option<&str> {
        self.draft.as_deref()
    }

    /// Returns the current step if the lesson came from a file.
    pub(crate) fn step_in_file(&self) -> Option<usize> {
        self.position.loaded_step_index()
    }

    /// Restores the position in the course. A lesson loaded from a file is not saved, so
    /// `question`, the question contained in the link, is used in its place.
    pub(crate) fn position(
        &self,
        question: Option<CoursePosition>,
        storage: &dyn Storage,
    ) -> CoursePosition {
        let lecture = self.lecture.as_ref();
        let lecture = lecture.and_then(|text| lecture::parse(text.as_bytes()).ok());
        let lecture = Rc::new(lecture.unwrap_or_else(|| lecture::built_in().clone()));
        let position = match question {
            Some(question) if self.step_in_file().is_some() => {
                let saved = self.position.with_step_index(question.step_index);
                saved.restore(Some(question.lesson), Some(lecture))
            }
            _ => self.position.restore(None, Some(lecture)),
        };
        position.unwrap_or_else(|| progress::resume(storage))
    }

    /// Restores the speed, layout, task, practice and selection.
    pub(crate) fn restore(&self, active: &mut ActiveRun, playback: &mut Playback) {
        playback.set_speed(self.speed);
        playback.set_automatic(self.auto_speed);
        active.layout = self.layout;
        let linked_task = active
            .mode
            .task_attempt()
            .map(|task_attempt| task_attempt.task.clone());
        let task_attempt = self
            .task_attempt
            .and_then(|saved| saved.restore(linked_task));
        active.mode = task_attempt.map_or(RunMode::Normal, RunMode::Task);
        let practice = self.practice.as_deref();
        if let Some(practice) = practice.and_then(|json| serde_json::from_str(json).ok()) {
            active.mode = RunMode::Practice(practice);
        }
        if active.contains(self.selection) {
            active.selection = self.selection;
        }
    }
}
