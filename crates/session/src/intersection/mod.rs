//! Why quorums overlap: a picture to play with. First any three of five nodes, then any two, then rules of
//! one's own, which can be those of the run on the stage.

pub mod groups;
pub mod labels;
pub mod trial;

use std::rc::Rc;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::view_model::Spec;
use quorate_sim::scenario::Scenario;

pub use groups::{Groups, Kind, Step};
pub use labels::Told;

/// The number of choices that can be undone.
const MAX_HISTORY: usize = 100;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OverlapIntent {
    /// Begins with any three of five.
    Why,
    /// Shows the nth rule of the run on the stage.
    OfRun(usize),
    Close,
    /// Makes the next choice, or takes back the last.
    Forward,
    Back,
    GoTo(Step),
    /// Takes a node into the group that is being chosen, or out of it.
    Pick(NodeId),
    /// Takes this for the second group.
    Try(NodeSet),
    /// Shows on the stage what came of it.
    Watch,
    TryRest,
    Afresh,
    /// Pulls the groups apart, or puts them back.
    Part(bool),
    /// Rules of one's own.
    Nodes(u8),
    Kind(Kind),
    First(u8),
    Second(u8),
    Weight(u8),
}

/// The quorum intersection overlay, with its undo history.
#[derive(Clone, PartialEq, Debug)]
pub struct Overlapping {
    groups: Groups,
    history: Vec<Groups>,
}

impl Overlapping {
    fn new(groups: Groups) -> Overlapping {
        let history = Vec::new();
        Overlapping { groups, history }
    }

    /// Starts with any three of five nodes.
    pub(crate) fn majority() -> Overlapping {
        Overlapping::new(Groups::new(Step::Three))
    }

    /// Starts with the protocol's quorum rule of this index.
    pub(crate) fn of_run(spec: &Spec, rule: usize) -> Result<Overlapping, Say> {
        let groups = Groups::of_run(spec, rule).ok_or_else(|| say!("overlap.no_quorums"))?;
        Ok(Overlapping::new(groups))
    }

    pub fn groups(&self) -> &Groups {
        &self.groups
    }

    /// Returns the scenario in which only the chosen nodes are reachable.
    pub(crate) fn trial(&self) -> Option<Rc<Scenario>> {
        Some(self.groups.trial.as_ref()?.scenario.clone())
    }

    /// Handles the intents that stay within the overlay.
    pub(crate) fn update(&mut self, intent: OverlapIntent) {
        match intent {
            OverlapIntent::Forward => {
                self.record(Groups::forward);
            }
            OverlapIntent::Back => {
                self.undo();
            }
            _ => self.record(|groups| groups.carry_out(intent)),
        }
    }

    /// Handles a clicker, which chooses a whole group at once. Returns `false` at either end.
    pub(crate) fn click(&mut self, forward: bool) -> bool {
        if forward {
            self.record(Groups::press)
        } else {
            self.undo()
        }
    }

    fn record<T>(&mut self, change: impl FnOnce(&mut Groups) -> T) -> T {
        let before = self.groups.clone();
        let result = change(&mut self.groups);
        if before != self.groups {
            self.history.push(before);
        }
        if self.history.len() > MAX_HISTORY {
            self.history.remove(0);
        }
        result
    }

    fn undo(&mut self) -> bool {
        let Some(before) = self.history.pop() else {
            return false;
        };
        self.groups = before;
        true
    }

    /// Advances the animation. Returns `true` if the text changes.
    pub(crate) fn tick(&mut self, frame_ms: f64) -> bool {
        self.groups.pass(frame_ms)
    }

    pub(crate) fn is_moving(&self) -> bool {
        self.groups.is_moving()
    }

    /// Maps a lower-case key to an intent.
    pub(crate) fn key_binding(&self, key: &str) -> Option<OverlapIntent> {
        let groups = &self.groups;
        let node = match key {
            "escape" => return Some(OverlapIntent::Close),
            " " if groups.is_complete() => return Some(OverlapIntent::Part(!groups.is_apart())),
            "arrowright" | "pagedown" => return Some(OverlapIntent::Forward),
            "arrowleft" | "pageup" => return Some(OverlapIntent::Back),
            _ => match key.as_bytes() {
                [digit @ b'1'..=b'9'] => digit - b'1',
                [letter @ b'a'..=b'i'] if groups.of_run.is_none() => letter - b'a',
                _ => return None,
            },
        };
        (node < groups.rule.nodes).then_some(OverlapIntent::Pick(NodeId(node)))
    }
}
