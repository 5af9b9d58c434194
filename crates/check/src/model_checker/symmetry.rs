//! Symmetry reduction.
//!
//! If a model's components are interchangeable, states that differ only by a permutation of the
//! components form an *orbit*, and one representative state can stand for the whole orbit. This
//! preserves violations and their depth, and shrinks the state space by up to a factor of n!.
//! Components may be renumbered after every step of a trace, so a component index is valid only
//! within its step.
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

use quorate_protocol_api::PropertyId;

use super::fingerprint::Fingerprint;
use super::{Model, PropertyBits, SuccessorSink};

/// A model whose components can be permuted without changing its behavior.
pub(crate) trait Symmetric: Model {
    /// Encodes the canonical representative of the state's orbit and returns its fingerprint.
    fn representative(&mut self, state: &[u8], out: &mut Vec<u8>) -> Fingerprint;
}

/// Wraps a model so that each state is replaced by its representative.
#[derive(Clone, Debug)]
pub struct SymmetryReduced<M>(pub M);

/// A sink that stores all successors.
struct SuccessorList<T>(Vec<(T, Vec<u8>)>);

impl<T> SuccessorSink<T> for SuccessorList<T> {
    fn add(&mut self, transition: T, _: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = Vec::new();
        state(&mut bytes);
        self.0.push((transition, bytes));
    }
}

impl<M: Symmetric> Model for SymmetryReduced<M> {
    type Transition = M::Transition;

    fn properties(&self) -> Vec<PropertyId> {
        self.0.properties()
    }

    fn initial_states(&mut self) -> Vec<(Fingerprint, Vec<u8>)> {
        let starts = self.0.initial_states().into_iter();
        let representatives = starts.map(|(_, state)| {
            let mut bytes = Vec::new();
            (self.0.representative(&state, &mut bytes), bytes)
        });
        representatives.collect()
    }

    fn load(&mut self, state: &[u8]) {
        self.0.load(state);
    }

    fn evaluate(&mut self) -> PropertyBits {
        self.0.evaluate()
    }

    fn expand(&mut self, sink: &mut impl SuccessorSink<M::Transition>) {
        let mut successors = SuccessorList(Vec::new());
        self.0.expand(&mut successors);
        for (transition, state) in successors.0 {
            let mut bytes = Vec::new();
            let fingerprint = self.0.representative(&state, &mut bytes);
            sink.add(transition, fingerprint, |out| out.extend_from_slice(&bytes));
        }
    }

    fn evaluate_liveness(&mut self) -> PropertyBits {
        self.0.evaluate_liveness()
    }

    fn needs_liveness_check(&self) -> bool {
        self.0.needs_liveness_check()
    }

    fn stratum(&self, state: &[u8]) -> u32 {
        self.0.stratum(state)
    }
}
