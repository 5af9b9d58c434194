//! Branches of a run. Each has a plan, the trace it produced, and snapshots for seeking.

pub mod delete;
pub mod evict;
pub mod graft;
mod list;
pub mod retention;
pub mod serialize;

use std::ops::Range;
use std::rc::Rc;

use quorate_check::consistency::Judge;
use quorate_core::ids::Micros;
use quorate_protocols::PropertyId;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::tree::Parting;

use crate::cursor::Cursor;
use crate::record::{MarkedWhat, Record};
use crate::view_model::Moment;

/// Initial number of events between snapshots. Whenever there are too many snapshots, every other
/// one is dropped and the interval doubles.
const SNAPSHOT_EVERY: u64 = 512;
const SNAPSHOTS_MAX: usize = 256;

/// One linear execution within a run.
#[derive(Debug)]
pub(crate) struct Branch {
    /// `None` for the root branch.
    pub parting: Option<Parting>,
    /// The name given by the user.
    pub words: Option<String>,
    /// All scheduled and user actions, sorted by time.
    pub plan: Vec<Intervention>,
    /// Ascending indices of the user's actions in `plan`.
    pub by_hand: Vec<usize>,
    /// Ranges of `plan` that are undone as a unit.
    pub together: Vec<Range<usize>>,
    /// Undo or redo left this branch, nothing would be lost with it, and the user has not revisited
    /// it.
    pub left_behind: bool,
    pub record: Record,
    /// Ordered by step and never empty.
    pub snapshots: Vec<Cursor>,
    snapshot_every: u64,
    /// The furthest state simulated.
    pub end: Cursor,
}

impl Branch {
    /// Creates a branch at time zero with the scenario's plan.
    pub fn begin(protocol: &Rc<AnyProtocol>, scenario: &Scenario) -> Branch {
        let mut record = Record::default();
        let promises = protocol.spec().promises;
        if promises
            .iter()
            .any(|promise| promise.id == PropertyId::Linearizable)
        {
            record.judge = Judge::begin();
        }
        let end = Cursor::new(Rc::clone(protocol), scenario, &mut record);
        Branch {
            parting: None,
            words: None,
            plan: scenario.plan.clone(),
            by_hand: Vec::new(),
            together: Vec::new(),
            left_behind: false,
            record,
            snapshots: vec![end.clone()],
            snapshot_every: SNAPSHOT_EVERY,
            end,
        }
    }

    /// Creates a child branch that shares this branch's history up to `here`.
    pub fn part(&self, parting: Parting, here: &Cursor) -> Branch {
        let (steps, shared) = (parting.moment.step, parting.shared);
        // The child drops later user actions but keeps those scheduled by the scenario.
        let kept = (0..self.plan.len()).filter(|i| *i < shared || !self.by_hand.contains(i));
        let by_hand = self.by_hand.iter().copied();
        let together = self.together.iter().cloned();
        let snapshots = self.snapshots.iter();
        let mut record = self.record.up_to(&here.world, here.at);
        record.work.back_to(&here.world);
        Branch {
            parting: Some(parting),
            words: None,
            plan: kept.map(|i| self.plan[i]).collect(),
            by_hand: by_hand.filter(|i| *i < shared).collect(),
            together: together
                .map(|them| them.start..them.end.min(shared))
                .filter(|them| them.len() > 1)
                .collect(),
            left_behind: false,
            record,
            snapshots: snapshots
                .filter(|snapshot| snapshot.world.steps() <= steps)
                .cloned()
                .collect(),
            snapshot_every: self.snapshot_every,
            end: here.clone(),
        }
    }

    /// Takes a snapshot if one is due, and returns whether it did.
    pub fn take_snapshot(&mut self, here: &Cursor) -> bool {
        let last = self.snapshots.last().map_or(0, |last| last.world.steps());
        if here.world.steps() < last + self.snapshot_every {
            return false;
        }
        self.snapshots.push(here.clone());
        self.forget_old_snapshots();
        if self.snapshots.len() > SNAPSHOTS_MAX {
            let mut index = 0;
            self.snapshots.retain(|_| {
                index += 1;
                index % 2 == 1
            });
            self.snapshot_every *= 2;
        }
        true
    }

    /// Drops snapshots that precede the oldest retained event.
    pub fn forget_old_snapshots(&mut self) {
        let kept_from = self.record.first_step();
        if self.snapshots[0].world.steps() < kept_from {
            self.snapshots
                .retain(|snapshot| snapshot.world.steps() >= kept_from);
        }
        if self.snapshots.is_empty() {
            self.snapshots.push(self.end.clone());
        }
    }

    /// Returns `true` if plan entry `index` is in the same undo group as the previous entry.
    pub fn is_with_last(&self, index: usize) -> bool {
        let mut together = self.together.iter();
        together.any(|them| them.contains(&index) && them.start < index)
    }

    /// Returns the earliest position that can still be reached.
    pub fn beginning(&self) -> Moment {
        self.snapshots[0].moment()
    }

    /// Returns the recorded actions in order, each with its step and time.
    pub fn actions(&self) -> impl Iterator<Item = (u64, Micros, Action)> {
        self.record.marks.iter().filter_map(|mark| match mark.what {
            MarkedWhat::Acted(action) => Some((mark.step, mark.at, action)),
            _ => None,
        })
    }
}
