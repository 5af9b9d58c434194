//! Opens the simulated user's page with the classroom plugged in.

use quorate_classroom::extension::{Classroom, jobs};
use quorate_session::jobs::{Job, JobOutput};
// The functions below take the place of those that open the visualizer alone.
pub use quorate_session_harness::user::*;

use super::browser_history::BrowserHistory;

pub const CLASSROOM: TestPlugin = TestPlugin {
    create_extension: Some(|storage| Box::new(Classroom::new(storage))),
    run_extension_job: Some(jobs::run),
};

/// Like `Launch::default`, but with the classroom.
pub fn launch<'a>() -> Launch<'a> {
    Launch {
        plugin: CLASSROOM,
        ..Launch::default()
    }
}

/// Opens a URL in a fresh browser profile.
pub fn open_url(url: &str) -> TestUser {
    launch().load(BrowserHistory::new(url.to_owned()))
}

pub fn open_with_query(query: &[(&str, &str)]) -> TestUser {
    Launch { query, ..launch() }.open()
}

pub fn open_example_run() -> TestUser {
    Launch {
        link: Some(&example_link()),
        ..launch()
    }
    .open()
}

pub fn run_job(job: &Job) -> JobOutput {
    CLASSROOM.run_job(job)
}
