//! Whether a node has stored a write that was later discarded or lost.

use quorate_core::ids::NodeId;
use quorate_protocol_api::view_model::TallyView;
use quorate_run::{RequestState, Run, WriteFate};

/// Returns whether `node` has stored `write`, which was then discarded or lost, so the stage may strike it
/// out.
///
/// For example, a follower has stored x = 2 for a deposed leader, and the new leader's entry has replaced it.
/// Writes that ended by the step `since` are left out, and so are those whose end the node cannot know of.
pub(crate) fn is_discarded_copy(run: &Run, node: NodeId, write: &RequestState, since: u64) -> bool {
    write.fate.is_some_and(|record| {
        matches!(record.fate, WriteFate::Discarded | WriteFate::Lost)
            && record.since_step > since
            && record.peak_holders.contains(node)
            && !has_missed_abort(run, node, write)
            && !hides_outcome(run, node, write)
    })
}

/// Returns whether `node` cannot have heard that a write was aborted, because it is cut off from the collector.
fn has_missed_abort(run: &Run, node: NodeId, write: &RequestState) -> bool {
    let is_given_up = write
        .fate
        .is_some_and(|it| it.fate == WriteFate::Discarded && it.replaced_by.is_none());
    let network = &run.cursor().world.network;
    let is_cut_off = |attempt: TallyView| {
        let collector = attempt.tally.collector;
        collector != node && !network.is_connected(collector.into(), node.into())
    };
    is_given_up && run.tally_for(write.id).is_some_and(is_cut_off)
}

/// Returns whether `node` is not running while a write is in doubt. Its label must not reveal
/// the outcome that the status calls unknown.
fn hides_outcome(run: &Run, node: NodeId, write: &RequestState) -> bool {
    let doubt = || run.write_in_doubt(write.command.key()?);
    !run.running_nodes().contains(node)
        && doubt().is_some_and(|doubt| doubt.request == Some(write.id))
}
