//! Finds elements and waits for them.
//!
//! A *locator* is a test id, optionally followed by the rest of a CSS selector, as in
//! `node-1[data-status=down]` or `inspector h2`. It matches only visible elements.

use std::time::Duration;

use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::Element;
use yew::platform::time::sleep;

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The limit only detects hangs. It is a count, so that it stretches on a heavily loaded machine.
const MAX_POLLS: u32 = 3_000;

/// Polls until `find` returns a value. Panics with `description` and the status line on timeout.
pub async fn wait_for<T>(description: &str, find: impl Fn() -> Option<T>) -> T {
    for _ in 0..MAX_POLLS {
        sleep(POLL_INTERVAL).await;
        if let Some(found) = find() {
            return found;
        }
    }
    let status = [texts("status-line"), texts("notice")].concat();
    panic!("timed out waiting for {description}; the status is {status:?}");
}

pub async fn wait_until(description: &str, holds: impl Fn() -> bool) {
    wait_for(description, || holds().then_some(())).await;
}

pub async fn wait_for_frames(count: u32) {
    for _ in 0..count {
        let frame = js_sys::Promise::new(&mut |resolve, _| {
            let request = window().request_animation_frame(&resolve);
            request.expect("the browser has animation frames");
        });
        JsFuture::from(frame)
            .await
            .expect("the promise is never rejected");
    }
}

/// Returns all elements that match a CSS selector, visible or not.
fn query_all(selector: &str) -> Vec<Element> {
    let nodes = document().query_selector_all(selector);
    let nodes = nodes.expect("the selector is valid");
    let nodes = (0..nodes.length()).filter_map(|index| nodes.item(index));
    nodes.map(JsCast::unchecked_into).collect()
}

/// Returns the elements that match a locator now.
pub fn locate(locator: &str) -> Vec<Element> {
    let id_length = locator.find([' ', '[', ':']).unwrap_or(locator.len());
    let (test_id, rest) = locator.split_at(id_length);
    let mut elements = query_all(&format!("[data-testid={test_id}]{rest}"));
    elements.retain(|element| {
        let bounds = element.get_bounding_client_rect();
        bounds.width() > 0.0 || bounds.height() > 0.0
    });
    elements
}

/// Returns an element's text, with non-breaking spaces as plain ones.
pub fn text_of(element: &Element) -> String {
    let text = element.text_content().unwrap_or_default();
    text.replace('\u{a0}', " ")
}

pub fn texts(locator: &str) -> Vec<String> {
    locate(locator).iter().map(text_of).collect()
}

/// Waits for the first match of a locator.
pub async fn find(locator: &str) -> Element {
    wait_for(locator, || locate(locator).into_iter().next()).await
}

/// Waits for the first match of a locator that contains `expected`.
pub async fn find_text(locator: &str, expected: &str) -> Element {
    let has_text = |element: &Element| text_of(element).contains(expected);
    let description = format!("{expected:?} in {locator}");
    wait_for(&description, || locate(locator).into_iter().find(has_text)).await
}

/// Waits until nothing matches a locator.
pub async fn expect_none(locator: &str) {
    wait_until(&format!("no {locator}"), || locate(locator).is_empty()).await;
}

/// Waits for a node, counted from 1, to be `up`, `down` or `paused`.
pub async fn expect_node(number: u8, status: &str) {
    find(&format!("node-{number}[data-status={status}]")).await;
}

/// Waits for the network's components, written as in `1 2 3|4 5`.
pub async fn expect_components(components: &str) {
    find(&format!("stage[data-components='{components}']")).await;
}

/// Waits for the number of faulty links. Each direction counts separately.
pub async fn expect_link_faults(count: u32) {
    find(&format!("stage[data-faults='{count}']")).await;
}

/// Waits for the status line to be of a kind such as `committed`, `blocked` or `violated`.
pub async fn expect_verdict(kind: &str) {
    find(&format!("status-line[data-kind={kind}]")).await;
}

pub async fn expect_playing(is_playing: bool) {
    find(&format!("run[data-playing={is_playing}]")).await;
}

/// The position of the run's cursor.
#[derive(Clone, PartialEq, Debug)]
pub struct RunState {
    /// Equal for equal runs.
    pub hash: String,
    pub step: u64,
    pub time_us: u64,
    /// The last simulated step.
    pub end_step: u64,
    /// The number of messages in flight.
    pub in_flight: u64,
}

pub fn run_state() -> RunState {
    let root = locate("run").pop().expect("the app is mounted");
    let attribute = |name| {
        root.get_attribute(name)
            .expect("the root describes the run")
    };
    let number = |name| attribute(name).parse().expect("the attribute is a number");
    RunState {
        hash: attribute("data-hash"),
        step: number("data-step"),
        time_us: number("data-time-us"),
        end_step: number("data-end-step"),
        in_flight: number("data-in-flight"),
    }
}

/// Waits until the run satisfies `holds`, and returns its state.
pub async fn wait_for_run(description: &str, holds: impl Fn(&RunState) -> bool) -> RunState {
    wait_for(description, || Some(run_state()).filter(&holds)).await
}
