//! Symmetry reduction.
//!
//! If a model's components are interchangeable, one representative can stand for each orbit of
//! states under permutation. This preserves violations and their depth, and shrinks the state space
//! by up to a factor of n!. A trace then leads from orbit to orbit, so its component indices are
//! only valid for one step.
//!
//! **Cluster models are not symmetric.** Ballots are ordered by node id, the first primary is
//! fixed, rings have neighbors, timers are staggered by id, and clients have different default
//! nodes. The reduction is therefore opt-in, and a test compares it with the full search.
//!
//! **Why there is no partial-order reduction.** It needs a set of transitions that is independent
//! of all others, now and later. Any message may reach a node at any time and any step may send to
//! every node, so the smallest such set usually contains all transitions. In addition, decisions,
//! leaders and the client history are part of the state, and transitions that update them do not
//! commute.

use super::fingerprint::Fingerprint;
use super::{Holding, Model, Take};
use quorate_protocols::PropertyId;

/// A model whose components can be permuted without changing its behavior.
pub trait Symmetric: Model {
    /// Encodes the canonical representative of the state's orbit and returns its fingerprint.
    fn representative(&mut self, state: &[u8], to: &mut Vec<u8>) -> Fingerprint;
}

/// Wraps a model so that each state is replaced by its representative.
#[derive(Clone, Debug)]
pub struct Folded<M>(pub M);

/// A sink that stores all successors.
struct Collected<C>(Vec<(C, Vec<u8>)>);

impl<C> Take<C> for Collected<C> {
    fn take(&mut self, choice: C, _: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = Vec::new();
        state(&mut bytes);
        self.0.push((choice, bytes));
    }
}

impl<M: Symmetric> Model for Folded<M> {
    type Choice = M::Choice;

    fn promises(&self) -> Vec<PropertyId> {
        self.0.promises()
    }

    fn start(&mut self) -> Vec<(Fingerprint, Vec<u8>)> {
        let starts = self.0.start().into_iter();
        let folded = starts.map(|(_, state)| {
            let mut bytes = Vec::new();
            (self.0.representative(&state, &mut bytes), bytes)
        });
        folded.collect()
    }

    fn look(&mut self, state: &[u8]) {
        self.0.look(state);
    }

    fn holding(&mut self) -> Holding {
        self.0.holding()
    }

    fn expand(&mut self, take: &mut impl Take<M::Choice>) {
        let mut successors = Collected(Vec::new());
        self.0.expand(&mut successors);
        for (choice, state) in successors.0 {
            let mut bytes = Vec::new();
            let print = self.0.representative(&state, &mut bytes);
            take.take(choice, print, |to| to.extend_from_slice(&bytes));
        }
    }

    fn holding_in_the_end(&mut self) -> Holding {
        self.0.holding_in_the_end()
    }

    fn looks_ahead(&self) -> bool {
        self.0.looks_ahead()
    }

    fn stratum(&self, state: &[u8]) -> u32 {
        self.0.stratum(state)
    }
}
