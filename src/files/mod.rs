//! Opening scenario files and exporting runs.

pub mod animation;
mod controls;
pub(crate) mod dialog;
pub(crate) mod export;
mod preview;
