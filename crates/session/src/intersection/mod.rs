//! Why quorums overlap: a picture to play with. First any three of five nodes, then any two, then rules of
//! one's own, which can be those of the run on the stage.

pub mod groups;
pub mod labels;
pub mod trial;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::say;

use crate::Session;
pub use groups::{Groups, Kind, Step};
pub use labels::Told;

/// So many choices can be taken back.
const BEFORE_MAX: usize = 100;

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

/// The picture as it is, and as it was before each choice.
#[derive(Clone, PartialEq, Debug)]
pub struct Overlapping {
    pub groups: Groups,
    before: Vec<Groups>,
}

impl Overlapping {
    pub fn new(groups: Groups) -> Overlapping {
        let before = Vec::new();
        Overlapping { groups, before }
    }

    fn change(&mut self, change: impl FnOnce(&mut Groups)) {
        let before = self.groups.clone();
        change(&mut self.groups);
        if before != self.groups {
            self.before.push(before);
        }
        if self.before.len() > BEFORE_MAX {
            self.before.remove(0);
        }
    }

    /// Makes the next choice; false when there is none left.
    pub(crate) fn forward(&mut self) -> bool {
        let mut goes = true;
        self.change(|groups| goes = groups.forward());
        goes
    }

    /// The same for a clicker, which chooses a whole group at once.
    fn press(&mut self) -> bool {
        let mut goes = true;
        self.change(|groups| goes = groups.press());
        goes
    }

    /// Takes back the last choice; false when there was none.
    pub(crate) fn back(&mut self) -> bool {
        let before = self.before.pop();
        let is_some = before.is_some();
        self.groups = before.unwrap_or_else(|| self.groups.clone());
        is_some
    }
}

impl Session {
    pub(crate) fn overlap(&mut self, intent: OverlapIntent) {
        let opens = |groups| Some(Overlapping::new(groups));
        match intent {
            OverlapIntent::Why => self.stage.overlap = opens(Groups::new(Step::Three)),
            OverlapIntent::OfRun(at) => match Groups::of_run(&self.looked_at().shown.spec, at) {
                Some(groups) => self.stage.overlap = opens(groups),
                None => self.tell_refusal(Err(say!("overlap.no_quorums"))),
            },
            OverlapIntent::Watch => self.watch_trial(),
            OverlapIntent::Close => self.stage.overlap = None,
            OverlapIntent::Forward | OverlapIntent::Back => {
                if let Some(overlap) = &mut self.stage.overlap {
                    match intent {
                        OverlapIntent::Back => overlap.back(),
                        _ => overlap.forward(),
                    };
                }
            }
            _ => {
                if let Some(overlap) = &mut self.stage.overlap {
                    overlap.change(|groups| groups.carry_out(intent));
                }
            }
        }
        // Whoever looks into this has the run wait.
        match self.stage.welcome {
            // There it has no need of a button to go on.
            Some(_) => self.stage.playing = self.stage.overlap.is_none(),
            None => self.stage.playing &= self.stage.overlap.is_none(),
        }
    }

    /// The run in which the chosen nodes are asked, from then on.
    fn watch_trial(&mut self) {
        let overlap = self.stage.overlap.as_ref();
        let trial = overlap.and_then(|overlap| overlap.groups.trial.clone());
        if let Some(trial) = trial {
            self.reopen(trial.scenario.clone());
            self.stage.run.run_on(trial::ASKED);
            self.travel(|run| run.go_to_time(trial::ASKED));
            self.stage.playing = true;
        }
    }

    /// A clicker asked for the next choice, or for the one before; false when there is none. A picture that
    /// is no moment of its own is closed then.
    pub(crate) fn goes_on_in_overlap(&mut self, on: bool) -> bool {
        let Some(overlap) = &mut self.stage.overlap else {
            return false;
        };
        let goes = if on { overlap.press() } else { overlap.back() };
        let moment = self.stage.learning.of_lecture();
        if !goes && moment.is_none_or(|moment| !moment.overlap) {
            self.stage.overlap = None;
            return true;
        }
        goes
    }

    /// Lets time pass for the picture; true when something else is to be said there.
    pub(crate) fn pass_overlap(&mut self, ms: f64) -> bool {
        let overlap = self.stage.overlap.as_mut();
        overlap.is_some_and(|overlap| overlap.groups.pass(ms))
    }

    pub(crate) fn is_overlap_moving(&self) -> bool {
        let overlap = self.stage.overlap.as_ref();
        overlap.is_some_and(|overlap| overlap.groups.is_moving())
    }

    /// What a key means in the picture.
    pub(crate) fn key_of_overlap(&self, key: &str) -> Option<OverlapIntent> {
        let groups = &self.stage.overlap.as_ref()?.groups;
        let mut letters = key.chars();
        let letter = letters.next().filter(|_| letters.next().is_none());
        let node = match letter {
            Some(digit @ '1'..='9') => Some(digit as u8 - b'1'),
            Some(letter @ 'a'..='i') if groups.of_run.is_none() => Some(letter as u8 - b'a'),
            _ => None,
        };
        match key {
            "escape" => Some(OverlapIntent::Close),
            " " => groups
                .is_complete()
                .then(|| OverlapIntent::Part(!groups.is_apart())),
            "arrowright" | "pagedown" => Some(OverlapIntent::Forward),
            "arrowleft" | "pageup" => Some(OverlapIntent::Back),
            _ => {
                let node = node.filter(|node| *node < groups.rule.nodes);
                node.map(|node| OverlapIntent::Pick(NodeId(node)))
            }
        }
    }
}
