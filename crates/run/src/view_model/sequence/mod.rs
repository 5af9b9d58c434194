//! The rows of a sequence diagram, shared by the live view and the Mermaid export.
//!
//! Each row is a group of message arrows, a note, or a count of *folded* messages: repetitive ones,
//! such as heartbeats, that get no arrows. Rows follow the order of the run's events. A request or
//! broadcast is listed when it is sent, and a reply when it arrives, so that replies appear in the
//! order in which they were counted as votes.
//!
//! Rows do not record whether a message was delivered, since that changes as time passes. Look it
//! up with [`Run::arrow_state`].

mod builder;
mod log;
mod messages;
mod notes;

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::MessageKind;

use super::{DeliveryStatus, MessageId, RunPosition};
use crate::tree::Run;
pub use log::{MAX_CATCH_UP_EVENTS, SequenceLog, SequenceUpdate};

/// The largest cluster in which each vote gets its own row. In larger clusters, consecutive equal
/// replies share a row.
pub const MAX_NODES_FOR_SEPARATE_ARROWS: u8 = 9;

/// One row of a sequence diagram.
#[derive(Clone, PartialEq, Debug)]
pub struct SequenceRow {
    /// The position just after the last event that the row shows.
    pub position: RunPosition,
    pub content: RowContent,
}

#[derive(Clone, PartialEq, Debug)]
pub enum RowContent {
    Messages(MessageGroup),
    Note(Note),
    Folded(FoldedMessages),
    /// A placeholder for earlier events, if the diagram does not begin at the start of the run.
    Omitted,
}

/// Messages with one label: a single message, a broadcast, or equal replies to one recipient.
#[derive(Clone, PartialEq, Debug)]
pub struct MessageGroup {
    pub label: LocalizedMsg,
    pub kind: MessageKind,
    pub is_reply: bool,
    /// One arrow per message. Never empty.
    pub arrows: Vec<SequenceArrow>,
    /// The recipient's tally after the last of these messages, if it counted them as votes.
    pub votes: Option<CountedVotes>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SequenceArrow {
    pub message: MessageId,
    pub from: Endpoint,
    pub to: Endpoint,
}

/// A tally as it was when a vote arrived.
#[derive(Clone, PartialEq, Debug)]
pub struct CountedVotes {
    /// Names the subject, as on the stage.
    pub title: LocalizedMsg,
    pub tally: Box<Tally>,
}

impl CountedVotes {
    /// Formats the counts compactly, such as "3/5", or "2/3, 1/3" in a joint configuration.
    pub fn fractions(&self) -> String {
        let counts = self.tally.counts().into_iter();
        let fractions = counts.map(|count| format!("{}/{}", count.votes, count.total));
        fractions.collect::<Vec<_>>().join(", ")
    }
}

/// The delivery status of a message at a given time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ArrowState {
    /// The message is in transit, or waits at a paused node.
    InFlight,
    Delivered,
    Lost,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Note {
    pub kind: NoteKind,
    pub anchor: NoteAnchor,
    pub text: LocalizedMsg,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoteKind {
    Crash,
    Restart,
    /// Any other injected fault, such as a partition, or a node giving up an entry.
    Fault,
    Heal,
    Timeout,
    Election,
    /// A quorum that decides no value, such as for a read or a Paxos promise.
    Quorum,
    Decision,
    Other,
}

/// The lifelines that a note is drawn over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoteAnchor {
    /// The note spans these nodes. The set is never empty.
    Nodes(NodeSet),
    Client(ClientId),
}

impl NoteAnchor {
    /// Returns the first and the last participant that the note covers.
    pub fn ends(self) -> (Endpoint, Endpoint) {
        match self {
            NoteAnchor::Client(client) => (client.into(), client.into()),
            NoteAnchor::Nodes(nodes) => {
                let first = nodes.iter().next().expect("a note covers a node");
                (first.into(), nodes.iter().last().unwrap_or(first).into())
            }
        }
    }
}

impl From<Endpoint> for NoteAnchor {
    fn from(endpoint: Endpoint) -> NoteAnchor {
        match endpoint {
            Endpoint::Node(node) => NoteAnchor::Nodes(NodeSet::EMPTY.with(node)),
            Endpoint::Client(client) => NoteAnchor::Client(client),
        }
    }
}

/// Repetitive messages that are counted instead of drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FoldedMessages {
    /// Periodic messages, such as heartbeats, and the replies to them.
    pub background: u32,
    /// Retransmissions of a lost message that were lost as well.
    pub lost_retries: u32,
}

impl FoldedMessages {
    /// Describes the counts. Background messages are called heartbeats if the protocol has a
    /// leader.
    pub fn text(self, has_leader: bool) -> LocalizedMsg {
        let background = if has_leader {
            msg!("sequence.heartbeats", count = self.background)
        } else {
            msg!("sequence.background", count = self.background)
        };
        let retries = msg!("sequence.lost_retries", count = self.lost_retries);
        match (self.background, self.lost_retries) {
            (_, 0) => background,
            (0, _) => retries,
            _ => msg!(
                "sequence.folded",
                background = background,
                retries = retries
            ),
        }
    }
}

/// Whether background messages and lost retries are folded into counts.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Folding {
    #[default]
    Fold,
    ShowAll,
}

impl Run {
    /// Returns the state of a message at `time`. A message that is no longer retained counts as
    /// delivered.
    pub fn arrow_state(&self, id: MessageId, time: Micros) -> ArrowState {
        let message = self.branch().trace.message(id.0);
        match message.map(|message| message.status) {
            None => ArrowState::Delivered,
            Some(DeliveryStatus::Delivered(end)) if end <= time => ArrowState::Delivered,
            Some(DeliveryStatus::Lost(end, _)) if end <= time => ArrowState::Lost,
            Some(_) => ArrowState::InFlight,
        }
    }
}
