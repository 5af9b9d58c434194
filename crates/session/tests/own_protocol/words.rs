//! The screen uses no words that belong to other protocols.

use expect_test::expect_file;
use quorate_core::i18n::{Lang, t};
use quorate_protocol_api::prelude::*;
use quorate_sim::action::Action;
use quorate_view::stage::cluster_view;

use crate::two_rounds::Defect;
use crate::{play, scenario, screens, write};

#[test]
fn two_rounds_match_their_recording() {
    let mut screens = screens(&scenario(Defect::None, &[write(7)]));
    screens.dedup();
    expect_file!["two_rounds.txt"].assert_eq(&screens.join("\n"));
}

#[test]
fn words_of_other_protocols_are_absent() {
    let foreign = [
        "W =",
        "R =",
        "where missing",
        "latest version",
        "elected",
        "election",
    ];
    let [one, two] = [NodeId(1), NodeId(2)];
    let blocked = [
        Action::Kill(one),
        Action::Kill(two),
        write(7),
        Action::Restart(one),
    ];
    for defect in [
        Defect::None,
        Defect::BorrowsStore,
        Defect::BorrowsWriteBack,
        Defect::BorrowsPromises,
    ] {
        for actions in [&[write(7), write(8)][..], &blocked] {
            let scenario = scenario(defect, actions);
            for screen in screens(&scenario) {
                let found = foreign.iter().find(|words| screen.contains(**words));
                assert_eq!(found, None, "{defect:?}:\n{screen}");
            }
            let flow = cluster_view(&play(&scenario))
                .flow
                .expect("it counts votes");
            let steps = flow.steps.iter().map(|step| t(Lang::En, *step));
            assert!(
                steps.eq(["Request", "Announce", "Store", "Reply"]),
                "{:?}",
                flow.steps
            );
        }
    }
}
