//! Starts searches for counterexamples, and replays what they find.

use quorate_core::i18n::render;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_sim::scenario::Scenario;

use super::Player;
use crate::jobs::JobResult;
use crate::search::state::SearchTarget;
use crate::search::{SearchEvent, SearchIntent, labels};
use crate::{Document, Edit, Intent, Modal, NewBranch, Seek};

impl Player {
    pub fn on_search(&mut self, intent: SearchIntent) -> Result<(), LocalizedMsg> {
        let active = &self.active_run;
        let effects = &mut self.effects;
        match intent {
            SearchIntent::Open => {
                let opened = self.search.open(active, effects);
                self.active_run.pause();
                let has_target = self.search.state().target.is_some();
                self.modal.set_open(Modal::Search, has_target);
                opened?;
            }
            SearchIntent::Close => self.modal.close(Modal::Search),
            SearchIntent::Configure => self.search.configure(active, effects)?,
            SearchIntent::Verify => self.verify()?,
            SearchIntent::Replay(index) => self.replay_counterexample(index)?,
            SearchIntent::GoToSearchedRun => {
                if let Some(target) = self.search.state().target.clone() {
                    self.modal.close(Modal::Search);
                    if let Some(notice) = self.go_to_searched_run(&target)? {
                        self.toasts.offer_previous_run(notice);
                    }
                }
            }
            _ => self.search.control(intent, &mut self.job_ids, effects),
        }
        Ok(())
    }

    pub fn on_search_slice_ended(&mut self, result: JobResult) {
        match self.search.on_slice_ended(result, &mut self.effects) {
            Some(SearchEvent::Notice(kind, text)) if self.modal != Modal::Search => {
                let open = Some((key!("search.show"), Intent::Search(SearchIntent::Open)));
                self.toasts.add(kind, text, open);
            }
            Some(SearchEvent::Refuted) => {
                self.cancel_replay();
                // Playing the counterexample closes the dialog. If it cannot be played, the dialog
                // lists its steps instead.
                self.modal.set_open(Modal::Search, true);
                if let Err(error) = self.replay_counterexample(0) {
                    self.toasts.error(error);
                }
            }
            Some(SearchEvent::Notice(..)) | None => {}
        }
    }

    fn verify(&mut self) -> Result<(), LocalizedMsg> {
        self.active_run.pause();
        self.modal.close(Modal::Search);
        let scenario = self.active_run.initial_scenario();
        self.search
            .verify(scenario, &mut self.job_ids, &mut self.effects)
    }

    /// Plays a counterexample as a new branch of the run it was found in.
    fn replay_counterexample(&mut self, index: usize) -> Result<(), LocalizedMsg> {
        let state = self.search.state().clone();
        let (Some(counterexample), Some(target)) =
            (state.counterexamples.get(index), &state.target)
        else {
            return Ok(());
        };
        let Some(schedule) = &counterexample.schedule else {
            return Ok(());
        };
        let target = &target.for_replay(counterexample)?;
        let notice = self.go_to_searched_run(target)?;
        let property = labels::violation_name(&target.protocol, counterexample);
        self.edit(Edit::AddBranch(Box::new(NewBranch {
            name: render(&msg!("search.branch", property = property), self.lang()),
            from: target.job.start_time,
            until: schedule.until,
            kept_actions: target.past_action_count(),
            actions: schedule.actions.clone(),
            counterexample: Some(counterexample.clone()),
        })))?;
        let active = &mut self.active_run;
        active.clear_selection();
        active.play();
        self.toasts.clear();
        if let Some(notice) = notice {
            // Make opening the searched run and adding the branch a single undo step.
            self.undo_stack.forget_edits_of(self.active_run.id());
            self.toasts.offer_previous_run(notice);
        }
        self.modal.close(Modal::Search);
        Ok(())
    }

    /// Moves to the position at which the search started. Loads the searched run first, unless it
    /// is a branch of the current run. The second pane of a comparison thus becomes a run of its own.
    /// Returns what the user must be told if the run has been replaced.
    fn go_to_searched_run(
        &mut self,
        target: &SearchTarget,
    ) -> Result<Option<LocalizedMsg>, LocalizedMsg> {
        if let Some(branch) = target.find_branch(self.active_run.run()) {
            self.active_run.select_pane(self.active_run.own_pane());
            self.active_run.seek(Seek::Branch(branch));
            let start = Seek::BeforeAction(target.past_action_count(), target.job.start_time);
            self.active_run.seek(start);
            return Ok(None);
        }
        let ends_comparison = self.active_run.second().is_some();
        let planned = target.actions.iter().filter(|entry| !entry.manual);
        let document = self.active_run.document().variant(Scenario {
            schedule: planned.map(|entry| entry.timed_action).collect(),
            ..Scenario::clone(&target.scenario)
        });
        let document = Document {
            second: None,
            ..document.with_actions(&target.actions, &target.scenario.protocol)
        };
        // Replacing the run normally ends the search. The new run is the one that was searched, so
        // keep the search out of the way during the edit.
        let search = std::mem::take(&mut self.search);
        let opened = self.edit(Edit::Open(Box::new(document)));
        self.search = search;
        opened?;
        self.active_run.seek(Seek::Approach(target.job.start_time));
        Ok(Some(if ends_comparison {
            msg!("compare.ended_for_search")
        } else {
            msg!("search.at_origin")
        }))
    }
}
