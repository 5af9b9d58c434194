//! Workloads for model checking a user's program.
//!
//! Each job has its own requests, because a bug is often visible only to a client that contacts a
//! particular node.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key};
use quorate_protocols::inspect::Teach;
use quorate_protocols::params::ParamValue;
use quorate_protocols::{PropertyId, Protocol as _};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::{Scenario, permalink};

use super::job::{Job, MEGABYTE, Only};
use super::passes::Way;
use crate::protocol_of;

/// State limit per pass: a second or two of work.
const STATES: u32 = 200_000;

const X: Key = Key(0);

/// The parameter that makes clients retry.
const REPEAT: &str = "repeat";

/// A sequence of requests as (client, node, command).
type Asks = [(u8, u8, Command)];

/// Returns the search jobs for a program, fastest first.
pub fn attacks(scenario: &Scenario) -> Result<Vec<Job>, Say> {
    let protocol = protocol_of(scenario)?;
    let last = protocol.size() - 1;
    // A node other than the first, if there is one.
    let second = last.min(1);
    let write = |value| Command::Write { key: X, value };
    let read = Command::Read { key: X };
    let slow = Budgets::NONE.with(Cost::Timeout, 1);
    let pauses = Budgets::NONE.with(Cost::Timeout, 50);
    let restart = Budgets::NONE.with(Cost::Kill, 1).with(Cost::Restart, 1);
    let spec = protocol.spec();
    // Omit reads if the program does not support them.
    let with_reads = |asks: &[(u8, u8, Command)]| {
        let kept = asks.iter().filter(|ask| spec.reads || ask.2 != read);
        kept.copied().collect::<Vec<_>>()
    };
    let mut all = Vec::new();
    let swap = |to| Command::Swap {
        key: X,
        from: None,
        to,
    };
    let append = |digit| Command::Append { key: X, digit };
    for (is_there, one, other) in [
        (spec.swaps, swap(4), swap(7)),
        (spec.appends, append(4), append(7)),
    ] {
        let asks = with_reads(&[(0, 0, one), (1, last, other), (0, 0, read)]);
        all.extend(is_there.then(|| job(scenario, &asks, slow)));
    }
    if !protocol.capabilities().accepts_writes {
        // Elections need timeouts, and fail when a restarted node forgets its state.
        all.push(job(scenario, &[], restart.with(Cost::Timeout, 4)));
        all.push(far(scenario, &[], pauses));
        return Ok(all);
    }
    if spec.reads {
        all.extend([
            // A read returns the new value, and a later read the old one.
            job(
                scenario,
                &[(0, 0, write(4)), (1, second, read), (1, last, read)],
                slow,
            ),
            // Two concurrent writers, each of which then reads.
            job(
                scenario,
                &[
                    (0, 0, write(7)),
                    (1, second, write(4)),
                    (0, 0, read),
                    (1, last, read),
                ],
                Budgets::NONE,
            ),
            // A node misses a write or forgets it on restart.
            job(
                scenario,
                &[(0, 0, write(4)), (0, 0, write(7)), (1, second, read)],
                restart,
            ),
        ]);
    }
    let rivals = [(0, 0, write(4)), (1, last, write(7)), (1, second, read)];
    all.push(job(scenario, &rivals[..2], restart.with(Cost::Timeout, 2)));
    all.push(patient(
        scenario,
        &with_reads(&[(0, 0, write(4)), (1, second, read)]),
    ));
    // Catches programs that wait, however often, and then assume that all messages have arrived.
    all.push(far(scenario, &with_reads(&rivals), pauses));
    // Concurrent requests at one node, whose handlers interleave.
    let together = [
        (0, 0, write(4)),
        (1, 0, write(7)),
        (0, second, read),
        (1, last, read),
    ];
    let forgets = restart.with(Cost::Timeout, 2);
    all.push(far(scenario, &with_reads(&together), forgets));
    if spec.reads {
        // A new leader may be unaware of earlier writes.
        let leaderless = Budgets::NONE.with(Cost::Kill, 1).with(Cost::Timeout, 4);
        let asks = [(0, 0, write(4)), (0, second, read), (1, last, read)];
        all.push(far(scenario, &asks[..2], leaderless));
        all.push(far(scenario, &asks, pauses));
    }
    Ok(all)
}

/// Builds a beam search job, for bugs that take many steps to appear.
fn far(scenario: &Scenario, asks: &Asks, budgets: Budgets) -> Job {
    let about = [
        PropertyId::Linearizable,
        PropertyId::Agreement,
        PropertyId::OneLeader,
        PropertyId::Asserted,
    ];
    Job {
        only: Some(Only {
            about: about.to_vec(),
            way: Way::Far,
        }),
        ..job(scenario, asks, budgets)
    }
}

/// Builds a liveness job: are clients answered while one node is down?
///
/// This needs clients that retry. All other jobs disable retries, because a retried write counts as
/// two writes.
fn patient(scenario: &Scenario, asks: &Asks) -> Job {
    let mut scenario = scenario.clone();
    let again = ParamValue::switch(true);
    scenario.params.insert(REPEAT.to_owned(), again);
    Job {
        ahead: true,
        only: Some(Only {
            about: vec![PropertyId::Answered],
            way: Way::Near,
        }),
        ..asked(&scenario, asks, Budgets::NONE.with(Cost::Kill, 1))
    }
}

/// Builds a safety job with clients that do not retry.
fn job(scenario: &Scenario, asks: &Asks, budgets: Budgets) -> Job {
    let mut scenario = scenario.clone();
    scenario.params.remove(REPEAT);
    asked(&scenario, asks, budgets)
}

fn asked(scenario: &Scenario, asks: &Asks, budgets: Budgets) -> Job {
    let clients = scenario.clients.count.max(1);
    let plan = asks
        .iter()
        .zip(1..)
        .map(|((client, node, command), turn)| Intervention {
            at: Micros::from_millis(turn),
            action: Action::Request {
                client: ClientId(client % clients),
                node: Some(NodeId(*node)),
                command: *command,
            },
        });
    let scenario = Scenario {
        plan: plan.collect(),
        ..scenario.clone()
    };
    Job {
        link: permalink::encode(&scenario),
        from: Micros::ZERO,
        budgets,
        requests: 0,
        ahead: false,
        states: STATES,
        bytes: 300 * MEGABYTE,
        only: None,
    }
}
