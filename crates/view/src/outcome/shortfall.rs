//! Why an attempt or a request has too few votes.

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeSet;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{JointKind, Requirement, Tally};
use quorate_run::Run;
use quorate_run::outlook::QuorumShortage;
use quorate_run::record::Operation;

use super::ClientOutcome;

/// The reason why the yes votes of a tally are not a quorum.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Shortfall {
    /// The no votes of these nodes rule out a quorum.
    Outvoted(NodeSet),
    /// These nodes have voted no, and their votes would have completed a quorum.
    Refused(NodeSet),
    /// Each data center needs a majority of its own.
    Datacenters,
    /// The client has chosen too few replicas.
    TooFewAsked,
    /// The voters are not one of the sets with this name, such as a row of a grid.
    NotASet(TextKey),
    NoMajority,
    /// Every vote is needed.
    NotUnanimous,
    /// The votes are fewer than this threshold.
    Below(u8),
    NoQuorum,
}

impl Shortfall {
    pub(crate) fn of(tally: &Tally) -> Shortfall {
        let count = tally.count();
        let refusers = tally.refusers();
        let is_per_datacenter = matches!(
            tally.requirement,
            Requirement::Joint {
                kind: JointKind::Datacenters,
                ..
            }
        );
        match count.required {
            _ if tally.is_outvoted() => Shortfall::Outvoted(refusers),
            _ if !refusers.is_empty() && tally.is_quorum(tally.yes.union(refusers)) => {
                Shortfall::Refused(refusers)
            }
            _ if is_per_datacenter => Shortfall::Datacenters,
            _ if tally.has_too_few_asked() => Shortfall::TooFewAsked,
            _ if let Some(name) = tally.quorum_name() => Shortfall::NotASet(name),
            _ if tally.needs_majority() => Shortfall::NoMajority,
            Some(required) if required == count.total => Shortfall::NotUnanimous,
            Some(required) => Shortfall::Below(required),
            None => Shortfall::NoQuorum,
        }
    }
}

/// Returns the lack of nodes that has ended a request at `step`, if no node had counted votes for it.
pub(crate) fn uncounted_shortage(
    run: &Run,
    operation: &Operation,
    step: u64,
) -> Option<QuorumShortage> {
    let shortage = operation.shortage?;
    let info = run.protocol().info();
    // Where there is a leader, a read may need no quorum at all.
    if !operation.command.is_write() && info.has_leader {
        return None;
    }
    // A node that knows the only value of a key refuses a write without asking anyone.
    if info.has_write_once_keys && ClientOutcome::of_answer(run, operation) == ClientOutcome::Failed
    {
        return None;
    }
    let mut attempts = run
        .trace()
        .tallies
        .attempts_since(operation.invoke_step, step);
    let was_counted = attempts.any(|record| record.tally.request == Some(operation.id));
    (!was_counted).then_some(shortage)
}
