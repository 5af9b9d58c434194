//! Layout tests for every lesson, lecture slide and real-system example, on several screens and in
//! both languages.

mod screens;

use quorate_core::i18n::Lang;
use quorate_session_harness::{bounds, problems};
use quorate_sim::scenario::file::LayoutName;

use bounds::DrawingArea;
use problems::{Problems, area};
use screens::{Screen, visit_all, visit_lessons_and_slides};

/// The stage beside or above a lesson card, on a laptop, a projector and a phone, and in a short window.
const COURSE_AREAS: [DrawingArea; 4] = [
    area(1020.0, 541.0, None),
    area(1152.0, 880.0, None),
    area(390.0, 338.0, None),
    area(791.0, 380.0, None),
];

#[test]
fn course_marks_keep_their_places() {
    let mut problems = Problems::default();
    visit_all(&mut |screen: &Screen| {
        let active = screen.session.active_run();
        problems.check(
            &screen.name,
            active.run(),
            &active.panels.cluster,
            active.layout,
            &COURSE_AREAS,
        );
    });
    problems.assert_none(2_400);
}

#[test]
fn course_marks_keep_their_places_in_the_flowchart() {
    let mut problems = Problems::default();
    visit_all(&mut |screen: &Screen| {
        let active = screen.session.active_run();
        let (run, cluster) = (active.run(), &active.panels.cluster);
        if cluster.flow.is_some() && active.layout != LayoutName::Chart {
            problems.check(&screen.name, run, cluster, LayoutName::Chart, &COURSE_AREAS);
        }
    });
    problems.assert_none(1_000);
}

#[test]
fn headline_and_card_mention_same_values() {
    let mut problems = Vec::new();
    visit_lessons_and_slides(&mut |screen: &Screen| {
        let mismatches = Lang::ALL
            .into_iter()
            .filter_map(|lang| screen.value_mismatch(lang));
        // A double spend involves two different payments by definition.
        problems.extend(mismatches.filter(|_| !screen.name.starts_with("blockchains/2")));
    });
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
