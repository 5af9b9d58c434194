//! The output of `sweep` and `merge`.

use std::fmt;
use std::io::{self, Write};

use quorate_core::ids::Micros;
use quorate_render::plot::format_share;
use quorate_run::sweep::{EncodedSweep, Totals};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::seeds::SeedRange;

/// One value of the parameter named by `--vary`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Assignment {
    pub parameter: String,
    pub value: u32,
}

impl fmt::Display for Assignment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} = {}", self.parameter, self.value)
    }
}

/// The results for a range of seeds, with everything needed to merge them with other ranges.
#[derive(Serialize, Deserialize)]
pub struct Shard {
    /// The scenario and options, without `assignment`. Only shards that agree on this can be
    /// merged.
    pub sweep: EncodedSweep,
    pub assignment: Option<Assignment>,
    pub seeds: SeedRange,
    pub totals: Totals,
}

/// The part of a line of JSON output that `merge` reads.
#[derive(Deserialize)]
pub struct JsonLine {
    pub shard: Shard,
}

impl Shard {
    pub fn write(&self, out: &mut dyn Write, as_json: bool) -> io::Result<()> {
        if as_json {
            self.write_json(out)
        } else {
            self.write_text(out)
        }
    }

    fn write_json(&self, out: &mut dyn Write) -> io::Result<()> {
        let mut line = json!(self.totals.summary());
        if let Some(Assignment { parameter, value }) = &self.assignment {
            line["set"] = json!({ parameter: value });
        }
        line["shard"] = json!(self);
        out.write_all(format!("{line}\n").as_bytes())
    }

    fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        let summary = self.totals.summary();
        if let Some(assignment) = &self.assignment {
            writeln!(out, "\n{assignment}")?;
        }
        writeln!(out, "runs:        {} (seeds {})", summary.runs, self.seeds)?;
        if summary.requests > 0 {
            writeln!(
                out,
                "requests:    {} of {} succeeded; none failed in {} of runs",
                share(summary.answered, summary.requests),
                summary.requests,
                share(summary.fully_served_runs, summary.runs),
            )?;
        }
        if summary.in_flight > 0 {
            let count = summary.in_flight;
            writeln!(out, "in flight:   {count} requests at the end, not counted")?;
        }
        if summary.answered > 0 {
            writeln!(
                out,
                "latency:     mean {:.1} ms, median {:.1} ms, p99 {:.1} ms",
                millis(summary.mean),
                millis(summary.median),
                millis(summary.p99),
            )?;
        }
        if summary.reads > 0 {
            let stale = share(summary.stale_reads, summary.reads);
            writeln!(out, "stale reads: {stale} of {}", summary.reads)?;
        }
        writeln!(out, "messages:    {:.1} per run", summary.messages)?;
        if let Some(capacity) = summary.capacity {
            writeln!(out, "capacity:    {capacity:.1} requests/s")?;
        }
        writeln!(out, "violations:  {} runs", summary.violating_runs)?;
        for (seed, description) in [
            (summary.slowest_seed, "highest latency"),
            (summary.violating_seed, "first safety violation"),
            (summary.most_leaders_seed, "most leader changes"),
        ] {
            if let Some(seed) = seed {
                writeln!(out, "seed {seed}: {description}")?;
            }
        }
        Ok(())
    }
}

fn share(part: u64, total: u64) -> String {
    format_share(part as f64, (total - part) as f64)
}

fn millis(time: Micros) -> f64 {
    time.0 as f64 / 1_000.0
}
