//! Application state and logic, independent of the browser.
//!
//! [`Session::update`] applies an [`Intent`] and returns the [`BrowserEffect`]s that only a browser can perform.
//! [`Session::tick`] advances time. The UI renders from `&Session` and cannot change it in any other way.
//!
//! Each feature module owns its state and logic and does not depend on [`Session`], which routes intents
//! and coordinates the features. State that belongs to one run lives in [`ActiveRun`], the only owner of
//! the run itself. Its [`Activity`] is what the user is doing with it.
//!
//! A *run* is a recorded simulation of a scenario. Its *cursor* is the position on screen, and the *stage*
//! shows the cluster there. A *preset* is a built-in scenario from the library, and a *sandbox* is a run
//! for free experimentation. The *intro* is the interactive page shown on a first visit. A *clicker* is a
//! presenter's remote control, which sends the Page Down and Page Up keys.

pub mod active_run;
mod activity;
pub mod badge;
pub mod course;
pub mod download;
mod effect;
pub mod figure;
pub mod files;
pub mod input;
pub mod intersection;
pub mod intro;
pub mod jobs;
pub mod library;
mod modal;
pub mod navigation;
pub mod playback;
pub mod practice;
mod preferences;
pub mod program;
pub mod search;
mod session;
pub mod share;
mod side_panel;
pub mod startup;
pub mod storage;
pub mod toast;

pub use active_run::branches::BranchDialogState;
pub use active_run::pointer::PointerMode;
pub use active_run::{ActiveRun, PanelData};
pub use activity::{Activity, Hidden};
pub use effect::{Announcement, BrowserEffect};
pub use input::intent::{
    BranchIntent, Intent, LearnIntent, Panel, PendingTool, Selection, Side, Theme, Tool, View,
};
pub use modal::Modal;
pub use session::Session;
pub use side_panel::PanelView;
pub use startup::StartupParams;
pub use startup::saved_state::SavedState;
pub use storage::Storage;
use toast::ToastKind;

/// A monotonic clock, in milliseconds.
pub type Clock = fn() -> f64;

/// Decodes text in GBK, or returns `None` if it is invalid. The browser has the tables for this.
pub type DecodeGbk = fn(&[u8]) -> Option<String>;
