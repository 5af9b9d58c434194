//! Why quorums overlap, found out by trying.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocols::params::ParamValue;
use quorate_session::intersection::{OverlapIntent, Step};
use quorate_session::{Intent, Session};
use quorate_sim::scenario::catalog;

use super::user::{Visitor, asked};

/// The nodes of a group, chosen one by one.
fn choose(visitor: &mut Visitor, nodes: &[u8]) {
    for node in nodes {
        let pick = OverlapIntent::Pick(NodeId(*node));
        visitor.wants(Intent::Overlap(pick));
    }
}

#[test]
fn why_quorums_overlap_is_found_out_by_trying() {
    let told = |session: &Session| {
        let overlap = session.stage().overlap.as_ref().expect("it is open");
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
    // A node can be taken out again, and keys choose, too.
    choose(&mut visitor, &[0, 0]);
    visitor.presses(&["c", "d", "5"]);
    // Only when they have been pulled apart it is told what they share.
    assert_eq!(
        told(&visitor.session).sentence.key,
        key!("overlap.three.second.say")
    );
    visitor.waits("what they share", |session| {
        told(session).sentence.key == key!("overlap.shares")
    });
    let shares = render(&told(&visitor.session).sentence, Lang::En);
    assert_eq!(shares, "**They share node C.**");
    visitor.wants(Intent::Overlap(OverlapIntent::TryRest));
    visitor.waits("all ten", |session| {
        told(session).sentence.key == key!("overlap.three.always")
    });

    visitor.wants(Intent::Overlap(OverlapIntent::GoTo(Step::Two)));
    choose(&mut visitor, &[0, 1, 3, 4]);
    visitor.waits("a tear", |session| told(session).good == Some(false));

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
    let groups_now = groups(&visitor.session).expect("it is open");
    // Two of three write, one reads: it can miss them.
    assert!(groups_now.shared().is_empty());
    assert_eq!(groups_now.told().good, Some(false));
    // Another run is looked at anew.
    visitor.wants(Intent::StartAfresh);
    assert!(groups(&visitor.session).is_none());
    // Where all who keep up decide, however many they are, there is nothing to show.
    visitor.wants(Intent::Reopen(Rc::new(catalog::plain("insync"))));
    visitor.presses(&["o"]);
    assert_eq!(visitor.notice(), Some(key!("overlap.no_quorums")));
}
