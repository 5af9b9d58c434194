//! Presenting with a clicker: lectures, narrated runs, and detours for audience questions.

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_core::localized::Words;
use quorate_course::lecture::Shows;
use quorate_course::lesson::Choice;
use quorate_course::real_systems::{SYSTEMS, Seen};
use quorate_protocols::view_model::Condition;
use quorate_session::Modal;
use quorate_session::course::lecture_store::{Change, LectureIntent};
use quorate_session::files::FilesIntent;
use quorate_session::share::ShareIntent;
use quorate_session::{Effect, Intent, Selection, Session, View};
use quorate_sim::scenario::{Scenario, catalog};

use super::user::{Device, Visitor, Way, asked};
use crate::sample;

/// Opens a scenario from the library and enters the projector view.
fn presents(scenario: Rc<Scenario>) -> Visitor {
    chooses(Intent::Reopen(scenario))
}

fn chooses(run: Intent) -> Visitor {
    let mut visitor = asked(&[("view", "explore")]);
    visitor.presses(&["/"]);
    visitor.wants(run);
    visitor.waits("playback to start", |session| {
        session.stage().shown.moment.step > 3
    });
    visitor.presses(&["f"]);
    visitor
}

fn majority_survives() -> Rc<Scenario> {
    Rc::new(catalog::named("majority-survives").expect("the scenario is built in"))
}

/// Clicks through to the end and returns the caption at each stop.
fn goes_through(visitor: &mut Visitor) -> Vec<String> {
    let said = |session: &Session| session.narration().caption().map(|caption| caption.en);
    let mut all: Vec<_> = said(&visitor.session).into_iter().collect();
    while visitor.session.narration().has_more() {
        visitor.presses(&["PageDown"]);
        visitor.waits("the next stop", |session| !session.stage().playing);
        all.extend(said(&visitor.session));
    }
    all
}

#[test]
fn every_system_is_shown_by_clicker_alone() {
    let with_run = SYSTEMS.iter().filter_map(|system| match system.seen()? {
        Seen::Run(scenario) => Some((system, scenario)),
        Seen::Beat(_) => None,
    });
    for (system, scenario) in sample(with_run, 4) {
        let id = &system.id;
        let mut visitor = chooses(Intent::Example(&system.name, scenario));
        assert_eq!(visitor.at(), Micros::ZERO, "{id}");
        let title = visitor.session.run_name();
        assert!(title.contains(system.name.in_lang(Lang::En)), "{title}");
        let said = goes_through(&mut visitor);
        assert!((3..30).contains(&said.len()), "{id}: {said:#?}");
        let offer = visitor.session.offers().of(&visitor.session.stage().base);
        let about = &offer.expect("the scenario is a preset").about;
        assert_eq!(
            said.last(),
            Some(&about.en),
            "{id}: the last caption should be the description"
        );
        visitor.presses(&["PageUp", "PageUp", "Home"]);
        assert_eq!(visitor.session.view(), View::Present);
        visitor.presses(&["f"]);
        assert_eq!(
            visitor.session.view(),
            View::Explore,
            "a run outside a lesson should exit to the Explore view"
        );
        assert_eq!(visitor.at(), Micros::ZERO, "{id}");
    }
}

#[test]
fn a_question_from_the_room_is_a_detour() {
    let mut visitor = presents(majority_survives());
    for _ in 0..2 {
        visitor.presses(&["PageDown"]);
        visitor.waits("the next stop", |session| !session.stage().playing);
    }
    let (here, was) = (visitor.at(), visitor.hash());
    // The audience asks what happens if node 3 also fails.
    for back in [&["Backspace"][..], &["Escape"], &["PageUp"]] {
        visitor.presses(&["k", "3"]);
        assert_eq!(visitor.condition(2), Condition::Down);
        let said = visitor
            .session
            .narration()
            .caption()
            .expect("the crash is captioned immediately")
            .en;
        assert!(said.contains("Node 3 goes down"), "{said}");
        visitor.presses(&["PageDown"]);
        visitor.waits("the next stop", |session| !session.stage().playing);
        assert!(visitor.at() > here);
        visitor.presses(back);
        assert_eq!((visitor.at(), visitor.hash()), (here, was));
        assert_eq!(visitor.condition(2), Condition::Up);
        assert!(visitor.session.stage().mode.detour().is_none());
    }
}

#[test]
fn a_run_is_added_to_a_lecture_with_its_story() {
    let mut visitor = presents(majority_survives());
    let story = goes_through(&mut visitor);
    visitor.presses(&["Home", "w"]);
    visitor.wants(Intent::Lecture(LectureIntent::Present(0)));
    assert_eq!(goes_through(&mut visitor), story);
    // Adding a question and closing takeaways does not change the stops.
    let change = |change| Intent::Lecture(LectureIntent::Change(change));
    let lecture = visitor
        .session
        .lectures()
        .first()
        .expect("the lecture was created");
    let mut moment = lecture.moments[0].clone();
    let Shows::Own(beat) = &mut moment.beat else {
        panic!("expected a custom slide");
    };
    let words = |text: &str| Words {
        en: text.to_owned(),
        zh: String::new(),
    };
    beat.ask = words("Can they still write?");
    beat.options = ["Yes", "No"]
        .map(|text| Choice {
            text: words(text),
            right: text == "Yes",
            holds: None,
        })
        .into();
    visitor.wants(change(Change::Moment(0, Box::new(moment))));
    visitor.wants(change(Change::Closing(
        Lang::En,
        "Three of five\n\nare enough.".into(),
    )));
    visitor.wants(Intent::Lecture(LectureIntent::Present(0)));
    assert!(visitor.session.lesson().is_asking());
    assert_eq!(goes_through(&mut visitor), story);
    assert!(visitor.session.stage().learning.seen);
    visitor.presses(&["PageDown"]);
    assert!(visitor.session.presentation().is_closing());
    assert_eq!(visitor.session.closing_lecture().unwrap().closing.len(), 2);
}

#[test]
fn a_page_from_a_file_is_shared_by_its_public_address() {
    let mut visitor = asked(&[("view", "explore")]);
    visitor.presses(&["q"]);
    let typed = "https://course.example/q/?lesson=split#at".to_owned();
    visitor.wants(Intent::Share(ShareIntent::Public(typed)));
    let sharing = visitor
        .session
        .modal()
        .sharing()
        .expect("the share dialog is open");
    assert!(sharing.link().starts_with("https://course.example/q/#s="));
    assert!(visitor.link().starts_with("https://quorate.example/#s="));
}

#[test]
fn a_clicker_goes_through_the_lecture_and_back() {
    let mut visitor = asked(&[("lecture", "quorums")]);
    let moments = visitor.session.stage().learning.moments().len();
    assert_eq!(visitor.session.view(), View::Present);
    for moment in 0..moments {
        let here = visitor.session.stage().learning.clone();
        assert_eq!(here.moment(), moment);
        if visitor.session.stage().overlap.is_some() {
            // Each click picks a quorum or advances the overlay, until the next slide starts.
            let clicks = (0..100).take_while(|_| {
                visitor.presses(&["PageDown"]);
                visitor.session.stage().learning.moment() == moment
            });
            assert!((8..25).contains(&clicks.count()));
            continue;
        }
        if here.beat().is_some_and(|beat| beat.asks()) {
            visitor.presses(&["PageDown"]);
        }
        while visitor.session.narration().has_more() {
            visitor.presses(&["PageDown"]);
            visitor.waits("the next stop", |session| !session.stage().playing);
        }
        visitor.presses(&["PageDown"]);
    }
    assert_eq!(visitor.notice(), Some(key!("wall.last")));
    assert!(visitor.session.presentation().is_closing());
    // Back out of the closing slide, to the start of the last slide, and then to the previous
    // slide.
    visitor.presses(&["PageUp", "PageUp", "PageUp"]);
    assert_eq!(visitor.session.stage().learning.moment(), moments - 2);
    // Typing a number jumps to that slide.
    visitor.wants(Intent::Select(Selection::Nothing));
    visitor.presses(&["1", "2", "Enter"]);
    assert_eq!(visitor.session.stage().learning.moment(), 11);
    visitor.presses(&["b", "PageDown"]);
    assert!(!visitor.session.presentation().is_black());
    assert_eq!(visitor.session.stage().learning.moment(), 11);
    // Some clickers send Escape, so it must not end the presentation.
    visitor.presses(&["Escape"]);
    assert_eq!(visitor.notice(), Some(key!("wall.stays")));
    visitor.presses(&["⇧Escape"]);
    assert_eq!(visitor.session.view(), View::Learn);
}

#[test]
fn a_lecture_of_ones_own_is_kept_changed_and_shown() {
    let device = Rc::new(Device::default());
    let mut visitor = Way {
        query: &[("view", "explore")],
        device: device.clone(),
        ..Way::default()
    }
    .comes();
    visitor.presses(&["4", "k", "Escape", "r", "ArrowRight", "ArrowRight"]);
    let kept = visitor.hash();
    visitor.presses(&["w"]);
    assert_eq!(visitor.notice(), Some(key!("lecture.kept")));
    device.full.set(true);
    visitor.presses(&["w"]);
    assert_eq!(visitor.notice(), Some(key!("lecture.only_here")));
    device.full.set(false);
    visitor.wants(Intent::Lecture(LectureIntent::Change(Change::Undo)));
    visitor.wants(Intent::Lecture(LectureIntent::Change(Change::ReadyMade)));
    visitor.wants(Intent::Lecture(LectureIntent::Change(Change::Undo)));
    let mut tomorrow = Way {
        device,
        ..Way::default()
    }
    .comes();
    assert_eq!(tomorrow.session.lectures().all()[0].moments.len(), 1);
    tomorrow.wants(Intent::Lecture(LectureIntent::Present(0)));
    assert!(tomorrow.effects.contains(&Effect::FullScreen(true)));
    assert_eq!(tomorrow.hash(), kept);
    tomorrow.wants(Intent::Lecture(LectureIntent::Save));
    let saved = tomorrow.effects.iter().find_map(|effect| match effect {
        Effect::Save { name, text } => Some((name.as_str(), text.clone())),
        _ => None,
    });
    let (name, text) = saved.expect("a file is saved");
    assert_eq!(name, "My lecture.json");
    let mut other = Way::default().comes();
    other.wants(Intent::Files(FilesIntent::Read(text.into_bytes().into())));
    assert!(*other.session.modal() == Modal::LectureEditor);
    // A custom slide belongs to no lesson, so leaving it opens the Explore view.
    tomorrow.presses(&["⇧Escape"]);
    assert_eq!(tomorrow.session.view(), View::Explore);
}
