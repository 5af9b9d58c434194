//! The state of a read or write in progress at its coordinator.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId};

use super::Register;
use super::version::{Item, Version};

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Stage {
    /// Collecting R replies to find the newest version.
    Ask,
    /// Collecting W acknowledgments that the value has been persisted.
    Store(Item),
    /// The client has been answered, but late replies can still trigger read repair.
    Answered,
}

/// A client request that this node coordinates.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Operation {
    pub id: RequestId,
    pub key: Key,
    /// The value to write, or `None` for a read.
    pub value: Option<u32>,
    pub stage: Stage,
    /// The nodes contacted in the current phase.
    pub asked: NodeSet,
    /// The nodes that have replied in the current phase.
    pub replied: NodeSet,
    /// The replies of the query phase, sorted by node.
    pub told: Vec<(NodeId, Option<Item>)>,
    /// The number of timeouts so far.
    pub tries: u8,
}

impl Operation {
    pub fn new(id: RequestId, key: Key, value: Option<u32>) -> Operation {
        Operation {
            id,
            key,
            value,
            stage: Stage::Ask,
            asked: NodeSet::EMPTY,
            replied: NodeSet::EMPTY,
            told: Vec::new(),
            tries: 0,
        }
    }

    pub fn command(&self) -> Command {
        let key = self.key;
        match self.value {
            Some(value) => Command::Write { key, value },
            None => Command::Read { key },
        }
    }

    /// Returns the number of replies that the current phase needs.
    pub fn need(&self, config: &Register) -> u8 {
        match (self.stage, self.value) {
            (Stage::Store(_), _) => config.need_to_write(),
            (_, None) => config.need_to_read(),
            (_, Some(_)) => config.read,
        }
    }

    /// Returns the contacted nodes that have not replied.
    pub fn silent(&self) -> NodeSet {
        self.asked.difference(self.replied)
    }

    /// Records a reply in the query phase, ignoring duplicates.
    pub fn hear(&mut self, from: NodeId, item: Option<Item>) {
        if self.replied.insert(from) {
            let at = self.told.partition_point(|(node, _)| *node < from);
            self.told.insert(at, (from, item));
        }
    }

    pub fn newest(&self) -> Option<Item> {
        self.told.iter().filter_map(|(_, item)| *item).max()
    }

    /// Returns the nodes that reported exactly this version.
    pub fn holders(&self, item: Item) -> NodeSet {
        self.who(|held| held == Some(item.version))
    }

    /// Returns the nodes that reported an older version than the newest one seen.
    pub fn behind(&self) -> NodeSet {
        let newest = self.newest().map(|item| item.version);
        self.who(|held| held < newest)
    }

    fn who(&self, is: impl Fn(Option<Version>) -> bool) -> NodeSet {
        let told = self.told.iter();
        told.filter(|(_, item)| is(item.map(|item| item.version)))
            .map(|(node, _)| *node)
            .collect()
    }
}
