//! The register's read and write quorums: the sizes R and W, or any system of sets.

use quorate_core::i18n::TextKey;
use quorate_core::{key, msg};
use quorate_protocol_api::param;
use quorate_protocol_api::param_reader::{ParamKey, ParamReader};
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::quorum::{Quorum, QuorumSets};

use super::{Register, ReplicaSelection};

pub const WRITE_QUORUMS: ParamKey = param!(register, write_quorums);
pub const READ_QUORUMS: ParamKey = param!(register, read_quorums);

/// The quorums of a scenario that gives them as expressions.
pub(super) struct Expressions {
    pub read: QuorumSets,
    pub write: QuorumSets,
}

impl Expressions {
    pub(super) fn read(reader: &mut ParamReader<'_>) -> Result<Option<Expressions>, ParamError> {
        let write = reader.quorums(WRITE_QUORUMS)?;
        reader.hide_last_if(write.is_none());
        let read = reader.quorums(READ_QUORUMS)?;
        reader.hide_last_if(write.is_none());
        match (write, read) {
            (Some(write), read) => {
                let read = read.unwrap_or_else(|| write.clone());
                Ok(Some(Expressions { read, write }))
            }
            (None, Some(_)) => {
                let reason = msg!("register.error.needs_write_quorums");
                Err(ParamError::new(READ_QUORUMS.id, reason))
            }
            (None, None) => Ok(None),
        }
    }

    /// Returns the number of the highest node that they name.
    pub(super) fn nodes(&self) -> u8 {
        self.read.nodes().max(self.write.nodes())
    }
}

impl Register {
    /// Returns whether it matters which replicas answer, rather than how many.
    pub(super) fn has_sets(&self) -> bool {
        self.write_quorum.size().is_none()
    }

    /// Returns the parameter that explicit sets rule out, with the reason, if there is one.
    pub(super) fn conflict_with_sets(&self) -> Option<(&'static str, TextKey)> {
        let conflicts = [
            (
                self.replicas < self.nodes,
                "replicas",
                key!("register.error.sets_need_full_replication"),
            ),
            (
                self.wan_delay.is_some(),
                "datacenters",
                key!("register.error.sets_need_one_datacenter"),
            ),
            (
                self.selection != ReplicaSelection::All,
                "replica_selection",
                key!("register.error.sets_need_all_replicas"),
            ),
            (
                self.defects.write_quorum_too_small,
                WRITE_QUORUMS.id,
                key!("register.error.sets_have_no_size"),
            ),
        ];
        let mut conflicts = conflicts.into_iter();
        let (_, id, reason) = conflicts.find(|(applies, ..)| *applies && self.has_sets())?;
        Some((id, reason))
    }

    /// Returns the acknowledgments that a write waits for.
    pub(crate) fn acks_needed(&self) -> Quorum {
        match self.write_quorum.size() {
            Some(size) if self.defects.write_quorum_too_small => one_fewer(size),
            _ => self.write_quorum.clone(),
        }
    }

    /// Returns the replies that a read waits for.
    pub(crate) fn replies_needed(&self) -> Quorum {
        if self.defects.trust_first_reply {
            ANY_NODE
        } else {
            self.read_quorum.clone()
        }
    }
}

pub(super) const ANY_NODE: Quorum = Quorum::of_size(1);

/// Returns the quorum that takes one node fewer than `size`, but at least one.
pub(super) fn one_fewer(size: u8) -> Quorum {
    Quorum::of_size(size.saturating_sub(1).max(1))
}
