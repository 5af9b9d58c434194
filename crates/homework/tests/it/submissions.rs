//! Grades the labelled programs in `tests/fixtures/submissions/<task id>/{right,wrong}_*.py`.

use quorate_core::i18n::{Lang, render};
use quorate_homework::task::{DEFAULT_SEED, Verdict};
use quorate_test_support::{list_repo_dir, par_map};

use crate::tasks::load_tasks;

/// Grades the submissions that `select` accepts, given their task's id and expected verdict.
fn assert_labels(select: impl Fn(&str, Verdict) -> bool) {
    let tasks = load_tasks();
    let mut submissions = Vec::new();
    for (_, task) in &tasks {
        for path in list_repo_dir(format!(
            "crates/homework/tests/fixtures/submissions/{}",
            task.id
        )) {
            let name = path
                .file_name()
                .expect("the path names a file")
                .to_string_lossy();
            let label = match name.split('_').next() {
                Some("right") => Verdict::Passed,
                Some("wrong") => Verdict::Wrong,
                _ => panic!("{name} has no label"),
            };
            if select(&task.id, label) {
                submissions.push((task, path, label));
            }
        }
    }
    assert!(!submissions.is_empty());
    let mismatches = par_map(submissions, |(task, path, label)| {
        let program = std::fs::read_to_string(&path).expect("the file is readable");
        let report = task.grade_until_failure(&program, DEFAULT_SEED);
        let reason = report
            .first_failure()
            .map(|(_, failure)| render(&failure.reason, Lang::En));
        let verdict = report.verdict();
        (verdict != label).then(|| format!("{}: {verdict:?} {reason:?}", path.display()))
    });
    let mismatches: Vec<String> = mismatches.into_iter().flatten().collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
fn submissions_that_are_quick_to_grade_get_their_labels() {
    assert_labels(|task, label| match task {
        "durability" => true,
        "replication" | "majority-quorums" | "one-vote-per-node" => label == Verdict::Wrong,
        _ => false,
    });
}

#[test]
#[ignore = "soak"]
fn all_submissions_get_their_labels() {
    assert_labels(|_, _| true);
}
