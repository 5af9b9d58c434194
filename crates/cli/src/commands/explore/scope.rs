//! What the search of a scenario started from, and what it missed in the scenario's own run.

use std::io::{self, Write};

use quorate_core::i18n::{Lang, format_duration, render};
use quorate_core::ids::Micros;
use quorate_protocol_api::PropertyId;
use quorate_run::search::{MissedViolation, SearchOutcome};
use quorate_sim::scenario::Scenario;
use serde_json::{Value, json};

use super::report::Report;

pub struct Scope {
    /// `None` if the search started in the initial state.
    from: Option<Micros>,
    /// The number of requests that the clients issue. `None` for the default workload.
    requests: Option<usize>,
    missed: Vec<MissedViolation>,
}

impl Scope {
    /// Returns the scope of the search of `scenario` that `report` describes.
    pub fn new(
        report: &Report,
        scenario: &Scenario,
        from: Option<Micros>,
        requests: Option<usize>,
    ) -> Scope {
        let refuted: Vec<PropertyId> = report.violations.iter().map(|it| it.property).collect();
        let budgets = report.budgets.as_ref();
        let outcome = SearchOutcome {
            from,
            budgets: budgets.expect("a cluster has budgets").limits,
            unchecked: &report.unchecked,
            refuted: &refuted,
        };
        Scope {
            from,
            requests,
            missed: outcome.missed_violations(scenario),
        }
    }

    pub fn add_to_json(&self, report: &mut Value) {
        let to_json = |missed: &MissedViolation| {
            json!({
                "property": missed.property,
                "at_us": missed.at.0,
                "reasons": reasons(missed),
            })
        };
        report["from_us"] = json!(self.from.map(|from| from.0));
        report["requests"] = json!(self.requests);
        report["missed"] = self.missed.iter().map(to_json).collect();
    }

    pub fn write_text(&self, out: &mut dyn Write) -> io::Result<()> {
        let start = match self.from {
            Some(from) => format!("the state at {}", format_duration(from, Lang::En)),
            None => "the initial state".to_owned(),
        };
        let requests = match self.requests {
            Some(1) => "1 new request".to_owned(),
            Some(count) => format!("{count} new requests"),
            None => "the workload above".to_owned(),
        };
        writeln!(out, "scope:    from {start}, with {requests}")?;
        for missed in &self.missed {
            let id = missed.property;
            let time = format_duration(missed.at, Lang::En);
            writeln!(out, "missed:   the run itself violates {id} at {time}")?;
            for reason in reasons(missed) {
                writeln!(out, "          {reason}")?;
            }
        }
        Ok(())
    }
}

fn reasons(missed: &MissedViolation) -> Vec<String> {
    let exclusions = missed.exclusions.iter();
    let messages = exclusions.map(|exclusion| exclusion.to_message(|kind| kind.name().into()));
    messages.map(|message| render(&message, Lang::En)).collect()
}
