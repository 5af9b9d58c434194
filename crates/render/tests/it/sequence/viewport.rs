//! How the diagram follows the cursor and the user's scrolling, and the work that takes.

use quorate_render::sequence::{FocusMove, SequenceViewport, row_top};
use quorate_test_support::{open_scenario, scenario_with};
use quorate_view::diagram::sequence::{Detail, Fold, SequenceLog};

use super::{advance_ms, busy_run, kill_two_followers, settled_run, write};

const VIEWPORT_HEIGHT: f64 = 400.0;

fn new_viewport() -> SequenceViewport {
    let mut viewport = SequenceViewport::default();
    viewport.set_height(VIEWPORT_HEIGHT);
    viewport
}

#[test]
fn work_is_bounded_with_31_nodes_and_100_000_events() {
    let mut run = busy_run("raft", 31);
    let mut log = SequenceLog::default();
    log.update(&run);
    while run.position().step < 100_000 {
        let before = run.position().step;
        advance_ms(&mut run, 100);
        assert_eq!(log.update(&run), run.position().step - before);
    }
    assert_eq!(log.update(&run), 0);
    for distance in [1, 90_000] {
        run.seek_to_step(run.position().step - distance);
        assert!(log.update(&run) < 300);
    }
    let mut late_opening = SequenceLog::default();
    assert_eq!(run.first_step(), 0);
    let events = late_opening.update(&run);
    let first_unread = run.trace().event(events).expect("the event is retained");
    let work = events + u64::from(first_unread.first_message);
    assert!((4_000..4_100).contains(&work), "{work} events and messages");
    assert!(late_opening.is_behind(&run));
    let frame = new_viewport().frame(&run);
    assert!((5..30).contains(&frame.rows.len()), "{}", frame.rows.len());
}

#[test]
fn header_slices_no_row_while_following() {
    let mut run = busy_run("raft", 5);
    advance_ms(&mut run, 2_000);
    for height in (100..400).step_by(7).map(f64::from) {
        let mut viewport = SequenceViewport::default();
        viewport.set_detail(Detail::EveryMessage);
        viewport.set_height(height);
        let frame = viewport.frame(&run);
        let top = frame.scroll_to.expect("the view follows");
        let first_in_view = (0..).map(row_top).find(|row| *row >= top);
        assert!(top > 0.0 && first_in_view < Some(top + 2.0), "{height}");
        assert!(
            row_top(viewport.log().row_count()) <= top + height,
            "{height}"
        );
        assert!(
            frame.content_height >= top + height,
            "the page cannot scroll that far"
        );
    }
}

#[test]
fn many_clients_share_a_lifeline() {
    for (clients, lifelines) in [(4, 4 + 5), (16, 1 + 5)] {
        let mut scenario = scenario_with("raft", &[("nodes", "5")]);
        scenario.clients.count = clients;
        scenario.schedule.clear();
        let frame = new_viewport().frame(&open_scenario(&scenario));
        assert_eq!(frame.lifelines.len(), lifelines);
    }
}

#[test]
fn heartbeats_do_not_change_the_frame() {
    for protocol in ["vote", "raft"] {
        let mut run = settled_run(protocol, 5);
        write(&mut run);
        advance_ms(&mut run, 1_000);
        let mut viewport = new_viewport();
        let frame = viewport.frame(&run);
        let step = run.position().step;
        advance_ms(&mut run, 5_000);
        assert!(run.position().step > step);
        assert_eq!(viewport.frame(&run), frame);
    }
}

#[test]
fn unfolded_row_stays_in_view_and_folds_again() {
    let mut run = settled_run("raft", 5);
    kill_two_followers(&mut run);
    let mut viewport = SequenceViewport::default();
    viewport.set_height(row_top(3));
    let folded = viewport.frame(&run);
    assert_eq!(folded.rows[0].fold, Some(Fold::Closed));
    viewport.toggle_fold(0);
    let unfolded = viewport.frame(&run);
    assert_eq!(unfolded.rows[0].fold, Some(Fold::Open));
    assert!(unfolded.content_height > row_top(5));
    assert!(unfolded.scroll_to.is_some_and(|top| top <= row_top(0)));
    viewport.toggle_fold(0);
    assert_eq!(viewport.frame(&run).rows, folded.rows);
}

#[test]
fn viewport_follows_until_the_user_scrolls_away() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    advance_ms(&mut run, 8_000);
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
    assert_eq!((frame.scroll_to, frame.first_row), (None, 0));

    viewport.follow();
    assert!(viewport.frame(&run).scroll_to > Some(max_top));
}

#[test]
fn viewport_follows_through_any_scrolling_resizing_and_seeking() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    advance_ms(&mut run, 8_000);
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
    advance_ms(&mut run, 8_000);
    let end = viewport.frame(&run).scroll_to.expect("the view follows");
    viewport.move_focus(FocusMove::First);
    viewport.on_scroll(end);
    let scroll_to = viewport.frame(&run).scroll_to;
    assert!(scroll_to.is_some_and(|top| top <= row_top(0)));
}

#[test]
fn seeking_to_the_focused_row_makes_it_the_last() {
    let mut run = busy_run("vote", 5);
    let mut viewport = new_viewport();
    viewport.set_detail(Detail::EveryMessage);
    advance_ms(&mut run, 8_000);
    viewport.frame(&run);
    for movement in [FocusMove::Last, FocusMove::PageUp, FocusMove::PageUp] {
        viewport.move_focus(movement);
    }
    let frame = viewport.frame(&run);
    let (_, focused) = frame.focused().expect("the focused row is in view");
    assert!(frame.is_scrolled_away);

    let step = focused.row.position.step;
    run.seek_to_step(step);
    let frame = viewport.frame(&run);
    let last = frame.rows.last().expect("there are rows");
    assert_eq!(
        (last.row.position.step, frame.is_scrolled_away),
        (step, false)
    );
}
