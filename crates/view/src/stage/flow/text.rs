//! The words for a chart's count, rounds and edges.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Response;
use quorate_protocol_api::tally::{Requirement, Subject, Tally};
use quorate_run::describe_response;

use super::Wordings;
use crate::outcome::Attempt;
use crate::stage::count::Count;
use crate::stage::count::traffic::VoteTraffic;
use crate::stage::node_look::is_ballot;

/// Says what the collector has received, and what it needs. A finished count is in the past tense.
pub(super) fn count(count: &Count, has_read_quorums: bool) -> Wordings {
    let tally = &count.attempt.tally;
    let summary = count.summary();
    let needed = needed(tally, has_read_quorums).filter(|_| tally.formed_quorum().is_none());
    let Some(needed) = needed else {
        return summary;
    };
    let with_need = |votes: LocalizedMsg| {
        if count.attempt.is_finished() {
            msg!("flow.count.needed", count = votes, needed = needed.clone())
        } else {
            msg!("flow.count.needs", count = votes, needed = needed.clone())
        }
    };
    let wordings = summary.into_iter().map(with_need);
    wordings.chain([tally.count_label()]).collect()
}

fn needed(tally: &Tally, has_read_quorums: bool) -> Option<LocalizedMsg> {
    if let Some(quorum) = tally.quorum_name() {
        return Some(quorum.into());
    }
    let count = tally.count().required?;
    Some(match (&tally.requirement, tally.subject) {
        (Requirement::Joint { .. }, _) => msg!("flow.needed.joint"),
        (_, Subject::Query { .. }) if has_read_quorums => {
            msg!("flow.needed.read", count = count)
        }
        (_, Subject::WriteBack { .. }) => msg!("flow.needed.write_back", count = count),
        (_, Subject::Store { .. }) if has_read_quorums => {
            msg!("flow.needed.write", count = count)
        }
        (_, subject) if is_ballot(subject) => msg!("flow.needed.votes", count = count),
        _ => msg!("flow.needed.other", count = count),
    })
}

/// Returns the label of a Paxos proposal number, which consists of a round and the proposer's node.
pub(super) fn proposal_number(round: u32, node: NodeId) -> Wordings {
    let ballot = msg!("paxos.ballot", round = round, node = node);
    vec![
        msg!(
            "flow.proposal_number",
            ballot = ballot.clone(),
            round = round,
            node = node
        ),
        msg!(
            "flow.proposal_number.short",
            ballot = ballot,
            round = round,
            node = node
        ),
    ]
}

/// Lists the rounds of an attempt that has several, and ticks off those that are over.
pub(super) fn rounds(attempt: &Attempt, earlier: &[Tally], steps: &[TextKey]) -> Wordings {
    let tally = &attempt.tally;
    let has_next = tally.subject.has_next_round();
    if earlier.is_empty() && !has_next {
        return Vec::new();
    }
    let list = |has_counts: bool| {
        let done = earlier.iter().map(|round| match steps[round.phase] {
            // The count of a prepare round includes the primary, which sends no prepare.
            name if has_counts && !is_ballot(round.subject) => msg!(
                "flow.round.counted",
                round = name,
                count = round.count_label()
            ),
            name => msg!("flow.round.done", round = name),
        });
        let current = match steps[tally.phase] {
            name if attempt.is_won() => msg!("flow.round.done", round = name),
            name => name.into(),
        };
        let next = has_next.then(|| steps[tally.phase + 1].into());
        let rounds = done.chain([current]).chain(next);
        rounds.reduce(|first, second| msg!("flow.rounds", first = first, second = second))
    };
    [true, false].into_iter().filter_map(list).collect()
}

/// Returns the label of the message with which the collector asks for votes.
pub(super) fn broadcast(
    attempt: &Attempt,
    traffic: &VoteTraffic,
    has_read_quorums: bool,
) -> Wordings {
    // A register uses the same two messages for reads and for writes, so their names say too little.
    let register_question = traffic.question.as_ref().filter(|_| has_read_quorums);
    match (attempt.tally.subject, register_question) {
        (Subject::Query { command }, Some(question)) if command.is_write() => {
            return vec![msg!("flow.ask_versions"), question.clone()];
        }
        (Subject::WriteBack { .. }, Some(_)) => {
            return vec![msg!("flow.write_back"), msg!("flow.write_back.short")];
        }
        _ => {}
    }
    if let Some(question) = traffic
        .question
        .clone()
        .filter(|_| attempt.has_decided_alone())
    {
        return vec![
            msg!("flow.background", message = question.clone()),
            question,
        ];
    }
    Vec::from_iter(traffic.question.clone())
}

/// Returns the label of a request. `via` is the node that received it, if that is not the collector.
pub(super) fn forwarded_request(request: LocalizedMsg, via: Option<NodeId>) -> Wordings {
    let detailed = via.map(|node| msg!("flow.request.via", request = request.clone(), node = node));
    detailed.into_iter().chain([request]).collect()
}

/// Says that a request needs a leader. If it was not sent to the candidate, every wording names
/// its `recipient`.
pub(super) fn waiting_request(
    request: LocalizedMsg,
    recipient: Option<NodeId>,
    role: TextKey,
) -> Wordings {
    match recipient {
        Some(node) => {
            let mut wordings = request_elsewhere(request.clone(), node);
            let full = msg!(
                "flow.request.needs_leader.via",
                request = request,
                node = node,
                role = role
            );
            wordings.insert(0, full);
            wordings
        }
        None => vec![
            msg!("flow.request.needs_leader", request = request, role = role),
            msg!("flow.request.needs_leader.short", role = role),
        ],
    }
}

/// Names the recipient of a request that the collector has never heard of.
pub(super) fn request_elsewhere(request: LocalizedMsg, node: NodeId) -> Wordings {
    vec![
        msg!("flow.request.sent_to", request = request, node = node),
        msg!("flow.request.sent_to.short", node = node),
    ]
}

/// Returns the label of a redirect or busy reply. `sender` is the node that sent it, if that is not the
/// collector.
pub(super) fn deferral(response: Response, sender: Option<NodeId>) -> Wordings {
    let reply = describe_response(response, None).label;
    let signed = sender.map(|node| msg!("flow.reply.from", node = node, reply = reply.clone()));
    signed.into_iter().chain([reply]).collect()
}

pub(super) fn replies_needed(count: u8) -> Wordings {
    match count {
        0 | 1 => Vec::new(),
        _ => vec![
            msg!("flow.reply.needed", count = count),
            msg!("flow.reply.needed.short", count = count),
        ],
    }
}

/// Names the node that each client would use, as in "coordinator: node 1 for A, node 3 for B".
pub(super) fn collector_of_each_client(
    role: TextKey,
    contacts: impl Iterator<Item = (ClientId, NodeId)>,
) -> LocalizedMsg {
    let parts =
        contacts.map(|(client, node)| msg!("flow.role.for_client", node = node, client = client));
    let join = |first, second| msg!("stage.and", first = first, second = second);
    let list = parts.reduce(join).expect("the side has clients");
    msg!("flow.result.titled", title = role, result = list)
}
