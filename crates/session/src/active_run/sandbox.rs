//! Sandboxes: idle clusters that are ready for the user's first write.
//!
//! A sandbox is an ordinary run with an empty schedule. If its protocol has a leader, it plays the
//! first election when the user chooses the protocol. Otherwise it opens just after that election.
//!
//! The user's requests and partitions become `RequestOnce` and `PlaceClient` actions, so links and
//! undo need nothing special.

use quorate_core::ids::Micros;
use quorate_protocol_api::definition::{MODE_PARAM, parse_params};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::{Run, catalog, registry};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::cluster_sizes::NODES_PARAM;
use quorate_view::stage::{cluster_view, in_flight_messages};
use quorate_view::status::{StatusKind, status};

use super::setup::remove_conflicts;
use crate::{Document, Origin, Storage, storage};

/// The protocol of the sandbox that the Explore view starts with.
pub const DEFAULT_PROTOCOL: &str = "vote";
/// How the stage arranges the nodes in the sandbox of [`DEFAULT_PROTOCOL`], until the user chooses another layout.
pub const DEFAULT_LAYOUT: LayoutName = LayoutName::Chart;
/// The interval at which a starting cluster is checked for readiness.
const READY_POLL_INTERVAL: Micros = Micros::from_millis(20);
/// Limits on the wait for a leader, since some settings never elect one. If either limit is
/// reached, the cursor stays where it was.
const MAX_STARTUP_TIME: Micros = Micros::from_millis(10_000);
const MAX_STARTUP_EVENTS: u64 = 20_000;

/// Returns a protocol's sandbox scenario.
pub fn scenario(protocol: &str) -> Scenario {
    from_preset(catalog::default_for_protocol(protocol))
}

/// Turns one of a protocol's default scenarios into a sandbox.
pub(crate) fn from_preset(mut scenario: Scenario) -> Scenario {
    scenario.schedule.clear();
    let Some(protocol) = registry::definition(&scenario.protocol) else {
        return scenario;
    };
    let params = parse_params(protocol.sandbox_params);
    let modes = params.get(MODE_PARAM).zip(scenario.params.get(MODE_PARAM));
    if modes.is_some_and(|(usual, own)| usual != own) {
        return scenario;
    }
    for (id, value) in params {
        scenario.params.entry(id).or_insert(value);
    }
    if let Some(timeout) = protocol.sandbox_client_timeout {
        scenario.clients.timeout = timeout;
    }
    scenario
}

/// Returns the sandbox of the preset `preset_id`. If `protocol` has no such preset, returns its default
/// [`scenario()`].
pub fn preset_scenario(protocol: &str, preset_id: &str) -> Scenario {
    let preset = presets(protocol).find(|(id, _)| *id == preset_id);
    preset.map_or_else(|| scenario(protocol), |(_, preset)| preset)
}

/// Returns a document with the sandbox of the preset `preset_id`. If the id is `None` or unknown, the document
/// has the protocol's default [`scenario()`].
pub(crate) fn document(protocol: &str, preset_id: Option<&str>) -> Document {
    let own = scenario(protocol);
    let chosen = presets(protocol).find(|(id, _)| Some(*id) == preset_id);
    // A protocol does not say which of its presets has its default parameters.
    match chosen.or_else(|| presets(protocol).find(|(_, preset)| *preset == own)) {
        Some((id, preset)) => Document {
            origin: Origin::Preset(id.to_owned()),
            ..Document::new(preset)
        },
        None => Document::new(own),
    }
}

fn presets(protocol: &str) -> impl Iterator<Item = (&'static str, Scenario)> {
    let definition = registry::definition(protocol).into_iter();
    let presets = definition.flat_map(catalog::default_presets);
    presets.map(|(preset, scenario)| (preset.id, from_preset(scenario)))
}

/// Returns `scenario` with this number of nodes, if its protocol and parameters allow that.
fn with_nodes_if_valid(scenario: Scenario, nodes: ParamValue) -> Scenario {
    let mut resized = scenario.clone();
    resized.set_param(NODES_PARAM, nodes);
    if quorate_run::protocol_info(&resized).is_ok() {
        resized
    } else {
        scenario
    }
}

/// Returns `sandbox` with as many nodes as `current` has, if its protocol allows that.
pub(crate) fn with_nodes_of(sandbox: Scenario, current: &ProtocolInfo) -> Scenario {
    match current.params.iter().find(|param| param.id == NODES_PARAM) {
        Some(nodes) => with_nodes_if_valid(sandbox, nodes.value.clone()),
        None => sandbox,
    }
}

/// Returns `scenario` with this number of nodes. Parameters that become invalid, such as a larger
/// quorum, are reset to their defaults.
pub fn with_nodes(mut scenario: Scenario, nodes: u32) -> Scenario {
    scenario.set_param(NODES_PARAM, ParamValue::Number(nodes));
    remove_conflicts(&mut scenario, |other| other != NODES_PARAM);
    scenario
}

/// Returns `true` if nothing happens in the scenario until the user acts.
pub fn is_idle(scenario: &Scenario) -> bool {
    scenario.schedule.is_empty() && scenario.clients.request_interval.is_none()
}

/// Returns `true` if `candidate` is the default sandbox. Its seed may differ, and so may its number of nodes
/// if that is at least three.
pub(crate) fn is_default(candidate: &Scenario) -> bool {
    let mut default = Scenario {
        seed: candidate.seed,
        ..scenario(DEFAULT_PROTOCOL)
    };
    if let Some(nodes @ ParamValue::Number(3..)) = candidate.params.get(NODES_PARAM) {
        default.set_param(NODES_PARAM, nodes.clone());
    }
    *candidate == default
}

/// Returns `true` if the scenario has an initial state, such as prepared logs, and nothing
/// scheduled. Its run opens paused.
pub fn is_given_state(scenario: &Scenario) -> bool {
    scenario.initial_state.is_some() && is_idle(scenario)
}

/// Returns the layout that the user last chose in a sandbox.
pub(crate) fn remembered_layout(storage: &dyn Storage) -> LayoutName {
    let chosen = storage.get(storage::LAYOUT_KEY);
    let chosen = chosen.and_then(|name| LayoutName::from_name(&name));
    chosen.unwrap_or(DEFAULT_LAYOUT)
}

/// Saves the layout for the user's next visit. The logs layout is not saved, because the default sandbox has
/// no logs to show.
pub(crate) fn remember_layout(layout: LayoutName, storage: &dyn Storage) {
    if layout != LayoutName::Logs {
        storage.set(storage::LAYOUT_KEY, layout.name());
    }
}

/// Advances a new run until it has a leader, if it needs one, and only heartbeats are in flight.
pub(crate) fn advance_until_ready(run: &mut Run) {
    let start = run.position();
    let mut in_flight = Vec::new();
    while run.position().at < MAX_STARTUP_TIME && run.position().step < MAX_STARTUP_EVENTS {
        in_flight_messages(run, &mut in_flight);
        if in_flight.iter().all(|message| message.background) {
            let status = status(run, &cluster_view(run), &[]);
            if matches!(status.kind(), StatusKind::Idle | StatusKind::Committed) {
                return;
            }
        }
        run.advance_to(run.position().at.saturating_add(READY_POLL_INTERVAL));
    }
    run.seek_to_position(start);
}
