//! The classroom's state that survives a reload. A reload may install a new version of the app, so the
//! names of these fields must not change.

use std::rc::Rc;

use quorate_session::Storage;
use quorate_session::extension::SavedFields;
use quorate_session::startup::Query;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::buffered_storage::PendingWrite;
use super::{Classroom, Controller, query};
use crate::activity::{Activity, RunState};
use crate::homework::state::progress;
use crate::homework::state::task::SavedTaskAttempt;
use crate::landing::state::{OpenPage, Page};
use crate::lesson::state::challenge::ChallengeAttempt;
use crate::lesson::state::position::{CoursePosition, SavedPosition};
use crate::{articles, lecture};

#[derive(Serialize, Deserialize)]
struct SavedClassroom {
    position: SavedPosition,
    /// The lecture being presented, as JSON.
    lecture: Option<String>,
    activity: Option<SavedActivity>,
    /// The program in the editor, if it differed from the running program.
    draft: Option<String>,
    /// The name of the page from which the run was opened, and the id of the row there.
    opened_from: Option<(String, Option<String>)>,
    /// The work that browser storage has rejected.
    #[serde(default)]
    pending_writes: Vec<PendingWrite>,
}

pub(super) fn save(classroom: &Classroom) -> SavedFields {
    let state = &classroom.run;
    let lecture = state.position.lecture();
    let saved = SavedClassroom {
        position: state.position.save(),
        lecture: lecture.and_then(|lecture| serde_json::to_string(lecture).ok()),
        activity: SavedActivity::capture(&state.activity),
        draft: state.editor.draft().map(|draft| draft.text.to_string()),
        opened_from: state
            .opened_from
            .map(|from| (from.page.name(), from.target.map(str::to_owned))),
        pending_writes: classroom.storage.pending_writes(),
    };
    match serde_json::to_value(saved) {
        Ok(Value::Object(fields)) => fields,
        _ => SavedFields::new(),
    }
}

impl Controller<'_> {
    /// Restores the state of the run that was reopened from its link. `question` is that link's.
    pub(super) fn restore(
        &mut self,
        fields: &SavedFields,
        question: Option<CoursePosition>,
        query: &Query,
    ) {
        // There are no fields if the page was reloaded before the classroom had been downloaded.
        let Ok(saved) = serde_json::from_value::<SavedClassroom>(Value::Object(fields.clone()))
        else {
            return;
        };
        self.classroom.storage.flush(saved.pending_writes.clone());
        self.on_storage_change();
        self.classroom.run.position = saved.position(question, &*self.classroom.storage);
        self.player.active_run.initial_scenario = self.scene().base_scenario();
        let state = &mut self.classroom.run;
        state.opened_from = saved.opened_from();
        // A figure is part of the link.
        if state.activity.figure().is_none() {
            let activity = saved
                .activity
                .as_ref()
                .and_then(|saved| saved.restore(state));
            state.activity = activity.unwrap_or_default();
        }
        if let Some(draft) = saved.draft.as_deref() {
            state.editor.edit(draft.into());
        }
        self.follow_view();
        // The link holds only one question of a lesson file. The query may name the whole file.
        if saved.step_in_file().is_some() && query::names_lesson_file(query) {
            self.open_query(query, saved.step_in_file());
        }
    }
}

impl SavedClassroom {
    fn opened_from(&self) -> Option<OpenPage> {
        let (page, target) = self.opened_from.as_ref()?;
        let mut rows = articles::rows().map(|(_, row)| row.id.as_str());
        Some(OpenPage {
            page: Page::from_name(page)?,
            target: rows.find(|id| Some(*id) == target.as_deref()),
        })
    }

    /// Returns the current step if the lesson came from a file.
    fn step_in_file(&self) -> Option<usize> {
        self.position.loaded_step_index()
    }

    /// Restores the position in the course. A lesson loaded from a file is not saved, so
    /// `question`, the question contained in the link, is used in its place.
    fn position(&self, question: Option<CoursePosition>, storage: &dyn Storage) -> CoursePosition {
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
}

/// The serialized form of an [`Activity`] that the link does not imply.
#[derive(Serialize, Deserialize)]
enum SavedActivity {
    Lesson,
    /// The index into the lesson's challenges.
    Challenge(usize),
    /// Stored as JSON, so that the rest is restored even if this part has changed in a new version
    /// of the app.
    Practice(String),
    Task(SavedTaskAttempt),
}

impl SavedActivity {
    fn capture(activity: &Activity) -> Option<SavedActivity> {
        Some(match activity {
            Activity::Sandbox | Activity::Figure(_) => return None,
            Activity::Lesson => SavedActivity::Lesson,
            Activity::Challenge(attempt) => SavedActivity::Challenge(attempt.index()),
            Activity::Practice(practice) => {
                SavedActivity::Practice(serde_json::to_string(practice).ok()?)
            }
            Activity::Task(attempt) => SavedActivity::Task(attempt.save()),
        })
    }

    /// Rebuilds the activity of a run that has been opened from the saved link and position.
    fn restore(&self, state: &RunState) -> Option<Activity> {
        match self {
            SavedActivity::Lesson => Some(Activity::Lesson),
            SavedActivity::Challenge(index) => {
                ChallengeAttempt::new(&state.position.lesson, *index).map(Activity::Challenge)
            }
            SavedActivity::Practice(json) => {
                serde_json::from_str(json).ok().map(Activity::Practice)
            }
            SavedActivity::Task(saved) => {
                let linked_task = state.activity.task().map(|attempt| attempt.task.clone());
                saved.restore(linked_task).map(Activity::Task)
            }
        }
    }
}
