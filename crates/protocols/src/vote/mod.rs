//! The majority vote of documents 1, 2, 3 and 5: a value counts once enough nodes have voted for
//! it. Three ways to organise the same vote:
//!
//! - **Coordinator** (document 1): one node, the primary, numbers all requests, asks everybody,
//!   counts the votes and says when one is committed. When it dies, a majority votes a new primary
//!   in, for a new term, and the new primary first asks that majority what it has voted for.
//!   See [`primary`].
//! - **Peers** (document 2): whoever has something to say tells everybody; everybody confirms to
//!   everybody; each counts for itself.
//! - **Leaderless** (documents 3 and 5): each client's node coordinates that client's requests.
//!   See [`ballotless`] for both.
//!
//! The safety of all three rests on one fact, any two majorities share a node, and on two rules:
//! a node writes its vote to disk before it speaks of it, and it does not vote for two values of
//! one slot (in one term). [`Broken`] switches these rules off one by one.

pub mod ballotless;
pub mod coordinator;
pub mod inspect;

use quorate_core::ids::Micros;

use crate::Wait;
use crate::common::quorum::Threshold;
pub use inspect::build;

/// How the vote is organised.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Mode {
    Coordinator,
    Peer,
    Leaderless,
}

/// Rules of the vote that can be switched off, each as some document has it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Broken {
    /// Document 3: `majority_response` divides by the replies that came back.
    pub count_replies_only: bool,
    /// Document 1: `elect_leader` takes those who say that they lead.
    pub believe_leaders: bool,
    /// What a node voted for is not on its disk.
    pub forget_on_restart: bool,
}

/// With what parameters a vote runs.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Config {
    pub mode: Mode,
    pub nodes: u8,
    pub threshold: Threshold,
    pub broken: Broken,
    /// How long a coordinator waits for votes before it asks again.
    pub patience: Micros,
}

/// The longest that a leader may be silent, in hundredths of the patience.
const SILENCE_MAX: u64 = 800;

impl Config {
    /// How many votes commit a value.
    pub fn need(&self) -> u8 {
        self.threshold.need(self.nodes)
    }

    /// How many votes are enough when the time is up: as many as ever, unless the rule is broken.
    fn need_when_late(&self, replies: u8) -> u8 {
        if self.broken.count_replies_only {
            replies / 2 + 1
        } else {
            self.need()
        }
    }

    /// So many hundredths of the patience.
    fn after(&self, percent: u64) -> Wait {
        Wait::Exactly(self.part(percent))
    }

    /// Some time between two such.
    fn between(&self, from: u64, to: u64) -> Wait {
        Wait::Between(self.part(from), self.part(to))
    }

    fn part(&self, percent: u64) -> Micros {
        Micros((self.patience.0 * percent / 100).max(1))
    }
}
