//! Puts [outcomes](crate::outcome) into words.
//!
//! Each outcome is worded in one place, in all the lengths that the screen needs. For example, `attempt`
//! has both "x = 1 is committed" for the flowchart and "committed" for the ring and the sequence diagram.
//! Nothing here looks at the run, so the words cannot claim more than the outcome does.

mod answer;
pub(crate) mod attempt;
mod client;
pub(crate) mod milestone;
pub(crate) mod obstacle;
mod pair;
mod reach;
mod reason;
pub(crate) mod request;
pub(crate) mod side;
mod summary;
pub(crate) mod votes;
pub(crate) mod voting;

use quorate_core::i18n::TextKey;
use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use quorate_core::op::Command;
use quorate_protocol_api::view_model::{Counting, ProtocolInfo};

use crate::outcome::Severity;

/// Alternative texts for one label, longest first. The first that fits is drawn.
pub type Wordings = Vec<LocalizedMsg>;

/// A headline of a few words, such as "Blocked.", and the sentence that explains it.
pub(crate) type Statement = (LocalizedMsg, LocalizedMsg);

/// A part of the sentence above the stage. `lead` is a verdict of a few words, such as "Blocked.", and `body`
/// explains it.
pub(crate) struct Clause {
    pub severity: Severity,
    pub lead: Option<LocalizedMsg>,
    pub body: Option<LocalizedMsg>,
}

impl Clause {
    pub(crate) fn plain(body: LocalizedMsg) -> Clause {
        Clause {
            severity: Severity::Neutral,
            lead: None,
            body: Some(body),
        }
    }
}

/// A result with its color, as a count or a client's card shows it.
#[derive(Clone, PartialEq, Debug)]
pub struct ResultText {
    pub text: Wordings,
    pub tone: Tone,
}

/// The protocol's own terms for common concepts, such as "primary" for the leader.
#[derive(Clone, PartialEq, Debug)]
pub struct Vocabulary {
    /// The word for the leader, or else for the node that drives a request.
    pub leader: TextKey,
    /// The word for a period of leadership, such as "term" or "view".
    pub term: TextKey,
    /// The word for a decided value, such as "committed" or "chosen".
    pub decided: TextKey,
    pub phases: Vec<TextKey>,
    /// Whether labels name the collector of a tally. This is `true` if the protocol has every node count the votes.
    pub names_collector: bool,
    /// Whether a read asks a quorum of replicas for their values.
    pub has_read_quorums: bool,
}

impl Vocabulary {
    pub(crate) fn new(info: &ProtocolInfo) -> Vocabulary {
        Vocabulary {
            leader: info.leader_name,
            term: info.term_name,
            decided: info.decision_verb,
            phases: info.phases.iter().map(|phase| phase.name).collect(),
            has_read_quorums: info.has_read_quorums,
            names_collector: info.counting == Some(Counting::EveryNode),
        }
    }
}

/// The meaning of a mark's color.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tone {
    Neutral,
    /// The outcome is still open.
    Open,
    /// A value or an attempt whose outcome is unknown.
    Pending,
    /// A quorum that only lets the collector begin its next phase.
    Passed,
    /// A quorum for something other than a value, such as an election.
    Reached,
    Decided,
    Failed,
    /// One of two values that have been decided in one slot.
    Conflict,
}

impl From<Severity> for Tone {
    fn from(severity: Severity) -> Tone {
        match severity {
            Severity::Neutral => Tone::Neutral,
            Severity::Success => Tone::Decided,
            Severity::Pending => Tone::Pending,
            Severity::Failure | Severity::Violation => Tone::Failed,
        }
    }
}

/// Names a request within a sentence. Anything but a plain write is quoted.
pub(crate) fn request_name(command: Command) -> LocalizedMsg {
    match command {
        Command::Write { .. } => msg!("value.command", command = command),
        _ => msg!("status.quoted_request", command = command),
    }
}

/// Ends a phrase with a period.
pub(crate) fn sentence(text: LocalizedMsg) -> LocalizedMsg {
    msg!("status.phase", name = text)
}

pub(crate) fn sentences(first: impl Into<MsgArg>, second: impl Into<MsgArg>) -> LocalizedMsg {
    msg!(
        "status.sentences",
        first = first.into(),
        second = second.into()
    )
}
