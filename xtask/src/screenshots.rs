//! Pictures of everything that the built page shows, on one sheet, and what is amiss in them.

use crate::args::Args;
use crate::step::step;
use crate::{Result, build, npm, paths, shell, system};

pub fn run(mut args: Args) -> Result {
    let parts: Vec<String> = std::iter::from_fn(|| args.next_word()).collect();
    args.finish()?;
    build::release_for_anywhere()?;
    system::ensure(&[system::CHROMIUM, system::FONTS, system::NODE])?;
    let e2e = npm::install_e2e()?;
    let chromium = system::chromium().ok_or("there is no Chromium")?;
    let folder = paths::scratch().join("look");
    let usually = if parts.is_empty() { "10 min" } else { "1 min" };
    step("taking pictures", usually, || {
        let mut node = shell::command("node", &["look.mjs"]);
        node.arg(&folder).args(&parts).current_dir(e2e);
        shell::run(node.env("CHROMIUM", chromium))
    })?;
    println!("{}", folder.join("index.html").display());
    Ok(())
}
