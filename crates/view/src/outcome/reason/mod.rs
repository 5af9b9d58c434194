//! Why a request has its outcome.
//!
//! A reason is given only where the run shows it. In the sentence, it replaces the bare number of votes.

mod chains;
mod faults;
mod jobs;
mod quorum;
mod reads;
mod rivals;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::tally::TallyOutcome;
use quorate_protocol_api::view_model::TallyView;
use quorate_run::outlook::Obstacle;
use quorate_run::{RequestState, Run};

use super::attempt_judge::{has_collector_crashed, is_chosen};
use super::{
    Activity, ClientOutcome, Commit, DiscardCause, Judge, Missing, RequestProgress, StaleLeader,
};

/// The cause that the sentence gives for a request's outcome, as in "With 3 nodes down, …".
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Reason {
    /// A quorum was enough, so the write did not wait for the other voters, although they could have answered.
    /// The payload is their number.
    DidNotWait(u8),
    /// The write has got its quorum while faults kept some voters from answering.
    DidWithout {
        missing: Missing,
        /// Whether the quorum needed the vote of every remaining voter.
        is_just_enough: bool,
    },
    /// The write had no quorum until these nodes could be reached again, and voted.
    WaitedFor {
        nodes: NodeSet,
        /// Whether all of them had crashed or were paused, and not only cut off.
        were_stopped: bool,
    },
    /// Faults keep away all voters that have not voted yes.
    OthersAbsent {
        missing: Missing,
        /// The nodes that have crashed after their yes, and so are not among the missing ones.
        crashed_voters: NodeSet,
    },
    /// The quorum includes these nodes, which crashed after they had voted.
    VotersDown(NodeSet),
    /// The collector, the payload, is paused, so more votes may have been cast than it has counted.
    CollectorPaused(NodeId),
    /// The collector, the payload, crashed before it had a quorum.
    CollectorCrashed(NodeId),
    /// The proposer, the payload, crashed before it had a quorum, but its proposals are still arriving.
    CrashUnnoticed(NodeId),
    /// The write was sent on to the node that `follower` took for the leader, and never arrived.
    ForwardLost { follower: NodeId, leader: NodeId },
    /// The write is decided, although the count on the stage has too few votes.
    Uncounted {
        evidence: Evidence,
        has_collector_crashed: bool,
    },
    /// The client waits for `node`, or is redirected to it as the leader, but the link between them is cut.
    ClientCutOff { client: ClientId, node: NodeId },
    /// The client has been redirected to `node`, but the link between them is cut.
    RedirectedPastCut { client: ClientId, node: NodeId },
    /// Messages between these nodes have been lost since the request began, on links that are still cut.
    MessagesLost(NodeSet),
    /// The client has `chosen` some of the replicas, and faults keep the `absent` ones from answering.
    ChosenAbsent { chosen: NodeSet, absent: NodeSet },
    /// The client waits for a node that is paused.
    RecipientPaused { client: ClientId, node: NodeId },
    /// This node has answered a read with "busy", and there is no leader.
    TurnedAway(NodeId),
    /// The request is a read, and the protocol does not support reads.
    NoReads,
    /// The probe has tried every repair, and none gets the request answered.
    NoRepair,
    /// The client has given up on a value that is already chosen, so its outcome is not open.
    GaveUpOnChosen(ClientId),
    /// A node has answered that it cannot tell the outcome, so the client has stopped waiting without a timeout.
    NoOutcome(ClientId),
    /// One of the `promisers` has reported `value`, which the proposer must prefer to that of the request.
    Adopted {
        proposer: NodeId,
        promisers: NodeSet,
        value: Command,
        is_chosen: bool,
    },
    /// Another node collects votes for a rival write in the same slot. The payload is the rival.
    Contested(Command),
    /// A rival write took the slot in which the request was first proposed, so the request moved to a later
    /// slot. The payload is the rival.
    SlotTaken(Command),
    /// Like `SlotTaken`, but `winner` had committed before the request began, and `proposer` had not learned that.
    SlotMissed { proposer: NodeId, winner: Command },
    /// Every copy of the write has been overwritten, and its client still waits.
    Overwritten,
    /// The write is a job. `redelivery` has the node that did not acknowledge it, and the one that got it next.
    Job {
        redelivery: Option<(NodeId, NodeId)>,
        state: JobState,
    },
    /// This confirmed payment has spent the coin that the write would spend.
    CoinSpent(Command),
    /// These nodes follow a chain that lacks the write, and is longer than any that has it.
    LongerChain(NodeSet),
    /// The write was accepted by a leader that another has replaced.
    StaleLeader(StaleLeader),
    /// The given node is not running, but keeps its lease until the lease expires.
    LeaseHeld(NodeId),
    /// Another node's lease has expired, which let the request go ahead.
    LeaseExpired,
    /// The read has found the last write, because these nodes are in the quorums of both.
    QuorumsOverlap(NodeSet),
    /// The read has missed the given write, because no node is in the quorums of both.
    QuorumsDisjoint(Command),
    /// This leader has answered the read once a quorum had confirmed that it still leads.
    LeaderConfirmed(NodeId),
    /// The read has taken a slot of the log, like a write.
    ReadInLog,
    /// This node has answered the read as soon as it arrived.
    ReadLocally(NodeId),
    /// The read had to wait until a write in doubt, the payload, was aborted.
    DoubtEnded(Command),
}

/// What has decided a write, if the count on the stage has not.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Evidence {
    /// The given node has counted a quorum for the write.
    CountedBy(NodeId),
    /// A quorum has accepted the write, which is all that Paxos requires.
    Accepted,
    /// A quorum has stored the write. The payload is the number of nodes that did.
    Stored(u8),
}

/// What a job has done to the data.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobState {
    /// Nothing yet.
    Queued,
    Applied,
    /// It has been applied, and a duplicate of it has been skipped.
    Skipped,
}

impl Reason {
    /// Returns whether the progress of the request would be misread without this reason. For example, a
    /// count of "2 of 5" suggests that three nodes have not voted, but its collector may have been paused.
    pub fn is_correction(self) -> bool {
        !matches!(
            self,
            Reason::DidNotWait(_)
                | Reason::DidWithout { .. }
                | Reason::WaitedFor { .. }
                | Reason::OthersAbsent { .. }
                | Reason::Contested(_)
                | Reason::LeaseExpired
                | Reason::Job {
                    state: JobState::Applied | JobState::Skipped,
                    ..
                }
                | Reason::QuorumsOverlap(_)
                | Reason::QuorumsDisjoint(_)
                | Reason::LeaderConfirmed(_)
                | Reason::ReadInLog
                | Reason::ReadLocally(_)
                | Reason::DoubtEnded(_)
        )
    }
}

impl Judge<'_> {
    /// Returns the reason for a request's `progress`, if the run shows one. `attempt` is the tally that
    /// represents the request.
    pub(super) fn reason(
        self,
        request: &RequestState,
        progress: &RequestProgress,
        attempt: Option<&TallyView>,
    ) -> Option<Reason> {
        let run = self.run;
        let adopted = || rivals::adopted_value(self.tallies, request);
        match progress {
            RequestProgress::UnderWay(activity) | RequestProgress::NotShownYet(activity) => {
                match activity {
                    Activity::Voting(attempt) => faults::stopped_collector(run, attempt)
                        .or_else(adopted)
                        .or_else(|| {
                            uncounted(run, request, attempt)
                                .filter(|_| is_chosen(run, &attempt.tally))
                        })
                        .or_else(|| rivals::successor_without(run, request, attempt))
                        .or_else(|| rivals::contest(self.tallies, attempt)),
                    Activity::Waiting { node: Some(node) } => {
                        adopted().or_else(|| rivals::held_lease(run, *node))
                    }
                    Activity::Waiting { node: None } => {
                        let interrupted = attempt.filter(|attempt| {
                            has_collector_crashed(run, attempt) && is_chosen(run, &attempt.tally)
                        });
                        faults::cut_client_link(run, request)
                            .or_else(adopted)
                            .or_else(|| uncounted(run, request, interrupted?))
                            .or_else(|| rivals::overwritten(run, request))
                    }
                    Activity::Sent | Activity::Held(_) | Activity::Confirming { .. } => None,
                }
            }
            RequestProgress::Blocked(obstacle) => {
                faults::interrupted_count(run, request, obstacle.as_ref())
                    .or_else(|| faults::cut_client_link(run, request))
                    .or_else(|| match obstacle {
                        None => faults::paused_recipient(run, request)
                            .or_else(|| faults::absent_replicas(run, request, attempt?))
                            .or_else(|| rivals::successor_without(run, request, attempt?))
                            .or_else(|| self.no_repair(request))
                            .or_else(|| faults::unusable_redirect(run, request))
                            .or_else(|| faults::lost_messages(run, request)),
                        Some(Obstacle::TooFewVotes(attempt)) => {
                            faults::absent_replicas(run, request, attempt)
                                .or_else(|| faults::missing_voters(run, attempt))
                        }
                        Some(Obstacle::NoLeader) => reads::turned_away(run, request),
                        Some(_) => None,
                    })
            }
            RequestProgress::TimedOut { obstacle, .. } => rivals::chosen_value(run, request)
                .or_else(|| faults::interrupted_count(run, request, obstacle.as_ref()))
                .or_else(|| match obstacle {
                    None => answer_without_outcome(run, request)
                        .or_else(|| faults::unusable_redirect(run, request)),
                    Some(_) => None,
                }),
            RequestProgress::Discarded {
                cause: DiscardCause::Reverted,
                ..
            } => None,
            RequestProgress::Discarded { cause, .. } => adopted()
                .or_else(|| chains::spent_coin(run, request))
                .or_else(|| match cause {
                    DiscardCause::NeverStored => faults::lost_forward(run, request),
                    DiscardCause::Other => faults::unnoticed_crash(run, request, attempt?),
                    _ => None,
                }),
            RequestProgress::Committed(commit) => self.reason_for_commit(request, commit, attempt),
            RequestProgress::Read { value, missed } => reads::ended_doubt(run, request)
                .or_else(|| reads::overlap(self.tallies, request, attempt?, *value))
                // What a stale read has missed matters more than the way that it took.
                .or_else(|| reads::way_served(run, request, attempt).filter(|_| missed.is_none())),
            RequestProgress::Failed(_) => reads::unsupported(run, request),
            RequestProgress::InDoubt(_)
            | RequestProgress::Acknowledged { .. }
            | RequestProgress::Reverted { .. }
            | RequestProgress::Lost { .. } => None,
        }
    }

    fn no_repair(self, request: &RequestState) -> Option<Reason> {
        let diagnosis = self.diagnosis?;
        // Only a program can lack a way to recover, and a pending write has repairs of its own.
        let is_hopeless = self.run.protocol().extensions().program.is_some()
            && diagnosis.request == Some(request.command)
            && diagnosis.remedy().is_none();
        is_hopeless.then_some(Reason::NoRepair)
    }

    fn reason_for_commit(
        self,
        request: &RequestState,
        commit: &Commit,
        attempt: Option<&TallyView>,
    ) -> Option<Reason> {
        let run = self.run;
        let uncounted = || uncounted(run, request, attempt?);
        match commit {
            Commit::Quorum(attempt) => faults::cut_client_link(run, request)
                .or_else(|| faults::voters_down(run, attempt))
                .or_else(|| rivals::taken_slot(run, request, attempt))
                .or_else(|| quorum::course(run, request, attempt)),
            Commit::RetriedAfter(_) => {
                uncounted().or_else(|| rivals::taken_slot(run, request, attempt?))
            }
            Commit::Stored => uncounted()
                .or_else(|| rivals::expired_lease(run, request))
                .or_else(|| jobs::progress(run, request)),
            Commit::AfterTimeout | Commit::ReportedFailed | Commit::Unacknowledged => uncounted(),
            Commit::MissingFromLeader(leader) => {
                let stale = StaleLeader::find(run, attempt?.tally.collector)?;
                (stale.successor == *leader).then_some(Reason::StaleLeader(stale))
            }
            Commit::Provisional { .. } => chains::longer_chain(run, request),
            Commit::Indirect(_)
            | Commit::Overtaken(_)
            | Commit::NotSwapped
            | Commit::PartlyDelivered(_)
            | Commit::Exposed(_) => None,
        }
    }
}

fn answer_without_outcome(run: &Run, request: &RequestState) -> Option<Reason> {
    let outcome = ClientOutcome::of_answer(run, run.operation(request.id)?);
    let is_unknown = outcome == ClientOutcome::NodeGaveUp && request.fate.is_none();
    is_unknown.then_some(Reason::NoOutcome(request.id.client))
}

/// Explains a write that is decided, although its attempt has no quorum.
fn uncounted(run: &Run, request: &RequestState, attempt: &TallyView) -> Option<Reason> {
    if attempt.tally.outcome == TallyOutcome::Committed {
        return None;
    }
    let best = run.tally_for(request.id)?.tally;
    let evidence = if best.outcome == TallyOutcome::Committed {
        Evidence::CountedBy(best.collector)
    } else if is_chosen(run, &attempt.tally) {
        Evidence::Accepted
    } else {
        let holders = request.fate?.peak_holders;
        attempt
            .tally
            .is_quorum(holders)
            .then_some(Evidence::Stored(holders.len()))?
    };
    Some(Reason::Uncounted {
        evidence,
        has_collector_crashed: has_collector_crashed(run, attempt),
    })
}
