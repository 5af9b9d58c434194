//! The data that the panels render.

use std::rc::Rc;

use quorate_protocols::view_model::{ProtocolInfo, StatusKind};
use quorate_render::status_line;
use quorate_run::Run;
use quorate_run::probe::Diagnosis;
use quorate_run::view_model::{
    BranchId, BranchSummary, ClientOp, ClusterView, EventSummary, PropertyState, RunPosition,
};

/// The maximum number of client operations listed in the properties panel.
const MAX_HISTORY: usize = 40;

/// An immutable snapshot of a run, taken each time the run changes. Cheap to clone into Yew props.
#[derive(Clone, PartialEq)]
pub struct PanelData {
    /// The run's change counter at the time of the snapshot.
    pub revision: u64,
    pub position: RunPosition,
    /// The furthest position simulated so far.
    pub end: RunPosition,
    pub last_event: Option<EventSummary>,
    pub protocol: Rc<ProtocolInfo>,
    pub cluster: Rc<ClusterView>,
    pub properties: Rc<Vec<PropertyState>>,
    /// Whether the cluster can serve requests, and why. `None` until the background simulation that
    /// determines this has finished.
    pub diagnosis: Option<Rc<Diagnosis>>,
    /// The most recent client operations.
    pub history: Rc<Vec<ClientOp>>,
    pub branches: Rc<Vec<BranchSummary>>,
    pub branch: BranchId,
}

impl PanelData {
    pub fn capture(run: &Run, diagnosis: Option<Rc<Diagnosis>>) -> PanelData {
        let properties = run.properties();
        let mut cluster = run.cluster_view();
        cluster.summary =
            status_line::merge_status(&cluster.summary, diagnosis.as_deref(), &properties);
        PanelData {
            revision: run.revision(),
            position: run.position(),
            end: run.end(),
            last_event: run.last_event(),
            protocol: Rc::new(run.protocol_info()),
            cluster: Rc::new(cluster),
            properties: Rc::new(properties),
            diagnosis,
            history: Rc::new(run.history(MAX_HISTORY)),
            branches: Rc::new(run.branch_summaries()),
            branch: run.current_branch_id(),
        }
    }

    /// Hides how many failures the cluster tolerates, which would give away the answer to many
    /// challenges. Advice on how to repair a blocked cluster is still shown.
    pub(super) fn hide_fault_tolerance(&mut self) {
        let status = &mut Rc::make_mut(&mut self.cluster).summary.status;
        if !matches!(status.kind, StatusKind::Blocked | StatusKind::Violated) {
            status.detail = None;
        }
    }
}
