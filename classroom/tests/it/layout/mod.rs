//! Layout tests for every lesson, lecture slide and real-system example, on several screens and in
//! both languages.

mod phone;
mod resting;
mod screens;

use quorate_core::i18n::Lang;
use quorate_session_harness::{bounds, problems};
use quorate_sim::scenario::file::LayoutName;

use bounds::DrawingArea;
use problems::{Problems, area};
use screens::{Screen, visit_all};

/// The stage beside or above a lesson card, on a laptop, a projector and a phone, and in a short window.
const COURSE_AREAS: [DrawingArea; 4] = [
    area(1020.0, 541.0, None),
    area(1152.0, 880.0, None),
    area(390.0, 338.0, None),
    area(791.0, 380.0, None),
];

/// Playing the course takes far longer than checking its screens, so the checks share one visit.
#[test]
fn course_screens_keep_their_marks_in_place_and_agree_with_their_cards() {
    let mut own_layout = Problems::default();
    let mut flowchart = Problems::default();
    let mut mismatches = Vec::new();
    visit_all(&mut |screen: &Screen| {
        let active = screen.session.active_run();
        let name = &screen.name;
        let run = active.run();
        let cluster = &active.panels().cluster;
        own_layout.check(name, run, cluster, active.layout(), &COURSE_AREAS);
        if cluster.flow.is_some() && active.layout() != LayoutName::Chart {
            flowchart.check(name, run, cluster, LayoutName::Chart, &COURSE_AREAS);
        }
        // A double spend involves two different payments by definition.
        if !name.starts_with("blockchains/2") {
            let languages = Lang::ALL.into_iter();
            mismatches.extend(languages.filter_map(|lang| screen.value_mismatch(lang)));
        }
    });
    own_layout.assert_none(2_400);
    flowchart.assert_none(1_000);
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
