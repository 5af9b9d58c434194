//! Model checker throughput. The items are states.

mod paxos;

use divan::Bencher;
use divan::counter::ItemsCount;
use quorate_core::ids::Micros;
use quorate_run::catalog;
use quorate_run::search::{CounterexampleSearch, SearchJob};

fn main() {
    divan::main();
}

#[divan::bench(items_count = paxos::STATES, sample_count = 5, sample_size = 1)]
fn paxos_quorate() {
    paxos::explore_with_quorate();
}

#[divan::bench(items_count = paxos::STATES, sample_count = 1, sample_size = 1)]
fn paxos_stateright() {
    paxos::explore_with_stateright();
}

/// The counterexample search as the app's worker runs it, with all its passes.
#[divan::bench(sample_count = 3, sample_size = 1)]
fn counterexample_search(bencher: Bencher) {
    let scenario = catalog::by_id("paxos-flexible").expect("the scenario exists");
    let search = || {
        let job = SearchJob::for_scenario(&scenario, Micros::ZERO).expect("the scenario is valid");
        let mut search = CounterexampleSearch::new(job).expect("the job is valid");
        while !search.is_done() {
            search.run_for(4_000);
        }
        search.coverage().states()
    };
    bencher
        .counter(ItemsCount::new(search()))
        .bench_local(search);
}
