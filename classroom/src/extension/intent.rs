//! Routes the classroom's intents to its features, and takes over some of the player's.

use std::any::Any;
use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_session::extension::ExtensionIntent;
use quorate_session::files::FilesIntent;
use quorate_session::search::SearchIntent;
use quorate_session::{Edit, Intent, Tool, View};

use super::{Controller, dialogs};
use crate::articles::state::OpenRun;
use crate::editor::state::ProgramIntent;
use crate::experiments::state::ExperimentIntent;
use crate::figure::state::FigureIntent;
use crate::homework::state::grading::GradingIntent;
use crate::homework::state::progress::ProgressIntent;
use crate::homework::state::task::TaskIntent;
use crate::landing::state::OpenPage;
use crate::lecture::state::SlideIntent;
use crate::lecture::state::store::LectureIntent;
use crate::lesson::state::LearnIntent;
use crate::library::state::LibraryIntent;
use crate::overlap::state::IntersectionIntent;
use crate::practice::state::PracticeIntent;

/// Declares [`ClassroomIntent`], and lets each feature's intent convert into an [`Intent`].
macro_rules! classroom_intents {
    ($($variant:ident($intent:ty),)*) => {
        /// A command for one of the classroom's features. It travels in [`Intent::Extension`].
        #[derive(Clone, PartialEq, Debug)]
        pub enum ClassroomIntent {
            $($variant($intent),)*
        }

        $(impl From<$intent> for Intent {
            fn from(intent: $intent) -> Intent {
                Intent::Extension(Rc::new(ClassroomIntent::$variant(intent)))
            }
        })*
    };
}

classroom_intents! {
    Article(OpenRun),
    Experiment(ExperimentIntent),
    Figure(FigureIntent),
    Grading(GradingIntent),
    Intersection(IntersectionIntent),
    Learn(LearnIntent),
    Lecture(LectureIntent),
    Library(LibraryIntent),
    Page(OpenPage),
    Practice(PracticeIntent),
    Program(ProgramIntent),
    Progress(ProgressIntent),
    Slide(SlideIntent),
    Task(TaskIntent),
}

impl ExtensionIntent for ClassroomIntent {
    fn equals(&self, other: &dyn Any) -> bool {
        other.downcast_ref() == Some(self)
    }

    /// A second click on Skip asks for the replay that the first has started.
    fn interrupts_replay(&self) -> bool {
        *self != ClassroomIntent::Learn(LearnIntent::Skip)
    }
}

impl ClassroomIntent {
    /// Returns the classroom's command in `intent`, if it is one.
    pub fn of(intent: &Intent) -> Option<&ClassroomIntent> {
        match intent {
            Intent::Extension(value) => (&**value as &dyn Any).downcast_ref(),
            _ => None,
        }
    }
}

impl Controller<'_> {
    /// Handles an intent, or returns it for the player to apply.
    pub(crate) fn intercept(&mut self, intent: Intent) -> Result<Option<Intent>, LocalizedMsg> {
        if let Intent::JobEnded(id, result) = &intent {
            return Ok((!self.on_job_ended(*id, result)).then_some(intent));
        }
        self.classroom.slides.interrupt_typing(&intent);
        let Some(intent) = self.interpret(intent) else {
            return Ok(None);
        };
        let own = ClassroomIntent::of(&intent).cloned();
        // Moving through a lesson completes the playback that a clicker has started. Any other input
        // takes over from it.
        let is_navigation = matches!(intent, Intent::Present(_))
            || matches!(
                own,
                Some(ClassroomIntent::Learn(_) | ClassroomIntent::Slide(_))
            );
        if !is_navigation && !intent.is_incidental() {
            self.player.active_run.release_stop();
        }
        match own {
            Some(intent) => self.route(intent),
            None => Ok((!self.take_over(&intent)?).then_some(intent)),
        }
    }

    /// Returns the player's intent that the command stands for, if there is one.
    pub(super) fn route(
        &mut self,
        intent: ClassroomIntent,
    ) -> Result<Option<Intent>, LocalizedMsg> {
        match intent {
            ClassroomIntent::Article(run) => self.open_run(run),
            ClassroomIntent::Experiment(intent) => self.on_experiment(intent),
            ClassroomIntent::Figure(intent) => self.on_figure(intent),
            ClassroomIntent::Grading(intent) => self.on_grading(intent),
            ClassroomIntent::Intersection(intent) => self.on_intersection(intent),
            ClassroomIntent::Learn(intent) => self.on_learn(intent),
            ClassroomIntent::Lecture(intent) => self.on_lecture(intent)?,
            ClassroomIntent::Library(intent) => return self.on_library(intent),
            ClassroomIntent::Page(page) => self.open_page(page),
            ClassroomIntent::Practice(intent) => self.on_practice(intent)?,
            ClassroomIntent::Program(intent) => self.on_program(intent),
            ClassroomIntent::Progress(intent) => self.on_progress(intent),
            ClassroomIntent::Slide(intent) => return self.on_slide(intent),
            ClassroomIntent::Task(intent) => self.on_task(intent)?,
        }
        Ok(None)
    }

    /// Handles one of the player's intents in its place, or prepares for it. Returns `true` if
    /// nothing is left for the player to do.
    fn take_over(&mut self, intent: &Intent) -> Result<bool, LocalizedMsg> {
        Ok(match intent {
            Intent::View(View::Explore) => {
                self.explore()?;
                true
            }
            Intent::View(view) => {
                self.switch_view(*view);
                true
            }
            Intent::Present(intent) => self.on_present(*intent),
            Intent::ResetRun => self.reset_run()?,
            Intent::Undo | Intent::Redo => {
                self.undo_or_redo(*intent == Intent::Undo)?;
                true
            }
            Intent::Files(FilesIntent::Save) if self.player.modal == dialogs::LECTURE_EDITOR => {
                self.on_lecture(LectureIntent::Save)?;
                true
            }
            Intent::Files(FilesIntent::Save) if self.scene().activity.task().is_some() => {
                self.on_program(ProgramIntent::Download);
                true
            }
            Intent::Search(SearchIntent::Verify) => {
                self.run_pending_draft();
                false
            }
            // These are about the run, so they must not leave it behind a page.
            Intent::OpenTool(Tool::Compare | Tool::Branches | Tool::Search)
            | Intent::Search(SearchIntent::Open)
            | Intent::Panel(Some(_)) => {
                self.close_navigation();
                false
            }
            _ => false,
        })
    }

    /// Starts the activity over. Returns `false` if the player's own reset will do.
    fn reset_run(&mut self) -> Result<bool, LocalizedMsg> {
        let scene = self.scene();
        if let Some(attempt) = scene.activity.challenge() {
            self.start_challenge(attempt.index());
        } else if let (Some(_), Some(text)) = (scene.activity.task(), scene.editor_text()) {
            // Stay in the task, so that further edits are still saved as its solution.
            let text = text.to_owned();
            self.reopen_program(&text);
        } else if self.player.view() == View::Present
            && scene.is_at_step_or_slide()
            && scene.staging().is_some()
        {
            // A slide begins at its first caption, which may be long after the start of its run.
            let second = scene.active.document().second.clone();
            self.restart_step();
            self.player.amend(Edit::Compare(second))?;
        } else {
            return Ok(false);
        }
        Ok(true)
    }
}
