//! Attaches an externally computed plan, such as a counterexample, to a run as a new branch.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_sim::action::Intervention;
use quorate_sim::scenario::tree::{Made, NAME_MAX};

use crate::tree::{Redo, Run};

impl Run {
    /// Forks a branch named `words` at `from`, replaces its remaining actions with `plan`,
    /// simulates it to `until`, and leaves the cursor at the fork. The whole plan is one undo step.
    ///
    /// # Panics
    ///
    /// Panics if `plan` is empty, unsorted, or starts before `from`.
    pub fn graft(
        &mut self,
        (from, until): (Micros, Micros),
        plan: &[Intervention],
        words: String,
    ) -> Result<(), Say> {
        assert!(!plan.is_empty(), "the grafted plan must not be empty");
        assert!(
            plan.is_sorted_by_key(|planned| planned.at) && plan[0].at >= from,
            "the grafted plan must be sorted and must not start before the fork"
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
        // Rewind past grafted actions scheduled exactly at `from`.
        self.go_to_step(step);
        self.here.at = self.here.at.max(from);
        Ok(())
    }
}
