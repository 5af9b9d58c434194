//! Tests of `quorate sweep` and `quorate merge`.

use std::assert_matches;
use std::fs;
use std::path::Path;

use assert_cmd::assert::Assert;
use predicates::prelude::PredicateBooleanExt;
use predicates::str::contains;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::op::Response;
use quorate_protocol_api::Protocol as _;
use quorate_run::Run;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::parse;
use rayon::prelude::{IntoParallelRefIterator, ParallelIterator};
use serde_json::json;

use crate::support::{AssertExt, directory_with, install_protocols, quorate, repo_path, scenario};

/// Random delays, lost messages and busy clients make the statistics depend on the seed.
const SCENARIO: &str = r#"{
    "version": 2,
    "protocol": "raft",
    "params": { "nodes": 3, "timeout_ms": 100, "reads": "stale" },
    "network": { "loss_permille": 60 },
    "clients": { "count": 2, "timeout": "300ms", "request_interval": "50ms", "read_percent": 50 }
}"#;

fn sweep(seeds: &str, options: &[&str]) -> String {
    quorate(&[
        "sweep",
        "-",
        "--until",
        "3000",
        "--availability",
        "90",
        "--seeds",
        seeds,
    ])
    .args(options)
    .write_stdin(SCENARIO)
    .assert()
    .success()
    .text()
}

fn shard(seeds: &str) -> String {
    sweep(seeds, &["--json"])
}

fn merge(shards: &[String], options: &[&str]) -> Assert {
    let mut command = quorate(&["merge", "-"]);
    command.args(options).write_stdin(shards.concat()).assert()
}

/// The expected latencies are from the implementation that sorted them all in one process.
#[test]
fn statistics_match_reference_values() {
    let mut report = crate::support::parse_json(&shard("40"));
    report.as_object_mut().unwrap().remove("shard");
    let expected = json!({
        "runs": 40, "requests": 761, "in_flight": 59, "answered": 755, "fully_served_runs": 35, "reads": 398, "stale_reads": 0,
        "mean": 252_234, "median": 148_366, "p99": 1_671_483, "std_dev": 313_825,
        "violating_runs": 0, "reverting_runs": 0, "split_vote_runs": 5, "blocks": 0, "attacker_blocks": 0, "messages": 304.675,
        "slowest_seed": 10, "violating_seed": null, "anomalous_seed": 3, "most_leaders_seed": null, "capacity": null,
    });
    assert_eq!(report, expected);
}

#[test]
fn merged_shards_equal_unsharded_sweep() {
    let shards = ["18..40", "1..16", "17..17"].map(shard);
    merge(&shards, &["--json"]).success().stdout(shard("40"));
    merge(&shards, &[]).success().stdout(sweep("40", &[]));
}

#[test]
fn merging_preserves_violations_stale_reads_and_blocks() {
    for (name, statistic) in [
        ("raft-figure-8", "most_leaders_seed"),
        ("vote-unelected-leader", "violating_seed"),
        ("register-stale-read", "stale_reads"),
        ("blockchain-double-spend", "reverting_runs"),
        ("blockchain-selfish-mining", "attacker_blocks"),
    ] {
        let file = scenario(name);
        let shard = |seeds| quorate(&["sweep", &file, "--json", "--seeds", seeds]).assert();
        let shards = ["6..12", "1..5"].map(|seeds| shard(seeds).text());
        let merged = merge(&shards, &["--json"])
            .stdout(shard("12").text())
            .json();
        assert!(merged[statistic].as_u64() > Some(0), "{name}: {statistic}");
    }
}

#[test]
fn merged_output_can_be_merged_again() {
    let first_half = merge(&["1..4", "5..8"].map(shard), &["--json"]).text();
    let directory = directory_with(&[("a.json", &first_half), ("b.json", &shard("9..16"))]);
    quorate(&["merge", "a.json", "b.json", "--json"])
        .current_dir(directory.path())
        .assert()
        .success()
        .stdout(shard("16"));
}

#[test]
fn varied_sweeps_merge_per_value() {
    let varied = |seeds| sweep(seeds, &["--vary", "nodes=2..4", "--json"]);
    let merged = merge(&["4..8", "1..3"].map(varied), &["--json"]);
    let lines = merged.success().stdout(varied("8")).json_lines();
    let values: Vec<_> = lines.iter().map(|line| &line["set"]["nodes"]).collect();
    assert_eq!(values, [2, 3, 4]);
    assert_ne!(lines[0]["messages"], lines[2]["messages"]);
}

#[test]
fn merge_rejects_gaps_overlaps_and_foreign_input() {
    let other_sweep = sweep("3..4", &["--json", "--availability", "50"]);
    let cases = [
        (shard("5..6"), "seeds 3..4 are missing"),
        (shard("2..3"), "seeds 2..2 are in more than one shard"),
        (other_sweep, "differs from that of the first shard"),
        (shard("3..4").replace("in_flight", "x"), "since version 1.5"),
        (sweep("3..4", &[]), "not the output of `sweep --json`"),
    ];
    for (second, reason) in cases {
        let merged = merge(&[shard("1..2"), second], &[]);
        merged.code(2).stdout("").stderr(contains(reason));
    }
    merge(&[], &[]).code(2).stderr(contains("no shards"));
}

#[test]
fn output_does_not_depend_on_jobs() {
    let with_jobs = |jobs| sweep("20", &["--json", "--jobs", jobs]);
    assert_eq!(with_jobs("1"), with_jobs("5"));
}

#[test]
fn latency_is_omitted_if_no_request_succeeds() {
    let file = scenario("vote-partition");
    let sweep =
        |percent| quorate(&["sweep", &file, "--seeds", "3", "--availability", percent]).assert();
    sweep("100").stdout(contains("latency:").and(contains("highest latency")));
    sweep("0").success().stdout(contains("latency").not());
}

#[test]
fn invalid_arguments_exit_with_2_and_a_reason() {
    let file = scenario("vote-even-split");
    for (option, reason) in [
        ("--vary=nodes=9..1", "FIRST must not exceed LAST"),
        ("--vary=nodes=0..1", "nodes"),
        ("--seeds=0", "the range is empty"),
        ("--seeds=9..1", "the range is empty"),
        ("--seeds=1..", "expected N or FIRST..LAST"),
        ("--availability=101", "from 0 to 100"),
        ("--jobs=0", "for '--jobs"),
    ] {
        let sweep = quorate(&["sweep", &file, option]).assert();
        sweep.code(2).stderr(contains(reason));
    }
}

#[test]
fn merge_rejects_shards_that_differ_in_vary() {
    let first = sweep("1..2", &["--json", "--vary", "nodes=2..3"]);
    for second in [
        shard("1..2"),
        shard("3..4"),
        sweep("3..4", &["--json", "--vary", "nodes=2..2"]),
    ] {
        let merged = merge(&[first.clone(), second], &[]);
        merged.code(2).stdout("").stderr(contains("--vary"));
    }
}

/// Simulates seed 1 with every node down from the start, and returns whether fewer requests succeed
/// than are planned, even if each gets a whole timeout after the end of the scenario.
fn leaves_planned_request_unanswered(file: &ScenarioFile, planned: usize) -> bool {
    let mut scenario = file.scenario();
    scenario.seed = 1;
    let protocol = quorate_run::build_protocol(&scenario).expect("the scenario is valid");
    let last_action_at = scenario.schedule.last().map_or(0, |entry| entry.at.0);
    let kills = (0..protocol.size()).map(|node| TimedAction {
        at: Micros::ZERO,
        action: Action::Kill(NodeId(node)),
    });
    scenario.schedule.splice(0..0, kills);
    let expect = file.expect.as_ref().expect("a bundled scenario has an end");
    let grace = planned as u64 * (scenario.clients.timeout.0 + 1);
    let horizon = Micros(expect.until.0.max(last_action_at) + grace);

    let successes = |run: &Run| {
        let history = run.history(usize::MAX).into_iter();
        let responses = history.filter_map(|operation| operation.answered);
        responses
            .filter(|(_, response)| {
                matches!(response, Response::Done { .. } | Response::Swapped { .. })
            })
            .count()
    };
    let mut run = quorate_run::open(&scenario).expect("the scenario is valid");
    run.advance_to(horizon);
    successes(&run) < planned
}

#[test]
fn run_with_an_unanswered_planned_request_is_never_fully_served() {
    install_protocols();
    // Returns `None` for a scenario in which all planned requests succeed, if there are any.
    let is_fully_served = |path: &Path| {
        let file = parse::scenario_file(&fs::read(path).unwrap()).unwrap();
        let actions = file.schedule.iter().map(|entry| entry.action);
        let planned = actions.filter_map(|action| action.as_request()).count();
        if planned == 0 {
            return None;
        }
        let options = ["--availability=0", "--seeds=1", "--jobs=1", "--json"];
        let sweep = quorate(&["sweep"]).arg(path).args(options).assert();
        let report = sweep.success().json();
        leaves_planned_request_unanswered(&file, planned).then(|| report["fully_served_runs"] != 0)
    };
    let entries = fs::read_dir(repo_path("static/scenarios")).unwrap();
    let paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    let judged: Vec<_> = paths
        .par_iter()
        .filter_map(|path| Some((path, is_fully_served(path)?)))
        .collect();
    assert!(judged.len() > paths.len() / 2, "{}", judged.len());
    let wrong: Vec<_> = judged.iter().filter(|(_, served)| *served).collect();
    assert!(wrong.is_empty(), "{} scenarios: {wrong:#?}", wrong.len());
}

#[test]
fn without_until_a_run_ends_when_its_planned_requests_are_answered_or_overdue() {
    let write = |at| {
        let command = json!({ "write": { "key": "x", "value": 1 } });
        json!({ "at": at, "action": { "request": { "client": "A", "command": command } } })
    };
    // The second request is queued behind the first, and the third is planned after the end.
    let mut file = json!({
        "version": 2,
        "protocol": "register",
        "network": { "delay": { "fixed": "50ms" } },
        "clients": { "timeout": "2s" },
        "plan": [write("10ms"), write("20ms"), write("100ms")],
        "expect": { "until": "50ms" },
    });
    let counts = |file: &serde_json::Value, options: &[&str]| {
        let mut command = quorate(&["sweep", "-", "--seeds=1", "--json"]);
        let sweep = command.args(options).write_stdin(file.to_string()).assert();
        let report = sweep.success().json();
        ["requests", "answered", "in_flight", "fully_served_runs"].map(|name| report[name].clone())
    };
    assert_eq!(counts(&file, &[]), [3, 3, 0, 1]);
    assert_eq!(counts(&file, &["--until=50"]), [0, 0, 1, 1]);
    assert_eq!(counts(&file, &["--availability=0"]), [1, 0, 0, 0]);

    // A client that generates requests always has another, for which the run does not wait.
    file["clients"]["request_interval"] = json!("1ms");
    let [_, answered, in_flight, _] = counts(&file, &[]);
    assert_matches!(answered.as_u64(), Some(3..=4), "{answered}");
    assert_eq!(in_flight, 1);
}
