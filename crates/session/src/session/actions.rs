//! Selects objects on the stage and applies the user's actions to the cluster.

use quorate_core::msg;
use quorate_sim::action::Action;

use super::Session;
use crate::input::commands;
use crate::{Announcement, BrowserEffect, PendingTool, PointerMode, Selection, ToastKind, View};

impl Session {
    pub(super) fn select(&mut self, selection: Selection) {
        self.active_run.selection = selection;
        let is_inspecting = self.active_run.pointer == PointerMode::Select;
        self.side_panel.follow_selection(is_inspecting);
        self.effects
            .push(BrowserEffect::Announce(Announcement::Selection));
        if let Some(tool) = self.active_run.pointer.armed() {
            self.use_tool(tool);
        }
    }

    /// Applies a tool to the selection, or arms it until something suitable is selected.
    pub(super) fn use_tool(&mut self, tool: PendingTool) {
        let active = &mut self.active_run;
        if let Some(action) = commands::apply_tool(&active.panels.cluster, tool, active.selection) {
            active.pointer.disarm();
            self.apply_actions(&[action]);
            if self.view == View::Present {
                self.active_run.selection = Selection::Nothing;
            }
        } else if active.pointer.armed() == Some(tool) && active.selection == Selection::Nothing {
            active.pointer.disarm();
        } else if self.view == View::Learn {
            // This view has no toolbar to show that a tool is armed.
            active.pointer.disarm();
            self.toasts.error(msg!("toast.choose_node"));
        } else {
            if active.pointer.is_partitioning() {
                active.set_partitioning(false);
            }
            active.pointer = PointerMode::Armed(tool);
            if self.view == View::Present {
                self.toasts
                    .add(ToastKind::Info, msg!("presentation.select_node"), None);
            }
        }
    }

    /// Applies actions to the cluster as one undoable step. In a presentation this starts a
    /// detour: the actions go to a scratch copy of the run.
    pub(super) fn apply_actions(&mut self, actions: &[Action]) {
        if self.view == View::Present
            && self.active_run.mode.detour().is_none()
            && let Some(first) = actions.first()
        {
            // The inspector would cover the presentation.
            self.active_run.selection = Selection::Nothing;
            self.load(self.active_run.detour_for(first));
        }
        match self.active_run.run.act_as_group(actions) {
            Ok(()) => {
                self.history.record_action();
                self.effects
                    .push(BrowserEffect::Announce(Announcement::LastEvent));
            }
            Err(error) => self.toasts.error(error),
        }
    }
}
