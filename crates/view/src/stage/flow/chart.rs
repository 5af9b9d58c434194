//! The contents of one flowchart, from its top row to its bottom row.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::LocalizedMsg;

use crate::stage::ClusterView;
use crate::stage::count::{Count, SeatRow, Transit, Vote};
use crate::wording::{ResultText, Tone, Wordings};

/// The flowchart of one side of a partition, or of the whole cluster.
#[derive(Clone, PartialEq, Debug)]
pub struct Chart {
    /// There is no attempt to show, so the chart shows the way that the next one will take.
    pub is_at_rest: bool,
    /// `None` at rest, and for a vote that no client waits for.
    pub request: Option<RequestEdges>,
    pub collector: Collector,
    /// The label of the message with which the collector has asked for votes.
    pub broadcast: Wordings,
    /// The labels of the voters' answers: one if all are the same, and otherwise two of them.
    pub answers: Vec<LocalizedMsg>,
    /// One entry for each node on the side, in order.
    pub voters: Vec<Voter>,
    /// The number of voters that are on other sides.
    pub cut_off: u8,
    pub count: CountBox,
    /// The result of the count, such as "x = 1 is committed", and its color. The text is empty while there is
    /// no result to report.
    pub result: ResultText,
    /// One entry for each of [`FlowView::steps`](super::FlowView::steps).
    pub steps: Vec<StepState>,
}

/// The edge from a client to the collector, and the one back.
#[derive(Clone, PartialEq, Debug)]
pub struct RequestEdges {
    pub client: ClientId,
    pub label: Wordings,
    pub request: Transit,
    /// The node that got the request, if the collector has never heard of it. No edge then joins the
    /// client to the collector.
    pub other_recipient: Option<NodeId>,
    pub reply: Transit,
    /// Whether the client is still waiting for its answer.
    pub is_awaited: bool,
    /// Quotes the reply that the client has got, or says how many it waits for.
    pub reply_label: Wordings,
    pub reply_tone: Tone,
}

/// The node that asks for votes and counts them.
#[derive(Clone, PartialEq, Debug)]
pub struct Collector {
    /// `None` while there is no leader, or if any node can take the next request.
    pub node: Option<NodeId>,
    pub title: Wordings,
    /// The rounds of the attempt, the term, or a crash.
    pub detail: Wordings,
    /// The protocol needs a leader, and this side has none.
    pub is_vacant: bool,
}

/// A node in the chart, with its edge from the collector and its edge to the count. A node that has neither
/// takes no part in the attempt.
#[derive(Clone, PartialEq, Debug)]
pub struct Voter {
    pub node: NodeId,
    /// The edge from the collector.
    pub ask: Option<Transit>,
    /// The edge to the count.
    pub vote: Option<Vote>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct CountBox {
    /// Says what the collector has and what it needs, for a reader who does not see the seats.
    pub text: Wordings,
    pub seats: Seats,
    /// The count is one of many, because every node keeps its own.
    pub is_one_of_many: bool,
}

#[derive(Clone, PartialEq, Debug)]
pub enum Seats {
    None,
    /// The seats that the next request will fill. `required` is `None` while a quiz question hides it.
    Empty {
        required: Option<u8>,
        total: u8,
    },
    /// The seats of the count with this index in [`ClusterView::counts`](crate::stage::ClusterView::counts).
    Counted(usize),
    /// The seats that the next request could fill after a fault, and those that it could not.
    InReach(SeatRow),
}

/// The state of one of the steps listed beside a chart.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StepState {
    NotReached,
    Active,
    Done,
    /// The attempt has failed or is stuck in this step.
    Halted,
}

impl CountBox {
    /// Returns the count whose votes are in the box, if there is one.
    pub fn count<'a>(&self, cluster: &'a ClusterView) -> Option<&'a Count> {
        match self.seats {
            Seats::Counted(index) => cluster.counts.get(index),
            Seats::None | Seats::Empty { .. } | Seats::InReach(_) => None,
        }
    }
}
