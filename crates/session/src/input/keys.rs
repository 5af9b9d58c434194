//! Default key bindings. Every command can be reached from the keyboard.

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeId;
use quorate_core::{key, msg};
use quorate_sim::action::Action;

use super::commands;
use crate::course::lecture_store::LectureIntent;
use crate::intersection::IntersectionIntent;
use crate::playback::speed::SpeedControl;
use crate::{ActiveRun, Intent, LearnIntent, PendingTool, PointerMode, Selection, Tool, View};

/// The rows of the keyboard help dialog: key labels and their description.
pub const SHORTCUTS: &[(&[&str], TextKey)] = &[
    (&["Space"], key!("keys.play")),
    (&["←", "→"], key!("keys.step")),
    (&["Home", "End"], key!("keys.start_or_end")),
    (&["[", "]"], key!("keys.speed")),
    (&["A"], key!("keys.auto_speed")),
    (&["Z", "⇧ Z"], key!("keys.undo")),
    (&["1", "…", "9"], key!("keys.select")),
    (&["K"], key!("keys.kill")),
    (&["P"], key!("keys.pause")),
    (&["I"], key!("keys.isolate")),
    (&["S"], key!("keys.partition")),
    (&["N", "⇧ N"], key!("keys.link")),
    (&["X"], key!("keys.cut")),
    (&["M", "⇧ M"], key!("keys.message")),
    (&["H"], key!("keys.heal")),
    (&["R"], key!("keys.request")),
    (&["G"], key!("keys.layout")),
    (&["C"], key!("keys.compare")),
    (&["D"], key!("keys.diagram")),
    (&["U"], key!("keys.rules")),
    (&["E"], key!("keys.files")),
    (&["O"], key!("keys.intersection")),
    (&["V"], key!("keys.branches")),
    (&["Q"], key!("header.share")),
    (&["F"], key!("bar.present")),
    (&["W"], key!("lecture.add_hint")),
    (&["⇧ W"], key!("lecture.title")),
    (&["/"], key!("bar.library")),
    (&["B"], key!("tools.search")),
    (&["L"], key!("keys.language")),
    (&["T"], key!("keys.theme")),
    (&["PgUp", "PgDn"], key!("keys.clicker")),
    (&["3", "Enter"], key!("keys.go_to_slide")),
    (&["G"], key!("keys.slides")),
    (&["N"], key!("keys.speaker")),
    (&["Backspace"], key!("keys.end_what_if_run")),
    (&["B"], key!("keys.black")),
    (&["⇧ Esc"], key!("keys.end_presentation")),
    (&["?"], key!("keys.help")),
    (&["Esc"], key!("keys.escape")),
];

/// Maps a lower-case key to an intent. Used for keys that no overlay or presentation handles.
pub(crate) fn default_binding(
    key: &str,
    shift: bool,
    active: &ActiveRun,
    view: View,
    speed_control: SpeedControl,
) -> Option<Intent> {
    let cluster = &active.panels.cluster;
    let is_partitioning = active.pointer.is_partitioning();
    let node = match active.selection {
        Selection::Node(node) => Some(node),
        _ => None,
    };
    Some(match key {
        " " => Intent::TogglePlay,
        "arrowright" | "pagedown" => Intent::StepForward,
        "arrowleft" | "pageup" => Intent::StepBack,
        "home" => Intent::GoToStart,
        "end" => Intent::GoToEnd,
        "[" => Intent::Speed(speed_control.speed.slower()),
        "]" => Intent::Speed(speed_control.speed.faster()),
        "a" => Intent::AutoSpeed(!speed_control.automatic),
        "z" if shift => Intent::Redo,
        "z" => Intent::Undo,
        "k" if node.is_some() => {
            act_on_node(node.and_then(|node| commands::toggle_crash(cluster, node)))
        }
        "k" => Intent::ArmTool(PendingTool::Kill),
        "p" => act_on_node(node.and_then(|node| commands::toggle_pause(cluster, node))),
        "i" => act_on_node(node.map(Action::Isolate)),
        "s" => Intent::PartitionMode(!is_partitioning),
        "enter" | "x" if is_partitioning => Intent::PartitionSelection,
        "x" => Intent::ArmTool(PendingTool::Cut),
        "n" => Intent::NextLink { backwards: shift },
        "m" => Intent::NextMessage { backwards: shift },
        "h" => Intent::ApplyActions(commands::heal_all(cluster)),
        "/" => Intent::OpenTool(Tool::Library),
        "r" => Intent::WriteNextValue,
        "g" => Intent::Layout(cluster.next_layout(active.layout)),
        "b" => Intent::OpenTool(Tool::Search),
        "c" => Intent::OpenTool(Tool::Compare),
        "v" => Intent::OpenTool(Tool::Branches),
        "d" => Intent::OpenTool(Tool::SpacetimeDiagram),
        "e" => Intent::OpenTool(Tool::Files),
        "o" => Intent::Intersection(IntersectionIntent::OpenForRun(0)),
        "f" if view == View::Present => Intent::View(View::Learn),
        "f" => Intent::View(View::Present),
        "q" => Intent::OpenTool(Tool::Share),
        "w" if shift => Intent::Lecture(LectureIntent::Open(true)),
        "w" => Intent::Lecture(LectureIntent::AddSlide),
        _ => return digit_binding(key, active),
    })
}

/// Returns the intent for Escape, which leaves the innermost active mode.
pub(crate) fn escape_binding(
    active: &ActiveRun,
    has_diagram: bool,
    has_panel: bool,
) -> Option<Intent> {
    Some(match active.pointer {
        PointerMode::Partition => Intent::PartitionMode(false),
        PointerMode::Armed(_) => Intent::DisarmTool,
        PointerMode::Select if has_diagram => Intent::OpenTool(Tool::SpacetimeDiagram),
        PointerMode::Select if has_panel => Intent::Panel(None),
        PointerMode::Select if active.selection == Selection::Nothing => return None,
        PointerMode::Select => Intent::Select(Selection::Nothing),
    })
}

/// Returns the intent for a digit key, which answers the open question or else selects a node.
fn digit_binding(key: &str, active: &ActiveRun) -> Option<Intent> {
    let digit: u8 = key.parse().ok().filter(|digit| (1..=9).contains(digit))?;
    if active.pointer == PointerMode::Select && usize::from(digit) <= active.option_count() {
        return Some(Intent::Learn(LearnIntent::Guess(usize::from(digit) - 1)));
    }
    let node = NodeId(digit - 1);
    if node.index() >= active.panels.cluster.nodes.len() {
        return None;
    }
    Some(Intent::Select(match active.selection {
        _ if !active.pointer.is_partitioning() => Selection::Node(node),
        Selection::Nodes(nodes) if nodes.contains(node) => Selection::Nodes(nodes.without(node)),
        selection => Selection::Nodes(selection.nodes().with(node)),
    }))
}

fn act_on_node(action: Option<Action>) -> Intent {
    action.map_or_else(
        || Intent::ShowError(msg!("toast.choose_node")),
        Intent::ApplyAction,
    )
}
