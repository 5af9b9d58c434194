//! Compares the fill of each node with the tallies and with the node's own state.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::host::NodeStatus;
use quorate_test_support::{all_scenarios, millis, open_scenario};
use quorate_view::stage::count::{Count, Hue};
use quorate_view::stage::{ClusterView, NodeFill, cluster_view};

use crate::flow::settled_run;
use crate::write_status::{request_at, wait, write_command};

const MAX_STEPS: usize = 400;

/// Returns the counts that a ring shows, and those that the flowcharts show.
fn shown_counts(cluster: &ClusterView) -> [Vec<&Count>; 2] {
    let beside_nodes = cluster.counts_beside_nodes().into_iter();
    let charts = (0..cluster.sides.len()).filter_map(|side| cluster.chart(side));
    [
        beside_nodes.map(|(_, count)| count).collect(),
        charts
            .filter_map(|chart| chart.count.count(cluster))
            .collect(),
    ]
}

/// Checks the fill of every node, and returns the number of solid ones.
fn check_fills(cluster: &ClusterView, counts: &[&Count], context: &str) -> usize {
    let mut solid = 0;
    for node in cluster.nodes.iter().filter(|it| it.standing.is_member()) {
        let fill = cluster.node_look(node, counts).fill;
        let case = || format!("{context}: {:?} is {fill:?}", node.id);
        assert_eq!(
            fill == NodeFill::Down,
            node.status == NodeStatus::Down,
            "{}",
            case()
        );
        if let NodeFill::Counted(hue) | NodeFill::Outdated(hue) = fill {
            let has_vote = |it: &&Count| it.hue == hue && it.attempt.tally.yes.contains(node.id);
            assert!(counts.iter().any(has_vote), "{} without a vote", case());
            solid += 1;
        }
        let is_green = matches!(
            fill,
            NodeFill::Counted(Hue::Committed) | NodeFill::Uncounted(Hue::Committed)
        );
        assert!(
            !(is_green && node.labels.is_undecided()),
            "{} too early",
            case()
        );
    }
    solid
}

#[test]
fn fill_follows_from_the_votes_and_from_what_the_node_knows() {
    for protocol in ["vote", "raft", "paxos", "register"] {
        let scenarios = all_scenarios()
            .iter()
            .map(|entry| (entry.id, entry.scenario()));
        let mut solid = 0;
        for (id, scenario) in scenarios
            .filter(|(_, it)| &*it.protocol == protocol)
            .take(6)
        {
            let mut run = open_scenario(&scenario);
            for step in 0..MAX_STEPS {
                run.step_forward();
                let cluster = cluster_view(&run);
                for counts in shown_counts(&cluster) {
                    solid += check_fills(&cluster, &counts, &format!("{id}, step {step}"));
                }
                if run.position().at > millis(10_000) {
                    break;
                }
            }
        }
        assert!(solid > 0, "{protocol}");
    }
}

#[test]
fn committed_vote_of_five_has_three_solid_nodes_and_two_pale_ones() {
    for mode in ["coordinator", "leaderless"] {
        let mut run = settled_run("vote", &[("mode", mode), ("nodes", "5")]);
        let collector = run.newest_leader().unwrap_or(NodeId(0));
        request_at(&mut run, ClientId(0), collector.0, write_command(7));
        wait(&mut run, 1_000);
        let cluster = cluster_view(&run);
        for counts in shown_counts(&cluster) {
            let remarks_of = |fill| {
                let looks = cluster
                    .nodes
                    .iter()
                    .map(|it| cluster.node_look(it, &counts));
                let remarks = looks
                    .filter(|look| look.fill == fill)
                    .map(|look| look.remark);
                Vec::from_iter(
                    remarks.map(|it| it.first().map_or_default(|it| render(it, Lang::En))),
                )
            };
            assert_eq!(
                remarks_of(NodeFill::Counted(Hue::Committed)),
                [""; 3],
                "{mode}"
            );
            assert_eq!(
                remarks_of(NodeFill::Uncounted(Hue::Committed)),
                ["voted late"; 2],
                "{mode}"
            );
        }
    }
}
