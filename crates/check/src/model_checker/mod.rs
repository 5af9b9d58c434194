//! An explicit-state model checker.
//!
//! # Models
//!
//! A [`Model`] defines initial states, successors and properties. `cluster` builds one
//! from any protocol: it runs the same code as the simulator and branches on message order,
//! timeouts and faults, within budgets. Time is abstracted away, so a safety result holds for all
//! message delays. `models` contains systems whose state counts are known from other
//! checkers.
//!
//! # Search
//!
//! `search` offers breadth-first search, which finds shortest counterexamples, and beam search for
//! spaces too large to exhaust. `symmetry` adds symmetry reduction.
//!
//! A visited state is stored as a 128-bit fingerprint and a parent index (`visited`). Only the
//! `frontier` holds full states, compactly encoded. A trace is reconstructed by re-executing it
//! and then minimized (`shrink`). The search is single-threaded and resumable, so the web worker,
//! the CLI and tests drive it the same way.
//!
//! # Results
//!
//! A counterexample is a property and a trace to a state that violates it. The absence of one only
//! holds within the budgets and limits of the search, which must be reported with the result.

pub(crate) mod abstraction;
pub mod fingerprint;
pub(crate) mod frontier;
pub(crate) mod interner;
pub mod search;
mod shrink;
mod space;
pub mod symmetry;
pub mod visited;

use std::fmt::Debug;

use quorate_protocol_api::PropertyId;

use fingerprint::Fingerprint;

/// A bit for each property, in the order of [`Model::properties`], that is set if it holds.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PropertyBits(pub u32);

impl PropertyBits {
    /// Sets the bit of the given property if `holds` is true.
    pub(crate) fn with(self, index: usize, holds: bool) -> PropertyBits {
        PropertyBits(self.0 | u32::from(holds) << index)
    }

    pub(crate) fn holds(self, index: usize) -> bool {
        self.0 >> index & 1 == 1
    }
}

/// A transition system with properties. States are opaque byte strings, and equal states must have
/// equal encodings.
pub trait Model {
    /// A compact transition label that is only meaningful together with its source state.
    type Transition: Copy + PartialEq + Debug;

    /// Returns the properties to check; at most 32.
    fn properties(&self) -> Vec<PropertyId>;

    /// Returns the initial states with their fingerprints.
    fn initial_states(&mut self) -> Vec<(Fingerprint, Vec<u8>)>;

    /// Decodes a state. The following methods refer to the state loaded last.
    fn load(&mut self, state: &[u8]);

    /// Evaluates the safety and reachability properties. The bits of liveness properties are
    /// ignored.
    fn evaluate(&mut self) -> PropertyBits;

    /// Passes every successor of the loaded state to the sink.
    fn expand(&mut self, sink: &mut impl SuccessorSink<Self::Transition>);

    /// Evaluates the liveness properties, assuming a fair execution without further faults.
    fn evaluate_liveness(&mut self) -> PropertyBits;

    /// Returns whether liveness is checked in the state that has just been expanded.
    fn needs_liveness_check(&self) -> bool {
        false
    }

    /// Assigns a state to a *stratum*: a group of states that have made similar progress. Beam
    /// search samples evenly from all strata, so that one large group cannot fill the beam.
    fn stratum(&self, _state: &[u8]) -> u32 {
        0
    }
}

/// Receives the successors of a state.
pub trait SuccessorSink<T> {
    /// Adds a successor. `state` encodes it and is only called if the encoding is needed.
    fn add(&mut self, transition: T, fingerprint: Fingerprint, state: impl FnOnce(&mut Vec<u8>));
}
