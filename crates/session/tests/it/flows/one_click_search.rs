//! A search from a sandbox, without any options, must find each known bug quickly and play it.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::view_model::SafetyRule;
use quorate_run::search::{Counterexample, CounterexampleSearch, LibraryStart, STATES_PER_BATCH};
use quorate_run::{PropertyStatus, catalog, protocol_info};
use quorate_session::jobs::{Job, JobOutput, JobRunner, SearchReport};
use quorate_session::search::SearchIntent;
use quorate_session::search::state::SearchStatus;
use quorate_session::{Intent, View};
use quorate_sim::scenario::Scenario;
use quorate_test_support::{all_protocols, all_scenarios, par_map, scenario_with, tier};

use crate::flows::search_worker::SearchWorker;
use crate::flows::user::{TestUser, open_with_query};

/// The most states that a search may visit before its first counterexample. The browser benchmark
/// measures how long that takes.
const MAX_STATES: u64 = 400_000;

/// Opens a sandbox as the protocol picker does, which keeps five nodes where that is possible.
fn open_sandbox(protocol: &'static str) -> TestUser {
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::OpenSandbox(protocol));
    user
}

/// Clicks Search, and returns the first counterexample, unless there is none in `max_states`.
fn search(user: &mut TestUser, max_states: u64) -> Option<Counterexample> {
    search_until(user, |search| search.coverage().states() > max_states)
}

/// Clicks Search, and reports to the session at the first counterexample, or once `is_enough` holds.
fn search_until(
    user: &mut TestUser,
    is_enough: impl Fn(&CounterexampleSearch) -> bool,
) -> Option<Counterexample> {
    user.dispatch(Intent::Search(SearchIntent::Open));
    user.dispatch(Intent::Search(SearchIntent::Start));
    let Some((id, Job::Search(job))) = user.take_jobs().pop() else {
        panic!("no search was started");
    };
    let mut search = CounterexampleSearch::new(job).expect("the job is valid");
    let mut counterexamples = Vec::new();
    while counterexamples.is_empty() && !search.is_done() && !is_enough(&search) {
        counterexamples = search.run_for(64 * STATES_PER_BATCH);
    }
    let first = counterexamples.first().cloned();
    let report = SearchReport {
        progress: search.progress(),
        counterexamples,
        unplayable: search.unplayable(),
        coverage: search.coverage(),
        is_done: search.is_done(),
    };
    let output = JobOutput::Search(Box::new(report));
    user.dispatch(Intent::JobEnded(id, Box::new(Ok(output))));
    first
}

/// Searches, plays the counterexample and checks that the run then shows the violation.
fn find_and_play(user: &mut TestUser, name: &str) -> Counterexample {
    let found = search(user, MAX_STATES).unwrap_or_else(|| panic!("{name}: no counterexample"));
    let schedule = found.schedule.as_ref();
    let schedule = schedule.unwrap_or_else(|| panic!("{name}: cannot play {:?}", found.steps));
    let searched_run = user.session.active_run().id();
    user.dispatch(Intent::Search(SearchIntent::Replay(0)));
    if user.session.active_run().id() != searched_run {
        let offer = user.session.toasts().latest().cloned();
        let offer = offer.and_then(|toast| toast.action);
        let (_, undo) = offer.unwrap_or_else(|| panic!("{name}: the run is replaced silently"));
        user.dispatch(undo);
        assert_eq!(user.session.active_run().id(), searched_run, "{name}");
        user.dispatch(Intent::Redo);
    }
    user.dispatch(Intent::GoToTime(schedule.until));
    user.wait_for("the end of the counterexample", |session| {
        session.active_run().run().position().at >= schedule.until
    });
    let mut properties = user.session.active_run().run().properties().into_iter();
    let state = properties.find(|state| state.property.id == found.property);
    let status = state.map(|state| state.status);
    assert_eq!(status, Some(PropertyStatus::Violated), "{name}");
    found
}

/// Returns each rule that can be broken, with the built-in scenario in whose settings it is offered,
/// unless the protocol's sandbox offers it.
fn breakable_rules() -> Vec<(&'static str, SafetyRule, Option<Scenario>)> {
    let mut rules = Vec::new();
    for protocol in all_protocols() {
        let user = open_sandbox(protocol.id);
        let offered = user.session.active_run().panels().protocol.rules.iter();
        rules.extend(offered.map(|rule| (protocol.id, *rule, None)));
    }
    for entry in all_scenarios() {
        let scenario = entry.scenario();
        let info = protocol_info(&scenario).expect("the scenario is valid");
        for rule in info.rules {
            let mut known = rules.iter();
            if !known.any(|(protocol, other, _)| (*protocol, other.id) == (info.id, rule.id)) {
                let idle = Scenario {
                    schedule: Vec::new(),
                    disabled_rules: Vec::new(),
                    ..scenario.clone()
                };
                rules.push((info.id, rule, Some(idle)));
            }
        }
    }
    rules
}

#[test]
fn each_broken_rule_has_a_counterexample() {
    let mut rules = breakable_rules();
    if !tier::is_soak() {
        rules.dedup_by_key(|(protocol, ..)| *protocol);
    }
    par_map(rules, |(protocol, rule, settings)| {
        let name = format!("{protocol} without {}", rule.id);
        let mut user = open_sandbox(protocol);
        if let Some(scenario) = settings {
            user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
        }
        user.dispatch(Intent::DisableRule(rule.id, true));
        let found = find_and_play(&mut user, &name);
        assert!(
            rule.violates.contains(&found.property),
            "{name}: {}",
            found.property
        );
    });
}

/// Breaking a rule plays the run again, so a search often starts during the election before the write.
#[test]
fn counterexample_can_be_played_wherever_the_repeated_run_has_got_to() {
    let waits_ms = (0..=12_000).step_by(tier::quick_or_soak(4_000, 500));
    par_map(waits_ms, |wait_ms: u32| {
        let mut user = open_sandbox("raft");
        user.wait_until_settled("the election");
        user.dispatch(Intent::WriteNextValue);
        user.wait_until_settled("the write");
        user.dispatch(Intent::DisableRule("forget_vote", true));
        user.wait_ms(wait_ms.into());
        let name = format!("at {:?}", user.now());
        find_and_play(&mut user, &name);
    });
}

/// Opens a moment from which the first counterexample cannot be played.
fn open_expired_lock() -> TestUser {
    let mut user = open_with_query(&[]);
    let scenario = catalog::by_id("lock-no-fencing").expect("the scenario is built in");
    user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
    user.wait_until_settled("the example");
    user.dispatch(Intent::GoToTime(Micros(3_000_000)));
    user
}

fn shows_unplayable(user: &TestUser) -> bool {
    let mut shown = user.session.search().state().counterexamples.iter();
    shown.any(|found| found.schedule.is_none())
}

#[test]
fn stopped_search_shows_the_counterexample_that_cannot_be_played() {
    let mut user = open_expired_lock();
    search_until(&mut user, |search| !search.unplayable().is_empty());
    assert!(!shows_unplayable(&user));
    user.dispatch(Intent::Search(SearchIntent::Stop));
    assert!(shows_unplayable(&user));
}

#[test]
fn finished_search_shows_the_counterexample_that_cannot_be_played() {
    let mut user = open_expired_lock();
    user.dispatch(Intent::Search(SearchIntent::Open));
    user.dispatch(Intent::Search(SearchIntent::Start));
    let mut worker = SearchWorker::start_with(&mut user, JobRunner::new(|| 0, None), 20_000);
    worker.run(&mut user);
    while user.session.search().state().status == SearchStatus::Found {
        assert!(!shows_unplayable(&user));
        user.dispatch(Intent::Search(SearchIntent::Resume));
        worker.run(&mut user);
    }
    assert!(shows_unplayable(&user));
}

#[test]
fn register_whose_quorums_need_not_intersect_has_a_stale_read() {
    let sizes = (2..=5).flat_map(|n| (1..n).flat_map(move |r| (1..=n - r).map(move |w| (n, r, w))));
    let sizes = sizes.filter(|&(n, r, w)| tier::is_soak() || r + w == n && n % 2 == 1);
    par_map(sizes, |(n, r, w)| {
        let name = format!("N = {n}, R = {r}, W = {w}");
        let mut user = open_sandbox("register");
        for (param, value) in [("nodes", n), ("read", r), ("write", w)] {
            user.dispatch(Intent::SetParam(param, value));
        }
        let found = find_and_play(&mut user, &name);
        assert_eq!(found.property, PropertyId::Linearizable, "{name}");
        let active = user.session.active_run();
        assert_eq!(active.panels().cluster.nodes.len(), n as usize, "{name}");
        assert_eq!(active.run().branch_summaries().len(), 2, "{name}");
    });
}

/// Playback slows down before each event, so a search often starts just before a timer fires.
#[test]
fn counterexample_can_be_played_if_a_timer_is_about_to_fire() {
    let bugs = [
        ("register", Intent::SetParam("read", 2)),
        ("blockchain", Intent::DisableRule("skip_validation", true)),
    ];
    for (protocol, add_bug) in bugs {
        for lead in [1, 100, 1_000, 10_000].map(Micros) {
            let name = format!("{protocol}, {lead:?} before its first timer");
            let mut user = open_sandbox(protocol);
            user.dispatch(add_bug.clone());
            let world = &user.session.active_run().run().cursor().world;
            let timer = world.next_event_time().expect("a timer is armed");
            user.wait_for("the first timer", |session| {
                session.active_run().run().position().at >= timer
            });
            let start = timer.saturating_sub(lead);
            user.dispatch(Intent::GoToTime(start));
            assert_eq!(user.now(), start, "{name}");
            let found = find_and_play(&mut user, &name);
            assert_eq!(found.library_start, None, "{name}");
        }
    }
}

/// The sandbox has no plan, and x never moves, so the search must issue the join and pick a key.
#[test]
fn both_handover_bugs_are_found_in_the_cluster_itself() {
    let params = [
        ("nodes", "4"),
        ("replicas", "3"),
        ("placement", "ring"),
        ("spare", "true"),
    ];
    par_map(["serve_before_handover", "serve_after_handover"], |rule| {
        let mut scenario = scenario_with("register", &params);
        scenario.schedule.clear();
        let mut user = open_sandbox("register");
        user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
        user.dispatch(Intent::DisableRule(rule, true));
        assert_eq!(
            find_and_play(&mut user, rule).property,
            PropertyId::Linearizable
        );
        let run = user.session.active_run().run();
        assert_eq!(run.cursor().world.nodes.len(), 4, "{rule}");
        assert_eq!(run.branch_summaries().len(), 2, "{rule}");
    });
}

#[test]
#[ignore = "soak"]
fn sandboxes_with_all_rules_have_no_counterexample() {
    // The editor's example program is not meant to be correct.
    let built_in = all_protocols()
        .iter()
        .filter(|protocol| protocol.id != "python");
    par_map(built_in, |protocol| {
        let found = search(&mut open_sandbox(protocol.id), u64::MAX);
        assert_eq!(found, None, "{}", protocol.id);
    });
}

#[test]
fn library_has_a_starting_point_for_each_rule() {
    for (protocol, rule, _) in breakable_rules() {
        let start = LibraryStart::for_rule(protocol, &rule);
        assert!(start.is_some(), "{protocol} without {}", rule.id);
    }
}

#[test]
fn sandbox_does_not_hold_a_counterexample_until_the_user_acts() {
    let mut user = open_sandbox("vote");
    let rule = user.session.active_run().panels().protocol.rules[0].id;
    user.dispatch(Intent::DisableRule(rule, true));
    search(&mut user, MAX_STATES).expect("the rule is needed");
    user.dispatch(Intent::Search(SearchIntent::Replay(0)));
    user.wait_ms(1_000.0);
    assert!(user.session.active_run().counterexample().is_some());
    assert!(!user.session.active_run().may_hold());
    user.dispatch(Intent::WriteNextValue);
    assert!(user.session.is_idle_sandbox());
}
