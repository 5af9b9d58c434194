//! Helpers shared by the tests.

use std::fs;
use std::path::{Path, PathBuf};

use assert_cmd::Command;
use assert_cmd::assert::Assert;
use serde_json::Value;
use tempfile::TempDir;

pub const BINARY: &str = env!("CARGO_BIN_EXE_quorate");

/// A history in which line 5 reads 4 after line 3 has read the newer value 7.
pub const STALE_READ_HISTORY: &str = r#"{"client":"A","op":"write","key":"x","arg":4,"call":-5,"return":0}
{"client":"A","op":"write","key":"x","arg":7,"call":1,"return":30}
{"client":"B","op":"read","key":"x","result":7,"call":10,"return":15}

{"client":"C","op":"read","key":"x","result":4,"call":16,"return":20}
"#;

pub fn quorate(args: &[&str]) -> Command {
    let mut command = Command::new(BINARY);
    command.args(args);
    command
}

/// Resolves a path relative to the root of the repository.
pub fn repo_path(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../..")
        .join(path)
}

/// Returns the path of a bundled scenario.
pub fn scenario(name: &str) -> String {
    let path = repo_path(&format!("static/scenarios/{name}.json"));
    path.display().to_string()
}

pub fn read(path: impl AsRef<Path>) -> String {
    let path = path.as_ref();
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Creates a temporary directory with these relative paths and contents.
pub fn directory_with(files: &[(&str, &str)]) -> TempDir {
    let directory = TempDir::new().expect("a temporary directory can be created");
    for (name, contents) in files {
        let path = directory.path().join(name);
        let folder = path.parent().expect("the path is inside the directory");
        fs::create_dir_all(folder).expect("the directory is writable");
        fs::write(path, contents).expect("the directory is writable");
    }
    directory
}

/// Returns the source of the reference solution of a bundled task, such as `01-durability`.
pub fn task_solution(file_stem: &str) -> String {
    let task = parse_json(&read(repo_path(&format!("static/tasks/{file_stem}.json"))));
    let lines: Vec<String> =
        serde_json::from_value(task["solution"].clone()).expect("a solution is a list of lines");
    lines.join("\n")
}

/// Returns the file of a task `endless`, for which grading the solution of `durability` takes many seconds.
pub fn endless_task() -> String {
    let mut task = parse_json(&read(repo_path("static/tasks/01-durability.json")));
    task["id"] = "endless".into();
    for check in task["checks"].as_array_mut().expect("it has checks") {
        check["runs"] = 100_000.into();
        // With the default work limit, a fast machine finishes within a second.
        check["max_events"] = 2_000_000.into();
    }
    task.to_string()
}

pub fn parse_json(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

pub trait AssertExt {
    fn text(&self) -> String;

    fn json(&self) -> Value {
        parse_json(&self.text())
    }

    fn json_lines(&self) -> Vec<Value> {
        self.text().lines().map(parse_json).collect()
    }
}

impl AssertExt for Assert {
    /// Returns the standard output.
    fn text(&self) -> String {
        String::from_utf8_lossy(&self.get_output().stdout).into_owned()
    }
}

/// Gives this process the protocols that the command has, for a test that runs a scenario itself.
pub fn install_protocols() {
    quorate_run::registry::install(quorate_protocols::ALL);
    quorate_grader::install_python();
}
