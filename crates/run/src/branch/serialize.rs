//! A run with its branches, to data and back. What is opened is replayed branch by branch, each from
//! the beginning; whatever is not replayed then is still in the plan, and comes when time runs on.

use quorate_core::localized::Say;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::tree::{BranchPlan, Deed, STEP_MAX, Tree};
use quorate_sim::scenario::validate::TIME_MAX;

use super::Branch;
use crate::open::protocol_of;
use crate::tree::Run;
use crate::view_model::{BranchId, Lane, Moment};

/// A link may name branches that are hours long. So many events are replayed of all together when
/// it is opened, which takes about a second.
pub const EVENTS_AT_ONCE: u64 = 120_000;

/// A run from data.
pub struct Grown {
    pub run: Run,
    /// Whether a branch was not run as far as it had been.
    pub cut_short: bool,
}

/// Opens a run with all its branches, each run as far as it was, on the one that was looked at. At
/// most so many events are replayed; data that is not sound is refused.
pub fn open_tree(tree: &Tree, events: u64) -> Result<Grown, Say> {
    tree.check()?;
    let protocol = protocol_of(&tree.setup)?;
    // What was done by hand is on the branches.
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
    pub fn tree(&self) -> Tree {
        let mut setup = self.scenario.clone();
        setup.plan = Vec::new();
        Tree {
            setup,
            branches: self.branches.iter().map(Branch::plan).collect(),
            shown: self.current,
        }
    }

    /// Makes all the branches of a sound tree, none of them run yet.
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

    /// Looks at a branch, as far as it has been run.
    fn put_on(&mut self, number: usize) {
        self.current = number;
        self.here = self.branch().end.clone();
        self.revision += 1;
    }

    /// Runs a branch up to a moment while there are events left; false when it did not get there.
    fn replay(&mut self, end: Moment, left: &mut u64) -> bool {
        // Several things may happen at one time, and the end be between them.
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
    /// The branch as data. It has been run at least to where it parted, if not in this program.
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

/// The last moment that two branches have in common.
pub fn parting(lanes: &[Lane], a: BranchId, b: BranchId) -> Moment {
    // Each branch up to the first, with the moment at which the one before it left.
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
        // 1 leaves 0 at 20, 2 leaves 0 at 30, 3 leaves 1 at 40.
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
