//! End-to-end user flows without a browser: lessons, lectures, challenges, comparisons, links and
//! embedding. Time advances frame by frame, as in the app.

pub mod browser_history;
mod clicker;
mod content_undo;
mod demo;
mod download;
mod figures;
mod files;
mod grading;
mod intersection;
mod intro;
mod keys;
mod lectures;
mod lessons;
mod library;
mod links;
mod modes;
mod navigation;
mod one_click_search;
mod practice;
mod program_files;
mod programs;
mod replay;
mod rules_tab;
mod runs;
mod sandbox;
mod search;
mod slides;
mod task_checks;
mod two_tabs;
pub mod user;
