//! Routes intents to features.

use quorate_core::i18n::Lang;
use quorate_core::ids::ClientId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_run::Run;
use quorate_view::message_detail;

use super::{Session, replay};
use crate::activity::Interpretation;
use crate::input::{clients, commands, keyboard_selection};
use crate::intersection::{self, IntersectionIntent, IntersectionOverlay};
use crate::playback::presentation::Presentation;
use crate::search::SearchIntent;
use crate::share::embed::{self, EmbedCommand};
use crate::{
    Announcement, BranchDialogState, BranchIntent, BrowserEffect, Intent, LearnIntent, Modal,
    Panel, Selection, ToastKind, Tool, View, course, intro,
};

impl Session {
    /// Applies an intent and returns what the browser must do.
    pub fn update(&mut self, intent: Intent) -> Vec<BrowserEffect> {
        self.apply(intent);
        self.take_effects()
    }

    /// Executes a command from the embedding page.
    pub fn handle_command(
        &mut self,
        command: EmbedCommand,
    ) -> Result<Vec<BrowserEffect>, LocalizedMsg> {
        let intent = match command {
            EmbedCommand::Apply(intent) => intent,
            EmbedCommand::GoToTime(time) => {
                self.apply(Intent::GoToTime(time));
                // The target may not have been simulated yet.
                self.replay_to(time);
                self.refresh();
                return Ok(self.take_effects());
            }
            EmbedCommand::SwitchBranch(branch) => Intent::SwitchBranch(embed::check_branch(
                branch,
                &self.active_run.panels.branches,
            )?),
            EmbedCommand::Open(fragment) => return self.follow_link(&fragment),
        };
        Ok(self.update(intent))
    }

    pub(super) fn apply(&mut self, intent: Intent) {
        // Download progress and job results are not user input, so they must not close a menu or end
        // the intro's demonstration.
        if let Intent::Download(intent) = intent {
            return self.on_download(intent);
        }
        if let Intent::JobEnded(..) = intent {
            return self.route_and_refresh(intent);
        }
        if !matches!(intent, Intent::UpdateAvailable | Intent::CloseToast(_)) {
            self.is_menu_open = false;
        }
        // A click on the background must not count as leaving a question or a figure.
        if matches!(intent, Intent::Select(selection @ Selection::Nothing) if selection == self.active_run.selection)
        {
            return;
        }
        if self.download.must_wait(&intent) {
            return self.wait_for_download(intent);
        }
        if replay::interrupts_replay(&intent) {
            self.cancel_replay();
        }
        let intent = match self.active_run.interpret(intent) {
            Interpretation::Apply(intent) => intent,
            Interpretation::Refuse(kind, reason) => return self.toasts.add(kind, reason, None),
            Interpretation::Ignore => return,
        };
        if !matches!(intent, Intent::Learn(_)) {
            self.active_run.requested_stop = None;
        }
        self.route_and_refresh(intent);
    }

    fn route_and_refresh(&mut self, intent: Intent) {
        if let Err(error) = self.route(intent) {
            self.toasts.error(error);
        }
        self.refresh();
    }

    fn route(&mut self, intent: Intent) -> Result<(), LocalizedMsg> {
        let active = &mut self.active_run;
        match intent {
            Intent::Select(selection) => self.select(selection),
            Intent::SelectOn(side, selection) => {
                active.comparison.side = side;
                self.select(selection);
            }
            Intent::NextLink { .. } | Intent::NextMessage { .. }
                if active.pointer.is_partitioning() => {}
            Intent::NextLink { backwards } => {
                let link = keyboard_selection::next_link(
                    &active.panels.cluster,
                    active.selection,
                    backwards,
                )?;
                self.select(link);
            }
            Intent::NextMessage { backwards } => {
                let run = active.focused().run();
                let message = keyboard_selection::next_message(run, active.selection, backwards)?;
                active.playing = false;
                self.select(message);
            }

            Intent::ApplyAction(action) => self.apply_actions(&[action]),
            Intent::ApplyActions(actions) => self.apply_actions(&actions),
            Intent::ArmTool(tool) => self.use_tool(tool),
            Intent::DisarmTool => active.pointer.disarm(),
            Intent::PartitionMode(enabled) => {
                active.set_partitioning(enabled);
                self.effects
                    .extend(enabled.then_some(BrowserEffect::BlurButton));
            }
            Intent::PartitionSelection => {
                let action = commands::partition(&active.panels.cluster, active.selection)?;
                self.apply_actions(&[action]);
            }
            Intent::Write(client) => self.write(client),
            Intent::Read(client) => self.read(client),
            Intent::SelectKey(key) => active.select_key(key),
            Intent::WriteNextValue => {
                let client = clients::client_for(&active.panels.cluster, active.selection);
                self.write(client);
            }
            Intent::Undo => self.undo()?,
            Intent::Redo => self.redo()?,

            Intent::TogglePlay => active.playing = !active.playing,
            Intent::Play(playing) => active.playing = playing,
            Intent::Speed(speed) => self.playback.speed_control.speed = speed,
            Intent::AutoSpeed(automatic) => self.playback.speed_control.automatic = automatic,
            Intent::CancelReplay => self.cancel_replay(),
            Intent::StepForward => self.step(Run::step_forward),
            Intent::StepBack => self.step(Run::step_back),
            Intent::GoToStart => self.seek(|run| run.seek_to_step(run.earliest_position().step)),
            Intent::GoToEnd => self.seek(|run| run.seek_to_time(run.end().at)),
            Intent::GoToTime(at) => self.seek(|run| run.seek_to_time(at)),
            Intent::GoToStep(step) => self.seek(|run| run.seek_to_step(step)),
            Intent::SwitchBranch(branch) => self.seek(|run| run.switch_branch(branch)),
            Intent::ShowResponse(client, request) => self.show_response(client, request)?,

            Intent::Language(lang) => {
                self.preferences.set_lang(lang, &*self.storage);
                self.effects.push(BrowserEffect::ApplyPreferences);
            }
            Intent::OverrideLanguage(lang) => self.override_lang(lang),
            Intent::Theme(theme) => {
                self.preferences.set_theme(theme, &*self.storage);
                self.effects.push(BrowserEffect::ApplyPreferences);
            }
            Intent::Layout(layout) => self.choose_layout(layout),
            Intent::ShowAttempt(attempt) => {
                let flow = active.panels.cluster.flow.as_ref();
                active.shown_attempt = flow.and_then(|flow| flow.choose(attempt));
            }
            Intent::View(view) if active.activity.is_intro() => self.leave_intro(view),
            Intent::View(view) => self.switch_view(view),
            Intent::Panel(Some(tab)) => self.side_panel.open(tab),
            Intent::Panel(None) => {
                if self.side_panel.shows(active.selection) {
                    active.selection = Selection::Nothing;
                }
                // A presentation has no tabs with which to get the sequence diagram back.
                match self.view {
                    View::Present => self.side_panel.reset(),
                    View::Learn | View::Explore => self.side_panel.close(),
                }
            }
            Intent::Menu(is_open) => self.is_menu_open = is_open,
            Intent::Blackout(blacked_out) => self.presentation.blacked_out = blacked_out,
            Intent::CloseHelp => self.modal.close(Modal::Help),
            Intent::CloseLibrary => self.modal.close(Modal::Library),
            Intent::CloseToast(id) => self.toasts.close(id),
            Intent::ShowError(error) => return Err(error),
            Intent::UpdateAvailable => {
                let reload = Some((key!("toast.apply_update"), Intent::InstallUpdate));
                self.toasts
                    .add(ToastKind::Info, msg!("toast.update"), reload);
            }
            // Put a link in the address bar, so that the new version reopens the current position.
            Intent::InstallUpdate => {
                self.show_link_in_address_bar();
                self.effects.push(BrowserEffect::InstallUpdate);
            }

            Intent::OpenScenario(scenario) => self.open_scenario(scenario),
            Intent::OpenSandbox(protocol) => self.open_sandbox(protocol),
            Intent::SetParam(id, value) => self.set_param(id, value),
            Intent::OpenRealSystem(system) => self.open_real_system(system),
            Intent::DisableRule(id, disabled) => self.disable_rule(id, disabled),
            Intent::ResetRun => self.reset_run(),
            Intent::RestorePreviousRun => self.restore_previous_run(),
            Intent::Configure(side, intent) => self.change_setup(side, *intent),
            Intent::OpenProgramEditor => self.open_program_editor(),
            Intent::EditProgram(text) => self.edit_program(text),
            Intent::ShowIntro => self.show_intro(),

            Intent::OpenTool(tool) => self.open_tool(tool)?,
            Intent::Download(intent) => self.on_download(intent),
            Intent::Learn(intent) => self.on_learn(intent),
            Intent::Branches(_)
            | Intent::Intersection(_)
            | Intent::JobEnded(..)
            | Intent::Files(_)
            | Intent::Share(_)
            | Intent::Program(_)
            | Intent::Progress(_)
            | Intent::Task(_)
            | Intent::Grading(_)
            | Intent::Practice(_)
            | Intent::Figure(_)
            | Intent::Lecture(_)
            | Intent::Search(_) => self.route_deferred(intent)?,
        }
        Ok(())
    }

    /// Leaves the intro for what `view` starts with.
    fn leave_intro(&mut self, view: View) {
        match view {
            View::Learn => self.go_to_step(course::progress::resume(&*self.storage)),
            View::Explore => self.leave_intro_for_sandbox(),
            View::Present => self.on_learn(LearnIntent::StartLecture(None)),
        }
    }

    pub(super) fn show_intro(&mut self) {
        self.enter_view(View::Learn);
        self.side_panel.reset();
        self.load(intro::open(course::progress::resume(&*self.storage)));
        self.active_run.playing = true;
    }

    fn open_tool(&mut self, tool: Tool) -> Result<(), LocalizedMsg> {
        match tool {
            Tool::Library => self.modal = Modal::Library,
            Tool::Help => self.modal = Modal::Help,
            Tool::Branches => self.modal = Modal::Branches(BranchDialogState::default()),
            Tool::Compare => self.toggle_comparison(),
            Tool::Share(tab) => self.open_share(tab),
            Tool::Grading => self.open_file_dialog(Modal::Grading),
            Tool::Progress => self.open_file_dialog(Modal::Progress),
            Tool::Experiments => self.open_experiments(),
            Tool::Search => self.route_deferred(Intent::Search(SearchIntent::Open))?,
        }
        Ok(())
    }

    fn open_experiments(&mut self) {
        self.modal.close(Modal::Library);
        if self.view != View::Explore {
            self.apply(Intent::View(View::Explore));
        }
        self.side_panel.open(Panel::Experiments(0));
    }

    pub(super) fn override_lang(&mut self, lang: Lang) {
        self.preferences.lang = lang;
        self.effects.push(BrowserEffect::ApplyPreferences);
    }

    /// Changes the view and cancels whatever was waiting for input in the old one.
    pub(super) fn enter_view(&mut self, view: View) {
        self.view = view;
        if self.active_run.activity.is_intro() {
            self.active_run.end_activity(view);
        }
        self.active_run.follow_view(view);
        self.active_run.pointer.disarm();
        self.presentation = Presentation::default();
        self.effects.push(BrowserEffect::ViewChanged);
    }

    /// Pauses and moves the cursor.
    pub(super) fn seek(&mut self, seek: impl FnOnce(&mut Run)) {
        let active = &mut self.active_run;
        active.playing = false;
        seek(&mut active.run);
        active.inspector_time = active.now();
        // An embedded page replaces the question with its answer, so rewinding to before the
        // question must clear the answer.
        let step = active.position.step();
        if self.embedded.is_some() && step.is_some_and(|step| active.now() < step.question.ask_at) {
            active.position = active.position.restarted();
        }
    }

    fn step(&mut self, step: fn(&mut Run)) {
        self.seek(step);
        self.effects
            .push(BrowserEffect::Announce(Announcement::LastEvent));
    }

    /// Seeks to the time at which a client received the response to a request, and selects that
    /// message.
    fn show_response(&mut self, client: ClientId, request: u32) -> Result<(), LocalizedMsg> {
        let run = self.active_run.focused().run();
        let message = run.response_message(client, request);
        let found = message.and_then(|message| Some((message, message_detail(run, message)?.due)));
        let (message, due) = found.ok_or_else(|| msg!("toast.response_evicted"))?;
        self.seek(|run| run.seek_to_time(due));
        self.select(Selection::Message(message));
        Ok(())
    }

    pub(super) fn on_branches(&mut self, intent: BranchIntent) -> Result<(), LocalizedMsg> {
        let active = &mut self.active_run;
        let close = match intent {
            BranchIntent::Close => true,
            BranchIntent::Compare(branch) => {
                active
                    .comparison
                    .open_branch(branch, &active.run, self.clock)?
            }
            edit => {
                // A rename can arrive after the dialog has closed, when its field loses the focus.
                let dialog = match &mut self.modal {
                    Modal::Branches(dialog) => dialog,
                    _ => &mut BranchDialogState::default(),
                };
                return dialog.edit(edit, &mut active.run, &mut active.comparison);
            }
        };
        if close && self.modal.branches().is_some() {
            self.modal = Modal::None;
        }
        Ok(())
    }

    pub(super) fn on_intersection(&mut self, intent: IntersectionIntent) {
        let active = &mut self.active_run;
        match intent {
            IntersectionIntent::OpenTutorial => {
                self.modal.close(Modal::Library);
                active.intersection = Some(IntersectionOverlay::majority());
            }
            IntersectionIntent::OpenForRun(rule) => {
                match IntersectionOverlay::for_run(&active.focused().panels.protocol, rule) {
                    Ok(overlay) => active.intersection = Some(overlay),
                    Err(error) => self.toasts.error(error),
                }
            }
            IntersectionIntent::Close => active.intersection = None,
            IntersectionIntent::OpenRun => {
                if let Some(scenario) = active
                    .intersection
                    .as_ref()
                    .and_then(IntersectionOverlay::example_scenario)
                {
                    self.reopen(scenario);
                    self.seek(intersection::example_run::go_to_request);
                    self.active_run.playing = true;
                }
            }
            _ => {
                if let Some(overlay) = &mut active.intersection {
                    overlay.update(intent);
                }
            }
        }
        // The overlay pauses the run. The intro resumes by itself afterwards.
        let active = &mut self.active_run;
        active.playing =
            active.intersection.is_none() && (active.playing || active.activity.is_intro());
    }
}
