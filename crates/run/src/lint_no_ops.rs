//! Warns about entries in a scenario file that have no effect.
//!
//! A run silently skips inapplicable actions, because a plan may have been written for other
//! parameters. This lint reports them to the file's author.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_sim::observer::Deaf;
use quorate_sim::scenario::file::{Caption, ScenarioFile};
use quorate_sim::world::World;

use crate::open::{protocol_of, spec_of};

const TOLD_MAX: usize = 8;
/// Limit on the events simulated while checking the plan.
const EVENTS_MAX: u32 = 100_000;

/// Returns a warning, with a JSON pointer, for each entry of a valid file that has no effect, up to
/// a limit.
pub fn idle(file: &ScenarioFile) -> Vec<Say> {
    let expected = file.expect.as_ref().map(|expect| expect.until);
    let asked = file.question.as_ref().map(|question| question.until);
    let end = expected.or(asked);
    let mut told = end.map_or(Vec::new(), |end| after_the_end(&file.captions, end));
    told.extend(settings(file));
    told.extend(passed_over(file));
    told.truncate(TOLD_MAX);
    told
}

fn no_effect(place: &str, why: Say) -> Say {
    say!("file.idle", place = place, why = why)
}

/// Returns a warning for each caption scheduled after `end`.
pub fn after_the_end(captions: &[Caption], end: Micros) -> Vec<Say> {
    let captions = captions.iter().enumerate();
    let late = captions.filter(|(_, caption)| caption.at > end);
    let told = late.map(|(number, _)| {
        let place = format!("/captions/{number}");
        no_effect(&place, say!("file.after_end", end = end))
    });
    told.collect()
}

/// Reports parameters and rules that only apply with other settings, such as `votes` with a
/// non-numeric threshold.
fn settings(file: &ScenarioFile) -> Vec<Say> {
    let Ok(spec) = spec_of(&file.scenario()) else {
        return Vec::new();
    };
    let hidden = spec.params.iter().filter(|param| param.hidden);
    let set = hidden.filter(|param| file.params.contains_key(param.id));
    let params = set.map(|param| format!("/params/{}", param.id));
    let known = |id: &String| spec.rules.iter().any(|rule| rule.id == id);
    let rules = file.broken_rules.iter().enumerate();
    let rules = rules.filter(|(_, id)| !known(id));
    let places = params.chain(rules.map(|(number, _)| format!("/broken_rules/{number}")));
    let told = places.map(|place| no_effect(&place, say!("file.by_settings")));
    told.collect()
}

/// Simulates the plan and reports the actions that are rejected or match no link.
fn passed_over(file: &ScenarioFile) -> Vec<Say> {
    let scenario = file.scenario();
    let Ok(protocol) = protocol_of(&scenario) else {
        return Vec::new();
    };
    let mut world = World::new(Rc::new(protocol), &scenario, &mut Deaf);
    let mut told = Vec::new();
    let mut events = 0;
    for (number, planned) in scenario.plan.iter().enumerate() {
        // Plan entries run after simulator events with the same timestamp.
        while world.next_at().is_some_and(|due| due <= planned.at) {
            world.step(&mut Deaf);
            events += 1;
            if events > EVENTS_MAX {
                return told;
            }
        }
        world.wait_until(planned.at);
        let done = world
            .may(&planned.action)
            .and_then(|()| world.finds_links(&planned.action));
        // An action that matches no link is still executed, as it is in a run.
        let _ = world.act(planned.action, &mut Deaf);
        if let Err(why) = done {
            let place = format!("/plan/{number}");
            told.push(no_effect(&place, why));
        }
    }
    told
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};
    use quorate_sim::scenario::parse;

    use super::*;

    fn told(plan: &str) -> Vec<String> {
        let file = format!(
            r#"{{"version": 1, "protocol": "vote", "params": {{"nodes": 5}}, "plan": [{plan}]}}"#
        );
        let file = parse::scenario_file(file.as_bytes()).expect("the scenario should parse");
        let told = idle(&file).into_iter();
        told.map(|say| render(&say, Lang::En)).collect()
    }

    #[test]
    fn what_does_nothing_is_told_with_its_place() {
        let plan = r#"{"at": "50ms", "action": {"kill": 9}}, {"at": "60ms", "action": {"kill": 2}},
            {"at": "70ms", "action": {"restart": 1}}, {"at": "1s", "action": {"restart": 2}}"#;
        let told = told(plan);
        assert_eq!(told.len(), 2, "{told:?}");
        assert!(told[0].contains("/plan/0") && told[0].contains("no such node"));
        assert!(told[1].contains("/plan/2") && told[1].contains("not down"));
    }

    #[test]
    fn what_comes_too_late_or_counts_elsewhere_is_told() {
        let file = r#"{"version": 1, "protocol": "vote", "params": {"nodes": 5, "votes": 2},
            "captions": [{"at": "1s", "en": "It ends."}, {"at": "3s", "en": "Nobody sees this."}],
            "expect": {"until": "2s"}}"#;
        let file = parse::scenario_file(file.as_bytes()).expect("the scenario should parse");
        let told: Vec<String> = idle(&file)
            .iter()
            .map(|say| render(say, Lang::En))
            .collect();
        assert_eq!(told.len(), 2, "{told:?}");
        assert!(
            told[0].contains("/captions/1") && told[1].contains("/params/votes"),
            "{told:?}"
        );
    }

    #[test]
    fn what_comes_with_the_page_does_all_that_it_says() {
        for entry in quorate_sim::scenario::catalog::ENTRIES {
            assert_eq!(idle(&entry.file()), [], "{}", entry.id);
        }
    }
}
