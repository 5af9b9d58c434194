//! Reasons about the acceptors of single-decree Paxos with majority quorums.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::msg;
use quorate_protocol_api::initial_state::Proposal;
use quorate_protocol_api::quorum::majority;

use super::{Cell, Flaw, Grid};

// The columns of a row.
const PROMISE: usize = 0;
const NUMBER: usize = 1;
const VALUE: usize = 2;

/// The last proposal that each acceptor has accepted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Acceptors(Vec<Option<Proposal>>);

impl Acceptors {
    /// Reads a grid of acceptors, and rejects it if it contradicts an invariant of Paxos.
    pub fn new(grid: &Grid) -> Result<Acceptors, Flaw> {
        let accepted = grid
            .acceptors()
            .into_iter()
            .map(|acceptor| acceptor.accepted);
        let acceptors = Acceptors(accepted.collect());
        let flaw = (acceptors.all().iter())
            .find_map(|node| row_flaw(node, grid.row(node)))
            .or_else(|| acceptors.two_values())
            .or_else(|| acceptors.overruled_choice());
        flaw.map_or(Ok(acceptors), Err)
    }

    pub fn quorum(&self) -> u8 {
        majority(self.0.len() as u8)
    }

    /// Returns the proposal that a majority shows, and its acceptors.
    pub fn chosen(&self) -> Option<(Proposal, NodeSet)> {
        self.proposals().find_map(|(_, proposal)| {
            let acceptors = self.select(|other| other == Some(proposal));
            (acceptors.len() >= self.quorum()).then_some((proposal, acceptors))
        })
    }

    /// Returns a proposal that a majority may have accepted, before some of them went on to accept
    /// its value again under higher numbers.
    pub fn possibly_chosen(&self) -> Option<Proposal> {
        let mut proposals = self.proposals().map(|(_, proposal)| proposal);
        proposals.find(|&proposal| {
            let later = self.select(|other| number(other) >= proposal.number);
            later.len() >= self.quorum()
                && later.difference(self.holders(proposal.value)).is_empty()
        })
    }

    /// Returns each value that a proposer can be bound to, with a quorum whose promises bind it.
    /// `None` stands for a free choice.
    pub fn outcomes(&self) -> Vec<(Option<u32>, NodeSet)> {
        let mut outcomes: Vec<(Option<u32>, NodeSet)> = Vec::new();
        for (node, &highest) in self.all().iter().zip(&self.0) {
            let others = self.select(|other| number(other) <= number(highest));
            let others = others.without(node).iter();
            let quorum: NodeSet = [node]
                .into_iter()
                .chain(others)
                .take(self.quorum().into())
                .collect();
            let value = highest.map(|proposal| proposal.value);
            if quorum.len() == self.quorum() && outcomes.iter().all(|(known, _)| *known != value) {
                outcomes.push((value, quorum));
            }
        }
        outcomes
    }

    /// Returns the proposal with the highest number that the members of `quorum` report.
    pub fn highest_in(&self, quorum: NodeSet) -> Option<Proposal> {
        let reported = quorum.iter().filter_map(|node| self.0[node.index()]);
        reported.max_by_key(|proposal| proposal.number)
    }

    /// Returns the acceptors that have accepted `value`, under any number.
    pub fn holders(&self, value: u32) -> NodeSet {
        self.select(|accepted| accepted.is_some_and(|proposal| proposal.value == value))
    }

    fn two_values(&self) -> Option<Flaw> {
        self.proposals().find_map(|(a, first)| {
            let (b, _) = self
                .proposals()
                .find(|(_, other)| other.conflicts_with(first))?;
            Some(Flaw {
                reason: msg!("error.two_values", number = first.number),
                cells: proposal_cells([a, b].into_iter()),
            })
        })
    }

    /// Finds a proposal that follows a chosen one but has another value.
    fn overruled_choice(&self) -> Option<Flaw> {
        let (chosen, acceptors) = self.chosen()?;
        let (node, later) = self
            .proposals()
            .find(|(_, other)| other.number > chosen.number && other.value != chosen.value)?;
        let number = chosen.number;
        let later = later.number;
        Some(Flaw {
            reason: msg!("figure.flaw.overruled", number = number, later = later),
            cells: proposal_cells(acceptors.with(node).iter()),
        })
    }

    fn all(&self) -> NodeSet {
        NodeSet::all(self.0.len() as u8)
    }

    fn select(&self, test: impl Fn(Option<Proposal>) -> bool) -> NodeSet {
        let nodes = self.all().iter();
        nodes.filter(|node| test(self.0[node.index()])).collect()
    }

    fn proposals(&self) -> impl Iterator<Item = (NodeId, Proposal)> {
        let nodes = self.all().iter();
        nodes.filter_map(|node| Some((node, self.0[node.index()]?)))
    }
}

fn number(accepted: Option<Proposal>) -> u32 {
    accepted.map_or(0, |proposal| proposal.number)
}

fn row_flaw(node: NodeId, row: &[u32]) -> Option<Flaw> {
    let (reason, columns) = match *row {
        [promised, number, ..] if number > promised => (
            msg!("figure.flaw.low_promise", node = node),
            [PROMISE, NUMBER],
        ),
        [_, _] => (msg!("figure.flaw.no_value", node = node), [NUMBER, VALUE]),
        _ => return None,
    };
    let cells = columns.map(|column| Cell { node, column }).into();
    Some(Flaw { reason, cells })
}

fn proposal_cells(nodes: impl Iterator<Item = NodeId>) -> Vec<Cell> {
    let cells = nodes.flat_map(|node| [NUMBER, VALUE].map(|column| Cell { node, column }));
    cells.collect()
}
