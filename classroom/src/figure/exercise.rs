//! Generates exercises from seeds, and grades the student's guess.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;
use quorate_protocol_api::initial_state::{Acceptor, InitialState, Proposal};
use quorate_protocol_api::quorum::majority;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use serde::{Deserialize, Serialize};

use super::raft::{self, Leadership, Log};
use super::{Cell, Grid, GridKind, Question, Solution};

const NODES: u8 = 5;
const MAX_ENTRIES: usize = 7;
/// The share of exercises in which the obvious approach gives the wrong answer. The others keep
/// "the opposite of what it looks like" from being a winning strategy.
const MISLEADING_PERMILLE: u16 = 700;
/// The number of random grids among which to look for a misleading one.
const MAX_ATTEMPTS: usize = 200;

/// A question about a grid.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Exercise {
    pub solution: Solution,
    pub question: Question,
}

/// An answer to a [`Question`], in the form in which a student gives it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Guess {
    Nodes(NodeSet),
    /// The entries of a log up to some index, on every node that has them.
    Prefix(Log),
    Possible(bool),
}

impl Exercise {
    /// Generates an exercise. Consecutive seeds cycle through the questions.
    pub fn generate(kind: GridKind, seed: u32) -> Exercise {
        let question = kind.questions()[seed as usize % kind.questions().len()];
        let mut rng = KeyedRng::new(seed.into(), RngPurpose::Practice, 0, 0);
        let should_mislead = rng.bernoulli_permille(MISLEADING_PERMILLE);
        let mut candidates = std::iter::repeat_with(|| {
            let state = match kind {
                GridKind::Logs => random_logs(question != Question::Possible, &mut rng),
                GridKind::Acceptors => random_acceptors(&mut rng),
            };
            let grid =
                Grid::from_state(&state, NODES.into()).expect("the grid is within the limits");
            let solution = Solution::new(grid);
            Exercise { solution, question }
        });
        let mut attempts = candidates.by_ref().take(MAX_ATTEMPTS);
        let found = attempts.find(|exercise| exercise.is_misleading() == should_mislead);
        found
            .or_else(|| candidates.next())
            .expect("there are always more candidates")
    }

    /// Returns the correct guess, or `None` if the question has no answer for this grid.
    pub fn key(&self) -> Option<Guess> {
        let solution = &self.solution;
        let acceptors = self.solution.acceptors.as_ref();
        Some(match self.question {
            Question::Electable => Guess::Nodes(solution.electable()?),
            Question::Safe => Guess::Prefix(solution.safe_prefix()?.to_vec()),
            Question::Possible => Guess::Possible(solution.flaw.is_none()),
            Question::Chosen => Guess::Nodes(
                acceptors?
                    .chosen()
                    .map_or(NodeSet::EMPTY, |(_, nodes)| nodes),
            ),
            Question::Forced => {
                let acceptors = acceptors?;
                let values = acceptors
                    .outcomes()
                    .into_iter()
                    .filter_map(|(value, _)| value);
                Guess::Nodes(
                    values
                        .flat_map(|value| acceptors.holders(value).iter())
                        .collect(),
                )
            }
        })
    }

    /// Returns the guess before the student has marked anything.
    pub fn blank_guess(&self) -> Guess {
        match self.question {
            Question::Safe => Guess::Prefix(Log::new()),
            _ => Guess::Nodes(NodeSet::EMPTY),
        }
    }

    /// Returns how to give the answer.
    pub fn instructions(&self) -> TextKey {
        match self.question {
            Question::Electable => key!("figure.electable.mark"),
            Question::Safe => key!("figure.safe.mark"),
            Question::Possible => key!("figure.possible.mark"),
            Question::Chosen => key!("figure.chosen.mark"),
            Question::Forced => key!("figure.forced.mark"),
        }
    }

    /// Returns the guess after a click on `cell`, which marks or unmarks what the cell stands for.
    pub fn toggle(&self, guess: &Guess, cell: Cell) -> Guess {
        let row = self.solution.grid.row(cell.node);
        match guess {
            Guess::Prefix(marked) => match row.get(..=cell.column) {
                Some(prefix) if prefix == marked => Guess::Prefix(row[..cell.column].to_vec()),
                Some(prefix) => Guess::Prefix(prefix.to_vec()),
                None => guess.clone(),
            },
            Guess::Nodes(marked) => {
                let clicked = match (self.question, &self.solution.acceptors, row) {
                    (Question::Forced, Some(acceptors), &[_, _, value]) => acceptors.holders(value),
                    (Question::Forced | Question::Possible, ..) => NodeSet::EMPTY,
                    _ => NodeSet::EMPTY.with(cell.node),
                };
                Guess::Nodes(
                    marked
                        .union(clicked)
                        .difference(marked.intersection(clicked)),
                )
            }
            Guess::Possible(_) => guess.clone(),
        }
    }

    /// Returns whether counting copies, or entries, leads to the wrong answer.
    pub fn is_misleading(&self) -> bool {
        self.naive_guess() != self.key()
    }

    fn naive_guess(&self) -> Option<Guess> {
        let Solution {
            grid,
            logs,
            acceptors,
            ..
        } = &self.solution;
        let nodes = || NodeSet::all(grid.rows().len() as u8).iter();
        let quorum = raft::quorum(grid.rows());
        let value_holders = || {
            let values = nodes().filter_map(|node| grid.row(node).get(2));
            values.filter_map(|value| Some(acceptors.as_ref()?.holders(*value)))
        };
        Some(match self.question {
            // The longer log wins.
            Question::Electable => {
                let len = |node| grid.row(node).len();
                let votes = |candidate| nodes().filter(|node| len(*node) <= len(candidate)).count();
                Guess::Nodes(
                    nodes()
                        .filter(|node| votes(*node) >= quorum.into())
                        .collect(),
                )
            }
            // An entry on a majority is safe.
            Question::Safe => {
                let logs = logs.as_deref()?;
                let prefixes = grid
                    .cells()
                    .map(|cell| &grid.row(cell.node)[..=cell.column]);
                let replicated =
                    prefixes.filter(|prefix| raft::holders(logs, prefix).len() >= quorum);
                Guess::Prefix(replicated.max().unwrap_or_default().to_vec())
            }
            // Logs can occur if they match.
            Question::Possible => {
                Guess::Possible(raft::check_consistency(logs.as_deref()?).is_ok())
            }
            // A value on a majority is chosen.
            Question::Chosen => {
                let holders = value_holders().find(|holders| holders.len() >= quorum);
                Guess::Nodes(holders.unwrap_or_default())
            }
            // The most common value prevails.
            Question::Forced => Guess::Nodes(value_holders().max_by_key(|holders| holders.len())?),
        })
    }
}

/// Plays a few terms with random leaders. Unless `is_fair`, a leader needs no votes.
fn random_logs(is_fair: bool, rng: &mut KeyedRng) -> InitialState {
    let mut logs = vec![Log::new(); NODES.into()];
    for term in 1..=rng.between(3, 5) as u32 {
        let candidates = if is_fair {
            raft::electable(&logs)
        } else {
            NodeSet::all(NODES)
        };
        let leader = random_nodes(candidates, 1, rng).iter().next();
        let leader = leader.expect("some node can always win");
        let len = logs[leader.index()].len();
        let appended = (rng.between(1, 2) as usize).min(MAX_ENTRIES - len);
        // A well-connected first leader gives the logs a common start.
        let reached = if term == 1 {
            rng.between(2, 4)
        } else {
            rng.between(0, 2)
        };
        let followers = random_nodes(NodeSet::all(NODES).without(leader), reached as u8, rng);
        let total = (len + appended) as u64;
        let prefix_len = |node| {
            (
                node,
                rng.between(total.saturating_sub(2).max(1), total) as usize,
            )
        };
        let leadership = Leadership {
            term,
            leader,
            appended,
            deliveries: followers.iter().map(prefix_len).collect(),
        };
        leadership.apply(&mut logs);
    }
    InitialState::Logs(logs.into_iter().map(Some).collect())
}

/// Plays a few proposals, each of which is accepted by part of the quorum that promised.
fn random_acceptors(rng: &mut KeyedRng) -> InitialState {
    let mut acceptors = vec![Acceptor::default(); NODES.into()];
    for number in 1..=rng.between(3, 5) as u32 {
        let quorum = random_nodes(NodeSet::all(NODES), majority(NODES), rng);
        let reported = quorum
            .iter()
            .filter_map(|node| acceptors[node.index()].accepted);
        let highest = reported.max_by_key(|proposal| proposal.number);
        // Values count down from 9, so that they are not mistaken for proposal numbers.
        let value = highest.map_or(10 - number, |proposal| proposal.value);
        let reached = if rng.bernoulli_permille(200) {
            quorum.len()
        } else {
            1
        };
        for node in quorum.iter() {
            acceptors[node.index()].promised = number;
        }
        for node in random_nodes(quorum, reached, rng).iter() {
            acceptors[node.index()].accepted = Some(Proposal { number, value });
        }
    }
    InitialState::Acceptors(acceptors)
}

/// Returns a random subset of `count` nodes.
fn random_nodes(mut nodes: NodeSet, count: u8, rng: &mut KeyedRng) -> NodeSet {
    while nodes.len() > count {
        nodes.remove(NodeId(rng.between(0, u64::from(NODES) - 1) as u8));
    }
    nodes
}
