//! Self-contained modal dialogs.

pub mod branches;
pub mod experiments;
pub mod help;
pub mod share;
