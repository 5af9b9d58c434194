//! Language, theme and motion preferences.

use quorate_core::i18n::Lang;

use crate::{Intent, Storage, Theme, Tool, storage};

pub(crate) struct Preferences {
    pub lang: Lang,
    /// The language the user chose. A link can override it for one visit.
    saved_lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
}

impl Preferences {
    pub(crate) fn new(lang: Lang, theme: Theme, reduced_motion: bool) -> Preferences {
        Preferences {
            lang,
            saved_lang: lang,
            theme,
            reduced_motion,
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
