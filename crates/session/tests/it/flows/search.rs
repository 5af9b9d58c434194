//! Running, pausing and stopping a counterexample search.

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::NodeId;
use quorate_core::{key, msg};
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::host::NodeStatus;
use quorate_run::search::StopReason;
use quorate_run::{Deadline, catalog};
use quorate_session::jobs::JobRunner;
use quorate_session::search::state::{SearchState, SearchStatus};
use quorate_session::search::{SearchIntent, SearchMismatch, labels};
use quorate_session::{BrowserEffect, Intent};
use quorate_sim::action::Action;

use crate::flows::search_worker::SearchWorker;
use crate::flows::user::{TestUser, open_with_query};

fn open_scenario(id: &str) -> TestUser {
    let mut user = open_with_query(&[]);
    let scenario = catalog::by_id(id).expect("the scenario is built in");
    user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
    user
}

fn send(user: &mut TestUser, intent: SearchIntent) {
    user.dispatch(Intent::Search(intent));
}

/// Starts searching a run that has counterexamples.
fn start_in_dialog() -> TestUser {
    let mut user = open_scenario("vote-count-replies-only-leaderless");
    user.dispatch(Intent::GoToStart);
    send(&mut user, SearchIntent::Open);
    send(&mut user, SearchIntent::Start);
    user
}

fn state(user: &TestUser) -> &SearchState {
    user.session.search().state()
}

#[test]
fn search_waits_while_paused_and_at_a_counterexample() {
    let mut user = start_in_dialog();
    let mut worker = SearchWorker::start(&mut user);
    assert!(worker.is_resumed(&mut user));
    send(&mut user, SearchIntent::Pause);
    worker.run_slice(&mut user, Deadline::after(-1.0, || 0.0));
    assert_eq!(state(&user).status, SearchStatus::Paused);
    assert!(!worker.is_resumed(&mut user));

    send(&mut user, SearchIntent::Resume);
    worker.run(&mut user);
    assert_eq!(state(&user).status, SearchStatus::Found);

    send(&mut user, SearchIntent::Stop);
    assert!(user.effects.contains(&BrowserEffect::CancelJob(worker.id)));
    assert_eq!(state(&user).status, SearchStatus::Finished);
    let coverage = state(&user).coverage.as_ref().expect("the search has run");
    assert!(coverage.was_cancelled() && coverage.states() > 0);
}

#[test]
fn failed_worker_keeps_the_run_and_the_counterexamples() {
    let mut user = start_in_dialog();
    let hash = user.hash();
    let mut worker = SearchWorker::start(&mut user);
    worker.run(&mut user);
    send(&mut user, SearchIntent::Resume);
    send(&mut user, SearchIntent::Close);
    worker.crash(&mut user);
    assert_eq!(user.toast_key(), Some(key!("search.failed")));
    assert_eq!(user.hash(), hash);
    send(&mut user, SearchIntent::Replay(0));
    assert!(user.session.active_run().counterexample().is_some());
}

#[test]
fn result_of_a_replaced_search_is_ignored() {
    let mut user = start_in_dialog();
    let old_worker = SearchWorker::start(&mut user);
    send(&mut user, SearchIntent::Start);
    old_worker.crash(&mut user);
    assert_eq!(state(&user).status, SearchStatus::Starting);
}

#[test]
fn search_ends_when_its_worker_exceeds_the_memory_limit() {
    let mut user = start_in_dialog();
    SearchWorker::start_with(&mut user, JobRunner::new(|| u64::MAX, None), u32::MAX);
    assert_eq!(state(&user).status, SearchStatus::Finished);
    let coverage = state(&user)
        .coverage
        .as_ref()
        .expect("the search has ended");
    assert_eq!(coverage.passes[0].stop_reason, StopReason::MemoryLimit);
}

/// Searches without crashes, which this run needs for its violation.
fn finish_search_without_crashes() -> TestUser {
    let mut user = open_scenario("vote-forget-on-restart");
    user.dispatch(Intent::GoToStart);
    send(&mut user, SearchIntent::Open);
    for kind in [BudgetKind::Kill, BudgetKind::Timeout] {
        send(&mut user, SearchIntent::SetBudget(kind, 0));
    }
    send(&mut user, SearchIntent::SetMaxStates(1_000));
    send(&mut user, SearchIntent::Start);
    SearchWorker::start(&mut user).run(&mut user);
    assert_eq!(state(&user).status, SearchStatus::Finished);
    user
}

#[test]
fn result_names_the_limit_that_excludes_the_violation_in_the_run() {
    let user = finish_search_without_crashes();
    let coverage = state(&user)
        .coverage
        .as_ref()
        .expect("the search has ended");
    let summary = labels::missed_summary(&coverage.missed[0], Lang::En);
    assert!(summary.starts_with("The run itself violates"), "{summary}");
    let limit = "Crashes: 2 in the run, but at most 0 in the search.";
    assert!(summary.contains(limit), "{summary}");
}

#[test]
fn result_is_current_only_at_its_own_moment_and_with_its_own_plan() {
    let mut user = finish_search_without_crashes();
    let mismatch_after = |user: &mut TestUser, intent| {
        send(user, SearchIntent::Close);
        user.dispatch(intent);
        send(user, SearchIntent::Open);
        assert_eq!(state(user).status, SearchStatus::Finished);
        mismatch(user)
    };
    let go_back = Intent::Search(SearchIntent::GoToSearchedRun);
    let other_moment = Some(SearchMismatch::OtherMoment);
    assert_eq!(mismatch_after(&mut user, Intent::StepForward), other_moment);
    assert_eq!(mismatch_after(&mut user, go_back), None);

    user.dispatch(Intent::StepForward);
    let erase = Intent::ApplyAction(Action::LoseDisk(NodeId(0)));
    assert_eq!(mismatch_after(&mut user, erase), other_moment);
    assert_eq!(
        mismatch_after(&mut user, Intent::GoToStart),
        Some(SearchMismatch::OtherPlan)
    );

    send(&mut user, SearchIntent::Configure);
    assert_eq!(mismatch(&user), None);
}

fn mismatch(user: &TestUser) -> Option<SearchMismatch> {
    let run = user.session.active_run().run();
    user.session.search().mismatch(run)
}

#[test]
fn action_at_the_instant_of_the_search_keeps_its_result() {
    let mut user = finish_search_without_crashes();
    send(&mut user, SearchIntent::Close);
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(0))));
    assert_eq!(user.now(), state(&user).start_time());
    send(&mut user, SearchIntent::Open);
    assert_eq!(state(&user).status, SearchStatus::Finished);
    assert_eq!(mismatch(&user), Some(SearchMismatch::OtherMoment));

    send(&mut user, SearchIntent::GoToSearchedRun);
    assert_eq!(user.node_status(0), NodeStatus::Up);
    assert_eq!(mismatch(&user), Some(SearchMismatch::OtherPlan));
}

#[test]
fn counterexample_forks_before_later_actions_of_the_same_instant() {
    for actions in [vec![], vec![Action::Kill(NodeId(0))]] {
        let mut user = start_in_dialog();
        let searched_run = user.session.active_run().id();
        SearchWorker::start(&mut user).run(&mut user);
        user.dispatch(Intent::ApplyActions(actions));
        let schedule = state(&user).counterexamples[0].schedule.clone().unwrap();
        for _ in 0..2 {
            send(&mut user, SearchIntent::Replay(0));
            user.dispatch(Intent::GoToTime(schedule.until));
            assert_eq!(user.hash(), schedule.hash);
            assert_eq!(user.session.active_run().id(), searched_run);
            assert_eq!(mismatch(&user), Some(SearchMismatch::OtherMoment));
        }
    }
}

#[test]
fn search_from_a_violated_state_says_that_no_step_is_needed() {
    for actions in [vec![], vec![Action::Manual(true)]] {
        let mut user = open_scenario("vote-count-replies-only-leaderless");
        user.wait_for("the violation", |session| {
            !session.active_run().is_playing()
        });
        user.dispatch(Intent::ApplyActions(actions));
        send(&mut user, SearchIntent::Open);
        send(&mut user, SearchIntent::Start);
        SearchWorker::start(&mut user).run(&mut user);
        let time = user.now();
        assert_eq!(
            labels::counterexample_summary(&state(&user).counterexamples[0], time),
            [msg!("search.found.at_start", time = time)]
        );
    }
}

#[test]
fn reset_removes_the_actions_of_a_run_that_a_search_has_reopened() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
    send(&mut user, SearchIntent::Open);
    send(&mut user, SearchIntent::Close);
    user.dispatch(Intent::Undo);
    send(&mut user, SearchIntent::GoToSearchedRun);
    assert_eq!(user.session.active_run().run().schedule().len(), 1);
    user.dispatch(Intent::ResetRun);
    assert_eq!(user.session.active_run().run().schedule(), []);
}

#[test]
fn search_ends_with_its_run() {
    let mut user = start_in_dialog();
    let mut worker = SearchWorker::start(&mut user);
    worker.run(&mut user);
    send(&mut user, SearchIntent::Replay(0));
    user.dispatch(Intent::ResetRun);
    assert!(user.effects.contains(&BrowserEffect::CancelJob(worker.id)));
    send(&mut user, SearchIntent::Open);
    assert_eq!(state(&user).status, SearchStatus::Configuring);
}

#[test]
fn edited_budgets_do_not_outlive_a_change_of_the_setup() {
    let budgets_after = |edit: Option<SearchIntent>| {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::OpenSandbox("pbft"));
        send(&mut user, SearchIntent::Open);
        edit.into_iter().for_each(|edit| send(&mut user, edit));
        send(&mut user, SearchIntent::Close);
        user.dispatch(Intent::SetParam("f", 2));
        send(&mut user, SearchIntent::Open);
        state(&user).target.as_ref().unwrap().job.budgets
    };
    let edit = SearchIntent::SetBudget(BudgetKind::Byzantine, 0);
    assert_eq!(budgets_after(Some(edit)), budgets_after(None));
}
