//! Writes the plain pages into a build of the app. `cargo xtask build` runs it.
//!
//! Usage: `quorate-plain-pages DIST`

use std::path::PathBuf;
use std::{env, fs};

use anyhow::{Context as _, Result};

fn main() -> Result<()> {
    let dist = env::args_os()
        .nth(1)
        .context("usage: quorate-plain-pages DIST")?;
    let dist = PathBuf::from(dist);
    quorate_run::registry::install(quorate_protocols::ALL);
    quorate_grader::install_python();
    for (path, contents) in quorate_plain_pages::files() {
        let path = dist.join(path);
        fs::create_dir_all(path.parent().unwrap_or(&dist))
            .and_then(|()| fs::write(&path, contents))
            .with_context(|| format!("failed to write {}", path.display()))?;
    }
    Ok(())
}
