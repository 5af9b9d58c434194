//! `quorate link`: a scenario as a link to the page.

use std::process::ExitCode;

use quorate_sim::scenario::permalink;
use quorate_sim::scenario::quiz::Story;

use crate::args::Args;
use crate::load;
use crate::out::tell;

pub const USAGE: &str = "\
quorate link SCENARIO.json [--page ADDRESS] [--lang en|zh]

Prints a link that opens the scenario in the page: after ADDRESS (https://quorate.example/, say), or
only what follows it. The link holds the run, its title, captions and question.";

pub fn command(mut args: Args) -> Result<ExitCode, String> {
    let lang = load::language(&mut args)?;
    let page = args.option("--page", "the page's address", |text| Some(text.to_owned()))?;
    let file = args.file("scenario")?;
    let file = load::scenario_file(&file, lang)?;
    let words = permalink::encode_story(&Story::of(&file));
    let words = words.map_or(String::new(), |words| format!("&say={words}"));
    let run = permalink::encode(&file.scenario());
    tell!("{}#s={run}{words}", page.unwrap_or_default());
    Ok(ExitCode::SUCCESS)
}
