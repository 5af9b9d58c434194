//! Compares the interpreter's output with that of CPython.
//!
//! The expected output of the programs in `tests/cpython` was recorded by
//! `tests/cpython/record.py`.

use super::Cluster;
use std::fs;
use std::path::Path;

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
