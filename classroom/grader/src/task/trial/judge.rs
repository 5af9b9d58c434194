//! Checks the safety properties of a run as it happens.

use quorate_check::consistency::{Anomaly, Consistency, ConsistencyMonitor};
use quorate_check::monitor::{Monitor, MonitorEvent};
use quorate_core::ids::{ClientId, MAX_CLIENTS, Micros, NodeId};
use quorate_core::msg;
use quorate_protocol_api::{PropertyId, Protocol, ProtocolEvent};
use quorate_python::value::Val;
use quorate_run::properties::violations::{
    describe_anomaly, describe_invariant_violation, describe_violation,
};

use super::Violation;
use super::cluster::{Cluster, Observation, last_output_line};
use super::consensus::Consensus;
use super::election::Election;
use super::request_log::RequestLog;
use crate::task::FailureKind;
use crate::task::check::{Property, RandomRuns};
use crate::task::giving_up::GiveUpDetector;

#[derive(Clone, Copy)]
pub(super) struct Leader {
    pub node: NodeId,
    pub elected_at: Micros,
}

pub(super) struct Judge {
    history: Option<ConsistencyMonitor>,
    requests: RequestLog,
    monitor: Monitor,
    checks_agreement: bool,
    checks_one_leader: bool,
    consensus: Option<Consensus>,
    election: Option<Election>,
    give_up_detector: Option<GiveUpDetector>,
    /// The node that most recently called `lead`.
    pub latest_leader: Option<Leader>,
    /// The source line of the last response to each client.
    answer_lines: [Option<u32>; MAX_CLIENTS as usize],
    /// What the program has returned for each client's latest request.
    results: [Option<Val>; MAX_CLIENTS as usize],
}

impl Judge {
    pub fn new(check: &RandomRuns, nodes: u8) -> Judge {
        Judge {
            history: check
                .has(Property::Linearizable)
                .then(ConsistencyMonitor::default),
            requests: RequestLog::default(),
            monitor: Monitor::default(),
            checks_agreement: check.has(Property::Agreement),
            checks_one_leader: check.has(Property::ElectionSafety) || check.has(Property::Election),
            consensus: check.has(Property::Consensus).then(Consensus::default),
            election: check
                .has(Property::Election)
                .then(|| Election::new(nodes, check.network)),
            give_up_detector: check
                .has(Property::NeverGivesUp)
                .then(GiveUpDetector::default),
            latest_leader: None,
            answer_lines: Default::default(),
            results: Default::default(),
        }
    }

    pub fn has_decided(&self) -> bool {
        self.consensus.as_ref().is_some_and(Consensus::has_decided)
    }

    pub fn answer_line(&self, client: ClientId) -> Option<u32> {
        self.answer_lines[client.index()]
    }

    pub fn result(&self, client: ClientId) -> Option<&Val> {
        self.results[client.index()].as_ref()
    }

    /// Judges one observation. `last_fault_or_delay_at` is the time of the last fault or delayed message.
    pub fn observe(
        &mut self,
        cluster: &Cluster,
        observation: Observation,
        last_fault_or_delay_at: Micros,
    ) -> Result<(), Violation> {
        match observation {
            Observation::Event(node, event) => self.on_event(cluster, node, event)?,
            Observation::Answered(node, client, _) => {
                self.answer_lines[client.index()] = last_output_line(&cluster.world, node);
                let mut results = cluster.volatile(node).memory.last_results.iter();
                let result = results.find(|(recipient, _)| *recipient == client.0);
                self.results[client.index()] = result.map(|(_, val)| val.clone());
            }
            Observation::Invoked(id, _) => self.results[id.client.index()] = None,
            _ => {}
        }
        let line = || match observation {
            Observation::Completed(id, _) => self.answer_lines[id.client.index()],
            Observation::Event(node, _) | Observation::Answered(node, ..) => {
                last_output_line(&cluster.world, node)
            }
            _ => None,
        };
        if let Some(history) = &mut self.history {
            match observation {
                Observation::Invoked(id, command) => {
                    history.on_invoke(id, command);
                    self.requests.on_invoke(id, command);
                }
                Observation::Completed(id, response) => {
                    history.on_response(id, response, cluster.world.steps(), cluster.now());
                    self.requests.on_response(id, response);
                }
                _ => {}
            }
            judge_history(history, &self.requests, line)?;
        }
        if let Some(consensus) = &mut self.consensus {
            let verdict = consensus.observe(&cluster.world.protocol, observation);
            verdict.map_err(|reason| Violation::new(reason, line()))?;
        }
        if let Some(election) = &mut self.election {
            let verdict = election.observe(cluster, observation, last_fault_or_delay_at);
            verdict.map_err(|violation| Violation {
                line: line(),
                ..violation
            })?;
        }
        match (&mut self.give_up_detector, observation) {
            (Some(detector), Observation::Event(_, event)) => detector.on_event(event),
            (Some(detector), Observation::Answered(node, client, response)) => {
                let verdict = detector.check_answer(node, client, response);
                verdict.map_err(|reason| Violation::new(reason, line()))?;
            }
            _ => {}
        }
        Ok(())
    }

    fn on_event(
        &mut self,
        cluster: &Cluster,
        node: NodeId,
        event: ProtocolEvent,
    ) -> Result<(), Violation> {
        let protocol = &cluster.world.protocol;
        let durable = &cluster.world.nodes[node.index()].durable;
        if let (Some(error), Some(violation)) =
            (&durable.error, protocol.invariant_violation(durable))
        {
            let line = protocol.program.line_column(error.offset.0).0 as u32;
            let kind = FailureKind::of_runtime_error(error.category);
            return Err(Violation {
                kind,
                names_line: true,
                ..Violation::new(describe_invariant_violation(&violation), Some(line))
            });
        }
        let property = match event {
            ProtocolEvent::Decided { .. } => self.checks_agreement.then_some(PropertyId::Agreement),
            ProtocolEvent::BecameLeader { .. } => {
                let elected_at = cluster.now();
                self.latest_leader = Some(Leader { node, elected_at });
                self.checks_one_leader.then_some(PropertyId::ElectionSafety)
            }
            _ => None,
        };
        let Some(property) = property else {
            return Ok(());
        };
        self.monitor
            .observe(&cluster.world, &[MonitorEvent::Protocol(node, event)]);
        match self.monitor.violation(property) {
            Some(violation) => Err(Violation::new(
                describe_violation(&**protocol, &violation.kind),
                last_output_line(&cluster.world, node),
            )),
            None => Ok(()),
        }
    }
}

/// Accepts only a history that is known to be linearizable. `line` locates the latest response.
fn judge_history(
    history: &ConsistencyMonitor,
    requests: &RequestLog,
    line: impl FnOnce() -> Option<u32>,
) -> Result<(), Violation> {
    match history.violation() {
        Some(violation) => {
            let mut reason = describe_anomaly(violation);
            // Every other anomaly names the requests that conflict.
            if matches!(violation.anomaly, Anomaly::NoValidOrder) {
                reason = requests.explain(reason, violation.key);
            }
            Err(Violation::new(reason, line()))
        }
        None if history.verdict() == Consistency::Consistent => Ok(()),
        None => Err(Violation::new(msg!("grader.history_undecided"), None)),
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;
    use quorate_core::op::{Command, Key, RequestId, Response};

    use super::*;

    /// Records `operations` so that they all overlap.
    fn record(history: &mut ConsistencyMonitor, operations: &[(Command, Response)]) {
        let id = |number| RequestId {
            client: ClientId(0),
            number,
        };
        for (number, &(command, _)) in (0..).zip(operations) {
            history.on_invoke(id(number), command);
        }
        for (number, &(_, response)) in (0..).zip(operations) {
            history.on_response(id(number), response, 1, Micros::ZERO);
        }
    }

    /// The swaps lead back to the first value in every order, but there are too many orders to try.
    #[test]
    fn undecided_history_does_not_pass() {
        let key = Key(0);
        let done = |value| Response::Done { value };
        let mut history = ConsistencyMonitor::default();
        record(
            &mut history,
            &[(Command::Write { key, value: 0 }, done(None))],
        );
        let mut swaps = Vec::new();
        for from in 0..7 {
            for to in (0..7).filter(|&to| to != from) {
                let from = Some(from);
                let swap = Command::CompareAndSwap { key, from, to };
                swaps.push((swap, Response::Swapped { succeeded: true }));
            }
        }
        record(&mut history, &swaps);
        record(&mut history, &[(Command::Read { key }, done(Some(1)))]);
        assert_eq!(history.verdict(), Consistency::Unknown);
        let reason = judge_history(&history, &RequestLog::default(), || None)
            .map_err(|violation| violation.reason.key);
        assert_eq!(reason, Err(key!("grader.history_undecided")));
    }
}
