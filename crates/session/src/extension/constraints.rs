//! The restrictions that an extension places on the player. The defaults restrict nothing.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_run::MessageId;
use quorate_sim::scenario::file::Caption;
use quorate_view::stage::Layers;

use super::NamedControls;
use crate::playback::Stop;
use crate::{Hidden, Panel};

/// The limits within which the player plays and shows one run.
#[derive(Clone, Default)]
pub struct Constraints {
    /// A time that playback does not pass. Pausing there is up to the extension, and so is refusing
    /// to step or seek past it.
    pub stop: Option<Stop>,
    pub hidden: Hidden,
    pub hidden_layers: Layers,
    /// Whether `hidden_layers` alone decides if the phases beside a flowchart are shown. Otherwise they are
    /// also hidden until the user turns them on.
    pub decides_phases: bool,
    /// The sequence diagram leaves out what happened before this time.
    pub sequence_start: Micros,
    pub scenario: ScenarioKind,
    /// Whether a presenter's actions change the run directly instead of starting a what-if.
    pub acts_in_place: bool,
    /// The simulated time by which the run has shown the answer to the audience's question. A what-if drops
    /// the scheduled actions after that time.
    pub question_end: Option<Micros>,
    /// A sentence to add to the ending of a what-if.
    pub what_if_note: Option<String>,
    /// Whether the run belongs to the extension, as the run of a lesson does. Such a run does not become the
    /// user's [own sandbox](crate::Player::return_to_own_sandbox).
    pub is_borrowed: bool,
    /// Replaces the name of the run.
    pub name: Option<String>,
    /// Replaces the captions of the run.
    pub captions: Option<Rc<[Caption]>>,
    /// Overrides [`Player::is_live_demo`](crate::Player::is_live_demo).
    pub is_live_demo: Option<bool>,
    /// Whether the extension gives the clicker's forward button somewhere to go, besides the captions.
    pub has_stop_ahead: bool,
    /// Whether the extension gives the clicker's back button somewhere to go, besides the captions.
    pub has_stop_behind: bool,
    /// Whether the extension needs another frame even without input.
    pub is_busy: bool,
    pub chrome: Chrome,
}

impl Constraints {
    /// Returns `true` if the extension has not prepared the scenario, set a stop or set
    /// `acts_in_place`.
    pub(crate) fn leaves_user_free(&self) -> bool {
        self.scenario == ScenarioKind::Free && self.stop.is_none() && !self.acts_in_place
    }
}

/// Whether the extension has prepared the scenario, which limits how the player may adapt the user's actions
/// and playback.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub enum ScenarioKind {
    #[default]
    Free,
    /// The scenario was prepared for a purpose, even if nothing is scheduled in it.
    Prepared,
    /// Like `Prepared`, but the exact clients and timing matter. The player must apply the user's
    /// actions as they are, without adding or moving clients or turning off retries.
    Fixed,
}

/// An extension's changes to the user interface around the run, such as hiding buttons or pinning a panel.
#[derive(Clone, Copy, Default)]
pub struct Chrome {
    pub panel: PanelDefault,
    /// Whether something covers the stage, so that the keys that act on the cluster do nothing.
    pub covers_stage: bool,
    /// Whether a page takes the place of the run, so that the run's controls are left out.
    pub replaces_run: bool,
    /// The id of the section to mark in the top bar, if it is not the one for the view.
    pub section: Option<&'static str>,
    /// Whether the extension's own text says what happens, so that screen readers do not announce the status.
    pub narrates: bool,
    /// The only controls that the page has around the run. With `None`, it has all of them.
    pub controls: Option<&'static [Controls]>,
    /// Whether the run must play as it was prepared, so that manual mode offers nothing to deliver or fire.
    pub hides_manual_mode: bool,
    /// The controls that the instruction on screen tells the user to use.
    pub named_controls: NamedControls,
    /// Whether the audience is choosing among answers.
    pub offers_choices: bool,
    /// The node whose part the user plays, which is marked as theirs.
    pub played_node: Option<NodeId>,
    /// If set, the only message that is drawn.
    pub incoming_message: Option<MessageId>,
}

impl Chrome {
    pub fn offers(self, controls: Controls) -> bool {
        self.controls.is_none_or(|all| all.contains(&controls))
    }
}

/// A group of controls around the stage, with the status that they show.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Controls {
    /// The protocol, its sizes and the run's name, in the top bar.
    Cluster,
    /// The warning about the guarantees, in the top bar.
    Warning,
    /// The tools that inject and repair faults, and the switch for manual mode.
    Faults,
    /// The clients' Write and Read buttons.
    Requests,
    /// Play, the steps, the timeline and the speed. Without them, there is no bar below the stage.
    Playback,
    /// The layouts, the legend, and the side panel's tabs, status and clock.
    Details,
}

/// What the side panel shows until the user chooses a tab or selects something.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub enum PanelDefault {
    /// The current [`View`](crate::View) decides whether the panel is open.
    #[default]
    ByView,
    /// The panel shows the given tab, or is closed if that is `None`.
    Prepared(Option<Panel>),
    /// The panel shows only the given tab, and cannot be closed.
    Pinned(Panel),
}
