//! Decides which of a prepared run's scheduled actions (its *script*) a what-if keeps, and where it ends.
//!
//! A what-if continues from the moment on screen, and normally leaves manual mode so that it plays by itself.
//! It keeps the scripted actions up to the time at which the audience's question is answered, if there is
//! one, except those that would undo the presenter's change.

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::AdminCommand;
use quorate_sim::action::{Action, TimedAction};
use quorate_view::playback::{Ending, find_ending};

use super::ActiveRun;
use crate::memo::Memo;

/// Caches where a what-if ends. The key is its schedule, the time of its first action and the end of its
/// script.
pub(super) type EndingCache = Memo<(Vec<TimedAction>, Micros, Micros), Option<Ending>>;

impl ActiveRun {
    /// Performs a presenter's actions, and returns the notice about them, if any.
    pub(super) fn act_in_what_if(
        &mut self,
        actions: &[Action],
    ) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        let ends_manual_mode = actions.contains(&Action::Manual(false));
        if !ends_manual_mode && self.goes_on_by_hand(actions) {
            return self.act(actions, &|_| false);
        }
        let question_end = self.constraints.question_end;
        let is_omitted = |scripted: &TimedAction| {
            question_end.is_some_and(|end| scripted.at > end)
                || matches!(scripted.action, Action::Manual(_) | Action::Deliver(_))
                || actions.iter().any(|own| undoes(scripted.action, *own))
        };
        let mut all = actions.to_vec();
        if self.run().is_manual() && !ends_manual_mode {
            all.push(Action::Manual(false));
        }
        self.act(&all, &is_omitted)
    }

    /// Returns the first action by which the current branch departs from the presented one.
    pub(crate) fn first_what_if_action(&self) -> Option<TimedAction> {
        let mut presented = self.document.presented.as_ref()?.actions().iter();
        let mut actions = self.actions().iter();
        let first = actions.find(|action| presented.next() != Some(*action))?;
        Some(first.timed_action)
    }

    /// Returns the time of the last scheduled action, or the time at which the audience's question is
    /// answered if that is later.
    fn script_end(&self) -> Micros {
        let last_action = self.run().schedule().last().map(|last| last.at);
        last_action
            .max(self.constraints.question_end)
            .unwrap_or_default()
    }

    /// Returns where a what-if ends, if the presenter has acted in it.
    pub(crate) fn what_if_ending(&self) -> Option<Ending> {
        let changed_at = self.first_what_if_action()?.at;
        let (run, start) = (self.run(), self.script_end());
        let key = (run.schedule().to_vec(), changed_at, start);
        self.ending
            .get_or_insert_with(&key, || find_ending(&run.scenario(), changed_at, start))
    }

    /// Returns where the what-if ends, if the cursor has reached that time. Finding the ending is slow, so it
    /// is not looked for until the cursor is past the end of the script.
    pub(super) fn reached_ending(&self) -> Option<Ending> {
        let ending = (self.now() > self.script_end()).then(|| self.what_if_ending())??;
        (self.now() >= ending.at).then_some(ending)
    }

    /// Returns the notice that a what-if has ended without an outcome.
    pub fn undecided_notice(&self) -> Option<LocalizedMsg> {
        let time = self.reached_ending()?.waited_in_vain?;
        let notice = match self.run().newest_leader() {
            Some(node) => msg!(
                "presentation.undecided_with_leader",
                node = node,
                time = time
            ),
            None => msg!("presentation.undecided", time = time),
        };
        (!self.panels().status.is_settled()).then_some(notice)
    }

    /// Returns `true` if the presenter uses the controls of manual mode, in `actions` or before them.
    fn goes_on_by_hand(&self, actions: &[Action]) -> bool {
        let performed = &self.actions()[..self.run().cursor().next_action_index];
        let own = performed.iter().filter(|entry| entry.manual);
        let mut own = own.map(|entry| &entry.timed_action.action).chain(actions);
        actions.contains(&Action::Manual(true))
            || self.offers_deliveries() && own.any(is_manual_control)
    }
}

fn is_manual_control(action: &Action) -> bool {
    matches!(
        action,
        Action::Manual(_)
            | Action::Deliver(_)
            | Action::Drop(_)
            | Action::Duplicate(_)
            | Action::FireTimer { .. }
            | Action::TimeOut(_)
    )
}

/// Returns `true` if `later` would take back some of the effect of `earlier`.
fn undoes(later: Action, earlier: Action) -> bool {
    repairs(later, earlier) || repairs(earlier, later)
}

fn repairs(repair: Action, fault: Action) -> bool {
    match (repair, fault) {
        (Action::Restart(repaired), Action::Kill(node) | Action::LoseDisk(node))
        | (Action::Resume(repaired), Action::Pause(node)) => repaired == node,
        (_, Action::Admin { node, command }) => {
            command == AdminCommand::VoteNo && repair == Action::vote_yes(node)
        }
        (Action::HealAll, Action::Degrade { .. }) => true,
        (Action::HealAll, _) => matches!(
            fault,
            Action::Cut { .. } | Action::Partition(_) | Action::Isolate(_)
        ),
        (Action::Heal { from, to, .. }, Action::Cut { from: a, to: b, .. }) => {
            [(a, b), (b, a)].contains(&(from, to))
        }
        (Action::Heal { from, to, .. }, Action::Isolate(node)) => [from, to].contains(&node.into()),
        (Action::Heal { from, to, .. }, Action::Partition(group)) => {
            let ends = from.node().zip(to.node());
            ends.is_some_and(|(a, b)| group.contains(a) != group.contains(b))
        }
        _ => false,
    }
}
