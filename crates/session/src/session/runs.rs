//! Operations that replace the run: settings, undo, comparison, program edits and counterexamples.

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_run::Run;
use quorate_run::search::attacks;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::{Scenario, catalog};

use super::Session;
use crate::active_run::compare::{default_setup, with_setup};
use crate::active_run::history::RunHistory;
use crate::files::Opened;
use crate::search::state::Subject;
use crate::search::{HuntIntent, SearchEvent, Watching};
use crate::{ActiveRun, Effect, Intent, Modal, News, Panel, RunMode, Selection, Side, View};

impl Session {
    /// Replaces the run. Undo returns to the old one.
    pub(super) fn load(&mut self, next: ActiveRun) {
        self.history = RunHistory::after(std::mem::replace(&mut self.stage, next));
        self.search.reset_verification(&mut self.effects);
        self.toasts.clear();
        self.effects.push(Effect::NewRun);
    }

    pub(super) fn restore_previous_run(&mut self) {
        if let Some(previous) = self.history.take_previous() {
            self.load(previous);
            self.history.reverse();
        }
    }

    /// Undoes the last action, or the loading of the run if there is none.
    pub(super) fn undo(&mut self) -> Result<(), Say> {
        if !self.stage.run.has_action_to_undo() && self.history.has_previous() {
            self.restore_previous_run();
            return Ok(());
        }
        self.stage.undo()?;
        self.history.record_undo();
        self.toasts.undone();
        let news = News::Words(key!("transport.undo"));
        self.effects.push(Effect::Announce(news));
        Ok(())
    }

    pub(super) fn redo(&mut self) -> Result<(), Say> {
        if !self.history.redo_switches_run() && self.stage.run.redo() {
            self.history.record_redo();
            let news = News::Words(key!("transport.redo"));
            self.effects.push(Effect::Announce(news));
        } else {
            let next = self.history.take_next();
            self.load(next.ok_or_else(|| say!("toast.nothing_to_redo"))?);
        }
        Ok(())
    }

    /// Starts over with another scenario, unless its parameters are invalid.
    pub(super) fn reopen(&mut self, scenario: Rc<Scenario>) {
        if let Err(bad) = quorate_run::spec_of(&scenario) {
            self.stage.bad = Some(bad.after_change(&self.stage.base.params, &scenario.params));
            return;
        }
        let run = match quorate_run::open(&scenario) {
            Ok(run) => run,
            Err(why) => return self.toasts.error(why),
        };
        let preset = self.offers.of(&scenario).cloned();
        // Changing the settings can also result in a preset. Then the settings panel stays open.
        let is_from_library = self.modal == Modal::Library && preset.is_some();
        let mut next = ActiveRun::new(scenario, run, self.stage.learning.without_task());
        if is_from_library {
            self.load(next);
            self.show_description();
        } else {
            next.inherit_view(&self.stage);
            // A comparison that came with one preset does not carry over to another.
            let came_with_preset = self.stage.file().is_some_and(|file| file.beside.is_some());
            let setup = self.stage.comparison.setup();
            let side = self.stage.comparison.side();
            self.load(next);
            if let Some(setup) = setup.filter(|_| !came_with_preset || preset.is_none()) {
                self.compare_with(&setup);
                self.stage.comparison.focus(side);
            }
        }
        if let Some(file) = preset.and_then(|preset| preset.compares) {
            self.compare_as_in(&file);
            self.stage.opened = Some(Opened::unchecked((*file).clone()));
        }
        self.stage.playing = true;
        self.modal.close(Modal::Library);
        if self.view == View::Learn {
            self.enter(View::Explore);
        }
        self.toasts.offer_previous_run(if is_from_library {
            say!("toast.other_run")
        } else {
            say!("toast.restarted")
        });
    }

    /// Shows the run's description. For a program it appears under the editor instead of in a panel.
    pub(super) fn show_description(&mut self) {
        self.panel = self.stage.program().is_none().then_some(Panel::About);
        self.stage.selection = Selection::Nothing;
    }

    /// Replays the run, with the user's actions, with one rule disabled or enabled.
    pub(super) fn disable_rule(&mut self, id: &str, disabled: bool) {
        let mut scenario = self.stage.run.scenario();
        self.stage.shown.spec.forget_hidden(&mut scenario.params);
        self.reopen(Rc::new(with_rule(scenario, id, disabled)));
    }

    /// Applies an intent from the settings panel to one side of a comparison.
    pub(super) fn change_setup(&mut self, side: Side, intent: Intent) {
        match (side, intent) {
            (Side::Second, Intent::Reopen(scenario)) => {
                let first = self.stage.run.scenario();
                let shared = with_setup(&first, &scenario);
                // Both sides share the seed, the network and the clients.
                if (shared.seed, shared.network, shared.clients)
                    != (first.seed, first.network, first.clients)
                {
                    self.reopen(Rc::new(shared));
                }
                self.compare_with(&scenario);
                self.stage.comparison.focus(Side::Second);
            }
            (Side::Second, Intent::BreakRule(id, disabled)) => {
                let scenario = (*self.stage.focused().base).clone();
                self.compare_with(&with_rule(scenario, id, disabled));
            }
            (_, intent) => self.apply(intent),
        }
    }

    pub(super) fn toggle_comparison(&mut self) {
        let stage = &mut self.stage;
        if stage.comparison.second().is_some() {
            return stage.comparison.close();
        }
        let setup = default_setup(stage.run.scenario(), stage.shown.stage.nodes.len());
        self.compare_with(&setup);
        self.stage.comparison.focus(Side::Second);
    }

    pub(super) fn compare_with(&mut self, setup: &Scenario) {
        let stage = &mut self.stage;
        if let Err(bad) = quorate_run::spec_of(setup) {
            stage.bad = Some(bad.after_change(&stage.focused().base.params, &setup.params));
            return;
        }
        match stage.comparison.open_setup(setup, &stage.run, self.clock) {
            Ok(()) => stage.bad = None,
            Err(why) => self.toasts.error(why),
        }
    }

    /// Opens the comparison that a scenario file asks for, if any.
    pub(super) fn compare_as_in(&mut self, file: &ScenarioFile) {
        if let Some(setup) = file.beside.as_deref().and_then(catalog::named) {
            self.compare_with(&setup);
        }
    }

    pub(super) fn edit_program(&mut self, text: Rc<str>) {
        if self.stage.program() == Some(&text) {
            return self.stage.editor.discard();
        }
        self.search.reset_verification(&mut self.effects);
        self.stage.editor.edit(text);
    }

    /// Restarts the run with the program in the editor.
    pub(super) fn run_draft(&mut self) {
        let stage = &mut self.stage;
        let exercise = stage.mode.exercise();
        let scenario = match exercise {
            Some(exercise) => exercise.task.run.clone(),
            // A counterexample to the old program is not part of the user's scenario.
            None if stage.counterexample().is_some() => (*stage.base).clone(),
            None => stage.run.scenario(),
        };
        if let Some((scenario, run)) = stage.editor.commit(scenario, exercise, &*self.storage) {
            self.replace_program_run(scenario, run);
        }
    }

    /// Replaces the run of a program, keeping the view as it is. This adds no undo step.
    fn replace_program_run(&mut self, scenario: Scenario, run: Run) {
        let next = ActiveRun::new(Rc::new(scenario), run, self.stage.learning.clone());
        let old = std::mem::replace(&mut self.stage, next);
        self.stage.layout = old.layout;
        self.stage.opened = old.opened;
        self.stage.mode = old.mode.continue_exercise();
        self.stage.playing = true;
        self.stage.inherit_selection(old.selection);
        if let Some(setup) = old.comparison.setup() {
            self.compare_with(&setup);
        }
        self.toasts.clear();
        self.effects.push(Effect::NewRun);
    }

    pub(super) fn on_search(&mut self, intent: HuntIntent) -> Result<(), Say> {
        let (run, storage, effects) = (&self.stage.run, &*self.storage, &mut self.effects);
        match intent {
            HuntIntent::Open => {
                let opened = self.search.open(run, storage, effects);
                self.stage.playing = false;
                let has_subject = self.search.state().subject.is_some();
                self.modal.set_open(Modal::Search, has_subject);
                opened?;
            }
            HuntIntent::Close => self.modal.close(Modal::Search),
            HuntIntent::SetUp => self.search.set_up(run, effects)?,
            HuntIntent::Attack => self.verify_program()?,
            HuntIntent::Watch(index) => self.replay_counterexample(index)?,
            HuntIntent::GoThere => {
                if let Some(subject) = self.search.state().subject.clone() {
                    self.modal.close(Modal::Search);
                    self.go_to_searched_run(&subject)?;
                }
            }
            HuntIntent::Heard(worker, message) => {
                let now_ms = (self.clock)();
                let search = &mut self.search;
                let event = search.on_worker_message(worker, message, now_ms, storage, effects);
                self.on_search_event(event)?;
            }
            _ => self.search.control(intent, effects),
        }
        Ok(())
    }

    fn on_search_event(&mut self, event: Option<SearchEvent>) -> Result<(), Say> {
        match event {
            Some(SearchEvent::Notice(kind, text)) if self.modal != Modal::Search => {
                let open = Some((key!("hunt.look"), Intent::Hunt(HuntIntent::Open)));
                self.toasts.add(kind, text, open);
            }
            Some(SearchEvent::Verified) => {
                if let RunMode::Exercise(exercise) = &mut self.stage.mode {
                    exercise.solved = true;
                    self.solved_exercises.add(&exercise.task.id, &*self.storage);
                }
            }
            Some(SearchEvent::Refuted(symptom)) => {
                // A counterexample that cannot be replayed is listed in the dialog instead.
                self.modal.set_open(Modal::Search, symptom.is_none());
                let replayed = self.replay_counterexample(0);
                self.search.finish_verification(symptom, &mut self.effects);
                replayed?;
            }
            Some(SearchEvent::Notice(..)) | None => {}
        }
        Ok(())
    }

    fn verify_program(&mut self) -> Result<(), Say> {
        if self.stage.editor.is_pending() {
            self.run_draft();
        }
        let jobs = match self.stage.mode.exercise() {
            None => attacks(&self.stage.base)?,
            Some(exercise) => {
                let (task, program) = (&exercise.task, self.stage.program().unwrap_or_default());
                if let Some(outcome) = task.judge_run(program) {
                    // Some failures show only with a longer message delay.
                    if let Some(slowed) = outcome.delay().map(|delay| task.slowed(program, delay))
                        && let Ok(run) = quorate_run::open(&slowed)
                    {
                        self.replace_program_run(slowed, run);
                    }
                    self.search.fail_verification(outcome);
                    self.seek(|run| run.go_to_step(run.beginning().step));
                    self.stage.playing = true;
                    return Ok(());
                }
                task.jobs(program)
            }
        };
        self.stage.playing = false;
        self.modal.close(Modal::Search);
        let event = self.search.verify(jobs, &mut self.effects);
        self.on_search_event(event)
    }

    /// Plays a counterexample as a new branch of the run it was found in.
    fn replay_counterexample(&mut self, index: usize) -> Result<(), Say> {
        let state = self.search.state().clone();
        let (Some(finding), Some(subject)) = (state.findings.get(index), &state.subject) else {
            return Ok(());
        };
        let Some(schedule) = &finding.schedule else {
            return Ok(());
        };
        self.go_to_searched_run(subject)?;
        let (lang, stage) = (self.preferences.lang(), &mut self.stage);
        let replay = Watching::graft(&mut stage.run, subject, finding, schedule, lang)?;
        stage.counterexample = Some(replay);
        // Rebuilding now suppresses the "new branch" toast.
        stage.rebuild_shown(None);
        stage.selection = Selection::Nothing;
        stage.playing = true;
        self.toasts.clear();
        self.modal.close(Modal::Search);
        Ok(())
    }

    /// Goes to where the search started, loading its run unless that is a branch of the current one.
    fn go_to_searched_run(&mut self, subject: &Subject) -> Result<(), Say> {
        if let Some(branch) = subject.find_branch(&self.stage.run) {
            self.seek(|run| {
                run.switch_lane(branch);
                run.come_to(subject.job.from);
            });
            return Ok(());
        }
        let mut run = quorate_run::open(&subject.scenario)?;
        run.run_on(subject.job.from);
        let base = self.lesson().base_of(&subject.scenario);
        let mut next = ActiveRun::new(base, run, self.stage.learning.without_task());
        if self.search.verification().is_running() {
            next.mode = self.stage.mode.continue_exercise();
        }
        self.load(next);
        self.toasts.offer_previous_run(say!("hunt.went_there"));
        Ok(())
    }
}

fn with_rule(mut scenario: Scenario, id: &str, disabled: bool) -> Scenario {
    scenario.broken_rules.retain(|rule| rule != id);
    if disabled {
        scenario.broken_rules.push(id.to_owned());
    }
    scenario
}
