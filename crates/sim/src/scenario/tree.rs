//! The serializable form of a run with branches, restored from a permalink or after a page reload.
//! Each branch has a complete action list, so it can be replayed on its own.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;

use super::Scenario;
use super::validate::{PLAN_MAX, TIME_MAX, field, span};
use crate::action::Intervention;

/// The maximum number of branches. At the limit the user is notified; nothing is discarded
/// silently.
pub const BRANCHES_MAX: usize = 24;

/// The maximum length of a branch name, in characters.
pub const NAME_MAX: usize = 60;

/// The maximum number of events in a run. Replaying more would take days.
pub const STEP_MAX: u64 = 1_000_000_000;

/// A position in a run: after `step` events, at time `at`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Moment {
    pub step: u64,
    pub at: Micros,
}

/// A run as a tree of branches.
#[derive(Clone, PartialEq, Debug)]
pub struct Tree {
    /// The settings shared by all branches. Its action list is empty.
    pub setup: Scenario,
    /// The trunk comes first, and parents precede their children.
    pub branches: Vec<BranchPlan>,
    /// The index of the active branch.
    pub shown: usize,
}

#[derive(Clone, PartialEq, Debug)]
pub struct BranchPlan {
    /// `None` only for the trunk.
    pub parting: Option<Parting>,
    /// The name that the user gave the branch.
    pub words: Option<String>,
    /// All scheduled and manual actions, sorted by time.
    pub plan: Vec<Deed>,
    /// How far the branch has been simulated.
    pub end: Moment,
}

/// An action on a branch.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Deed {
    pub what: Intervention,
    /// The user performed the action. Unlike a scheduled action, it is not inherited by branches
    /// that fork before it.
    pub by_hand: bool,
    /// This and the previous action are both manual and are undone together.
    pub with_last: bool,
}

/// The point at which a branch diverges from its parent.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Parting {
    pub parent: usize,
    pub moment: Moment,
    /// The length of the action prefix shared with the parent.
    pub shared: usize,
    pub made: Made,
}

/// How a branch differs from its parent at the first action after the shared prefix.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Made {
    /// The branch has an action that the parent lacks.
    #[default]
    Did,
    /// The branch omits an action of the parent.
    Without,
}

impl Tree {
    /// Creates a tree whose only branch is the scenario.
    pub fn of(scenario: Scenario) -> Tree {
        let mut setup = scenario;
        let plan = std::mem::take(&mut setup.plan).into_iter();
        let trunk = BranchPlan {
            parting: None,
            words: None,
            plan: plan
                .map(|what| Deed {
                    what,
                    by_hand: false,
                    with_last: false,
                })
                .collect(),
            end: Moment::default(),
        };
        Tree {
            setup,
            branches: vec![trunk],
            shown: 0,
        }
    }

    /// Returns a tree that contains only the active branch.
    pub fn alone(&self) -> Tree {
        let trunk = BranchPlan {
            parting: None,
            ..self.branches[self.shown].clone()
        };
        Tree {
            setup: self.setup.clone(),
            branches: vec![trunk],
            shown: 0,
        }
    }

    /// Returns whether a scenario can represent the tree: it has one unnamed branch without manual
    /// actions.
    pub fn is_plain(&self) -> bool {
        let [trunk] = &self.branches[..] else {
            return false;
        };
        trunk.words.is_none() && !trunk.plan.iter().any(|deed| deed.by_hand)
    }

    /// Returns the scenario that replays a branch.
    pub fn scenario(&self, branch: usize) -> Scenario {
        let plan = self.branches[branch].plan.iter();
        Scenario {
            plan: plan.map(|deed| deed.what).collect(),
            ..self.setup.clone()
        }
    }

    /// Returns the action whose addition or omission created the branch.
    pub fn maker(&self, parting: &Parting, plan: &[Deed]) -> Option<Intervention> {
        let of = match parting.made {
            Made::Did => plan,
            Made::Without => &self.branches[parting.parent].plan,
        };
        of.get(parting.shared).map(|deed| deed.what)
    }

    /// Validates the limits and the structure of the tree, and the scenario of each branch.
    pub fn check(&self) -> Result<(), Say> {
        let most = BRANCHES_MAX as u32;
        let count = self.branches.len();
        field("/branches", (1..=BRANCHES_MAX).contains(&count), || {
            say!("field.range", min = 1u32, max = most)
        })?;
        let last = count as u32 - 1;
        field("/shown", self.shown < count, || {
            say!("field.range", min = 0u32, max = last)
        })?;
        for (number, branch) in self.branches.iter().enumerate() {
            field("/branches/plan", branch.plan.len() <= PLAN_MAX, || {
                say!("error.too_many", most = PLAN_MAX as u32)
            })?;
            let mut last = false;
            for deed in &branch.plan {
                let last = std::mem::replace(&mut last, deed.by_hand);
                let fits = !deed.with_last || (last && deed.by_hand);
                field("/branches/plan", fits, broken)?;
            }
            self.scenario(number).check()?;
            moment("/branches/end", branch.end)?;
            if let Some(words) = &branch.words {
                check_words(words)?;
            }
            match &branch.parting {
                None => field("/branches/parent", number == 0, broken)?,
                Some(parting) => self.check_parting(number, parting)?,
            }
        }
        Ok(())
    }

    fn check_parting(&self, number: usize, parting: &Parting) -> Result<(), Say> {
        field("/branches/parent", parting.parent < number, broken)?;
        moment("/branches/moment", parting.moment)?;
        let plan = &self.branches[number].plan;
        let parent = &self.branches[parting.parent].plan;
        let start = plan.get(..parting.shared);
        let same = start.is_some() && start == parent.get(..parting.shared);
        field("/branches/shared", same, broken)?;
        let maker = self.maker(parting, plan);
        let after = maker.is_some_and(|deed| deed.at >= parting.moment.at);
        field("/branches/made", after, broken)?;
        let (end, parted) = (self.branches[number].end, parting.moment);
        let later = end.step >= parted.step && end.at >= parted.at;
        field("/branches/end", later, broken)
    }
}

fn broken() -> Say {
    say!("error.link_broken")
}

fn moment(name: &'static str, moment: Moment) -> Result<(), Say> {
    span(name, moment.at, Micros::ZERO, TIME_MAX)?;
    field(name, moment.step <= STEP_MAX, || {
        say!("field.range", min = 0u32, max = STEP_MAX)
    })
}

/// Checks that a branch name is not blank, is short enough and has no control characters.
pub fn check_words(words: &str) -> Result<(), Say> {
    let fits = words.chars().count() <= NAME_MAX && !words.chars().any(char::is_control);
    field("/branches/name", fits && !words.trim().is_empty(), || {
        say!("sheet.name_long", most = NAME_MAX as u32)
    })
}
