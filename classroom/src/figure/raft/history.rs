//! Searches for a history that leads from empty logs to given ones.
//!
//! The search undoes one term at a time, starting with the last. It removes the term's entries from
//! the leader's log, and empties each log that the leader could have sent, because an empty node
//! votes for anyone. Then it counts the votes. The only choice is who, if anyone, led a term that
//! left no entries. Such terms can also follow the highest one in the logs, as `1,1,2` requires.
//!
//! From six nodes on, that is not quite complete: a node may have to win with an entry that is later
//! overwritten everywhere, as in `1,1,2,3,55,56,5`. Further passes therefore give one node at a time,
//! the *spare*, other earlier logs than the empty one. That one spare suffices for up to seven nodes
//! is not proved. It rests on comparisons with exhaustive searches of small grids.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::msg;

use super::{
    Leadership, Log, Term, can_win, check_consistency, common_prefix_len, highest_term, last_term,
    nodes, nodes_where, quorum, voters,
};
use crate::figure::{Cell, Flaw};

/// Stands for any number of terms after the highest one in the logs.
const LATE_TERM: Term = Term::MAX;
const MIN_NODES_FOR_SPARE: usize = 6;

/// Returns a history that produces the logs. A row that is `None` may end up with any log.
pub fn find_history(rows: &[Option<Log>]) -> Result<Vec<Leadership>, Flaw> {
    let logs: Vec<Log> = rows
        .iter()
        .cloned()
        .map(Option::unwrap_or_default)
        .collect();
    check_consistency(&logs)?;
    let goal: Vec<&[Term]> = logs.iter().map(Vec::as_slice).collect();
    let vanished = vanished_logs(&logs);
    let pasts = spare_pasts(&logs, &vanished);
    let mut search = Search {
        highest_term: highest_term(&logs),
        spare: None,
        pasts: &pasts,
        visited: BTreeSet::new(),
        defeats: Vec::new(),
    };
    let mut history = search.undo(&goal, LATE_TERM);
    if logs.len() >= MIN_NODES_FOR_SPARE && !vanished.is_empty() {
        history = history.or_else(|| {
            nodes(&logs).find_map(|spare| {
                let known = rows[spare.index()].as_ref();
                let last_logs = known.map_or(&vanished[..], std::slice::from_ref);
                let mut last_logs = last_logs.iter();
                last_logs.find_map(|log| search.undo_with_spare(&goal, spare, log))
            })
        });
    }
    let history = history.ok_or_else(|| explain(&logs, search.defeats))?;
    Ok(deliver_early(history, logs.len()))
}

/// Returns the logs with which a node could usefully have won before losing its last entry: a log
/// that others share, followed by an entry of a term that appears nowhere.
fn vanished_logs(logs: &[Log]) -> Vec<Log> {
    let is_unused = |term: &Term| !logs.iter().any(|log| log.contains(term));
    let mut vanished = Vec::new();
    for log in logs {
        let served = nodes_where(logs, |other| !other.is_empty() && log.starts_with(other));
        let longer = nodes_where(logs, |other| {
            other.len() > log.len() && other.starts_with(log)
        });
        if served.len() > 1 && longer.is_empty() {
            let terms = (last_term(log) + 1..highest_term(logs)).filter(is_unused);
            vanished.extend(terms.map(|term| [log.as_slice(), &[term]].concat()));
        }
    }
    vanished
}

/// Returns the logs that a spare may have had: one that vanished, or one that conflicts with it.
fn spare_pasts<'a>(logs: &'a [Log], vanished: &'a [Log]) -> Vec<&'a [Term]> {
    let forks = logs.iter().flat_map(|a| {
        let fork = move |b: &Log| &a[..a.len().min(common_prefix_len(a, b) + 1)];
        logs.iter().map(fork)
    });
    let pasts: BTreeSet<&[Term]> = vanished.iter().map(Vec::as_slice).chain(forks).collect();
    pasts.into_iter().collect()
}

struct Search<'a> {
    highest_term: Term,
    spare: Option<NodeId>,
    /// The logs that the spare may have had before a leader replaced its log.
    pasts: &'a [&'a [Term]],
    visited: BTreeSet<(Term, Vec<&'a [Term]>)>,
    defeats: Vec<Defeat>,
}

/// An election that left entries behind, and that one branch of the search found to be lost.
struct Defeat {
    term: Term,
    /// The last entry of each node that refused its vote.
    refusals: Vec<Cell>,
    has_spare: bool,
}

impl<'a> Search<'a> {
    fn undo_with_spare(
        &mut self,
        goal: &[&'a [Term]],
        spare: NodeId,
        last_log: &'a [Term],
    ) -> Option<Vec<Leadership>> {
        self.spare = Some(spare);
        self.visited.clear();
        let mut goal = goal.to_vec();
        goal[spare.index()] = last_log;
        self.undo(&goal, LATE_TERM)
    }

    /// Returns a history that produces `logs` by the end of `term`.
    fn undo(&mut self, logs: &[&'a [Term]], term: Term) -> Option<Vec<Leadership>> {
        if term == 0 {
            return Some(Vec::new());
        }
        if !self.visited.insert((term, logs.to_vec())) {
            return None;
        }
        let holders = nodes_where(logs, |log| last_term(log) == term).iter();
        if let Some(leader) = holders.min_by_key(|node| Reverse(logs[node.index()].len())) {
            return self.undo_leadership(logs, term, leader);
        }
        self.undo(logs, self.highest_term.min(term - 1))
            .or_else(|| nodes(logs).find_map(|leader| self.undo_leadership(logs, term, leader)))
    }

    /// Like [`Self::undo`], given the leader of `term`.
    fn undo_leadership(
        &mut self,
        logs: &[&'a [Term]],
        term: Term,
        leader: NodeId,
    ) -> Option<Vec<Leadership>> {
        let own = logs[leader.index()];
        let elected_with = &own[..own.partition_point(|&entry| entry < term)];
        let appended = own.len() - elected_with.len();
        let served = nodes_where(logs, |log| !log.is_empty() && own.starts_with(log));
        let served = served.without(leader);
        if appended == 0 && served.is_empty() {
            return None;
        }
        let mut emptied = logs.to_vec();
        emptied[leader.index()] = elected_with;
        served.iter().for_each(|node| emptied[node.index()] = &[]);
        if !can_win(&emptied, leader) {
            if appended > 0 {
                self.record_defeat(&emptied, term, leader);
            }
            return None;
        }
        let previous_term = if term == LATE_TERM { term } else { term - 1 };
        let mut history = self.undo(&emptied, previous_term).or_else(|| {
            let spare = self.spare.filter(|spare| served.contains(*spare))?;
            let received = logs[spare.index()];
            let pasts = self.pasts.iter();
            let mut pasts =
                pasts.filter(|past| last_term(past) < term && !past.starts_with(received));
            pasts.find_map(|past| {
                emptied[spare.index()] = past;
                can_win(&emptied, leader).then(|| self.undo(&emptied, previous_term))?
            })
        })?;
        let last_used = history.last().map_or(0, |last| last.term);
        let deliveries = served.iter().map(|node| (node, logs[node.index()].len()));
        history.push(Leadership {
            term: term.min(self.highest_term.max(last_used) + 1),
            leader,
            appended,
            deliveries: deliveries.collect(),
        });
        Some(history)
    }

    fn record_defeat(&mut self, logs: &[&[Term]], term: Term, candidate: NodeId) {
        let refusers = NodeSet::all(logs.len() as u8).difference(voters(logs, candidate));
        let last_entry = |node: NodeId| Cell {
            node,
            column: logs[node.index()].len() - 1,
        };
        self.defeats.push(Defeat {
            term,
            refusals: refusers.iter().map(last_entry).collect(),
            has_spare: self.spare.is_some(),
        });
    }
}

/// Explains a failed search. It blames one election only if every branch loses that election.
/// Otherwise, any single defeat would be just one case of the proof.
fn explain(logs: &[Log], mut defeats: Vec<Defeat>) -> Flaw {
    let plain_terms = defeats
        .iter()
        .filter(|defeat| !defeat.has_spare)
        .map(|defeat| defeat.term);
    let term = plain_terms
        .min()
        .expect("the search ends in a lost election");
    // A spare only matters if it gets at least as far back as the search without one.
    defeats.retain(|defeat| !defeat.has_spare || defeat.term <= term);
    let terms: BTreeSet<Term> = defeats.iter().map(|defeat| defeat.term).collect();
    let mut cells = BTreeSet::new();
    for (node, log) in nodes(logs).zip(logs) {
        let starts = terms
            .iter()
            .filter_map(|term| log.iter().position(|entry| entry == term));
        cells.extend(starts.map(|column| Cell { node, column }));
    }
    let quorum = quorum(logs);
    let reason = if terms.len() == 1 {
        let plain = defeats.iter().filter(|defeat| !defeat.has_spare);
        cells.extend(plain.flat_map(|defeat| &defeat.refusals));
        let counts = defeats.iter().map(|defeat| defeat.refusals.len() as u32);
        let count = counts.min().unwrap_or_default();
        msg!(
            "figure.flaw.no_majority",
            term = term,
            quorum = quorum,
            count = count
        )
    } else {
        msg!("figure.flaw.no_history", quorum = quorum)
    };
    let cells = cells.into_iter().collect();
    Flaw { reason, cells }
}

/// Moves deliveries to the earliest possible term. The search makes them as late as possible, which
/// is valid but hard to follow.
fn deliver_early(mut history: Vec<Leadership>, node_count: usize) -> Vec<Leadership> {
    let outcome = |history: &[Leadership]| {
        let mut logs = vec![Log::new(); node_count];
        for leadership in history {
            let leader = leadership.leader;
            let deliveries = leadership.deliveries.iter();
            let len = logs[leader.index()].len() + leadership.appended;
            if !can_win(&logs, leader) || deliveries.map(|(_, sent)| *sent).max() > Some(len) {
                return None;
            }
            leadership.apply(&mut logs);
        }
        Some(logs)
    };
    let goal = outcome(&history).expect("the search returns valid histories");
    let mut logs = vec![Log::new(); node_count];
    for index in 0..history.len() {
        let mut after = logs.clone();
        history[index].apply(&mut after);
        let sent = &after[history[index].leader.index()];
        for node in nodes(&goal) {
            let len = common_prefix_len(sent, &goal[node.index()]);
            let mut earlier = history.clone();
            earlier[index]
                .deliveries
                .retain(|(other, _)| *other != node);
            earlier[index].deliveries.push((node, len));
            if len > after[node.index()].len() && outcome(&earlier).as_ref() == Some(&goal) {
                history = earlier;
            }
        }
        let leadership = &mut history[index];
        let is_new = |&(node, len): &(NodeId, usize)| !logs[node.index()].starts_with(&sent[..len]);
        leadership.deliveries.retain(is_new);
        leadership.apply(&mut logs);
    }
    history.retain(|leadership| leadership.appended > 0 || !leadership.deliveries.is_empty());
    history
}
