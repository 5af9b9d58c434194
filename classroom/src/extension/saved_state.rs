//! The classroom's state that survives a reload. A reload may install a new version of the app, so the
//! names of these fields must not change.

use std::rc::Rc;

use quorate_core::msg;
use quorate_run::Deadline;
use quorate_session::View;
use quorate_session::extension::SavedFields;
use quorate_session::files::CHECK_TIME_MS;
use quorate_sim::scenario::parse;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::buffered_storage::PendingWrite;
use super::files::check_lesson;
use super::{Classroom, Controller};
use crate::activity::{Activity, RunState};
use crate::homework::state::task::SavedTaskAttempt;
use crate::landing::state::{OpenPage, Page};
use crate::lecture::Lecture;
use crate::lesson::state::challenge::ChallengeAttempt;
use crate::lesson::state::position::{CoursePosition, SavedPosition};
use crate::overlap::state::IntersectionOverlay;
use crate::{articles, lesson};

#[derive(Serialize, Deserialize)]
struct SavedClassroom {
    position: SavedPosition,
    /// The current lesson as JSON, unless it is built in.
    lesson: Option<String>,
    /// The query parameters that open the current lesson.
    lesson_query: Option<String>,
    /// The lecture being presented, as JSON.
    lecture: Option<String>,
    /// The slide on screen is the quorum intersection diagram.
    #[serde(default)]
    shows_intersection: bool,
    #[serde(default)]
    shows_closing_slide: bool,
    activity: Option<SavedActivity>,
    /// The program in the editor, if it differed from the running program.
    draft: Option<String>,
    /// The name of the page from which the run was opened, and the id of the row there.
    opened_from: Option<(String, Option<String>)>,
    /// The work that browser storage has rejected.
    #[serde(default)]
    pending_writes: Vec<PendingWrite>,
    #[serde(default)]
    pending_lecture_writes: Vec<PendingWrite>,
    /// The logs that a figure has left unknown, which its link lacks.
    #[serde(default)]
    known_logs: Vec<String>,
}

pub(super) fn save(classroom: &Classroom) -> SavedFields {
    let state = &classroom.run;
    let (lesson, lecture) = (&state.position.lesson, state.position.lecture());
    let loaded_lesson = lesson.built_in_index().is_none().then_some(&**lesson);
    let slide = state.position.lecture_slide();
    let saved = SavedClassroom {
        position: state.position.save(),
        lesson: loaded_lesson.and_then(|lesson| serde_json::to_string(lesson).ok()),
        lesson_query: classroom.content_names.lesson(lesson),
        lecture: lecture.and_then(|lecture| serde_json::to_string(lecture).ok()),
        shows_intersection: state.intersection.is_some()
            && slide.is_some_and(|slide| slide.shows_intersection),
        shows_closing_slide: classroom.slides.shows_closing_slide,
        activity: SavedActivity::capture(&state.activity),
        draft: state.editor.draft().map(|draft| draft.text.to_string()),
        opened_from: state
            .opened_from
            .map(|from| (from.page.name(), from.target.map(str::to_owned))),
        pending_writes: classroom.storage.pending_writes(),
        pending_lecture_writes: classroom.lectures.storage.pending_writes(),
        known_logs: classroom
            .figure()
            .map_or_else(Vec::new, |figure| figure.known_logs.clone()),
    };
    match serde_json::to_value(saved) {
        Ok(Value::Object(fields)) => fields,
        _ => SavedFields::new(),
    }
}

impl Controller<'_> {
    /// Restores the state of the run that was reopened from its link, or says that it cannot.
    pub(super) fn restore(&mut self, fields: &SavedFields) {
        // There are no fields if the page was reloaded before the classroom had been downloaded.
        if fields.is_empty() {
            return;
        }
        let saved = serde_json::from_value(Value::Object(fields.clone()));
        if !saved.is_ok_and(|saved| self.restore_from(&saved)) {
            if self.player.view() == View::Guided {
                self.enter_view(View::Explore);
            }
            self.player
                .toasts
                .add_persistent(msg!("toast.not_restored"));
        }
    }

    /// Returns `false` if the position or the activity is lost.
    fn restore_from(&mut self, saved: &SavedClassroom) -> bool {
        self.classroom.storage.flush(saved.pending_writes.clone());
        let lecture_storage = &self.classroom.lectures.storage;
        lecture_storage.flush(saved.pending_lecture_writes.clone());
        self.on_storage_change();
        let state = &mut self.classroom.run;
        state.opened_from = saved.opened_from();
        if let Some(draft) = saved.draft.as_deref() {
            state.editor.edit(draft.into());
        }
        // Without its position, a challenge would be looked up in another lesson.
        let Some(position) = saved.position(Deadline::after(CHECK_TIME_MS, self.player.clock))
        else {
            return false;
        };
        if let Some(query) = saved.lesson_query.clone() {
            let names = &mut self.classroom.content_names;
            names.record_lesson(position.lesson.clone(), query);
        }
        state.position = position;
        state.intersection = saved.shows_intersection.then(IntersectionOverlay::majority);
        self.classroom.slides.shows_closing_slide = saved.shows_closing_slide;
        let activity = saved.activity.as_ref().map(|saved| saved.restore(state));
        let is_lost = matches!(activity, Some(None));
        // A figure is part of the link.
        match state.activity.figure_mut() {
            Some(figure) => figure.known_logs.clone_from(&saved.known_logs),
            None => state.activity = activity.flatten().unwrap_or_default(),
        }
        self.player.active_run.initial_scenario = self.scene().base_scenario();
        self.follow_view();
        !is_lost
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

    /// Returns `None` if the lesson or the lecture is missing or cannot be read.
    fn position(&self, deadline: Deadline) -> Option<CoursePosition> {
        let lecture = self.lecture.as_deref();
        let lecture = lecture.and_then(|json| Lecture::from_stored(json).ok().map(Rc::new));
        let Some(json) = &self.lesson else {
            return self.position.restore(None, lecture);
        };
        // The question of a scenario is held as a lesson, but need not be valid as a lesson file.
        let lesson = parse::deserialize(json.as_bytes()).and_then(lesson::open);
        let start = check_lesson(lesson.ok()?, deadline);
        Some(CoursePosition {
            failed_assertions: start.failed_assertions,
            ..self.position.restore(Some(start.lesson), lecture)?
        })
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
            SavedActivity::Practice(json) => parse::deserialize(json.as_bytes())
                .ok()
                .map(Activity::Practice),
            SavedActivity::Task(saved) => {
                let linked_task = state.activity.task().map(|attempt| attempt.task.clone());
                saved.restore(linked_task).map(Activity::Task)
            }
        }
    }
}
