//! Builds the status line from the protocol's summary, the probe's diagnosis and any violations.
//!
//! A probe simulates copies of the current state to find out whether requests would be answered,
//! and which repairs or further failures would change that.

use quorate_core::ids::NodeSet;
use quorate_core::msg;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::{ClusterSummary, StatusKind, StatusLine};

use super::{ClusterView, NodeDetail, PropertyState, PropertyStatus, TallyView};
use crate::probe::Diagnosis;
use crate::tree::Run;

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

/// Updates the summary with a diagnosis. The diagnosis determines whether the cluster is reported
/// as blocked, and its message becomes the detail sentence of the status line.
fn with_diagnosis(summary: &ClusterSummary, diagnosis: Option<&Diagnosis>) -> ClusterSummary {
    let diagnosis = diagnosis.filter(|diagnosis| !diagnosis.not_applicable);
    let mut summary = summary.clone();
    let ClusterSummary { status, tally, .. } = &mut summary;
    // After a commit, the protocol's detail sentence describes a competing proposal that lost. Keep
    // that sentence.
    if status.kind != StatusKind::Committed || status.detail.is_none() {
        status.detail = diagnosis.map(Diagnosis::to_message);
    }
    let Some(diagnosis) = diagnosis else {
        return summary;
    };
    match (diagnosis.blocked, status.kind, diagnosis.request) {
        // Keep the status. The detail sentence already explains why the request timed out.
        (_, StatusKind::TimedOut, _) => {}
        (true, previous, _) => {
            // If the status is already `Blocked`, its text and vote count explain the problem. Any
            // other status is out of date.
            if previous != StatusKind::Blocked {
                status.body = msg!("diagnosis.unavailable");
                *tally = None;
            }
            status.kind = StatusKind::Blocked;
            status.headline = msg!("status.blocked");
        }
        // This vote is stuck, but the request will be answered some other way. Keep the vote count,
        // which is still accurate.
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

/// Returns the open tallies that the summary may describe: in each component, the one shown, or
/// else those of its nodes.
pub(super) fn open_tallies<'a>(
    shown: &'a [TallyView],
    nodes: &'a [NodeDetail],
    components: &[NodeSet],
) -> Vec<&'a TallyView> {
    let mut open = Vec::new();
    for component in components {
        let is_open_here = |view: &&TallyView| {
            view.tally.outcome.is_open() && component.contains(view.tally.collector)
        };
        match shown.iter().find(is_open_here) {
            Some(view) => open.push(view),
            None => {
                let running = nodes.iter().filter(|node| node.status == NodeStatus::Up);
                open.extend(
                    running
                        .filter_map(|node| node.tally.as_ref())
                        .filter(is_open_here),
                );
            }
        }
    }
    open
}

impl Run {
    /// Returns `true` if there has been a decision and no request since.
    pub(super) fn is_decision_latest(&self) -> bool {
        let (trace, steps) = (&self.branch().trace, self.cursor.world.steps());
        let mut operations = trace.operations.iter().rev();
        let last = operations.find(|operation| operation.is_invoked_by(steps));
        let mut attempts = trace
            .tallies
            .attempts_since(last.map_or(0, |last| last.invoke_step), steps);
        attempts.any(|record| record.tally.is_decision())
    }
}

impl ClusterView {
    /// Makes the status line report a completed quorum for as long as the cluster drawing shows it.
    pub(super) fn match_status_to_quorum(&mut self) {
        let shown = self.current_tally().map(|view| view.tally.clone());
        let Some(quorum) = shown.filter(|tally| tally.outcome.is_success()) else {
            return;
        };
        let members = quorum.counted_voters();
        if self.summary.tally.is_some() && self.summary.status.kind == StatusKind::Working {
            self.summary.status.body = msg!("status.quorum_reached", count = quorum.count_label());
            self.summary.tally = None;
        } else if let Some((command, holders)) = self.summary.stored
            && quorum.is_decision()
            && quorum.subject.command() == Some(command)
            && members != holders
            && members.difference(holders).is_empty()
        {
            self.summary.status.body = msg!(
                "status.committed.beyond_quorum",
                members = members,
                command = command,
                others = holders.difference(members).len()
            );
        }
    }
}
