//! Evicts branches abandoned by undo or redo when the branch limit is reached.

use quorate_core::localized::Say;
use quorate_core::say;
use quorate_sim::scenario::tree::{BRANCHES_MAX, Made, Parting};

use super::Branch;
use crate::tree::{Redo, Run};
use crate::view_model::Moment;

impl Run {
    /// Makes room for one more branch by evicting the oldest evictable one if necessary. Fails if
    /// there is none.
    ///
    /// Named and revisited branches are never evicted. `redo` decides whether redo targets are.
    pub(crate) fn room_for_a_branch(&mut self, redo: Redo) -> Result<(), Say> {
        if self.branches.len() < BRANCHES_MAX {
            return Ok(());
        }
        for number in 1..self.branches.len() {
            if let Some(partings) = self.can_spare(number, redo) {
                for (child, parting) in partings {
                    self.branches[child].parting = Some(parting);
                }
                self.take_out(number);
                // The deleted branch may be a child of the evicted one, and there is no room to
                // restore it.
                self.removed = None;
                return Ok(());
            }
        }
        Err(say!("refused.branches", most = BRANCHES_MAX as u32))
    }

    /// Returns the fork points that reattach a branch's children to its parent, or `None` if the
    /// branch cannot be evicted.
    fn can_spare(&self, number: usize, redo: Redo) -> Option<Vec<(usize, Parting)>> {
        let branch = &self.branches[number];
        if branch.words.is_some() {
            return None;
        }
        let redoable =
            redo == Redo::Kept && self.undone.iter().any(|(undone, _)| *undone == number);
        if !branch.left_behind || redoable || number == self.current {
            return None;
        }
        let gone = branch.parting?;
        let mut partings = Vec::new();
        for (child, other) in self.branches.iter().enumerate() {
            if let Some(parting) = other.parting.filter(|parting| parting.parent == number) {
                partings.push((child, inherited(gone, parting)?));
            }
        }
        Some(partings)
    }

    /// Removes a childless branch and adjusts all stored branch indices.
    pub(crate) fn take_out(&mut self, number: usize) -> Branch {
        let lower = |place: &mut usize| *place -= usize::from(*place > number);
        let branch = self.branches.remove(number);
        for branch in &mut self.branches {
            if let Some(parting) = &mut branch.parting {
                lower(&mut parting.parent);
            }
        }
        lower(&mut self.current);
        // The cache key contains a branch index.
        self.expected.set(None);
        self.undone.retain(|(branch, _)| *branch != number);
        for (branch, _) in &mut self.undone {
            lower(branch);
        }
        self.revision += 1;
        branch
    }
}

/// Returns the child's fork point relative to its grandparent, given the evicted parent's fork
/// point, or `None` if it cannot be expressed.
fn inherited(gone: Parting, child: Parting) -> Option<Parting> {
    if child.shared > gone.shared {
        // The child includes the change that distinguished the evicted branch.
        return Some(gone);
    }
    if child.shared < gone.shared {
        return Some(Parting {
            parent: gone.parent,
            ..child
        });
    }
    let made = match (gone.made, child.made) {
        (Made::Did, Made::Did) => Made::Did,
        // The child omits an action that the grandparent does not have.
        (Made::Did, Made::Without) => return None,
        (Made::Without, _) => Made::Without,
    };
    let order = |moment: Moment| (moment.at, moment.step);
    let earlier = order(child.moment) < order(gone.moment);
    Some(Parting {
        moment: if earlier { child.moment } else { gone.moment },
        made,
        ..gone
    })
}
