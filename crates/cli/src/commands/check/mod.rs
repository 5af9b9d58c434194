//! `quorate check`: verifies scenario, lesson, lecture and task files.

mod discover;
mod mutation;
mod verify;

use std::io::Write;

use anyhow::{Result, ensure};
use quorate_core::i18n::{Lang, render};
use quorate_sim::scenario::parse;

use self::verify::{DocumentId, Verification};
use crate::args::{JobsOption, LangOption};
use crate::input::Input;
use crate::{Status, interrupt, output, progress};

/// Verify scenario, lesson, lecture and task files
///
/// Simulates every run and grades every program in the files, and compares the results with what
/// the files expect. Warns about actions that have no effect, such as crashing a node that does not
/// exist, and about likely mistakes, such as a time without a unit.
///
/// For a task, also grades mutants of the reference solution, each with one small change, and lists
/// those that survive by passing every check. A survivor that is incorrect reveals a weak check.
#[derive(clap::Args)]
#[command(after_long_help = "\
Exit status: 0 if all files pass, 1 if an expectation is not met, 2 if a file is invalid or none is \
found, 130 if interrupted. Warnings and surviving mutants do not affect the status.")]
pub struct Args {
    /// Files, directories to search recursively for .json files, or `-` for standard input
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<Input>,
    /// Skip the mutants of tasks, which take most of the time
    #[arg(long)]
    no_mutants: bool,
    #[command(flatten)]
    jobs: JobsOption,
    #[command(flatten)]
    lang: LangOption,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let lang = args.lang.lang;
    let inputs = discover::expand_directories(&args.paths, out)?;
    ensure!(!inputs.is_empty(), "no .json files to check");
    let documents: Vec<_> = inputs
        .iter()
        .map(|input| (input, input.read_document()))
        .collect();
    let pool = args.jobs.thread_pool()?;
    interrupt::install_handler()?;
    let reports = progress::map_until_interrupted(&pool, &documents, "files", |(input, bytes)| {
        FileReport::new(input, bytes, lang)
    });
    let tasks = reports.iter().map(|report| {
        let task = report.verification.as_ref().ok()?.verified_task.as_ref();
        task.filter(|_| !args.no_mutants && !interrupt::is_requested())
    });
    let mutations = mutation::grade_mutants(&pool, &tasks.collect::<Vec<_>>());

    let mut any_invalid = false;
    let mut all_passed = true;
    let mut seen_ids: Vec<(&DocumentId, &Input)> = Vec::new();
    for ((input, report), mutation) in inputs.iter().zip(&reports).zip(&mutations) {
        let mut warnings = Vec::new();
        match &report.verification {
            Ok(verification) => {
                let passed = verification.failures.is_empty();
                all_passed &= passed;
                writeln!(out, "{input}: {}", if passed { "ok" } else { "FAILED" })?;
                for failure in &verification.failures {
                    writeln!(out, "  {}", render(failure, lang))?;
                }
                mutation.print(out)?;
                warnings.extend(
                    verification
                        .warnings
                        .iter()
                        .map(|warning| render(warning, lang)),
                );
                if let Some(id) = &verification.id {
                    warnings.extend(id_conflict(id, verification.shadows_built_in, &seen_ids));
                    seen_ids.push((id, input));
                }
            }
            Err(error) => {
                any_invalid = true;
                writeln!(out, "{error}")?;
            }
        }
        for warning in warnings.iter().chain(&report.lints) {
            writeln!(out, "  warning: {warning}")?;
        }
    }
    if interrupt::is_requested() {
        let checked = reports.len();
        let total = inputs.len();
        output::note(format_args!(
            "interrupted: checked {checked} of {total} files"
        ));
    }
    Ok(if any_invalid {
        Status::Error
    } else {
        Status::from_passed(all_passed)
    })
}

struct FileReport {
    /// An error if the file is unreadable or invalid.
    verification: Result<Verification>,
    /// Warnings about the text of the file, which apply even if it is invalid.
    lints: Vec<String>,
}

impl FileReport {
    fn new(input: &Input, contents: &Result<Vec<u8>>, lang: Lang) -> FileReport {
        let bytes = match contents {
            Ok(bytes) => bytes,
            Err(error) => {
                return FileReport {
                    verification: Err(anyhow::anyhow!("{error:#}")),
                    lints: Vec::new(),
                };
            }
        };
        let lints = parse::lint(bytes);
        let mut lints: Vec<String> = lints.iter().map(|lint| render(lint, lang)).collect();
        lints.extend(unsupported_markup(&String::from_utf8_lossy(bytes)));
        FileReport {
            verification: verify::verify(bytes, input.path())
                .map_err(|message| input.error(&message, lang)),
            lints,
        }
    }
}

/// Warns about Markdown links and HTML, which the web app displays literally.
fn unsupported_markup(text: &str) -> Option<String> {
    ["](http", "</", "<br"].into_iter().find_map(|markup| {
        let line = text.lines().position(|line| line.contains(markup))? + 1;
        Some(format!(
            "line {line}: links and HTML are not supported, so `{markup}` is displayed literally"
        ))
    })
}

/// Warns if a built-in document or an earlier file has the same id.
fn id_conflict(
    id: &DocumentId,
    shadows_built_in: bool,
    seen: &[(&DocumentId, &Input)],
) -> Option<String> {
    let name = &id.name;
    if shadows_built_in {
        return Some(format!("/id: '{name}' is also used by built-in content"));
    }
    let (_, other) = seen.iter().find(|(other, _)| *other == id)?;
    Some(format!("/id: '{name}' is also used by {other}"))
}
