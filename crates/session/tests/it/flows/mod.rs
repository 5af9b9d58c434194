//! End-to-end user flows without a browser: the sandbox, faults, comparisons, replays and searches.
//! Time advances frame by frame, as in the app.

#[expect(dead_code, reason = "the classroom's tests use the rest")]
pub mod browser_history;
mod demo;
mod first_visit;
mod modes;
mod one_click_search;
mod replay;
mod rules_tab;
mod sandbox;
mod search;
mod search_worker;
mod tolerance;
mod unscripted;
#[expect(dead_code, reason = "the classroom's tests use the rest")]
pub mod user;
