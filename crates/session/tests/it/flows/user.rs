//! A simulated user who drives a [`Session`] with a fake clock and in-memory storage.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey};
use quorate_core::ids::Micros;
use quorate_protocols::view_model::Condition;
use quorate_session::share::embed::Frame;
use quorate_session::share::url::Address;
use quorate_session::startup::{Arrival, Query};
use quorate_session::{Effect, Intent, LearnIntent, Left, Session, Storage, Theme};

const FRAME_MS: f64 = 16.0;

thread_local! {
    static NOW_MS: Cell<f64> = const { Cell::new(0.0) };
}

/// In-memory storage. Writes fail while `full` is set.
#[derive(Default)]
pub struct Device {
    pub kept: RefCell<BTreeMap<String, String>>,
    pub full: Cell<bool>,
}

impl Storage for Device {
    fn get(&self, name: &str) -> Option<String> {
        self.kept.borrow().get(name).cloned()
    }

    fn set(&self, name: &str, text: &str) -> bool {
        if self.full.get() {
            return false;
        }
        let text = text.to_owned();
        self.kept.borrow_mut().insert(name.to_owned(), text);
        true
    }
}

pub struct Visitor {
    pub session: Session,
    /// The effects returned by the session that the test has not consumed yet.
    pub effects: Vec<Effect>,
}

/// The conditions under which the page is opened.
#[derive(Default)]
pub struct Way<'a> {
    pub query: &'a [(&'a str, &'a str)],
    pub link: Option<&'a str>,
    pub embedded: Option<Frame>,
    pub left: Option<Left>,
    pub device: Rc<Device>,
}

impl Way<'_> {
    pub fn comes(self) -> Visitor {
        let page = "https://quorate.example/";
        let mut query = self.query.iter();
        let lesson = query.find(|(name, _)| *name == "lesson");
        let page = lesson.map_or(page.to_owned(), |(_, file)| format!("{page}?lesson={file}"));
        let query = self.query.iter();
        let query: Query = query
            .map(|(name, word)| ((*name).into(), (*word).into()))
            .collect();
        let (session, effects) = Session::begin(Arrival {
            page,
            link: self.link.and_then(fragment),
            query,
            embedded: self.embedded,
            left: self.left,
            lang: Lang::En,
            theme: Theme::Auto,
            reduced_motion: false,
            cores: 2,
            storage: self.device,
            clock: || NOW_MS.get(),
        });
        Visitor { session, effects }
    }
}

pub fn fragment(link: &str) -> Option<Address> {
    Address::parse(link.split_once('#')?.1)
}

/// Opens the page with these query parameters.
pub fn asked(query: &[(&str, &str)]) -> Visitor {
    Way {
        query,
        ..Way::default()
    }
    .comes()
}

impl Visitor {
    pub fn wants(&mut self, intent: Intent) {
        self.effects.extend(self.session.update(intent));
    }

    pub fn learns(&mut self, intent: LearnIntent) {
        self.wants(Intent::Learn(intent));
    }

    /// Presses each key in turn. The prefix `⇧` holds Shift.
    pub fn presses(&mut self, keys: &[&str]) {
        for key in keys {
            let shift = key.starts_with('⇧');
            let key = key.trim_start_matches('⇧');
            self.effects.extend(self.session.press(key, shift));
        }
    }

    /// Advances frames until `until` holds. Panics with `what` after 20,000 frames.
    pub fn waits(&mut self, what: &str, until: impl Fn(&Session) -> bool) {
        for _ in 0..20_000 {
            if until(&self.session) {
                return;
            }
            NOW_MS.set(NOW_MS.get() + FRAME_MS);
            self.session.frame(FRAME_MS);
        }
        panic!("timed out waiting for {what}");
    }

    pub fn at(&self) -> Micros {
        self.session.stage().run().moment().at
    }

    pub fn hash(&self) -> u64 {
        self.session.stage().run().hash()
    }

    pub fn link(&self) -> String {
        self.session.link()
    }

    pub fn notice(&self) -> Option<TextKey> {
        Some(self.session.toasts().latest()?.text.key)
    }

    pub fn condition(&self, node: u8) -> Condition {
        self.session.stage().shown.stage.nodes[usize::from(node)].condition
    }

    pub fn beat(&self) -> usize {
        self.session.stage().learning.beat_index
    }
}
