//! Dispatches intents: first to the extension, and then to a command of the player.

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::params::ParamValue;

use super::Session;
use super::download::applies_to_locked_link;
use crate::active_run::sandbox;
use crate::active_run::setup::SetupChange;
use crate::extension::{Event, LinkPurpose};
use crate::input::{commands, keyboard_selection};
use crate::search::SearchIntent;
use crate::share::embed::{self, EmbedCommand};
use crate::{
    BrowserEffect, Intent, Modal, Pane, PointerMode, RequestKind, Seek, Selection, ToastKind, Tool,
};

impl Session {
    /// Applies an intent and returns what the browser must do.
    pub fn update(&mut self, intent: Intent) -> Vec<BrowserEffect> {
        self.update_bookmark();
        if !intent.is_incidental() {
            self.player.toasts.dismiss_transient();
        }
        let unseen_sandbox = self.own_sandbox_elsewhere();
        self.apply(intent);
        if let Some(sandbox) = unseen_sandbox {
            self.player.report_replaced_sandbox(&sandbox);
        }
        self.take_effects()
    }

    /// Executes a command from the embedding page.
    pub fn handle_command(
        &mut self,
        command: EmbedCommand,
    ) -> Result<Vec<BrowserEffect>, LocalizedMsg> {
        let intent = match command {
            // The embedding page is told about the first run only.
            EmbedCommand::Apply(intent) if !self.active_run.is_focused() => {
                Intent::InPane(Pane::First, Box::new(intent))
            }
            EmbedCommand::Apply(intent) => intent,
            EmbedCommand::GoToTime(time) => {
                self.apply(Intent::GoToTime(time));
                // The target may not have been simulated yet.
                self.player.replay_to(time);
                self.refresh();
                return Ok(self.take_effects());
            }
            EmbedCommand::SwitchBranch(branch) => Intent::SwitchBranch(embed::check_branch(
                branch,
                &self.active_run.panels().branches,
            )?),
            EmbedCommand::Open(fragment) => return self.follow_link(&fragment),
        };
        Ok(self.update(intent))
    }

    pub(super) fn apply(&mut self, intent: Intent) {
        if let Intent::Download(intent) = intent {
            return self.on_download(intent);
        }
        let ends_selection = self.player.close_menu_for(&intent);
        // A click on the background must not count as a use of the run.
        if intent == Intent::Select(Selection::Nothing)
            && self.active_run.selection() == Selection::Nothing
        {
            return;
        }
        if self.is_link_locked() && !applies_to_locked_link(&intent) {
            let reason = msg!("download.wait_for_question");
            return self.player.toasts.add(ToastKind::Info, reason, None);
        }
        if let Some(part) = self.missing_part(&intent) {
            return self.wait_for(part, intent);
        }
        let interrupted = interrupts_replay(&intent)
            .then(|| self.player.interrupt_replay())
            .flatten();
        let result = self.offer_and_route(intent);
        if ends_selection {
            self.player.active_run.clear_selection();
        }
        if let Some(interrupted) = interrupted {
            self.player.report_interruption(interrupted);
        }
        if let Err(error) = result {
            self.player.toasts.error(error);
        }

        if std::mem::take(&mut self.player.has_acted) {
            self.sync(Event::Acted);
        }
        self.refresh();
    }

    /// Lets the extension handle, replace or refuse the intent, and applies the intent that it returns, if
    /// any.
    fn offer_and_route(&mut self, intent: Intent) -> Result<(), LocalizedMsg> {
        let intent = match &mut self.extension {
            Some(extension) => extension.intercept(&mut self.player, intent)?,
            None => Some(intent),
        };
        let Some(intent) = intent else {
            return Ok(());
        };
        // The next clicker press needs the requested stop in order to jump there. Any other user
        // input cancels it.
        if !intent.is_incidental() && !matches!(intent, Intent::Present(_)) {
            self.player.active_run.release_stop();
        }
        self.route(intent)
    }

    fn route(&mut self, intent: Intent) -> Result<(), LocalizedMsg> {
        let player = &mut self.player;
        let active = &mut player.active_run;
        match intent {
            Intent::Select(selection) => player.select(selection),
            Intent::ClickNode(node) => player.click_node(node),
            Intent::InspectSelection => player.side_panel.inspect(active.selection()),
            Intent::ChooseRecipient(node) => active.choose_recipient(node),
            Intent::InPane(pane, intent) => {
                active.select_pane(pane);
                self.apply(*intent);
            }
            Intent::NextLink { .. } | Intent::NextMessage { .. }
                if active.pointer().picks_nodes() => {}
            Intent::NextLink { backwards } => {
                let link = keyboard_selection::next_link(
                    &active.focused().panels().cluster,
                    active.selection(),
                    backwards,
                )?;
                // An armed tool would cut every link on the way.
                active.disarm();
                player.select(link);
            }
            Intent::NextMessage { backwards } => {
                let run = active.focused().run();
                let message = keyboard_selection::next_message(run, active.selection(), backwards)?;
                active.pause();
                player.select(message);
            }

            Intent::ApplyAction(action) => player.apply_actions(&[action]),
            Intent::ApplyActions(actions) => player.apply_actions(&actions),
            Intent::ArmTool(tool) => player.toggle_tool(tool)?,
            Intent::DisarmTool => active.disarm(),
            Intent::PartitionMode(true) => player.enter_mode(PointerMode::Partition)?,
            Intent::PartitionMode(false) | Intent::ChooseReplicas(None) => {
                active.pick_nodes_for(None);
            }
            Intent::PartitionSelection => {
                let cluster = &active.focused().panels().cluster;
                let actions = commands::partition(cluster, active.selection())?;
                player.apply_actions(&actions);
            }
            Intent::Write(client) => player.request(client, RequestKind::Write)?,
            Intent::Read(client) => player.request(client, RequestKind::Read)?,
            Intent::ChooseReplicas(Some(draft)) => player.choose_replicas(draft)?,
            Intent::SendToSelection => player.send_to_selection()?,
            Intent::SelectKey(key) => active.select_key(key),
            Intent::WriteNextValue => player.write_through_selection()?,
            Intent::Undo => player.undo()?,
            Intent::Redo => player.redo()?,

            Intent::TogglePlay => player.press_main_button(),
            Intent::Play(playing) => active.set_playing(playing),
            Intent::Speed(speed) => player.playback.speed_control.speed = speed,
            Intent::AutoSpeed(automatic) => player.playback.speed_control.automatic = automatic,
            Intent::CancelReplay => player.cancel_replay(),
            Intent::StepForward => player.step(Seek::NextEvent),
            Intent::StepBack => player.step(Seek::PreviousEvent),
            Intent::GoToStart => active.seek(Seek::Start),
            Intent::GoToEnd => active.seek(Seek::End),
            Intent::GoToTime(at) => active.seek(Seek::Time(at)),
            Intent::GoToStep(step) => player.seek_event(Seek::Step(step)),
            Intent::SwitchBranch(branch) => active.seek(Seek::Branch(branch)),
            Intent::ShowResponse(client, request) => player.show_response(client, request)?,

            Intent::Language(lang) => {
                player.preferences.set_lang(lang, &*player.storage);
                player.effects.push(BrowserEffect::ApplyPreferences);
            }
            Intent::OverrideLanguage(lang) => player.override_lang(lang),
            Intent::Theme(theme) => {
                player.preferences.set_theme(theme, &*player.storage);
                player.effects.push(BrowserEffect::ApplyPreferences);
            }
            Intent::CharacterShortcuts(is_on) => {
                player
                    .preferences
                    .set_character_shortcuts(is_on, &*player.storage);
            }
            Intent::ShowPhases(is_shown) => {
                player
                    .preferences
                    .set_shows_phases(is_shown, &*player.storage);
            }
            Intent::Layout(layout) => player.choose_layout(layout),
            Intent::ShowRequest(id) => active.show_request(id)?,
            Intent::ReturnToPresent => active.return_to_present(),
            Intent::View(view) => player.switch_view(view),
            Intent::Panel(tab) => player.choose_panel(tab),
            Intent::Menu(menu) => player.open_menu = menu,
            Intent::Blackout(blacked_out) => player.presentation.blacked_out = blacked_out,
            Intent::CloseHelp => {
                player.modal.close(Modal::Help);
                player.modal.close(Modal::Legend);
            }
            Intent::CloseToast(id) => player.toasts.close(id),
            Intent::ShowError(error) => return Err(error),
            Intent::UpdateAvailable => {
                let reload = Some((key!("toast.apply_update"), Intent::InstallUpdate));
                player
                    .toasts
                    .add(ToastKind::Info, msg!("toast.update"), reload);
            }
            // Put a link in the address bar, so that the new version reopens the current position.
            // It stays there, and may be copied.
            Intent::InstallUpdate => {
                self.opening_url = Some(self.link_for(LinkPurpose::Sharing));
                self.player.effects.push(BrowserEffect::InstallUpdate);
            }

            Intent::OpenScenario(scenario) => player.open_scenario(scenario),
            Intent::OpenPreset(id) => player.open_preset(id),
            Intent::ReplayTour => player.replay_tour()?,
            Intent::LeaveTour => player.leave_tour(),
            Intent::OpenSandbox(protocol) => {
                let sandbox = Box::new(sandbox::document(protocol, None));
                player.change_setup(SetupChange::Protocol(sandbox))?;
            }
            Intent::OpenMode(protocol, preset) => {
                let sandbox = Box::new(sandbox::document(protocol, Some(preset)));
                player.change_setup(SetupChange::Protocol(sandbox))?;
            }
            Intent::SetParam(id, number) => {
                player.change_setup(SetupChange::Param(id, ParamValue::Number(number)))?;
            }
            Intent::SetText(id, text) => {
                player.change_setup(SetupChange::Param(id, ParamValue::Text(text)))?;
            }
            Intent::SetChoice(id, choice) => {
                player.change_setup(SetupChange::Param(id, ParamValue::Text(choice.into())))?;
            }
            Intent::DisableRule(id, disabled) => player.switch_rule(id, disabled)?,
            Intent::SetEnvironment(environment) => {
                player.change_setup(SetupChange::Environment(environment))?;
            }
            Intent::ResetRun => player.change_setup(SetupChange::Reset)?,
            Intent::GoHome => player.go_home(),

            Intent::Present(intent) => player.on_present(intent),
            Intent::OpenTool(tool) => self.open_tool(tool)?,
            Intent::Download(intent) => self.on_download(intent),
            Intent::Branches(_)
            | Intent::JobEnded(..)
            | Intent::Files(_)
            | Intent::Share(_)
            | Intent::Search(_) => self.route_to_tools(intent)?,
            // An extension would have handled this in `intercept`, so there is none.
            Intent::Extension(_) => {}
        }
        Ok(())
    }

    fn open_tool(&mut self, tool: Tool) -> Result<(), LocalizedMsg> {
        match tool {
            Tool::Legend => self.player.modal = Modal::Legend,
            Tool::Help => self.player.modal = Modal::Help,
            Tool::Branches => self.player.modal = Modal::Branches { renaming: None },
            Tool::Compare => self.player.toggle_comparison()?,
            Tool::Share(_) => self.route_to_tools(Intent::OpenTool(tool))?,
            Tool::Search => self.route_to_tools(Intent::Search(SearchIntent::Open))?,
        }
        Ok(())
    }
}

/// Returns `true` unless `intent` is known not to change the run, or starts a replay of its own. A
/// replay cannot continue once the run has changed.
fn interrupts_replay(intent: &Intent) -> bool {
    if let Intent::Extension(intent) = intent {
        return intent.interrupts_replay();
    }
    !matches!(
        intent,
        Intent::Play(_)
            | Intent::TogglePlay
            | Intent::Speed(_)
            | Intent::AutoSpeed(_)
            | Intent::Language(_)
            | Intent::OverrideLanguage(_)
            | Intent::Theme(_)
            | Intent::CharacterShortcuts(_)
            | Intent::ShowPhases(_)
            | Intent::Layout(_)
            | Intent::Panel(_)
            | Intent::Menu(_)
            | Intent::Undo
            | Intent::Redo
    ) && !intent.is_incidental()
}
