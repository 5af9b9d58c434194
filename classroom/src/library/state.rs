//! Opens the search, and the runs of real systems.

use quorate_session::files::OpenedScenario;
use quorate_session::{ActiveRun, View};
use quorate_sim::scenario::file::ScenarioFile;

use crate::activity::{Activity, RunState};
use crate::extension::{Controller, dialogs};
use crate::landing::state::{OpenPage, Page};
use crate::lesson::state::position::CoursePosition;
use crate::systems::{DemoRef, RealSystem};

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum LibraryIntent {
    Open,
    Close,
    /// Opens the run that shows a real system or a use case.
    OpenSystem(&'static RealSystem),
}

impl Controller<'_> {
    pub(crate) fn on_library(&mut self, intent: LibraryIntent) {
        match intent {
            LibraryIntent::Open => self.player.modal = dialogs::LIBRARY,
            LibraryIntent::Close => self.player.modal.close(dialogs::LIBRARY),
            LibraryIntent::OpenSystem(system) => {
                self.open_system(system);
                self.follow_run();
                self.classroom.run.opened_from = Some(OpenPage {
                    page: Page::Examples,
                    target: Some(&system.id),
                });
            }
        }
    }

    /// Loads a captioned run, which concludes where its expectations end.
    pub(crate) fn open_tour(&mut self, file: ScenarioFile, state: RunState) {
        let end = file.expect.as_ref().map(|expect| expect.until);
        let mut next = ActiveRun::open(file.scenario());
        next.layout = file.layout.unwrap_or_default();
        next.set_source_file(Some(OpenedScenario::unchecked(file)));
        self.load((next, state));
        if let Some(end) = end {
            self.player.start_tour(end);
        }
    }

    fn open_system(&mut self, system: &RealSystem) {
        if let Some(file) = system.presentation_file() {
            self.open_tour(file, self.new_state(Activity::Sandbox));
            self.player.active_run.playing = true;
            if self.player.view() == View::Guided {
                self.enter_view(View::Explore);
            }
            return;
        }
        match system.demo() {
            Some(DemoRef::Scenario(scenario)) => {
                let preset = self.player.presets().find_by_scenario(&scenario);
                if let Some(id) = preset.map(|preset| preset.id) {
                    self.player.open_preset(id);
                } else {
                    self.player.open_scenario(scenario);
                }
            }
            Some(DemoRef::LessonStep(step)) => self.go_to_step(CoursePosition::at(step)),
            None => {}
        }
    }
}
