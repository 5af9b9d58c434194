//! The earlier runs that the user can return to.
//!
//! When another run is loaded, the old one is kept in memory (*parked*). Undo and the browser's
//! Back button can then restore it.
//!
//! A run undoes its own actions. Every other change leaves a [`Checkpoint`], and undo takes both
//! kinds in reverse order.

use std::rc::Rc;

use quorate_run::Run;
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::Scenario;

use super::{ActiveRun, RunId};
use crate::Side;

/// The number of changes that can be undone, apart from actions. Each keeps at most one run in
/// memory, and a run limits its own size.
const MAX_CHECKPOINTS: usize = 12;
/// The number of runs that are kept in memory only for the browser's history.
const MAX_VISITED_RUNS: usize = 8;

/// What was on screen before a change.
pub(crate) struct Checkpoint {
    pub run: RunId,
    /// The setup that the run was compared with.
    pub second_setup: Option<Rc<Scenario>>,
    pub side: Side,
    /// The actions that survived the change. They are older than it, so they are undone after it.
    kept_actions: Vec<TimedAction>,
}

impl Checkpoint {
    pub(crate) fn of(active: &ActiveRun) -> Checkpoint {
        Checkpoint {
            run: active.id,
            second_setup: active.comparison.setup(),
            side: active.comparison.side,
            kept_actions: Vec::new(),
        }
    }

    /// Returns the checkpoint that leads from this one back to `active`.
    fn reversed(&self, active: &ActiveRun) -> Checkpoint {
        Checkpoint {
            kept_actions: self.kept_actions.clone(),
            ..Checkpoint::of(active)
        }
    }
}

/// Something that has been undone.
enum Undone {
    Action,
    Change(Checkpoint),
}

#[derive(Default)]
pub struct RunHistory {
    /// The runs that were replaced, oldest first.
    pub parked: Vec<ActiveRun>,
    /// Oldest first.
    checkpoints: Vec<Checkpoint>,
    /// What redo repeats, from the last entry to the first. Cleared by the next action or change.
    undone: Vec<Undone>,
}

impl RunHistory {
    pub(crate) fn park(&mut self, mut replaced: ActiveRun) {
        replaced.suspend();
        self.parked.push(replaced);
    }

    /// Records a change that has led from `before` to `active`. Does nothing if they are the same.
    pub(crate) fn record_change(&mut self, before: Checkpoint, active: &ActiveRun) {
        if before.run == active.id && before.second_setup == active.comparison.setup() {
            return;
        }
        self.push(Checkpoint {
            kept_actions: active.run.schedule().to_vec(),
            ..before
        });
    }

    /// Records that the browser's history has led from `before` to a parked run. Undo takes that
    /// run's actions first, and no longer leads to the run itself.
    pub(crate) fn record_revisit(&mut self, before: Checkpoint, id: RunId) {
        self.checkpoints.retain(|checkpoint| checkpoint.run != id);
        self.push(before);
    }

    fn push(&mut self, checkpoint: Checkpoint) {
        self.undone.clear();
        if self.checkpoints.len() == MAX_CHECKPOINTS {
            self.checkpoints.remove(0);
        }
        self.checkpoints.push(checkpoint);
    }

    pub(crate) fn record_action(&mut self) {
        self.undone.clear();
    }

    pub(crate) fn record_undone_action(&mut self) {
        self.undone.push(Undone::Action);
    }

    pub fn clear_undo(&mut self) {
        self.checkpoints.clear();
        self.undone.clear();
    }

    /// Returns the run that the one with this id has replaced.
    pub(crate) fn run_before(&self, id: RunId) -> Option<RunId> {
        let mut runs = self.checkpoints.iter().map(|checkpoint| checkpoint.run);
        runs.rfind(|run| *run != id)
    }

    /// Returns `true` if the next thing to undo is a change, as opposed to an action in `run`.
    pub(crate) fn is_change_latest(&self, run: &Run) -> bool {
        self.checkpoints.last().is_some_and(|checkpoint| {
            let mut kept = checkpoint.kept_actions.iter();
            let is_kept = |entry| kept.any(|kept| kept == entry);
            !run.has_action_to_undo() || run.schedule().iter().all(is_kept)
        })
    }

    /// Returns the checkpoint before the latest change, and lets redo return to `active`.
    pub(crate) fn undo_change(&mut self, active: &ActiveRun) -> Option<Checkpoint> {
        let checkpoint = self.checkpoints.pop()?;
        self.undone
            .push(Undone::Change(checkpoint.reversed(active)));
        Some(checkpoint)
    }

    /// Forgets the last thing that was undone. If that was a change, returns the checkpoint after it,
    /// and lets undo return to `active`.
    pub(crate) fn redo(&mut self, active: &ActiveRun) -> Option<Checkpoint> {
        let Undone::Change(checkpoint) = self.undone.pop()? else {
            return None;
        };
        self.checkpoints.push(checkpoint.reversed(active));
        Some(checkpoint)
    }

    /// Frees parked runs. `visited` lists the runs that the browser's history refers to.
    ///
    /// Runs that undo or redo needs are kept, and so are the latest `MAX_VISITED_RUNS` other runs in
    /// `visited`. Returns the rest.
    pub(crate) fn evict(&mut self, visited: &[RunId]) -> Vec<ActiveRun> {
        let redo_targets = self.undone.iter().filter_map(|undone| match undone {
            Undone::Change(checkpoint) => Some(checkpoint),
            Undone::Action => None,
        });
        let checkpoints = self.checkpoints.iter().chain(redo_targets);
        let mut kept: Vec<RunId> = checkpoints.map(|checkpoint| checkpoint.run).collect();
        let newest_first = self.parked.iter().rev().map(|run| run.id);
        let only_visited: Vec<RunId> = newest_first
            .filter(|id| visited.contains(id) && !kept.contains(id))
            .take(MAX_VISITED_RUNS)
            .collect();
        kept.extend(only_visited);
        let evicted = self.parked.extract_if(.., |run| !kept.contains(&run.id));
        evicted.collect()
    }

    pub(crate) fn take(&mut self, id: RunId) -> Option<ActiveRun> {
        let index = self.parked.iter().position(|run| run.id == id)?;
        Some(self.parked.remove(index))
    }
}
