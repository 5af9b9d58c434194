//! The data that the panels render.

use std::rc::Rc;

use quorate_protocols::view_model::{Spec, VerdictKind};
use quorate_render::status_line;
use quorate_run::Run;
use quorate_run::probe::Advice;
use quorate_run::view_model::{BranchId, EventLine, Lane, Moment, PromiseState, Seen, Stage};

/// Length of the client history in the properties panel.
const MAX_HISTORY: usize = 40;

/// An immutable snapshot of a run, taken once per revision. Cheap to clone into props.
#[derive(Clone, PartialEq)]
pub struct Shown {
    pub revision: u64,
    pub moment: Moment,
    pub end: Moment,
    pub last_event: Option<EventLine>,
    pub spec: Rc<Spec>,
    pub stage: Rc<Stage>,
    pub promises: Rc<Vec<PromiseState>>,
    /// The result of the availability probe, once it has finished.
    pub advice: Option<Rc<Advice>>,
    pub history: Rc<Vec<Seen>>,
    pub lanes: Rc<Vec<Lane>>,
    pub lane: BranchId,
}

impl Shown {
    pub fn of(run: &Run, advice: Option<Rc<Advice>>) -> Shown {
        let promises = run.promises();
        let mut stage = run.stage();
        stage.scene = status_line::summary(&stage.scene, advice.as_deref(), &promises);
        Shown {
            revision: run.revision(),
            moment: run.moment(),
            end: run.end(),
            last_event: run.last_event(),
            spec: Rc::new(run.spec()),
            stage: Rc::new(stage),
            promises: Rc::new(promises),
            advice,
            history: Rc::new(run.history(MAX_HISTORY)),
            lanes: Rc::new(run.lanes()),
            lane: run.lane(),
        }
    }

    /// Hides how many failures the cluster tolerates, which would give away the answer to many challenges.
    /// Advice for a blocked cluster stays.
    pub(super) fn hide_fault_tolerance(&mut self) {
        let verdict = &mut Rc::make_mut(&mut self.stage).scene.verdict;
        if !matches!(verdict.kind, VerdictKind::Blocked | VerdictKind::Broken) {
            verdict.more = None;
        }
    }
}
