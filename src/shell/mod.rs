//! The frame around the stage: top bar, toolbar, status line and playback controls.

mod bar;
mod controls;
pub(crate) mod intro;
mod logo;
pub mod skeleton;
pub mod status_line;
mod tools;

pub(crate) use bar::TopBar;
pub(crate) use controls::{PlaybackControls, clock_text};
pub(crate) use logo::{logo, mini_gauge};
pub use status_line::StatusLineView;
pub(crate) use status_line::{notice, status_announcement};
pub(crate) use tools::{FaultSummary, Toolbar, layout_switcher};
