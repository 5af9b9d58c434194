//! Helpers shared by the integration tests of several crates.

#[cfg(not(target_arch = "wasm32"))]
pub mod any_action;
pub mod any_scenario;
pub mod chaos;
pub mod golden;
pub mod golden_links;
pub mod malformed_files;

/// Returns the reference solution of a bundled coding task, which the build leaves out.
pub fn task_solution(id: &str) -> String {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../static/tasks");
    let path = std::fs::read_dir(folder)
        .expect("static/tasks exists")
        .map(|entry| entry.expect("static/tasks is readable").path())
        .find(|path| path.to_string_lossy().ends_with(&format!("-{id}.json")))
        .unwrap_or_else(|| panic!("no task has the id {id}"));
    let file = std::fs::read(path).expect("the task file is readable");
    let mut task: serde_json::Value = serde_json::from_slice(&file).expect("the task is JSON");
    let lines: Vec<String> =
        serde_json::from_value(task["solution"].take()).expect("the solution is a list of lines");
    lines.join("\n") + "\n"
}
