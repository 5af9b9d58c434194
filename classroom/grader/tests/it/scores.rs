//! Tests of partial credit, which a program earns only by doing better than the task's starter.

use quorate_core::i18n::Lang;
use quorate_core::msg;
use quorate_grader::gradebook::{Cell, Format, Gradebook, SubmittedFile};
use quorate_grader::task::{
    self, Bounds, CheckResult, CheckVerdict, DEFAULT_SEED, Failure, FailureKind, Report, Seeds,
};
use quorate_test_support::par_map;
use serde_json::Value;

const FORMAT: Format = Format {
    lang: Lang::En,
    page_url: "",
};
const NOTE: &str = "does no better than the starter";

fn gradebook_of(task_id: &str, program: &str) -> Gradebook {
    let file = SubmittedFile {
        path: "ann.py".to_owned(),
        contents: Ok(program.into()),
    };
    let task = task::built_in_by_id(task_id).expect("the task is built in");
    Gradebook::new(vec![file], vec![task], Seeds::only(DEFAULT_SEED), &|_| None)
}

/// Asserts that every format has this score for the only submission, and the note or not.
fn assert_score(gradebook: &Gradebook, score: u32, has_note: bool, context: &str) {
    let (table, totals) = (gradebook.table(&FORMAT), gradebook.totals(Lang::En));
    assert_eq!(table.rows[0][4], Cell::Number(score), "{context}");
    assert_eq!(totals.rows[0][2], Cell::Number(score), "{context}");
    let gradescope = gradebook.to_gradescope(&FORMAT);
    let results: Value = serde_json::from_str(&gradescope).expect("the results are JSON");
    let tests = results["tests"].as_array().expect("there are tests").iter();
    let sum: u64 = tests.filter_map(|test| test["score"].as_u64()).sum();
    assert_eq!(
        (&results["score"], sum),
        (&score.into(), score.into()),
        "{context}"
    );
    let [table, totals] = [table, totals].map(|table| gradebook.to_csv(table, Lang::En));
    for output in [table, totals, gradescope] {
        assert_eq!(output.contains(NOTE), has_note, "{context}: {output}");
    }
}

/// Returns a report in which check `i` has passed if bit `i` is set.
fn report(passed: u32) -> Report {
    let result = |check: u32| match passed >> check & 1 {
        1 => CheckResult::Passed(Bounds::default()),
        _ => CheckResult::Failed(Failure {
            kind: FailureKind::Wrong,
            reason: msg!("file.missing"),
            line: None,
            replay: None,
        }),
    };
    Report {
        results: (0..3).map(result).collect(),
    }
}

#[test]
fn score_needs_the_first_check_and_one_that_the_starter_fails() {
    for own in 0..0b1000_u32 {
        for starter in 0..0b1000 {
            let is_better = own == 0b111 || own & !starter != 0;
            let score = if is_better && own & 1 == 1 {
                own.count_ones()
            } else {
                0
            };
            let mut gradebook = gradebook_of("durability", "");
            let is_needed = gradebook.submissions()[0].needs_starter(&report(own));
            assert_eq!(is_needed, own != 0 && own != 0b111);
            gradebook.record(0, report(own), is_needed.then_some(&report(starter)));
            assert_score(
                &gradebook,
                score,
                !is_better,
                &format!("{own:03b} and {starter:03b}"),
            );
        }
    }
}

#[test]
fn unsupported_program_is_not_said_to_be_no_better_than_the_starter() {
    let mut own = report(0b001);
    for result in &mut own.results {
        if let CheckResult::Failed(failure) = result {
            failure.kind = FailureKind::Unsupported;
        }
    }
    let mut gradebook = gradebook_of("durability", "");
    gradebook.record(0, own, Some(&report(0b001)));
    assert_score(&gradebook, 0, false, "unsupported");
    assert!(!gradebook.to_gradescope(&FORMAT).contains("\"failed\""));
}

#[test]
fn starter_that_solves_its_task_gets_full_marks() {
    let starter = &task::find("durability").unwrap().starter.program;
    let mut gradebook = gradebook_of("durability", starter);
    gradebook.record(0, report(0b111), None);
    assert_score(&gradebook, 3, false, "the starter");
    assert_eq!(
        gradebook.entries().flat_map(|entry| entry.notes()).count(),
        0
    );
}

#[test]
fn starter_with_a_change_that_has_no_effect_scores_nothing() {
    par_map(task::all(), |task| {
        let starter = &task.starter.program;
        let seeds = Seeds::only(DEFAULT_SEED);
        let starter_report = task.grade(starter, seeds);
        for variant in [
            starter.replace("class Node:\n", "class Node:\n    pass\n"),
            starter.replace("key", "name"),
            starter.replace("class Node:\n", "class Node:\n    \"\"\"My node.\"\"\"\n"),
        ] {
            assert!(!task.is_starter(&variant), "{variant}");
            let mut gradebook = gradebook_of(&task.id, &variant);
            // The checks that the starter passes are slow, and the variant can at best pass them too.
            let mut report = starter_report.clone();
            for (index, result) in report.results.iter_mut().enumerate() {
                if !result.is_passed() {
                    *result = task.grade_check(index, &variant, seeds);
                }
            }
            assert_eq!(report.verdict(), CheckVerdict::Wrong, "{variant}");
            gradebook.record(0, report, Some(&starter_report));
            assert_score(&gradebook, 0, true, &variant);
        }
    });
}
