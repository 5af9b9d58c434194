//! `quorate link`: encodes a scenario as a link to the web app.

use std::io::Write;

use anyhow::Result;
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::quiz::Narration;

use crate::Status;
use crate::args::LangOption;
use crate::input::Input;

/// Print a link that opens a scenario in the web app
///
/// The link contains the scenario with its title, captions and question.
#[derive(clap::Args)]
pub struct Args {
    /// Scenario file, or `-` for standard input
    scenario: Input,
    /// Address of the web app [default: print only the fragment]
    #[arg(long, value_name = "URL")]
    page: Option<String>,
    #[command(flatten)]
    lang: LangOption,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let file = args.scenario.read_scenario(args.lang.lang)?;
    let page = args.page.as_deref().unwrap_or_default();
    write!(out, "{page}#s={}", permalink::encode(&file.scenario()))?;
    if let Some(narration) = permalink::encode_narration(&Narration::from_file(&file)) {
        write!(out, "&narration={narration}")?;
    }
    writeln!(out)?;
    Ok(Status::Success)
}
