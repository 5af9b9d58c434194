//! Checks the example programs and error messages in `docs/python-protocols.md` against the
//! interpreter.

use quorate_core::i18n::{Lang, render};

use super::Cluster;
use super::errors::first_error;

const DOCS: &str = include_str!("../../../../docs/python-protocols.md");

#[test]
fn documented_examples_run() {
    let blocks = DOCS.split("```").skip(1).step_by(2);
    let programs: Vec<&str> = blocks
        .filter_map(|block| block.strip_prefix("python\n"))
        .collect();
    assert!(programs.len() > 1, "no example programs found");
    for program in programs {
        let mut cluster = Cluster::start(program, 3);
        cluster.run_until(5_000);
        assert_eq!(cluster.first_error(1), None, "{program}");
        if program.contains("lead(") {
            assert_eq!(cluster.log, ["1 leads 1"], "one election is enough");
        }
    }
}

#[test]
fn documented_error_messages_match() {
    let (_, table) = DOCS
        .split_once("| the page says |")
        .expect("the document has a table of error messages");
    let rows = table
        .lines()
        .filter_map(|line| line.strip_circumfix("| `", " |"));
    let mut count = 0;
    for (code, expected) in rows.filter_map(|row| row.split_once("` | ")) {
        let program = format!("class Node:\n    def start(self):\n        {code}\n");
        let (_, message, _) =
            first_error(&program).unwrap_or_else(|| panic!("expected an error from {code}"));
        assert_eq!(render(&message, Lang::En), expected);
        count += 1;
    }
    assert!(count > 5, "too few table rows found");
}
