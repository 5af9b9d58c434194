//! `quorate grade`: grades a directory of solutions to a programming task.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use quorate_core::i18n::{Lang, render};
use quorate_course::task::{self, Report, Task, Verdict};
use serde_json::{Value, json};

use crate::args::{JobsOption, LangOption, unknown_name};
use crate::input::Input;
use crate::{Status, interrupt, output, progress};

/// Grade a directory of solutions to a programming task
///
/// Grades every .py file as the web app does, and prints one line for each: "solved", or why it
/// fails.
#[derive(clap::Args)]
#[command(after_long_help = "\
Exit status: 0 if every program solves the task, 1 if one does not, 2 on error, 130 if interrupted.")]
pub struct Args {
    /// Name of a built-in task such as `three-towers`, a task file, or `-` for standard input
    task: Input,
    /// Directory that contains the programs
    directory: PathBuf,
    #[command(flatten)]
    jobs: JobsOption,
    #[command(flatten)]
    lang: LangOption,
    /// Print one JSON object per program
    #[arg(long)]
    json: bool,
}

struct Submission {
    file_name: String,
    source: String,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let lang = args.lang.lang;
    let task = load_task(&args.task, lang)?;
    let submissions = read_submissions(&args.directory)?;
    let pool = args.jobs.thread_pool()?;
    interrupt::install_handler()?;
    let grades = progress::map_until_interrupted(&pool, &submissions, "programs", |submission| {
        task.grade_until_failure(&submission.source, task::DEFAULT_SEED)
    });

    let names = submissions.iter().map(|submission| &submission.file_name);
    let width = names.clone().map(|name| name.chars().count()).max();
    let width = width.unwrap_or_default();
    for (name, grade) in names.zip(&grades) {
        let reason = grade
            .first_failure()
            .map(|(_, failure)| render(&failure.reason, lang));
        if args.json {
            writeln!(out, "{}", to_json(name, grade, reason))?;
        } else {
            let result = reason.as_deref().unwrap_or("solved");
            writeln!(out, "{name:width$}  {result}")?;
        }
    }
    if interrupt::is_requested() {
        let (graded, total) = (grades.len(), submissions.len());
        output::note(format_args!(
            "interrupted: graded {graded} of {total} programs"
        ));
    }
    let all_solved = grades
        .iter()
        .all(|grade| grade.verdict() == Verdict::Passed);
    Ok(Status::from_passed(all_solved))
}

fn load_task(input: &Input, lang: Lang) -> Result<Task> {
    if let Some(name) = input.bare_name() {
        if let Some(task) = task::find(name) {
            return Ok(task.clone());
        }
        if !Path::new(name).exists() {
            let built_in = task::all().iter().map(|task| task.id.as_str());
            return Err(unknown_name("task", name, built_in));
        }
    }
    task::parse(&input.read_document()?).map_err(|message| input.error(&message, lang))
}

/// Reads the `.py` files in a directory, sorted by name.
fn read_submissions(directory: &Path) -> Result<Vec<Submission>> {
    let mut paths: Vec<PathBuf> = fs::read_dir(directory)
        .and_then(|entries| {
            entries
                .map(|entry| Ok(entry?.path()))
                .collect::<io::Result<_>>()
        })
        .with_context(|| directory.display().to_string())?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "py"));
    paths.sort();
    ensure!(!paths.is_empty(), "{}: no .py files", directory.display());
    paths
        .iter()
        .map(|path| {
            Ok(Submission {
                file_name: path.file_name().unwrap_or_default().display().to_string(),
                source: fs::read_to_string(path).with_context(|| path.display().to_string())?,
            })
        })
        .collect()
}

fn to_json(file_name: &str, grade: &Report, reason: Option<String>) -> Value {
    let mut report = json!({ "file": file_name, "solved": grade.verdict() == Verdict::Passed });
    if let Some(reason) = reason {
        report["explanation"] = reason.into();
    }
    if let Some(line) = grade.first_failure().and_then(|(_, failure)| failure.line) {
        report["line"] = json!(line);
    }
    report
}
