//! Adds the notes on faults, timeouts and abandoned values.
//!
//! Notes are derived from the trace's *markers*, its index of notable events.

use std::rc::Rc;

use quorate_core::ids::{ClientId, Endpoint, EndpointSet, MAX_CLIENTS, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::LogCommand;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::MessageKind;
use quorate_protocol_api::{Protocol, ProtocolEvent};
use quorate_run::Run;
use quorate_run::record::{MarkerEvent, TraceMarker};
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::observer::SimEvent;

use super::builder::{Cause, RowPlace, StoryBuilder};
use super::event::EventContext;
use super::rounds::MAX_ROWS_SEARCHED;
use super::story::StoryTopic;
use super::{Detail, MAX_SEPARATE_NODES, MessageGroup, Note, NoteKind, RowContent};
use crate::diagram::{MarkerKind, timeline};
use crate::outcome::{AttemptState, Milestone};
use crate::wording::milestone::describe_discarded_copies;

impl StoryBuilder {
    /// Adds a note to the story for its topic and participants.
    pub(super) fn add_note(
        &mut self,
        context: EventContext<'_>,
        topic: StoryTopic,
        cause: Option<RowPlace>,
        note: Note,
    ) -> RowPlace {
        let story = self.story_for(topic, note.participants);
        self.add_note_to(context, story, cause, note)
    }

    /// Adds a note to `story`, or merges it into a note that says the same about other nodes. Only
    /// the story's last row is considered for merging. In a summary, so are the rows from `cause`
    /// on, if `cause` is in this story.
    pub(super) fn add_note_to(
        &mut self,
        context: EventContext<'_>,
        story: usize,
        cause: Option<RowPlace>,
        note: Note,
    ) -> RowPlace {
        let rows = &self.stories[story].rows;
        let first = match cause.filter(|_| self.detail == Detail::Summary) {
            Some(cause) if cause.story == story => cause.row,
            _ => rows.len().saturating_sub(1),
        };
        let mut candidates = (first..rows.len()).rev().take(MAX_ROWS_SEARCHED);
        let merged = candidates.find_map(|row| Some((row, merge_notes(rows[row].note()?, &note)?)));
        let Some((row, merged)) = merged else {
            return self.push_row(context, story, RowContent::Note(note));
        };
        let place = RowPlace { story, row };
        let row = self.row_mut(place);
        row.position = context.position_after();
        row.content = RowContent::Note(merged);
        place
    }

    /// Adds a note in place of the earlier events, which the run has discarded.
    pub(super) fn mark_omitted(&mut self, run: &Run) {
        let step = self.next_step();
        if let Some(event) = run.trace().event(step) {
            let note = Note::new(NoteKind::Other, everyone(run), msg!("sequence.omitted"));
            self.add_note(
                EventContext { run, step, event },
                StoryTopic::Faults,
                None,
                note,
            );
        }
    }

    /// Adds the note for an action, unless arrows show it.
    pub(super) fn add_action(&mut self, context: EventContext<'_>) {
        let SimEvent::Action(action) = context.event.kind else {
            return;
        };
        let sides_before = Rc::clone(&self.topology.sides);
        let effect = context.fault_effect();
        if let Some(effect) = effect {
            self.topology.on_fault(effect);
        }
        let Some((_, marker)) = context.markers().next() else {
            return;
        };
        let is_staged = is_staging(context, action);
        if let (Action::FireTimer { node, .. }, Some(timer)) = (action, &context.event.timer)
            && (context.event.is_manual || is_staged)
        {
            return self.add_fired_timer(context, node, timer);
        }
        let Some(mut note) = marker_note(context.run, marker) else {
            return;
        };
        // A counterexample delays messages only to put them in order.
        if is_staged || matches!(action, Action::Delay { .. }) {
            note.kind = NoteKind::Other;
        }
        let mut topic = StoryTopic::Faults;
        match action {
            // No note is needed, because the message's arrow already ends in a cross.
            Action::Drop(_) if is_staged && !context.event.is_manual => return,
            _ if self.topology.sides != sides_before => {
                note = Note::new(NoteKind::Network, everyone(context.run), note.text);
                if self.topology.sides.len() > 1 {
                    note.text = partition_text(&self.topology.sides, context.run.protocol().size());
                    self.remove_momentary_network_note(context);
                }
                self.start_story(topic, note.participants);
            }
            Action::Kill(node) => note = crash_note(NodeSet::EMPTY.with(node)),
            Action::Restart(node) => note = restart_note(NodeSet::EMPTY.with(node)),
            Action::Cut { from, to, .. }
            | Action::Heal { from, to, .. }
            | Action::Degrade { a: from, b: to, .. } => {
                note = Note::new(note.kind, EndpointSet::from(from).with(to), note.text);
            }
            Action::Drop(key)
            | Action::Duplicate(key)
            | Action::DeliverNow(key)
            | Action::Delay { message: key, .. } => {
                note = Note::new(
                    note.kind,
                    EndpointSet::from(key.from).with(key.to),
                    note.text,
                );
                topic = self.topic_of_message(context, key).unwrap_or(topic);
            }
            _ => {}
        }
        let place = self.add_note(context, topic, None, note);
        if let Some(effect) = effect
            && !effect.revived().is_empty()
        {
            self.add_actors(place.story, effect.revived().into());
        }
    }

    /// Removes the last story if it is only a note on a network change at the current time. Moving
    /// a node to another side takes several simultaneous actions, and only their final result
    /// should be shown.
    fn remove_momentary_network_note(&mut self, context: EventContext<'_>) {
        self.stories.pop_if(|story| match &story.rows[..] {
            [row] => {
                row.position.at == context.position_after().at
                    && row
                        .note()
                        .is_some_and(|note| note.kind == NoteKind::Network)
            }
            _ => false,
        });
    }

    fn topic_of_message(&self, context: EventContext<'_>, key: MessageKey) -> Option<StoryTopic> {
        let (id, _) = context.in_flight().find(|(_, sent)| sent.key == key)?;
        Some(self.origin(id)?.topic).filter(|topic| *topic != StoryTopic::Background)
    }

    /// Adds the notes for nodes that give up on a value or discard it.
    pub(super) fn add_marker_notes(&mut self, context: EventContext<'_>, cause: Cause) {
        for (_, marker) in context.markers() {
            if let Some((node, Milestone::Discarded(entry))) = Milestone::of(context.run, marker) {
                self.add_discard_note(context, node, entry);
            }
            let MarkerEvent::Protocol(node, event) = marker.event else {
                continue;
            };
            let topic = match event {
                ProtocolEvent::GaveUp { log_command } => {
                    if let Some(request) = log_command.request {
                        self.place_timeout(request, node.into());
                    }
                    log_command.request.map(StoryTopic::Request)
                }
                ProtocolEvent::Abandoned { log_command, .. } => {
                    let mut own = context
                        .tallies()
                        .filter(|tally| tally.request == log_command.request);
                    let topic = own.find_map(|tally| self.topic_of(tally)).or(cause.topic);
                    let text = msg!(
                        "sequence.new_attempt",
                        node = node,
                        command = log_command.command
                    );
                    let note = Note::new(NoteKind::Other, Endpoint::Node(node), text);
                    self.add_note(context, topic.unwrap_or(StoryTopic::Other), None, note);
                    continue;
                }
                _ => continue,
            };
            if let Some(note) = marker_note(context.run, marker) {
                self.add_note(context, topic.unwrap_or(StoryTopic::Other), None, note);
            }
        }
    }

    /// Adds the note that `node` has discarded `entry`, in a story that is never folded. Nodes that discard
    /// the same write share one note, unless they have acted since it was added.
    fn add_discard_note(&mut self, context: EventContext<'_>, node: NodeId, entry: LogCommand) {
        let note = discard_note(NodeSet::EMPTY.with(node), entry);
        let shared = self
            .stories_since_fault()
            .filter_map(|(index, story)| Some((index, story.rows.last()?.note()?)))
            .find(|(_, last)| {
                self.detail == Detail::Summary && last.kind == note.kind && last.write == note.write
            });
        let actor = EndpointSet::from(Endpoint::Node(node));
        let shared =
            shared.filter(|(story, _)| self.stories_overtaking(*story, actor).next().is_none());
        let place = match shared {
            Some((story, _)) => self.add_note_to(context, story, None, note),
            None => self.add_note(context, StoryTopic::Other, None, note),
        };
        // The node's reply must not move up past the note.
        self.add_actors(place.story, actor);
    }

    /// Adds a note if a lease has expired, whether or not that sends a message. Without it, the crash
    /// or pause of the holder would seem to free the lock.
    pub(super) fn add_lease_note(&mut self, context: EventContext<'_>) {
        let protocol = context.run.protocol();
        if let SimEvent::TimerFired(node, timer) = &context.event.kind
            && let Some(leases) = protocol.extensions().leases
            && leases.is_lease_timer(timer)
        {
            let actor = Endpoint::Node(*node);
            let note = Note::new(NoteKind::Timeout, actor, protocol.timer_label(timer));
            let place = self.add_note(context, StoryTopic::Other, None, note);
            // The next grant must not move up past the note.
            self.add_actors(place.story, actor.into());
        }
    }

    /// Adds a note if a timeout causes `group` to be sent: a client's retry or the start of an
    /// election. Without the note, the messages would appear to have no cause.
    pub(super) fn add_timeout_note(
        &mut self,
        context: EventContext<'_>,
        topic: StoryTopic,
        group: &MessageGroup,
        participants: EndpointSet,
    ) {
        // Starting a request or giving up on one would have left a marker of its own.
        let is_retry = || {
            let mut markers = context.markers();
            markers.all(|(_, marker)| matches!(marker.event, MarkerEvent::Action(_)))
        };
        let text = match context.event.kind {
            _ if context.event.is_client_timer() && is_retry() => msg!("sequence.client_retry"),
            SimEvent::TimerFired(_, ref timer)
                if context.run.protocol().is_election_timer(timer) =>
            {
                msg!("sequence.election_timeout")
            }
            SimEvent::TimerFired(..) if group.kind == MessageKind::Poll => timeout_text(context),
            _ => return,
        };
        let story = self.story_for(topic, participants);
        let note = Note::new(NoteKind::Timeout, group.senders, text);
        self.add_note_to(context, story, None, note);
    }
}

/// Describes a node's timeout. If the node drops a tally that had votes from others and starts
/// another, the text says so, because the count on the stage then falls below the last one shown
/// in the diagram.
fn timeout_text(context: EventContext<'_>) -> LocalizedMsg {
    let mut tallies = context.tallies();
    let has_dropped_votes =
        tallies.any(|tally| AttemptState::of(tally) == AttemptState::Failed && tally.yes.len() > 1);
    match context
        .tallies()
        .find(|tally| AttemptState::of(tally).is_open())
    {
        Some(tally) if has_dropped_votes => msg!("sequence.new_count", count = tally.count_label()),
        _ => msg!("sequence.timeout"),
    }
}

/// Lists the nodes of each side, or in a large cluster, counts them.
fn partition_text(sides: &[NodeSet], size: u8) -> LocalizedMsg {
    let describe = |side: &NodeSet| {
        if size > MAX_SEPARATE_NODES {
            return msg!("sequence.node_count", count = side.len());
        }
        let numbers = side.iter().map(|node| node.display_number().to_string());
        msg!("value.text", text = numbers.collect::<Vec<_>>().join(" "))
    };
    let join = |first, second| msg!("sequence.sides", first = first, second = second);
    let sides = sides.iter().map(describe).reduce(join);
    msg!(
        "sequence.partition",
        sides = sides.expect("there is a side")
    )
}

/// Returns all nodes, and any client that may exist.
fn everyone(run: &Run) -> EndpointSet {
    let nodes = EndpointSet::from(NodeSet::all(run.protocol().size()));
    (0..MAX_CLIENTS).fold(nodes, |all, client| all.with(ClientId(client).into()))
}

fn crash_note(nodes: NodeSet) -> Note {
    Note::new(
        NoteKind::Crash,
        nodes,
        msg!("sequence.crash", nodes = nodes),
    )
}

fn discard_note(nodes: NodeSet, entry: LogCommand) -> Note {
    let text = describe_discarded_copies(nodes, entry.command);
    Note {
        write: Some(entry),
        ..Note::new(NoteKind::Discard, nodes, text)
    }
}

fn restart_note(nodes: NodeSet) -> Note {
    Note::new(
        NoteKind::Restart,
        nodes,
        msg!("sequence.restart", nodes = nodes),
    )
}

/// Returns `true` if `action` is part of the scenario's own schedule and only controls timing, by
/// firing a timer or by dropping, delaying or delivering a message. Such an action is not shown as
/// a fault.
fn is_staging(context: EventContext<'_>, action: Action) -> bool {
    let is_timing = matches!(
        action,
        Action::FireTimer { .. } | Action::Drop(_) | Action::Delay { .. } | Action::DeliverNow(_)
    );
    let mut plan = context.run.initial_scenario().schedule.iter();
    is_timing && plan.any(|planned| planned.at == context.event.at && planned.action == action)
}

/// Combines two notes into one, or returns `None` if they cannot be combined.
fn merge_notes(first: &Note, second: &Note) -> Option<Note> {
    let participants = first.participants.union(second.participants);
    match (first.kind, second.kind) {
        (NoteKind::Crash, NoteKind::Crash) => Some(crash_note(participants.nodes)),
        (NoteKind::Restart, NoteKind::Restart) => Some(restart_note(participants.nodes)),
        (NoteKind::Discard, NoteKind::Discard) => {
            let entry = first.write.filter(|_| first.write == second.write)?;
            Some(discard_note(participants.nodes, entry))
        }
        _ => (first.text == second.text).then(|| Note {
            participants,
            subjects: first.subjects.union(second.subjects),
            ..second.clone()
        }),
    }
}

/// Returns the timeline's description of a marker as a note.
fn marker_note(run: &Run, marker: &TraceMarker) -> Option<Note> {
    let marker = timeline::timeline_marker(run, &run.protocol().info(), marker)?;
    let kind = match marker.kind {
        MarkerKind::Killed
        | MarkerKind::Fault
        | MarkerKind::RuleOverridden
        | MarkerKind::GaveUp => NoteKind::Fault,
        _ => NoteKind::Other,
    };
    let participants = marker
        .endpoint
        .map_or_else(|| everyone(run), EndpointSet::from);
    Some(Note::new(kind, participants, marker.description))
}
