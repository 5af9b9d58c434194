//! Compares the interpreter's output with that of CPython.
//!
//! The expected output of the programs in `tests/cpython` was recorded by
//! `tests/cpython/record.py`.

use std::fs;
use std::path::Path;

use quorate_core::i18n::{Lang, render};
use quorate_python::compiler::compile;
use quorate_python::error::ErrorCategory;
use quorate_test_support::list_repo_dir;

use super::Cluster;
use super::errors::first_error;

#[test]
fn output_matches_cpython() {
    for name in [
        "numbers",
        "strings",
        "lists",
        "dicts_and_sets",
        "functions",
        "exceptions",
        "classes",
        "scopes",
        "library",
    ] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("tests/cpython")
            .join(name);
        let read = |extension| {
            fs::read_to_string(path.with_extension(extension)).expect("the fixture exists")
        };
        let program = format!("{}\nclass Node:\n    def start(self): pass\n", read("py"));
        let cluster = Cluster::start(&program, 1);
        let mut printed: String = cluster.log.iter().map(|line| format!("{line}\n")).collect();
        if let Some((line, _)) = cluster.first_error(1) {
            printed.push_str(&format!("stops in line {line}\n"));
        }
        for (actual, expected) in printed.lines().zip(read("txt").lines()) {
            assert_eq!(actual, expected, "in {name}.py");
        }
        assert_eq!(printed, read("txt"), "in {name}.py");
    }
}

/// Each line of `valid.txt` has code that CPython runs, and then what it prints, unless that depends
/// on the implementation. `tests/cpython/record_valid.py` derives the lines from CPython's own lists.
#[test]
fn valid_python_runs_correctly_or_is_unsupported() {
    let mut failures = Vec::new();
    for line in include_str!("../cpython/valid.txt").lines() {
        let (code, expected) = line.split_once('\t').unwrap_or((line, ""));
        let code = code.replace('¶', "\n");
        let program = format!("{code}\nclass Node:\n    def start(self): pass\n");
        match first_error(&program) {
            Some((_, _, ErrorCategory::Unsupported)) => {}
            Some((_, message, _)) => {
                failures.push(format!("{line}: {}", render(&message, Lang::En)));
            }
            None => {
                let printed = Cluster::start(&program, 1).log.join(" ");
                if !expected.is_empty() && printed != expected {
                    failures.push(format!("{line}: printed {printed}"));
                }
            }
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Returns what a case prints after the prelude, and then the line at which it stops, if any.
fn run_case(case: &str) -> Vec<String> {
    const PRELUDE: &str = include_str!("../cpython/cases/prelude.py");
    let mut program = format!("{PRELUDE}{case}\n");
    if !case.contains("class Node") {
        program += "class Node:\n    def start(self): pass\n";
    }
    let mut output = match compile(&program) {
        Ok(_) => Cluster::start(&program, 1).run_until(1_000).log.clone(),
        Err(_) => Vec::new(),
    };
    output.extend(first_error(&program).map(|(line, _, category)| {
        let line = line.saturating_sub(PRELUDE.lines().count());
        match category {
            ErrorCategory::Unsupported => format!("unsupported in line {line}"),
            ErrorCategory::Program | ErrorCategory::Assertion => format!("stops in line {line}"),
        }
    }));
    output
}

/// A case in `tests/cpython/cases` must print its `#>` lines, which `record_cases.py` has recorded
/// from CPython. If it has a line that ends in `# unsupported`, it must be refused there instead,
/// and print nothing wrong before that.
#[test]
fn case_behaves_like_cpython_or_is_refused_at_its_line() {
    let paths = list_repo_dir("classroom/python/tests/cpython/cases").into_iter();
    let files: Vec<String> = paths
        .filter(|path| !path.ends_with("prelude.py"))
        .map(|path| fs::read_to_string(path).expect("the file is readable"))
        .collect();
    assert!(!files.is_empty());
    let mut failures = Vec::new();
    for case in files.iter().flat_map(|file| file.split("\n\n")) {
        let actual = run_case(case);
        let recorded = case.lines().filter_map(|line| line.strip_prefix("#> "));
        let mut expected: Vec<String> = recorded.map(str::to_owned).collect();
        if let Some(index) = case
            .lines()
            .position(|line| line.ends_with("# unsupported"))
        {
            expected.truncate(actual.len().saturating_sub(1));
            expected.push(format!("unsupported in line {}", index + 1));
        }
        if actual != expected {
            failures.push(format!("{case}\nbut got {actual:#?}"));
        }
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n\n"));
}
