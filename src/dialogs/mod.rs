//! Self-contained modal dialogs.

pub(crate) mod branches;
pub(crate) mod help;
pub(crate) mod progress;
pub(crate) mod share;
