//! Routes intents to features.

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::ClientId;
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_run::Run;
use quorate_sim::action::Action;

use super::Session;
use crate::input::{commands, keyboard_selection};
use crate::intersection::{self, OverlapIntent, Overlapping};
use crate::intro::{self, Response};
use crate::playback::presentation::Presentation;
use crate::search::HuntIntent;
use crate::share::embed::{self, Wish};
use crate::{
    Arm, BranchSheet, Effect, Intent, LaneIntent, LearnIntent, Modal, News, Panel, PointerMode,
    RunMode, Selection, ToastKind, Tool, View, course, program,
};

impl Session {
    /// Applies an intent and returns what the browser must do.
    pub fn update(&mut self, intent: Intent) -> Vec<Effect> {
        self.apply(intent);
        std::mem::take(&mut self.effects)
    }

    /// Handles a key press.
    pub fn press(&mut self, key: &str, shift: bool) -> Vec<Effect> {
        let intent = self.meaning(key, shift);
        // A presentation returns to full screen on a key press, the only time browsers allow it. They
        // permit one such request per press, and Escape always leaves full screen.
        let opens_window = intent == Some(Intent::Learn(LearnIntent::Speaker));
        let may_fill_screen = self.view == View::Present && !opens_window && key != "Escape";
        let mut effects = match intent {
            Some(intent) => self.update(intent),
            None => vec![Effect::PassOn(key.to_owned())],
        };
        if may_fill_screen && self.view == View::Present {
            effects.push(Effect::FullScreen(true));
        }
        effects
    }

    /// Executes a command from the embedding page.
    pub fn grant(&mut self, command: Wish) -> Result<Vec<Effect>, Say> {
        let intent = match command {
            Wish::Play(playing) => Intent::Play(playing),
            Wish::StepOn => Intent::StepOn,
            Wish::StepBack => Intent::StepBack,
            Wish::Next => Intent::Learn(LearnIntent::Forward),
            Wish::Previous => Intent::Learn(LearnIntent::Back),
            Wish::ToStart => Intent::GoToStart,
            Wish::ToEnd => Intent::GoToEnd,
            Wish::GoToTime(at) => {
                // The target may not have been simulated yet.
                self.stage.run.run_on(at);
                Intent::GoToTime(at)
            }
            Wish::GoToStep(step) => Intent::GoToStep(step),
            Wish::Lane(lane) => Intent::Lane(embed::check_branch(lane, &self.stage.shown.lanes)?),
            Wish::Speed(speed) => Intent::Speed(speed),
            Wish::Speak(lang) => Intent::LanguageForNow(lang),
            Wish::Open(address) => return self.follow_link(&address),
        };
        Ok(self.update(intent))
    }

    pub(super) fn apply(&mut self, intent: Intent) {
        let Some(intent) = self.filter_for_intro(intent) else {
            return;
        };
        if !matches!(intent, Intent::Learn(_)) {
            self.stage.leg = None;
        }
        // Playing on would give away the answer to an open question.
        let plays = matches!(
            intent,
            Intent::TogglePlay | Intent::Play(true) | Intent::StepOn | Intent::GoToEnd
        );
        if plays && self.lesson().is_asking() {
            return self.apply(Intent::Refuse(say!("learn.first")));
        }
        if self.panel == Some(Panel::Menu) && !matches!(intent, Intent::CloseToast(_)) {
            self.panel = None;
        }
        if let Err(why) = self.route(intent) {
            self.toasts.error(why);
        }
        self.refresh();
    }

    fn route(&mut self, intent: Intent) -> Result<(), Say> {
        let stage = &mut self.stage;
        match intent {
            Intent::Select(selection) => self.select(selection),
            Intent::SelectOn(side, selection) => {
                stage.comparison.focus(side);
                self.select(selection);
            }
            Intent::NextLink { .. } | Intent::NextMessage { .. }
                if stage.pointer.is_partitioning() => {}
            Intent::NextLink { back } => {
                let link =
                    keyboard_selection::next_link(&stage.shown.stage, stage.selection, back)?;
                self.select(link);
            }
            Intent::NextMessage { back } => {
                let run = stage.focused().run();
                let message = keyboard_selection::next_message(run, stage.selection, back)?;
                stage.playing = false;
                self.select(message);
            }

            Intent::Act(action) => self.act(&[action]),
            Intent::ActTogether(actions) => self.act(&actions),
            Intent::Arm(tool) => self.use_tool(tool),
            Intent::Disarm => stage.pointer.disarm(),
            Intent::Splitting(on) => {
                stage.set_partitioning(on);
                self.effects.extend(on.then_some(Effect::LeaveButton));
            }
            Intent::CutOff => {
                let action = commands::partition(&stage.shown.stage, stage.selection)?;
                self.act(&[action]);
                self.stage.set_partitioning(false);
            }
            Intent::RequestNext => {
                let action =
                    commands::write(&stage.shown.stage, stage.selection, stage.next_value());
                self.act(&[action]);
            }
            Intent::Undo => self.undo()?,
            Intent::Redo => self.redo()?,

            Intent::TogglePlay => stage.playing = !stage.playing,
            Intent::Play(playing) => stage.playing = playing,
            Intent::Speed(speed) => self.playback.set_speed(speed),
            Intent::AutoPace(automatic) => self.playback.set_automatic(automatic),
            Intent::StepOn => self.step(Run::step_on),
            Intent::StepBack => self.step(Run::step_back),
            Intent::GoToStart => self.seek(|run| run.go_to_step(run.beginning().step)),
            Intent::GoToEnd => self.seek(|run| run.go_to_time(run.end().at)),
            Intent::GoToTime(at) => self.seek(|run| run.go_to_time(at)),
            Intent::GoToStep(step) => self.seek(|run| run.go_to_step(step)),
            Intent::Lane(branch) => self.seek(|run| run.switch_lane(branch)),
            Intent::ShowAnswer(client, request) => self.show_response(client, request)?,

            Intent::Language(lang) => {
                self.preferences.set_lang(lang, &*self.storage);
                self.effects.push(Effect::Restyle);
            }
            Intent::LanguageForNow(lang) => self.override_lang(lang),
            Intent::Theme(theme) => {
                self.preferences.set_theme(theme, &*self.storage);
                self.effects.push(Effect::Restyle);
            }
            Intent::Layout(layout) => stage.layout = layout,
            Intent::View(view) => self.switch_view(view),
            Intent::Panel(panel) => self.panel = panel,
            Intent::PullUp(expanded) => self.timeline_expanded = Some(expanded),
            Intent::Black(black) => self.presentation.set_black(black),
            Intent::CloseHelp => self.modal.close(Modal::Help),
            Intent::CloseLibrary => self.modal.close(Modal::Library),
            Intent::CloseToast(id) => self.toasts.close(id),
            Intent::Refuse(why) => return Err(why),
            Intent::TellOfUpdate => {
                let reload = Some((key!("toast.take_update"), Intent::TakeUpdate));
                self.toasts
                    .add(ToastKind::Info, say!("toast.update"), reload);
            }
            // The link brings the new version back to the current position.
            Intent::TakeUpdate => self
                .effects
                .extend([Effect::ShowLink(self.link()), Effect::TakeUpdate]),

            Intent::Reopen(scenario) => self.reopen(scenario),
            Intent::Example(system, scenario) => {
                self.reopen(scenario);
                self.stage.system = Some(system);
            }
            Intent::BreakRule(id, disabled) => self.disable_rule(id, disabled),
            Intent::StartAfresh => match stage.learning.task {
                Some(index) => self.start_challenge(index),
                None => self.reopen(Rc::clone(&self.stage.base)),
            },
            Intent::TakeBackReopen => self.restore_previous_run(),
            Intent::SetUp(side, intent) => self.change_setup(side, *intent),
            Intent::BeginProgram => self.reopen(Rc::new(program::saved_scenario(&*self.storage))),
            Intent::Write(text) => self.edit_program(text),
            Intent::Welcome => {
                self.enter(View::Learn);
                self.panel = None;
                self.load(intro::open(course::progress::resume(&*self.storage)));
                self.stage.playing = true;
            }

            Intent::Use(tool) => self.open_tool(tool)?,
            Intent::Lanes(intent) => self.on_branches(intent)?,
            Intent::Overlap(intent) => self.on_overlap(intent),
            Intent::Files(intent) => self.on_files(intent),
            Intent::Share(intent) => self.on_share(intent),
            Intent::Exercise(intent) => self.on_exercise(intent),
            Intent::Learn(intent) => self.on_learn(intent),
            Intent::Lecture(intent) => self.on_lecture(intent)?,
            Intent::Hunt(intent) => self.on_search(intent)?,
        }
        Ok(())
    }

    /// Lets the intro reinterpret an intent. Returns `None` if nothing is left to do.
    fn filter_for_intro(&mut self, intent: Intent) -> Option<Intent> {
        let stage = &mut self.stage;
        let RunMode::Intro(intro) = &mut stage.mode else {
            return Some(intent);
        };
        match intro.respond(intent, &stage.shown.stage, stage.overlap.is_some()) {
            Response::Forward(intent) => return Some(intent),
            Response::Ignore => {}
            Response::StartCourse => self.go_to_step(course::progress::resume(&*self.storage)),
            Response::Act(actions) => {
                stage.playing = true;
                for action in actions {
                    self.act(&[action]);
                }
                self.refresh();
            }
        }
        None
    }

    fn open_tool(&mut self, tool: Tool) -> Result<(), Say> {
        match tool {
            Tool::Library => self.modal = Modal::Library,
            Tool::Help => self.modal = Modal::Help,
            Tool::Branches => self.modal = Modal::Branches(BranchSheet::default()),
            Tool::Diagram => self.diagram = !self.diagram,
            Tool::Compare => self.toggle_comparison(),
            Tool::Share => self.open_share(false),
            Tool::Slides => self.open_share(true),
            Tool::Files => self.open_files(),
            Tool::Hunt => self.on_search(HuntIntent::Open)?,
        }
        Ok(())
    }

    pub(super) fn override_lang(&mut self, lang: Lang) {
        self.preferences.override_lang(lang);
        self.effects.push(Effect::Restyle);
    }

    /// Changes the view and cancels whatever was waiting for input in the old one.
    pub(super) fn enter(&mut self, view: View) {
        self.view = view;
        if self.stage.mode.intro().is_some() {
            self.stage.mode = RunMode::Normal;
        }
        self.stage.pointer.disarm();
        self.presentation = Presentation::default();
        self.effects.push(Effect::Entered);
    }

    fn select(&mut self, selection: Selection) {
        self.stage.selection = selection;
        // The inspector replaces the open panel, except for experiments, whose runs are there to inspect.
        if selection != Selection::Nothing && !matches!(self.panel, Some(Panel::Numbers(_))) {
            self.panel = None;
        }
        self.effects.push(Effect::Announce(News::Choice));
        if let Some(tool) = self.stage.pointer.armed() {
            self.use_tool(tool);
        }
    }

    /// Applies a tool to the selection, or arms it until something suitable is selected.
    fn use_tool(&mut self, tool: Arm) {
        let stage = &mut self.stage;
        if let Some(action) = commands::apply_tool(&stage.shown.stage, tool, stage.selection) {
            stage.pointer.disarm();
            self.act(&[action]);
            if self.view == View::Present {
                self.stage.selection = Selection::Nothing;
            }
        } else if stage.pointer.armed() == Some(tool) && stage.selection == Selection::Nothing {
            stage.pointer.disarm();
        } else if self.view == View::Learn {
            // This view has no toolbar to show that a tool is armed.
            stage.pointer.disarm();
            self.toasts.error(say!("toast.choose_node"));
        } else {
            if stage.pointer.is_partitioning() {
                stage.set_partitioning(false);
            }
            stage.pointer = PointerMode::Armed(tool);
            if self.view == View::Present {
                self.toasts.add(ToastKind::Info, say!("wall.which"), None);
            }
        }
    }

    /// Applies actions to the cluster as one undoable step. In a presentation this starts a detour.
    pub(super) fn act(&mut self, actions: &[Action]) {
        if self.view == View::Present
            && self.stage.mode.detour().is_none()
            && let Some(first) = actions.first()
        {
            // The inspector would cover the presentation.
            self.stage.selection = Selection::Nothing;
            if let Some(detour) = self.stage.detour_for(first) {
                self.load(detour);
            }
        }
        match self.stage.run.act_together(actions) {
            Ok(()) => {
                self.history.record_action();
                self.effects.push(Effect::Announce(News::Event));
            }
            Err(why) => self.toasts.error(why),
        }
    }

    /// Pauses and moves the cursor.
    pub(super) fn seek(&mut self, seek: impl FnOnce(&mut Run)) {
        let stage = &mut self.stage;
        stage.playing = false;
        seek(&mut stage.run);
        stage.slow_now = stage.now();
        // An embedded page shows the answer in place of the question, so rewinding must reset it.
        let beat = stage.learning.beat();
        if self.embedded.is_some() && beat.is_some_and(|beat| stage.now() < beat.ask_at) {
            stage.learning = stage.learning.afresh();
        }
    }

    fn step(&mut self, step: fn(&mut Run)) {
        self.seek(step);
        self.effects.push(Effect::Announce(News::Event));
    }

    /// Goes to the arrival of the response to a client's request, and selects it.
    fn show_response(&mut self, client: ClientId, request: u32) -> Result<(), Say> {
        let run = self.stage.focused().run();
        let message = run.answer_to(client, request);
        let found = message.and_then(|message| Some((message, run.message(message)?.due)));
        let (message, due) = found.ok_or_else(|| say!("toast.no_answer_kept"))?;
        self.seek(|run| run.go_to_time(due));
        self.select(Selection::Message(message));
        Ok(())
    }

    fn on_branches(&mut self, intent: LaneIntent) -> Result<(), Say> {
        let stage = &mut self.stage;
        let close = match intent {
            LaneIntent::Close => true,
            LaneIntent::Compare(lane) => {
                stage.comparison.open_branch(lane, &stage.run, self.clock)?
            }
            edit => {
                // A rename can arrive after the dialog has closed, when its field loses the focus.
                let sheet = match &mut self.modal {
                    Modal::Branches(sheet) => sheet,
                    _ => &mut BranchSheet::default(),
                };
                return sheet.edit(edit, &mut stage.run, &mut stage.comparison);
            }
        };
        if close && self.modal.branches().is_some() {
            self.modal = Modal::None;
        }
        Ok(())
    }

    fn on_overlap(&mut self, intent: OverlapIntent) {
        let stage = &mut self.stage;
        match intent {
            OverlapIntent::Why => stage.overlap = Some(Overlapping::majority()),
            OverlapIntent::OfRun(rule) => {
                match Overlapping::of_run(&stage.focused().shown.spec, rule) {
                    Ok(overlap) => stage.overlap = Some(overlap),
                    Err(why) => self.toasts.error(why),
                }
            }
            OverlapIntent::Close => stage.overlap = None,
            OverlapIntent::Watch => {
                if let Some(scenario) = stage.overlap.as_ref().and_then(Overlapping::trial) {
                    self.reopen(scenario);
                    self.seek(intersection::trial::go_to_request);
                    self.stage.playing = true;
                }
            }
            _ => {
                if let Some(overlap) = &mut stage.overlap {
                    overlap.update(intent);
                }
            }
        }
        // The overlay pauses the run. The intro resumes by itself afterwards.
        let stage = &mut self.stage;
        stage.playing = stage.overlap.is_none() && (stage.playing || stage.mode.intro().is_some());
    }
}
