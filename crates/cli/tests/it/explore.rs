//! Tests of `quorate explore`.

use assert_cmd::assert::Assert;
use predicates::str::contains;
use serde_json::json;

use crate::support::{AssertExt, directory_with, quorate, read, repo_path, scenario};

fn explore(args: &[&str]) -> Assert {
    quorate(&["explore", "--json"]).args(args).assert()
}

#[test]
fn model_is_explored_completely() {
    let search = explore(&["paxos-register", "--set", "servers=3", "--set", "clients=2"]);
    let report = search.success().json();
    let counts = ["unique", "generated", "depth"].map(|key| report[key].as_u64());
    assert_eq!(counts, [Some(16_668), Some(32_971), Some(21)]);
    assert_eq!(report["complete"], true);
    assert_eq!(report["stopped_by"], json!(null));
    assert_eq!(report["findings"], json!([]));
    for figure in ["seconds", "states_per_second", "bytes_per_state"] {
        assert!(report[figure].as_f64().is_some_and(|n| n > 0.0), "{report}");
    }
}

#[test]
fn state_limit_makes_search_incomplete() {
    let report = explore(&["2pc", "--states", "100"]).success().json();
    assert_eq!(report["complete"], false);
    assert_eq!(report["stopped_by"], "states");
    assert_eq!(report["unique"], 100);
}

#[test]
fn memory_limit_stops_search_and_reports_coverage() {
    let model = ["2pc", "--set", "rms=12"];
    let limited = [&model[..], &["--max-memory", "24MiB"]].concat();
    let report = explore(&limited).success().json();
    assert_eq!(report["complete"], false);
    assert_eq!(report["stopped_by"], "memory");
    let number = |key: &str| report[key].as_f64().unwrap();
    assert!(number("unique") * number("bytes_per_state") < f64::from(24 << 20));

    // Verify the reported depth: a search limited to that depth must find no more states than this
    // one checked.
    let depth = report["exhaustive_depth"].to_string();
    let to_depth = explore(&[&model[..], &["--depth", &depth]].concat()).json();
    let checked = number("unique") - number("frontier");
    assert!(to_depth["unique"].as_f64().unwrap() <= checked, "{report}");
}

#[cfg(target_os = "linux")]
#[test]
fn default_memory_limit_respects_ulimit() {
    let explore_within = |kib: &str| {
        let script = r#"ulimit -v "$1"; exec "$0" explore 2pc --set rms=12"#;
        assert_cmd::Command::new("sh")
            .args(["-c", script, crate::support::BINARY, kib])
            .assert()
            .success()
            .stdout(contains("incomplete, reached the memory limit"))
    };
    // This leaves nothing once the helper threads have their address space.
    explore_within("100000").stdout(contains("limit of 0 B"));
    explore_within("160000");
    explore_within("220000").stdout(contains("depth 7"));
}

#[test]
fn violation_in_model_comes_with_counterexample_and_exits_with_1() {
    let search = explore(&["single-copy", "--set", "servers=2"]);
    let report = search.code(1).json();
    let violation = &report["findings"][0];
    assert_eq!(violation["property"], "linearizable");
    assert_eq!(violation["steps"], 4);
    assert_eq!(violation["trace"][0]["do"], "deliver");
}

#[test]
fn counterexample_in_scenario_includes_faults() {
    let file = scenario("vote-forget-on-restart");
    let options = ["--first", "--budget", "timeouts=0"];
    let report = explore(&[&[&*file], &options[..]].concat()).code(1).json();
    let step = &report["findings"][0]["trace"][5];
    assert_eq!(*step, json!({ "do": "restart", "node": 1 }));

    quorate(&["explore", "-"])
        .args(options)
        .write_stdin(read(&file))
        .assert()
        .code(1)
        .stdout(contains("property durability is violated"))
        .stdout(contains("6. node 1 restarts"));
}

#[test]
fn saved_counterexample_replays_the_violation() {
    let directory = directory_with(&[]);
    let saved = directory.path().join("bug.json").display().to_string();
    let cases: [(&str, &[&str]); 4] = [
        ("vote-forget-on-restart", &["--budget", "timeouts=0"]),
        // These runs violate durability too.
        ("vote-half-quorum", &["--property", "agreement"]),
        (
            "vote-half-quorum",
            &["--property", "agreement", "--from", "30"],
        ),
        ("register-no-version-comparison", &["--from", "800"]),
    ];
    for (id, options) in cases {
        explore(&[&[&*scenario(id), "--first", "--save", &saved], options].concat()).code(1);
        quorate(&["run", &saved]).assert().code(1);
        quorate(&["run", &saved, "--check"]).assert().success();
    }
}

#[test]
fn search_from_a_partition_heals_it() {
    let file = scenario("register-no-version-comparison");
    let report = explore(&[&file, "--from", "800", "--first"]).code(1).json();
    assert_eq!(report["from_us"], 800_000);
    assert_eq!(
        report["findings"][0]["trace"][0],
        json!({ "do": "heal_all" })
    );
}

/// With healed links, this many states do not reach the depth of the counterexample.
#[test]
fn search_from_a_partition_also_tries_to_keep_it() {
    let file = scenario("raft-early-membership-change");
    let report = quorate(&[
        "explore", &file, "--json", "--from", "490", "--states", "30000",
    ])
    .args(["--property", "durability", "--first"])
    .args([
        "--budget",
        "kills=0",
        "--budget",
        "restarts=0",
        "--budget",
        "admin=1",
    ])
    .assert()
    .code(1)
    .json();
    assert_eq!(report["findings"][0]["steps"], 8);
    assert!(report["with_cuts"]["depth"].as_u64() >= Some(8));
    assert_eq!(report["with_cuts"]["stopped_by"], "first");
    assert_eq!(report["complete"], false);
}

#[test]
fn complete_search_states_its_scope_and_what_the_run_needs_beyond_it() {
    let file = scenario("vote-forget-on-restart");
    let budgets = ["timeouts=0", "kills=0", "restarts=0"];
    quorate(&["explore", &file, "--property", "durability"])
        .args(budgets.iter().flat_map(|budget| ["--budget", budget]))
        .assert()
        .success()
        .stdout(contains("complete within the budgets and the scope"))
        .stdout(contains("scope:    from the initial state, with "))
        .stdout(contains("not checked by this search: agreement"))
        .stdout(contains("the run itself violates durability at "))
        .stdout(contains(
            "kills: 2 in the run, but at most 0 in the search.",
        ));
}

fn explore_unplanned(protocol: &str, args: &[&str]) -> Assert {
    let scenario = json!({ "version": 2, "protocol": protocol });
    let mut command = quorate(&["explore", "-"]);
    command
        .args(args)
        .write_stdin(scenario.to_string())
        .assert()
}

#[test]
fn without_a_plan_stale_reads_are_found_in_the_given_cluster() {
    let directory = directory_with(&[]);
    let saved = directory.path().join("bug.json").display().to_string();
    let quorums = ["--set", "nodes=5", "--set", "read=2", "--set", "write=3"];
    let args = [&quorums[..], &["--json", "--save", &saved]].concat();
    let report = explore_unplanned("register", &args).code(1).json();
    assert_eq!(report["findings"][0]["property"], "linearizable");
    assert_eq!(report["complete"], false);
    assert_eq!(report["workload"][0]["budgets"], json!({}));
    let file: serde_json::Value = serde_json::from_str(&read(&saved)).unwrap();
    assert_eq!(file["params"]["nodes"], 5);
    quorate(&["run", &saved, "--check"]).assert().success();
}

#[test]
fn without_a_plan_the_report_states_requests_and_faults() {
    explore_unplanned("register", &["--states", "5000"])
        .success()
        .stdout(contains("B: read x at node 3"))
        .stdout(contains("all budgets 0: "))
        .stdout(contains("timeouts=2, kills=1, restarts=1: "))
        .stdout(contains(
            "not checked by this search: sequentially_consistent",
        ));
}

/// With a clock as the version, a later write loses only if its coordinator's clock is behind.
#[test]
fn counterexample_that_needs_a_skewed_clock_says_so() {
    let request = |client, node, command| {
        let request = json!({ "client": client, "node": node, "command": command });
        json!({ "at": "1ms", "action": { "request": request } })
    };
    let write = |value| json!({ "write": { "key": "x", "value": value } });
    let plan = json!([
        request("A", 2, write(4)),
        request("A", 1, write(7)),
        request("A", 1, json!({ "read": { "key": "x" } })),
    ]);
    let params = json!({
        "nodes": 3, "versions": "clock", "read_before_write": false, "write_back": false,
    });
    for plan in [json!([]), plan] {
        let file = json!({ "version": 2, "protocol": "register", "params": params, "plan": plan });
        let directory = directory_with(&[("in.json", &file.to_string())]);
        let mut explore = quorate(&["explore", "in.json", "--first", "--json", "--save=bug.json"]);
        explore.args(["timeouts=0", "kills=0", "restarts=0"].map(|it| format!("--budget={it}")));
        let report = explore.current_dir(&directory).assert().code(1).json();
        let step = &report["findings"][0]["trace"][0];
        assert_eq!(step["do"], "skew", "{report}");

        let saved = crate::support::parse_json(&read(directory.path().join("bug.json")));
        let skew = json!({ "skew": { "node": step["node"], "permille": step["permille"] } });
        let actions = saved["plan"].as_array().unwrap();
        assert!(actions.iter().any(|it| it["action"] == skew), "{saved}");
    }
}

/// With `--property`, the clients only write.
#[test]
fn property_that_the_workload_cannot_violate_is_named() {
    let args = ["--json", "--set", "nodes=1", "--property", "linearizable"];
    let report = explore_unplanned("register", &args).success().json();
    assert_eq!(report["complete"], true);
    assert_eq!(report["unexercised"], json!(["linearizable"]));
}

/// The register does not list the first property, and no search can evaluate the second.
#[test]
fn property_that_cannot_be_checked_is_an_error() {
    for property in ["election_safety", "sequentially_consistent"] {
        explore_unplanned("register", &["--property", property])
            .code(2)
            .stderr(contains(format!("cannot check '{property}'")));
    }
}

/// The scenario sends a request to node 4.
#[test]
fn requests_to_missing_nodes_are_skipped_with_a_warning() {
    let file = scenario("vote-partition");
    explore(&[&file, "--set", "nodes=1", "--states", "500"])
        .success()
        .stderr(contains("is skipped"));
}

#[test]
fn retries_cannot_be_set_without_a_plan() {
    explore_unplanned("python", &["--set=retry_writes=true", "--states=9"])
        .code(2)
        .stderr(contains("needs a plan"));
}

#[test]
fn invalid_arguments_exit_with_2_and_a_reason() {
    let file = scenario("vote-partition");
    let cases: [(&[&str], &str); 12] = [
        (&["3pc"], "unknown model '3pc'"),
        (&[&file, "--property", "luck"], "unknown property 'luck'"),
        (&["abd", "--property", "agreement"], "need a scenario file"),
        (&[&file, "--from", "99999999999"], "for '--from"),
        (&["2pc", "--set", "rms=0"], "rms must be a number"),
        (&["2pc", "--set", "servers=2"], "parameter 'servers'"),
        (&["2pc", "--set", "rms"], "expected KEY=VALUE"),
        (&["abd", "--budget", "luck=1"], "unknown budget 'luck'"),
        (&["abd", "--states", "0"], "for '--states"),
        (&["abd", "--max-memory", "lots"], "for '--max-memory"),
        (&["2pc", "abd"], "unexpected argument 'abd'"),
        (&[&file, "--set", "nodes=0"], "nodes"),
    ];
    for (args, reason) in cases {
        explore(args).code(2).stderr(contains(reason));
    }
}

#[test]
fn register_models_survive_a_restart() {
    for model in ["single-copy", "abd", "paxos-register"] {
        let faults = ["--budget=kills=1", "--budget=restarts=1"];
        explore(&[model, "--set=clients=1", faults[0], faults[1]]).success();
    }
}

#[test]
fn quorum_models_need_two_servers() {
    for model in ["abd", "paxos-register"] {
        let search = explore(&[model, "--set=servers=1"]);
        search.code(2).stderr(contains("from 2 to 16"));
    }
}

fn search_case(name: &str) -> String {
    let path = repo_path(&format!("crates/run/tests/fixtures/search/{name}.json"));
    path.display().to_string()
}

#[test]
fn property_that_is_not_guaranteed_is_named_if_the_run_violates_it() {
    let budgets = ["--budget", "timeouts=1", "--budget", "kills=0"];
    let report = explore(&[&[&*search_case("async")], &budgets[..]].concat()).json();
    assert_eq!(report["unchecked"], json!(["agreement", "durability"]));
    let missed = report["missed"].as_array().expect("it is a list");
    assert!(missed.iter().any(|it| it["property"] == "durability"));
}

#[test]
fn search_names_what_it_omits() {
    for (case, budget, omission, text) in [
        (
            "lww-skew",
            "timeouts=0",
            "frozen_clocks",
            "Clocks stand still",
        ),
        ("random-seed1", "timeouts=0", "seeded_choices", "this seed"),
        ("random-seed2", "timeouts=0", "seeded_choices", "this seed"),
        ("byz-AC", "byzantine=1", "byzantine_splits", "clients B, D"),
        (
            "byz-AC-run",
            "byzantine=1",
            "byzantine_splits",
            "clients B, D",
        ),
    ] {
        let file = search_case(case);
        let args = [&*file, "--budget", budget, "--states", "500"];
        let omitted = explore(&args).json()["omitted"].take();
        assert!(
            omitted.as_array().unwrap().contains(&json!(omission)),
            "{case}: {omitted}"
        );
        quorate(&["explore"])
            .args(args)
            .assert()
            .stdout(contains(text));
    }
    let options = ["--states", "500", "--property", "agreement"];
    let plain = explore(&[&[&*search_case("byz-AC")], &options[..]].concat());
    assert_eq!(plain.json()["omitted"], json!([]));
}

#[test]
fn fair_execution_that_reaches_its_limit_is_no_counterexample() {
    let file = search_case("peer101");
    let options = ["--livelocks", "--property", "termination", "--states", "1"];
    let report = explore(&[&[&*file], &options[..]].concat()).json();
    assert_eq!(report["findings"], json!([]));
    assert_eq!(
        report["omitted"],
        json!(["long_executions", "crash_losses"])
    );
}
