//! Converts the `searches` of older task files, which configured the model checker, into checks.

use std::collections::BTreeMap;

use quorate_check::cluster::budgets::BudgetKind;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::PropertyId;
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::validate::ensure_field;
use serde::Deserialize;

use super::check::{
    DEFAULT_MAX_EVENTS, Faults, LivenessRequirement, MaxDown, NetworkModel, Property, RandomRuns,
    Requests, ScriptedRequest, implied_name,
};
use super::unknown_name;

const SAFETY_RUNS: u32 = 4_000;
const PROGRESS_RUNS: u32 = 200;

/// The properties that a search may name.
const PROPERTIES: [PropertyId; 5] = [
    PropertyId::Linearizable,
    PropertyId::RequestsAnswered,
    PropertyId::NoProgramFailure,
    PropertyId::Agreement,
    PropertyId::ElectionSafety,
];

/// The meaning of the property `answered`: clients that keep trying eventually get some result.
const EVENTUALLY_ANSWERED: LivenessRequirement = LivenessRequirement {
    within: Micros::from_millis(60_000),
    attempts: 20,
    accept_false: true,
    pass_percent: 100,
    after_faults: None,
};

#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Search {
    #[serde(alias = "about")]
    properties: Vec<String>,
    /// The maximum number of faults of each kind, keyed by the names that `quorate explore` uses.
    #[serde(default)]
    budgets: BTreeMap<String, u8>,
    /// Ignored.
    #[serde(default)]
    #[serde(alias = "way")]
    strategy: Option<String>,
    /// Client requests that replace those of the task's scenario.
    #[serde(default)]
    #[serde(rename = "plan")]
    schedule: Option<Vec<TimedAction>>,
}

impl Search {
    /// Returns the equivalent check. `number` counts the searches from 1.
    pub(super) fn to_check(&self, number: u32, scenario: &Scenario) -> RandomRuns {
        let names = |id: PropertyId| {
            self.properties
                .iter()
                .any(|name| name.parse().ok() == Some(id))
        };
        let safety = [
            (PropertyId::Linearizable, Property::Linearizable),
            (PropertyId::Agreement, Property::Agreement),
            (PropertyId::ElectionSafety, Property::ElectionSafety),
        ];
        let properties = safety.into_iter().filter(|(id, _)| names(*id));
        let needs_answers = names(PropertyId::RequestsAnswered);
        let (runs, network, max_down) = if needs_answers {
            (PROGRESS_RUNS, NetworkModel::Timely, MaxDown::Minority)
        } else {
            (SAFETY_RUNS, NetworkModel::Asynchronous, MaxDown::All)
        };
        let schedule = self.schedule.as_ref().unwrap_or(&scenario.schedule);
        let script = schedule.iter().filter_map(|entry| {
            let (client, node, command) = entry.action.as_request()?;
            Some(ScriptedRequest {
                client,
                node,
                command,
            })
        });
        RandomRuns {
            id: format!("search-{number}"),
            name: implied_name(&msg!("grader.check.generated", number = number)),
            properties: properties.map(|(_, property)| property).collect(),
            runs,
            max_events: 2 * DEFAULT_MAX_EVENTS,
            nodes: Vec::new(),
            network,
            requests: Requests {
                count: 0,
                concurrency: scenario.clients.count,
                script: script.collect(),
                ..Requests::default()
            },
            faults: Faults {
                crashes: self.budget(BudgetKind::Kill),
                restarts: self.budget(BudgetKind::Restart),
                max_down,
                nodes: None,
                partitions: self.budget(BudgetKind::Cut),
                drops: self.budget(BudgetKind::Drop),
                duplicates: self.budget(BudgetKind::Duplicate),
                disk_losses: self.budget(BudgetKind::LoseDisk),
                byzantine: self.budget(BudgetKind::Byzantine),
                early_timers: !needs_answers && self.budget(BudgetKind::Timeout) > 0,
            },
            progress: needs_answers.then_some(EVENTUALLY_ANSWERED),
            forces_retries: needs_answers,
        }
    }

    fn budget(&self, kind: BudgetKind) -> u8 {
        let mut budgets = self.budgets.iter();
        let found = budgets.find(|(name, _)| BudgetKind::from_name(name) == Some(kind));
        found.map_or(0, |(_, limit)| *limit)
    }

    pub(super) fn validate(&self, scenario: &Scenario) -> Result<(), LocalizedMsg> {
        let mut budgets = self.budgets.keys();
        if let Some(name) = budgets.find(|name| BudgetKind::from_name(name).is_none()) {
            return Err(unknown_name(
                "/budgets",
                name,
                &BudgetKind::ALL.map(BudgetKind::name),
            ));
        }
        ensure_field("/properties", !self.properties.is_empty(), || {
            msg!("file.missing")
        })?;
        let is_known = |name: &str| name.parse().is_ok_and(|id| PROPERTIES.contains(&id));
        if let Some(name) = self.properties.iter().find(|name| !is_known(name)) {
            return Err(unknown_name(
                "/properties",
                name,
                &PROPERTIES.map(PropertyId::as_str),
            ));
        }
        let mut scenario = scenario.clone();
        if let Some(schedule) = &self.schedule {
            scenario.schedule.clone_from(schedule);
            scenario.schedule.sort_by_key(|entry| entry.at);
        }
        scenario.validate()
    }
}
