//! A reload brings back what was on the screen: the run as a link, and how the page was set. Both are
//! kept in the tab's storage while the page is hidden or left.

use gloo::utils::window;
use quorate_session::Left;
use quorate_session::share::embed;
use wasm_bindgen::JsCast as _;
use web_sys::{NavigationType, PerformanceNavigationTiming, Storage};

use super::App;
use crate::browser::url;

const LEFT: &str = "quorate-left";

/// The tab's storage; it may be forbidden.
fn storage() -> Option<Storage> {
    window().session_storage().ok()?
}

/// The next reload begins anew.
pub fn forget() {
    if let Some(storage) = storage() {
        let _ = storage.remove_item(LEFT);
    }
}

/// What was on the screen when this page was reloaded, and puts its link into the address bar. Other
/// ways to the page begin anew, and a page within another shows what that asks for.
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
    /// Keeps what is on the screen for when the page is reloaded. Storage may be full or forbidden.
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
