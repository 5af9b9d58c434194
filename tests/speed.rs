//! Simulator and model checker throughput in a browser, for `cargo xtask bench wasm`.
//!
//! This is a test target because divan does not run in a browser. `cargo test` skips it unless it
//! is selected with `--test speed`. Each result is printed as a line `key value`.

#![cfg(target_arch = "wasm32")]

use quorate_check::cluster::budgets::Budgets;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_check::models::paxos::Paxos;
use quorate_check::models::register;
use quorate_core::ids::Micros;
use quorate_test_support::{busy_cluster, run_events};
use wasm_bindgen_test::{console_log, wasm_bindgen_test, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_browser);

#[wasm_bindgen_test]
fn print_measurements() {
    for nodes in [5, 31] {
        let rate = median(5, || events_per_second(nodes));
        console_log!("events_per_second_{nodes} {rate:.0}");
    }
    console_log!("worst_seek_ms {:.2}", worst_seek_ms());
    let rate = median(3, states_per_second);
    console_log!("explorer_states_per_second {rate:.0}");
}

/// Returns the result of `work` and its duration in seconds.
fn timed<T>(work: impl FnOnce() -> T) -> (T, f64) {
    let start = js_sys::Date::now();
    let result = work();
    (result, (js_sys::Date::now() - start) / 1_000.0)
}

fn median(samples: usize, measure: impl Fn() -> f64) -> f64 {
    let mut values: Vec<f64> = (0..samples).map(|_| measure()).collect();
    values.sort_by(f64::total_cmp);
    values[samples / 2]
}

fn events_per_second(nodes: u32) -> f64 {
    let mut run = busy_cluster(nodes);
    let (events, seconds) = timed(|| run_events(&mut run, 300_000));
    events as f64 / seconds
}

/// Seeks to scattered times in a run of 100,000 events.
fn worst_seek_ms() -> f64 {
    let mut run = busy_cluster(5);
    run_events(&mut run, 100_000);
    let end = run.end().at;
    (1..200)
        .map(|sample| Micros(end.0 * (sample * 73 % 200) / 200))
        .map(|time| timed(|| run.go_to_time(time)).1 * 1_000.0)
        .fold(0.0, f64::max)
}

/// Explores Paxos with three servers and three clients.
fn states_per_second() -> f64 {
    let model = register::model(Paxos { servers: 3 }, 3, Budgets::NONE);
    let mut explorer = Explorer::new(model, Order::Breadth, Limits::NONE);
    let (states, seconds) = timed(|| explorer.run(u64::MAX).unique);
    assert_eq!(states, 1_194_428);
    f64::from(states) / seconds
}
