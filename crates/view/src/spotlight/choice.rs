//! Chooses the tallies that the stage shows on each side of a partition.
//!
//! A side shows the tally of its latest request, which stays until the next request has one. A
//! second tally is a rival of that request, or a vote that no client asked for, such as an election.

use std::cmp::Reverse;

use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::tally::{Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::QuorumState;
use quorate_run::record::{MarkerEvent, TallyRecord};
use quorate_run::tallies::Tallies;
use quorate_run::{Fate, RequestState, Run};
use quorate_sim::action::Action;

use super::tally::arrivals;
use super::{ShownTally, Verdict, is_under_way};
use crate::Side;

/// The number of tallies that one side can show.
const MAX_TALLIES_PER_SIDE: usize = 2;
/// The number of a side's most recent internal votes that compete for a place.
const MAX_INTERNAL_VOTES: usize = 64;

/// Returns the step and time of the last action that cut links between nodes.
fn last_cut(run: &Run) -> Option<(u64, Micros)> {
    let steps = run.cursor().world.steps();
    let markers = run.trace().markers.iter().rev();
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
    cut.map(|marker| (marker.step, marker.at))
}

/// The attempts on one side that are recent enough to be shown, newest first.
struct SideAttempts<'a> {
    nodes: NodeSet,
    for_requests: Vec<&'a TallyRecord>,
    /// Elections and other votes that no client asked for.
    internal: Vec<&'a TallyRecord>,
}

/// Chooses among the tallies at a run's cursor.
pub(super) struct TallyChooser<'a> {
    run: &'a Run,
    tallies: &'a Tallies<'a>,
}

impl<'a> TallyChooser<'a> {
    pub(super) fn new(tallies: &'a Tallies<'a>) -> TallyChooser<'a> {
        TallyChooser {
            run: tallies.run,
            tallies,
        }
    }

    /// Returns the tallies of each side, the most important first. `requests` are the recent
    /// requests, newest first.
    pub(super) fn choose_all(
        &self,
        sides: &[Side],
        requests: &[RequestState],
        in_focus: &[RequestState],
    ) -> Vec<ShownTally> {
        let run = self.run;
        let first_step = requests
            .last()
            .map_or(u64::MAX, |oldest| oldest.invoke_step);
        let history = &run.trace().tallies;
        let recent = history.attempts_since(first_step, run.cursor().world.steps());
        let mut for_requests: Vec<&TallyRecord> = recent
            .filter(|record| record.tally.request.is_some())
            .filter(|record| self.tallies.is_honest(record.tally.collector))
            .collect();
        let last_cut = (sides.len() > 1).then(|| last_cut(run)).flatten();
        let (cut_step, cut_at) = last_cut.unwrap_or_default();
        // A partition can strand a write that was committed just before it, with all of its votes.
        let is_stranded = |record: &TallyRecord| {
            let tally = &record.tally;
            let is_acknowledged_later = |request: &RequestState| {
                Some(request.id) == tally.request
                    && request.answered.is_none_or(|(at, _)| at > cut_at)
            };
            tally.is_decision()
                && requests.iter().any(is_acknowledged_later)
                && sides
                    .iter()
                    .any(|side| tally.yes.difference(side.nodes).is_empty())
        };
        // When every node counts votes, some may still be counting for what was committed earlier.
        let settled: Vec<Option<RequestId>> = for_requests
            .iter()
            .filter(|record| record.step < cut_step && record.tally.is_decision())
            .filter(|record| !is_stranded(record))
            .map(|record| record.tally.request)
            .collect();
        for_requests.retain(|record| !settled.contains(&record.tally.request));

        let mut shown = Vec::new();
        for (index, side) in sides.iter().enumerate() {
            // A tally that finished before a partition says nothing about its sides.
            let is_current = |record: &&TallyRecord| {
                side.nodes.contains(record.tally.collector)
                    && (record.step >= cut_step
                        || record.tally.outcome.is_open()
                        || is_stranded(record))
            };
            let internal = self.internal_attempts(side.nodes);
            let mut attempts = SideAttempts {
                nodes: side.nodes,
                for_requests: for_requests.iter().copied().filter(is_current).collect(),
                internal: internal.filter(is_current).collect(),
            };
            attempts.internal.sort_by_key(|record| Reverse(record.step));
            let chosen = self.choose(&attempts, requests, in_focus).into_iter();
            shown.extend(chosen.enumerate().map(|(priority, record)| ShownTally {
                side: index,
                priority,
                ..self.show(record, &attempts.for_requests)
            }));
        }
        shown
    }

    /// Returns the internal votes of the running nodes. The votes of a node disappear when it
    /// crashes, but must not uncover the finished ones that its last success had replaced.
    fn internal_attempts(&self, nodes: NodeSet) -> impl Iterator<Item = &'a TallyRecord> {
        let attempts = move |nodes: NodeSet| {
            let records = nodes
                .iter()
                .flat_map(move |node| self.tallies.attempts(node));
            records.filter(|record| record.tally.request.is_none())
        };
        let running = nodes.intersection(self.run.running_nodes());
        let successes =
            attempts(nodes.difference(running)).filter(|record| record.tally.outcome.is_success());
        let since = successes.map(|record| record.step).max().unwrap_or(0);
        attempts(running)
            .filter(move |record| record.step >= since || record.tally.outcome.is_open())
    }

    fn choose(
        &self,
        attempts: &SideAttempts<'a>,
        requests: &[RequestState],
        in_focus: &[RequestState],
    ) -> Vec<&'a TallyRecord> {
        let tally_of = |request: &RequestState| self.of_request(request.id, &attempts.for_requests);
        let mut chosen: Vec<&TallyRecord> = in_focus.iter().filter_map(tally_of).collect();
        // A successful read is not in focus, but its tally is shown. So is that of an earlier write
        // until a request in focus has one.
        let is_shown = |request: &&RequestState| {
            chosen.is_empty() || !request.command.is_write() || in_focus.contains(request)
        };
        let latest = requests.iter().filter(is_shown).find_map(tally_of);
        chosen.splice(0..0, latest);

        let internal = self.internal_vote(&attempts.internal).filter(|record| {
            // Elections that cannot be won add nothing to a request that is stuck with them.
            let is_news = |request: &TallyRecord| {
                record.step > request.step
                    && (record.tally.outcome.is_success() || !self.has_failed(request))
            };
            is_under_way(&self.tallies.view(record)) || latest.is_none_or(is_news)
        });
        match internal {
            Some(vote) if is_under_way(&self.tallies.view(vote)) => {
                chosen.insert(latest.iter().len(), vote);
            }
            vote => chosen.extend(vote),
        }
        // A split vote or a second leader is the news, unless a request is stuck behind it.
        let is_settled = latest.is_none_or(|request| request.tally.outcome.is_success());
        let rivals = internal.and_then(|vote| tied_candidates(vote, &attempts.internal));
        chosen.splice(0..0, rivals.filter(|_| is_settled).into_iter().flatten());
        let conflict = chosen
            .iter()
            .find_map(|record| self.conflict(record, attempts.nodes))
            .filter(|conflict| includes_losses(conflict, in_focus));
        chosen.splice(0..0, conflict.into_iter().flatten());

        let mut distinct: Vec<&TallyRecord> = Vec::new();
        for record in chosen {
            let record = self.acceptances(&record.tally).unwrap_or(record);
            if !distinct.iter().any(|other| std::ptr::eq(*other, record)) {
                distinct.push(record);
            }
        }
        distinct.truncate(MAX_TALLIES_PER_SIDE);
        distinct
    }

    fn of_request(&self, id: RequestId, records: &[&'a TallyRecord]) -> Option<&'a TallyRecord> {
        let attempts = records.iter().copied();
        let attempts = attempts.filter(|record| record.tally.request == Some(id));
        self.steadiest(attempts, |attempts| {
            self.tallies.most_advanced(attempts.into_iter())
        })
    }

    /// Returns the attempt that `select` chooses. One that cannot succeed replaces the failure of an
    /// earlier term only once its votes are in, so that retries do not make the verdict flicker.
    fn steadiest(
        &self,
        attempts: impl Iterator<Item = &'a TallyRecord> + Clone,
        select: impl Fn(Vec<&'a TallyRecord>) -> Option<&'a TallyRecord>,
    ) -> Option<&'a TallyRecord> {
        let best = select(attempts.clone().collect())?;
        let view = self.tallies.view(best);
        if view.state() != QuorumState::Collecting || view.is_reachable() {
            return Some(best);
        }
        let term = best.tally.subject.term();
        let earlier = select(
            attempts
                .filter(|record| record.tally.subject.term() < term)
                .collect(),
        );
        earlier
            .filter(|record| self.has_failed(record))
            .or(Some(best))
    }

    /// Returns the internal vote that is under way, or else the last one that ended.
    fn internal_vote(&self, records: &[&'a TallyRecord]) -> Option<&'a TallyRecord> {
        let is_success = |record: &&TallyRecord| record.tally.outcome.is_success();
        let last_success = records.iter().copied().find(is_success);
        let since = last_success.map_or(0, |record| record.step);
        let later = records
            .iter()
            .copied()
            .take(MAX_INTERNAL_VOTES)
            .filter(|record| {
                record.step >= since && (record.tally.outcome.is_open() || self.has_failed(record))
            });
        let rank = |record: &&TallyRecord| {
            let tally = &record.tally;
            let progress = (tally.subject.term(), tally.phase, tally.yes.len());
            (
                is_under_way(&self.tallies.view(record)),
                progress,
                Reverse(tally.collector),
            )
        };
        let unfinished = self.steadiest(later, |votes| votes.into_iter().max_by_key(rank));
        // The no-op of a new leader only completes its election.
        let is_noop = |record: &&TallyRecord| record.tally.subject.command() == Some(Command::Noop);
        let mut successes = records.iter().copied().filter(is_success);
        unfinished
            .or_else(|| successes.find(|record| !is_noop(record)))
            .or(last_success)
    }

    /// Returns whether all votes are in, and too few nodes can be reached for a quorum.
    fn has_failed(&self, record: &TallyRecord) -> bool {
        let view = self.tallies.view(record);
        view.state() == QuorumState::Unreachable && !view.is_reachable()
    }

    /// Returns the last decision of a tally's collector and the quorum with which another node on
    /// its side committed a different value in the same slot.
    fn conflict(&self, shown: &TallyRecord, side: NodeSet) -> Option<[&'a TallyRecord; 2]> {
        self.run.cursor().monitor.violation(PropertyId::Agreement)?;
        let value = |tally: &Tally| (tally.request, tally.subject.command());
        let collector = shown.tally.collector;
        let mut own = self.tallies.attempts(collector);
        let own = own.find(|record| record.tally.is_decision())?;
        let slot = own.tally.subject.slot()?;
        let others = side.without(collector).iter();
        let others = others.flat_map(|node| self.tallies.attempts(node));
        let conflicting = others.filter(|record| {
            let tally = &record.tally;
            tally.is_decision()
                && tally.subject.slot() == Some(slot)
                && value(tally) != value(&own.tally)
        });
        Some([own, conflicting.max_by_key(|record| record.step)?])
    }

    fn show(&self, record: &TallyRecord, for_requests: &[&'a TallyRecord]) -> ShownTally {
        let tally = &record.tally;
        let is_peer = |other: &&&TallyRecord| {
            let other = &other.tally;
            (other.subject, other.request) == (tally.subject, tally.request)
                && other.collector != tally.collector
                && other.subject.slot().is_some()
        };
        let peers = for_requests.iter().filter(is_peer);
        let write = tally.request.and_then(|id| self.run.fate(id));
        let (view, fate) = (self.tallies.view(record), write.map(|write| write.fate));
        let verdict = match (Verdict::of(&view, fate), self.unchallenged_leader(tally)) {
            (Verdict::Counting, Some(leader)) => Verdict::Unsupported { leader },
            (verdict, _) => verdict,
        };
        ShownTally {
            view,
            side: 0,
            priority: 0,
            verdict,
            succession: None,
            arrivals: arrivals(self.run, tally, record.step),
            promises: self
                .promises(tally)
                .map(|promises| Box::new(self.show(promises, &[]))),
            fate,
            peers: peers.map(|peer| self.tallies.view(peer)).collect(),
        }
    }

    /// Returns the leader that everyone else follows, if a tally is one node's call for a new view.
    /// Nodes do not answer such a call, but join it only if they suspect the leader too.
    fn unchallenged_leader(&self, tally: &Tally) -> Option<NodeId> {
        if !matches!(tally.subject, Subject::ViewChange { .. }) {
            return None;
        }
        let is_changing = |node: NodeId| {
            let mut attempts = self.tallies.attempts(node).map(|record| &record.tally);
            attempts.any(|other| other.subject.is_election() && other.outcome.is_open())
        };
        let others = self.run.running_nodes().without(tally.collector);
        let leader = self
            .run
            .newest_leader()
            .filter(|leader| others.contains(*leader));
        leader.filter(|_| !others.iter().any(is_changing))
    }

    /// Returns the second phase of a Paxos round, whose card includes the first. It is for another
    /// request if the proposer had to adopt a value.
    fn acceptances(&self, promises: &Tally) -> Option<&'a TallyRecord> {
        let Subject::Promises { round, slot } = promises.subject else {
            return None;
        };
        self.tallies.attempts(promises.collector).find(|record| {
            matches!(
                record.tally.subject,
                Subject::Value { kind: VoteKind::Accept, term, slot: accepted, .. }
                    if term == round && Some(accepted) == slot
            )
        })
    }

    fn promises(&self, accepts: &Tally) -> Option<&'a TallyRecord> {
        let Subject::Value {
            kind: VoteKind::Accept,
            term: round,
            slot,
            ..
        } = accepts.subject
        else {
            return None;
        };
        let slot = Some(slot);
        let mut attempts = self.tallies.attempts(accepts.collector);
        attempts.find(|record| record.tally.subject == Subject::Promises { round, slot })
    }
}

/// Returns whether each lost write among `requests` has one of the `records`. If not, the stage would
/// name another loss than the status.
fn includes_losses(records: &[&TallyRecord], requests: &[RequestState]) -> bool {
    let mut lost = requests
        .iter()
        .filter(|request| request.write_fate() == Some(Fate::Lost));
    lost.all(|request| {
        records
            .iter()
            .any(|record| record.tally.request == Some(request.id))
    })
}

/// Returns an election together with another of the same term that has fared equally well.
fn tied_candidates<'a>(
    election: &'a TallyRecord,
    records: &[&'a TallyRecord],
) -> Option<[&'a TallyRecord; 2]> {
    let standing = |tally: &Tally| (tally.subject, tally.outcome, tally.yes.len());
    let own = &election.tally;
    let rival = records.iter().copied().find(|other| {
        other.tally.collector != own.collector && standing(&other.tally) == standing(own)
    })?;
    let is_contested = matches!(own.subject, Subject::Election { .. }) && own.yes.len() > 1;
    is_contested.then_some([election, rival])
}
