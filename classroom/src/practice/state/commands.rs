//! Coordinates "Be a node" with the run: opens each decision, and plays the effect of an answer.
//!
//! See [`super`] for the terms.

use quorate_core::i18n::render;
use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::{BranchId, Run};
use quorate_session::active_run::sandbox;

use quorate_session::{
    Announcement, BrowserEffect, Document, Edit, NewBranch, Player, Seek, Selection, View,
};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;

use crate::activity::{Activity, RunState, Scene};
use crate::extension::Controller;
use crate::extension::jobs::{JobOutput, JobResult};
use crate::landing::state::Page;
use crate::lecture::state::SlideControls;
use crate::practice::state::jobs::PracticeJob;
use crate::practice::state::{Phase, Practice, PracticeIntent, Response, Round, Turn, results};
use crate::practice::{self, Consequence, PracticeTopic, QuestionRequest};

/// A new round's seed is the time modulo this prime. That keeps its URL short, and scatters the
/// readings of a coarse clock.
const SEED_MODULUS: u64 = 999_983;

impl Scene<'_> {
    /// Returns `true` if "Play this node" is offered for the nodes of the current run.
    pub fn can_play_node(self, player: &Player) -> bool {
        let is_free = match self.activity {
            Activity::Sandbox => self.active.what_if().is_none(),
            Activity::Practice(practice) => practice.round().is_none(),
            _ => false,
        };
        is_free
            && player.embedded().is_none()
            && player.view() != View::Guided
            && !self.active.run().is_manual()
            && practice::is_playable(self.active.run())
    }
}

impl Controller<'_> {
    pub(crate) fn on_practice(&mut self, intent: PracticeIntent) -> Result<(), LocalizedMsg> {
        let phase = self.scene().practice().map(Practice::phase);
        match (intent, phase) {
            (PracticeIntent::StartRound(topic), _) => self.start_round(topic, None, None),
            (PracticeIntent::ReviewLesson(id), _) => {
                if let Some(topic) = PracticeTopic::for_lesson(id) {
                    self.start_round(topic, Some(id), None);
                }
            }
            (PracticeIntent::PlayNode(node), _) => self.play_node(node),
            (PracticeIntent::Choose(index), Some(Phase::Asking(_))) => {
                self.respond(Response::Chose(index))?;
            }
            (PracticeIntent::Reveal, Some(Phase::Asking(_))) => self.respond(Response::Revealed)?,
            (PracticeIntent::Demonstrate, Some(Phase::Answered(turn, _))) => {
                if let Some(index) = turn.harmful_choice() {
                    self.respond(Response::Demonstrated(index))?;
                }
            }
            (PracticeIntent::Replay, Some(Phase::Answered(_, feedback))) => {
                self.respond(feedback.response)?;
            }
            (PracticeIntent::Skip, _) => self.skip_feedback(),
            (PracticeIntent::DecideAgain, Some(Phase::Answered(..))) => {
                self.update_practice(Practice::ask_again);
                self.show_decision()?;
            }
            (PracticeIntent::Next, Some(_)) => self.go_to_next_decision()?,
            (PracticeIntent::Leave, Some(_)) => self.leave_practice(),
            _ => {}
        }
        Ok(())
    }

    /// Starts a round, with a new seed unless one is given. An idle cluster is shown until the
    /// first question is ready.
    pub(crate) fn start_round(
        &mut self,
        topic: PracticeTopic,
        after_lesson: Option<&str>,
        seed: Option<u32>,
    ) {
        if self.player.embedded().is_some() {
            return;
        }
        let seed = seed.unwrap_or(self.new_practice_seed());
        // A presentation is for the audience, so the presenter's own mistakes do not shape it.
        let missed = match self.player.view() {
            View::Present => Vec::new(),
            View::Guided | View::Explore => results::missed_rules(topic, &*self.classroom.storage),
        };
        let first = QuestionRequest {
            missed,
            ..QuestionRequest::new(topic, seed, 0)
        };
        let nodes = first.nodes;
        let idle = sandbox::with_nodes(sandbox::scenario(topic.id()), nodes.into());

        let activity = Activity::Practice(Practice::for_round(Round::new(
            first,
            after_lesson.map(str::to_owned),
        )));
        let state = RunState::new(None, activity);
        self.load(Document::new(idle), state);
        // Raft's rules are about the contents of the logs.
        if topic == PracticeTopic::Raft {
            self.player.active_run.set_layout(LayoutName::Logs);
        }
        self.player.side_panel.reset();
        self.classroom.slides = SlideControls::default();
    }

    pub(crate) fn new_practice_seed(&self) -> u32 {
        let now_us = ((self.player.clock)() * 1_000.0) as u64;
        (now_us % SEED_MODULUS) as u32
    }

    fn play_node(&mut self, node: NodeId) {
        if self.scene().can_play_node(self.player)
            && self.player.active_run.contains(Selection::Node(node))
        {
            self.state_mut().activity = Activity::Practice(Practice::for_node(node));
            self.player.close_comparison();
            let active = &mut self.player.active_run;
            active.clear_selection();
            active.play();
            self.player.side_panel.reset();
        }
    }

    /// Ends "Be a node". A round leads back to the Practice page, and the browser's Back button resumes it.
    fn leave_practice(&mut self) {
        match self.scene().practice().and_then(Practice::round) {
            Some(round) => {
                self.player.open_sandbox(round.topic.id());
                self.adopt_document();
                if self.player.view() != View::Present {
                    self.open_page(Page::Practice.into());
                }
            }
            None => self.end_activity(),
        }
    }

    /// Ends "Be a node" if the Learn view has been entered, where the lesson card takes its place.
    pub(crate) fn leave_practice_for_lesson(&mut self) {
        if self.player.view() == View::Guided && self.scene().practice().is_some() {
            self.end_activity();
        }
    }

    /// Moves on from an answered question once the user has acted on the run of their played node,
    /// so that the action can lead to the next decision.
    pub(crate) fn resume_playing_node(&mut self) {
        if self.is_playing_node() {
            self.update_practice(Practice::move_on);
        }
    }

    /// Returns `true` if the user plays a node of their own run, as opposed to a round.
    fn is_playing_node(&self) -> bool {
        self.scene()
            .practice()
            .is_some_and(|practice| practice.round().is_none())
    }

    pub(crate) fn on_practice_job_ended(&mut self, job: &PracticeJob, result: JobResult) {
        let output = match result {
            Ok(JobOutput::Practice(output)) => output,
            _ => None,
        };
        self.update_practice(|practice| practice.finish_job(job, output));
        let shown = match job {
            PracticeJob::PrepareQuestion(_) => self.ask_prepared_question(),
            PracticeJob::FindConsequence { .. } => self.play_feedback(),
        };
        if let Err(error) = shown {
            self.player.toasts.error(error);
        }
    }

    fn update_practice<T>(&mut self, update: impl FnOnce(&mut Practice) -> T) -> Option<T> {
        self.state_mut().activity.practice_mut().map(update)
    }

    fn current_turn(&self) -> Option<Turn> {
        self.scene().practice()?.turn().cloned()
    }

    fn respond(&mut self, response: Response) -> Result<(), LocalizedMsg> {
        let is_presenting = self.player.view() == View::Present;
        let (Some(turn), Some(practice)) = (
            self.current_turn(),
            RunState::of_mut(&mut self.player.active_run)
                .0
                .activity
                .practice_mut(),
        ) else {
            return Ok(());
        };
        if !practice.respond(response) {
            return Ok(());
        }
        if let Response::Chose(index) = response {
            let verdict = Announcement::Text(turn.question().choices[index].verdict.label());
            self.player.effects.push(BrowserEffect::Announce(verdict));
        }
        if let Some(round) = practice.round_mut() {
            let seed = round.seed;
            // The audience's answers are not part of the presenter's progress.
            if let Some(result) = round.score(&turn, response)
                && !is_presenting
            {
                results::record(seed, result, &*self.classroom.storage);
            }
        }
        self.play_feedback()
    }

    /// Plays from the decision: the node's correct step, or the consequence of a wrong choice.
    fn play_feedback(&mut self) -> Result<(), LocalizedMsg> {
        self.show_decision()?;
        let Some(practice) = self.scene().practice().cloned() else {
            return Ok(());
        };
        if let (Some(consequence), Phase::Answered(turn, feedback)) =
            (practice.consequence(), practice.phase())
            && let Some(index) = feedback.response.choice()
        {
            self.show_consequence(consequence, &turn.question().choices[index].text)?;
        }
        self.player
            .active_run
            .set_playing(practice.playing_until().is_some());
        Ok(())
    }

    /// Moves to the start of the consequence's branch, which is added unless the run has it already.
    fn show_consequence(
        &mut self,
        consequence: &Consequence,
        choice: &LocalizedMsg,
    ) -> Result<(), LocalizedMsg> {
        let name = render(
            &msg!("play.branch", choice = choice.clone()),
            self.player.lang(),
        );
        let run = self.player.active_run.run();
        let mut expected = run.scenario();
        expected
            .schedule
            .retain(|entry| entry.at <= consequence.from);
        expected.schedule.extend(&consequence.actions);
        match find_branch(run, &expected) {
            Some(branch) => self.player.active_run.seek(Seek::Branch(branch)),
            None => {
                self.player.edit(Edit::AddBranch(Box::new(NewBranch {
                    name,
                    from: consequence.from,
                    until: consequence.until,
                    kept_actions: expected.schedule.len() - consequence.actions.len(),
                    actions: consequence.actions.clone(),
                    counterexample: None,
                })))?;
            }
        }
        Ok(())
    }

    fn skip_feedback(&mut self) {
        if let Some(until) = self.scene().practice().and_then(Practice::playing_until) {
            self.player.active_run.seek(Seek::Simulate(until));
            self.arrive_at_stop();
        }
    }

    fn go_to_next_decision(&mut self) -> Result<(), LocalizedMsg> {
        self.skip_feedback();
        self.update_practice(Practice::move_on);
        self.player.active_run.set_playing(self.is_playing_node());
        self.ask_prepared_question()
    }

    fn ask_prepared_question(&mut self) -> Result<(), LocalizedMsg> {
        if self.update_practice(Practice::ask_prepared_question) == Some(true) {
            self.show_decision()?;
        }
        Ok(())
    }

    /// Pauses at the current decision, if there is one, and closes everything that shows more than
    /// the node knows.
    pub(crate) fn show_decision(&mut self) -> Result<(), LocalizedMsg> {
        let Some(turn) = self.current_turn() else {
            return Ok(());
        };
        let decision = &turn.question().decision;
        let scenario = decision.scenario()?;
        match find_branch(self.player.active_run.run(), &scenario) {
            Some(branch) => self.player.active_run.seek(Seek::Branch(branch)),
            // A whole round is one undo step and one entry of the browser's history.
            None => self.continue_with(Document::new(scenario))?,
        }
        let active = &mut self.player.active_run;
        active.seek(Seek::Simulate(decision.at));
        // The flowchart shows which node coordinates, and how far it has got.
        if active.layout() == LayoutName::Chart {
            active.set_layout(LayoutName::Ring);
        }
        self.player.pause_for_question(self.scene().hidden());
        Ok(())
    }
}

/// Returns a branch of `run` that follows `scenario`, preferring the current one.
fn find_branch(run: &Run, scenario: &Scenario) -> Option<BranchId> {
    let tree = run.to_tree();
    let mut candidates = [tree.active].into_iter().chain(0..tree.branches.len());
    let index = candidates.find(|index| tree.scenario(*index) == *scenario)?;
    Some(BranchId(index as u32))
}
