//! The network links of a chart: which ones its edges stand for, and which ones are cut.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::msg;

use super::{ChartFocus, Wordings};
use crate::ClusterView;

/// More cut links than this are counted instead of named.
const MAX_NAMED_CUTS: usize = 6;

impl ClusterView {
    /// Returns the node whose links the edges of a chart stand for: its collector, or else the node
    /// that gets the next request.
    pub fn chart_hub(&self, side: usize, focus: ChartFocus) -> Option<NodeId> {
        self.chart_collector(side, focus)
            .or_else(|| self.next_contact(side))
    }

    /// Names the cut links within a side. A chart has no edge for most of them.
    pub fn describe_cuts(&self, side: usize) -> Wordings {
        let names = self.cuts_within(side).filter_map(|(from, to)| {
            let is_mutual = self.is_cut(to, from);
            let sign = if is_mutual { '–' } else { '→' };
            (!is_mutual || from < to)
                .then(|| format!("{}{sign}{}", from.short_label(), to.short_label()))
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

    /// Returns the node that collects the votes for the next request, if there is no leader and cut
    /// links make it matter which node that is.
    pub(super) fn presumed_collector(&self, side: usize) -> Option<NodeId> {
        let matters = !self.has_leader && self.cuts_within(side).next().is_some();
        self.next_contact(side).filter(|_| matters)
    }

    pub(super) fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        let mut faults = self.faults.iter();
        faults.any(|fault| fault.cut && (fault.from, fault.to) == (from, to))
    }

    fn next_contact(&self, side: usize) -> Option<NodeId> {
        let nodes = self.sides.get(side)?.nodes;
        let mut contacts = self.clients.iter().map(|client| client.next_contact);
        contacts.find(|node| nodes.contains(*node))
    }

    /// Includes the links to clients that belong to no side.
    fn cuts_within(&self, side: usize) -> impl Iterator<Item = (Endpoint, Endpoint)> {
        let is_within = move |endpoint| {
            let own = self.sides.iter().position(|side| side.contains(endpoint));
            own.is_none_or(|own| own == side)
        };
        let cuts = self.faults.iter().filter(|fault| fault.cut);
        cuts.map(|fault| (fault.from, fault.to))
            .filter(move |(from, to)| is_within(*from) && is_within(*to))
    }
}
