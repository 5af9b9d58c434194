//! Membership changes.

use super::*;

#[test]
fn joint_quorum_needs_both_majorities() {
    let members = Membership {
        voters: node_set(&[0, 1, 2]),
        new_voters: node_set(&[2, 3, 4]),
        learners: NodeSet::EMPTY,
    };
    let table: [(&[u8], bool); 6] = [
        (&[0, 1], false),
        (&[3, 4], false),
        (&[0, 1, 3], false),
        (&[1, 2], false),
        (&[1, 2, 3], true),
        (&[0, 1, 3, 4], true),
    ];
    for (voters, is_quorum) in table {
        assert_eq!(members.is_quorum(node_set(voters)), is_quorum, "{voters:?}");
    }
}

/// Dissertation §4.3: joint consensus changes the voters from {0, 1, 2} to {2, 3, 4}.
#[test]
fn members_change_through_a_joint_configuration() {
    let mut cluster = TestCluster::new(Config {
        voters: 3,
        reconfig_mode: ReconfigMode::Joint,
        ..Config::with_nodes(5)
    });
    cluster.elect(0, &ALL_FIVE_NODES);
    let voters = node_set(&[2, 3, 4]);
    cluster.step(0, Input::Admin(AdminCommand::SetVoters(voters)));
    // The new nodes join as learners, then the joint configuration applies, and finally the new one
    // does, which removes the leader.
    cluster.deliver(&[0, 1, 2]);
    let members = |cluster: &TestCluster, node: usize| *cluster.nodes[node].durable.log.members();
    assert_eq!(members(&cluster, 0).learners, node_set(&[3, 4]));
    for _ in 0..3 {
        cluster.fire_timer(0, Timer::Heartbeat);
        cluster.deliver(&[0, 1, 2, 3]);
    }
    assert_eq!(
        members(&cluster, 0).voters,
        node_set(&[0, 1, 2]),
        "node 4 has not caught up"
    );
    for _ in 0..4 {
        cluster.fire_timer(0, Timer::Heartbeat);
        cluster.deliver(&[0, 3, 4]);
    }
    assert!(
        members(&cluster, 0).is_joint(),
        "nodes 0, 3 and 4 are not a majority of the old voters"
    );
    for _ in 0..4 {
        cluster.fire_timer(0, Timer::Heartbeat);
        cluster.deliver(&ALL_FIVE_NODES);
    }
    assert_eq!(members(&cluster, 2).voters, voters);
    assert!(!cluster.is_leader(0), "the removed leader steps down");
    cluster.elect(2, &[2, 3, 4]);
}

/// Dissertation §4.1, with the correction that Ongaro posted to the raft-dev list in 2015.
#[test]
fn membership_change_waits_for_commit_in_current_term() {
    for early_reconfig in [false, true] {
        let defects = Defects {
            early_reconfig,
            ..Defects::default()
        };
        let mut cluster = TestCluster::new(Config {
            defects,
            ..Config::with_nodes(4)
        });
        let nodes = [0, 1, 2, 3];
        cluster.fire_timer(0, Timer::Election);
        while !cluster.is_leader(0) {
            let (from, to, message) = cluster
                .in_flight
                .pop_front()
                .expect("messages remain until the election is won");
            cluster.step(to.0, Input::Message { from, message });
        }
        cluster.in_flight.clear();
        cluster.step(0, Input::Admin(AdminCommand::Remove(NodeId(1))));
        let voters = cluster.nodes[0].durable.log.members().voters;
        assert_eq!(voters.len(), if early_reconfig { 3 } else { 4 });
        for _ in 0..2 {
            cluster.fire_timer(0, Timer::Heartbeat);
            cluster.deliver(&nodes);
        }
        assert_eq!(
            cluster.nodes[0].durable.log.members().voters,
            node_set(&[0, 2, 3])
        );
    }
}
