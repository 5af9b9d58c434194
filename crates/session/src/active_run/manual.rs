//! What [manual mode](quorate_sim::manual) means for the open document and for the selection.

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::tree::BranchAction;
use quorate_view::stage::{ClientDetail, ClusterView};

use crate::{ActiveRun, Document, PointerMode, Selection};

/// The action that is inserted at time zero to keep a restarted run in manual mode.
const MANUAL_START: BranchAction = BranchAction {
    timed_action: TimedAction {
        at: Micros::ZERO,
        action: Action::Manual(true),
    },
    manual: true,
    grouped_with_previous: false,
};

/// Makes `document` start in manual mode if `actions`, the schedule of the run that it replaces,
/// leave manual mode on. It does not matter whether the user or the old scenario turned it on.
///
/// Returns `document` unchanged if its own scenario turns manual mode on, or if it compares two
/// setups.
pub(super) fn carry_over(actions: &[BranchAction], document: Document) -> Document {
    let last = actions.iter().rfind(|entry| is_switch(entry));
    let was_on = last.is_some_and(|entry| entry.timed_action.action == Action::Manual(true));
    let mut plan = document.scenario.schedule.iter();
    let is_planned = plan.any(|entry| entry.action == Action::Manual(true));
    if !was_on || is_planned || document.second.is_some() {
        return document;
    }
    let plan = document.branches[0].schedule.iter();
    let plan = plan.filter(|entry| !entry.manual);
    let actions: Vec<_> = [MANUAL_START].iter().chain(plan).copied().collect();
    let protocol = document.scenario.protocol.clone();
    document.with_actions(&actions, &protocol)
}

/// Returns `true` if the user's actions do nothing but turn manual mode on or off.
pub(super) fn has_only_switched(actions: &[BranchAction]) -> bool {
    actions.iter().filter(|entry| entry.manual).all(is_switch)
}

impl ActiveRun {
    /// Returns `true` if the run is in manual mode, and the user rather than a script delivers its messages.
    pub(crate) fn offers_deliveries(&self) -> bool {
        self.run().is_manual() && !self.constraints.chrome.hides_manual_mode
    }

    /// Steps past the first action if that is [`MANUAL_START`], so that going to the start of the
    /// run does not turn manual mode off.
    pub(crate) fn resume_manual_mode(&mut self) {
        if self.actions().first() == Some(&MANUAL_START) {
            let run = self.simulation.run_mut();
            while !run.is_manual() && run.next_event_at() == Some(Micros::ZERO) {
                run.step_forward();
            }
        }
    }

    /// Starts playback after an action in manual mode, such as the delivery of a message, unless the run
    /// waits at a question.
    ///
    /// If the schedule has later actions, playback pauses as soon as nothing moves, so that they
    /// are not performed. Otherwise it need not pause, because time stops by itself when there is
    /// nothing left to play.
    pub(crate) fn play_click(&mut self) {
        self.play_state.forget_plans();
        if self.is_asking() {
            return;
        }
        if self.run().has_actions_ahead() {
            self.play_state.play_to_rest();
        } else {
            self.play_state.play();
        }
    }

    /// Checks that a second cluster can replay the current branch. It cannot if the branch uses
    /// manual mode, whose actions name specific messages that the second cluster may never send.
    pub(super) fn check_comparable(&self) -> Result<(), LocalizedMsg> {
        let mut schedule = self.run().schedule().iter();
        if schedule.any(|entry| entry.action == Action::Manual(true)) {
            return Err(msg!("manual.not_comparable"));
        }
        Ok(())
    }

    /// In manual mode, selects the node whose timer `actions` have fired. If they have turned manual mode on
    /// and nothing is selected, selects the coordinator.
    pub(super) fn follow_actions(&mut self, actions: &[Action]) {
        let node = actions.iter().find_map(|action| match *action {
            Action::FireTimer { node, .. } => Some(node),
            Action::Manual(true) if self.selection() == Selection::Nothing => {
                self.panels().cluster.coordinator
            }
            _ => None,
        });
        self.show_conversation(node);
    }

    /// In manual mode, selects the recipient of a request that is pending now but was not in `before`, an
    /// earlier state of the cluster.
    pub(crate) fn follow_requests(&mut self, before: &ClusterView) {
        let is_new = |client: &&ClientDetail| {
            let earlier = before.clients.get(client.id.index());
            earlier.is_none_or(|earlier| earlier.pending != client.pending)
        };
        let mut clients = self.panels().cluster.clients.iter().filter(is_new);
        let node = clients.find_map(|client| client.pending.map(|(_, node, _)| node));
        self.show_conversation(node);
    }

    /// Selects `node`, so that the stage shows its waiting messages. Does nothing outside manual
    /// mode, or while a tool is active or the user is picking nodes.
    fn show_conversation(&mut self, node: Option<NodeId>) {
        if let Some(node) = node
            && self.offers_deliveries()
            && self.pointer() == PointerMode::Select
        {
            self.viewpoint.selection = Selection::Node(node);
        }
    }
}

fn is_switch(entry: &BranchAction) -> bool {
    matches!(entry.timed_action.action, Action::Manual(_))
}
