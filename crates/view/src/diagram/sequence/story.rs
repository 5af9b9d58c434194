//! Stories: consecutive rows on one topic, which can fold into a single row.

use std::rc::Rc;

use quorate_core::ids::{EndpointSet, NodeId, NodeSet};
use quorate_core::msg;
use quorate_core::op::RequestId;
use quorate_protocol_api::tally::{Subject, Tally};

use super::{Note, NoteKind, RowContent, SequenceRow};

/// What the rows of a story are about.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum StoryTopic {
    Request(RequestId),
    /// The further attempts for a request whose first attempt had too few votes.
    Reattempts(RequestId),
    /// The elections on one side of the network. The payload is the side's first node.
    Elections(NodeId),
    /// The user's or the scenario's faults and repairs.
    Faults,
    /// The periodic messages that have brought a node up to date.
    CatchUp,
    /// Periodic messages, such as heartbeats, and the replies to them.
    Background,
    Other,
}

impl StoryTopic {
    pub fn request(self) -> Option<RequestId> {
        match self {
            StoryTopic::Request(id) | StoryTopic::Reattempts(id) => Some(id),
            _ => None,
        }
    }
}

/// Consecutive rows on one topic. A topic has several stories if others interrupt it.
#[derive(Clone)]
pub(super) struct Story {
    pub topic: StoryTopic,
    /// The story's rows. Never empty between two events.
    pub rows: Vec<Rc<SequenceRow>>,
    /// The nodes and clients that have sent a message in this story, or handled one that had an effect.
    pub actors: EndpointSet,
    pub sides: Rc<[NodeSet]>,
    /// The note that best describes the outcome, such as a commit or a failed vote. It is shown
    /// when the story is folded.
    pub verdict: Option<Note>,
    /// The number of attempts that had too few votes.
    pub failures: u32,
    pub last_failure: Option<Subject>,
    /// The failed attempt that came closest to a quorum.
    pub best_failure: Option<Rc<Tally>>,
    /// Whether the request's client has stopped waiting.
    pub is_answered: bool,
    /// Whether the request's events alternate with another's at some node, so that their order matters.
    pub is_racing: bool,
    /// Whether the story began in manual mode.
    pub is_manual: bool,
    /// Whether one of the story's background messages has given a register's replica a newer version.
    pub repairs_replica: bool,
}

impl Story {
    pub fn new(topic: StoryTopic, sides: Rc<[NodeSet]>) -> Story {
        Story {
            topic,
            rows: Vec::new(),
            actors: EndpointSet::default(),
            sides,
            verdict: None,
            failures: 0,
            last_failure: None,
            best_failure: None,
            is_answered: false,
            is_racing: false,
            is_manual: false,
            repairs_replica: false,
        }
    }

    pub fn ended_in(&self, kind: NoteKind) -> bool {
        self.verdict.as_ref().is_some_and(|note| note.kind == kind)
    }

    pub fn has_succeeded(&self) -> bool {
        self.ended_in(NoteKind::Decision) || self.ended_in(NoteKind::Election)
    }

    /// Returns the row that stands for the story when it is folded. Background messages are called
    /// heartbeats if the protocol has a leader.
    pub fn summary(&self, has_leader: bool) -> SequenceRow {
        let opening = || {
            let first = self.rows.iter().find(|row| row.messages().is_some());
            let text = first.unwrap_or(&self.rows[0]).text();
            msg!("sequence.unfinished", text = text)
        };
        let mut note = match (&self.verdict, self.topic) {
            (Some(verdict), _) => verdict.clone(),
            (None, StoryTopic::Background) => {
                let groups = self.rows.iter().filter_map(|row| row.messages());
                let count = groups.map(|group| group.arrows.len() as u32).sum::<u32>();
                let text = if has_leader {
                    msg!("sequence.heartbeats", count = count)
                } else {
                    msg!("sequence.background", count = count)
                };
                Note::new(NoteKind::Other, self.actors, text)
            }
            (None, StoryTopic::CatchUp) => {
                let groups = self.rows.iter().filter_map(|row| row.messages());
                let nodes = groups.fold(NodeSet::EMPTY, |all, group| {
                    all.union(group.recipients.nodes)
                });
                Note::new(
                    NoteKind::Other,
                    nodes,
                    msg!("sequence.catch_up", nodes = nodes),
                )
            }
            (None, _) => Note::new(NoteKind::Other, self.actors, opening()),
        };
        note.participants = note.participants.union(self.actors);
        let last = self.rows.last().expect("a story has a row");
        if note.participants.is_empty() {
            note.participants = match &last.content {
                RowContent::Messages(group) => group.senders.union(group.recipients),
                RowContent::Note(note) => note.participants,
            };
        }
        SequenceRow {
            position: last.position,
            content: RowContent::Note(note),
        }
    }
}
