//! The tallies that a register's coordinator reports: one per phase of an operation.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::tally::{JointKind, Reply, Requirement, Subject, Tally, TallyOutcome};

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
                    let key = op.key;
                    let value = versioned.value;
                    let command = Command::Write { key, value };
                    (Subject::WriteBack { command }, STORE_PHASE)
                }
                (OpPhase::Answered, _) => return None,
            };
            let config = self.config;
            let replicas = config.eligible_nodes(self.durable.ring, op.key);
            let (voters, requirement) = match (config.scope, op.phase) {
                (QuorumScope::Each, OpPhase::Store(_)) => {
                    let groups = config.halves();
                    let kind = JointKind::Datacenters;
                    (replicas, Requirement::Joint { groups, kind })
                }
                _ => (
                    replicas.intersection(config.query_scope(self.me)),
                    Requirement::Quorum(op.quorum(config)),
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
                not_asked: op
                    .chosen_replicas()
                    .map_or(NodeSet::EMPTY, |chosen| voters.difference(chosen)),
                replies: read_replies(op),
                requirement,
                outcome,
            })
        });
    }
}

/// Returns what each replica has answered to a read. Its write-back reports the same replies.
fn read_replies(op: &Operation) -> Vec<(NodeId, Reply)> {
    let stale = op.stale_nodes();
    let replies = op.replies.iter().filter(|_| op.value.is_none());
    replies
        .map(|&(node, versioned)| {
            let value = versioned.map(|versioned| versioned.value);
            let is_stale = stale.contains(node);
            (node, Reply::Value { value, is_stale })
        })
        .collect()
}
