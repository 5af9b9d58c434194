//! Challenges: the learner takes control of a run and must reach a goal state using only the
//! allowed actions.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use quorate_run::{Deadline, Run};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::{Assertions, PropertyStatus};
use serde::{Deserialize, Serialize};

use super::grader::ChallengeGrader;

/// A goal to reach in a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Challenge {
    /// The instructions shown to the learner.
    pub text: LocalizedString,
    /// How to reach the goal. It is shown only on request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hint: Option<LocalizedString>,
    /// Why the solution works, or why there is none. It takes the place of `text` once the challenge is done.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub explanation: LocalizedString,
    /// The scenario in which the challenge starts.
    #[serde(rename = "run")]
    pub scenario: Scenario,
    /// The time at which the learner takes control.
    #[serde(default)]
    #[serde(rename = "from")]
    pub start_time: Micros,
    /// The state to reach. If it specifies a time, the goal counts only from then on.
    pub goal: Assertions,
    /// The allowed kinds of action. Client requests are always allowed.
    #[serde(rename = "tools")]
    pub allowed_actions: Vec<ActionCategory>,
    /// The number of actions in `solution`, not counting client requests.
    #[serde(default)]
    #[serde(rename = "par")]
    pub min_actions: usize,
    /// A solution with `min_actions` actions, which proves that the goal is reachable. Empty if the
    /// goal is meant to be unreachable, which the learner can confirm with the model checker.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub solution: Vec<TimedAction>,
    /// The challenge that follows once this one is solved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "then")]
    pub next: Option<Box<Challenge>>,
}

/// A category of actions that a challenge can allow.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ActionCategory {
    /// Crash and restart nodes.
    #[serde(rename = "kill")]
    Crashes,
    /// Erase a node's durable state.
    #[serde(rename = "disks")]
    DiskLoss,
    /// Pause and resume nodes.
    Pause,
    /// Cut, degrade and heal links, including partitions.
    Links,
    /// Drop, duplicate, delay or immediately deliver individual messages, and use manual mode.
    Messages,
    /// Skew clocks and fire timers.
    Clocks,
    /// Issue admin commands.
    Admin,
    /// Make nodes Byzantine.
    Byzantine,
}

/// The learner's progress on a challenge.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum ChallengeStatus {
    #[default]
    Unsolved,
    /// The learner used a kind of action that the challenge does not allow.
    ForbiddenAction(ActionCategory),
    /// The learner went back and acted before the challenge starts.
    EarlyAction,
    /// The goal was reached with this many actions, which may differ from the par.
    Solved { actions: usize },
}

impl Challenge {
    /// Returns whether the goal is meant to be unreachable. It must include a violation, since the
    /// model checker looks for nothing else.
    pub fn is_impossible(&self) -> bool {
        let mut statuses = self.goal.properties.values();
        self.solution.is_empty() && statuses.any(|status| *status == PropertyStatus::Violated)
    }

    /// Returns whether the run is in manual mode when the learner takes control. It then stays so.
    pub fn is_manual(&self) -> bool {
        let newest_first = self.scenario.schedule.iter().rev();
        let mut past = newest_first.filter(|entry| entry.at <= self.start_time);
        past.find_map(|entry| match entry.action {
            Action::Manual(is_on) => Some(is_on),
            _ => None,
        }) == Some(true)
    }

    /// Returns the category that permits an action. In manual mode, timers go with messages.
    fn category_of(&self, action: Action) -> Option<ActionCategory> {
        let permits_timers =
            self.is_manual() && self.allowed_actions.contains(&ActionCategory::Messages);
        match action {
            Action::FireTimer { .. } | Action::TimeOut(_) if permits_timers => {
                Some(ActionCategory::Messages)
            }
            _ => category_of(action),
        }
    }

    /// Grades the run's current branch, which takes as long as simulating it.
    pub fn evaluate(&self, run: &Run) -> ChallengeStatus {
        let status = ChallengeGrader::new(self, run).grade(run, Deadline::NEVER);
        status.expect("there is no deadline")
    }

    /// Returns the number of the learner's actions in `schedule`, without client requests, or the
    /// verdict on the first that is not allowed.
    pub(crate) fn count_actions(&self, schedule: &[TimedAction]) -> Result<usize, ChallengeStatus> {
        let mut planned = self.scenario.schedule.clone();
        let mut count = 0;
        for entry in schedule {
            if let Some(index) = planned.iter().position(|planned| planned == entry) {
                planned.swap_remove(index);
            } else if entry.at < self.start_time {
                return Err(ChallengeStatus::EarlyAction);
            } else if let Some(category) = self.category_of(entry.action) {
                if !self.allowed_actions.contains(&category) {
                    return Err(ChallengeStatus::ForbiddenAction(category));
                }
                count += 1;
            }
        }
        Ok(count)
    }
}

/// Returns the category of an action, or `None` for a client request.
fn category_of(action: Action) -> Option<ActionCategory> {
    Some(match action {
        Action::Request { .. } | Action::RequestOnce { .. } => return None,
        Action::Kill(_) | Action::Restart(_) => ActionCategory::Crashes,
        Action::LoseDisk(_) => ActionCategory::DiskLoss,
        Action::Pause(_) | Action::Resume(_) => ActionCategory::Pause,
        Action::Cut { .. }
        | Action::Heal { .. }
        | Action::Partition(_)
        | Action::Isolate(_)
        | Action::HealAll
        | Action::PlaceClient { .. }
        | Action::Degrade { .. } => ActionCategory::Links,
        Action::Drop(_)
        | Action::Duplicate(_)
        | Action::Delay { .. }
        | Action::DeliverNow(_)
        | Action::Manual(_)
        | Action::Deliver(_) => ActionCategory::Messages,
        Action::Skew { .. } | Action::FireTimer { .. } | Action::TimeOut(_) => {
            ActionCategory::Clocks
        }
        Action::Admin { .. } => ActionCategory::Admin,
        Action::Equivocate { .. } | Action::OverrideRule { .. } => ActionCategory::Byzantine,
    })
}
