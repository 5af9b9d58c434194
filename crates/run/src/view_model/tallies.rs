//! The tallies at the cursor, and the choice of those that the stage shows.
//!
//! Every count and outcome here is one that a protocol reported. A collector is a node that counts
//! votes, such as a leader. A component is a set of nodes that can reach each other. A step is the
//! sequence number of an event.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::snapshot::ClusterSnapshot;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::op::RequestId;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{Outcome, Tally};
use quorate_protocol_api::view_model::TallyView;
use quorate_sim::action::Action;

use super::ClusterView;
use super::cluster::cluster_snapshot;
use crate::any::AnyProtocol;
use crate::record::{MarkerEvent, TallyRecord};
use crate::tree::Run;

/// Minimum time for which a completed quorum stays visible.
const MIN_DISPLAY_TIME: Micros = Micros::from_millis(30);
/// How long a vote counts as recent.
const RECENT_VOTE_WINDOW: Micros = Micros::from_millis(30);
/// The number of attempts per collector that are considered.
const MAX_RECENT_ATTEMPTS: usize = 16;

impl Run {
    /// Returns the latest state of a node's recent attempts, newest first.
    pub fn tallies_of(&self, collector: NodeId) -> Vec<TallyView> {
        let cluster = cluster_snapshot(&self.cursor.world);
        let tallies = Tallies::new(self, &cluster);
        let attempts = tallies.attempts(collector);
        attempts.map(|record| tallies.view(record)).collect()
    }

    /// Returns the first tally that committed a request, or else that of its most advanced attempt,
    /// even if the collector has stopped counting.
    pub fn tally_for(&self, request: RequestId) -> Option<TallyView> {
        let (first_step, steps) = (
            self.operation(request)?.invoke_step,
            self.cursor.world.steps(),
        );
        let attempts = self
            .branch()
            .trace
            .tallies
            .attempts_since(first_step, steps);
        let attempts = attempts.filter(|record| record.tally.request == Some(request));
        let (committed, others): (Vec<_>, Vec<_>) =
            attempts.partition(|record| record.tally.outcome == Outcome::Committed);
        let most_advanced = others.into_iter().rev().max_by_key(|record| {
            let tally = &record.tally;
            let is_open = tally.outcome.is_open();
            // Open attempts compete with each other, whereas closed ones followed one another.
            let progress = is_open.then(|| (tally.subject.term(), tally.phase, tally.yes.len()));
            (progress, record.step)
        });
        let record = committed.last().copied().or(most_advanced)?;
        let cluster = cluster_snapshot(&self.cursor.world);
        Some(Tallies::new(self, &cluster).view(record))
    }

    /// Returns the tallies that the stage shows. See [`ClusterView::tallies`].
    pub fn shown_tallies(&self) -> Vec<TallyView> {
        let cluster = cluster_snapshot(&self.cursor.world);
        Tallies::new(self, &cluster).shown(&self.components())
    }

    /// Returns the step of the last action that cut links between nodes.
    fn last_cut_step(&self) -> u64 {
        let steps = self.cursor.world.steps();
        let markers = self.branch().trace.markers.iter().rev();
        let mut markers = markers.skip_while(|marker| marker.step >= steps);
        let cut = markers.find(|marker| {
            matches!(
                marker.event,
                MarkerEvent::Action(
                    Action::Cut {
                        from: Endpoint::Node(_),
                        to: Endpoint::Node(_),
                        ..
                    } | Action::Partition(_)
                        | Action::Isolate(_)
                )
            )
        });
        cut.map_or(0, |marker| marker.step)
    }

    /// Returns whether one of a tally's yes voters has crashed since it was recorded.
    fn has_voter_crashed(&self, record: &TallyRecord) -> bool {
        let markers = &self.branch().trace.markers;
        let start = markers.partition_point(|marker| marker.step < record.step);
        let steps = self.cursor.world.steps();
        let mut later = markers
            .range(start..)
            .take_while(|marker| marker.step < steps);
        later.any(|marker| match marker.event {
            MarkerEvent::Action(Action::Kill(node) | Action::LoseDisk(node)) => {
                record.tally.yes.contains(node)
            }
            _ => false,
        })
    }
}

/// Builds the views of the tallies at a run's cursor.
pub(super) struct Tallies<'a> {
    run: &'a Run,
    cluster: &'a ClusterSnapshot<'a, AnyProtocol>,
    decision_verb: TextKey,
}

impl<'a> Tallies<'a> {
    pub(super) fn new(run: &'a Run, cluster: &'a ClusterSnapshot<'a, AnyProtocol>) -> Tallies<'a> {
        Tallies {
            run,
            cluster,
            decision_verb: run.protocol.info().decision_verb,
        }
    }

    /// Returns the most promising of a node's open tallies.
    pub(super) fn open_at(&self, node: NodeId) -> Option<TallyView> {
        let open = self
            .attempts(node)
            .filter(|record| record.tally.outcome.is_open());
        self.most_promising(open)
    }

    /// Returns the tally to show in each component, followed by any conflicting quorums.
    pub(super) fn shown(&self, components: &[NodeSet]) -> Vec<TallyView> {
        // Finished tallies from before a partition say nothing about its components.
        let since = match components {
            [_, _, ..] => self.run.last_cut_step(),
            _ => 0,
        };
        let running = self.cluster.running_nodes();
        let components = components.iter().map(|nodes| nodes.intersection(running));
        let mut shown: Vec<TallyView> = components
            .filter_map(|nodes| self.shown_in(nodes, since))
            .collect();
        if self
            .run
            .cursor
            .monitor
            .violation(PropertyId::Agreement)
            .is_some()
        {
            for index in 0..shown.len() {
                let conflict = self.conflicting_quorum(&shown[index].tally);
                let is_new = |record: &&TallyRecord| {
                    shown
                        .iter()
                        .all(|view| view.tally.collector != record.tally.collector)
                };
                if let Some(conflict) = conflict.filter(is_new) {
                    shown.push(self.view(conflict));
                }
            }
        }
        shown
    }

    /// Returns the open tally of a component, or else its last quorum or the request that has
    /// failed since. Tallies that finished before step `since` are ignored.
    fn shown_in(&self, component: NodeSet, since: u64) -> Option<TallyView> {
        let mut records: Vec<&TallyRecord> = component
            .iter()
            .flat_map(|node| self.attempts(node))
            .collect();
        // When every node counts votes, the others lag behind the first that commits.
        let is_committed = |record: &TallyRecord| record.tally.outcome == Outcome::Committed;
        let committed = records.iter().filter(|record| is_committed(record));
        let committed: BTreeSet<RequestId> = committed
            .filter_map(|record| record.tally.request)
            .collect();
        records.retain(|record| {
            let is_lagging = record
                .tally
                .request
                .is_some_and(|id| committed.contains(&id))
                && !is_committed(record);
            !is_lagging && (record.step >= since || record.tally.outcome.is_open())
        });
        records.sort_by_key(|record| Reverse(record.step));

        let quorum = last_quorum(&records);
        let quorum_step = quorum.map_or(0, |quorum| quorum.step);
        let quorum = quorum.filter(|quorum| {
            quorum.tally.yes.difference(component).is_empty() && !self.run.has_voter_crashed(quorum)
        });
        let open = records.iter().copied().filter(|record| {
            let is_awaited = record
                .tally
                .request
                .is_some_and(|id| self.cluster.is_pending(id));
            record.tally.outcome.is_open()
                && (quorum.is_none() || record.step >= quorum_step || is_awaited)
        });
        match (self.most_promising(open), quorum) {
            (Some(open), Some(quorum)) if self.is_held(quorum, &open) => Some(self.view(quorum)),
            (Some(open), _) => Some(open),
            (None, _) => {
                let later = records
                    .iter()
                    .take_while(|record| record.step > quorum_step);
                let mut failed = later.filter(|record| {
                    matches!(record.tally.outcome, Outcome::Rejected | Outcome::Abandoned)
                        && record.tally.request.is_some()
                });
                let failed = failed.next().map(|record| self.view(record));
                let failed = failed.filter(|view| !view.is_reachable());
                failed.or_else(|| quorum.map(|quorum| self.view(quorum)))
            }
        }
    }

    /// Returns whether a quorum that was just reached stays visible instead of an open tally. A
    /// quorum that decided nothing gives way to the first reply in its collector's next phase.
    fn is_held(&self, quorum: &TallyRecord, open: &TallyView) -> bool {
        let is_recent = self.run.cursor.at.saturating_sub(quorum.at) < MIN_DISPLAY_TIME;
        let has_reply =
            open.step > quorum.step && !open.tally.yes.without(open.tally.collector).is_empty();
        is_recent && open.is_reachable() && (quorum.tally.is_decision() || !has_reply)
    }

    /// Selects among open tallies, given newest first. In order of priority, it prefers one that
    /// can still succeed, has the latest term, is in the latest phase, and has the most votes.
    fn most_promising(&self, open: impl Iterator<Item = &'a TallyRecord>) -> Option<TallyView> {
        open.map(|record| self.view(record)).min_by_key(|view| {
            let tally = &view.tally;
            let progress = (
                view.is_reachable(),
                tally.subject.term(),
                tally.phase,
                tally.yes.len(),
            );
            (Reverse(progress), tally.collector)
        })
    }

    /// Returns the quorum with which another node committed a different value in the slot that the
    /// collector of `shown` decided last.
    fn conflicting_quorum(&self, shown: &Tally) -> Option<&'a TallyRecord> {
        let value = |tally: &Tally| (tally.request, tally.subject.command());
        let mut own = self.attempts(shown.collector).map(|record| &record.tally);
        let own = own.find(|tally| tally.is_decision())?;
        let slot = own.subject.slot()?;
        let others = NodeSet::all(self.cluster.nodes.len() as u8).without(own.collector);
        let others = others.iter().flat_map(|node| self.attempts(node));
        let conflicting = others.filter(|record| {
            let tally = &record.tally;
            tally.is_decision() && tally.subject.slot() == Some(slot) && value(tally) != value(own)
        });
        conflicting.max_by_key(|record| record.step)
    }

    /// Returns the latest records of a node's recent attempts, newest first. A node that has turned
    /// Byzantine has none.
    fn attempts(&self, node: NodeId) -> impl Iterator<Item = &'a TallyRecord> + use<'a> {
        let world = &self.run.cursor.world;
        let is_honest = !world.nodes[node.index()].is_byzantine();
        let attempts = self
            .run
            .branch()
            .trace
            .tallies
            .attempts(node, world.steps());
        attempts.take(if is_honest { MAX_RECENT_ATTEMPTS } else { 0 })
    }

    fn view(&self, record: &TallyRecord) -> TallyView {
        let (tally, cursor) = (&record.tally, &self.run.cursor);
        let history = &self.run.branch().trace.tallies;
        let changes = history.of_collector(tally.collector, record.step + 1);
        let recent =
            changes.take_while(|change| cursor.at.saturating_sub(change.at) < RECENT_VOTE_WINDOW);
        let recent = recent.filter(|change| change.tally.is_same_attempt(tally));
        let recent_votes = recent.flat_map(|change| {
            let voters = change.new_votes.without(tally.collector).iter();
            voters.map(|voter| (voter, change.at))
        });
        let undecided = tally.voters.difference(tally.yes.union(tally.no));
        TallyView {
            tally: tally.clone(),
            title: self.run.protocol.tally_title(tally),
            decision_verb: self.decision_verb,
            possible: undecided.intersection(self.cluster.audible_to(tally.collector)),
            recent_votes: recent_votes.collect(),
            since: record.at,
            step: record.step,
        }
    }
}

/// Returns the last quorum among `records`, which are sorted newest first. If several nodes have
/// reached a quorum on that subject, returns the first of them.
fn last_quorum<'a>(records: &[&'a TallyRecord]) -> Option<&'a TallyRecord> {
    let quorums = || {
        records
            .iter()
            .copied()
            .filter(|record| record.tally.outcome.is_success())
    };
    let last = quorums().next()?;
    let first = quorums().rfind(|record| {
        let (earlier, last) = (&record.tally, &last.tally);
        earlier.collector != last.collector
            && earlier.subject.command().is_some()
            && (earlier.subject, earlier.request) == (last.subject, last.request)
    });
    first.or(Some(last))
}

impl ClusterView {
    /// Returns the tally shown in the network component of `node`.
    pub fn tally_near(&self, node: NodeId) -> Option<&TallyView> {
        let mut components = self.components.iter();
        let component = components.find(|component| component.contains(node))?;
        let mut shown = self.tallies.iter();
        shown.find(|view| component.contains(view.tally.collector))
    }

    /// Returns the most relevant of the tallies shown: one that is under way, or else the latest. An
    /// election that cannot be won comes last.
    pub fn current_tally(&self) -> Option<&TallyView> {
        self.tallies.iter().max_by_key(|view| {
            let tally = &view.tally;
            let is_under_way = tally.outcome.is_open() && view.is_reachable();
            let is_futile = tally.subject.is_election() && !tally.outcome.is_success();
            (is_under_way, !is_futile, view.step)
        })
    }

    /// Returns the nodes whose votes are counted in the tallies shown that satisfy `predicate`.
    pub fn counted_voters(&self, predicate: impl Fn(&Tally) -> bool) -> NodeSet {
        let tallies = self.tallies.iter().map(|view| &view.tally);
        let voters = tallies
            .filter(|tally| predicate(tally))
            .map(Tally::counted_voters);
        voters.fold(NodeSet::EMPTY, NodeSet::union)
    }

    /// Returns a node's open tally, unless another of its tallies is shown.
    pub fn open_tally(&self, node: NodeId) -> Option<&TallyView> {
        match self
            .tallies
            .iter()
            .find(|view| view.tally.collector == node)
        {
            Some(shown) => Some(shown).filter(|shown| shown.tally.outcome.is_open()),
            None => self.nodes[node.index()].tally.as_ref(),
        }
    }
}
