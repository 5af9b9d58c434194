//! Checks that exports of the catalog scenarios are well-formed, match the run and use the
//! requested language.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_render::export::{ExportFormat, RenderOptions, TimeSpan, export, export_picture};
use quorate_render::geometry::Rect;
use quorate_render::picture::{Anchor, Shape, Theme};
use quorate_render::text_metrics::text_width;
use quorate_run::catalog::{self, default_scenario};
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::{all_scenarios, tier};
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::cluster_view;

fn run_until(scenario: &quorate_sim::scenario::Scenario, until_ms: u64) -> Run {
    let mut run = open(scenario).expect("the scenario is valid");
    run.advance_to(Micros::from_millis(until_ms));
    run
}

fn default_options(run: &Run) -> RenderOptions {
    RenderOptions::up_to_cursor(run, Lang::En)
}

/// Exports every catalog scenario in each of `formats`. Soak (long-running) test runs use every
/// combination of language and appearance. Other runs use one combination per scenario, in
/// rotation.
fn for_each_export(formats: &[ExportFormat], check: impl Fn(&Run, ExportFormat, Lang, &str)) {
    let appearances = [
        (Theme::Light, LayoutName::Ring),
        (Theme::Dark, LayoutName::Chart),
        (Theme::Light, LayoutName::Logs),
    ];
    let combinations =
        [Lang::En, Lang::Zh].map(|lang| appearances.map(|appearance| (lang, appearance)));
    let combinations = combinations.as_flattened();
    for (index, entry) in all_scenarios().iter().enumerate() {
        let run = run_until(&entry.scenario(), 3_000);
        let selected = combinations.iter().cycle().skip(index);
        for &(lang, (theme, layout)) in selected.take(tier::quick_or_soak(1, combinations.len())) {
            for &format in formats {
                let options = RenderOptions {
                    theme,
                    layout,
                    ..RenderOptions::up_to_cursor(&run, lang)
                };
                check(&run, format, lang, &export(&run, format, options));
            }
        }
    }
}

#[test]
fn svg_is_well_formed_and_shows_every_node() {
    for_each_export(
        &[ExportFormat::Diagram, ExportFormat::Stage],
        |run, _, _, text| {
            let picture = roxmltree::Document::parse(text).expect("the SVG is well-formed XML");
            let texts = picture
                .descendants()
                .filter(|node| node.has_tag_name("text"));
            let labels: Vec<&str> = texts.filter_map(|node| node.text()).collect();
            // The diagram calls a service by its name.
            let nodes = (1..=9).zip(cluster_view(run).nodes);
            for (node, _) in nodes.filter(|(_, view)| !view.is_service) {
                assert!(
                    labels
                        .iter()
                        .flat_map(|label| label.split(['·', ':']).next())
                        .map(|name| name
                            .trim_end()
                            .trim_suffix(" is down")
                            .trim_suffix(" 已宕机"))
                        .any(|name| name.ends_with(&node.to_string())),
                    "node {node}: {labels:?}"
                );
            }
            for invalid_number in ["NaN", "inf"] {
                assert!(
                    !text.contains(invalid_number),
                    "{invalid_number} in a picture"
                );
            }
        },
    );
}

#[test]
fn diagram_labels_do_not_overlap() {
    for entry in all_scenarios() {
        for until_ms in [300, 3_000] {
            let run = run_until(&entry.scenario(), until_ms);
            for lang in [Lang::En, Lang::Zh] {
                let options = RenderOptions::up_to_cursor(&run, lang);
                let picture = export_picture(&run, ExportFormat::Diagram, options);
                let picture = picture.expect("the diagram format has a picture");
                let labels: Vec<(Rect, &str)> =
                    picture.shapes.iter().filter_map(text_bounds).collect();
                for (i, (a, first)) in labels.iter().enumerate() {
                    for (b, second) in &labels[..i] {
                        assert!(!a.overlaps(*b), "{}: {first} over {second}", entry.id);
                    }
                }
            }
        }
    }
}

/// Returns the tight bounds and the content of a text shape.
fn text_bounds(shape: &Shape) -> Option<(Rect, &str)> {
    let Shape::Text {
        position,
        text,
        style,
    } = shape
    else {
        return None;
    };
    let w = text_width(text, style.size);
    let fraction = match style.anchor {
        Anchor::Start => 0.0,
        Anchor::Middle => 0.5,
        Anchor::End => 1.0,
    };
    let x = position.x - fraction * w;
    let y = position.y - style.size * 0.75;
    let h = style.size * 0.75;
    Some((Rect { x, y, w, h }, text))
}

#[test]
fn json_export_matches_run() {
    for_each_export(&[ExportFormat::Json], |run, _, _, text| {
        let data: serde_json::Value = serde_json::from_str(text).expect("the export is valid JSON");
        let events = data["events"].as_array().expect("events are a list");
        assert_eq!(events.len() as u64, run.position().step);
        assert_eq!(data["hash"], format!("{:016x}", run.hash()));
        let history = data["history"].as_array().expect("history is a list");
        let expected = run.history(usize::MAX);
        assert_eq!(history.len(), expected.len());
        for (exported, expected) in history.iter().zip(expected) {
            let (outcome, value) = expected.outcome();
            assert_eq!(exported["outcome"], outcome);
            assert_eq!(exported["value"].as_u64(), value.map(u64::from));
        }
        let link = data["scenario_link"]
            .as_str()
            .expect("the link is a string");
        let scenario = quorate_sim::scenario::permalink::decode(link).expect("the link decodes");
        assert_eq!(scenario, run.scenario());
    });
}

#[test]
fn json_export_of_a_range_does_not_depend_on_the_cursor() {
    let mut scenario = default_scenario();
    scenario.schedule.push(catalog::write_at(1_000, 2));
    for to_ms in [150, 1_100, 2_000] {
        let json = |run: &Run| {
            let (from, to) = (Micros::from_millis(100), Micros::from_millis(to_ms));
            let options = RenderOptions {
                span: TimeSpan { from, to },
                ..default_options(run)
            };
            export(run, ExportFormat::Json, options)
        };
        let expected = json(&run_until(&scenario, to_ms));
        let mut run = run_until(&scenario, 2_000);
        for cursor_ms in [2_000, 1_050, 120, 0] {
            run.seek_to_time(Micros::from_millis(cursor_ms));
            assert_eq!(json(&run), expected, "to {to_ms}, cursor at {cursor_ms}");
        }
    }
}

#[test]
fn csv_rows_have_seven_cells() {
    for_each_export(&[ExportFormat::Csv], |run, _, _, text| {
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), run.history(usize::MAX).len() + 1);
        assert!(
            lines.iter().all(|line| line.split(',').count() == 7),
            "{text}"
        );
    });
}

#[test]
fn sequence_diagram_shows_default_scenario() {
    let run = run_until(&default_scenario(), 400);
    let text = export(&run, ExportFormat::Sequence, default_options(&run));
    for line in [
        "sequenceDiagram",
        "    actor clientA as Client A",
        "    participant n5 as Node 5",
        "    clientA->>n1: write x = 7",
        "    n1->>n2: Propose x = 7",
        "    n1-->>clientA: ok",
    ] {
        assert!(
            text.lines().any(|actual| actual == line),
            "{line} is not in\n{text}"
        );
    }
    let chinese = export(
        &run,
        ExportFormat::Sequence,
        RenderOptions::up_to_cursor(&run, Lang::Zh),
    );
    assert!(chinese.contains("participant n1 as 节点 1"), "{chinese}");
    assert!(!chinese.contains("Node"), "{chinese}");
}

#[test]
fn only_the_full_sequence_diagram_has_heartbeats_and_elections() {
    let entry = all_scenarios()
        .iter()
        .find(|entry| entry.id == "raft-basic");
    let mut scenario = entry.expect("the scenario is in the catalog").scenario();
    scenario.schedule.clear();
    scenario.clients.request_interval = None;
    let mut run = run_until(&scenario, 0);
    while run.cursor().monitor.last_leader().is_none() {
        run.advance_to(run.position().at.saturating_add(Micros::from_millis(100)));
    }
    run.advance_to(run.position().at.saturating_add(Micros::from_millis(300)));
    for collapse_background in [true, false] {
        let options = RenderOptions {
            collapse_background,
            ..default_options(&run)
        };
        let text = export(&run, ExportFormat::Sequence, options);
        assert!(text.contains("leads term 1"), "{text}");
        for message in ["heartbeat", "RequestVote"] {
            assert_eq!(text.contains(message), !collapse_background, "{text}");
        }
    }
}

/// As on the page, a property violation takes priority in the status line and is marked by a symbol
/// as well as by color.
#[test]
fn stage_export_shows_property_violation() {
    let entry = all_scenarios()
        .iter()
        .find(|entry| entry.id == "raft-figure-8");
    let run = run_until(
        &entry.expect("the scenario is in the catalog").scenario(),
        3_000,
    );
    let text = export(&run, ExportFormat::Stage, default_options(&run));
    assert!(text.contains("✕ Violated earlier: “"), "{text}");
    assert!(!text.contains("Committed."), "{text}");
}

#[test]
fn flowchart_has_every_node_with_its_color_and_lost_edges() {
    let mut scenario = default_scenario();
    scenario.schedule.clear();
    let mut run = run_until(&scenario, 1_000);
    let write = Action::Request {
        client: ClientId(0),
        node: Some(NodeId(0)),
        command: Command::Write {
            key: Key(0),
            value: 7,
        },
        replicas: None,
    };
    let crashes = [3, 4].map(|node| Action::Kill(NodeId(node)));
    run.act_as_group(&[crashes[0], crashes[1], write])
        .expect("the actions apply");
    run.advance_to(Micros::from_millis(2_000));
    let text = export(&run, ExportFormat::Flowchart, default_options(&run));
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    assert_eq!(lines[0], "graph TB");
    for expected in [
        r#"n2{"Node 2<br>x = 7"}"#,
        r#"count1{{"x = 7 is committed<br>3 of 5 votes, needed 3"}}"#,
        r#"clientA -->|"write x = 7"| collector1"#,
        r#"collector1 -->|"ok"| clientA"#,
        r#"collector1 ---|"same node"| n1"#,
        r#"collector1 -->|"Propose x = 7"| n2"#,
        "collector1 --x n5",
        r#"n2 -->|"Yes"| count1"#,
        "n3 --> count1",
        "class n1,n2,n3,count1 decided",
        "class n4,n5 down",
    ] {
        assert!(lines.contains(&expected), "{expected} is not in {text}");
    }
}

#[test]
fn flowchart_shows_the_count_of_the_selected_node() {
    let run = run_until(&catalog::default_for_protocol("pbft"), 1_000);
    let selected = Some(NodeId(2));
    let options = RenderOptions {
        choice: UserChoice {
            request: None,
            node: selected,
            recipient: selected,
        },
        ..default_options(&run)
    };
    let text = export(&run, ExportFormat::Flowchart, options);
    assert!(text.contains("As seen by node 3"), "{text}");
}

#[test]
fn flowchart_of_a_protocol_without_tallies_has_its_phases() {
    let run = run_until(&catalog::default_for_protocol("lock"), 150);
    let text = export(&run, ExportFormat::Flowchart, default_options(&run));
    assert!(text.starts_with("graph TB"), "{text}");
    let phase_count = run.protocol_info().phases.len();
    assert_eq!(text.matches("-->").count(), phase_count - 1);
}

#[test]
fn no_export_of_the_stage_answers_a_pending_question() {
    let mut run = run_until(&default_scenario(), 5_000);
    for node in 1..cluster_view(&run).nodes.len() as u8 {
        run.act(Action::Kill(NodeId(node))).unwrap();
    }
    for format in [ExportFormat::Flowchart, ExportFormat::Stage] {
        for pending_quiz_at in [None, Some(run.position().at)] {
            let options = RenderOptions {
                pending_quiz_at,
                ..default_options(&run)
            };
            let text = export(&run, format, options).to_lowercase();
            assert_eq!(
                text.contains("no majority"),
                pending_quiz_at.is_none(),
                "{text}"
            );
        }
    }
}
