//! Builders for the scenarios that the experiments simulate.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::quorum::majority;
use quorate_run::catalog;
use quorate_run::sweep::Sweep;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;

/// The key of all scheduled requests.
const KEY: Key = Key(0);

/// The time that a replica needs for one read in [`random_reads`].
pub(super) const SERVICE_MS: u32 = 10;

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
            replicas: None,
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

/// Builds a sweep in which a client reads random keys of a ring, each from a random majority of its
/// replicas.
///
/// Capacity does not depend on the number of clients. With only one, a run can end between two
/// reads, so that no work is counted for a read that has not finished.
pub(super) fn random_reads(nodes: u32, replicas: u32) -> Sweep {
    const READS: u64 = 30;
    const DELAY_MS: u64 = 1;
    const PAUSE_MS: u64 = 1;
    let params = [
        ("nodes", nodes),
        ("replicas", replicas),
        ("service_ms", SERVICE_MS),
    ];
    let mut scenario = scenario_with_params("register", &params);
    for (id, choice) in [("placement", "ring"), ("replica_selection", "random")] {
        let choice = ParamValue::Text(choice.to_owned());
        scenario.params.insert(id.to_owned(), choice);
    }
    scenario.schedule.clear();
    scenario.network.delay = Delay::Fixed(Micros::from_millis(DELAY_MS));
    scenario.clients.count = 1;
    scenario.clients.request_interval = Some(Micros::from_millis(PAUSE_MS));
    scenario.clients.read_percent = 100;
    scenario.clients.keys = Key::COUNT;
    // A read makes one round trip to the coordinator, and one from there to the replicas.
    let period_ms = 4 * DELAY_MS + u64::from(SERVICE_MS) + PAUSE_MS;
    Sweep::new(scenario, Micros::from_millis(READS * period_ms))
}
