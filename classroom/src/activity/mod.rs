//! What the user is doing with the run on screen.
//!
//! A run has exactly one [`Activity`], which decides two things: which intents apply (`intents`), and
//! the constraints within which the player shows the run (`constraints`).

mod constraints;
mod intents;

use quorate_core::ids::Micros;
use quorate_session::{ActiveRun, View};

use crate::editor::state::ProgramEditor;
use crate::extension::Controller;
use crate::figure::state::Figure;
use crate::homework::state::task::TaskAttempt;
use crate::landing::state::OpenPage;
use crate::lesson::state::challenge::ChallengeAttempt;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::state::IntersectionOverlay;
use crate::practice::state::Practice;

/// The classroom's state for one run. It is parked and restored together with that run.
pub struct RunState {
    /// The user's position in the course.
    pub position: CoursePosition,
    pub activity: Activity,
    /// The figure that the run was started from.
    pub origin: Option<Figure>,
    /// The row of an article or the card of a system from which the run was opened.
    pub opened_from: Option<OpenPage>,
    pub editor: ProgramEditor,
    /// The run executes the user's own protocol, as opposed to a task or an example.
    pub(crate) is_own_program: bool,
    /// The quorum intersection overlay, while it is open.
    pub intersection: Option<IntersectionOverlay>,
    /// Where the cursor was at the last synchronization with the player.
    pub(crate) cursor_time: Micros,
}

impl RunState {
    pub(crate) fn new(position: CoursePosition, activity: Activity) -> RunState {
        RunState {
            position,
            activity,
            origin: None,
            opened_from: None,
            editor: ProgramEditor::default(),
            is_own_program: false,
            intersection: None,
            cursor_time: Micros::ZERO,
        }
    }

    pub(crate) fn with<'a>(&'a self, active: &'a ActiveRun) -> Scene<'a> {
        Scene {
            active,
            position: &self.position,
            activity: &self.activity,
            origin: self.origin.as_ref(),
            editor: &self.editor,
            is_own_program: self.is_own_program,
            intersection: self.intersection.as_ref(),
        }
    }
}

/// A run that is ready to be loaded, with its state.
pub(crate) type NewRun = (ActiveRun, RunState);

/// A run together with its [`RunState`], for reading. Each feature adds its own queries.
#[derive(Clone, Copy)]
pub struct Scene<'a> {
    pub active: &'a ActiveRun,
    pub position: &'a CoursePosition,
    pub activity: &'a Activity,
    pub origin: Option<&'a Figure>,
    pub editor: &'a ProgramEditor,
    pub is_own_program: bool,
    pub intersection: Option<&'a IntersectionOverlay>,
}

/// What the user is doing with a run.
///
/// The side-by-side comparison, the quorum intersection overlay and what-if runs are not listed,
/// because they combine with several activities.
#[derive(Default)]
pub enum Activity {
    /// Whatever the player does by itself: a sandbox or a prepared scenario.
    #[default]
    Sandbox,
    /// Following a lesson or a lecture, whose slides are also lesson steps. The step and its answer
    /// are in [`RunState::position`], so that the user can explore and then return to them.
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
    /// changed. A lesson's run is a sandbox in the Explore view. A lecture continues even if the
    /// presenter opens another run. The end of a lesson has no run of its own, so it continues in a
    /// presentation only if that starts there.
    pub(crate) fn follow_view(&mut self) {
        let (active, state) = (&self.player.active_run, &mut self.classroom.run);
        if let Activity::Sandbox | Activity::Lesson = state.activity {
            let is_in_course = match (self.player.view(), state.position.step()) {
                (View::Explore, _) => false,
                _ if state.position.lecture().is_some() => true,
                (_, Some(step)) => step.scenario == *active.initial_scenario,
                (view, None) => view == View::Guided || state.activity.is_lesson(),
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
        self.classroom.run.activity = Activity::Sandbox;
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

        let state = &mut self.classroom.run;
        let has_arrived = match &mut state.activity {
            Activity::Lesson if is_at_stop && state.position.answer.is_some() => {
                state.position.answer_shown = true;
                true
            }
            Activity::Practice(practice) => practice.follow_cursor(self.player.active_run.run()),
            _ => false,
        };
        let is_asking = self.scene().is_asking();
        if !(has_arrived || (is_asking && self.player.active_run.playing)) {
            return false;
        }
        self.player.active_run.playing = false;
        if is_asking && let Err(error) = self.show_decision() {
            self.player.toasts.error(error);
        }
        true
    }
}
