//! The invariants that the fuzzer checks, and the read-only queries that the UI renders from.

use std::hint::black_box;

use quorate_core::i18n::render;
use quorate_core::localized::Say;
use quorate_run::view_model::Moment;
use quorate_session::{Modal, Selection, Session, View};
use quorate_sim::scenario::Scenario;

pub fn after_step(session: &Session) {
    run_queries(session);

    let (shown, learning) = (&session.stage().shown, &session.stage().learning);
    assert!(
        shown.moment.step <= shown.end.step,
        "the cursor is past the end of the run"
    );
    assert!(
        shown.lanes.iter().any(|lane| lane.id == shown.lane),
        "the current branch does not exist"
    );
    assert_eq!(
        learning.task.is_some(),
        learning.task().is_some(),
        "the current challenge does not exist"
    );
    assert_eq!(
        learning.lecture().is_some(),
        learning.of_lecture().is_some(),
        "the current slide of the lecture does not exist"
    );
    if let Some(toast) = session.toasts().latest() {
        check_message(session, &toast.text);
    }
}

pub fn after_frame(session: &Session) {
    assert!(
        !(session.lesson().is_asking() && session.stage().playing),
        "the run plays while a question waits for its answer"
    );
}

fn check_message(session: &Session, message: &Say) {
    let text = render(message, session.lang());
    assert!(!text.is_empty(), "{message:?} has no text");
}

/// Calls what the UI calls on every render, under the same conditions.
fn run_queries(session: &Session) {
    let stage = session.stage();
    let looked_at = session.stage().focused();
    black_box((
        session.run_name(),
        session.narration().caption(),
        session.lesson().asks_at(),
        session.lesson().option_count(),
        session.lesson().is_secret(),
        session.is_busy(),
        stage.learning.unproven(),
        session.closing_lecture(),
        stage.comparison.differences(&stage.shown.stage),
        session.search().verification().faulty_line(stage),
        stage.next_value(),
        stage.learning.next(),
    ));
    if let Some(message) = session.search().verification().status(stage) {
        check_message(session, &message);
    }
    if let Some(intro) = session.intro_prompt() {
        check_message(session, &intro.what);
    }
    if let Some(watching) = stage.counterexample() {
        check_message(session, &watching.caption(stage.shown.moment.at).0);
    }
    if let Selection::Message(number) = stage.selection {
        black_box(looked_at.run().message(number));
    }
    if let Some(overlap) = &stage.overlap {
        let groups = overlap.groups();
        check_message(session, &groups.told().head);
        black_box((groups.pair(), groups.needed(), groups.client()));
    }
    if session.embedded().is_some() {
        black_box((
            session.narration().has_more(),
            session.narration().has_less(),
        ));
    }
    if *session.modal() == Modal::Files {
        black_box(session.narration().film_captions());
    }
    if let Some(sharing) = session.modal().sharing() {
        black_box((sharing.link(), sharing.opens()));
    }
    if *session.modal() == Modal::Search {
        black_box((
            session.search().found_nothing_in(stage.run()),
            session.search().is_about(stage.run()),
        ));
        black_box(session.search().state().offers());
    }
}

/// The state that a link or a reload must preserve.
pub struct Snapshot {
    scenario: Scenario,
    moment: Moment,
    hash: u64,
    view: View,
    coding_task: Option<String>,
}

impl Snapshot {
    pub fn of(session: &Session) -> Snapshot {
        let run = session.stage().run();
        let exercise = session.stage().mode.exercise();
        Snapshot {
            scenario: run.scenario(),
            moment: run.moment(),
            hash: run.hash(),
            view: session.view(),
            coding_task: exercise.map(|exercise| exercise.task.id.clone()),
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
        assert_eq!(after.moment, self.moment, "reload moved the cursor");
        assert_eq!(after.hash, self.hash, "reload changed the history");
        assert_eq!(
            after.coding_task, self.coding_task,
            "reload changed the task"
        );
    }
}
