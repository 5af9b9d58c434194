//! The wire form of a run's branches. Each schedule is stored as edits to that of the branch's
//! parent. The first branch has no parent, so its edits apply to an empty schedule.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use serde::{Deserialize, Serialize};

use crate::action::{Action, TimedAction};
use crate::scenario::tree::{
    BranchAction, BranchTree, ForkCause, ForkPoint, MAX_BRANCHES, RunPosition, SavedBranch,
    invalid_link_error,
};
use crate::scenario::validate::{MAX_ACTIONS, ensure_at_most};

#[derive(Serialize, Deserialize)]
pub(super) struct PackedBranch {
    fork: Option<PackedFork>,
    name: Option<String>,
    edits: Vec<ScheduleEdit>,
    /// The number of events from the fork to the end of the branch.
    steps: u64,
    /// The time from the fork to the end of the branch.
    duration: Micros,
}

#[derive(Serialize, Deserialize)]
struct PackedFork {
    /// The index of the parent branch.
    parent: u8,
    shared_action_count: u16,
    step: u64,
    /// The time from the fork to the action that caused it; usually 0.
    lead_time: Micros,
    cause: ForkCause,
}

/// An action, and the time since the previous action of its branch.
type PackedAction = (Micros, Action);

/// An edit to the parent's actions after the shared prefix. Actions that remain after the last edit
/// are kept.
#[derive(Serialize, Deserialize)]
enum ScheduleEdit {
    Keep(u16),
    Drop(u16),
    /// Inserts consecutive actions of the scenario.
    InsertScheduled(Vec<PackedAction>),
    /// Inserts an action that the user performed.
    InsertManual(PackedAction),
    /// Inserts a manual action that is undone together with the previous one.
    InsertGrouped(PackedAction),
}

pub(super) fn pack_branches(tree: &BranchTree) -> Vec<PackedBranch> {
    let branches = tree.branches.iter();
    branches
        .map(|branch| pack_branch(branch, &tree.branches))
        .collect()
}

/// Restores the branches. The result still has to be validated as part of a tree.
pub(super) fn unpack_branches(packed: Vec<PackedBranch>) -> Result<Vec<SavedBranch>, LocalizedMsg> {
    // Check this before allocating, since each branch copies its parent's actions.
    ensure_at_most("/branches", packed.len(), MAX_BRANCHES)?;
    let mut branches = Vec::new();
    for branch in packed {
        let branch = unpack_branch(branch, &branches).ok_or_else(invalid_link_error)?;
        branches.push(branch);
    }
    Ok(branches)
}

fn pack_branch(branch: &SavedBranch, branches: &[SavedBranch]) -> PackedBranch {
    let parent = branch
        .fork
        .map_or(&[][..], |fork| &branches[fork.parent].schedule);
    let start = branch.fork.unwrap_or_default();
    PackedBranch {
        fork: branch
            .fork
            .map(|fork| pack_fork(fork, parent, &branch.schedule)),
        name: branch.name.clone(),
        edits: compute_edits(parent, &branch.schedule, start.shared_action_count),
        steps: branch.end.step.saturating_sub(start.position.step),
        duration: branch.end.at.saturating_sub(start.position.at),
    }
}

fn unpack_branch(packed: PackedBranch, earlier: &[SavedBranch]) -> Option<SavedBranch> {
    let (schedule, fork) = match packed.fork {
        None => (apply_edits(&[], 0, packed.edits)?, None),
        Some(fork) => {
            let parent = &earlier.get(usize::from(fork.parent))?.schedule;
            let schedule = apply_edits(parent, fork.shared_action_count.into(), packed.edits)?;
            let fork = unpack_fork(&fork, parent, &schedule)?;
            (schedule, Some(fork))
        }
    };
    let start = fork.unwrap_or_default().position;
    Some(SavedBranch {
        fork,
        name: packed.name,
        schedule,
        end: RunPosition {
            step: start.step.checked_add(packed.steps)?,
            at: Micros(start.at.0.checked_add(packed.duration.0)?),
        },
    })
}

fn pack_fork(fork: ForkPoint, parent: &[BranchAction], schedule: &[BranchAction]) -> PackedFork {
    let action = fork.forking_action(parent, schedule);
    let action_time = action.map_or(fork.position.at, |action| action.at);
    PackedFork {
        parent: fork.parent as u8,
        shared_action_count: fork.shared_action_count as u16,
        step: fork.position.step,
        lead_time: action_time.saturating_sub(fork.position.at),
        cause: fork.cause,
    }
}

fn unpack_fork(
    packed: &PackedFork,
    parent: &[BranchAction],
    schedule: &[BranchAction],
) -> Option<ForkPoint> {
    let mut fork = ForkPoint {
        parent: packed.parent.into(),
        position: RunPosition {
            step: packed.step,
            at: Micros::ZERO,
        },
        shared_action_count: packed.shared_action_count.into(),
        cause: packed.cause,
    };
    let action_time = fork.forking_action(parent, schedule)?.at;
    fork.position.at = Micros(action_time.0.checked_sub(packed.lead_time.0)?);
    Some(fork)
}

/// Computes the edits that turn `parent` into `schedule`. Both are sorted by time, so one merge
/// pass suffices.
fn compute_edits(
    parent: &[BranchAction],
    schedule: &[BranchAction],
    shared_action_count: usize,
) -> Vec<ScheduleEdit> {
    let mut edits = Vec::new();
    let mut last = last_time(&schedule[..shared_action_count]);
    let mut next = shared_action_count;
    for entry in &schedule[shared_action_count..] {
        let TimedAction { at, action } = entry.timed_action;
        let rest = parent[next..].iter();
        let mut not_later = rest.take_while(|other| other.timed_action.at <= at);
        if let Some(skipped) = not_later.position(|other| other == entry) {
            if skipped > 0 {
                edits.push(ScheduleEdit::Drop(skipped as u16));
            }
            match edits.last_mut() {
                Some(ScheduleEdit::Keep(count)) => *count += 1,
                _ => edits.push(ScheduleEdit::Keep(1)),
            }
            next += skipped + 1;
        } else {
            let packed = (Micros(at.0 - last.0), action);
            match edits.last_mut() {
                _ if entry.grouped_with_previous => edits.push(ScheduleEdit::InsertGrouped(packed)),
                _ if entry.manual => edits.push(ScheduleEdit::InsertManual(packed)),
                Some(ScheduleEdit::InsertScheduled(actions)) => actions.push(packed),
                _ => edits.push(ScheduleEdit::InsertScheduled(vec![packed])),
            }
        }
        last = at;
    }
    if next < parent.len() {
        edits.push(ScheduleEdit::Drop((parent.len() - next) as u16));
    } else if let Some(ScheduleEdit::Keep(_)) = edits.last() {
        // Trailing actions are kept implicitly.
        edits.pop();
    }
    edits
}

/// Applies edits to a parent's actions. Returns `None` if an edit is out of range or the result is
/// too long.
fn apply_edits(
    parent: &[BranchAction],
    shared_action_count: usize,
    edits: Vec<ScheduleEdit>,
) -> Option<Vec<BranchAction>> {
    let (shared, mut rest) = parent.split_at_checked(shared_action_count)?;
    let mut schedule = shared.to_vec();
    for edit in edits {
        let (actions, manual, grouped_with_previous) = match edit {
            ScheduleEdit::Keep(count) => {
                schedule.extend_from_slice(rest.split_off(..usize::from(count))?);
                continue;
            }
            ScheduleEdit::Drop(count) => {
                rest = rest.get(count.into()..)?;
                continue;
            }
            ScheduleEdit::InsertScheduled(actions) => (actions, false, false),
            ScheduleEdit::InsertManual(action) => (vec![action], true, false),
            ScheduleEdit::InsertGrouped(action) => (vec![action], true, true),
        };
        for (delay, action) in actions {
            let at = Micros(last_time(&schedule).0.checked_add(delay.0)?);
            schedule.push(BranchAction {
                timed_action: TimedAction { at, action },
                manual,
                grouped_with_previous,
            });
        }
    }
    schedule.extend_from_slice(rest);
    (schedule.len() <= MAX_ACTIONS).then_some(schedule)
}

fn last_time(schedule: &[BranchAction]) -> Micros {
    let last = schedule.last();
    last.map_or(Micros::ZERO, |entry| entry.timed_action.at)
}
