//! The Quorate web app: a Yew front end for [`Session`](quorate_session::Session). A
//! [`plugin::Plugin`] can add to it.
//!
//! `app::App` owns the session, renders it and performs its side effects. Every other component
//! renders plain data and dispatches [`Intent`](quorate_session::Intent)s. Panels receive new data
//! once per revision of the run. Between revisions, the animation loop updates only the canvases
//! and the clock.
//!
//! # Test hooks
//!
//! Browser tests (in `tests/browser` and `tests/e2e`) find elements by `data-testid`, which does not
//! depend on the language. A `context::Button` uses its `id`. The main ones are:
//!
//! - `run`: the root. Has `data-view`, `data-hash` (equal for equal runs), `data-step` and
//!   `data-time-us` (the cursor), `data-end-step` (the last simulated step), `data-in-flight`,
//!   `data-branch` and `data-playing`.
//! - `stage`: has `data-components` (partition components, such as `1 2 3|4 5`) and `data-faults`.
//!   Contains `client-A`… and `node-1`…, whose `data-status` is `up`, `paused` or `down`.
//! - `status-line`: the sentence. `data-kind` is `idle`, `working`, `committed`, `blocked`,
//!   `timed_out`, `violated`, `lost`, or `quiz` while a quiz question is open. Contains `status-headline` and
//!   `status-body`, `second-headline` and `second-body` if there are two clauses, and `status-detail`.
//! - `suggestion`: the next step, beside the sentence.
//! - `full-status`: in the docked side panel, or behind `status-why`. Contains `full-headline` and `full-body`
//!   for each line, `full-advice`, and `requests` with each `request` and `requests-folded`.
//! - `sequence-row`: a row of the sequence diagram. `data-kind` is `message`, `reply`, `decision`,
//!   `shortfall`, `network` or `note`, `data-fold` is `closed` or `open` if it stands for a story, and
//!   `data-lost` counts its lost messages.
//! - `play`, `step-forward`, `step-back`, `speed` and `timeline` (a slider in milliseconds).
//! - `manual`: the switch. In manual mode, `waiting` has `deliver-1-2-0` (sender, receiver and number
//!   on the link) and `timer-1-0`, and the stage has `target-deliver-1-2-0`.
//! - `explore`, `present`, `share`, and `menu`, which contains `files`, `undo`
//!   and `language`.
//! - `cluster-protocol`, which opens `protocol-raft`, and `cluster-nodes` in the top bar;
//!   `tool-kill`, `tool-partition`, `heal` and
//!   `reset` in the toolbar; `write-A` and `read-A` on a client.
//! - `panel`: the side panel, with `data-panel` and the tabs `tab-sequence`, `tab-inspect`,
//!   `tab-check` and `tab-settings`.
//! - `properties`: the property list. Rows have `data-property` and `data-status`.
//! - `search`: the counterexample search, with `data-status`.

pub mod app;
pub mod browser;
pub mod context;
pub mod dialogs;
pub mod files;
pub mod inspector;
pub mod plugin;
pub mod rules;
mod search;
mod sequence;
pub mod settings;
pub mod shell;
pub mod stage;
mod timeline;
mod waiting_list;
pub mod widgets;
pub mod worker;

use app::late::{self, Load};
use app::{App, AppProps};
use browser::{crash, download};
use plugin::Links;

/// Starts the app, or serves jobs if the module is running in a web worker.
pub fn start(links: Links, load: Load) {
    late::set_loader(load);
    if worker::is_worker() {
        return worker::start();
    }
    crash::install();
    wasm_bindgen_futures::spawn_local(async {
        match download::for_first_screen().await {
            Ok(()) => mount(links),
            Err(cause) => download::report_startup_failure(&cause),
        }
    });
}

/// Starts the visualizer alone, with the protocols that have been
/// [installed](quorate_run::registry::install).
pub fn start_without_plugin() {
    start(Links::default(), || {
        let tools = late::Tools::ALL;
        Box::pin(async move {
            Ok(late::Late {
                tools,
                plugin: None,
            })
        })
    });
}

fn mount(links: Links) {
    // Mounting on `<body>` would remove its other children.
    let root = gloo::utils::document()
        .get_element_by_id("page")
        .expect("index.html has an element with the id page");
    if !late::plugin().is_some_and(|plugin| (plugin.mount_window)(&root)) {
        yew::Renderer::<App>::with_root_and_props(root, AppProps { links }).render();
    }
}
