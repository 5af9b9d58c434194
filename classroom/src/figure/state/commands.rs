//! Coordinates a figure with the run: each edit, exercise and piece of evidence has a run of its own.

use quorate_core::msg;
use quorate_grader::progress::Answer;
use quorate_session::active_run::sandbox;
use quorate_session::{Document, PresentIntent, ToastKind, View};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;

use super::{figure_layout, has_started};
use crate::activity::{Activity, RunState};
use crate::extension::Controller;
use crate::figure::state::{Figure, FigureIntent};
use crate::figure::{Cell, Evidence, Exercise, Grid, GridKind, Guess, InputError, assumptions};
use crate::practice::state::results;

impl Controller<'_> {
    pub(crate) fn on_figure(&mut self, intent: FigureIntent) {
        match intent {
            FigureIntent::FromRun => {
                if let Some(grid) = self.scene().editable_logs() {
                    self.open_figure(Figure::new(grid));
                }
            }
            FigureIntent::Enter(cell, text) => self.edit_figure(|grid| grid.enter(cell, &text)),
            FigureIntent::Delete(cell) => self.edit_figure(|grid| Ok(grid.delete(cell))),
            FigureIntent::Open(question) => _ = self.update_figure(|figure| figure.open(question)),
            FigureIntent::Play(evidence) => self.play_evidence(&evidence),
            FigureIntent::Back => {
                if let Some(mut figure) = self.state().origin.clone() {
                    figure.cursor = None;
                    self.open_figure(figure);
                }
            }
            FigureIntent::Pose(preset, question) => {
                self.player.open_preset(preset);
                self.adopt_document();
                self.recognize_figure(Some(question.id()));
            }
            FigureIntent::NewExercise(kind) => self.start_exercise(kind),
            FigureIntent::Ask => _ = self.update_figure(Figure::ask),
            FigureIntent::Mark(cell) => _ = self.update_figure(|figure| figure.mark(cell)),
            FigureIntent::Check(guess) => self.check_guess(guess),
        }
    }

    /// Shows a new run as a figure if it is an idle cluster with an initial state. With the id of a
    /// question, the figure is an exercise.
    pub(crate) fn recognize_figure(&mut self, question_id: Option<&str>) {
        let active = &mut self.player.active_run;
        let scenario = active.initial_scenario().clone();
        let Some(state) = scenario.initial_state.as_ref() else {
            return;
        };
        if has_started(active) {
            return;
        }
        let grid = Grid::from_state(state, active.panels().cluster.nodes.len());
        active.set_layout(figure_layout(active));
        let Some(grid) = grid.filter(|_| sandbox::is_idle(&scenario)) else {
            return;
        };
        if !assumptions::hold_for(&scenario) {
            let reason = msg!("figure.other_cluster");
            return self.player.toasts.add(ToastKind::Info, reason, None);
        }
        let mut questions = grid.kind().questions().iter();
        let asked = questions.find(|question| Some(question.id()) == question_id);
        let figure = Figure::new(grid);
        let exercise = asked.map(|&question| Exercise {
            question,
            ..figure.exercise.clone()
        });
        let exercise = exercise.filter(|exercise| exercise.key().is_some());
        active.clear_selection();
        let figure = exercise.map_or(figure, Figure::asking);
        let state = self.state_mut();
        (state.activity, state.origin) = (Activity::Figure(Box::new(figure)), None);
    }

    /// Ends a figure whose run is in use, or for whose questions the page has no place. The figure
    /// becomes the origin of its run.
    pub(crate) fn leave_figure_for_run(&mut self) {
        let is_unwanted = self.player.view() == View::Guided || self.player.embedded().is_some();
        let figure = self.scene().figure();
        if let Some(figure) = figure.filter(|_| is_unwanted || self.scene().is_in_use()) {
            let figure = figure.clone();
            self.state_mut().origin = Some(figure);
            self.end_activity();
        }
    }

    fn update_figure<T>(&mut self, update: impl FnOnce(&mut Figure) -> T) -> Option<T> {
        self.state_mut().activity.figure_mut().map(update)
    }

    fn open_figure(&mut self, figure: Figure) {
        let document = Document::new(figure.grid().scenario());
        self.load(document, self.new_state(Activity::Figure(Box::new(figure))));
        self.player
            .active_run
            .set_layout(figure_layout(&self.player.active_run));
        self.player.side_panel.reset();
    }

    /// Returns the scenario of an edited grid, with the settings of the run on screen unless they would
    /// make its answers wrong. Acceptors that are rejected keep that run's scenario.
    fn scenario_for(&self, grid: &Grid) -> Scenario {
        let current = Scenario::clone(self.player.active_run.initial_scenario());
        let fresh = grid.scenario();
        let edited = Scenario {
            initial_state: fresh.initial_state.clone(),
            ..current.clone()
        };
        let edited = sandbox::with_nodes(edited, grid.rows().len() as u32);
        let mut candidates = assumptions::hold_for(&edited)
            .then_some(edited)
            .into_iter()
            .chain([fresh]);
        let valid = candidates.find(|scenario| quorate_run::build_protocol(scenario).is_ok());
        valid.unwrap_or(current)
    }

    /// Edits the figure, or the logs of a live run, as one undo step.
    fn edit_figure(&mut self, edit: impl FnOnce(&mut Grid) -> Result<Cell, InputError>) {
        if let Some(grid) = self.scene().editable_logs() {
            let mut figure = Figure::new(grid);
            figure.edit(edit);
            return self.open_figure(figure);
        }
        let Some(mut figure) = self.scene().figure().filter(|it| !it.is_asking()).cloned() else {
            return;
        };
        figure.edit(edit);
        if figure.error.is_some() {
            self.update_figure(|shown| shown.error = figure.error);
            return;
        }
        let document = Document::new(self.scenario_for(figure.grid()));
        let state = RunState {
            activity: Activity::Figure(Box::new(figure)),
            is_step_run: false,
            ..self.state().clone()
        };
        self.load(document, state);
        self.player
            .active_run
            .set_layout(figure_layout(&self.player.active_run));
    }

    fn play_evidence(&mut self, evidence: &Evidence) {
        let Some(figure) = self
            .scene()
            .figure()
            .filter(|figure| !figure.is_asking())
            .cloned()
        else {
            return;
        };
        let Some(mut file) = evidence.to_file(&figure.exercise.solution) else {
            return;
        };
        file.layout = (figure.grid().kind() == GridKind::Logs).then_some(LayoutName::Logs);
        let mut state = self.new_state(Activity::Sandbox);
        state.origin = Some(figure);
        self.open_tour(file, state);
        // A presenter moves from one caption to the next.
        if self.player.view() == View::Present {
            self.present(PresentIntent::Forward);
        } else {
            self.player.active_run.play();
        }
    }

    /// Starts an exercise with a new seed, about the question after the open one.
    fn start_exercise(&mut self, kind: GridKind) {
        let question = self
            .scene()
            .figure()
            .map_or(0, |figure| figure.question_index_after(1));
        let seed = self.new_practice_seed() * kind.questions().len() as u32 + question as u32;
        self.open_figure(Figure::asking(Exercise::generate(kind, seed)));
    }

    fn check_guess(&mut self, guess: Option<Guess>) {
        let is_correct = self.update_figure(|figure| figure.check(guess)).flatten();
        // The audience's answers are not part of the presenter's progress.
        if let (Some(is_correct), Some(figure)) = (is_correct, self.scene().figure())
            && self.player.view() != View::Present
        {
            let answer = if is_correct {
                Answer::Right
            } else {
                Answer::Wrong
            };
            let question = figure.exercise.question.id();
            results::record_answer(
                self.new_practice_seed(),
                [question],
                answer,
                &*self.classroom.storage,
            );
        }
    }
}
