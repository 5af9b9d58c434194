//! Evaluates `convergence` for a broadcast protocol, where it means totality.

use quorate_check::progress::Exemption;
use quorate_check::totality::{PartialDelivery, has_enough_correct_nodes, partial_deliveries};
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::{Protocol, ProtocolEvent, Slot, SlotContent};

use super::verdict::Verdict;
use crate::PropertyStatus;
use crate::record::MarkerEvent;
use crate::tree::Run;

impl Run {
    /// Checks that a broadcast that one correct node has delivered reaches the others within a
    /// deadline. Each broadcast has its own, which runs only while the correct nodes are connected.
    pub(super) fn totality_status(&self) -> Verdict {
        let world = &self.cursor.world;
        let protocol = &*self.protocol;
        let all = NodeSet::all(protocol.size());
        let honest = all.difference(world.byzantine_nodes());
        let is_alive = |node: &NodeId| world.nodes[node.index()].status != NodeStatus::Down;
        let correct: NodeSet = honest.iter().filter(is_alive).collect();
        let durables = (0u8..)
            .map(NodeId)
            .zip(world.nodes.iter().map(|node| &node.durable));
        let states = durables.clone().filter(|(node, _)| correct.contains(*node));
        let partial = partial_deliveries(protocol, states);

        let mut first_slots = durables.map(|(_, durable)| protocol.slot_content(durable, 0));
        if first_slots.any(|content| content == SlotContent::Compacted) {
            return self.totality_after_discard(partial.first());
        }
        let dated = partial.iter().map(|it| (self.quiet_since(it.slot), it));
        let Some((quiet_since, oldest)) = dated.min_by_key(|(since, _)| *since) else {
            return Verdict::new(PropertyStatus::Holds, msg!("property.total"));
        };
        let reason = self.describe_partial_delivery(oldest);
        if !has_enough_correct_nodes(protocol, correct) {
            let count = protocol.capabilities().max_byzantine;
            let reason = msg!("property.too_many_faulty", reason = reason, count = count);
            // A crashed node can restart, but a Byzantine one stays faulty.
            let status = if has_enough_correct_nodes(protocol, honest) {
                PropertyStatus::Pending
            } else {
                PropertyStatus::NotGuaranteed
            };
            return Verdict {
                exemptions: vec![Exemption::TooManyFaulty],
                ..Verdict::new(status, reason)
            };
        }
        let deadline = quiet_since.saturating_add(self.liveness_timeout());
        if deadline <= self.cursor.at {
            let exemption = self.cursor.conditions().convergence_exemption();
            self.missed_deadline(reason, deadline, exemption, || self.timing_exemption())
        } else {
            Verdict::new(PropertyStatus::Pending, reason)
        }
    }

    /// Once nodes discard broadcasts, one that lags may never deliver them. Their only trace is in the
    /// values of the keys.
    fn totality_after_discard(&self, partial: Option<&PartialDelivery>) -> Verdict {
        let reason = partial.map(|partial| self.describe_partial_delivery(partial));
        match reason.or_else(|| self.describe_divergence()) {
            Some(reason) => {
                let reason = msg!("property.diverged_after_discard", reason = reason);
                Verdict::new(PropertyStatus::NotGuaranteed, reason)
            }
            None => Verdict::new(PropertyStatus::Holds, msg!("property.total.recent")),
        }
    }

    fn describe_partial_delivery(&self, partial: &PartialDelivery) -> LocalizedMsg {
        msg!(
            "property.partly_delivered",
            nodes = partial.delivered_by,
            command = partial.command,
            position = self.protocol.labels().slot_label(partial.slot),
            others = partial.missing_from
        )
    }

    /// Returns when the network settled after the last action, or the time of the last delivery in
    /// `slot` if that is later.
    fn quiet_since(&self, slot: Slot) -> Micros {
        let markers = &self.trace().markers;
        let steps = self.cursor.world.steps();
        let stable_since = self.cursor.monitor.settled_at;
        let past = markers.range(..markers.partition_point(|marker| marker.step < steps));
        let mut recent = past.rev().take_while(|marker| marker.at > stable_since);
        let delivery = recent.find(|marker| match marker.event {
            MarkerEvent::Protocol(_, ProtocolEvent::Decided { slot: decided, .. }) => {
                decided == slot
            }
            _ => false,
        });
        delivery.map_or(stable_since, |marker| marker.at)
    }
}
