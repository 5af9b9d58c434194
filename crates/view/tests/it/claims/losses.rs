//! Checks that the status, the row of requests and `durability` agree on which writes are lost.

use std::collections::BTreeSet;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::Micros;
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::writes::{LocateWrites, WriteStorage};
use quorate_run::{PropertyStatus, Run, WriteFate, build_protocol, protocol_info};
use quorate_sim::action::Action;
use quorate_sim::byzantine::default_twin_peers;
use quorate_sim::scenario::Scenario;
use quorate_test_support::random_actions::repair_everything;
use quorate_test_support::{all_scenarios, millis, open_scenario, tier};
use quorate_view::outcome::{RequestOutcome, RequestProgress};
use quorate_view::stage::cluster_view;
use quorate_view::status::{StatusKind, StatusLine, status};
use serde_json::json;

use super::random_run::{RandomRun, all_nodes, check_all, settling_scenario};

/// The number of actions in a run, which the row has room for.
const ACTION_COUNT: u32 = 20;

/// Follows a run event by event.
#[derive(Default)]
struct LossWatcher {
    /// The writes that are lost now.
    lost: BTreeSet<RequestId>,
    /// The writes that have been lost at any time.
    ever_lost: BTreeSet<RequestId>,
    /// The number of events simulated when a write was first lost.
    first_step: Option<u64>,
}

impl LossWatcher {
    fn advance_to(&mut self, run: &mut Run, until: Micros) -> Result<(), String> {
        self.observe(run)?;
        while run.next_event_at().is_some_and(|at| at <= until) {
            run.step_forward();
            self.observe(run)?;
        }
        run.advance_to(until);
        self.check_screen(run, false)
    }

    fn observe(&mut self, run: &Run) -> Result<(), String> {
        let requests = run.requests();
        let lost = requests.filter(|request| request.write_fate() == Some(WriteFate::Lost));
        let lost: BTreeSet<RequestId> = lost.map(|request| request.id).collect();
        if lost == self.lost {
            return Ok(());
        }
        let is_news = !lost.is_subset(&self.ever_lost);
        self.ever_lost.extend(&lost);
        self.first_step.get_or_insert(run.position().step);
        self.lost = lost;
        self.check_screen(run, is_news)
    }

    /// `is_news` says that the last event has lost a write for the first time.
    fn check_screen(&self, run: &Run, is_news: bool) -> Result<(), String> {
        let properties = run.properties();
        let status = status(run, &cluster_view(run), &properties);
        for entry in &status.requests.entries {
            let summary = render(&entry.summary(), Lang::En);
            ensure!(
                summary.contains("lost") == self.lost.contains(&entry.id),
                "the row says “{summary}” of {:?}",
                entry.command
            );
        }
        let mut is_reported = false;
        for line in &status.lines {
            if let StatusLine::Request(RequestOutcome { id, progress, .. }) = line {
                let is_called_lost = matches!(progress, RequestProgress::Lost { .. });
                ensure!(
                    is_called_lost == self.lost.contains(id),
                    "the status has {line:?}"
                );
                is_reported |= is_called_lost;
            }
        }
        // A client can send its next request in the event in which it gets the acknowledgment.
        let last_request = run.requests().next_back();
        let is_displaced = last_request.is_some_and(|it| it.invoke_step + 1 == run.position().step);
        ensure!(
            !is_news || is_displaced || is_reported && status.kind() == StatusKind::Lost,
            "the status omits a loss: {:?}",
            status.lines
        );
        let mut states = properties.iter();
        let durability = states.find(|state| state.property.id == PropertyId::DecisionDurability);
        if let (Some(state), Some(step)) = (durability, self.first_step) {
            ensure!(
                state.violated_at.is_some()
                    && (state.status == PropertyStatus::Violated) == state.property.guaranteed,
                "a write was lost at step {step}, but durability is {state:?}"
            );
        }
        Ok(())
    }
}

/// What a random run may do beyond the crashes and link faults that every protocol tolerates.
#[derive(Clone, Copy, PartialEq)]
enum Hazard {
    None,
    DisabledRule,
    ErasedDisks,
    ByzantineNode,
}

#[test]
fn screen_and_durability_agree_on_lost_writes_in_random_runs() {
    let has_lost = check_all(tier::seed_range(24, 2_000), check_seed);
    assert!(has_lost.contains(&true), "no write is lost");
}

/// Returns whether a write was lost.
fn check_seed(protocol: &str, seed: u64) -> Result<bool, String> {
    let hazards = [
        Hazard::None,
        Hazard::DisabledRule,
        Hazard::ErasedDisks,
        Hazard::ByzantineNode,
    ];
    let hazard = hazards[(seed % 4) as usize];
    let mut scenario = settling_scenario(protocol, seed, &[]);
    if hazard == Hazard::DisabledRule {
        disable_rule(&mut scenario, seed / 4);
    }
    let mut random = RandomRun::new(scenario);
    random.loses_disks = hazard == Hazard::ErasedDisks;
    let mut watcher = LossWatcher::default();
    let result = check_random_run(&mut random, &mut watcher, hazard).and_then(|()| {
        ensure!(
            hazard != Hazard::None || !keeps_writes(&random.run) || watcher.ever_lost.is_empty(),
            "a correct protocol has lost {:?}",
            watcher.ever_lost
        );
        Ok(!watcher.ever_lost.is_empty())
    });
    result.map_err(|error| {
        let at = random.run.position().at;
        let scenario = json!(random.run.scenario());
        format!("at {at:?}: {error}\n  {scenario}")
    })
}

/// Disables one of the rules, unless there is none or the parameters do not allow it.
fn disable_rule(scenario: &mut Scenario, choice: u64) {
    let info = protocol_info(scenario).expect("the scenario is valid");
    let rule = info.rules.iter().cycle().nth((choice % 60) as usize);
    scenario.disabled_rules = Vec::from_iter(rule.map(|rule| rule.id.to_owned()));
    if build_protocol(scenario).is_err() {
        scenario.disabled_rules.clear();
    }
}

/// Returns whether the protocol promises, with its settings, that no acknowledged write is lost.
fn keeps_writes(run: &Run) -> bool {
    let info = run.protocol_info();
    let promises = [PropertyId::DecisionDurability, PropertyId::Linearizable];
    let mut properties = info.properties.iter();
    info.unsafe_settings.is_empty()
        && properties.any(|property| property.guaranteed && promises.contains(&property.id))
}

fn check_random_run(
    random: &mut RandomRun,
    watcher: &mut LossWatcher,
    hazard: Hazard,
) -> Result<(), String> {
    let info = random.run.protocol_info();
    for value in 1..=ACTION_COUNT {
        let key = Key(0);
        match random.rng.between(0, 9) {
            _ if hazard == Hazard::ByzantineNode && value == ACTION_COUNT / 3 => {
                let node = random.random_node();
                let to = default_twin_peers(node, all_nodes(&random.run).len(), 3);
                // A service or a crashed node stays honest.
                let _ = random.run.act(Action::Equivocate { node, to });
            }
            0 if info.supports_read => random.request(Command::Read { key }),
            1 if info.supports_swap => random.request(Command::CompareAndSwap {
                key,
                from: None,
                to: value,
            }),
            0..=4 => random.request(Command::Write { key, value }),
            _ => random.random_fault(),
        }
        let delay = random.random_delay();
        let until = random.run.position().at.saturating_add(delay);
        watcher.advance_to(&mut random.run, until)?;
    }
    watcher.observe(&random.run)?;
    repair_everything(&mut random.run);
    let until = random.run.position().at.saturating_add(millis(5_000));
    watcher.advance_to(&mut random.run, until)
}

/// Random runs seldom lose a write through a disabled rule, but the library is made of such runs.
#[test]
fn screen_and_durability_agree_on_lost_writes_in_the_library() {
    let mut losing = Vec::new();
    for entry in all_scenarios() {
        let file = entry.file();
        let mut run = open_scenario(&file.scenario());
        if run.protocol().write_storage() == WriteStorage::Opaque
            || run.scenario().clients.request_interval.is_some()
        {
            continue;
        }
        let until = file.expect.expect("it has expectations").until;
        let mut watcher = LossWatcher::default();
        assert_eq!(watcher.advance_to(&mut run, until), Ok(()), "{}", entry.id);
        losing.extend(watcher.first_step.map(|_| entry.id));
    }
    for id in ["kafka-unclean-election", "mongodb-w1", "zab-ignore-zxid"] {
        assert!(losing.contains(&id), "{id} is not among {losing:?}");
    }
}
