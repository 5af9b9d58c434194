//! Scenarios with random protocol parameters.

use quorate_protocol_api::params::{ParamKind, ParamSpec, ParamValue};
use quorate_run::{build_protocol, protocol_info};
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::Scenario;

use crate::scenario_with;

/// Caps a parameter's maximum. Small clusters concentrate the faults, and short timeouts keep runs
/// short.
fn capped_max(param: &ParamSpec, max: u32) -> u32 {
    match param.id {
        "nodes" => max.min(7),
        "f" => max.min(2),
        "timeout_ms" => max.min(400),
        "service_ms" | "wan_ms" => max.min(12),
        "slow_factor" => max.min(3),
        id if id.ends_with("_ms") => max.min(2_500),
        _ => max,
    }
}

fn random_value(param: &ParamSpec, rng: &mut KeyedRng) -> Option<ParamValue> {
    Some(match &param.kind {
        ParamKind::Number { min, max } => {
            let upper = capped_max(param, *max);
            let lower = (*min).max(if param.id == "timeout_ms" { 200 } else { 0 });
            ParamValue::Number(rng.between(lower.into(), upper.into()) as u32)
        }
        ParamKind::Choice(choices) => {
            let index = rng.between(0, choices.len() as u64 - 1) as usize;
            ParamValue::Text(choices[index].0.to_owned())
        }
        ParamKind::Switch => ParamValue::switch(rng.bernoulli_permille(500)),
        ParamKind::Program | ParamKind::Quorums => return None,
    })
}

/// Returns a valid scenario with an empty schedule, in which about half of the parameters are
/// randomized. Those in `excluded` keep their defaults.
pub fn random_scenario(protocol: &str, seed: u64, excluded: &[&str]) -> Scenario {
    random_scenario_with(protocol, &[], seed, excluded)
}

/// Like [`random_scenario`], but the `fixed` parameters have the given values.
pub fn random_scenario_with(
    protocol: &str,
    fixed: &[(&str, &str)],
    seed: u64,
    excluded: &[&str],
) -> Scenario {
    let mut rng = KeyedRng::new(seed, RngPurpose::Command, 5, 0);
    let mut scenario = Scenario {
        schedule: Vec::new(),
        seed,
        ..scenario_with(protocol, fixed)
    };
    let current_info =
        |scenario: &Scenario| protocol_info(scenario).expect("the scenario is valid");
    // Re-read the parameters each time, because a parameter's range can depend on earlier
    // parameters.
    for index in 0..current_info(&scenario).params.len() {
        let param = &current_info(&scenario).params[index];
        let is_fixed = fixed.iter().any(|(id, _)| *id == param.id);
        let is_eligible = !param.hidden && !is_fixed && !excluded.contains(&param.id);
        let Some(value) =
            random_value(param, &mut rng).filter(|_| is_eligible && rng.bernoulli_permille(600))
        else {
            continue;
        };
        let before = scenario.clone();
        scenario.params.insert(param.id.to_owned(), value);
        if build_protocol(&scenario).is_err() {
            scenario = before;
        }
    }
    scenario
}
