//! Shows votes accumulating at a collector until they form a quorum.
//!
//! Completed quorums are read from the trace, because a node usually discards its tally as soon as
//! it has one.

use quorate_core::ids::{Micros, NodeId, NodeSet, Peer};
use quorate_core::op::Command;
use quorate_protocols::Note;
use quorate_protocols::view_model::Condition;
use quorate_sim::action::Action;

use super::{Gathering, NodeDetail, Outcome};
use crate::record::{Marked, MarkedWhat, Vote};
use crate::tree::Run;

/// Minimum time for which a completed quorum stays visible.
const SHOWN: Micros = Micros::from_millis(30);
/// How long a vote counts as recent.
const FRESH: Micros = Micros::from_millis(30);
/// Limit on the votes searched for the last quorum.
const LOOKED_AT: usize = 4_000;

impl Run {
    /// Returns the current or most recent quorum formation in each network component, plus any
    /// conflicting quorums.
    pub(crate) fn gatherings(&self, nodes: &[NodeDetail], islands: &[NodeSet]) -> Vec<Gathering> {
        let up = |node: &&NodeDetail| node.condition == Condition::Up;
        let up: NodeSet = nodes.iter().filter(up).map(|node| node.id).collect();
        // Quorums from before a partition say nothing about its components.
        let since = match islands {
            [_, _, ..] => self.cut_at(),
            _ => 0,
        };
        let islands = islands.iter().map(|island| island.intersection(up));
        let on = islands.filter_map(|island| {
            let closed = self.last_quorum(island, since);
            let open = open(nodes, island);
            let is_news = |it: &Gathering| self.here.at.minus(it.since) < SHOWN;
            match open {
                Some(open) if !closed.as_ref().is_some_and(is_news) => Some(self.dated(open)),
                _ => closed,
            }
        });
        let mut on: Vec<Gathering> = on.collect();
        if self.here.monitor.agreement.is_some() {
            let others: Vec<Gathering> = on.iter().filter_map(|it| self.contrary(it)).collect();
            for other in others {
                if on.iter().all(|it| it.by != other.by) {
                    on.push(other);
                }
            }
        }
        on
    }

    /// Returns another node's quorum that decided a different value for the same slot.
    fn contrary(&self, to: &Gathering) -> Option<Gathering> {
        let decided = |vote: &Vote| match self.decision(vote) {
            Some(Note::Decided { slot, decree }) => Some((slot, decree)),
            _ => None,
        };
        let mut own = self
            .votes()
            .filter(|vote| vote.by == to.by && vote.closes());
        let (slot, decree) = own.find_map(decided)?;
        let others = self
            .votes()
            .filter(|vote| vote.by != to.by && vote.closes());
        let mut others = others.filter(|vote| {
            decided(vote).is_some_and(|(other, than)| other == slot && than != decree)
        });
        others.next().map(|vote| self.closed(vote, true))
    }

    /// Returns `true` if there has been a decision and no request since.
    pub(crate) fn has_decided_last(&self) -> bool {
        let steps = self.here.world.steps();
        let mut decisions = self
            .votes()
            .filter(|vote| vote.closes() && self.decides(vote));
        let Some(decision) = decisions.next() else {
            return false;
        };
        let operations = self.branch().record.operations.iter().rev();
        let mut asked = operations.filter(|operation| operation.is_asked_by(steps));
        asked
            .next()
            .is_none_or(|last| last.is_asked_by(decision.step))
    }

    /// Returns the most recent votes before the cursor, newest first.
    pub(crate) fn votes(&self) -> impl Iterator<Item = &Vote> {
        let steps = self.here.world.steps();
        let votes = &self.branch().record.votes;
        let end = votes.partition_point(|vote| vote.step < steps);
        votes.range(..end).rev().take(LOOKED_AT)
    }

    /// Returns the last quorum formed in a component from step `since` on, provided that all its
    /// voters are still in the component.
    fn last_quorum(&self, island: NodeSet, since: u64) -> Option<Gathering> {
        let closed = |vote: &&Vote| vote.closes() && island.contains(vote.by);
        let votes = self.votes().take_while(|vote| vote.step >= since);
        let mut closed = votes.filter(closed);
        let mut last = closed.next()?;
        let decides = self.decides(last);
        // When every node collects votes, show the first of several near-simultaneous quorums.
        for earlier in closed {
            let together = last.at.minus(earlier.at) < SHOWN && earlier.by != last.by;
            if !together || self.decides(earlier) != decides {
                break;
            }
            last = earlier;
        }
        if !last.yes.difference(island).is_empty() {
            return None;
        }
        Some(self.closed(last, decides))
    }

    fn closed(&self, vote: &Vote, decides: bool) -> Gathering {
        Gathering {
            by: vote.by,
            members: vote.yes,
            fresh: self.fresh(vote.by, vote.yes),
            have: vote.have,
            need: vote.need,
            of: vote.of,
            outcome: match decides {
                true => Outcome::Decided,
                false => Outcome::Quorum,
            },
            since: vote.at,
        }
    }

    /// Returns the step of the last action that cut links between nodes.
    fn cut_at(&self) -> u64 {
        let steps = self.here.world.steps();
        let marks = self.branch().record.marks.iter().rev();
        let mut marks = marks.skip_while(|mark| mark.step >= steps);
        let cut = marks.find(|mark| {
            matches!(
                mark.what,
                MarkedWhat::Acted(
                    Action::Cut {
                        from: Peer::Node(_),
                        to: Peer::Node(_),
                        ..
                    } | Action::Split(_)
                        | Action::Isolate(_)
                )
            )
        });
        cut.map_or(0, |mark| mark.step)
    }

    fn decides(&self, vote: &Vote) -> bool {
        self.decision(vote).is_some()
    }

    /// Returns the decision that the collector made after this vote and before counting its next
    /// one.
    fn decision(&self, vote: &Vote) -> Option<Note> {
        let record = &self.branch().record;
        let steps = self.here.world.steps();
        let later = record.votes.partition_point(|one| one.step <= vote.step);
        let mut later = record.votes.range(later..);
        let next = later.find(|one| one.by == vote.by);
        let end = next.map_or(steps, |next| next.step.min(steps));
        let marks = &record.marks;
        let start = marks.partition_point(|mark| mark.step < vote.step);
        // Election votes decide no value, even if the new leader then decides alone.
        let took_the_lead = |mark: &Marked| match mark.what {
            MarkedWhat::Noted(node, Note::Leads { .. }) => node == vote.by,
            _ => false,
        };
        let mut then = marks
            .range(start..)
            .take_while(|mark| mark.step == vote.step || mark.step < end)
            .take_while(|mark| !took_the_lead(mark));
        then.find_map(|mark| match mark.what {
            MarkedWhat::Noted(node, note) if node == vote.by => match note {
                Note::Wrote { .. } => Some(note),
                // A new leader's no-op only commits earlier entries.
                Note::Decided { decree, .. } if decree.command != Command::Nothing => Some(note),
                _ => None,
            },
            _ => None,
        })
    }

    /// Returns the recent votes that `by` counted from `members`, with their times.
    fn fresh(&self, by: NodeId, members: NodeSet) -> Vec<(NodeId, Micros)> {
        let now = self.here.at;
        let recent = self.votes().take_while(|vote| now.minus(vote.at) < FRESH);
        let theirs = recent.filter(|vote| vote.by == by && members.contains(vote.from));
        theirs.map(|vote| (vote.from, vote.at)).collect()
    }

    /// Fills in the vote times of an incomplete formation.
    fn dated(&self, open: Gathering) -> Gathering {
        let fresh = self.fresh(open.by, open.members);
        let last = self.votes().find(|vote| vote.by == open.by);
        Gathering {
            since: last.map_or(Micros::ZERO, |vote| vote.at),
            fresh,
            ..open
        }
    }
}

/// Returns the most promising incomplete tally in a component.
fn open(nodes: &[NodeDetail], island: NodeSet) -> Option<Gathering> {
    let counts = island.iter().filter_map(|node| {
        let tally = nodes[node.index()].face.tally.as_ref()?;
        let counts = !tally.blocks && !tally.yes.is_empty() && !tally.met();
        counts.then_some((node, tally))
    });
    let first = |node| std::cmp::Reverse(node);
    let (by, tally) =
        counts.max_by_key(|(node, tally)| (tally.can(), tally.have(), first(*node)))?;
    Some(Gathering {
        by,
        members: tally.yes,
        fresh: Vec::new(),
        have: tally.have(),
        need: tally.need,
        of: tally.seats_of(tally.members),
        outcome: match tally.can() || !tally.possible.is_empty() {
            true => Outcome::Open,
            false => Outcome::Short,
        },
        since: Micros::ZERO,
    })
}
