//! Saving a counterexample as a scenario that the simulator can replay.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Result, bail};
use quorate_check::cluster::Cluster;
use quorate_check::cluster::schedule::schedule_trace_with;
use quorate_check::cluster::scripted_clients::ScriptedClients;
use quorate_check::model_checker::search::ModelChecker;
use quorate_core::ids::Micros;
use quorate_protocol_api::{PropertyId, PropertyKind};
use quorate_run::any::AnyProtocol;
use quorate_run::search::{Counterexample, SearchJob};
use quorate_run::{PropertyStatus, open};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::{Expectations, ScenarioFile};

use crate::output;

/// How long the saved run continues after the last step.
const TRAILING_TIME: Micros = Micros::from_millis(1);

/// Saves the first safety counterexample that also violates its property in the simulator.
pub fn save_counterexample(
    path: &Path,
    checker: &mut ModelChecker<Cluster<AnyProtocol, ScriptedClients>>,
    scenario: &Scenario,
    from: Option<Micros>,
) -> Result<()> {
    let mut violations = checker.violations().to_vec();
    violations.retain(|violation| violation.property.kind() == PropertyKind::Always);
    save_first(path, violations, |violation| {
        let transitions = checker.counterexample(violation)?;
        let model = checker.model();
        let steps: Vec<_> = transitions
            .into_iter()
            .map(|transition| model.step(transition))
            .collect();
        let confirm = |candidate: &Scenario| {
            let last_action = candidate
                .schedule
                .last()
                .map_or(Micros::ZERO, |last| last.at);
            let until = last_action.saturating_add(TRAILING_TIME);
            confirm_violation(candidate, violation.property, until)
        };
        let (protocol, clients) = (model.protocol(), model.clients());
        let (_, file) = schedule_trace_with(protocol, clients, scenario, from, &steps, confirm)?;
        Some((violation.property, file))
    })
}

/// Like [`save_counterexample`], for counterexamples that the search of `job` has already scheduled.
pub fn save_scheduled(path: &Path, found: &[Counterexample], job: &SearchJob) -> Result<()> {
    let violations = found.iter().filter(|found| !found.is_liveness).collect();
    save_first(path, violations, |found: &Counterexample| {
        let schedule = found.schedule.as_ref()?;
        let (mut scenario, _) = found.origin(job).ok()?;
        scenario.schedule.extend(&schedule.actions);
        let file = confirm_violation(&scenario, found.property, schedule.until)?;
        Some((found.property, file))
    })
}

/// Saves the first of the safety violations for which `replay` returns a file.
fn save_first<V>(
    path: &Path,
    violations: Vec<V>,
    replay: impl FnMut(V) -> Option<(PropertyId, ScenarioFile)>,
) -> Result<()> {
    let name = path.display();
    if violations.is_empty() {
        output::note(format_args!("{name}: not written: no safety violation"));
        return Ok(());
    }
    let Some((property, file)) = violations.into_iter().find_map(replay) else {
        bail!("{name}: not written: no counterexample could be replayed in the simulator");
    };
    output::write_file(path, &(serde_json::to_string_pretty(&file)? + "\n"))?;
    output::note(format_args!("{name}: saved a counterexample to {property}"));
    Ok(())
}

/// Simulates a scenario. If it violates `property` by the time `until`, returns it as a file that
/// expects this violation and any others, which would otherwise fail its check.
fn confirm_violation(
    scenario: &Scenario,
    property: PropertyId,
    until: Micros,
) -> Option<ScenarioFile> {
    let mut run = open(scenario).ok()?;
    run.advance_to(until);
    let properties: BTreeMap<String, PropertyStatus> = run
        .properties()
        .iter()
        .filter(|state| state.status == PropertyStatus::Violated)
        .map(|state| (state.property.id.to_string(), state.status))
        .collect();
    properties
        .contains_key(property.as_str())
        .then(|| ScenarioFile {
            expect: Some(Expectations {
                until,
                properties,
                ..Expectations::default()
            }),
            ..ScenarioFile::from_scenario(scenario.clone())
        })
}
