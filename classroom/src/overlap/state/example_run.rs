//! Simulated runs that show why two quorums must share a node, using the register and voting
//! protocols.
//!
//! Nodes 1, 2 and 3 accept x = 7. A second client then sends a request that can reach only the
//! quorum the user picked.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::Protocol;
use quorate_protocol_api::params::{ParamValue, Params};
use quorate_protocol_api::writes::WriteVersion;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{ClientSettings, NetworkSettings, Scenario};
use quorate_view::stage::cluster_view;

use super::TutorialStep;

/// Returns the nodes that already hold x = 7.
pub(crate) fn write_quorum() -> NodeSet {
    NodeSet::all(3)
}

const NODE_COUNT: u8 = 5;

/// The value that the write quorum accepts.
pub(super) const QUORUM_VALUE: u32 = 7;
/// The stale value in the register run, and the conflicting one in the voting run.
pub(super) const OTHER_VALUE: u32 = 9;

/// Time of the write of x = 9 to all nodes (register run only).
const INITIAL_WRITE_TIME: Micros = Micros::from_millis(60);
/// Time of the write of x = 7 to the first three nodes.
const QUORUM_WRITE_TIME: Micros = Micros::from_millis(900);
/// Time of the second client's request.
pub(crate) const REQUEST_TIME: Micros = Micros::from_millis(1_500);
/// By this time all replies have arrived and no retry has started.
const REPLIES_TIME: Micros = Micros::from_millis(1_750);
/// By this time the client has its response.
const RESPONSE_TIME: Micros = Micros::from_millis(2_500);

/// A completed run in which one quorum handles the second client's request.
#[derive(Clone, PartialEq, Debug)]
pub struct ExampleRun {
    pub scenario: Rc<Scenario>,
    /// What each node stores just before that request.
    pub stored: Vec<StoredValue>,
    pub outcome: ExampleOutcome,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct StoredValue {
    pub value: Option<u32>,
    /// Only the register has versions.
    pub version: Option<WriteVersion>,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ExampleOutcome {
    Read(Option<u32>),
    /// The nodes that voted for the conflicting value, and the number of votes it needed.
    Votes {
        yes: NodeSet,
        quorum_size: u8,
    },
}

impl ExampleRun {
    /// Simulates a request that can reach only the nodes in `quorum`.
    pub(crate) fn simulate(step: TutorialStep, quorum: NodeSet) -> ExampleRun {
        let scenario = scenario(step, quorum);
        let mut run = quorate_run::open(&scenario).expect("the example scenario is valid");
        run.advance_bounded(REQUEST_TIME);
        run.seek_to_time(REQUEST_TIME.saturating_sub(Micros(1)));
        let world = &run.cursor().world;
        let stored = world.nodes.iter().map(|node| StoredValue {
            value: world
                .protocol
                .local_value(&node.durable, &node.volatile, Key(0)),
            version: world
                .protocol
                .extensions()
                .versions
                .and_then(|it| it.stored_version(&node.durable, Key(0))),
        });
        let stored = stored.collect();
        let end = if step == TutorialStep::Read {
            RESPONSE_TIME
        } else {
            REPLIES_TIME
        };
        run.advance_bounded(end);
        run.seek_to_time(end);
        let outcome = match step {
            TutorialStep::Read => {
                let operations = run.history(usize::MAX).into_iter();
                let mut reads = operations.filter(|op| op.client == ClientId(1));
                ExampleOutcome::Read(reads.next_back().and_then(|op| match op.answered?.1 {
                    Response::Done { value } => value,
                    _ => None,
                }))
            }
            _ => {
                let cluster = cluster_view(&run);
                let view = cluster.spotlight.current_tally();
                let (yes, quorum_size) = view.map_or((NodeSet::EMPTY, 0), |view| {
                    (
                        view.tally.yes,
                        view.tally.count().required.unwrap_or_default(),
                    )
                });
                ExampleOutcome::Votes { yes, quorum_size }
            }
        };
        ExampleRun {
            scenario: Rc::new(scenario),
            stored,
            outcome,
        }
    }
}

fn scenario(step: TutorialStep, quorum: NodeSet) -> Scenario {
    let (protocol, mut params) = match step {
        TutorialStep::Read => ("register", Params::new()),
        _ => {
            let mode = ParamValue::Text("leaderless".to_owned());
            ("vote", Params::from([("mode".to_owned(), mode)]))
        }
    };
    let nodes = ParamValue::Number(NODE_COUNT.into());
    params.insert("nodes".to_owned(), nodes);
    let request = |client, node, command| Action::Request {
        client: ClientId(client),
        node: Some(node),
        command,
        replicas: None,
    };
    let write = |value| Command::Write { key: Key(0), value };
    let read = Command::Read { key: Key(0) };
    // If possible, send the request to a node that missed x = 7.
    let stale_node = quorum.difference(write_quorum()).iter().next();
    let coordinator = stale_node.or(quorum.iter().next()).unwrap_or(NodeId(0));
    let final_command = match step {
        TutorialStep::Read => read,
        _ => write(OTHER_VALUE),
    };
    let mut schedule = vec![
        (QUORUM_WRITE_TIME, Action::Partition(write_quorum())),
        (
            QUORUM_WRITE_TIME,
            request(0, NodeId(0), write(QUORUM_VALUE)),
        ),
        (REQUEST_TIME, Action::HealAll),
        (REQUEST_TIME, Action::Partition(quorum)),
        (REQUEST_TIME, request(1, coordinator, final_command)),
    ];
    if step == TutorialStep::Read {
        schedule.insert(
            0,
            (
                INITIAL_WRITE_TIME,
                request(0, NodeId(0), write(OTHER_VALUE)),
            ),
        );
    }
    Scenario {
        params,
        seed: 7,
        network: NetworkSettings {
            delay: Delay::Fixed(Micros::from_millis(50)),
            ..NetworkSettings::default()
        },
        clients: ClientSettings {
            count: 2,
            timeout: Micros::from_millis(9_000),
            ..ClientSettings::default()
        },
        schedule: schedule
            .into_iter()
            .map(|(at, action)| TimedAction { at, action })
            .collect(),
        ..Scenario::new(protocol)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns all sets of three nodes.
    fn all_triples() -> impl Iterator<Item = NodeSet> {
        let bit_masks = (0u32..1 << NODE_COUNT).filter(|bits| bits.count_ones() == 3);
        bit_masks.map(|bits| {
            let members = (0..NODE_COUNT).filter(|node| bits >> node & 1 == 1);
            members.map(NodeId).collect()
        })
    }

    #[test]
    fn every_read_quorum_returns_latest_value() {
        for quorum in all_triples() {
            let example = ExampleRun::simulate(TutorialStep::Read, quorum);
            assert_eq!(
                example.outcome,
                ExampleOutcome::Read(Some(QUORUM_VALUE)),
                "{quorum:?}"
            );
        }
    }

    #[test]
    fn only_the_write_quorum_has_the_new_value_and_version() {
        let example = ExampleRun::simulate(TutorialStep::Read, write_quorum());
        let stored = example.stored.iter();
        let stored: Vec<_> = stored
            .filter_map(|stored| Some((stored.value?, stored.version?.timestamp)))
            .collect();
        assert_eq!(stored, [(7, 2), (7, 2), (7, 2), (9, 1), (9, 1)]);
    }

    #[test]
    fn only_nodes_that_have_not_voted_accept_second_value() {
        for quorum in all_triples().filter(|quorum| *quorum != write_quorum()) {
            let example = ExampleRun::simulate(TutorialStep::Vote, quorum);
            let yes = quorum.difference(write_quorum());
            assert_eq!(
                example.outcome,
                ExampleOutcome::Votes {
                    yes,
                    quorum_size: 3
                },
                "{quorum:?}"
            );
        }
    }
}
