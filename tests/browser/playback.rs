//! Stepping, undo, branching and the timeline.

use gloo::utils::{document, window};
use quorate_render::geometry::point;
use quorate_session::playback::speed::Speed;
use quorate_sim::scenario::file::LayoutName::Ring;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{HtmlElement, HtmlInputElement, HtmlSelectElement};

use crate::dom::{
    RunState, expect_node, expect_none, expect_playing, expect_verdict, find, find_text, locate,
    run_state, texts, wait_for_frames, wait_for_run, wait_until,
};
use crate::input::{
    center_of, choose, choose_protocol, click, click_element, open_tab, pause, play_at_max_speed,
    pointer_event, press, press_on,
};
use crate::page::Page;

async fn wait_for_step(step: u64) -> RunState {
    wait_for_run(&format!("step {step}"), |run| run.step == step).await
}

/// Plays a write and some time after it, and pauses at the end of the run.
async fn open_with_history() -> (Page, RunState) {
    let page = Page::open_single_write(Ring).await;
    play_at_max_speed().await;
    expect_verdict("committed").await;
    wait_for_run("30 steps", |run| run.step > 30).await;
    pause().await;
    press(&["End"]);
    let end = wait_for_run("the end", |run| run.step == run.end_step).await;
    (page, end)
}

async fn click_menu_item(locator: &str) {
    click("menu[aria-expanded=false]").await;
    click(locator).await;
}

/// Opens the branches dialog, performs `steps`, and closes it.
async fn in_branches_dialog(steps: impl Future<Output = ()>) {
    let history = window().history().expect("the window has a history");
    let entry = history.state();
    // The button appears only once there are two branches.
    match locate("branches").first() {
        Some(button) => click_element(button),
        None => press(&["v"]),
    }
    steps.await;
    click("run dialog[open] [data-testid=close-dialog]").await;
    expect_none("run dialog[open]").await;
    // Closing a dialog goes back in the history, which must not happen during the next test.
    wait_until("the previous history entry", || history.state() == entry).await;
}

async fn switch_branch(branch: u32) {
    in_branches_dialog(async {
        click(&format!("branch-{branch} [data-testid=branch-switch]")).await;
        find(&format!("run[data-branch='{branch}']")).await;
    })
    .await;
}

#[wasm_bindgen_test]
async fn run_steps_forward_and_back() {
    let _page = Page::open_single_write(Ring).await;
    let start = run_state();
    click("step-forward").await;
    press(&["ArrowRight"]);
    let second = wait_for_step(start.step + 2).await;
    click("step-forward").await;
    let end_step = wait_for_step(start.step + 3).await.end_step;
    click("step-back").await;
    assert_eq!(
        wait_for_step(second.step).await,
        RunState { end_step, ..second }
    );
    press(&["ArrowLeft", "ArrowLeft"]);
    assert_eq!(wait_for_step(start.step).await.hash, start.hash);
}

#[wasm_bindgen_test]
async fn space_plays_and_pauses() {
    let _page = Page::open_single_write(Ring).await;
    press(&[" "]);
    expect_playing(true).await;
    wait_for_run("some steps", |run| run.step > 2).await;
    press(&[" "]);
    expect_playing(false).await;
    let paused = run_state();
    wait_for_frames(12).await;
    assert_eq!(run_state(), paused);
}

#[wasm_bindgen_test]
async fn last_speed_option_toggles_automatic_pacing_and_keeps_the_speed() {
    let _page = Page::open_single_write(Ring).await;
    let list: HtmlSelectElement = find("speed").await.unchecked_into();
    let pacing = || list.get_attribute("data-auto-speed");
    let old_pacing = pacing();
    let speed = list.selected_index();
    choose("speed", |list| {
        list.set_selected_index(Speed::ALL.len() as i32)
    })
    .await;
    wait_until("the pacing to change", || pacing() != old_pacing).await;
    assert_eq!(list.selected_index(), speed);
}

#[wasm_bindgen_test]
async fn action_can_be_undone_and_redone() {
    let (_page, _) = open_with_history().await;
    press(&["2", "k"]);
    expect_node(2, "down").await;
    click_menu_item("undo").await;
    expect_node(2, "up").await;
    click_menu_item("redo").await;
    expect_node(2, "down").await;
    press(&["z"]);
    expect_node(2, "up").await;
}

#[wasm_bindgen_test]
async fn setting_can_be_undone_and_redone() {
    const RULE: &str = "rule-count_replies_only";
    let (_page, before) = open_with_history().await;
    let is_checked = || {
        let switch = locate(RULE).pop().expect("the settings are open");
        switch.unchecked_into::<HtmlInputElement>().checked()
    };
    open_tab("settings").await;
    click_element(&find(RULE).await);
    wait_for_run("another run", |run| run.hash != before.hash).await;
    assert!(is_checked());
    pause().await;
    press(&["z"]);
    wait_until("the setting to be undone", || !is_checked()).await;
    press(&["Z"]);
    wait_until("the setting to be redone", is_checked).await;
}

#[wasm_bindgen_test]
async fn acting_in_the_past_creates_a_branch_and_keeps_the_original() {
    let (_page, end) = open_with_history().await;
    press(&["Home", "ArrowRight", "ArrowRight", "ArrowRight"]);
    wait_for_run("an early step", |run| run.step < 10).await;
    press(&["3", "k"]);
    expect_node(3, "down").await;

    switch_branch(0).await;
    press(&["End"]);
    assert_eq!(wait_for_step(end.step).await.hash, end.hash);
    expect_node(3, "up").await;
    switch_branch(1).await;
    press(&["End"]);
    expect_node(3, "down").await;
}

#[wasm_bindgen_test]
async fn branch_can_be_renamed_during_playback() {
    let _page = Page::open_single_write(Ring).await;
    choose_protocol("raft").await;
    find("layout-logs").await;
    pause().await;
    click("play").await;
    in_branches_dialog(async {
        click("branch-rename").await;
        let field: HtmlInputElement = find("branch-name-field").await.unchecked_into();
        assert_eq!(document().active_element(), Some(field.clone().into()));
        field.set_value("Plan B");
        let details = || texts("branch-0 .branch-details");
        let before = details();
        wait_until("the dialog to follow playback", || details() != before).await;
        assert_eq!(field.value(), "Plan B");
        find("branch-save-name")
            .await
            .unchecked_into::<HtmlElement>()
            .click();
        find_text("branch-0 .branch-name", "Plan B").await;
    })
    .await;
}

#[wasm_bindgen_test]
async fn click_near_a_marker_of_the_timeline_seeks_to_its_event() {
    let _page = Page::open_single_write(Ring).await;
    press(&["ArrowRight"; 4]);
    wait_for_run("the request to be sent", |run| run.time_us > 60_000).await;
    let timeline = find("timeline").await;
    press_on(&timeline, "Home");
    wait_for_run("the start", |run| run.time_us == 0).await;

    // Markers are on a canvas, so the pointer looks for the request's along the line.
    let bounds = timeline.get_bounding_client_rect();
    let mut hits = 0;
    for x in (bounds.left() as u32..bounds.right() as u32).step_by(4) {
        for name in ["pointerdown", "pointerup"] {
            pointer_event(&timeline, name, point(f64::from(x), center_of(&bounds).y));
        }
        wait_for_frames(2).await;
        match run_state().time_us {
            ..60_000 => {}
            60_000 => hits += 1,
            _ => break,
        }
    }
    assert!(hits >= 2, "{hits} clicks have reached the request");
}

#[wasm_bindgen_test]
async fn timeline_moves_forward_in_a_comparison() {
    let (_page, end) = open_with_history().await;
    press(&["Home", "c"]);
    wait_until("two stages", || locate("stage").len() == 2).await;
    wait_for_run("the start", |run| run.time_us == 0).await;
    wait_for_frames(2).await;
    let timeline = find("timeline").await;
    let bounds = timeline.get_bounding_client_rect();
    for name in ["pointerdown", "pointerup"] {
        pointer_event(&timeline, name, point(bounds.right(), center_of(&bounds).y));
    }
    wait_for_run("the end", |run| run.time_us == end.time_us).await;
}
