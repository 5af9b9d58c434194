//! `quorate sweep`: one scenario with many seeds.

use std::num::NonZero;
use std::process::ExitCode;
use std::thread;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_protocols::params::ParamValue;
use quorate_run::sweep::{Outcome, Summary, Sweep};
use serde_json::json;

use crate::args::Args;
use crate::load;
use crate::out::tell;

pub const USAGE: &str = "\
quorate sweep SCENARIO.json [--seeds N] [--until MS] [--up PERCENT] [--vary SETTING=FROM..TO] [--json]

Runs a scenario with the seeds 1 to N (1000) and prints how many requests were answered, how soon, how
many reads were old, what broke, and seeds worth a look. With --up each node is up with this
probability, or else down from the start. With --vary all this is done for each value of one setting.";

const SEEDS: u64 = 1_000;
const SEEDS_MAX: u64 = 10_000_000;

/// A setting, and the values it is to have.
type Varied = (String, std::ops::RangeInclusive<u32>);

pub fn command(mut args: Args) -> Result<ExitCode, String> {
    let wants = format!("a number from 1 to {SEEDS_MAX}");
    let seeds = args.option("--seeds", &wants, |text| {
        let seeds = text.parse().ok();
        seeds.filter(|seeds| (1..=SEEDS_MAX).contains(seeds))
    })?;
    let up_permille = args.option("--up", "percent, from 0 to 100", permille)?;
    let varied = args.option(
        "--vary",
        "a setting and its values, the least first: nodes=3..9",
        varied,
    )?;
    let until = load::until(&mut args)?;
    let json = args.switch("--json");
    let path = args.file("scenario")?;
    let file = load::scenario_file(&path, Lang::En)?;
    let expected = file.expect.as_ref().map(|expect| expect.until);
    let scenario = file.scenario();
    let until = until
        .or(expected)
        .unwrap_or_else(|| load::a_while_after(&scenario));
    let mut sweep = Sweep::new(scenario, until);
    sweep.up_permille = up_permille.unwrap_or(sweep.up_permille);
    let seeds = seeds.unwrap_or(SEEDS);
    let Some((setting, values)) = varied else {
        let summary = Summary::of(&run(&sweep, seeds)?);
        print(&summary, None, json);
        return Ok(ExitCode::SUCCESS);
    };
    for value in values {
        let params = &mut sweep.scenario.params;
        params.insert(setting.clone(), ParamValue::Number(value));
        let summary = Summary::of(&run(&sweep, seeds)?);
        print(&summary, Some((&setting, value)), json);
    }
    Ok(ExitCode::SUCCESS)
}

/// `99.9` → 999.
fn permille(text: &str) -> Option<u16> {
    let percent: f64 = text.parse().ok()?;
    let sound = (0.0..=100.0).contains(&percent);
    sound.then_some((percent * 10.0).round() as u16)
}

/// `nodes=3..9`.
fn varied(text: &str) -> Option<Varied> {
    let (setting, values) = text.split_once('=')?;
    let (from, to) = values.split_once("..")?;
    let values = from.parse().ok()?..=to.parse().ok()?;
    (!values.is_empty()).then(|| (setting.to_owned(), values))
}

/// All seeds from 1 on, on all cores; in order, whoever was quicker.
fn run(sweep: &Sweep, seeds: u64) -> Result<Vec<Outcome>, String> {
    let cores = thread::available_parallelism().map_or(1, NonZero::get) as u64;
    let one = |seed| sweep.run(seed).map_err(|why| render(&why, Lang::En));
    let part = |core: u64| (1 + seeds * core / cores..1 + seeds * (core + 1) / cores).map(one);
    thread::scope(|scope| {
        let parts = (0..cores).map(|core| scope.spawn(move || part(core).collect()));
        let parts: Vec<_> = parts.collect();
        let mut all = Vec::new();
        for part in parts {
            let part: Result<Vec<Outcome>, String> = part.join().map_err(|_| "a run panicked")?;
            all.extend(part?);
        }
        Ok(all)
    })
}

fn print(summary: &Summary, varied: Option<(&str, u32)>, as_json: bool) {
    if as_json {
        let mut row = json!(summary);
        if let Some((setting, value)) = varied {
            row["set"] = json!({ setting: value });
        }
        tell!("{row}");
        return;
    }
    if let Some((setting, value)) = varied {
        tell!("\n{setting} = {value}");
    }
    let percent = |part: u64, whole: u64| 100.0 * part as f64 / whole.max(1) as f64;
    let ms = |time: Micros| time.0 as f64 / 1_000.0;
    tell!(
        "{} runs, {:.2}% of {} requests answered, all of them in {:.2}% of the runs",
        summary.runs,
        percent(summary.answered, summary.requests),
        summary.requests,
        percent(summary.served, summary.runs),
    );
    if summary.answered > 0 {
        tell!(
            "answers after {:.1} ms on average, half within {:.1}, 99 of 100 within {:.1}",
            ms(summary.mean),
            ms(summary.median),
            ms(summary.slowest_hundredth),
        );
    }
    if summary.reads > 0 {
        tell!(
            "{:.2}% of {} reads were old",
            percent(summary.stale, summary.reads),
            summary.reads
        );
    }
    tell!(
        "{:.1} messages a run; something broke in {}",
        summary.messages,
        summary.broken
    );
    let seeds = [
        ("the slowest answer", summary.slowest_seed),
        ("the first that broke", summary.broken_seed),
        ("the most leaders", summary.restless_seed),
    ];
    for (what, seed) in seeds {
        if let Some(seed) = seed {
            tell!("seed {seed}: {what}");
        }
    }
}
