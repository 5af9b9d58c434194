//! Attaches an externally computed schedule, such as a counterexample, to a run as a new branch.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::tree::{ForkCause, MAX_BRANCH_NAME_CHARS};

use crate::tree::Run;

impl Run {
    /// Forks a branch named `name` at `from`, replaces its remaining actions with `schedule`,
    /// simulates it to `until`, and leaves the cursor at the fork. The whole schedule is one undo
    /// step.
    ///
    /// # Panics
    ///
    /// Panics if `schedule` is empty, unsorted, or starts before `from`.
    pub fn graft(
        &mut self,
        (from, until): (Micros, Micros),
        schedule: &[TimedAction],
        name: String,
    ) -> Result<(), LocalizedMsg> {
        let kept = self.schedule().partition_point(|entry| entry.at <= from);
        self.graft_after(kept, (from, until), schedule, name)
    }

    /// Like [`Run::graft`], but keeps only the first `kept` actions. These include all that precede
    /// `from`, but need not include all of that instant.
    pub fn graft_after(
        &mut self,
        kept: usize,
        (from, until): (Micros, Micros),
        schedule: &[TimedAction],
        name: String,
    ) -> Result<(), LocalizedMsg> {
        assert!(
            !schedule.is_empty(),
            "the grafted schedule must not be empty"
        );
        assert!(
            schedule.is_sorted_by_key(|entry| entry.at) && schedule[0].at >= from,
            "the grafted schedule must be sorted and must not start before the fork"
        );
        self.ensure_branch_capacity()?;
        self.seek_before_action(kept, from);
        self.fork(ForkCause::Added);
        let start = self.cursor.next_action_index;
        let branch = &mut self.branches[self.current];
        branch.name = Some(name.chars().take(MAX_BRANCH_NAME_CHARS).collect());
        branch.schedule.truncate(start);
        branch.schedule.extend(schedule);
        let grafted = start..branch.schedule.len();
        branch.user_actions.extend(grafted.clone());
        branch.undo_groups.push(grafted);
        self.advance_to(until);
        self.seek_before_action(start, from);
        Ok(())
    }
}
