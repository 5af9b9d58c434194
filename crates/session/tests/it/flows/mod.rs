//! End-to-end user flows without a browser: lessons, lectures, challenges, comparisons, links and
//! embedding. Time advances frame by frame, as in the app.

mod clicker;
mod content_undo;
mod files;
mod intersection;
mod modes;
mod programs;
mod slides;
pub mod user;

use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_course::exercise::challenge::Judgement;
use quorate_course::lesson::{self, Place};
use quorate_protocols::view_model::{Condition, VerdictKind};
use quorate_render::stage::intro;
use quorate_run::view_model::BranchId;
use quorate_session::course::position::Answer;
use quorate_session::intersection::OverlapIntent;
use quorate_session::share::embed::{Frame, Wish};
use quorate_session::share::url::Address;
use quorate_session::{
    Arm, Effect, Intent, LaneIntent, LearnIntent, Panel, Selection, Session, Side, Tool, View,
};
use quorate_sim::action::Action;
use quorate_sim::scenario::catalog;
use quorate_sim::scenario::file::Layout;
use user::{Device, Visitor, Way, asked, fragment};

#[test]
fn every_lesson_is_played_from_its_first_question_to_its_last() {
    let device = Rc::new(Device::default());
    let first = lesson::all()[0].id.as_str();
    let mut visitor = Way {
        query: &[("lesson", first)],
        device: device.clone(),
        ..Way::default()
    }
    .comes();
    for (number, lesson) in lesson::all().iter().enumerate() {
        assert_eq!(
            visitor.session.stage().learning.lesson.built_in_index(),
            Some(number)
        );
        for (at, beat) in lesson.beats.iter().enumerate() {
            let what = format!("{}/{}", lesson.id, at + 1);
            assert_eq!(visitor.beat(), at, "{what}");
            if beat.asks() {
                visitor.waits(&what, |session| session.lesson().is_asking());
                assert_eq!(visitor.at(), beat.ask_at, "{what}");
                // Playback is blocked until the question is answered, and a toast explains why.
                visitor.presses(&[" "]);
                assert_eq!(visitor.notice(), Some(key!("learn.first")), "{what}");
                assert!(visitor.session.lesson().is_secret() && !visitor.session.stage().playing);
                visitor.learns(LearnIntent::Guess(at % beat.options.len()));
                assert!(visitor.session.stage().playing, "{what}");
            }
            visitor.learns(LearnIntent::Skip);
            assert!(
                visitor.session.stage().learning.seen || !beat.asks(),
                "{what}"
            );
            visitor.learns(LearnIntent::Next);
        }
        assert!(visitor.session.stage().learning.beat().is_none());
        visitor.learns(LearnIntent::Next);
    }
    // The course wraps around after the last lesson, and progress survives into the next visit.
    assert_eq!(visitor.beat(), 0);
    let tomorrow = Way {
        device,
        ..Way::default()
    };
    let done = tomorrow.comes().session.completed_lessons().count();
    assert_eq!(done, lesson::all().len());
}

#[test]
fn an_answer_is_seen_without_a_click() {
    let mut visitor = asked(&[("lesson", "split")]);
    visitor.waits("the question", |session| session.lesson().is_asking());
    visitor.presses(&["1"]);
    assert_eq!(
        visitor.session.stage().learning.answer,
        Some(Answer::Guessed(0))
    );
    visitor.waits("the answer", |session| session.stage().learning.seen);
    assert!(!visitor.session.stage().playing);
    let kind = visitor.session.stage().shown.stage.scene.verdict.kind;
    assert_ne!(kind, VerdictKind::Idle);
}

#[test]
fn a_task_is_done_undone_and_done_again() {
    let tasks = |lesson: &&lesson::Lesson| {
        let task = lesson.task.as_ref();
        task.is_some_and(|task| !task.is_in_vain())
    };
    for lesson in lesson::all().iter().filter(tasks) {
        let mut visitor = asked(&[("lesson", &lesson.id)]);
        let before = visitor.hash();
        visitor.learns(LearnIntent::Task(0));
        assert_eq!(visitor.session.view(), View::Explore);
        let task = lesson
            .task
            .as_ref()
            .expect("lessons were filtered to those with a challenge");
        for planned in &task.solution {
            let reached = visitor.session.grant(Wish::GoToTime(planned.at));
            reached.expect("seeking should succeed");
            visitor.wants(Intent::Act(planned.action));
        }
        let done = |session: &Session| {
            let judgement = session.stage().grader.judgement();
            matches!(judgement, Judgement::Done { .. })
        };
        // Playback pauses at each property violation, so keep resuming it.
        while !done(&visitor.session) {
            visitor.wants(Intent::Play(true));
            let stops = |session: &Session| done(session) || !session.stage().playing;
            visitor.waits(&lesson.id, stops);
        }
        // Undo resets the grade. One more undo returns to the lesson, and redo returns to the
        // challenge.
        for _ in &task.solution {
            visitor.presses(&["z"]);
            assert_eq!(
                visitor.session.stage().grader.judgement(),
                Judgement::NotYet
            );
        }
        while visitor.session.stage().learning.task.is_some() {
            visitor.presses(&["z"]);
        }
        assert_eq!(visitor.hash(), before, "{}", lesson.id);
        visitor.presses(&["⇧z"]);
        assert_eq!(visitor.session.stage().learning.task, Some(0));
    }
}

#[test]
fn nothing_of_a_run_outlives_it() {
    let mut visitor = asked(&[("view", "explore")]);
    visitor.waits("the run to pass step 40", |session| {
        session.stage().shown.moment.step > 40
    });
    // Build up per-run state: a branch comparison, a partition selection and a layout.
    visitor.wants(Intent::GoToStep(20));
    visitor.wants(Intent::Act(Action::Kill(NodeId(1))));
    visitor.wants(Intent::Lanes(LaneIntent::Compare(BranchId(0))));
    assert!(visitor.session.stage().comparison.second().is_some());
    visitor.wants(Intent::Splitting(true));
    visitor.wants(Intent::Select(Selection::Nodes(NodeSet::all(2))));
    visitor.wants(Intent::Layout(Layout::Chart));
    let left = visitor.hash();

    // A run opened from the library starts with none of that state.
    let chosen = Rc::new(catalog::plain("raft"));
    visitor.wants(Intent::Use(Tool::Library));
    visitor.wants(Intent::Reopen(chosen));
    let stage = &visitor.session.stage();
    assert!(
        stage.comparison.second().is_none()
            && !stage.pointer.is_partitioning()
            && stage.pointer.armed().is_none()
    );
    assert_eq!(
        (stage.selection, stage.layout),
        (Selection::Nothing, Layout::Ring)
    );
    assert_eq!(visitor.session.panel(), Some(Panel::About));

    // Going back restores the comparison but not the partition mode.
    visitor.wants(Intent::TakeBackReopen);
    assert_eq!(visitor.hash(), left);
    let stage = &visitor.session.stage();
    assert!(stage.comparison.second().is_some() && !stage.pointer.is_partitioning());

    // An armed tool does not carry over into a lesson.
    visitor.wants(Intent::Select(Selection::Nothing));
    visitor.wants(Intent::Arm(Arm::Kill));
    assert_eq!(visitor.session.stage().pointer.armed(), Some(Arm::Kill));
    visitor.learns(LearnIntent::GoTo(Place { lesson: 2, beat: 0 }));
    visitor.wants(Intent::Select(Selection::Node(NodeId(0))));
    assert_eq!(visitor.condition(0), Condition::Up);
}

#[test]
fn escape_leaves_what_one_is_deepest_in() {
    let mut visitor = asked(&[("view", "explore")]);
    visitor.presses(&["1", "d", "s"]);
    assert!(visitor.session.stage().pointer.is_partitioning() && visitor.session.has_diagram());
    visitor.presses(&["Escape"]);
    assert!(!visitor.session.stage().pointer.is_partitioning() && visitor.session.has_diagram());
    visitor.presses(&["Escape"]);
    assert!(!visitor.session.has_diagram());
    assert_eq!(visitor.session.meaning("Escape", false), None);
}

#[test]
fn two_setups_are_compared_under_the_same_faults() {
    let mut visitor = asked(&[("view", "explore")]);
    visitor.presses(&["c"]);
    assert_eq!(visitor.session.stage().comparison.side(), Side::Second);
    let mut other = (*visitor.session.stage().focused().base.clone()).clone();
    other.broken_rules = vec![visitor.session.stage().shown.spec.rules[0].id.to_owned()];
    let change = Intent::Reopen(Rc::new(other));
    visitor.wants(Intent::SetUp(Side::Second, Box::new(change)));
    visitor.wants(Intent::Act(Action::Kill(NodeId(3))));
    visitor.waits("the run to pass step 60", |session| {
        session.stage().shown.moment.step > 60
    });
    let beside = visitor
        .session
        .stage()
        .comparison
        .second()
        .expect("a comparison is open");
    let down = beside.stage.shown.stage.nodes[3].condition;
    assert_eq!(down, Condition::Down);
    assert_eq!(beside.stage.run().moment().at, visitor.at());
    // The link includes the comparison, which also survives a change to the first run's settings.
    let link = visitor.link();
    visitor.wants(Intent::BreakRule(
        visitor.session.stage().shown.spec.rules[0].id,
        true,
    ));
    assert!(visitor.session.stage().comparison.second().is_some());
    let again = Way {
        link: Some(&link),
        ..Way::default()
    };
    let again = again.comes();
    assert_eq!(again.link(), link);
    assert!(again.session.stage().comparison.second().is_some());
}

#[test]
fn a_link_brings_back_the_moment_its_branches_and_its_question() {
    let mut visitor = asked(&[("lesson", "split")]);
    visitor.waits("the question", |session| session.lesson().is_asking());
    let asks = visitor.link();
    let there = Way {
        link: Some(&asks),
        ..Way::default()
    };
    let mut there = there.comes();
    there.waits("the same question", |session| session.lesson().is_asking());
    assert_eq!(there.hash(), visitor.hash());

    visitor.wants(Intent::View(View::Explore));
    visitor.wants(Intent::GoToStep(10));
    visitor.wants(Intent::Act(Action::Kill(NodeId(0))));
    let changed = visitor.link();
    let there = Way {
        link: Some(&changed),
        ..Way::default()
    };
    let there = there.comes();
    assert_eq!(there.link(), changed);
    assert_eq!(
        (there.hash(), there.condition(0)),
        (visitor.hash(), Condition::Down)
    );
    assert_eq!(there.session.stage().shown.lanes.len(), 2);

    // An invalid link returns an error and changes nothing.
    let before = visitor.hash();
    let broken = Address::parse("s=AAAA").expect("the fragment is well-formed");
    assert!(visitor.session.follow_link(&broken).is_err());
    assert_eq!(visitor.hash(), before);
}

#[test]
fn a_reload_goes_on_where_it_was() {
    let mut visitor = Way::default().comes();
    assert!(
        visitor.session.leave(0.0).is_none(),
        "the intro is not saved"
    );
    visitor.learns(LearnIntent::GoTo(Place { lesson: 3, beat: 1 }));
    visitor.waits("the question", |session| session.lesson().is_asking());
    visitor.wants(Intent::Layout(Layout::Chart));
    let left = visitor
        .session
        .leave(17.0)
        .expect("a lesson in progress is saved");
    let link = left.link.clone();
    let again = Way {
        link: Some(&link),
        left: Some(left),
        ..Way::default()
    };
    let again = again.comes();
    let same = |session: &Session| {
        (
            session.view(),
            session.stage().layout,
            session.stage().learning.clone(),
        )
    };
    assert_eq!(same(&again.session), same(&visitor.session));
    assert_eq!(again.hash(), visitor.hash());
    assert!(again.session.lesson().is_asking());
}

#[test]
fn a_page_around_moves_the_run_and_gets_the_keys() {
    let link = {
        let mut author = asked(&[("view", "explore")]);
        author.waits("the run to pass step 30", |session| {
            session.stage().shown.moment.step > 30
        });
        author.wants(Intent::GoToStart);
        author.link()
    };
    let frame = Way {
        link: Some(&link),
        embedded: Some(Frame { takes_keys: false }),
        ..Way::default()
    };
    let mut frame = frame.comes();
    assert!(!frame.session.stage().playing);
    // Clicker keys go to the embedding page. Playback keys still control the run.
    assert_eq!(frame.session.meaning("PageDown", false), None);
    assert_eq!(frame.session.meaning("/", false), None);
    assert_eq!(frame.session.meaning(" ", false), Some(Intent::TogglePlay));
    frame.presses(&["PageDown"]);
    assert_eq!(
        frame.effects.pop(),
        Some(Effect::PassOn("PageDown".to_owned()))
    );
    let grant = |frame: &mut Visitor, wish| {
        frame
            .session
            .grant(wish)
            .expect("the command should succeed")
    };
    grant(&mut frame, Wish::GoToTime(Micros::from_millis(800)));
    assert_eq!(frame.at(), Micros::from_millis(800));
    grant(&mut frame, Wish::Next);
    frame.waits("the next stop", |session| !session.stage().playing);
    assert!(frame.at() > Micros::from_millis(800));
    grant(&mut frame, Wish::Previous);
    assert!(frame.session.grant(Wish::Lane(BranchId(9))).is_err());
    grant(
        &mut frame,
        Wish::Open(Box::new(
            fragment(&link).expect("the link has a valid fragment"),
        )),
    );
    assert_eq!(frame.at(), Micros::ZERO);
}

#[test]
fn a_first_visitor_finds_out_how_many_nodes_can_fail() {
    let told = |session: &Session| {
        let told = session.intro_prompt();
        told.map(|told| render(&told.what, Lang::En))
            .unwrap_or_default()
    };
    let number = |session: &Session| intro::decided(&session.stage().shown.stage);
    let counts = |visitor: &mut Visitor, so: bool| {
        let (at, before) = (visitor.at(), number(&visitor.session));
        visitor.waits("700 simulated ms to pass", |session| {
            session.stage().run().moment().at > at.plus(Micros::from_millis(700))
        });
        let told = told(&visitor.session);
        assert_eq!(number(&visitor.session) > before, so, "{told}");
    };
    let device = Rc::new(Device::default());
    let comes = || {
        let device = device.clone();
        let way = Way {
            device,
            ..Way::default()
        };
        way.comes()
    };
    let mut visitor = comes();
    assert!(!visitor.session.stage().shown.stage.is_split());
    counts(&mut visitor, true);
    // The counter keeps advancing even if the leader is among the crashed nodes.
    visitor.presses(&["1"]);
    counts(&mut visitor, true);
    visitor.presses(&["2"]);
    counts(&mut visitor, true);
    assert_eq!(told(&visitor.session), "Still counting.");
    visitor.presses(&["3"]);
    counts(&mut visitor, false);
    assert_eq!(told(&visitor.session), "Now it waits.");
    visitor.presses(&["1"]);
    counts(&mut visitor, true);
    assert_eq!(told(&visitor.session), "Nothing was lost.");
    visitor.presses(&["2", "3", "s"]);
    counts(&mut visitor, true);
    assert_eq!(told(&visitor.session), "3 go on.");

    visitor.presses(&["o"]);
    assert!(visitor.session.stage().overlap.is_some());
    visitor.wants(Intent::Overlap(OverlapIntent::Close));
    counts(&mut visitor, true);
    // The course starts at its first lesson, and the next visit resumes there.
    visitor.wants(Intent::View(View::Learn));
    assert_eq!(
        visitor.session.stage().learning.place(),
        Some(Place::default())
    );
    visitor.learns(LearnIntent::Next);
    let place = visitor.session.stage().learning.place();
    let again = comes().session;
    assert!(again.stage().mode.intro().is_none());
    assert_eq!(again.stage().learning.place(), place);
}

#[test]
fn what_the_first_page_does_by_itself_ends_with_a_touch() {
    let mut visitor = Way::default().comes();
    let down = |session: &Session| 5 - session.stage().shown.stage.up().len();
    visitor.waits("the demo to crash a node", |session| down(session) == 1);
    visitor.waits("the demo to restart the node", |session| down(session) == 0);
    visitor.waits("the demo to crash a node again", |session| {
        down(session) == 1
    });
    visitor.presses(&["1"]);
    visitor.waits("exactly one node to be down", |session| down(session) == 1);
    let stage = &visitor.session.stage().shown.stage;
    assert_eq!(stage.nodes[0].condition, Condition::Down);
    // The demonstration has stopped: no node crashes or restarts on its own.
    let at = visitor.at();
    visitor.waits("3 simulated seconds to pass", |session| {
        assert_eq!(down(session), 1);
        session.stage().run().moment().at > at.plus(Micros::from_millis(3_000))
    });
}
