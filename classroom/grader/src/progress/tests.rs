use quorate_core::i18n::{Lang, render};

use super::*;

const RULE: &str = "raft_log_up_to_date";

const EXAMPLE: &str = r#"{
  "format": "quorate-progress",
  "version": 2,
  "student": "张三",
  "lessons": ["partitions", "replication"],
  "resume_at": "even-cluster-sizes/2",
  "solved_exercises": ["majority"],
  "solved_tasks": ["durability"],
  "programs": {"durability": "x = 1\n"},
  "own_program": "y = 2\n",
  "practice": [{"round": 7, "rule": "raft_log_up_to_date", "right": 1, "wrong": 1}]
}"#;

fn example() -> StudentProgress {
    StudentProgress::parse(EXAMPLE.as_bytes()).unwrap()
}

fn with_program(task: &str, program: &str) -> StudentProgress {
    StudentProgress {
        programs: BTreeMap::from([(task.to_owned(), program.to_owned())]),
        ..StudentProgress::default()
    }
}

/// Looks up a step in a course whose order is not alphabetical.
fn find_step(name: &str) -> Option<usize> {
    ["replication/1", "even-cluster-sizes/2"]
        .iter()
        .position(|step| *step == name)
}

fn error_text(file: &str) -> String {
    render(
        &StudentProgress::parse(file.as_bytes()).unwrap_err(),
        Lang::En,
    )
}

#[test]
fn file_is_read_and_written_unchanged() {
    let as_value = |text: &str| serde_json::from_str::<serde_json::Value>(text).unwrap();
    assert_eq!(as_value(&example().to_json()), as_value(EXAMPLE));
}

#[test]
fn byte_order_mark_is_ignored() {
    let file = format!("\u{feff}{EXAMPLE}");
    assert!(is_progress_file(file.as_bytes()));
    assert_eq!(StudentProgress::parse(file.as_bytes()), Ok(example()));
}

#[test]
fn truncated_file_is_recognized_and_reported_as_damaged() {
    let (truncated, _) = EXAMPLE.split_once("\"partitions\"").unwrap();
    assert!(is_progress_file(truncated.as_bytes()));
    assert!(error_text(truncated).contains("damaged at line 5"));
    assert!(!is_progress_file(br#"{"version": 2, "protocol": "vote"}"#));
}

#[test]
fn other_version_is_reported_before_its_fields() {
    let file = r#"{"format": "quorate-progress", "lessons": 3, "version": 3}"#;
    assert!(error_text(file).starts_with("Unsupported version"));
    assert!(error_text(&file.replace("3}", "1}")).contains("pre-release version"));
}

#[test]
fn invalid_ids_and_oversized_files_are_rejected() {
    assert!(error_text(&with_program("a b", "").to_json()).starts_with("/programs: "));
    let many_lessons = StudentProgress {
        lessons: (0..=MAX_IDS).map(|id| id.to_string()).collect(),
        ..StudentProgress::default()
    };
    assert!(error_text(&many_lessons.to_json()).starts_with("/lessons: "));
    let oversized = with_program("durability", &"x".repeat(MAX_FILE_BYTES));
    assert!(error_text(&oversized.to_json()).contains("larger than 4 MB"));
}

#[test]
fn merging_into_a_new_device_copies_everything_once() {
    let mut progress = StudentProgress::default();
    for _ in 0..2 {
        assert_eq!(progress.merge(example(), find_step), []);
        assert_eq!(progress, example());
    }
}

#[test]
fn merge_keeps_lessons_of_both_sides_and_the_later_step() {
    let other = StudentProgress {
        lessons: BTreeSet::from(["even-cluster-sizes".to_owned()]),
        resume_at: Some("replication/1".to_owned()),
        ..StudentProgress::default()
    };
    for (mut progress, imported) in [(example(), other.clone()), (other, example())] {
        progress.merge(imported, find_step);
        assert_eq!(progress.lessons.len(), 3);
        assert_eq!(progress.resume_at.as_deref(), Some("even-cluster-sizes/2"));
    }
}

#[test]
fn different_program_is_returned_as_a_conflict() {
    let mut progress = example();
    let conflict = ProgramConflict {
        task: Some("durability".to_owned()),
        imported: "x = 2\n".to_owned(),
    };
    assert_eq!(
        progress.merge(with_program("durability", "x = 2\n"), find_step),
        [conflict]
    );
    assert_eq!(progress, example());
}

#[test]
fn starter_program_gives_way_to_work_in_either_pane() {
    let starter = with_program(
        "durability",
        &task::find("durability").unwrap().starter.program,
    );
    for (mut progress, imported) in [(example(), starter.clone()), (starter, example())] {
        assert_eq!(progress.merge(imported, find_step), []);
        assert_eq!(progress, example());
    }
}

#[test]
fn rules_to_review_are_listed_most_recent_first() {
    let mut results = PracticeResults::default();
    for rule in ["b", "a", "corrected", "c"] {
        results.record(1, rule, Answer::Wrong);
    }
    results.record(2, "corrected", Answer::Right);
    results.record(2, "b", Answer::Wrong);
    assert_eq!(results.rules_to_review(), ["b", "c", "a"]);
}

#[test]
fn practice_on_two_devices_adds_up() {
    let mut laptop = example().practice;
    let mut phone = example().practice;
    assert!(laptop.by_rule()[RULE].needs_review);
    laptop.record(8, RULE, Answer::Wrong);
    phone.record(9, RULE, Answer::Right);
    phone.record(9, RULE, Answer::Right);
    laptop.merge(phone);
    let expected = RuleRecord {
        right: 3,
        wrong: 2,
        needs_review: false,
    };
    assert_eq!(laptop.by_rule()[RULE], expected);
}
