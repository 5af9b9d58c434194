//! The quorum intersection overlay.

use std::rc::Rc;

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::overlap::state::{IntersectionIntent, TutorialStep};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocol_api::params::ParamValue;
use quorate_run::catalog;
use quorate_session::{Intent, Session};

use crate::flows::user::{TestUser, open_with_query};

/// Toggles each of the nodes in turn.
fn toggle_nodes(user: &mut TestUser, nodes: &[u8]) {
    for node in nodes {
        let toggle = IntersectionIntent::ToggleNode(NodeId(*node));
        user.dispatch(Intent::from(toggle));
    }
}

#[test]
fn tutorial_explains_picked_quorums() {
    let card_text = |session: &Session| {
        let overlay = session.scene().intersection.expect("the overlay is open");
        overlay.picker().card_text()
    };
    let mut user = open_with_query(&[("lesson", "majority")]);
    user.dispatch(Intent::from(IntersectionIntent::OpenTutorial));
    assert!(!user.session.active_run().is_playing());
    toggle_nodes(&mut user, &[0, 1, 2]);
    assert_eq!(
        card_text(&user.session).caption.key,
        key!("intersection.three.second.prompt")
    );
    // Toggling a node twice removes it again. Digit keys also pick nodes.
    toggle_nodes(&mut user, &[0, 0]);
    user.press_keys(&["3", "4", "5"]);
    // The shared nodes are revealed only after the separation animation.
    assert_eq!(
        card_text(&user.session).caption.key,
        key!("intersection.three.second.prompt")
    );
    user.wait_for("the shared nodes to be revealed", |session| {
        card_text(session).caption.key == key!("intersection.shares")
    });
    let caption = render(&card_text(&user.session).caption, Lang::En);
    assert_eq!(caption, "**They share node 3.**");
    user.dispatch(Intent::from(IntersectionIntent::TryRemaining));
    user.wait_for("all ten quorums to be tried", |session| {
        card_text(session).caption.key == key!("intersection.three.always")
    });

    user.dispatch(Intent::from(IntersectionIntent::GoTo(
        TutorialStep::TwoOfFive,
    )));
    toggle_nodes(&mut user, &[0, 1, 3, 4]);
    user.wait_for("the quorums to be shown as disjoint", |session| {
        card_text(session).is_safe == Some(false)
    });

    user.dispatch(Intent::from(IntersectionIntent::GoTo(
        TutorialStep::CustomRule,
    )));
    user.dispatch(Intent::from(IntersectionIntent::SetFirstSize(3)));
    user.dispatch(Intent::from(IntersectionIntent::SetSecondSize(3)));
    user.dispatch(Intent::from(IntersectionIntent::SetNodeCount(6)));
    assert_eq!(
        card_text(&user.session)
            .detail
            .map(|detail| render(&detail, Lang::En))
            .as_deref(),
        Some("6 nodes tolerate 2 failures, the same as 5.")
    );
    user.press_keys(&["Escape"]);
    assert!(user.session.scene().intersection.is_none());
}

#[test]
fn overlay_uses_quorum_sizes_of_run() {
    let mut user = open_with_query(&[("view", "explore"), ("protocol", "register")]);
    let mut scenario = catalog::default_for_protocol("register");
    scenario
        .params
        .insert("read".to_owned(), ParamValue::Number(1));
    user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
    user.dispatch(Intent::from(IntersectionIntent::OpenForRun(0)));
    let picker_of = |session: &Session| {
        session
            .scene()
            .intersection
            .map(|overlay| overlay.picker().clone())
    };
    let picker = picker_of(&user.session).expect("the overlay is open");
    // With N = 3, W = 2 and R = 1, the read quorum can miss the write quorum.
    assert!(picker.shared().is_empty());
    assert_eq!(picker.card_text().is_safe, Some(false));
    // Six nodes with quorums of five tolerate less than five nodes with quorums of three.
    user.dispatch(Intent::from(IntersectionIntent::SetNodeCount(6)));
    user.dispatch(Intent::from(IntersectionIntent::SetFirstSize(5)));
    user.dispatch(Intent::from(IntersectionIntent::SetSecondSize(5)));
    let detail = picker_of(&user.session)
        .unwrap()
        .card_text()
        .detail
        .unwrap();
    assert_eq!(render(&detail, Lang::En), "6 nodes tolerate 1 failure.");
    // Restarting the run closes the overlay.
    user.dispatch(Intent::ResetRun);
    assert!(picker_of(&user.session).is_none());
    // Kafka's in-sync replica set has no fixed quorum size, so there is nothing to show.
    user.dispatch(Intent::OpenScenario(Rc::new(
        catalog::default_for_protocol("kafka_isr"),
    )));
    user.dispatch(Intent::from(IntersectionIntent::OpenForRun(0)));
    assert_eq!(user.toast_key(), Some(key!("intersection.no_quorums")));
}
