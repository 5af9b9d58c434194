//! Builds protocols and runs from scenarios.

use quorate_core::localized::Say;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_protocols::param_reader::Form;
use quorate_protocols::params::BadParam;
use quorate_protocols::registry;
use quorate_protocols::view_model::Spec;
use quorate_sim::scenario::{CHOOSES_BY_SEED, Scenario};

use crate::tree::Run;

/// Creates a run at time zero. Fails if the scenario is invalid.
pub fn open(scenario: &Scenario) -> Result<Run, Say> {
    let protocol = protocol_of(scenario)?;
    Ok(Run::new(protocol, scenario.clone()))
}

/// Validates a scenario and builds its protocol.
pub fn protocol_of(scenario: &Scenario) -> Result<AnyProtocol, Say> {
    scenario.check()?;
    let mut form = form_of(scenario);
    registry::build(&scenario.protocol, &mut form).map_err(|bad| bad.say())
}

/// Returns the metadata of a scenario's protocol, including its parameters and rules, without
/// simulating anything.
pub fn spec_of(scenario: &Scenario) -> Result<Spec, BadParam> {
    let mut form = form_of(scenario);
    let spec = registry::build(&scenario.protocol, &mut form)?.spec();
    Ok(Spec {
        params: form.params,
        rules: form.rules,
        ..spec
    })
}

fn form_of(scenario: &Scenario) -> Form<'_> {
    // Scenarios in older formats did not pass their seed to the protocol.
    let lot = if scenario.version < CHOOSES_BY_SEED {
        0
    } else {
        scenario.seed
    };
    Form::new(&scenario.params, &scenario.broken_rules, lot)
}
