//! Wrappers around browser APIs.

pub mod canvas;
pub mod clipboard;
pub mod crash;
pub mod file_io;
pub mod prefs;
pub mod url;
