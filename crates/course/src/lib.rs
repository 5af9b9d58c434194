//! Course content: lessons, lectures, exercises, experiments and real systems.

mod content;
pub mod exercise;
pub mod experiments;
pub mod file_kind;
pub mod formulas;
pub mod lecture;
pub mod lesson;
pub mod real_systems;

pub use content::Content;
