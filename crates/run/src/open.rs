//! From a scenario to a run of the protocol it names.

use quorate_core::localized::Say;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_protocols::param_reader::Form;
use quorate_protocols::params::BadParam;
use quorate_protocols::registry;
use quorate_protocols::view_model::Spec;
use quorate_sim::scenario::{CHOOSES_BY_SEED, Scenario};

use crate::tree::Run;

/// A run of a scenario, at its beginning. A scenario that is not sound is refused with a sentence
/// that names what is wrong.
pub fn open(scenario: &Scenario) -> Result<Run, Say> {
    let protocol = protocol_of(scenario)?;
    Ok(Run::new(protocol, scenario.clone()))
}

/// The protocol of a scenario that is sound, with its parameters.
pub fn protocol_of(scenario: &Scenario) -> Result<AnyProtocol, Say> {
    scenario.check()?;
    let mut form = form_of(scenario);
    registry::build(&scenario.protocol, &mut form).map_err(|bad| bad.say())
}

/// What the protocol of a scenario says about itself, for forms: without running anything.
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
    let lot = if scenario.version < CHOOSES_BY_SEED {
        0
    } else {
        scenario.seed
    };
    Form::new(&scenario.params, &scenario.broken_rules, lot)
}
