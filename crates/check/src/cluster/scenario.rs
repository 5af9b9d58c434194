//! Builds a cluster model from a scenario.
//!
//! The model takes the scenario's protocol, client requests and admin commands. Scheduled faults
//! and all times are ignored, because the model checker chooses them.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key, Order};
use quorate_protocols::PropertyId;
use quorate_protocols::inspect::Teach;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;

use super::Cluster;
use super::budgets::{Budgets, Cost};
use super::scripted_clients::Planned;

/// Further admin commands in a scenario are ignored.
const ORDERS_MAX: usize = 32;

/// Returns budgets that suffice for failures of a single node.
pub fn usual_budgets() -> Budgets {
    Budgets::NONE
        .with(Cost::Timeout, 2)
        .with(Cost::Kill, 1)
        .with(Cost::Restart, 1)
        .with(Cost::Order, 2)
        .with(Cost::Tick, 4)
}

/// Liveness properties that can be checked on request even if the protocol does not guarantee them.
const ASKED_FOR: [PropertyId; 4] = [
    PropertyId::Answered,
    PropertyId::Converges,
    PropertyId::Steady,
    PropertyId::Undisturbed,
];

/// Returns a model that checks the properties that the protocol guarantees.
pub fn model<P: Teach>(protocol: P, scenario: &Scenario, budgets: Budgets) -> Cluster<P, Planned> {
    let promises = promises(&protocol);
    model_with(protocol, scenario, budgets, &promises, None)
}

/// Returns a model that checks only the given properties. Omitting the history variables of the
/// others shrinks the state space.
pub fn model_about<P: Teach>(
    protocol: P,
    scenario: &Scenario,
    budgets: Budgets,
    about: &[PropertyId],
) -> Cluster<P, Planned> {
    let promises = promises_about(&protocol, about);
    model_with(protocol, scenario, budgets, &promises, None)
}

/// Returns a model that starts from the scenario's state at time `from`. Later requests may be
/// issued at any point. Without a list of properties, the protocol's guarantees are checked.
pub fn model_from<P: Teach>(
    protocol: P,
    scenario: &Scenario,
    from: Micros,
    budgets: Budgets,
    about: Option<&[PropertyId]>,
) -> Cluster<P, Planned> {
    let promises = match about {
        Some(about) => promises_about(&protocol, about),
        None => promises(&protocol),
    };
    model_with(protocol, scenario, budgets, &promises, Some(from))
}

fn promises_about(protocol: &impl Teach, about: &[PropertyId]) -> Vec<PropertyId> {
    let mut promises = askable(protocol);
    promises.retain(|promise| about.contains(promise));
    promises
}

/// Returns all properties that can be checked for the protocol.
pub fn askable(protocol: &impl Teach) -> Vec<PropertyId> {
    let mut promises = promises(protocol);
    for id in ASKED_FOR {
        if !promises.contains(&id) {
            promises.push(id);
        }
    }
    promises
}

fn promises(protocol: &impl Teach) -> Vec<PropertyId> {
    // Exclude convergence: where it is only probabilistic, every search would report it first.
    let promises = protocol.spec().promises.into_iter();
    promises
        .filter(|promise| promise.guaranteed && promise.id != PropertyId::Converges)
        .map(|promise| promise.id)
        .collect()
}

fn model_with<P: Teach>(
    protocol: P,
    scenario: &Scenario,
    budgets: Budgets,
    promises: &[PropertyId],
    from: Option<Micros>,
) -> Cluster<P, Planned> {
    // Skip actions that precede `from` or refer to a node or client that does not exist.
    let (nodes, count) = (protocol.size(), scenario.clients.count.into());
    let plan = scenario.plan.iter().filter(|planned| {
        from.is_none_or(|from| planned.at > from) && planned.action.is_among(nodes, count)
    });
    let later = Scenario {
        plan: plan.copied().collect(),
        ..scenario.clone()
    };
    let clients = Planned {
        nodes: protocol.size(),
        contacts: (0..scenario.clients.count)
            .map(|client| protocol.first_contact(ClientId(client)))
            .collect(),
        answers_needed: protocol.capabilities().replies_needed,
        refuses_for_all: protocol.capabilities().rejection_is_final,
        may_double: budgets.of(Cost::Duplicate) > 0,
        scripts: scripts(&later, from.is_none()),
        choose_when: promises.contains(&PropertyId::Linearizable),
    };
    let cluster = Cluster::new(protocol, clients, budgets, promises).with_orders(orders(&later));
    match from {
        None => cluster,
        Some(from) => cluster.beginning_at(scenario, from),
    }
}

fn orders(scenario: &Scenario) -> Vec<(NodeId, Order)> {
    let orders = scenario
        .plan
        .iter()
        .filter_map(|planned| match planned.action {
            Action::Order { node, order } => Some((node, order)),
            _ => None,
        });
    orders.take(ORDERS_MAX).collect()
}

/// Returns each client's requests. If there are none and `something` is set, each client writes one
/// value.
fn scripts(scenario: &Scenario, something: bool) -> Vec<Vec<(Command, Option<NodeId>)>> {
    let mut scripts = vec![Vec::new(); scenario.clients.count.into()];
    for planned in &scenario.plan {
        if let Action::Request {
            client,
            node,
            command,
        } = planned.action
            && let Some(script) = scripts.get_mut(client.index())
        {
            script.push((command, node));
        }
    }
    if something && scripts.iter().all(Vec::is_empty) {
        for (client, script) in (1..).zip(&mut scripts) {
            let write = Command::Write {
                key: Key(0),
                value: client,
            };
            script.push((write, None));
        }
    }
    scripts
}
