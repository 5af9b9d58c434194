//! Challenges: the learner takes control of a run and must reach a goal state using only the
//! allowed actions.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use quorate_run::Run;
use quorate_run::expect::check_assertions;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::Assertions;
use serde::{Deserialize, Serialize};

/// A goal to reach in a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Challenge {
    pub text: LocalizedString,
    pub run: Scenario,
    /// The time at which the learner takes control.
    #[serde(default)]
    pub from: Micros,
    /// The state to reach. If it specifies a time, the goal counts only from then on.
    pub goal: Assertions,
    /// The allowed kinds of action. Client requests are always allowed.
    pub tools: Vec<ActionCategory>,
    /// The minimum number of actions needed, not counting client requests.
    #[serde(default)]
    pub par: usize,
    /// A solution with `par` actions, which proves that the goal is reachable. Empty if the goal is
    /// meant to be unreachable, which the learner can confirm with the model checker.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub solution: Vec<TimedAction>,
    /// The next challenge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub then: Option<Box<Challenge>>,
}

/// A category of actions that a challenge can allow.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ActionCategory {
    /// Crash and restart nodes.
    Kill,
    /// Wipe disks.
    Disks,
    Pause,
    /// Cut, degrade and heal links, including partitions.
    Links,
    /// Drop, duplicate, delay or immediately deliver individual messages.
    Messages,
    /// Skew clocks and fire timers.
    Clocks,
    /// Issue admin commands.
    #[serde(alias = "orders")]
    Admin,
    /// Make nodes Byzantine.
    #[serde(alias = "lies")]
    Byzantine,
}

/// The learner's progress on a challenge.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum ChallengeStatus {
    #[default]
    Unsolved,
    /// The learner used a kind of action that the challenge does not allow.
    ForbiddenAction(ActionCategory),
    /// The goal was reached with this many actions, possibly more than par.
    Solved { actions: usize },
}

impl Challenge {
    /// Returns whether the goal is meant to be unreachable.
    pub fn is_impossible(&self) -> bool {
        self.solution.is_empty()
    }

    /// Evaluates the run's current branch at the cursor.
    ///
    /// This may simulate ahead, which takes a few milliseconds. Call it after an event, not on
    /// every frame.
    pub fn evaluate(&self, run: &Run) -> ChallengeStatus {
        let now = run.position().at;
        let mut scripted = self.run.schedule.clone();
        let mut used = Vec::new();
        for scheduled in run.scenario().schedule {
            match scripted.iter().position(|scripted| *scripted == scheduled) {
                Some(index) => drop(scripted.swap_remove(index)),
                None if scheduled.at <= now => used.extend(category_of(scheduled.action)),
                None => {}
            }
        }
        if let Some(forbidden) = used.iter().find(|category| !self.tools.contains(category)) {
            return ChallengeStatus::ForbiddenAction(*forbidden);
        }
        let goal_is_active = self.goal.at.is_none_or(|start| now >= start);
        if goal_is_active && check_assertions(run, &self.goal).is_empty() {
            let actions = used.len();
            return ChallengeStatus::Solved { actions };
        }
        ChallengeStatus::Unsolved
    }
}

/// Returns the category of an action, or `None` for a client request.
fn category_of(action: Action) -> Option<ActionCategory> {
    Some(match action {
        Action::Request { .. } => return None,
        Action::Kill(_) | Action::Restart(_) => ActionCategory::Kill,
        Action::LoseDisk(_) => ActionCategory::Disks,
        Action::Pause(_) | Action::Resume(_) => ActionCategory::Pause,
        Action::Cut { .. }
        | Action::Heal { .. }
        | Action::Partition(_)
        | Action::Isolate(_)
        | Action::HealAll
        | Action::Degrade { .. } => ActionCategory::Links,
        Action::Drop(_) | Action::Duplicate(_) | Action::Delay { .. } | Action::DeliverNow(_) => {
            ActionCategory::Messages
        }
        Action::Skew { .. } | Action::FireTimer { .. } => ActionCategory::Clocks,
        Action::Admin { .. } => ActionCategory::Admin,
        Action::Equivocate { .. } => ActionCategory::Byzantine,
    })
}
