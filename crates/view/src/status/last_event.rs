//! Reports the last event in manual mode, where the user causes every event with a click.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::{MessageKind, TallyView};
use quorate_run::record::RecordedMessage;
use quorate_run::tallies::Tallies;
use quorate_run::{Run, describe_action, endpoint_label};
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::observer::{DeliveryStatus, SimEvent};

use super::StatusLine;
use crate::facts::messages::{messages_since, recorded_message_view};
use crate::outcome::{Activity, Commit, RequestProgress};
use crate::wording::{Statement, sentences};

/// The last event before the cursor. A message is reported when it arrives, not when it sets off.
#[derive(Clone, PartialEq, Debug)]
pub enum LastEvent {
    Delivered {
        key: MessageKey,
        label: LocalizedMsg,
        /// The tally that counted the message as a vote, unless another line of the status reports it.
        count: Option<Box<TallyView>>,
    },
    /// The receiver of a message has answered it with a rejection.
    Refused {
        key: MessageKey,
        label: LocalizedMsg,
        reply: LocalizedMsg,
    },
    /// The message has reached a node that is paused or busy, and waits there. The run records no arrival
    /// yet.
    Queued {
        key: MessageKey,
        label: LocalizedMsg,
    },
    /// The message has reached a crashed node or a full queue.
    Lost {
        key: MessageKey,
        label: LocalizedMsg,
    },
    TimerFired {
        node: NodeId,
        timer: LocalizedMsg,
    },
    Action(Action),
}

impl LastEvent {
    /// Returns the last event, or `None` outside manual mode. `lines` are the other lines of the status.
    pub(super) fn new(run: &Run, lines: &[StatusLine]) -> Option<LastEvent> {
        let trace = run.trace();
        let queued = |key: MessageKey| {
            let mut messages = run.cursor().world.in_flight();
            messages.find(|message| message.key == key && message.deferred)
        };
        let steps = (0..run.position().step).rev();
        let (step, event) = steps
            .map_while(|step| Some((step, trace.event(step)?)))
            .find(|(_, event)| match event.kind {
                SimEvent::Action(Action::Deliver(key)) => queued(key).is_some(),
                // A client is placed as part of a partition.
                SimEvent::Action(Action::PlaceClient { .. }) => false,
                _ => true,
            })
            .filter(|(_, event)| event.is_manual)?;
        match (event.kind.clone(), &event.timer) {
            (SimEvent::Arrived(id), _) => Some(arrival(run, step, trace.message(id)?, lines)),
            (SimEvent::Action(Action::Deliver(key)), _) => {
                let label = recorded_message_view(run, trace.message(queued(key)?.id)?).label;
                Some(LastEvent::Queued { key, label })
            }
            (SimEvent::Action(Action::FireTimer { node, .. }), Some(timer)) => {
                let timer = run.protocol().timer_label(timer);
                Some(LastEvent::TimerFired { node, timer })
            }
            (SimEvent::Action(action), _) => Some(LastEvent::Action(action)),
            (SimEvent::Started | SimEvent::TimerFired(..) | SimEvent::ClientTimerFired(_), _) => {
                unreachable!("in manual mode, only an action fires a timer")
            }
        }
    }

    pub(super) fn describe(&self) -> Statement {
        let ends = |key: &MessageKey| (endpoint_label(key.from), endpoint_label(key.to));
        match self.clone() {
            LastEvent::Delivered { key, label, count } => {
                let (from, to) = ends(&key);
                let mut body = msg!("event.arrived", message = label, from = from, to = to);
                if let Some(view) = count {
                    let title = view.title;
                    let count = view.tally.count_label();
                    body = sentences(body, msg!("status.tally", title = title, count = count));
                }
                (msg!("status.manual.delivered"), body)
            }
            LastEvent::Refused { key, label, reply } => {
                let (from, to) = ends(&key);
                let body = msg!(
                    "status.manual.refused.body",
                    message = label,
                    from = from,
                    to = to,
                    reply = reply
                );
                (msg!("status.manual.refused"), body)
            }
            LastEvent::Queued { key, label } => {
                let (from, to) = ends(&key);
                let body = msg!(
                    "status.manual.queued.body",
                    message = label,
                    from = from,
                    to = to
                );
                (msg!("status.manual.queued"), body)
            }
            LastEvent::Lost { key, label } => {
                let (from, to) = ends(&key);
                let body = msg!("event.lost", message = label, from = from, to = to);
                (msg!("status.manual.lost"), body)
            }
            LastEvent::TimerFired { node, timer } => (
                msg!("status.manual"),
                msg!("event.timer_fired", node = node, timer = timer),
            ),
            LastEvent::Action(Action::Manual(true)) => {
                (msg!("status.manual"), msg!("status.manual.body"))
            }
            LastEvent::Action(action) => (
                msg!("status.manual"),
                msg!("status.phase", name = describe_action(&action)),
            ),
        }
    }
}

/// Describes the event at `step`, in which `message` arrives.
fn arrival(run: &Run, step: u64, message: &RecordedMessage, lines: &[StatusLine]) -> LastEvent {
    let key = message.key;
    let label = recorded_message_view(run, message).label;
    if matches!(message.status, DeliveryStatus::Lost(..)) {
        return LastEvent::Lost { key, label };
    }
    let rejection = messages_since(run, step)
        .filter(|sent| sent.send_step == step && sent.key.to == key.from)
        .map(|reply| recorded_message_view(run, reply))
        .find(|reply| matches!(reply.kind, MessageKind::Rejection | MessageKind::Deferral));
    if let Some(reply) = rejection {
        let reply = reply.label;
        return LastEvent::Refused { key, label, reply };
    }
    let voter = key.from.node();
    let count = voter
        .and_then(|voter| run.trace().tallies.vote_at(step, voter))
        .map(|record| Tallies::new(run).view(record))
        .filter(|view| lines.iter().all(|line| tally_of(line) != Some(view)))
        .map(Box::new);
    LastEvent::Delivered { key, label, count }
}

/// Returns the tally whose count a line gives.
fn tally_of(line: &StatusLine) -> Option<&TallyView> {
    if let StatusLine::Vote(vote) = line {
        return Some(&vote.view);
    }
    let progress = &line.request()?.progress;
    match (progress, progress.activity()) {
        (RequestProgress::Committed(Commit::Quorum(view)), _)
        | (_, Some(Activity::Voting(view))) => Some(view),
        _ => None,
    }
}
