//! A simulated user and layout checks, for the tests of the session and its extensions.
//!
//! They are not in `quorate-test-support`, so that the engine's tests do not build the session.

pub mod bounds;
pub mod browser_history;
pub mod film;
mod flow_bounds;
pub mod problems;
pub mod screen;
pub mod search_worker;
pub mod user;
