//! Application state and logic, independent of the browser.
//!
//! [`Session::update`] applies an [`Intent`] and returns the [`Effect`]s that only a browser can perform.
//! [`Session::frame`] advances time. The UI renders from `&Session` and cannot change it in any other way.
//!
//! Each feature module owns its state and logic and does not depend on [`Session`], which routes intents
//! and coordinates the features. State that belongs to one run lives in [`ActiveRun`], the only owner of
//! the run itself.

pub mod active_run;
pub mod course;
pub mod effect;
pub mod files;
pub mod input;
pub mod intersection;
pub mod intro;
mod modal;
pub mod playback;
mod preferences;
pub mod program;
pub mod search;
mod session;
pub mod share;
pub mod startup;
pub mod storage;
pub mod toast;

pub use active_run::branches::BranchSheet;
pub use active_run::mode::{PointerMode, RunMode};
pub use active_run::{ActiveRun, Shown};
pub use effect::{Effect, News};
pub use input::intent::{
    Arm, Intent, LaneIntent, LearnIntent, Panel, Selection, Side, Theme, Tool, View,
};
pub use modal::Modal;
pub use session::Session;
pub use startup::Arrival;
pub use startup::saved_state::Left;
pub use storage::Storage;
use toast::ToastKind;

/// A monotonic clock, in milliseconds.
pub type Clock = fn() -> f64;
