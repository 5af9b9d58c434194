//! Warns about entries in a scenario file that have no effect.
//!
//! A run silently skips inapplicable actions, because a schedule may have been written for other
//! parameters. This lint reports them to the file's author.

use std::rc::Rc;

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_sim::action::Action;
use quorate_sim::observer::NoopObserver;
use quorate_sim::scenario::file::{Caption, ScenarioFile};
use quorate_sim::stepper::Stepper;
use quorate_sim::world::World;

use crate::Deadline;
use crate::catalog::BUILT_IN_SCENARIOS;
use crate::lookahead::Lookahead;
use crate::open::{build_protocol, protocol_info};

const MAX_WARNINGS: usize = 8;
/// Limit on the events simulated while checking the schedule.
const MAX_EVENTS: u32 = 100_000;

/// Returns a warning for each entry of a valid file that has no effect. Each warning has a JSON
/// pointer to the entry, and the number of warnings is limited. Actions that the simulation does
/// not reach by the deadline are not checked.
pub fn find_no_ops(file: &ScenarioFile, deadline: Deadline) -> Vec<LocalizedMsg> {
    let expect_end = file.expect.as_ref().map(|expect| expect.until);
    let quiz_end = file.question.as_ref().map(|question| question.until);
    let end = expect_end.or(quiz_end);
    let mut warnings = end.map_or_default(|end| find_late_captions(&file.captions, end));
    warnings.extend(find_unknown_comparison(file));
    warnings.extend(find_unused_settings(file));
    warnings.extend(find_skipped_actions(file, deadline));
    warnings.truncate(MAX_WARNINGS);
    warnings
}

fn no_effect(path: &str, reason: LocalizedMsg) -> LocalizedMsg {
    msg!("file.no_effect", path = path, reason = reason)
}

/// Returns a warning for each caption scheduled after `end`.
fn find_late_captions(captions: &[Caption], end: Micros) -> Vec<LocalizedMsg> {
    let captions = captions.iter().enumerate();
    let late = captions.filter(|(_, caption)| caption.at > end);
    let warnings = late.map(|(index, _)| {
        let path = format!("/captions/{index}");
        no_effect(&path, msg!("file.after_end", end = end))
    });
    warnings.collect()
}

fn find_unknown_comparison(file: &ScenarioFile) -> Option<LocalizedMsg> {
    let id = file.compare_with.as_ref()?;
    let is_known = BUILT_IN_SCENARIOS.iter().any(|entry| entry.id == id);
    (!is_known).then(|| no_effect("/compare_with", msg!("file.unknown_scenario")))
}

/// Reports parameters and rules that only apply with other settings, such as `votes` with a
/// non-numeric threshold.
fn find_unused_settings(file: &ScenarioFile) -> Vec<LocalizedMsg> {
    let Ok(info) = protocol_info(&file.scenario()) else {
        return Vec::new();
    };
    let hidden = info.params.iter().filter(|param| param.hidden);
    let set = hidden.filter(|param| file.params.contains_key(param.id));
    let params = set.map(|param| format!("/params/{}", param.id));
    let is_known = |id: &String| info.rules.iter().any(|rule| rule.id == id);
    let rules = file.disabled_rules.iter().enumerate();
    let rules = rules.filter(|(_, id)| !is_known(id));
    let paths = params.chain(rules.map(|(index, _)| format!("/disabled_rules/{index}")));
    let warnings = paths.map(|path| no_effect(&path, msg!("file.inactive_param")));
    warnings.collect()
}

/// Simulates the schedule and reports the actions that are rejected, match no link or override
/// a rule that is not checked.
fn find_skipped_actions(file: &ScenarioFile, deadline: Deadline) -> Vec<LocalizedMsg> {
    let scenario = file.scenario();
    let Ok(protocol) = build_protocol(&scenario) else {
        return Vec::new();
    };
    let mut world = World::new(Rc::new(protocol), &scenario, &mut NoopObserver);
    let mut stepper = Stepper::new(&scenario.schedule);
    let mut warnings = Vec::new();
    let mut events = 0;
    for (index, entry) in scenario.schedule.iter().enumerate() {
        while stepper.next_action(&world).is_none() {
            stepper.step(&mut world, &mut NoopObserver);
            events += 1;
            if events > MAX_EVENTS || deadline.has_passed() {
                return warnings;
            }
        }
        world.advance_to(entry.at);
        let result = world
            .validate_action(&entry.action)
            .and_then(|()| world.check_changes_links(&entry.action));
        stepper.step(&mut world, &mut NoopObserver);
        let result =
            result.and_then(|()| check_override_applies(&world, entry.action, stepper, deadline));
        if let Err(reason) = result {
            let path = format!("/plan/{index}");
            warnings.push(no_effect(&path, reason));
        }
    }
    warnings
}

/// Returns an error if `action`, which `world` has just executed, overrides a rule that the
/// message's receiver does not check.
fn check_override_applies(
    world: &World<DynProtocol>,
    action: Action,
    stepper: Stepper<'_>,
    deadline: Deadline,
) -> Result<(), LocalizedMsg> {
    if let Action::OverrideRule { message, rule, .. } = action
        && !deadline.has_passed()
    {
        let mut lookahead = Lookahead {
            world: world.clone(),
            stepper,
        };
        if !lookahead
            .find_delivery(message)
            .is_some_and(|event| event.trace.checks(rule))
        {
            return Err(msg!("rejected.override_unused"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};
    use quorate_sim::scenario::parse;

    use super::*;

    fn warnings(schedule: &str) -> Vec<String> {
        let file = format!(
            r#"{{"version": 2, "protocol": "vote", "params": {{"nodes": 5}}, "plan": [{schedule}]}}"#
        );
        let file = parse::scenario_file(file.as_bytes()).expect("the scenario should parse");
        let warnings = find_no_ops(&file, Deadline::NEVER).into_iter();
        warnings.map(|message| render(&message, Lang::En)).collect()
    }

    #[test]
    fn unknown_comparison_is_a_warning() {
        let file = br#"{"version": 2, "protocol": "vote", "compare_with": "no-such-run"}"#;
        let file = parse::scenario_file(file).expect("the file is valid");
        let expected = no_effect("/compare_with", msg!("file.unknown_scenario"));
        assert_eq!(find_no_ops(&file, Deadline::NEVER), [expected]);
    }

    #[test]
    fn skipped_actions_are_reported_with_their_path() {
        let schedule = r#"{"at": "50ms", "action": {"kill": 9}}, {"at": "60ms", "action": {"kill": 2}},
            {"at": "70ms", "action": {"restart": 1}}, {"at": "1s", "action": {"restart": 2}}"#;
        let warnings = warnings(schedule);
        assert_eq!(warnings.len(), 2, "{warnings:?}");
        assert!(warnings[0].contains("/plan/0") && warnings[0].contains("no such node"));
        assert!(warnings[1].contains("/plan/2") && warnings[1].contains("not down"));
    }

    #[test]
    fn late_captions_and_unused_params_are_reported() {
        let file = r#"{"version": 2, "protocol": "vote", "params": {"nodes": 5, "votes": 2},
            "captions": [{"at": "1s", "en": "It ends."}, {"at": "3s", "en": "Nobody sees this."}],
            "expect": {"until": "2s"}}"#;
        let file = parse::scenario_file(file.as_bytes()).expect("the scenario should parse");
        let warnings: Vec<String> = find_no_ops(&file, Deadline::NEVER)
            .iter()
            .map(|message| render(message, Lang::En))
            .collect();
        assert_eq!(warnings.len(), 2, "{warnings:?}");
        assert!(
            warnings[0].contains("/captions/1") && warnings[1].contains("/params/votes"),
            "{warnings:?}"
        );
    }

    #[test]
    fn bundled_scenarios_have_no_warnings() {
        crate::registry::install(quorate_test_support::EXTRA_PROTOCOLS);
        for entry in crate::catalog::available() {
            assert_eq!(
                find_no_ops(&entry.file(), Deadline::NEVER),
                [],
                "{}",
                entry.id
            );
        }
    }
}
