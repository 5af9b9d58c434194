//! Files that version 1.0 accepted or wrote. They must never be edited; see docs/stability.md.

use assert_cmd::assert::Assert;
use serde_json::Value;

use crate::support::{AssertExt, parse_json, quorate, read, repo_path};

const FIXTURES: &str = "crates/cli/tests/fixtures/v1";

fn succeed(command_line: &str) -> Assert {
    let args: Vec<&str> = command_line.split(' ').collect();
    let mut command = quorate(&args);
    command.current_dir(repo_path(FIXTURES)).assert().success()
}

/// Asserts that the values are equal, except that objects in `actual` may have further fields, and
/// that further properties may follow the pinned ones.
fn assert_extends(actual: &Value, pinned: &Value, path: &str) {
    match (actual, pinned) {
        (Value::Object(actual), Value::Object(pinned)) => {
            for (name, value) in pinned {
                assert!(actual.contains_key(name), "{path}/{name} is missing");
                assert_extends(&actual[name], value, &format!("{path}/{name}"));
            }
        }
        (Value::Array(actual), Value::Array(pinned))
            if actual.len() == pinned.len()
                || path == "/properties" && actual.len() > pinned.len() =>
        {
            for (index, (actual, pinned)) in actual.iter().zip(pinned).enumerate() {
                assert_extends(actual, pinned, &format!("{path}/{index}"));
            }
        }
        _ => assert_eq!(actual, pinned, "{path}"),
    }
}

#[test]
fn scenario_lesson_lecture_and_task_meet_their_expectations() {
    for kind in ["scenario", "lesson", "lecture", "task"] {
        succeed(&format!("check --no-mutants content/{kind}.json"));
    }
}

#[test]
fn scenario_gives_the_same_run() {
    let actual = succeed("run --json content/scenario.json").json();
    let pinned = parse_json(&read(repo_path(FIXTURES).join("run.json")));
    assert_extends(&actual, &pinned, "");
}

#[test]
fn progress_file_is_graded() {
    let actual = succeed("grade --json --task content/task.json quorate-progress.json").json();
    let pinned = parse_json(&read(repo_path(FIXTURES).join("grade.json")));
    assert_extends(&actual, &pinned, "");
}

#[test]
fn history_is_checked() {
    let actual = succeed("linearize --json --model cas history.jsonl").json();
    assert_eq!(actual["linearizable"], true);
}
