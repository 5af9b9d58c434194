//! Preserves the run and the UI state across a reload, using `sessionStorage`.

use gloo::utils::window;
use quorate_session::SavedState;
use quorate_session::share::embed;
use wasm_bindgen::JsCast as _;
use web_sys::{NavigationType, PerformanceNavigationTiming, Storage};

use super::App;
use crate::browser::url;

/// The `sessionStorage` key. It must stay the same across versions, because a reload may install a
/// newer version of the app.
const SAVED_STATE_KEY: &str = "quorate-reload-state";

/// Returns `None` if storage is forbidden.
fn storage() -> Option<Storage> {
    window().session_storage().ok()?
}

pub(crate) fn clear_saved_state() {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(SAVED_STATE_KEY);
    }
}

/// Takes the saved state and restores its link in the address bar. Returns `None` in embedded mode,
/// and unless the page was reloaded or the user came back to it from another page.
pub(super) fn take_saved_state() -> Option<SavedState> {
    let query = window().location().search().unwrap_or_default();
    if embed::parent_origin(&query, "", |_| None).is_some() {
        return None;
    }
    let saved = storage()?.get_item(SAVED_STATE_KEY).ok()??;
    clear_saved_state();
    let saved: SavedState = serde_json::from_str(&saved).ok()?;
    let entries = window().performance()?.get_entries_by_type("navigation");
    let navigation: PerformanceNavigationTiming = entries.get(0).dyn_into().ok()?;
    let is_returning = navigation.type_() == NavigationType::BackForward
        && saved.belongs_to(&url::current_entry());
    if navigation.type_() != NavigationType::Reload && !is_returning {
        return None;
    }
    url::replace(&saved.link);
    Some(saved)
}

impl App {
    /// Saves the state for a reload. Storage errors are ignored.
    pub(super) fn save_state(&self) {
        if self.parent.is_some() {
            return;
        }
        let saved = self.session.save_state(self.presentation.start_ms);
        if let (Some(storage), Ok(saved)) = (storage(), serde_json::to_string(&saved)) {
            let _ = storage.set_item(SAVED_STATE_KEY, &saved);
        }
    }
}
