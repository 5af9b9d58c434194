//! A *trial* is one random run of a check.
//!
//! The requests, delays and faults are chosen while the simulation runs, so they can react to the
//! program: a read can follow an acknowledgment immediately, and a crash can follow a reply. Every
//! choice is applied as an ordinary action, so the recorded schedule replays the run in the app.

mod clients;
mod cluster;
mod commands;
mod consensus;
mod delays;
mod driver;
mod election;
mod faults;
mod interference;
mod judge;
mod request_log;
mod rng;

use quorate_core::ids::{MAX_CLIENTS, Micros};
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::params::ParamValue;
use quorate_python::protocol::ScriptedProtocol;
use quorate_sim::action::{MessageKey, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::validate::CLIENT_TIMEOUT_RANGE;
use quorate_sim::scenario::{ClientSettings, NetworkSettings, Scenario};

pub(super) use self::cluster::{EVENT_COST, excess_input_cost, last_output_line};
pub(super) use self::commands::MAX_VALUE;
pub(super) use self::driver::MAX_RUN_WORK_EVENTS;
pub(super) use self::rng::GraderRng;
use super::check::{NetworkModel, RandomRuns};
use super::report::{Failure, FailureKind, Replay, with_line};

/// The range of ordinary message delays. It stays clear of the documented 50 ms, so that a round
/// trip never ties with a timeout of 100 ms.
const MIN_DELAY_MS: u64 = 10;
const MAX_DELAY_MS: u64 = 48;
/// The share of runs on a timely network in which all messages take equally long.
const CONSTANT_DELAY_PERCENT: u64 = 35;

/// The independent sequences of random choices in a trial.
#[derive(Clone, Copy)]
enum Stream {
    Network,
    Clients,
    Commands,
    Faults,
    Delays,
    Message,
    Quorum,
    Outage,
    Ambush,
    Interference,
    Length,
}

impl Stream {
    fn rng(self, seed: u64) -> GraderRng {
        GraderRng::new(seed, self as u64, 0)
    }
}

pub(super) struct Trial<'a> {
    pub protocol: &'a ScriptedProtocol,
    /// The task's scenario with the program, which supplies the protocol's parameters.
    pub scenario: &'a Scenario,
    pub check: &'a RandomRuns,
    pub nodes: u8,
    pub seed: u64,
    /// Only the work limit cuts the run off, even if the check requires no progress.
    pub is_extended: bool,
}

/// The parts of a trial to leave out, in order to simplify a counterexample.
#[derive(Clone, Default)]
pub(super) struct Omissions {
    pub faults: bool,
    pub delays: Vec<MessageKey>,
}

pub(super) struct TrialOutcome {
    pub violation: Option<Violation>,
    /// The run has ended within its limits, and not merely because crashes took all its requests.
    pub is_full: bool,
    pub schedule: Vec<TimedAction>,
    pub ended_at: Micros,
    pub events: u64,
    /// The cost of the run, in the units of [`EVENT_COST`].
    pub work: u64,
}

pub(super) struct Violation {
    pub kind: FailureKind,
    pub reason: LocalizedMsg,
    pub line: Option<u32>,
    /// The reason already starts with the line, as that of a runtime error does.
    pub names_line: bool,
    /// The run failed to make progress, which a check may tolerate in a share of its runs.
    pub is_stall: bool,
}

impl Violation {
    fn new(reason: LocalizedMsg, line: Option<u32>) -> Violation {
        Violation {
            kind: FailureKind::Wrong,
            reason,
            line,
            names_line: false,
            is_stall: false,
        }
    }

    fn stall(reason: LocalizedMsg, line: Option<u32>) -> Violation {
        Violation {
            is_stall: true,
            ..Violation::new(reason, line)
        }
    }

    pub fn into_failure(self, replay: Replay) -> Failure {
        Failure {
            kind: self.kind,
            reason: with_line(self.reason, self.line.filter(|_| !self.names_line)),
            line: self.line,
            replay: Some(replay),
        }
    }
}

impl Trial<'_> {
    /// Returns the scenario that reproduces a run of this trial.
    pub fn replay_scenario(&self, schedule: Vec<TimedAction>) -> Scenario {
        let mut scenario = Scenario {
            schedule,
            params: self.scenario.params.clone(),
            ..self.settings()
        };
        scenario.set_param("nodes", ParamValue::Number(self.nodes.into()));
        let requests = scenario
            .schedule
            .iter()
            .filter_map(|entry| entry.action.as_request());
        scenario.clients.count = requests.map(|(client, ..)| client.0 + 1).max().unwrap_or(1);
        scenario
    }

    /// Returns the trial's scenario without its parameters and actions.
    fn settings(&self) -> Scenario {
        let mut rng = Stream::Network.rng(self.seed);
        let is_constant = match self.check.network {
            NetworkModel::Timely => rng.chance(CONSTANT_DELAY_PERCENT),
            NetworkModel::Constant => true,
            NetworkModel::Asynchronous => false,
        };
        let delay = if is_constant {
            Delay::Fixed(rng.duration(2 * MIN_DELAY_MS, MAX_DELAY_MS))
        } else {
            let [min, max] = [MIN_DELAY_MS, MAX_DELAY_MS].map(Micros::from_millis);
            Delay::Uniform { min, max }
        };
        // A client that does not try another node waits as long as possible.
        let timeout = if self.protocol.retry_writes {
            self.scenario.clients.timeout
        } else {
            CLIENT_TIMEOUT_RANGE.1
        };
        Scenario {
            version: self.scenario.version,
            protocol: self.scenario.protocol.clone(),
            params: Default::default(),
            disabled_rules: Vec::new(),
            initial_state: None,
            seed: self.seed,
            network: NetworkSettings {
                delay,
                ..NetworkSettings::default()
            },
            clients: ClientSettings {
                count: MAX_CLIENTS,
                timeout,
                ..ClientSettings::default()
            },
            schedule: Vec::new(),
        }
    }
}
