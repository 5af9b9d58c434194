//! Derives the status from the facts, the diagnosis and the violations.

use quorate_core::ids::NodeSet;
use quorate_core::op::{Command, Response};
use quorate_protocol_api::tally::Outcome;
use quorate_protocol_api::view_model::TallyView;
use quorate_run::probe::{Diagnosis, Outlook};
use quorate_run::{Fate, PropertyState, PropertyStatus, WriteFate};

use super::facts::{RequestFacts, Risk, StatusFacts};
use super::{
    Advice, Commit, DiscardCause, Obstacle, Progress, Status, StatusKind, StatusLine, Tolerance,
};

/// Reports, in order of priority, a lost write, a violated guarantee, and the latest requests or
/// the condition of the cluster.
pub(super) fn derive_status(
    facts: StatusFacts,
    diagnosis: Option<&Diagnosis>,
    properties: &[PropertyState],
) -> Status {
    let diagnosis = diagnosis.filter(|diagnosis| !diagnosis.not_applicable);
    let violation = properties
        .iter()
        .find(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let lost = facts.lost.map(|write| StatusLine::Request {
        id: write.id,
        command: write.command,
        progress: Progress::Lost {
            replaced_by: write.fate.and_then(|fate| fate.replaced_by),
        },
    });
    let (rest, advice) = match violation {
        Some(violation) => (vec![StatusLine::Violated(violation.clone())], None),
        None => (
            ordinary_lines(&facts, diagnosis),
            diagnosis.and_then(|diagnosis| advice(&facts, diagnosis)),
        ),
    };
    let second = rest.into_iter().filter(|line| Some(line) != lost.as_ref());
    Status {
        lines: lost.clone().into_iter().chain(second).take(2).collect(),
        advice,
        vocabulary: facts.vocabulary,
    }
}

fn ordinary_lines(facts: &StatusFacts, diagnosis: Option<&Diagnosis>) -> Vec<StatusLine> {
    let mut requests: Vec<(&RequestFacts, Progress)> = facts
        .requests
        .iter()
        .map(|request| (request, progress(request, facts, diagnosis)))
        .collect();
    // The order does not change when a partition heals, as long as the larger side succeeded.
    requests.sort_by_key(|(request, progress)| {
        let has_succeeded = progress.kind() == StatusKind::Committed;
        (request.side, !has_succeeded, request.state.id.client)
    });
    // A rejection does not name its request, so a second one would repeat the line.
    requests.dedup_by(|(_, second), (_, first)| {
        matches!(first, Progress::Blocked(Some(Obstacle::Rejected(_)))) && first == second
    });
    let condition = match (&requests[..], cluster_condition(facts, diagnosis)) {
        ([], condition) => condition.or(Some(StatusLine::Ready {
            leader: facts.leader,
        })),
        // A failover is what destroys such a write, so the warning stays.
        ([(_, Progress::Committed(Commit::Exposed(_)))], Some(StatusLine::Vote(_))) => None,
        // A single request that has succeeded, or that only waits, says less than the condition.
        ([(_, Progress::Sent | Progress::Waiting { .. } | Progress::Read(_))], condition) => {
            condition
        }
        ([(_, progress)], condition) if progress.kind() == StatusKind::Committed => condition,
        _ => None,
    };
    let lines = requests
        .into_iter()
        .map(|(request, progress)| StatusLine::Request {
            id: request.state.id,
            command: request.state.command,
            progress,
        });
    condition.map_or_else(|| lines.collect(), |condition| vec![condition])
}

/// Returns what keeps the cluster from serving requests at the moment, if anything.
fn cluster_condition(facts: &StatusFacts, diagnosis: Option<&Diagnosis>) -> Option<StatusLine> {
    if facts.running.is_empty() {
        Some(StatusLine::AllDown)
    } else if diagnosis.is_some_and(|diagnosis| diagnosis.blocked) {
        Some(StatusLine::Unavailable)
    } else if let Some(view) = &facts.internal_vote {
        Some(StatusLine::Vote(view.clone()))
    } else {
        (facts.has_leader && facts.leader.is_none()).then_some(StatusLine::NoLeader)
    }
}

fn progress(
    request: &RequestFacts,
    facts: &StatusFacts,
    diagnosis: Option<&Diagnosis>,
) -> Progress {
    let response = request.state.answered.map(|(_, response)| response);
    let Some(write) = request
        .state
        .fate
        .filter(|write| write.fate != Fate::Pending)
    else {
        let has_fate = request.state.fate.is_some();
        return match response {
            Some(Response::Done { value }) if !request.state.command.is_write() => {
                Progress::Read(value)
            }
            Some(Response::Done { .. } | Response::Swapped { .. }) => {
                Progress::Acknowledged { has_fate }
            }
            Some(Response::Failed) if !has_fate => Progress::Failed,
            Some(_) => Progress::TimedOut {
                obstacle: final_obstacle(request),
                has_fate,
            },
            None => open_progress(request, facts, diagnosis),
        };
    };
    match write.fate {
        Fate::Lost => Progress::Lost {
            replaced_by: write.replaced_by,
        },
        Fate::Discarded => Progress::Discarded {
            cause: discard_cause(request, write, facts),
            lacks_quorum: request.shortage.is_some(),
            is_client_unaware: response == Some(Response::Indeterminate),
        },
        _ => Progress::Committed(commit(request, response)),
    }
}

/// Returns the progress of a request whose client is waiting.
fn open_progress(
    request: &RequestFacts,
    facts: &StatusFacts,
    diagnosis: Option<&Diagnosis>,
) -> Progress {
    let open = request.tally.as_ref();
    let open = open.filter(|view| view.tally.outcome.is_open());
    // A node that voted against this attempt may vote for the next one.
    let hears_quorum = |view: &TallyView| {
        let tally = &view.tally;
        tally.is_quorum(tally.yes.union(tally.no).union(view.possible))
    };
    let is_outvoted = |view: &&TallyView| {
        let tally = &view.tally;
        !tally.no.is_empty() && !tally.is_quorum(tally.voters.difference(tally.no))
    };
    let rejection = open.filter(is_outvoted).and(facts.rejection_reason.clone());
    let looks_stuck = match open.filter(|view| is_short(view)) {
        Some(view) => !hears_quorum(view) || rejection.is_some(),
        // A read may need fewer nodes than a write.
        None => request.shortage.is_some() && request.state.command.is_write(),
    };
    let prediction = diagnosis.and_then(|diagnosis| is_stuck(request, diagnosis, looks_stuck));
    if prediction.unwrap_or(looks_stuck) {
        // While votes are still on their way, the count of nodes says where they will end.
        let is_final = |view: &TallyView| view.possible.is_empty() || request.shortage.is_none();
        let short = open.filter(|view| is_short(view) && is_final(view));
        let obstacle = rejection
            .map(Obstacle::Rejected)
            .or(short.map(|view| too_few_votes(request, view)))
            .or(request.shortage.map(Obstacle::TooFewNodes))
            .or(request.lacks_leader.then_some(Obstacle::NoLeader));
        Progress::Blocked(obstacle)
    } else if let Some(view) = open {
        Progress::Voting(view.clone())
    } else if let Some(confirmation) = request.confirmation {
        Progress::Confirming(confirmation)
    } else if request.is_in_flight {
        Progress::Sent
    } else {
        Progress::Waiting {
            node: request.processing_node,
        }
    }
}

/// Returns whether the diagnosis predicts that a request gets nowhere without a repair, or `None`
/// if it says nothing about this request.
fn is_stuck(request: &RequestFacts, diagnosis: &Diagnosis, looks_stuck: bool) -> Option<bool> {
    match outlook(request, diagnosis).map(|outlook| outlook.unaided) {
        Some(Fate::Pending) => Some(true),
        // The write may be about to lose to a competing one, which is no fault of the cluster.
        Some(Fate::Discarded) => Some(looks_stuck || diagnosis.blocked),
        Some(Fate::Committed | Fate::Lost) => Some(false),
        None if diagnosis.blocked => Some(true),
        None if diagnosis.request == Some(request.state.command) => Some(diagnosis.stranded),
        None => None,
    }
}

fn outlook<'a>(request: &RequestFacts, diagnosis: &'a Diagnosis) -> Option<&'a Outlook> {
    let mut outlooks = diagnosis.outlooks.iter();
    outlooks.find(|outlook| outlook.id == request.state.id)
}

/// Returns whether a tally has a threshold and has not met it.
fn is_short(view: &TallyView) -> bool {
    let count = view.tally.count();
    count
        .required
        .is_some_and(|required| count.votes < required)
}

/// Quotes the count on the stage, so that the two never differ.
fn too_few_votes(request: &RequestFacts, view: &TallyView) -> Obstacle {
    let shown = request.shown_tally.as_ref().filter(|shown| is_short(shown));
    let view = shown.unwrap_or(view).clone();
    match request.deposed {
        Some((node, successor)) if node == view.tally.collector => {
            Obstacle::StaleLeader { view, successor }
        }
        _ => Obstacle::TooFewVotes(view),
    }
}

/// Returns why a request that its client no longer waits for has not succeeded.
fn final_obstacle(request: &RequestFacts) -> Option<Obstacle> {
    // The collector may have missed the votes of nodes that stored the write.
    let stored_on = request
        .state
        .fate
        .map_or(NodeSet::EMPTY, |write| write.peak_holders);
    let short = request.tally.as_ref().filter(|view| {
        is_short(view) && (view.tally.outcome.is_open() || !view.tally.is_quorum(stored_on))
    });
    let shortage = match request.state.answered {
        Some(_) => request.state.shortage,
        None => request.shortage,
    };
    short
        .map(|view| too_few_votes(request, view))
        .or(shortage.map(Obstacle::TooFewNodes))
}

fn discard_cause(request: &RequestFacts, write: WriteFate, facts: &StatusFacts) -> DiscardCause {
    if let (Command::Write { .. }, Some((_, Response::Failed)), Some(reason)) = (
        request.state.command,
        request.state.answered,
        facts.refusal_reason,
    ) {
        return DiscardCause::Refused(reason);
    }
    let replacement = write.replaced_by.filter(|command| command.is_write());
    let was_outvoted = |view: &TallyView| view.tally.outcome == Outcome::Rejected;
    let obstacle = final_obstacle(request);
    match (obstacle, replacement) {
        (_, Some(command)) if request.tally.as_ref().is_some_and(was_outvoted) => {
            DiscardCause::Replaced(command)
        }
        (Some(obstacle), _) => DiscardCause::Obstacle(obstacle),
        (None, Some(command)) => DiscardCause::Replaced(command),
        (None, None) if write.peak_holders.is_empty() => DiscardCause::NeverStored,
        (None, None) => DiscardCause::Other,
    }
}

fn commit(request: &RequestFacts, response: Option<Response>) -> Commit {
    let tally = request.tally.as_ref();
    // A count would mislead if the collector needed no vote but its own.
    let quorum =
        tally.filter(|view| view.tally.outcome == Outcome::Committed && view.tally.yes.len() > 1);
    match (request.risk, quorum) {
        (Some(Risk::MissingFromLeader(leader)), _) => Commit::MissingFromLeader(leader),
        (Some(Risk::Failover), _) => Commit::Exposed(request.holders),
        (Some(Risk::Reorganization(confirmations)), _) => Commit::Provisional { confirmations },
        _ if response == Some(Response::Indeterminate) => Commit::AfterTimeout,
        (None, Some(view)) => Commit::Quorum(view.clone()),
        (None, None) => Commit::Stored(request.holders),
    }
}

/// Prefers advice about a reported write, as long as that write is still pending.
fn advice(facts: &StatusFacts, diagnosis: &Diagnosis) -> Option<Advice> {
    let requests = facts.requests.iter();
    let pending = requests.filter(|request| request.state.write_fate() == Some(Fate::Pending));
    let mut outlooks = pending.filter_map(|request| outlook(request, diagnosis));
    let blocker = diagnosis.blocker;
    let rescue = outlooks.clone().find_map(|outlook| {
        Some(Advice::Rescue {
            id: outlook.id,
            command: outlook.command,
            remedy: outlook.rescue.clone()?,
            blocker,
        })
    });
    if rescue.is_some() {
        return rescue;
    }
    let doomed = outlooks.find(|outlook| outlook.is_doomed);
    if diagnosis.blocked {
        let mut requests = facts.requests.iter();
        let is_discarded =
            requests.any(|request| request.state.write_fate() == Some(Fate::Discarded));
        return diagnosis.remedy().map(|remedy| Advice::Restore {
            remedy,
            blocker,
            write_again: is_discarded || doomed.is_some(),
        });
    }
    match doomed {
        Some(&Outlook { id, command, .. }) => Some(Advice::Doomed { id, command }),
        None => availability(diagnosis),
    }
}

fn availability(diagnosis: &Diagnosis) -> Option<Advice> {
    let tolerance = match diagnosis.tolerated_failures {
        _ if !diagnosis.critical.is_empty() => Some(Tolerance::Critical(diagnosis.critical)),
        0 => None,
        count => Some(Tolerance::Failures {
            count,
            all_up: diagnosis.all_up,
        }),
    };
    let serving = diagnosis.accepting;
    (tolerance.is_some() || !serving.is_empty()).then_some(Advice::Available {
        serving,
        only_elects: diagnosis.only_elects,
        tolerance,
    })
}
