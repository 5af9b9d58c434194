//! The model checker's main loop: expands states, evaluates properties and reconstructs
//! counterexample traces.

use quorate_protocol_api::{PropertyId, PropertyKind};

use super::fingerprint::Fingerprint;
use super::shrink::shrink;
use super::space::StateSpace;
use super::visited::StateIndex;
use super::{Model, SuccessorSink};

/// The order in which states are expanded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchStrategy {
    /// Breadth-first search, which yields shortest counterexamples.
    BreadthFirst,
    /// Beam search: expands `width` random states per level, sampled evenly from groups of states
    /// that have made similar progress. Reaches deep states in large spaces. Not exhaustive.
    Beam { seed: u64, width: u32 },
}

/// Bounds at which the search stops even if unexplored states remain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// The maximum number of distinct states.
    pub states: u32,
    /// States at this depth are not expanded. An initial state has depth 1.
    pub depth: u32,
    /// Stop at the first violation.
    pub stop_at_first: bool,
}

impl Limits {
    pub const NONE: Limits = Limits {
        states: StateIndex::MAX - 2,
        depth: u32::MAX,
        stop_at_first: false,
    };
}

/// How much of the state space a finished search has covered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SearchCoverage {
    /// Every state reachable within the budgets.
    Exhaustive,
    /// The search stopped at the first violation, as requested.
    FirstViolation,
    /// The state limit excluded some states.
    StateLimit,
    /// The depth limit excluded some states.
    DepthLimit,
    /// The search was randomized and not exhaustive.
    Sampled,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchStats {
    /// The number of distinct states.
    pub unique: u32,
    /// The number of states generated, including duplicates and initial states.
    pub generated: u64,
    /// The greatest depth reached; an initial state has depth 1.
    pub depth: u32,
    /// The search has finished, whether or not it was exhaustive.
    pub done: bool,
    /// The search has finished and was exhaustive.
    pub complete: bool,
}

/// A violated property.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PropertyViolation {
    pub property: PropertyId,
    /// The violating state (see [`ModelChecker::trace_to`]), or `None` for a reachability property
    /// that holds in no state.
    pub state: Option<StateIndex>,
}

/// A resumable search of a model's state space.
#[derive(Debug)]
pub struct ModelChecker<M: Model> {
    model: M,
    properties: Vec<PropertyId>,
    violations: Vec<PropertyViolation>,
    /// For each reachability property, whether a state that satisfies it was found.
    reached: Vec<bool>,
    limits: Limits,
    space: StateSpace,
    /// The encoding of the state being expanded.
    current: Vec<u8>,
    done: bool,
}

impl<M: Model> ModelChecker<M> {
    pub fn new(mut model: M, strategy: SearchStrategy, limits: Limits) -> ModelChecker<M> {
        let properties = model.properties();
        assert!(
            properties.len() <= u32::BITS as usize,
            "at most 32 properties are supported"
        );
        assert!(
            limits.states > 0 && limits.depth > 0,
            "the limits must admit at least one state"
        );
        let space = StateSpace::new(strategy, limits, model.initial_states());
        ModelChecker {
            reached: vec![false; properties.len()],
            violations: Vec::new(),
            model,
            properties,
            limits,
            space,
            current: Vec::new(),
            done: false,
        }
    }

    /// Expands up to `states` more states.
    pub fn run(&mut self, states: u64) -> SearchStats {
        for _ in 0..states {
            if self.done || !self.expand_next() {
                self.finish();
                break;
            }
        }
        self.stats()
    }

    pub fn stats(&self) -> SearchStats {
        SearchStats {
            unique: self.space.visited.len() as u32,
            generated: self.space.generated,
            depth: self.space.depth,
            done: self.done,
            complete: self.done && self.space.truncated_by.is_none(),
        }
    }

    /// Returns the coverage, or `None` if the search has not finished.
    pub fn coverage(&self) -> Option<SearchCoverage> {
        self.done.then_some(match self.space.truncated_by {
            None => SearchCoverage::Exhaustive,
            Some(reason) => reason,
        })
    }

    /// Returns the violations in order of discovery, at most one per property.
    pub fn violations(&self) -> &[PropertyViolation] {
        &self.violations
    }

    pub fn model(&self) -> &M {
        &self.model
    }

    /// Returns a fingerprint of the set of visited states, independent of the search order.
    pub fn digest(&self) -> Fingerprint {
        self.space.visited.digest()
    }

    /// Returns the peak memory use of the visited set and the frontier.
    pub fn peak_bytes(&self) -> usize {
        self.space.peak_bytes()
    }

    /// Returns the number of states that await expansion.
    pub fn frontier_len(&self) -> usize {
        self.space.frontier_len()
    }

    /// Reconstructs the trace to a state by re-executing it, and leaves that state loaded in the
    /// model.
    pub fn trace_to(&mut self, state: StateIndex) -> Vec<M::Transition> {
        let path = self.space.visited.path_to(state);
        let mut transitions = Vec::with_capacity(path.len() - 1);
        let mut current = Vec::new();
        for (steps, &index) in path.iter().enumerate() {
            let fingerprint = self.space.visited.fingerprint(index);
            if steps == 0 {
                let initial_states = self.model.initial_states();
                let start = initial_states
                    .into_iter()
                    .find(|(initial, _)| *initial == fingerprint);
                current = start.expect("the path begins at an initial state").1;
                continue;
            }
            let mut finder = SuccessorByFingerprint {
                fingerprint,
                found: None,
            };
            self.model.load(&current);
            self.model.expand(&mut finder);
            let (transition, state) = finder.found.expect("expansion is deterministic");
            transitions.push(transition);
            current = state;
        }
        assert_eq!(
            transitions.len() + 1,
            path.len(),
            "one transition connects each pair of states"
        );
        self.model.load(&current);
        transitions
    }

    /// Returns a minimized counterexample trace, or `None` if the violation has no state.
    pub fn counterexample(&mut self, violation: PropertyViolation) -> Option<Vec<M::Transition>> {
        let trace = self.trace_to(violation.state?);
        if violation.property.kind() == PropertyKind::Sometimes {
            return Some(trace);
        }
        let index = self
            .properties
            .iter()
            .position(|p| *p == violation.property);
        let index = index.expect("the property belongs to the model");
        Some(shrink(
            &mut self.model,
            violation.property.kind(),
            index,
            trace,
        ))
    }

    /// Checks and expands one state. Returns `false` if the search should stop.
    fn expand_next(&mut self) -> bool {
        let model = &self.model;
        let next = self
            .space
            .next(&mut self.current, |state| model.stratum(state));
        let Some((index, depth)) = next else {
            return false;
        };
        self.space.depth = self.space.depth.max(depth);
        self.model.load(&self.current);
        self.check_state(index);
        if self.limits.stop_at_first && !self.violations.is_empty() {
            self.space.truncated_by = Some(SearchCoverage::FirstViolation);
            return false;
        }
        (self.space.parent, self.space.parent_depth) = (index, depth);
        self.space.active_limit = if depth >= self.limits.depth {
            Some(SearchCoverage::DepthLimit)
        } else if self.space.visited.len() >= self.limits.states as usize {
            Some(SearchCoverage::StateLimit)
        } else {
            None
        };
        self.model.expand(&mut self.space);
        if self.model.needs_liveness_check() {
            self.check_liveness(index);
        }
        true
    }

    fn check_state(&mut self, state: StateIndex) {
        let bits = self.model.evaluate();
        for (index, property) in self.properties.iter().enumerate() {
            match property.kind() {
                PropertyKind::Always if !bits.holds(index) => {
                    record_violation(&mut self.violations, *property, state);
                }
                PropertyKind::Sometimes if bits.holds(index) => self.reached[index] = true,
                _ => {}
            }
        }
    }

    fn check_liveness(&mut self, state: StateIndex) {
        let is_liveness = |property: &PropertyId| property.kind() == PropertyKind::Eventually;
        if !self.properties.iter().any(is_liveness) {
            return;
        }
        let bits = self.model.evaluate_liveness();
        for (index, property) in self.properties.iter().enumerate() {
            if is_liveness(property) && !bits.holds(index) {
                record_violation(&mut self.violations, *property, state);
            }
        }
    }

    /// Ends the search. Unreached reachability properties are only reported if it was exhaustive.
    fn finish(&mut self) {
        if self.done {
            return;
        }
        self.done = true;
        if self.space.is_randomized() {
            self.space
                .truncated_by
                .get_or_insert(SearchCoverage::Sampled);
        }
        if self.space.truncated_by.is_some() {
            return;
        }
        for property in self.unreached_properties() {
            self.violations.push(PropertyViolation {
                property,
                state: None,
            });
        }
    }

    /// Returns the reachability properties that no visited state satisfies.
    pub fn unreached_properties(&self) -> Vec<PropertyId> {
        let properties = self.properties.iter().zip(&self.reached);
        properties
            .filter(|(property, reached)| property.kind() == PropertyKind::Sometimes && !**reached)
            .map(|(property, _)| *property)
            .collect()
    }
}

/// Records a violation unless the property already has one.
fn record_violation(
    violations: &mut Vec<PropertyViolation>,
    property: PropertyId,
    state: StateIndex,
) {
    if violations
        .iter()
        .all(|violation| violation.property != property)
    {
        violations.push(PropertyViolation {
            property,
            state: Some(state),
        });
    }
}

/// A sink that captures the first successor with a given fingerprint.
struct SuccessorByFingerprint<T> {
    fingerprint: Fingerprint,
    /// The transition to the matching successor, and that successor's encoding.
    found: Option<(T, Vec<u8>)>,
}

impl<T> SuccessorSink<T> for SuccessorByFingerprint<T> {
    fn add(&mut self, transition: T, fingerprint: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        if fingerprint == self.fingerprint && self.found.is_none() {
            let mut bytes = Vec::new();
            state(&mut bytes);
            self.found = Some((transition, bytes));
        }
    }
}
