//! The frame around the stage: top bar, toolbar, status line and playback controls.

pub mod bar;
pub mod controls;
pub mod intro;
pub mod logo;
pub mod skeleton;
pub mod status_line;
pub mod tools;

pub use bar::Bar;
pub use controls::{Controls, clock_text};
pub use logo::{mark, seats};
pub use status_line::{Verdict, notice, spoken};
pub use tools::{Faults, Tools, layouts};
