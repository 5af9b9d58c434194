//! Describes the reason for the outcome of a request, and the remarks on other writes.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::tally::Tally;
use quorate_run::properties::violations::describe_value;

use super::votes::{counted_part, describe_votes, quorum_name, threshold};
use super::{Clause, Vocabulary, request_name, sentences};
use crate::outcome::{
    Absence, Contrast, Evidence, JobState, MinorityEnding, Missing, Reason, RequestOutcome,
    RequestProgress, Severity, StaleLeader, WriteRemark,
};

impl RequestOutcome {
    /// Describes `reason`, or returns `None` if there is no text for it with this kind of quorum.
    pub(super) fn describe_reason(
        &self,
        reason: Reason,
        vocabulary: &Vocabulary,
    ) -> Option<LocalizedMsg> {
        let request = request_name(self.command);
        let tally = self.attempt.as_ref().map(|view| &view.tally);
        Some(match reason {
            Reason::DidNotWait(count) => {
                threshold(tally?)?;
                let votes = describe_votes(tally?);
                if tally?.needs_majority() {
                    msg!(
                        "reason.majority",
                        votes = votes,
                        request = request,
                        count = count
                    )
                } else {
                    msg!(
                        "reason.quorum",
                        votes = votes,
                        request = request,
                        count = count
                    )
                }
            }
            Reason::DidWithout {
                missing,
                is_just_enough,
            } => {
                threshold(tally?)?;
                let (missing, votes) = (describe_absence(missing), describe_votes(tally?));
                let quorum = quorum_name(tally?.needs_majority());
                if is_just_enough {
                    msg!(
                        "reason.just_enough",
                        missing = missing,
                        request = request,
                        votes = votes,
                        quorum = quorum
                    )
                } else {
                    msg!(
                        "reason.still_enough",
                        missing = missing,
                        request = request,
                        votes = votes,
                        quorum = quorum
                    )
                }
            }
            Reason::WaitedFor {
                nodes,
                were_stopped,
            } => {
                threshold(tally?)?;
                let votes = describe_votes(tally?);
                if were_stopped {
                    msg!(
                        "reason.waited_for",
                        request = request,
                        nodes = nodes,
                        votes = votes
                    )
                } else {
                    msg!(
                        "reason.waited_for.link",
                        request = request,
                        nodes = nodes,
                        votes = votes
                    )
                }
            }
            Reason::OthersAbsent {
                missing,
                crashed_voters,
            } => {
                let shortage = describe_missing(describe_absence(missing), tally?, request)?;
                if crashed_voters.is_empty() {
                    shortage
                } else {
                    sentences(
                        shortage,
                        msg!("reason.crashed_since", nodes = crashed_voters),
                    )
                }
            }
            Reason::VotersDown(nodes) => {
                let votes = describe_votes(tally?);
                msg!(
                    "status.voters_down",
                    request = request,
                    votes = votes,
                    nodes = nodes
                )
            }
            Reason::CollectorPaused(node) => {
                msg!("status.collector_paused", node = node, request = request)
            }
            Reason::CollectorCrashed(node) => {
                msg!("status.collector_crashed", node = node, request = request)
            }
            Reason::CrashUnnoticed(node) => msg!("reason.crash_unnoticed", node = node),
            Reason::ForwardLost { follower, leader } => msg!(
                "reason.forward_lost",
                node = follower,
                leader = leader,
                role = vocabulary.leader
            ),
            Reason::Uncounted {
                evidence,
                has_collector_crashed,
            } => describe_uncounted(evidence, has_collector_crashed, tally?, request),
            Reason::ClientCutOff { client, node } => {
                msg!("status.client_cut_off", client = client, node = node)
            }
            Reason::RedirectedPastCut { client, node } => msg!(
                "reason.redirected_past_cut",
                client = client,
                node = node,
                request = request
            ),
            Reason::MessagesLost(nodes) => {
                msg!("reason.messages_lost", request = request, nodes = nodes)
            }
            Reason::ChosenAbsent { chosen, absent } => msg!(
                "reason.chosen_absent",
                request = request,
                nodes = chosen,
                absent = absent
            ),
            Reason::RecipientPaused { client, node } => {
                msg!("status.recipient_paused", client = client, node = node)
            }
            Reason::TurnedAway(node) => msg!(
                "reason.turned_away",
                node = node,
                request = request,
                role = vocabulary.leader
            ),
            Reason::NoReads => msg!("reason.no_reads", request = request),
            Reason::NoRepair => msg!("reason.no_repair", request = request),
            Reason::GaveUpOnChosen(client) => {
                msg!("status.gave_up_on", client = client, request = request)
            }
            Reason::NoOutcome(client) => {
                msg!("status.no_outcome", client = client, request = request)
            }
            Reason::Adopted {
                proposer,
                promisers,
                value,
                ..
            } => {
                msg!(
                    "status.adopted",
                    nodes = promisers,
                    node = proposer,
                    value = value,
                    request = request
                )
            }
            Reason::Contested(other) => msg!("reason.contested", request = request, other = other),
            Reason::SlotTaken(other) => msg!("reason.slot_taken", other = other, request = request),
            Reason::SlotMissed { proposer, winner } => msg!(
                "reason.slot_missed",
                node = proposer,
                other = winner,
                request = request
            ),
            Reason::Overwritten => msg!(
                "reason.overwritten",
                request = request,
                client = self.id.client
            ),
            Reason::Job { redelivery, state } => describe_job(redelivery, state, request),
            Reason::CoinSpent(other) => msg!("reason.coin_spent", other = other),
            Reason::LongerChain(nodes) => msg!("reason.longer_chain", nodes = nodes),
            Reason::StaleLeader(StaleLeader { node, successor }) => {
                let role = vocabulary.leader;
                msg!(
                    "reason.stale_leader",
                    node = node,
                    role = role,
                    successor = successor,
                    request = request
                )
            }
            Reason::LeaseHeld(node) => msg!("reason.lease_held", node = node, request = request),
            Reason::LeaseExpired => msg!("reason.lease_expired", request = request),
            Reason::QuorumsOverlap(nodes) => msg!(
                "reason.overlap",
                nodes = nodes,
                value = self.describe_value_read()?
            ),
            Reason::QuorumsDisjoint(write) => {
                msg!(
                    "reason.disjoint",
                    write = write,
                    value = self.describe_value_read()?
                )
            }
            Reason::LeaderConfirmed(node) => msg!(
                "reason.leader_confirmed",
                votes = describe_votes(tally?),
                node = node,
                role = vocabulary.leader,
                value = self.describe_value_read()?
            ),
            Reason::ReadInLog => msg!(
                "reason.read_in_log",
                votes = describe_votes(tally?),
                value = self.describe_value_read()?
            ),
            Reason::ReadLocally(node) => msg!(
                "reason.read_locally",
                node = node,
                value = self.describe_value_read()?
            ),
            Reason::DoubtEnded(write) => {
                msg!(
                    "reason.doubt_ended",
                    write = write,
                    value = self.describe_value_read()?
                )
            }
        })
    }

    fn describe_value_read(&self) -> Option<LocalizedMsg> {
        let RequestProgress::Read { value, .. } = self.progress else {
            return None;
        };
        Some(describe_value(self.command.key()?, value))
    }
}

/// Begins a sentence with the voters that a fault keeps away, such as "With 2 nodes down".
fn describe_absence(missing: Missing) -> LocalizedMsg {
    match missing {
        Missing::Absent(Absence::Down, count) => msg!("reason.missing.down", count = count),
        Missing::Absent(Absence::Paused, count) => msg!("reason.missing.paused", count = count),
        Missing::Absent(Absence::CutOff, count) => msg!("reason.missing.cut_off", count = count),
        Missing::Unlinked(count) => msg!("reason.missing.unlinked", count = count),
        Missing::Unheard(count) => msg!("reason.missing.unheard", count = count),
        Missing::DownAndCutOff { down, cut_off } => {
            msg!("reason.missing.mixed", count = down, cut_off = cut_off)
        }
    }
}

fn describe_job(
    redelivery: Option<(NodeId, NodeId)>,
    state: JobState,
    request: LocalizedMsg,
) -> LocalizedMsg {
    let redelivery = redelivery.map(|(from, to)| {
        msg!(
            "reason.job.redelivered",
            node = from,
            request = request.clone(),
            next = to
        )
    });
    let state = match state {
        JobState::Queued => msg!("reason.job.queued", request = request),
        JobState::Applied => msg!("reason.job.applied", request = request),
        JobState::Skipped => msg!("reason.job.skipped"),
    };
    redelivery
        .into_iter()
        .rfold(state, |second, first| sentences(first, second))
}

/// Says that the voters are too few without those that are `missing`.
fn describe_missing(
    missing: LocalizedMsg,
    tally: &Tally,
    request: LocalizedMsg,
) -> Option<LocalizedMsg> {
    let (required, _) = threshold(tally)?;
    let (request, votes) = (counted_part(tally, request), describe_votes(tally));
    Some(if tally.needs_majority() {
        msg!(
            "reason.no_majority",
            missing = missing,
            request = request,
            votes = votes
        )
    } else {
        msg!(
            "reason.no_quorum",
            missing = missing,
            request = request,
            votes = votes,
            count = required
        )
    })
}

fn describe_uncounted(
    evidence: Evidence,
    has_crashed: bool,
    tally: &Tally,
    request: LocalizedMsg,
) -> LocalizedMsg {
    let fact = match evidence {
        Evidence::CountedBy(node) => msg!(
            "reason.uncounted.counted_by",
            node = node,
            request = request
        ),
        Evidence::Accepted => msg!("reason.uncounted.accepted", request = request),
        Evidence::Stored(count) => {
            msg!("reason.uncounted.stored", count = count, request = request)
        }
    };
    let (node, votes) = (tally.collector, describe_votes(tally));
    let count = if has_crashed {
        msg!("reason.uncounted.crashed", node = node, votes = votes)
    } else if tally.subject.has_next_round() {
        msg!("reason.uncounted.earlier_phase", node = node)
    } else {
        msg!("reason.uncounted.behind", node = node, votes = votes)
    };
    sentences(fact, count)
}

impl Contrast {
    /// Returns one clause for each side, from left to right. The first begins with the general
    /// rule that the two writes illustrate.
    pub(crate) fn clauses(&self, vocabulary: &Vocabulary) -> [Clause; 2] {
        let (write, quorum) = &self.decided;
        let decided = msg!(
            "reason.contrast.decided",
            request = request_name(*write),
            decided = vocabulary.decided,
            votes = describe_votes(&quorum.tally)
        );
        let (write, attempt) = &self.undecided;
        let (request, votes) = (request_name(*write), describe_votes(&attempt.tally));
        let undecided = match self.ending {
            MinorityEnding::Blocked => {
                msg!("reason.contrast.blocked", request = request, votes = votes)
            }
            MinorityEnding::TimedOut => msg!(
                "reason.contrast.timed_out",
                request = request,
                votes = votes
            ),
            MinorityEnding::Failed => {
                msg!("reason.contrast.failed", request = request, votes = votes)
            }
            MinorityEnding::Discarded => msg!(
                "reason.contrast.discarded",
                request = request,
                votes = votes
            ),
        };
        let (left, right) = if self.is_minority_left {
            (undecided, decided)
        } else {
            (decided, undecided)
        };
        [
            Clause {
                severity: Severity::Neutral,
                lead: Some(msg!(
                    "reason.contrast",
                    quorum = quorum_name(self.needs_majority)
                )),
                body: Some(left),
            },
            Clause::plain(right),
        ]
    }
}

impl WriteRemark {
    pub(crate) fn describe(&self, vocabulary: &Vocabulary) -> LocalizedMsg {
        match *self {
            WriteRemark::Chosen {
                command,
                ref position,
            } => msg!(
                "status.chosen_unlearned",
                request = request_name(command),
                position = position.clone()
            ),
            WriteRemark::EarlierSlot { write, latest } => {
                msg!("status.earlier_slot", write = write, latest = latest)
            }
            WriteRemark::Overwritten { write, latest } => {
                msg!("status.overwritten", write = write, latest = latest)
            }
            WriteRemark::Refused { write, reason } => {
                msg!("status.refused_since", write = write, reason = reason)
            }
            WriteRemark::Displaced(write) => msg!(
                "status.displaced_since",
                write = write,
                role = vocabulary.leader
            ),
            WriteRemark::NotRelayed { collector, nodes } => {
                msg!("status.not_relayed", nodes = nodes, collector = collector)
            }
            WriteRemark::FewerVoters {
                write,
                voters,
                name,
            } => msg!(
                "status.fewer_voters",
                nodes = voters,
                request = request_name(write),
                name = name
            ),
            WriteRemark::Fenced {
                node,
                write,
                token,
                highest,
            } => msg!(
                "status.fenced",
                node = node,
                write = write,
                token = token,
                highest = highest
            ),
            WriteRemark::Committed(write) => msg!(
                "status.last_write",
                request = request_name(write),
                decided = vocabulary.decided
            ),
            WriteRemark::DiscardedUnnoticed { client, write } => msg!(
                "status.discarded_unnoticed",
                request = request_name(write),
                client = client
            ),
        }
    }
}
