//! The partition demo (write, partition the network, write on both sides and heal), performed by
//! clicking on the mounted app.

use std::time::Duration;

use gloo::utils::{document, window};
use quorate_app::app::App;
use quorate_session::playback::speed::Speed;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, Event, HtmlElement, HtmlSelectElement};
use yew::AppHandle;
use yew::platform::time::sleep;

use super::create_root;

/// The styles that size the stage, on which clicks are hit-tested, and the sequence diagram.
const STYLES: &str = concat!(
    include_str!("../../static/styles/base.css"),
    include_str!("../../static/styles/controls.css"),
    include_str!("../../static/styles/panels.css"),
    include_str!("../../static/styles/sequence.css"),
    include_str!("../../static/styles/layout.css"),
    include_str!("../../static/styles/playback.css"),
    include_str!("../../static/styles/explore.css"),
    include_str!("../../static/styles/side-panel.css"),
    include_str!("../../static/styles/stage.css"),
    "#page .app { height: 100% }",
    "#page { position: fixed; top: 0; left: 0; width: 1366px; height: 650px }",
);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
const MAX_POLLS: u32 = 1_200;

/// The mounted app on a first visit. Dropping it restores the test runner's page.
struct Page {
    app: Option<AppHandle<App>>,
    root: Element,
    style: Element,
    original_url: String,
}

impl Page {
    /// Mounts the app and goes from the intro to Explore.
    async fn open_explore() -> Page {
        clear_storage();
        let original_url = window().location().href().expect("the page has a URL");
        let style = create_root();
        style.set_inner_html(&format!("<style>{STYLES}</style>"));
        let root = create_root();
        root.set_id("page");
        let app = Some(yew::Renderer::<App>::with_root(root.clone()).render());
        click("explore").await;
        element("write-A").await;
        Page {
            app,
            root,
            style,
            original_url,
        }
    }
}

impl Drop for Page {
    fn drop(&mut self) {
        if let Some(app) = self.app.take() {
            app.destroy();
        }
        self.root.remove();
        self.style.remove();
        clear_storage();
        let history = window().history().expect("the window has a history");
        history
            .replace_state_with_url(&JsValue::NULL, "", Some(&self.original_url))
            .expect("the URL has the same origin");
    }
}

fn clear_storage() {
    for storage in [window().local_storage(), window().session_storage()] {
        let storage = storage.ok().flatten().expect("storage is available");
        storage.clear().expect("storage can be cleared");
    }
}

/// Polls until `find` returns a value. Panics with `description` and the status line on timeout.
async fn wait_for<T>(description: &str, find: impl Fn() -> Option<T>) -> T {
    for _ in 0..MAX_POLLS {
        sleep(POLL_INTERVAL).await;
        if let Some(found) = find() {
            return found;
        }
    }
    let status = query("[data-testid=status-line]").and_then(|line| line.text_content());
    panic!("timed out waiting for {description}; the status is {status:?}");
}

fn query(selector: &str) -> Option<Element> {
    document()
        .query_selector(selector)
        .expect("the selector is valid")
}

async fn select(selector: &str) -> Element {
    wait_for(selector, || query(selector)).await
}

async fn element(test_id: &str) -> Element {
    select(&format!("[data-testid={test_id}]")).await
}

async fn expect_text(test_id: &str, expected: &str) {
    let has_text = || {
        let text = query(&format!("[data-testid={test_id}]"))?.text_content()?;
        text.replace('\u{a0}', " ").contains(expected).then_some(())
    };
    wait_for(&format!("{expected:?} in {test_id}"), has_text).await;
}

async fn click(test_id: &str) {
    select(&format!("[data-testid={test_id}]:not(:disabled)"))
        .await
        .unchecked_into::<HtmlElement>()
        .click();
}

/// Changes the selection of a drop-down list.
async fn choose(test_id: &str, change: impl Fn(&HtmlSelectElement)) {
    let list: HtmlSelectElement = element(test_id).await.unchecked_into();
    change(&list);
    let event = web_sys::CustomEvent::new("change").expect("the event name is valid");
    event.init_custom_event_with_can_bubble("change", true);
    list.dispatch_event(&event)
        .expect("the event is initialized");
}

/// Waits until the run has advanced by this much simulated time.
async fn play_for(duration: Duration) {
    let now = || {
        let micros = query("[data-testid=run]")?.get_attribute("data-time-us")?;
        micros.parse().ok().map(Duration::from_micros)
    };
    let end = wait_for("the run", now).await + duration;
    wait_for("time to pass", || now().filter(|now| *now >= end)).await;
}

/// Returns the text of the sequence diagram's rows that are entirely in view.
fn diagram_rows_in_view() -> Vec<String> {
    let list = query("[data-testid=sequence-list]").expect("the diagram is open");
    let view = list.get_bounding_client_rect();
    assert!(
        view.bottom() <= 650.0,
        "the diagram ends at {}",
        view.bottom()
    );
    let rows = list.query_selector_all("[data-testid=sequence-row]");
    let rows = rows.expect("the selector is valid");
    let rows = (0..rows.length()).filter_map(|index| rows.item(index));
    let in_view = rows.filter(|row| {
        let bounds = row.unchecked_ref::<Element>().get_bounding_client_rect();
        bounds.top() >= view.top() - 1.0 && bounds.bottom() <= view.bottom() + 1.0
    });
    let texts = in_view.filter_map(|row| row.text_content());
    texts.map(|text| text.replace('\u{a0}', " ")).collect()
}

/// Presses and releases the mouse on the center of a node, counted from 1.
async fn click_node(number: u8) {
    let ring = select(&format!("[data-testid=node-{number}] .ring")).await;
    let bounds = ring.get_bounding_client_rect();
    let x = bounds.x() + bounds.width() / 2.0;
    let y = bounds.y() + bounds.height() / 2.0;
    let options = format!(
        r#"{{"bubbles": true, "isPrimary": true, "pointerType": "mouse", "clientX": {x}, "clientY": {y}}}"#
    );
    let options = js_sys::JSON::parse(&options).expect("the options are JSON");
    let constructor: js_sys::Function = window()
        .get("PointerEvent")
        .expect("the browser has pointer events")
        .unchecked_into();
    for name in ["pointerdown", "pointerup"] {
        let arguments = js_sys::Array::of2(&name.into(), &options);
        let event = js_sys::Reflect::construct(&constructor, &arguments);
        let event: Event = event.expect("the options are valid").unchecked_into();
        ring.dispatch_event(&event)
            .expect("the event is initialized");
    }
}

/// Clicks a client's Write button and waits until the client shows `outcome`.
async fn write(client: char, value: u32, outcome: &str) {
    click(&format!("write-{client}")).await;
    let test_id = format!("client-{client}");
    expect_text(&test_id, &format!("x = {value}")).await;
    expect_text(&test_id, outcome).await;
}

async fn expect_tallies(labels: &[&str]) {
    for label in labels {
        select(&format!("[data-testid=tally][aria-label*='{label}']")).await;
    }
}

#[wasm_bindgen_test]
async fn majority_commits_minority_blocks_and_nodes_converge_in_flow() {
    let _page = Page::open_explore().await;
    select("[data-testid=layout-chart][aria-pressed=true]").await;
    play_partition_demo(&[
        "got 4 of 7 votes, needed 4, x = 2 is committed",
        "got 3 of 7 votes, needed 4, No majority for x = 3",
    ])
    .await;
}

#[wasm_bindgen_test]
async fn majority_commits_minority_blocks_and_nodes_converge_on_the_ring() {
    let _page = Page::open_explore().await;
    click("layout-ring").await;
    play_partition_demo(&["committed at 4 of 7", "3 of 7: no majority"]).await;
}

/// Plays the demo with seven nodes. The two sides must end with these `tallies`.
async fn play_partition_demo(tallies: &[&str]) {
    for added_node in ["node-6", "node-7"] {
        let more = select("[data-testid=cluster-nodes] ~ button").await;
        more.unchecked_into::<HtmlElement>().click();
        element(added_node).await;
    }
    write('A', 1, "ok").await;

    click("tool-partition").await;
    for node in [5, 6, 7] {
        click_node(node).await;
    }
    click("partition-confirm").await;
    write('A', 2, "ok").await;
    write('B', 3, "failed").await;
    expect_text("status-body", "4 of 7").await;
    expect_text("second-body", "3 of 7 votes: no majority").await;
    expect_tallies(tallies).await;

    click("heal").await;
    for node in 1..=7 {
        let label = format!("[data-testid=node-{node}][aria-label*='x = 2']");
        select(&label).await;
    }
    expect_text("second-headline", "Will never commit").await;
    write('B', 4, "ok").await;
}

#[wasm_bindgen_test]
async fn write_blocks_in_flow_once_a_majority_is_killed() {
    let _page = Page::open_explore().await;
    click("tool-kill").await;
    for node in [5, 4] {
        click_node(node).await;
    }
    select("[data-testid=node-4][data-status=down]").await;
    write('A', 1, "ok").await;

    click_node(3).await;
    select("[data-testid=node-3][data-status=down]").await;
    write('A', 2, "failed").await;
    expect_text("status-body", "2 of 5 votes: no majority").await;
    expect_tallies(&["No majority for x = 2"]).await;
    expect_text("status-detail", "then write again").await;

    // A restart rescues a write that its proposer has not given up on yet.
    click("write-A").await;
    expect_text("client-A", "x = 3").await;
    select("[data-testid=status-line][data-kind=blocked]").await;
    expect_text("status-detail", "To commit x = 3, restart node").await;
    click_node(3).await;
    expect_text("client-A", "ok").await;
}

#[wasm_bindgen_test]
async fn partition_and_both_verdicts_stay_in_view() {
    let _page = Page::open_explore().await;
    click("layout-ring").await;
    for added_node in ["node-6", "node-7"] {
        let more = select("[data-testid=cluster-nodes] ~ button").await;
        more.unchecked_into::<HtmlElement>().click();
        element(added_node).await;
    }
    for (protocol, decided) in [
        ("raft", "committed"),
        ("paxos", "chosen"),
        ("register", "committed"),
        ("vote", "committed"),
    ] {
        choose("cluster-protocol", |list| list.set_value(protocol)).await;
        select("[data-testid=stage][data-faults='0']:not([data-sliding])").await;
        choose("speed", |list| list.set_selected_index(Speed::Max as i32)).await;
        write('A', 1, "ok").await;
        click("tool-partition").await;
        for node in [5, 6, 7] {
            click_node(node).await;
        }
        click("partition-confirm").await;
        write('A', 2, "ok").await;
        click("write-B").await;
        play_for(Duration::from_secs(30)).await;

        select("[data-testid=stage][data-components='1 2 3 4|5 6 7']").await;
        expect_tallies(&[&format!("{decided} at 4 of 7"), "3 of 7: no "]).await;
        expect_text("status-body", "x = 2 got 4 of 7").await;
        expect_text("second-body", "only 3 ").await;
        let rows = diagram_rows_in_view();
        // Without a leader on its side, the write gets no votes to count.
        let failure = match protocol {
            "raft" | "paxos" => "Only 3 of 7 reachable (x = 3)",
            _ => "3 of 7: no majority (x = 3)",
        };
        for expected in [
            "Partition: 1 2 3 4 | 5 6 7",
            &format!("4 of 7: {decided} (x = 2)"),
            failure,
        ] {
            let is_shown = rows.iter().any(|row| row.contains(expected));
            assert!(is_shown, "{protocol}: {expected} is not in {rows:#?}");
        }
    }
}
