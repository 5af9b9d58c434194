//! The conditions that PBFT's handlers check, one method per [`Rule`](quorate_protocol_api::rules::Rule). As in the
//! paper, `v` is a view and `n` is a sequence number, which starts at 1.
//!
//! These rules cannot be overridden. PBFT tolerates a faulty replica by design, so one wrong
//! decision would show nothing.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::rules::{DecisionPoint, nodes_label, quorum_label};
use quorate_protocol_api::{Protocol as _, Slot, check};

use super::{Pbft, WATERMARK_WINDOW};
use crate::StepContext;

/// The questions that PBFT's handlers answer.
pub(super) const DECISION_POINTS: &[DecisionPoint] = &[
    DecisionPoint::PbftAcceptPrePrepare,
    DecisionPoint::PbftPrepared,
    DecisionPoint::PbftCommitted,
    DecisionPoint::PbftJoinViewChange,
    DecisionPoint::PbftEnterView,
];

/// The rules of the normal case.
impl StepContext<'_, Pbft> {
    pub(super) fn is_in_view(&mut self, view: u32) -> bool {
        let (own_view, in_view_change) = (self.durable.view, self.durable.in_view_change);
        check!(self.out, PbftInView, view == own_view && !in_view_change,
            state { "v" => own_view, "inViewChange" => in_view_change },
            message { "v" => view },
        )
    }

    pub(super) fn is_from_primary(&mut self, sender: NodeId, view: u32) -> bool {
        let primary = self.config.primary(view);
        check!(self.out, PbftFromPrimary, sender == primary,
            state { "primary(v)" => primary },
            message { "sender" => sender },
        )
    }

    pub(super) fn is_sequence_number_unused(&mut self, slot: Slot) -> bool {
        let (view, log) = (self.durable.view, &self.durable.log);
        let accepted = log.get(slot).filter(|entry| entry.ballot == view);
        check!(self.out, PbftSequenceNumberUnused, accepted.is_none() && !log.is_decided(slot),
            state {
                "log[n]" => accepted.map(|entry| entry.log_command.command),
                "committed(n)" => log.is_decided(slot),
            },
            message { "n" => slot + 1 },
        )
    }

    pub(super) fn is_below_high_water_mark(&mut self, slot: Slot) -> bool {
        let high_water_mark = self.durable.log.applied_end() + WATERMARK_WINDOW;
        check!(self.out, PbftBelowHighWaterMark, slot < high_water_mark,
            state { "H" => high_water_mark },
            message { "n" => slot + 1 },
        )
    }

    pub(super) fn has_prepare_quorum(&mut self, slot: Slot, signers: NodeSet) -> bool {
        let (quorum, size) = (self.config.quorum(), self.config.size());
        check!(self.out, PbftPrepareQuorum, signers.len() >= quorum,
            state { "n" => slot + 1, "prepares" => nodes_label(signers), "quorum" => quorum_label(quorum, size) },
        )
    }

    pub(super) fn has_commit_quorum(&mut self, slot: Slot, signers: NodeSet) -> bool {
        let (quorum, size) = (self.config.quorum(), self.config.size());
        check!(self.out, PbftCommitQuorum, signers.len() >= quorum,
            state { "n" => slot + 1, "commits" => nodes_label(signers), "quorum" => quorum_label(quorum, size) },
        )
    }
}

/// The rules of the view change.
impl StepContext<'_, Pbft> {
    /// `ahead` are the replicas that have asked for a later view than this replica's.
    pub(super) fn includes_honest_replica(&mut self, ahead: NodeSet) -> bool {
        let f = self.config.f;
        check!(self.out, PbftHonestReplicaAhead, ahead.len() > f,
            state { "inLaterViews" => nodes_label(ahead), "f" => u32::from(f) },
        )
    }

    pub(super) fn has_not_entered(&mut self, view: u32) -> bool {
        let (own_view, in_view_change) = (self.durable.view, self.durable.in_view_change);
        check!(self.out, PbftViewNotEntered, view > own_view || view == own_view && in_view_change,
            state { "v" => own_view, "inViewChange" => in_view_change },
            message { "v" => view },
        )
    }

    /// `all_valid` is whether every view-change message of `signers` is valid.
    pub(super) fn has_view_change_quorum(&mut self, signers: NodeSet, all_valid: bool) -> bool {
        let (quorum, size) = (self.config.quorum(), self.config.size());
        check!(self.out, PbftViewChangeQuorum, all_valid && signers.len() >= quorum,
            state { "quorum" => quorum_label(quorum, size) },
            message { "V" => nodes_label(signers), "valid" => all_valid },
        )
    }

    pub(super) fn has_reached(&mut self, checkpoint: Slot) -> bool {
        let executed = self.durable.log.applied_end();
        check!(self.out, PbftCheckpointReached, checkpoint <= executed,
            state { "h" => executed },
            message { "checkpoint" => checkpoint },
        )
    }
}
