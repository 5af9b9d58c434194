//! Computes the vote counts that the UI shows while a node collects votes toward a quorum.
//!
//! These counts are the single source for the cluster drawing, in every layout. The status line is
//! adjusted to match them.
//!
//! Completed quorums are read from the trace, because a node usually discards its tally as soon as
//! it has one.
//!
//! A collector is a node that counts votes, such as a leader or a coordinator. A component is a set
//! of nodes that can reach each other. A step is the sequence number of an event.

use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::{ClusterSummary, StatusKind, Tally};
use quorate_sim::action::Action;

use super::{ClusterView, NodeDetail, QuorumState, QuorumVoteCount};
use crate::record::{MarkerEvent, TraceMarker, Vote};
use crate::tree::Run;

/// Minimum time for which a completed quorum stays visible.
const MIN_DISPLAY_TIME: Micros = Micros::from_millis(30);
/// How long a vote counts as recent.
const RECENT_VOTE_WINDOW: Micros = Micros::from_millis(30);
/// Limit on the votes searched for the last quorum.
const MAX_VOTES_SEARCHED: usize = 4_000;

impl Run {
    /// Returns the current or most recent vote count in each network component, plus any
    /// conflicting quorums.
    pub(crate) fn vote_counts(
        &self,
        nodes: &[NodeDetail],
        components: &[NodeSet],
        summary: &ClusterSummary,
    ) -> Vec<QuorumVoteCount> {
        let is_up = |node: &&NodeDetail| node.status == NodeStatus::Up;
        let running: NodeSet = nodes.iter().filter(is_up).map(|node| node.id).collect();
        // Quorums from before a partition say nothing about its components.
        let since = match components {
            [_, _, ..] => self.last_cut_step(),
            _ => 0,
        };
        let components = components
            .iter()
            .map(|component| component.intersection(running));
        let vote_counts = components.filter_map(|component| {
            let completed = self.last_quorum(component, since);
            // Prefer the vote that the status line describes.
            let described = summary
                .coordinator
                .filter(|node| component.contains(*node))
                .zip(summary.tally.as_ref());
            let pending = match described {
                Some((collector, tally)) => {
                    is_open(tally).then(|| open_vote_count(collector, tally))
                }
                None => best_open_tally(nodes, component),
            };
            let is_blocked = described.is_some() && summary.status.kind == StatusKind::Blocked;
            let is_recent = |vote_count: &QuorumVoteCount| {
                self.cursor.at.saturating_sub(vote_count.since) < MIN_DISPLAY_TIME
            };
            match pending {
                Some(pending) if is_blocked || !completed.as_ref().is_some_and(is_recent) => {
                    Some(self.with_vote_times(pending))
                }
                _ => completed,
            }
        });
        let mut vote_counts: Vec<QuorumVoteCount> = vote_counts.collect();
        if self
            .cursor
            .monitor
            .violation(PropertyId::Agreement)
            .is_some()
        {
            let conflicts: Vec<QuorumVoteCount> = vote_counts
                .iter()
                .filter_map(|vote_count| self.conflicting_quorum(vote_count))
                .collect();
            for conflict in conflicts {
                if vote_counts
                    .iter()
                    .all(|vote_count| vote_count.collector != conflict.collector)
                {
                    vote_counts.push(conflict);
                }
            }
        }
        vote_counts
    }

    /// Returns the quorum with which another node decided a different value for the same slot, if
    /// any.
    fn conflicting_quorum(&self, vote_count: &QuorumVoteCount) -> Option<QuorumVoteCount> {
        let decided = |vote: &Vote| match self.decision(vote) {
            Some(ProtocolEvent::Decided { slot, log_command }) => Some((slot, log_command)),
            _ => None,
        };
        let mut collector_votes = self
            .recent_votes()
            .filter(|vote| vote.collector == vote_count.collector && vote.reaches_quorum());
        let (slot, log_command) = collector_votes.find_map(decided)?;
        let others = self
            .recent_votes()
            .filter(|vote| vote.collector != vote_count.collector && vote.reaches_quorum());
        let mut others = others.filter(|vote| {
            decided(vote).is_some_and(|(other_slot, other_command)| {
                other_slot == slot && other_command != log_command
            })
        });
        others.next().map(|vote| self.completed_vote_count(vote))
    }

    /// Returns `true` if there has been a decision and no request since.
    pub(crate) fn is_decision_latest(&self) -> bool {
        let steps = self.cursor.world.steps();
        let mut decisions = self
            .recent_votes()
            .filter(|vote| vote.reaches_quorum() && self.decides(vote));
        let Some(decision) = decisions.next() else {
            return false;
        };
        let operations = self.branch().trace.operations.iter().rev();
        let mut invoked = operations.filter(|operation| operation.is_invoked_by(steps));
        invoked
            .next()
            .is_none_or(|last| last.is_invoked_by(decision.step))
    }

    /// Returns the most recent votes before the cursor, newest first.
    pub(crate) fn recent_votes(&self) -> impl Iterator<Item = &Vote> {
        let steps = self.cursor.world.steps();
        let votes = &self.branch().trace.votes;
        let end = votes.partition_point(|vote| vote.step < steps);
        votes.range(..end).rev().take(MAX_VOTES_SEARCHED)
    }

    /// Returns the last quorum formed in a component from step `since` on, provided that all its
    /// voters are still in the component and none has crashed since.
    fn last_quorum(&self, component: NodeSet, since: u64) -> Option<QuorumVoteCount> {
        let completing = |vote: &&Vote| vote.reaches_quorum() && component.contains(vote.collector);
        let votes = self.recent_votes().take_while(|vote| vote.step >= since);
        let mut completing = votes.filter(completing);
        let mut last = completing.next()?;
        let decides = self.decides(last);
        // When every node collects votes, show the first of several near-simultaneous quorums.
        for earlier in completing {
            let is_simultaneous = last.at.saturating_sub(earlier.at) < MIN_DISPLAY_TIME
                && earlier.collector != last.collector;
            if !is_simultaneous || self.decides(earlier) != decides {
                break;
            }
            last = earlier;
        }
        if !last.yes_voters.difference(component).is_empty() || self.has_voter_crashed(last) {
            return None;
        }
        Some(self.completed_vote_count(last))
    }

    fn has_voter_crashed(&self, vote: &Vote) -> bool {
        let markers = &self.branch().trace.markers;
        let start = markers.partition_point(|marker| marker.step < vote.step);
        let steps = self.cursor.world.steps();
        markers.range(start..).take_while(|marker| marker.step < steps).any(|marker| {
            matches!(marker.event, MarkerEvent::Action(Action::Kill(node) | Action::LoseDisk(node)) if vote.yes_voters.contains(node))
        })
    }

    fn completed_vote_count(&self, vote: &Vote) -> QuorumVoteCount {
        let decision = self.decision(vote);
        QuorumVoteCount {
            collector: vote.collector,
            members: vote.yes_voters,
            recent_votes: self.recent_voters(vote.collector, vote.yes_voters),
            votes: vote.yes_weight,
            quorum_size: vote.quorum_size,
            total: vote.total,
            state: match decision {
                Some(_) => QuorumState::Decided,
                None => QuorumState::Reached,
            },
            command: match decision {
                Some(ProtocolEvent::WriteCommitted { command }) => Some(command),
                Some(ProtocolEvent::Decided { log_command, .. }) => Some(log_command.command),
                _ => None,
            },
            decision_verb: decision.map(|_| self.protocol.info().decision_verb),
            since: vote.at,
        }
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

    fn decides(&self, vote: &Vote) -> bool {
        self.decision(vote).is_some()
    }

    /// Returns the decision that the collector made after this vote and before counting its next
    /// one.
    fn decision(&self, vote: &Vote) -> Option<ProtocolEvent> {
        let trace = &self.branch().trace;
        let steps = self.cursor.world.steps();
        let later = trace
            .votes
            .partition_point(|other_vote| other_vote.step <= vote.step);
        let mut later = trace.votes.range(later..);
        let next = later.find(|other_vote| other_vote.collector == vote.collector);
        let end = next.map_or(steps, |next| next.step.min(steps));
        let markers = &trace.markers;
        let start = markers.partition_point(|marker| marker.step < vote.step);
        // Election votes decide no value, even if the new leader then decides alone.
        let became_leader = |marker: &TraceMarker| match marker.event {
            MarkerEvent::Protocol(node, ProtocolEvent::BecameLeader { .. }) => {
                node == vote.collector
            }
            _ => false,
        };
        let mut following = markers
            .range(start..)
            .take_while(|marker| marker.step == vote.step || marker.step < end)
            .take_while(|marker| !became_leader(marker));
        following.find_map(|marker| match marker.event {
            MarkerEvent::Protocol(node, event) if node == vote.collector => match event {
                ProtocolEvent::WriteCommitted { .. } => Some(event),
                // A new leader's no-op only commits earlier entries.
                ProtocolEvent::Decided { log_command, .. }
                    if log_command.command != Command::Noop =>
                {
                    Some(event)
                }
                _ => None,
            },
            _ => None,
        })
    }

    /// Returns the recent votes that `collector` counted from `members`, with their times.
    fn recent_voters(&self, collector: NodeId, members: NodeSet) -> Vec<(NodeId, Micros)> {
        let now = self.cursor.at;
        let recent = self
            .recent_votes()
            .take_while(|vote| now.saturating_sub(vote.at) < RECENT_VOTE_WINDOW);
        let matching =
            recent.filter(|vote| vote.collector == collector && members.contains(vote.voter));
        matching.map(|vote| (vote.voter, vote.at)).collect()
    }

    /// Adds the arrival times of the votes to a count that has not reached its quorum.
    fn with_vote_times(&self, pending: QuorumVoteCount) -> QuorumVoteCount {
        let recent_votes = self.recent_voters(pending.collector, pending.members);
        let last = self
            .recent_votes()
            .find(|vote| vote.collector == pending.collector);
        QuorumVoteCount {
            since: last.map_or(Micros::ZERO, |vote| vote.at),
            recent_votes,
            ..pending
        }
    }
}

/// Returns the most promising incomplete tally in a component.
fn best_open_tally(nodes: &[NodeDetail], component: NodeSet) -> Option<QuorumVoteCount> {
    let counts = component.iter().filter_map(|node| {
        let tally = nodes[node.index()].view.tally.as_ref()?;
        (is_open(tally) && !tally.yes.is_empty()).then_some((node, tally))
    });
    let lowest_id = |node| std::cmp::Reverse(node);
    let (collector, tally) = counts
        .max_by_key(|(node, tally)| (tally.is_reachable(), tally.yes_weight(), lowest_id(*node)))?;
    Some(open_vote_count(collector, tally))
}

/// Returns whether `tally` counts the votes of nodes and is short of its quorum.
fn is_open(tally: &Tally) -> bool {
    !tally.counts_blocks && !tally.is_reached()
}

fn open_vote_count(collector: NodeId, tally: &Tally) -> QuorumVoteCount {
    QuorumVoteCount {
        collector,
        members: tally.yes,
        recent_votes: Vec::new(),
        votes: tally.yes_weight(),
        quorum_size: tally.quorum_size,
        total: tally.weight_of(tally.members),
        state: if tally.is_reachable() || !tally.possible.is_empty() {
            QuorumState::Collecting
        } else {
            QuorumState::Unreachable
        },
        command: None,
        decision_verb: None,
        since: Micros::ZERO,
    }
}

impl ClusterView {
    /// Returns the quorum shown in the network component of `node`.
    pub fn vote_count_near(&self, node: NodeId) -> Option<&QuorumVoteCount> {
        let component = self
            .components
            .iter()
            .find(|component| component.contains(node))?;
        self.vote_counts
            .iter()
            .find(|vote_count| component.contains(vote_count.collector))
    }

    /// Returns the vote count that the status line describes: the coordinator's count, or else the
    /// most recent one.
    pub fn current_vote_count(&self) -> Option<&QuorumVoteCount> {
        match self.summary.coordinator {
            Some(coordinator) => self.vote_count_near(coordinator),
            None => self
                .vote_counts
                .iter()
                .max_by_key(|vote_count| vote_count.since),
        }
    }

    /// Returns the tally of a running node, unless it is complete or differs from the count that
    /// is shown for the node.
    pub fn open_tally(&self, node: NodeId) -> Option<&Tally> {
        let detail = &self.nodes[node.index()];
        let tally = detail
            .view
            .tally
            .as_ref()
            .filter(|tally| is_open(tally) && detail.status != NodeStatus::Down)?;
        let shown = self
            .vote_counts
            .iter()
            .find(|vote_count| vote_count.collector == node);
        shown
            .is_none_or(|vote_count| vote_count.members == tally.yes)
            .then_some(tally)
    }

    /// Makes the status line report a completed quorum for as long as the cluster drawing shows
    /// that quorum. Otherwise the status line would move on to late votes or to the next phase.
    pub(super) fn match_status_to_quorum(&mut self) {
        let shown = self.current_vote_count();
        let Some(quorum) = shown.filter(|quorum| quorum.votes >= quorum.quorum_size) else {
            return;
        };
        if self.summary.tally.is_some() && self.summary.status.kind == StatusKind::Working {
            self.summary.status.body = msg!(
                "status.quorum_reached",
                count = quorum.votes,
                total = quorum.total
            );
            self.summary.tally = None;
        } else if let Some((command, holders)) = self.summary.stored
            && quorum.command == Some(command)
            && quorum.members != holders
            && quorum.members.difference(holders).is_empty()
        {
            self.summary.status.body = msg!(
                "status.committed.beyond_quorum",
                members = quorum.members,
                command = command,
                others = holders.difference(quorum.members).len()
            );
        }
    }
}
