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
use quorate_course::exercise::challenge::ChallengeStatus;
use quorate_course::lesson::{self, StepIndex};
use quorate_protocols::view_model::{NodeStatus, StatusKind};
use quorate_render::stage::intro;
use quorate_run::view_model::BranchId;
use quorate_session::course::position::Answer;
use quorate_session::intersection::IntersectionIntent;
use quorate_session::share::embed::{EmbedCommand, EmbedConfig};
use quorate_session::share::url::UrlFragment;
use quorate_session::{
    BranchIntent, BrowserEffect, Intent, LearnIntent, Panel, PendingTool, Selection, Session, Side,
    Tool, View,
};
use quorate_sim::action::Action;
use quorate_sim::scenario::catalog;
use quorate_sim::scenario::file::LayoutName;
use user::{Launch, MemoryStorage, TestUser, open_with_query, parse_fragment};

#[test]
fn all_lessons_play_to_completion() {
    let storage = Rc::new(MemoryStorage::default());
    let first = lesson::all()[0].id.as_str();
    let mut user = Launch {
        query: &[("lesson", first)],
        storage: storage.clone(),
        ..Launch::default()
    }
    .open();
    for (lesson_index, lesson) in lesson::all().iter().enumerate() {
        assert_eq!(
            user.session.active_run().position.lesson.built_in_index(),
            Some(lesson_index)
        );
        for (index, step) in lesson.steps.iter().enumerate() {
            let label = format!("{}/{}", lesson.id, index + 1);
            assert_eq!(user.step_index(), index, "{label}");
            if step.has_question() {
                user.wait_for(&label, |session| session.lesson().is_asking());
                assert_eq!(user.now(), step.ask_at, "{label}");
                // Playback is blocked until the question is answered, and a toast explains why.
                user.press_keys(&[" "]);
                assert_eq!(user.toast_key(), Some(key!("learn.guess_first")), "{label}");
                assert!(
                    user.session.lesson().is_answer_hidden() && !user.session.active_run().playing
                );
                user.dispatch_learn(LearnIntent::Guess(index % step.options.len()));
                assert!(user.session.active_run().playing, "{label}");
            }
            user.dispatch_learn(LearnIntent::Skip);
            assert!(
                user.session.active_run().position.answer_shown || !step.has_question(),
                "{label}"
            );
            user.dispatch_learn(LearnIntent::Next);
        }
        assert!(user.session.active_run().position.step().is_none());
        user.dispatch_learn(LearnIntent::Next);
    }
    // The course wraps around after the last lesson, and progress survives into the next visit.
    assert_eq!(user.step_index(), 0);
    let next_visit = Launch {
        storage,
        ..Launch::default()
    };
    let completed = next_visit.open().session.completed_lessons().count();
    assert_eq!(completed, lesson::all().len());
}

#[test]
fn answering_plays_to_the_result_and_pauses() {
    let mut user = open_with_query(&[("lesson", "split")]);
    user.wait_for("the question", |session| session.lesson().is_asking());
    user.press_keys(&["1"]);
    assert_eq!(
        user.session.active_run().position.answer,
        Some(Answer::Guessed(0))
    );
    user.wait_for("the answer", |session| {
        session.active_run().position.answer_shown
    });
    assert!(!user.session.active_run().playing);
    let kind = user.session.active_run().panels.cluster.summary.status.kind;
    assert_ne!(kind, StatusKind::Idle);
}

#[test]
fn solved_challenge_can_be_undone_and_reentered() {
    let has_solvable_challenge = |lesson: &&lesson::Lesson| {
        let challenge = lesson.challenge.as_ref();
        challenge.is_some_and(|challenge| !challenge.is_impossible())
    };
    for lesson in lesson::all().iter().filter(has_solvable_challenge) {
        let mut user = open_with_query(&[("lesson", &lesson.id)]);
        let before = user.hash();
        user.dispatch_learn(LearnIntent::StartChallenge(0));
        assert_eq!(user.session.view(), View::Explore);
        let challenge = lesson
            .challenge
            .as_ref()
            .expect("lessons were filtered to those with a challenge");
        for planned in &challenge.solution {
            let reached = user
                .session
                .handle_command(EmbedCommand::GoToTime(planned.at));
            reached.expect("seeking should succeed");
            user.dispatch(Intent::ApplyAction(planned.action));
        }
        let is_solved = |session: &Session| {
            let status = session.active_run().grader.status();
            matches!(status, ChallengeStatus::Solved { .. })
        };
        // Playback pauses at each property violation, so keep resuming it.
        while !is_solved(&user.session) {
            user.dispatch(Intent::Play(true));
            let is_stopped =
                |session: &Session| is_solved(session) || !session.active_run().playing;
            user.wait_for(&lesson.id, is_stopped);
        }
        // Undo resets the grade. One more undo returns to the lesson, and redo returns to the
        // challenge.
        for _ in &challenge.solution {
            user.press_keys(&["z"]);
            assert_eq!(
                user.session.active_run().grader.status(),
                ChallengeStatus::Unsolved
            );
        }
        while user.session.active_run().position.challenge.is_some() {
            user.press_keys(&["z"]);
        }
        assert_eq!(user.hash(), before, "{}", lesson.id);
        user.press_keys(&["⇧z"]);
        assert_eq!(user.session.active_run().position.challenge, Some(0));
    }
}

#[test]
fn per_run_state_does_not_leak_into_next_run() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.wait_for("the run to pass step 40", |session| {
        session.active_run().panels.position.step > 40
    });
    // Build up per-run state: a branch comparison, a partition selection and a layout.
    user.dispatch(Intent::GoToStep(20));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
    user.dispatch(Intent::Branches(BranchIntent::Compare(BranchId(0))));
    assert!(user.session.active_run().comparison.second().is_some());
    user.dispatch(Intent::PartitionMode(true));
    user.dispatch(Intent::Select(Selection::Nodes(NodeSet::all(2))));
    user.dispatch(Intent::Layout(LayoutName::Chart));
    let previous_hash = user.hash();

    // A run opened from the library starts with none of that state.
    let scenario = Rc::new(catalog::default_for_protocol("raft"));
    user.dispatch(Intent::OpenTool(Tool::Library));
    user.dispatch(Intent::OpenScenario(scenario));
    let active = &user.session.active_run();
    assert!(
        active.comparison.second().is_none()
            && !active.pointer.is_partitioning()
            && active.pointer.armed().is_none()
    );
    assert_eq!(
        (active.selection, active.layout),
        (Selection::Nothing, LayoutName::Ring)
    );
    assert_eq!(user.session.panel(), Some(Panel::About));

    // Going back restores the comparison but not the partition mode.
    user.dispatch(Intent::RestorePreviousRun);
    assert_eq!(user.hash(), previous_hash);
    let active = &user.session.active_run();
    assert!(active.comparison.second().is_some() && !active.pointer.is_partitioning());

    // An armed tool does not carry over into a lesson.
    user.dispatch(Intent::Select(Selection::Nothing));
    user.dispatch(Intent::ArmTool(PendingTool::Kill));
    assert_eq!(
        user.session.active_run().pointer.armed(),
        Some(PendingTool::Kill)
    );
    user.dispatch_learn(LearnIntent::GoTo(StepIndex { lesson: 2, step: 0 }));
    user.dispatch(Intent::Select(Selection::Node(NodeId(0))));
    assert_eq!(user.node_status(0), NodeStatus::Up);
}

#[test]
fn escape_leaves_innermost_mode() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.press_keys(&["1", "d", "s"]);
    assert!(user.session.active_run().pointer.is_partitioning() && user.session.has_diagram());
    user.press_keys(&["Escape"]);
    assert!(!user.session.active_run().pointer.is_partitioning() && user.session.has_diagram());
    user.press_keys(&["Escape"]);
    assert!(!user.session.has_diagram());
    assert_eq!(user.session.intent_for_key("Escape", false), None);
}

#[test]
fn compared_runs_share_faults() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.press_keys(&["c"]);
    assert_eq!(user.session.active_run().comparison.side(), Side::Second);
    let mut second_setup = (*user.session.active_run().focused().base.clone()).clone();
    second_setup.disabled_rules = vec![
        user.session.active_run().panels.protocol.rules[0]
            .id
            .to_owned(),
    ];
    let change = Intent::OpenScenario(Rc::new(second_setup));
    user.dispatch(Intent::Configure(Side::Second, Box::new(change)));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(3))));
    user.wait_for("the run to pass step 60", |session| {
        session.active_run().panels.position.step > 60
    });
    let second = user
        .session
        .active_run()
        .comparison
        .second()
        .expect("a comparison is open");
    let down = second.active.panels.cluster.nodes[3].status;
    assert_eq!(down, NodeStatus::Down);
    assert_eq!(second.active.run().position().at, user.now());
    // The link includes the comparison, which also survives a change to the first run's settings.
    let link = user.link();
    user.dispatch(Intent::DisableRule(
        user.session.active_run().panels.protocol.rules[0].id,
        true,
    ));
    assert!(user.session.active_run().comparison.second().is_some());
    let reopened = Launch {
        link: Some(&link),
        ..Launch::default()
    };
    let reopened = reopened.open();
    assert_eq!(reopened.link(), link);
    assert!(reopened.session.active_run().comparison.second().is_some());
}

#[test]
fn link_restores_position_branches_and_question() {
    let mut user = open_with_query(&[("lesson", "split")]);
    user.wait_for("the question", |session| session.lesson().is_asking());
    let question_link = user.link();
    let recipient = Launch {
        link: Some(&question_link),
        ..Launch::default()
    };
    let mut recipient = recipient.open();
    recipient.wait_for("the same question", |session| session.lesson().is_asking());
    assert_eq!(recipient.hash(), user.hash());

    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::GoToStep(10));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(0))));
    let modified_link = user.link();
    let recipient = Launch {
        link: Some(&modified_link),
        ..Launch::default()
    };
    let recipient = recipient.open();
    assert_eq!(recipient.link(), modified_link);
    assert_eq!(
        (recipient.hash(), recipient.node_status(0)),
        (user.hash(), NodeStatus::Down)
    );
    assert_eq!(recipient.session.active_run().panels.branches.len(), 2);

    // An invalid link returns an error and changes nothing.
    let before = user.hash();
    let invalid = UrlFragment::parse("s=AAAA").expect("the fragment is well-formed");
    assert!(user.session.follow_link(&invalid).is_err());
    assert_eq!(user.hash(), before);
}

#[test]
fn reload_restores_session() {
    let mut user = Launch::default().open();
    assert!(
        user.session.save_state(0.0).is_none(),
        "the intro is not saved"
    );
    user.dispatch_learn(LearnIntent::GoTo(StepIndex { lesson: 3, step: 1 }));
    user.wait_for("the question", |session| session.lesson().is_asking());
    user.dispatch(Intent::Layout(LayoutName::Chart));
    let saved = user
        .session
        .save_state(17.0)
        .expect("a lesson in progress is saved");
    let link = saved.link.clone();
    let reopened = Launch {
        link: Some(&link),
        saved_state: Some(saved),
        ..Launch::default()
    };
    let reopened = reopened.open();
    let state_of = |session: &Session| {
        (
            session.view(),
            session.active_run().layout,
            session.active_run().position.clone(),
        )
    };
    assert_eq!(state_of(&reopened.session), state_of(&user.session));
    assert_eq!(reopened.hash(), user.hash());
    assert!(reopened.session.lesson().is_asking());
}

#[test]
fn embedding_page_controls_run_and_receives_clicker_keys() {
    let link = {
        let mut author = open_with_query(&[("view", "explore")]);
        author.wait_for("the run to pass step 30", |session| {
            session.active_run().panels.position.step > 30
        });
        author.dispatch(Intent::GoToStart);
        author.link()
    };
    let embedded = Launch {
        link: Some(&link),
        embedded: Some(EmbedConfig {
            captures_keys: false,
        }),
        ..Launch::default()
    };
    let mut embedded = embedded.open();
    assert!(!embedded.session.active_run().playing);
    // Clicker keys go to the embedding page. Playback keys still control the run.
    assert_eq!(embedded.session.intent_for_key("PageDown", false), None);
    assert_eq!(embedded.session.intent_for_key("/", false), None);
    assert_eq!(
        embedded.session.intent_for_key(" ", false),
        Some(Intent::TogglePlay)
    );
    embedded.press_keys(&["PageDown"]);
    assert_eq!(
        embedded.effects.pop(),
        Some(BrowserEffect::ForwardKey("PageDown".to_owned()))
    );
    let send = |embedded: &mut TestUser, command| {
        embedded
            .session
            .handle_command(command)
            .expect("the command should succeed")
    };
    send(
        &mut embedded,
        EmbedCommand::GoToTime(Micros::from_millis(800)),
    );
    assert_eq!(embedded.now(), Micros::from_millis(800));
    send(&mut embedded, EmbedCommand::Next);
    embedded.wait_for("the next stop", |session| !session.active_run().playing);
    assert!(embedded.now() > Micros::from_millis(800));
    send(&mut embedded, EmbedCommand::Previous);
    assert!(
        embedded
            .session
            .handle_command(EmbedCommand::SwitchBranch(BranchId(9)))
            .is_err()
    );
    send(
        &mut embedded,
        EmbedCommand::Open(Box::new(
            parse_fragment(&link).expect("the link has a valid fragment"),
        )),
    );
    assert_eq!(embedded.now(), Micros::ZERO);
}

#[test]
fn intro_counter_advances_only_with_majority() {
    let prompt = |session: &Session| {
        let prompt = session.intro_prompt();
        prompt
            .map(|prompt| render(&prompt.headline, Lang::En))
            .unwrap_or_default()
    };
    let counter = |session: &Session| intro::committed_value(&session.active_run().panels.cluster);
    let assert_counting = |user: &mut TestUser, expected: bool| {
        let (start, before) = (user.now(), counter(&user.session));
        user.wait_for("700 simulated ms to pass", |session| {
            session.active_run().run().position().at
                > start.saturating_add(Micros::from_millis(700))
        });
        let prompt = prompt(&user.session);
        assert_eq!(counter(&user.session) > before, expected, "{prompt}");
    };
    let storage = Rc::new(MemoryStorage::default());
    let visit = || {
        let storage = storage.clone();
        let launch = Launch {
            storage,
            ..Launch::default()
        };
        launch.open()
    };
    let mut user = visit();
    assert!(!user.session.active_run().panels.cluster.is_partitioned());
    assert_counting(&mut user, true);
    // The counter keeps advancing even if the leader is among the crashed nodes.
    user.press_keys(&["1"]);
    assert_counting(&mut user, true);
    user.press_keys(&["2"]);
    assert_counting(&mut user, true);
    assert_eq!(prompt(&user.session), "Still counting.");
    user.press_keys(&["3"]);
    assert_counting(&mut user, false);
    assert_eq!(prompt(&user.session), "Now it waits.");
    user.press_keys(&["1"]);
    assert_counting(&mut user, true);
    assert_eq!(prompt(&user.session), "Nothing was lost.");
    user.press_keys(&["2", "3", "s"]);
    assert_counting(&mut user, true);
    assert_eq!(prompt(&user.session), "3 go on.");

    user.press_keys(&["o"]);
    assert!(user.session.active_run().intersection.is_some());
    user.dispatch(Intent::Intersection(IntersectionIntent::Close));
    assert_counting(&mut user, true);
    // The course starts at its first lesson, and the next visit resumes there.
    user.dispatch(Intent::View(View::Learn));
    assert_eq!(
        user.session.active_run().position.built_in_step(),
        Some(StepIndex::default())
    );
    user.dispatch_learn(LearnIntent::Next);
    let step = user.session.active_run().position.built_in_step();
    let reopened = visit().session;
    assert!(reopened.active_run().mode.intro().is_none());
    assert_eq!(reopened.active_run().position.built_in_step(), step);
}

#[test]
fn interaction_ends_intro_demo() {
    let mut user = Launch::default().open();
    let down = |session: &Session| 5 - session.active_run().panels.cluster.running_nodes().len();
    user.wait_for("the demo to crash a node", |session| down(session) == 1);
    user.wait_for("the demo to restart the node", |session| down(session) == 0);
    user.wait_for("the demo to crash a node again", |session| {
        down(session) == 1
    });
    user.press_keys(&["1"]);
    user.wait_for("exactly one node to be down", |session| down(session) == 1);
    let cluster = &user.session.active_run().panels.cluster;
    assert_eq!(cluster.nodes[0].status, NodeStatus::Down);
    // The demonstration has stopped: no node crashes or restarts on its own.
    let start = user.now();
    user.wait_for("3 simulated seconds to pass", |session| {
        assert_eq!(down(session), 1);
        session.active_run().run().position().at > start.saturating_add(Micros::from_millis(3_000))
    });
}
