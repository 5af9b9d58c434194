//! The marks for terms, timers, leases, links and clients. The transcripts of `quorate-session` have the
//! words that change only with events.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_render::geometry::outline::Outline;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::legend::legend;
use quorate_render::picture::{ColorToken, Shape};
use quorate_render::stage::{Badge, GroupKind, GroupOwner, NetworkView, StageFrame};
use quorate_render::viewport::Viewport;
use quorate_run::{Run, catalog};
use quorate_sim::action::Action;
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::parse::scenario_file;
use quorate_test_support::{all_scenarios, millis, open_scenario, scenario_with};
use quorate_view::facts::Standing;
use quorate_view::stage::{Layer, cluster_view};

fn laptop() -> Viewport {
    Viewport::from_pixels(888.0, 460.0)
}

fn ring(run: &Run, viewport: Viewport) -> StageLayout {
    StageLayout::for_cluster(viewport, Arrangement::Ring, &cluster_view(run), true)
}

fn frame(run: &Run) -> StageFrame {
    StageFrame::draw(run, &cluster_view(run), &ring(run, laptop()), Lang::En)
}

fn example(id: &str) -> Run {
    open_scenario(&catalog::by_id(id).expect("the example exists"))
}

fn texts<'a>(shapes: impl IntoIterator<Item = &'a Shape>) -> Vec<String> {
    let texts = shapes.into_iter().filter_map(|shape| match shape {
        Shape::Text { text, .. } => Some(text.replace('\u{a0}', " ")),
        Shape::Path(..) => None,
    });
    texts.collect()
}

/// Returns the angle that each gauge covers.
fn gauges(run: &Run) -> Vec<f64> {
    let shapes = frame(run).moving.picture.shapes.into_iter();
    let sweeps = shapes.filter_map(|shape| match shape {
        Shape::Path(Outline::CircularArc(arc), paint) if paint.stroke != ColorToken::Border => {
            Some(arc.to - arc.from)
        }
        _ => None,
    });
    sweeps.collect()
}

fn settled(protocol: &str, nodes: usize) -> Run {
    let mut run = open_scenario(&scenario_with(protocol, &[("nodes", &nodes.to_string())]));
    run.advance_to(millis(5_000));
    run
}

#[test]
fn every_node_of_an_idle_cluster_shows_its_term() {
    for (protocol, name) in [("raft", "term"), ("vote", "term"), ("zab", "epoch")] {
        for nodes in [3, 5, 9] {
            let mut scenario = scenario_with(protocol, &[("nodes", &nodes.to_string())]);
            scenario.schedule.clear();
            let mut run = open_scenario(&scenario);
            run.advance_to(millis(5_000));
            let groups = frame(&run).groups;
            for node in (0..nodes as u8).map(NodeId) {
                let own = groups.iter().filter(|group| group.owner == node.into());
                let words = texts(own.flat_map(|group| &group.shapes));
                assert!(
                    words.iter().any(|it| it.contains(name)),
                    "{protocol}, {nodes}: {words:?}"
                );
            }
        }
    }
}

#[test]
fn only_small_raft_clusters_show_timers_that_are_far_from_expiring() {
    let cases = [
        ("raft", 3, 2),
        ("raft", 9, 8),
        ("raft", 11, 0),
        ("vote", 5, 0),
    ];
    for (protocol, nodes, shown) in cases {
        assert_eq!(
            gauges(&settled(protocol, nodes)).len(),
            shown,
            "{protocol}, {nodes}"
        );
    }
}

/// Returns the largest number of gauges that the stage shows at once in the next four seconds.
fn most_gauges_ahead(run: &mut Run) -> usize {
    let counts = (0..200).map(|_| {
        run.advance_to(run.position().at.saturating_add(millis(20)));
        gauges(run).len()
    });
    counts.max().expect("the range is not empty")
}

#[test]
fn other_protocols_show_a_timer_only_after_their_leader_has_crashed() {
    for protocol in ["vote", "zab", "pbft", "kafka_isr", "primary_backup"] {
        let mut run = open_scenario(&scenario_with(protocol, &[]));
        run.advance_to(millis(5_000));
        assert_eq!(most_gauges_ahead(&mut run), 0, "{protocol}");

        // A replica of PBFT suspects its primary only while a request waits.
        let leader = run.newest_leader().unwrap_or(NodeId(0));
        run.act(Action::Kill(leader)).expect("the leader runs");
        run.act(Action::Request {
            client: ClientId(0),
            node: None,
            command: Command::Read { key: Key(0) },
            replicas: None,
        })
        .expect("the client is idle");
        assert!(most_gauges_ahead(&mut run) > 0, "{protocol}");
    }
}

#[test]
fn election_timer_runs_down_until_a_heartbeat_resets_it() {
    let mut run = settled("raft", 2);
    let mut sweeps = Vec::new();
    for _ in 0..50 {
        run.advance_to(run.position().at.saturating_add(millis(20)));
        sweeps.extend(gauges(&run));
    }
    let resets = sweeps.windows(2).filter(|pair| pair[1] > pair[0]).count();
    let declines = sweeps.windows(2).filter(|pair| pair[1] < pair[0]).count();
    assert!(resets > 0 && declines > 2 * resets, "{sweeps:?}");
}

/// The service grants a lease of two seconds at 180 ms, and its holder is paused.
#[test]
fn lease_runs_down_between_events_and_passes_to_the_next_holder() {
    let mut run = example("lock-fencing");
    for (at, holder, left) in [
        (1_080, 0, "1100 ms"),
        (1_880, 0, "300 ms"),
        (2_280, 1, "1900 ms"),
    ] {
        run.advance_to(millis(at));
        let labels = texts(&frame(&run).moving.picture.shapes);
        assert!(
            labels.contains(&format!("lease: {left} left")),
            "{at}: {labels:?}"
        );
        let holders = run.lease_countdowns().into_iter().map(|lease| lease.holder);
        assert_eq!(holders.collect::<Vec<_>>(), [NodeId(holder)]);
    }
}

#[test]
fn lease_of_a_leader_runs_by_its_own_clock() {
    let time_until_expiry = |permille: i16| {
        let params = [("nodes", "3"), ("reads", "lease")];
        let mut run = open_scenario(&scenario_with("raft", &params));
        run.advance_to(millis(5_000));
        let lease = run.lease_countdowns()[0];
        let node = lease.holder;
        if permille != 0 {
            run.act(Action::Skew { node, permille })
                .expect("the node runs");
        }
        run.act(Action::Isolate(node))
            .expect("the network is whole");
        while run.lease_countdowns().iter().any(|it| it.holder == node) {
            run.advance_to(run.position().at.saturating_add(millis(1)));
        }
        run.position().at.saturating_sub(millis(5_000)).0 as f64 / lease.left.0 as f64
    };
    assert!((time_until_expiry(0) - 1.0).abs() < 0.05);
    assert!((time_until_expiry(1_000) - 2.0).abs() < 0.05);
}

#[test]
fn links_are_left_out_only_if_no_message_uses_them() {
    let entries = all_scenarios().iter().map(|entry| entry.scenario());
    let scenarios = entries.filter(|scenario| ["lock", "queue"].contains(&&*scenario.protocol));
    let mut messages = 0;
    for scenario in scenarios {
        let mut run = open_scenario(&scenario);
        let layout = ring(&run, laptop());
        let links = NetworkView::new(&cluster_view(&run), None).visible_links(&layout);
        // Each worker talks to both services, and to no one else.
        assert_eq!(links.len(), 2 * (layout.nodes.len() - 2));
        run.advance_to(millis(10_000));
        let sent = run
            .trace()
            .messages_between(Micros::ZERO, run.position().at);
        for key in sent
            .map(|(_, message)| message.key)
            .filter(|key| key.is_between_nodes())
        {
            assert!(
                links.contains(&(key.from.min(key.to), key.from.max(key.to))),
                "{key:?}"
            );
            messages += 1;
        }
    }
    assert!(messages > 20);
}

#[test]
fn unused_client_is_left_out_until_the_user_takes_over() {
    let mut scenario = catalog::by_id("lock-fencing").expect("the example exists");
    scenario.clients.count = 3;
    let mut run = open_scenario(&scenario);
    let drawn = |run: &Run, viewport| ring(run, viewport).clients.into_keys().collect::<Vec<_>>();
    assert_eq!(drawn(&run, laptop()), [0, 1].map(ClientId));
    let in_control = Viewport {
        has_unused_clients: true,
        ..laptop()
    };
    assert_eq!(drawn(&run, in_control), [0, 1, 2].map(ClientId));
    run.act(Action::Kill(NodeId(1))).expect("the node runs");
    assert_eq!(drawn(&run, laptop()), [0, 1, 2].map(ClientId));
}

/// The larger side leads by one block at 6.2 s. The chains are level at 5.3 s, and one after the heal.
#[test]
fn longest_chain_is_named_only_while_it_leads_a_rival() {
    let mut run = example("blockchain-partition");
    for (at, is_named) in [
        (2_000, false),
        (5_300, false),
        (6_200, true),
        (9_000, false),
    ] {
        run.advance_to(millis(at));
        let labels = texts(&frame(&run).into_shapes().collect::<Vec<_>>());
        let has_label = labels.iter().any(|label| label.starts_with("longest"));
        assert_eq!(has_label, is_named, "{at}: {labels:?}");
    }
}

#[test]
fn miner_that_crashed_long_ago_has_no_rival_chain() {
    let mut run = settled("blockchain", 5);
    run.act(Action::Kill(NodeId(0))).expect("the node runs");
    run.advance_to(millis(90_000));
    let tree = cluster_view(&run).blocktree.expect("there are blocks");
    assert_eq!(tree.block(tree.tips[0].block), None);
}

#[test]
fn learner_is_shown_as_removed_although_it_never_hears_of_that() {
    let params = [("nodes", "4"), ("voters", "3"), ("learners", "1")];
    let mut run = open_scenario(&scenario_with("raft", &params));
    run.advance_to(millis(5_000));
    assert_eq!(cluster_view(&run).nodes[3].standing, Standing::Ordinary);
    let node = run.newest_leader().expect("a leader was elected");
    let command = AdminCommand::Remove(NodeId(3));
    run.act(Action::Isolate(NodeId(3)))
        .expect("the network is whole");
    run.act(Action::Admin { node, command })
        .expect("the leader runs");
    run.advance_to(millis(7_000));
    assert_eq!(cluster_view(&run).nodes[3].standing, Standing::Removed);
}

#[test]
fn legend_lists_only_the_marks_that_a_run_can_show() {
    let rare = [
        key!("legend.timer"),
        key!("legend.cell.stored"),
        key!("legend.node.witness"),
    ];
    let [timer, cell, witness] = rare;
    for (id, expected) in [
        ("zab-sync", vec![timer, cell]),
        ("raft-joint-consensus", vec![timer, cell]),
        ("kafka-isr-shrinks", vec![timer, cell]),
        ("redis-sentinel", vec![witness, timer, cell]),
        ("lock-fencing", vec![]),
    ] {
        let mut run = example(id);
        run.advance_to(millis(1_500));
        let sections = legend(&run, &cluster_view(&run), LayoutName::Logs);
        let entries = sections.iter().flat_map(|section| &section.entries);
        let meanings = entries.map(|entry| entry.meaning);
        let listed: Vec<_> = meanings.filter(|it| rare.contains(it)).collect();
        assert_eq!(listed, expected, "{id}");
    }
}

#[test]
fn legend_has_at_most_24_entries() {
    let mut too_long = Vec::new();
    for entry in all_scenarios() {
        let mut run = open_scenario(&entry.scenario());
        for at in [0, 1_000, 3_000] {
            run.advance_to(millis(at));
            let cluster = cluster_view(&run);
            for layout in [LayoutName::Chart, LayoutName::Ring, LayoutName::Logs] {
                let sections = legend(&run, &cluster, layout);
                let count: usize = sections.iter().map(|it| it.entries.len()).sum();
                too_long.extend(
                    (count > 24).then(|| format!("{} at {at} in {layout:?}: {count}", entry.id)),
                );
            }
        }
    }
    assert!(too_long.is_empty(), "{too_long:#?}");
}

#[test]
fn legend_explains_the_timer_also_while_none_is_running() {
    let run = open_scenario(&scenario_with("pbft", &[]));
    assert!(run.election_countdowns().is_empty());

    let sections = legend(&run, &cluster_view(&run), LayoutName::Chart);
    let mut entries = sections.iter().flat_map(|section| &section.entries);
    assert!(entries.any(|entry| entry.meaning == key!("legend.timer")));
}

#[test]
fn legend_explains_the_links_of_a_liar_also_after_its_crash() {
    let marks = [key!("legend.link.twins")];
    let listed = |run: &Run| {
        let sections = legend(run, &cluster_view(run), LayoutName::Ring);
        let entries = sections.iter().flat_map(|section| &section.entries);
        let meanings = entries.map(|entry| entry.meaning);
        meanings.filter(|it| marks.contains(it)).collect::<Vec<_>>()
    };
    let mut run = open_scenario(&scenario_with("pbft", &[]));
    assert_eq!(listed(&run), []);

    let node = NodeId(0);
    let to = NodeSet::EMPTY.with(NodeId(1)).into();
    for action in [Action::Equivocate { node, to }, Action::Kill(node)] {
        run.act(action).expect("the action is valid");
        assert_eq!(listed(&run), marks);
    }
}

#[test]
fn hidden_roles_and_terms_are_on_no_label_of_a_node() {
    let byzantine =
        r#", {"at": "300ms", "action": {"equivocate": {"node": 1, "to": [{"node": 3}]}}}"#;
    for (nodes, fault) in [(5, ""), (41, ""), (3, byzantine)] {
        let scenario = format!(
            r#"{{"version": 2, "protocol": "raft", "params": {{"nodes": {nodes}, "timers": "staggered"}},
            "plan": [{{"at": "100ms", "action": {{"fire_timer": {{"node": 1, "timer": 0}}}}}}{fault}]}}"#
        );
        let file = scenario_file(scenario.as_bytes()).expect("the scenario is valid");
        let mut run = open_scenario(&file.scenario());
        run.advance_to(millis(400));
        for (layer, word) in [(Layer::Roles, "leader"), (Layer::Terms, "term 1")] {
            let is_shown = |hidden: &[Layer]| {
                let mut cluster = cluster_view(&run);
                cluster.hidden_layers = hidden.iter().copied().collect();
                let layout = StageLayout::for_cluster(laptop(), Arrangement::Ring, &cluster, true);
                let groups = StageFrame::draw(&run, &cluster, &layout, Lang::En).groups;
                let labels = groups.iter().filter(|it| {
                    matches!(it.owner, GroupOwner::Endpoint(Endpoint::Node(_)))
                        || it.kind == GroupKind::Summary
                });
                let has_crown = groups
                    .iter()
                    .any(|it| it.kind == GroupKind::Badge(Badge::Leader));
                let words = texts(labels.flat_map(|it| &it.shapes)).join("|");
                words.contains(word) || layer == Layer::Roles && has_crown
            };
            assert!(is_shown(&[]), "{word} with {nodes} nodes");
            assert!(!is_shown(&[layer]), "{word} with {nodes} nodes");
        }
    }
}

#[test]
fn both_rivals_have_arrows_for_their_votes() {
    let mut run = example("vote-even-split");
    let has_rivals = |run: &Run| {
        let pair = cluster_view(run).spotlight.pair;
        pair.is_some_and(|pair| pair.members().iter().all(|voters| voters.len() == 2))
    };
    let mut times = (0..2_000).step_by(10).map(millis);
    let found = times.any(|time| {
        run.advance_to(time);
        has_rivals(&run)
    });
    assert!(found, "each rival gets two votes");
    let groups = frame(&run).groups.into_iter();
    let arrows = groups.filter(|it| it.kind == GroupKind::Votes && !it.shapes.is_empty());
    assert_eq!(arrows.count(), 2);
}
