//! End-to-end user flows without a browser: lessons, lectures, challenges, homework, links and
//! embedding. Time advances frame by frame, as in the app.

#[path = "../../../../crates/session/tests/it/flows/browser_history.rs"]
pub mod browser_history;
mod clicker;
mod content_undo;
mod doors;
mod download;
mod figures;
mod files;
mod grading;
mod intersection;
mod keys;
mod lectures;
mod lessons;
mod library;
mod links;
mod navigation;
mod practice;
mod program_files;
mod programs;
mod runs;
#[path = "../../../../crates/session/tests/it/flows/search_worker.rs"]
mod search_worker;
mod slides;
pub mod student;
mod task_checks;
mod tours;
mod two_tabs;
#[path = "../../../../crates/session/tests/it/flows/user.rs"]
pub mod user;
