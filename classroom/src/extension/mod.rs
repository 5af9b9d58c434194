//! The classroom's side of the session: its state, and how it follows and drives the player.
//!
//! [`Classroom`] is the session's [`Extension`]. Each call from the session pairs it with the player in
//! a `Controller`, to which every feature adds its commands.

mod buffered_storage;
pub mod dialogs;
mod files;
mod intent;
pub mod jobs;
pub(crate) mod keys;
mod links;
mod location;
mod query;
mod saved_state;
mod start;
pub(crate) mod storage_keys;
mod sync;

use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_session::extension::{
    Event, Extension, LinkParts, LinkPurpose, Place, SavedFields, Source,
};
use quorate_session::{ActiveRun, Intent, Player, RunId, Session, Storage, View};

use crate::activity::{Activity, RunState, Scene};
use crate::editor::state::ProgramStore;
use crate::experiments::state::ExperimentStart;
use crate::figure::state::Figure;
use crate::homework::state::grading::ClassGrading;
use crate::homework::state::progress::{self, CompletedSet};
use crate::landing::state::OpenPage;
use crate::lecture::state::SlideControls;
use crate::lecture::state::store::LectureStore;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::design::Design;
use crate::practice::state::Practice;
use crate::practice::state::jobs::RunningJobs;
use location::ContentNames;

pub(crate) use buffered_storage::BufferedStorage;
pub use intent::ClassroomIntent;

/// The state of all classroom features.
pub struct Classroom {
    /// The state of the run with the id `run_id`. That is the player's active run, except between a
    /// change of run and the next synchronization.
    pub run: RunState,
    run_id: Option<RunId>,
    /// The states of the player's parked runs.
    parked: Vec<(RunId, RunState)>,

    /// The page that is shown in place of the run.
    pub page: Option<OpenPage>,
    /// The point at which the experiments start, if a link has chosen one.
    pub experiment_start: Option<ExperimentStart>,
    /// The quorum system that the user designed last, which outlives the overlay.
    pub(crate) last_design: Option<Design>,
    pub slides: SlideControls,
    pub lectures: LectureStore,
    /// The storage for programs and progress.
    pub(crate) storage: Rc<BufferedStorage>,
    pub programs: ProgramStore,
    pub grading: ClassGrading,
    pub completed_lessons: CompletedSet,
    pub solved_tasks: CompletedSet,
    pub(crate) practice_jobs: RunningJobs,
    pub(crate) content_names: ContentNames,
    /// The index of the step or slide at which the file that is being fetched starts.
    fetched_step: usize,
}

impl Classroom {
    pub fn new(storage: Rc<dyn Storage>) -> Classroom {
        let lectures = LectureStore::load(storage.clone());
        let storage = Rc::new(BufferedStorage::new(storage));
        Classroom {
            run: RunState::new(progress::resume(&*storage), Activity::Sandbox),
            run_id: None,
            parked: Vec::new(),
            page: None,
            experiment_start: None,
            last_design: None,
            slides: SlideControls::default(),
            lectures,
            storage: storage.clone(),
            programs: ProgramStore::new(storage.clone()),
            grading: ClassGrading::default(),
            completed_lessons: CompletedSet::load(progress::LESSONS_KEY, &*storage),
            solved_tasks: CompletedSet::load(progress::TASKS_KEY, &*storage),
            practice_jobs: RunningJobs::default(),
            content_names: ContentNames::default(),
            fetched_step: 0,
        }
    }

    /// Returns the state of "Be a node", if it is in progress.
    pub fn practice(&self) -> Option<&Practice> {
        self.run.activity.practice()
    }

    pub fn figure(&self) -> Option<&Figure> {
        self.run.activity.figure()
    }

    /// Returns `run` with its state, unless the classroom has never seen that run.
    fn scene_of<'a>(&'a self, run: &'a ActiveRun) -> Option<Scene<'a>> {
        if self.run_id == Some(run.id) {
            return Some(self.run.with(run));
        }
        let (_, state) = self.parked.iter().find(|(id, _)| *id == run.id)?;
        Some(state.with(run))
    }

    /// Pairs the classroom with the player, whose run may have been replaced since the last call.
    fn control<'a>(&'a mut self, player: &'a mut Player) -> Controller<'a> {
        let mut controller = Controller {
            player,
            classroom: self,
        };
        controller.follow_run();
        controller
    }
}

/// Access to the classroom of a session that has one.
pub trait ClassroomSession {
    fn classroom(&self) -> &Classroom;
    /// Returns the active run with its state.
    fn scene(&self) -> Scene<'_>;
}

impl ClassroomSession for Session {
    fn classroom(&self) -> &Classroom {
        self.extension().expect("the session has a classroom")
    }

    fn scene(&self) -> Scene<'_> {
        self.classroom().run.with(self.active_run())
    }
}

/// The classroom and the player, for commands that change both.
pub(crate) struct Controller<'a> {
    pub player: &'a mut Player,
    pub classroom: &'a mut Classroom,
}

impl Controller<'_> {
    pub(crate) fn scene(&self) -> Scene<'_> {
        self.classroom.run.with(&self.player.active_run)
    }

    /// Returns the state for another run at the same position in the course. A lecture ends with its
    /// presentation.
    pub(crate) fn new_state(&self, activity: Activity) -> RunState {
        let mut position = self.position().clone();
        if self.player.view() != View::Present {
            position.end_lecture();
        }
        RunState::new(position, activity)
    }

    pub(crate) fn position(&self) -> &CoursePosition {
        &self.classroom.run.position
    }
}

impl Extension for Classroom {
    fn key(&self, player: &Player, key: &str, shift: bool) -> Option<Intent> {
        self.key_binding(player, key, shift)
    }

    fn intercept(
        &mut self,
        player: &mut Player,
        intent: Intent,
    ) -> Result<Option<Intent>, LocalizedMsg> {
        self.control(player).intercept(intent)
    }

    fn open(&mut self, player: &mut Player, source: Source<'_>) -> Result<bool, LocalizedMsg> {
        // Recognizing a figure resets these, but a reload must keep them.
        let looks = (player.active_run.layout, player.active_run.selection);
        let mut controller = self.control(player);
        match source {
            Source::Start {
                query,
                link,
                saved,
                is_home,
            } => {
                let active = &mut controller.player.active_run;
                if saved.is_some() {
                    (active.layout, active.selection) = looks;
                }
                let is_opened = controller.start(query, link, saved, is_home);
                // A design covers whatever else the URL asks for, and replaces the home screen.
                let has_design = controller.open_linked_design(query);
                return Ok(is_opened || (has_design && is_home));
            }
            Source::Query(query) => return Ok(controller.open_query(query)),
            Source::Reload(query) => return Ok(controller.fetch_named_file(query)),
            Source::File { name, bytes } => return controller.open_file(name, bytes),
            Source::Link(link) => controller.open_link(link, true),
            Source::Bookmark(bookmark) => {
                let start: &CoursePosition = bookmark.get().expect("a bookmark is a position");
                controller.go_to_step(start.clone());
            }
            Source::Resume => controller.show_lesson(),
            Source::Dialog(name) => {
                if let Some(intent) = dialogs::open_intent(name) {
                    controller.route(intent)?;
                }
            }
        }
        Ok(true)
    }

    fn sync(&mut self, player: &mut Player, event: Event<'_>) -> bool {
        self.control(player).sync(event)
    }

    fn locate(&self, player: &Player) -> Place {
        self.place(player)
    }

    fn link(&self, _: &Player, run: &ActiveRun, purpose: LinkPurpose<'_>) -> LinkParts {
        let scene = self.scene_of(run);
        scene.map_or_else(LinkParts::default, |scene| {
            links::parts(scene, purpose, &self.content_names)
        })
    }

    fn save(&self, _: &Player) -> SavedFields {
        saved_state::save(self)
    }

    fn query_params(&self) -> &'static [&'static str] {
        &query::PARAMS
    }

    fn query_requirement(&self, name: &str) -> Option<TextKey> {
        query::requirement(name)
    }

    fn link_extras(&self) -> &'static [&'static str] {
        &links::EXTRAS
    }
}
