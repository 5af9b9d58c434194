//! Opens and closes the overlay, and plays its example runs.

use super::{IntersectionIntent, IntersectionOverlay, example_run};
use crate::activity::Scene;
use crate::extension::{Controller, dialogs};

impl Scene<'_> {
    /// Returns `true` if the overlay is open, other than as a slide of a lecture.
    pub(crate) fn has_intersection_dialog(self) -> bool {
        let slide = self.position.lecture_slide();
        self.intersection.is_some() && !slide.is_some_and(|slide| slide.shows_intersection)
    }
}

impl Controller<'_> {
    pub(crate) fn on_intersection(&mut self, intent: IntersectionIntent) {
        let overlay = &mut self.classroom.run.intersection;
        match intent {
            IntersectionIntent::OpenTutorial => {
                *overlay = Some(IntersectionOverlay::majority());
                self.player.modal.close(dialogs::LIBRARY);
            }
            IntersectionIntent::OpenForRun(rule) => {
                let protocol = &self.player.active_run.focused().panels.protocol;
                match IntersectionOverlay::for_run(protocol, rule) {
                    Ok(opened) => *overlay = Some(opened),
                    Err(error) => self.player.toasts.error(error),
                }
            }
            IntersectionIntent::Close => *overlay = None,
            IntersectionIntent::OpenRun => {
                if let Some(scenario) = overlay
                    .as_ref()
                    .and_then(IntersectionOverlay::example_scenario)
                {
                    self.player.reopen(scenario);
                    self.follow_run();
                    self.player.seek(example_run::go_to_request);
                    self.player.active_run.playing = true;
                }
            }
            _ => {
                if let Some(overlay) = overlay {
                    overlay.update(intent);
                }
            }
        }
        // The overlay pauses the run.
        self.player.active_run.playing &= self.classroom.run.intersection.is_none();
    }
}
