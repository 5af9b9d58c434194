//! Finds a write whose outcome a quorum cannot learn, because its proposer is out of reach.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::doubt::KeyReports;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::{Protocol, SlotContent};

use crate::Run;
use crate::probe::{CombinedRepair, Remedy, Repair};

/// A write that is [in doubt](quorate_protocol_api::doubt).
#[derive(Clone, PartialEq, Debug)]
pub struct Doubt {
    pub write: Command,
    /// The proposer, and the other unreachable nodes that it has told the outcome.
    pub known_to: NodeSet,
    /// What brings the proposer back.
    pub remedy: Remedy,
}

impl Run {
    /// Returns the write that keeps the running nodes of `group` from reading `key`, although they
    /// are a quorum.
    pub fn doubt_among(&self, group: NodeSet, key: Key) -> Option<Doubt> {
        let (protocol, world) = (&*self.protocol, &self.cursor.world);
        let present = self.cursor.running(group);
        let absent = NodeSet::all(protocol.size()).difference(present);
        if absent.is_empty() || !protocol.can_serve(present) {
            return None;
        }
        let durable = |node: NodeId| &world.nodes[node.index()].durable;
        let report = |node| protocol.key_report(durable(node), key);
        let reports = present.iter().map(|node| Some((node, report(node)?)));
        let vote = KeyReports(reports.collect::<Option<_>>()?).write_in_doubt(protocol)?;
        if world.nodes[vote.proposer.index()].disk_lost {
            return None; // the write is not in doubt, but gone
        }
        let knows_outcome = |node: &NodeId| {
            protocol.slot_content(durable(*node), vote.slot) == SlotContent::Value(vote.log_command)
                && report(*node).is_some_and(|report| !report.open_votes.contains(&vote))
        };
        Some(Doubt {
            write: vote.log_command.command,
            known_to: absent
                .iter()
                .filter(knows_outcome)
                .chain([vote.proposer])
                .collect(),
            remedy: self.reconnection(vote.proposer, group),
        })
    }

    /// Returns the repairs that make `node` a running member of `group`.
    fn reconnection(&self, node: NodeId, group: NodeSet) -> Remedy {
        let status = self.cursor.world.nodes[node.index()].status;
        match status {
            NodeStatus::Up => Remedy::AnyOf(vec![Repair::HealAll]),
            _ if !group.contains(node) => Remedy::Combined(CombinedRepair {
                heal: true,
                vote_yes: NodeSet::EMPTY,
                count: 1,
                candidates: NodeSet::EMPTY.with(node),
                paused: status == NodeStatus::Paused,
            }),
            NodeStatus::Down => Remedy::AnyOf(vec![Repair::Restart(node)]),
            NodeStatus::Paused => Remedy::AnyOf(vec![Repair::Resume(node)]),
        }
    }
}
