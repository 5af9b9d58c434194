//! The client requests with which a user-written Python protocol is model checked.
//!
//! Each job has its own requests, because a bug is often visible only to a client that contacts a
//! particular node.

use quorate_check::cluster::budgets::{BudgetKind, Budgets};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::{PropertyId, Protocol as _};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::{Scenario, permalink};

use super::job::{MEGABYTE, SearchJob, SinglePass};
use super::passes::PassStrategy;
use crate::build_protocol;

/// State limit per pass: a second or two of work.
const MAX_STATES: u32 = 200_000;

const KEY: Key = Key(0);
const CLIENT_A: u8 = 0;
const CLIENT_B: u8 = 1;

/// The parameter that makes clients retry.
const RETRY_PARAM: &str = "retry_writes";

/// A sequence of requests as (client, node, command).
type Workload = [(u8, u8, Command)];

/// Returns the search jobs for a program, fastest first.
pub fn verification_jobs(scenario: &Scenario) -> Result<Vec<SearchJob>, LocalizedMsg> {
    let protocol = build_protocol(scenario)?;
    let (first, last) = (0, protocol.size() - 1);
    // A node other than the first, if there is one.
    let second = last.min(1);
    let write = |value| Command::Write { key: KEY, value };
    let read = Command::Read { key: KEY };
    let one_timeout = Budgets::NONE.with(BudgetKind::Timeout, 1);
    let many_timeouts = Budgets::NONE.with(BudgetKind::Timeout, 50);
    let restart = Budgets::NONE
        .with(BudgetKind::Kill, 1)
        .with(BudgetKind::Restart, 1);
    let info = protocol.info();
    // Omit reads if the program does not support them.
    let filter_reads = |workload: &[(u8, u8, Command)]| {
        let supported = workload
            .iter()
            .filter(|(.., command)| info.supports_read || *command != read);
        supported.copied().collect::<Vec<_>>()
    };
    let mut jobs = Vec::new();
    let swap = |to| Command::CompareAndSwap {
        key: KEY,
        from: None,
        to,
    };
    let append = |digit| Command::Append { key: KEY, digit };
    for (is_supported, first_command, second_command) in [
        (info.supports_swap, swap(4), swap(7)),
        (info.supports_append, append(4), append(7)),
    ] {
        let workload = filter_reads(&[
            (CLIENT_A, first, first_command),
            (CLIENT_B, last, second_command),
            (CLIENT_A, first, read),
        ]);
        jobs.extend(is_supported.then(|| safety_job(scenario, &workload, one_timeout)));
    }
    if !protocol.capabilities().accepts_writes {
        // Elections need timeouts, and fail when a restarted node forgets its state.
        jobs.push(safety_job(
            scenario,
            &[],
            restart.with(BudgetKind::Timeout, 4),
        ));
        jobs.push(beam_job(scenario, &[], many_timeouts));
        return Ok(jobs);
    }
    if info.supports_read {
        jobs.extend([
            // A read returns the new value, and a later read the old one.
            safety_job(
                scenario,
                &[
                    (CLIENT_A, first, write(4)),
                    (CLIENT_B, second, read),
                    (CLIENT_B, last, read),
                ],
                one_timeout,
            ),
            // Two concurrent writers, each of which then reads.
            safety_job(
                scenario,
                &[
                    (CLIENT_A, first, write(7)),
                    (CLIENT_B, second, write(4)),
                    (CLIENT_A, first, read),
                    (CLIENT_B, last, read),
                ],
                Budgets::NONE,
            ),
            // A node misses a write or forgets it on restart.
            safety_job(
                scenario,
                &[
                    (CLIENT_A, first, write(4)),
                    (CLIENT_A, first, write(7)),
                    (CLIENT_B, second, read),
                ],
                restart,
            ),
        ]);
    }
    let competing_writes = [
        (CLIENT_A, first, write(4)),
        (CLIENT_B, last, write(7)),
        (CLIENT_B, second, read),
    ];
    jobs.push(safety_job(
        scenario,
        &competing_writes[..2],
        restart.with(BudgetKind::Timeout, 2),
    ));
    jobs.push(liveness_job(
        scenario,
        &filter_reads(&[(CLIENT_A, first, write(4)), (CLIENT_B, second, read)]),
    ));
    // Catches programs that wait for a fixed number of timeouts and then assume that all messages
    // have arrived.
    jobs.push(beam_job(
        scenario,
        &filter_reads(&competing_writes),
        many_timeouts,
    ));
    // Concurrent requests at one node, whose handlers interleave.
    let same_node_writes = [
        (CLIENT_A, first, write(4)),
        (CLIENT_B, first, write(7)),
        (CLIENT_A, second, read),
        (CLIENT_B, last, read),
    ];
    let restart_and_timeouts = restart.with(BudgetKind::Timeout, 2);
    jobs.push(beam_job(
        scenario,
        &filter_reads(&same_node_writes),
        restart_and_timeouts,
    ));
    if info.supports_read {
        // A new leader may be unaware of earlier writes.
        let failover = Budgets::NONE
            .with(BudgetKind::Kill, 1)
            .with(BudgetKind::Timeout, 4);
        let workload = [
            (CLIENT_A, first, write(4)),
            (CLIENT_A, second, read),
            (CLIENT_B, last, read),
        ];
        jobs.push(beam_job(scenario, &workload[..2], failover));
        jobs.push(beam_job(scenario, &workload, many_timeouts));
    }
    Ok(jobs)
}

/// Builds a beam search job, for bugs that take many steps to appear.
fn beam_job(scenario: &Scenario, workload: &Workload, budgets: Budgets) -> SearchJob {
    let properties = [
        PropertyId::Linearizable,
        PropertyId::Agreement,
        PropertyId::ElectionSafety,
        PropertyId::NoProgramFailure,
    ];
    SearchJob {
        single_pass: Some(SinglePass {
            properties: properties.to_vec(),
            strategy: PassStrategy::Beam,
        }),
        ..safety_job(scenario, workload, budgets)
    }
}

/// Builds a liveness job: are clients answered while one node is down?
///
/// This needs clients that retry. All other jobs disable retries, because a retried write counts as
/// two writes.
fn liveness_job(scenario: &Scenario, workload: &Workload) -> SearchJob {
    let mut scenario = scenario.clone();
    let enabled = ParamValue::switch(true);
    scenario.params.insert(RETRY_PARAM.to_owned(), enabled);
    SearchJob {
        check_liveness: true,
        single_pass: Some(SinglePass {
            properties: vec![PropertyId::RequestsAnswered],
            strategy: PassStrategy::BreadthFirst,
        }),
        ..base_job(&scenario, workload, Budgets::NONE.with(BudgetKind::Kill, 1))
    }
}

/// Builds a safety job with clients that do not retry.
fn safety_job(scenario: &Scenario, workload: &Workload, budgets: Budgets) -> SearchJob {
    let mut scenario = scenario.clone();
    scenario.params.remove(RETRY_PARAM);
    base_job(&scenario, workload, budgets)
}

fn base_job(scenario: &Scenario, workload: &Workload, budgets: Budgets) -> SearchJob {
    let clients = scenario.clients.count.max(1);
    let schedule = workload
        .iter()
        .zip(1..)
        .map(|((client, node, command), millis)| TimedAction {
            at: Micros::from_millis(millis),
            action: Action::Request {
                client: ClientId(client % clients),
                node: Some(NodeId(*node)),
                command: *command,
            },
        });
    let scenario = Scenario {
        schedule: schedule.collect(),
        ..scenario.clone()
    };
    SearchJob {
        link: permalink::encode(&scenario),
        start_time: Micros::ZERO,
        budgets,
        extra_requests: 0,
        check_liveness: false,
        max_states: MAX_STATES,
        max_bytes: 300 * MEGABYTE,
        single_pass: None,
    }
}
