//! Converts a run and its branches to and from the serializable [`Tree`].
//!
//! Loading replays each branch from time zero. Actions beyond the replay budget stay in the plan
//! and execute when time advances.

use quorate_core::localized::Say;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::tree::{BranchPlan, Deed, STEP_MAX, Tree};
use quorate_sim::scenario::validate::TIME_MAX;

use super::Branch;
use crate::open::protocol_of;
use crate::tree::Run;
use crate::view_model::{BranchId, Lane, Moment};

/// Budget of events for one blocking replay, about a second of work. A link can describe branches
/// that are hours long.
pub const EVENTS_AT_ONCE: u64 = 120_000;

/// A run restored from a [`Tree`].
pub struct Grown {
    pub run: Run,
    /// The replay budget ran out before some branch reached its saved end.
    pub cut_short: bool,
}

/// Validates `tree` and restores its run, replaying at most `events` events in total, starting with
/// the selected branch.
pub fn open_tree(tree: &Tree, events: u64) -> Result<Grown, Say> {
    tree.check()?;
    let protocol = protocol_of(&tree.setup)?;
    // User actions belong to the branches, not to the base scenario.
    let planned = tree.branches[0].plan.iter().filter(|deed| !deed.by_hand);
    let scenario = Scenario {
        plan: planned.map(|deed| deed.what).collect(),
        ..tree.setup.clone()
    };
    let mut run = Run::new(protocol, scenario);
    let mut left = events;
    run.grow(tree);
    let shown = std::iter::once(tree.shown);
    let others = (0..tree.branches.len()).filter(|number| *number != tree.shown);
    let mut cut_short = false;
    for number in shown.chain(others) {
        run.put_on(number);
        cut_short |= !run.replay(tree.branches[number].end, &mut left);
    }
    run.put_on(tree.shown);
    Ok(Grown { run, cut_short })
}

impl Run {
    /// Returns the serializable form of the run.
    pub fn tree(&self) -> Tree {
        let mut setup = self.scenario.clone();
        setup.plan = Vec::new();
        Tree {
            setup,
            branches: self.branches.iter().map(Branch::plan).collect(),
            shown: self.current,
        }
    }

    /// Creates the branches of a validated tree without simulating them.
    fn grow(&mut self, tree: &Tree) {
        let made = tree.branches.iter().enumerate().map(|(number, planned)| {
            let mut branch = Branch::begin(&self.protocol, &tree.scenario(number));
            branch.parting = planned.parting;
            branch.words.clone_from(&planned.words);
            let numbered = planned.plan.iter().enumerate();
            let by_hand = numbered.filter(|(_, deed)| deed.by_hand);
            branch.by_hand = by_hand.map(|(index, _)| index).collect();
            for (index, deed) in planned.plan.iter().enumerate() {
                match branch.together.last_mut() {
                    _ if !deed.with_last => {}
                    Some(them) if them.end == index => them.end = index + 1,
                    _ => branch.together.push(index - 1..index + 1),
                }
            }
            branch
        });
        self.branches = made.collect();
    }

    /// Makes a branch current and moves the cursor to its end.
    fn put_on(&mut self, number: usize) {
        self.current = number;
        self.here = self.branch().end.clone();
        self.revision += 1;
    }

    /// Simulates the current branch up to `end`. Returns `false` if the budget runs out first.
    fn replay(&mut self, end: Moment, left: &mut u64) -> bool {
        // `end` may lie between events with the same timestamp.
        let not_yet = |run: &Self| {
            let next = run.here.next_at(&run.branch().plan);
            let more = run.here.world.steps() < end.step;
            next.is_some_and(|next| next < end.at || (next == end.at && more))
        };
        while not_yet(self) && *left > 0 {
            *left -= 1;
            self.one_step();
        }
        let there = !not_yet(self);
        if there {
            self.here.at = self.here.at.max(end.at);
        }
        self.branches[self.current].end = self.here.clone();
        there
    }
}

impl Branch {
    /// Returns the serializable form of the branch. Its end is never before its fork point, even if
    /// replay stopped earlier.
    fn plan(&self) -> BranchPlan {
        let parted = self.parting.map_or(Moment::default(), |it| it.moment);
        let end = self.end.moment();
        let numbered = self.plan.iter().enumerate();
        BranchPlan {
            parting: self.parting,
            words: self.words.clone(),
            plan: numbered
                .map(|(index, what)| Deed {
                    what: *what,
                    by_hand: self.by_hand.contains(&index),
                    with_last: self.is_with_last(index),
                })
                .collect(),
            end: Moment {
                step: end.step.max(parted.step).min(STEP_MAX),
                at: end.at.max(parted.at).min(TIME_MAX),
            },
        }
    }
}

/// Returns the last position that two branches have in common.
pub fn parting(lanes: &[Lane], a: BranchId, b: BranchId) -> Moment {
    // The path to the root, with the position at which the path forks off each ancestor.
    let way = |mut lane: BranchId| {
        let mut way = vec![(lane, None::<Moment>)];
        while let Some((parent, left)) = lanes.get(lane.0 as usize).and_then(|lane| lane.parent) {
            way.push((parent, Some(left)));
            lane = parent;
        }
        way
    };
    let (of_a, of_b) = (way(a), way(b));
    let common = of_a.iter().find_map(|(lane, left)| {
        let (_, other) = of_b.iter().find(|(other, _)| other == lane)?;
        Some(match (left, other) {
            (Some(one), Some(other)) => Some(if one.step < other.step { *one } else { *other }),
            (one, other) => one.or(*other),
        })
    });
    common.flatten().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::Micros;

    use super::*;

    #[test]
    fn branches_part_where_the_first_of_them_left() {
        let moment = |step| Moment {
            step,
            at: Micros(step * 10),
        };
        let lane = |id, parent: Option<(u32, u64)>| Lane {
            id: BranchId(id),
            parent: parent.map(|(parent, step)| (BranchId(parent), moment(step))),
            name: None,
            end: moment(99),
        };
        // 1 forks from 0 at step 20, 2 from 0 at 30, and 3 from 1 at 40.
        let lanes = [
            lane(0, None),
            lane(1, Some((0, 20))),
            lane(2, Some((0, 30))),
            lane(3, Some((1, 40))),
        ];
        for (a, b, step) in [
            (0, 1, 20),
            (1, 2, 20),
            (3, 2, 20),
            (3, 1, 40),
            (3, 0, 20),
            (2, 0, 30),
        ] {
            assert_eq!(parting(&lanes, BranchId(a), BranchId(b)), moment(step));
            assert_eq!(parting(&lanes, BranchId(b), BranchId(a)), moment(step));
        }
    }
}
