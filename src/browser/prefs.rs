//! User preferences, from `localStorage` and media queries.

use std::rc::Rc;

use gloo::utils::{document_element, window};
use quorate_core::i18n::Lang;
use quorate_session::storage::{LANGUAGE, THEME};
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
}

pub fn storage() -> Rc<dyn Storage> {
    Rc::new(LocalStorage)
}

/// Returns the stored language, or else the browser's first preferred language that is supported.
pub fn language() -> Lang {
    let stored = LocalStorage.get(LANGUAGE);
    let asked = window().navigator().languages();
    let asked: Vec<String> = asked.iter().filter_map(|tag| tag.as_string()).collect();
    Lang::from_tags(stored.iter().chain(&asked).map(String::as_str))
}

pub fn theme() -> Theme {
    let stored = LocalStorage.get(THEME);
    let mut all = Theme::ALL.into_iter();
    let kept = all.find(|theme| Some(theme.word()) == stored.as_deref());
    kept.unwrap_or_default()
}

/// Sets the language and theme on the root element, for styles, fonts and screen readers.
pub fn apply(lang: Lang, theme: Theme) {
    let root = document_element();
    let set = |name: &str, value: &str| {
        root.set_attribute(name, value)
            .expect("the attribute name is valid");
    };
    set("lang", lang.tag());
    set("data-theme", theme.word());
}

pub const LESS_MOTION: &str = "(prefers-reduced-motion: reduce)";
pub const DARK: &str = "(prefers-color-scheme: dark)";

pub fn asked(query: &str) -> Option<MediaQueryList> {
    window().match_media(query).ok().flatten()
}

pub fn is_asked(query: &str) -> bool {
    asked(query).is_some_and(|asked| asked.matches())
}
