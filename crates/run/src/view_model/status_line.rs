//! Builds the status line from the protocol's summary, the probe's diagnosis and any violations.

use quorate_core::say;
use quorate_protocols::view_model::{Scene, Verdict, VerdictKind};

use super::{PromiseState, Standing};
use crate::probe::Advice;

/// Returns the cluster summary adjusted for a diagnosis and for violated invariants.
///
/// A protocol sees only its nodes' state, so an externally observed violation takes precedence over
/// its own status.
pub fn summary(scene: &Scene, advice: Option<&Advice>, promises: &[PromiseState]) -> Scene {
    weigh(&advised(scene, advice), promises)
}

fn weigh(scene: &Scene, promises: &[PromiseState]) -> Scene {
    let broken = promises
        .iter()
        .find(|state| state.standing == Standing::Broken && state.promise.is_invariant());
    let mut scene = scene.clone();
    if let Some(state) = broken {
        let was = &scene.verdict;
        scene.verdict = Verdict {
            kind: VerdictKind::Broken,
            head: say!("verdict.broken"),
            body: state.why.clone(),
            more: Some(say!(
                "verdict.broken.more",
                head = was.head.clone(),
                body = was.body.clone()
            )),
        };
    }
    scene
}

/// Merges in a diagnosis, which determines whether the cluster is blocked and supplies the second
/// line.
fn advised(scene: &Scene, advice: Option<&Advice>) -> Scene {
    let advice = advice.filter(|advice| !advice.unasked);
    let mut scene = scene.clone();
    let Scene { verdict, tally, .. } = &mut scene;
    // Keep the protocol's note about a proposal that lost to the decision.
    if verdict.kind != VerdictKind::Committed || verdict.more.is_none() {
        verdict.more = advice.map(Advice::say);
    }
    let Some(advice) = advice else {
        return scene;
    };
    match (advice.blocked, verdict.kind, advice.request) {
        (true, was, _) => {
            // A blocked tally explains the problem; any other status is out of date.
            if was != VerdictKind::Blocked {
                verdict.body = say!("advice.stuck");
                *tally = None;
            }
            verdict.kind = VerdictKind::Blocked;
            verdict.head = say!("verdict.blocked");
        }
        // The request will be answered by another route, but the tally is still accurate.
        (false, VerdictKind::Blocked, Some(_)) => {
            verdict.kind = VerdictKind::Working;
            verdict.head = say!("verdict.waiting");
        }
        (false, VerdictKind::Blocked, None) => {
            verdict.kind = VerdictKind::Idle;
            verdict.head = say!("verdict.idle");
            verdict.body = say!("advice.goes_on");
        }
        _ => {}
    }
    scene
}
