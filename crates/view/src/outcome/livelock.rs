//! Recognizes proposers that keep outbidding each other.

use quorate_core::ids::{Micros, NodeSet};
use quorate_protocol_api::tally::Subject;
use quorate_run::Run;

/// A duel is a livelock once its proposers have begun this many rounds. With a backoff, one wins much sooner.
const MIN_ROUNDS: usize = 24;

/// A long series of rounds, in which no value is chosen.
pub(crate) struct Livelock {
    pub proposers: NodeSet,
    /// The time at which each round began, in order.
    pub rounds: Vec<Micros>,
}

impl Livelock {
    /// Returns the livelock that has begun after `start`, and lasts until the cursor.
    pub(crate) fn since(run: &Run, start: Micros) -> Option<Livelock> {
        let records = run.trace().tallies.before(run.position().step);
        let rounds: Vec<_> = records
            .take_while(|record| record.at > start && !record.tally.is_decision())
            .filter(|record| record.step == record.opened_at && record.tally.outcome.is_open())
            .filter(|record| matches!(record.tally.subject, Subject::Promises { .. }))
            .collect();
        let proposers: NodeSet = rounds.iter().map(|record| record.tally.collector).collect();
        (rounds.len() >= MIN_ROUNDS && proposers.len() > 1).then(|| Livelock {
            proposers,
            rounds: rounds.iter().rev().map(|record| record.at).collect(),
        })
    }
}
