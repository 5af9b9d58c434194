//! The quorum intersection overlay.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocols::params::ParamValue;
use quorate_session::intersection::{OverlapIntent, Step};
use quorate_session::{Intent, Session};
use quorate_sim::scenario::catalog;

use super::user::{Visitor, asked};

/// Toggles each of the nodes in turn.
fn choose(visitor: &mut Visitor, nodes: &[u8]) {
    for node in nodes {
        let pick = OverlapIntent::Pick(NodeId(*node));
        visitor.wants(Intent::Overlap(pick));
    }
}

#[test]
fn why_quorums_overlap_is_found_out_by_trying() {
    let told = |session: &Session| {
        let overlap = session
            .stage()
            .overlap
            .as_ref()
            .expect("the overlay is open");
        overlap.groups().told()
    };
    let mut visitor = asked(&[("lesson", "majority")]);
    visitor.wants(Intent::Overlap(OverlapIntent::Why));
    assert!(!visitor.session.stage().playing);
    choose(&mut visitor, &[0, 1, 2]);
    assert_eq!(
        told(&visitor.session).sentence.key,
        key!("overlap.three.second.say")
    );
    // Toggling a node twice removes it again. Letter and digit keys also pick nodes.
    choose(&mut visitor, &[0, 0]);
    visitor.presses(&["c", "d", "5"]);
    // The shared nodes are revealed only after the separation animation.
    assert_eq!(
        told(&visitor.session).sentence.key,
        key!("overlap.three.second.say")
    );
    visitor.waits("the shared nodes to be revealed", |session| {
        told(session).sentence.key == key!("overlap.shares")
    });
    let shares = render(&told(&visitor.session).sentence, Lang::En);
    assert_eq!(shares, "**They share node C.**");
    visitor.wants(Intent::Overlap(OverlapIntent::TryRest));
    visitor.waits("all ten quorums to be tried", |session| {
        told(session).sentence.key == key!("overlap.three.always")
    });

    visitor.wants(Intent::Overlap(OverlapIntent::GoTo(Step::Two)));
    choose(&mut visitor, &[0, 1, 3, 4]);
    visitor.waits("the quorums to be shown as disjoint", |session| {
        told(session).good == Some(false)
    });

    visitor.wants(Intent::Overlap(OverlapIntent::GoTo(Step::Rules)));
    visitor.wants(Intent::Overlap(OverlapIntent::First(3)));
    visitor.wants(Intent::Overlap(OverlapIntent::Second(3)));
    visitor.wants(Intent::Overlap(OverlapIntent::Nodes(6)));
    assert_eq!(
        told(&visitor.session)
            .more
            .map(|more| render(&more, Lang::En))
            .as_deref(),
        Some("6 nodes can do without 2. So can 5.")
    );
    visitor.presses(&["Escape"]);
    assert!(visitor.session.stage().overlap.is_none());
}

#[test]
fn the_quorums_of_a_run_are_those_of_its_settings() {
    let mut visitor = asked(&[("view", "explore"), ("protocol", "register")]);
    let mut scenario = catalog::plain("register");
    scenario
        .params
        .insert("read".to_owned(), ParamValue::Number(1));
    visitor.wants(Intent::Reopen(Rc::new(scenario)));
    visitor.presses(&["o"]);
    let groups = |session: &Session| {
        session
            .stage()
            .overlap
            .as_ref()
            .map(|it| it.groups().clone())
    };
    let groups_now = groups(&visitor.session).expect("the overlay is open");
    // With N = 3, W = 2 and R = 1, the read quorum can miss the write quorum.
    assert!(groups_now.shared().is_empty());
    assert_eq!(groups_now.told().good, Some(false));
    // Restarting the run closes the overlay.
    visitor.wants(Intent::StartAfresh);
    assert!(groups(&visitor.session).is_none());
    // Kafka's in-sync replica set has no fixed quorum size, so there is nothing to show.
    visitor.wants(Intent::Reopen(Rc::new(catalog::plain("insync"))));
    visitor.presses(&["o"]);
    assert_eq!(visitor.notice(), Some(key!("overlap.no_quorums")));
}
