//! Finds the attempt that explains the one on the stage, using only the reported tallies.

use std::cmp::Reverse;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::tally::{Subject, Tally, TallyOutcome, VoteKind};
use quorate_run::Run;
use quorate_run::record::TallyRecord;
use quorate_run::tallies::Tallies;

use super::{QuorumPair, Relation, is_under_way};
use crate::outcome::ballot::{MAX_RECORDS_SEARCHED, first_step, voting_step};
use crate::outcome::overlap::{last_write, read_quorums};
use crate::outcome::{Attempt, AttemptOutcome, Judge};

pub(super) struct PairFinder<'a> {
    pub tallies: &'a Tallies<'a>,
    pub judge: Judge<'a>,
    /// The tallies that are on the stage anyway.
    pub shown: &'a [Attempt],
}

impl<'a> PairFinder<'a> {
    /// Returns a pair that includes one of the attempts `in_focus`, the main attempts of the sides. A
    /// conflict is preferred, and then the newest attempt.
    pub(super) fn find(&self, in_focus: impl Iterator<Item = &'a Attempt>) -> Option<QuorumPair> {
        let pairs = in_focus.filter_map(|main| Some((self.pair_of(main)?, main.step)));
        let best = pairs.max_by_key(|(pair, step)| (pair.relation == Relation::Conflict, *step));
        best.map(|(pair, _)| pair)
    }

    fn pair_of(&self, main: &Attempt) -> Option<QuorumPair> {
        let pair = match main.tally.subject {
            Subject::Query { .. } | Subject::WriteBack { .. } => self.read(main),
            Subject::Request { .. }
            | Subject::Store { .. }
            | Subject::PreVote { .. }
            | Subject::Replies { .. } => None,
            subject if subject.is_election() => self
                .rivals(main)
                .or_else(|| self.succession(main, main.side)),
            _ => self
                .conflict(main)
                .or_else(|| self.succession(main.promises.as_deref().unwrap_or(main), main.side))
                .or_else(|| self.rivals(main)),
        }?;
        let [earlier, later] = pair.counts.each_ref().map(|shown| shown.tally.voters);
        (!earlier.intersection(later).is_empty()).then_some(pair)
    }

    /// Pairs the replies to a read with the last write that had finished when it began.
    fn read(&self, main: &Attempt) -> Option<QuorumPair> {
        let request = self.tallies.run.request(main.tally.request?)?;
        let records = read_quorums(self.tallies, &request, main.tally.collector)?;
        let counts = records.map(|record| self.show(record, main.side));
        Some(self.pair(counts, Relation::Read))
    }

    /// Pairs an election with the last commit before it, and promises with the last commit in their slot. The
    /// nodes in both quorums are the reason why a new leader or proposer cannot lose that commit.
    fn succession(&self, main: &Attempt, side: usize) -> Option<QuorumPair> {
        let subject = main.tally.subject;
        if subject.command().is_some() {
            return None;
        }
        let commit = last_write(self.tallies, main.step, |write| {
            subject.slot().is_none() || write.subject.slot() == subject.slot()
        })?;
        let later = Attempt {
            side,
            ..main.clone()
        };
        let pair = self.pair([self.show(commit, side), later], Relation::Succession);
        // A delayed promise was made before the other vote, and so knows nothing of it.
        let is_in_order = |node| {
            let counts = pair.counts.each_ref();
            let [earlier, later] = counts.map(|count| voting_step(self.tallies.run, count, node));
            earlier
                .zip(later)
                .is_none_or(|(earlier, later)| earlier < later)
        };
        pair.shared().iter().all(is_in_order).then_some(pair)
    }

    fn pair(&self, counts: [Attempt; 2], relation: Relation) -> QuorumPair {
        let mut pair = QuorumPair {
            counts,
            relation,
            double_voters: NodeSet::EMPTY,
            rival_write: None,
        };
        let shared = pair.shared().iter();
        pair.double_voters = shared
            .filter(|node| self.has_voted_twice(&pair, *node))
            .collect();
        pair
    }

    /// Returns whether a node that is in both attempts has given each a vote that it may give to only one.
    fn has_voted_twice(&self, pair: &QuorumPair, node: NodeId) -> bool {
        let run = self.tallies.run;
        let is_forbidden = match pair.relation {
            Relation::Conflict => true,
            Relation::Rivals | Relation::SplitVote => !self.tallies.is_honest(node),
            Relation::Read | Relation::Succession => false,
        };
        let [earlier, later] = pair.counts.each_ref().map(|count| &count.tally);
        // Two proposers' numbers differ even within a round, and an acceptor may accept both.
        let is_one_ballot = earlier.subject.term() == later.subject.term()
            && (!is_proposal(earlier) || earlier.collector == later.collector);
        // A faulty candidate may count a vote that was cast for its attempt in an earlier term.
        let is_cast_for = |count: &Attempt| {
            let step = voting_step(run, count, node);
            !count.tally.subject.is_election()
                || step.is_none_or(|step| step >= first_step(run, count))
        };
        is_forbidden && is_one_ballot && pair.counts.iter().all(is_cast_for)
    }

    fn conflict(&self, main: &Attempt) -> Option<QuorumPair> {
        let other = self.judge.conflict(&main.tally, &[])?;
        Some(self.contest(main, other, Relation::Conflict))
    }

    /// Pairs an attempt with the competing attempt for the same term or slot that has made the most progress.
    fn rivals(&self, main: &Attempt) -> Option<QuorumPair> {
        let own = &main.tally;
        let since = self.start(own, main.step);
        let is_current = |record: &TallyRecord| {
            let other = &record.tally;
            other.outcome.is_open()
                || other.is_decision()
                || other.subject == own.subject
                // Acceptors keep a proposal, and report it, after its proposer has gone.
                || is_proposal(other) && other.subject.term() <= own.subject.term()
                || record.step >= since
        };
        let latest = own.voters.with(own.collector).iter().filter_map(|node| {
            let mut attempts = self.tallies.attempts(node);
            attempts.find(|record| are_rivals(own, &record.tally))
        });
        let other = latest.filter(|it| is_current(it)).max_by_key(|record| {
            let tally = &record.tally;
            let progress = (tally.subject.term(), tally.phase, tally.yes.len());
            (tally.is_decision(), progress, Reverse(tally.collector))
        })?;
        let is_elected = |tally: &Tally| {
            matches!(tally.subject, Subject::Election { .. })
                && tally.outcome == TallyOutcome::Elected
        };
        let relation = if is_elected(own) && is_elected(&other.tally) {
            Relation::Conflict
        } else if self.is_split_vote(main) {
            Relation::SplitVote
        } else {
            Relation::Rivals
        };
        Some(self.contest(main, other, relation))
    }

    /// Returns whether a candidate has been refused, no other can win, and too few votes are left for a new one.
    fn is_split_vote(&self, main: &Attempt) -> bool {
        let own = &main.tally;
        if !matches!(own.subject, Subject::Election { .. })
            || main.outcome != AttemptOutcome::Rejected
        {
            return false;
        }
        let mut left = own.voters;
        let attempts = own
            .voters
            .iter()
            .flat_map(|node| self.tallies.attempts(node));
        for record in attempts.filter(|record| record.tally.subject == own.subject) {
            if record.tally.outcome.is_success() || is_under_way(&self.tallies.view(record)) {
                return false;
            }
            left = left.difference(record.tally.yes);
        }
        !own.is_quorum(left)
    }

    fn contest(&self, main: &Attempt, other: &TallyRecord, relation: Relation) -> QuorumPair {
        // Where every node counts, the stage may already show the rival as another node counts it.
        let is_same_vote = |shown: &&Attempt| {
            let (tally, other) = (&shown.tally, &other.tally);
            tally.subject.command().is_some()
                && (tally.subject, tally.request) == (other.subject, other.request)
                && tally.is_decision() == other.is_decision()
                && tally.collector != main.tally.collector
        };
        let on_stage = self.shown.iter().find(is_same_vote).cloned();
        let rival = on_stage.unwrap_or_else(|| self.show(other, main.side));
        let mut counts = [main.clone(), rival];
        counts.sort_by_cached_key(|shown| {
            let tally = &shown.tally;
            let start = self.start(tally, shown.step);
            (tally.subject.term(), start, tally.collector)
        });
        if relation == Relation::Conflict && main.tally.subject.command().is_some() {
            // Where every node counts, the tally on the stage need not be the first for its value.
            let first = self.judge.first_disputed_command();
            counts.sort_by_key(|shown| (shown.tally.subject.command() != first, shown.step));
        }
        let proposed = rival_proposal(self.tallies.run).filter(|_| relation != Relation::Conflict);
        QuorumPair {
            rival_write: proposed.or_else(|| self.rival_write(&counts)),
            ..self.pair(counts, relation)
        }
    }

    /// Returns the later of two writes that race for one slot, which gets a color of its own. A write that began
    /// after the other was decided is no rival, unless it is decided too.
    fn rival_write(&self, counts: &[Attempt; 2]) -> Option<Command> {
        let [earlier, later] = counts;
        let (first, second) = (earlier.tally.subject.write()?, later.tally.subject.write()?);
        let is_race = if earlier.has_decided() {
            later.has_decided() || self.start(&later.tally, later.step) < earlier.step
        } else {
            !earlier.outcome.is_destroyed()
        };
        (first != second && is_race).then_some(second)
    }

    /// Returns the step at which a tally's request was made, or else that of its first vote. `step` is the step
    /// of the tally itself.
    fn start(&self, tally: &Tally, step: u64) -> u64 {
        let run = self.tallies.run;
        if let Some(request) = tally.request.and_then(|id| run.request(id)) {
            return request.invoke_step;
        }
        let records = run.trace().tallies.of_collector(tally.collector, step + 1);
        let own = records.take_while(|record| record.tally.subject.term() == tally.subject.term());
        let first = own.take(MAX_RECORDS_SEARCHED).last();
        first.map_or(step, |record| record.step)
    }

    /// Returns the attempt of `record` as the stage already shows it, or else judges it and assigns it to `side`.
    fn show(&self, record: &TallyRecord, side: usize) -> Attempt {
        let mut shown = self.shown.iter();
        let on_stage = shown.find(|shown| shown.tally.is_same_attempt(&record.tally));
        on_stage.cloned().unwrap_or_else(|| Attempt {
            side,
            ..self.judge.attempt(record, &[], &[])
        })
    }
}

/// Returns the second write that was proposed for the latest slot, if the nodes are acceptors. They keep it
/// after its count is gone, and other proposers adopt it, so its color cannot depend on the counts on the stage.
pub(super) fn rival_proposal(run: &Run) -> Option<Command> {
    run.protocol().extensions().acceptors?;
    let records = run.trace().tallies.before(run.position().step);
    let tallies = records.take(MAX_RECORDS_SEARCHED).map(|it| &it.tally);
    let proposals = Vec::from_iter(tallies.filter(|it| is_proposal(it)).map(|it| it.subject));
    let slot = proposals.first()?.slot();
    let in_slot = proposals.iter().rev().filter(|it| it.slot() == slot);
    let mut writes = in_slot.filter_map(|it| it.write());
    let first = writes.next()?;
    writes.find(|write| *write != first)
}

/// Returns whether a tally counts the acceptances of a numbered proposal.
fn is_proposal(tally: &Tally) -> bool {
    matches!(tally.subject, Subject::Value { kind, .. } if kind == VoteKind::Accept)
}

/// Returns whether two attempts are for one term or slot, which only one of them may win.
fn are_rivals(own: &Tally, other: &Tally) -> bool {
    let is_other_node = own.collector != other.collector;
    let value = |tally: &Tally| (tally.request, tally.subject.command());
    let is_ballot = matches!(own.subject, Subject::Promises { .. }) || is_proposal(own);
    let is_settled =
        other.is_decision() && (own.is_decision() || other.subject.term() < own.subject.term());
    match own.subject {
        _ if other.yes.is_empty() || other.subject.command() == Some(Command::Noop) => false,
        Subject::Election { .. } | Subject::Epoch { .. } | Subject::LeaderPromises { .. } => {
            is_other_node && other.subject == own.subject
        }
        subject if subject.slot().is_none() || subject.slot() != other.subject.slot() => false,
        // Proposers preempt each other even if they have the same value, until it is chosen.
        _ if is_ballot && !is_settled => is_other_node,
        _ => value(own) != value(other) && !(own.is_decision() && other.is_decision()),
    }
}
