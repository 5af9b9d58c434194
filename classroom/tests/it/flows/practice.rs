//! "Be a node": rounds of generated questions, and playing a node of a sandbox.

use std::assert_matches;
use std::rc::Rc;

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::extension::jobs::Job;
use quorate_classroom::library::state::LibraryIntent;
use quorate_classroom::practice::state::jobs::PracticeJob;
use quorate_classroom::practice::state::{
    FeedbackStatus, Phase, Practice, PracticeIntent, Response, Round, Turn,
};
use quorate_classroom::practice::{AnswerVerdict, PracticeTopic, ROUND_LENGTH};
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::key;
use quorate_core::op::RequestId;
use quorate_grader::progress::PracticeResults;
use quorate_run::PropertyStatus;
use quorate_session::jobs::JobError;
use quorate_session::share::ShareTab;
use quorate_session::{Hidden, Intent, Panel, PresentIntent, Selection, Session, Tool, View};
use quorate_sim::action::Action;

use crate::flows::student::classroom_job;
use crate::flows::user::{Launch, MemoryStorage, TestUser, launch, open_url, open_with_query};

const ROUND: [(&str, &str); 2] = [("practice", "paxos"), ("round", "7")];

fn open_round() -> TestUser {
    let mut user = open_with_query(&ROUND);
    user.run_jobs();
    user
}

fn status(session: &Session) -> Option<FeedbackStatus> {
    match session.scene().practice()?.phase() {
        Phase::Answered(_, feedback) => Some(feedback.status),
        _ => None,
    }
}

fn is_asking(session: &Session) -> bool {
    matches!(
        session.scene().practice().map(Practice::phase),
        Some(Phase::Asking(_))
    )
}

fn is_violated(session: &Session) -> bool {
    let mut properties = session.active_run().panels().properties.iter();
    properties.any(|state| state.status == PropertyStatus::Violated)
}

trait PlayNode {
    fn practice(&self) -> &Practice;
    fn turn(&self) -> Turn;
    fn dispatch_practice(&mut self, intent: PracticeIntent);
    fn choose(&mut self, verdict: AnswerVerdict);
    fn go_to_next_question(&mut self);
    /// Answers correctly until a question has a harmful choice, and returns that choice.
    fn go_to_harmful_choice(&mut self) -> usize;
    fn wait_for_feedback(&mut self);
}

impl PlayNode for TestUser {
    fn practice(&self) -> &Practice {
        self.session
            .scene()
            .practice()
            .expect("the user plays a node")
    }

    fn turn(&self) -> Turn {
        self.practice().turn().expect("there is a question").clone()
    }

    fn dispatch_practice(&mut self, intent: PracticeIntent) {
        self.dispatch(Intent::from(intent));
    }

    fn choose(&mut self, verdict: AnswerVerdict) {
        let turn = self.turn();
        let mut choices = turn.question().choices.iter();
        let index = choices.position(|choice| choice.verdict == verdict);
        let digit = index.expect("the question has such a choice") + 1;
        self.press_keys(&[&digit.to_string()]);
    }

    fn go_to_next_question(&mut self) {
        self.dispatch_practice(PracticeIntent::Next);
        self.run_jobs();
    }

    fn go_to_harmful_choice(&mut self) -> usize {
        loop {
            if let Some(choice) = self.turn().harmful_choice() {
                return choice;
            }
            self.choose(AnswerVerdict::Correct);
            self.go_to_next_question();
        }
    }

    fn wait_for_feedback(&mut self) {
        self.wait_for("the end of the feedback", |session| {
            status(session) == Some(FeedbackStatus::Finished)
        });
    }
}

fn stored_results(storage: &MemoryStorage) -> PracticeResults {
    let entries = storage.entries.borrow();
    let json = entries.get("quorate-practice");
    json.map_or_else(PracticeResults::default, |json| {
        serde_json::from_str(json).expect("the results are valid")
    })
}

#[test]
fn enter_skips_a_consequence_and_then_moves_on() {
    let mut user = open_round();
    user.go_to_harmful_choice();
    user.dispatch_practice(PracticeIntent::Reveal);
    user.dispatch_practice(PracticeIntent::Demonstrate);
    assert_eq!(status(&user.session), Some(FeedbackStatus::Playing));

    user.press_keys(&["Enter"]);
    assert_eq!(status(&user.session), Some(FeedbackStatus::Finished));

    user.press_keys(&["Enter"]);
    assert_eq!(status(&user.session), None);
}

#[test]
fn round_from_library_has_its_own_url_and_ends_with_summary() {
    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.dispatch(Intent::from(LibraryIntent::Open));
    user.dispatch_practice(PracticeIntent::StartRound(PracticeTopic::Vote));
    user.run_jobs();
    let url = user.url().to_owned();
    let first = user.turn();
    assert!(url.contains("?practice=vote&round="), "{url}");

    for _ in 0..ROUND_LENGTH {
        user.choose(AnswerVerdict::Correct);
        user.wait_for_feedback();
        assert!(!is_violated(&user.session));
        user.press_keys(&["Enter"]);
        user.run_jobs();
    }
    assert!(*user.practice().phase() == Phase::Summary);
    let results = user.practice().round().expect("this is a round").results();
    assert!(results.iter().all(|result| result.is_correct == Some(true)));
    assert_eq!(user.url(), url);

    let mut classmate = open_url(&url);
    classmate.run_jobs();
    assert!(classmate.turn() == first);
}

#[test]
fn round_after_a_lesson_keeps_its_limit_in_its_url_and_in_the_next_round() {
    let mut user = open_with_query(&[("lesson", "majority")]);
    let review = PracticeIntent::ReviewLesson("majority");
    user.dispatch_practice(review);
    assert!(user.url().contains("?practice=vote&after=majority&round="));
    let classmate = open_url(user.url());
    let round = classmate.practice().round().expect("this is a round");
    assert_eq!(round.restart_intent(), review);
}

#[test]
fn question_shows_only_what_node_knows_and_blocks_playback() {
    let mut user = open_round();
    let node = user.turn().question().node;
    let asked_at = user.now();
    for intent in [
        Intent::StepForward,
        Intent::Play(true),
        Intent::ShowRequest(RequestId {
            client: ClientId(0),
            number: 0,
        }),
        Intent::ReturnToPresent,
        Intent::Select(Selection::Node(node)),
        Intent::Panel(Some(Panel::Inspect)),
    ] {
        user.dispatch(intent);
        assert_eq!(user.toast_key(), Some(key!("play.decide_first")));
    }
    assert_eq!(user.now(), asked_at);
    assert_eq!(user.session.shown_panel(true), None);

    let hidden_nodes = |user: &TestUser| -> Vec<NodeId> {
        let nodes = user.session.active_run().panels().cluster.nodes.iter();
        let hidden = nodes.filter(|node| node.view.role.key == key!("play.unknown_state"));
        hidden.map(|node| node.id).collect()
    };
    assert_eq!(hidden_nodes(&user).len(), 2);
    assert!(!hidden_nodes(&user).contains(&node));
    user.choose(AnswerVerdict::Correct);
    assert_eq!(hidden_nodes(&user), []);
}

#[test]
fn harmful_choice_plays_on_branch_and_one_click_returns_to_decision() {
    let mut user = open_round();
    let choice = user.go_to_harmful_choice();
    let at_decision = user.hash();
    for _ in 0..2 {
        user.dispatch_practice(PracticeIntent::Choose(choice));
        user.wait_for_feedback();
        assert!(is_violated(&user.session));
        assert_eq!(user.session.active_run().panels().branches.len(), 2);
        assert!(is_violated(&open_url(&user.link()).session));

        user.dispatch_practice(PracticeIntent::DecideAgain);
        assert!(is_asking(&user.session) && !is_violated(&user.session));
        assert_eq!(user.hash(), at_decision);
    }
    user.choose(AnswerVerdict::Correct);
    let results = user.practice().round().expect("this is a round").results();
    assert_eq!(
        results.last().map(|last| last.is_correct),
        Some(Some(false))
    );
}

#[test]
fn missed_rule_is_stored_and_requested_in_next_round() {
    let storage = Rc::<MemoryStorage>::default();
    let launch = || Launch {
        query: &ROUND,
        storage: storage.clone(),
        ..launch()
    };
    let mut user = launch().open();
    user.run_jobs();
    user.choose(AnswerVerdict::Wrong);
    let missed = user.practice().round().expect("this is a round").results()[0].rules[0];
    let stored = stored_results(&storage);
    assert!(stored.by_rule().values().any(|record| record.needs_review));

    let jobs = launch().open().take_jobs();
    let jobs: Vec<_> = jobs.iter().map(|(_, job)| classroom_job(job)).collect();
    let [Some(Job::Practice(PracticeJob::PrepareQuestion(request)))] = &jobs[..] else {
        panic!("expected one request for a question: {jobs:?}");
    };
    assert!(request.missed.contains(&missed));
}

#[test]
fn only_correct_refusal_is_credited_to_a_rule() {
    let storage = Rc::<MemoryStorage>::default();
    let mut user = Launch {
        query: &ROUND,
        storage: storage.clone(),
        ..launch()
    }
    .open();
    user.run_jobs();
    for _ in 0..ROUND_LENGTH {
        let is_yes = user.turn().question().record.answer() == Some(true);
        let before = stored_results(&storage);
        user.choose(AnswerVerdict::Correct);
        assert_eq!(stored_results(&storage) == before, is_yes);
        user.go_to_next_question();
    }
}

#[test]
fn leaving_a_reloaded_review_removes_its_query() {
    let mut user = open_round();
    user.dispatch_practice(PracticeIntent::ReviewLesson("read-write-quorums"));
    assert!(
        user.url().contains("after=read-write-quorums"),
        "{}",
        user.url()
    );
    let mut user = user.reload();
    user.dispatch_practice(PracticeIntent::Leave);
    assert!(!user.url().contains("after="), "{}", user.url());
}

#[test]
fn round_resumes_after_reload_and_back() {
    let mut user = open_round();
    user.choose(AnswerVerdict::Correct);
    user.dispatch_practice(PracticeIntent::Next);
    let second = user.turn();

    let mut user = user.reload();
    assert!(is_asking(&user.session) && user.turn() == second);
    assert_matches!(
        user.session.active_run().panels().hidden,
        Hidden::UnknownTo(_)
    );
    assert_eq!(
        user.take_jobs().len(),
        1,
        "the third question is requested again"
    );

    for leave in [
        Intent::View(View::Guided),
        Intent::from(PracticeIntent::Leave),
    ] {
        user.dispatch(leave);
        assert!(user.session.scene().practice().is_none());
        user.go_back();
        assert!(is_asking(&user.session) && user.turn() == second);
    }
}

#[test]
fn failed_worker_keeps_round_and_can_be_retried() {
    let mut user = open_with_query(&ROUND);
    let (id, _) = user.take_jobs().remove(0);
    let failure = Err(JobError::new("out of memory"));
    user.dispatch(Intent::JobEnded(id, Box::new(failure)));
    assert!(user.practice().round().is_some_and(Round::has_failed));
    user.go_to_next_question();
    assert!(is_asking(&user.session));
}

#[test]
fn clicker_reveals_answer_then_shows_harm_and_records_nothing() {
    let storage = Rc::<MemoryStorage>::default();
    let mut user = Launch {
        query: &[ROUND[0], ROUND[1], ("view", "present")],
        storage: storage.clone(),
        ..launch()
    }
    .open();
    user.run_jobs();
    let choice = user.go_to_harmful_choice();
    let response = |user: &TestUser| match user.practice().phase() {
        Phase::Answered(_, feedback) => Some(feedback.response),
        _ => None,
    };
    user.present(PresentIntent::Forward);
    assert_eq!(response(&user), Some(Response::Revealed));
    user.present(PresentIntent::Forward);
    assert_eq!(response(&user), Some(Response::Demonstrated(choice)));
    user.present(PresentIntent::Forward);
    assert!(is_violated(&user.session));
    user.present(PresentIntent::Back);
    assert!(is_asking(&user.session));
    assert_eq!(user.session.view(), View::Present);
    assert!(stored_results(&storage).is_empty());
}

#[test]
fn played_node_is_asked_about_write_in_every_sandbox_with_rules() {
    for topic in PracticeTopic::ALL {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::OpenSandbox(topic.id()));
        user.dispatch_practice(PracticeIntent::PlayNode(NodeId(1)));
        user.dispatch(Intent::Write(ClientId(0)));
        user.wait_for("a decision", is_asking);
        assert_eq!(user.turn().question().node, NodeId(1), "{topic:?}");

        user.choose(AnswerVerdict::Correct);
        user.wait_for_feedback();
        user.dispatch(Intent::Write(ClientId(0)));
        user.wait_for("the next decision", is_asking);
        user.dispatch_practice(PracticeIntent::Leave);
        assert_eq!(user.session.active_run().panels().hidden, Hidden::Nothing);
    }
}

#[test]
fn wrong_choice_of_played_node_waits_for_its_consequence() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch_practice(PracticeIntent::PlayNode(NodeId(1)));
    user.dispatch(Intent::Write(ClientId(0)));
    user.wait_for("a decision", is_asking);
    user.choose(AnswerVerdict::Wrong);
    assert_eq!(status(&user.session), Some(FeedbackStatus::Searching));
    user.run_jobs();
    user.wait_for_feedback();
    let mut schedule = user.session.active_run().run().schedule().iter();
    assert!(schedule.any(|entry| matches!(entry.action, Action::OverrideRule { .. })));
}

#[test]
fn export_does_not_reveal_the_other_nodes_at_a_decision() {
    let mut user = open_with_query(&[("practice", "raft"), ("round", "1")]);
    user.run_jobs();
    assert!(user.session.active_run().is_asking());
    user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Files)));
    assert_eq!(user.session.modal().share_tab(), None);
}
