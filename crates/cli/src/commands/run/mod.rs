//! `quorate run`: simulates one scenario.

mod load;

use std::io::{self, Write};

use anyhow::{Context, Result};
use quorate_core::i18n::{Lang, render, with_fallback};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::RequestId;
use quorate_run::probe::diagnose;
use quorate_run::{PropertyStatus, Run, WriteFate};
use quorate_sim::scenario::file::Caption;
use quorate_view::expect::check_expectations;
use quorate_view::stage::diagnosed_cluster_view;
use quorate_view::status::{StatusKind, status};
use serde::Serialize;
use serde_json::{Value, json};

use crate::Status;
use crate::args::{LangOption, UntilOption};
use crate::input::Input;
use load::{LoadReport, Placement};

/// The most client operations that a report lists.
const MAX_OPERATIONS: usize = 1_000;

/// Simulate a scenario and report its outcome
///
/// Prints the state of the cluster, the status of each property, the client history, and a hash
/// that is the same for identical runs on any machine.
#[derive(clap::Args)]
#[command(after_long_help = "\
Exit status: 0 if no property is violated, 1 if one is, 2 on error. With --check: 0 if the run meets \
the file's expectations, 1 if it does not.")]
pub struct Args {
    /// Scenario file, or `-` for standard input
    scenario: Input,
    #[command(flatten)]
    until: UntilOption,
    /// Compare the run with the file's `expect` section, which also says when to stop
    #[arg(long, conflicts_with = "until")]
    check: bool,
    #[command(flatten)]
    lang: LangOption,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    let lang = args.lang.lang;
    let (file, mut run) = args.scenario.simulate(args.until.until, lang)?;
    let mut report = Report::new(&run, &file.captions, lang);
    let passed = if args.check {
        let expect = file
            .expect
            .as_ref()
            .with_context(|| format!("{}: --check needs an `expect` section", args.scenario))?;
        let unmet = check_expectations(&mut run, expect);
        report.unmet = Some(unmet.iter().map(|message| render(message, lang)).collect());
        unmet.is_empty()
    } else {
        let properties = run.properties();
        properties
            .iter()
            .all(|property| property.status != PropertyStatus::Violated)
    };
    if args.json {
        writeln!(out, "{}", json!(report))?;
    } else {
        report.write_text(out)?;
    }
    out.flush()?;
    run.check_message_storm()
        .map_err(|message| args.scenario.error(&message, lang))?;
    Ok(Status::from_passed(passed))
}

#[derive(Serialize)]
struct Report {
    at_us: u64,
    events: u64,
    verdict: FinalStatus,
    /// Why requests are blocked, or how many more failures the cluster tolerates.
    #[serde(rename = "advice")]
    diagnosis: Value,
    properties: Vec<Property>,
    history: Vec<Operation>,
    /// The nodes that serve each key, if the protocol places keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    placement: Option<Placement>,
    /// Present if work takes time.
    #[serde(skip_serializing_if = "Option::is_none")]
    load: Option<LoadReport>,
    hash: String,
    /// The captions up to the end of the run, if the file has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    captions: Option<Vec<TimedText>>,
    /// The unmet expectations, with `--check`.
    #[serde(skip_serializing_if = "Option::is_none")]
    unmet: Option<Vec<String>>,
}

/// The status that the web app would show at the end of the run.
#[derive(Serialize)]
struct FinalStatus {
    /// The kind of the first line.
    kind: &'static str,
    /// One or two lines.
    text: String,
    /// The advice.
    detail: Option<String>,
}

#[derive(Serialize)]
struct Property {
    id: String,
    status: &'static str,
    explanation: String,
    violated_at_us: Option<u64>,
    exemptions: Vec<&'static str>,
}

#[derive(Serialize)]
struct Operation {
    client: char,
    number: u32,
    command: Value,
    #[serde(rename = "call")]
    called_at_us: u64,
    #[serde(rename = "return")]
    returned_at_us: Option<u64>,
    outcome: &'static str,
    value: Option<u32>,
    /// Absent for a read.
    #[serde(flatten)]
    write: Option<WriteResult>,
}

#[derive(Serialize)]
struct WriteResult {
    /// Null for a Python program.
    fate: Option<WriteFate>,
    /// The write is discarded, but a read returned its value before that.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    was_read: bool,
}

#[derive(Serialize)]
struct TimedText {
    at_us: u64,
    text: String,
}

impl Report {
    fn new(run: &Run, captions: &[Caption], lang: Lang) -> Report {
        let localize = |message: &LocalizedMsg| render(message, lang);
        let end = run.position();
        let diagnosis = diagnose(run);
        let properties = run.properties();
        let cluster = diagnosed_cluster_view(run, Some(&diagnosis));
        let status = status(run, &cluster, &properties);
        let properties = properties.iter().map(|state| Property {
            id: state.property.id.to_string(),
            status: state.status.as_str(),
            explanation: localize(&state.reason),
            violated_at_us: state.violated_at.map(|position| position.at.0),
            exemptions: state.exemption_names(),
        });
        let history = run
            .written_history(MAX_OPERATIONS)
            .into_iter()
            .map(|operation| {
                let (outcome, value) = operation.outcome();
                let id = RequestId {
                    client: operation.client,
                    number: operation.number,
                };
                let fate = run.fate(id).map(|write| write.fate);
                let was_read = fate == Some(WriteFate::Discarded) && run.was_read(id);
                Operation {
                    client: operation.client.letter(),
                    number: operation.number,
                    command: json!(operation.command),
                    called_at_us: operation.invoked_at.0,
                    returned_at_us: operation.answered.map(|(at, _)| at.0),
                    outcome,
                    value,
                    write: operation
                        .command
                        .is_write()
                        .then_some(WriteResult { fate, was_read }),
                }
            });
        let reached_captions = captions
            .iter()
            .take_while(|caption| caption.at <= end.at)
            .map(|caption| TimedText {
                at_us: caption.at.0,
                text: with_fallback(lang, &caption.en, &caption.zh).0.to_owned(),
            });
        Report {
            at_us: end.at.0,
            events: end.step,
            verdict: FinalStatus {
                kind: kind_name(status.kind()),
                text: status.to_plain_text(lang),
                detail: status.detail(lang),
            },
            diagnosis: json!(diagnosis),
            properties: properties.collect(),
            history: history.collect(),
            placement: Placement::of(run),
            load: run.load().as_ref().map(LoadReport::new),
            hash: format!("{:016x}", run.hash()),
            captions: (!captions.is_empty()).then(|| reached_captions.collect()),
            unmet: None,
        }
    }

    fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        for caption in self.captions.iter().flatten() {
            writeln!(out, "{:>9} µs  {}", caption.at_us, caption.text)?;
        }
        writeln!(out, "{}", self.verdict.text)?;
        if let Some(detail) = &self.verdict.detail {
            writeln!(out, "{detail}")?;
        }
        writeln!(out)?;
        for property in &self.properties {
            let id = &property.id;
            let status = property.status;
            writeln!(out, "{id:<12} {status:<14} {}", property.explanation)?;
        }
        writeln!(out)?;
        for operation in &self.history {
            operation.write_text(out)?;
        }
        if let Some(load) = &self.load {
            load.write_text(out)?;
        }
        for expectation in self.unmet.iter().flatten() {
            writeln!(out, "\nunmet expectation: {expectation}")?;
        }
        let events = self.events;
        let at_us = self.at_us;
        let hash = &self.hash;
        writeln!(out, "\n{events} events, {at_us} µs, hash {hash}")
    }
}

impl Operation {
    fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        let client = self.client;
        let command = &self.command;
        write!(out, "{client} {command} called at {} µs", self.called_at_us)?;
        if let Some(returned) = self.returned_at_us {
            write!(out, ", returned at {returned} µs")?;
        }
        write!(out, ": {}", self.outcome)?;
        if let Some(value) = self.value {
            write!(out, " {value}")?;
        }
        if self.write.as_ref().is_some_and(|write| write.was_read) {
            write!(out, " (never committed, but a read returned its value)")?;
        }
        writeln!(out)
    }
}

/// Returns the value of `verdict.kind`. These names are stable, and one differs from that in files.
fn kind_name(kind: StatusKind) -> &'static str {
    match kind {
        StatusKind::TimedOut => "timedout",
        kind => kind.as_str(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verdict_kinds_have_their_documented_names() {
        for (kind, name) in [
            (StatusKind::Idle, "idle"),
            (StatusKind::Working, "working"),
            (StatusKind::Committed, "committed"),
            (StatusKind::Blocked, "blocked"),
            (StatusKind::TimedOut, "timedout"),
            (StatusKind::Violated, "violated"),
            (StatusKind::Lost, "lost"),
        ] {
            assert_eq!(kind_name(kind), name);
        }
    }
}
