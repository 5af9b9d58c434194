//! The network links of a chart: which ones its edges stand for, and which ones are cut.

use quorate_core::ids::{Endpoint, NodeId};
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

    /// Returns the node that collects the votes for the next request, if there is no leader, and the
    /// user has chosen a node for it or cut links make it matter which node that is.
    pub(super) fn presumed_collector(&self, side: usize) -> Option<NodeId> {
        let can_take_request = |node: &NodeId| {
            let mut clients = self.clients.iter();
            self.sides[side].nodes.contains(*node)
                && clients.any(|client| client.reachable.contains(*node))
        };
        let preferred = || self.cuts_within(side).next().and(self.next_contact(side));
        let node = self
            .spotlight
            .choice
            .recipient
            .filter(can_take_request)
            .or_else(preferred);
        node.filter(|_| !self.has_leader)
    }

    pub fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        let mut faults = self.faults.iter();
        faults.any(|fault| fault.cut && (fault.from, fault.to) == (from, to))
    }

    pub(super) fn next_contact(&self, side: usize) -> Option<NodeId> {
        let nodes = self.sides.get(side)?.nodes;
        let mut contacts = self.clients.iter().map(|client| client.next_contact);
        contacts.find(|node| nodes.contains(*node))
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
