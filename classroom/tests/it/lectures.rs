//! Tests of lecture files: capturing a slide from a run, and reporting invalid fields.

use quorate_classroom::lecture::built_in::{self, BuiltInLecture};
use quorate_classroom::lecture::diagram::DIAGRAMS;
use quorate_classroom::lecture::text::MIN_LEGIBLE_SIZE;
use quorate_classroom::lecture::{self, Lecture, Slide, SlideContent, picture};
use quorate_classroom::lesson::staging::{Staging, StepPanel};
use quorate_classroom::lesson::stops::SlideStop;
use quorate_classroom::lesson::{self, LessonStep, StepIndex};
use quorate_content::{FileKind, detect_kind};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedString;
use quorate_render::geometry::{Rect, point};
use quorate_render::picture::Shape;
use quorate_run::open;
use quorate_sim::action::Action;
use quorate_view::stage::cluster_view;

use crate::lessons::find_lesson;

/// A slide captured from a live run restores the exact state and continues identically.
#[test]
fn captured_slide_round_trips_through_file() {
    let mut run =
        open(&find_lesson("partitions").steps[0].scenario).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(620));
    run.act(Action::Kill(NodeId(2))).expect("the node is up");
    run.advance_to(Micros::from_millis(900));
    let end = (run.position(), run.hash());
    // Step back by events, since a timestamp alone cannot distinguish simultaneous votes.
    for _ in 0..3 {
        run.step_back();
    }
    let start = (run.position(), run.hash());

    let title = find_lesson("partitions").title;
    let mut lecture = Lecture::new(title.clone());
    lecture
        .slides
        .push(Slide::from_run(&run, start.0, title, &[]));
    let split_step = StepIndex::from_name("partitions/1").expect("the step exists");
    let referenced = Slide::new(SlideContent::BuiltIn(split_step));
    lecture.slides.push(referenced);
    let file = serde_json::to_vec_pretty(&lecture).expect("the lecture serializes");
    assert_eq!(detect_kind(&file), FileKind::Lecture);
    let parsed =
        lecture::parse(&file).unwrap_or_else(|error| panic!("{}", render(&error, Lang::En)));
    assert_eq!(parsed, lecture);
    assert_eq!(parsed.verify(quorate_run::Deadline::NEVER), []);

    let [captured, referenced] = &parsed.slides[..] else {
        panic!("expected two slides");
    };
    assert_eq!(
        referenced.content.step().map(|step| &step.question.prompt),
        Some(&find_lesson("partitions").steps[0].question.prompt)
    );
    let step = captured.content.step().expect("the slide embeds its step");
    let mut restored = open(&step.scenario).expect("the scenario is valid");
    restored.advance_to(step.question.ask_at);
    restored.seek_to_step(
        captured
            .start_event
            .expect("the slide stores its event number"),
    );
    assert_eq!((restored.position(), restored.hash()), start);
    restored.advance_to(step.question.until);
    assert_eq!((restored.position(), restored.hash()), end);
}

/// The most characters that fit on two lines of the projector view, in English and in Chinese.
const MAX_TEXT_CHARS: [usize; 2] = [100, 50];

fn step_of(slide: &Slide) -> &LessonStep {
    slide.content.step().expect("the slide has a step")
}

const FULL_LENGTH_MINUTES: u32 = 45;
/// The most questions in a lecture on one protocol.
const MAX_QUESTIONS: usize = 12;

/// Returns each built-in slide that has a run, with its name.
fn built_in_slides() -> impl Iterator<Item = (String, &'static Slide)> {
    built_in::all()
        .iter()
        .flat_map(|BuiltInLecture { id, lecture }| {
            let slides = (1..).zip(&lecture.slides);
            let slides = slides.filter(|(_, slide)| slide.content.step().is_some());
            slides.map(move |(number, slide)| (format!("{id}/{number}"), slide))
        })
}

#[test]
fn built_in_lectures_are_valid_and_say_what_their_runs_do() {
    for BuiltInLecture { id, lecture } in built_in::all() {
        let file = serde_json::to_vec(lecture).expect("a lecture is plain data");
        assert_eq!(lecture::parse(&file).err(), None, "{id}");
        assert_eq!(lecture.verify(quorate_run::Deadline::NEVER), [], "{id}");
        assert_eq!(
            lecture.find_no_ops(quorate_run::Deadline::NEVER),
            [],
            "{id}"
        );
    }
    for (name, slide) in built_in_slides() {
        let is_checked = slide.shows_intersection || !step_of(slide).assertions.is_empty();
        assert!(is_checked, "{name}");
    }
}

#[test]
fn built_in_lectures_have_notes_and_fit_their_time_slots() {
    for built_in @ BuiltInLecture { id, lecture } in built_in::all() {
        for (number, slide) in (1..).zip(&lecture.slides) {
            let is_planned = slide.notes().is_some() && slide.minutes.is_some();
            assert!(is_planned, "{id}/{number}");
        }
        assert_eq!(
            lecture.minutes().next_multiple_of(5),
            FULL_LENGTH_MINUTES,
            "{id}"
        );
        assert!(built_in.version(Some(FULL_LENGTH_MINUTES)) == *lecture);
        assert_ne!(built_in.abridged_lengths(), [0; 0], "{id}");
        for length in built_in.abridged_lengths() {
            let minutes = built_in.version(Some(length)).minutes();
            assert!(
                (length - 1..=length).contains(&minutes),
                "{id}: {minutes} for {length}"
            );
        }
        let steps = lecture.slides.iter().filter_map(|it| it.content.step());
        let questions = steps.filter(|step| step.has_question());
        assert!(
            *id == built_in::QUORUMS || questions.count() <= MAX_QUESTIONS,
            "{id}"
        );
    }
}

#[test]
fn texts_written_for_built_in_slides_fit_on_two_lines() {
    for (name, slide) in built_in_slides() {
        let captions = slide.captions.iter().map(|text| [&text.en, &text.zh]);
        let outcome = match &slide.content {
            SlideContent::Custom(step) => Some(&step.question.outcome),
            _ => None,
        };
        for texts in captions.chain(outcome.map(|text| [&text.en, &text.zh])) {
            for (text, max) in texts.into_iter().zip(MAX_TEXT_CHARS) {
                assert!(text.chars().count() <= max, "{name}: {text}");
            }
        }
    }
}

#[test]
fn every_built_in_answer_has_a_reason_of_at_most_two_sentences() {
    let steps = lesson::all().iter().flat_map(|lesson| {
        let names = (1..=lesson.steps.len()).map(|number| format!("{}/{number}", lesson.id));
        names.filter_map(|name| {
            let slide = Slide::from_built_in_step(StepIndex::from_name(&name)?)?;
            Some((name, slide))
        })
    });
    let slides = built_in_slides().map(|(name, slide)| (name, slide.clone()));
    for (name, slide) in slides.chain(steps) {
        if !step_of(&slide).has_question() {
            continue;
        }
        let staging = Staging::on_slide(&slide).expect("the slide has a run");
        for lang in [Lang::En, Lang::Zh] {
            let reason = staging.reason(lang).unwrap_or_else(|| panic!("{name}"));
            let sentences = reason.matches(". ").count()
                + reason.trim_end_matches('。').matches('。').count()
                + 1;
            assert!(sentences <= 2, "{name}: {reason}");
            assert!(reason.matches("**").count().is_multiple_of(2), "{name}");
        }
    }
}

#[test]
fn reason_of_a_lecturer_is_shown_whole() {
    let mut slide = Slide::from_built_in_step(StepIndex::default()).expect("the step exists");
    slide.reason.en = "One. Two. Three.".to_owned();
    let reason = Staging::on_slide(&slide).and_then(|staging| staging.reason(Lang::Zh));
    assert_eq!(reason, Some("One. Two. Three."));
}

#[test]
fn built_in_text_slides_are_legible_and_have_their_pictures() {
    for BuiltInLecture { id, lecture } in built_in::all() {
        for (number, slide) in (1..).zip(&lecture.slides) {
            for lang in [Lang::En, Lang::Zh] {
                assert!(slide.text_size(lang) > MIN_LEGIBLE_SIZE, "{id}/{number}");
                assert_eq!(
                    picture::draw(slide, lang, quorate_run::Deadline::NEVER).is_some(),
                    slide.has_picture()
                );
            }
        }
    }
}

#[test]
fn text_shrinks_as_it_grows() {
    let sizes = [4, 15, 40].map(|words| {
        let line = LocalizedString {
            en: "word ".repeat(words),
            zh: String::new(),
        };
        Slide::new(SlideContent::Text(vec![line; lecture::MAX_TEXT_LINES])).text_size(Lang::En)
    });
    assert!(
        sizes[0] == 100 && sizes.is_sorted_by(|a, b| a > b),
        "{sizes:?}"
    );
}

#[test]
fn words_of_a_diagram_stay_on_its_sheet_and_apart() {
    for diagram in DIAGRAMS.iter() {
        for lang in [Lang::En, Lang::Zh] {
            let picture = diagram.draw(lang);
            let center = point(picture.width, picture.height) * 0.5;
            let sheet = Rect::from_center(center, picture.width, picture.height);
            let texts: Vec<Rect> = picture
                .shapes
                .iter()
                .filter_map(Shape::text_bounds)
                .collect();
            for (index, text) in texts.iter().enumerate() {
                let is_apart = texts[..index].iter().all(|other| !other.overlaps(*text));
                assert!(
                    sheet.contains_rect(*text) && is_apart,
                    "{}: {text:?}",
                    diagram.id
                );
            }
        }
    }
}

#[test]
fn panel_is_offered_only_if_it_shows_something() {
    let can_show = |name: &str, panel| {
        let slide = StepIndex::from_name(name).and_then(Slide::from_built_in_step);
        let slide = slide.expect("the step exists");
        Staging::on_slide(&slide).is_some_and(|staging| staging.can_show(panel))
    };
    for (panel, useful, useless) in [
        (StepPanel::Sequence, "paxos/2", "load-and-sharding/1"),
        (StepPanel::History, "paxos/2", "raft-basics/2"),
        (StepPanel::Overlap, "paxos/2", "raft-basics/2"),
    ] {
        assert!(
            can_show(useful, panel) && !can_show(useless, panel),
            "{panel:?}"
        );
    }
}

#[test]
fn link_to_a_slide_does_not_show_its_card_before_the_question() {
    for (name, slide) in built_in_slides() {
        let Some(narration) = slide.narration() else {
            continue;
        };
        if slide.lead_in_start().is_some() && step_of(slide).has_question() {
            let card = Some(&step_of(slide).card);
            assert_ne!(narration.title.as_ref(), card, "{name}");
            assert_eq!(narration.description.as_ref(), card, "{name}");
        }
    }
}

/// A layer that a lesson hides may give away the answer.
#[test]
fn borrowed_steps_of_built_in_lectures_hide_what_their_lessons_do() {
    for (name, slide) in built_in_slides() {
        if let SlideContent::BuiltIn(index) = slide.content {
            let staging = Staging::in_lesson(&lesson::all()[index.lesson], step_of(slide));
            let shown = staging.hidden.iter().find(|it| !slide.hide.contains(it));
            assert_eq!(shown, None, "{name}");
            assert!(slide.panel.is_some(), "{name}");
        }
    }
}

#[test]
fn lecture_on_quorums_uses_one_cluster() {
    for slide in &built_in::quorums().slides {
        let cluster = cluster_view(&open(&step_of(slide).scenario).expect("it is valid"));
        assert_eq!((cluster.nodes.len(), cluster.clients.len()), (5, 2));
    }
}

#[test]
fn each_press_of_the_lecture_on_quorums_plays_at_most_one_scheduled_event() {
    for slide in &built_in::quorums().slides {
        let step = step_of(slide);
        for pair in step.stops(&slide.captions).windows(2) {
            let times = step.scenario.schedule.iter().map(|entry| entry.at);
            let mut played: Vec<Micros> = times
                .filter(|at| pair[0].at < *at && *at <= pair[1].at)
                .collect();
            played.dedup();
            assert!(played.len() <= 1, "{}: {played:?}", step.card.en);
        }
    }
}

#[test]
fn every_version_of_the_lecture_on_quorums_ends_with_a_heal() {
    for minutes in [10, 25, 45] {
        let lecture = built_in::quorums().clone().abridged(minutes);
        let step = step_of(lecture.slides.last().expect("there are slides"));
        let last_action = step.scenario.schedule.last().map(|entry| &entry.action);
        assert_eq!(last_action, Some(&Action::HealAll), "{minutes}");
    }
}

#[test]
fn step_without_captions_stops_between_its_crashes() {
    let step = &find_lesson("majority").steps[0];
    let nodes_up = |stop: SlideStop| {
        let mut run = open(&step.scenario).expect("the scenario is valid");
        run.advance_to(stop.at);
        cluster_view(&run).running_nodes().len()
    };
    let counts: Vec<u8> = step.stops(&[]).into_iter().map(nodes_up).collect();
    assert_eq!(counts, [5, 4, 3, 2]);
}

#[test]
fn invalid_lecture_errors_name_the_field() {
    let lecture =
        |slides: &str| format!(r#"{{"version":2,"title":{{"en":"x"}},"slides":[{slides}]}}"#);
    let with_inline_step = |question_fields: &str| {
        let question = format!(r#"{{"ask_at":"1s","until":"2s"{question_fields}}}"#);
        let step = format!(r#"{{"run":{{"protocol":"vote"}},"question":{question}}}"#);
        lecture(&format!(r#"{{"content":{step}}}"#))
    };
    assert!(lecture::parse(with_inline_step("").as_bytes()).is_ok());
    let long = "x".repeat(quorate_content::validate::MAX_LINE_LEN + 1);
    for (file, expected) in [
        (lecture(""), "/slides: "),
        (
            lecture(r#"{"content":"partitions/99"}"#),
            "/slides/0/content: Expected a step that the lesson has",
        ),
        (
            lecture(r#"{"content":"splitt/1"}"#),
            "/slides/0/content: Expected a step of a built-in lesson",
        ),
        (lecture(r#"{"content":[]}"#), "/slides/0/heading: "),
        (
            lecture(r#"{"heading":{"en":"x"},"content":[],"diagram":"x"}"#),
            "/slides/0/diagram: ",
        ),
        (
            lecture(r#"{"content":"partitions/1","diagram":"raft_roles"}"#),
            "/slides/0/diagram: This needs a text slide",
        ),
        (
            lecture(r#"{"heading":{"en":"x"},"content":[],"reason":{"en":"x"}}"#),
            "/slides/0/reason: This needs a slide with a question.",
        ),
        (
            lecture(r#"{"heading":{"en":"x"},"content":[],"frame":{"run":"x/1","at":"1s"}}"#),
            "/slides/0/frame/run: Expected a step",
        ),
        (
            lecture(r#"{"heading":{"en":"x"},"content":[{"en":"x","fr":"x"}]}"#),
            "/slides/0/content/0/fr: ",
        ),
        (
            lecture(r#"{"heading":{"en":"x"},"content":[],"panel":"none"}"#),
            "/slides/0/panel: This needs a slide with a run.",
        ),
        (
            with_inline_step("").replace(r#""version":2"#, r#""version":2,"picture":2"#),
            "/picture: ",
        ),
        (
            lecture(r#"{"content":7}"#),
            "/slides/0/content: Expected a step of a built-in lesson",
        ),
        (
            lecture(r#"{"content":"partitions/1","colour":1}"#),
            "/slides/0/colour: ",
        ),
        (
            lecture(&[r#"{"content":"partitions/1"}"#; lecture::MAX_SLIDES + 1].join(",")),
            "/slides: The limit is 100",
        ),
        (
            with_inline_step(r#","colour":1"#),
            "/slides/0/content/question/colour: ",
        ),
        (
            with_inline_step("").replace("2s", "0.5s"),
            "/slides/0/content/question/ask_at: ",
        ),
        (with_inline_step("").replace("vote", "magic"), "protocol"),
        (
            with_inline_step(&format!(r#","prompt":{{"en":"{long}"}}"#)),
            "/slides/0/content/question/prompt: ",
        ),
        (
            with_inline_step(
                r#","options":[{"text":{"en":"a"},"correct":true},{"text":{"en":"b"},"correct":true}]"#,
            ),
            "/slides/0/content/question/options: ",
        ),
        (
            with_inline_step("").replace(r#""version":2"#, r#""version":9"#),
            "/version: ",
        ),
    ] {
        let error = lecture::parse(file.as_bytes()).expect_err("the lecture is invalid");
        let error = render(&error, Lang::En);
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn late_frame_is_found_by_verifying_and_costs_no_time_beyond_the_deadline() {
    use quorate_run::Deadline;

    let frame = r#"{"run":{"protocol":"raft"},"at":"3000s"}"#;
    let slide = format!(r#"{{"heading":{{"en":"x"}},"content":[],"frame":{frame}}}"#);
    let file = format!(r#"{{"version":2,"title":{{"en":"x"}},"slides":[{slide}]}}"#);
    let mut lecture = lecture::parse(file.as_bytes()).expect("reading simulates nothing");
    let errors = lecture.verify(Deadline::NEVER);
    assert!(render(&errors[0], Lang::En).contains("Too much happens"));

    let passed = Deadline::after(-1.0, || 0.0);
    assert_eq!(lecture.verify(passed), []);
    let slide = &mut lecture.slides[0];
    slide.frame.as_mut().unwrap().at = Micros::from_millis(3_000);
    assert!(picture::draw(slide, Lang::En, Deadline::NEVER).is_some());
    assert!(picture::draw(slide, Lang::En, passed).is_none());
}
