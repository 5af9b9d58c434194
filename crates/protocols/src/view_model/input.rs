//! A borrowed snapshot of the cluster, from which the view models are built.

use quorate_core::ids::{ClientId, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Decree, RequestId, Response};

use super::Condition;
use crate::{Protocol, Slot};

/// The node states, connectivity and in-flight messages at one point in time.
pub struct Cluster<'a, P: Protocol> {
    pub nodes: Vec<NodeView<'a, P>>,
    /// `reach[i]` contains the nodes that node `i` has a working link to, including itself,
    /// regardless of whether they are up.
    pub reach: Vec<NodeSet>,
    /// Sorted by receiver, so that the votes in flight to one node can be found by binary search.
    pub flights: Vec<Flight<'a, P>>,
    /// The outstanding client requests, oldest first.
    pub waiting: Vec<(RequestId, Command)>,
    pub last: Option<Last>,
    /// No request has been made since the last decision.
    pub is_news: bool,
}

/// The most recent decision and the nodes that store it durably.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Last {
    /// `None` if the protocol does not order its decisions.
    pub slot: Option<Slot>,
    pub decree: Decree,
    pub holders: NodeSet,
}

/// The borrowed state of one node.
pub struct NodeView<'a, P: Protocol> {
    pub condition: Condition,
    pub durable: &'a P::Durable,
    pub volatile: &'a P::Volatile,
}

/// An in-flight message that will be delivered unless a new fault intervenes.
pub struct Flight<'a, P: Protocol> {
    pub from: Peer,
    pub to: Peer,
    pub carries: Carried<'a, P>,
}

/// The content of an in-flight message.
pub enum Carried<'a, P: Protocol> {
    Between(&'a P::Message),
    Request,
    Response(Response),
}

impl<'a, P: Protocol> Cluster<'a, P> {
    /// Returns the messages in flight to `to`.
    pub fn flights_to(&self, to: Peer) -> &[Flight<'a, P>] {
        let start = self.flights.partition_point(|flight| flight.to < to);
        let end = self.flights.partition_point(|flight| flight.to <= to);
        &self.flights[start..end]
    }

    /// Returns whether a final response is in flight to any client.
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

    /// Returns whether a request from `client`, or a redirect to it, is in flight.
    pub fn is_asking(&self, client: ClientId) -> bool {
        let client = Peer::Client(client);
        self.flights.iter().any(|flight| match flight.carries {
            Carried::Request => flight.from == client,
            Carried::Response(Response::Redirect(_)) => flight.to == client,
            _ => false,
        })
    }

    /// Returns whether a client is waiting for the response to `id`.
    pub fn is_awaited(&self, id: RequestId) -> bool {
        self.waiting.iter().any(|(waiting, _)| *waiting == id)
    }

    /// Returns the nodes that are up.
    pub fn up(&self) -> NodeSet {
        (0..self.nodes.len() as u8)
            .map(NodeId)
            .filter(|n| self.nodes[n.index()].condition == Condition::Up)
            .collect()
    }

    /// Returns the nodes that are up and connected to `node` in both directions.
    pub fn in_touch_with(&self, node: NodeId) -> NodeSet {
        self.up()
            .iter()
            .filter(|&other| self.linked(node, other))
            .collect()
    }

    /// Returns the nodes that are up and whose set of connected nodes satisfies `enough`.
    pub fn in_touch_with_enough(&self, enough: impl Fn(NodeSet) -> bool) -> NodeSet {
        let able = |node: &NodeId| enough(self.in_touch_with(*node));
        self.up().iter().filter(able).collect()
    }

    /// Returns whether the link between `a` and `b` works in both directions.
    pub fn linked(&self, a: NodeId, b: NodeId) -> bool {
        self.gets_through(a, b) && self.gets_through(b, a)
    }

    pub fn gets_through(&self, from: NodeId, to: NodeId) -> bool {
        self.reach[from.index()].contains(to)
    }
}
