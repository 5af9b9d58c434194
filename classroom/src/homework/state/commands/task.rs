//! Starts programming tasks, checks their programs and plays the counterexamples.

use quorate_core::localized::LocalizedMsg;
use quorate_grader::task::CheckVerdict;
use quorate_session::BrowserEffect;
use quorate_session::jobs::JobId;
use quorate_session::playback::Stop;

use quorate_sim::scenario::Scenario;

use crate::activity::RunState;
use crate::extension::Controller;
use crate::extension::jobs::JobResult;
use crate::homework::state::task::{TaskAttempt, TaskIntent};
use crate::homework::state::task_check::{CheckOutcome, TaskCheck};

impl Controller<'_> {
    pub(crate) fn on_task(&mut self, intent: TaskIntent) -> Result<(), LocalizedMsg> {
        match (intent, self.state_mut().activity.task_mut()) {
            (TaskIntent::Start(index), _) => {
                if let Some(attempt) = TaskAttempt::built_in(index) {
                    self.start_task(attempt);
                }
            }
            (_, None) => {}
            (TaskIntent::Hint, Some(attempt)) => attempt.hints += 1,
            (TaskIntent::Check, Some(_)) => self.check_program()?,
            (TaskIntent::CancelCheck, Some(_)) => self.cancel_check(),
            (TaskIntent::ShowCounterexample(index), Some(_)) => self.show_counterexample(index)?,
            (TaskIntent::CloseCounterexample, Some(_)) => self.close_counterexample()?,
            (TaskIntent::Leave, Some(_)) => self.end_activity(),
        }
        Ok(())
    }

    /// Opens a task with the user's saved solution, or else with the starter program.
    pub(crate) fn start_task(&mut self, attempt: TaskAttempt) {
        let saved = self.classroom.programs.current(&attempt.slot());
        let text = saved.unwrap_or_else(|| attempt.task.starter.program.clone());
        self.open_program(Some(attempt), &text);
    }

    pub(crate) fn task_check(&self) -> Option<&TaskCheck> {
        self.state().activity.task()?.check.as_ref()
    }

    fn cancel_check(&mut self) {
        let attempt = self.state_mut().activity.task_mut();
        if let Some(check) = attempt.and_then(|attempt| attempt.check.as_mut()) {
            check.cancel();
        }
    }

    /// Cancels the jobs that the open document does not wait for. If it waits for one that has been
    /// canceled, as after undo or Back, its check is canceled too.
    pub(crate) fn sync_check_jobs(&mut self) {
        let mut awaited = self.task_check().map_or_default(TaskCheck::running_jobs);
        if awaited
            .iter()
            .any(|id| !self.classroom.check_jobs.contains(id))
        {
            self.cancel_check();
            awaited.clear();
        }
        let jobs = &mut self.classroom.check_jobs;
        let obsolete = jobs.extract_if(.., |id| !awaited.contains(id));
        self.player
            .effects
            .extend(obsolete.map(BrowserEffect::CancelJob));
    }

    fn check_program(&mut self) -> Result<(), LocalizedMsg> {
        self.close_counterexample()?;
        self.run_pending_draft();
        let source = self.scene().editor_text().unwrap_or_default().to_owned();
        let player = &mut *self.player;
        if let Some(attempt) = RunState::of_mut(&mut player.active_run)
            .0
            .activity
            .task_mut()
        {
            let job_ids = &mut player.job_ids;
            let effects = &mut player.effects;
            let check = TaskCheck::start(&attempt.task, &source, job_ids, effects)?;
            self.classroom.check_jobs.extend(check.running_jobs());
            (attempt.check, attempt.solved) = (Some(check), false);
        }
        // Leave the processor to the checks.
        player.active_run.pause();
        Ok(())
    }

    pub(crate) fn on_check_ended(&mut self, id: JobId, result: JobResult) {
        self.classroom.check_jobs.retain(|job| *job != id);
        let (state, _) = RunState::of_mut(&mut self.player.active_run);
        if let Some(attempt) = state.activity.task_mut()
            && let Some(check) = &mut attempt.check
        {
            check.on_job_ended(id, result);
            attempt.solved = check.outcome() == CheckOutcome::Finished(CheckVerdict::Passed);
            if attempt.solved {
                self.classroom
                    .solved_tasks
                    .insert(&attempt.task.id, &*self.classroom.storage);
            }
        }
    }

    /// Plays the failing run of a check from its start, and pauses at the failure.
    fn show_counterexample(&mut self, index: usize) -> Result<(), LocalizedMsg> {
        let failure = self.task_check().and_then(|check| check.failure(index));
        let Some(replay) = failure.and_then(|failure| failure.replay.clone()) else {
            return Ok(());
        };
        self.show_task_run(replay.scenario, Some(index))?;
        if self.player.reduced_motion() {
            self.player.active_run.pause();
            self.player.replay_to(replay.at);
        } else {
            self.player.active_run.play_to(Stop::at(replay.at));
        }
        Ok(())
    }

    fn close_counterexample(&mut self) -> Result<(), LocalizedMsg> {
        let active = &self.player.active_run;
        let is_watching = self
            .task_check()
            .is_some_and(|check| check.watched.is_some());
        if is_watching
            && let (Some(attempt), Some(program)) = (self.state().activity.task(), active.program())
        {
            self.show_task_run(attempt.task.scenario(program), None)?;
            self.player.active_run.pause();
        }
        Ok(())
    }

    /// Runs the checked program in `scenario`, which is the counterexample of the check `watched`, if
    /// any.
    fn show_task_run(
        &mut self,
        scenario: Scenario,
        watched: Option<usize>,
    ) -> Result<(), LocalizedMsg> {
        self.replace_program_run(scenario, false)?;
        if let Some(attempt) = self.state_mut().activity.task_mut() {
            attempt.has_user_setup = false;
            if let Some(check) = &mut attempt.check {
                check.watched = watched;
            }
        }
        Ok(())
    }
}
