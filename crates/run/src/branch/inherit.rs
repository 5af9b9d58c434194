//! Carries the distinction between the user's actions and scheduled ones over to another run.

use crate::tree::Run;

impl Run {
    /// Marks the actions of this new run that the user performed on the current branch of `original`
    /// as the user's. They can then be undone, and are no part of [`Run::initial_scenario`].
    ///
    /// Actions are matched in order, up to the first that `original` lacks.
    pub fn inherit_user_actions(&mut self, original: &Run) {
        let (old, new) = (original.branch(), &mut self.branches[self.current]);
        let mut candidates = old.schedule.iter().enumerate();
        let old_indices: Vec<usize> = new
            .schedule
            .iter()
            .map_while(|entry| Some(candidates.find(|(_, old)| *old == entry)?.0))
            .collect();
        let user_actions = old.user_actions.iter();
        new.user_actions = user_actions
            .filter_map(|index| old_indices.binary_search(index).ok())
            .collect();
        let new_index = |old_index| old_indices.partition_point(|index| *index < old_index);
        let groups = old.undo_groups.iter();
        new.undo_groups = groups
            .map(|group| new_index(group.start)..new_index(group.end))
            .filter(|group| group.len() > 1)
            .collect();
        let numbered = new.schedule.iter().enumerate();
        let scheduled = numbered.filter(|(index, _)| !new.user_actions.contains(index));
        self.scenario.schedule = scheduled.map(|(_, entry)| *entry).collect();
    }
}
