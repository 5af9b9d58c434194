//! An interactive tutorial on quorum intersection, shown as an overlay.
//!
//! The user picks two quorums and sees which nodes they share: first any three of five nodes, then
//! any two, then under custom quorum rules, which can be those of the active run.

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

/// A user command for the overlay.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OverlapIntent {
    /// Opens the tutorial at its first step: any three of five nodes.
    Why,
    /// Opens the overlay with the active run's quorum rule of this index.
    OfRun(usize),
    Close,
    /// Makes the next choice on the user's behalf.
    Forward,
    /// Undoes the last change.
    Back,
    GoTo(Step),
    /// Adds a node to the quorum being picked, or removes it.
    Pick(NodeId),
    /// Uses this set as the second quorum.
    Try(NodeSet),
    /// Opens the run that demonstrates the outcome.
    Watch,
    /// Animates through all second quorums not tried yet.
    TryRest,
    /// Clears both quorums.
    Afresh,
    /// Pulls the two quorums apart on screen (`true`), or puts them back.
    Part(bool),
    Nodes(u8),
    Kind(Kind),
    First(u8),
    /// Sets the number of votes of the first node.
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
        let groups = Groups::from_protocol(spec, rule).ok_or_else(|| say!("overlap.no_quorums"))?;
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
