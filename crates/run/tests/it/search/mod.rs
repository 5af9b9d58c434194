//! Tests of the counterexample search: its results must replay as a branch of the run, and it must
//! report its coverage accurately.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_run::search::{Coverage, Ended, Finding, Hunt, Job, StepNote, Topic, Way};
use quorate_run::view_model::{BranchId, Standing};
use quorate_run::worker_protocol::{self, FromWorker, ToWorker};
use quorate_run::{Run, open};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::{Scenario, catalog, permalink};
use quorate_test_support::millis;

/// Returns a scenario in which two clients write at 500 ms, one at the first node and one at the
/// last.
fn two_write(protocol: &str, nodes: u32, params: &[(&str, &str)], rules: &[&str]) -> Scenario {
    let mut scenario = catalog::plain(protocol);
    scenario
        .params
        .insert("nodes".to_owned(), ParamValue::Number(nodes));
    for (key, word) in params {
        let word = ParamValue::Word((*word).to_owned());
        scenario.params.insert((*key).to_owned(), word);
    }
    scenario.broken_rules = rules.iter().map(|rule| (*rule).to_owned()).collect();
    scenario.clients.count = 2;
    scenario.plan = vec![asks(0, 0, 4), asks(1, nodes as u8 - 1, 9)];
    scenario
}

fn asks(client: u8, node: u8, value: u32) -> Intervention {
    Intervention {
        at: millis(500),
        action: Action::Request {
            client: ClientId(client),
            node: Some(NodeId(node)),
            command: Command::Write { key: Key(0), value },
        },
    }
}

fn job(scenario: &Scenario, from: Micros) -> Job {
    Job {
        states: 60_000,
        ..Job::about(scenario, from).expect("the scenario is valid")
    }
}

/// Runs a search to completion.
fn hunted(job: &Job) -> (Vec<Finding>, Coverage) {
    let mut hunt = Hunt::new(job.clone()).expect("the job is valid");
    let mut findings = Vec::new();
    while !hunt.is_done() {
        findings.extend(hunt.run_for(1_000));
    }
    (findings, hunt.coverage())
}

fn name() -> String {
    "Counterexample: somehow".to_owned()
}

/// Asserts that the counterexample replays as a branch of the searched run, survives a permalink,
/// and can be undone.
fn watch(scenario: &Scenario, from: Micros, finding: &Finding) {
    let schedule = finding
        .schedule
        .as_ref()
        .expect("the counterexample has a schedule");
    assert_eq!(schedule.times.len(), finding.steps.len());
    assert!(schedule.times.is_sorted());
    let mut player = open(scenario).expect("the scenario is valid");
    player.advance_to(from.plus(millis(40)));
    player
        .graft((from, schedule.until), &schedule.plan, name())
        .expect("the branch limit is not reached");
    assert_eq!(
        player.moment().at,
        from,
        "the cursor is at the start of the branch"
    );
    assert!(!is_broken(&player, finding.promise));
    player.advance_to(schedule.until);
    assert!(is_broken(&player, finding.promise));
    assert_eq!(player.hash(), schedule.hash);

    let link = permalink::encode(&player.scenario());
    let again = permalink::decode(&link).expect("the link decodes");
    let mut again = open(&again).expect("the scenario is valid");
    again.advance_to(schedule.until);
    assert_eq!(again.hash(), schedule.hash);

    assert!(
        player.undo().is_ok(),
        "one undo removes the whole counterexample"
    );
    assert_eq!(player.lane(), BranchId(0));
    assert!(!is_broken(&player, finding.promise));
    assert_eq!(player.scenario().plan, scenario.plan);
}

fn is_broken(player: &Run, promise: PropertyId) -> bool {
    let mut states = player.promises().into_iter();
    states.any(|state| state.promise.id == promise && state.standing == Standing::Broken)
}

/// Asserts that the search finds a replayable counterexample of `steps` steps, and none with all
/// rules enabled.
fn is_found_out(broken: &Scenario, from: Micros, promise: PropertyId, steps: usize) {
    let (findings, _) = hunted(&job(broken, from));
    let found = findings.iter().find(|finding| finding.promise == promise);
    let found = found.unwrap_or_else(|| panic!("only {findings:?}"));
    assert_eq!(found.steps.len(), steps, "{:?}", found.steps);
    watch(broken, from, found);
    let right = Scenario {
        broken_rules: Vec::new(),
        ..broken.clone()
    };
    let (findings, coverage) = hunted(&job(&right, from));
    assert_eq!(findings, []);
    assert!(coverage.states() > 1_000, "{coverage:?}");
}

fn of_catalogue(id: &str) -> Scenario {
    let mut entries = catalog::ENTRIES.iter();
    let entry = entries.find(|entry| entry.id == id);
    entry.expect("the scenario exists").scenario()
}

#[test]
fn votes_counted_among_replies_only() {
    let rule = &["count_replies_only"];
    let broken = two_write("vote", 4, &[("mode", "leaderless")], rule);
    is_found_out(&broken, Micros::ZERO, PropertyId::Survival, 3);
    is_found_out(&broken, millis(520), PropertyId::Survival, 2);
}

#[test]
fn a_vote_forgotten_on_restart() {
    let rule = &["forget_vote"];
    let broken = two_write("raft", 3, &[("timers", "spread")], rule);
    is_found_out(&broken, Micros::ZERO, PropertyId::OneLeader, 8);
}

#[test]
#[ignore = "soak"]
fn default_search_finds_disabled_isr_rules() {
    for (rule, nodes) in [("unclean", 2), ("cut_at_commit", 3)] {
        let broken = two_write("insync", nodes, &[], &[rule]);
        let from = millis(499);
        let job = Job::about(&broken, from).expect("the scenario is valid");
        let mut hunt = Hunt::new(job).expect("the job is valid");
        let mut found = Vec::new();
        while found.is_empty() && !hunt.is_done() {
            found = hunt.run_for(10_000);
        }
        watch(&broken, from, found.first().expect(rule));
    }
}

/// Starts at panel (c) of figure 8 in the Raft paper.
#[test]
#[ignore = "soak"]
fn deep_search_finds_raft_figure_8() {
    let broken = of_catalogue("raft-figure-8");
    let from = millis(1_010);
    let (findings, _) = hunted(&Job {
        states: 300_000,
        ..job(&broken, from)
    });
    let found = findings
        .iter()
        .find(|found| found.promise == PropertyId::Survival);
    watch(&broken, from, found.expect("a counterexample is found"));
}

#[test]
fn what_clients_see_is_hunted_where_the_protocol_promises_something_of_it() {
    let broken = of_catalogue("register-no-choosing");
    is_found_out(&broken, Micros::ZERO, PropertyId::Linearizable, 12);
}

/// With three clients and no write-back, the second of two sequential reads can return an older
/// value than the first.
#[test]
fn new_then_old_is_found_as_suggested() {
    let mut scenario = catalog::plain("register");
    for (name, value) in [("nodes", 3), ("copies", 3), ("read", 2), ("write", 2)] {
        scenario
            .params
            .insert(name.to_owned(), ParamValue::Number(value));
    }
    let no = ParamValue::Word("no".to_owned());
    scenario.params.insert("write_back".to_owned(), no);
    scenario.clients.count = 3;
    let job = Job::about(&scenario, millis(400)).expect("the scenario is valid");
    let (findings, coverage) = hunted(&job);
    let found = findings
        .iter()
        .any(|found| found.promise == PropertyId::Linearizable);
    assert!(found, "{job:?} {coverage:?}");
}

/// The schedule uses no link degradation or clock skew, and lets some messages arrive without being
/// forced.
#[test]
fn what_was_found_plays_as_a_run_does() {
    let rule = &["count_replies_only"];
    let broken = two_write("vote", 4, &[("mode", "leaderless")], rule);
    let (findings, _) = hunted(&job(&broken, Micros::ZERO));
    assert!(!findings.is_empty());
    for finding in findings {
        let schedule = finding.schedule.expect("the counterexample has a schedule");
        let plan = schedule.plan.iter();
        let by_force =
            plan.filter(|step| matches!(step.action, Action::Trouble { .. } | Action::Skew { .. }));
        assert_eq!(by_force.count(), 0, "{:?}", schedule.plan);
        let plan = schedule.plan.iter();
        let by_hand = plan.filter(|step| matches!(step.action, Action::DeliverNow(_)));
        let heard = finding.steps.iter();
        let heard = heard.filter(|step| matches!(step, StepNote::Heard(..)));
        assert!(by_hand.count() < heard.count(), "{:?}", schedule.plan);
        assert!(schedule.times.is_sorted_by(|a, b| a < b));
    }
}

#[test]
fn all_there_is_within_the_bounds_is_said_to_be_all() {
    let mut scenario = two_write("vote", 3, &[], &[]);
    scenario.plan.truncate(1);
    scenario.plan.push(Intervention {
        at: millis(900),
        action: Action::Kill(NodeId(1)),
    });
    let small = Job {
        budgets: Budgets::NONE.with(Cost::Kill, 1),
        requests: 0,
        ..job(&scenario, millis(400))
    };
    let (findings, coverage) = hunted(&small);
    assert_eq!(findings, []);
    assert!(coverage.is_all() && !coverage.was_stopped(), "{coverage:?}");
    let topics: Vec<_> = coverage.passes.iter().map(|pass| pass.topic).collect();
    assert_eq!(topics, [Topic::Values, Topic::Answers]);
    assert_eq!(coverage.left_out, 1, "the scheduled crash is ignored");
    assert_eq!(coverage.decided, Some(true));
    assert!(coverage.ran_out.contains(&Cost::Restart));

    let (_, coverage) = hunted(&Job {
        states: 60,
        ..small
    });
    assert!(!coverage.is_all());
    let ways: Vec<_> = coverage.passes.iter().map(|pass| pass.way).collect();
    assert_eq!(ways, [Way::Near, Way::Near, Way::Far]);
}

#[test]
fn what_is_not_judged_is_named() {
    let scenario = of_catalogue("register-write-back");
    let (_, coverage) = hunted(&Job {
        states: 2_000,
        ..job(&scenario, Micros::ZERO)
    });
    assert_eq!(coverage.unjudged, [PropertyId::Sequential]);
}

#[test]
fn a_hunt_can_be_stopped_and_has_bounds_of_memory() {
    let scenario = two_write("vote", 5, &[], &[]);
    let mut hunt = Hunt::new(job(&scenario, Micros::ZERO)).expect("the job is valid");
    assert_eq!(hunt.progress(), None);
    hunt.run_for(500);
    let progress = hunt.progress().expect("the search is running");
    assert!(progress.states > 500 && progress.waiting > 0);
    assert_eq!((progress.pass, progress.passes), (1, 3));
    hunt.stop(Ended::Stopped);
    assert!(hunt.is_done() && hunt.run_for(1).is_empty());
    let coverage = hunt.coverage();
    assert!(coverage.was_stopped() && !coverage.is_all());
    assert_eq!(coverage.passes.len(), 3);

    let (_, coverage) = hunted(&Job {
        bytes: 1 << 20,
        ..job(&scenario, Micros::ZERO)
    });
    assert_eq!(coverage.passes[0].ended, Ended::Memory);
}

#[test]
fn a_job_from_anywhere_is_refused_with_a_sentence() {
    let sound = job(&two_write("vote", 3, &[], &[]), Micros::ZERO);
    for link in ["", "AA", "!"] {
        let job = Job {
            link: link.to_owned(),
            ..sound.clone()
        };
        assert!(Hunt::new(job).is_err(), "{link:?}");
    }
}

#[test]
fn messages_arrive_as_they_were_sent() {
    let scenario = two_write(
        "vote",
        4,
        &[("mode", "leaderless")],
        &["count_replies_only"],
    );
    let job = job(&scenario, Micros::ZERO);
    let (findings, coverage) = hunted(&job);
    let sent = ToWorker::Begin(job);
    assert_eq!(
        worker_protocol::from_bytes(&worker_protocol::to_bytes(&sent)),
        Some(sent)
    );
    for sent in [
        FromWorker::Ready,
        FromWorker::Found(findings[0].clone()),
        FromWorker::Done(coverage),
    ] {
        assert_eq!(
            worker_protocol::from_bytes(&worker_protocol::to_bytes(&sent)),
            Some(sent)
        );
    }
    assert_eq!(worker_protocol::from_bytes::<FromWorker>(&[250]), None);
    assert_eq!(worker_protocol::from_bytes::<FromWorker>(&[0, 0]), None);
}

#[test]
fn acting_on_a_graft_leaves_its_rest_behind() {
    let scenario = two_write(
        "vote",
        4,
        &[("mode", "leaderless")],
        &["count_replies_only"],
    );
    let (findings, _) = hunted(&job(&scenario, Micros::ZERO));
    let schedule = findings[1]
        .schedule
        .clone()
        .expect("the counterexample has a schedule");
    let mut player = open(&scenario).expect("the scenario is valid");
    let between = (Micros::ZERO, schedule.until);
    player
        .graft(between, &schedule.plan, name())
        .expect("the branch limit is not reached");
    let all = player.scenario().plan.len();
    player.go_to_time(schedule.times[2]);
    player.act(Action::Kill(NodeId(0))).expect("the node is up");
    assert_eq!(player.lanes().len(), 3);
    let plan = player.scenario().plan;
    assert!(plan.len() < all, "{plan:?}");
    assert_eq!(
        plan.last().map(|last| last.action),
        Some(Action::Kill(NodeId(0)))
    );
    assert!(player.undo().is_ok());
    assert_eq!(player.lane(), BranchId(1));
    assert!(player.undo().is_ok());
    assert_eq!(player.lane(), BranchId(0));
    assert!(player.redo() && player.redo());
    assert_eq!(player.lane(), BranchId(2));
}

#[test]
fn a_run_with_all_its_branches_takes_no_graft() {
    let scenario = two_write("vote", 3, &[], &[]);
    let mut player = open(&scenario).expect("the scenario is valid");
    let mut grafted = 0;
    let plan = [asks(0, 0, 1)];
    while player
        .graft((millis(100), millis(600)), &plan, name())
        .is_ok()
    {
        grafted += 1;
    }
    assert_eq!(grafted, 23);
}
