//! Default key bindings. Every command can be reached from the keyboard.

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeId;
use quorate_core::{key, say};
use quorate_sim::action::Action;

use super::commands;
use crate::course::lecture_store::LectureIntent;
use crate::course::lesson::LessonState;
use crate::intersection::OverlapIntent;
use crate::playback::speed::Pace;
use crate::{ActiveRun, Arm, Intent, LearnIntent, PointerMode, Selection, Tool, View};

/// The rows of the keyboard help dialog: key labels and their description.
pub const SHEET: &[(&[&str], TextKey)] = &[
    (&["Space"], key!("keys.play")),
    (&["←", "→"], key!("keys.step")),
    (&["Home", "End"], key!("keys.ends")),
    (&["[", "]"], key!("keys.speed")),
    (&["A"], key!("keys.pace")),
    (&["Z", "⇧ Z"], key!("keys.undo")),
    (&["1", "…", "9"], key!("keys.select")),
    (&["K"], key!("keys.kill")),
    (&["P"], key!("keys.pause")),
    (&["I"], key!("keys.isolate")),
    (&["S"], key!("keys.split")),
    (&["N", "⇧ N"], key!("keys.link")),
    (&["X"], key!("keys.cut")),
    (&["M", "⇧ M"], key!("keys.message")),
    (&["H"], key!("keys.heal")),
    (&["R"], key!("keys.request")),
    (&["G"], key!("keys.layout")),
    (&["C"], key!("keys.compare")),
    (&["D"], key!("keys.diagram")),
    (&["E"], key!("keys.files")),
    (&["O"], key!("keys.overlap")),
    (&["V"], key!("keys.branches")),
    (&["Q"], key!("header.share")),
    (&["F"], key!("bar.present")),
    (&["W"], key!("lecture.keep_hint")),
    (&["⇧ W"], key!("lecture.title")),
    (&["/"], key!("bar.library")),
    (&["B"], key!("tools.hunt")),
    (&["L"], key!("keys.language")),
    (&["T"], key!("keys.theme")),
    (&["PgUp", "PgDn"], key!("keys.clicker")),
    (&["3", "Enter"], key!("keys.moment")),
    (&["G"], key!("keys.moments")),
    (&["N"], key!("keys.speaker")),
    (&["Backspace"], key!("keys.prepared")),
    (&["B"], key!("keys.black")),
    (&["⇧ Esc"], key!("keys.end")),
    (&["?"], key!("keys.help")),
    (&["Esc"], key!("keys.escape")),
];

/// Maps a lower-case key to an intent when no overlay or presentation claims it.
pub(crate) fn default_binding(
    key: &str,
    shift: bool,
    lesson: LessonState,
    pace: Pace,
) -> Option<Intent> {
    let stage = lesson.stage();
    let cluster = &stage.shown.stage;
    let is_partitioning = stage.pointer.is_partitioning();
    let node = match stage.selection {
        Selection::Node(node) => Some(node),
        _ => None,
    };
    Some(match key {
        " " => Intent::TogglePlay,
        "arrowright" | "pagedown" => Intent::StepOn,
        "arrowleft" | "pageup" => Intent::StepBack,
        "home" => Intent::GoToStart,
        "end" => Intent::GoToEnd,
        "[" => Intent::Speed(pace.speed.slower()),
        "]" => Intent::Speed(pace.speed.faster()),
        "a" => Intent::AutoPace(!pace.automatic),
        "z" if shift => Intent::Redo,
        "z" => Intent::Undo,
        "k" => Intent::Arm(Arm::Kill),
        "p" => act_on_node(node.and_then(|node| commands::pause(cluster, node))),
        "i" => act_on_node(node.map(Action::Isolate)),
        "s" => Intent::Splitting(!is_partitioning),
        "enter" | "x" if is_partitioning => Intent::CutOff,
        "x" => Intent::Arm(Arm::Cut),
        "n" => Intent::NextLink { back: shift },
        "m" => Intent::NextMessage { back: shift },
        "h" => Intent::ActTogether(commands::heal_all(cluster)),
        "/" => Intent::Use(Tool::Library),
        "r" => Intent::RequestNext,
        "g" => Intent::Layout(cluster.layout_after(stage.layout)),
        "b" => Intent::Use(Tool::Hunt),
        "c" => Intent::Use(Tool::Compare),
        "v" => Intent::Use(Tool::Branches),
        "d" => Intent::Use(Tool::Diagram),
        "e" => Intent::Use(Tool::Files),
        "o" => Intent::Overlap(OverlapIntent::OfRun(0)),
        "f" if lesson.view() == View::Present => Intent::View(View::Learn),
        "f" => Intent::View(View::Present),
        "q" => Intent::Use(Tool::Share),
        "w" if shift => Intent::Lecture(LectureIntent::Open(true)),
        "w" => Intent::Lecture(LectureIntent::Keep),
        _ => return digit_binding(key, lesson),
    })
}

/// Escape leaves the innermost mode.
pub(crate) fn escape_binding(
    stage: &ActiveRun,
    has_diagram: bool,
    has_panel: bool,
) -> Option<Intent> {
    Some(match stage.pointer {
        PointerMode::Partition => Intent::Splitting(false),
        PointerMode::Armed(_) => Intent::Disarm,
        PointerMode::Select if has_diagram => Intent::Use(Tool::Diagram),
        PointerMode::Select if has_panel => Intent::Panel(None),
        PointerMode::Select if stage.selection == Selection::Nothing => return None,
        PointerMode::Select => Intent::Select(Selection::Nothing),
    })
}

/// A digit answers an open question, or else selects a node.
fn digit_binding(key: &str, lesson: LessonState) -> Option<Intent> {
    let stage = lesson.stage();
    let digit: u8 = key.parse().ok().filter(|digit| (1..=9).contains(digit))?;
    if stage.pointer.armed().is_none() && usize::from(digit) <= lesson.option_count() {
        return Some(Intent::Learn(LearnIntent::Guess(usize::from(digit) - 1)));
    }
    let node = NodeId(digit - 1);
    if node.index() >= stage.shown.stage.nodes.len() {
        return None;
    }
    Some(Intent::Select(match stage.selection {
        _ if !stage.pointer.is_partitioning() => Selection::Node(node),
        Selection::Nodes(nodes) if nodes.contains(node) => Selection::Nodes(nodes.without(node)),
        selection => Selection::Nodes(selection.nodes().with(node)),
    }))
}

fn act_on_node(action: Option<Action>) -> Intent {
    action.map_or_else(|| Intent::Refuse(say!("toast.choose_node")), Intent::Act)
}
