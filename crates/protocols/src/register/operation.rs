//! A request that a node coordinates: whom it has asked, and what they have said.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId};

use super::Register;
use super::version::{Item, Version};

/// How far an operation is.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Stage {
    /// Collects R replies: what is the newest version?
    Ask,
    /// Collects W confirmations that this is on disk.
    Store(Item),
    /// The client is answered; late replies still show who is behind (read repair).
    Answered,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Operation {
    pub id: RequestId,
    pub key: Key,
    /// What is to be written; `None` for a read.
    pub value: Option<u32>,
    pub stage: Stage,
    /// Who was asked in this stage, and who has replied.
    pub asked: NodeSet,
    pub replied: NodeSet,
    /// What each node has, as far as it has said so; sorted by node.
    pub told: Vec<(NodeId, Option<Item>)>,
    /// How often replies were late.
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

    /// What its client asked for.
    pub fn command(&self) -> Command {
        let key = self.key;
        match self.value {
            Some(value) => Command::Write { key, value },
            None => Command::Read { key },
        }
    }

    /// How many replies this stage waits for.
    pub fn need(&self, config: &Register) -> u8 {
        match (self.stage, self.value) {
            (Stage::Store(_), _) => config.need_to_write(),
            (_, None) => config.need_to_read(),
            (_, Some(_)) => config.read,
        }
    }

    /// Whom it still waits for.
    pub fn silent(&self) -> NodeSet {
        self.asked.difference(self.replied)
    }

    /// A node says what it has.
    pub fn hear(&mut self, from: NodeId, item: Option<Item>) {
        if self.replied.insert(from) {
            let at = self.told.partition_point(|(node, _)| *node < from);
            self.told.insert(at, (from, item));
        }
    }

    pub fn newest(&self) -> Option<Item> {
        self.told.iter().filter_map(|(_, item)| *item).max()
    }

    /// Who said that it has just this.
    pub fn holders(&self, item: Item) -> NodeSet {
        self.who(|held| held == Some(item.version))
    }

    /// Who said that it has something older than others.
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
