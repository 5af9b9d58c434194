//! The status: one or two lines that answer the last action, the row of requests, and advice.
//!
//! [`status`] is its only source, for the app, the exports and the command line. `derive` turns the
//! [spotlight](crate::spotlight) and the violations into a [`Status`], and `text` and the other
//! modules word it. Until then every claim is data, which tests can check against the nodes. The screen
//! shows the [sentence](Status::sentence) that condenses it, and keeps the rest for those who ask.

mod advice_text;
mod condition_text;
mod derive;
mod explanation;
mod kind;
mod last_event;
mod last_fault;
mod liars;
mod load_text;
mod reason_text;
mod replies;
mod request_text;
mod sentence;
mod sentence_text;
mod text;

use explanation::Explanation;
pub use last_event::LastEvent;
use last_fault::LastFault;
pub use liars::ToldLies;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::view_model::{Counting, TallyView};
use quorate_run::liveness::Doubt;
use quorate_run::probe::{Blocker, Remedy, diagnose};
use quorate_run::{PropertyState, PropertyStatus, Run};
pub use quorate_sim::scenario::assertions::StatusKind;
pub(crate) use reason_text::shortfall_reason;
pub use replies::DifferentReplies;
pub use sentence::Reader;
pub use text::{LineText, StatusText};

use crate::load::LoadView;
use crate::request_row::RequestRow;
use crate::shards::KeyReach;
use crate::spotlight::{Caveat, Condition, RequestProgress, Severity};
use crate::{ClusterView, Layer, Layers, diagnosed_cluster_view};

/// What the cluster is doing, and what the user can do about it.
#[derive(Clone, PartialEq, Debug)]
pub struct Status {
    /// One or two lines: at most one for each side, and one for a violation or the last event.
    pub lines: Vec<StatusLine>,
    pub requests: RequestRow,
    /// Further facts about the current state.
    pub remarks: Vec<Remark>,
    pub advice: Option<Advice>,
    /// What the progress of a request in `lines` does not tell.
    explanations: Vec<(RequestId, Explanation)>,
    last_fault: Option<LastFault>,
    kind: StatusKind,
    /// Availability is a matter of each key.
    is_sharded: bool,
    vocabulary: Vocabulary,
}

/// The protocol's own words.
#[derive(Clone, PartialEq, Debug)]
struct Vocabulary {
    leader: TextKey,
    /// The headline of a decision, such as "Committed." or "Chosen."
    decided: LocalizedMsg,
    phases: Vec<TextKey>,
    /// Every node keeps its own count, so a count must say whose it is.
    names_collector: bool,
}

/// A statement about the cluster or about one request.
#[derive(Clone, PartialEq, Debug)]
pub enum StatusLine {
    /// There is no request to report.
    Ready {
        leader: Option<NodeId>,
    },
    /// The state of one side after the last fault or repair.
    Condition(Condition),
    /// The same, if the side has elected a leader since.
    Elected {
        election: TallyView,
        condition: Condition,
    },
    /// There are three or more sides, and none of them has a quorum.
    NoQuorumAnywhere,
    /// No node is running.
    AllDown,
    /// The cluster would not answer a new request.
    Unavailable,
    /// These keys have a quorum on no side of the network, and others can still be written.
    PartlyAvailable(Vec<KeyReach>),
    /// Stands in for the requests of a load test, which come and go too fast to be read.
    UnderLoad {
        load: LoadView,
        running: NodeSet,
    },
    NoLeader,
    /// A vote that belongs to no request, such as an election or a membership change.
    Vote(TallyView),
    Dissent(Dissent),
    Request {
        id: RequestId,
        command: Command,
        progress: RequestProgress,
        caveat: Option<Caveat>,
        /// Takes the place of the progress, which no one on this side knows.
        doubt: Option<Doubt>,
    },
    Violated {
        state: PropertyState,
        /// There has been a request, fault or repair since, which the line must not seem to blame.
        is_earlier: bool,
    },
    /// Follows the other line in manual mode.
    LastEvent(LastEvent),
    /// Stands in for lines that would give away the answer to a question.
    Quiz,
    /// Stands in for all lines while the user plays this node.
    YourMove(NodeId),
}

/// One node asks for a new view, while the others follow `leader`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Dissent {
    pub node: NodeId,
    pub view: u32,
    pub leader: NodeId,
}

/// A fact about the present that the lines do not give.
#[derive(Clone, PartialEq, Debug)]
pub enum Remark {
    /// These nodes have answered a read, and form one of its explicit quorums.
    ReadQuorum(NodeSet),
    /// A quorum has accepted this command, but no node has learned that.
    Chosen {
        command: Command,
        /// Names its slot or key.
        position: LocalizedMsg,
    },
    /// Text key of the reason why the real system would not behave like this.
    Simplification(TextKey),
    /// Text key of the reason why a side without a leader does not elect one yet.
    NoElectionYet(TextKey),
    /// `write` is the last to have committed, but `latest` has a later slot, and so stays the value of their key.
    EarlierSlot {
        write: Command,
        latest: Command,
    },
    /// This write has committed, although a fault has left no quorum before its client had the answer.
    CommittedAnyway(Command),
    /// This write can no longer take effect, and its client has not been told so.
    DiscardedUnnoticed {
        client: ClientId,
        write: Command,
    },
    Replies(DifferentReplies),
    InDoubt(Doubt),
    Dissent(Dissent),
    /// The only Byzantine node has had no request to lie about.
    UntestedLiar(NodeId),
    Lied(ToldLies),
    /// The only Byzantine node has not lied about the latest request, but it can show different faces
    /// to two groups of nodes.
    TwoFaced {
        node: NodeId,
        groups: [NodeSet; 2],
    },
    /// These nodes are Byzantine, and their lies do not fit in a sentence.
    Liars(NodeSet),
    /// As [`StatusLine::PartlyAvailable`].
    LostKeys(Vec<KeyReach>),
    /// As [`StatusLine::LastEvent`], if there are two other lines.
    LastEvent(LastEvent),
    /// This many messages wait in manual mode.
    WaitingMessages(usize),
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
    /// After this remedy, the nodes learn the outcome of a write in doubt.
    Resolve(Remedy),
    /// The protocol has decided the only value of this key, so no repair lets another write succeed.
    Settled(Key),
    /// The cluster answers requests.
    Available {
        /// The only nodes that can serve. Empty if all running nodes can.
        serving: NodeSet,
        /// The clients send their requests to other nodes, unless the user selects one of these.
        must_select: bool,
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
/// Unless `cluster` was built with a diagnosis, there is no advice.
pub fn status(run: &Run, cluster: &ClusterView, properties: &[PropertyState]) -> Status {
    let violation = properties
        .iter()
        .find(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let is_violated = violation.is_some();
    let mut lines = derive::lines(run, cluster, violation);
    let (mut remarks, advice) = if is_violated {
        (Vec::new(), None)
    } else {
        (
            derive::remarks(run, cluster, &lines),
            derive::advice(run, cluster, properties),
        )
    };
    match LastEvent::new(run, &lines) {
        Some(event) if lines.len() < derive::MAX_LINES => lines.push(StatusLine::LastEvent(event)),
        event => remarks.extend(event.map(Remark::LastEvent)),
    }
    let waiting = run.cursor().world.waiting_messages().len();
    remarks.extend((waiting > 0).then_some(Remark::WaitingMessages(waiting)));
    // A lie leaves few marks on the stage, but is less urgent than anything else on this line.
    if remarks.is_empty() && advice.is_none() {
        remarks.extend(liars::remark(run, cluster));
    }
    let info = run.protocol().info();
    Status {
        explanations: Explanation::of_lines(run, cluster, &lines),
        last_fault: LastFault::new(run, cluster),
        lines,
        remarks,
        advice,
        requests: RequestRow::new(run, &info),
        kind: kind::derive(run, cluster, is_violated),
        is_sharded: run.cursor().has_quorums_per_key(),
        vocabulary: Vocabulary {
            leader: info.leader_name,
            names_collector: info.counting == Some(Counting::EveryNode),
            decided: msg!("status.phase", name = info.decision_verb),
            phases: info.phases.iter().map(|phase| phase.name).collect(),
        },
    }
}

/// Returns the status at the cursor, after running a probe to completion.
pub fn diagnosed_status(run: &Run) -> Status {
    let cluster = diagnosed_cluster_view(run, Some(&diagnose(run)));
    status(run, &cluster, &run.properties())
}

impl Status {
    /// Returns the state that assertions, the command line and embedding pages see. It does not
    /// depend on the order of the lines.
    pub fn kind(&self) -> StatusKind {
        self.kind
    }

    /// Returns the severity of the worst line.
    pub fn severity(&self) -> Severity {
        let severities = self.lines.iter().map(StatusLine::severity);
        severities.max().expect("a status has a line")
    }

    /// Returns what may be shown before a question about the run is answered. A failure, a doubt or a side's
    /// condition is hidden even before the question is asked, because it would answer most questions.
    #[must_use]
    pub fn before_answer(self, is_asked: bool) -> Status {
        let is_telling = self.lines.iter().any(|line| {
            matches!(
                line,
                StatusLine::Condition(_)
                    | StatusLine::Elected { .. }
                    | StatusLine::Request { doubt: Some(_), .. }
            )
        });
        if is_asked || is_telling || self.severity() >= Severity::Failure {
            self.replaced_by(StatusLine::Quiz)
        } else {
            Status {
                requests: RequestRow::default(),
                remarks: Vec::new(),
                advice: None,
                explanations: Vec::new(),
                ..self
            }
        }
    }

    /// Returns what remains without the `hidden` layers, or `None` if no line does.
    pub fn without(mut self, hidden: Layers) -> Option<Status> {
        if hidden.contains(Layer::Properties) {
            self.lines
                .retain(|line| !matches!(line, StatusLine::Violated { .. }));
        }
        if hidden.contains(Layer::Advice) {
            self.requests = RequestRow::default();
            self.remarks.clear();
            self.advice = None;
        }
        (!hidden.contains(Layer::Status) && !self.lines.is_empty()).then_some(self)
    }

    /// Returns a status that consists of a stand-in `line` alone.
    #[must_use]
    pub fn replaced_by(self, line: StatusLine) -> Status {
        Status {
            kind: StatusKind::Idle,
            requests: RequestRow::default(),
            lines: vec![line],
            remarks: Vec::new(),
            advice: None,
            ..self
        }
    }
}

impl StatusLine {
    pub fn severity(&self) -> Severity {
        match self {
            StatusLine::Ready { .. }
            | StatusLine::LastEvent(_)
            | StatusLine::Quiz
            | StatusLine::YourMove(_) => Severity::Neutral,
            StatusLine::AllDown
            | StatusLine::NoQuorumAnywhere
            | StatusLine::Unavailable
            | StatusLine::PartlyAvailable(_)
            | StatusLine::Request {
                caveat: Some(Caveat::Stale(_)),
                ..
            } => Severity::Failure,
            StatusLine::UnderLoad { .. }
            | StatusLine::Request { doubt: Some(_), .. }
            | StatusLine::NoLeader
            | StatusLine::Vote(_)
            | StatusLine::Dissent(_) => Severity::Pending,
            StatusLine::Condition(condition) | StatusLine::Elected { condition, .. } => {
                condition.severity()
            }
            StatusLine::Request { progress, .. } => progress.severity(),
            StatusLine::Violated { .. } => Severity::Violation,
        }
    }
}
