//! Scenarios with random protocol parameters.

use quorate_protocols::params::{ParamKind, ParamSpec, ParamValue};
use quorate_run::{protocol_of, spec_of};
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::{Scenario, catalog};

/// Caps a parameter's maximum. Small clusters concentrate the faults, and short timeouts keep runs
/// short.
fn most(param: &ParamSpec, max: u32) -> u32 {
    match param.id {
        "nodes" => max.min(7),
        "f" => max.min(2),
        "patience_ms" => max.min(400),
        id if id.ends_with("_ms") => max.min(2_500),
        _ => max,
    }
}

fn any_value(param: &ParamSpec, draw: &mut Draw) -> Option<ParamValue> {
    Some(match &param.kind {
        ParamKind::Number { min, max } => {
            let most = most(param, *max);
            let least = (*min).max(if param.id == "patience_ms" { 200 } else { 0 });
            ParamValue::Number(draw.between(least.into(), most.into()) as u32)
        }
        ParamKind::Choice(words) => {
            let which = draw.between(0, words.len() as u64 - 1) as usize;
            ParamValue::Word(words[which].0.to_owned())
        }
        ParamKind::Switch => ParamValue::switch(draw.permille(500)),
        ParamKind::Program => return None,
    })
}

/// Returns a valid scenario with an empty schedule, in which about half of the parameters are
/// randomized. Those in `but` keep their defaults.
pub fn any_scenario(protocol: &str, seed: u64, but: &[&str]) -> Scenario {
    let mut draw = Draw::new(seed, For::Command, 5, 0);
    let mut scenario = Scenario {
        plan: Vec::new(),
        seed,
        ..catalog::plain(protocol)
    };
    let spec_now = |scenario: &Scenario| spec_of(scenario).expect("the scenario is valid");
    // Re-read the specs each time, because a parameter's range can depend on earlier parameters.
    for which in 0..spec_now(&scenario).params.len() {
        let param = &spec_now(&scenario).params[which];
        let is_open = !param.hidden && !but.contains(&param.id);
        let Some(value) = any_value(param, &mut draw).filter(|_| is_open && draw.permille(600))
        else {
            continue;
        };
        let before = scenario.clone();
        scenario.params.insert(param.id.to_owned(), value);
        if protocol_of(&scenario).is_err() {
            scenario = before;
        }
    }
    scenario
}
