//! Something for the learner to bring about, judged by the run.

use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_run::Run;
use quorate_run::expect::untrue_now;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::assertions::Facts;
use serde::{Deserialize, Serialize};

/// What is asked of the learner, who takes over a run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    pub text: Words,
    pub run: Scenario,
    /// Where the learner takes over.
    #[serde(default)]
    pub from: Micros,
    /// What is to be so, at whatever moment; not before its own, if it has one.
    pub goal: Facts,
    /// What may be used. Requests are always allowed.
    pub tools: Vec<Tool>,
    /// The fewest actions it can be done with; requests do not count.
    #[serde(default)]
    pub par: usize,
    /// One way to do it so, which also proves that there is one. Without it the task cannot be done, and the
    /// search is there to show it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub solution: Vec<Intervention>,
    /// What is asked after it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub then: Option<Box<Task>>,
}

/// Kinds of actions, as a lesson allows them.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tool {
    /// Kill and restart nodes.
    Kill,
    /// Lose disks.
    Disks,
    /// Pause and resume nodes.
    Pause,
    /// Cut, slow down and mend links.
    Links,
    /// Drop, copy, delay and hurry single messages.
    Messages,
    /// Have clocks run fast or slow, and timers go off.
    Clocks,
    /// Tell nodes what an administrator can.
    Orders,
    /// Make nodes lie.
    Lies,
}

/// How far the learner has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Judgement {
    #[default]
    NotYet,
    /// Something was done that the task does not allow.
    Foul(Tool),
    /// Done, with so many actions. More than par is done as well.
    Done { actions: usize },
}

impl Task {
    /// Nobody can bring it about.
    pub fn is_in_vain(&self) -> bool {
        self.solution.is_empty()
    }

    /// Judges the branch shown at the moment shown. It looks at the future as well, which takes a few
    /// milliseconds: ask after an event, not for each frame.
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
        let in_time = self.goal.at.is_none_or(|at| now >= at);
        if in_time && untrue_now(player, &self.goal).is_empty() {
            let actions = used.len();
            return Judgement::Done { actions };
        }
        Judgement::NotYet
    }
}

/// What an action is a use of; `None` for a request.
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
