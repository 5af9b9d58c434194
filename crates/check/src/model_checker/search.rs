//! The model checker's main loop: expands states, evaluates properties and reconstructs
//! counterexample traces.

use super::fingerprint::Fingerprint;
use super::shrink::shrink;
use super::space::StateSpace;
use super::visited::Index;
use super::{Model, Take};
use quorate_protocols::{PropertyId, PropertyKind};

/// The order in which states are expanded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Order {
    /// Breadth-first search, which yields shortest counterexamples.
    Breadth,
    /// Depth-first search, which keeps the frontier small in wide state spaces.
    Depth,
    /// Random walks of bounded length. Not exhaustive.
    Walks { seed: u64, walks: u32, length: u32 },
    /// Beam search: expands `width` random states per level, sampled evenly from all strata.
    /// Reaches deep states in large spaces. Not exhaustive.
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
    pub first: bool,
}

impl Limits {
    pub const NONE: Limits = Limits {
        states: Index::MAX - 2,
        depth: u32::MAX,
        first: false,
    };
}

/// How much of the state space a finished search has covered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Covered {
    /// Every state reachable within the budgets.
    All,
    /// The search stopped at the first violation, as requested.
    ToFirst,
    /// The state limit excluded some states.
    States,
    /// The depth limit excluded some states.
    Depth,
    /// The search was randomized and not exhaustive.
    Chance,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stats {
    /// The number of distinct states.
    pub unique: u32,
    /// The number of states generated, including duplicates and initial states.
    pub generated: u64,
    pub depth: u32,
    pub done: bool,
    /// The search has finished and was exhaustive.
    pub complete: bool,
}

/// A violated property.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Finding {
    pub promise: PropertyId,
    /// The violating state (see [`Explorer::way_to`]), or `None` for a reachability property that
    /// holds in no state.
    pub state: Option<Index>,
}

/// A resumable search of a model's state space.
#[derive(Debug)]
pub struct Explorer<M: Model> {
    model: M,
    promises: Vec<PropertyId>,
    findings: Vec<Finding>,
    /// For each reachability property, whether a state that satisfies it was found.
    reached: Vec<bool>,
    limits: Limits,
    space: StateSpace,
    /// The encoding of the state being expanded.
    here: Vec<u8>,
    done: bool,
}

impl<M: Model> Explorer<M> {
    pub fn new(mut model: M, order: Order, limits: Limits) -> Explorer<M> {
        let promises = model.promises();
        assert!(promises.len() <= 32, "at most 32 properties are supported");
        assert!(
            limits.states > 0 && limits.depth > 0,
            "the limits must admit at least one state"
        );
        let space = StateSpace::new(order, limits, model.start());
        Explorer {
            reached: vec![false; promises.len()],
            findings: Vec::new(),
            model,
            promises,
            limits,
            space,
            here: Vec::new(),
            done: false,
        }
    }

    /// Expands up to `states` more states.
    pub fn run(&mut self, states: u64) -> Stats {
        for _ in 0..states {
            if self.done || !self.look_at_next() {
                self.finish();
                break;
            }
        }
        self.stats()
    }

    pub fn stats(&self) -> Stats {
        Stats {
            unique: self.space.seen.len() as u32,
            generated: self.space.generated,
            depth: self.space.depth,
            done: self.done,
            complete: self.done && self.space.cut.is_none(),
        }
    }

    /// Returns the coverage, or `None` if the search has not finished.
    pub fn covered(&self) -> Option<Covered> {
        self.done.then_some(match self.space.cut {
            None => Covered::All,
            Some(why) => why,
        })
    }

    /// Returns the violations in order of discovery, at most one per property.
    pub fn findings(&self) -> &[Finding] {
        &self.findings
    }

    pub fn model(&self) -> &M {
        &self.model
    }

    /// Returns a fingerprint of the set of visited states, independent of the search order.
    pub fn digest(&self) -> Fingerprint {
        self.space.seen.digest()
    }

    /// Returns the peak memory use of the visited set and the frontier.
    pub fn bytes(&self) -> usize {
        self.space.bytes()
    }

    /// Returns the size of the frontier, or the number of remaining random walks.
    pub fn waiting(&self) -> usize {
        self.space.waiting()
    }

    /// Reconstructs the trace to a state by re-executing it, and leaves that state loaded in the
    /// model.
    pub fn way_to(&mut self, state: Index) -> Vec<M::Choice> {
        let way = self.space.seen.way_to(state);
        let mut choices = Vec::with_capacity(way.len() - 1);
        let mut here = Vec::new();
        for (steps, &index) in way.iter().enumerate() {
            let print = self.space.seen.print(index);
            if steps == 0 {
                let starts = self.model.start();
                let start = starts.into_iter().find(|start| start.0 == print);
                here = start.expect("the path begins at an initial state").1;
                continue;
            }
            let mut sought = Sought { print, found: None };
            self.model.look(&here);
            self.model.expand(&mut sought);
            let (choice, state) = sought.found.expect("expansion is deterministic");
            choices.push(choice);
            here = state;
        }
        assert_eq!(
            choices.len() + 1,
            way.len(),
            "one transition connects each pair of states"
        );
        self.model.look(&here);
        choices
    }

    /// Returns a minimized counterexample trace, or `None` if the violation has no state.
    pub fn way_of(&mut self, finding: Finding) -> Option<Vec<M::Choice>> {
        let way = self.way_to(finding.state?);
        if finding.promise.kind() == PropertyKind::Sometimes {
            return Some(way);
        }
        let place = self.promises.iter().position(|p| *p == finding.promise);
        let place = place.expect("the property belongs to the model");
        Some(shrink(&mut self.model, finding.promise.kind(), place, way))
    }

    /// Checks and expands one state. Returns `false` if the search should stop.
    fn look_at_next(&mut self) -> bool {
        let model = &self.model;
        let next = self
            .space
            .next(&mut self.here, |state| model.stratum(state));
        let Some((index, depth)) = next else {
            return false;
        };
        self.space.depth = self.space.depth.max(depth);
        self.model.look(&self.here);
        self.judge(index);
        if self.limits.first && !self.findings.is_empty() {
            self.space.cut = Some(Covered::ToFirst);
            return false;
        }
        (self.space.from, self.space.from_depth) = (index, depth);
        self.space.successors = 0;
        self.space.closed = if depth >= self.limits.depth {
            Some(Covered::Depth)
        } else if self.space.seen.len() >= self.limits.states as usize {
            Some(Covered::States)
        } else {
            None
        };
        self.model.expand(&mut self.space);
        if self.space.successors == 0 || self.model.looks_ahead() {
            self.judge_the_end(index);
        }
        true
    }

    fn judge(&mut self, state: Index) {
        let holding = self.model.holding();
        for (place, promise) in self.promises.iter().enumerate() {
            match promise.kind() {
                PropertyKind::Always if !holding.has(place) => {
                    note(&mut self.findings, *promise, state);
                }
                PropertyKind::Sometimes if holding.has(place) => self.reached[place] = true,
                _ => {}
            }
        }
    }

    fn judge_the_end(&mut self, state: Index) {
        let resting = |promise: &PropertyId| promise.kind() == PropertyKind::Eventually;
        if !self.promises.iter().any(resting) {
            return;
        }
        let holding = self.model.holding_in_the_end();
        for (place, promise) in self.promises.iter().enumerate() {
            if resting(promise) && !holding.has(place) {
                note(&mut self.findings, *promise, state);
            }
        }
    }

    /// Ends the search. Unreached reachability properties are only reported if it was exhaustive.
    fn finish(&mut self) {
        if self.done {
            return;
        }
        self.done = true;
        if self.space.is_by_chance() {
            self.space.cut.get_or_insert(Covered::Chance);
        }
        if self.space.cut.is_some() {
            return;
        }
        for promise in self.unreached() {
            self.findings.push(Finding {
                promise,
                state: None,
            });
        }
    }

    /// Returns the reachability properties that no visited state satisfies.
    pub fn unreached(&self) -> Vec<PropertyId> {
        let promises = self.promises.iter().zip(&self.reached);
        promises
            .filter(|(promise, reached)| promise.kind() == PropertyKind::Sometimes && !**reached)
            .map(|(promise, _)| *promise)
            .collect()
    }
}

/// Records a violation unless the property already has one.
fn note(findings: &mut Vec<Finding>, promise: PropertyId, state: Index) {
    if findings.iter().all(|finding| finding.promise != promise) {
        findings.push(Finding {
            promise,
            state: Some(state),
        });
    }
}

/// A sink that captures the first successor with a given fingerprint.
struct Sought<C> {
    print: Fingerprint,
    found: Option<(C, Vec<u8>)>,
}

impl<C> Take<C> for Sought<C> {
    fn take(&mut self, choice: C, print: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        if print == self.print && self.found.is_none() {
            let mut bytes = Vec::new();
            state(&mut bytes);
            self.found = Some((choice, bytes));
        }
    }
}
