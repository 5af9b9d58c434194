//! `quorate link`: encodes a scenario as a link to the web app.

use std::io::Write;

use anyhow::Result;
use quorate_run::{build_protocol, catalog};
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::quiz::Narration;

use crate::Status;
use crate::args::{LangOption, page_url};
use crate::input::Input;
use crate::output::note;

/// Print a link that opens a scenario in the web app
///
/// The link contains the scenario with its title, captions, question, layout and comparison.
#[derive(clap::Args)]
pub struct Args {
    /// Scenario file, or `-` for standard input
    scenario: Input,
    /// Address of the web app [default: print only the fragment]
    #[arg(long, value_name = "URL", value_parser = page_url)]
    page: Option<String>,
    #[command(flatten)]
    lang: LangOption,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let file = args.scenario.read_scenario(args.lang.lang)?;
    let page = args.page.as_deref().unwrap_or_default();
    let run = permalink::encode(&file.scenario());
    // Open the link as the app will.
    permalink::decode(&run)
        .and_then(|scenario| build_protocol(&scenario))
        .map_err(|message| args.scenario.error(&message, args.lang.lang))?;
    let mut link = format!("{page}#s={run}");
    if let Some(id) = &file.compare_with {
        match catalog::by_id(id) {
            Some(mut setup) => {
                setup.schedule.clear();
                link += &format!("&compare={}", permalink::encode(&setup));
            }
            None => note(format_args!(
                "warning: the link has no comparison, because there is no example `{id}`"
            )),
        }
    }
    if let Some(narration) = permalink::encode_narration(&Narration::from_file(&file)) {
        link += &format!("&narration={narration}");
    }
    if let Some(layout) = file.layout {
        link += &format!("&layout={}", layout.name());
    }
    writeln!(out, "{link}")?;
    Ok(Status::Success)
}
