//! The speed of the simulator, the model checker and the practice generator in a browser. Run it
//! with `cargo xtask bench wasm`, which reads the `key value` lines that it logs.

// Compiled natively too, so that clippy catches API changes.
#![cfg_attr(
    not(target_arch = "wasm32"),
    expect(dead_code, reason = "runs only in a browser")
)]

use std::array;

use quorate_check::cluster::budgets::Budgets;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_check::models::paxos::Paxos;
use quorate_check::models::register;
use quorate_classroom::practice::{
    AnswerVerdict, PracticeTopic, Question, QuestionRequest, ROUND_LENGTH, find_consequence,
    generate,
};
use quorate_core::ids::Micros;
use quorate_run::{Run, catalog, open, registry};

// The runner fails if the page does not answer for 30 seconds, and a measurement can take longer.
#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_dedicated_worker);

#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
fn throughput() {
    registry::install(quorate_protocols::ALL);
    for nodes in [5, 31] {
        let rate = median::<5>(|| events_per_second(nodes));
        report(&format!("events_per_second_{nodes}"), rate);
    }
    report("worst_seek_ms", worst_seek_ms());
    report("checker_states_per_second", median::<3>(states_per_second));
}

/// Times every question of five rounds per topic, and the consequence of every wrong choice.
#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
fn practice_latency() {
    registry::install(quorate_protocols::ALL);
    let mut question_ms = Vec::new();
    let mut consequence_ms = Vec::new();
    for topic in PracticeTopic::ALL {
        for (seed, index) in (0..5).flat_map(|seed| (0..ROUND_LENGTH).map(move |i| (seed, i))) {
            let mut question = None;
            question_ms.push(elapsed_ms(|| {
                let prepared = generate(&QuestionRequest::new(topic, seed, index));
                question = prepared.and_then(|prepared| Question::new(&prepared.decision));
            }));
            let question = question.expect("every request yields a question");
            for (index, choice) in question.choices.iter().enumerate() {
                if choice.verdict == AnswerVerdict::Wrong {
                    consequence_ms.push(elapsed_ms(|| find_consequence(&question.decision, index)));
                }
            }
        }
    }
    report("question_p95_ms", percentile_95(question_ms));
    report("consequence_p95_ms", percentile_95(consequence_ms));
}

fn events_per_second(nodes: u32) -> f64 {
    let mut run = busy_cluster(nodes);
    let ms = elapsed_ms(|| advance_to_event(&mut run, 300_000));
    run.position().step as f64 / ms * 1_000.0
}

/// Returns the longest of 199 seeks to times scattered over a run of 100,000 events.
fn worst_seek_ms() -> f64 {
    let mut run = busy_cluster(5);
    advance_to_event(&mut run, 100_000);
    let end = run.end().at;
    // 73 is coprime to 200, so this visits each of 199 evenly spaced times once, out of order.
    (1..200)
        .map(|i| Micros(end.0 * (i * 73 % 200) / 200))
        .map(|time| elapsed_ms(|| run.seek_to_time(time)))
        .fold(0.0, f64::max)
}

/// Explores the whole state space of Paxos with three servers and three clients.
fn states_per_second() -> f64 {
    const STATES: u32 = 1_194_428;
    let model = register::model(Paxos { servers: 3 }, 3, Budgets::NONE);
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, Limits::NONE);
    let ms = elapsed_ms(|| assert_eq!(checker.run(u64::MAX).unique, STATES));
    f64::from(STATES) / ms * 1_000.0
}

/// Opens a run in which four clients each send a request 1 ms after every response.
fn busy_cluster(nodes: u32) -> Run {
    let mut scenario = catalog::vote("coordinator", nodes);
    scenario.clients.count = 4;
    scenario.clients.request_interval = Some(Micros::from_millis(1));
    open(&scenario).expect("the scenario is valid")
}

fn advance_to_event(run: &mut Run, event: u64) {
    while run.position().step < event {
        run.advance_to(run.position().at.saturating_add(Micros::from_millis(1_000)));
    }
}

fn elapsed_ms<T>(work: impl FnOnce() -> T) -> f64 {
    let start = js_sys::Date::now();
    work();
    js_sys::Date::now() - start
}

fn median<const SAMPLES: usize>(mut measure: impl FnMut() -> f64) -> f64 {
    let mut samples: [f64; SAMPLES] = array::from_fn(|_| measure());
    samples.sort_by(f64::total_cmp);
    samples[SAMPLES / 2]
}

fn percentile_95(mut samples: Vec<f64>) -> f64 {
    samples.sort_by(f64::total_cmp);
    samples[(samples.len() * 95).div_ceil(100) - 1]
}

fn report(key: &str, value: f64) {
    web_sys::console::log_1(&format!("{key} {value:.0}").into());
}
