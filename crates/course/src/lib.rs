//! Course content: lessons, lectures, exercises, experiments and real systems.

pub mod exercise;
pub mod experiments;
pub mod file_kind;
pub mod formulas;
pub mod lecture;
pub mod lesson;
pub mod real_systems;
