//! Checks that exports of the catalog scenarios are well-formed, match the run and use the
//! requested language.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_render::export::{Format, Options, export, picture};
use quorate_render::geometry::Rect;
use quorate_render::picture::{Anchor, Shape, Theme};
use quorate_render::text_metrics::width;
use quorate_run::{Run, open};
use quorate_sim::scenario::catalog::{ENTRIES, opening};
use quorate_sim::scenario::file::Layout;
use quorate_test_support::tier;

fn played(scenario: &quorate_sim::scenario::Scenario, until_ms: u64) -> Run {
    let mut player = open(scenario).expect("the scenario is valid");
    player.advance_to(Micros::from_millis(until_ms));
    player
}

fn whole(player: &Run) -> Options {
    Options::all(player, Lang::En)
}

/// Exports every catalog scenario in each of `formats`. The soak tier uses every combination of
/// language and appearance; the quick tier uses one for each scenario, in rotation.
fn for_each_export(formats: &[Format], check: impl Fn(&Run, Format, Lang, &str)) {
    let appearances = [
        (Theme::Light, Layout::Ring),
        (Theme::Dark, Layout::Chart),
        (Theme::Light, Layout::Logs),
    ];
    let combinations = [Lang::En, Lang::Zh].map(|lang| appearances.map(|look| (lang, look)));
    let combinations = combinations.as_flattened();
    for (index, entry) in ENTRIES.iter().enumerate() {
        let run = played(&entry.scenario(), 3_000);
        let selected = combinations.iter().cycle().skip(index);
        for &(lang, (theme, layout)) in selected.take(tier::scaled(1, combinations.len())) {
            for &format in formats {
                let options = Options {
                    theme,
                    layout,
                    ..Options::all(&run, lang)
                };
                check(&run, format, lang, &export(&run, format, options));
            }
        }
    }
}

#[test]
fn pictures_are_xml_and_show_every_node() {
    for_each_export(&[Format::Diagram, Format::Stage], |player, _, _, text| {
        let picture = roxmltree::Document::parse(text).expect("the SVG is well-formed XML");
        let texts = picture
            .descendants()
            .filter(|node| node.has_tag_name("text"));
        let words: Vec<&str> = texts.filter_map(|node| node.text()).collect();
        let nodes = player.stage().nodes.len();
        for node in 1..=nodes.min(9) {
            assert!(
                words.iter().any(|word| word.ends_with(&node.to_string())),
                "node {node}: {words:?}"
            );
        }
        for number in ["NaN", "inf"] {
            assert!(!text.contains(number), "{number} in a picture");
        }
    });
}

#[test]
fn a_diagram_can_be_read() {
    for entry in ENTRIES {
        for until_ms in [300, 3_000] {
            let player = played(&entry.scenario(), until_ms);
            for lang in [Lang::En, Lang::Zh] {
                let options = Options::all(&player, lang);
                let picture = picture(&player, Format::Diagram, options);
                let picture = picture.expect("the diagram format has a picture");
                let blocks: Vec<(Rect, &str)> = picture.shapes.iter().filter_map(block).collect();
                for (i, (a, first)) in blocks.iter().enumerate() {
                    for (b, second) in &blocks[..i] {
                        assert!(!a.overlaps(*b), "{}: {first} over {second}", entry.id);
                    }
                }
            }
        }
    }
}

/// Returns the tight bounds and the content of a text shape.
fn block(shape: &Shape) -> Option<(Rect, &str)> {
    let Shape::Text { at, text, style } = shape else {
        return None;
    };
    let w = width(text, style.size);
    let part = match style.anchor {
        Anchor::Start => 0.0,
        Anchor::Middle => 0.5,
        Anchor::End => 1.0,
    };
    let (x, y, h) = (at.x - part * w, at.y - style.size * 0.75, style.size * 0.75);
    Some((Rect { x, y, w, h }, text))
}

#[test]
fn data_is_json_and_repeats_the_run() {
    for_each_export(&[Format::Json], |player, _, _, text| {
        let data: serde_json::Value = serde_json::from_str(text).expect("the export is valid JSON");
        let events = data["events"].as_array().expect("events are a list");
        assert_eq!(events.len() as u64, player.moment().step);
        assert_eq!(data["hash"], format!("{:016x}", player.hash()));
        let history = data["history"].as_array().expect("history is a list");
        let seen = player.history(usize::MAX);
        assert_eq!(history.len(), seen.len());
        for (told, seen) in history.iter().zip(seen) {
            let (outcome, value) = seen.outcome();
            assert_eq!(told["outcome"], outcome);
            assert_eq!(told["value"].as_u64(), value.map(u64::from));
        }
        let link = data["scenario_link"]
            .as_str()
            .expect("the link is a string");
        let scenario = quorate_sim::scenario::permalink::decode(link).expect("the link decodes");
        assert_eq!(scenario, player.scenario());
    });
}

#[test]
fn tables_have_as_many_cells_in_every_line() {
    for_each_export(&[Format::Csv], |player, _, _, text| {
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), player.history(usize::MAX).len() + 1);
        assert!(
            lines.iter().all(|line| line.split(',').count() == 7),
            "{text}"
        );
    });
}

#[test]
fn a_sequence_diagram_tells_the_opening_story() {
    let player = played(&opening(), 400);
    let text = export(&player, Format::Sequence, whole(&player));
    for line in [
        "sequenceDiagram",
        "    actor clientA as Client A",
        "    participant n5 as Node 5",
        "    clientA->>n1: x = 7, please",
        "    n1->>n2: commit x = 7?",
        "    n1->>clientA: done",
    ] {
        assert!(
            text.lines().any(|has| has == line),
            "{line} is not in\n{text}"
        );
    }
    let chinese = export(&player, Format::Sequence, Options::all(&player, Lang::Zh));
    assert!(chinese.contains("participant n1 as 节点 1"), "{chinese}");
    assert!(!chinese.contains("Node"), "{chinese}");
}

#[test]
fn heartbeats_are_folded_if_wanted() {
    let entry = ENTRIES.iter().find(|entry| entry.id == "raft-figure-8");
    let player = played(
        &entry.expect("the scenario is in the catalog").scenario(),
        3_000,
    );
    let lines = |folded| {
        let options = Options {
            folded,
            ..whole(&player)
        };
        let text = export(&player, Format::Sequence, options);
        let notes = text.matches("background message").count();
        (text.lines().count(), notes)
    };
    let ((few, notes), (many, none)) = (lines(true), lines(false));
    assert!(few + 10 < many, "{few} lines of {many}");
    assert!(notes > 0 && none == 0, "{notes} and {none} notes");
}

/// As on the page, a property violation takes priority in the status line and is marked by a symbol
/// as well as by color.
#[test]
fn a_picture_says_what_is_broken() {
    let entry = ENTRIES.iter().find(|entry| entry.id == "raft-figure-8");
    let player = played(
        &entry.expect("the scenario is in the catalog").scenario(),
        3_000,
    );
    let text = export(&player, Format::Stage, whole(&player));
    for words in ["✕ A guarantee is broken.", "Meanwhile: Committed."] {
        assert!(text.contains(words), "{words} is not in\n{text}");
    }
}

#[test]
fn a_flowchart_marks_the_phase_of_the_moment() {
    let player = played(&opening(), 150);
    let text = export(&player, Format::Phases, whole(&player));
    let progress = player.stage().scene.progress;
    let lit = (0..player.spec().phases.len()).find(|at| progress.is_lit(*at));
    let phase = lit.expect("a vote is in progress");
    assert!(text.contains(&format!("class p{phase} now")), "{text}");
    let names = player.spec().phases.len();
    assert_eq!(text.matches("-->").count(), names - 1);
}
