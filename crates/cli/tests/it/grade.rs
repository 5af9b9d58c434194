//! Tests of `quorate grade`.

use predicates::str::{contains, starts_with};
use serde_json::json;

use crate::support::{AssertExt, directory_with, quorate, read, repo_path, task_solution};

#[test]
fn solution_with_windows_line_endings_is_solved() {
    let solution = task_solution("01-nap").replace('\n', "\r\n");
    let directory = directory_with(&[("ann.py", &solution)]);
    let grade = quorate(&["grade", "nap"]).arg(directory.path()).assert();
    grade.success().stdout("ann.py  solved\n");
}

#[test]
fn failing_program_is_explained_and_exits_with_1() {
    let solution = task_solution("01-nap");
    let directory = directory_with(&[
        ("ann.py", &solution),
        ("notes.txt", "not a program"),
        ("robert.py", &solution.replace("return True", "retrun True")),
    ]);
    let grade = |options: &[&str]| {
        let mut command = quorate(&["grade", "nap"]);
        command.arg(directory.path()).args(options).assert().code(1)
    };
    grade(&["--jobs", "2"]).stdout(starts_with("ann.py     solved\nrobert.py  Line 4: "));

    let reports = grade(&["--json"]).json_lines();
    assert_eq!(reports.len(), 2);
    assert_eq!(reports[0], json!({ "file": "ann.py", "solved": true }));
    assert_eq!(reports[1]["solved"], false);
    assert_eq!(reports[1]["line"], 4);
}

#[test]
fn task_is_read_from_stdin() {
    let directory = directory_with(&[("ann.py", &task_solution("01-nap"))]);
    quorate(&["grade", "-"])
        .arg(directory.path())
        .write_stdin(read(repo_path("static/tasks/01-nap.json")))
        .assert()
        .success()
        .stdout("ann.py  solved\n");
}

#[test]
fn directory_without_programs_exits_with_2() {
    let directory = directory_with(&[]);
    let grade = quorate(&["grade", "nap"]).arg(directory.path()).assert();
    grade.code(2).stderr(contains("no .py files"));
}
