//! What a person may want, in data: whatever is pressed, typed or said sends one of these.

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

/// What the inspector shows and commands apply to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Selection {
    #[default]
    Nothing,
    Node(NodeId),
    Client(ClientId),
    Link(Peer, Peer),
    Message(MessageNo),
    /// Several nodes, chosen to be split off.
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
    /// The nodes chosen so far for a split.
    pub fn nodes(self) -> NodeSet {
        match self {
            Selection::Nodes(nodes) => nodes,
            Selection::Node(node) => NodeSet::EMPTY.with(node),
            _ => NodeSet::EMPTY,
        }
    }
}

/// Light, dark, or as the system is.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Theme {
    #[default]
    Auto,
    Light,
    Dark,
}

impl Theme {
    pub const ALL: [Theme; 3] = [Theme::Auto, Theme::Light, Theme::Dark];

    /// A word for attributes and the browser's storage; never shown.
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

/// The views of the one page.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum View {
    /// A lesson beside the stage.
    #[default]
    Learn,
    /// The tools, and whatever one wants to know.
    Explore,
    /// For a projector.
    Present,
}

impl View {
    pub const ALL: [View; 3] = [View::Learn, View::Explore, View::Present];

    /// A word for addresses and attributes; never shown.
    pub fn word(self) -> &'static str {
        match self {
            View::Learn => "learn",
            View::Explore => "explore",
            View::Present => "present",
        }
    }
}

/// What is opened beside the stage, or from the bar.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Panel {
    /// What the run is about.
    About,
    Promises,
    Settings,
    /// Formulas beside many runs, from this question on.
    Numbers(usize),
    Menu,
}

/// A tool that waits for what it is to be used on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Arm {
    Kill,
    Cut,
}

/// Which of two runs, when two are compared.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Side {
    #[default]
    First,
    Second,
}

/// What a button or a key opens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tool {
    /// Opens lessons, protocols and known failures.
    Library,
    /// Begins or ends comparing this run with a second one.
    Compare,
    /// Copies a link to this very moment.
    Share,
    /// Shows how a run comes into slides.
    Slides,
    /// Opens or closes the large space-time diagram.
    Diagram,
    /// Shows the sheet of files.
    Files,
    /// Opens the sheet of branches.
    Branches,
    /// Asks whether this run can break.
    Hunt,
    /// Opens the sheet of keys.
    Help,
}

/// Something a person wants.
#[derive(Clone, PartialEq, Debug)]
pub enum Intent {
    Select(Selection),
    Act(Action),
    /// Several in one go.
    ActTogether(Vec<Action>),
    TogglePlay,
    Play(bool),
    StepOn,
    StepBack,
    GoToStart,
    GoToEnd,
    GoToTime(Micros),
    GoToStep(u64),
    /// Goes to where a client got its answer, and shows the message that brought it.
    ShowAnswer(ClientId, u32),
    Lane(BranchId),
    Lanes(LaneIntent),
    Undo,
    Redo,
    Layout(Layout),
    /// Choosing nodes for a split begins or ends.
    Splitting(bool),
    /// Uses a tool on what is chosen, or on what is chosen next.
    Arm(Arm),
    Disarm,

    /// Chosen nodes are cut off from the others.
    CutOff,
    /// A client asks for the next write that has not been asked for yet.
    RequestNext,
    /// Chooses the next link of the chosen node, or the one before.
    NextLink {
        back: bool,
    },
    /// Chooses the next message under way, or the one before.
    NextMessage {
        back: bool,
    },
    Speed(Speed),
    /// Whether the pace follows what happens.
    AutoPace(bool),
    Language(Lang),
    /// A link's language, which is not kept.
    LanguageForNow(Lang),
    Theme(Theme),
    View(View),
    Panel(Option<Panel>),
    /// Whether the line of time is pulled up.
    PullUp(bool),
    /// Makes the screen black, or shows it again.
    Black(bool),
    CloseHelp,
    CloseLibrary,
    Use(Tool),
    Files(FilesIntent),
    Share(ShareIntent),
    /// Somebody wants to write a program.
    BeginProgram,
    /// Somebody has written this program so far.
    Write(Rc<str>),
    /// What one does with the task for which one writes it.
    Exercise(ExerciseIntent),
    /// Starts anew from a changed scenario; refused when its parameters do not fit together.
    Reopen(Rc<Scenario>),
    /// Opens a run that shows what a real system of this name does.
    Example(&'static Words, Rc<Scenario>),
    /// Breaks a rule on purpose, or keeps it again.
    BreakRule(&'static str, bool),
    /// Starts anew without anything that was done by hand.
    StartAfresh,
    /// Goes back to the run before the last `Reopen`.
    TakeBackReopen,
    /// Chooses something on one of two stages, and that side for the panels.
    SelectOn(Side, Selection),
    /// A change of the settings of one side.
    SetUp(Side, Box<Intent>),
    /// Says that a new version of the page is ready, or takes it.
    TellOfUpdate,
    TakeUpdate,
    CloseToast(u32),
    /// What was asked for cannot be done, and why.
    Refuse(Say),
    Learn(LearnIntent),
    Lecture(LectureIntent),
    Hunt(HuntIntent),
    Overlap(OverlapIntent),
    /// Back to what a first visitor meets.
    Welcome,
}

/// What a person does with branches, besides going to them.
#[derive(Clone, PartialEq, Debug)]
pub enum LaneIntent {
    Close,
    /// Begins or ends to change a name.
    Naming(Option<BranchId>),
    Rename(BranchId, String),
    Remove(BranchId),
    /// Brings back the one that was deleted last.
    BringBack,
    Compare(BranchId),
}

/// What a person does with the lessons.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LearnIntent {
    /// Answers the question with its nth option.
    Guess(usize),
    /// Wants the answer without guessing.
    Tell,
    /// Goes to where the answer can be seen.
    Skip,
    /// Plays on to the next caption.
    Caption,
    /// Goes on to the next beat or lesson.
    Next,
    /// What a clicker asks for: to the question, to the answer, to the next beat.
    Forward,
    /// And back: to the beginning of the beat, then to the one before.
    Back,
    /// Plays a beat from its beginning.
    GoTo(Place),
    /// Back from what one did on one's own.
    Return,
    /// Asks two old questions with new numbers.
    Again,
    /// Takes over the run of the lesson's nth task, from its beginning.
    Task(usize),
    /// Has the search try what cannot be done.
    GiveUp,
    /// Begins the ready-made lecture, on the wall: the whole, or the version for so many minutes.
    Lecture(Option<u32>),
    /// Says how a lecture is ended: Escape does not do it.
    Stay,
    /// Goes to the nth moment of the lecture, or beat of the lesson.
    Moment(usize),
    /// Opens or closes the list of moments.
    List(bool),
    /// A digit of the moment that one wants.
    Digit(usize),
    /// Opens the speaker's window.
    Speaker,
}
