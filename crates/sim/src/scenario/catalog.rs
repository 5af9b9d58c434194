//! The scenarios that come with the page.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros};
use quorate_core::key;
use quorate_core::op::{Command, Key};
use quorate_protocols::params::{ParamValue, Params};

use super::file::ScenarioFile;
use super::parse::built_in;
use super::{Clients, NetworkSettings, Scenario, VERSION};
use crate::action::{Action, Intervention};

/// What the page shows when it is opened: five nodes, one client, one value to commit.
pub fn opening() -> Scenario {
    Scenario {
        plan: vec![write_at(60, 7)],
        ..vote("coordinator", 5)
    }
}

/// A majority vote among this many nodes, with no request yet.
pub fn vote(mode: &str, nodes: u32) -> Scenario {
    let params = [
        ("mode".to_owned(), ParamValue::Word(mode.to_owned())),
        ("nodes".to_owned(), ParamValue::Number(nodes)),
    ];
    Scenario {
        version: VERSION,
        protocol: "vote".to_owned(),
        params: params.into_iter().collect(),
        broken_rules: Vec::new(),
        seed: 7,
        network: NetworkSettings::default(),
        clients: Clients::default(),
        plan: Vec::new(),
    }
}

/// A protocol as it is by default, with one write.
pub fn plain(protocol: &str) -> Scenario {
    if protocol == "own" {
        return first_program();
    }
    Scenario {
        protocol: protocol.to_owned(),
        params: Params::new(),
        ..opening()
    }
}

/// To a program that somebody writes there are two clients: one sees what the other has done.
fn first_program() -> Scenario {
    let read = Action::Request {
        client: ClientId(1),
        node: None,
        command: Command::Read { key: Key(0) },
    };
    let read = Intervention {
        at: Micros::from_millis(400),
        action: read,
    };
    Scenario {
        protocol: "own".to_owned(),
        params: Params::new(),
        clients: Clients {
            count: 2,
            ..Clients::default()
        },
        plan: vec![write_at(60, 7), read],
        ..opening()
    }
}

/// What is offered of a protocol before anything has gone wrong in it: the keys of a name and of a few
/// words. The vote can be organised in three ways, which are told apart.
pub fn plain_offers(protocol: &'static str) -> Vec<(&'static str, [TextKey; 2], Scenario)> {
    if protocol != "vote" {
        let words = [key!("offer.plain.name"), key!("offer.plain")];
        return vec![(protocol, words, plain(protocol))];
    }
    let vote = |mode, words| {
        let plan = opening().plan;
        (
            mode,
            words,
            Scenario {
                plan,
                ..vote(mode, 5)
            },
        )
    };
    vec![
        vote(
            "coordinator",
            [key!("vote.mode.coordinator"), key!("offer.coordinator")],
        ),
        vote("peer", [key!("vote.mode.peer"), key!("offer.peer")]),
        vote(
            "leaderless",
            [key!("vote.mode.leaderless"), key!("offer.leaderless")],
        ),
    ]
}

/// Client A asks for `x = value` at this many milliseconds.
pub fn write_at(millis: u64, value: u32) -> Intervention {
    let command = Command::Write { key: Key(0), value };
    let action = Action::Request {
        client: ClientId(0),
        node: None,
        command,
    };
    Intervention {
        at: Micros::from_millis(millis),
        action,
    }
}

/// A scenario that comes with the page: a file of `static/scenarios`, by its name.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    pub id: &'static str,
    text: &'static str,
}

/// All of them. The build lists the folder: a file that is put there is on offer.
pub const ENTRIES: &[Entry] = include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));

/// The scenario of this name.
pub fn named(id: &str) -> Option<Scenario> {
    let entry = ENTRIES.iter().find(|entry| entry.id == id)?;
    Some(entry.scenario())
}

impl Entry {
    pub fn file(&self) -> ScenarioFile {
        built_in(self.id, self.text)
    }

    pub fn scenario(&self) -> Scenario {
        self.file().scenario()
    }
}
