//! Bounds the memory used by a run.
//!
//! Each branch owns a full copy of its trace, so many long branches could exceed a browser's
//! memory.

use crate::tree::Run;

/// Limit on retained events across all branches: three full traces, or many short ones.
pub const EVENTS_OF_ALL: usize = 360_000;

/// Branches with at most this many events are not trimmed.
const ALWAYS_KEPT: usize = 2_000;

impl Run {
    pub(crate) fn kept_events(&self) -> usize {
        let branches = self.branches.iter();
        let branches = branches.chain(self.removed.as_ref().map(|(_, branch)| branch));
        branches.map(|branch| branch.record.kept()).sum()
    }

    /// Discards the oldest events of the longest branches until at most `most` remain in total. The
    /// current branch has its own limit and is not trimmed.
    pub(crate) fn keep_within(&mut self, most: usize) {
        loop {
            let over = self.kept_events().saturating_sub(most);
            // Drop the deleted branch before trimming live ones.
            if over > 0 && self.removed.take().is_some() {
                continue;
            }
            let others = self.branches.iter_mut().enumerate();
            let others = others.filter(|(number, _)| *number != self.current);
            let longest = others.max_by_key(|(_, branch)| branch.record.kept());
            let Some((_, branch)) = longest.filter(|_| over > 0) else {
                return;
            };
            let kept = branch.record.kept();
            if kept <= ALWAYS_KEPT {
                return;
            }
            // Trim at most a tenth at a time to spread the loss over all long branches.
            branch.record.let_go(over.min(kept / 10).max(1));
            branch.forget_old_snapshots();
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::{Micros, NodeId};
    use quorate_sim::action::Action;
    use quorate_sim::scenario::catalog;

    use super::*;
    use crate::view_model::BranchId;

    fn long_run() -> Run {
        let mut scenario = catalog::opening();
        scenario.clients.busy_every = Some(Micros::from_millis(20));
        let protocol = crate::protocol_of(&scenario).expect("the default scenario is valid");
        let mut run = Run::new(protocol, scenario);
        run.advance_to(Micros::from_millis(90_000));
        for node in 1..3 {
            run.go_to_time(Micros::from_millis(45_000));
            run.act(Action::Kill(NodeId(node))).expect("the node is up");
            run.advance_to(Micros::from_millis(90_000));
        }
        run
    }

    #[test]
    fn the_oldest_of_long_branches_goes_and_the_rest_can_be_gone_to() {
        let mut run = long_run();
        let all = run.kept_events();
        let here = run.branch().record.kept();
        assert!(here > 2 * ALWAYS_KEPT, "{here}");
        let ends: Vec<u64> = (0..3)
            .map(|lane| {
                run.switch_lane(BranchId(lane));
                run.go_to_time(Micros::from_millis(90_000));
                run.hash()
            })
            .collect();
        let shown = run.branch().record.kept();
        run.keep_within(all);
        assert_eq!(
            run.kept_events(),
            all,
            "nothing is trimmed within the limit"
        );
        let most = all * 2 / 3;
        run.keep_within(most);
        assert!(run.kept_events() <= most);
        assert_eq!(
            run.branch().record.kept(),
            shown,
            "the current branch is not trimmed"
        );
        for (lane, end) in ends.into_iter().enumerate() {
            run.switch_lane(BranchId(lane as u32));
            let beginning = run.beginning();
            run.go_to_time(Micros::ZERO);
            assert_eq!(run.moment(), beginning);
            run.go_to_time(Micros::from_millis(90_000));
            assert_eq!(
                run.hash(),
                end,
                "branch {lane} should replay to the same hash"
            );
        }
        run.switch_lane(BranchId(0));
        assert!(run.kept().gone > 0, "inactive branches are trimmed");
        // Even a limit of zero leaves part of every branch.
        run.keep_within(0);
        let kept = run.branches.iter().map(|branch| branch.record.kept());
        assert!(kept.min() >= Some(ALWAYS_KEPT * 8 / 10));
    }
}
