//! Adds the notes on how attempts end: decisions, elections, other quorums and too few votes.

use std::cmp::Reverse;
use std::rc::Rc;

use quorate_core::ids::{Endpoint, EndpointSet, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, LogCommand, RequestId};
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::tally::{Requirement, Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::Counting;
use quorate_run::record::{MarkerEvent, Operation, TraceMarker};
use quorate_sim::observer::SimEvent;

use super::builder::{Cause, RowPlace, StoryBuilder};
use super::event::EventContext;
use super::story::StoryTopic;
use super::{Detail, Note, NoteKind};
use crate::facts::messages::recorded_message_view;
use crate::outcome::{AttemptOutcome, AttemptState, ClientOutcome, Milestone, uncounted_shortage};
use crate::wording::attempt::describe_failure;
use crate::wording::milestone::describe_leader;

/// The number of earlier markers to search when checking whether a decision has already been
/// noted.
const MAX_MARKERS_SEARCHED: usize = 256;
/// Limit on the open tallies that are watched for a lack of votes.
const MAX_UNREPORTED: usize = 256;

impl StoryBuilder {
    /// Adds the notes for the attempts and requests that end in this event.
    pub(super) fn add_verdicts(&mut self, context: EventContext<'_>, cause: Cause) {
        self.watch_tallies(context, cause);
        let mut is_quorum_noted = false;
        for (index, marker) in context.markers() {
            match Milestone::of(context.run, marker) {
                Some((node, Milestone::Elected { term })) => {
                    self.add_election(context, cause, node, term);
                    is_quorum_noted = true;
                }
                Some((_, Milestone::Decided { .. })) => {
                    is_quorum_noted |= self.add_decision(context, cause, index);
                }
                Some((_, Milestone::Discarded(_))) | None => {}
            }
            if let MarkerEvent::Completed(request) = marker.event {
                self.add_answer(context, request);
            }
        }
        let quorum = context.tallies().find(|tally| {
            AttemptState::of(tally).is_won() && tally.requirement != Requirement::Unknown
        });
        if let Some(tally) = quorum.filter(|tally| !is_quorum_noted && tally.yes.len() > 1) {
            let mut text = counted(tally, msg!("area.reached"));
            // Unnamed, a no-op's quorum would look like the first phase of the next write.
            if let Some(command @ Command::Noop) = tally.subject.command() {
                text = about(msg!("value.command", command = command), text);
            }
            let protocol = context.run.protocol();
            let info = protocol.info();
            if tally.subject.is_election() {
                text = about(protocol.tally_title(tally), text);
            } else if info.counting == Some(Counting::EveryNode) {
                // The nodes' rounds overlap, so the row above the note may be of a later phase.
                text = about(info.phases[tally.phase].name.into(), text);
            }
            if matches!(tally.subject, Subject::Query { .. }) && tally.yes.contains(tally.collector)
            {
                text = about(msg!("sequence.own_reply", node = tally.collector), text);
            }
            let note = Note::new(NoteKind::Quorum, participants(tally), text);
            let topic = self.topic_of(tally).or(cause.topic);
            self.add_verdict(context, topic, cause, tally.collector, note);
        }
    }

    /// Updates the list of open tallies in `unreported`, and adds a note for each one that fails in this
    /// event.
    fn watch_tallies(&mut self, context: EventContext<'_>, cause: Cause) {
        let newest_first: Vec<&Tally> = context.tallies().collect();
        for tally in newest_first.into_iter().rev() {
            let was_watched = self.stop_watching(tally);
            let has_failed = AttemptState::of(tally) == AttemptState::Failed;
            // A crash has its own note.
            let is_crash = matches!(context.event.kind, SimEvent::Action(_));
            if AttemptState::of(tally).is_open() && self.topic_of(tally).is_some() {
                if self.unreported.len() == MAX_UNREPORTED {
                    self.unreported.remove(0);
                }
                self.unreported.push(Rc::new(tally.clone()));
            } else if has_failed && was_watched && !is_crash {
                self.add_shortfall(context, cause, tally);
            }
        }
    }

    /// Adds a note for each tally in `unreported` that can get no further vote after this event.
    pub(super) fn report_stalls(&mut self, context: EventContext<'_>, cause: Cause) {
        for tally in context.trace().tallies.stalls_at(context.step) {
            if self.stop_watching(tally) {
                self.add_shortfall(context, cause, tally);
            }
        }
    }

    /// Removes the attempt of `tally` from `unreported`, and returns whether it was there.
    fn stop_watching(&mut self, tally: &Tally) -> bool {
        let mut unreported = self.unreported.iter();
        let index = unreported.position(|other| other.is_same_attempt(tally));
        index.map(|index| self.unreported.remove(index)).is_some()
    }

    fn add_shortfall(&mut self, context: EventContext<'_>, cause: Cause, tally: &Tally) {
        let topic = self.topic_of(tally);
        let outcome = AttemptOutcome::at_end(tally, self.topology.connected_voters(tally));
        if topic.is_none() || !tally.is_short() && outcome != AttemptOutcome::InDoubt {
            return;
        }
        let result = describe_failure(outcome, tally, context.run.protocol().info().decision_verb);
        let operation = topic.and_then(StoryTopic::request);
        let operation = operation.and_then(|request| context.run.operation(request));
        let command = tally.subject.command().or(operation.map(|op| op.command));
        let subject = match command {
            Some(command) => msg!("value.command", command = command),
            None => context.run.protocol().tally_title(tally),
        };
        let text = about(subject, counted(tally, result));
        let note = Note::new(NoteKind::Shortfall, participants(tally), text);
        let index = self.add_verdict(context, topic, cause, tally.collector, note);
        let story = self.story_mut(index);
        // Every node counts the votes for a view change, but it is one attempt.
        let is_shared = matches!(tally.subject, Subject::ViewChange { .. });
        let previous = story.last_failure.replace(tally.subject);
        story.failures += u32::from(!is_shared || previous != Some(tally.subject));
        // After a split vote, the last attempt to fail may have had the fewest votes.
        let distance = |tally: &Tally| (tally.count().missing(), Reverse(tally.count().votes));
        let earlier = story.best_failure.take();
        let best = earlier
            .filter(|best| distance(best) < distance(tally))
            .unwrap_or_else(|| Rc::new(tally.clone()));
        let count = story.failures;
        let votes = best.count_label();
        story.best_failure = Some(best);
        let text = match story.topic {
            StoryTopic::Elections(_) if is_shared => {
                msg!("sequence.failed_view_changes", count = count, votes = votes)
            }
            StoryTopic::Elections(_) => {
                msg!("sequence.failed_elections", count = count, votes = votes)
            }
            StoryTopic::Reattempts(_) => {
                msg!("sequence.failed_attempts", count = count, votes = votes)
            }
            _ => return,
        };
        if let Some(verdict) = &mut story.verdict
            && verdict.kind == NoteKind::Shortfall
        {
            verdict.text = text;
        }
    }

    fn add_election(&mut self, context: EventContext<'_>, cause: Cause, node: NodeId, term: u32) {
        let term_name = context.run.protocol().info().term_name;
        let text = describe_leader(node, term_name, term);
        let tally = context
            .tallies()
            .find(|tally| AttemptState::of(tally).is_won());
        let voters = tally.map_or(NodeSet::EMPTY.with(node), participants);
        let topic = Some(self.topology.elections_near(node));
        let note = Note::new(NoteKind::Election, voters, text);
        self.add_verdict(context, topic, cause, node, note);
    }

    /// Adds a note if the marker at `index` is a new decision. Returns `true` if the caller need not add a
    /// separate note for the quorum.
    fn add_decision(&mut self, context: EventContext<'_>, mut cause: Cause, index: usize) -> bool {
        let milestone = Milestone::of(context.run, &context.trace().markers[index]);
        let Some((node, Milestone::Decided { entry, slot })) = milestone else {
            return false;
        };
        // A new leader's no-op is not a value.
        if entry.command == Command::Noop {
            return false;
        }
        let protocol = context.run.protocol();
        let tally = context
            .tallies()
            .find(|tally| AttemptState::of(tally).is_won() && tally.subject.slot() == slot);
        let request = match slot {
            Some(_) => entry.request,
            None => tally.and_then(|tally| tally.request),
        };
        let value = protocol.labels().decision_label(entry);
        let is_repeated = was_decided_before(context, index);
        // Other nodes learn of a decision through messages that the diagram shows.
        if tally.is_none() && is_repeated {
            return false;
        }
        // Where every node counts, a second bar would look like a second commit. A later count can
        // only extend the first bar.
        let info = protocol.info();
        let is_count_shared = info.counting == Some(Counting::EveryNode);
        if self.detail == Detail::Summary && is_count_shared && is_repeated {
            let last = self.open_stories().next();
            let Some((story, _)) =
                last.filter(|(_, it)| it.topic.request() == request && it.has_succeeded())
            else {
                return true;
            };
            cause.place = Some(RowPlace { story, row: 0 });
        }
        let verb = if is_repeated && !is_count_shared {
            msg!("sequence.decided_before", decided = info.decision_verb)
        } else if tally.is_some_and(|tally| repeats_proposal(context, tally)) {
            msg!("sequence.known_chosen")
        } else {
            info.decision_verb.into()
        };
        let later = tally.and_then(|tally| context.run.deciding_entry(tally, context.step));
        let value = match later.and_then(|later| later.tally.subject.command()) {
            Some(other) => msg!("sequence.indirect", other = other, value = value),
            None => value,
        };
        let quorum = later.map(|later| &later.tally).or(tally);
        // A count would mislead if the collector needed no vote but its own.
        let (text, voters) = match quorum.filter(|tally| tally.yes.len() > 1) {
            Some(tally) => (about(value, counted(tally, verb)), participants(tally)),
            None => (labeled(value, verb), NodeSet::EMPTY.with(node)),
        };
        let note = Note {
            write: Some(LogCommand { request, ..entry }),
            ..Note::new(NoteKind::Decision, voters, text)
        };
        let topic = tally.map_or(request.map(StoryTopic::Request), |tally| {
            self.topic_of(tally)
        });
        self.add_verdict(context, topic.or(cause.topic), cause, node, note);
        true
    }

    /// Records what a client has concluded, and adds a note if no response told it so.
    fn add_answer(&mut self, context: EventContext<'_>, request: RequestId) {
        let Some(operation) = context.run.operation(request) else {
            return;
        };
        let topic = StoryTopic::Request(request);
        let client = Endpoint::Client(request.client);
        let name = msg!(
            "message.request",
            operation = operation.command.to_spelled_out_arg()
        );
        if context.arrival().is_none() {
            self.report_best_attempt(context, request);
        }
        self.report_shortage(context, operation);
        let outcome = ClientOutcome::of_answer(context.run, operation);
        let answer = if let Some((_, response)) = context.arrival() {
            let label = recorded_message_view(context.run, response).label;
            let (kind, label) = match outcome {
                ClientOutcome::TimedOut | ClientOutcome::NodeGaveUp => (NoteKind::Timeout, label),
                ClientOutcome::Read {
                    missed: Some(_),
                    value: None,
                    ..
                } => (NoteKind::Fault, msg!("client.stale.no_value")),
                ClientOutcome::Read {
                    missed: Some(_), ..
                } => (NoteKind::Fault, msg!("client.stale", value = label)),
                _ => (NoteKind::Other, label),
            };
            Note::new(kind, client, labeled(name, label))
        } else {
            self.place_timeout(request, client);
            let text = msg!("sequence.client_timeout", client = request.client);
            self.add_note(
                context,
                topic,
                None,
                Note::new(NoteKind::Timeout, client, text),
            );
            let outcome = match outcome {
                ClientOutcome::Failed => msg!("message.failed"),
                _ => msg!("message.outcome_unknown"),
            };
            Note::new(NoteKind::Timeout, client, labeled(name, outcome))
        };
        let Some((index, _)) = self.latest_story(topic) else {
            return;
        };
        let story = self.story_mut(index);
        story.is_answered = true;
        if story.verdict.is_none() || story.has_succeeded() && !operation.command.is_write() {
            story.verdict = Some(answer);
        }
    }

    /// Starts a new story for `request` at the bottom, if the note on its timeout would otherwise be drawn
    /// above an earlier repair, election or request on another side.
    pub(super) fn place_timeout(&mut self, request: RequestId, at: Endpoint) {
        let topic = StoryTopic::Request(request);
        let is_overtaken = self
            .open_stories()
            .take_while(|(_, story)| story.topic != topic)
            .any(|(_, story)| {
                self.topology.sides.len() == 1
                    || story.topic.request().is_some_and(|other| other != request)
            });
        if is_overtaken {
            self.start_story(topic, at.into());
        }
    }

    /// Reports the most advanced open tally of a request whose client gives up, unless it can still
    /// reach a quorum.
    fn report_best_attempt(&mut self, context: EventContext<'_>, request: RequestId) {
        let is_hopeless = |tally: &mut Rc<Tally>| {
            tally.request == Some(request)
                && !tally.is_quorum(self.topology.connected_voters(tally).union(tally.yes))
        };
        let attempts = self.unreported.extract_if(.., is_hopeless);
        if let Some(tally) = attempts.max_by_key(|tally| (tally.phase, tally.yes.len())) {
            self.add_shortfall(context, Cause::default(), &tally);
        }
    }

    /// Reports that a request could reach too few nodes, unless its votes already explain the failure.
    fn report_shortage(&mut self, context: EventContext<'_>, operation: &Operation) {
        let has_verdict = self.any_story_of(operation.id, |story| story.verdict.is_some());
        let shortage = uncounted_shortage(context.run, operation, context.step);
        let Some(shortage) = shortage.filter(|_| !has_verdict) else {
            return;
        };
        let count = shortage.reachable.len();
        let total = shortage.voters.len();
        let value = msg!("value.command", command = operation.command);
        let text = about(
            value,
            msg!("sequence.reachable", count = count, total = total),
        );
        let client = Endpoint::Client(operation.id.client);
        let participants = EndpointSet::from(shortage.reachable).with(client);
        let note = Note::new(NoteKind::Shortfall, participants, text);
        let topic = Some(StoryTopic::Request(operation.id));
        self.add_verdict(context, topic, Cause::default(), client, note);
    }

    /// Adds `note`, which reports an outcome at the node or client `judge`, and returns the index of its
    /// story. A decision, an election or a shortfall may also become the story's `verdict`.
    fn add_verdict(
        &mut self,
        context: EventContext<'_>,
        topic: Option<StoryTopic>,
        cause: Cause,
        judge: impl Into<Endpoint>,
        note: Note,
    ) -> usize {
        let topic = topic.unwrap_or(StoryTopic::Other);
        let judge = judge.into();
        let index = self.story_for(topic, judge.into());
        let place = self.add_note_to(context, index, cause.place, note);
        let story = self.story_mut(index);
        story.actors = story.actors.with(judge);
        let note = story.rows[place.row].note().cloned();
        let is_verdict = |note: &Note| match note.kind {
            NoteKind::Shortfall => !story.has_succeeded(),
            // A new leader may decide earlier values again.
            NoteKind::Decision => !story.ended_in(NoteKind::Election),
            kind => kind == NoteKind::Election,
        };
        if let Some(note) = note.filter(is_verdict) {
            story.verdict = Some(note);
        }
        index
    }
}

fn participants(tally: &Tally) -> NodeSet {
    let voters = tally.counted_voters();
    // A dot would make a collector that votes no look like a yes.
    if tally.no.contains(tally.collector) && !voters.is_empty() {
        voters
    } else {
        voters.with(tally.collector)
    }
}

/// Returns a text such as "4 of 7: committed".
fn counted(tally: &Tally, result: LocalizedMsg) -> LocalizedMsg {
    labeled(tally.count_label(), result)
}

fn labeled(subject: LocalizedMsg, result: LocalizedMsg) -> LocalizedMsg {
    msg!("sequence.result", subject = subject, result = result)
}

fn about(value: LocalizedMsg, verdict: LocalizedMsg) -> LocalizedMsg {
    msg!("sequence.verdict", value = value, verdict = verdict)
}

/// Returns whether a Paxos tally is for a value that was proposed in its slot before. The earlier proposal may
/// have been chosen unnoticed.
fn repeats_proposal(context: EventContext<'_>, tally: &Tally) -> bool {
    let proposal = |tally: &Tally| match tally.subject {
        Subject::Value {
            kind: VoteKind::Accept,
            slot,
            ..
        } => Some((tally.request?, slot)),
        _ => None,
    };
    let Some(operation) = proposal(tally).and_then(|(id, _)| context.run.operation(id)) else {
        return false;
    };
    let history = &context.trace().tallies;
    history
        .attempts_since(operation.invoke_step, context.step)
        .any(|other| {
            proposal(&other.tally) == proposal(tally) && !other.tally.is_same_attempt(tally)
        })
}

/// Returns whether a recent marker has the same decision as the marker at `index`.
fn was_decided_before(context: EventContext<'_>, index: usize) -> bool {
    let markers = &context.trace().markers;
    let decision = |marker: &TraceMarker| match marker.event {
        MarkerEvent::Protocol(_, ProtocolEvent::Decided { slot, log_command }) => {
            Some((slot, log_command))
        }
        _ => None,
    };
    let Some(current) = decision(&markers[index]) else {
        return false;
    };
    let mut earlier = markers.range(..index).rev().take(MAX_MARKERS_SEARCHED);
    earlier.any(|marker| decision(marker) == Some(current))
}
