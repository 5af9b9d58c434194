//! A *figure*: a grid of logs or acceptors that the user edits and asks about before its run starts.
//!
//! The figure ends as soon as its run is used, and becomes the origin of an ordinary sandbox. An
//! *exercise* is a figure whose answers stay hidden until the user has guessed one of them. See
//! [`crate::figure`] for the answers themselves.

mod commands;
mod view;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::view_model::LogViewModel;
use quorate_session::{ActiveRun, Intent, PointerMode, PresentIntent, Selection};
use quorate_sim::scenario::file::LayoutName;
use serde::{Deserialize, Serialize};

use crate::activity::{Activity, Scene};
use crate::figure::{
    Cell, Evidence, Exercise, Grid, GridKind, Guess, InputError, Question, Solution,
};

/// The ids of the presets that the textbook figures open with.
pub(crate) const FIGURE_7: &str = "raft-logs-figure-7";
pub(crate) const FIGURE_8: &str = "raft-logs-figure-8c";
pub(crate) const ACCEPTORS: &str = "paxos-acceptors";

/// The protocol whose logs can be edited.
const RAFT: &str = "raft";

/// A command for a figure.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FigureIntent {
    /// Turns the logs of a live run into a figure.
    FromRun,
    /// Enters typed or pasted text at a cell. In a live run, this starts a figure first.
    Enter(Cell, String),
    Delete(Cell),
    /// Shows all answers, and explains this one.
    Open(Question),
    Play(Evidence),
    /// Returns from a run to the figure that it was started from.
    Back,
    /// Opens the preset with this id as an exercise.
    Pose(&'static str, Question),
    NewExercise(GridKind),
    /// Hides the answers, and asks the open question.
    Ask,
    /// Marks or unmarks a cell or its node.
    Mark(Cell),
    /// Ends an exercise with this guess, or without one.
    Check(Option<Guess>),
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Figure {
    /// The answers, and the question that is open or asked.
    pub exercise: Exercise,
    pub mode: Mode,
    /// Why the last input was rejected.
    pub error: Option<InputError>,
    /// Where typing continues after an edit.
    pub cursor: Option<Cell>,
    /// The digits of the last log that each node had, for those that are now unknown.
    known_logs: Vec<String>,
    /// The user had not seen the answers when the question was asked.
    is_scored: bool,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Mode {
    Editing,
    /// The answers are hidden, and this is what the user has marked so far.
    Asking(Guess),
    /// The exercise is over. There is no guess if its answer was revealed.
    Answered(Option<Guess>),
}

impl Figure {
    pub(crate) fn new(grid: Grid) -> Figure {
        let question = match grid.kind() {
            GridKind::Logs => Question::Safe,
            GridKind::Acceptors => Question::Chosen,
        };
        let solution = Solution::new(grid);
        let mut figure = Figure::with_mode(Exercise { solution, question }, Mode::Editing);
        figure.open_answerable_question();
        figure
    }

    /// Returns a warning for a run that starts from this figure, if its state cannot occur.
    pub fn run_warning(&self) -> Option<LocalizedMsg> {
        let flaw = self.exercise.solution.flaw.as_ref();
        flaw.map(|_| msg!("figure.impossible_run"))
    }

    /// Starts an exercise that counts towards the user's progress.
    pub(crate) fn asking(exercise: Exercise) -> Figure {
        let mode = Mode::Asking(exercise.blank_guess());
        Figure {
            is_scored: true,
            ..Figure::with_mode(exercise, mode)
        }
    }

    fn with_mode(exercise: Exercise, mode: Mode) -> Figure {
        Figure {
            exercise,
            mode,
            error: None,
            cursor: None,
            known_logs: Vec::new(),
            is_scored: false,
        }
    }

    pub fn grid(&self) -> &Grid {
        &self.exercise.solution.grid
    }

    pub fn is_asking(&self) -> bool {
        matches!(self.mode, Mode::Asking(_))
    }

    /// Returns whether the user's guess was right, once it has been checked.
    pub fn is_correct(&self) -> Option<bool> {
        match &self.mode {
            Mode::Answered(Some(guess)) => Some(self.exercise.key().as_ref() == Some(guess)),
            _ => None,
        }
    }

    /// Returns why the run must not start.
    pub fn obstacle(&self) -> Option<LocalizedMsg> {
        match (&self.exercise.solution.flaw, self.grid().kind()) {
            _ if self.is_asking() => Some(msg!("play.decide_first")),
            (Some(flaw), GridKind::Acceptors) => Some(flaw.reason.clone()),
            _ => None,
        }
    }

    /// Applies an edit that returns the next cursor position, or records its error.
    pub(crate) fn edit(&mut self, edit: impl FnOnce(&mut Grid) -> Result<Cell, InputError>) {
        let mut grid = self.grid().clone();
        match edit(&mut grid) {
            Ok(cursor) => self.set_grid(grid, cursor),
            Err(error) => self.error = Some(error),
        }
    }

    /// Returns the intent that makes a node's log unknown, or brings back the log that it had.
    pub fn toggle_unknown(&self, node: NodeId) -> FigureIntent {
        let is_unknown = self.grid().rows().get(node.index()) == Some(&None);
        let text = match self.known_logs.get(node.index()) {
            _ if !is_unknown => "?".to_owned(),
            Some(log) if !log.is_empty() => log.clone(),
            _ => "-".to_owned(),
        };
        FigureIntent::Enter(Cell { node, column: 0 }, text)
    }

    fn set_grid(&mut self, grid: Grid, cursor: Cell) {
        let rows = self.exercise.solution.grid.rows();
        self.known_logs.resize(rows.len(), String::new());
        for (known, row) in self.known_logs.iter_mut().zip(rows) {
            if let Some(log) = row {
                *known = log.iter().map(u32::to_string).collect();
            }
        }
        self.exercise.solution = Solution::new(grid);
        (self.mode, self.error, self.cursor) = (Mode::Editing, None, Some(cursor));
        self.open_answerable_question();
    }

    /// Shows why the logs cannot occur, in place of a question that therefore has no answer.
    fn open_answerable_question(&mut self) {
        if self.grid().kind() == GridKind::Logs && self.exercise.key().is_none() {
            self.exercise.question = Question::Possible;
        }
    }

    pub(crate) fn open(&mut self, question: Question) {
        let is_offered = self.grid().kind().questions().contains(&question);
        if is_offered && !self.is_asking() {
            (self.exercise.question, self.mode) = (question, Mode::Editing);
        }
    }

    pub(crate) fn ask(&mut self) {
        if self.exercise.key().is_some() {
            let mode = Mode::Asking(self.exercise.blank_guess());
            *self = Figure {
                known_logs: std::mem::take(&mut self.known_logs),
                ..Figure::with_mode(self.exercise.clone(), mode)
            };
        }
    }

    pub(crate) fn mark(&mut self, cell: Cell) {
        let is_in_grid = cell.node.index() < self.grid().rows().len();
        if let (Mode::Asking(guess), true) = (&mut self.mode, is_in_grid) {
            *guess = self.exercise.toggle(guess, cell);
        }
    }

    /// Ends the exercise. Returns whether the guess was right, if that counts as progress.
    pub(crate) fn check(&mut self, guess: Option<Guess>) -> Option<bool> {
        if !self.is_asking() {
            return None;
        }
        self.mode = Mode::Answered(guess);
        self.is_correct().filter(|_| self.is_scored)
    }

    /// Returns the index of the question that follows the open one by `steps`, in a cycle.
    pub(crate) fn question_index_after(&self, steps: usize) -> usize {
        let questions = self.grid().kind().questions();
        let open = questions
            .iter()
            .position(|question| *question == self.exercise.question);
        (open.unwrap_or(0) + steps) % questions.len()
    }

    /// Returns what a clicker's button does. Forward reveals an exercise's answer and then starts
    /// the next exercise. Without an exercise, the buttons move through the questions.
    pub(crate) fn clicker_binding(&self, intent: &Intent) -> Option<FigureIntent> {
        let questions = self.grid().kind().questions();
        let open = |steps| FigureIntent::Open(questions[self.question_index_after(steps)]);
        let Intent::Present(intent) = intent else {
            return None;
        };
        Some(match (intent, &self.mode) {
            (PresentIntent::Forward, Mode::Editing) => open(1),
            (PresentIntent::Forward, Mode::Asking(_)) => FigureIntent::Check(None),
            (PresentIntent::Forward, Mode::Answered(_)) => {
                FigureIntent::NewExercise(self.grid().kind())
            }
            (PresentIntent::Back, Mode::Editing) => open(questions.len() - 1),
            (PresentIntent::Back, _) => FigureIntent::Ask,
            _ => return None,
        })
    }
}

impl Scene<'_> {
    /// Returns the logs at the cursor, if editing them can start a figure.
    pub fn editable_logs(self) -> Option<Grid> {
        let active = self.active;
        let is_free = matches!(self.activity, Activity::Sandbox) && active.second().is_none();
        if !is_free || active.panels().protocol.id != RAFT {
            return None;
        }
        // In a figure, every node votes.
        let run = active.run();
        let voters = run.cursor().monitor.voters(run.protocol());
        if usize::from(voters.len()) < active.panels().cluster.nodes.len() {
            return None;
        }
        let terms = |log: &LogViewModel| log.entries.iter().map(|entry| entry.term).collect();
        let rows = active.panels().cluster.nodes.iter().map(|node| {
            let whole_log = node.view.log.as_ref().filter(|log| log.first_slot == 0)?;
            Some(Some(terms(whole_log)))
        });
        Grid::new(GridKind::Logs, rows.collect::<Option<_>>()?)
    }

    /// Returns `true` if the user has done something that needs the running cluster on the stage.
    fn is_in_use(self) -> bool {
        let active = self.active;
        has_started(active)
            || active.layout() != figure_layout(active)
            || active.selection() != Selection::Nothing
            || active.pointer() != PointerMode::Select
            || active.second().is_some()
    }
}

/// Returns `true` unless the run is paused at its start, without any action by the user.
fn has_started(active: &ActiveRun) -> bool {
    active.is_playing()
        || active.is_replaying()
        || active.now() > Micros::ZERO
        || active.is_modified()
}

fn figure_layout(active: &ActiveRun) -> LayoutName {
    if active.panels().cluster.has_logs() {
        LayoutName::Logs
    } else {
        LayoutName::Ring
    }
}
