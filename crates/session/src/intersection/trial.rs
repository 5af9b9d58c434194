//! Simulated runs that show why the shared node matters, using the register and voting protocols.
//!
//! Nodes A, B and C accept x = 7. A second client then sends a request that can reach only the
//! quorum the user picked.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key, Response};
use quorate_protocols::params::{ParamValue, Params};
use quorate_run::Run;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Clients, NetworkSettings, Scenario, VERSION};

use super::Step;

/// Returns the nodes that already hold x = 7.
pub fn have_it() -> NodeSet {
    NodeSet::all(3)
}

const NODES: u8 = 5;

/// Time of the write of x = 9 to all nodes (register run only).
const FIRST: Micros = Micros::from_millis(60);
/// Time of the write of x = 7 to the first three nodes.
const SECOND: Micros = Micros::from_millis(900);
/// Time of the second client's request.
pub const ASKED: Micros = Micros::from_millis(1_500);
/// By this time all replies have arrived and no retry has started.
const REPLIED: Micros = Micros::from_millis(1_750);
/// By this time the client has its response.
const ANSWERED: Micros = Micros::from_millis(2_500);

/// A completed run in which one quorum handles the second client's request.
#[derive(Clone, PartialEq, Debug)]
pub struct Trial {
    pub scenario: Rc<Scenario>,
    /// Each node's stored state just before that request.
    pub have: Vec<Option<Say>>,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Outcome {
    Read(Option<u32>),
    Votes { yes: NodeSet, need: u8 },
}

impl Trial {
    /// Simulates a request that can reach only the nodes in `asked`.
    pub fn of(step: Step, asked: NodeSet) -> Trial {
        let scenario = scenario(step, asked);
        let mut run = quorate_run::open(&scenario).expect("the trial scenario is valid");
        run.run_on(ASKED);
        run.go_to_time(ASKED.minus(Micros(1)));
        let nodes = run.stage().nodes.into_iter();
        let have = nodes.map(|node| node.face.caption).collect();
        let end = if step == Step::Read {
            ANSWERED
        } else {
            REPLIED
        };
        run.run_on(end);
        run.go_to_time(end);
        let outcome = match step {
            Step::Read => {
                let answers = run.history(usize::MAX).into_iter();
                let mut read = answers.filter(|seen| seen.client == ClientId(1));
                Outcome::Read(read.next_back().and_then(|seen| match seen.answered?.1 {
                    Response::Done { value } => value,
                    _ => None,
                }))
            }
            _ => {
                let tally = run.stage().scene.tally;
                let (yes, need) =
                    tally.map_or((NodeSet::EMPTY, 0), |tally| (tally.yes, tally.need));
                Outcome::Votes { yes, need }
            }
        };
        Trial {
            scenario: Rc::new(scenario),
            have,
            outcome,
        }
    }
}

/// Moves the cursor of a trial's run to the second client's request.
pub(crate) fn go_to_request(run: &mut Run) {
    run.run_on(ASKED);
    run.go_to_time(ASKED);
}

fn scenario(step: Step, asked: NodeSet) -> Scenario {
    let (protocol, params) = match step {
        Step::Read => ("register", Params::new()),
        _ => {
            let mode = ParamValue::Word("leaderless".to_owned());
            ("vote", Params::from([("mode".to_owned(), mode)]))
        }
    };
    let nodes = ParamValue::Number(NODES.into());
    let mut params = params;
    params.insert("nodes".to_owned(), nodes);
    let request = |client, node, command| Action::Request {
        client: ClientId(client),
        node: Some(node),
        command,
    };
    let write = |value| Command::Write { key: Key(0), value };
    let read = Command::Read { key: Key(0) };
    // If possible, send the request to a node that missed x = 7.
    let missed = asked.difference(have_it()).iter().next();
    let asks = missed.or(asked.iter().next()).unwrap_or(NodeId(0));
    let last = match step {
        Step::Read => read,
        _ => write(9),
    };
    let mut plan = vec![
        (SECOND, Action::Split(have_it())),
        (SECOND, request(0, NodeId(0), write(7))),
        (ASKED, Action::HealAll),
        (ASKED, Action::Split(asked)),
        (ASKED, request(1, asks, last)),
    ];
    if step == Step::Read {
        plan.insert(0, (FIRST, request(0, NodeId(0), write(9))));
    }
    Scenario {
        version: VERSION,
        protocol: protocol.to_owned(),
        params,
        broken_rules: Vec::new(),
        seed: 7,
        network: NetworkSettings {
            delay: Delay::Fixed(Micros::from_millis(50)),
            ..NetworkSettings::default()
        },
        clients: Clients {
            count: 2,
            patience: Micros::from_millis(9_000),
            ..Clients::default()
        },
        plan: plan
            .into_iter()
            .map(|(at, action)| Intervention { at, action })
            .collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns all sets of three nodes.
    fn threes() -> impl Iterator<Item = NodeSet> {
        let groups = (0u32..1 << NODES).filter(|bits| bits.count_ones() == 3);
        groups.map(|bits| {
            let members = (0..NODES).filter(|node| bits >> node & 1 == 1);
            members.map(NodeId).collect()
        })
    }

    #[test]
    fn whichever_three_are_asked_they_know_the_newest_value() {
        for asked in threes() {
            let trial = Trial::of(Step::Read, asked);
            assert_eq!(trial.outcome, Outcome::Read(Some(7)), "{asked:?}");
        }
    }

    #[test]
    fn whoever_has_voted_refuses_and_only_who_has_not_says_yes() {
        for asked in threes().filter(|asked| *asked != have_it()) {
            let trial = Trial::of(Step::Vote, asked);
            let yes = asked.difference(have_it());
            assert_eq!(trial.outcome, Outcome::Votes { yes, need: 3 }, "{asked:?}");
        }
    }
}
