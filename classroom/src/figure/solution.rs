//! The answers to all questions about a grid, as facts and in words.

use std::cmp::Reverse;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde::{Deserialize, Serialize};

use super::paxos::Acceptors;
use super::raft::{self, Leadership, Log, Safety, Term};
use super::{Evidence, Flaw, Grid, GridKind, Question};

/// Everything that is known about a grid. A field is `None` if its question has no answer.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(from = "Grid", into = "Grid")]
pub struct Solution {
    pub grid: Grid,
    pub flaw: Option<Flaw>,
    /// The logs, if all of them are known.
    pub logs: Option<Vec<Log>>,
    pub history: Option<Vec<Leadership>>,
    pub safety: Option<Safety>,
    pub acceptors: Option<Acceptors>,
}

/// The answer to one question.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answer {
    /// The answer in one sentence.
    pub verdict: LocalizedMsg,
    pub reasons: Vec<LocalizedMsg>,
    pub evidence: Vec<Evidence>,
}

impl Answer {
    fn new(verdict: LocalizedMsg, reason: impl Into<Option<LocalizedMsg>>) -> Answer {
        Answer {
            verdict,
            reasons: reason.into().into_iter().collect(),
            evidence: Vec::new(),
        }
    }

    fn with_evidence(self, evidence: impl IntoIterator<Item = Evidence>) -> Answer {
        let evidence = evidence.into_iter().collect();
        Answer { evidence, ..self }
    }
}

impl From<Grid> for Solution {
    fn from(grid: Grid) -> Solution {
        Solution::new(grid)
    }
}

impl From<Solution> for Grid {
    fn from(solution: Solution) -> Grid {
        solution.grid
    }
}

impl Solution {
    pub fn new(grid: Grid) -> Solution {
        let (logs, history, acceptors, flaw) = match grid.kind() {
            GridKind::Logs => {
                let history = raft::find_history(grid.rows());
                let logs: Option<Vec<Log>> = grid.rows().iter().cloned().collect();
                (logs, history.clone().ok(), None, history.err())
            }
            GridKind::Acceptors => {
                let acceptors = Acceptors::new(&grid);
                (None, None, acceptors.clone().ok(), acceptors.err())
            }
        };
        let safety = logs.as_deref().filter(|_| flaw.is_none()).map(Safety::new);
        Solution {
            grid,
            flaw,
            logs,
            history,
            safety,
            acceptors,
        }
    }

    pub fn electable(&self) -> Option<NodeSet> {
        self.logs.as_deref().map(raft::electable)
    }

    pub fn safe_prefix(&self) -> Option<&[Term]> {
        self.safety.as_ref().map(Safety::prefix)
    }

    pub fn answer(&self, question: Question) -> Answer {
        let answer = match question {
            Question::Electable => self.logs.as_deref().map(electable_answer),
            Question::Safe => self.safe_answer(),
            Question::Possible => self.history.as_deref().map(possible_answer),
            Question::Chosen => self.acceptors.as_ref().map(chosen_answer),
            Question::Forced => self.acceptors.as_ref().map(forced_answer),
        };
        answer.unwrap_or_else(|| match (&self.flaw, question) {
            (None, _) | (_, Question::Electable) => {
                Answer::new(msg!("figure.needs_all_logs"), None)
            }
            (Some(_), Question::Safe) => Answer::new(msg!("figure.safe.impossible"), None),
            (Some(flaw), Question::Possible) => {
                Answer::new(msg!("figure.possible.no"), flaw.reason.clone())
            }
            (Some(flaw), Question::Chosen | Question::Forced) => {
                Answer::new(msg!("figure.invalid_acceptors"), flaw.reason.clone())
            }
        })
    }

    /// Returns the log up to the unsafe entry that the most nodes have.
    pub fn most_replicated_unsafe(&self) -> Option<&[Term]> {
        let logs = self.logs.as_deref()?;
        let safe = self.safe_prefix()?;
        let cells = self.grid.cells();
        let prefixes = cells.map(|cell| &self.grid.row(cell.node)[..=cell.column]);
        prefixes
            .filter(|prefix| !safe.starts_with(prefix))
            .min_by_key(|prefix| (Reverse(raft::holders(logs, prefix).len()), prefix.len()))
    }

    fn safe_answer(&self) -> Option<Answer> {
        let logs = self.logs.as_deref()?;
        let safety = self.safety.as_ref()?;
        let verdict = safe_verdict(logs, safety.prefix());
        let mut answer = match self.most_replicated_unsafe() {
            Some(prefix) => Answer::new(verdict, describe_threat(logs, safety, prefix)?)
                .with_evidence([Evidence::Overwrite(prefix.to_vec())]),
            None => Answer::new(verdict, msg!("figure.safe.all")),
        };
        answer.reasons.push(msg!("figure.safe.rule"));
        Some(answer)
    }
}

/// Says which entries are `safe`. If a log has other entries at those indexes, it names the nodes
/// that have the safe ones.
fn safe_verdict(logs: &[Log], safe: &[Term]) -> LocalizedMsg {
    let conflicts = |log: &Log| !log.starts_with(safe) && !safe.starts_with(log);
    match safe.len() as u32 {
        0 => msg!("figure.safe.none"),
        index if logs.iter().any(conflicts) => {
            let nodes = raft::holders(logs, safe);
            msg!("figure.safe.on_nodes", index = index, nodes = nodes)
        }
        1 => msg!("figure.safe.first"),
        index => msg!("figure.safe.up_to", index = index),
    }
}

/// Says who has the last entry of `prefix`, and who can overwrite it.
fn describe_threat(logs: &[Log], safety: &Safety, prefix: &[Term]) -> Option<LocalizedMsg> {
    let future = safety.overwrite(prefix)?;
    let index = prefix.len() as u32;
    let term = *prefix.last()?;
    let holders = raft::holders(logs, prefix);
    let node = future.last()?.leader;
    let entry = msg!("figure.entry", index = index, term = term);
    Some(match future.len() {
        1 => msg!(
            "figure.safe.threat",
            entry = entry,
            holders = holders,
            node = node
        ),
        _ => msg!(
            "figure.safe.later_threat",
            entry = entry,
            holders = holders,
            node = node
        ),
    })
}

fn electable_answer(logs: &[Log]) -> Answer {
    let verdict = msg!("figure.electable.nodes", nodes = raft::electable(logs));
    let reason = msg!("figure.electable.rule", quorum = raft::quorum(logs));
    let candidates = (0..logs.len() as u8).map(NodeId);
    Answer::new(verdict, reason).with_evidence(candidates.map(Evidence::Election))
}

fn possible_answer(history: &[Leadership]) -> Answer {
    let count = history.len() as u32;
    let reason = (count > 0).then(|| msg!("figure.possible.elections", count = count));
    let evidence = (count > 0).then_some(Evidence::History);
    Answer::new(msg!("figure.possible.yes"), reason).with_evidence(evidence)
}

fn chosen_answer(acceptors: &Acceptors) -> Answer {
    let quorum = acceptors.quorum();
    match (acceptors.chosen(), acceptors.possibly_chosen()) {
        (Some((proposal, nodes)), _) => Answer::new(
            msg!("figure.chosen.yes", value = proposal.value),
            msg!(
                "figure.chosen.yes.reason",
                nodes = nodes,
                number = proposal.number
            ),
        ),
        (None, Some(proposal)) => Answer::new(
            msg!("figure.chosen.maybe", value = proposal.value),
            msg!(
                "figure.chosen.maybe.reason",
                quorum = quorum,
                number = proposal.number
            ),
        ),
        (None, None) => Answer::new(
            msg!("figure.chosen.no"),
            msg!("figure.chosen.no.reason", quorum = quorum),
        ),
    }
}

fn forced_answer(acceptors: &Acceptors) -> Answer {
    let mut outcomes = acceptors.outcomes();
    outcomes.sort();
    let values = outcomes.iter().filter_map(|(value, _)| *value);
    let values = values.map(|value| msg!("figure.value", value = value));
    let verdict = match values.reduce(|a, b| msg!("figure.either", a = a, b = b)) {
        Some(values) => msg!("figure.forced.values", values = values),
        None => msg!("figure.forced.none"),
    };
    let reason = |&(_, nodes): &(Option<u32>, NodeSet)| match acceptors.highest_in(nodes) {
        Some(proposal) => {
            let number = proposal.number;
            let value = proposal.value;
            msg!(
                "figure.forced.quorum",
                nodes = nodes,
                number = number,
                value = value
            )
        }
        None => msg!("figure.forced.free", nodes = nodes),
    };
    let evidence = outcomes
        .iter()
        .map(|(_, quorum)| Evidence::Proposal(*quorum));
    Answer {
        verdict,
        reasons: outcomes.iter().map(reason).collect(),
        evidence: evidence.collect(),
    }
}
