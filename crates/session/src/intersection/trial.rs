//! What the shared node does: real runs of the register and of the vote. x = 7 is at nodes A, B and C, and then
//! just the nodes that were chosen can be asked.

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

/// The nodes that have x = 7 already.
pub fn have_it() -> NodeSet {
    NodeSet::all(3)
}

const NODES: u8 = 5;

/// Everybody has x = 9, the three have x = 7, and the others are asked.
const FIRST: Micros = Micros::from_millis(60);
const SECOND: Micros = Micros::from_millis(900);
pub const ASKED: Micros = Micros::from_millis(1_500);
/// All replies are in, and nothing else was tried yet.
const REPLIED: Micros = Micros::from_millis(1_750);
/// And the client has its answer.
const ANSWERED: Micros = Micros::from_millis(2_500);

#[derive(Clone, PartialEq, Debug)]
pub struct Trial {
    pub scenario: Rc<Scenario>,
    /// What each node has when the second client asks.
    pub have: Vec<Option<Say>>,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Outcome {
    Read(Option<u32>),
    Votes { yes: NodeSet, need: u8 },
}

impl Trial {
    /// Asks these nodes and no others.
    pub fn of(step: Step, asked: NodeSet) -> Trial {
        let scenario = scenario(step, asked);
        let mut run = quorate_run::open(&scenario).expect("its settings are sound");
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
    // Somebody who missed x = 7 asks, if anybody did.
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

    /// Every three nodes that there are.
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
