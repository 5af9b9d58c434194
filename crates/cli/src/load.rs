//! A scenario file, read and played: what several commands begin with.

use std::io::Read;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_run::{Run, open};
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::{Scenario, parse};

use crate::args::Args;

/// Without --until a run goes on for this long after its last planned intervention.
const AFTER_PLAN: Micros = Micros::from_millis(10_000);

/// Longer than this nothing is run: an hour of simulated time.
const UNTIL_MAX_MS: u64 = 3_600_000;

/// The time in milliseconds that follows an option.
pub fn millis(args: &mut Args, name: &str) -> Result<Option<Micros>, String> {
    let wants = format!("milliseconds, at most {UNTIL_MAX_MS}");
    let millis = args.option(name, &wants, |text| {
        let millis = text.parse::<u64>().ok();
        millis.filter(|millis| *millis <= UNTIL_MAX_MS)
    })?;
    Ok(millis.map(Micros::from_millis))
}

pub fn until(args: &mut Args) -> Result<Option<Micros>, String> {
    millis(args, "--until")
}

pub fn language(args: &mut Args) -> Result<Lang, String> {
    let lang = args.option("--lang", "en or zh", |text| match text {
        "en" => Some(Lang::En),
        "zh" => Some(Lang::Zh),
        _ => None,
    })?;
    Ok(lang.unwrap_or(Lang::En))
}

/// What a file says, if it makes sense.
pub fn scenario_file(file: &str, lang: Lang) -> Result<ScenarioFile, String> {
    let read = parse::scenario_file(&bytes(file)?);
    read.map_err(|why| format!("{file}: {}", render(&why, lang)))
}

/// What is in a file, as far as it is needed to see that it is too large.
pub fn bytes(file: &str) -> Result<Vec<u8>, String> {
    let at = |why: String| format!("{file}: {why}");
    let size = std::fs::metadata(file).map_err(|why| at(why.to_string()))?;
    // One byte more is enough for the reader to refuse it.
    let enough = size.len().min(parse::FILE_MAX as u64 + 1);
    let mut bytes = Vec::new();
    let opened = std::fs::File::open(file).map_err(|why| at(why.to_string()))?;
    let taken = opened.take(enough).read_to_end(&mut bytes);
    taken.map_err(|why| at(why.to_string()))?;
    Ok(bytes)
}

/// A run, and the file that it was made from.
pub struct Played {
    pub player: Run,
    pub file: ScenarioFile,
}

/// The run of a scenario file, at its end: what was asked for, what the file expects, or a while
/// after its last intervention.
pub fn played(path: &str, until: Option<Micros>, lang: Lang) -> Result<Played, String> {
    let file = scenario_file(path, lang)?;
    let scenario = file.scenario();
    let mut player = open(&scenario).map_err(|why| format!("{path}: {}", render(&why, lang)))?;
    let expected = file.expect.as_ref().map(|expect| expect.until);
    player.advance_to(
        until
            .or(expected)
            .unwrap_or_else(|| a_while_after(&scenario)),
    );
    Ok(Played { player, file })
}

/// Long enough to see what came of the last intervention.
pub fn a_while_after(scenario: &Scenario) -> Micros {
    let planned = scenario.plan.last().map_or(Micros::ZERO, |last| last.at);
    planned.plus(AFTER_PLAN)
}
