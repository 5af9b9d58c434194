//! Finding the files to check in a directory tree.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use serde_json::Value;

use crate::input::Input;

/// Top-level fields that identify a scenario, lesson, lecture or task.
const IDENTIFYING_FIELDS: [&str; 4] = ["protocol", "steps", "slides", "starter"];

/// Replaces each directory by the documents in it, recursively and sorted by name.
///
/// Prints a line for each skipped file that the user may have meant to be checked.
pub fn expand_directories(inputs: &[Input], out: &mut dyn Write) -> Result<Vec<Input>> {
    let mut documents = Vec::new();
    for input in inputs {
        match input.path() {
            Some(path) if path.is_dir() => collect_documents(path, &mut documents, out)?,
            _ => documents.push(input.clone()),
        }
    }
    Ok(documents)
}

fn collect_documents(
    directory: &Path,
    documents: &mut Vec<Input>,
    out: &mut dyn Write,
) -> Result<()> {
    let mut paths: Vec<PathBuf> = fs::read_dir(directory)
        .and_then(|entries| {
            entries
                .map(|entry| Ok(entry?.path()))
                .collect::<io::Result<_>>()
        })
        .with_context(|| directory.display().to_string())?;
    paths.sort();
    for path in paths {
        if path.is_dir() {
            collect_documents(&path, documents, out)?;
            continue;
        }
        let extension = path.extension().unwrap_or_default();
        let has_json_extension = extension.eq_ignore_ascii_case("json");
        // Opening a named pipe would block.
        if !has_json_extension && !path.is_file() {
            continue;
        }
        let input = Input::File(path);
        // An unreadable .json file is kept, so that checking it reports the error.
        let bytes = input.read_document().unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        if !has_json_extension {
            if resembles_document(&text) {
                writeln!(out, "{input}: skipped: the name does not end in .json")?;
            }
        } else if is_unrelated_json(&text) {
            writeln!(
                out,
                "{input}: skipped: not a scenario, lesson, lecture or task"
            )?;
        } else {
            documents.push(input);
        }
    }
    Ok(())
}

/// Returns whether a JSON file belongs to another tool, such as `package.json`, judging by a
/// `version` field that is not a number. A file without a `version` is treated as a Quorate
/// document and reported as invalid.
fn is_unrelated_json(text: &str) -> bool {
    serde_json::from_str(text).is_ok_and(|json: Value| {
        !json["version"].is_number() && IDENTIFYING_FIELDS.iter().all(|name| json[name].is_null())
    })
}

fn resembles_document(text: &str) -> bool {
    let start = text.trim_start_matches('\u{feff}').trim_start();
    start.starts_with(['{', '/']) && text.contains("\"version\"") && text.contains("\"title\"")
}
