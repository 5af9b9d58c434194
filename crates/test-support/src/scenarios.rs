//! Shorthands for building scenarios and runs.

use quorate_core::ids::Micros;
use quorate_protocols::params::ParamValue;
use quorate_run::{EVENTS_AT_ONCE, Run, open, open_tree};
use quorate_sim::scenario::{Scenario, catalog, permalink};

pub const fn millis(ms: u64) -> Micros {
    Micros::from_millis(ms)
}

/// Returns the default scenario of `protocol` with some parameters overridden.
pub fn scenario_with(protocol: &str, params: &[(&str, &str)]) -> Scenario {
    let mut scenario = catalog::plain(protocol);
    for &(name, value) in params {
        let value = ParamValue::typed(value);
        scenario.params.insert(name.to_owned(), value);
    }
    scenario
}

/// Opens a run of a scenario that must be valid.
pub fn open_scenario(scenario: &Scenario) -> Run {
    open(scenario).expect("the scenario is valid")
}

/// Opens a permalink that must be valid, with all its branches.
pub fn open_link(link: &str) -> Run {
    let tree = permalink::decode_tree(link).expect("the link decodes");
    let opened = open_tree(&tree, EVENTS_AT_ONCE).expect("the link is valid");
    opened.run
}

/// Opens the simulator benchmarks' workload: a vote with four clients that never pause.
pub fn busy_cluster(nodes: u32) -> Run {
    let mut scenario = catalog::vote("coordinator", nodes);
    scenario.clients.count = 4;
    scenario.clients.busy_every = Some(millis(1));
    open_scenario(&scenario)
}

/// Advances a busy run by whole seconds until it has at least `events` events. Returns their number.
pub fn run_events(run: &mut Run, events: u64) -> u64 {
    while run.moment().step < events {
        run.advance_to(run.moment().at.plus(millis(1_000)));
    }
    run.moment().step
}
