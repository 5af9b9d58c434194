//! Fault sequences that steer Raft towards interleavings that random faults rarely reach.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_protocols::raft::{Raft, ReadMode, Role};
use quorate_sim::action::Action;
use quorate_sim::rng::KeyedRng;
use quorate_test_support::chaos::Chaos;

/// Written values start here, above those of the random workload, so that every value is unique.
const FIRST_VALUE: u32 = 1_000_000;

fn any_node(chaos: &Chaos<Raft>, rng: &mut KeyedRng) -> NodeId {
    NodeId(rng.between(0, u64::from(chaos.world.protocol.0.nodes) - 1) as u8)
}

fn run_events(chaos: &mut Chaos<Raft>, count: u64) {
    for _ in 0..count {
        chaos.step();
    }
}

/// Returns the leader with the highest term.
fn leader(chaos: &Chaos<Raft>) -> Option<NodeId> {
    let nodes = chaos.world.nodes.iter().enumerate();
    let leaders = nodes.filter(|(_, node)| matches!(node.volatile.role, Role::Leader(_)));
    let latest = leaders.max_by_key(|(_, node)| node.durable.current_term);
    latest.map(|(i, _)| NodeId(i as u8))
}

/// Changes the membership, transfers leadership or fires an election timer.
pub fn administer(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    let config = chaos.world.protocol.0;
    let (node, other) = (any_node(chaos, rng), any_node(chaos, rng));
    let voters = [0; 3].map(|_| any_node(chaos, rng)).into_iter().collect();
    // A removed node is not notified and keeps starting elections. Without PreVote or leader
    // stickiness it disrupts the cluster, and liveness is not guaranteed.
    let tolerates_removal =
        config.pre_vote || config.check_quorum || config.read_mode == ReadMode::Lease;
    let command = match rng.between(0, if tolerates_removal { 5 } else { 3 }) {
        0 => {
            chaos.act(Action::FireTimer { node, timer: 0 });
            return;
        }
        1 => AdminCommand::TransferLeadership(other),
        2 => AdminCommand::AddLearner(other),
        3 => AdminCommand::AddVoter(other),
        4 => AdminCommand::Remove(other),
        _ => AdminCommand::SetVoters(voters),
    };
    let node = leader(chaos)
        .filter(|_| rng.bernoulli_permille(500))
        .unwrap_or(node);
    chaos.act(Action::Admin { node, command });
}

/// The leader appends an entry that may not be replicated and crashes. One node restarts and
/// another starts an election.
pub fn unstable_leader(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    if let Some(node) = leader(chaos) {
        if rng.bernoulli_permille(700) {
            chaos.act(Action::Isolate(node));
        }
        let value = FIRST_VALUE + chaos.world.steps() as u32;
        chaos.act(Action::Request {
            client: ClientId(rng.between(0, 2) as u8),
            node: Some(node),
            command: Command::Write { key: Key(0), value },
        });
        run_events(chaos, rng.between(0, 15));
        chaos.act(Action::Kill(node));
    }
    chaos.act(Action::HealAll);
    let (restarted, candidate) = (any_node(chaos, rng), any_node(chaos, rng));
    chaos.act(Action::Restart(restarted));
    chaos.act(Action::FireTimer {
        node: candidate,
        timer: 0,
    });
    run_events(chaos, rng.between(0, 30));
}

/// Two of five nodes are partitioned away and removed without learning of it. One of them then
/// campaigns in the same term as a remaining node.
fn removed_nodes_campaign(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(chaos, rng);
    let [first, second, third, fourth, fifth] = nodes[..] else {
        return;
    };
    chaos.heal();
    elect(chaos, first);
    chaos.act(Action::Partition([fourth, fifth].into_iter().collect()));
    let command = AdminCommand::SetVoters([first, second, third].into_iter().collect());
    chaos.act(Action::Admin {
        node: first,
        command,
    });
    run_events(chaos, 60);
    chaos.act(Action::HealAll);
    for node in [fourth, second] {
        chaos.act(Action::FireTimer { node, timer: 0 });
    }
    run_events(chaos, rng.between(10, 40));
    write(chaos, 0, fourth);
    write(chaos, 1, second);
}

pub fn unstable_leader_or_removed_nodes(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    if rng.bernoulli_permille(500) {
        unstable_leader(chaos, rng);
    } else {
        removed_nodes_campaign(chaos, rng);
    }
}

/// Returns all nodes in random order.
fn shuffled(chaos: &Chaos<Raft>, rng: &mut KeyedRng) -> Vec<NodeId> {
    let mut nodes: Vec<_> = (0..chaos.world.protocol.0.nodes).map(NodeId).collect();
    for i in (1..nodes.len()).rev() {
        nodes.swap(i, rng.between(0, i as u64) as usize);
    }
    nodes
}

fn write(chaos: &mut Chaos<Raft>, client: u8, node: NodeId) {
    let value = FIRST_VALUE + chaos.world.steps() as u32 * 4 + u32::from(client);
    chaos.act(Action::Request {
        client: ClientId(client),
        node: Some(node),
        command: Command::Write { key: Key(0), value },
    });
}

fn elect(chaos: &mut Chaos<Raft>, node: NodeId) {
    chaos.act(Action::FireTimer { node, timer: 0 });
    for _ in 0..40 {
        if leader(chaos) == Some(node) {
            return;
        }
        chaos.step();
    }
}

/// Two nodes campaign in the same term, and a node that voted for one of them restarts.
pub fn competing_candidates(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(chaos, rng);
    for node in &nodes[..2] {
        chaos.act(Action::FireTimer {
            node: *node,
            timer: 0,
        });
    }
    for _ in 0..20 {
        let voted = chaos.world.nodes[nodes[2].index()].durable.voted_for;
        if voted.is_some_and(|candidate| nodes[..2].contains(&candidate)) {
            chaos.act(Action::Kill(nodes[2]));
            chaos.act(Action::Restart(nodes[2]));
            break;
        }
        chaos.step();
    }
    run_events(chaos, rng.between(0, 10));
    write(chaos, 0, nodes[0]);
    write(chaos, 1, nodes[1]);
}

/// Isolates the leader from its followers, slows its clock and speeds up theirs.
pub fn slow_leader_clock(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    let Some(leader) = leader(chaos) else { return };
    for node in (0..chaos.world.protocol.0.nodes).map(NodeId) {
        let permille = if node == leader { 1_000 } else { -500 };
        chaos.act(Action::Skew { node, permille });
    }
    chaos.act(Action::Isolate(leader));
    let key = Key(0);
    for value in 0..4 {
        run_events(chaos, rng.between(5, 60));
        let other = any_node(chaos, rng);
        let value = FIRST_VALUE + value + chaos.world.steps() as u32 * 8;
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

/// Makes two leaders change the membership concurrently. Node `first` is elected, is isolated, and
/// removes `second`. Node `second` is then elected and, together with `third`, removes `first`.
/// Finally, `first` campaigns again and can win with the vote of the fourth node.
pub fn early_membership_change(chaos: &mut Chaos<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(chaos, rng);
    let [first, second, third, _] = nodes[..] else {
        return;
    };
    chaos.heal();
    elect(chaos, first);
    chaos.act(Action::Isolate(first));
    let command = AdminCommand::Remove(second);
    chaos.act(Action::Admin {
        node: first,
        command,
    });
    elect(chaos, second);
    chaos.act(Action::HealAll);
    chaos.act(Action::Partition([second, third].into_iter().collect()));
    let command = AdminCommand::Remove(first);
    chaos.act(Action::Admin {
        node: second,
        command,
    });
    run_events(chaos, rng.between(0, 60));
    let other_candidate = if rng.bernoulli_permille(500) {
        second
    } else {
        third
    };
    chaos.act(Action::FireTimer {
        node: first,
        timer: 0,
    });
    chaos.act(Action::FireTimer {
        node: other_candidate,
        timer: 0,
    });
    run_events(chaos, rng.between(20, 60));
    write(chaos, 0, first);
    write(chaos, 1, second);
}
