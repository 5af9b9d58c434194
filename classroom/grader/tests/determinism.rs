//! Pins counterexamples of the grader and runs of a Python program. These tests run both natively
//! and in the browser, to show that both make the same random choices.

use quorate_grader::task::{self, DEFAULT_SEED};
use quorate_test_support::golden;

#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

#[cfg_attr(not(target_arch = "wasm32"), test)]
#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
fn starters_fail_with_the_same_run_on_every_platform() {
    for (task_id, check_id, action_count, failed_at_ms) in [
        ("read-write-back", "delays", 11, 384),
        ("fencing-tokens", "restarts", 17, 2_209),
    ] {
        let task = task::find(task_id).expect("the task is built in");
        let index = task.checks.iter().position(|check| check.id == check_id);
        let index = index.expect("the task has the check");
        let result = task.run_check(index, &task.starter.program, DEFAULT_SEED);
        let replay = result.failure().and_then(|failure| failure.replay.as_ref());
        let found = replay.map(|replay| (replay.scenario.schedule.len(), replay.at.0 / 1_000));
        assert_eq!(found, Some((action_count, failed_at_ms)), "{task_id}");
    }
}

#[cfg_attr(not(target_arch = "wasm32"), test)]
#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
fn golden_links_of_python_match_snapshot() {
    quorate_grader::install_python();
    let snapshot = golden::protocol_snapshot("python");
    #[cfg(not(target_arch = "wasm32"))]
    expect_test::expect_file!["fixtures/golden_links.txt"].assert_eq(&snapshot);
    #[cfg(target_arch = "wasm32")]
    assert_eq!(snapshot, include_str!("fixtures/golden_links.txt"));
}
