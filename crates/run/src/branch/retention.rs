//! Bounds the memory used by a run.
//!
//! Each branch owns a full copy of its trace, so many long branches could exceed a browser's
//! memory.

use crate::tree::Run;

/// Limit on retained events across all branches: three full traces, or many short ones.
pub(crate) const MAX_TOTAL_EVENTS: usize = 360_000;

/// Branches with at most this many events are not trimmed.
const MIN_RETAINED_EVENTS: usize = 2_000;

impl Run {
    pub(crate) fn retained_events(&self) -> usize {
        let branches = self.branches.iter();
        branches.map(|branch| branch.trace.retained_events()).sum()
    }

    /// Discards the oldest events of the longest branches until at most `limit` remain in total.
    /// The current branch has its own limit and is not trimmed.
    pub(crate) fn trim_history(&mut self, limit: usize) {
        loop {
            let excess = self.retained_events().saturating_sub(limit);
            let others = self.branches.iter_mut().enumerate();
            let others = others.filter(|(index, _)| *index != self.current);
            let longest = others.max_by_key(|(_, branch)| branch.trace.retained_events());
            let Some((_, branch)) = longest.filter(|_| excess > 0) else {
                return;
            };
            let retained = branch.trace.retained_events();
            if retained <= MIN_RETAINED_EVENTS {
                return;
            }
            // Trim at most a tenth at a time to spread the loss over all long branches.
            branch
                .trace
                .discard_oldest(excess.min(retained / 10).max(1));
            branch.prune_snapshots();
        }
    }
}

/// How much history a run retains.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Retention {
    /// Events retained across all branches. A shared prefix counts once per branch.
    pub events: usize,
    /// Above this many events, the oldest are discarded.
    pub max_events: usize,
    /// Events discarded from the current branch.
    pub discarded: u64,
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{Micros, NodeId};
    use quorate_sim::action::Action;

    use super::*;
    use crate::BranchId;
    use crate::catalog;

    fn long_run() -> Run {
        let mut scenario = catalog::default_scenario();
        scenario.clients.request_interval = Some(Micros::from_millis(20));
        let protocol = crate::build_protocol(&scenario).expect("the default scenario is valid");
        let mut run = Run::new(protocol, scenario);
        run.advance_to(Micros::from_millis(90_000));
        for node in 1..3 {
            run.seek_to_time(Micros::from_millis(45_000));
            run.act(Action::Kill(NodeId(node))).expect("the node is up");
            run.advance_to(Micros::from_millis(90_000));
        }
        run
    }

    #[test]
    fn trimmed_branches_remain_seekable() {
        let mut run = long_run();
        let total = run.retained_events();
        let branch_len = run.branch().trace.retained_events();
        assert!(branch_len > 2 * MIN_RETAINED_EVENTS, "{branch_len}");
        let end_hashes: Vec<u64> = (0..3)
            .map(|branch_index| {
                run.switch_branch(BranchId(branch_index));
                run.seek_to_time(Micros::from_millis(90_000));
                run.hash()
            })
            .collect();
        let current_len = run.branch().trace.retained_events();
        run.trim_history(total);
        assert_eq!(
            run.retained_events(),
            total,
            "nothing is trimmed within the limit"
        );
        let limit = total * 2 / 3;
        run.trim_history(limit);
        assert!(run.retained_events() <= limit);
        assert_eq!(
            run.branch().trace.retained_events(),
            current_len,
            "the current branch is not trimmed"
        );
        for (branch_index, end_hash) in end_hashes.into_iter().enumerate() {
            run.switch_branch(BranchId(branch_index as u32));
            let beginning = run.earliest_position();
            run.seek_to_time(Micros::ZERO);
            assert_eq!(run.position(), beginning);
            run.seek_to_time(Micros::from_millis(90_000));
            assert_eq!(
                run.hash(),
                end_hash,
                "branch {branch_index} should replay to the same hash"
            );
        }
        run.switch_branch(BranchId(0));
        assert!(
            run.retention().discarded > 0,
            "inactive branches are trimmed"
        );
        // Even a limit of zero leaves part of every branch.
        run.trim_history(0);
        let retained = run
            .branches
            .iter()
            .map(|branch| branch.trace.retained_events());
        assert!(retained.min() >= Some(MIN_RETAINED_EVENTS * 8 / 10));
    }
}
