//! What a browser keeps of the page: every file of `dist/`, as one version. All but two have a name
//! that changes with what is in them, so that a visit fetches each once and versions cannot mix.

use std::fs;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::Path;

use crate::{Result, one_file, paths};

const WORKER: &str = "sw.js";
const PAGE: &str = "index.html";

/// What Trunk copies as it is, in an order in which each file is named by later ones alone.
const COPIED: [&str; 3] = ["quorate.svg", "quorate-512.png", "manifest.webmanifest"];

/// What Trunk puts beside each script, to be filled in while it serves. A host does not.
const NONCE: &str = " nonce=\"{{__TRUNK NONCE__}}\"";

/// Gives the files that Trunk has copied the same kind of names as it gives the others.
pub fn name_by_content(dist: &Path) -> Result {
    for (at, name) in COPIED.iter().enumerate() {
        let path = dist.join(name);
        let bytes = fs::read(&path).map_err(|error| format!("reading {name}: {error}"))?;
        let mut hasher = DefaultHasher::new();
        bytes.hash(&mut hasher);
        let (stem, ending) = name.split_once('.').expect("each has an ending");
        let new = format!("{stem}-{:016x}.{ending}", hasher.finish());
        fs::rename(&path, dist.join(&new)).map_err(|error| format!("renaming {name}: {error}"))?;
        for naming in COPIED[at + 1..].iter().chain([&PAGE]) {
            let naming = dist.join(naming);
            // A picture names nobody.
            if let Ok(text) = fs::read_to_string(&naming) {
                paths::write(&naming, &text.replace(name, &new))?;
            }
        }
    }
    let page = dist.join(PAGE);
    paths::write(&page, &paths::read(&page)?.replace(NONCE, ""))
}

/// Fills the service worker in `dist` with the list of files, and a version that changes with any
/// of them.
pub fn fill(dist: &Path) -> Result {
    let mut files = Vec::new();
    for entry in fs::read_dir(dist).map_err(|error| format!("reading dist: {error}"))? {
        let path = entry
            .map_err(|error| format!("reading dist: {error}"))?
            .path();
        let name = path.file_name().and_then(|name| name.to_str());
        match name {
            Some(name) if path.is_file() && ![WORKER, one_file::NAME].contains(&name) => {
                files.push(name.to_owned());
            }
            _ => {}
        }
    }
    files.sort();
    let mut hasher = DefaultHasher::new();
    for file in &files {
        file.hash(&mut hasher);
        let bytes =
            fs::read(dist.join(file)).map_err(|error| format!("reading {file}: {error}"))?;
        bytes.hash(&mut hasher);
    }
    let path = dist.join(WORKER);
    let worker = fs::read_to_string(&path).map_err(|error| format!("reading {WORKER}: {error}"))?;
    let list: Vec<String> = files.iter().map(|file| format!("\"{file}\"")).collect();
    let filled = worker
        .replace(
            "const VERSION = \"none\";",
            &format!("const VERSION = \"{:016x}\";", hasher.finish()),
        )
        .replace(
            "const FILES = [];",
            &format!("const FILES = [{}];", list.join(", ")),
        );
    if filled == worker {
        return Err(format!("{WORKER} has no place for its list of files"));
    }
    fs::write(&path, filled).map_err(|error| format!("writing {WORKER}: {error}"))
}
