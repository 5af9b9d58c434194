//! Compares the sides of a partition with what the simulated network delivers.

use quorate_core::ids::{ClientId, NodeId};
use quorate_sim::action::Action;
use quorate_test_support::{open_scenario, scenario_with};
use quorate_view::stage::cluster_view;

use crate::write_status::act;

/// The links between three brokers and their controller, which can join two sides.
const LINKS: [(u8, u8); 6] = [(0, 1), (0, 2), (0, 3), (1, 2), (1, 3), (2, 3)];

#[test]
fn client_belongs_to_a_side_if_and_only_if_it_reaches_no_other() {
    let mut scenario = scenario_with("kafka_isr", &[("nodes", "3")]);
    scenario.schedule.clear();
    let client = ClientId(0);
    let node = NodeId(0);
    for cuts in 0..1 << LINKS.len() {
        let mut run = open_scenario(&scenario);
        act(&mut run, Action::PlaceClient { client, node });
        for (bit, (a, b)) in LINKS.into_iter().enumerate() {
            if cuts & (1 << bit) != 0 {
                let from = NodeId(a).into();
                let to = NodeId(b).into();
                let both = true;
                act(&mut run, Action::Cut { from, to, both });
            }
        }
        let cluster = cluster_view(&run);
        let reachable = cluster.clients[client.index()].reachable;
        for side in &cluster.sides {
            assert_eq!(
                side.contains(client.into()),
                reachable.difference(side.nodes).is_empty(),
                "cuts {cuts:06b}: the client reaches {reachable:?}, with {side:?}"
            );
        }
    }
}
