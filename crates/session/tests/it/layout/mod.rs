//! Layout tests for every lesson question and answer, every slide of the built-in lecture, every
//! real-system example and the partition demo, at several window sizes and in both languages.
//!
//! They check that no text overlaps other text, a node or its ring of votes, that nothing is
//! clipped, and that the status headline and the lesson card mention the same values.

mod bounds;
mod demo;
mod screens;

use std::collections::BTreeMap;

use bounds::{DrawingArea, RenderedScreen};
use quorate_core::i18n::Lang;
use quorate_session::View;
use quorate_test_support::tier;
use screens::{Screen, ScreenCallback, visit_all, visit_lessons_and_slides};

/// A browser window, with the width and height in pixels left for the cluster drawing in each view.
struct Window {
    name: &'static str,
    height: f64,
    /// The size of the drawing in the Learn view.
    learn: (f64, f64),
    /// The size of the drawing in the Explore view.
    explore: (f64, f64),
    /// The size of the drawing in the Present view, beside a slide's text.
    present: (f64, f64),
    /// The size of the drawing in the Present view, for a run without slides.
    present_sandbox: (f64, f64),
}

/// Sizes as laid out by the browser. On a phone, the drawing gets the space that the lesson card
/// leaves.
const WINDOWS: [Window; 4] = [
    Window {
        name: "1366×650",
        height: 650.0,
        learn: (1020.0, 541.0),
        explore: (877.0, 357.0),
        present: (1067.0, 448.0),
        present_sandbox: (1366.0, 387.0),
    },
    Window {
        name: "1920×1080",
        height: 1080.0,
        learn: (1568.0, 907.0),
        explore: (1420.0, 703.0),
        present: (1423.0, 755.0),
        present_sandbox: (1920.0, 650.0),
    },
    Window {
        name: "1280×595",
        height: 595.0,
        learn: (934.0, 486.0),
        explore: (791.0, 302.0),
        present: (1006.0, 403.0),
        present_sandbox: (1280.0, 352.0),
    },
    Window {
        name: "390×844",
        height: 844.0,
        learn: (390.0, 338.0),
        explore: (390.0, 532.0),
        present: (390.0, 338.0),
        present_sandbox: (390.0, 422.0),
    },
];

impl Window {
    /// Returns the drawing area for the view that `screen` is in.
    fn area_for(&self, screen: &Screen) -> DrawingArea {
        match screen.session.view() {
            View::Learn => DrawingArea::new(self.learn),
            View::Explore => DrawingArea {
                has_client_buttons: true,
                ..DrawingArea::new(self.explore)
            },
            View::Present => self.presented(self.present),
        }
    }

    /// Returns a drawing area of the Present view, whose font scales with the window.
    fn presented(&self, size: (f64, f64)) -> DrawingArea {
        let area = DrawingArea::new(size);
        if area.is_phone() {
            return area;
        }
        DrawingArea {
            font_size: self.height * 0.026,
            ..area
        }
    }
}

#[test]
fn course_text_neither_overlaps_nor_is_clipped() {
    assert_no_layout_problems(visit_all, Window::area_for);
}

#[test]
fn demo_text_neither_overlaps_nor_is_clipped() {
    let visit = |on_screen: ScreenCallback| demo::visit_demos(&demo::CLUSTER_SIZES, on_screen);
    assert_no_layout_problems(visit, Window::area_for);
}

#[test]
fn presented_demo_text_neither_overlaps_nor_is_clipped() {
    let sizes = tier::quick_or_soak(&[7][..], &demo::CLUSTER_SIZES[..]);
    let visit = |on_screen: ScreenCallback| demo::visit_demos(sizes, on_screen);
    assert_no_layout_problems(visit, |window, _| window.presented(window.present_sandbox));
}

fn assert_no_layout_problems(
    visit: impl FnOnce(ScreenCallback),
    area: fn(&Window, &Screen) -> DrawingArea,
) {
    let mut problems: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut screen_count = 0;
    visit(&mut |screen: &Screen| {
        screen_count += 1;
        for lang in Lang::ALL {
            for window in &WINDOWS {
                let rendered = RenderedScreen::render(screen, area(window, screen), lang);
                for problem in rendered.problems() {
                    let variant = format!("{} {lang:?}", window.name);
                    let variants = problems
                        .entry(format!("{}: {problem}", screen.name))
                        .or_default();
                    if !variants.contains(&variant) {
                        variants.push(variant);
                    }
                }
            }
        }
    });
    assert!(
        screen_count > 300,
        "only {screen_count} screens were checked"
    );
    let list: Vec<String> = problems
        .iter()
        .map(|(problem, variants)| format!("{problem} ({})", variants.join(", ")))
        .collect();
    assert!(
        list.is_empty(),
        "{} layout problems:\n{}",
        list.len(),
        list.join("\n")
    );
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
