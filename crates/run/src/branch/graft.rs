//! A future that was worked out elsewhere, put on a run as a branch.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_sim::action::Intervention;
use quorate_sim::scenario::tree::{Made, NAME_MAX};

use crate::tree::{Redo, Run};

impl Run {
    /// Starts a branch from a time of the branch shown, on which all of this plan is done and nothing
    /// that was planned or done later, and shows its beginning. It is run until a time and called by
    /// these words, and one undo takes all of it back.
    pub fn graft(
        &mut self,
        (from, until): (Micros, Micros),
        plan: &[Intervention],
        words: String,
    ) -> Result<(), Say> {
        assert!(!plan.is_empty(), "a branch differs from the one it leaves");
        assert!(
            plan.is_sorted_by_key(|planned| planned.at) && plan[0].at >= from,
            "it is a plan for what follows"
        );
        self.room_for_a_branch(Redo::Dropped)?;
        self.advance_to(from);
        self.go_to_time(from);
        self.fork(Made::Did);
        let (begun, step) = (self.here.planned, self.here.world.steps());
        let branch = &mut self.branches[self.current];
        branch.words = Some(words.chars().take(NAME_MAX).collect());
        branch.plan.truncate(begun);
        branch.plan.extend(plan);
        let grafted = begun..branch.plan.len();
        branch.by_hand.extend(grafted.clone());
        branch.together.push(grafted);
        self.undone.clear();
        self.advance_to(until);
        self.go_to_time(from);
        // What is planned for this very time has not been done there yet.
        self.go_to_step(step);
        self.here.at = self.here.at.max(from);
        Ok(())
    }
}
