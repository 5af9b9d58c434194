//! Intents: user commands as plain data. Every click, key press and text edit reaches the session
//! as an [`Intent`].

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Key, RequestId};
use quorate_render::interaction::hit::HitTarget;
use quorate_run::{BranchId, MessageId};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;
use serde::{Deserialize, Serialize};

use crate::active_run::setup::Environment;
use crate::download::DownloadIntent;
use crate::extension::ExtensionIntent;
use crate::files::FilesIntent;
use crate::jobs::{JobId, JobResult};
use crate::playback::speed::Speed;
use crate::search::SearchIntent;
use crate::share::{ShareIntent, ShareTab};
use crate::startup::Query;

/// The object that the inspector shows and that commands apply to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Selection {
    #[default]
    Nothing,
    Node(NodeId),
    Client(ClientId),
    Link(Endpoint, Endpoint),
    Message(MessageId),
    /// The nodes selected for one side of a partition.
    Nodes(NodeSet),
}

impl From<Option<HitTarget>> for Selection {
    fn from(target: Option<HitTarget>) -> Selection {
        match target {
            None => Selection::Nothing,
            Some(HitTarget::Node(node)) => Selection::Node(node),
            Some(HitTarget::Client(client)) => Selection::Client(client),
            Some(HitTarget::Link(a, b)) => Selection::Link(a, b),
            Some(HitTarget::Message(id)) => Selection::Message(id),
        }
    }
}

impl Selection {
    /// Returns the selected node or client.
    pub fn endpoint(self) -> Option<Endpoint> {
        match self {
            Selection::Node(node) => Some(node.into()),
            Selection::Client(client) => Some(client.into()),
            _ => None,
        }
    }

    /// Returns the nodes selected so far for a partition.
    pub fn nodes(self) -> NodeSet {
        match self {
            Selection::Nodes(nodes) => nodes,
            Selection::Node(node) => NodeSet::EMPTY.with(node),
            _ => NodeSet::EMPTY,
        }
    }
}

/// A drop-down menu.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MenuId {
    Main,
    /// The controls that are rarely needed, and those for which the bar has no room.
    Toolbar,
    /// The commands that change the members of the cluster.
    Members,
    /// The main protocols.
    Protocols,
    /// The protocols that [`MenuId::Protocols`] leaves out.
    MoreProtocols,
    /// The actions on the selected node.
    Node,
}

/// The color theme.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Theme {
    /// Follows the system setting.
    #[default]
    Auto,
    Light,
    Dark,
}

impl Theme {
    pub const ALL: [Theme; 3] = [Theme::Auto, Theme::Light, Theme::Dark];

    /// Returns the identifier used in DOM attributes and browser storage.
    pub fn id(self) -> &'static str {
        match self {
            Theme::Auto => "auto",
            Theme::Light => "light",
            Theme::Dark => "dark",
        }
    }

    pub fn next(self) -> Theme {
        match self {
            Theme::Auto => Theme::Light,
            Theme::Light => Theme::Dark,
            Theme::Dark => Theme::Auto,
        }
    }
}

/// The top-level screens of the app. They are unrelated to the stage's layouts and to the `view` crate.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum View {
    /// The cluster without tools, beside the extension's text, such as a step of a lesson. URLs call it
    /// "learn".
    #[default]
    Guided,
    /// Free experimentation, with all tools and panels.
    Explore,
    /// A full-screen view for a projector.
    Present,
}

impl View {
    pub const ALL: [View; 3] = [View::Guided, View::Explore, View::Present];

    /// Returns the top-level view that a URL names with `?view=learn`, `?view=explore` or `?view=present`.
    pub fn from_query(query: &Query) -> Option<View> {
        let name = query.get("view")?;
        View::ALL.into_iter().find(|view| view.id() == name)
    }

    /// Returns the identifier used in URLs and DOM attributes.
    pub fn id(self) -> &'static str {
        match self {
            View::Guided => "learn",
            View::Explore => "explore",
            View::Present => "present",
        }
    }
}

/// A tab of the side panel.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Panel {
    /// The sequence diagram.
    Sequence,
    /// The state of the selection, and the rules behind its latest step.
    Inspect,
    /// The guarantees, the client history and the model checker.
    Check,
    /// The description of the run and its settings.
    Settings,
    /// A panel of the extension, by its name and the index of its first page. It has no tabs.
    Extension(&'static str, usize),
}

/// A tool that is applied to each node or link that the user clicks, until it is dismissed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PendingTool {
    /// Kills or restarts a node.
    Kill,
    /// Makes a node vote no, or yes again.
    VoteNo,
    /// Cuts or heals a link.
    Cut,
    /// Makes a node Byzantine.
    Equivocate,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestKind {
    Write,
    Read,
}

/// A request that is sent once the user has chosen its replicas.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RequestDraft {
    pub client: ClientId,
    pub kind: RequestKind,
}

/// One of the two runs in a side-by-side comparison.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Pane {
    #[default]
    First,
    Second,
}

/// A dialog or feature opened by a toolbar button or a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tool {
    /// Shows or hides a second run beside the current one.
    Compare,
    Share(ShareTab),
    Branches,
    /// The counterexample search.
    Search,
    /// The list of keyboard shortcuts.
    Help,
    /// The explanation of the marks on screen.
    Legend,
}

/// A command to the session, usually from the user.
#[derive(Clone, PartialEq, Debug)]
pub enum Intent {
    Select(Selection),
    /// Selects a node and opens its menu. An active tool or manual mode gives the click another meaning.
    ClickNode(NodeId),
    /// Shows the selected object in the side panel's Inspect tab, for as long as it stays selected.
    InspectSelection,
    /// Chooses the node to which the next request is sent, or leaves that to its client again with `None`.
    ChooseRecipient(Option<NodeId>),
    /// Applies an action, such as a fault or a request, to the cluster.
    ApplyAction(Action),
    /// Applies several actions as one undo step.
    ApplyActions(Vec<Action>),
    /// Does what the [main button](crate::MainButton) currently offers. Meant for the space bar.
    ///
    /// The button itself sends the intent that matches its label. If playback has stopped since the
    /// label was drawn, a toggle would do the opposite of what the user clicked.
    TogglePlay,
    /// Starts (`true`) or pauses playback.
    Play(bool),
    StepForward,
    StepBack,
    GoToStart,
    GoToEnd,
    GoToTime(Micros),
    /// Moves the cursor to just after this many simulation events of the focused run.
    GoToStep(u64),
    /// Stops simulating towards a distant position, such as that of a link.
    CancelReplay,
    /// Seeks to the response to a request, and selects its message. The payload is the client and the request's
    /// number.
    ShowResponse(ClientId, u32),
    SwitchBranch(BranchId),
    Branches(BranchIntent),
    Undo,
    Redo,
    Layout(LayoutName),
    /// Puts a request in the spotlight. If it has taken effect or ended, this rewinds the run to that moment.
    ShowRequest(RequestId),
    /// Restores playback as it was before the first [`Intent::ShowRequest`].
    ReturnToPresent,
    /// Enters (`true`) or leaves the mode in which nodes are selected for a partition.
    PartitionMode(bool),
    /// Activates a tool, or deactivates it if it is active.
    ArmTool(PendingTool),
    DisarmTool,
    /// Partitions the selected nodes from the others.
    PartitionSelection,
    /// Chooses the key that clients write and read, and outlines its replicas.
    SelectKey(Key),
    /// Makes a client write a value that has not been written yet.
    Write(ClientId),
    /// Makes a client read the key that [`Intent::Write`] writes.
    Read(ClientId),
    /// Writes a new value from the selected client, or through the selected node from a client that can reach it.
    WriteNextValue,
    /// Enters the mode in which nodes are selected as the replicas of a request, or leaves it with `None`.
    ChooseReplicas(Option<RequestDraft>),
    /// Sends the request that [`Intent::ChooseReplicas`] has drafted to the selected nodes.
    SendToSelection,
    /// Selects the next or previous link of the selected node.
    NextLink {
        backwards: bool,
    },
    /// Selects the next or previous message in flight.
    NextMessage {
        backwards: bool,
    },
    Speed(Speed),
    /// Sets whether the playback speed adapts to the activity in the run.
    AutoSpeed(bool),
    Language(Lang),
    /// Sets the language for this visit without saving it, as a link does.
    OverrideLanguage(Lang),
    Theme(Theme),
    /// Sets whether keys that type a character are shortcuts.
    CharacterShortcuts(bool),
    /// Sets whether a request's phases are listed beside a flowchart, unless the extension decides that.
    ShowPhases(bool),
    View(View),
    /// Opens the side panel on the given tab, or closes the panel with `None`.
    Panel(Option<Panel>),
    /// Opens a menu, or closes the open one with `None`. Any other intent also closes it.
    Menu(Option<MenuId>),
    /// Blacks out the presentation (`true`), or shows it again.
    Blackout(bool),
    /// Closes the help or the legend.
    CloseHelp,
    OpenTool(Tool),
    Files(FilesIntent),
    Share(ShareIntent),
    /// Starts a new run from this scenario. Rejected if its parameters are invalid.
    OpenScenario(Rc<Scenario>),
    /// Opens the preset with this id, with its layout, captions and description.
    OpenPreset(&'static str),
    /// Plays the [tour](crate::playback::tour) of a prepared run again.
    ReplayTour,
    /// Ends the automatic, caption-by-caption playback of a prepared run, and lets the user take over.
    LeaveTour,
    /// Switches to the protocol with this id. This intent and the next six are the
    /// [changes of the setup](crate::active_run::setup).
    OpenSandbox(&'static str),
    /// Switches to a mode of a protocol. The payload is the id of the protocol and that of the mode's preset.
    OpenMode(&'static str, &'static str),
    /// Sets a numeric parameter, such as `nodes`, `read` or `write`.
    SetParam(&'static str, u32),
    /// Sets a parameter to one of its options, or a switch to `yes` or `no`.
    SetChoice(&'static str, &'static str),
    /// Sets a parameter to a text that the user has typed.
    SetText(&'static str, String),
    /// Disables (`true`) or re-enables the protocol rule with this id.
    DisableRule(&'static str, bool),
    SetEnvironment(Environment),
    /// Restarts the run without the user's actions.
    ResetRun,
    /// Selects one pane of a comparison, and then applies the intent.
    InPane(Pane, Box<Intent>),
    /// Notifies the user that a new version of the app is ready.
    UpdateAvailable,
    /// Reloads into the new version.
    InstallUpdate,
    Download(DownloadIntent),
    /// Reports the result of a background job, or of one slice of a resumable job.
    JobEnded(JobId, Box<JobResult>),
    /// Closes the toast with this id.
    CloseToast(u32),
    /// Shows an error toast.
    ShowError(LocalizedMsg),
    Present(PresentIntent),
    Search(SearchIntent),
    /// Opens the home screen: the default sandbox with an introductory write, as on a first visit.
    GoHome,
    /// A command for the extension.
    Extension(Rc<dyn ExtensionIntent>),
}

impl Intent {
    /// Returns `true` if the intent is a background notification, such as a finished download, or
    /// only closes a toast. Such an intent does not close the open menu, dismiss a toast or cancel
    /// the stop that playback is heading for.
    pub fn is_incidental(&self) -> bool {
        matches!(
            self,
            Intent::Download(_)
                | Intent::JobEnded(..)
                | Intent::UpdateAvailable
                | Intent::CloseToast(_)
        )
    }
}

/// A command in the branches dialog.
#[derive(Clone, PartialEq, Debug)]
pub enum BranchIntent {
    Close,
    /// Starts editing a branch's name, or cancels with `None`.
    EditName(Option<BranchId>),
    Rename(BranchId, String),
    Remove(BranchId),
    Compare(BranchId),
}

/// A command for stepping through a presentation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PresentIntent {
    /// The clicker's forward button.
    Forward,
    /// The clicker's back button.
    Back,
    /// Discards a what-if and returns to the prepared run. Without a what-if, goes to the start of the run.
    DiscardChanges,
    /// Handles Escape in a presentation by explaining how to end it.
    ShowExitHint,
}
