//! Permalink formats 3 and 4, for runs with branches. The trunk is encoded as in format 2 and every
//! other branch as a diff against its parent. Format 4 appends the undo groups.
//!
//! The trunk is the first branch, from which the others fork. A manual action is one that the user
//! performed. An undo group is a sequence of manual actions that are undone together.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use serde::{Deserialize, Serialize};

use super::{
    FORMAT_WITH_BRANCHES, FORMAT_WITH_GROUPS, PackedScenario, PackedWorkload,
    SERIALIZATION_IS_INFALLIBLE, decode_base64, encode_base64, invalid_link_error, pack_scenario,
    unpack_scenario,
};
use crate::action::{Action, TimedAction};
use crate::scenario::Scenario;
use crate::scenario::tree::{
    BranchAction, BranchTree, ForkCause, ForkPoint, MAX_BRANCHES, RunPosition, SavedBranch,
};
use crate::scenario::validate::MAX_ACTIONS;

/// The data added in format 3. Postcard is positional, so never reorder fields or variants in this
/// module.
#[derive(Serialize, Deserialize)]
struct PackedTree {
    /// The delta-encoded indices of the trunk's manual actions.
    manual_indices: Vec<u16>,
    /// The name of the trunk.
    name: Option<String>,
    /// How far the trunk has been simulated.
    end: PackedOffset,
    /// All branches except the trunk.
    branches: Vec<PackedBranch>,
    /// The index of the active branch.
    active: u8,
}

/// The difference between two run positions.
#[derive(Serialize, Deserialize)]
struct PackedOffset {
    /// The difference in the number of events.
    step: u64,
    /// The difference in time, in microseconds.
    at: u64,
}

#[derive(Serialize, Deserialize)]
struct PackedBranch {
    /// The index of the parent branch.
    parent: u8,
    shared_action_count: u16,
    step: u64,
    /// The microseconds from the fork to the action that caused it; usually 0.
    fork_lead_time: u64,
    cause: PackedForkCause,
    name: Option<String>,
    edits: Vec<ScheduleEdit>,
    /// The end of the branch, relative to the fork.
    end: PackedOffset,
}

#[derive(Serialize, Deserialize)]
enum PackedForkCause {
    Added,
    Omitted,
}

/// An edit to the parent's actions after the shared prefix. Actions that remain after the last edit
/// are kept.
#[derive(Serialize, Deserialize)]
enum ScheduleEdit {
    Keep(u16),
    Drop(u16),
    /// Inserts a manual action, with the microseconds since the branch's previous action.
    InsertManual(u64, Action),
    /// Inserts a scheduled action, with the microseconds since the branch's previous action.
    InsertScheduled(u64, Action),
}

/// The undo groups, added in format 4, as one run-length encoding per branch. It covers the actions
/// after the fork. Each pair is a number of actions that are not grouped with their predecessor,
/// followed by a number of actions that are.
type PackedGroups = Vec<Vec<(u16, u16)>>;

/// Encodes a run in the oldest, and thus shortest, format that can represent it.
pub fn encode_run(tree: &BranchTree) -> String {
    if tree.is_plain() {
        super::encode(&tree.scenario(0))
    } else {
        encode_tree(tree)
    }
}

/// Encodes a run in format 3 or 4.
pub fn encode_tree(tree: &BranchTree) -> String {
    let trunk = &tree.branches[0];
    let mut last = 0;
    let indexed = (0u16..).zip(&trunk.schedule);
    let manual = indexed.filter(|(_, entry)| entry.manual);
    let manual_indices = manual.map(|(index, _)| index - std::mem::replace(&mut last, index));
    let branches = tree.branches.iter().skip(1);
    let packed_tree = PackedTree {
        manual_indices: manual_indices.collect(),
        name: trunk.name.clone(),
        end: offset_between(RunPosition::default(), trunk.end),
        branches: branches.map(|branch| pack_branch(tree, branch)).collect(),
        active: tree.active as u8,
    };
    let (packed, workload) = pack_scenario(&tree.scenario(0));
    let groups: PackedGroups = tree.branches.iter().map(pack_groups).collect();
    let bytes = if groups.iter().all(Vec::is_empty) {
        postcard::to_allocvec(&(FORMAT_WITH_BRANCHES, &packed, &workload, &packed_tree))
    } else {
        postcard::to_allocvec(&(
            FORMAT_WITH_GROUPS,
            &packed,
            &workload,
            &packed_tree,
            &groups,
        ))
    };
    encode_base64(bytes.expect(SERIALIZATION_IS_INFALLIBLE))
}

/// Decodes and validates a link in any format.
pub fn decode_tree(text: &str) -> Result<BranchTree, LocalizedMsg> {
    let bytes = decode_base64(text)?;
    let Some((format_byte @ (&FORMAT_WITH_BRANCHES | &FORMAT_WITH_GROUPS), rest)) =
        bytes.split_first()
    else {
        return super::decode(text).map(BranchTree::from_scenario);
    };
    let unpack = postcard::take_from_bytes::<(PackedScenario, PackedWorkload, PackedTree)>;
    let ((packed, workload, packed_tree), trailing) =
        unpack(rest).map_err(|_| invalid_link_error())?;
    let (groups, trailing) = match *format_byte {
        FORMAT_WITH_GROUPS => {
            postcard::take_from_bytes(trailing).map_err(|_| invalid_link_error())?
        }
        _ => (PackedGroups::new(), trailing),
    };
    if !trailing.is_empty() {
        return Err(invalid_link_error());
    }
    let tree = unpack_tree(unpack_scenario(packed, workload)?, packed_tree, groups)?;
    tree.validate()?;
    Ok(tree)
}

fn offset_between(from: RunPosition, to: RunPosition) -> PackedOffset {
    PackedOffset {
        step: to.step.saturating_sub(from.step),
        at: to.at.saturating_sub(from.at).0,
    }
}

fn add_offset(from: RunPosition, offset: &PackedOffset) -> Option<RunPosition> {
    Some(RunPosition {
        step: from.step.checked_add(offset.step)?,
        at: Micros(from.at.0.checked_add(offset.at)?),
    })
}

fn pack_branch(tree: &BranchTree, branch: &SavedBranch) -> PackedBranch {
    let fork = branch.fork.as_ref();
    let fork = fork.expect("every branch except the trunk has a fork point");
    let parent = &tree.branches[fork.parent].schedule;
    let forking_action = tree.forking_action(fork, &branch.schedule);
    let action_time = forking_action.map_or(fork.position.at, |entry| entry.at);
    PackedBranch {
        parent: fork.parent as u8,
        shared_action_count: fork.shared_action_count as u16,
        step: fork.position.step,
        fork_lead_time: action_time.saturating_sub(fork.position.at).0,
        cause: match fork.cause {
            ForkCause::Added => PackedForkCause::Added,
            ForkCause::Omitted => PackedForkCause::Omitted,
        },
        name: branch.name.clone(),
        edits: compute_edits(parent, &branch.schedule, fork.shared_action_count),
        end: offset_between(fork.position, branch.end),
    }
}

/// Computes the edits that turn `parent` into `schedule`. Both are sorted by time, so one merge
/// pass suffices.
fn compute_edits(
    parent: &[BranchAction],
    schedule: &[BranchAction],
    shared_action_count: usize,
) -> Vec<ScheduleEdit> {
    let mut edits = Vec::new();
    let mut last = shared_action_count
        .checked_sub(1)
        .map_or(0, |at| schedule[at].timed_action.at.0);
    let mut next = shared_action_count;
    for entry in &schedule[shared_action_count..] {
        let rest = parent[next..].iter();
        let mut not_later = rest.take_while(|other| other.timed_action.at <= entry.timed_action.at);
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
            let delta = entry.timed_action.at.0 - last;
            edits.push(if entry.manual {
                ScheduleEdit::InsertManual(delta, entry.timed_action.action)
            } else {
                ScheduleEdit::InsertScheduled(delta, entry.timed_action.action)
            });
        }
        last = entry.timed_action.at.0;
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
    let mut schedule = parent.get(..shared_action_count)?.to_vec();
    let mut rest = &parent[shared_action_count..];
    for edit in edits {
        let last = schedule.last().map_or(0, |entry| entry.timed_action.at.0);
        let (delta, action, manual) = match edit {
            ScheduleEdit::Keep(count) => {
                schedule.extend_from_slice(rest.get(..count.into())?);
                rest = &rest[count.into()..];
                continue;
            }
            ScheduleEdit::Drop(count) => {
                rest = rest.get(count.into()..)?;
                continue;
            }
            ScheduleEdit::InsertManual(delta, action) => (delta, action, true),
            ScheduleEdit::InsertScheduled(delta, action) => (delta, action, false),
        };
        let at = Micros(last.checked_add(delta)?);
        schedule.push(BranchAction {
            timed_action: TimedAction { at, action },
            manual,
            grouped_with_previous: false,
        });
    }
    schedule.extend_from_slice(rest);
    (schedule.len() <= MAX_ACTIONS).then_some(schedule)
}

/// Run-length encodes the undo groups after the prefix that the branch shares with its parent.
fn pack_groups(branch: &SavedBranch) -> Vec<(u16, u16)> {
    let shared_action_count = branch.fork.map_or(0, |fork| fork.shared_action_count);
    let runs = branch.schedule[shared_action_count..]
        .chunk_by(|previous, other| previous.grouped_with_previous == other.grouped_with_previous);
    let mut groups = Vec::new();
    let mut before = 0;
    for run in runs {
        let count = run.len() as u16;
        if run[0].grouped_with_previous {
            groups.push((std::mem::take(&mut before), count));
        } else {
            before = count;
        }
    }
    groups
}

/// Restores the undo groups of a branch. Returns `None` if they are out of range.
fn apply_groups(branch: &mut SavedBranch, groups: &[(u16, u16)]) -> Option<()> {
    let mut next = branch.fork.map_or(0, |fork| fork.shared_action_count);
    for &(before, count) in groups {
        let first = next + usize::from(before);
        next = first + usize::from(count);
        for entry in branch.schedule.get_mut(first..next)? {
            entry.grouped_with_previous = true;
        }
    }
    Some(())
}

fn unpack_tree(
    trunk: Scenario,
    packed: PackedTree,
    groups: PackedGroups,
) -> Result<BranchTree, LocalizedMsg> {
    // Check this before allocating, since each branch copies its parent's actions.
    if packed.branches.len() >= MAX_BRANCHES {
        return Err(msg!(
            "error.param",
            field = "/branches",
            reason = msg!("error.too_many", max = MAX_BRANCHES as u32)
        ));
    }
    let mut tree = BranchTree::from_scenario(trunk);
    let trunk = &mut tree.branches[0];
    let mut index = 0;
    for delta in packed.manual_indices {
        index += usize::from(delta);
        trunk
            .schedule
            .get_mut(index)
            .ok_or_else(invalid_link_error)?
            .manual = true;
    }
    trunk.name = packed.name;
    trunk.end = add_offset(RunPosition::default(), &packed.end).ok_or_else(invalid_link_error)?;
    let mut groups = groups.iter();
    let mut apply_next_groups = |branch: &mut SavedBranch| match groups.next() {
        Some(groups) => apply_groups(branch, groups).ok_or_else(invalid_link_error),
        None => Ok(()),
    };
    apply_next_groups(trunk)?;
    for branch in packed.branches {
        let mut branch = unpack_branch(&tree, branch).ok_or_else(invalid_link_error)?;
        apply_next_groups(&mut branch)?;
        tree.branches.push(branch);
    }
    if groups.next().is_some() {
        return Err(invalid_link_error());
    }
    tree.active = packed.active.into();
    Ok(tree)
}

fn unpack_branch(tree: &BranchTree, packed: PackedBranch) -> Option<SavedBranch> {
    let parent = tree.branches.get(usize::from(packed.parent))?;
    let shared_action_count = usize::from(packed.shared_action_count);
    let schedule = apply_edits(&parent.schedule, shared_action_count, packed.edits)?;
    let cause = match packed.cause {
        PackedForkCause::Added => ForkCause::Added,
        PackedForkCause::Omitted => ForkCause::Omitted,
    };
    let mut fork = ForkPoint {
        parent: packed.parent.into(),
        position: RunPosition {
            step: packed.step,
            at: Micros::ZERO,
        },
        shared_action_count,
        cause,
    };
    let action_time = tree.forking_action(&fork, &schedule)?.at;
    fork.position.at = Micros(action_time.0.checked_sub(packed.fork_lead_time)?);
    Some(SavedBranch {
        end: add_offset(fork.position, &packed.end)?,
        fork: Some(fork),
        name: packed.name,
        schedule,
    })
}
