//! The specification of a search: starting state, fault budgets, workload and resource limits.

use quorate_check::cluster::budgets::{BudgetKind, Budgets};
use quorate_check::cluster::scenario::default_budgets;
use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::{PropertyId, Protocol};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::permalink::{self, MAX_LINK_BYTES};
use serde::{Deserialize, Serialize};

use super::passes::PassStrategy;
use crate::any::AnyProtocol;
use crate::build_protocol;

pub const MEGABYTE: u64 = 1 << 20;

/// Default limit on distinct states per pass: a few seconds and tens of megabytes.
const DEFAULT_MAX_STATES: u32 = 1_000_000;

/// Default memory limit.
const DEFAULT_MAX_BYTES: u64 = 600 * MEGABYTE;

/// The default search has at least this many requests, because most bugs need two requests that
/// interact.
const MIN_REQUESTS: usize = 2;

/// A request for a counterexample search.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct SearchJob {
    /// The scenario, including the user's actions, encoded as a permalink.
    pub link: String,
    /// The search starts from the state after all events up to this time.
    pub start_time: Micros,
    pub budgets: Budgets,
    /// Requests per client in addition to those in the schedule.
    pub extra_requests: u8,
    /// Whether to also check liveness once faults stop.
    pub check_liveness: bool,
    /// Limit on distinct states per pass.
    pub max_states: u32,
    /// Memory limit in bytes.
    pub max_bytes: u64,
    /// If set, runs this one pass instead of the protocol's default passes.
    pub single_pass: Option<SinglePass>,
}

/// A single pass with chosen properties and strategy.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct SinglePass {
    /// The properties to check.
    pub properties: Vec<PropertyId>,
    pub strategy: PassStrategy,
}

impl SearchJob {
    /// Creates the default job for `start_time`. Its budgets cover the faults of one node, plus
    /// whatever is needed to expose the scenario's disabled rules.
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
            extra_requests: 0,
            check_liveness: true,
            max_states: DEFAULT_MAX_STATES,
            max_bytes: DEFAULT_MAX_BYTES,
            single_pass: None,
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
        for rule in &scenario.disabled_rules {
            for (kind, minimum) in required_budgets(rule) {
                let limit = job.budgets.get(*kind).max(*minimum);
                job.budgets = job.budgets.with(*kind, limit);
            }
        }
        let scheduled_requests =
            actions_after(scenario, start_time).filter(|entry| entry.action.as_request().is_some());
        let missing = MIN_REQUESTS.saturating_sub(scheduled_requests.count());
        job.extra_requests = missing.div_ceil(usize::from(scenario.clients.count)) as u8;
        Ok(job)
    }

    /// Returns `true` if this kind of budget is applicable to the scenario.
    pub fn is_applicable(
        &self,
        kind: BudgetKind,
        scenario: &Scenario,
        protocol: &AnyProtocol,
    ) -> bool {
        match kind {
            BudgetKind::Admin => actions_after(scenario, self.start_time)
                .any(|entry| matches!(entry.action, Action::Admin { .. })),
            BudgetKind::Tick | BudgetKind::Skew => protocol.capabilities().time_unit.is_some(),
            _ => true,
        }
    }

    /// Returns each disabled rule whose bug cannot be found within this job's budgets, together
    /// with the kind of budget that is too small.
    pub fn insufficient_budgets(&self, scenario: &Scenario) -> Vec<(String, BudgetKind)> {
        let mut insufficient = Vec::new();
        for rule in &scenario.disabled_rules {
            let missing = required_budgets(rule).iter();
            let missing = missing.filter(|(kind, minimum)| self.budgets.get(*kind) < *minimum);
            insufficient.extend(missing.map(|(kind, _)| (rule.clone(), *kind)));
        }
        insufficient
    }

    /// Decodes the scenario.
    pub fn scenario(&self) -> Result<Scenario, LocalizedMsg> {
        permalink::decode(&self.link)
    }

    /// Returns the scenario with the extra requests appended, and its protocol.
    pub(super) fn prepare(&self) -> Result<(Scenario, AnyProtocol), LocalizedMsg> {
        let mut scenario = self.scenario()?;
        let protocol = build_protocol(&scenario)?;
        let reads = protocol.info().supports_read;
        let mut value = scenario
            .schedule
            .iter()
            .filter_map(written_value)
            .max()
            .unwrap_or(0);
        let split_index = scenario
            .schedule
            .partition_point(|entry| entry.at <= self.start_time);
        // Append the first extra request of every client, then the second, and so on. The model
        // checker uses only the order of the requests, not their times.
        let at = scenario
            .schedule
            .last()
            .map_or(self.start_time, |last| last.at);
        let mut future_actions = scenario.schedule.split_off(split_index);
        for round in 0..self.extra_requests {
            for client in (0..scenario.clients.count).map(ClientId) {
                let key = Key(0);
                // One client writes and the rest read, since two readers can contradict each other.
                let writer = round % scenario.clients.count.max(2);
                let command = if reads && client.0 != writer {
                    Command::Read { key }
                } else {
                    value = value.saturating_add(1);
                    Command::Write { key, value }
                };
                let action = Action::Request {
                    client,
                    node: None,
                    command,
                };
                let at = at.max(self.start_time.saturating_add(Micros(1)));
                future_actions.push(TimedAction { at, action });
            }
        }
        scenario.schedule.extend(future_actions);
        Ok((scenario, protocol))
    }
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

fn written_value(entry: &TimedAction) -> Option<u32> {
    match entry.action.as_request()? {
        (.., Command::Write { value, .. }) => Some(value),
        _ => None,
    }
}

/// Returns the minimum budgets needed to expose a disabled rule.
fn required_budgets(rule: &str) -> &'static [(BudgetKind, u8)] {
    match rule {
        "unelected_leader" | "no_log_check" | "commit_old_terms" | "partial_write_fails" => {
            &[(BudgetKind::Timeout, 1)]
        }
        "forget_on_restart" | "forget_promise" => {
            &[(BudgetKind::Kill, 1), (BudgetKind::Restart, 1)]
        }
        "forget_vote" => &[
            (BudgetKind::Timeout, 1),
            (BudgetKind::Kill, 1),
            (BudgetKind::Restart, 1),
        ],
        "early_membership_change" => &[(BudgetKind::Timeout, 1), (BudgetKind::Admin, 1)],
        "ignore_clock_drift" => &[
            (BudgetKind::Timeout, 1),
            (BudgetKind::Tick, 1),
            (BudgetKind::Skew, 1),
        ],
        "always_truncate" | "no_prev_log_check" => &[(BudgetKind::Timeout, 2)],
        // One candidate campaigns twice, and its rival once.
        "count_old_term_votes" => &[(BudgetKind::Timeout, 3)],
        "no_version_check" => &[(BudgetKind::Duplicate, 1)],
        // Takes two leader changes: the third leader loses the first one's writes.
        "truncate_to_high_watermark" => &[(BudgetKind::Timeout, 2)],
        // A follower must be removed from the ISR, and then its leader must time out.
        "unclean_election" => &[(BudgetKind::Timeout, 4)],
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;
    use quorate_sim::scenario::catalog;
    use quorate_sim::scenario::validate::MAX_ACTIONS;

    use super::*;

    #[test]
    fn default_budgets_cover_disabled_rules() {
        for entry in catalog::BUILT_IN_SCENARIOS {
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

    #[test]
    fn workload_is_padded_to_two_requests() {
        let job = SearchJob::for_scenario(&catalog::default_scenario(), Micros::ZERO)
            .expect("the default scenario is valid");
        assert_eq!(job.extra_requests, 1, "the schedule has one request");
        let late = Micros::from_millis(1_000);
        let job = SearchJob::for_scenario(&catalog::default_scenario(), late)
            .expect("the default scenario is valid");
        assert_eq!(job.extra_requests, 2, "no planned request remains");
        let (scenario, _) = job.prepare().expect("the job is valid");
        let values: Vec<u32> = actions_after(&scenario, late)
            .filter_map(written_value)
            .collect();
        assert_eq!(values, [8, 9]);
    }
}
