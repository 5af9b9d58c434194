//! A simulated user who drives a [`Session`] with a fake clock and in-memory storage.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey};
use quorate_core::ids::Micros;
use quorate_protocols::view_model::NodeStatus;
use quorate_session::share::embed::EmbedConfig;
use quorate_session::share::url::UrlFragment;
use quorate_session::startup::{Query, StartupParams};
use quorate_session::{BrowserEffect, Intent, LearnIntent, SavedState, Session, Storage, Theme};

const FRAME_MS: f64 = 16.0;

thread_local! {
    static NOW_MS: Cell<f64> = const { Cell::new(0.0) };
    /// The time that passes with each reading of the clock. At zero, work never runs out of time.
    pub static MS_PER_CLOCK_READING: Cell<f64> = const { Cell::new(0.0) };
}

/// In-memory storage. Writes fail while `full` is set.
#[derive(Default)]
pub struct MemoryStorage {
    pub entries: RefCell<BTreeMap<String, String>>,
    pub full: Cell<bool>,
}

impl Storage for MemoryStorage {
    fn get(&self, key: &str) -> Option<String> {
        self.entries.borrow().get(key).cloned()
    }

    fn set(&self, key: &str, value: &str) -> bool {
        if self.full.get() {
            return false;
        }
        let value = value.to_owned();
        self.entries.borrow_mut().insert(key.to_owned(), value);
        true
    }
}

pub struct TestUser {
    pub session: Session,
    /// The effects returned by the session that the test has not consumed yet.
    pub effects: Vec<BrowserEffect>,
}

/// The conditions under which the page is opened.
#[derive(Default)]
pub struct Launch<'a> {
    pub query: &'a [(&'a str, &'a str)],
    pub link: Option<&'a str>,
    pub embedded: Option<EmbedConfig>,
    pub saved_state: Option<SavedState>,
    pub storage: Rc<MemoryStorage>,
}

impl Launch<'_> {
    pub fn open(self) -> TestUser {
        let page = "https://quorate.example/";
        let mut query = self.query.iter();
        let lesson = query.find(|(name, _)| *name == "lesson");
        let page = lesson.map_or(page.to_owned(), |(_, file)| format!("{page}?lesson={file}"));
        let query = self.query.iter();
        let query: Query = query
            .map(|(name, value)| ((*name).into(), (*value).into()))
            .collect();
        let (session, effects) = Session::start(StartupParams {
            page,
            link: self.link.and_then(parse_fragment),
            query,
            embedded: self.embedded,
            saved_state: self.saved_state,
            lang: Lang::En,
            theme: Theme::Auto,
            reduced_motion: false,
            cores: 2,
            storage: self.storage,
            clock: || NOW_MS.replace(NOW_MS.get() + MS_PER_CLOCK_READING.get()),
        });
        TestUser { session, effects }
    }
}

pub fn parse_fragment(link: &str) -> Option<UrlFragment> {
    UrlFragment::parse(link.split_once('#')?.1)
}

/// Opens the page with these query parameters.
pub fn open_with_query(query: &[(&str, &str)]) -> TestUser {
    Launch {
        query,
        ..Launch::default()
    }
    .open()
}

impl TestUser {
    pub fn dispatch(&mut self, intent: Intent) {
        self.effects.extend(self.session.update(intent));
    }

    pub fn dispatch_learn(&mut self, intent: LearnIntent) {
        self.dispatch(Intent::Learn(intent));
    }

    /// Presses each key in turn. The prefix `⇧` holds Shift. `input::keys` has the key bindings.
    pub fn press_keys(&mut self, keys: &[&str]) {
        for key in keys {
            let shift = key.starts_with('⇧');
            let key = key.trim_start_matches('⇧');
            self.effects.extend(self.session.on_key(key, shift));
        }
    }

    /// Advances frames until `condition` holds. Panics with `description` after 20,000 frames.
    pub fn wait_for(&mut self, description: &str, condition: impl Fn(&Session) -> bool) {
        for _ in 0..20_000 {
            if condition(&self.session) {
                return;
            }
            NOW_MS.set(NOW_MS.get() + FRAME_MS);
            self.session.tick(FRAME_MS);
        }
        panic!("timed out waiting for {description}");
    }

    pub fn now(&self) -> Micros {
        self.session.active_run().run().position().at
    }

    pub fn hash(&self) -> u64 {
        self.session.active_run().run().hash()
    }

    pub fn link(&self) -> String {
        self.session.link()
    }

    pub fn toast_key(&self) -> Option<TextKey> {
        Some(self.session.toasts().latest()?.text.key)
    }

    pub fn node_status(&self, node: u8) -> NodeStatus {
        self.session.active_run().panels.cluster.nodes[usize::from(node)].status
    }

    pub fn step_index(&self) -> usize {
        self.session.active_run().position.step_index
    }
}
