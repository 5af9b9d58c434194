//! Preferences: the language, the theme, motion, shortcuts, the side panel and the list of phases beside a
//! flowchart.

use quorate_core::i18n::Lang;

use crate::{Intent, StartupParams, Storage, Theme, Tool, storage};

/// The values of [`storage::DETAILS_KEY`] and [`storage::PHASES_KEY`].
const OPEN: &str = "open";
const CLOSED: &str = "closed";

/// The values of [`storage::SHORTCUTS_KEY`].
const ON: &str = "on";
const OFF: &str = "off";

pub(crate) struct Preferences {
    pub lang: Lang,
    /// The language the user chose. A link can override it for one visit.
    saved_lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
    /// Whether keys that type a character are shortcuts. Speech input and screen readers can send them by accident.
    pub has_character_shortcuts: bool,
    /// Whether the user has left the side panel of the Explore view open.
    pub shows_details: bool,
    /// Whether the user has turned on the list of a request's phases beside a flowchart.
    pub shows_phases: bool,
}

impl Preferences {
    pub(crate) fn new(params: &StartupParams) -> Preferences {
        let is_open = |key| params.storage.get(key).as_deref() == Some(OPEN);
        Preferences {
            lang: params.lang,
            saved_lang: params.lang,
            theme: params.theme,
            reduced_motion: params.reduced_motion,
            has_character_shortcuts: params.storage.get(storage::SHORTCUTS_KEY).as_deref()
                != Some(OFF),
            shows_details: is_open(storage::DETAILS_KEY),
            // An embedded page has no switch, and must look the same to all its readers.
            shows_phases: params.embedded.is_none() && is_open(storage::PHASES_KEY),
        }
    }

    /// Returns the current language if it is not the one the user chose.
    pub(crate) fn lang_override(&self) -> Option<Lang> {
        (self.lang != self.saved_lang).then_some(self.lang)
    }

    pub(crate) fn set_lang(&mut self, lang: Lang, storage: &dyn Storage) {
        storage.set(storage::LANGUAGE_KEY, lang.tag());
        self.saved_lang = lang;
        self.lang = lang;
    }

    pub(crate) fn set_theme(&mut self, theme: Theme, storage: &dyn Storage) {
        storage.set(storage::THEME_KEY, theme.id());
        self.theme = theme;
    }

    pub(crate) fn set_character_shortcuts(&mut self, is_on: bool, storage: &dyn Storage) {
        storage.set(storage::SHORTCUTS_KEY, if is_on { ON } else { OFF });
        self.has_character_shortcuts = is_on;
    }

    pub(crate) fn set_shows_details(&mut self, is_open: bool, storage: &dyn Storage) {
        storage.set(storage::DETAILS_KEY, if is_open { OPEN } else { CLOSED });
        self.shows_details = is_open;
    }

    pub(crate) fn set_shows_phases(&mut self, is_shown: bool, storage: &dyn Storage) {
        storage.set(storage::PHASES_KEY, if is_shown { OPEN } else { CLOSED });
        self.shows_phases = is_shown;
    }

    /// The key bindings that apply in every mode.
    pub(crate) fn key_binding(&self, key: &str) -> Option<Intent> {
        match key {
            "t" => Some(Intent::Theme(self.theme.next())),
            "?" => Some(Intent::OpenTool(Tool::Help)),
            _ => None,
        }
    }
}
