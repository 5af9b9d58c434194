//! Wrappers around browser APIs.

pub(crate) mod canvas;
pub(crate) mod clipboard;
pub mod crash;
pub(crate) mod dom;
pub mod download;
pub(crate) mod file_io;
pub(crate) mod folders;
pub(crate) mod prefs;
pub mod url;
