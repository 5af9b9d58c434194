//! What a visitor does, without a browser: runs on the stage, lessons, a lecture, tools and sheets.
//!
//! [`Session::update`] takes an [`Intent`], changes the session, and gives back what only a browser can
//! do, as [`Effect`]s; [`Session::frame`] lets time pass. The page draws the session and carries the
//! effects out. Whatever belongs to a run is in [`OnStage`], and goes with it.

pub mod active_run;
pub mod course;
pub mod effect;
pub mod files;
pub mod input;
pub mod intersection;
pub mod intro;
pub mod playback;
pub mod program;
pub mod search;
pub mod share;
pub mod startup;
pub mod storage;
pub mod toast;
pub mod update;

use std::rc::Rc;

use quorate_core::i18n::Lang;

pub use active_run::branches::BranchSheet;
use active_run::presets::Offers;
use active_run::switch::Past;
pub use active_run::{OnStage, Shown};
use course::lecture_store::Lectures;
use course::progress::Progress;
pub use effect::{Effect, News};
use files::Files;
pub use input::intent::{
    Arm, Intent, LaneIntent, LearnIntent, Panel, Selection, Side, Theme, Tool, View,
};
use playback::speed::Pace;
use search::Hunting;
use share::Sharing;
pub use startup::Arrival;
pub use startup::saved_state::Left;
pub use storage::Storage;
use toast::{ToastKind, Toasts};

/// Tells the time in milliseconds, by a clock that never goes back.
pub type Clock = fn() -> f64;

pub struct Session {
    /// The run that one sees, with all that belongs to it.
    pub stage: OnStage,
    past: Past,

    pub view: View,
    pub panel: Option<Panel>,
    /// The line of time as a visitor wants it: pulled up or thin.
    pub pulled: Option<bool>,
    pub sheets: Sheets,
    /// The screen is black, so that everybody looks at whoever speaks.
    pub black: bool,
    /// The lecture is over, and what is to be remembered of it is on the wall.
    pub closing: bool,
    /// The number of the lecture's moment that is being typed.
    pub wanted: Option<usize>,
    pub toasts: Toasts,

    pub pace: Pace,
    pub lang: Lang,
    /// The one that the visitor has chosen for good; a link may ask for another.
    own_lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
    cores: usize,

    pub progress: Progress,
    /// The tasks that were solved with a program.
    pub solved: Progress,
    pub lectures: Lectures,
    pub offers: Rc<Offers>,
    pub hunting: Hunting,

    /// It is shown within another page: a run, and nothing beside it.
    pub embedded: Option<share::embed::Frame>,
    /// The page's own address, for links.
    page: String,
    /// Where others find it, if somebody has said so.
    public: Option<String>,
    storage: Rc<dyn Storage>,
    clock: Clock,
    /// When the panels were renewed last.
    shown_at_ms: f64,
    effects: Vec<Effect>,
}

/// The sheets that can be open, and the large diagram.
#[derive(Default)]
pub struct Sheets {
    pub help: bool,
    pub library: bool,
    /// The list of a lecture's moments.
    pub moments: bool,
    pub diagram: bool,
    pub share: Option<Sharing>,
    pub files: Files,
    pub branches: Option<BranchSheet>,
}

impl Session {
    /// Does what somebody wants, and says what the browser has to do for it.
    pub fn update(&mut self, intent: Intent) -> Vec<Effect> {
        self.apply(intent);
        self.effects()
    }

    /// Where others find the page.
    pub fn public_page(&self) -> &str {
        self.public.as_ref().unwrap_or(&self.page)
    }

    fn effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    fn announce(&mut self, news: News) {
        self.effects.push(Effect::Announce(news));
    }
}
