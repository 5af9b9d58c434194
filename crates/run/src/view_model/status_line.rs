//! Builds the status line from the protocol's summary, the probe's diagnosis and any violations.
//!
//! A probe simulates copies of the current state to find out whether requests would be answered,
//! and which repairs or further failures would change that.

use quorate_core::msg;
use quorate_protocols::view_model::{ClusterSummary, StatusKind, StatusLine};

use super::{PropertyState, PropertyStatus};
use crate::probe::Diagnosis;

/// Returns the cluster summary adjusted for a diagnosis and for violated invariants.
///
/// A protocol sees only its nodes' state, so an externally observed violation takes precedence over
/// its own status.
pub fn merge_status(
    summary: &ClusterSummary,
    diagnosis: Option<&Diagnosis>,
    properties: &[PropertyState],
) -> ClusterSummary {
    with_violation(&with_diagnosis(summary, diagnosis), properties)
}

fn with_violation(summary: &ClusterSummary, properties: &[PropertyState]) -> ClusterSummary {
    let violated = properties
        .iter()
        .find(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let mut summary = summary.clone();
    if let Some(state) = violated {
        summary.status = StatusLine {
            kind: StatusKind::Violated,
            headline: msg!("status.violated"),
            body: state.reason.clone(),
            detail: None,
        };
    }
    summary
}

/// Merges in a diagnosis, which determines whether the cluster is blocked and supplies the second
/// line.
fn with_diagnosis(summary: &ClusterSummary, diagnosis: Option<&Diagnosis>) -> ClusterSummary {
    let diagnosis = diagnosis.filter(|diagnosis| !diagnosis.not_applicable);
    let mut summary = summary.clone();
    let ClusterSummary { status, tally, .. } = &mut summary;
    // Keep the protocol's note about a proposal that lost to the decision.
    if status.kind != StatusKind::Committed || status.detail.is_none() {
        status.detail = diagnosis.map(Diagnosis::to_message);
    }
    let Some(diagnosis) = diagnosis else {
        return summary;
    };
    match (diagnosis.blocked, status.kind, diagnosis.request) {
        // The second line explains why the request timed out.
        (_, StatusKind::TimedOut, _) => {}
        (true, previous, _) => {
            // A blocked tally explains the problem; any other status is out of date.
            if previous != StatusKind::Blocked {
                status.body = msg!("diagnosis.unavailable");
                *tally = None;
            }
            status.kind = StatusKind::Blocked;
            status.headline = msg!("status.blocked");
        }
        // The request will be answered by another route, but the tally is still accurate.
        (false, StatusKind::Blocked, Some(_)) => {
            status.kind = StatusKind::Working;
            status.headline = msg!("status.waiting");
        }
        (false, StatusKind::Blocked, None) => {
            status.kind = StatusKind::Idle;
            status.headline = msg!("status.idle");
            status.body = msg!("diagnosis.available");
        }
        _ => {}
    }
    summary
}
