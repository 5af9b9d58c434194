//! Opens and closes the overlay, and plays its example runs.

use std::rc::Rc;

use quorate_core::key;
use quorate_session::startup::Query;
use quorate_session::{Seek, View};

use super::{IntersectionIntent, IntersectionOverlay, TutorialStep, example_run};
use crate::activity::{RunState, Scene};
use crate::extension::{Controller, dialogs};
use crate::overlap::design::{Design, Field};

impl<'a> Scene<'a> {
    /// Returns the quorum system that is being designed.
    pub fn design(self) -> Option<&'a Design> {
        self.intersection?.picker().design.as_ref()
    }

    /// Returns `true` if the overlay is open, other than as a slide of a lecture.
    pub(crate) fn has_intersection_dialog(self) -> bool {
        let slide = self.lecture_slide();
        self.intersection.is_some() && !slide.is_some_and(|slide| slide.shows_intersection)
    }
}

impl Controller<'_> {
    /// Opens the design in a URL. Returns `false` if it has none.
    pub(crate) fn open_linked_design(&mut self, query: &Query) -> bool {
        let Some(design) = Design::from_query(query) else {
            return false;
        };
        // An embedded page has no room for the overlay.
        if self.player.embedded().is_some() {
            for name in Field::ALL.map(Field::param) {
                if query.contains_key(name) {
                    self.player.report_ignored(name, key!("url.design"));
                }
            }
            return false;
        }
        self.classroom.last_design = Some(design);
        self.on_intersection(IntersectionIntent::OpenDesign);
        true
    }

    fn run_design(&mut self) {
        let design = self.scene().design().cloned();
        let Some(scenario) = design.as_ref().and_then(Design::scenario) else {
            return;
        };
        self.classroom.last_design = design;
        self.state_mut().intersection = None;
        self.close_navigation();
        if self.player.view() == View::Guided {
            self.switch_view(View::Explore);
        }
        // An experiment would seem to be about this run.
        self.player.close_extension_panel();
        self.player.open_scenario(Rc::new(scenario));
    }

    pub(crate) fn on_intersection(&mut self, intent: IntersectionIntent) {
        let overlay = &mut RunState::of_mut(&mut self.player.active_run).0.intersection;
        match intent {
            IntersectionIntent::OpenTutorial => {
                *overlay = Some(IntersectionOverlay::majority());
                self.player.modal.close(dialogs::LIBRARY);
            }
            IntersectionIntent::OpenDesign => {
                let mut design = self.classroom.last_design.clone().unwrap_or_default();
                if overlay
                    .as_ref()
                    .is_some_and(|open| open.picker().run_rule.is_some())
                {
                    design =
                        design.with_quorums_of(self.player.active_run.focused().initial_scenario());
                }
                self.state_mut().intersection = Some(IntersectionOverlay::for_design(design));
                self.player.modal.close(dialogs::LIBRARY);
            }
            IntersectionIntent::OpenForRun(rule) => {
                let protocol = &self.player.active_run.focused().panels().protocol;
                match IntersectionOverlay::for_run(protocol, rule) {
                    Ok(opened) => self.state_mut().intersection = Some(opened),
                    Err(error) => self.player.toasts.error(error),
                }
            }
            IntersectionIntent::RunDesign => self.run_design(),
            IntersectionIntent::Close => *overlay = None,
            IntersectionIntent::OpenRun => {
                if let Some(scenario) = overlay
                    .as_ref()
                    .and_then(IntersectionOverlay::example_scenario)
                {
                    self.player.open_scenario(scenario);
                    self.player
                        .active_run
                        .seek(Seek::Simulate(example_run::REQUEST_TIME));
                    self.player.active_run.play();
                }
            }
            IntersectionIntent::GoTo(TutorialStep::CustomRule)
                if let Some(design) = &self.classroom.last_design =>
            {
                if let Some(overlay) = overlay {
                    overlay.show_design(design.clone());
                }
            }
            _ => {
                if let Some(overlay) = overlay {
                    // The tutorial's own changes must not replace the user's design.
                    let is_edit = intent.edits_rule();
                    overlay.update(intent);
                    if let Some(design) = overlay.picker().design.as_ref().filter(|_| is_edit) {
                        self.classroom.last_design = Some(design.clone());
                    }
                }
            }
        }
        // The overlay pauses the run.
        if self.state().intersection.is_some() {
            self.player.active_run.pause();
        }
    }
}
