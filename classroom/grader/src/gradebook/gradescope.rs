//! The `results.json` file that a Gradescope autograder writes for one student.

use quorate_core::i18n::{render, t};
use quorate_core::{key, msg};
use serde_json::{Value, json};

use super::{Entry, Format, Gradebook, Submission, VERSION, max_score};
use crate::task::{CheckVerdict, FailureKind, Task};

impl Gradebook {
    /// Returns Gradescope's `results.json`, with one test for each check.
    ///
    /// All files are taken to be from one student, and the best submission for each task counts. If
    /// a submission has no report, the total is unknown and is left out.
    pub fn to_gradescope(&self, format: &Format) -> String {
        let mut score = 0;
        let mut tests = Vec::new();
        let mut unsupported = Vec::new();
        let mut output = Vec::new();
        let mut is_complete = true;
        for task in &self.tasks {
            let entries = || self.entries().filter(|entry| entry.task.id == task.id);
            let best = entries().max_by_key(Entry::score);
            score += best.and_then(|entry| entry.score()).unwrap_or(0);
            if entries().any(|entry| entry.verdict() == Some(CheckVerdict::Unsupported)) {
                let note = msg!("gradebook.note.unsupported", task = task.id.as_str());
                output.push(render(&note, format.lang));
                unsupported.push(&task.id);
            }
            let ungraded = self.ungraded_tests(task, format);
            is_complete &= ungraded.is_empty();
            match best {
                Some(entry) => tests.extend(check_tests(entry, format)),
                None if ungraded.is_empty() => tests.push(missing_test(task, format)),
                None => {}
            }
            tests.extend(ungraded);
        }
        let submissions = self.submissions.iter();
        let notes = submissions
            .filter_map(Submission::other_task_note)
            .chain(self.entries().filter_map(|entry| entry.starter_note()));
        output.extend(notes.map(|note| render(&note, format.lang)));
        let notices = self.notices.iter();
        output.extend(
            notices
                .map(|notice| format!("{}: {}", notice.file, render(&notice.reason, format.lang))),
        );
        let mut results = json!({
            "output": output.join("\n"),
            "output_format": "text",
            "test_output_format": "text",
            "visibility": "visible",
            "stdout_visibility": "hidden",
            // The seeds may be private, so they are not in any text for students.
            "extra_data": {
                "seeds": self.seeds.iter().collect::<Vec<_>>(),
                "version": VERSION,
                "unsupported": unsupported,
            },
            "tests": tests,
        });
        if is_complete {
            results["score"] = score.into();
        }
        format!("{results:#}\n")
    }

    /// Returns a test without a score for each submission for `task` that has no report, because grading
    /// has failed or was interrupted.
    fn ungraded_tests(&self, task: &Task, format: &Format) -> Vec<Value> {
        let title = task.title.in_lang(format.lang);
        let label = t(format.lang, key!("gradebook.result.not_graded"));
        let submissions = self.submissions.iter().zip(&self.outcomes);
        let for_task = submissions.filter(|(submission, _)| submission.task_id == task.id);
        let tests = for_task.filter_map(|(submission, outcome)| {
            let reason = match outcome {
                Some(Ok(_)) => return None,
                Some(Err(reason)) => render(reason, format.lang),
                None => label.to_owned(),
            };
            Some(json!({
                "name": format!("{title} ({label})"),
                "max_score": max_score(task),
                "output": format!("{}: {reason}", submission.file),
            }))
        });
        tests.collect()
    }
}

fn check_tests(entry: Entry, format: &Format) -> Vec<Value> {
    let title = entry.task.title.in_lang(format.lang);
    let first = entry.checks().next();
    let passes_first = first.is_some_and(|(_, result)| result.is_passed());
    let tests = entry.checks().map(|(check, result)| {
        let mut output = render(&result.message(), format.lang);
        if let Some(link) = result
            .failure()
            .and_then(|failure| format.replay_link(failure))
        {
            output = format!("{output}\n{link}");
        }
        let points = entry.points_for(result);
        let is_withheld = result.is_passed() && points == 0;
        let name = format!("{title}: {}", check.name.in_lang(format.lang));
        // Whether the program beats the starter depends on the checks that are graded by hand.
        if is_withheld && passes_first && entry.verdict() == Some(CheckVerdict::Unsupported) {
            return json!({ "name": name, "max_score": 1, "output": output });
        }
        if is_withheld {
            let note = entry.starter_note();
            let note = note.unwrap_or_else(|| msg!("gradebook.first_check_required"));
            output = format!("{}\n{output}", render(&note, format.lang));
        }
        // Such a check has neither passed nor failed, so it gets no score.
        if result
            .failure()
            .is_some_and(|failure| failure.kind == FailureKind::Unsupported)
        {
            let label = t(format.lang, key!("gradebook.result.unsupported"));
            return json!({ "name": format!("{name} ({label})"), "max_score": 1, "output": output });
        }
        json!({
            "name": name,
            "score": points,
            "max_score": 1,
            "status": if points > 0 { "passed" } else { "failed" },
            "output": output,
        })
    });
    tests.collect()
}

/// Returns a failed test for a task that has no submission.
fn missing_test(task: &Task, format: &Format) -> Value {
    json!({
        "name": task.title.in_lang(format.lang),
        "score": 0,
        "max_score": max_score(task),
        "status": "failed",
        "output": t(format.lang, key!("gradebook.missing")),
    })
}
