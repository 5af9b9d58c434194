//! The contents of one flowchart, from its top row to its bottom row.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::LocalizedMsg;

use crate::spotlight::{Severity, ShownTally};

/// Alternative texts for one label, longest first. The first that fits is drawn.
pub type Wordings = Vec<LocalizedMsg>;

/// The flowchart of one side of a partition, or of the whole cluster.
#[derive(Clone, PartialEq, Debug)]
pub struct Chart {
    /// There is no attempt to show, so the chart shows the way that the next one will take.
    pub is_at_rest: bool,
    /// `None` at rest, and for a vote that no client waits for.
    pub request: Option<RequestEdges>,
    pub collector: Collector,
    /// Names the messages that the collector has sent to the voters.
    pub broadcast: Wordings,
    /// One entry for each node on the side, in order.
    pub voters: Vec<Voter>,
    /// The number of voters that are on other sides.
    pub cut_off: u8,
    pub count: CountBox,
    pub result: ResultBox,
    /// One entry for each of [`FlowView::steps`](super::FlowView::steps).
    pub steps: Vec<StepState>,
}

/// The edge from a client to the collector, and the one from the result back to the client.
#[derive(Clone, PartialEq, Debug)]
pub struct RequestEdges {
    pub client: ClientId,
    pub label: Wordings,
    pub request: Passage,
    /// The node that got the request, if the collector has never heard of it. No edge then joins the
    /// client to the collector.
    pub other_recipient: Option<NodeId>,
    pub reply: Passage,
    /// Quotes a reply that only defers the request, or else says how many replies the client waits for.
    pub reply_label: Wordings,
    pub reply_tone: Tone,
}

/// What has passed over an edge.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Passage {
    #[default]
    Unused,
    InFlight,
    Delivered,
    Lost,
    /// The attempt does not use the edge, or what happened on it no longer matters.
    Moot,
}

/// The node that asks for votes and counts them.
#[derive(Clone, PartialEq, Debug)]
pub struct Collector {
    /// `None` while there is no leader, or if any node can take the next request.
    pub node: Option<NodeId>,
    pub title: Wordings,
    /// The second line: the rounds of the attempt, the term, or a crash.
    pub detail: Wordings,
    /// The protocol needs a leader, and this side has none.
    pub is_vacant: bool,
}

/// A node with its two edges. A node that has neither takes no part in the attempt.
#[derive(Clone, PartialEq, Debug)]
pub struct Voter {
    pub node: NodeId,
    /// The edge from the collector.
    pub ask: Option<Passage>,
    /// The edge to the count.
    pub vote: Option<Vote>,
    /// The words beside that edge.
    pub vote_label: Wordings,
    pub tone: Tone,
    /// Takes the place of the node's role, such as "own vote" or "not asked".
    pub remark: Wordings,
}

/// A node's vote, as far as it has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Vote {
    /// No vote has been called.
    NotCalled,
    /// The collector has not counted one.
    Missing,
    Lost,
    Yes,
    /// The node has said no, whether or not that was counted.
    No,
    /// A yes that arrived after the count had its outcome.
    Late,
}

/// The meaning of a mark's color.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tone {
    Neutral,
    /// The outcome is still open.
    Open,
    /// A vote that has not decided anything, or an attempt whose outcome is unknown.
    Pending,
    /// A quorum for something other than a value, such as an election.
    Reached,
    Decided,
    /// A vote for a value that is committed, although the voter or its count does not know that.
    DecidedElsewhere,
    Failed,
}

#[derive(Clone, PartialEq, Debug)]
pub struct CountBox {
    pub text: Wordings,
    pub seats: Seats,
    pub tone: Tone,
    /// The count is one of many, because every node keeps its own.
    pub is_one_of_many: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub enum Seats {
    None,
    /// The quorum that the next request will need.
    Empty {
        required: u8,
        total: u8,
    },
    Counted(Box<ShownTally>),
}

#[derive(Clone, PartialEq, Debug)]
pub struct ResultBox {
    pub text: Wordings,
    pub tone: Tone,
}

/// The state of one link in the chain of steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepState {
    NotReached,
    Active,
    Done,
    /// The attempt has failed or is stuck in this step.
    Halted,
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

impl Chart {
    /// Returns the only node of a side that has just one. It needs no second box as the collector.
    pub fn lone_node(&self) -> Option<NodeId> {
        match &self.voters[..] {
            [only] => Some(only.node),
            _ => None,
        }
    }
}

impl Voter {
    pub fn takes_part(&self) -> bool {
        self.ask.is_some() || self.vote.is_some()
    }
}

impl CountBox {
    pub fn tally(&self) -> Option<&ShownTally> {
        match &self.seats {
            Seats::Counted(shown) => Some(shown),
            Seats::None | Seats::Empty { .. } => None,
        }
    }
}
