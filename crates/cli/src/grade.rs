//! `quorate grade`: whether the programs of a class do a task.

use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::thread;

use quorate_core::i18n::{Lang, render};
use quorate_course::exercise::coding::{self, Outcome, ProgramTask};
use serde_json::{Value, json};

use crate::args::Args;
use crate::load;
use crate::out::tell;

pub const USAGE: &str = "\
quorate grade TASK FOLDER [--lang en|zh] [--json]

Judges every program (.py) in a folder, as the page does, and says of each that it is solved or what goes
wrong. TASK is a file, or the name of a task that comes with the page, such as three-towers. Ends with 0
when all are solved, with 1 when one is not, and with 2 when something cannot be read.";

pub fn command(mut args: Args) -> Result<ExitCode, String> {
    let lang = load::language(&mut args)?;
    let as_json = args.switch("--json");
    let words = args.files("task")?;
    let [task, folder] = &words[..] else {
        return Err("grade wants a task and a folder".to_owned());
    };
    let task = task_of(task, lang)?;
    let programs = programs(Path::new(folder))?;
    let outcomes = judged(&task, &programs)?;
    let widest = programs.iter().map(|(name, _)| name.chars().count()).max();
    let widest = widest.unwrap_or(0);
    for ((name, _), outcome) in programs.iter().zip(&outcomes) {
        let report = report(name, outcome, lang);
        let why = report["why"].as_str().unwrap_or("solved");
        match as_json {
            true => tell!("{report}"),
            false => tell!("{name:widest$}  {why}"),
        }
    }
    let all = outcomes.iter().all(|outcome| *outcome == Outcome::Solved);
    Ok(ExitCode::from(u8::from(!all)))
}

fn task_of(name: &str, lang: Lang) -> Result<ProgramTask, String> {
    if let Some(task) = coding::named(name) {
        return Ok(task.clone());
    }
    let bytes = load::bytes(name).map_err(|why| {
        let known: Vec<&str> = coding::all().iter().map(|task| &*task.id).collect();
        format!("{why}; with the page come {}", known.join(", "))
    })?;
    let task = coding::parse(&bytes);
    task.map_err(|why| format!("{name}: {}", render(&why, lang)))
}

/// The names of the programs in a folder, in order, and their texts.
fn programs(folder: &Path) -> Result<Vec<(String, String)>, String> {
    let at = |path: &Path, why: String| format!("{}: {why}", path.display());
    let entries = std::fs::read_dir(folder).map_err(|why| at(folder, why.to_string()))?;
    let paths: Result<Vec<PathBuf>, _> = entries.map(|entry| Ok(entry?.path())).collect();
    let mut paths = paths.map_err(|why: std::io::Error| at(folder, why.to_string()))?;
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "py"));
    paths.sort();
    if paths.is_empty() {
        return Err(at(folder, "there is no program (.py) here".to_owned()));
    }
    let read = |path: &PathBuf| {
        let text = std::fs::read_to_string(path).map_err(|why| at(path, why.to_string()))?;
        let name = path.file_name().unwrap_or_default();
        Ok((name.to_string_lossy().into_owned(), text))
    };
    paths.iter().map(read).collect()
}

/// What comes of each program, on all cores.
fn judged(task: &ProgramTask, programs: &[(String, String)]) -> Result<Vec<Outcome>, String> {
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    let each = programs.len().div_ceil(cores);
    thread::scope(|scope| {
        let judge = |part: &[(String, String)]| -> Vec<Outcome> {
            part.iter().map(|(_, text)| task.judge(text)).collect()
        };
        let parts = programs
            .chunks(each)
            .map(|part| scope.spawn(move || judge(part)));
        let parts: Vec<_> = parts.collect();
        let mut outcomes = Vec::new();
        for part in parts {
            outcomes.extend(part.join().map_err(|_| "a search panicked")?);
        }
        Ok(outcomes)
    })
}

/// What there is to say of a program.
fn report(name: &str, outcome: &Outcome, lang: Lang) -> Value {
    let mut report = json!({ "file": name, "solved": *outcome == Outcome::Solved });
    if let Some(why) = outcome.why() {
        report["why"] = render(&why, lang).into();
    }
    match outcome {
        Outcome::Solved => {}
        Outcome::Mistake { line, .. } => report["line"] = json!(line),
        Outcome::Fails { promise, .. } => report["promise"] = json!(promise),
        Outcome::Breaks {
            search, finding, ..
        } => {
            report["search"] = json!(search + 1);
            report["promise"] = json!(finding.promise);
        }
    }
    report
}
