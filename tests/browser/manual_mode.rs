//! Acting out a figure in manual mode, on the stage and in the list.

use gloo::utils::document;
use quorate_sim::scenario::file::LayoutName;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

use crate::dom::{expect_none, expect_verdict, find, find_text, wait_until};
use crate::input::{
    choose_protocol, click, click_element, click_node, click_tool, open_tab, press, set_max_speed,
};
use crate::page::Page;

async fn open_raft() -> Page {
    let page = Page::open_sandbox(LayoutName::Ring).await;
    click_tool("manual").await;
    find("waiting").await;
    choose_protocol("raft").await;
    set_max_speed().await;
    page
}

#[wasm_bindgen_test]
async fn forgotten_vote_elects_two_leaders() {
    let _page = open_raft().await;
    for node in [5, 4] {
        let minus = find("cluster-nodes").await.previous_element_sibling();
        click_element(&minus.expect("the field has a minus button"));
        expect_none(&format!("node-{node}")).await;
    }
    open_tab("settings").await;
    click("rule-forget_vote").await;
    find("rule-forget_vote[data-checked=true]").await;

    click_node(1).await;
    click("timer-1-0").await;
    for target in ["deliver-1-2-0", "deliver-2-1-0"] {
        click(&format!("target-{target}")).await;
    }
    find("node-1[aria-label*='leader']").await;
    click_node(2).await;
    find_text("timers", "Node 2").await;
    click("manual-crash").await;
    find_text("manual-crash", "Restart").await;
    click("manual-crash").await;
    find_text("manual-crash", "Kill").await;
    click_node(3).await;
    for button in ["timer-3-0", "deliver-3-2-0", "deliver-2-3-0"] {
        click(button).await;
    }
    expect_verdict("violated").await;
}

#[wasm_bindgen_test]
async fn focus_stays_in_the_list_when_its_row_disappears() {
    let _page = open_raft().await;
    press(&["1"]);
    click("timer-1-0").await;
    let row = find("deliver-1-2-0").await.parent_element();
    let drop = row.and_then(|row| row.last_element_child());
    let drop: HtmlElement = drop.expect("a row ends with Drop").unchecked_into();
    drop.focus().expect("a button takes the focus");
    click_element(&drop);
    expect_none("deliver-1-2-0").await;
    let list = find("waiting").await;
    let has_focus = || list.contains(document().active_element().as_deref());
    wait_until("the focus to return to the list", has_focus).await;
}
