//! The verdict on a moment: what the protocol sees, what was promised and what a probe found out.

use quorate_core::say;
use quorate_protocols::view_model::{Scene, Verdict, VerdictKind};

use super::{PromiseState, Standing};
use crate::probe::Advice;

/// What stands under the stage: a protocol sees its own nodes only, so that a broken promise, which is
/// seen from outside, comes first, and what the protocol says after it.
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

/// What a protocol says of the present, with what a probe found out of the future: whether anything is
/// blocked is for it to say, and the second line is its advice.
fn advised(scene: &Scene, advice: Option<&Advice>) -> Scene {
    let advice = advice.filter(|advice| !advice.unasked);
    let mut scene = scene.clone();
    let Scene { verdict, tally, .. } = &mut scene;
    // Who lost against what was decided is told first.
    if verdict.kind != VerdictKind::Committed || verdict.more.is_none() {
        verdict.more = advice.map(Advice::say);
    }
    let Some(advice) = advice else {
        return scene;
    };
    match (advice.blocked, verdict.kind, advice.request) {
        (true, was, _) => {
            // A count that cannot be enough says why; anything else is about what was before.
            if was != VerdictKind::Blocked {
                verdict.body = say!("advice.stuck");
                *tally = None;
            }
            verdict.kind = VerdictKind::Blocked;
            verdict.head = say!("verdict.blocked");
        }
        // It will be answered another way; how far the count has come is true all the same.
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
