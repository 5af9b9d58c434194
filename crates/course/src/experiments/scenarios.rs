//! Builders for the scenarios that the experiments simulate.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::quorum::majority;
use quorate_run::catalog;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;

/// The only key that the experiments access.
const KEY: Key = Key(0);

/// Schedules a write of an arbitrary value.
pub(super) fn write_at_ms(at_ms: u64) -> TimedAction {
    request(at_ms, Command::Write { key: KEY, value: 4 })
}

pub(super) fn read_at_ms(at_ms: u64) -> TimedAction {
    request(at_ms, Command::Read { key: KEY })
}

/// Schedules a request from the first client to the first node.
fn request(at_ms: u64, command: Command) -> TimedAction {
    TimedAction {
        at: Micros::from_millis(at_ms),
        action: Action::Request {
            client: ClientId(0),
            node: Some(NodeId(0)),
            command,
        },
    }
}

/// Returns the default scenario of a protocol with the given numeric parameters.
pub(super) fn scenario_with_params(protocol: &str, params: &[(&str, u32)]) -> Scenario {
    let params = params.iter();
    let params = params.map(|(id, value)| ((*id).to_owned(), ParamValue::Number(*value)));
    Scenario {
        params: params.into_iter().collect(),
        ..catalog::default_for_protocol(protocol)
    }
}

/// Builds a register scenario that matches the formulas' model: single-phase writes and no read
/// repair. Quorums default to a majority.
pub(super) fn register_scenario(
    nodes: u32,
    params: &[(&str, u32)],
    delay: Delay,
    requests: &[TimedAction],
) -> Scenario {
    let quorum = majority(nodes as u8).into();
    let defaults = [("nodes", nodes), ("read", quorum), ("write", quorum)];
    let all_params: Vec<(&str, u32)> = defaults.iter().chain(params).copied().collect();
    let mut scenario = scenario_with_params("register", &all_params);
    for name in ["read_before_write", "write_back"] {
        let disabled = (name.to_owned(), ParamValue::switch(false));
        scenario.params.extend([disabled]);
    }
    scenario.network.delay = delay;
    scenario.clients.timeout = Micros::from_millis(500);
    scenario.schedule = requests.to_vec();
    scenario
}
