//! Writing, killing, cutting, partitioning and healing. Each test runs in Flow and on the ring.

use quorate_render::geometry::point;
use quorate_sim::scenario::file::LayoutName;

use crate::dom::{
    expect_components, expect_link_faults, expect_node, expect_none, expect_verdict, find,
    find_text, locate, run_state, texts, wait_for_run,
};
use crate::input::{
    click, click_node, inspect_node, open_tab, pause, play_at_max_speed, press, resting_stage,
    set_max_speed, write, write_and_time_out,
};
use crate::page::Page;

macro_rules! test_in_both_layouts {
    ($($test:ident),* $(,)?) => {$(
        mod $test {
            use quorate_sim::scenario::file::LayoutName;
            use wasm_bindgen_test::wasm_bindgen_test;

            #[wasm_bindgen_test]
            async fn in_flow() {
                super::$test(LayoutName::Chart).await;
            }

            #[wasm_bindgen_test]
            async fn on_the_ring() {
                super::$test(LayoutName::Ring).await;
            }
        }
    )*};
}

test_in_both_layouts![
    write_commits_and_reaches_every_node,
    write_blocks_without_a_majority_and_commits_once_it_is_back,
    cut_tool_cuts_three_links_in_a_row_before_the_first_write,
    cut_tool_heals_a_link_that_is_cut,
    write_behind_cut_links_lacks_votes_until_the_client_tries_another_node,
    drawn_line_partitions_the_cluster_and_only_the_majority_commits,
    heal_repairs_a_partition_and_a_crashed_node_at_once,
];

async fn write_commits_and_reaches_every_node(layout: LayoutName) {
    let _page = Page::open_sandbox(layout).await;
    set_max_speed().await;
    write('A', 1, "ok").await;
    expect_verdict("committed").await;
    for node in 1..=5 {
        find(&format!("node-{node}[aria-label*='x = 1']")).await;
    }
    let has_flowchart = !locate("stage .flow-collector").is_empty();
    assert_eq!(has_flowchart, layout == LayoutName::Chart);
}

async fn write_blocks_without_a_majority_and_commits_once_it_is_back(layout: LayoutName) {
    let _page = Page::open_single_write(layout).await;
    play_at_max_speed().await;
    expect_verdict("committed").await;
    click("tool-kill").await;
    find("tool-prompt").await;
    for node in [3, 4, 5] {
        click_node(node).await;
        expect_node(node, "down").await;
    }
    click("write-A").await;
    find_text("status-headline", "Outcome unknown").await;
    expect_verdict("timed_out").await;
    find_text(
        "status-body",
        "x = 8 got 2 of 5 votes, which is not a majority",
    )
    .await;

    // The kill tool is still active, and restarts a node that is down.
    find("tool-kill[aria-pressed=true]").await;
    click_node(5).await;
    expect_node(5, "up").await;
    expect_verdict("committed").await;
}

async fn cut_tool_cuts_three_links_in_a_row_before_the_first_write(layout: LayoutName) {
    let _page = Page::open_sandbox(layout).await;
    click("tool-cut").await;
    for (node, faults) in [(3, 2), (4, 4), (5, 6)] {
        use_cut_tool(layout, node).await;
        expect_link_faults(faults).await;
    }
    click("tool-cut").await;
    expect_none("tool-prompt").await;
    expect_link_faults(6).await;
    if layout == LayoutName::Chart {
        find_text("stage", "Node 1 reaches 2 of 5: no majority").await;
        find_text("stage .flow-collector", "Node 1").await;
    }
    click("write-A").await;
    find("hold-time-out").await;
}

async fn cut_tool_heals_a_link_that_is_cut(layout: LayoutName) {
    let _page = open_with_cut_tool(layout).await;
    use_cut_tool(layout, 5).await;
    expect_link_faults(2).await;
    expect_components("1 2 3 4 5").await;
    use_cut_tool(layout, 5).await;
    expect_link_faults(0).await;
}

async fn write_behind_cut_links_lacks_votes_until_the_client_tries_another_node(
    layout: LayoutName,
) {
    let _page = open_with_cut_tool(layout).await;
    for (node, faults) in [(3, 2), (4, 4), (5, 6)] {
        use_cut_tool(layout, node).await;
        expect_link_faults(faults).await;
    }
    open_tab("check").await;
    let mut step = run_state().step;
    click("write-A").await;
    // A write resumes playback. Stepping stops it before the first frame, which could pass the retry.
    loop {
        press(&["ArrowRight"]);
        step = wait_for_run("the next step", |run| run.step > step)
            .await
            .step;
        let has_committed = !locate("node-5[aria-label*='x = 8']").is_empty();
        assert!(!has_committed, "node 1 never had exactly two votes");
        let status = texts("full-body").concat();
        if status.contains("x = 8") && status.contains("2 of 5") {
            break;
        }
    }

    click("play").await;
    find("node-5[aria-label*='x = 8']").await;
    expect_verdict("committed").await;
    expect_link_faults(6).await;

    click("heal").await;
    expect_link_faults(0).await;
}

async fn drawn_line_partitions_the_cluster_and_only_the_majority_commits(layout: LayoutName) {
    let _page = Page::open_sandbox(layout).await;
    set_max_speed().await;
    write('A', 1, "ok").await;
    let stage = resting_stage().await;
    let gap = stage.midpoint(3, 4);
    if layout == LayoutName::Chart {
        stage.drag(gap - point(0.0, 50.0), gap + point(0.0, 40.0));
    } else {
        let other_gap = stage.midpoint(5, 1);
        stage.drag(gap.lerp(other_gap, -0.1), gap.lerp(other_gap, 1.2));
    }
    expect_components("1 2 3|4 5").await;
    write('A', 2, "ok").await;
    write_and_time_out('B', 3).await;
    find("node-3[aria-label*='x = 2']").await;
    find("node-4[aria-label*='x = 1']").await;

    click("heal").await;
    find("node-4[aria-label*='x = 2']").await;
}

async fn heal_repairs_a_partition_and_a_crashed_node_at_once(layout: LayoutName) {
    let _page = Page::open_single_write(layout).await;
    inspect_node(2).await;
    click("kill").await;
    click("panel-close").await;
    expect_none("panel").await;
    click("tool-partition").await;
    find("partition-prompt").await;
    click_node(4).await;
    click_node(5).await;
    click("partition-confirm").await;
    expect_components("1 2 3|4 5").await;
    expect_node(2, "down").await;

    click("heal").await;
    expect_components("1 2 3 4 5").await;
    expect_node(2, "up").await;
    expect_link_faults(0).await;
}

/// Plays a write, pauses, and arms the cut tool.
async fn open_with_cut_tool(layout: LayoutName) -> Page {
    let page = Page::open_single_write(layout).await;
    play_at_max_speed().await;
    expect_verdict("committed").await;
    pause().await;
    click("tool-cut").await;
    page
}

/// Cuts or heals the link between node 1 and `node`. In Flow, that is the edge into its diamond.
async fn use_cut_tool(layout: LayoutName, node: u8) {
    find("tool-prompt").await;
    let stage = resting_stage().await;
    if layout == LayoutName::Chart {
        let top = stage.node_bounds(node).top();
        stage.click_at(point(stage.node_center(node).x, top - 10.0));
    } else {
        stage.click_at(stage.midpoint(1, node));
    }
}
