//! Checks the stage throughout the partition demo, at several cluster sizes and in both layouts.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_session::input::commands::heal_all;
use quorate_session::{Intent, Session};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::tier;

use super::screens::{Screen, ScreenCallback, advance_frame, open_with_query};

const PROTOCOLS: [&str; 4] = ["vote", "raft", "paxos", "register"];
pub const CLUSTER_SIZES: [u8; 4] = [3, 7, 15, 31];
const FRAMES_PER_SCREEN: usize = 25;
/// Enough for the outcome of a write to appear, or for the nodes to converge after healing.
const SCREENS_PER_STEP: usize = 12;

/// Plays the demo for each protocol and cluster size.
pub fn visit_demos(cluster_sizes: &[u8], on_screen: ScreenCallback) {
    for protocol in &PROTOCOLS[..tier::quick_or_soak(2, PROTOCOLS.len())] {
        for &node_count in cluster_sizes {
            let first_nodes = NodeSet::all(node_count / 2);
            visit_demo(protocol, node_count, first_nodes, on_screen);
            // With the leader on the other side, several nodes of the minority become candidates.
            if node_count <= tier::quick_or_soak(7, 31) {
                let last_nodes = (node_count / 2 + 1..node_count).map(NodeId).collect();
                visit_demo(protocol, node_count, last_nodes, on_screen);
            }
        }
    }
}

fn visit_demo(
    protocol: &'static str,
    node_count: u8,
    minority: NodeSet,
    on_screen: ScreenCallback,
) {
    let mut session = open_with_query(&[("view", "explore")]);
    session.update(Intent::OpenSandbox(protocol));
    let mut step = |session: &mut Session, name: &str, intent: Intent| {
        session.update(intent);
        let name = format!("{protocol}, {node_count} nodes, minority {minority:?}, {name}");
        watch(session, &name, on_screen);
    };
    step(
        &mut session,
        "ready",
        Intent::SetParam("nodes", node_count.into()),
    );
    step(&mut session, "write", Intent::Write(ClientId(0)));
    step(
        &mut session,
        "partition",
        Intent::ApplyAction(Action::Partition(minority)),
    );
    step(&mut session, "write by A", Intent::Write(ClientId(0)));
    step(&mut session, "write by B", Intent::Write(ClientId(1)));
    let heal = Intent::ApplyActions(heal_all(&session.active_run().panels.cluster));
    step(&mut session, "heal", heal);
}

fn watch(session: &mut Session, name: &str, on_screen: ScreenCallback) {
    for _ in 0..SCREENS_PER_STEP {
        for _ in 0..FRAMES_PER_SCREEN {
            advance_frame(session);
        }
        for layout in [LayoutName::Ring, LayoutName::Chart] {
            session.update(Intent::Layout(layout));
            on_screen(&Screen {
                name: format!("{name}, {layout:?}"),
                session,
            });
        }
    }
}
