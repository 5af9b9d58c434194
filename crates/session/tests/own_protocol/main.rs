//! What the author of a protocol in another crate sees.
//!
//! These tests install a protocol, so they cannot share a binary with those that list the registry.

#![cfg(not(target_arch = "wasm32"))]

mod fast_path;
mod invariants;
mod misreports;
mod model;
mod panics;
mod search;
mod two_rounds;
mod words;

use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_protocol_api::prelude::*;
use quorate_run::{Run, registry};
use quorate_session::Intent;
use quorate_session_harness::screen::ScreenReader;
use quorate_session_harness::user::open_with_query;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_test_support::{millis, open_scenario, scenario_with};
use quorate_view::status::{Reader, diagnosed_status};

use two_rounds::{DEFINITION, Defect};

/// Enough time for a write to finish.
const INTERVAL_MS: u64 = 1_000;

/// Returns a scenario of three nodes in which each action has [`INTERVAL_MS`] to take effect.
fn scenario(defect: Defect, actions: &[Action]) -> Scenario {
    registry::install(&[DEFINITION]);
    let index = (defect as u8).to_string();
    let mut scenario = scenario_with(DEFINITION.id, &[("defect", &index)]);
    let timed = (0..).zip(actions).map(|(index, &action)| TimedAction {
        at: millis(10 + index * INTERVAL_MS),
        action,
    });
    scenario.schedule = timed.collect();
    scenario
}

fn write(value: u32) -> Action {
    Action::RequestOnce {
        client: ClientId(0),
        node: Some(NodeId(0)),
        command: Command::Write { key: Key(0), value },
        replicas: None,
    }
}

fn play(scenario: &Scenario) -> Run {
    let mut run = open_scenario(scenario);
    run.advance_to(millis(scenario.schedule.len() as u64 * INTERVAL_MS));
    run
}

/// Returns the sentence above the stage, without its advice.
fn sentence(run: &Run) -> String {
    let text = diagnosed_status(run).sentence(Reader::User, Lang::En);
    let lines = text.lines.iter().map(|line| line.joined(Lang::En));
    let parts: Vec<String> = lines.chain(text.remarks.clone()).collect();
    parts.join(" ").replace('\u{a0}', " ")
}

/// Returns what the screen says after each event of the scenario.
fn screens(scenario: &Scenario) -> Vec<String> {
    let steps = play(scenario).position().step;
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::OpenScenario(Rc::new(scenario.clone())));
    user.dispatch(Intent::GoToStart);
    let mut reader = ScreenReader::default();
    let mut screens = Vec::new();
    for _ in 0..steps {
        user.dispatch(Intent::StepForward);
        screens.push(reader.read(&user.session));
    }
    screens
}
