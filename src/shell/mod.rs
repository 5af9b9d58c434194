//! The frame around the stage: top bar, toolbar, status line and playback controls.

pub mod bar;
pub mod controls;
pub mod intro;
pub mod logo;
pub mod skeleton;
pub mod status_line;
pub mod tools;

pub use bar::TopBar;
pub use controls::{PlaybackControls, clock_text};
pub use logo::{logo, mini_gauge};
pub use status_line::{StatusLineView, notice, status_announcement};
pub use tools::{FaultSummary, Toolbar, layout_switcher};
