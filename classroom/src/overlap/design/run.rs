//! Converts between a design and a register that runs it.

use quorate_protocol_api::param_reader::ParamKey;
use quorate_protocol_api::params::ParamValue;
use quorate_protocols::register::{self, READ_QUORUMS, WRITE_QUORUMS};
use quorate_session::active_run::sandbox;
use quorate_sim::scenario::Scenario;

use super::{Design, Field};

const PARAMS: [(Field, ParamKey); 2] = [(Field::Write, WRITE_QUORUMS), (Field::Read, READ_QUORUMS)];

impl Design {
    /// Returns a sandbox of the textbook register with these quorums, unless a field is invalid.
    pub(crate) fn scenario(&self) -> Option<Scenario> {
        let mut scenario = sandbox::preset_scenario(register::DEFINITION.id, "textbook");
        for (field, param) in PARAMS {
            let text = self.text(field).trim();
            if !text.is_empty() {
                scenario.set_param(param.id, ParamValue::Text(text.to_owned()));
            }
        }
        self.is_valid().then_some(scenario)
    }

    /// Returns the design with the expressions of `scenario`, if that has any.
    pub(crate) fn with_quorums_of(self, scenario: &Scenario) -> Design {
        let [write, read] = PARAMS.map(|(_, param)| match scenario.params.get(param.id) {
            Some(ParamValue::Text(text)) => text.clone(),
            Some(ParamValue::Number(node)) => node.to_string(),
            None => String::new(),
        });
        if write.trim().is_empty() {
            return self;
        }
        self.edited(&[(Field::Write, &write), (Field::Read, &read)])
    }
}
