//! Persistent key-value storage on the user's device, and the keys shared between modules.

/// A string store that survives page loads, such as `localStorage`. It may be disabled or full.
pub trait Storage {
    fn get(&self, name: &str) -> Option<String>;
    /// Stores a value. Returns `false` if it could not be written.
    fn set(&self, name: &str, text: &str) -> bool;
}

pub const LANGUAGE: &str = "quorate-lang";
/// Key of the user's position in the course.
pub const PLACE: &str = "quorate-place";
/// Key of the public URL to use in links when other devices cannot reach the page's own URL.
pub const PUBLIC: &str = "quorate-address";
pub const THEME: &str = "quorate-theme";
