//! Builds protocols and runs from scenarios.

use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_sim::scenario::Scenario;

use crate::any::AnyProtocol;
use crate::registry;
use crate::tree::Run;

/// Creates a run at time zero. Fails if the scenario is invalid.
pub fn open(scenario: &Scenario) -> Result<Run, LocalizedMsg> {
    let protocol = build_protocol(scenario)?;
    Ok(Run::new(protocol, scenario.clone()))
}

/// Validates a scenario and builds its protocol.
pub fn build_protocol(scenario: &Scenario) -> Result<AnyProtocol, LocalizedMsg> {
    scenario.validate()?;
    let mut reader = param_reader(scenario);
    registry::build(&scenario.protocol, &mut reader).map_err(|error| error.into_message())
}

/// Returns the metadata of a scenario's protocol, including its parameters and rules, without
/// simulating anything.
pub fn protocol_info(scenario: &Scenario) -> Result<ProtocolInfo, ParamError> {
    let mut reader = param_reader(scenario);
    let info = registry::build(&scenario.protocol, &mut reader)?.info();
    Ok(ProtocolInfo {
        params: reader.params,
        rules: reader.rules,
        ..info
    })
}

/// Returns `true` for a protocol that the user wrote in Python.
pub(crate) fn is_program(protocol: &AnyProtocol) -> bool {
    matches!(protocol, AnyProtocol::Scripted(_))
}

fn param_reader(scenario: &Scenario) -> ParamReader<'_> {
    ParamReader::new(&scenario.params, &scenario.disabled_rules, scenario.seed)
}
