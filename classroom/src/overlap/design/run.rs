//! Converts between a design and a register that runs it.

use quorate_protocol_api::param_reader::ParamKey;
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::quorum::majority;
use quorate_protocols::register::{self, READ_QUORUMS, WRITE_QUORUMS};
use quorate_session::active_run::sandbox;
use quorate_sim::scenario::Scenario;
use quorate_view::stage::cluster_sizes::NODES_PARAM;

use super::quorums::expression;
use super::{Design, Field};

const PARAMS: [(Field, ParamKey); 2] = [(Field::Write, WRITE_QUORUMS), (Field::Read, READ_QUORUMS)];

impl Design {
    /// Returns a sandbox of the textbook register with these quorums, unless a field is invalid.
    /// Thresholds become N, R and W, which the user can then change.
    pub(crate) fn scenario(&self) -> Option<Scenario> {
        if !self.is_valid() {
            return None;
        }
        let mut scenario = sandbox::preset_scenario(register::DEFINITION.id, "textbook");
        let rule = &self.result().rule;
        if let Some((write, read)) = rule.first.quorum.size().zip(rule.second.quorum.size()) {
            let mut set =
                |id, number: u8| scenario.set_param(id, ParamValue::Number(number.into()));
            set(NODES_PARAM, rule.nodes);
            // By default, R and W are a majority, and remain one when N changes.
            if [write, read] != [majority(rule.nodes); 2] {
                set("write", write);
                set("read", read);
            }
        } else {
            for (field, param) in PARAMS {
                let text = self.text(field).trim();
                if !text.is_empty() {
                    scenario.set_param(param.id, ParamValue::Text(expression(text)));
                }
            }
        }
        Some(scenario)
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
