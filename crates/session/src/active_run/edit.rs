//! The changes that can be made to a document, and [`ActiveRun::edited`], which applies them.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_run::BranchId;
use quorate_run::search::Counterexample;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;

use super::ActiveRun;
use super::compare::with_setup;
use super::setup::{SetupChange, with_setup_change};
use crate::Document;
use crate::document::RestorePoint;
use crate::extension::{ExtensionState, Relation};
use crate::search::CounterexampleReplay;

/// A change of what the user has open.
pub enum Edit {
    /// Opens the given document. If it has no extension state, it inherits that of the open document.
    Open(Box<Document>),
    Setup(SetupChange),
    /// Compares the run with a second cluster that has this setup, or ends that comparison with
    /// `None`.
    Compare(Option<Rc<Scenario>>),
    /// Performs actions at the cursor. If the cursor is in the past, they start a new branch.
    Act(Vec<Action>),
    /// Like [`Edit::Act`], but starts a what-if: it also records the state before the actions, so
    /// that the presenter can return to the prepared run.
    StartWhatIf(Vec<Action>),
    /// Like [`Edit::Setup`], but starts or continues a what-if.
    WhatIfSetup(SetupChange),
    /// Ends a what-if and keeps its actions, by forgetting the state that it would return to.
    EndWhatIf,
    /// Continues in a new branch, without the actions after the cursor.
    OmitRemainingActions,
    AddBranch(Box<NewBranch>),
    RenameBranch(BranchId, String),
    RemoveBranch(BranchId),
}

/// A branch to add with a ready-made schedule, such as the replay of a counterexample.
pub struct NewBranch {
    pub name: String,
    /// The time of the fork, to which the cursor moves.
    pub from: Micros,
    pub until: Micros,
    /// The number of actions of the current branch that precede the fork.
    pub kept_actions: usize,
    pub actions: Vec<TimedAction>,
    /// The counterexample that the actions reproduce, whose steps become the branch's captions.
    pub counterexample: Option<Counterexample>,
}

/// The result of an [`Edit`].
pub(crate) struct Edited {
    pub document: Document,
    /// Says which part of the edit could not be made as asked.
    pub notice: Option<LocalizedMsg>,
}

impl ActiveRun {
    /// Returns the document after an edit, or the reason why the edit is refused. `before` is the
    /// restore point of this run.
    ///
    /// An edit of the branches is applied to the run first, and then copied into the returned
    /// document. Only the simulator can tell whether an action is possible and whether it starts a
    /// new branch.
    pub(crate) fn edited(
        &mut self,
        edit: Edit,
        before: &Rc<RestorePoint>,
    ) -> Result<Edited, LocalizedMsg> {
        let mut document = self.document.clone();
        let mut notice = None;
        document.displaced_params.1.clear();
        match edit {
            Edit::Open(mut opened) => {
                if let ExtensionState::Unset = opened.extension {
                    opened.extension = document.extension.inherited(Relation::Unrelated);
                }
                let document = *opened;
                return Ok(Edited { document, notice });
            }
            Edit::Setup(change) => {
                let switched = self.switched_rules().next();
                let (old, branch) = match (&change, switched, &self.document.presented) {
                    // A rule that a what-if has switched is not one of the settings to keep.
                    (SetupChange::Reset, Some(_), Some(presented)) => {
                        (&presented.document, presented.moment.branch)
                    }
                    _ => (&self.document, self.run().current_branch_id()),
                };
                let result = with_setup_change(old, branch, self.selected_pane(), &change);
                let error = result.as_ref().err();
                self.transient.param_error = error.and_then(|error| error.param.clone());
                return result.map_err(|error| error.reason);
            }
            Edit::WhatIfSetup(change) => {
                let mut edited = self.edited(Edit::Setup(change), before)?;
                edited.document.presented = document.presented.or_else(|| Some(before.clone()));
                edited.document.interventions = document.interventions;
                edited.document.extension = document.extension.inherited(Relation::Restart);
                return Ok(edited);
            }
            Edit::Compare(second) => {
                if let Some(setup) = &second {
                    self.check_comparable()?;
                    quorate_run::build_protocol(&with_setup(setup, &self.run().scenario()))?;
                }
                document.second = second;
            }
            Edit::Act(actions) => {
                notice = match document.presented {
                    Some(_) => self.act_in_what_if(&actions, &mut document.interventions)?,
                    None => self.act(&actions, &|_| false)?,
                };
                self.continue_after(&actions);
            }
            Edit::StartWhatIf(actions) => {
                notice = self.act_in_what_if(&actions, &mut document.interventions)?;
                // The inspector of a selection would replace the sequence diagram. In manual mode, the
                // user goes on delivering the selected node's messages.
                if !self.run().is_manual() || self.selected_node().is_none() {
                    self.clear_selection();
                }
                self.pause();
                self.continue_after(&actions);
                document.presented = Some(before.clone());
            }
            Edit::EndWhatIf => (document.presented, document.interventions) = (None, Vec::new()),
            Edit::OmitRemainingActions => {
                self.simulation.run_mut().omit_remaining_actions()?;
                self.continue_after(&[]);
            }
            Edit::AddBranch(branch) => {
                let interval = (branch.from, branch.until);
                self.simulation.run_mut().graft_after(
                    branch.kept_actions,
                    interval,
                    &branch.actions,
                    branch.name,
                )?;
                if let Some(found) = &branch.counterexample {
                    document.counterexample = CounterexampleReplay::new(self.run(), found);
                }
            }
            Edit::RenameBranch(branch, name) => {
                self.simulation.run_mut().rename_branch(branch, &name)?;
            }
            Edit::RemoveBranch(removed) => {
                self.simulation.run_mut().delete_branch(removed)?;
                // Branch ids are indices, so deleting a branch renumbers all later ones.
                self.close_compared_branch();
                document
                    .counterexample
                    .take_if(|replay| replay.branch == removed);
                if let Some(replay) = &mut document.counterexample {
                    replay.branch.0 -= u32::from(replay.branch > removed);
                }
            }
        }
        document.branches = self.run().to_tree().branches.into();
        Ok(Edited { document, notice })
    }

    /// Updates playback and the selection after `actions` were performed at the cursor. If the user
    /// had rewound, the run now continues from here, so the earlier position is forgotten.
    fn continue_after(&mut self, actions: &[Action]) {
        self.follow_fork();
        self.clear_request_choice();
        self.play_state.pace_mut().rest();
        self.play_state
            .release_hold_after(actions, self.simulation.panels());
        self.follow_actions(actions);
    }
}
