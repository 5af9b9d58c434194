//! Intents: user commands as plain data. Every click, key press and text edit reaches the session
//! as an [`Intent`].

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::localized::{Say, Words};
use quorate_course::lesson::Place;
use quorate_render::interaction::hit::Target;
use quorate_run::view_model::{BranchId, MessageNo};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Layout;
use serde::{Deserialize, Serialize};

use crate::course::coding::ExerciseIntent;
use crate::course::lecture_store::LectureIntent;
use crate::files::FilesIntent;
use crate::intersection::OverlapIntent;
use crate::playback::speed::Speed;
use crate::search::HuntIntent;
use crate::share::ShareIntent;

/// The object that the inspector shows and that commands apply to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Selection {
    #[default]
    Nothing,
    Node(NodeId),
    Client(ClientId),
    Link(Peer, Peer),
    Message(MessageNo),
    /// The nodes selected for one side of a partition.
    Nodes(NodeSet),
}

impl From<Option<Target>> for Selection {
    fn from(target: Option<Target>) -> Selection {
        match target {
            None => Selection::Nothing,
            Some(Target::Node(node)) => Selection::Node(node),
            Some(Target::Client(client)) => Selection::Client(client),
            Some(Target::Link(a, b)) => Selection::Link(a, b),
            Some(Target::Message(no)) => Selection::Message(no),
        }
    }
}

impl Selection {
    /// Returns the nodes selected so far for a partition.
    pub fn nodes(self) -> NodeSet {
        match self {
            Selection::Nodes(nodes) => nodes,
            Selection::Node(node) => NodeSet::EMPTY.with(node),
            _ => NodeSet::EMPTY,
        }
    }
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
    pub fn word(self) -> &'static str {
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

/// The top-level views of the app.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum View {
    /// A lesson next to the cluster.
    #[default]
    Learn,
    /// Free experimentation, with all tools and panels.
    Explore,
    /// A full-screen view for a projector.
    Present,
}

impl View {
    pub const ALL: [View; 3] = [View::Learn, View::Explore, View::Present];

    /// Returns the identifier used in URLs and DOM attributes.
    pub fn word(self) -> &'static str {
        match self {
            View::Learn => "learn",
            View::Explore => "explore",
            View::Present => "present",
        }
    }
}

/// A side panel or the toolbar menu.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Panel {
    /// The description of the run.
    About,
    Promises,
    Settings,
    /// Formulas compared with Monte Carlo runs, starting at the experiment with this index.
    Numbers(usize),
    Menu,
}

/// A tool that is applied to the next node or link the user selects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Arm {
    Kill,
    Cut,
}

/// One of the two runs in a comparison.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Side {
    #[default]
    First,
    Second,
}

/// A dialog or feature opened by a toolbar button or a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tool {
    /// The library of lessons, protocols and known failures.
    Library,
    /// Toggles the comparison with a second run.
    Compare,
    /// Copies a link to the current position in the run.
    Share,
    /// The dialog for embedding the run in slides.
    Slides,
    /// Toggles the large space-time diagram.
    Diagram,
    /// The import and export dialog.
    Files,
    Branches,
    /// The counterexample search.
    Hunt,
    /// The list of keyboard shortcuts.
    Help,
}

/// A command to the session, usually from the user.
#[derive(Clone, PartialEq, Debug)]
pub enum Intent {
    Select(Selection),
    /// Applies an action, such as a fault or a request, to the cluster.
    Act(Action),
    /// Applies several actions as one undo step.
    ActTogether(Vec<Action>),
    TogglePlay,
    Play(bool),
    StepOn,
    StepBack,
    GoToStart,
    GoToEnd,
    GoToTime(Micros),
    GoToStep(u64),
    /// Seeks to the response to a client's request and selects the message that carried it.
    ShowAnswer(ClientId, u32),
    Lane(BranchId),
    Lanes(LaneIntent),
    Undo,
    Redo,
    Layout(Layout),
    /// Enters or leaves the mode in which nodes are selected for a partition.
    Splitting(bool),
    /// Applies a tool to the selection, or else to the next object selected.
    Arm(Arm),
    Disarm,

    /// Partitions the selected nodes from the others.
    CutOff,
    /// Makes a client write a value that has not been written yet.
    RequestNext,
    /// Selects the next or previous link of the selected node.
    NextLink {
        back: bool,
    },
    /// Selects the next or previous message in flight.
    NextMessage {
        back: bool,
    },
    Speed(Speed),
    /// Sets whether the playback speed adapts to the activity in the run.
    AutoPace(bool),
    Language(Lang),
    /// Sets the language for this visit without saving it, as a link does.
    LanguageForNow(Lang),
    Theme(Theme),
    View(View),
    Panel(Option<Panel>),
    PullUp(bool),
    /// Blacks out the presentation, or shows it again.
    Black(bool),
    CloseHelp,
    CloseLibrary,
    Use(Tool),
    Files(FilesIntent),
    Share(ShareIntent),
    /// Opens the program editor with the user's last program.
    BeginProgram,
    /// Reports the current contents of the program editor.
    Write(Rc<str>),
    Exercise(ExerciseIntent),
    /// Starts a new run from this scenario. Rejected if its parameters are invalid.
    Reopen(Rc<Scenario>),
    /// Opens a run that illustrates the named real system.
    Example(&'static Words, Rc<Scenario>),
    /// Disables (`true`) or re-enables the protocol rule with this id.
    BreakRule(&'static str, bool),
    /// Restarts the run without the user's actions.
    StartAfresh,
    /// Returns to the run that the current one replaced.
    TakeBackReopen,
    /// Selects an object in one of two compared runs and points the panels at that run.
    SelectOn(Side, Selection),
    /// Applies a settings change to one of two compared runs.
    SetUp(Side, Box<Intent>),
    /// Notifies the user that a new version of the app is ready.
    TellOfUpdate,
    /// Reloads into the new version.
    TakeUpdate,
    CloseToast(u32),
    /// Shows an error toast.
    Refuse(Say),
    Learn(LearnIntent),
    Lecture(LectureIntent),
    Hunt(HuntIntent),
    Overlap(OverlapIntent),
    /// Returns to the intro.
    Welcome,
}

/// A command in the branches dialog.
#[derive(Clone, PartialEq, Debug)]
pub enum LaneIntent {
    Close,
    /// Starts editing a branch's name, or cancels with `None`.
    Naming(Option<BranchId>),
    Rename(BranchId, String),
    Remove(BranchId),
    /// Restores the most recently deleted branch.
    BringBack,
    Compare(BranchId),
}

/// A command for navigating lessons and lectures.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LearnIntent {
    /// Answers the question with the option at this index.
    Guess(usize),
    /// Reveals the answer without guessing.
    Tell,
    /// Skips ahead to the question or, once it is answered, to where the answer is visible.
    Skip,
    /// Plays to the next caption.
    Caption,
    /// Advances to the next step or lesson.
    Next,
    /// The clicker's forward button: to the question, then the answer, then the next step.
    Forward,
    /// The clicker's back button: to the start of the step, then to the previous step.
    Back,
    /// Plays a built-in lesson step from its start.
    GoTo(Place),
    /// Discards the user's changes and returns to the prepared run.
    Return,
    /// Starts a generated review quiz.
    Again,
    /// Starts the lesson's challenge with this index.
    Task(usize),
    /// Lets the model checker attempt the current challenge.
    GiveUp,
    /// Presents the built-in lecture, optionally shortened to this many minutes.
    Lecture(Option<u32>),
    /// Handles Escape in a presentation by explaining how to end it.
    Stay,
    /// Goes to the lecture slide or lesson step with this index.
    Moment(usize),
    /// Opens or closes the list of slides.
    List(bool),
    /// Appends a digit to the slide number being typed.
    Digit(usize),
    Speaker,
}
