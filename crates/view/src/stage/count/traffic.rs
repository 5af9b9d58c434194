//! Finds the messages of an attempt in the trace, so that the stage can show why a vote is missing. For
//! example, the collector's *question* (its request for a vote) to node 3 was lost, while the *answer* of
//! node 4 is still in flight.
//!
//! This only explains where messages went. Whether a vote counts is for the tally to say.

use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Response;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::tally::{Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::{Counting, MessageKind};
use quorate_protocol_api::{MessageBody, Protocol as _, SlotContent};
use quorate_run::record::{RecordedMessage, TallyRecord};
use quorate_run::{RequestState, Run};

use crate::facts::lies::Lie;
use crate::facts::messages::{
    MAX_MESSAGES_SEARCHED, arrival_in, first_message_of, message_kind, messages_since,
    recorded_message_view,
};
use crate::facts::{DeliveryStatus, LossReason};
use crate::outcome::{Attempt, AttemptOutcome, AttemptState, Reception};

/// Limits on the messages and tally records that are searched, so that the cost of a chart does not
/// grow with its age.
const MAX_LATEST_MESSAGES_SEARCHED: u32 = 512;
const MAX_RECORDS_SEARCHED: usize = 512;

/// The delivery status of the message on one arrow of the stage, such as that from the collector to a voter.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Transit {
    #[default]
    Unused,
    InFlight,
    Delivered,
    Lost,
    /// The attempt does not use the edge, or what happened on it no longer matters.
    Moot,
}

/// The messages between a collector and its voters.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct VoteTraffic {
    /// The step in which the collector began to count.
    pub first_step: u64,
    pub started_at: Micros,
    /// The earlier phases of the same request, oldest first, such as the promises before the acceptances.
    pub earlier_rounds: Vec<Tally>,
    /// Whether voters have refused an earlier attempt for the same request.
    pub is_second_attempt: bool,
    /// The label of the last of those refusals.
    pub refusal: Option<LocalizedMsg>,
    /// The label of the message that asks for votes.
    pub question: Option<LocalizedMsg>,
    /// The voters that store nothing in the count's slot. They may still hold an equal value from an earlier
    /// write.
    pub without_entry: NodeSet,
    /// The labels of the voters' answers: one if all are the same, and otherwise two of them.
    pub answers: Vec<LocalizedMsg>,
    /// Indexed by node, or empty if the messages are not known.
    exchanges: Vec<Exchange>,
}

/// The collector's message to one node, and that node's answer.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(crate) struct Exchange {
    pub ask: Transit,
    pub answer: Transit,
    /// What the answer says, if there is one.
    pub answer_kind: Option<MessageKind>,
    /// The step in which the answer was sent, if there is one.
    pub answer_send_step: Option<u64>,
    /// The step in which the answer has arrived, if it has.
    pub answer_step: u64,
    /// Why the last of the collector's lost messages was lost.
    pub loss: Option<LossReason>,
}

/// The messages between a client and the cluster.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub(crate) struct ClientTraffic {
    /// The node to which the client last sent the request.
    pub contacted: Option<NodeId>,
    pub request: Transit,
    pub reply: Transit,
    pub response: Option<Response>,
    /// The last answer that has told the client to try again later or elsewhere, and its sender.
    pub deferral: Option<(NodeId, Response)>,
}

impl VoteTraffic {
    pub(crate) fn new(run: &Run, view: &Attempt, counting: Counting) -> VoteTraffic {
        let mut traffic = VoteTraffic {
            first_step: view.step,
            without_entry: without_entry(run, &view.tally),
            started_at: view.since,
            exchanges: vec![Exchange::default(); run.cursor().world.nodes.len()],
            ..VoteTraffic::default()
        };
        traffic.read_history(run, view);
        if traffic.is_second_attempt {
            traffic.refusal = last_refusal(run, view.tally.collector, traffic.first_step);
        }
        traffic.read_messages(run, view, counting);
        if counting == Counting::EveryNode {
            traffic.read_broadcast_votes(run, view);
        }
        traffic
    }

    pub(crate) fn exchange(&self, node: NodeId) -> Exchange {
        self.exchanges
            .get(node.index())
            .copied()
            .unwrap_or_default()
    }

    /// Returns the nodes to which the collector has sent its question.
    pub(crate) fn asked(&self) -> NodeSet {
        let nodes = (0..).map(NodeId).zip(&self.exchanges);
        let asked = nodes.filter(|(_, exchange)| exchange.ask != Transit::Unused);
        asked.map(|(node, _)| node).collect()
    }

    fn read_history(&mut self, run: &Run, view: &Attempt) {
        let tally = &view.tally;
        let records = run
            .trace()
            .tallies
            .of_collector(tally.collector, view.step + 1);
        let mut has_found_start = false;
        for TallyRecord {
            step,
            at,
            tally: earlier,
            ..
        } in records.take(MAX_RECORDS_SEARCHED)
        {
            if earlier.is_same_attempt(tally) {
                // A closed record ends an earlier attempt on the same subject.
                has_found_start |= *step < view.step && !AttemptState::of(earlier).is_open();
                if !has_found_start {
                    (self.first_step, self.started_at) = (*step, *at);
                }
            } else if leads_to(earlier, self.earlier_rounds.first().unwrap_or(tally)) {
                self.earlier_rounds.insert(0, earlier.clone());
            } else if matches!(
                AttemptOutcome::reported(earlier),
                AttemptOutcome::Rejected | AttemptOutcome::Outvoted
            ) || earlier.phase == tally.phase && !earlier.no.is_empty()
            {
                self.is_second_attempt |=
                    tally.request.is_some() && earlier.request == tally.request;
            }
        }
    }

    fn read_messages(&mut self, run: &Run, view: &Attempt, counting: Counting) {
        let tally = &view.tally;
        let closed_at = (!view.is_open()).then_some(view.step);
        // A collector that needs no vote but its own sends the copies afterward.
        let is_asynchronous = closed_at == Some(self.first_step);
        let last_step = closed_at.filter(|_| !is_asynchronous);
        let messages = first_and_last_messages(run, self.first_step, last_step);
        for message in messages.filter(|message| message.key.from == tally.collector.into()) {
            let is_voter = |node: &NodeId| !run.protocol().is_external_service(*node);
            let Some(node) = message.key.to.node().filter(is_voter) else {
                continue;
            };
            let (kind, is_background) = message_kind(run, message);
            let label = || Some(recorded_message_view(run, message).label);
            if !is_asynchronous && closed_at.is_some_and(|step| message.send_step >= step) {
                break;
            }
            let is_question = match (is_background, tally.subject) {
                // A round that needs only the collector's vote ends in the step in which it begins.
                _ if self.is_from_earlier_round(run, message) => false,
                // A leader confirms a read with heartbeats.
                (true, Subject::PreVote { .. } | Subject::Query { .. }) => {
                    message.send_step == self.first_step
                }
                (true, _) => false,
                _ if counting == Counting::EveryNode => true,
                _ => matches!(kind, MessageKind::Proposal | MessageKind::Poll),
            };
            if is_question {
                self.question = self.question.take().or_else(label);
                let exchange = &mut self.exchanges[node.index()];
                exchange.add_question(run, message);
                if counting != Counting::EveryNode
                    && let Some(answer) = exchange.answer_to(run, message)
                {
                    self.add_answer(run, node, answer, message_kind(run, answer).0);
                }
            }
        }
    }

    fn is_from_earlier_round(&self, run: &Run, message: &RecordedMessage) -> bool {
        self.earlier_rounds.iter().any(|round| {
            matches!(&message.body, MessageBody::Protocol(body)
                if run.protocol().describe_message(body).phase == Some(round.phase))
        })
    }

    /// Finds the uncounted votes that the collector has not asked for. For example, each node of PBFT sends
    /// its vote to all others by itself.
    fn read_broadcast_votes(&mut self, run: &Run, view: &Attempt) {
        let tally = &view.tally;
        let position = run.position();
        let Subject::Value { kind, command, .. } = tally.subject else {
            return;
        };
        let messages = run.trace().messages_between(view.since, position.at);
        for (_, message) in messages.take(MAX_MESSAGES_SEARCHED) {
            let (Endpoint::Node(voter), MessageBody::Protocol(body)) =
                (message.key.from, &message.body)
            else {
                continue;
            };
            if message.key.to != tally.collector.into()
                || message.send_step >= position.step
                || run.protocol().command_in(body) != Some(command)
            {
                continue;
            }
            let report = run.protocol().describe_message(body);
            let is_vote = match kind {
                VoteKind::Vote => report.kind == MessageKind::Ack,
                _ => report.phase == Some(tally.phase),
            };
            if is_vote {
                self.add_answer(run, voter, message, MessageKind::Ack);
            }
        }
    }

    fn add_answer(&mut self, run: &Run, node: NodeId, answer: &RecordedMessage, kind: MessageKind) {
        self.exchanges[node.index()].add_answer(run, answer, kind);
        if kind == MessageKind::Ack && self.answers.len() < 2 {
            self.answers.push(recorded_message_view(run, answer).label);
            self.answers.dedup();
        }
    }
}

impl Exchange {
    pub(crate) fn is_yes(self) -> bool {
        self.answer_kind == Some(MessageKind::Ack)
    }

    /// Adds one of the collector's messages. A retry changes nothing until it has come further than
    /// the messages before it, so that the edges do not flicker.
    fn add_question(&mut self, run: &Run, ask: &RecordedMessage) {
        let transit = transit(run, ask);
        self.ask = furthest(self.ask, transit);
        if let (Transit::Lost, DeliveryStatus::Lost(_, reason)) = (transit, ask.status) {
            self.loss = Some(reason);
        }
    }

    /// Returns what the node sent back in the step in which it received `ask`. Returns `None` if a yes from
    /// the node has already arrived, since only a refusal can be replaced by a later answer.
    fn answer_to<'r>(self, run: &'r Run, ask: &RecordedMessage) -> Option<&'r RecordedMessage> {
        let is_final = self.answer == Transit::Delivered && self.is_yes();
        if is_final || transit(run, ask) != Transit::Delivered {
            return None;
        }
        let sent = messages_since(run, ask.status_step);
        let mut sent = sent.take_while(|message| message.send_step == ask.status_step);
        sent.find(|message| message.key.to == ask.key.from)
    }

    /// Adds a node's answer, unless an earlier one has come further. An answer that was lost to a cut link or a
    /// crashed collector is not marked as lost, since those faults have marks of their own, which a repair removes.
    fn add_answer(&mut self, run: &Run, answer: &RecordedMessage, kind: MessageKind) {
        let transit = match (transit(run, answer), answer.status) {
            (
                Transit::Lost,
                DeliveryStatus::Lost(_, LossReason::Cut | LossReason::ReceiverDown),
            ) => Transit::Moot,
            (transit, _) => transit,
        };
        if furthest(self.answer, transit) == transit {
            (self.answer, self.answer_kind) = (transit, Some(kind));
            self.answer_send_step = Some(answer.send_step);
            if transit == Transit::Delivered {
                self.answer_step = answer.status_step;
            }
        }
    }
}

impl ClientTraffic {
    /// Finds out how far a request has come on its way to the cluster, and the reply on its way back. For
    /// example, the request has reached node 1, and the "ok" is still in flight.
    ///
    /// If votes were counted for the request, `counted` has the steps of the first and the last tally. The
    /// reply is looked for from the last one on.
    pub(crate) fn new(
        run: &Run,
        request: &RequestState,
        counted: Option<(u64, u64)>,
    ) -> ClientTraffic {
        let mut traffic = ClientTraffic::default();
        // In a large cluster, the retry that got through may come long after the first messages.
        let trigger = counted.and_then(|(first_step, _)| arrival_in(run, first_step));
        for message in messages_since(run, request.invoke_step).chain(trigger) {
            if matches!(message.body, MessageBody::Request { id, .. } if id == request.id) {
                let transit = transit(run, message);
                // Once a node counts for the request, what matters is how it got there.
                if counted.is_none() || furthest(traffic.request, transit) == transit {
                    (traffic.contacted, traffic.request) = (message.key.to.node(), transit);
                }
            }
        }
        let replies_from = counted.map_or(request.invoke_step, |(_, last_step)| last_step);
        for message in messages_since(run, replies_from) {
            let response = match message.body {
                MessageBody::Response { id, response } if id == request.id => response,
                _ => continue,
            };
            // A forged reply settles nothing. If the client believes it, its answer is used below.
            if Lie::of(run, message).is_some() {
                continue;
            }
            let transit = transit(run, message);
            if !matches!(response, Response::Redirect(_) | Response::Busy) {
                traffic.reply = furthest(traffic.reply, transit);
                traffic.response = Some(response);
            } else if transit == Transit::Delivered {
                traffic.deferral = message.key.from.node().map(|node| (node, response));
            }
        }
        match Reception::of(run, request, traffic.response) {
            Some(Reception::Ignored) => traffic.reply = Transit::Unused,
            Some(Reception::Believed(response)) => {
                (traffic.reply, traffic.response) = (Transit::Delivered, Some(response));
            }
            None => {}
        }
        traffic
    }
}

fn without_entry(run: &Run, tally: &Tally) -> NodeSet {
    let Some(slot) = tally.subject.slot() else {
        return NodeSet::EMPTY;
    };
    let is_empty = |node: &NodeId| {
        let durable = &run.cursor().world.nodes[node.index()].durable;
        matches!(
            run.protocol().slot_content(durable, slot),
            SlotContent::Empty
        )
    };
    let empty: NodeSet = tally.voters.iter().filter(is_empty).collect();
    // Not every protocol reports what its slots hold.
    if empty == tally.voters {
        NodeSet::EMPTY
    } else {
        empty
    }
}

/// Returns the label of the last refusal that has reached a collector by `step`.
fn last_refusal(run: &Run, collector: NodeId, step: u64) -> Option<LocalizedMsg> {
    let steps = (0..=step).rev().take(MAX_RECORDS_SEARCHED);
    let mut arrivals = steps.filter_map(|step| arrival_in(run, step));
    let refusal = arrivals.find(|message| {
        message.key.to == collector.into() && message_kind(run, message).0 == MessageKind::Rejection
    });
    Some(recorded_message_view(run, refusal?).label)
}

/// Returns whether `earlier` is a previous phase whose quorum allowed `later` to begin.
fn leads_to(earlier: &Tally, later: &Tally) -> bool {
    let is_same_series = match (earlier.subject, later.subject) {
        // A proposer may have had to adopt the value of another request.
        (
            Subject::Promises { round, slot },
            Subject::Value {
                kind: VoteKind::Accept,
                ..
            },
        ) => (round, slot) == (later.subject.term(), later.subject.slot()),
        _ => later.request.is_some() && earlier.request == later.request,
    };
    is_same_series && AttemptState::of(earlier).is_won() && earlier.phase < later.phase
}

/// Returns [`messages_since`] `first_step`, followed by those that were sent just before `last_step` or the
/// cursor. The latter show how an attempt ended if it was stuck for longer than that search covers.
fn first_and_last_messages(
    run: &Run,
    first_step: u64,
    last_step: Option<u64>,
) -> impl Iterator<Item = &RecordedMessage> {
    let end = first_message_of(run, last_step.unwrap_or(run.position().step));
    let unread = first_message_of(run, first_step) + MAX_MESSAGES_SEARCHED as u32;
    let latest = unread.max(end.saturating_sub(MAX_LATEST_MESSAGES_SEARCHED))..end;
    let latest = latest.filter_map(|number| run.trace().message(number));
    messages_since(run, first_step).chain(latest)
}

/// Returns how far a message has come at the cursor. After a rewind, the trace already has the arrival of a
/// message that the stage must still show in flight.
fn transit(run: &Run, message: &RecordedMessage) -> Transit {
    let position = run.position();
    match message.status {
        _ if message.status_step >= position.step => Transit::InFlight,
        DeliveryStatus::Delivered(_) => Transit::Delivered,
        DeliveryStatus::Lost(at, _) if at <= position.at => Transit::Lost,
        _ => Transit::InFlight,
    }
}

fn furthest(a: Transit, b: Transit) -> Transit {
    let rank = |transit: &Transit| match transit {
        Transit::Unused | Transit::Moot => 0,
        Transit::InFlight => 1,
        Transit::Lost => 2,
        Transit::Delivered => 3,
    };
    std::cmp::max_by_key(a, b, rank)
}
