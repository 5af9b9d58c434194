//! The stage in words. `text-form.spec.mjs` compares it with the drawing at the lessons' questions.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::picture::Shape;
use quorate_render::stage::{Focus, TextForm, describe_messages, draw_cluster};
use quorate_render::viewport::Viewport;
use quorate_run::catalog;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::{all_scenarios, millis, open_scenario, scenario_with};
use quorate_view::stage::{ClusterView, Layer, Layers, cluster_view};

fn example(id: &str, at_ms: u64) -> ClusterView {
    let mut run = open_scenario(&catalog::by_id(id).expect("the example exists"));
    run.advance_to(millis(at_ms));
    cluster_view(&run)
}

/// Returns all that a screen reader gets, with a line for each statement and each row of the logs.
fn lines(cluster: &ClusterView, layout: LayoutName) -> Vec<String> {
    let text = TextForm::new(cluster, layout, true, Lang::En);
    let logs = text.logs.iter();
    let rows = logs.flat_map(|table| [&table.header].into_iter().chain(&table.rows));
    let clients = cluster.clients.iter().zip(&text.clients);
    let clients = clients.filter_map(|(client, name)| (!client.is_unused).then_some(name));
    let lines = clients.chain(&text.nodes).chain(&text.statements).cloned();
    let lines = lines.chain(rows.map(|row| row.join(" | ")));
    lines.map(|line| line.replace('\u{a0}', " ")).collect()
}

#[track_caller]
fn assert_has(lines: &[String], expected: &[&str]) {
    for line in expected {
        assert!(lines.iter().any(|it| it == line), "{line}: {lines:#?}");
    }
}

#[test]
fn table_says_whether_each_entry_is_committed_pending_or_erased() {
    assert_has(
        &lines(&example("raft-logs-figure-8c", 0), LayoutName::Logs),
        &[
            "Node | Index 1 | Index 2 | Index 3 | Commit index",
            "Node 1 | term 1, pending | term 2, pending | term 4, pending | 0",
            "Node 4 | term 1, pending | empty | empty | 0",
            "Node 5 | term 1, pending | term 3, pending | empty | 0",
            "In fact | undecided | undecided, 2 rival entries | undecided | ",
        ],
    );
    let conflict = "term 1, committed | x = 9, term 3, committed, in conflict with another entry";
    assert_has(
        &lines(&example("raft-figure-8", 2_500), LayoutName::Logs),
        &[
            "Node | Index 1 | Index 2 | Commit index | Erased",
            &format!("Node 2 | {conflict} | 2 | x = 4"),
            &format!("Node 5 | {conflict} | 2 | none"),
        ],
    );
}

#[test]
fn each_side_of_a_partition_has_its_nodes_and_its_count() {
    for layout in LayoutName::ALL {
        assert_has(
            &lines(&example("vote-partition", 3_100), layout),
            &[
                "Side 1 of the partition: nodes 1 and 2",
                "Needs 3; nodes 1 and 2 are counted; nodes 3, 4 and 5 are cut off",
                "Node 2, backup, term 1, x = 4 committed, x = 7 pending, on side 1",
            ],
        );
    }
}

#[test]
fn bands_take_the_place_of_hidden_seats() {
    let mut cluster = example("paxos-second-proposer", 3_000);
    cluster.hidden_layers = Layers::default().with(Layer::Seats);
    let lines = lines(&cluster, LayoutName::Ring);
    assert_has(
        &lines,
        &[
            "A majority accepted x = 4: nodes 1 and 2",
            "In both: node 2",
        ],
    );
    assert!(!lines.concat().contains("counted"), "{lines:#?}");
}

#[test]
fn payment_in_a_secret_chain_has_no_confirmations() {
    let views = (1..20).map(|second| example("blockchain-double-spend", second * 1_000));
    let secret: Vec<String> = views
        .flat_map(|cluster| lines(&cluster, LayoutName::Chart))
        .filter(|line| line.contains("hidden from other nodes") && line.contains("x = "))
        .collect();
    assert!(!secret.is_empty());
    for line in secret {
        assert!(!line.contains("confirmation"), "{line}");
    }
}

#[test]
fn layer_that_is_held_back_is_not_described() {
    for (id, at_ms, layer, words) in [
        ("raft-split-vote", 3_100, Layer::Terms, ", term 2, empty"),
        ("raft-split-vote", 3_100, Layer::Timers, "timeout"),
        ("raft-split-vote", 3_100, Layer::Votes, "voted for"),
        ("raft-split-vote", 3_100, Layer::Roles, ", candidate"),
        ("raft-split-vote", 3_100, Layer::Counts, "said no"),
        ("vote-partition", 3_100, Layer::Counts, "is committed"),
        ("register-stale-read", 750, Layer::Versions, "v2"),
        ("register-stale-read", 750, Layer::Counts, "counted"),
    ] {
        let mut cluster = example(id, at_ms);
        for layout in [LayoutName::Ring, LayoutName::Chart] {
            let mut is_said = |layers| {
                cluster.hidden_layers = layers;
                lines(&cluster, layout).concat().contains(words)
            };
            let context = format!("{layer:?} of {id} in {layout:?}");
            assert!(is_said(Layers::default()), "{context}");
            assert!(!is_said(Layers::default().holding_back(layer)), "{context}");
        }
    }
}

#[test]
fn every_value_that_is_drawn_is_described() {
    let mut values = 0;
    for entry in all_scenarios() {
        let scenario = entry.scenario();
        let mut run = open_scenario(&scenario);
        let last_action = scenario.schedule.last().map_or(Micros::ZERO, |it| it.at);
        run.advance_to(last_action.min(millis(1_000)).saturating_add(millis(100)));
        let cluster = cluster_view(&run);
        for name in cluster.layouts() {
            let said = lines(&cluster, name).join("\n");
            let arrangement = Arrangement::from_layout(name, cluster.coordinator);
            let viewport = Viewport::from_pixels(1_400.0, 800.0);
            let layout = StageLayout::for_cluster(viewport, arrangement, &cluster, true);
            let groups = draw_cluster(&cluster, &layout, Focus::default(), Lang::En);
            for shape in groups.iter().flat_map(|group| &group.shapes) {
                let Shape::Text { text, .. } = shape else {
                    continue;
                };
                let words = Vec::from_iter(text.split([' ', '\u{a0}', ',', '?', ':', ')', '”']));
                for value in words.windows(3).filter(|it| it[1] == "=") {
                    let value = value.join(" ");
                    assert!(
                        said.contains(&value),
                        "{}, {name:?}: {text}\n{said}",
                        entry.id
                    );
                    values += 1;
                }
            }
        }
    }
    assert!(values > 500, "{values}");
}

#[test]
fn large_cluster_with_long_logs_has_a_short_description() {
    let mut scenario = scenario_with("raft", &[("nodes", "21")]);
    scenario.schedule = (0..30)
        .map(|n| catalog::write_at(2_000 + 200 * u64::from(n), n))
        .collect();
    let mut run = open_scenario(&scenario);
    run.advance_to(millis(10_000));
    let text = TextForm::new(&cluster_view(&run), LayoutName::Logs, false, Lang::En);
    let table = text.logs.expect("Raft has logs");
    assert_eq!(text.nodes.len(), 21);
    assert!(text.statements.len() < 9, "{:#?}", text.statements);
    assert_eq!(table.header[1..3], ["Index 1–19", "Index 20"]);
    assert_eq!(table.rows.len(), 2, "{:#?}", table.rows);
    assert_eq!(
        table.rows[0][..2],
        ["Nodes 1–21", "19 entries, 19 committed"]
    );
}

#[test]
fn messages_in_flight_are_grouped_and_leave_out_hidden_names() {
    let mut run = open_scenario(&catalog::by_id("paxos-backoff").expect("the example exists"));
    let describe = |run: &_, hidden| describe_messages(run, hidden, None, Lang::En);
    let is_prepare = |line: &String| line.contains(": Prepare");
    while !describe(&run, Layers::default()).iter().any(is_prepare) {
        run.advance_to(run.next_event_at().expect("a proposer starts"));
    }
    let lines = describe(&run, Layers::default());
    let broadcast = lines.iter().find(|line| is_prepare(line)).unwrap();
    assert!(broadcast.starts_with("On its way from node"), "{broadcast}");
    assert!(broadcast.contains(" to nodes "), "{broadcast}");

    let nameless = describe(&run, Layers::default().with(Layer::MessageNames));
    assert_eq!(nameless.len(), lines.len());
    assert!(!nameless.iter().any(is_prepare), "{nameless:#?}");
}
