//! Checks the live sequence diagram: its rows, how it follows the cursor, and the work it does.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::view_model::RoleKind;
use quorate_render::export::{ExportFormat, RenderOptions, export, export_picture};
use quorate_render::geometry::Rect;
use quorate_render::picture::Shape;
use quorate_render::sequence::{Columns, FocusMove, PlacedRow, SequenceDiagram, SequenceViewport};
use quorate_run::catalog::{self, BUILT_IN_SCENARIOS};
use quorate_run::view_model::NodeDetail;
use quorate_run::view_model::sequence::{
    ArrowState, Folding, MAX_CATCH_UP_EVENTS, MessageGroup, NoteKind, RowContent,
};
use quorate_run::{Run, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_test_support::tier;

const VIEWPORT_HEIGHT: f64 = 400.0;
const PHONE_WIDTH: f64 = 390.0;

/// Returns a scenario in which nothing happens until the test acts.
fn idle_scenario(protocol: &str, nodes: u32) -> Scenario {
    let mut scenario = catalog::default_for_protocol(protocol);
    scenario.schedule.clear();
    scenario.clients.request_interval = None;
    let nodes = ParamValue::Number(nodes);
    scenario.params.insert("nodes".to_owned(), nodes);
    scenario
}

/// Returns a run that has had time to elect a leader.
fn settled_run(protocol: &str, nodes: u32) -> Run {
    let mut run = open(&idle_scenario(protocol, nodes)).expect("the scenario is valid");
    advance_ms(&mut run, 2_000);
    run
}

/// Returns a run whose client writes continuously.
fn busy_run(protocol: &str, nodes: u32) -> Run {
    let mut scenario = idle_scenario(protocol, nodes);
    scenario.clients.request_interval = Some(Micros::from_millis(20));
    open(&scenario).expect("the scenario is valid")
}

fn advance_ms(run: &mut Run, millis: u64) {
    run.advance_to(
        run.position()
            .at
            .saturating_add(Micros::from_millis(millis)),
    );
}

/// Sends the write x = 1 to the leader, or to the default node if there is none.
fn write(run: &mut Run) {
    let request = Action::Request {
        client: ClientId(0),
        node: run.cluster_view().coordinator,
        command: Command::Write {
            key: Key(0),
            value: 1,
        },
    };
    run.act(request).expect("the client is idle");
}

fn kill_two_followers(run: &mut Run) {
    let leader = run.cluster_view().coordinator;
    let followers = (0..5)
        .rev()
        .map(NodeId)
        .filter(|node| Some(*node) != leader);
    for node in followers.take(2) {
        run.act(Action::Kill(node)).expect("the node is up");
    }
}

fn all_rows(run: &Run) -> Vec<PlacedRow> {
    let mut diagram = SequenceDiagram::default();
    diagram.update(run);
    diagram.rows_between(run, 0.0, f64::INFINITY)
}

fn messages(row: &PlacedRow) -> Option<&MessageGroup> {
    match &row.row.content {
        RowContent::Messages(group) => Some(group),
        _ => None,
    }
}

fn is_note(row: &PlacedRow, kind: NoteKind) -> bool {
    matches!(&row.row.content, RowContent::Note(note) if note.kind == kind)
}

fn descriptions(rows: &[PlacedRow]) -> Vec<String> {
    rows.iter().map(|row| row.description(Lang::En)).collect()
}

fn new_viewport() -> SequenceViewport {
    let mut viewport = SequenceViewport::default();
    viewport.set_height(VIEWPORT_HEIGHT);
    viewport
}

#[test]
fn write_with_two_crashed_nodes_shows_crosses_votes_and_quorum() {
    let mut run = settled_run("vote", 5);
    kill_two_followers(&mut run);
    write(&mut run);
    advance_ms(&mut run, 300);
    let rows = all_rows(&run);
    let crash = rows.iter().position(|row| is_note(row, NoteKind::Crash));
    let rows = &rows[crash.expect("the crashes have a note")..];
    let text = descriptions(rows);
    assert!(text[0].starts_with("Nodes 4 and 5 crash"), "{text:#?}");
    use ArrowState::{Delivered, Lost};
    assert_eq!(rows[1].arrow_states, [Delivered], "{text:#?}");
    assert_eq!(rows[2].arrow_states, [Delivered, Delivered, Lost, Lost]);
    for (row, votes) in rows[3..].iter().zip([2, 3]) {
        let group = messages(row).expect("the row has a vote");
        let tally = group
            .votes
            .as_ref()
            .expect("the vote is counted")
            .tally
            .count();
        assert_eq!((group.is_reply, tally.votes, tally.total), (true, votes, 5));
    }
    assert!(
        text[5].starts_with("Quorum: x = 1 is committed"),
        "{text:#?}"
    );
    let decisions = rows.iter().filter(|row| is_note(row, NoteKind::Decision));
    assert_eq!(decisions.count(), 1, "{text:#?}");
}

#[test]
fn arrow_is_in_flight_until_its_message_arrives() {
    let mut run = settled_run("vote", 5);
    write(&mut run);
    let index = all_rows(&run).len() - 1;
    assert_eq!(all_rows(&run)[index].arrow_states, [ArrowState::InFlight]);
    let sent = run.position().step;
    advance_ms(&mut run, 300);
    assert_eq!(all_rows(&run)[index].arrow_states, [ArrowState::Delivered]);
    run.seek_to_step(sent);
    assert_eq!(all_rows(&run)[index].arrow_states, [ArrowState::InFlight]);
}

#[test]
fn diagram_explains_a_count_that_starts_again() {
    let mut run = settled_run("zab", 5);
    kill_two_followers(&mut run);
    let is_follower = |node: &&NodeDetail| node.view.kind == RoleKind::Follower;
    let follower = run
        .cluster_view()
        .nodes
        .iter()
        .find(is_follower)
        .map(|node| node.id);
    run.act(Action::Kill(follower.expect("two followers are up")))
        .expect("the node is up");
    write(&mut run);
    for _ in 0..20 {
        advance_ms(&mut run, 250);
        let Some(shown) = run.shown_tallies().pop() else {
            continue;
        };
        let count = render(&shown.tally.count_label(), Lang::En);
        let text = descriptions(&all_rows(&run));
        let last_count = text.iter().rfind(|row| row.contains(" of 5"));
        assert!(
            last_count.is_some_and(|row| row.contains(&count)),
            "{count}: {text:#?}"
        );
    }
}

#[test]
fn still_picture_shows_each_vote_as_soon_as_it_is_counted() {
    let mut run = settled_run("raft", 7);
    let start = run.position().step;
    write(&mut run);
    advance_ms(&mut run, 500);
    let mut counts = Vec::new();
    for row in all_rows(&run)
        .iter()
        .filter(|row| row.row.position.step > start)
    {
        let Some(votes) = messages(row).and_then(|group| group.votes.as_ref()) else {
            continue;
        };
        run.seek_to_step(row.row.position.step);
        let options = RenderOptions::up_to_cursor(&run, Lang::En);
        let picture =
            export_picture(&run, ExportFormat::Stage, options).expect("the stage has a picture");
        let has_text = |expected: &str| {
            picture
                .shapes
                .iter()
                .any(|shape| matches!(shape, Shape::Text { text, .. } if text == expected))
        };
        let count = render(&votes.tally.count_label(), Lang::En);
        assert!(has_text("Copies of x = 1") && has_text(&count), "{count}");
        counts.push(count);
    }
    assert_eq!(counts, ["2 of 7", "3 of 7", "4 of 7"]);
}

#[test]
fn vote_counts_match_the_stage() {
    for protocol in ["vote", "raft", "paxos", "register"] {
        let mut run = settled_run(protocol, 7);
        let start = run.position().step;
        write(&mut run);
        advance_ms(&mut run, 500);
        let mut compared = 0;
        for row in all_rows(&run) {
            let votes = messages(&row).and_then(|group| group.votes.clone());
            let Some(votes) = votes.filter(|_| row.row.position.step > start) else {
                continue;
            };
            run.seek_to_step(row.row.position.step);
            let on_stage = &run.cluster_view().tallies[0];
            assert_eq!(
                (&votes.title, &*votes.tally),
                (&on_stage.title, &on_stage.tally),
                "{protocol}"
            );
            compared += 1;
        }
        assert!(compared >= 3, "{protocol}: {compared} votes");
    }
}

#[test]
fn heartbeats_and_lost_retries_do_not_push_a_write_out_of_view() {
    for protocol in ["vote", "raft"] {
        let mut run = settled_run(protocol, 5);
        kill_two_followers(&mut run);
        write(&mut run);
        advance_ms(&mut run, 20_000);
        let rows = new_viewport().frame(&run).rows;
        let text = descriptions(&rows);
        let has_decision = rows.iter().any(|row| is_note(row, NoteKind::Decision));
        assert!(has_decision, "{protocol}: {text:#?}");
        let last = &rows.last().expect("there are rows").row.content;
        assert!(
            matches!(last, RowContent::Folded(_)),
            "{protocol}: {text:#?}"
        );
    }
}

#[test]
fn without_folding_every_ended_message_has_exactly_one_arrow() {
    for entry in BUILT_IN_SCENARIOS.iter().step_by(tier::quick_or_soak(5, 1)) {
        let mut run = open(&entry.scenario()).expect("the scenario is valid");
        advance_ms(&mut run, 1_500);
        let now = run.position().at;
        let mut arrow_counts = vec![0; run.messages_sent() as usize];
        for row in run.sequence_rows(Micros::ZERO, now, Folding::ShowAll) {
            if let RowContent::Messages(group) = &row.content {
                for arrow in &group.arrows {
                    arrow_counts[arrow.message.0 as usize] += 1;
                }
            }
        }
        for arrow in run.arrows(Micros::ZERO, now) {
            if run.arrow_state(arrow.message, now) != ArrowState::InFlight {
                let count = arrow_counts[arrow.message.0 as usize];
                assert_eq!(count, 1, "{}: {arrow:?}", entry.id);
            }
        }
    }
}

#[test]
fn rows_do_not_depend_on_how_the_cursor_got_there() {
    for entry in BUILT_IN_SCENARIOS.iter().step_by(tier::quick_or_soak(5, 1)) {
        let mut run = open(&entry.scenario()).expect("the scenario is valid");
        let mut diagram = SequenceDiagram::default();
        let assert_matches_fresh = |diagram: &mut SequenceDiagram, run: &Run| {
            diagram.update(run);
            let rows = diagram.rows_between(run, 0.0, f64::INFINITY);
            assert_eq!(rows, all_rows(run), "{} at {:?}", entry.id, run.position());
        };
        for _ in 0..150 {
            advance_ms(&mut run, 10);
            diagram.update(&run);
        }
        let end = run.position().step;
        for step in [end, end - 1, end / 2, end / 5, end * 3 / 4, 1, end / 3] {
            run.seek_to_step(step);
            assert_matches_fresh(&mut diagram, &run);
        }
        // Acting in the past starts a branch, in which the same event numbers refer to different
        // events.
        run.seek_to_step(end);
        diagram.update(&run);
        run.seek_to_step(end / 3);
        run.act(Action::Isolate(NodeId(0))).ok();
        advance_ms(&mut run, 3_000);
        assert_matches_fresh(&mut diagram, &run);
    }
}

#[test]
fn work_is_bounded_with_31_nodes_and_100_000_events() {
    let mut run = busy_run("raft", 31);
    let mut viewport = new_viewport();
    let mut diagram = SequenceDiagram::default();
    diagram.update(&run);
    while run.position().step < 100_000 {
        let before = run.position().step;
        advance_ms(&mut run, 100);
        let update = diagram.update(&run);
        assert_eq!(update.events_read, run.position().step - before);
    }
    assert_eq!(diagram.update(&run).events_read, 0);
    for distance in [1, 50_000] {
        run.seek_to_step(run.position().step - distance);
        let update = diagram.update(&run);
        assert!(update.events_read < 200, "{update:?}");
        assert!(update.unchanged_rows + 200 > diagram.rows().len());
    }
    let late_opening = SequenceDiagram::default().update(&run);
    assert_eq!(late_opening.events_read, MAX_CATCH_UP_EVENTS);
    let frame = viewport.frame(&run);
    assert!((5..30).contains(&frame.rows.len()), "{}", frame.rows.len());
    assert_eq!(viewport.frame(&run), frame);

    // Seeking to the row for the omitted events brings them back.
    let omitted = viewport.diagram().rows()[0].clone();
    assert_eq!(omitted.content, RowContent::Omitted);
    run.seek_to_step(omitted.position.step);
    assert!(viewport.frame(&run).rows.len() >= 5);
}

#[test]
fn text_fits_a_phone_without_overlap() {
    for nodes in [3, 7, 15, 31] {
        let mut run = settled_run("raft", nodes);

        write(&mut run);
        advance_ms(&mut run, 500);
        let columns = Columns {
            width: PHONE_WIDTH,
            clients: 2,
            nodes: nodes as usize,
        };
        for lang in [Lang::En, Lang::Zh] {
            let header = columns.header(lang);
            let names: Vec<Rect> = header.iter().filter_map(Shape::text_bounds).collect();
            assert_eq!(names.len(), columns.clients + columns.nodes);
            for (index, name) in names.iter().enumerate() {
                assert!(!names[..index].iter().any(|other| other.overlaps(*name)));
            }
            for row in all_rows(&run) {
                assert!(row.height() < VIEWPORT_HEIGHT / 3.0, "{row:?}");
                let bounds = Rect {
                    w: PHONE_WIDTH,
                    h: row.height(),
                    ..Rect::default()
                };
                let shapes = row.shapes(columns, lang);
                let mut texts = shapes.iter().filter_map(Shape::text_bounds);
                assert!(texts.all(|text| bounds.contains_rect(text)), "{row:?}");
            }
        }
    }
}

#[test]
fn viewport_follows_until_the_user_scrolls_away() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    advance_ms(&mut run, 2_000);
    let frame = viewport.frame(&run);
    let max_top = (frame.content_height - VIEWPORT_HEIGHT).ceil();
    assert_eq!(frame.scroll_to, Some(max_top));

    viewport.stop_following();
    // The page's own last scrolling may be reported after the user's input.
    viewport.on_scroll(max_top);
    assert!(viewport.frame(&run).is_scrolled_away);
    viewport.on_scroll(0.0);
    advance_ms(&mut run, 500);
    let frame = viewport.frame(&run);
    assert!(frame.is_scrolled_away);
    assert_eq!((frame.scroll_to, frame.rows[0].index), (None, 0));

    viewport.follow();
    assert!(viewport.frame(&run).scroll_to > Some(max_top));
}

#[test]
fn viewport_follows_through_any_scrolling_resizing_and_seeking() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    advance_ms(&mut run, 2_000);
    let steps = run.position().step;
    for step in [steps / 2, steps, steps / 4, 0, steps] {
        for height in [VIEWPORT_HEIGHT, 100.0, 2.0 * VIEWPORT_HEIGHT] {
            for reported_top in [0.0, 50.0, 1e6] {
                run.seek_to_step(step);
                viewport.set_height(height);
                viewport.frame(&run);
                viewport.on_scroll(reported_top);
                let frame = viewport.frame(&run);
                let end = (frame.content_height - height).max(0.0).ceil();
                assert_eq!(frame.scroll_to, Some(end));
                assert!(!frame.is_scrolled_away);
            }
        }
    }
}

#[test]
fn late_scroll_report_does_not_hide_the_focused_row() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    advance_ms(&mut run, 2_000);
    let end = viewport.frame(&run).scroll_to.expect("the view follows");
    viewport.move_focus(FocusMove::First);
    viewport.on_scroll(end);
    let first_row = viewport.diagram().top_of(0);
    assert_eq!(viewport.frame(&run).scroll_to, Some(first_row));
}

#[test]
fn seeking_to_the_focused_row_makes_it_the_last() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    advance_ms(&mut run, 2_000);
    viewport.frame(&run);
    for movement in [FocusMove::Last, FocusMove::PageUp, FocusMove::PageUp] {
        viewport.move_focus(movement);
    }
    let frame = viewport.frame(&run);
    let focused = frame.focused_row.expect("a row has the focus");
    assert!(frame.is_scrolled_away && frame.rows.iter().any(|row| row.index == focused));

    let step = viewport.focused_step().expect("a row has the focus");
    run.seek_to_step(step);
    let frame = viewport.frame(&run);
    let last = frame.rows.last().expect("there are rows");
    assert_eq!(
        (last.row.position.step, frame.is_scrolled_away),
        (step, false)
    );
}

#[test]
fn mermaid_uses_each_protocols_terms() {
    let mermaid = |protocol| {
        let mut scenario = catalog::default_for_protocol(protocol);
        scenario.schedule.clear();
        let mut run = open(&scenario).expect("the scenario is valid");
        advance_ms(&mut run, 2_000);
        write(&mut run);
        advance_ms(&mut run, 1_000);
        let options = RenderOptions::up_to_cursor(&run, Lang::En);
        export(&run, ExportFormat::Sequence, options)
    };
    for (text, expected) in [
        (mermaid("pbft"), "becomes primary of view"),
        (mermaid("paxos"), "Quorum: x = 1 is chosen"),
        (mermaid("raft"), "becomes leader of term"),
    ] {
        assert!(text.contains(expected), "{expected} is not in\n{text}");
    }
}
