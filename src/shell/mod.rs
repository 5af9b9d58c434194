//! The frame around the stage: top bar, toolbar, status line and playback controls.

mod controls;
pub(crate) mod intro;
mod logo;
pub mod skeleton;
pub mod status_line;
mod tools;
mod top_bar;

pub(crate) use controls::{PlaybackControls, clock_text};
pub(crate) use logo::{logo, mini_gauge};
pub use status_line::StatusLineView;
pub(crate) use status_line::{status_announcement, toast_view};
pub(crate) use tools::{FaultSummary, Toolbar, layout_switcher};
pub(crate) use top_bar::TopBar;
