//! Files: opening and saving scenarios, and everything that a run can be made into.

pub mod animation;
pub mod controls;
pub mod dialog;
pub mod export;
pub mod preview;
