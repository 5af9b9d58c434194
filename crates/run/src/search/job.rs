//! The specification of a search: starting state, fault budgets, workload and resource limits.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_check::cluster::scenario::usual_budgets;
use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key};
use quorate_core::say;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_protocols::{PropertyId, Protocol};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::permalink::{self, LINK_MAX};
use serde::{Deserialize, Serialize};

use super::passes::Way;
use crate::protocol_of;

pub const MEGABYTE: u64 = 1 << 20;

/// Default limit on distinct states per pass: a few seconds and tens of megabytes.
const STATES: u32 = 1_000_000;

/// Default memory limit.
const BYTES: u64 = 600 * MEGABYTE;

/// Most bugs need at least two interacting requests.
const REQUESTS: usize = 2;

/// A request for a counterexample search.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Job {
    /// The scenario, including the user's actions, encoded as a permalink.
    pub link: String,
    /// The search starts from the state after all events up to this time.
    pub from: Micros,
    pub budgets: Budgets,
    /// Requests per client in addition to those in the plan.
    pub requests: u8,
    /// Whether to also check liveness once faults stop.
    pub ahead: bool,
    /// Limit on distinct states per pass.
    pub states: u32,
    /// Memory limit in bytes.
    pub bytes: u64,
    /// If set, runs this one pass instead of the protocol's default passes.
    pub only: Option<Only>,
}

/// A single pass with chosen properties and strategy.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Only {
    /// The properties to check.
    pub about: Vec<PropertyId>,
    pub way: Way,
}

impl Job {
    /// Creates the default job for a run at `from`. Its budgets cover the faults of one node, plus
    /// whatever is needed to expose the scenario's disabled rules.
    pub fn about(scenario: &Scenario, from: Micros) -> Result<Job, Say> {
        let protocol = protocol_of(scenario)?;
        let link = permalink::encode(scenario);
        if link.len() > LINK_MAX {
            return Err(say!("hunt.too_long"));
        }
        let mut job = Job {
            link,
            from,
            budgets: Budgets::NONE,
            requests: 0,
            ahead: true,
            states: STATES,
            bytes: BYTES,
            only: None,
        };
        let usual = usual_budgets();
        for cost in Cost::ALL {
            if job.offers(cost, scenario, &protocol) {
                job.budgets = job.budgets.with(cost, usual.of(cost));
            }
        }
        job.budgets = job
            .budgets
            .with(Cost::Lie, protocol.capabilities().max_byzantine);
        for rule in &scenario.broken_rules {
            for (cost, least) in needs(rule) {
                let most = job.budgets.of(*cost).max(*least);
                job.budgets = job.budgets.with(*cost, most);
            }
        }
        let asked = later(scenario, from).filter(|p| matches!(p.action, Action::Request { .. }));
        let short = REQUESTS.saturating_sub(asked.count());
        job.requests = short.div_ceil(usize::from(scenario.clients.count)) as u8;
        Ok(job)
    }

    /// Returns `true` if this kind of budget is applicable to the scenario.
    pub fn offers(&self, cost: Cost, scenario: &Scenario, protocol: &AnyProtocol) -> bool {
        match cost {
            Cost::Order => later(scenario, self.from)
                .any(|planned| matches!(planned.action, Action::Order { .. })),
            Cost::Tick | Cost::Skew => protocol.capabilities().time_unit.is_some(),
            _ => true,
        }
    }

    /// Returns each disabled rule that these budgets cannot expose, paired with an insufficient
    /// budget.
    pub fn lacking(&self, scenario: &Scenario) -> Vec<(String, Cost)> {
        let mut lacking = Vec::new();
        for rule in &scenario.broken_rules {
            let short = needs(rule).iter();
            let short = short.filter(|(cost, least)| self.budgets.of(*cost) < *least);
            lacking.extend(short.map(|(cost, _)| (rule.clone(), *cost)));
        }
        lacking
    }

    /// Decodes the scenario.
    pub fn scenario(&self) -> Result<Scenario, Say> {
        permalink::decode(&self.link)
    }

    /// Returns the scenario with the extra requests appended, and its protocol.
    pub(super) fn opened(&self) -> Result<(Scenario, AnyProtocol), Say> {
        let mut scenario = self.scenario()?;
        let protocol = protocol_of(&scenario)?;
        let reads = protocol.spec().reads;
        let mut value = scenario.plan.iter().filter_map(written).max().unwrap_or(0);
        let place = scenario.plan.partition_point(|p| p.at <= self.from);
        // Append in round order. The model checker uses only the order, not the times.
        let at = scenario.plan.last().map_or(self.from, |last| last.at);
        let mut more = scenario.plan.split_off(place);
        for turn in 0..self.requests {
            for client in (0..scenario.clients.count).map(ClientId) {
                let key = Key(0);
                // One client writes and the rest read, since two readers can contradict each other.
                let writer = turn % scenario.clients.count.max(2);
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
                let at = at.max(self.from.plus(Micros(1)));
                more.push(Intervention { at, action });
            }
        }
        scenario.plan.extend(more);
        Ok((scenario, protocol))
    }
}

/// Returns the plan entries scheduled after `from`.
pub(super) fn later(scenario: &Scenario, from: Micros) -> impl Iterator<Item = &Intervention> {
    scenario
        .plan
        .iter()
        .filter(move |planned| planned.at > from)
}

fn written(planned: &Intervention) -> Option<u32> {
    match planned.action {
        Action::Request {
            command: Command::Write { value, .. },
            ..
        } => Some(value),
        _ => None,
    }
}

/// Returns the minimum budgets needed to expose a disabled rule.
fn needs(rule: &str) -> &'static [(Cost, u8)] {
    match rule {
        "believe_leaders" | "no_log_check" | "count_old_terms" | "partial_failed" => {
            &[(Cost::Timeout, 1)]
        }
        "forget_on_restart" | "forget_promise" => &[(Cost::Kill, 1), (Cost::Restart, 1)],
        "forget_vote" => &[(Cost::Timeout, 1), (Cost::Kill, 1), (Cost::Restart, 1)],
        "change_uncommitted" => &[(Cost::Timeout, 1), (Cost::Order, 1)],
        "trust_lease" => &[(Cost::Timeout, 1), (Cost::Tick, 1), (Cost::Skew, 1)],
        "no_check" => &[(Cost::Duplicate, 1)],
        // Takes two leader changes: the third leader loses the first one's writes.
        "cut_at_commit" => &[(Cost::Timeout, 2)],
        // A follower must be removed from the ISR, and then its leader must time out.
        "unclean" => &[(Cost::Timeout, 4)],
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;
    use quorate_sim::scenario::catalog;
    use quorate_sim::scenario::validate::PLAN_MAX;

    use super::*;

    #[test]
    fn what_is_suggested_is_enough_for_the_broken_rules() {
        for entry in catalog::ENTRIES {
            let scenario = entry.scenario();
            let job = Job::about(&scenario, Micros::ZERO).expect("catalog scenarios are valid");
            assert_eq!(job.lacking(&scenario), [], "{}", entry.id);
        }
        let mut scenario = catalog::opening();
        scenario.broken_rules.push("forget_on_restart".to_owned());
        let mut job = Job::about(&scenario, Micros::ZERO).expect("the scenario is valid");
        job.budgets = job.budgets.with(Cost::Restart, 0);
        let lacking = [("forget_on_restart".to_owned(), Cost::Restart)];
        assert_eq!(job.lacking(&scenario), lacking);
    }

    #[test]
    fn a_run_that_would_not_fit_into_a_job_is_refused_at_once() {
        let mut scenario = catalog::opening();
        let mut last = scenario.plan[0];
        for turn in 0..(PLAN_MAX - scenario.plan.len()) as u32 {
            last.at = last.at.plus(Micros::from_millis(100));
            let value = u32::MAX - turn;
            if let Action::Request { command, .. } = &mut last.action {
                *command = Command::Write { key: Key(0), value };
            }
            scenario.plan.push(last);
        }
        scenario.plan.sort_by_key(|planned| planned.at);
        scenario.check().expect("the scenario is valid as a file");
        assert!(permalink::decode(&permalink::encode(&scenario)).is_err());
        let refused = Job::about(&scenario, Micros::ZERO)
            .expect_err("the scenario is too long for a permalink");
        assert_eq!(refused.key, key!("hunt.too_long"));
    }

    #[test]
    fn clients_ask_for_what_is_missing_to_two_requests() {
        let job =
            Job::about(&catalog::opening(), Micros::ZERO).expect("the default scenario is valid");
        assert_eq!(job.requests, 1, "the plan has one request");
        let late = Micros::from_millis(1_000);
        let job = Job::about(&catalog::opening(), late).expect("the default scenario is valid");
        assert_eq!(job.requests, 2, "no planned request remains");
        let (scenario, _) = job.opened().expect("the job is valid");
        let values: Vec<u32> = later(&scenario, late).filter_map(written).collect();
        assert_eq!(values, [8, 9]);
    }
}
