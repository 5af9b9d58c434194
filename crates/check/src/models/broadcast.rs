//! Reliable broadcast with one node that says anything to anybody: each of two values as often and in
//! whatever order it likes. With four nodes no promise breaks, and with three it does.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Decree, Key, RequestId};
use quorate_protocols::bracha::{Broadcast, Broken, Message, Word};
use quorate_protocols::{PropertyId, Protocol};

use crate::cluster::Cluster;
use crate::cluster::budgets::Budgets;
use crate::cluster::scripted_clients::Planned;

/// Four nodes, or three where that rule is broken. The first is the sender.
pub fn model(broken: Broken, liar: NodeId) -> Cluster<Broadcast, Planned> {
    let (f, lies) = (1, false);
    let protocol = Broadcast { f, broken, lies };
    let sender = protocol.sender(0);
    let client = ClientId(0);
    let write = |value| Command::Write { key: Key(0), value };
    let clients = Planned {
        nodes: protocol.size(),
        contacts: vec![sender],
        answers_needed: protocol.capabilities().replies_needed,
        refuses_for_all: protocol.capabilities().rejection_is_final,
        may_double: false,
        scripts: vec![vec![(write(1), None)]],
        choose_when: false,
    };
    let first = protocol.first_word(liar, 0);
    let mut says = Vec::new();
    for command in [write(1), write(2)] {
        let request = Some(RequestId { client, number: 1 });
        let decree = Decree { request, command };
        says.extend([first, Word::Ready].map(|word| Message::Says {
            word,
            slot: 0,
            decree,
        }));
    }
    let promises = [
        PropertyId::Agreement,
        PropertyId::Converges,
        PropertyId::Commits,
    ];
    Cluster::new(protocol, clients, Budgets::NONE, &promises).with_liar(liar, &says)
}
