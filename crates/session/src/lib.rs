//! Application state and logic, independent of the browser.
//!
//! [`Session::update`] applies an [`Intent`] and returns the [`BrowserEffect`]s that only a browser can perform.
//! [`Session::tick`] advances time. The UI renders from `&Session` and cannot change it in any other way.
//!
//! A session is a [`Player`], which has the visualizer's state and commands, and an optional
//! [`Extension`](extension::Extension), which builds other activities on top of the player. What the user
//! has open is a [`Document`], which the [`ActiveRun`] holds together with everything derived from it.
//!
//! A *run* is a recorded simulation of a scenario. Its *cursor* is the position on screen, and the *stage*
//! shows the cluster there. A *preset* is a built-in scenario, and a *sandbox* is a run in which nothing
//! happens until the user acts. A *clicker* is a presenter's remote control, which sends the Page Down and
//! Page Up keys. A *view* is one of the app's top-level screens: guided, Explore or presentation.

pub mod active_run;
pub mod badge;
mod document;
pub mod download;
mod effect;
pub mod extension;
pub mod files;
pub mod input;
pub mod jobs;
mod memo;
mod modal;
pub mod navigation;
pub mod playback;
mod player;
mod preferences;
pub mod search;
mod session;
pub mod share;
mod side_panel;
pub mod startup;
pub mod storage;
pub mod suggestion;
pub mod toast;

pub use active_run::edit::{Edit, NewBranch};
pub use active_run::pointer::PointerMode;
pub use active_run::{ActiveRun, Hold, PanelData, Seek, Simulation, WhatIf};
pub use document::{Document, Origin, RunId};
pub use effect::{Announcement, BrowserEffect};
pub use extension::hidden::Hidden;
pub use input::intent::{
    BranchIntent, Intent, MenuId, Pane, Panel, PendingTool, PresentIntent, RequestDraft,
    RequestKind, Selection, Theme, Tool, View,
};
pub use modal::Modal;
pub use player::{MainButton, NodeCommand, Player, Sentence};
pub use session::{LateParts, Session, ToolRouter};
pub use startup::StartupParams;
pub use startup::saved_state::{SavedState, parse_saved};
pub use storage::Storage;
pub use toast::ToastKind;

/// A monotonic clock, in milliseconds.
pub type Clock = fn() -> f64;

/// Decodes text in GBK, a Chinese encoding, or returns `None` if it is invalid. The browser supplies this
/// function, because it already has the tables.
pub type DecodeGbk = fn(&[u8]) -> Option<String>;
