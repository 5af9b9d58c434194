//! Tests of the check `slow-network`, which rejects proposers that end up retrying in lockstep, and of
//! the property `never_gives_up`.

use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_grader::task::{self, CheckResult, DEFAULT_SEED, Replay, Task};
use quorate_protocol_api::params::ParamValue;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;
use quorate_test_support::{par_map, read_repo_file};

use crate::tasks::{cause_of, check_submission, load_task, read_submission, reason_after_line};

/// Returns the reference solution with this pause before retry number `attempt`, counted from 1.
fn solution_with_pause(task: &Task, pause: &str) -> String {
    let counting = "attempt = 0\n        while True:\n            attempt += 1";
    let program = task.solution.replace("while True:", counting);
    program.replace("random(50, 500)", pause)
}

fn check_slow_network(task: &Task, program: &str) -> CheckResult {
    let index = task.checks.iter().position(|it| it.id == "slow-network");
    task.run_check(
        index.expect("the task has the check"),
        program,
        DEFAULT_SEED,
    )
}

/// Asserts, without the grader, that the nodes are still sending and have not decided long after a
/// failure, although they do decide on a fast network.
fn assert_livelocks(program: &str, Replay { mut scenario, at }: Replay, name: &str) {
    let program = program.replace("decide(key, chosen)", "assert False");
    scenario.set_param("program", ParamValue::Text(program));
    let simulate = |scenario: &Scenario| {
        let mut run = quorate_run::open(scenario).expect("the program is valid");
        run.advance_to(Micros(2 * at.0));
        let sent = run.messages_sent();
        run.advance_to(Micros(3 * at.0));
        let has_decided = run.violated_invariant().is_some();
        (has_decided, run.messages_sent() > sent)
    };
    assert_eq!(simulate(&scenario), (false, true), "{name}");
    scenario.network.delay = Delay::Fixed(Micros::from_millis(1));
    assert_eq!(simulate(&scenario), (true, false), "{name}");
}

#[test]
fn pause_that_ends_up_fixed_is_rejected_with_a_run_that_livelocks() {
    let pauses = [
        "100 if attempt == 1 else 200",
        "min(50 * 2 ** attempt, 3200)",
        "min(100 * attempt, 4000)",
        "min(100 * self.id * attempt, 1000)",
        "100 + 100 * (attempt % 2)",
        "random(50, 500) if attempt < 4 else 200",
        "100 + int(random.random()) * 500",
    ];
    par_map(pauses, |pause| {
        let task = load_task("randomized-backoff");
        let program = solution_with_pause(&task, pause);
        let CheckResult::Failed(failure) = check_slow_network(&task, &program) else {
            panic!("{pause} passes");
        };
        assert_eq!(
            cause_of(&failure),
            key!("grader.constant_backoff"),
            "{pause}"
        );
        assert_livelocks(&program, failure.replay.expect("the program ran"), pause);
    });
}

/// Each pause differs between the proposers of the task's own scenario: nodes 1 and 3 of three, with
/// the values 4 and 7.
#[test]
fn pause_that_is_equal_only_for_other_proposers_is_rejected_with_a_run_that_livelocks() {
    let submissions = [
        "wrong_pause_by_id_mod_3",
        "wrong_pause_by_id_up_to_8",
        "wrong_pause_by_value_parity",
        "wrong_pause_constant_with_4_nodes",
    ];
    par_map(submissions, |name| {
        let task = load_task("randomized-backoff");
        let program = read_submission(&task, name);
        let CheckResult::Failed(failure) = check_slow_network(&task, &program) else {
            panic!("{name} passes");
        };
        assert_eq!(
            cause_of(&failure),
            key!("grader.constant_backoff"),
            "{name}"
        );
        assert_livelocks(&program, failure.replay.expect("the program ran"), name);
    });
}

#[test]
fn slow_network_covers_the_cluster_sizes_of_the_other_checks() {
    let task = load_task("randomized-backoff");
    let CheckResult::Passed(bounds) =
        check_submission(&task, "slow-network", "right_pause_by_rank")
    else {
        panic!("pauses that differ between all nodes fail");
    };
    assert_eq!((bounds.min_nodes, bounds.max_nodes), (3, 9));
}

#[test]
fn fixed_pause_is_rejected_although_its_formula_overflows_later() {
    let task = load_task("randomized-backoff");
    let program = solution_with_pause(&task, "min(50.0 * 2 ** attempt, 3200)");
    let cause = check_slow_network(&task, &program).failure().map(cause_of);
    assert_eq!(cause, Some(key!("grader.constant_backoff")));
}

#[test]
fn pause_that_is_random_or_keeps_growing_or_differs_between_nodes_passes() {
    let pauses = [
        "random(10, 12)",
        "random(10, min(500, 10 * 2 ** attempt))",
        "random(10, min(500.0, 10.0 * 2 ** attempt))",
        "random(10, min(500, 20 * (2 ** attempt - 1)))",
        "50 * 2 ** attempt",
        "100 * (1 + attempt // 5)",
        "100 * self.id",
    ];
    par_map(pauses, |pause| {
        let task = load_task("randomized-backoff");
        let result = check_slow_network(&task, &solution_with_pause(&task, pause));
        assert!(result.is_passed(), "{pause}: {:?}", result.message());
    });
}

#[test]
fn proposer_that_gives_up_is_rejected() {
    let task = load_task("randomized-backoff");
    let (gave_up, refused_early) = (key!("grader.gave_up"), key!("grader.refused_early"));
    for (submission, check, reason) in [
        ("wrong_constant_five_tries", "preemption", gave_up),
        ("wrong_constant_five_tries", "slow-network", gave_up),
        ("wrong_random_fifty_tries", "slow-network", gave_up),
        ("wrong_false_before_proposing", "races", refused_early),
    ] {
        let result = check_submission(&task, check, submission);
        assert_eq!(
            reason_after_line(&result),
            Some(reason),
            "{submission}, {check}"
        );
        let line = result.failure().and_then(|failure| failure.line);
        assert!(line.is_some(), "{submission}, {check}");
    }
}

#[test]
fn proposer_that_keeps_trying_passes_although_its_client_stops_waiting() {
    let task = load_task("randomized-backoff");
    for submission in ["right_uncapped_exponential", "right_bursts_and_learners"] {
        for check in ["preemption", "slow-network"] {
            let result = check_submission(&task, check, submission);
            assert_eq!(result.failure(), None, "{submission}, {check}");
        }
    }
}

#[test]
fn proposer_may_give_up_on_a_slow_network_unless_the_task_forbids_it() {
    let file = read_repo_file("static/tasks/10-randomized-backoff.json");
    let file = file.replace(r#", "never_gives_up""#, "");
    let task = task::parse(file.as_bytes()).expect("the task is valid");
    let result = check_submission(&task, "slow-network", "wrong_random_fifty_tries");
    assert_eq!(result.failure(), None);
}
