//! Decides what the classroom shows first.

use quorate_session::View;
use quorate_session::extension::{OpenedLink, SavedFields};
use quorate_session::startup::Query;

use super::{Controller, query};
use crate::homework::state::progress;
use crate::lesson::state::step::open_step;

impl Controller<'_> {
    /// Returns `true` if the query has been dealt with.
    pub(super) fn start(
        &mut self,
        query: &Query,
        link: Option<OpenedLink<'_>>,
        saved: Option<&SavedFields>,
        is_home: bool,
    ) -> bool {
        if is_home && !query::names_content(query) && query::page(query).is_none() {
            let is_returning = progress::saved_step(&*self.classroom.storage).is_some();
            if is_returning {
                self.start_at_saved_step(query);
            }
            return is_returning;
        }
        match link {
            Some(link) => self.open_link(link, saved.is_none()),
            None => self.start_at_saved_step(query),
        }
        if let Some(saved) = saved {
            self.restore(saved);
            self.classroom.page = query::page(query).map(Into::into);
            return true;
        }
        // A link to one question of a lesson file also names the file, which has the whole lesson.
        let opens_query =
            link.is_none_or(|link| !link.is_modified && query::names_lesson_file(query));
        // If the named content does not exist, the saved step has taken the place of the home screen.
        (opens_query && self.open_query(query)) || is_home
    }

    /// Shows the step at which the user left off, unless the URL asks for a sandbox.
    fn start_at_saved_step(&mut self, query: &Query) {
        let view = self.player.view();
        let wants_sandbox = view == View::Explore
            || query::page(query).is_some()
            || (view == View::Present && query.get("sandbox").is_some_and(|flag| flag == "1"));
        if wants_sandbox {
            return;
        }
        let paused = view == View::Present || self.player.reduced_motion();
        if let Some(step) = open_step(self.position(), paused) {
            self.start_with(step);
        }
    }
}
