//! Tests of `quorate run`.

use predicates::str::contains;
use serde_json::json;

use crate::support::{AssertExt, parse_json, quorate, read, repo_path, scenario};

#[test]
fn violation_is_reported_and_exits_with_1() {
    let run = quorate(&["run", &scenario("vote-unelected-leader"), "--json"]).assert();
    let report = run.code(1).json();
    assert_eq!(report["properties"][0]["id"], "agreement");
    assert_eq!(report["properties"][0]["status"], "violated");
    assert_eq!(report["hash"].as_str().map(str::len), Some(16));
}

#[test]
fn availability_diagnosis_is_reported_as_text_and_data() {
    let run = quorate(&["run", &scenario("paxos-flexible"), "--json"]).assert();
    let report = run.json();
    assert_eq!(report["advice"]["blocked"], false);
    assert_eq!(report["advice"]["critical"], json!([3]));
    let text = report["verdict"]["detail"].as_str().unwrap();
    assert!(text.contains("If node 3 fails"), "{text}");
}

#[test]
fn each_write_has_a_fate_unless_a_program_handles_it() {
    for (name, has_fates) in [("register-last-write-wins", true), ("python-abd", false)] {
        let report = quorate(&["run", &scenario(name), "--json"]).assert().json();
        let history = report["history"].as_array().unwrap();
        for operation in history {
            let is_write = operation["command"].get("write").is_some();
            let has_fate = operation.get("fate").map(|fate| !fate.is_null());
            assert_eq!(has_fate, is_write.then_some(has_fates), "{operation}");
        }
        let has_lost = history.iter().any(|operation| operation["fate"] == "lost");
        assert_eq!(has_lost, has_fates);
    }
}

#[test]
fn lost_write_is_the_verdict_even_if_no_guarantee_is_violated() {
    let request = |client, node, value| json!({"request_once": {"client": client, "node": node, "command": {"write": {"key": "x", "value": value}}}});
    let file = json!({
        "version": 2,
        "protocol": "primary_backup",
        "params": {"nodes": 5},
        "clients": {"count": 2},
        "plan": [
            {"at": "1s", "action": {"partition": [1, 2]}},
            {"at": "1.5s", "action": request("A", 1, 3)},
            {"at": "8s", "action": request("B", 3, 4)},
            {"at": "10s", "action": "heal_all"},
        ],
    });
    let mut command = quorate(&["run", "-", "--json"]);
    let report = command
        .write_stdin(file.to_string())
        .assert()
        .success()
        .json();
    assert_eq!(report["verdict"]["kind"], "lost");
    let text = report["verdict"]["text"].as_str().unwrap();
    assert!(
        text.starts_with("Lost. x = 3") && text.lines().count() == 1,
        "{text}"
    );
}

#[test]
fn check_flag_compares_run_with_expectations() {
    let check = |text: String| {
        let mut command = quorate(&["run", "-", "--check"]);
        command.write_stdin(text).assert()
    };
    let text = read(scenario("vote-unelected-leader"));
    check(text.clone()).success();
    check(text.replace("\"violated\"", "\"holds\""))
        .code(1)
        .stdout(contains("agreement: expected holds, found violated"));

    let mut without_expect = parse_json(&text);
    without_expect.as_object_mut().unwrap().remove("expect");
    check(without_expect.to_string()).code(2);
}

#[test]
fn output_is_deterministic() {
    let file = scenario("vote-partition");
    let run = || quorate(&["run", &file, "--until", "3000", "--json"]).assert();
    run().success().stdout(run().text());
}

#[test]
fn lang_option_selects_chinese() {
    quorate(&["run", &scenario("vote-partition"), "--lang", "zh"])
        .assert()
        .stdout(contains("已提交"));
}

#[test]
fn captions_are_listed_up_to_the_end_of_the_run() {
    let file = scenario("raft-figure-8");
    let captions = |until: &str, lang: &str| -> Vec<String> {
        let run = quorate(&["run", &file, "--until", until, "--lang", lang, "--json"]).assert();
        let report = run.json();
        let captions = report["captions"].as_array().unwrap();
        captions
            .iter()
            .map(|caption| caption["text"].to_string())
            .collect()
    };
    let early = captions("800", "en");
    assert_eq!(early.len(), 5, "{early:?}");
    assert!(early[3].contains("Node 5 has won term 3"), "{early:?}");
    let all = captions("12000", "zh");
    assert_eq!(all.len(), 12);
    assert!(all[1].contains("节点 1"));
}

#[test]
fn invalid_scenario_exits_with_2_and_names_the_problem() {
    let vote = |fields: &str| format!(r#"{{"version":2,"protocol":"vote",{fields}}}"#);
    let cases = [
        ("{".to_owned(), "Unexpected end of file"),
        (vote(r#""params":{"nodes":0}"#), "nodes"),
        (vote(r#""params":{"nodes":4294967296}"#), "/params/nodes"),
        (vote(r#""disabled_rules":["none"]"#), "none"),
        (vote(r#""sed":1"#), "sed"),
        (vote(r#""broken_rules":[]"#), "pre-release version"),
        (
            r#"{"version":1,"protocol":"vote"}"#.to_owned(),
            "pre-release version",
        ),
        (
            vote(r#""plan":[{"at":-1,"action":"heal_all"}]"#),
            "/plan/0/at",
        ),
        (
            vote(r#""plan":[{"at":0,"action":{"kill":0}}]"#),
            "/plan/0/action/kill",
        ),
        (
            r#"{"version":2,"protocol":"paxos-with-bells"}"#.to_owned(),
            "protocol",
        ),
    ];
    for (text, problem) in cases {
        let run = quorate(&["run", "-"]).write_stdin(text).assert();
        run.code(2).stderr(contains(problem));
    }
}

#[test]
fn missing_scenario_exits_with_2() {
    quorate(&["run"]).assert().code(2);
    let run = quorate(&["run", "missing.json"]).assert();
    run.code(2).stderr(contains("missing.json"));
}

#[test]
fn placement_and_load_are_reported_only_where_they_apply() {
    let report = |name: &str| {
        let args = ["run", &scenario(name), "--json", "--until", "1000"];
        quorate(&args).assert().json()
    };
    let sharded = report("register-sharded");
    assert_eq!(sharded["placement"]["w"], json!([1, 2, 9]));
    let load = &sharded["load"];
    assert_eq!(load["throughput"].as_f64(), load["done"].as_f64());
    assert!(load["capacity"].as_f64() > load["throughput"].as_f64());
    assert!(load["mean_latency_us"].is_f64());
    for field in ["served", "dropped", "queued", "utilization"] {
        assert!(load["nodes"][8][field].is_number(), "{field}");
    }
    assert_eq!(report("register-stale-read").get("load"), None);
    assert_eq!(report("raft-basic").get("placement"), None);
}

fn run_fixture(name: &str) -> assert_cmd::assert::Assert {
    let path = repo_path(&format!("crates/run/tests/fixtures/{name}.json"));
    quorate(&["run", "--json"]).arg(path).assert()
}

#[test]
fn message_storm_is_an_error_after_the_report_of_the_run_so_far() {
    let run = run_fixture("message-storm").code(2);
    let report = run.stderr(contains("Message storm")).json();
    let end = report["at_us"].as_u64().unwrap();
    assert!((10_000_000..20_000_000).contains(&end), "{end}");
}

#[test]
fn busy_lock_is_not_blocked() {
    let report = run_fixture("scenarios/lock-false-blocked-under-load").json();
    assert_eq!(report["advice"]["blocked"], false);
}

#[test]
fn write_that_arrives_in_a_snapshot_is_committed() {
    let report = run_fixture("scenarios/pbft-false-lost").json();
    let mut history = report["history"].as_array().unwrap().iter();
    let write = history.find(|operation| operation["command"]["write"]["value"] == 36);
    assert_eq!(write.unwrap()["fate"], "committed");
}
