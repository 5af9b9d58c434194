//! The serializable form of a run with branches, restored from a permalink or after a page reload.
//! Each branch has a complete action list, so it can be replayed on its own.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde::{Deserialize, Serialize};

use super::Scenario;
use super::validate::{MAX_ACTIONS, MAX_TIME, ensure_at_most, ensure_field, ensure_time_in_range};
use crate::action::TimedAction;

/// The maximum number of branches in a run.
pub const MAX_BRANCHES: usize = 24;

/// The maximum length of a branch name, in characters.
pub const MAX_BRANCH_NAME_CHARS: usize = 60;

/// The maximum number of events in a run. Replaying more would take days.
pub const MAX_STEPS: u64 = 1_000_000_000;

/// A position in a run: after `step` events, at time `at`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct RunPosition {
    pub step: u64,
    pub at: Micros,
}

/// A run as a tree of branches.
#[derive(Clone, PartialEq, Debug)]
pub struct BranchTree {
    /// The settings shared by all branches. Its schedule is empty, because each branch has its own.
    pub setup: Scenario,
    /// The trunk comes first, and parents precede their children.
    pub branches: Vec<SavedBranch>,
    /// The index of the active branch.
    pub active: usize,
}

/// One branch of a [`BranchTree`]. The trunk is the first branch, from which the others fork.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct SavedBranch {
    /// `None` only for the trunk.
    pub fork: Option<ForkPoint>,
    /// The name that the user gave the branch.
    pub name: Option<String>,
    /// All scheduled and manual actions, sorted by time.
    pub schedule: Vec<BranchAction>,
    /// How far the branch has been simulated.
    pub end: RunPosition,
}

/// An action on a branch.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct BranchAction {
    pub timed_action: TimedAction,
    /// Whether the user performed the action, as opposed to the scenario scheduling it. A branch
    /// that forks before a manual action does not inherit that action.
    pub manual: bool,
    /// This and the previous action are both manual and are undone together.
    pub grouped_with_previous: bool,
}

/// The point at which a branch diverges from its parent.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ForkPoint {
    /// The index of the parent branch.
    pub parent: usize,
    pub position: RunPosition,
    /// The length of the action prefix shared with the parent.
    pub shared_action_count: usize,
    pub cause: ForkCause,
}

/// How a branch differs from its parent at the first action after the shared prefix.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum ForkCause {
    /// The branch has an action that the parent lacks.
    #[default]
    Added,
    /// The branch omits an action of the parent, and may omit later ones too.
    Omitted,
}

impl ForkPoint {
    /// Returns the action whose addition or omission created the branch with this `schedule`.
    pub(super) fn forking_action(
        &self,
        parent: &[BranchAction],
        schedule: &[BranchAction],
    ) -> Option<TimedAction> {
        let actions = match self.cause {
            ForkCause::Added => schedule,
            ForkCause::Omitted => parent,
        };
        actions
            .get(self.shared_action_count)
            .map(|entry| entry.timed_action)
    }
}

impl BranchTree {
    /// Creates a tree whose only branch is the scenario.
    pub fn from_scenario(scenario: Scenario) -> BranchTree {
        let mut setup = scenario;
        let schedule = std::mem::take(&mut setup.schedule).into_iter();
        let trunk = SavedBranch {
            fork: None,
            name: None,
            schedule: schedule
                .map(|timed_action| BranchAction {
                    timed_action,
                    manual: false,
                    grouped_with_previous: false,
                })
                .collect(),
            end: RunPosition::default(),
        };
        BranchTree {
            setup,
            branches: vec![trunk],
            active: 0,
        }
    }

    /// Returns a tree that contains only the active branch.
    pub fn active_branch_only(&self) -> BranchTree {
        let trunk = SavedBranch {
            fork: None,
            ..self.branches[self.active].clone()
        };
        BranchTree {
            setup: self.setup.clone(),
            branches: vec![trunk],
            active: 0,
        }
    }

    /// Returns the tree as it was one undo step earlier, and the position at which that step was made.
    ///
    /// The step is the last manual action of the active branch, or its last group of them. If another branch
    /// depends on that action, the steps of that branch were later, and come first.
    pub fn before_last_action(&self) -> Option<(BranchTree, RunPosition)> {
        self.before_last_action_of(self.active)
    }

    fn before_last_action_of(&self, active: usize) -> Option<(BranchTree, RunPosition)> {
        let branch = &self.branches[active];
        let starts_group = |entry: &BranchAction| entry.manual && !entry.grouped_with_previous;
        let last = branch.schedule.iter().rposition(starts_group);
        // The action that has created a branch goes together with that branch.
        let first_own = branch.fork.map_or(0, |fork| {
            fork.shared_action_count + usize::from(fork.cause == ForkCause::Added)
        });
        let last = last.filter(|index| *index >= first_own);
        if last.is_none() && branch.fork.is_none() {
            return None;
        }
        let depends_on_step = |fork: ForkPoint| {
            let used = fork.shared_action_count + usize::from(fork.cause == ForkCause::Omitted);
            let follows = |index: usize| {
                used > index || fork.position.at > branch.schedule[index].timed_action.at
            };
            fork.parent == active && last.is_none_or(follows)
        };
        let mut forks = self.branches.iter().map(|other| other.fork);
        if let Some(child) = forks.rposition(|fork| fork.is_some_and(depends_on_step)) {
            return self.before_last_action_of(child);
        }
        let mut tree = self.clone();
        let position = match last {
            Some(index) => tree.remove_actions(active, index),
            None => tree.remove_leaf(active)?,
        };
        Some((tree, position))
    }

    /// Removes the manual actions of a branch from `index` on, and activates it. Returns its new end.
    fn remove_actions(&mut self, branch: usize, index: usize) -> RunPosition {
        self.active = branch;
        let branch = &mut self.branches[branch];
        branch.end = RunPosition {
            // An action comes after all events of its instant, so their number need not be known.
            step: MAX_STEPS,
            at: branch.schedule[index].timed_action.at,
        };
        let later = branch.schedule.split_off(index).into_iter();
        branch.schedule.extend(later.filter(|entry| !entry.manual));
        branch.end
    }

    /// Removes a branch that has no children, and activates its parent. Returns the position of the fork,
    /// or `None` for the trunk, which stays.
    fn remove_leaf(&mut self, branch: usize) -> Option<RunPosition> {
        let removed = self.branches[branch].fork?;
        self.branches.remove(branch);
        for fork in self.branches.iter_mut().filter_map(|it| it.fork.as_mut()) {
            fork.parent -= usize::from(fork.parent > branch);
        }
        self.active = removed.parent;
        Some(removed.position)
    }

    /// Returns whether a scenario can represent the tree: it has one unnamed branch without manual
    /// actions.
    pub fn is_plain(&self) -> bool {
        let [trunk] = &self.branches[..] else {
            return false;
        };
        trunk.name.is_none() && !trunk.schedule.iter().any(|entry| entry.manual)
    }

    /// Returns the scenario that replays a branch.
    pub fn scenario(&self, branch: usize) -> Scenario {
        let schedule = self.branches[branch].schedule.iter();
        Scenario {
            schedule: schedule.map(|entry| entry.timed_action).collect(),
            ..self.setup.clone()
        }
    }

    /// Validates the limits and the structure of the tree, and the scenario of each branch.
    pub fn validate(&self) -> Result<(), LocalizedMsg> {
        let max = MAX_BRANCHES as u32;
        let count = self.branches.len();
        ensure_field("/branches", (1..=MAX_BRANCHES).contains(&count), || {
            msg!("field.range", min = 1u32, max = max)
        })?;
        let last = count as u32 - 1;
        ensure_field("/active", self.active < count, || {
            msg!("field.range", min = 0u32, max = last)
        })?;
        for (index, branch) in self.branches.iter().enumerate() {
            ensure_at_most("/branches/plan", branch.schedule.len(), MAX_ACTIONS)?;
            let mut previous_is_manual = false;
            for entry in &branch.schedule {
                let is_valid = !entry.grouped_with_previous || (previous_is_manual && entry.manual);
                previous_is_manual = entry.manual;
                ensure_field("/branches/plan", is_valid, invalid_link_error)?;
            }
            self.scenario(index).validate()?;
            validate_position("/branches/end", branch.end)?;
            if let Some(name) = &branch.name {
                validate_branch_name(name)?;
            }
            match &branch.fork {
                None => ensure_field("/branches/parent", index == 0, invalid_link_error)?,
                Some(fork) => self.validate_fork(index, fork)?,
            }
        }
        Ok(())
    }

    fn validate_fork(&self, index: usize, fork: &ForkPoint) -> Result<(), LocalizedMsg> {
        ensure_field("/branches/parent", fork.parent < index, invalid_link_error)?;
        validate_position("/branches/fork", fork.position)?;
        let schedule = &self.branches[index].schedule;
        let parent = &self.branches[fork.parent].schedule;
        let prefix = schedule.get(..fork.shared_action_count);
        let shares_prefix = prefix.is_some() && prefix == parent.get(..fork.shared_action_count);
        ensure_field("/branches/shared", shares_prefix, invalid_link_error)?;
        let forking_action = fork.forking_action(parent, schedule);
        let is_after_fork = forking_action.is_some_and(|entry| entry.at >= fork.position.at);
        ensure_field("/branches/fork", is_after_fork, invalid_link_error)?;
        let mut own_actions = schedule.iter().skip(fork.shared_action_count);
        let are_after_fork = own_actions.all(|entry| entry.timed_action.at >= fork.position.at);
        ensure_field("/branches/fork", are_after_fork, invalid_link_error)?;
        let end = self.branches[index].end;
        let forked_at = fork.position;
        let ends_after_fork = end.step >= forked_at.step && end.at >= forked_at.at;
        ensure_field("/branches/end", ends_after_fork, invalid_link_error)
    }
}

pub(super) fn invalid_link_error() -> LocalizedMsg {
    msg!("error.link_broken")
}

fn validate_position(path: &'static str, position: RunPosition) -> Result<(), LocalizedMsg> {
    ensure_time_in_range(path, position.at, Micros::ZERO, MAX_TIME)?;
    ensure_field(path, position.step <= MAX_STEPS, || {
        msg!("field.range", min = 0u32, max = MAX_STEPS)
    })
}

/// Checks that a branch name is not blank, is short enough and has no control characters.
pub fn validate_branch_name(name: &str) -> Result<(), LocalizedMsg> {
    let is_valid =
        name.chars().count() <= MAX_BRANCH_NAME_CHARS && !name.chars().any(char::is_control);
    ensure_field(
        "/branches/name",
        is_valid && !name.trim().is_empty(),
        || msg!("branch.invalid_name", max = MAX_BRANCH_NAME_CHARS as u32),
    )
}
