//! Simulator throughput and latency. `cargo xtask bench wasm` measures the same in a browser.

use std::cell::{Cell, RefCell};

use divan::Bencher;
use divan::counter::ItemsCount;
use quorate_core::ids::Micros;
use quorate_run::{Run, catalog};
use quorate_sim::scenario::parse;
use quorate_test_support::{busy_cluster, millis, open_scenario, run_events};

fn main() {
    divan::main();
}

/// Simulates and records a busy cluster of the given size. The items are events.
#[divan::bench(args = [5, 31], sample_count = 5, sample_size = 1)]
fn simulate(bencher: Bencher, nodes: u32) {
    const EVENTS: u64 = 300_000;
    let events = run_events(&mut busy_cluster(nodes), EVENTS);
    bencher
        .counter(ItemsCount::new(events))
        .with_inputs(|| busy_cluster(nodes))
        .bench_local_refs(|run: &mut Run| run_events(run, EVENTS));
}

/// Runs 13,000 writes to a register. With 1% loss, hundreds of them have an unknown outcome, which
/// should take at most three times as long as without loss.
#[divan::bench(args = [0, 10], sample_count = 5, sample_size = 1)]
fn unknown_writes(bencher: Bencher, loss_permille: u16) {
    const REQUESTS: usize = 13_000;
    let json = r#"{
        "version": 2,
        "protocol": "register",
        "seed": 1,
        "clients": {"count": 1, "timeout": "1.5s", "request_interval": "1ms", "keys": 1}
    }"#;
    let file = parse::scenario_file(json.as_bytes()).expect("the scenario is valid");
    let mut scenario = file.scenario();
    scenario.network.loss_permille = loss_permille;
    bencher
        .with_inputs(|| open_scenario(&scenario))
        .bench_local_refs(|run: &mut Run| {
            while run.trace().operations.len() < REQUESTS {
                run.advance_to(run.position().at.saturating_add(millis(1_000)));
            }
        });
}

/// Seeks to scattered times in a run of 100,000 events. The slowest sample should fit in a frame.
#[divan::bench(sample_count = 199, sample_size = 1)]
fn seek(bencher: Bencher) {
    let mut run = busy_cluster(5);
    run_events(&mut run, 100_000);
    let end = run.end().at;
    let sample = Cell::new(1);
    bencher
        .with_inputs(|| Micros(end.0 * (sample.replace(sample.get() + 1) * 73 % 200) / 200))
        .bench_local_values(|time| run.seek_to_time(time));
}

/// Builds the cluster's view model during the first second of an all-to-all vote of 101 nodes.
#[divan::bench(sample_count = 100, sample_size = 1)]
fn cluster_view(bencher: Bencher) {
    let mut scenario = catalog::vote("peer", 101);
    scenario.clients.request_interval = Some(millis(50));
    let run = RefCell::new(open_scenario(&scenario));
    bencher
        .with_inputs(|| {
            let mut run = run.borrow_mut();
            let next = run.position().at.saturating_add(millis(10));
            run.advance_to(next);
        })
        .bench_local_values(|()| quorate_view::stage::cluster_view(&run.borrow()));
}
