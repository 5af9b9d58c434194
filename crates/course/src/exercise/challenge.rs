//! Challenges: the learner takes control of a run and must reach a goal state using only the
//! allowed actions.

use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_run::Run;
use quorate_run::expect::untrue_now;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::Facts;
use serde::{Deserialize, Serialize};

/// A goal to reach in a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    pub text: Words,
    pub run: Scenario,
    /// The time at which the learner takes control.
    #[serde(default)]
    pub from: Micros,
    /// The state to reach. If it specifies a time, the goal counts only from then on.
    pub goal: Facts,
    /// The allowed kinds of action. Client requests are always allowed.
    pub tools: Vec<Tool>,
    /// The minimum number of actions needed, not counting client requests.
    #[serde(default)]
    pub par: usize,
    /// A solution with `par` actions, which proves that the goal is reachable. Empty if the goal is
    /// meant to be unreachable, which the learner can confirm with the model checker.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub solution: Vec<Intervention>,
    /// The next challenge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub then: Option<Box<Task>>,
}

/// A category of actions that a challenge can allow.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tool {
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
    Orders,
    /// Make nodes Byzantine.
    Lies,
}

/// The learner's progress on a challenge.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Judgement {
    #[default]
    NotYet,
    /// The learner used a kind of action that the challenge does not allow.
    Foul(Tool),
    /// The goal was reached with this many actions, possibly more than par.
    Done { actions: usize },
}

impl Task {
    /// Returns whether the goal is meant to be unreachable.
    pub fn is_in_vain(&self) -> bool {
        self.solution.is_empty()
    }

    /// Evaluates the run's current branch at the cursor.
    ///
    /// This may simulate ahead, which takes a few milliseconds. Call it after an event, not on
    /// every frame.
    pub fn judge(&self, player: &Run) -> Judgement {
        let now = player.moment().at;
        let mut planned = self.run.plan.clone();
        let mut used = Vec::new();
        for done in player.scenario().plan {
            match planned.iter().position(|planned| *planned == done) {
                Some(at) => drop(planned.swap_remove(at)),
                None if done.at <= now => used.extend(tool_of(done.action)),
                None => {}
            }
        }
        if let Some(foul) = used.iter().find(|tool| !self.tools.contains(tool)) {
            return Judgement::Foul(*foul);
        }
        let in_time = self.goal.at.is_none_or(|start| now >= start);
        if in_time && untrue_now(player, &self.goal).is_empty() {
            let actions = used.len();
            return Judgement::Done { actions };
        }
        Judgement::NotYet
    }
}

/// Returns the category of an action, or `None` for a client request.
fn tool_of(action: Action) -> Option<Tool> {
    Some(match action {
        Action::Request { .. } => return None,
        Action::Kill(_) | Action::Restart(_) => Tool::Kill,
        Action::LoseDisk(_) => Tool::Disks,
        Action::Pause(_) | Action::Resume(_) => Tool::Pause,
        Action::Cut { .. }
        | Action::Mend { .. }
        | Action::Split(_)
        | Action::Isolate(_)
        | Action::HealAll
        | Action::Trouble { .. } => Tool::Links,
        Action::Drop(_) | Action::Duplicate(_) | Action::Delay { .. } | Action::DeliverNow(_) => {
            Tool::Messages
        }
        Action::Skew { .. } | Action::Ring { .. } => Tool::Clocks,
        Action::Order { .. } => Tool::Orders,
        Action::Lie { .. } => Tool::Lies,
    })
}
