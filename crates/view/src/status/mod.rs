//! The status: one or two lines that say what became of the latest requests, and a line of advice.
//!
//! [`Run::status`] is its only source, for the app, the exports and the command line.
//!
//! 1. `requests` picks the requests to report, and `facts` collects what the run knows about them.
//! 2. `derive` turns those facts, the diagnosis and the violations into a [`Status`].
//! 3. `text`, `reason_text` and `advice_text` word it. Until then every claim is data, which tests
//!    can check against the nodes.

mod advice_text;
mod derive;
mod facts;
mod reason_text;
mod text;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::view_model::TallyView;
use quorate_protocol_api::view_model::blocktree::Confirmation;
use quorate_run::probe::{Blocker, Diagnosis, Remedy};
use quorate_run::{PropertyState, Run};
pub use quorate_sim::scenario::assertions::StatusKind;
pub(crate) use reason_text::shortfall_reason;
pub use text::{LineText, StatusText};

use crate::ClusterView;
use crate::cluster::cluster_view;
use crate::status::facts::status_facts;
pub use quorate_run::QuorumShortage;

/// What the cluster is doing, and what the user can do about it.
#[derive(Clone, PartialEq, Debug)]
pub struct Status {
    /// One or two lines. In a partition, the larger side comes first.
    pub lines: Vec<StatusLine>,
    pub advice: Option<Advice>,
    vocabulary: Vocabulary,
}

/// The protocol's own words.
#[derive(Clone, PartialEq, Debug)]
struct Vocabulary {
    leader: TextKey,
    /// The headline of a decision, such as "Committed." or "Chosen."
    decided: LocalizedMsg,
    phases: Vec<TextKey>,
}

/// A statement about the cluster or about one request.
#[derive(Clone, PartialEq, Debug)]
pub enum StatusLine {
    /// There is no request to report.
    Ready {
        leader: Option<NodeId>,
    },
    /// No node is running.
    AllDown,
    /// The cluster would not answer a new request.
    Unavailable,
    NoLeader,
    /// A vote that belongs to no request, such as an election or a membership change.
    Vote(TallyView),
    Request {
        id: RequestId,
        command: Command,
        progress: Progress,
    },
    Violated(PropertyState),
    /// Stands in for lines that would give away the answer to a question.
    Quiz,
    /// Stands in for all lines while the user plays this node.
    YourMove(NodeId),
}

/// How far a request has come.
#[derive(Clone, PartialEq, Debug)]
pub enum Progress {
    /// It is on its way to a node.
    Sent,
    /// No votes are being counted for it. `node` is working on it, if that is known.
    Waiting {
        node: Option<NodeId>,
    },
    Voting(TallyView),
    /// A payment is waiting for its confirmations.
    Confirming(Confirmation),
    /// Its client is waiting, but it will not succeed unless something is repaired.
    Blocked(Option<Obstacle>),
    /// Its client has given up. If it has a fate, that is still pending.
    TimedOut {
        obstacle: Option<Obstacle>,
        has_fate: bool,
    },
    /// Its client was told that it succeeded. If it has a fate, that is still pending.
    Acknowledged {
        has_fate: bool,
    },
    /// It is a read, and returned this value.
    Read(Option<u32>),
    /// It has no fate, and its client was told that it failed.
    Failed,
    Committed(Commit),
    Discarded {
        cause: DiscardCause,
        /// The nodes on its side still lack a quorum.
        lacks_quorum: bool,
        /// Its client has stopped waiting without learning the outcome.
        is_client_unaware: bool,
    },
    Lost {
        replaced_by: Option<Command>,
    },
}

/// Why a request has not succeeded.
#[derive(Clone, PartialEq, Debug)]
pub enum Obstacle {
    /// This tally is short of its threshold.
    TooFewVotes(TallyView),
    /// As `TooFewVotes`, and the collector acts as leader although `successor` has been elected since.
    StaleLeader { view: TallyView, successor: NodeId },
    /// The shortage at the cursor, or at the moment when the request's client stopped waiting.
    TooFewNodes(QuorumShortage),
    /// No leader is running on the request's side.
    NoLeader,
    /// Too many voters have voted against it, for the reason that the protocol gives.
    Rejected(LocalizedMsg),
}

/// The most important fact about a committed write.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "a status has only two lines")]
pub enum Commit {
    /// This tally committed it.
    Quorum(TallyView),
    /// It needed no other node's vote. These nodes store it, unless a later write has replaced it.
    Stored(NodeSet),
    /// Its client had already given up.
    AfterTimeout,
    /// A longer chain can still revert it. `confirmations` is unknown for an old block.
    Provisional { confirmations: Option<u32> },
    /// Only these nodes store it, and the others can carry on without it.
    Exposed(NodeSet),
    /// The newest leader does not store it, and does not recover it from other nodes.
    MissingFromLeader(NodeId),
}

/// Why a write can no longer take effect.
#[derive(Clone, PartialEq, Debug)]
#[expect(clippy::large_enum_variant, reason = "a status has only two lines")]
pub enum DiscardCause {
    Obstacle(Obstacle),
    /// Its client was told that it failed, for the reason that the protocol gives.
    Refused(TextKey),
    /// No node ever stored it.
    NeverStored,
    /// This command took its place.
    Replaced(Command),
    Other,
}

/// A prediction from the diagnosis.
#[derive(Clone, PartialEq, Debug)]
pub enum Advice {
    /// `remedy` gets this pending write committed.
    Rescue {
        id: RequestId,
        command: Command,
        remedy: Remedy,
        blocker: Option<Blocker>,
    },
    /// After `remedy`, the cluster answers new requests.
    Restore {
        remedy: Remedy,
        blocker: Option<Blocker>,
        /// A write that the status reports has failed or cannot be rescued, so it must be repeated.
        write_again: bool,
    },
    /// This pending write is discarded, even if every fault is repaired now.
    Doomed { id: RequestId, command: Command },
    /// The cluster answers requests.
    Available {
        /// The only nodes that can serve. Empty if all running nodes can.
        serving: NodeSet,
        /// `serving` is needed only to elect a leader, which then acknowledges writes alone.
        only_elects: bool,
        tolerance: Option<Tolerance>,
    },
}

/// The further crashes after which the cluster still answers requests.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Tolerance {
    /// Any `count` of the running nodes may crash. At least 1.
    Failures { count: u8, all_up: bool },
    /// The crash of any one of these nodes stops writes.
    Critical(NodeSet),
}

/// Returns the status at the cursor, where `cluster` and `properties` describe the cursor too.
/// Without a diagnosis, there is no advice.
pub fn status(
    run: &Run,
    cluster: &ClusterView,
    properties: &[PropertyState],
    diagnosis: Option<&Diagnosis>,
) -> Status {
    derive::derive_status(status_facts(run, cluster), diagnosis, properties)
}

/// Returns the status at the cursor, after running a probe to completion.
pub fn diagnosed_status(run: &Run) -> Status {
    let diagnosis = quorate_run::probe::diagnose(run);
    status(run, &cluster_view(run), &run.properties(), Some(&diagnosis))
}

impl Status {
    /// Returns the kind of the first line.
    pub fn kind(&self) -> StatusKind {
        self.lines[0].kind()
    }

    /// Returns what may be shown before a question about the run is answered. A failure is hidden
    /// even before the question is asked, because it would answer most questions.
    #[must_use]
    pub fn before_answer(self, is_asked: bool) -> Status {
        if is_asked || self.lines.iter().any(StatusLine::is_failure) {
            self.replaced_by(StatusLine::Quiz)
        } else {
            Status {
                advice: None,
                ..self
            }
        }
    }

    /// Returns a status that consists of `line` alone.
    #[must_use]
    pub fn replaced_by(self, line: StatusLine) -> Status {
        Status {
            lines: vec![line],
            advice: None,
            ..self
        }
    }
}

impl StatusLine {
    pub fn kind(&self) -> StatusKind {
        match self {
            StatusLine::Ready { .. } | StatusLine::Quiz | StatusLine::YourMove(_) => {
                StatusKind::Idle
            }
            StatusLine::AllDown | StatusLine::Unavailable => StatusKind::Blocked,
            StatusLine::NoLeader | StatusLine::Vote(_) => StatusKind::Working,
            StatusLine::Request { progress, .. } => progress.kind(),
            StatusLine::Violated(_) => StatusKind::Violated,
        }
    }

    fn is_failure(&self) -> bool {
        matches!(
            self.kind(),
            StatusKind::Blocked | StatusKind::Violated | StatusKind::Lost
        )
    }
}

impl Progress {
    fn kind(&self) -> StatusKind {
        match self {
            Progress::Sent
            | Progress::Waiting { .. }
            | Progress::Voting(_)
            | Progress::Confirming(_)
            | Progress::Acknowledged { has_fate: true } => StatusKind::Working,
            Progress::Blocked(_)
            | Progress::Discarded {
                lacks_quorum: true, ..
            } => StatusKind::Blocked,
            Progress::TimedOut { .. } => StatusKind::TimedOut,
            Progress::Read(_)
            | Progress::Failed
            | Progress::Discarded { .. }
            | Progress::Committed(Commit::MissingFromLeader(_)) => StatusKind::Idle,
            Progress::Committed(_) | Progress::Acknowledged { has_fate: false } => {
                StatusKind::Committed
            }
            Progress::Lost { .. } => StatusKind::Lost,
        }
    }
}
