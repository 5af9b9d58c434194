//! Preferences: the language, the theme, motion, the side panel and the chain of phases.

use quorate_core::i18n::Lang;

use crate::{Intent, StartupParams, Storage, Theme, Tool, storage};

/// The values of [`storage::DETAILS_KEY`] and [`storage::PHASES_KEY`].
const OPEN: &str = "open";
const CLOSED: &str = "closed";

pub(crate) struct Preferences {
    pub lang: Lang,
    /// The language the user chose. A link can override it for one visit.
    saved_lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
    /// Whether the user has left the side panel of the Explore view open.
    pub shows_details: bool,
    /// Whether the user has turned on the chain of phases beside a flowchart.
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
            "l" => Some(Intent::Language(self.lang.other())),
            "t" => Some(Intent::Theme(self.theme.next())),
            "?" => Some(Intent::OpenTool(Tool::Help)),
            _ => None,
        }
    }
}
