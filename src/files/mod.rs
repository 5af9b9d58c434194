//! Opening scenario files and exporting runs.

pub mod animation;
pub mod controls;
pub mod dialog;
pub mod export;
pub mod preview;
