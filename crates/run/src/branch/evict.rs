//! Frees space when a run reaches the branch limit, by removing (evicting) a branch that undo or
//! redo left behind.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::scenario::tree::{ForkCause, ForkPoint, MAX_BRANCHES};

use super::Branch;
use crate::RunPosition;
use crate::tree::{RedoPolicy, Run};

impl Run {
    /// Makes room for one more branch by evicting the oldest evictable one if necessary. Fails if
    /// there is none.
    ///
    /// A branch is never evicted if the user has named it or switched back to it. If `redo` is
    /// `RedoPolicy::Keep`, the branches on the redo stack are not evicted either.
    pub(crate) fn ensure_branch_capacity(&mut self, redo: RedoPolicy) -> Result<(), LocalizedMsg> {
        if self.branches.len() < MAX_BRANCHES {
            return Ok(());
        }
        for index in 1..self.branches.len() {
            if let Some(fork_points) = self.child_fork_points_after_eviction(index, redo) {
                for (child, fork_point) in fork_points {
                    self.branches[child].fork_point = Some(fork_point);
                }
                self.remove_branch_at(index);
                // The most recently deleted branch can no longer be restored: its parent may be the
                // evicted branch, and the run is about to be full again.
                self.last_deleted = None;
                return Ok(());
            }
        }
        Err(msg!("rejected.branches", max = MAX_BRANCHES as u32))
    }

    /// Computes the fork points that the children of branch `index` would have as children of its
    /// parent. Returns each child's index with its new fork point, or `None` if the branch cannot
    /// be evicted.
    fn child_fork_points_after_eviction(
        &self,
        index: usize,
        redo: RedoPolicy,
    ) -> Option<Vec<(usize, ForkPoint)>> {
        let branch = &self.branches[index];
        if branch.name.is_some() {
            return None;
        }
        let redoable =
            redo == RedoPolicy::Keep && self.redo_stack.iter().any(|(target, _)| *target == index);
        if !branch.evictable || redoable || index == self.current {
            return None;
        }
        let evicted = branch.fork_point?;
        let mut fork_points = Vec::new();
        for (child, other) in self.branches.iter().enumerate() {
            if let Some(fork_point) = other
                .fork_point
                .filter(|fork_point| fork_point.parent == index)
            {
                fork_points.push((child, reparent(evicted, fork_point)?));
            }
        }
        Some(fork_points)
    }

    /// Removes a childless branch and adjusts all stored branch indices.
    pub(crate) fn remove_branch_at(&mut self, index: usize) -> Branch {
        let shift_down =
            |other_index: &mut usize| *other_index -= usize::from(*other_index > index);
        let branch = self.branches.remove(index);
        for branch in &mut self.branches {
            if let Some(fork_point) = &mut branch.fork_point {
                shift_down(&mut fork_point.parent);
            }
        }
        shift_down(&mut self.current);
        self.renumberings += 1;
        self.redo_stack.retain(|(branch, _)| *branch != index);
        for (branch, _) in &mut self.redo_stack {
            shift_down(branch);
        }
        self.revision += 1;
        branch
    }
}

/// Returns the child's fork point relative to its grandparent, given the fork point of the evicted
/// parent. Returns `None` if no single fork point describes how the child differs from the
/// grandparent.
fn reparent(evicted: ForkPoint, child: ForkPoint) -> Option<ForkPoint> {
    if child.shared_action_count > evicted.shared_action_count {
        // The child forked after the evicted branch did, so it first differs from the grandparent
        // where the evicted branch did.
        return Some(evicted);
    }
    if child.shared_action_count < evicted.shared_action_count {
        return Some(ForkPoint {
            parent: evicted.parent,
            ..child
        });
    }
    let cause = match (evicted.cause, child.cause) {
        (ForkCause::Added, ForkCause::Added) => ForkCause::Added,
        // The child omits an action that the grandparent does not have.
        (ForkCause::Added, ForkCause::Omitted) => return None,
        (ForkCause::Omitted, _) => ForkCause::Omitted,
    };
    let sort_key = |position: RunPosition| (position.at, position.step);
    let earlier = sort_key(child.position) < sort_key(evicted.position);
    Some(ForkPoint {
        position: if earlier {
            child.position
        } else {
            evicted.position
        },
        cause,
        ..evicted
    })
}
