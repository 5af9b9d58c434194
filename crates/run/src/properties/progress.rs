//! Evaluates `termination` and `convergence`. A deadline stands in for "eventually", and missing it is a
//! violation only if the protocol [owes progress](quorate_check::progress).

use quorate_check::progress::Exemption;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::{Protocol, ProtocolEvent};

use super::verdict::Verdict;
use super::violations::describe_value;
use crate::cursor::Cursor;
use crate::outlook::{Obstacle, RequestOutlook, request_outlook};
use crate::record::MarkerEvent;
use crate::tree::Run;
use crate::{PropertyStatus, RequestState, RunPosition};

impl Run {
    /// Judges each overdue request by itself, and reports the oldest of those that fare worst. Unless
    /// that is a violation, the verdict also names what excuses the others.
    ///
    /// Before any deadline has passed, the oldest request decides between pending and blocked. Files
    /// assert that status, so the rule is stable.
    pub(super) fn response_status(&self) -> Verdict {
        let pending = self.pending_requests();
        if pending.is_empty() {
            return self.cursor.abandoned.verdict();
        }
        let count = pending.len() as u32;
        let timeout = self.liveness_timeout();
        let reason = msg!("property.pending_requests", count = count);
        let mut worst = Verdict::new(PropertyStatus::Pending, reason);
        let mut worst_rank = None;
        let mut exemptions = Vec::new();
        let requests = pending.into_iter().filter_map(|id| self.request(id));
        for (index, request) in requests.enumerate() {
            let start = request.invoked_at.max(self.cursor.monitor.settled_at);
            let deadline = start.saturating_add(timeout);
            let is_overdue = deadline <= self.cursor.at && !self.is_manual();
            if index > 0 && !is_overdue {
                break;
            }
            let verdict = match self.blocked_verdict(&request, count) {
                Some(verdict) => verdict,
                None if is_overdue => self.overdue_verdict(&request, deadline, timeout),
                None => break,
            };
            if verdict.status == PropertyStatus::Violated {
                return verdict;
            }
            exemptions.extend_from_slice(&verdict.exemptions);
            let rank = Some((
                verdict.status == PropertyStatus::Blocked,
                verdict.status == PropertyStatus::NotGuaranteed,
            ));
            if rank > worst_rank {
                (worst, worst_rank) = (verdict, rank);
            }
        }
        let is_manual = self.is_manual() && worst.status == PropertyStatus::Pending;
        exemptions.extend(is_manual.then_some(Exemption::ManualMode));
        worst.excused_by(exemptions)
    }

    /// Says why `count` requests are pending, if `request` is stuck.
    fn blocked_verdict(&self, request: &RequestState, count: u32) -> Option<Verdict> {
        let first_stage = self.first_stage(request.id);
        let RequestOutlook::Stuck(obstacle) = request_outlook(self, request, Some(&first_stage))
        else {
            return None;
        };
        let (reason, stated) = match first_stage.blocker {
            Some(blocker) => {
                let reason = blocker.describe();
                (
                    msg!("property.blocked_by_node", count = count, reason = reason),
                    None,
                )
            }
            None => describe_obstacle(obstacle.as_ref(), count),
        };
        let exemption = self.cursor.exemption_of(request.id.client);
        let mut verdict = Verdict::new(PropertyStatus::Blocked, reason);
        // An exemption that the obstacle already states needs no sentence of its own.
        verdict
            .exemptions
            .extend(exemption.filter(|it| Some(*it) == stated));
        Some(verdict.excused_by(exemption))
    }

    fn overdue_verdict(
        &self,
        request: &RequestState,
        deadline: Micros,
        timeout: Micros,
    ) -> Verdict {
        let command = request.command;
        let reason = msg!("property.overdue", command = command, duration = timeout);
        let exemption = self.exemption_of_overdue(request.id);
        let timing_exemption = || self.timing_exemption_of_overdue(request.id);
        self.missed_deadline(reason, deadline, exemption, timing_exemption)
    }

    /// Checks that the replicas agree within a deadline after the last write or fault. The deadline
    /// applies only while no link is degraded and no write is pending.
    pub(super) fn convergence_status(&self) -> Verdict {
        let world = &self.cursor.world;
        let Some(reason) = self.describe_divergence() else {
            return Verdict::new(PropertyStatus::Holds, msg!("property.converged"));
        };
        let mut pending = world.clients.iter().filter_map(|it| it.client.pending);
        if pending.any(|request| request.command.is_write()) {
            return Verdict::new(PropertyStatus::Pending, reason);
        }
        let deadline = self
            .last_write_time()
            .saturating_add(self.liveness_timeout());
        if self.cursor.at < deadline {
            return Verdict::new(PropertyStatus::Pending, reason);
        }
        let exemption = if world.network.is_healthy() {
            self.cursor.conditions().convergence_exemption()
        } else {
            Some(Exemption::Unrepaired)
        };
        self.missed_deadline(reason, deadline, exemption, || self.timing_exemption())
    }

    /// Returns when a write was last answered or decided, or when the network settled if that is later.
    /// A write whose client has given up can be decided much later, for example along with a read.
    fn last_write_time(&self) -> Micros {
        let trace = self.trace();
        let steps = self.cursor.world.steps();
        let writes = trace.operations.iter().filter(|it| it.command.is_write());
        let answers = writes.filter_map(|write| Some(write.answered_by(steps)?.0));
        let answered_at = answers.fold(self.cursor.monitor.settled_at, Micros::max);
        let markers = &trace.markers;
        let past = markers.range(..markers.partition_point(|marker| marker.step < steps));
        let mut later = past.rev().take_while(|marker| marker.at > answered_at);
        let decision = later.find(|marker| match marker.event {
            MarkerEvent::Protocol(_, ProtocolEvent::Decided { log_command, .. }) => {
                log_command.command.is_write()
            }
            _ => false,
        });
        decision.map_or(answered_at, |marker| marker.at)
    }

    /// Names two replicas that have different values, if there are any.
    pub(super) fn describe_divergence(&self) -> Option<LocalizedMsg> {
        let Cursor { world, monitor, .. } = &self.cursor;
        let (key, node_a, node_b) = monitor.find_divergence(world)?;
        let describe = |node: NodeId| {
            let sim_node = &world.nodes[node.index()];
            let (durable, volatile) = (&sim_node.durable, &sim_node.volatile);
            describe_value(key, self.protocol.local_value(durable, volatile, key))
        };
        let (value_a, value_b) = (describe(node_a), describe(node_b));
        Some(msg!(
            "property.diverged",
            node = node_a,
            value = value_a,
            other_node = node_b,
            other_value = value_b
        ))
    }

    /// Judges a liveness deadline that passed at `at`. Even without an exemption, it proves nothing if
    /// messages can be delayed for any time: in manual mode, or by random losses. Nor does it if
    /// `timing_exemption` blames timeouts that are too short for the network.
    pub(super) fn missed_deadline(
        &self,
        reason: LocalizedMsg,
        at: Micros,
        exemption: Option<Exemption>,
        timing_exemption: impl FnOnce() -> Option<Exemption>,
    ) -> Verdict {
        let network = &self.cursor.world.network;
        let exemption = (self.is_manual().then_some(Exemption::ManualMode))
            .or(exemption)
            .or_else(|| {
                network
                    .loses_messages_at_random()
                    .then_some(Exemption::RandomLoss)
            })
            .or_else(timing_exemption);
        let position = Some(RunPosition { step: 0, at });
        let evaluation = match exemption {
            None => (PropertyStatus::Violated, reason, position),
            Some(exemption) if exemption.is_limit_of_protocol() => {
                (PropertyStatus::NotGuaranteed, reason, position)
            }
            Some(_) => (PropertyStatus::Pending, reason, None),
        };
        Verdict::from(evaluation).excused_by(exemption)
    }

    /// Returns the liveness deadline, measured from the last fault. It grows with the client
    /// timeout, the network's delay, the slowest link and the number of nodes that a client may have to
    /// try.
    pub(crate) fn liveness_timeout(&self) -> Micros {
        const MIN_ATTEMPTS: u64 = 20;
        let attempts = MIN_ATTEMPTS.max(2 * u64::from(self.protocol.size()));
        let delay = self.scenario.network.delay.typical();
        let attempt = self.scenario.clients.timeout.max(delay);
        let timeout = self.protocol.info().response_deadline;
        let timeout = timeout.max(Micros(attempt.0 * attempts));
        let links = self.cursor.world.network.faults().into_iter();
        let slow_percents = links.filter_map(|link| link.degradation.slow_percent);
        let slowest = slow_percents.fold(100, u32::max);
        Micros(timeout.0.saturating_mul(slowest.into()) / 100)
    }
}

/// Says why `count` requests are pending, given the obstacle of one of them. Also returns the exemption
/// that these words amount to.
fn describe_obstacle(obstacle: Option<&Obstacle>, count: u32) -> (LocalizedMsg, Option<Exemption>) {
    let too_few_yes = || {
        (
            msg!("property.too_few_yes", count = count),
            Some(Exemption::Refusals),
        )
    };
    let too_few_chosen = || {
        (
            msg!("property.too_few_chosen", count = count),
            Some(Exemption::TooFewChosen),
        )
    };
    match obstacle {
        Some(Obstacle::TooFewVotes(view)) if !view.tally.refusers().is_empty() => too_few_yes(),
        Some(Obstacle::Rejected(_)) => too_few_yes(),
        Some(Obstacle::TooFewVotes(view)) if !view.tally.not_asked.is_empty() => too_few_chosen(),
        Some(Obstacle::TooFewChosen { .. }) => too_few_chosen(),
        Some(
            Obstacle::TooFewVotes(_)
            | Obstacle::TooFewNodes(_)
            | Obstacle::NoWriteBack(_)
            | Obstacle::Unconfirmed(_),
        ) => (
            msg!("property.no_quorum", count = count),
            Some(Exemption::NoQuorum),
        ),
        Some(Obstacle::Undelivered(node)) => (
            msg!("property.undelivered", count = count, node = *node),
            None,
        ),
        Some(Obstacle::NoLeader) => (msg!("property.no_leader", count = count), None),
        Some(Obstacle::InDoubt(_)) => (msg!("property.in_doubt", count = count), None),
        None => (msg!("property.needs_repair", count = count), None),
    }
}
