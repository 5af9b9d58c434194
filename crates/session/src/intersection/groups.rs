//! The state machine of the quorum intersection tutorial: the quorum rule, the two quorums being
//! picked, and the animation that separates them.

use std::collections::BTreeSet;
use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::key;
use quorate_protocols::common::intersection::Overlap;
use quorate_protocols::common::quorum::{Quorum, majority};
use quorate_protocols::paxos::quorums::{Quorums, System, width};
use quorate_protocols::view_model::Spec;
use quorate_render::intersection::{FOLLOWS_MS, HEARD_MS, Pair, SETTLED_MS, STANDS_MS, TORN_MS};

use super::OverlapIntent;
use super::trial::{Trial, have_it};

/// How long each quorum is shown while the remaining ones are tried automatically.
const TRIES_MS: f64 = 800.0;

/// A step of the tutorial.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Step {
    /// Any two sets of three out of five nodes intersect.
    Three,
    /// Two sets of two out of five nodes can be disjoint.
    Two,
    /// The user configures the quorum rule.
    Rules,
    /// A register run, in which the shared node returns the latest value.
    Read,
    /// A voting run, in which the shared node rejects a conflicting value.
    Vote,
}

impl Step {
    pub const ALL: [Step; 5] = [Step::Three, Step::Two, Step::Rules, Step::Read, Step::Vote];
}

/// The kind of quorum system in a custom rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    Sizes,
    Weights,
    Grid,
}

/// Two quorums that the user picks under one quorum rule.
#[derive(Clone, PartialEq, Debug)]
pub struct Groups {
    pub step: Step,
    pub rule: Overlap,
    /// The index of the active run's quorum rule that `rule` came from, if any.
    pub of_run: Option<usize>,
    pub one: NodeSet,
    pub other: NodeSet,
    /// The second quorums tried so far.
    pub tried: BTreeSet<NodeSet>,
    /// The simulated result of sending a request to the second quorum.
    pub trial: Option<Rc<Trial>>,
    /// Time since the quorums began to separate on screen; negative during the pause before that.
    /// `None` while the user is picking or has put them back.
    apart_ms: Option<f64>,
    /// Time until the next quorum is tried automatically, if that is in progress.
    trying_ms: Option<f64>,
}

impl Groups {
    pub fn new(step: Step) -> Groups {
        let rule = match step {
            Step::Three | Step::Read | Step::Vote => Overlap::of_votes(3, 5),
            Step::Two => Overlap::of_votes(2, 5),
            Step::Rules => sized(5, 4, 4),
        };
        let mut groups = Groups::of(rule);
        groups.step = step;
        if step != Step::Rules {
            groups.choose_anew();
        }
        if matches!(step, Step::Read | Step::Vote) {
            groups.one = have_it();
            groups.trial = Some(Rc::new(Trial::of(step, groups.one)));
        }
        groups
    }

    /// Starts with two quorums of `rule` that share as few nodes as possible.
    pub fn of(rule: Overlap) -> Groups {
        let (one, other) = rule.furthest_apart();
        Groups {
            step: Step::Rules,
            rule,
            of_run: None,
            one,
            other,
            tried: BTreeSet::new(),
            trial: None,
            apart_ms: Some(0.0),
            trying_ms: None,
        }
    }

    /// Starts with the protocol's quorum rule of this index, if it exists.
    pub(super) fn from_protocol(spec: &Spec, at: usize) -> Option<Groups> {
        let rule = spec.overlaps.get(at)?.clone();
        Some(Groups {
            of_run: Some(at),
            ..Groups::of(rule)
        })
    }

    pub(super) fn carry_out(&mut self, intent: OverlapIntent) {
        let [one, other] = self.needs();
        match intent {
            OverlapIntent::GoTo(step) => *self = Groups::new(step),
            OverlapIntent::Pick(node) => self.pick(node),
            OverlapIntent::Try(group) if self.closed()[0] && !self.is_trying() => {
                self.other = group;
                // Once all quorums have been tried, selecting one does not replay the animation.
                if !self.is_exhausted() {
                    self.complete();
                }
            }
            OverlapIntent::TryRest => self.try_rest(),
            OverlapIntent::Afresh => self.choose_anew(),
            OverlapIntent::Part(apart) => self.apart_ms = apart.then_some(0.0),
            OverlapIntent::Nodes(nodes) => self.set_nodes(nodes),
            OverlapIntent::Kind(kind) => self.set_kind(kind),
            OverlapIntent::First(need) => self.set_sizes(self.rule.nodes, need, other),
            OverlapIntent::Second(need) => self.set_sizes(self.rule.nodes, one, need),
            OverlapIntent::Weight(weight) => {
                self.set_system(self.rule.nodes, System::Weighted { weight });
            }
            _ => {}
        }
    }

    pub(super) fn choose_anew(&mut self) {
        (self.one, self.other) = (NodeSet::EMPTY, NodeSet::EMPTY);
        self.tried.clear();
        self.apart_ms = None;
        self.trying_ms = None;
    }

    /// Returns whether the first and the second set are complete quorums.
    pub fn closed(&self) -> [bool; 2] {
        let one = self.rule.one.1.is_met(self.one);
        [one, one && self.rule.other.1.is_met(self.other)]
    }

    pub fn is_complete(&self) -> bool {
        self.closed()[1]
    }

    pub fn shared(&self) -> NodeSet {
        self.one.intersection(self.other)
    }

    /// Returns `true` once the animation has revealed which nodes the quorums share.
    pub fn is_told(&self) -> bool {
        // A custom rule shows its result immediately, until the user picks quorums by hand.
        let is_rule = self.step == Step::Rules && self.tried.is_empty();
        let is_seen = || self.apart_ms.is_none_or(|ms| ms >= self.tells_at());
        self.is_complete() && (is_rule || is_seen())
    }

    /// Returns the animation time at which the result is revealed.
    fn tells_at(&self) -> f64 {
        match self.shared().is_empty() {
            _ if self.trial.is_some() => HEARD_MS,
            true => TORN_MS,
            false => FOLLOWS_MS,
        }
    }

    fn settles_at(&self) -> f64 {
        self.tells_at().max(SETTLED_MS)
    }

    pub fn is_apart(&self) -> bool {
        self.apart_ms.is_some()
    }

    pub fn is_trying(&self) -> bool {
        self.trying_ms.is_some()
    }

    /// Returns every possible second quorum in the three-of-five step. Empty in the other steps.
    pub fn all_seconds(&self) -> Vec<NodeSet> {
        let three = |bits: &u32| bits.count_ones() == 3;
        let group = |bits: u32| (0..5).filter(move |node| bits >> node & 1 == 1);
        let mut all: Vec<NodeSet> = match self.step {
            Step::Three => (0..1 << 5)
                .filter(three)
                .map(|bits| group(bits).map(NodeId).collect())
                .collect(),
            _ => Vec::new(),
        };
        all.sort_by_key(|group| group.iter().map(|node| node.0).collect::<Vec<_>>());
        all
    }

    /// Returns `true` if every second quorum has been tried against the first.
    pub fn is_exhausted(&self) -> bool {
        self.step == Step::Three && self.tried.len() == self.all_seconds().len()
    }

    pub(super) fn pick(&mut self, node: NodeId) {
        if self.is_trying() || node.0 >= self.rule.nodes {
            return;
        }
        if self.is_complete() {
            self.other = NodeSet::EMPTY;
            self.apart_ms = None;
        }
        let [closed, _] = self.closed();
        let group = if closed {
            &mut self.other
        } else {
            &mut self.one
        };
        *group = match group.contains(node) {
            true => group.without(node),
            false => group.with(node),
        };
        if self.is_complete() {
            self.complete();
        }
    }

    fn complete(&mut self) {
        self.tried.insert(self.other);
        self.apart_ms = Some(-STANDS_MS);
        if self.trial.is_some() {
            self.trial = Some(Rc::new(Trial::of(self.step, self.other)));
        }
    }

    fn try_next(&mut self) {
        let mut seconds = self.all_seconds().into_iter();
        let next = seconds.find(|group| !self.tried.contains(group));
        self.trying_ms = next.map(|group| {
            self.other = group;
            self.tried.insert(group);
            self.apart_ms = self.apart_ms.or(Some(0.0));
            TRIES_MS
        });
    }

    pub(super) fn try_rest(&mut self) {
        if !self.closed()[0] {
            self.one = NodeSet::all(3);
        }
        self.try_next();
    }

    /// Makes the next choice on the user's behalf. Returns `false` at the end of the tutorial.
    pub(super) fn forward(&mut self) -> bool {
        let [first, _] = self.closed();
        if self.is_trying() {
            self.tried.extend(self.all_seconds());
            self.trying_ms = None;
        } else if !self.is_complete() {
            let group = if first { self.other } else { self.one };
            let aim = match first {
                true => self.rule.away_from(self.one),
                false => self.rule.furthest_apart().0,
            };
            // Prefer the nodes of the target quorum, and otherwise take any node.
            let rest = aim.difference(group).iter().next();
            let any = NodeSet::all(self.rule.nodes)
                .difference(group)
                .iter()
                .next();
            if let Some(node) = rest.or(any) {
                self.pick(node);
            }
        } else if !self.is_told() {
            self.apart_ms = Some(self.settles_at());
        } else {
            match self.step {
                Step::Three if !self.is_exhausted() => self.try_rest(),
                Step::Three => *self = Groups::new(Step::Two),
                Step::Two => *self = Groups::new(Step::Rules),
                // Show that smaller quorums suffice, and then that a sixth node adds no fault
                // tolerance.
                Step::Rules if self.rule.least_shared().len() > 1 => self.set_sizes(5, 3, 3),
                Step::Rules if self.rule.nodes == 5 => self.set_sizes(6, 4, 3),
                Step::Rules => *self = Groups::new(Step::Read),
                Step::Read => *self = Groups::new(Step::Vote),
                Step::Vote => return false,
            }
        }
        true
    }

    /// Like [`Self::forward`], but for a clicker: picks a whole quorum at once and skips the
    /// custom-rule and voting steps.
    pub(super) fn press(&mut self) -> bool {
        let closed = self.closed();
        while !self.is_complete() && self.closed() == closed {
            self.forward();
        }
        if closed != self.closed() {
            return true;
        }
        match self.step {
            Step::Two if self.is_told() => *self = Groups::new(Step::Read),
            Step::Read if self.is_told() => return false,
            _ => return self.forward(),
        }
        true
    }

    /// Advances the animation. Returns `true` if the text changes.
    pub(super) fn pass(&mut self, ms: f64) -> bool {
        let (told, end) = (self.is_told(), self.settles_at());
        if let Some(apart_ms) = &mut self.apart_ms {
            *apart_ms = (*apart_ms + ms).min(end);
        }
        if let Some(left) = &mut self.trying_ms {
            *left -= ms;
            if *left <= 0.0 {
                self.try_next();
                return true;
            }
        }
        told != self.is_told()
    }

    pub(super) fn is_moving(&self) -> bool {
        self.is_trying() || self.apart_ms.is_some_and(|ms| ms < self.settles_at())
    }

    fn set_rule(&mut self, rule: Overlap) {
        // A rule taken from the run keeps that run's node labels when its sizes change.
        *self = Groups {
            of_run: self.of_run,
            apart_ms: self.apart_ms.or(Some(0.0)),
            ..Groups::of(rule)
        };
    }

    pub fn kind(&self) -> Kind {
        match (&self.rule.one.1, &self.rule.other.1) {
            (Quorum::Votes { weight: 1, .. }, Quorum::Votes { weight: 1, .. }) => Kind::Sizes,
            (Quorum::Votes { .. }, Quorum::Votes { .. }) => Kind::Weights,
            _ => Kind::Grid,
        }
    }

    /// Returns the number of votes that each quorum needs.
    pub fn needs(&self) -> [u8; 2] {
        [&self.rule.one.1, &self.rule.other.1].map(|quorum| match quorum {
            Quorum::Votes { need, .. } => *need,
            Quorum::Lines(_) => quorum.smallest(),
        })
    }

    /// Returns the number of votes of the first node.
    pub fn weight(&self) -> u8 {
        match self.rule.one.1 {
            Quorum::Votes { weight, .. } => weight,
            Quorum::Lines(_) => 1,
        }
    }

    pub(super) fn set_sizes(&mut self, nodes: u8, one: u8, other: u8) {
        self.set_rule(Overlap {
            one: (self.rule.one.0, Quorum::of_size(one.clamp(1, nodes))),
            other: (self.rule.other.0, Quorum::of_size(other.clamp(1, nodes))),
            nodes,
            liars: self.rule.liars,
        });
    }

    pub(super) fn set_system(&mut self, nodes: u8, system: System) {
        let quorums = Quorums {
            nodes,
            system,
            apart: false,
        };
        self.set_rule(Overlap {
            one: (self.rule.one.0, quorums.first()),
            other: (self.rule.other.0, quorums.second()),
            nodes,
            liars: self.rule.liars,
        });
    }

    pub(super) fn set_nodes(&mut self, nodes: u8) {
        let [one, other] = self.needs();
        match self.kind() {
            Kind::Sizes => {
                // Quorums that intersected in exactly one node still do after resizing.
                let just = one + other == self.rule.nodes + 1;
                match just || one.max(other) > nodes {
                    true => self.set_sizes(nodes, majority(nodes), nodes + 1 - majority(nodes)),
                    false => self.set_sizes(nodes, one, other),
                }
            }
            Kind::Weights => self.set_system(
                nodes,
                System::Weighted {
                    weight: self.weight(),
                },
            ),
            Kind::Grid => self.set_system(nodes, System::Grid),
        }
    }

    pub(super) fn set_kind(&mut self, kind: Kind) {
        let nodes = self.rule.nodes;
        match kind {
            Kind::Sizes => self.set_sizes(nodes, majority(nodes), majority(nodes)),
            Kind::Weights => self.set_system(nodes, System::Weighted { weight: 3 }),
            // A grid needs at least 2×2 nodes.
            Kind::Grid => self.set_system(nodes.max(4), System::Grid),
        }
    }

    /// Returns the data for rendering.
    pub fn pair(&self) -> Pair {
        let is_grid = self.kind() == Kind::Grid;
        Pair {
            nodes: self.rule.nodes,
            columns: is_grid.then(|| width(self.rule.nodes)),
            weight: self.weight(),
            one: self.one,
            other: self.other,
            closed: self.closed(),
            apart_ms: self.apart_ms,
            in_order: self.step == Step::Rules,
            asks: self.trial.is_some(),
        }
    }
}

/// Returns a rule with write and read quorums of the given sizes.
fn sized(nodes: u8, write: u8, read: u8) -> Overlap {
    Overlap {
        one: (key!("register.meeting.write"), Quorum::of_size(write)),
        other: (key!("register.meeting.read"), Quorum::of_size(read)),
        nodes,
        liars: 0,
    }
}
