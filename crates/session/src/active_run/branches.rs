//! Branches: named, compared, deleted and brought back.

use quorate_core::say;
use quorate_run::parting;
use quorate_run::view_model::BranchId;

use super::compare::Parted;
use crate::{LaneIntent, Session, Side, ToastKind};

/// What the open sheet of branches remembers.
#[derive(Clone, Copy, PartialEq, Default)]
pub struct BranchSheet {
    /// The one whose name is being changed.
    pub renaming: Option<BranchId>,
    /// One was deleted, and can be brought back.
    pub deleted: bool,
}

impl Session {
    pub(crate) fn do_with_lanes(&mut self, intent: LaneIntent) {
        match intent {
            LaneIntent::Close => self.sheets.branches = None,
            LaneIntent::Naming(lane) => self.on_sheet(|sheet| sheet.renaming = lane),
            LaneIntent::Rename(lane, words) => {
                self.on_sheet(|sheet| sheet.renaming = None);
                let named = self.stage.run.call_lane(lane, &words);
                if let Err(why) = named {
                    self.toasts.add(ToastKind::Refused, why, None);
                }
            }
            LaneIntent::Remove(lane) => {
                let removed = self.stage.run.remove_lane(lane);
                match removed {
                    Ok(()) => {
                        self.on_sheet(|sheet| sheet.deleted = true);
                        self.end_comparing_lanes();
                    }
                    Err(why) => self.toasts.add(ToastKind::Refused, why, None),
                }
            }
            LaneIntent::BringBack => {
                self.on_sheet(|sheet| sheet.deleted = false);
                if self.stage.run.bring_back_lane() {
                    self.end_comparing_lanes();
                } else {
                    self.toasts
                        .add(ToastKind::Refused, say!("branches.not_back"), None);
                }
            }
            LaneIntent::Compare(lane) => self.compare_lane(lane),
        }
    }

    fn on_sheet(&mut self, change: impl FnOnce(&mut BranchSheet)) {
        if let Some(sheet) = &mut self.sheets.branches {
            change(sheet);
        }
    }

    /// Branches are known by their places, and those have changed.
    fn end_comparing_lanes(&mut self) {
        let beside = self.stage.beside.as_ref();
        if beside.is_some_and(|beside| beside.parted.is_some()) {
            self.compare(false);
        }
    }

    /// Puts another branch beside the one shown, at the same time.
    fn compare_lane(&mut self, lane: BranchId) {
        let (tree, shown) = {
            let run = &self.stage.run;
            (run.tree(), run.lane())
        };
        if lane == shown || lane.0 as usize >= tree.branches.len() {
            return;
        }
        let moment = parting(&self.stage.run.lanes(), lane, shown);
        if self.put_beside(
            tree.scenario(lane.0 as usize),
            Some(Parted { lane, moment }),
        ) {
            self.stage.side = Side::First;
            self.sheets.branches = None;
        }
    }
}
