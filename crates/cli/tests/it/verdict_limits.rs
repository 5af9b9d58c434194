//! A verdict accuses a protocol only of what it owes, and states what it has not checked.

use serde_json::{Value, json};

use crate::support::{AssertExt, parse_json, quorate, read, repo_path, scenario};

/// Checks only the fair execution from the state in which the search starts.
const FIRST_STATE: [&str; 5] = ["--livelocks", "--property", "termination", "--states", "1"];

fn case(name: &str) -> String {
    let path = repo_path(&format!("crates/run/tests/fixtures/limits/{name}.json"));
    path.display().to_string()
}

fn run(name: &str, until_ms: &str) -> Value {
    let args = ["run", &case(name), "--json", "--until", until_ms];
    quorate(&args).assert().json()
}

fn explore(name: &str, options: &[&str]) -> Value {
    let mut command = quorate(&["explore", &case(name), "--json"]);
    command.args(options).assert().json()
}

fn explore_moment(name: &str, from_ms: &str) -> Value {
    explore(name, &[&FIRST_STATE[..], &["--from", from_ms]].concat())
}

#[track_caller]
fn assert_property(report: &Value, id: &str, status: &str, explanation: &str) {
    let properties = report["properties"]
        .as_array()
        .expect("a run has properties");
    let property = properties.iter().find(|property| property["id"] == id);
    let property = property.expect("the protocol has the property");
    assert_eq!(property["status"], status, "{property}");
    let text = property["explanation"].as_str().expect("it is text");
    assert!(text.contains(explanation), "{property}");
}

#[track_caller]
fn assert_omits(report: &Value, omission: &str) {
    let omitted = report["omitted"]
        .as_array()
        .expect("a search has omissions");
    assert!(omitted.contains(&json!(omission)), "{omitted:?}");
}

#[track_caller]
fn assert_no_counterexample(report: &Value) {
    let findings = report["findings"]
        .as_array()
        .expect("a search has findings");
    let is_counterexample = |finding: &Value| finding["property"] == "termination";
    assert!(!findings.iter().any(is_counterexample), "{findings:?}");
}

#[test]
fn uncommitted_configuration_decides_whether_there_is_a_quorum() {
    let example = scenario("raft-joint-consensus");
    let args = [
        "explore", &example, "--json", "--from", "800", "--states", "30000",
    ];
    assert_no_counterexample(&quorate(&args).assert().json());

    let name = "raft-remove-while-one-down";
    assert_property(&run(name, "40000"), "termination", "blocked", "no leader");
    assert_no_counterexample(&explore_moment(name, "5000"));
}

#[test]
fn node_that_votes_no_does_not_count_toward_a_quorum() {
    assert_no_counterexample(&explore("search-vote-no", &["--states", "30000"]));

    let name = "peer-vote-no-violated";
    assert_property(
        &run(name, "40000"),
        "termination",
        "blocked",
        "No progress is guaranteed",
    );
    assert_no_counterexample(&explore_moment(name, "600"));
}

#[test]
fn byzantine_and_crashed_nodes_count_together() {
    let name = "pbft-byz-plus-crash";
    assert_property(
        &run(name, "70000"),
        "termination",
        "blocked",
        "count together",
    );
    let search = explore_moment(name, "500");
    assert_no_counterexample(&search);
    assert_omits(&search, "too_many_faulty");
}

#[test]
fn vote_threshold_is_safe_if_it_meets_every_election_of_a_coordinator() {
    let path = repo_path("crates/run/tests/fixtures/limits/coordinator-half.json");
    let mut scenario = parse_json(&read(path));
    for (mode, nodes, votes, status) in [
        ("coordinator", 4, 2, "holds"),
        ("coordinator", 6, 3, "holds"),
        ("coordinator", 5, 2, "not_guaranteed"),
        ("coordinator", 6, 2, "not_guaranteed"),
        ("leaderless", 4, 2, "not_guaranteed"),
    ] {
        scenario["params"] =
            json!({"mode": mode, "nodes": nodes, "threshold": "number", "votes": votes});
        let mut command = quorate(&["run", "-", "--json", "--until", "1000"]);
        let report = command.write_stdin(scenario.to_string()).assert().json();
        let mut properties = report["properties"].as_array().unwrap().iter();
        let agreement = properties.find(|property| property["id"] == "agreement");
        assert_eq!(agreement.unwrap()["status"], status, "{scenario}");
    }
}

#[test]
fn slow_cluster_is_not_blocked() {
    for (name, before_write) in [
        ("blocked-slow-network", "7900"),
        ("blocked-semisync", "4000"),
    ] {
        let report = run(name, before_write);
        assert_ne!(report["verdict"]["kind"], "blocked", "{name}");
        assert_eq!(report["advice"]["blocked"], false, "{name}");
        assert_eq!(run(name, "60000")["verdict"]["kind"], "committed", "{name}");
    }
}

#[test]
fn fair_execution_lets_a_client_try_every_node() {
    let search = explore_moment("paxos-many-down", "5");
    assert_no_counterexample(&search);
    assert_eq!(search["omitted"], json!(["crash_losses"]));
}

#[test]
fn run_and_search_both_name_a_limit_of_the_protocol() {
    for (name, from_ms, explanation, omission) in [
        (
            "in-doubt-read",
            "2500",
            "No reply to such a read is guaranteed",
            "reads_in_doubt",
        ),
        (
            "raft-send-only-leader",
            "4000",
            "does not guarantee progress",
            "partial_partitions",
        ),
    ] {
        assert_property(&run(name, from_ms), "termination", "blocked", explanation);
        let search = explore_moment(name, from_ms);
        assert_no_counterexample(&search);
        assert_omits(&search, omission);
    }
}

#[test]
fn search_says_that_it_reorders_messages() {
    let options = ["--budget", "kills=0", "--property", "agreement"];
    assert_omits(&explore("search-fifo", &options), "ordered_links");
}

#[test]
fn search_says_that_it_excuses_a_write_that_is_not_retried() {
    let options = ["--property", "termination", "--states", "200"];
    let search = explore("search-write-never-returns", &options);
    assert_omits(&search, "unretried_requests");
}

#[test]
fn search_says_that_a_crash_loses_no_message() {
    let name = "search-crash-keeps-messages";
    let options = ["--property", "termination", "--budget", "timeouts=0"];
    assert_omits(&explore(name, &options), "crash_losses");

    let search = explore("search-crash-keeps-messages-run", &["--budget", "kills=0"]);
    let reasons = search["missed"][0]["reasons"].to_string();
    assert!(reasons.contains("drops: 1 in the run"), "{search}");
}

#[test]
fn agreement_says_which_decisions_it_has_not_compared() {
    let many_subjects = run("python-agreement-tuple-slots", "10000");
    assert_property(
        &many_subjects,
        "agreement",
        "holds",
        "some were not compared",
    );
    let snapshot = run("pbft-snapshot", "60000");
    assert_property(
        &snapshot,
        "agreement",
        "not_guaranteed",
        "arrived in a snapshot",
    );
}

#[test]
fn reads_do_not_postpone_the_deadline_of_convergence() {
    assert_property(
        &run("convergence-reads", "45000"),
        "convergence",
        "violated",
        "",
    );
}

#[test]
fn discarded_write_says_that_it_was_read() {
    let name = "register-discarded-but-read";
    let history = &run(name, "20000")["history"];
    assert_eq!(history[0]["fate"], "discarded");
    assert_eq!(history[0]["was_read"], true);
    assert_eq!(history[2].get("was_read"), None);
    let text = quorate(&["run", &case(name)]).assert().text();
    assert!(text.contains("but a read returned its value"), "{text}");
}
