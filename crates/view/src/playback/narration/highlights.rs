//! Chooses the notable events of a run. Those that are outcomes get their words from [`wording`](crate::wording).
//!
//! The narration turns these highlights into stops: times at which a presentation pauses and shows
//! captions. A marker is an entry in the index of notable events that the trace keeps.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, LogCommand, RequestId};
use quorate_protocol_api::inspect::Inspect;
use quorate_run::record::{MarkerEvent, TraceMarker};
use quorate_run::{PropertyStatus, Run, describe_action, endpoint_label};
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;

use super::GROUPING_WINDOW;
use crate::diagram::history::message_detail;
use crate::outcome::{ClientOutcome, Milestone, RequestSummary, blocked_requests};
use crate::wording::milestone::{describe_decision, describe_discarded_copies, describe_leader};
use crate::wording::sentence;

pub(super) struct TimedHighlight {
    pub at: Micros,
    pub highlight: Highlight,
}

/// A notable event.
#[derive(PartialEq)]
pub(super) enum Highlight {
    /// The same event affects one or more nodes.
    Nodes(NodeSet, NodeEvent),
    /// A decision, write or read, of which a run may have many.
    Routine(LocalizedMsg),
    BlockMined(NodeId),
    /// A property was violated; the payload is its name.
    Violation(TextKey),
    /// A fault or other action that has no dedicated sentence, with its generic description.
    Action(LocalizedMsg),
    Other(LocalizedMsg),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum NodeEvent {
    Crashed,
    Restarted,
    Paused,
    Resumed,
    TurnedByzantine,
    Partitioned,
    /// The node rolls back this command.
    RolledBack(Command),
}

/// Returns the highlights of the current branch in time order, except for setup at time zero.
pub(super) fn highlights(run: &Run) -> Vec<TimedHighlight> {
    let mut state = NarrationState::default();
    let mut highlights = Vec::new();
    for marker in &run.trace().markers {
        let candidate = highlight_for(run, marker, &mut state);
        if let Some(highlight) = candidate.filter(|_| marker.at > Micros::ZERO) {
            highlights.push(TimedHighlight {
                at: marker.at,
                highlight,
            });
        }
    }
    for property in run.properties() {
        let violated_at = property
            .violated_at
            .filter(|_| property.status == PropertyStatus::Violated);
        if let Some(position) = violated_at {
            let highlight = Highlight::Violation(property.property.name);
            highlights.push(TimedHighlight {
                at: position.at,
                highlight,
            });
        }
    }
    highlights.extend(stuck_requests(run.copy_to_cursor()));
    highlights.sort_by_key(|item| item.at);
    highlights
}

/// Returns one highlight for each request that is blocked shortly before a fault or a repair. It seeks `run`
/// to each of those moments.
fn stuck_requests(mut run: Run) -> Vec<TimedHighlight> {
    let markers = run.trace().markers.iter();
    let faults = markers.filter(|marker| match marker.event {
        MarkerEvent::Action(action) => action_highlight(&action).is_some(),
        _ => false,
    });
    // Early enough for the caption to have a stop of its own.
    let lead = GROUPING_WINDOW.saturating_add(GROUPING_WINDOW);
    let times: Vec<Micros> = faults.map(|fault| fault.at.saturating_sub(lead)).collect();
    let mut highlights: Vec<TimedHighlight> = Vec::new();
    for at in times {
        run.seek_to_time(at);
        for request in blocked_requests(&run) {
            let client = request.id.client;
            let command = request.command;
            let caption = msg!("narration.stalled", client = client, command = command);
            let highlight = Highlight::Other(caption);
            if highlights.iter().all(|known| known.highlight != highlight) {
                let at = last_arrival(&run, request.invoked_at, at).unwrap_or(at);
                highlights.push(TimedHighlight { at, highlight });
            }
        }
    }
    highlights
}

/// Returns the time at which the last message in `from..=to` arrived.
fn last_arrival(run: &Run, from: Micros, to: Micros) -> Option<Micros> {
    let events = run.trace().events_between(from, to).map(|(_, event)| event);
    let arrivals = events.filter(|event| matches!(event.kind, SimEvent::Arrived(_)));
    arrivals.last().map(|event| event.at)
}

/// Returns the highlight for a trace marker, if any.
fn highlight_for(run: &Run, marker: &TraceMarker, state: &mut NarrationState) -> Option<Highlight> {
    if let Some((node, milestone)) = Milestone::of(run, marker) {
        return milestone_highlight(run, marker, node, milestone, state);
    }
    match marker.event {
        MarkerEvent::Action(Action::FireTimer { node, .. })
            if !run.trace().blocks.mined.is_empty() =>
        {
            Some(Highlight::BlockMined(node))
        }
        MarkerEvent::Action(action) => {
            state.leader = None;
            action_highlight(&action)
        }
        MarkerEvent::Completed(id) => {
            let operation = run.operation(id)?;
            operation.answered?;
            let outcome = ClientOutcome::of_answer(run, operation);
            let caption = outcome.caption(id.client, operation.command)?;
            Some(match outcome {
                ClientOutcome::Read { .. } => Highlight::Routine(caption),
                _ => Highlight::Other(caption),
            })
        }
        MarkerEvent::Protocol(..) | MarkerEvent::Invoked(..) => None,
    }
}

/// Returns the highlight for a milestone of `node`, or `None` if it is not worth a caption. Every node
/// reports each decision, and only the first report becomes a highlight.
fn milestone_highlight(
    run: &Run,
    marker: &TraceMarker,
    node: NodeId,
    milestone: Milestone,
    state: &mut NarrationState,
) -> Option<Highlight> {
    let protocol = run.protocol();
    match milestone {
        Milestone::Elected { term } => {
            // A node that rejoins the cluster may still claim to lead an old term.
            let is_newest = state.term.is_none_or(|newest| term > newest);
            state.term = state.term.max(Some(term));
            let is_new_leader = is_newest && state.leader != Some(node);
            state.leader = Some(node);
            let caption = describe_leader(node, protocol.info().term_name, term);
            is_new_leader.then(|| Highlight::Other(sentence(caption)))
        }
        // A new leader's no-op only commits earlier entries, and reads are reported when answered.
        Milestone::Decided { entry, .. } | Milestone::Discarded(entry)
            if matches!(entry.command, Command::Noop | Command::Read { .. }) =>
        {
            None
        }
        Milestone::Decided { mut entry, slot } => {
            let value = protocol.labels().decision_label(entry);
            if slot.is_none() {
                let mut requests = run.requests();
                let latest =
                    requests.rfind(|it| it.command == entry.command && it.invoked_at <= marker.at);
                entry.request = latest.map(|request| request.id);
            }
            if state.decided.contains(&entry) {
                return None;
            }
            state.decided.push(entry);
            let caption = describe_decision(value, protocol.info().decision_verb);
            Some(Highlight::Routine(sentence(caption)))
        }
        Milestone::Discarded(entry) => {
            let nodes = NodeSet::EMPTY.with(node);
            Some(
                match client_of_lost_write(run, node, entry.request?, marker.step) {
                    Some(client) => Highlight::Other(msg!(
                        "narration.lost",
                        discard = describe_discarded_copies(nodes, entry.command),
                        client = client
                    )),
                    None => Highlight::Nodes(nodes, NodeEvent::RolledBack(entry.command)),
                },
            )
        }
    }
}

/// Returns the client of a write that is lost at the cursor, if `node` acknowledged it before `step`.
fn client_of_lost_write(run: &Run, node: NodeId, id: RequestId, step: u64) -> Option<ClientId> {
    RequestSummary::of_id(run, id).filter(|it| it.is_lost())?;
    let answer = message_detail(run, run.response_message(id.client, id.number)?)?;
    (answer.key.from.node() == Some(node) && answer.cause.step < step).then_some(id.client)
}

fn action_highlight(action: &Action) -> Option<Highlight> {
    let on_node = |node: NodeId, event| Highlight::Nodes(NodeSet::EMPTY.with(node), event);
    Some(match *action {
        Action::Kill(node) => on_node(node, NodeEvent::Crashed),
        Action::Restart(node) => on_node(node, NodeEvent::Restarted),
        Action::Pause(node) => on_node(node, NodeEvent::Paused),
        Action::Resume(node) => on_node(node, NodeEvent::Resumed),
        Action::Equivocate { node, .. } => on_node(node, NodeEvent::TurnedByzantine),
        Action::Isolate(node) => on_node(node, NodeEvent::Partitioned),
        Action::Partition(group) => Highlight::Nodes(group, NodeEvent::Partitioned),
        Action::HealAll => Highlight::Other(msg!("narration.healed")),
        Action::Degrade { a, b, settings }
            if settings.slow_percent.is_some_and(|slow| slow > 100) =>
        {
            let (from, to) = (endpoint_label(a), endpoint_label(b));
            Highlight::Other(msg!("narration.slow", from = from, to = to))
        }
        // Only the consequences of these actions are narrated.
        Action::Request { .. }
        | Action::RequestOnce { .. }
        | Action::FireTimer { .. }
        | Action::Deliver(_)
        | Action::TimeOut(_)
        | Action::PlaceClient { .. } => return None,
        _ => Highlight::Action(describe_action(action)),
    })
}

/// Tracks the events already narrated, so that none is repeated.
#[derive(Default)]
struct NarrationState {
    /// The decisions narrated so far. Two requests can write the same value.
    decided: Vec<LogCommand>,
    /// The last leader seen; reset by any action.
    leader: Option<NodeId>,
    term: Option<u32>,
}

impl TimedHighlight {
    /// Returns `true` if `next` belongs in the same sentence. Isolating two nodes takes two
    /// sentences, because the nodes are also cut off from each other.
    pub(super) fn can_merge(&self, next: &TimedHighlight) -> bool {
        let same = match (&self.highlight, &next.highlight) {
            (Highlight::Nodes(_, event), Highlight::Nodes(_, next_event)) => {
                event == next_event && *event != NodeEvent::Partitioned
            }
            _ => false,
        };
        same && next.at.saturating_sub(self.at) <= GROUPING_WINDOW
    }

    pub(super) fn merge(&mut self, next: &TimedHighlight) {
        self.at = next.at;
        if let (Highlight::Nodes(nodes, _), Highlight::Nodes(next_nodes, _)) =
            (&mut self.highlight, &next.highlight)
        {
            *nodes = nodes.union(*next_nodes);
        }
    }
}

impl Highlight {
    pub(super) fn is_routine(&self) -> bool {
        matches!(self, Highlight::Routine(_) | Highlight::BlockMined(_))
    }

    /// Returns how many highlights of this kind one stop may show.
    pub(super) fn max_per_stop(&self) -> usize {
        match self {
            Highlight::Violation(_) => 1,
            Highlight::Action(_) => 2,
            Highlight::Nodes(..)
            | Highlight::Routine(_)
            | Highlight::BlockMined(_)
            | Highlight::Other(_) => usize::MAX,
        }
    }

    pub(super) fn into_message(self) -> LocalizedMsg {
        match self {
            Highlight::Nodes(nodes, NodeEvent::Crashed) => msg!("narration.down", nodes = nodes),
            Highlight::Nodes(nodes, NodeEvent::Restarted) => {
                msg!("narration.restarted", nodes = nodes)
            }
            Highlight::Nodes(nodes, NodeEvent::Paused) => msg!("narration.paused", nodes = nodes),
            Highlight::Nodes(nodes, NodeEvent::Resumed) => msg!("narration.resumed", nodes = nodes),
            Highlight::Nodes(nodes, NodeEvent::TurnedByzantine) => {
                msg!("narration.equivocates", nodes = nodes)
            }
            Highlight::Nodes(nodes, NodeEvent::Partitioned) => {
                msg!("narration.partitioned", nodes = nodes)
            }
            Highlight::Nodes(nodes, NodeEvent::RolledBack(command)) => {
                sentence(describe_discarded_copies(nodes, command))
            }
            Highlight::BlockMined(node) => msg!("narration.block", node = node),
            Highlight::Violation(name) => msg!("narration.violation", property = name),
            Highlight::Action(description) => msg!("narration.action", action = description),
            Highlight::Routine(message) | Highlight::Other(message) => message,
        }
    }
}
