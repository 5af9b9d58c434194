//! The tallies that a register's coordinator reports: one per phase of an operation.

use quorate_core::ids::NodeSet;
use quorate_core::op::Command;
use quorate_protocol_api::tally::{Outcome, Requirement, Subject, Tally};

use super::inspect::{QUERY_PHASE, STORE_PHASE};
use super::{OpPhase, Operation, Register, StepContext};

impl StepContext<'_, Register> {
    /// Reports the replies to the current phase of an operation.
    pub(super) fn report_replies(&mut self, op: &Operation, outcome: Outcome) {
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
            Some(Tally {
                subject,
                request: Some(op.id),
                collector: self.me,
                phase,
                voters: self.config.eligible_nodes(op.key),
                yes: op.replied,
                no: NodeSet::EMPTY,
                requirement: Requirement::at_least(op.quorum(self.config)),
                outcome,
            })
        });
    }
}
