//! Embeds the files of `static/lessons` and `static/tasks`.

use std::error::Error;
use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use serde_json::{Map, Value};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    embed("lessons", Ok)?;
    embed("tasks", remove_answers)
}

/// Writes a slice with one entry for each JSON file of a folder, in file name order.
fn embed(name: &str, transform: fn(String) -> Result<String>) -> Result<()> {
    let folder = Path::new("../../static").join(name);
    println!("cargo::rerun-if-changed={}", folder.display());
    let files = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = files.collect::<Result<Vec<_>>>()?;
    paths.retain(|path| {
        path.extension()
            .is_some_and(|extension| extension == "json")
    });
    paths.sort();

    let mut entries = String::new();
    for path in paths {
        let id = path.file_stem().unwrap_or_default().to_string_lossy();
        let text = transform(fs::read_to_string(&path)?)
            .map_err(|error| format!("{}: {error}", path.display()))?;
        writeln!(entries, "EmbeddedFile {{ id: {id:?}, text: {text:?} }},")?;
    }
    let out = Path::new(&env::var("OUT_DIR")?).join(format!("{name}.rs"));
    Ok(fs::write(out, format!("&[{entries}]"))?)
}

/// Removes the reference solution and the known wrong programs, which students must not receive.
fn remove_answers(task: String) -> Result<String> {
    let mut task: Map<String, Value> = serde_json::from_str(&task)?;
    task.remove("solution");
    task.remove("wrong");
    Ok(serde_json::to_string(&task)?)
}
