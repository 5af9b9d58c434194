//! Applies the fuzzer's steps (intents, key presses, frames and so on) to a session, in place of a browser.

use std::cell::Cell;
use std::fmt;
use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_session::files::FilesIntent;
use quorate_session::navigation::parse_query;
use quorate_session::share::embed::{EmbedCommand, EmbedConfig};
use quorate_session::startup::Query;
use quorate_session::{
    BrowserEffect, Intent, LateParts, SavedState, Session, StartupParams, Theme,
};

use super::checks;
use super::ownership::Ownership;
use super::stored_work::StoredWork;
use crate::flows::browser_history::BrowserHistory;
use crate::flows::user::{CLASSROOM, MemoryStorage, PAGE, decode_gbk, parse_fragment};

const FRAME_MS: f64 = 50.0;
// How far the fake clock advances with each reading, so that work with a time budget ends
// deterministically.
//
// A frame has time for a few simulation events. Any other step has time for only one slice of the
// availability probe (a what-if simulation), which would otherwise dominate the test's duration.
const FRAME_TICK_MS: f64 = 1.6;
const OTHER_TICK_MS: f64 = 4.0;

thread_local! {
    static NOW_MS: Cell<f64> = const { Cell::new(0.0) };
    static TICK_MS: Cell<f64> = const { Cell::new(OTHER_TICK_MS) };
}

fn read_clock() -> f64 {
    NOW_MS.replace(NOW_MS.get() + TICK_MS.get())
}

/// Runs a step in two sessions at the same time, from which new exercises take their seeds.
pub fn run_in_both(drivers: [&mut Driver; 2], step: &Step) {
    let now_ms = NOW_MS.get();
    for driver in drivers {
        NOW_MS.set(now_ms);
        driver.run(step.clone());
    }
}

/// How the page is opened.
#[derive(Clone, Debug)]
pub struct Start {
    pub query: Query,
    pub link: Option<String>,
    pub embedded: Option<EmbedConfig>,
    pub reduced_motion: bool,
    pub has_classroom: bool,
}

impl Start {
    fn url(&self) -> String {
        let params: Vec<String> = self
            .query
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect();
        let url = format!("{PAGE}?{}", params.join("&"));
        match self.link.as_deref().and_then(parse_fragment) {
            Some(fragment) => fragment.link(&url),
            None => url,
        }
    }
}

#[derive(Clone, Debug)]
pub enum Step {
    Intent(Intent),
    /// Advances this many animation frames.
    Frames(u8),
    Key {
        key: &'static str,
        shift: bool,
    },
    OpenFile {
        path: String,
        bytes: Rc<[u8]>,
    },
    /// A command from the page that embeds this one.
    Host(EmbedCommand),
    /// Pastes the fragment of this link into the address bar.
    FollowLink(String),
    /// Follows the link to the current position.
    FollowOwnLink,
    /// Moves through the browser's history by this many entries, like Back (-1) and Forward (1).
    GoInHistory(isize),
    Reload,
    StorageFull(bool),
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Intent(intent) => write!(f, "{intent:?}"),
            Step::OpenFile { path, .. } => write!(f, "OpenFile({path})"),
            step => write!(f, "{step:?}"),
        }
    }
}

pub struct Driver {
    pub session: Session,
    start: Start,
    storage: Rc<MemoryStorage>,
    stored_work: StoredWork,
    effects: Vec<BrowserEffect>,
    history: BrowserHistory,
}

impl Driver {
    pub fn new(start: &Start) -> Driver {
        NOW_MS.set(0.0);
        TICK_MS.set(OTHER_TICK_MS);
        let storage = Rc::new(MemoryStorage::default());
        let mut history = BrowserHistory::new(start.url());
        let (session, effects) = start_session(start, &history, None, &storage);
        let effects = history.perform(effects);
        checks::after_step(&session);
        Driver {
            session,
            start: start.clone(),
            storage,
            stored_work: StoredWork::default(),
            effects,
            history,
        }
    }

    pub fn take_effects(&mut self) -> Vec<BrowserEffect> {
        std::mem::take(&mut self.effects)
    }

    /// Returns the number of entries that Back can reach.
    pub fn back_count(&self) -> usize {
        self.history.back_count()
    }

    /// Advances frames until the run has reached the position that it is being replayed to.
    pub fn finish_replay(&mut self) {
        while self.session.active_run().is_replaying() {
            self.session.tick(0.0);
        }
    }

    pub fn run(&mut self, step: Step) {
        let session = &mut self.session;
        let history = &mut self.history;
        // Intents and keys can arrive before the browser has finished going back.
        if !matches!(step, Step::Intent(_) | Step::Key { .. }) {
            self.effects.extend(history.finish_going_back(session));
        }
        let back_count = history.back_count();
        self.stored_work.before_step(&step, session);
        let ownership = Ownership::before_step(&step, session);
        let is_user_navigation = matches!(
            step,
            Step::FollowLink(_) | Step::FollowOwnLink | Step::GoInHistory(_)
        );
        let effects = match step {
            Step::Intent(intent) => session.update(intent),
            Step::Frames(count) => {
                TICK_MS.set(FRAME_TICK_MS);
                for _ in 0..count {
                    NOW_MS.set(NOW_MS.get() + FRAME_MS);
                    session.tick(FRAME_MS);
                }
                TICK_MS.set(OTHER_TICK_MS);
                checks::after_frame(session);
                Vec::new()
            }
            Step::Key { key, shift } => session.on_key(key, shift),
            Step::OpenFile { path, bytes } => {
                session.update(Intent::Files(FilesIntent::Read(path.into(), bytes)))
            }
            Step::Host(command) => session.handle_command(command).unwrap_or_default(),
            Step::FollowLink(link) => follow(session, history, &link),
            Step::FollowOwnLink => {
                let link = session.link();
                follow(session, history, &link)
            }
            Step::GoInHistory(offset) => history.go(offset, session),
            Step::Reload => self.reload(),
            Step::StorageFull(full) => {
                self.storage.full.set(full);
                Vec::new()
            }
        };
        self.stored_work
            .after_step(&self.session, &self.storage, &effects);
        self.effects.extend(self.history.perform(effects));
        checks::after_step(&self.session);
        ownership.after_step(&self.session);
        if self.start.embedded.is_some() && !is_user_navigation {
            assert_eq!(
                self.history.back_count(),
                back_count,
                "an embedded page changed the history"
            );
        }
        if self.start.embedded.is_none() && !self.history.is_going_back() {
            let url = &self.history.current().url;
            checks::address_matches_view(&self.session, url, self.start.has_classroom);
        }
    }

    fn reload(&mut self) -> Vec<BrowserEffect> {
        // An embedded page saves no state before a reload.
        let saved = self.session.save_state(0.0);
        let saved = self.start.embedded.is_none().then(|| {
            let json = serde_json::to_string(&saved).expect("saved state serializes");
            serde_json::from_str::<SavedState>(&json).expect("saved state deserializes")
        });
        let (session, effects) = start_session(&self.start, &self.history, saved, &self.storage);
        self.session = session;
        effects
    }
}

fn follow(session: &mut Session, history: &mut BrowserHistory, link: &str) -> Vec<BrowserEffect> {
    let (_, fragment) = link.split_once('#').expect("a link has a fragment");
    history.follow_fragment(fragment, session)
}

fn start_session(
    start: &Start,
    history: &BrowserHistory,
    saved: Option<SavedState>,
    storage: &Rc<MemoryStorage>,
) -> (Session, Vec<BrowserEffect>) {
    let url = saved
        .as_ref()
        .map_or(&history.current().url, |saved| &saved.link)
        .clone();
    quorate_test_support::install_python();
    let late = CLASSROOM.late_parts(storage.clone());
    Session::start(StartupParams {
        page: url.split('#').next().unwrap_or_default().to_owned(),
        has_plain_pages: true,
        link: parse_fragment(&url),
        query: parse_query(&url),
        history_entry: Some(history.current().clone()),
        embedded: start.embedded,
        saved_state: saved,
        lang: Lang::En,
        theme: Theme::Auto,
        reduced_motion: start.reduced_motion,
        storage: storage.clone(),
        decode_gbk,
        clock: read_clock,
        late: Some(LateParts {
            extension: late.extension.filter(|_| start.has_classroom),
            ..late
        }),
    })
}
