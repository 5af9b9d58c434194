//! The invariants that the fuzzer checks, and the read-only queries that the UI renders from.

use std::hint::black_box;

use quorate_classroom::activity::{Activity, Scene};
use quorate_classroom::editor::state::verification;
use quorate_classroom::extension::{ClassroomSession as _, dialogs};
use quorate_classroom::lesson::state::position::CoursePosition;
use quorate_core::i18n::render;
use quorate_core::localized::LocalizedMsg;
use quorate_session::navigation::parse_query;
use quorate_session::share::ShareTab;
use quorate_session::{Hidden, Modal, Panel, Selection, Session, View};
use quorate_view::diagram::message_detail;

pub fn after_step(session: &Session) {
    run_queries(session);

    let panels = session.active_run().panels();
    assert!(
        panels.position.step <= panels.end.step,
        "the cursor is past the end of the run"
    );
    assert!(
        panels
            .branches
            .iter()
            .any(|branch| branch.id == panels.branch),
        "the current branch does not exist"
    );
    let active = session.active_run();
    let actions = active.actions().iter().map(|entry| &entry.timed_action);
    assert!(
        actions.eq(active.run().schedule()),
        "the run is not that of the document"
    );
    if session.has_extension() {
        run_classroom_queries(session);
        activity_matches_view(session);
    } else {
        assert_ne!(session.view(), View::Guided, "the guided view is empty");
    }
    if let Some(toast) = session.toasts().latest() {
        check_message(session, &toast.text);
    }
}

fn activity_matches_view(session: &Session) {
    let scene = session.scene();
    let view = session.view();
    let Scene {
        active,
        position,
        activity,
        is_step_run,
        ..
    } = scene;
    let lecture = position.and_then(CoursePosition::lecture);
    assert_eq!(
        lecture.is_some(),
        scene.lecture_slide().is_some(),
        "the current slide of the lecture does not exist"
    );
    let step_scenario = scene.step().map(|step| &step.scenario);
    // A text slide covers an idle cluster.
    let is_text = lecture.is_some() && step_scenario.is_none();
    let mut scenario = (**active.initial_scenario()).clone();
    // A what-if may have switched a rule, but the run then no longer passes for the step.
    if let Some(step_scenario) = step_scenario.filter(|_| !scene.is_step_unchanged()) {
        scenario
            .disabled_rules
            .clone_from(&step_scenario.disabled_rules);
    }
    assert!(
        !is_step_run || is_text || step_scenario == Some(&scenario),
        "the run is not that of its step"
    );
    assert!(
        view != View::Guided || position.is_some(),
        "the Learn view has no lesson"
    );
    let is_at_end = position.is_some() && scene.step().is_none();
    let is_in_course = lecture.is_some() || is_at_end || is_step_run;
    if session.classroom().page.is_some() {
        assert_eq!(
            view,
            View::Explore,
            "a page covers a lesson or a presentation"
        );
        assert!(!active.is_playing(), "a run plays behind a page");
    }
    // The end of a lesson has no run, so a presentation may be about something else.
    let is_after_lesson = view == View::Present && is_at_end;
    match activity {
        Activity::Sandbox => assert!(
            view == View::Explore || !is_in_course || is_after_lesson,
            "the lesson is inactive"
        ),
        Activity::Lesson => assert!(
            view != View::Explore && is_in_course,
            "the lesson is not shown"
        ),
        Activity::Practice(practice) => {
            assert_ne!(view, View::Guided, "a lesson covers the question");
            if practice.is_at_decision() && !active.is_replaying() {
                assert!(!active.is_playing(), "the run plays past a decision");
                assert_eq!(
                    Some(active.panels().hidden),
                    practice.node().map(Hidden::UnknownTo),
                    "other nodes are visible"
                );
            }
        }
        Activity::Challenge(attempt) => {
            let challenge = position.and_then(|it| it.lesson.challenges().nth(attempt.index()));
            assert_eq!(
                challenge,
                Some(attempt.challenge()),
                "the challenge is from another lesson"
            );
        }
        Activity::Figure(_) => {
            assert_ne!(view, View::Guided, "a lesson covers the questions");
            assert!(
                !active.is_playing() && !active.is_modified(),
                "a figure hides its run"
            );
        }
        Activity::Task(_) => {}
    }
}

/// Checks that the URL in the address bar opens the current view.
pub fn address_matches_view(session: &Session, url: &str, has_classroom: bool) {
    // Skip links and files, whose view depends on their contents.
    if url.contains('#') || url.contains(".json") {
        return;
    }
    let mut query = parse_query(url);
    if !has_classroom {
        // The visualizer keeps parameters that it does not know, without acting on them.
        query.retain(|name, _| !["lecture", "lesson", "practice", "task"].contains(&name.as_str()));
    }
    let has = |name: &str| query.contains_key(name);
    let view = match query.get("view") {
        Some(view) => view.as_str(),
        None if has("lecture") => View::Present.id(),
        None if has("page") || has("task") || has("challenge") || has("practice") => {
            View::Explore.id()
        }
        None => View::Guided.id(),
    };
    assert_eq!(view, session.view().id(), "{url}");
    assert!(!query.is_empty(), "{url}");
}

pub fn after_frame(session: &Session) {
    assert!(
        !(session.active_run().is_asking() && session.active_run().is_playing()),
        "the run plays while a question waits for its answer"
    );
}

fn check_message(session: &Session, message: &LocalizedMsg) {
    let text = render(message, session.lang());
    assert!(!text.is_empty(), "{message:?} has no text");
}

/// Calls the session's read-only methods in the same way as the UI does on every render.
fn run_queries(session: &Session) {
    let active = session.active_run();
    let focused = session.active_run().focused();
    black_box((
        session.run_name(),
        session.caption(),
        session.sentence(active.own_pane()),
        active.hold(),
        active.hidden(),
        session.is_busy(),
        active.differences(),
        active.next_value(),
    ));
    if let Some(replay) = active.counterexample() {
        check_message(session, &replay.caption(active.panels().position.at).0);
    }
    if let Selection::Message(id) = active.selection() {
        black_box(message_detail(focused.run(), id));
    }
    if session.panel() == Some(Panel::Inspect) {
        black_box(active.step_rules());
    }
    if session.embedded().is_some() {
        black_box((
            session.narrator().can_go_forward(),
            session.narrator().can_go_back(),
        ));
    }
    if session.modal().share_tab() == Some(ShareTab::Files) {
        black_box(session.narrator().animation_captions());
    }
    if let Some(share_state) = session.modal().share_state() {
        black_box((share_state.link(), share_state.is_within_limit()));
    }
    if *session.modal() == Modal::Search {
        black_box((
            session.search().found_nothing_in(active.run()),
            session.search().targets(active.run()),
        ));
        black_box(session.search().state().applicable_budgets());
    }
}

fn run_classroom_queries(session: &Session) {
    let classroom = session.classroom();
    let scene = session.scene();
    black_box((
        scene.option_count(),
        scene.slide_caption(session.presets()),
        scene.other_program_versions(&classroom.programs),
        scene.position.map(CoursePosition::next),
        classroom.course_place(),
        classroom.grading.status(),
        scene.closing_lecture(),
        verification::faulty_line(scene),
    ));
    if let Some(message) = verification::status(session.search(), scene) {
        check_message(session, &message);
    }
    if let Some(check) = scene
        .activity
        .task()
        .and_then(|attempt| attempt.check.as_ref())
    {
        check_message(session, &check.summary());
    }
    if let Some(overlay) = scene.intersection {
        let picker = overlay.picker();
        check_message(session, &picker.card_text().heading);
        black_box((picker.render_data(), picker.requirement_labels()));
        if let Some(result) = picker.design.as_ref().map(|design| design.result()) {
            assert_eq!(picker.rule, result.rule, "the picture and the table differ");
            black_box((result.rows(), result.conditions()));
        }
    }
    if *session.modal() == dialogs::PROGRESS {
        black_box(session.classroom().progress());
    }
}
