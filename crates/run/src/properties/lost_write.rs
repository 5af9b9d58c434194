//! Lost writes as violations of durability.
//!
//! The monitor counts the copies of decided values, which misses some losses: the copies may be on
//! crashed nodes that a new leader will overwrite, or the only record of the decision may be gone.

use quorate_check::fate::Loss;
use quorate_check::monitor::ViolationKind;
use quorate_core::msg;
use quorate_protocol_api::PropertyId;

use super::Evaluation;
use crate::tree::Run;
use crate::{PropertyStatus, RunPosition};

impl Run {
    /// Returns the first loss of an acknowledged write, if that is what to report for durability. It
    /// takes precedence only over a later shortage of copies.
    pub(crate) fn unmonitored_loss(&self) -> Option<Loss> {
        let loss = self.cursor.fates.first_loss()?;
        let monitor = &self.cursor.monitor;
        let violation = monitor.violation(PropertyId::DecisionDurability);
        let is_first = violation.is_none_or(|violation| {
            matches!(violation.kind, ViolationKind::NotDurable { .. }) && loss.step < violation.step
        });
        is_first.then_some(loss)
    }
}

pub(super) fn to_violation(loss: Loss) -> Evaluation {
    let command = loss.command;
    let reason = match loss.missing_from {
        Some(node) => msg!(
            "violation.durability.stranded",
            command = command,
            node = node
        ),
        None => msg!("violation.durability.forgotten", command = command),
    };
    let step = loss.step;
    let at = loss.at;
    (
        PropertyStatus::Violated,
        reason,
        Some(RunPosition { step, at }),
    )
}
