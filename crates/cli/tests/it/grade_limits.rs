//! A program that exceeds a limit of `quorate grade`, or whose process dies, costs no other its grade.

use predicates::str::contains;
use tempfile::TempDir;

use crate::support::{AssertExt, directory_with, endless_task, quorate, task_solution};

/// Creates the file of the endless task, and a class that hands in the solution under these names.
fn class(files: &[&str]) -> TempDir {
    let (task, solution) = (endless_task(), task_solution("01-durability"));
    let programs = files.iter().map(|file| (*file, solution.as_str()));
    let files: Vec<_> = programs.chain([("task.json", task.as_str())]).collect();
    directory_with(&files)
}

/// Grades `class` with one job. The operating system kills each process after a second of processor time,
/// whatever it is grading then.
#[cfg(unix)]
fn grade_with_short_lived_processes(directory: &TempDir) -> assert_cmd::assert::Assert {
    let args = "grade class --task durability --task task.json --seeds 1 --jobs 1 --json";
    assert_cmd::Command::new("sh")
        .args(["-c", &format!("ulimit -t 1 && exec \"$0\" {args}")])
        .arg(crate::support::BINARY)
        .current_dir(directory)
        .assert()
}

#[cfg(unix)]
#[test]
fn program_is_not_blamed_for_what_earlier_ones_have_used_up() {
    let files = Vec::from_iter((0..12).map(|student| format!("class/{student}_durability.py")));
    let directory = class(&Vec::from_iter(files.iter().map(String::as_str)));
    grade_with_short_lived_processes(&directory).success();
}

#[cfg(unix)]
#[test]
fn class_is_graded_although_a_process_dies() {
    let directory = class(&[
        "class/ann_durability.py",
        "class/bob_endless.py",
        "class/cy_durability.py",
    ]);
    let result = grade_with_short_lived_processes(&directory)
        .code(2)
        .stderr(contains("bob_endless.py: not graded: The process "));
    let [ann, bob, cy] = &result.json_lines()[..] else {
        panic!("{}", result.text());
    };
    assert_eq!(bob["file"], "bob_endless.py");
    assert_eq!(bob["result"], "not_graded");
    assert!(bob["score"].is_null());
    assert_eq!([&ann["result"], &cy["result"]], ["solved", "solved"]);
    assert_eq!(ann["checks"], cy["checks"]);
}

#[test]
fn program_that_exceeds_the_time_limit_gets_no_score_on_gradescope() {
    let directory = class(&["class/ann.py"]);
    let results = quorate(&["grade", "task.json", "class", "--format=gradescope"])
        .arg("--max-seconds=1")
        .current_dir(&directory)
        .assert()
        .code(2)
        .json();
    let test = &results["tests"][0];
    assert_eq!(results.get("score"), None);
    assert_eq!([test.get("score"), test.get("status")], [None, None]);
    let output = test["output"].as_str().unwrap();
    assert!(
        output.starts_with("ann.py: ") && output.contains("more than 1 s"),
        "{output}"
    );
}

#[test]
fn memory_limit_is_enforced_or_rejected() {
    let directory = class(&["class/ann.py"]);
    let result = quorate(&["grade", "durability", "class", "--max-memory=1MB"])
        .current_dir(&directory)
        .assert()
        .code(2);
    if cfg!(target_os = "linux") {
        result.stdout(contains("  not graded  "));
    } else {
        result.stderr(contains("only on Linux"));
    }
}
