//! Visits every lesson, the built-in lecture and the library's examples, and calls back at each
//! screen to check.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_course::lesson::{self, Beat};
use quorate_course::real_systems::{SYSTEMS, Seen, USES};
use quorate_session::share::embed::Wish;
use quorate_session::startup::{Arrival, Query};
use quorate_session::{Intent, LearnIntent, Session, Storage, Theme, View};
use quorate_sim::scenario::Scenario;

const FRAME_MS: f64 = 16.0;
/// Number of frames between screens while a run plays from a question to its answer.
const FRAMES_A_LOOK: usize = 60;

thread_local! {
    static NOW_MS: Cell<f64> = const { Cell::new(0.0) };
}

/// Storage that rejects all writes.
struct Nothing;

impl Storage for Nothing {
    fn get(&self, _: &str) -> Option<String> {
        None
    }

    fn set(&self, _: &str, _: &str) -> bool {
        false
    }
}

/// A session paused for inspection, with a name for failure messages.
pub struct Sight<'a> {
    pub name: String,
    pub session: &'a Session,
}

type Look<'a> = &'a mut dyn FnMut(&Sight);

fn comes(query: &[(&str, &str)]) -> Session {
    let query = query.iter();
    let query: Query = query
        .map(|(name, word)| ((*name).into(), (*word).into()))
        .collect();
    let arrival = Arrival {
        page: "https://quorate.example/".to_owned(),
        link: None,
        query,
        embedded: None,
        left: None,
        lang: Lang::En,
        theme: Theme::Auto,
        reduced_motion: false,
        cores: 1,
        storage: Rc::new(Nothing),
        clock: || NOW_MS.get(),
    };
    Session::begin(arrival).0
}

fn frame(session: &mut Session) {
    NOW_MS.set(NOW_MS.get() + FRAME_MS);
    session.frame(FRAME_MS);
}

/// Advances frames until the availability probe has finished.
fn settle(session: &mut Session) {
    frame(session);
    while session.stage().is_probing() {
        frame(session);
    }
}

pub fn visit_all(look: Look) {
    for lesson in lesson::all() {
        let mut session = comes(&[("lesson", &lesson.id)]);
        for number in 1..=lesson.beats.len() {
            beat(&mut session, &format!("{}/{number}", lesson.id), look);
            session.update(Intent::Learn(LearnIntent::Next));
        }
    }
    let mut session = comes(&[("lecture", "quorums")]);
    for moment in 0..session.stage().learning.moments().len() {
        session.update(Intent::Learn(LearnIntent::Moment(moment)));
        // Skip the quorum intersection overlay, which has its own renderer.
        if session.stage().overlap.is_none() {
            let name = session
                .stage()
                .learning
                .place()
                .and_then(lesson::Place::name)
                .unwrap_or_default();
            beat(
                &mut session,
                &format!("slide {} ({name})", moment + 1),
                look,
            );
        }
    }
    library(look);
}

/// Visits a step at its question, during playback, and at its answer.
fn beat(session: &mut Session, name: &str, look: Look) {
    let mut sight = |session: &Session, when: &str| {
        let name = format!("{name}, {when}");
        look(&Sight { name, session });
    };
    session.update(Intent::Learn(LearnIntent::Skip));
    settle(session);
    sight(session, "asked");
    session.update(Intent::Learn(LearnIntent::Tell));
    while !session.stage().learning.seen && session.stage().playing {
        for _ in 0..FRAMES_A_LOOK {
            frame(session);
        }
        sight(session, "playing");
    }
    session.update(Intent::Learn(LearnIntent::Skip));
    settle(session);
    sight(session, "answered");
}

/// Visits the runs that the library's real-system cards open.
fn library(look: Look) {
    let mut known: Vec<Rc<Scenario>> = Vec::new();
    for system in SYSTEMS.iter().chain(USES.iter()) {
        let Some(Seen::Run(scenario)) = system.seen() else {
            continue;
        };
        if known.contains(&scenario) {
            continue;
        }
        known.push(scenario.clone());
        let mut session = comes(&[("view", "explore")]);
        session.update(Intent::Reopen(scenario));
        session.update(Intent::Play(false));
        for ms in (200..=3_000).step_by(200) {
            let at = Micros::from_millis(ms);
            session
                .grant(Wish::GoToTime(at))
                .expect("seeking should succeed");
            settle(&mut session);
            let name = format!("system {}, at {ms} ms", system.id);
            look(&Sight {
                name,
                session: &session,
            });
        }
    }
}

/// Collects assignments such as "x = 7" from `text`, grouped by key.
fn values(text: &str) -> BTreeMap<char, BTreeSet<u32>> {
    let mut found: BTreeMap<char, BTreeSet<u32>> = BTreeMap::new();
    for (at, _) in text.match_indices(" = ") {
        let key = text[..at].chars().next_back();
        let digits = text[at + 3..].chars().take_while(char::is_ascii_digit);
        let number = digits.collect::<String>().parse();
        if let (Some(key), Ok(number)) = (key, number) {
            found.entry(key).or_default().insert(number);
        }
    }
    found
}

impl Sight<'_> {
    /// Describes a key for which the status headline and the lesson card mention different values,
    /// if there is one.
    pub fn other_values(&self, lang: Lang) -> Option<String> {
        let learning = &self.session.stage().learning;
        let beat = learning.beat().filter(|_| learning.seen)?;
        if self.session.view() == View::Explore {
            return None;
        }
        let verdict = &self.session.stage().shown.stage.scene.verdict;
        let says = [&verdict.head, &verdict.body].map(|say| render(say, lang));
        let (headline, card) = (values(&says.join(" ")), values(&told(beat, lang)));
        let other = |(key, of_headline): (&char, &BTreeSet<u32>)| {
            let of_card = card.get(key)?;
            let differ = of_card.is_disjoint(of_headline);
            differ.then(|| format!("{}: {key} = {of_headline:?} over {of_card:?}", self.name))
        };
        headline.iter().find_map(other)
    }
}

/// Returns the text of the lesson card once the answer is shown.
fn told(beat: &Beat, lang: Lang) -> String {
    let right = beat.options.iter().find(|choice| choice.right);
    let right = right.map(|choice| &choice.text);
    let texts = [&beat.ask, &beat.happened, &beat.why]
        .into_iter()
        .chain(right);
    let texts: Vec<&str> = texts.map(|text| text.in_lang(lang)).collect();
    texts.join(" ")
}
