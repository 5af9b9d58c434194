//! What is kept on the visitor's device.

/// Texts by name, which outlive the page. A browser may forbid it or be full.
pub trait Storage {
    fn get(&self, name: &str) -> Option<String>;
    /// Whether it is kept.
    fn set(&self, name: &str, text: &str) -> bool;
}

pub const LANGUAGE: &str = "quorate-lang";
/// Where somebody is in the course.
pub const PLACE: &str = "quorate-place";
/// Where others find a page that is opened from a file.
pub const PUBLIC: &str = "quorate-address";
pub const THEME: &str = "quorate-theme";
