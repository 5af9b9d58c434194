//! What the user has open, as one value.
//!
//! A [`Document`] has everything that the user has chosen, and a [`Viewpoint`] says where in it they are
//! looking. Runs and panels are derived from the two. Undo, the browser's history and a reload all
//! keep a [`RestorePoint`] of both, and a link is made from one.
//!
//! | Path | What it keeps |
//! |---|---|
//! | Undo | One stack of restore points, each with the sandbox that Explore had then |
//! | Back | A restore point, that stack and the side panel for each history entry |
//! | Explore | The same for the user's own sandbox, while a lesson or an exercise is on screen |
//! | Reload | The same restore points as JSON. The undo steps for the user's actions are rebuilt from the branches |
//! | Link | What `link` takes from a restore point |
//!
//! Manual mode needs nothing here. Its switch, deliveries and timeouts are ordinary actions.

mod link;
pub(crate) mod undo;
mod viewpoint;

use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use quorate_protocol_api::params::Params;
use quorate_run::{BranchId, catalog};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::tree::{BranchAction, BranchTree, SavedBranch};
use serde::{Deserialize, Serialize};

use crate::Pane;
use crate::active_run::Intervention;
use crate::active_run::presets::{Preset, Presets};
use crate::extension::{ExtensionState, Relation};
use crate::files::OpenedScenario;
use crate::search::CounterexampleReplay;
pub(crate) use viewpoint::{Moment, RestorePoint, Viewpoint};

/// Everything that the user has chosen. The open document changes only through an [`Edit`](crate::Edit).
#[derive(Clone, Serialize, Deserialize)]
pub struct Document {
    pub(crate) run: RunId,
    pub origin: Origin,
    /// The scenario as its author wrote it, without any of the user's actions. Reset returns to it.
    pub(crate) scenario: Rc<Scenario>,
    /// The schedule of each branch, with the user's actions marked. Playback does not update the
    /// branches' end positions here. They are brought up to date when a [`RestorePoint`] is made.
    pub(crate) branches: Rc<[SavedBranch]>,
    /// The setup of the second pane, if two setups are compared.
    pub second: Option<Rc<Scenario>>,
    /// Parameters that were reset because they conflicted with a new number of nodes, and the pane
    /// that they belong to. Any other kind of edit clears them.
    ///
    /// They are restored if the number of nodes changes to one that they fit. Stepping through
    /// several sizes therefore gives the same result as typing the last one.
    pub(crate) displaced_params: (Pane, Params),
    /// The counterexample that was most recently added as a branch.
    pub(crate) counterexample: Option<CounterexampleReplay>,
    /// During a *what-if*, the state just before it began. A what-if is a presenter's experiment on
    /// a prepared run, such as killing a node that the audience asks about. Discarding it returns
    /// to this state.
    pub(crate) presented: Option<Rc<RestorePoint>>,
    /// What the presenter has done in the what-if, on any of its branches.
    #[serde(default)]
    pub(crate) interventions: Vec<Intervention>,
    pub extension: ExtensionState,
}

/// Where the scenario of a document comes from.
#[derive(Clone, Default, Serialize, Deserialize)]
pub enum Origin {
    /// The user or the extension has built the scenario.
    #[default]
    Custom,
    /// The built-in example or sandbox with this id.
    Preset(String),
    File(Rc<OpenedScenario>),
}

/// Identifies a run. Documents with the same id have the same scenario and may differ in their branches, so
/// one `Run` can show any of them.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(from = "u64")]
pub struct RunId(u64);

impl Document {
    /// Creates the document of a new run.
    pub fn new(scenario: impl Into<Rc<Scenario>>) -> Document {
        let scenario = scenario.into();
        let tree = BranchTree::from_scenario(Scenario::clone(&scenario));
        Document {
            run: RunId::unique(),
            origin: Origin::Custom,
            scenario,
            branches: tree.branches.into(),
            second: None,
            displaced_params: Default::default(),
            counterexample: None,
            presented: None,
            interventions: Vec::new(),
            extension: ExtensionState::default(),
        }
    }

    pub(crate) fn from_preset(preset: &Preset) -> Document {
        Document {
            origin: Origin::Preset(preset.id.to_owned()),
            second: preset.file.as_deref().and_then(compared_setup),
            ..Document::new(preset.scenario.clone())
        }
    }

    /// Records the file that the scenario comes from, and opens the comparison that it asks for.
    pub fn with_file(self, opened: OpenedScenario) -> Document {
        Document {
            second: compared_setup(&opened.file),
            origin: Origin::File(Rc::new(opened)),
            ..self
        }
    }

    /// Returns the document of a new run of the same scenario, without the user's actions.
    pub(crate) fn restarted(&self) -> Document {
        Document {
            origin: self.origin.clone(),
            second: self.second.clone(),
            extension: self.extension.inherited(Relation::Restart),
            ..Document::new(self.scenario.clone())
        }
    }

    /// Returns the document of a new run of `scenario`, which keeps this document's comparison and
    /// inherits its extension state.
    pub fn variant(&self, scenario: Scenario) -> Document {
        let relation = if scenario.protocol == self.scenario.protocol {
            Relation::Variant
        } else {
            Relation::Unrelated
        };
        Document {
            second: self.second.clone(),
            extension: self.extension.inherited(relation),
            ..Document::new(scenario)
        }
    }

    /// Returns this document with a single branch whose schedule is `actions`. They come from a run of
    /// `protocol`. If that is not this document's protocol, actions that override a rule are left out.
    pub fn with_actions(self, actions: &[BranchAction], protocol: &str) -> Document {
        let mut trunk = self.branches[0].clone();
        trunk.schedule = actions.to_vec();
        if protocol != self.scenario.protocol {
            let is_override = |action| matches!(action, Action::OverrideRule { .. });
            let mut starts_group = false;
            trunk.schedule.retain_mut(|entry| {
                entry.grouped_with_previous &= !starts_group;
                let is_kept = !is_override(entry.timed_action.action);
                starts_group = !is_kept && !entry.grouped_with_previous;
                is_kept
            });
        }
        let branches = Rc::new([trunk]);
        Document { branches, ..self }
    }

    /// Returns the scenario with all its branches, of which `active` is the current one.
    pub(crate) fn tree(&self, active: BranchId) -> BranchTree {
        BranchTree {
            active: active.0 as usize,
            branches: self.branches.to_vec(),
            ..BranchTree::from_scenario(Scenario::clone(&self.scenario))
        }
    }
}

/// Returns the setup that a file asks to show beside its own.
fn compared_setup(file: &ScenarioFile) -> Option<Rc<Scenario>> {
    catalog::by_id(file.compare_with.as_deref()?).map(Rc::new)
}

impl Origin {
    /// Returns the scenario file that provides the title, description and captions, if there is
    /// one.
    pub(crate) fn file(&self, presets: &Presets) -> Option<Rc<ScenarioFile>> {
        match self {
            Origin::Custom => None,
            Origin::Preset(id) => presets.by_id(id)?.file.clone(),
            Origin::File(opened) => Some(opened.file.clone()),
        }
    }
}

static NEXT_RUN_ID: AtomicU64 = AtomicU64::new(0);

impl RunId {
    fn unique() -> RunId {
        RunId(NEXT_RUN_ID.fetch_add(1, Ordering::Relaxed))
    }
}

/// Restores an id that was saved before the page was reloaded. As a side effect, all new runs get higher ids.
impl From<u64> for RunId {
    fn from(id: u64) -> RunId {
        NEXT_RUN_ID.fetch_max(id.saturating_add(1), Ordering::Relaxed);
        RunId(id)
    }
}
