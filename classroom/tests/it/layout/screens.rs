//! Visits every lesson, the built-in lecture and the library's examples, and calls back at each
//! screen to check.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture::built_in::{self, BuiltInLecture};
use quorate_classroom::lecture::state::SlideIntent;
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::lesson::state::step::CardContent;
use quorate_classroom::lesson::{self, LessonStep};
use quorate_classroom::systems::{DemoRef, SYSTEMS, USE_CASES};
use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_session::share::embed::EmbedCommand;
use quorate_session::startup::{Query, StartupParams};
use quorate_session::{Intent, Session, Storage, Theme, View};
use quorate_sim::scenario::Scenario;
use quorate_view::stage::Layer;

use crate::flows::user::CLASSROOM;

const FRAME_MS: f64 = 16.0;
/// Number of frames between screens while a run plays from a question to its answer.
const FRAMES_PER_SCREEN: usize = 60;

thread_local! {
    static NOW_MS: Cell<f64> = const { Cell::new(0.0) };
}

/// Storage that rejects all writes.
struct NullStorage;

impl Storage for NullStorage {
    fn get(&self, _: &str) -> Option<String> {
        None
    }

    fn set(&self, _: &str, _: &str) -> bool {
        false
    }

    fn keys(&self) -> Vec<String> {
        Vec::new()
    }
}

/// A session paused for inspection, with a name for failure messages.
pub struct Screen<'a> {
    pub name: String,
    pub session: &'a Session,
}

pub type ScreenCallback<'a> = &'a mut dyn FnMut(&Screen);

pub fn open_with_query(query: &[(&str, &str)]) -> Session {
    let query = query.iter();
    let query: Query = query
        .map(|(name, value)| ((*name).into(), (*value).into()))
        .collect();
    let params = StartupParams {
        page: "https://quorate.example/".to_owned(),
        has_plain_pages: false,
        link: None,
        query,
        history_entry: None,
        embedded: None,
        saved_state: None,
        lang: Lang::En,
        theme: Theme::Auto,
        reduced_motion: false,
        storage: Rc::new(NullStorage),
        decode_gbk: |_| None,
        clock: || NOW_MS.get(),
        late: Some(CLASSROOM.late_parts(Rc::new(NullStorage))),
    };
    quorate_test_support::install_python();
    Session::start(params).0
}

pub fn advance_frame(session: &mut Session) {
    NOW_MS.set(NOW_MS.get() + FRAME_MS);
    session.tick(FRAME_MS);
}

/// Advances frames until the session has determined whether the cluster is available.
fn settle(session: &mut Session) {
    advance_frame(session);
    while session.active_run().is_probing() {
        advance_frame(session);
    }
}

pub fn visit_all(on_screen: ScreenCallback) {
    visit_lessons_and_slides(on_screen);
    visit_library(on_screen);
}

fn visit_lessons_and_slides(on_screen: ScreenCallback) {
    for lesson in lesson::all() {
        let mut session = open_with_query(&[("lesson", &lesson.id)]);
        for number in 1..=lesson.steps.len() {
            visit_step(&mut session, &format!("{}/{number}", lesson.id), on_screen);
            session.update(Intent::from(LearnIntent::Next));
        }
    }
    for BuiltInLecture { id, lecture } in built_in::all() {
        let mut session = open_with_query(&[("lecture", id)]);
        for slide in 0..lecture.slides.len() {
            session.update(Intent::from(SlideIntent::GoToSlide(slide)));
            // Skip text slides and the quorum intersection overlay, which do not show the stage.
            if !session.active_run().constraints().chrome.covers_stage {
                visit_step(
                    &mut session,
                    &format!("slide {id}/{}", slide + 1),
                    on_screen,
                );
            }
        }
    }
}

/// Visits a step at its question, during playback, and at its answer.
fn visit_step(session: &mut Session, name: &str, on_screen: ScreenCallback) {
    let mut visit = |session: &Session, phase: &str| {
        let name = format!("{name}, {phase}");
        on_screen(&Screen { name, session });
    };
    while let Some(CardContent::Caption(index)) = session.scene().card_content()
        && session.scene().has_card_captions()
    {
        settle(session);
        visit(session, &format!("caption {}", index + 1));
        // The second press skips the animation.
        for _ in 0..2 {
            session.update(Intent::from(LearnIntent::Continue));
        }
        settle(session);
    }
    session.update(Intent::from(LearnIntent::Skip));
    settle(session);
    visit(session, "asked");
    session.update(Intent::from(LearnIntent::Reveal));
    while !session.scene().is_answer_shown() && session.active_run().is_playing() {
        for _ in 0..FRAMES_PER_SCREEN {
            advance_frame(session);
        }
        visit(session, "playing");
    }
    session.update(Intent::from(LearnIntent::Skip));
    settle(session);
    visit(session, "answered");
}

/// Visits the runs that the library's real-system cards open.
fn visit_library(on_screen: ScreenCallback) {
    let mut visited: Vec<Rc<Scenario>> = Vec::new();
    for system in SYSTEMS.iter().chain(USE_CASES.iter()) {
        let Some(DemoRef::Scenario(scenario)) = system.demo() else {
            continue;
        };
        if visited.contains(&scenario) {
            continue;
        }
        visited.push(scenario.clone());
        let mut session = open_with_query(&[("view", "explore")]);
        session.update(Intent::OpenScenario(scenario));
        session.update(Intent::Play(false));
        for ms in (200..=3_000).step_by(200) {
            let time = Micros::from_millis(ms);
            session
                .handle_command(EmbedCommand::GoToTime(time))
                .expect("seeking should succeed");
            settle(&mut session);
            let name = format!("system {}, at {ms} ms", system.id);
            on_screen(&Screen {
                name,
                session: &session,
            });
        }
    }
}

/// Collects assignments such as "x = 7" from `text`, grouped by key.
fn parse_assignments(text: &str) -> BTreeMap<char, BTreeSet<u32>> {
    let mut assignments: BTreeMap<char, BTreeSet<u32>> = BTreeMap::new();
    for (offset, _) in text.match_indices(" = ") {
        let key = text[..offset].chars().next_back();
        let digits = text[offset + 3..].chars().take_while(char::is_ascii_digit);
        let number = digits.collect::<String>().parse();
        if let (Some(key), Ok(number)) = (key, number) {
            assignments.entry(key).or_default().insert(number);
        }
    }
    assignments
}

impl Screen<'_> {
    /// Describes a key for which the status headline and the lesson card mention different values,
    /// if there is one.
    pub fn value_mismatch(&self, lang: Lang) -> Option<String> {
        let position = self.session.scene().position?;
        let step = position.step().filter(|_| position.answer_shown)?;
        let cluster = &self.session.active_run().panels().cluster;
        if self.session.view() == View::Explore || !cluster.shows(Layer::Status) {
            return None;
        }
        let status = self.session.active_run().status().to_plain_text(lang);
        let headline = parse_assignments(&status);
        let card = parse_assignments(&card_text(step, lang));
        let mismatch = |(key, headline_values): (&char, &BTreeSet<u32>)| {
            let card_values = card.get(key)?;
            let differ = card_values.is_disjoint(headline_values);
            differ.then(|| {
                format!(
                    "{}: {key} = {headline_values:?} over {card_values:?}",
                    self.name
                )
            })
        };
        headline.iter().find_map(mismatch)
    }
}

/// Returns the text of the lesson card once the answer is shown.
fn card_text(step: &LessonStep, lang: Lang) -> String {
    let correct = step.question.options.iter().find(|option| option.correct);
    let correct = correct.map(|option| &option.text);
    let texts = [
        &step.question.prompt,
        &step.question.outcome,
        &step.question.explanation,
    ]
    .into_iter()
    .chain(correct);
    let texts: Vec<&str> = texts.map(|text| text.in_lang(lang)).collect();
    texts.join(" ")
}
