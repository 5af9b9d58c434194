//! Records what a presenter does in a what-if, decides which of the prepared run's scheduled actions (its
//! *script*) stay, and finds where the what-if ends.
//!
//! A what-if continues from the moment on screen, and normally leaves manual mode so that it plays by itself.
//! It keeps the scripted actions up to the time at which the audience's question is answered, if there is
//! one, except those that would undo the presenter's change.

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::ids::{Micros, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::AdminCommand;
use quorate_core::{key, msg};
use quorate_protocol_api::view_model::SafetyRule;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_view::playback::{Ending, find_ending};
use serde::{Deserialize, Serialize};

use super::ActiveRun;
use crate::memo::Memo;

/// The number of changes that a title names.
const MAX_NAMED_CHANGES: usize = 4;

/// Caches where a what-if ends. The key is its schedule, the presenter's actions and the end of its script.
pub(super) type EndingCache = Memo<(Vec<TimedAction>, Vec<TimedAction>, Micros), Ending>;

/// How a what-if departs from the presented run.
#[derive(Clone, PartialEq, Debug)]
pub struct WhatIf {
    pub title: LocalizedMsg,
    /// What can go wrong without each rule that has been disabled. This particular run may not show that.
    /// If it has already violated a guarantee, a last warning says that it was replayed from its start.
    pub warnings: Vec<TextKey>,
}

/// An action of the presenter that the title names.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Intervention {
    timed_action: TimedAction,
    /// The command that began with this action, if its actions would not describe it.
    command: Option<CompoundCommand>,
}

/// A command that takes several actions.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum CompoundCommand {
    HealAll,
    /// Heals the network, and splits it again so that these nodes are one side.
    Repartition(NodeSet),
}

impl Intervention {
    fn describe(&self) -> LocalizedMsg {
        let action = self.timed_action.action;
        match (self.command, action.as_request()) {
            (Some(CompoundCommand::HealAll), _) => msg!("what_if.heal_all"),
            (Some(CompoundCommand::Repartition(side)), _) => {
                quorate_run::describe_action(&Action::Partition(side))
            }
            (None, Some((client, _, command))) => {
                let request = command.to_spelled_out_arg();
                msg!("what_if.request", client = client, request = request)
            }
            (None, None) => quorate_run::describe_action(&action),
        }
    }
}

impl ActiveRun {
    /// Performs a presenter's actions and adds them to `record`. Returns the notice about them, if any.
    pub(super) fn act_in_what_if(
        &mut self,
        actions: &[Action],
        record: &mut Vec<Intervention>,
    ) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        let ends_manual_mode = actions.contains(&Action::Manual(false));
        let plays_on = ends_manual_mode || !self.goes_on_by_hand(actions);
        let question_end = self.constraints.question_end;
        let is_omitted = |scripted: &TimedAction| {
            question_end.is_some_and(|end| scripted.at > end)
                || matches!(scripted.action, Action::Manual(_) | Action::Deliver(_))
                || actions.iter().any(|own| undoes(scripted.action, *own))
        };
        let mut all = actions.to_vec();
        if plays_on && self.run().is_manual() && !ends_manual_mode {
            all.push(Action::Manual(false));
        }
        let command = self.compound_command(actions);
        let first = self.run().cursor().next_action_index;
        let notice = self.act(&all, &|scripted| plays_on && is_omitted(scripted))?;
        let performed = &self.run().schedule()[first..self.run().cursor().next_action_index];
        let asked = performed.iter().take(actions.len());
        let named = asked.filter(|it| !matches!(it.action, Action::PlaceClient { .. }));
        let named = named.take(command.map_or(usize::MAX, |_| 1));
        record.extend(named.map(|&timed_action| Intervention {
            timed_action,
            command,
        }));
        Ok(notice)
    }

    fn compound_command(&self, actions: &[Action]) -> Option<CompoundCommand> {
        if let [Action::HealAll, Action::Partition(_), ..] = actions {
            let all = NodeSet::all(self.panels().cluster.nodes.len() as u8);
            let side = actions.iter().fold(all, |rest, action| match action {
                Action::Partition(other_side) => rest.difference(*other_side),
                _ => rest,
            });
            return Some(CompoundCommand::Repartition(side));
        }
        (actions.len() > 1 && actions == self.repairs()).then_some(CompoundCommand::HealAll)
    }

    /// Returns the presenter's last action up to the cursor.
    pub(super) fn last_intervention(&self) -> Option<TimedAction> {
        let actions = self.interventions().map(|it| it.timed_action);
        actions.take_while(|it| it.at <= self.now()).last()
    }

    /// Returns what the presenter has done on the current branch, in order.
    fn interventions(&self) -> impl Iterator<Item = &Intervention> {
        let own = self.actions().iter().filter(|entry| entry.manual);
        own.filter_map(|entry| {
            let mut record = self.document.interventions.iter();
            record.rfind(|it| it.timed_action == entry.timed_action)
        })
    }

    /// Returns the rules that a what-if has switched, and whether each is now disabled.
    pub(super) fn switched_rules(&self) -> impl Iterator<Item = (&SafetyRule, bool)> {
        self.panels().protocol.rules.iter().filter_map(|rule| {
            let presented = &self.document.presented.as_ref()?.document;
            let disables =
                |scenario: &Scenario| scenario.disabled_rules.iter().any(|id| id == rule.id);
            let is_disabled = disables(&self.document.scenario);
            (is_disabled != disables(&presented.scenario)).then_some((rule, is_disabled))
        })
    }

    /// Returns the what-if, if the presenter has switched a rule or has acted on the current branch.
    pub fn what_if(&self) -> Option<WhatIf> {
        let presented = self.document.presented.as_ref()?;
        let disabled = self
            .switched_rules()
            .filter(|(_, is_disabled)| *is_disabled);
        let mut warnings: Vec<TextKey> = disabled.map(|(rule, _)| rule.hint).collect();
        let began_at = presented.moment.cursor.unwrap_or_default().at;
        let mut violations = self
            .panels()
            .properties
            .iter()
            .filter_map(|it| it.violated_at);
        if !warnings.is_empty() && violations.any(|it| it.at <= began_at) {
            warnings.push(key!("what_if.replayed"));
        }
        let switches = self.switched_rules().map(|(rule, is_disabled)| {
            // A rule's name describes the protocol without it.
            if is_disabled {
                rule.name.into()
            } else {
                msg!("what_if.without", rule = rule.name)
            }
        });
        let actions = self.interventions().map(Intervention::describe);
        let mut changes = switches.chain(actions);
        let join = |first, second| msg!("what_if.list", first = first, second = second);
        let named = changes.by_ref().take(MAX_NAMED_CHANGES).reduce(join)?;
        let title = match changes.next() {
            Some(_) => msg!("what_if.title.more", changes = named),
            None => msg!("what_if.title", changes = named),
        };
        Some(WhatIf { title, warnings })
    }

    /// Returns the time of the presenter's last action or, if they have only switched a rule, of that.
    fn last_change_at(&self) -> Option<Micros> {
        let presented = self.document.presented.as_ref()?;
        if let Some(last) = self.interventions().last() {
            return Some(last.timed_action.at);
        }
        self.switched_rules().next()?;
        Some(presented.moment.cursor.unwrap_or_default().at)
    }

    /// Returns the time of the last scheduled action, or the time at which the audience's question is
    /// answered if that is later.
    fn script_end(&self) -> Micros {
        let last_action = self.run().schedule().last().map(|last| last.at);
        last_action
            .max(self.constraints.question_end)
            .unwrap_or_default()
    }

    /// Returns where the what-if ends, if there is one.
    pub(crate) fn what_if_ending(&self) -> Option<Ending> {
        let start = self.last_change_at()?.max(self.script_end());
        let performed: Vec<_> = self.interventions().map(|it| it.timed_action).collect();
        let run = self.run();
        let key = (run.schedule().to_vec(), performed, start);
        let find = || find_ending(run, &key.1, start);
        Some(self.ending.get_or_insert_with(&key, find))
    }

    /// Returns where the what-if ends, if the cursor has reached that time. Finding the ending is slow, so it
    /// is not looked for until the cursor is past the presenter's last change.
    pub(super) fn reached_ending(&self) -> Option<Ending> {
        let ending = (self.now() > self.last_change_at()?).then(|| self.what_if_ending())??;
        (self.now() >= ending.at).then_some(ending)
    }

    pub fn has_what_if_ended(&self) -> bool {
        self.reached_ending().is_some()
    }

    /// Returns the lines that conclude a what-if, while the cursor is at its ending. They may have bold text.
    pub fn what_if_report(&self, lang: Lang) -> Option<Vec<String>> {
        let ending = self.reached_ending().filter(|it| it.at == self.now())?;
        let lines = ending.lines.iter().map(|line| render(line, lang));
        // The author's note assumes the author's rules.
        let note = self.constraints.what_if_note.clone();
        let note = note.filter(|_| self.switched_rules().next().is_none());
        Some(lines.chain(note).collect())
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
