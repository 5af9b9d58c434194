//! Preserves the run and the UI state across a reload, using `sessionStorage`.

use gloo::utils::window;
use quorate_session::Left;
use quorate_session::share::embed;
use wasm_bindgen::JsCast as _;
use web_sys::{NavigationType, PerformanceNavigationTiming, Storage};

use super::App;
use crate::browser::url;

const LEFT: &str = "quorate-left";

/// Returns `None` if storage is forbidden.
fn storage() -> Option<Storage> {
    window().session_storage().ok()?
}

pub fn forget() {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(LEFT);
    }
}

/// Takes the saved state and restores its link in the address bar. Returns `None` in embedded mode
/// and for any navigation other than a reload.
pub(super) fn before_reload() -> Option<Left> {
    let query = window().location().search().unwrap_or_default();
    if embed::origin(&query, "", |_| None).is_some() {
        return None;
    }
    let left = storage()?.get_item(LEFT).ok()??;
    forget();
    let left: Left = serde_json::from_str(&left).ok()?;
    let entries = window().performance()?.get_entries_by_type("navigation");
    let visit: PerformanceNavigationTiming = entries.get(0).dyn_into().ok()?;
    if visit.type_() != NavigationType::Reload {
        return None;
    }
    url::show(&left.link);
    Some(left)
}

impl App {
    /// Saves the state for a reload. Storage errors are ignored.
    pub(super) fn leave(&self) {
        if self.around.is_some() {
            return;
        }
        let Some(left) = self.session.leave(self.wall.began_ms) else {
            url::clear();
            return forget();
        };
        if let (Some(storage), Ok(left)) = (storage(), serde_json::to_string(&left)) {
            let _ = storage.set_item(LEFT, &left);
        }
    }
}
