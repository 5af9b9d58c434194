//! Listing, selecting and renaming branches.

use quorate_core::localized::Say;
use quorate_core::say;
use quorate_sim::scenario::tree::{Made, check_words};

use super::Branch;
use crate::tree::Run;
use crate::view_model::{BranchId, Lane};

impl Run {
    /// Returns a summary of every branch, in creation order.
    pub fn lanes(&self) -> Vec<Lane> {
        let numbered = self.branches.iter().enumerate();
        numbered
            .map(|(i, branch)| Lane {
                id: BranchId(i as u32),
                parent: branch
                    .parting
                    .map(|parting| (BranchId(parting.parent as u32), parting.moment)),
                name: self.name_of(branch),
                end: branch.end.moment(),
            })
            .collect()
    }

    /// Returns the current branch.
    pub fn lane(&self) -> BranchId {
        BranchId(self.current as u32)
    }

    /// Makes `branch` the current branch, keeping the simulated time where possible.
    pub fn switch_lane(&mut self, branch: BranchId) {
        self.switch_to(branch.0 as usize);
    }

    /// Renames a branch. A blank name restores the default.
    pub fn call_lane(&mut self, branch: BranchId, name: &str) -> Result<(), Say> {
        let name = name.trim();
        if !name.is_empty() {
            check_words(name)?;
        }
        if let Some(branch) = self.branches.get_mut(branch.0 as usize) {
            branch.words = (!name.is_empty()).then(|| name.to_owned());
            self.revision += 1;
        }
        Ok(())
    }

    /// Returns the user's name for a branch, or a default such as "node 2 killed at 318 ms".
    fn name_of(&self, branch: &Branch) -> Option<Say> {
        if let Some(words) = &branch.words {
            return Some(say!("sheet.branch", words = words.as_str()));
        }
        let parting = branch.parting?;
        let plan = match parting.made {
            Made::Did => &branch.plan,
            Made::Without => &self.branches[parting.parent].plan,
        };
        let made = plan.get(parting.shared)?;
        let what = crate::view_model::timeline::describe(&made.action);
        let what = say!("branch.name", what = what, at = made.at);
        Some(match parting.made {
            Made::Did => what,
            Made::Without => say!("branch.without", what = what),
        })
    }
}
