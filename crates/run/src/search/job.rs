//! The specification of a search: starting state, fault budgets, workload and resource limits.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::default_budgets;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::Protocol;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::view_model::SafetyRule;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::permalink::{self, MAX_LINK_BYTES};
use serde::{Deserialize, Serialize};

use super::library_start::LibraryStart;
use super::workload::{Workload, default_workload_budgets, has_spare};
use crate::{build_protocol, protocol_info};

pub const MEGABYTE: u64 = 1 << 20;

/// Default limit on distinct states per pass: a few seconds and tens of megabytes.
const DEFAULT_MAX_STATES: u32 = 1_000_000;

/// Default memory limit.
const DEFAULT_MAX_BYTES: u64 = 600 * MEGABYTE;

/// The range of the state limit per pass of the default workload, which has many passes.
const DEFAULT_WORKLOAD_STATES: (u32, u32) = (1_000, 200_000);

/// The size of the largest cluster that gets the full limit.
const MAX_NODES_AT_FULL_LIMIT: u32 = 5;

/// A request for a counterexample search.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct SearchJob {
    /// The scenario, including the user's actions, encoded as a permalink.
    pub link: String,
    /// The search starts from the state after all events up to this time.
    pub start_time: Micros,
    pub budgets: Budgets,
    pub workload: Workload,
    /// Where the search continues if a short one of the scenario finds nothing that can be played.
    pub library_starts: Vec<LibraryStart>,
    /// Whether to also check liveness once faults stop.
    pub check_liveness: bool,
    /// Limit on distinct states per pass.
    pub max_states: u32,
    /// Memory limit in bytes.
    pub max_bytes: u64,
}

impl SearchJob {
    /// Creates the job that needs no options. It uses the requests that are planned after `start_time`, or
    /// else the default workload, and falls back on the library's scenario for each disabled rule.
    pub fn automatic(scenario: &Scenario, start_time: Micros) -> Result<SearchJob, LocalizedMsg> {
        let library_starts = disabled_rules(scenario)
            .filter_map(|rule| LibraryStart::for_rule(&scenario.protocol, &rule));
        let mut planned = SearchJob {
            library_starts: library_starts.collect(),
            ..SearchJob::for_scenario(scenario, start_time)?
        };
        if actions_after(scenario, start_time).any(is_workload) {
            // A later moment of the same run would only get around the limits on its faults.
            planned
                .library_starts
                .retain(|start| start.link != planned.link);
            return Ok(planned);
        }
        planned.into_default_workload(scenario)
    }

    /// Creates a job for the requests that are planned after `start_time`. Its budgets cover the
    /// faults of one node, plus whatever is needed to expose the scenario's disabled rules.
    pub fn for_scenario(
        scenario: &Scenario,
        start_time: Micros,
    ) -> Result<SearchJob, LocalizedMsg> {
        let protocol = build_protocol(scenario)?;
        let link = permalink::encode(scenario);
        if link.len() > MAX_LINK_BYTES {
            return Err(msg!("search.too_long"));
        }
        let mut job = SearchJob {
            link,
            start_time,
            budgets: Budgets::NONE,
            workload: Workload::padded(scenario, start_time, protocol.size()),
            library_starts: Vec::new(),
            check_liveness: true,
            max_states: DEFAULT_MAX_STATES,
            max_bytes: DEFAULT_MAX_BYTES,
        };
        let defaults = default_budgets();
        for kind in BudgetKind::ALL {
            if job.is_applicable(kind, scenario, &protocol) {
                job.budgets = job.budgets.with(kind, defaults.get(kind));
            }
        }
        job.budgets = job
            .budgets
            .with(BudgetKind::Byzantine, protocol.capabilities().max_byzantine);
        job.budgets = job.budgets.raised_to(rule_budgets(scenario));
        Ok(job)
    }

    /// Creates a job that checks the scenario's cluster from its initial state, with the default
    /// workload instead of the schedule.
    pub fn with_default_workload(scenario: &Scenario) -> Result<SearchJob, LocalizedMsg> {
        let unscheduled = Scenario {
            schedule: Vec::new(),
            ..scenario.clone()
        };
        SearchJob::for_scenario(&unscheduled, Micros::ZERO)?.into_default_workload(&unscheduled)
    }

    fn into_default_workload(self, scenario: &Scenario) -> Result<SearchJob, LocalizedMsg> {
        let protocol = build_protocol(scenario)?;
        Ok(SearchJob {
            workload: Workload::Default,
            budgets: self.budgets.raised_to(default_workload_budgets(&protocol)),
            max_states: default_workload_max_states(&protocol),
            ..self
        })
    }

    /// Returns `true` if this kind of budget is applicable to the scenario.
    pub fn is_applicable(
        &self,
        kind: BudgetKind,
        scenario: &Scenario,
        protocol: &DynProtocol,
    ) -> bool {
        match kind {
            BudgetKind::Admin if self.workload == Workload::Default => has_spare(protocol),
            BudgetKind::Admin => actions_after(scenario, self.start_time)
                .any(|entry| matches!(entry.action, Action::Admin { .. })),
            BudgetKind::Tick | BudgetKind::Skew => protocol.capabilities().time_unit.is_some(),
            _ => true,
        }
    }

    /// Returns each disabled rule whose bug cannot be found within this job's budgets, together
    /// with the kind of budget that is too small.
    pub fn insufficient_budgets(&self, scenario: &Scenario) -> Vec<(String, BudgetKind)> {
        required_budgets(scenario)
            .filter(|&(_, kind, minimum)| self.budgets.get(kind) < minimum)
            .map(|(rule, kind, _)| (rule.to_owned(), kind))
            .collect()
    }

    /// Decodes the scenario.
    pub fn scenario(&self) -> Result<Scenario, LocalizedMsg> {
        permalink::decode(&self.link)
    }
}

/// Returns a state limit with which a search takes about equally long in any cluster. The cost of a
/// state grows with the number of nodes and of messages in flight.
fn default_workload_max_states(protocol: &DynProtocol) -> u32 {
    // To tolerate Byzantine nodes, every node sends its votes to every other.
    let weight = if protocol.capabilities().max_byzantine > 0 {
        2
    } else {
        1
    };
    let size = weight * u32::from(protocol.size());
    let (min, max) = DEFAULT_WORKLOAD_STATES;
    (max * MAX_NODES_AT_FULL_LIMIT.pow(2) / size.pow(2)).clamp(min, max)
}

/// Returns the actions that are scheduled after `start_time`.
pub(super) fn actions_after(
    scenario: &Scenario,
    start_time: Micros,
) -> impl Iterator<Item = &TimedAction> {
    scenario
        .schedule
        .iter()
        .filter(move |entry| entry.at > start_time)
}

/// Returns `true` for a request or an admin command, which a search takes from the schedule. It
/// chooses all other actions itself.
pub fn is_workload(entry: &TimedAction) -> bool {
    entry.action.as_request().is_some() || matches!(entry.action, Action::Admin { .. })
}

fn disabled_rules(scenario: &Scenario) -> impl Iterator<Item = SafetyRule> {
    let rules = protocol_info(scenario)
        .into_iter()
        .flat_map(|info| info.rules);
    rules.filter(|rule| scenario.disabled_rules.iter().any(|id| id == rule.id))
}

/// Returns the minimum budgets needed to expose each of the scenario's disabled rules.
fn required_budgets(scenario: &Scenario) -> impl Iterator<Item = (&'static str, BudgetKind, u8)> {
    disabled_rules(scenario).flat_map(|rule| {
        let budgets = rule.min_budgets.iter();
        budgets.map(move |&(kind, minimum)| (rule.id, kind, minimum))
    })
}

/// Returns the smallest budgets that expose all of the scenario's disabled rules.
pub(super) fn rule_budgets(scenario: &Scenario) -> Budgets {
    required_budgets(scenario).fold(Budgets::NONE, |budgets, (_, kind, minimum)| {
        budgets.raised_to(Budgets::NONE.with(kind, minimum))
    })
}

#[cfg(test)]
mod tests {
    use quorate_core::key;
    use quorate_core::op::{Command, Key};
    use quorate_sim::scenario::validate::MAX_ACTIONS;

    use super::*;
    use crate::catalog;

    #[test]
    fn default_budgets_cover_disabled_rules() {
        crate::registry::install(quorate_test_support::EXTRA_PROTOCOLS);
        for entry in catalog::available() {
            let scenario = entry.scenario();
            let job = SearchJob::for_scenario(&scenario, Micros::ZERO)
                .expect("catalog scenarios are valid");
            assert_eq!(job.insufficient_budgets(&scenario), [], "{}", entry.id);
        }
        let mut scenario = catalog::default_scenario();
        scenario.disabled_rules.push("forget_on_restart".to_owned());
        let mut job =
            SearchJob::for_scenario(&scenario, Micros::ZERO).expect("the scenario is valid");
        job.budgets = job.budgets.with(BudgetKind::Restart, 0);
        let expected = [("forget_on_restart".to_owned(), BudgetKind::Restart)];
        assert_eq!(job.insufficient_budgets(&scenario), expected);
    }

    #[test]
    fn scenario_too_long_for_a_permalink_is_rejected() {
        let mut scenario = catalog::default_scenario();
        let mut last = scenario.schedule[0];
        for round in 0..(MAX_ACTIONS - scenario.schedule.len()) as u32 {
            last.at = last.at.saturating_add(Micros::from_millis(100));
            let value = u32::MAX - round;
            if let Action::Request { command, .. } = &mut last.action {
                *command = Command::Write { key: Key(0), value };
            }
            scenario.schedule.push(last);
        }
        scenario.schedule.sort_by_key(|entry| entry.at);
        scenario
            .validate()
            .expect("the scenario is valid as a file");
        assert!(permalink::decode(&permalink::encode(&scenario)).is_err());
        let error = SearchJob::for_scenario(&scenario, Micros::ZERO)
            .expect_err("the scenario is too long for a permalink");
        assert_eq!(error.key, key!("search.too_long"));
    }
}
