//! Verifying one document against the expectations it states.

use std::path::Path;

use quorate_core::localized::Say;
use quorate_core::say;
use quorate_course::exercise::coding;
use quorate_course::lecture;
use quorate_course::lesson::{self, Kind, Lesson};
use quorate_run::{expect, idle, open};
use quorate_sim::scenario::parse;

/// The id by which URLs refer to a lesson or task.
#[derive(PartialEq)]
pub struct DocumentId {
    kind: Kind,
    pub name: String,
}

#[derive(Default)]
pub struct Verification {
    /// Expectations that are not met.
    pub failures: Vec<Say>,
    /// Actions and settings that have no effect.
    pub no_ops: Vec<Say>,
    pub id: Option<DocumentId>,
    /// A different built-in document has the same id.
    pub shadows_built_in: bool,
}

/// Parses and verifies a document. `path` is `None` for standard input.
pub fn verify(bytes: &[u8], path: Option<&Path>) -> Result<Verification, Say> {
    match lesson::kind_of(bytes) {
        Kind::Scenario => verify_scenario(bytes),
        Kind::Lesson => verify_lesson(bytes, path),
        Kind::Lecture => verify_lecture(bytes),
        Kind::Task => verify_task(bytes),
    }
}

fn verify_scenario(bytes: &[u8]) -> Result<Verification, Say> {
    let file = parse::scenario_file(bytes)?;
    let mut run = open(&file.scenario())?;
    let mut failures = Vec::new();
    if let Some(question) = lesson::of_question(&file) {
        failures.extend(lesson::verify::unproven(&question));
    }
    if let Some(expect) = &file.expect {
        failures.extend(expect::unmet(&mut run, expect));
    }
    Ok(Verification {
        failures,
        no_ops: idle(&file),
        ..Verification::default()
    })
}

fn verify_lesson(bytes: &[u8], path: Option<&Path>) -> Result<Verification, Say> {
    let lesson = lesson::parse(&String::from_utf8_lossy(bytes))?;
    let mut failures = lesson::verify::unproven(&lesson);
    failures.extend(path.and_then(|path| missing_next_lesson(&lesson, path)));
    Ok(Verification {
        failures,
        no_ops: lesson.idle(),
        shadows_built_in: lesson::all()
            .iter()
            .any(|built_in| built_in.id == lesson.id && *built_in != lesson),
        id: Some(DocumentId {
            kind: Kind::Lesson,
            name: lesson.id,
        }),
    })
}

/// Reports a `next` that names neither a built-in lesson nor a file. Absolute paths depend on the
/// web server and cannot be checked.
fn missing_next_lesson(lesson: &Lesson, path: &Path) -> Option<Say> {
    let next = lesson.next.as_ref()?;
    if lesson::is_built_in(next) || next.starts_with('/') || path.with_file_name(next).is_file() {
        return None;
    }
    let reason = say!("file.not_there", name = next.as_str());
    Some(say!("error.param", field = "/next", why = reason))
}

fn verify_lecture(bytes: &[u8]) -> Result<Verification, Say> {
    let lecture = lecture::parse(bytes)?;
    Ok(Verification {
        failures: lecture.unproven(lesson::verify::to_the_end),
        no_ops: lecture.idle(),
        ..Verification::default()
    })
}

fn verify_task(bytes: &[u8]) -> Result<Verification, Say> {
    let task = coding::parse(bytes)?;
    Ok(Verification {
        failures: task.unproven(),
        no_ops: Vec::new(),
        shadows_built_in: coding::named(&task.id).is_some_and(|built_in| *built_in != task),
        id: Some(DocumentId {
            kind: Kind::Task,
            name: task.id,
        }),
    })
}
