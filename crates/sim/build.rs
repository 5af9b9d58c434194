//! Embeds every file of `static/scenarios` in the scenario catalog.

use std::error::Error;
use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

const SCENARIOS: &str = "../../static/scenarios";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={SCENARIOS}");
    let files = fs::read_dir(SCENARIOS)?.map(|entry| Ok(entry?.path()));
    let mut paths = files.collect::<std::io::Result<Vec<_>>>()?;
    paths.retain(|path| {
        path.extension()
            .is_some_and(|extension| extension == "json")
    });
    paths.sort();

    let mut entries = String::new();
    for path in paths {
        let id = path.file_stem().unwrap_or_default().to_string_lossy();
        let text = fs::read_to_string(&path)?;
        writeln!(entries, "embed({id:?}, {text:?}),")?;
    }
    let out = Path::new(&env::var("OUT_DIR")?).join("scenarios.rs");
    Ok(fs::write(out, format!("&[{entries}]"))?)
}
