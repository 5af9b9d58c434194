//! Persistent key-value storage on the user's device, and the keys shared between modules.

/// A string store that survives page loads, such as `localStorage`. It may be disabled or full.
pub trait Storage {
    fn get(&self, key: &str) -> Option<String>;
    /// Stores a value. Returns `false` if it could not be written.
    fn set(&self, key: &str, value: &str) -> bool;
    fn keys(&self) -> Vec<String>;
}

pub const LANGUAGE_KEY: &str = "quorate-lang";
/// Key of the public URL to use in links when other devices cannot reach the page's own URL.
pub(crate) const PUBLIC_URL_KEY: &str = "quorate-public-url";
/// Key of the layout that the user last chose in a sandbox.
pub(crate) const LAYOUT_KEY: &str = "quorate-layout";
/// Key that says whether the user has left the side panel of the Explore view open.
pub(crate) const DETAILS_KEY: &str = "quorate-details";
/// Key that says whether the user has turned on the list of phases beside a flowchart.
pub(crate) const PHASES_KEY: &str = "quorate-phases";
/// Key that says whether the user has turned off the shortcuts that are a single character.
pub(crate) const SHORTCUTS_KEY: &str = "quorate-shortcuts";
pub const THEME_KEY: &str = "quorate-theme";
