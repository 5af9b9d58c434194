//! The cluster at one moment, as whoever shows it sees it.

use quorate_core::ids::{ClientId, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::Condition;
use crate::{Protocol, Slot};

/// States, what can talk to what, and what is on its way.
pub struct Cluster<'a, P: Protocol> {
    pub nodes: Vec<NodeView<'a, P>>,
    /// `reach[i]`: the nodes that a message of node i gets through to, itself included, whether
    /// or not they are up.
    pub reach: Vec<NodeSet>,
    /// Sorted by receiver: each count of votes looks at what comes to one node.
    pub flights: Vec<Flight<'a, P>>,
    /// Requests that clients wait for, the oldest first.
    pub waiting: Vec<(RequestId, Command)>,
    /// What was decided last.
    pub last: Option<Last>,
    /// Nobody has asked for anything since then.
    pub is_news: bool,
}

/// A decision, and whose disks hold it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Last {
    /// `None` where decisions have no order.
    pub slot: Option<Slot>,
    pub decree: Decree,
    pub holders: NodeSet,
}

pub struct NodeView<'a, P: Protocol> {
    pub condition: Condition,
    pub durable: &'a P::Durable,
    pub volatile: &'a P::Volatile,
}

/// A message under way that will get through if nothing happens to it.
pub struct Flight<'a, P: Protocol> {
    pub from: Peer,
    pub to: Peer,
    pub carries: Carried<'a, P>,
}

/// What such a message carries.
pub enum Carried<'a, P: Protocol> {
    Between(&'a P::Message),
    Request,
    Response(Response),
}

impl<'a, P: Protocol> Cluster<'a, P> {
    /// What is on its way to somebody.
    pub fn flights_to(&self, to: Peer) -> &[Flight<'a, P>] {
        let start = self.flights.partition_point(|flight| flight.to < to);
        let end = self.flights.partition_point(|flight| flight.to <= to);
        &self.flights[start..end]
    }

    /// Whether an answer is on its way to a client.
    pub fn answers(&self) -> bool {
        let is_answer = |carries: &Carried<'_, P>| {
            matches!(
                carries,
                Carried::Response(
                    Response::Done { .. } | Response::Swapped { .. } | Response::Failed
                )
            )
        };
        self.flights.iter().any(|flight| is_answer(&flight.carries))
    }

    /// Whether a client's request is on its way, or the word whom to ask instead.
    pub fn is_asking(&self, client: ClientId) -> bool {
        let client = Peer::Client(client);
        self.flights.iter().any(|flight| match flight.carries {
            Carried::Request => flight.from == client,
            Carried::Response(Response::Redirect(_)) => flight.to == client,
            _ => false,
        })
    }

    /// Whether a client waits for the answer to this request.
    pub fn is_awaited(&self, id: RequestId) -> bool {
        self.waiting.iter().any(|(waiting, _)| *waiting == id)
    }

    /// The nodes that are up.
    pub fn up(&self) -> NodeSet {
        (0..self.nodes.len() as u8)
            .map(NodeId)
            .filter(|n| self.nodes[n.index()].condition == Condition::Up)
            .collect()
    }

    /// The nodes that are up and that can both hear `node` and be heard by it.
    pub fn in_touch_with(&self, node: NodeId) -> NodeSet {
        self.up()
            .iter()
            .filter(|&other| self.linked(node, other))
            .collect()
    }

    /// The nodes that are up and in touch with enough others.
    pub fn in_touch_with_enough(&self, enough: impl Fn(NodeSet) -> bool) -> NodeSet {
        let able = |node: &NodeId| enough(self.in_touch_with(*node));
        self.up().iter().filter(able).collect()
    }

    /// Whether messages get through both ways.
    pub fn linked(&self, a: NodeId, b: NodeId) -> bool {
        self.gets_through(a, b) && self.gets_through(b, a)
    }

    /// Whether a message does.
    pub fn gets_through(&self, from: NodeId, to: NodeId) -> bool {
        self.reach[from.index()].contains(to)
    }
}
