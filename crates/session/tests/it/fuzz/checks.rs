//! The invariants that the fuzzer checks, and the read-only queries that the UI renders from.

use std::hint::black_box;

use quorate_core::i18n::render;
use quorate_core::localized::LocalizedMsg;
use quorate_run::RunPosition;
use quorate_session::navigation::parse_query;
use quorate_session::practice::{Practice, Round};
use quorate_session::share::ShareTab;
use quorate_session::{Activity, Hidden, Modal, Panel, Selection, Session, View};
use quorate_sim::scenario::Scenario;
use quorate_view::message_detail;

pub fn after_step(session: &Session) {
    run_queries(session);

    let (panels, position) = (&session.active_run().panels, &session.active_run().position);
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
    assert_eq!(
        position.lecture().is_some(),
        position.lecture_slide().is_some(),
        "the current slide of the lecture does not exist"
    );
    activity_matches_view(session);
    if let Some(toast) = session.toasts().latest() {
        check_message(session, &toast.text);
    }
}

fn activity_matches_view(session: &Session) {
    let (active, view) = (session.active_run(), session.view());
    let is_in_course = active.position.lecture().is_some()
        || active
            .position
            .step()
            .is_none_or(|step| step.scenario == *active.initial_scenario);
    match &active.activity {
        Activity::Sandbox => assert!(
            view == View::Explore || !is_in_course,
            "the lesson is inactive"
        ),
        Activity::Lesson => assert!(
            view != View::Explore && is_in_course,
            "the lesson is not shown"
        ),
        Activity::Intro(_) => assert_eq!(view, View::Learn),
        Activity::Practice(practice) => {
            assert_ne!(view, View::Learn, "a lesson covers the question");
            if practice.is_at_decision() && !active.is_replaying() {
                assert!(!active.playing, "the run plays past a decision");
                assert_eq!(
                    Some(active.panels.hidden),
                    practice.node().map(Hidden::UnknownTo),
                    "other nodes are visible"
                );
            }
        }
        Activity::Challenge(attempt) => {
            let challenge = active.position.lesson.challenges().nth(attempt.index());
            assert_eq!(
                challenge,
                Some(attempt.challenge()),
                "the challenge is from another lesson"
            );
        }
        Activity::Figure(_) => {
            assert_ne!(view, View::Learn, "a lesson covers the questions");
            assert!(
                !active.playing && !active.is_modified(),
                "a figure hides its run"
            );
        }
        Activity::Task(_) => {}
    }
}

/// Checks that the URL in the address bar opens the current view.
pub fn address_matches_view(session: &Session, url: &str) {
    // Skip links and files, whose view depends on their contents.
    if url.contains('#') || url.contains(".json") {
        return;
    }
    let query = parse_query(url);
    let has = |name: &str| query.contains_key(name);
    let view = match query.get("view") {
        Some(view) => view.as_str(),
        None if has("lecture") => View::Present.id(),
        None if has("task") || has("challenge") || has("practice") => View::Explore.id(),
        None => View::Learn.id(),
    };
    assert_eq!(view, session.view().id(), "{url}");
    assert_eq!(query.is_empty(), session.intro_prompt().is_some(), "{url}");
}

pub fn after_frame(session: &Session) {
    assert!(
        !(session.active_run().is_asking() && session.active_run().playing),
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
        active.hidden(),
        active.option_count(),
        session.is_busy(),
        session.grading().status(),
        session.other_program_versions(),
        &active.position.failed_assertions,
        session.closing_lecture(),
        active.comparison.differences(&active.panels.cluster),
        quorate_session::search::faulty_line(active),
        active.next_value(),
        active.position.next(),
    ));
    if let Some(message) = session.search().program_status(active) {
        check_message(session, &message);
    }
    if let Some(check) = active
        .activity
        .task()
        .and_then(|attempt| attempt.check.as_ref())
    {
        check_message(session, &check.summary());
    }
    if let Some(intro) = session.intro_prompt() {
        check_message(session, &intro.headline);
    }
    if let Some(replay) = active.counterexample() {
        check_message(session, &replay.caption(active.panels.position.at).0);
    }
    if let Selection::Message(id) = active.selection {
        black_box(message_detail(focused.run(), id));
    }
    if let Some(overlay) = &active.intersection {
        let picker = overlay.picker();
        check_message(session, &picker.card_text().heading);
        black_box((picker.render_data(), picker.requirement_labels()));
    }
    if session.panel() == Some(Panel::Inspect) {
        black_box(active.step_rules());
    }
    if session.embedded().is_some() {
        black_box((
            session.narration().can_go_forward(),
            session.narration().can_go_back(),
        ));
    }
    if *session.modal() == Modal::Progress {
        black_box(session.progress());
    }
    if session.modal().share_tab() == Some(ShareTab::Files) {
        black_box(session.narration().animation_captions());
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

/// The state that a link or a reload must preserve.
pub struct Snapshot {
    scenario: Scenario,
    position: RunPosition,
    /// The hash of the run, which is equal for equal runs.
    hash: u64,
    view: View,
    task_id: Option<String>,
    round: Option<Round>,
}

impl Snapshot {
    pub fn of(session: &Session) -> Snapshot {
        let run = session.active_run().run();
        let attempt = session.activity().task();
        Snapshot {
            scenario: run.scenario(),
            position: run.position(),
            hash: run.hash(),
            view: session.view(),
            task_id: attempt.map(|attempt| attempt.task.id.clone()),
            round: session.practice().and_then(Practice::round).cloned(),
        }
    }

    /// A link may restart a question or a task, so only the protocol is certain to be the same.
    pub fn check_followed_link(&self, session: &Session) {
        let after = Snapshot::of(session);
        assert_eq!(after.scenario.protocol, self.scenario.protocol);
    }

    pub fn check_reloaded(&self, session: &Session) {
        let after = Snapshot::of(session);
        assert_eq!(after.view, self.view, "reload changed the view");
        assert_eq!(after.scenario, self.scenario, "reload changed the scenario");
        assert_eq!(after.position, self.position, "reload moved the cursor");
        assert_eq!(after.hash, self.hash, "reload changed the history");
        assert_eq!(after.task_id, self.task_id, "reload changed the task");
        assert!(after.round == self.round, "reload changed the round");
    }
}
