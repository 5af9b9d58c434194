//! The progress file: one student's completed lessons, programs and practice results.
//!
//! Students use it to move their work between devices and to hand it in. They can edit it, so only
//! its programs count towards a grade. The format is described in `docs/progress-format.md`.

mod practice;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use quorate_content::validate::check_id;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::scenario::parse::MAX_FILE_BYTES;
use quorate_sim::scenario::validate::ensure_field;
use serde::{Deserialize, Serialize};

use crate::program_file::normalize_name;
use crate::task;
pub use practice::{Answer, PracticeResults, RuleRecord};

/// The name under which the file is downloaded.
pub const FILE_NAME: &str = "quorate-progress.json";

/// The value of the `format` field, which distinguishes progress files from other JSON.
const FORMAT: &str = "quorate-progress";
/// Version 1 has the lesson and task ids of pre-release versions.
const VERSION: u32 = 2;

/// The maximum number of lessons, of solved exercises and tasks, and of programs.
const MAX_IDS: usize = 500;

/// The contents of a progress file.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct StudentProgress {
    /// The name that identifies the student in a gradebook.
    pub student: Option<String>,
    /// The ids of the completed lessons.
    pub lessons: BTreeSet<String>,
    /// The lesson step to continue at, such as `even-cluster-sizes/2`.
    pub resume_at: Option<String>,
    /// The ids of the lessons whose exercise is solved.
    pub solved_exercises: BTreeSet<String>,
    /// The ids of the tasks that the app marks as solved. Grading ignores them.
    pub solved_tasks: BTreeSet<String>,
    /// The program for each task, by task id.
    pub programs: BTreeMap<String, String>,
    /// The program written outside any task.
    pub own_program: Option<String>,
    pub practice: PracticeResults,
}

/// An imported program that was not merged because there already is a different one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ProgramConflict {
    /// The id of the task, or `None` for the program written outside any task.
    pub task: Option<String>,
    pub imported: String,
}

#[derive(Serialize)]
struct VersionedProgress<'a> {
    format: &'static str,
    version: u32,
    #[serde(flatten)]
    progress: &'a StudentProgress,
}

/// The part of the file that every version has.
#[derive(Deserialize)]
struct Preamble {
    version: u32,
}

/// Returns whether a file is meant to be a progress file, even if it is damaged.
pub fn is_progress_file(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let text = text.trim_start_matches('\u{feff}').trim_start();
    text.starts_with('{') && text.contains(&format!("\"{FORMAT}\""))
}

impl StudentProgress {
    /// Parses and validates an untrusted progress file.
    pub fn parse(bytes: &[u8]) -> Result<StudentProgress, LocalizedMsg> {
        if bytes.len() > MAX_FILE_BYTES {
            let max_mb = (MAX_FILE_BYTES >> 20) as u32;
            return Err(msg!("file.too_large", max = max_mb));
        }
        let bytes = bytes.trim_prefix("\u{feff}".as_bytes());
        let damaged =
            |error: serde_json::Error| msg!("progress_file.damaged", line = error.line() as u32);
        let Preamble { version } = serde_json::from_slice(bytes).map_err(damaged)?;
        match version {
            VERSION => {}
            1 => return Err(msg!("file.pre_release")),
            _ => return Err(msg!("error.unsupported_version", known = VERSION)),
        }
        let mut progress: StudentProgress = serde_json::from_slice(bytes).map_err(damaged)?;
        check_ids("/lessons", progress.lessons.iter())?;
        check_ids("/solved_exercises", progress.solved_exercises.iter())?;
        check_ids("/solved_tasks", progress.solved_tasks.iter())?;
        check_ids("/programs", progress.programs.keys())?;
        progress.student = progress.student.as_deref().and_then(normalize_name);
        Ok(progress)
    }

    pub fn to_json(&self) -> String {
        let file = VersionedProgress {
            format: FORMAT,
            version: VERSION,
            progress: self,
        };
        serde_json::to_string_pretty(&file).expect("all map keys are strings") + "\n"
    }

    /// Adds the contents of `imported`. Merging the same file again changes nothing.
    ///
    /// A program is replaced only if it is blank or a task's starter program. If both sides have
    /// different work, the imported program is returned, so that the user can choose.
    ///
    /// The step to resume at is the later of the two, according to `find_step`, which returns the
    /// position in the course of the step with a given name.
    pub fn merge<Position: Ord>(
        &mut self,
        imported: StudentProgress,
        find_step: impl Fn(&str) -> Option<Position>,
    ) -> Vec<ProgramConflict> {
        self.student = imported.student.or(self.student.take());
        self.lessons.extend(imported.lessons);
        self.solved_exercises.extend(imported.solved_exercises);
        self.solved_tasks.extend(imported.solved_tasks);
        self.practice.merge(imported.practice);
        let position = |name: &Option<String>| name.as_deref().and_then(&find_step);
        if position(&imported.resume_at) > position(&self.resume_at) {
            self.resume_at = imported.resume_at;
        }

        let mut conflicts = Vec::new();
        for (task, program) in imported.programs {
            let existing = self.programs.entry(task.clone()).or_default();
            conflicts.extend(merge_program(Some(task), existing, program));
        }
        if let Some(program) = imported.own_program {
            let existing = self.own_program.get_or_insert_default();
            conflicts.extend(merge_program(None, existing, program));
        }
        conflicts
    }
}

fn merge_program(
    task: Option<String>,
    existing: &mut String,
    imported: String,
) -> Option<ProgramConflict> {
    let built_in = task.as_deref().and_then(task::find);
    let starter = built_in.map_or("", |task| task.starter.program.trim_end());
    let is_untouched = |program: &str| ["", starter].contains(&program.trim_end());
    if is_untouched(existing) {
        *existing = imported;
        None
    } else if is_untouched(&imported) || existing.trim_end() == imported.trim_end() {
        None
    } else {
        Some(ProgramConflict { task, imported })
    }
}

fn check_ids<'a>(
    path: &str,
    mut ids: impl ExactSizeIterator<Item = &'a String>,
) -> Result<(), LocalizedMsg> {
    ensure_field(path, ids.len() <= MAX_IDS, || {
        msg!("file.too_many", max = MAX_IDS as u32)
    })?;
    ensure_field(path, ids.all(|id| check_id(id).is_ok()), || {
        msg!("lesson.invalid_id")
    })
}
