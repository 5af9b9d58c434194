//! The tallies that a register's coordinator reports: one per phase of an operation.

use quorate_core::ids::NodeSet;
use quorate_core::op::Command;
use quorate_protocol_api::tally::{JointKind, Requirement, Subject, Tally, TallyOutcome};

use super::inspect::{QUERY_PHASE, STORE_PHASE};
use super::{OpPhase, Operation, QuorumScope, Register, StepContext};

impl StepContext<'_, Register> {
    /// Reports the replies to the current phase of an operation.
    pub(super) fn report_replies(&mut self, op: &Operation, outcome: TallyOutcome) {
        self.out.report_tallies(|| {
            let command = op.command();
            let (subject, phase) = match (op.phase, op.value) {
                (OpPhase::Query, _) => (Subject::Query { command }, QUERY_PHASE),
                (OpPhase::Store(_), Some(_)) => (Subject::Store { command }, STORE_PHASE),
                (OpPhase::Store(versioned), None) => {
                    let (key, value) = (op.key, versioned.value);
                    let command = Command::Write { key, value };
                    (Subject::WriteBack { command }, STORE_PHASE)
                }
                (OpPhase::Answered, _) => return None,
            };
            let config = self.config;
            let replicas = config.eligible_nodes(self.durable.ring, op.key);
            let (voters, requirement) = match (config.scope, op.phase) {
                (QuorumScope::Each, OpPhase::Store(_)) => {
                    let (groups, kind) = (config.halves(), JointKind::Datacenters);
                    (replicas, Requirement::Joint { groups, kind })
                }
                _ => (
                    replicas.intersection(config.query_scope(self.me)),
                    Requirement::at_least(op.quorum(config)),
                ),
            };
            Some(Tally {
                subject,
                request: Some(op.id),
                collector: self.me,
                phase,
                voters,
                yes: op.replied,
                no: NodeSet::EMPTY,
                replies: Vec::new(),
                requirement,
                outcome,
            })
        });
    }
}
