//! What has become of one node's vote, and which fault keeps it from the collector.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::{Requirement, Tally};
use quorate_protocol_api::view_model::TallyView;
use quorate_run::Run;
use quorate_sim::fault_state::FaultState;

use crate::facts::Standing;

/// The fault that keeps a voter from answering a collector.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Absence {
    Down,
    Paused,
    /// The voter is running, but its link to the collector is cut in at least one direction.
    CutOff,
    /// Like `CutOff`, but the voter still has a link to some other voter that the collector can reach.
    Unlinked,
}

impl Absence {
    /// Returns what keeps `voter` from answering `collector`, if anything does. `is_cut` says whether messages
    /// from one node to another are dropped.
    pub(crate) fn new(
        voter: NodeId,
        status: NodeStatus,
        collector: NodeId,
        is_cut: impl Fn(NodeId, NodeId) -> bool,
    ) -> Option<Absence> {
        match status {
            NodeStatus::Down => Some(Absence::Down),
            NodeStatus::Paused => Some(Absence::Paused),
            NodeStatus::Up => {
                (is_cut(voter, collector) || is_cut(collector, voter)).then_some(Absence::CutOff)
            }
        }
    }

    /// Returns what keeps `voter` from `collector` under the given faults, which need not be the present ones.
    pub(super) fn under(faults: &FaultState, voter: NodeId, collector: NodeId) -> Option<Absence> {
        let status = if faults.crashed.contains(voter) {
            NodeStatus::Down
        } else if faults.paused.contains(voter) {
            NodeStatus::Paused
        } else {
            NodeStatus::Up
        };
        let is_cut = |from: NodeId, to: NodeId| faults.cut_links.contains(from.into(), to.into());
        Absence::new(voter, status, collector, is_cut)
    }

    /// Returns the absence that all the `missing` voters of a tally share, if they share one.
    ///
    /// Returns `None` if members without a vote are absent in the same way. "With 1 node down" would then contradict
    /// the stage.
    pub(super) fn shared_by(
        run: &Run,
        faults: &FaultState,
        missing: NodeSet,
        tally: &Tally,
    ) -> Option<Absence> {
        let absence = |voter| Absence::under(faults, voter, tally.collector);
        let first = absence(missing.iter().next()?)?;
        let protocol = run.protocol();
        let is_member = |node| {
            !protocol.is_external_service(node)
                && Standing::of(run, &protocol.info(), node).is_member()
        };
        let mut bystanders = NodeSet::all(protocol.size())
            .difference(tally.voters)
            .iter();
        if missing.iter().any(|voter| absence(voter) != Some(first))
            || bystanders.any(|node| absence(node) == Some(first) && is_member(node))
        {
            return None;
        }
        let mut present = tally.voters.iter().filter(|it| absence(*it).is_none());
        let is_linked = |other| {
            missing
                .iter()
                .any(|it| Absence::under(faults, it, other).is_none())
        };
        Some(if present.any(is_linked) {
            Absence::Unlinked
        } else {
            first
        })
    }
}

/// One node's part in a tally.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VoterState {
    Yes,
    /// The node has replied to a call in a user-written Python protocol, which does not say whether that is a
    /// yes.
    Replied,
    No,
    /// The node's vote can still arrive.
    Asked,
    Absent(Absence),
    /// No vote is expected, although no fault is in its way.
    Silent,
}

impl VoterState {
    /// `absence` is what keeps `voter` from the collector at present.
    pub(crate) fn new(attempt: &TallyView, voter: NodeId, absence: Option<Absence>) -> VoterState {
        let tally = &attempt.tally;
        if tally.yes.contains(voter) && tally.requirement == Requirement::Unknown {
            VoterState::Replied
        } else if tally.yes.contains(voter) {
            VoterState::Yes
        } else if tally.no.contains(voter) {
            VoterState::No
        } else if attempt.possible.contains(voter) {
            VoterState::Asked
        } else {
            absence.map_or(VoterState::Silent, VoterState::Absent)
        }
    }
}
