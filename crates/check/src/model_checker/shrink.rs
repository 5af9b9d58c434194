//! Counterexample minimization. Breadth-first traces are already shortest, but depth-first and
//! random ones contain irrelevant steps.

use super::fingerprint::Fingerprint;
use super::{Model, Take};
use quorate_protocols::PropertyKind;

/// Removes steps from a trace as long as it still violates the safety or liveness property with the
/// given index.
pub(super) fn shrink<M: Model>(
    model: &mut M,
    kind: PropertyKind,
    promise: usize,
    way: Vec<M::Choice>,
) -> Vec<M::Choice> {
    let mut shortest = match walk(model, kind, promise, &way) {
        Some(walked) => walked,
        None => return way,
    };
    // Removing a step can make earlier ones removable, so restart after each removal.
    let mut at = 0;
    while at < shortest.len() {
        let mut shorter = shortest.clone();
        shorter.remove(at);
        match walk(model, kind, promise, &shorter) {
            Some(walked) => {
                debug_assert!(
                    walked.len() < shortest.len(),
                    "the trace shrinks with every removal"
                );
                (shortest, at) = (walked, 0);
            }
            None => at += 1,
        }
    }
    shortest
}

/// Replays a trace, skipping disabled transitions. Returns the transitions taken up to the first
/// violation, or `None` if there is none.
fn walk<M: Model>(
    model: &mut M,
    kind: PropertyKind,
    promise: usize,
    way: &[M::Choice],
) -> Option<Vec<M::Choice>> {
    let (_, mut here) = model.start().swap_remove(0);
    let mut done = Vec::with_capacity(way.len());
    let mut rest = way.iter();
    loop {
        model.look(&here);
        let holding = match kind {
            PropertyKind::Eventually => model.holding_in_the_end(),
            PropertyKind::Always | PropertyKind::Sometimes => model.holding(),
        };
        if !holding.has(promise) {
            return Some(done);
        }
        loop {
            let mut wanted = Wanted {
                choice: *rest.next()?,
                state: None,
            };
            model.expand(&mut wanted);
            if let Some(state) = wanted.state {
                here = state;
                done.push(wanted.choice);
                break;
            }
        }
    }
}

/// A sink that captures the successor reached by a given transition.
struct Wanted<C> {
    choice: C,
    state: Option<Vec<u8>>,
}

impl<C: PartialEq> Take<C> for Wanted<C> {
    fn take(&mut self, choice: C, _: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        if choice == self.choice {
            let mut bytes = Vec::new();
            state(&mut bytes);
            self.state = Some(bytes);
        }
    }
}
