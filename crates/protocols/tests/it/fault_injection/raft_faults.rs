//! Fault sequences that steer Raft towards interleavings that random faults rarely reach.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_protocols::raft::{Raft, ReadMode, Role};
use quorate_sim::action::Action;
use quorate_sim::rng::KeyedRng;
use quorate_test_support::fault_harness::FaultHarness;

/// Written values start here, above those of the random workload, so that every value is unique.
const FIRST_VALUE: u32 = 1_000_000;

fn any_node(harness: &FaultHarness<Raft>, rng: &mut KeyedRng) -> NodeId {
    NodeId(rng.between(0, u64::from(harness.world.protocol.settings.nodes) - 1) as u8)
}

fn run_events(harness: &mut FaultHarness<Raft>, count: u64) {
    for _ in 0..count {
        harness.step();
    }
}

/// Returns the leader with the highest term.
fn leader(harness: &FaultHarness<Raft>) -> Option<NodeId> {
    let nodes = harness.world.nodes.iter().enumerate();
    let leaders = nodes.filter(|(_, node)| matches!(node.volatile.role, Role::Leader(_)));
    let latest = leaders.max_by_key(|(_, node)| node.durable.current_term);
    latest.map(|(i, _)| NodeId(i as u8))
}

/// Changes the membership, transfers leadership or fires an election timer.
pub fn administer(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    let config = harness.world.protocol.settings;
    let (node, other) = (any_node(harness, rng), any_node(harness, rng));
    let voters = [0; 3].map(|_| any_node(harness, rng)).into_iter().collect();
    // A removed node is not notified and keeps starting elections. Without PreVote or leader
    // stickiness it disrupts the cluster, and liveness is not guaranteed.
    let tolerates_removal =
        config.pre_vote || config.check_quorum || config.read_mode == ReadMode::Lease;
    let command = match rng.between(0, if tolerates_removal { 5 } else { 3 }) {
        0 => {
            harness.act(Action::FireTimer { node, timer: 0 });
            return;
        }
        1 => AdminCommand::TransferLeadership(other),
        2 => AdminCommand::AddLearner(other),
        3 => AdminCommand::AddVoter(other),
        4 => AdminCommand::Remove(other),
        _ => AdminCommand::SetVoters(voters),
    };
    let node = leader(harness)
        .filter(|_| rng.bernoulli_permille(500))
        .unwrap_or(node);
    harness.act(Action::Admin { node, command });
}

/// The leader appends an entry that may not be replicated and crashes. One node restarts and
/// another starts an election.
pub fn unstable_leader(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    if let Some(node) = leader(harness) {
        if rng.bernoulli_permille(700) {
            harness.act(Action::Isolate(node));
        }
        let value = FIRST_VALUE + harness.world.steps() as u32;
        harness.act(Action::Request {
            client: ClientId(rng.between(0, 2) as u8),
            node: Some(node),
            command: Command::Write { key: Key(0), value },
            replicas: None,
        });
        run_events(harness, rng.between(0, 15));
        harness.act(Action::Kill(node));
    }
    harness.act(Action::HealAll);
    let restarted = any_node(harness, rng);
    let candidate = any_node(harness, rng);
    harness.act(Action::Restart(restarted));
    harness.act(Action::FireTimer {
        node: candidate,
        timer: 0,
    });
    run_events(harness, rng.between(0, 30));
}

/// Two of five nodes are partitioned away and removed without learning of it. One of them then
/// campaigns in the same term as a remaining node.
fn removed_nodes_campaign(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(harness, rng);
    let [first, second, third, fourth, fifth] = nodes[..] else {
        return;
    };
    harness.heal();
    elect(harness, first);
    harness.act(Action::Partition([fourth, fifth].into_iter().collect()));
    let command = AdminCommand::SetVoters([first, second, third].into_iter().collect());
    harness.act(Action::Admin {
        node: first,
        command,
    });
    run_events(harness, 60);
    harness.act(Action::HealAll);
    for node in [fourth, second] {
        harness.act(Action::FireTimer { node, timer: 0 });
    }
    run_events(harness, rng.between(10, 40));
    write(harness, 0, fourth);
    write(harness, 1, second);
}

pub fn unstable_leader_or_removed_nodes(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    if rng.bernoulli_permille(500) {
        unstable_leader(harness, rng);
    } else {
        removed_nodes_campaign(harness, rng);
    }
}

/// Returns all nodes in random order.
fn shuffled(harness: &FaultHarness<Raft>, rng: &mut KeyedRng) -> Vec<NodeId> {
    let mut nodes: Vec<_> = (0..harness.world.protocol.settings.nodes)
        .map(NodeId)
        .collect();
    for i in (1..nodes.len()).rev() {
        nodes.swap(i, rng.between(0, i as u64) as usize);
    }
    nodes
}

fn write(harness: &mut FaultHarness<Raft>, client: u8, node: NodeId) {
    let value = FIRST_VALUE + harness.world.steps() as u32 * 4 + u32::from(client);
    harness.act(Action::Request {
        client: ClientId(client),
        node: Some(node),
        command: Command::Write { key: Key(0), value },
        replicas: None,
    });
}

fn elect(harness: &mut FaultHarness<Raft>, node: NodeId) {
    harness.act(Action::FireTimer { node, timer: 0 });
    for _ in 0..40 {
        if leader(harness) == Some(node) {
            return;
        }
        harness.step();
    }
}

/// Two nodes campaign in the same term, and a node that voted for one of them restarts.
pub fn competing_candidates(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(harness, rng);
    for node in &nodes[..2] {
        harness.act(Action::FireTimer {
            node: *node,
            timer: 0,
        });
    }
    for _ in 0..20 {
        let voted = harness.world.nodes[nodes[2].index()].durable.voted_for;
        if voted.is_some_and(|candidate| nodes[..2].contains(&candidate)) {
            harness.act(Action::Kill(nodes[2]));
            harness.act(Action::Restart(nodes[2]));
            break;
        }
        harness.step();
    }
    run_events(harness, rng.between(0, 10));
    write(harness, 0, nodes[0]);
    write(harness, 1, nodes[1]);
}

/// A candidate starts another election just after a node has voted for it, and so does that voter.
pub fn impatient_candidate(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(harness, rng);
    let candidate = nodes[0];
    let voter = nodes[1];
    let time_out = |node| Action::FireTimer { node, timer: 0 };
    harness.heal();
    harness.act(time_out(candidate));
    for _ in 0..20 {
        if harness.world.nodes[voter.index()].durable.voted_for == Some(candidate) {
            harness.act(time_out(voter));
            harness.act(time_out(candidate));
            break;
        }
        harness.step();
    }
    run_events(harness, rng.between(0, 10));
    write(harness, 0, candidate);
    write(harness, 1, voter);
}

/// Isolates the leader from its followers, slows its clock and speeds up theirs.
pub fn slow_leader_clock(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    let Some(leader) = leader(harness) else {
        return;
    };
    for node in (0..harness.world.protocol.settings.nodes).map(NodeId) {
        let permille = if node == leader { 1_000 } else { -500 };
        harness.act(Action::Skew { node, permille });
    }
    harness.act(Action::Isolate(leader));
    let key = Key(0);
    for value in 0..4 {
        run_events(harness, rng.between(5, 60));
        let other = any_node(harness, rng);
        let value = FIRST_VALUE + value + harness.world.steps() as u32 * 8;
        for (client, node, command) in [
            (0, other, Command::Write { key, value }),
            (1, leader, Command::Read { key }),
        ] {
            let client = ClientId(client);
            let node = Some(node);
            harness.act(Action::Request {
                client,
                node,
                command,
                replicas: None,
            });
        }
    }
    harness.act(Action::HealAll);
}

/// Makes two leaders change the membership concurrently. Node `first` is elected, is isolated, and
/// removes `second`. Node `second` is then elected and, together with `third`, removes `first`.
/// Finally, `first` campaigns again and can win with the vote of the fourth node.
pub fn early_membership_change(harness: &mut FaultHarness<Raft>, rng: &mut KeyedRng) {
    let nodes = shuffled(harness, rng);
    let [first, second, third, _] = nodes[..] else {
        return;
    };
    harness.heal();
    elect(harness, first);
    harness.act(Action::Isolate(first));
    let command = AdminCommand::Remove(second);
    harness.act(Action::Admin {
        node: first,
        command,
    });
    elect(harness, second);
    harness.act(Action::HealAll);
    harness.act(Action::Partition([second, third].into_iter().collect()));
    let command = AdminCommand::Remove(first);
    harness.act(Action::Admin {
        node: second,
        command,
    });
    run_events(harness, rng.between(0, 60));
    let other_candidate = if rng.bernoulli_permille(500) {
        second
    } else {
        third
    };
    harness.act(Action::FireTimer {
        node: first,
        timer: 0,
    });
    harness.act(Action::FireTimer {
        node: other_candidate,
        timer: 0,
    });
    run_events(harness, rng.between(20, 60));
    write(harness, 0, first);
    write(harness, 1, second);
}
