//! Runs a trial: advances the simulation, and lets the clients and the adversaries act in between.

use quorate_core::ids::{Micros, NodeSet};
use quorate_core::msg;
use quorate_python::protocol::ScriptedProtocol;
use quorate_sim::action::{Action, MessageKey};

use super::clients::Clients;
use super::cluster::{Cluster, EVENT_COST, Observation, Sent};
use super::delays::{DelayRange, Delays};
use super::faults::FaultInjector;
use super::interference::Interference;
use super::judge::Judge;
use super::{Omissions, Stream, Trial, TrialOutcome, Violation};
use crate::task::check::{Faults, NetworkModel, RandomRuns};

/// The time scale for pauses between requests on a timely network.
const TIMELY_SCALE_MS: u64 = 1_500;

/// The number of events after which a run without a progress requirement is cut off. It does not
/// depend on their cost, so a program cannot end a run early by computing a lot.
const MAX_SAFETY_EVENTS: u64 = 1_500;
/// The share of such runs on an asynchronous network that are cut off earlier. A program that keeps
/// retrying would otherwise spend most of its runs waiting for outages to end.
const SHORT_RUN_PERCENT: u64 = 70;
const SHORT_RUN_EVENTS_PER_NODE: u64 = 70;
/// The work after which any run is cut off, in events. A request that still needs a result then
/// counts as stalled.
pub(in crate::task) const MAX_RUN_WORK_EVENTS: u64 = 30_000;
/// Both limits are multiplied by one more for each this many requests of a streak, or preemptions.
const REQUESTS_PER_LIMIT: u64 = 20;
/// How long ordinary requests may remain unanswered before the final ones begin anyway.
const MAX_WAIT_FOR_RECOVERY: Micros = Micros::from_millis(10_000);

impl Trial<'_> {
    pub fn run(&self, omissions: &Omissions) -> TrialOutcome {
        let protocol = ScriptedProtocol {
            nodes: self.nodes,
            retry_writes: self.protocol.retry_writes,
            ..self.protocol.clone()
        };
        let cluster = Cluster::new(protocol, &self.settings());
        let delays = self.delays();
        let scale_ms = delays
            .as_ref()
            .map_or(TIMELY_SCALE_MS, |delays| delays.scale_ms);
        let faults = if omissions.faults {
            Faults::default()
        } else {
            self.check.faults
        };
        let mut driver = Driver {
            check: self.check,
            omitted_delays: &omissions.delays,
            clients: Clients::new(self.seed, self.check, &cluster, scale_ms),
            faults: FaultInjector::new(self.seed, faults, self.nodes, self.check),
            interference: Interference::new(self.seed, faults, delays.is_some()),
            judge: Judge::new(self.check, self.nodes),
            cluster,
            delays,
            phase: Phase::Requests,
            has_answered: false,
            max_safety_events: self.max_safety_events(),
            delayed_until: Micros::ZERO,
            delayed: Vec::new(),
            released: Vec::new(),
        };
        let violation = driver.run().err();
        let is_full = driver.has_answered && !driver.is_cut_off();
        let cluster = driver.cluster;
        TrialOutcome {
            violation,
            is_full,
            ended_at: cluster.now(),
            events: cluster.world.steps(),
            work: cluster.work,
            schedule: cluster.schedule,
        }
    }

    fn max_safety_events(&self) -> u64 {
        if self.is_extended {
            return MAX_RUN_WORK_EVENTS;
        }
        let is_short = self.check.network == NetworkModel::Asynchronous
            && self.check.faults.interruptions == 0
            && Stream::Length.rng(self.seed).chance(SHORT_RUN_PERCENT);
        if is_short {
            SHORT_RUN_EVENTS_PER_NODE * u64::from(self.nodes)
        } else {
            MAX_SAFETY_EVENTS
        }
    }

    fn delays(&self) -> Option<Delays> {
        if self.check.network != NetworkModel::Asynchronous {
            return None;
        }
        if self.check.faults.interruptions > 0 {
            return Delays::between_interruptions(self.seed);
        }
        let range = match self.check.progress {
            Some(_) => DelayRange::Bounded,
            None => DelayRange::Unbounded,
        };
        Some(Delays::new(self.seed, range))
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Phase {
    /// Clients send the ordinary requests, under faults and delays.
    Requests,
    /// Faults and delays have stopped, and the cluster has `pause` to recover from the last one.
    Recovery { pause: Micros },
    /// Every running node gets one more request.
    FinalRequests,
}

struct Driver<'a> {
    check: &'a RandomRuns,
    omitted_delays: &'a [MessageKey],
    cluster: Cluster,
    clients: Clients<'a>,
    faults: FaultInjector,
    delays: Option<Delays>,
    interference: Interference,
    judge: Judge,
    phase: Phase,
    /// Some node has sent a client a response.
    has_answered: bool,
    max_safety_events: u64,
    /// The end of the longest delay so far.
    delayed_until: Micros,
    /// The messages that are being held back, and until when.
    delayed: Vec<(Sent, Micros)>,
    /// The delayed messages to deliver at the current time.
    released: Vec<MessageKey>,
}

impl Driver<'_> {
    fn run(&mut self) -> Result<(), Violation> {
        self.judge_observations()?;
        self.faults.start(&mut self.cluster, &mut self.clients);
        while !self.is_cut_off() {
            self.act()?;
            let awaits_final_requests =
                self.check.recovery_pause().is_some() && self.phase != Phase::FinalRequests;
            if (self.clients.is_done() && !awaits_final_requests) || !self.advance()? {
                return self.clients.check_decided(&self.judge);
            }
        }
        if self.clients.awaits_required_result() {
            return Err(Violation::stall(msg!("exercise.too_many_messages"), None));
        }
        Ok(())
    }

    fn is_cut_off(&self) -> bool {
        let check = self.check;
        let cluster = &self.cluster;
        let extra_requests = u64::from(check.requests.streak) + u64::from(check.faults.preemptions);
        let scale = 1 + extra_requests / REQUESTS_PER_LIMIT;
        cluster.work >= scale * MAX_RUN_WORK_EVENTS * EVENT_COST
            || (check.progress.is_none() && cluster.event_count >= scale * self.max_safety_events)
    }

    /// Applies the faults, requests and delays of the current moment.
    fn act(&mut self) -> Result<(), Violation> {
        let cluster = &mut self.cluster;
        let clients = &mut self.clients;
        clients.check_deadlines(cluster, self.faults.last_change_at)?;
        self.faults.apply_due_repairs(cluster);
        if let (Some(active), Phase::Requests) = (cluster.buffer.active_node.take(), self.phase) {
            self.faults
                .after_input(cluster, clients, active, self.judge.latest_leader);
        }
        self.update_phase();
        self.clients.send_requests(&mut self.cluster);
        self.release_delayed_messages();
        self.delay_sent_messages();
        // A replay delivers this message before it applies any later action, so it must come last.
        while let Some(message) = self.released.pop()
            && !self.cluster.apply(Action::DeliverNow(message))
        {}
        self.judge_observations()
    }

    /// Moves to the next moment at which something happens, and processes its events. Returns
    /// `false` if there is none.
    fn advance(&mut self) -> Result<bool, Violation> {
        let now = self.cluster.now();
        let wake_times = self.clients.wake_times(self.faults.last_change_at);
        let wake_times = wake_times
            .chain(self.faults.next_repair_at())
            .chain(self.phase_end());
        let wake_times = wake_times.filter(|at| *at > now);
        let Some(next) = wake_times.chain(self.cluster.world.next_event_time()).min() else {
            return Ok(false);
        };
        self.cluster.world.advance_to(next);
        while self.cluster.world.next_event_time() == Some(next) && !self.is_cut_off() {
            self.cluster.step();
            self.judge_observations()?;
        }
        Ok(true)
    }

    /// Returns the time of the last fault, repair or delayed message.
    fn last_fault_or_delay_at(&self) -> Micros {
        let next_repair = self.faults.next_repair_at().unwrap_or_default();
        self.faults
            .last_change_at
            .max(next_repair)
            .max(self.delayed_until)
    }

    /// Returns the latest time at which the next phase begins.
    fn phase_end(&self) -> Option<Micros> {
        match self.phase {
            Phase::Requests => {
                let end = self
                    .clients
                    .last_sent_at
                    .saturating_add(MAX_WAIT_FOR_RECOVERY);
                self.check.recovery_pause().map(|_| end)
            }
            Phase::Recovery { pause } => Some(self.last_fault_or_delay_at().saturating_add(pause)),
            Phase::FinalRequests => None,
        }
    }

    fn update_phase(&mut self) {
        let now = self.cluster.now();
        if let (Phase::Requests, Some(pause)) = (self.phase, self.check.recovery_pause())
            && (self.clients.is_done() || self.phase_end().is_some_and(|end| end <= now))
        {
            self.clients.stop();
            self.interrupt_unanswered_requests();
            self.phase = Phase::Recovery { pause };
        }
        if matches!(self.phase, Phase::Recovery { .. })
            && self.phase_end().is_some_and(|end| end <= now)
        {
            self.clients.begin_final_requests(self.cluster.running());
            self.phase = Phase::FinalRequests;
        }
    }

    /// Restarts the nodes that are still handling a request, so that the final requests run alone.
    fn interrupt_unanswered_requests(&mut self) {
        if !self.cluster.world.protocol.retry_writes {
            for node in self.cluster.handling(|_, _| true).iter() {
                self.cluster.apply(Action::Kill(node));
                self.cluster.apply(Action::Restart(node));
            }
        }
        self.faults.last_change_at = self.cluster.now();
    }

    /// Ends the delays of the messages that ambush a node, or that waited for another request.
    fn release_delayed_messages(&mut self) {
        let buffer = &self.cluster.buffer;
        let now = self.cluster.now();
        let is_released = |message: &Sent| match &self.delays {
            Some(delays) => {
                (buffer.changed_nodes.contains(message.to) || buffer.has_calls_from(message.to))
                    && buffer.last_sender != Some(message.from)
                    && delays.ambushes(message, now)
            }
            None => buffer.has_answered,
        };
        self.delayed.retain(|(_, until)| *until > now);
        if self.cluster.has_room_for_actions() {
            let released = self.delayed.extract_if(.., |(sent, _)| is_released(sent));
            self.released.extend(released.map(|(sent, _)| sent.key));
        }
        self.cluster.buffer.changed_nodes = NodeSet::EMPTY;
    }

    fn delay_sent_messages(&mut self) {
        let cluster = &mut self.cluster;
        if self.phase == Phase::Requests && cluster.has_room_for_actions() {
            let mut chosen = self.interference.strike(cluster, &mut self.clients);
            if let Some(delays) = self.delays.as_ref().filter(|_| chosen.is_empty()) {
                chosen = delays.choose(cluster);
            }
            for (sent, by) in chosen {
                let message = sent.key;
                let until = cluster.now().saturating_add(by);
                if !self.omitted_delays.contains(&message) {
                    cluster.apply(Action::Delay { message, by });
                    self.delayed.push((sent, until));
                    self.delayed_until = self.delayed_until.max(until);
                }
            }
        }
        cluster.buffer.sent.clear();
    }

    fn judge_observations(&mut self) -> Result<(), Violation> {
        let last_fault_or_delay_at = self.last_fault_or_delay_at();
        let mut observations = std::mem::take(&mut self.cluster.buffer.observations);
        for observation in observations.drain(..) {
            self.has_answered |= matches!(observation, Observation::Answered(..));
            self.judge
                .observe(&self.cluster, observation, last_fault_or_delay_at)?;
            if let Observation::Completed(id, response) = observation {
                self.clients
                    .on_completed(id.client, response, self.cluster.now(), &self.judge)?;
            }
        }
        self.cluster.buffer.observations = observations;
        Ok(())
    }
}
