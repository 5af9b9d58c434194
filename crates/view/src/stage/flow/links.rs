//! The network links of a chart: which ones its edges stand for, and which ones are cut.

use quorate_core::ids::{ClientId, Endpoint, NodeId, NodeSet};
use quorate_core::msg;

use super::Wordings;
use crate::stage::ClusterView;

/// More cut links than this are counted instead of named.
const MAX_NAMED_CUTS: usize = 6;

impl ClusterView {
    /// Names the cut links within a side.
    pub fn describe_cuts(&self, side: usize) -> Wordings {
        let names = self.cuts_within(side).map(|(from, to)| {
            let sign = if self.is_cut(to, from) { '–' } else { '→' };
            format!("{}{sign}{}", from.short_label(), to.short_label())
        });
        let names: Vec<String> = names.collect();
        if names.is_empty() {
            return Vec::new();
        }
        let count = names.len() as u32;
        let links = names.join(", ");
        let named =
            (names.len() <= MAX_NAMED_CUTS).then(|| msg!("flow.cuts.named", links = &*links));
        let counted = [
            msg!("flow.cuts", count = count),
            msg!("flow.cuts.short", count = count),
        ];
        named.into_iter().chain(counted).collect()
    }

    /// Returns the clients whose next request goes to a side, each with its node.
    pub(super) fn contacts(&self, side: usize) -> impl Iterator<Item = (ClientId, NodeId)> {
        let contacts = self.clients.iter().map(|it| (it.id, it.next_contact));
        contacts.filter(move |(_, node)| self.sides[side].nodes.contains(*node))
    }

    /// Returns the nodes that collect the votes for the clients' next requests, if there is no leader, and the user has
    /// chosen one or cut links make it matter which they are.
    pub(super) fn presumed_collectors(&self, side: usize) -> NodeSet {
        let can_send = |(client, node): &(ClientId, NodeId)| {
            self.clients[client.index()].reachable.contains(*node)
        };
        let contacts = || self.contacts(side).filter(can_send);
        let matters = |(client, node): (ClientId, NodeId)| {
            self.spotlight.choice.recipient == Some(node)
                || self.cuts_within(side).next().is_some()
                // The client could also use another side.
                || !self.sides[side].clients.contains(&client)
        };
        if self.has_leader || !contacts().any(matters) {
            return NodeSet::EMPTY;
        }
        contacts().map(|(_, node)| node).collect()
    }

    pub fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        let mut faults = self.faults.iter();
        faults.any(|fault| fault.cut && (fault.from, fault.to) == (from, to))
    }

    /// Returns the cut links within a side, including those to clients that belong to no side. A link that is
    /// cut in both directions is listed once.
    pub(super) fn cuts_within(&self, side: usize) -> impl Iterator<Item = (Endpoint, Endpoint)> {
        let is_within = move |endpoint| {
            let own = self.sides.iter().position(|side| side.contains(endpoint));
            own.is_none_or(|own| own == side)
        };
        let cuts = self.faults.iter().filter(|fault| fault.cut);
        cuts.map(|fault| (fault.from, fault.to))
            .filter(move |(from, to)| is_within(*from) && is_within(*to))
            .filter(|(from, to)| from < to || !self.is_cut(*to, *from))
    }
}
