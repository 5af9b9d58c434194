//! Finds out how many more crashes the cluster survives.

use quorate_core::ids::NodeSet;
use quorate_protocol_api::Protocol as _;
use quorate_sim::action::Action;

use super::candidates::{SMALL_CLUSTER_SIZE, chunks, cyclic_windows};
use super::rollout::WhatIf;
use super::{Diagnosis, OutOfBudget, Probe};

/// In a large cluster, once this many nodes prove critical, other nodes needed for a quorum are
/// assumed critical without a what-if.
const CRITICAL_SAMPLE_SIZE: u8 = 3;

impl Probe {
    /// Finds the critical nodes or, if there are none, how many arbitrary failures are tolerated.
    pub(super) fn find_fault_tolerance(
        &mut self,
        diagnosis: &mut Diagnosis,
    ) -> Result<(), OutOfBudget> {
        let running = self.fallible_nodes();
        let serving = diagnosis.serving;
        let failure_sets = self.known_failure_sets.get_or_init(|| self.failure_sets());
        let failure_sets = failure_sets.clone();
        let mut harmless = NodeSet::EMPTY;
        if self.world.network.is_healthy() {
            // If the cluster tolerates the failure of a whole group, it tolerates the failure of
            // each member. Testing groups first saves many what-ifs.
            let group_size = failure_sets.first().map_or(0, |failed| failed.len() - 1);
            for nodes in chunks(running, group_size) {
                if self.tolerates(nodes, serving)? {
                    harmless = harmless.union(nodes);
                }
            }
        }
        let needed = self.quorum_critical_nodes();
        for node in running.difference(harmless).iter() {
            let assume_critical =
                needed.contains(node) && diagnosis.critical.len() >= CRITICAL_SAMPLE_SIZE;
            if assume_critical || !self.tolerates(NodeSet::EMPTY.with(node), serving)? {
                diagnosis.critical.insert(node);
            }
        }
        if !diagnosis.critical.is_empty() {
            return Ok(());
        }
        let mut failed = NodeSet::EMPTY;
        for nodes in failure_sets {
            if !self.tolerates(nodes, serving)? {
                diagnosis.tolerated_failures = self.shrink_fatal(nodes, serving)?.len() - 1;
                return Ok(());
            }
            failed = nodes;
        }
        // The cluster tolerated every candidate set of failures, so try larger sets. Use
        // consecutive nodes, because they may replicate the same keys.
        let rotations = if running.len() <= SMALL_CLUSTER_SIZE {
            running.len()
        } else {
            1
        };
        for count in failed.len() + 1..=running.len() {
            for nodes in cyclic_windows(running, count)
                .into_iter()
                .take(rotations.into())
            {
                if !self.tolerates(nodes, serving)? {
                    diagnosis.tolerated_failures = count - 1;
                    return Ok(());
                }
            }
        }
        diagnosis.tolerated_failures = running.len().saturating_sub(1);
        Ok(())
    }

    /// Returns whether a request is answered after these nodes crash. A client prefers the nodes
    /// that reach a quorum, so `serving` is asked directly if it serves without one.
    fn tolerates(&mut self, failed: NodeSet, serving: NodeSet) -> Result<bool, OutOfBudget> {
        if self.survives(failed)? {
            return Ok(true);
        }
        let rest = serving.difference(failed);
        let crashes: Vec<Action> = failed.iter().map(Action::Kill).collect();
        // With small quorums, several sides can have a replica of every key.
        if self.world.protocol.capabilities().is_sharded {
            for side in self.world.network.components() {
                let targets = side.intersection(rest);
                if !targets.is_empty()
                    && self.is_answered_in(WhatIf::new(crashes.clone(), targets))?
                {
                    return Ok(true);
                }
            }
            return Ok(false);
        }
        Ok(!rest.is_empty()
            && !self.survives(NodeSet::EMPTY)?
            && self.is_answered_in(WhatIf::new(crashes, rest))?)
    }

    /// Removes the nodes from a fatal set of failures that need not be in it. The quorum rule that
    /// suggested the set is out of date while a membership change is under way.
    fn shrink_fatal(
        &mut self,
        mut fatal: NodeSet,
        serving: NodeSet,
    ) -> Result<NodeSet, OutOfBudget> {
        if self.fallible_nodes().len() > SMALL_CLUSTER_SIZE {
            return Ok(fatal);
        }
        for node in fatal.iter() {
            // No single node is critical.
            if fatal.len() > 2 && !self.tolerates(fatal.without(node), serving)? {
                fatal.remove(node);
            }
        }
        Ok(fatal)
    }
}
