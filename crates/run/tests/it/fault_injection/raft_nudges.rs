//! Fault sequences that steer Raft towards interleavings that random faults rarely reach.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key, Order};
use quorate_protocols::raft::{Raft, Reads, Role};
use quorate_sim::action::Action;
use quorate_sim::rng::Draw;
use quorate_test_support::chaos::Chaos;

fn any_node(chaos: &Chaos<Raft>, draw: &mut Draw) -> NodeId {
    NodeId(draw.between(0, u64::from(chaos.world.protocol.0.nodes) - 1) as u8)
}

/// Returns the leader with the highest term.
fn leader(chaos: &Chaos<Raft>) -> Option<NodeId> {
    let nodes = chaos.world.nodes.iter().enumerate();
    let leaders = nodes.filter(|(_, node)| matches!(node.volatile.role, Role::Leader(_)));
    let latest = leaders.max_by_key(|(_, node)| node.durable.term);
    latest.map(|(i, _)| NodeId(i as u8))
}

/// Changes the membership, transfers leadership or fires an election timer.
pub fn administer(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    let config = chaos.world.protocol.0;
    let (node, other) = (any_node(chaos, draw), any_node(chaos, draw));
    let set = [0; 3].map(|_| any_node(chaos, draw)).into_iter().collect();
    // A removed node is not notified and keeps starting elections. Without PreVote or leader
    // stickiness it disrupts the cluster, and liveness is not guaranteed.
    let tolerates_removal = config.pre_vote || config.check_quorum || config.reads == Reads::Lease;
    let order = match draw.between(0, if tolerates_removal { 5 } else { 3 }) {
        0 => {
            chaos.act(Action::Ring { node, timer: 0 });
            return;
        }
        1 => Order::HandOver(other),
        2 => Order::AddLearner(other),
        3 => Order::AddVoter(other),
        4 => Order::Remove(other),
        _ => Order::Voters(set),
    };
    let node = leader(chaos).filter(|_| draw.permille(500)).unwrap_or(node);
    chaos.act(Action::Order { node, order });
}

/// The leader appends an entry that may not be replicated and crashes. One node restarts and
/// another starts an election.
pub fn unstable_leader(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    if let Some(node) = leader(chaos) {
        if draw.permille(700) {
            chaos.act(Action::Isolate(node));
        }
        let value = 1_000_000 + chaos.world.steps() as u32;
        chaos.act(Action::Request {
            client: ClientId(draw.between(0, 2) as u8),
            node: Some(node),
            command: Command::Write { key: Key(0), value },
        });
        for _ in 0..draw.between(0, 15) {
            chaos.step();
        }
        chaos.act(Action::Kill(node));
    }
    chaos.act(Action::HealAll);
    let (back, next) = (any_node(chaos, draw), any_node(chaos, draw));
    chaos.act(Action::Restart(back));
    chaos.act(Action::Ring {
        node: next,
        timer: 0,
    });
    for _ in 0..draw.between(0, 30) {
        chaos.step();
    }
}

/// Two of five nodes are partitioned away and removed without learning of it. One of them then
/// campaigns in the same term as a remaining node.
fn outvoted(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    let nodes = shuffled(chaos, draw);
    let [one, two, three, four, five] = nodes[..] else {
        return;
    };
    chaos.heal();
    elect(chaos, one);
    chaos.act(Action::Split([four, five].into_iter().collect()));
    let order = Order::Voters([one, two, three].into_iter().collect());
    chaos.act(Action::Order { node: one, order });
    for _ in 0..60 {
        chaos.step();
    }
    chaos.act(Action::HealAll);
    for node in [four, two] {
        chaos.act(Action::Ring { node, timer: 0 });
    }
    for _ in 0..draw.between(10, 40) {
        chaos.step();
    }
    write(chaos, 0, four);
    write(chaos, 1, two);
}

pub fn unstable_or_outvoted(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    if draw.permille(500) {
        unstable_leader(chaos, draw);
    } else {
        outvoted(chaos, draw);
    }
}

/// Returns all nodes in random order.
fn shuffled(chaos: &Chaos<Raft>, draw: &mut Draw) -> Vec<NodeId> {
    let mut nodes: Vec<_> = (0..chaos.world.protocol.0.nodes).map(NodeId).collect();
    for i in (1..nodes.len()).rev() {
        nodes.swap(i, draw.between(0, i as u64) as usize);
    }
    nodes
}

fn write(chaos: &mut Chaos<Raft>, client: u8, node: NodeId) {
    let value = 1_000_000 + chaos.world.steps() as u32 * 4 + u32::from(client);
    chaos.act(Action::Request {
        client: ClientId(client),
        node: Some(node),
        command: Command::Write { key: Key(0), value },
    });
}

fn elect(chaos: &mut Chaos<Raft>, node: NodeId) {
    chaos.act(Action::Ring { node, timer: 0 });
    for _ in 0..40 {
        if leader(chaos) == Some(node) {
            return;
        }
        chaos.step();
    }
}

/// Two nodes campaign in the same term, and a node that voted for one of them restarts.
pub fn competing_candidates(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    let nodes = shuffled(chaos, draw);
    for node in &nodes[..2] {
        chaos.act(Action::Ring {
            node: *node,
            timer: 0,
        });
    }
    for _ in 0..20 {
        let voted = chaos.world.nodes[nodes[2].index()].durable.voted_for;
        if voted.is_some_and(|one| nodes[..2].contains(&one)) {
            chaos.act(Action::Kill(nodes[2]));
            chaos.act(Action::Restart(nodes[2]));
            break;
        }
        chaos.step();
    }
    for _ in 0..draw.between(0, 10) {
        chaos.step();
    }
    write(chaos, 0, nodes[0]);
    write(chaos, 1, nodes[1]);
}

/// Isolates the leader from its followers, slows its clock and speeds up theirs.
pub fn slow_leader_clock(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    let Some(leader) = leader(chaos) else { return };
    for node in (0..chaos.world.protocol.0.nodes).map(NodeId) {
        let permille = if node == leader { 1_000 } else { -500 };
        chaos.act(Action::Skew { node, permille });
    }
    chaos.act(Action::Isolate(leader));
    let key = Key(0);
    for value in 0..4 {
        for _ in 0..draw.between(5, 60) {
            chaos.step();
        }
        let other = any_node(chaos, draw);
        let value = 1_000_000 + value + chaos.world.steps() as u32 * 8;
        for (client, node, command) in [
            (0, other, Command::Write { key, value }),
            (1, leader, Command::Read { key }),
        ] {
            let client = ClientId(client);
            let node = Some(node);
            chaos.act(Action::Request {
                client,
                node,
                command,
            });
        }
    }
    chaos.act(Action::HealAll);
}

/// An isolated new leader removes a node. That node is elected and, with a third node, removes the
/// first. The first then obtains the fourth node's vote.
pub fn early_membership_change(chaos: &mut Chaos<Raft>, draw: &mut Draw) {
    let nodes = shuffled(chaos, draw);
    let [one, two, three, _] = nodes[..] else {
        return;
    };
    chaos.heal();
    elect(chaos, one);
    chaos.act(Action::Isolate(one));
    let order = Order::Remove(two);
    chaos.act(Action::Order { node: one, order });
    elect(chaos, two);
    chaos.act(Action::HealAll);
    chaos.act(Action::Split([two, three].into_iter().collect()));
    let order = Order::Remove(one);
    chaos.act(Action::Order { node: two, order });
    for _ in 0..draw.between(0, 60) {
        chaos.step();
    }
    let rival = if draw.permille(500) { two } else { three };
    chaos.act(Action::Ring {
        node: one,
        timer: 0,
    });
    chaos.act(Action::Ring {
        node: rival,
        timer: 0,
    });
    for _ in 0..draw.between(20, 60) {
        chaos.step();
    }
    write(chaos, 0, one);
    write(chaos, 1, two);
}
