//! `quorate sweep`: simulates one scenario with many seeds.

pub mod merge;
mod report;
mod seeds;

use std::io::Write;
use std::ops::RangeInclusive;

use anyhow::{Context, Result, ensure};
use indicatif::ProgressBar;
use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::params::ParamValue;
use quorate_run::build_protocol;
use quorate_run::sweep::{Sweep, Totals};
use rayon::prelude::{ParallelBridge, ParallelIterator};

use self::report::{Assignment, Shard};
use self::seeds::SeedRange;
use crate::args::{JobsOption, ensure_param_applies, millis};
use crate::input::{Input, default_end};
use crate::{Status, interrupt, output, progress};

/// Simulate a scenario with many seeds and print statistics
///
/// Reports availability, latency, stale reads, safety violations, and seeds worth inspecting. To
/// split a sweep across machines, give each a range of seeds with --json, and combine the outputs
/// with `quorate merge`.
#[derive(clap::Args)]
#[command(after_long_help = "\
Exit status: 0 when the sweep completes, even if runs violate a property; 2 on error; 130 if \
interrupted.")]
pub struct Args {
    /// Scenario file, or `-` for standard input
    scenario: Input,
    /// Seeds to run: N for 1 to N, or FIRST..LAST (inclusive)
    #[arg(long, value_name = "N|FIRST..LAST", default_value = "1000")]
    seeds: SeedRange,
    /// Simulated time to stop at, in milliseconds [default: as for `run`, or later if a planned
    /// request has neither been answered nor waited for longer than the clients' timeout]
    #[arg(long, value_name = "MS", value_parser = millis())]
    until: Option<Micros>,
    /// Probability that each node is up, in steps of 0.1; the others are down from the start
    #[arg(long = "availability", value_name = "PERCENT")]
    #[arg(default_value = "100", value_parser = parse_percent)]
    availability_permille: u16,
    /// Repeat the sweep for each value of a parameter, such as nodes=3..9
    #[arg(long, value_name = "PARAM=FIRST..LAST", value_parser = parse_variation)]
    // A list, so that a second `--vary` is rejected instead of replacing the first.
    vary: Vec<Variation>,
    #[command(flatten)]
    jobs: JobsOption,
    /// Print one JSON object per sweep, which `quorate merge` can read
    #[arg(long)]
    json: bool,
}

#[derive(Clone)]
struct Variation {
    parameter: String,
    values: RangeInclusive<u32>,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let file = args.scenario.read_scenario(Lang::En)?;
    let until = args.until.unwrap_or_else(|| default_end(&file));
    let mut sweep = Sweep::new(file.scenario(), until);
    sweep.awaits_planned_requests = args.until.is_none();
    sweep.up_permille = args.availability_permille;
    let definition = sweep.encode();
    ensure!(args.vary.len() <= 1, "--vary can be given only once");
    for Variation { parameter, values } in &args.vary {
        let mut scenario = file.scenario();
        for value in values.clone() {
            scenario.set_param(parameter, ParamValue::Number(value));
            build_protocol(&scenario).map_err(|message| args.scenario.error(&message, Lang::En))?;
            ensure_param_applies(&scenario, parameter)?;
        }
    }
    let (sweep_count, assignments) = assignments(args.vary.first());
    let pool = args.jobs.thread_pool()?;
    interrupt::install_handler()?;

    let bar = progress::bar(args.seeds.count().saturating_mul(sweep_count), "runs");
    for assignment in assignments {
        if let Some(Assignment { parameter, value }) = &assignment {
            sweep
                .scenario
                .set_param(parameter, ParamValue::Number(*value));
        }
        let totals = pool
            .install(|| run_seeds(&sweep, args.seeds, &bar))
            .map_err(|message| args.scenario.error(&message, Lang::En))?;
        let (completed, remaining) = args.seeds.split_at(totals.runs());
        if let Some(seeds) = completed {
            let shard = Shard {
                sweep: definition.clone(),
                assignment: assignment.clone(),
                seeds,
                totals,
            };
            bar.suspend(|| shard.write(out, args.json))?;
        }
        if let Some(remaining) = remaining {
            bar.finish_and_clear();
            let scope = assignment.map_or_default(|assignment| format!(" with {assignment}"));
            output::note(format_args!(
                "interrupted: seeds {remaining} were not run{scope}"
            ));
            break;
        }
    }
    Ok(Status::Success)
}

/// Returns the number of sweeps to run, and the parameter value of each.
fn assignments(
    variation: Option<&Variation>,
) -> (u64, Box<dyn Iterator<Item = Option<Assignment>> + '_>) {
    let Some(Variation { parameter, values }) = variation else {
        return (1, Box::new(std::iter::once(None)));
    };
    let assign = |value| {
        let parameter = parameter.clone();
        Some(Assignment { parameter, value })
    };
    let count = u64::from(values.end() - values.start()) + 1;
    (count, Box::new(values.clone().map(assign)))
}

/// Runs the seeds in parallel.
///
/// Seeds are started in order and none is started after Ctrl-C, so the totals always cover a prefix
/// of the range.
fn run_seeds(sweep: &Sweep, seeds: SeedRange, bar: &ProgressBar) -> Result<Totals, LocalizedMsg> {
    (seeds.first()..=seeds.last())
        .take_while(|_| !interrupt::is_requested())
        .par_bridge()
        .try_fold(Totals::default, |mut totals, seed| {
            totals.record(&sweep.run(seed)?);
            bar.inc(1);
            Ok(totals)
        })
        .try_reduce(Totals::default, |mut totals, other| {
            totals.merge(other);
            Ok(totals)
        })
}

/// Parses a percentage into thousandths: `99.9` is 999.
fn parse_percent(text: &str) -> Result<u16> {
    let percent: f64 = text.parse()?;
    ensure!(
        (0.0..=100.0).contains(&percent),
        "expected a percentage from 0 to 100"
    );
    let permille = (percent * 10.0).round() as u16;
    ensure!(
        f64::from(permille) / 10.0 == percent,
        "expected at most one decimal, such as 99.9"
    );
    Ok(permille)
}

fn parse_variation(text: &str) -> Result<Variation> {
    const SYNTAX: &str = "expected PARAM=FIRST..LAST, such as nodes=3..9";
    let (parameter, range) = text.split_once('=').context(SYNTAX)?;
    let (first, last) = range.split_once("..").context(SYNTAX)?;
    let values = first.parse().context(SYNTAX)?..=last.parse().context(SYNTAX)?;
    ensure!(!values.is_empty(), "FIRST must not exceed LAST");
    Ok(Variation {
        parameter: parameter.to_owned(),
        values,
    })
}
