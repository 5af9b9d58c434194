//! The search itself: level by level, deep first, or at random.

use super::fingerprint::Fingerprint;
use super::shrink::shrink;
use super::space::StateSpace;
use super::visited::Index;
use super::{Model, Take};
use quorate_protocols::{PropertyId, PropertyKind};

/// In what order states are looked at.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Order {
    /// All states at one distance before any further away: ways are shortest.
    Breadth,
    /// The newest first: less waits to be looked at where there are many states at one distance.
    Depth,
    /// Random walks, each of a bounded length. Says nothing about the rest.
    Walks { seed: u64, walks: u32, length: u32 },
    /// Level by level, but expanding only `width` states of each: drawn at random, as
    /// many from each stratum. Gets deep where a space is too large. Says nothing about the rest.
    Beam { seed: u64, width: u32 },
}

/// Where the search stops though there is more.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// The most distinct states.
    pub states: u32,
    /// States at this depth are not expanded; an initial state has depth 1.
    pub depth: u32,
    /// Stops with the first broken promise.
    pub first: bool,
}

impl Limits {
    pub const NONE: Limits = Limits {
        states: Index::MAX - 2,
        depth: u32::MAX,
        first: false,
    };
}

/// What a search that is done has covered.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Covered {
    /// Everything that can happen within the budgets.
    All,
    /// It stopped at the first finding, as asked.
    ToFirst,
    /// It reached the limit on states: there are more.
    States,
    /// It reached the limit on depth: there are states further away.
    Depth,
    /// It was a random search.
    Chance,
}

/// How far a search has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Stats {
    pub unique: u32,
    /// States generated, duplicates and initial states included.
    pub generated: u64,
    pub depth: u32,
    pub done: bool,
    /// It is done, and no limit or chance left anything out.
    pub complete: bool,
}

/// A promise that is broken, and where.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Finding {
    pub promise: PropertyId,
    /// The state, whose way is [`Explorer::way_to`]; `None` for what was reached nowhere.
    pub state: Option<Index>,
}

/// A search under way.
#[derive(Debug)]
pub struct Explorer<M: Model> {
    model: M,
    promises: Vec<PropertyId>,
    findings: Vec<Finding>,
    /// For each promise of the kind `Sometimes`, whether it was seen to hold.
    reached: Vec<bool>,
    limits: Limits,
    space: StateSpace,
    /// The state that is looked at.
    here: Vec<u8>,
    done: bool,
}

impl<M: Model> Explorer<M> {
    pub fn new(mut model: M, order: Order, limits: Limits) -> Explorer<M> {
        let promises = model.promises();
        assert!(promises.len() <= 32, "a bit each");
        assert!(
            limits.states > 0 && limits.depth > 0,
            "one state is looked at"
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

    /// Expands up to this many more states.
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

    /// What has been covered, once it is done.
    pub fn covered(&self) -> Option<Covered> {
        self.done.then_some(match self.space.cut {
            None => Covered::All,
            Some(why) => why,
        })
    }

    /// What was found so far, in the order it was found; once for each promise.
    pub fn findings(&self) -> &[Finding] {
        &self.findings
    }

    pub fn model(&self) -> &M {
        &self.model
    }

    /// The same for all searches that saw the same states.
    pub fn digest(&self) -> Fingerprint {
        self.space.seen.digest()
    }

    /// The most memory that states took, both visited ones and those in the frontier.
    pub fn bytes(&self) -> usize {
        self.space.bytes()
    }

    /// How many states are in the frontier; for random walks, how many are left to make.
    pub fn waiting(&self) -> usize {
        self.space.waiting()
    }

    /// What happens on the way to a state, found by walking it again. After that the model looks at
    /// the state.
    pub fn way_to(&mut self, state: Index) -> Vec<M::Choice> {
        let way = self.space.seen.way_to(state);
        let mut choices = Vec::with_capacity(way.len() - 1);
        let mut here = Vec::new();
        for (steps, &index) in way.iter().enumerate() {
            let print = self.space.seen.print(index);
            if steps == 0 {
                let starts = self.model.start();
                let start = starts.into_iter().find(|start| start.0 == print);
                here = start.expect("the way begins at a start").1;
                continue;
            }
            let mut sought = Sought { print, found: None };
            self.model.look(&here);
            self.model.expand(&mut sought);
            let (choice, state) = sought.found.expect("it was found on this way before");
            choices.push(choice);
            here = state;
        }
        assert_eq!(choices.len() + 1, way.len(), "a choice between any two");
        self.model.look(&here);
        choices
    }

    /// The path to where a promise is broken, without needless steps.
    pub fn way_of(&mut self, finding: Finding) -> Option<Vec<M::Choice>> {
        let way = self.way_to(finding.state?);
        if finding.promise.kind() == PropertyKind::Sometimes {
            return Some(way);
        }
        let place = self.promises.iter().position(|p| *p == finding.promise);
        let place = place.expect("a finding is about a promise of the model");
        Some(shrink(&mut self.model, finding.promise.kind(), place, way))
    }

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

    /// Only a search that saw everything may say that something is never reached.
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

    /// The promises of the kind `Sometimes` that were not seen to hold anywhere yet.
    pub fn unreached(&self) -> Vec<PropertyId> {
        let promises = self.promises.iter().zip(&self.reached);
        promises
            .filter(|(promise, reached)| promise.kind() == PropertyKind::Sometimes && !**reached)
            .map(|(promise, _)| *promise)
            .collect()
    }
}

/// The first state that breaks a promise stands for all of them.
fn note(findings: &mut Vec<Finding>, promise: PropertyId, state: Index) {
    if findings.iter().all(|finding| finding.promise != promise) {
        findings.push(Finding {
            promise,
            state: Some(state),
        });
    }
}

/// Looks for the one successor with a fingerprint.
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
