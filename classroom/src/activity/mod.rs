//! What the user is doing with the run on screen.
//!
//! A run has exactly one [`Activity`], which decides two things: which intents apply (`intents`), and
//! the constraints within which the player shows the run (`constraints`).

mod constraints;
mod intents;
mod state;

use quorate_session::{ActiveRun, View};
use serde::{Deserialize, Serialize};

use crate::editor::state::ProgramEditor;
use crate::extension::Controller;
use crate::figure::state::Figure;
use crate::homework::state::task::TaskAttempt;
use crate::landing::state::OpenPage;
use crate::lesson::state::challenge::ChallengeAttempt;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::state::IntersectionOverlay;
use crate::practice::state::Practice;
pub(crate) use state::RunState;

/// A run together with the classroom's part of its document, for reading. Each feature adds its own queries.
#[derive(Clone, Copy)]
pub struct Scene<'a> {
    pub active: &'a ActiveRun,
    pub position: Option<&'a CoursePosition>,
    pub activity: &'a Activity,
    pub is_step_run: bool,
    pub is_from_course: bool,
    pub origin: Option<&'a Figure>,
    pub opened_from: Option<OpenPage>,
    pub editor: &'a ProgramEditor,
    pub is_own_program: bool,
    pub intersection: Option<&'a IntersectionOverlay>,
}

impl<'a> Scene<'a> {
    pub(crate) fn of(active: &'a ActiveRun) -> Scene<'a> {
        let state = RunState::of(active);
        Scene {
            active,
            position: state.position.as_ref(),
            activity: &state.activity,
            is_step_run: state.is_step_run,
            is_from_course: state.is_from_course,
            origin: state.origin.as_ref(),
            opened_from: state.opened_from,
            editor: &state.editor,
            is_own_program: state.is_own_program,
            intersection: state.intersection.as_ref(),
        }
    }

    /// Returns the state of "Be a node", if it is in progress.
    pub fn practice(self) -> Option<&'a Practice> {
        self.activity.practice()
    }

    pub fn figure(self) -> Option<&'a Figure> {
        self.activity.figure()
    }
}

/// What the user is doing with a run.
///
/// The side-by-side comparison, the quorum intersection overlay and what-ifs are not listed,
/// because they combine with several activities.
#[derive(Clone, Default, Serialize, Deserialize)]
pub enum Activity {
    /// Whatever the player does by itself: a sandbox or a prepared scenario.
    #[default]
    Sandbox,
    /// Following a lesson or a lecture, whose slides are also lesson steps. The step and its answer
    /// are in [`Scene::position`], so that the user can try the run and then return to them.
    Lesson,
    /// Reaching a lesson's goal by injecting faults.
    Challenge(ChallengeAttempt),
    /// Making the decisions of one node.
    Practice(Practice),
    /// Editing the state that the run starts from, and answering questions about it.
    Figure(Box<Figure>),
    /// Solving a programming task. The run executes the user's program.
    Task(TaskAttempt),
}

impl Activity {
    pub fn is_lesson(&self) -> bool {
        matches!(self, Activity::Lesson)
    }

    pub fn challenge(&self) -> Option<&ChallengeAttempt> {
        match self {
            Activity::Challenge(attempt) => Some(attempt),
            _ => None,
        }
    }

    pub fn practice(&self) -> Option<&Practice> {
        match self {
            Activity::Practice(practice) => Some(practice),
            _ => None,
        }
    }

    pub(crate) fn practice_mut(&mut self) -> Option<&mut Practice> {
        match self {
            Activity::Practice(practice) => Some(practice),
            _ => None,
        }
    }

    pub fn figure(&self) -> Option<&Figure> {
        match self {
            Activity::Figure(figure) => Some(figure),
            _ => None,
        }
    }

    pub(crate) fn figure_mut(&mut self) -> Option<&mut Figure> {
        match self {
            Activity::Figure(figure) => Some(figure),
            _ => None,
        }
    }

    pub fn task(&self) -> Option<&TaskAttempt> {
        match self {
            Activity::Task(attempt) => Some(attempt),
            _ => None,
        }
    }

    pub(crate) fn task_mut(&mut self) -> Option<&mut TaskAttempt> {
        match self {
            Activity::Task(attempt) => Some(attempt),
            _ => None,
        }
    }
}

impl Controller<'_> {
    /// Switches between a lesson and a sandbox, after the view, the run or the course position has
    /// changed. A lesson's run is a sandbox in the Explore view. A lecture lasts as long as its
    /// presentation, even if the presenter opens another run. The end of a lesson has no run of its own, so it continues in a
    /// presentation only if that starts there.
    pub(crate) fn follow_view(&mut self) {
        let view = self.player.view();
        let state = self.state_mut();
        if view != View::Present {
            state.end_lecture();
        }
        if let Activity::Sandbox | Activity::Lesson = state.activity {
            let is_in_course = match (view, &state.position) {
                (View::Explore, _) | (_, None) => false,
                (_, Some(position)) if position.lecture().is_some() => true,
                (_, Some(position)) if position.step().is_some() => state.is_step_run,
                (view, Some(_)) => view == View::Guided || state.activity.is_lesson(),
            };
            state.activity = if is_in_course {
                Activity::Lesson
            } else {
                Activity::Sandbox
            };
        }
    }

    /// Ends the activity and keeps the run.
    pub(crate) fn end_activity(&mut self) {
        self.state_mut().activity = Activity::Sandbox;
        self.follow_view();
    }

    /// Pauses if the cursor has reached the activity's stop, and moves the activity on to what
    /// follows that stop. Returns `true` if anything has changed.
    pub(crate) fn arrive_at_stop(&mut self) -> bool {
        let scene = self.scene();
        if scene.active.is_replaying() {
            return false;
        }
        let is_at_stop = scene
            .stop()
            .is_some_and(|stop| scene.active.now() >= stop.at);

        let (state, run) = RunState::of_mut(&mut self.player.active_run);
        let has_arrived = match (&mut state.activity, &mut state.position) {
            (Activity::Lesson, Some(position)) if is_at_stop && position.answer.is_some() => {
                position.answer_shown = true;
                true
            }
            (Activity::Challenge(attempt), _) if is_at_stop => attempt.pause_at.take().is_some(),
            (Activity::Practice(practice), _) => practice.follow_cursor(run),
            _ => false,
        };
        let is_asking = self.scene().is_asking();
        if !(has_arrived || (is_asking && self.player.active_run.is_playing())) {
            return false;
        }
        self.player.active_run.pause();
        if is_asking && let Err(error) = self.show_decision() {
            self.player.toasts.error(error);
        }
        true
    }
}
