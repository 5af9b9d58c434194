//! Tests of the programming tasks: reference solutions pass, and incorrect programs get their documented
//! verdicts.

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::LocalizedMsg;
use quorate_course::task::{self, Grade, Task};
use quorate_test_support::{list_repo_dir, par_map, tier};

fn in_english(messages: &[LocalizedMsg]) -> Vec<String> {
    messages
        .iter()
        .map(|message| render(message, Lang::En))
        .collect()
}

/// Reads the tasks from disk, so that editing one needs no rebuild.
fn load_tasks() -> Vec<(String, Task)> {
    let paths = list_repo_dir("static/tasks");
    let tasks = paths.iter().map(|path| {
        let name = path
            .file_stem()
            .expect("the path has a file name")
            .to_string_lossy();
        let task = task::parse(&std::fs::read(path).expect("the file is readable"));
        let task = task.unwrap_or_else(|error| panic!("{name}: {}", render(&error, Lang::En)));
        (name.into_owned(), task)
    });
    tasks.collect()
}

#[test]
fn solutions_pass_the_sample_runs() {
    for (name, task) in load_tasks() {
        let failure = task.grade_scenario(&task.solution);
        assert_eq!(failure.map(|grade| grade.reason()), None, "{name}");
    }
}

/// Grading a correct program is an exhaustive search, so only soak (long-running) test runs grade
/// every task.
#[test]
fn grader_gives_each_program_its_documented_verdict() {
    let tasks = load_tasks()
        .into_iter()
        .take(tier::quick_or_soak(3, usize::MAX));
    par_map(tasks, |(name, task)| {
        let mismatches = in_english(&task.verify());
        assert!(mismatches.is_empty(), "{name}: {mismatches:#?}");
    });
}

#[test]
fn bundled_tasks_match_files_in_order() {
    let loaded = load_tasks();
    assert!(loaded.len() >= 10, "task files are missing");
    for (index, (name, task)) in loaded.iter().enumerate() {
        assert_eq!(*name, format!("{:02}-{}", index + 1, task.id));
    }
    let without_answers = |(_, mut task): (String, Task)| {
        task.solution.clear();
        task.wrong.clear();
        task
    };
    let tasks: Vec<_> = loaded.into_iter().map(without_answers).collect();
    assert_eq!(task::all(), tasks);
}

/// Returns the example task from `docs/task-format.md`.
fn documented_example() -> &'static str {
    let text = include_str!("../../../../docs/task-format.md");
    let example = text
        .split("```json\n")
        .nth(1)
        .expect("the document has a JSON example");
    example
        .split("```")
        .next()
        .expect("the code block is closed")
}

#[test]
fn documented_example_verifies() {
    let task = task::parse(documented_example().as_bytes());
    let task = task.unwrap_or_else(|error| panic!("{}", render(&error, Lang::En)));
    assert_eq!(in_english(&task.verify()), [""; 0]);
}

#[test]
fn parse_errors_name_the_field() {
    for (from, to, expected_prefix) in [
        ("\"first-come\"", "\"First come\"", "/id: "),
        ("\"story\"", "\"tale\"", "/tale: "),
        ("\"nodes\": 1", "\"nodes\": 0", "/run/params/nodes: "),
        ("\"until\": \"2s\"", "\"until\": 2.5", "/expect/until: "),
        (
            "[\"agreement\",",
            "[\"agrement\",",
            "/searches/0/properties: ",
        ),
        ("\"kills\"", "\"deaths\"", "/searches/0/budgets: "),
        ("\"search\": 1", "\"search\": 2", "/starter/search: "),
        ("if key in self", "if key on self", "/solution: "),
    ] {
        let changed = documented_example().replacen(from, to, 1);
        assert_ne!(
            changed,
            documented_example(),
            "the example does not contain {from}"
        );
        let error = task::parse(changed.as_bytes()).expect_err("the modified task is invalid");
        let error = render(&error, Lang::En);
        assert!(
            error.starts_with(expected_prefix),
            "{expected_prefix}{error}"
        );
    }
}

#[test]
fn incorrect_programs_get_an_explanation() {
    let task = task::parse(documented_example().as_bytes()).expect("the example is valid");
    let feedback = |program: &str| {
        let grade = task.grade(program);
        grade.reason().map(|feedback| render(&feedback, Lang::En))
    };
    assert_eq!(task.grade(&task.solution), Grade::Solved);
    let write = "class Node:\n    def write(self, key, value):\n        ";
    for (body, expected_prefix) in [
        ("retrun True", "Line 3: "),
        ("return self.x", "Line 3: "),
        ("return True", "The program must report its decision."),
        ("decide(key, 4)", "At 2000 ms: A has never received “done”."),
        (
            "decide(key, value)\n        return True",
            "Node 1 decided 4 for “x”, but node 1 decided 7.",
        ),
    ] {
        let feedback = feedback(&format!("{write}{body}\n")).unwrap_or_default();
        assert!(feedback.starts_with(expected_prefix), "{body}: {feedback}");
    }
}
