//! The classroom: lessons, lectures, practice and homework, built on the visualizer.
//!
//! Each feature has one folder, with its model at the top, its session state and commands in `state`,
//! and its components and styles in `ui`. Without the `ui` feature only the models are compiled, which
//! is all that the command-line tool needs. `README.md` describes how the features join the visualizer.
//!
//! Content is data. The built-in JSON files under `static/` use the same formats as the files that
//! authors load at run time, and statements about a run carry assertions that are checked by
//! simulating it.

pub mod articles;
pub mod experiments;
pub mod figure;
pub mod lecture;
pub mod lesson;
pub mod practice;
pub mod systems;

#[cfg(feature = "ui")]
pub mod editor;
#[cfg(feature = "ui")]
pub mod homework;
#[cfg(feature = "ui")]
pub mod landing;
#[cfg(feature = "ui")]
pub mod library;
#[cfg(feature = "ui")]
pub mod overlap;

#[cfg(feature = "ui")]
pub mod activity;
#[cfg(feature = "ui")]
pub mod extension;
#[cfg(feature = "ui")]
pub mod plugin;
