//! Modes that exclude each other, and modes that do not.

use std::rc::Rc;

use quorate_core::ids::NodeId;
use quorate_course::lecture;
use quorate_protocols::view_model::Condition;
use quorate_session::files::FilesIntent;
use quorate_session::{Arm, Intent, Modal, PointerMode, Selection, Tool};

use super::user::asked;

#[test]
fn arming_a_tool_ends_partition_mode() {
    let mut user = asked(&[("view", "explore")]);
    user.presses(&["s", "1", "k"]);
    assert_eq!(user.session.stage().pointer, PointerMode::Armed(Arm::Kill));
    assert_eq!(user.session.stage().selection, Selection::Nothing);
    user.wants(Intent::Select(Selection::Node(NodeId(1))));
    assert_eq!(user.condition(1), Condition::Down);
    assert_eq!(user.session.stage().pointer, PointerMode::Select);
}

#[test]
fn partition_mode_cancels_armed_tool() {
    let mut user = asked(&[("view", "explore")]);
    user.presses(&["k", "s"]);
    assert_eq!(user.session.stage().pointer, PointerMode::Partition);
    user.presses(&["Escape"]);
    assert_eq!(user.session.stage().pointer, PointerMode::Select);
}

#[test]
fn late_close_of_replaced_dialog_leaves_new_dialog_open() {
    let mut user = asked(&[("view", "explore")]);
    user.wants(Intent::Use(Tool::Help));
    let dropped = serde_json::to_vec(lecture::ready_made()).expect("a lecture is plain data");
    user.wants(Intent::Files(FilesIntent::Read(Rc::from(dropped))));
    user.wants(Intent::CloseHelp);
    assert!(*user.session.modal() == Modal::LectureEditor);
}

#[test]
fn intro_resumes_after_intersection_overlay() {
    let mut user = asked(&[]);
    user.presses(&["o"]);
    let stage = user.session.stage();
    assert!(stage.mode.intro().is_some() && stage.overlap.is_some() && !stage.playing);
    user.presses(&["Escape"]);
    let stage = user.session.stage();
    assert!(stage.mode.intro().is_some() && stage.overlap.is_none() && stage.playing);
}
