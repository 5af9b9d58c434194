//! User preferences, from `localStorage` and media queries.

use std::rc::Rc;

use gloo::utils::{document_element, window};
use quorate_core::i18n::Lang;
use quorate_session::storage::{LANGUAGE_KEY, THEME_KEY};
use quorate_session::{Storage, Theme};
use web_sys::MediaQueryList;

/// `window.localStorage`. If it is forbidden or full, preferences last only until the page closes.
struct LocalStorage;

impl Storage for LocalStorage {
    fn get(&self, name: &str) -> Option<String> {
        window().local_storage().ok()??.get_item(name).ok()?
    }

    fn set(&self, name: &str, text: &str) -> bool {
        let storage = window().local_storage().ok().flatten();
        storage.is_some_and(|storage| storage.set_item(name, text).is_ok())
    }

    fn keys(&self) -> Vec<String> {
        let storage = window().local_storage().ok().flatten();
        storage.as_ref().map(storage_keys).unwrap_or_default()
    }
}

pub(crate) fn storage_keys(storage: &web_sys::Storage) -> Vec<String> {
    let indices = 0..storage.length().unwrap_or_default();
    let keys = indices.filter_map(|index| storage.key(index).ok().flatten());
    keys.collect()
}

pub(crate) fn storage() -> Rc<dyn Storage> {
    Rc::new(LocalStorage)
}

/// Returns the stored language, or else the browser's first preferred language that is supported.
pub fn language() -> Lang {
    let stored = LocalStorage.get(LANGUAGE_KEY);
    let preferred = window().navigator().languages();
    let preferred: Vec<String> = preferred.iter().filter_map(|tag| tag.as_string()).collect();
    Lang::from_tags(stored.iter().chain(&preferred).map(String::as_str))
}

pub(crate) fn theme() -> Theme {
    let stored = LocalStorage.get(THEME_KEY);
    let mut themes = Theme::ALL.into_iter();
    let saved = themes.find(|theme| Some(theme.id()) == stored.as_deref());
    saved.unwrap_or_default()
}

/// Sets the language and theme on the root element, for styles, fonts and screen readers.
pub fn apply(lang: Lang, theme: Theme) {
    let root = document_element();
    let set = |name: &str, value: &str| {
        root.set_attribute(name, value)
            .expect("the attribute name is valid");
    };
    set("lang", lang.tag());
    set("data-theme", theme.id());
}

pub(crate) const REDUCED_MOTION_QUERY: &str = "(prefers-reduced-motion: reduce)";
pub(crate) const DARK_SCHEME_QUERY: &str = "(prefers-color-scheme: dark)";

pub(crate) const TOUCH_QUERY: &str = "(pointer: coarse)";

/// Matches if there is room for the side panel beside the stage. `base.css` lists the thresholds.
pub const WIDE_SCREEN_QUERY: &str = "(width > 1100px)";
/// A phone or a tablet, on which the stage has a minimum height.
pub(crate) const SMALL_SCREEN_QUERY: &str = "(width <= 900px), (height <= 500px)";
/// A laptop at 400% zoom.
pub(crate) const LOW_SCREEN_QUERY: &str = "(height <= 300px)";

pub(crate) fn media_query(query: &str) -> Option<MediaQueryList> {
    window().match_media(query).ok().flatten()
}

pub fn media_matches(query: &str) -> bool {
    media_query(query).is_some_and(|list| list.matches())
}
