//! Tests of the coding tasks: reference solutions pass, and incorrect programs get their documented
//! verdicts.

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::Say;
use quorate_course::exercise::coding::{self, Outcome, ProgramTask};
use quorate_test_support::{list_repo_dir, par_map, tier};

fn in_english(says: &[Say]) -> Vec<String> {
    says.iter().map(|say| render(say, Lang::En)).collect()
}

/// Reads the tasks from disk, so that editing one needs no rebuild.
fn files() -> Vec<(String, ProgramTask)> {
    let paths = list_repo_dir("static/tasks");
    let read = paths.iter().map(|path| {
        let name = path
            .file_stem()
            .expect("the path has a file name")
            .to_string_lossy();
        let task = coding::parse(&std::fs::read(path).expect("the file is readable"));
        let task = task.unwrap_or_else(|why| panic!("{name}: {}", render(&why, Lang::En)));
        (name.into_owned(), task)
    });
    read.collect()
}

#[test]
fn solutions_pass_the_sample_runs() {
    for (name, task) in files() {
        let failure = task.judge_run(&task.solution);
        assert_eq!(failure.map(|outcome| outcome.why()), None, "{name}");
    }
}

/// Grading a correct program is an exhaustive search, so the quick tier grades only some tasks.
#[test]
fn grader_gives_each_program_its_documented_verdict() {
    let tasks = files().into_iter().take(tier::scaled(3, usize::MAX));
    par_map(tasks, |(name, task)| {
        let unproven = in_english(&task.unproven());
        assert!(unproven.is_empty(), "{name}: {unproven:#?}");
    });
}

#[test]
fn the_program_has_every_task_in_order() {
    let files = files();
    assert!(files.len() >= 10, "task files are missing");
    for (at, (name, task)) in files.iter().enumerate() {
        assert_eq!(*name, format!("{:02}-{}", at + 1, task.id));
    }
    let without_answers = |(_, mut task): (String, ProgramTask)| {
        task.solution.clear();
        task.wrong.clear();
        task
    };
    let tasks: Vec<_> = files.into_iter().map(without_answers).collect();
    assert_eq!(coding::all(), tasks);
}

/// Returns the example task from `docs/task-format.md`.
fn documented() -> &'static str {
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
fn the_documented_example_is_its_own_test() {
    let task = coding::parse(documented().as_bytes());
    let task = task.unwrap_or_else(|why| panic!("{}", render(&why, Lang::En)));
    assert_eq!(in_english(&task.unproven()), [""; 0]);
}

#[test]
fn what_is_wrong_is_named() {
    for (from, to, names) in [
        ("\"first-come\"", "\"First come\"", "/id: "),
        ("\"story\"", "\"tale\"", "/tale: "),
        ("\"nodes\": 1", "\"nodes\": 0", "/run/params/nodes: "),
        ("\"until\": \"2s\"", "\"until\": 2.5", "/expect/until: "),
        ("[\"agreement\",", "[\"agrement\",", "/searches/0/about: "),
        ("\"kills\"", "\"deaths\"", "/searches/0/budgets: "),
        ("\"search\": 1", "\"search\": 2", "/begin/search: "),
        ("if key in self", "if key on self", "/solution: "),
    ] {
        let changed = documented().replacen(from, to, 1);
        assert_ne!(changed, documented(), "the example does not contain {from}");
        let why = coding::parse(changed.as_bytes()).expect_err("the modified task is invalid");
        let why = render(&why, Lang::En);
        assert!(why.starts_with(names), "{names}{why}");
    }
}

#[test]
fn whoever_is_wrong_is_told_why() {
    let task = coding::parse(documented().as_bytes()).expect("the example is valid");
    let why = |program: &str| {
        let outcome = task.judge(program);
        outcome.why().map(|why| render(&why, Lang::En))
    };
    assert_eq!(task.judge(&task.solution), Outcome::Solved);
    let write = "class Node:\n    def write(self, key, value):\n        ";
    for (body, said) in [
        ("retrun True", "Line 3: "),
        ("return self.x", "Line 3: "),
        ("return True", "The program has to say what it decides."),
        (
            "decide(key, 4)",
            "At 2000 ms: A has never been told “done”.",
        ),
        (
            "decide(key, value)\n        return True",
            "Node 1 decided 4 about “x”, and node 1 decided 7.",
        ),
    ] {
        let why = why(&format!("{write}{body}\n")).unwrap_or_default();
        assert!(why.starts_with(said), "{body}: {why}");
    }
}
