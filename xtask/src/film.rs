//! `cargo xtask film`: filmstrips of the release build, recorded on a virtual clock.

use anyhow::Result;
use xshell::Shell;

use crate::step::step;
use crate::{e2e, paths};

#[derive(clap::Args)]
pub struct Args {
    /// Scenes in tests/e2e/film/scenes.mjs, such as write or raft, or ids of examples [default: all scenes]
    scenes: Vec<String>,
    /// Record only this layout [default: both]
    #[arg(long, value_parser = ["flow", "ring"])]
    layout: Option<String>,
    /// The time between two frames [default: 0.5]
    #[arg(long, value_name = "SECONDS")]
    interval: Option<f64>,
    /// Show only the stage, without the status and the captions
    #[arg(long)]
    stage_only: bool,
}

pub fn run(sh: &Shell, args: &Args) -> Result<()> {
    e2e::prepare(sh)?;
    let output = paths::scratch().join("film");
    step("Record filmstrips", || {
        let script = e2e::script(sh, "film.mjs")?
            .args(args.layout.as_ref().map(|name| format!("--layout={name}")))
            .args(args.interval.map(|seconds| format!("--interval={seconds}")))
            .args(args.stage_only.then_some("--stage-only"));
        Ok(script.arg(&output).args(&args.scenes).run()?)
    })?;
    println!("{}", output.display());
    Ok(())
}
