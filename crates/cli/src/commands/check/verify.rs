//! Verifying one document against the expectations it states.

use std::path::Path;

use quorate_classroom::lecture;
use quorate_classroom::lesson::{self, Lesson};
use quorate_content::{FileKind, detect_kind};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_grader::task::{self, Task};
use quorate_run::{Deadline, find_no_ops, open};
use quorate_sim::scenario::parse;
use quorate_view::expect;

/// The id by which URLs refer to a lesson or task.
#[derive(PartialEq)]
pub struct DocumentId {
    kind: FileKind,
    pub name: String,
}

#[derive(Default)]
pub struct Verification {
    /// Expectations that are not met.
    pub failures: Vec<LocalizedMsg>,
    /// Actions and settings that have no effect, and what could not be verified.
    pub warnings: Vec<LocalizedMsg>,
    pub id: Option<DocumentId>,
    /// A different built-in document has the same id.
    pub shadows_built_in: bool,
    /// The document, if it is a task that meets its expectations.
    pub verified_task: Option<Task>,
}

/// Parses and verifies a document. `path` is `None` for standard input.
pub fn verify(bytes: &[u8], path: Option<&Path>) -> Result<Verification, LocalizedMsg> {
    match detect_kind(bytes) {
        FileKind::Scenario => verify_scenario(bytes),
        FileKind::Lesson => verify_lesson(bytes, path),
        FileKind::Lecture => verify_lecture(bytes),
        FileKind::Task => verify_task(bytes),
    }
}

fn verify_scenario(bytes: &[u8]) -> Result<Verification, LocalizedMsg> {
    let file = parse::scenario_file(bytes)?;
    let mut run = open(&file.scenario())?;
    let mut failures = Vec::new();
    if let Some(question) = lesson::from_quiz(&file) {
        failures.extend(lesson::verify::verify_lesson(&question));
    }
    if let Some(expect) = &file.expect {
        failures.extend(expect::check_expectations(&mut run, expect));
    }
    Ok(Verification {
        failures,
        warnings: find_no_ops(&file, Deadline::NEVER),
        ..Verification::default()
    })
}

fn verify_lesson(bytes: &[u8], path: Option<&Path>) -> Result<Verification, LocalizedMsg> {
    let lesson = lesson::parse(&String::from_utf8_lossy(bytes))?;
    let mut failures = lesson::verify::verify_lesson(&lesson);
    failures.extend(path.and_then(|path| missing_next_lesson(&lesson, path)));
    Ok(Verification {
        failures,
        warnings: lesson.find_no_ops(Deadline::NEVER),
        shadows_built_in: lesson::all()
            .iter()
            .any(|built_in| built_in.id == lesson.id && *built_in != lesson),
        id: Some(DocumentId {
            kind: FileKind::Lesson,
            name: lesson.id,
        }),
        verified_task: None,
    })
}

/// Returns an error if the lesson's `next` field names neither a built-in lesson nor a file.
/// Absolute paths depend on the web server and cannot be checked.
fn missing_next_lesson(lesson: &Lesson, path: &Path) -> Option<LocalizedMsg> {
    let next = lesson.next.as_ref()?;
    if lesson::is_built_in(next) || next.starts_with('/') || path.with_file_name(next).is_file() {
        return None;
    }
    let reason = msg!("file.not_found", name = next.as_str());
    Some(msg!("error.param", field = "/next", reason = reason))
}

fn verify_lecture(bytes: &[u8]) -> Result<Verification, LocalizedMsg> {
    let lecture = lecture::parse(bytes)?;
    Ok(Verification {
        failures: lecture.verify(Deadline::NEVER),
        warnings: lecture.find_no_ops(Deadline::NEVER),
        ..Verification::default()
    })
}

fn verify_task(bytes: &[u8]) -> Result<Verification, LocalizedMsg> {
    let task = task::parse(bytes)?;
    let failures = task.verify();
    let unverified = task.solution.is_empty().then(|| msg!("grader.no_solution"));
    // Built-in tasks are embedded without their answers.
    let mut without_answers = task.clone();
    without_answers.solution.clear();
    without_answers.wrong.clear();
    Ok(Verification {
        warnings: unverified.into_iter().collect(),
        shadows_built_in: task::find(&task.id).is_some_and(|built_in| *built_in != without_answers),
        id: Some(DocumentId {
            kind: FileKind::Task,
            name: task.id.clone(),
        }),
        verified_task: failures.is_empty().then_some(task),
        failures,
    })
}
