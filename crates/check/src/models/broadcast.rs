//! Bracha's reliable broadcast with one Byzantine node, which may send either of two values to any
//! node in any order. All properties hold with four nodes, but not with three.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Decree, Key, RequestId};
use quorate_protocols::bracha::{Broadcast, Broken, Message, Word};
use quorate_protocols::{PropertyId, Protocol};

use crate::cluster::Cluster;
use crate::cluster::budgets::Budgets;
use crate::cluster::scripted_clients::Planned;

/// Returns the model with four nodes, or three if the rule on cluster size is disabled. Node 0 is
/// the sender.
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
