//! Lists the files of `static/scenarios` for the scenario catalog, and embeds their contents.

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

    let embeds_all = env::var_os("CARGO_FEATURE_EXTERNAL_CONTENT").is_none();
    let mut entries = String::new();
    for path in paths {
        let id = path.file_stem().unwrap_or_default().to_string_lossy();
        let text = fs::read_to_string(&path)?;
        let file: serde_json::Value =
            serde_json::from_str(&text).map_err(|error| format!("{id}.json: {error}"))?;
        let protocol = file["protocol"].as_str();
        let protocol = protocol.ok_or_else(|| format!("{id}.json names no protocol"))?;
        let embedded = embeds_all.then_some(text);
        writeln!(
            entries,
            "BuiltInScenario {{ id: {id:?}, protocol: {protocol:?}, embedded: {embedded:?} }},"
        )?;
    }
    let out = Path::new(&env::var("OUT_DIR")?).join("scenarios.rs");
    Ok(fs::write(out, format!("&[{entries}]"))?)
}
