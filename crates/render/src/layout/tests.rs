//! Checks that every layout fits the stage without overlap, at all cluster and screen sizes.

use quorate_core::ids::{ClientId, MAX_CLIENTS, MAX_NODES};
use quorate_test_support::tier;

use super::*;

/// Stage sizes in pixels, from a phone to a projector.
const STAGE_SIZES: [(f64, f64); 8] = [
    (812., 520.),
    (1290., 700.),
    (390., 420.),
    (360., 520.),
    (768., 700.),
    (2560., 1200.),
    (700., 330.),
    (600., 1000.),
];

fn assert_no_overlap(layout: &StageLayout, context: &str) {
    let bounds = layout.viewport.bounds();
    let boxes: Vec<Rect> = layout
        .clients
        .iter()
        .copied()
        .chain(layout.chart.map(|chart| chart.commit_box))
        .collect();
    let mut discs = layout.nodes.clone();
    discs.extend(layout.chart.and_then(|chart| chart.own_vote));
    for (i, disc) in discs.iter().enumerate() {
        let square = Rect::from_center(disc.center, 2.0 * disc.r, 2.0 * disc.r);
        assert!(
            bounds.contains_rect(square),
            "{context}: node {i} sticks out: {disc:?}"
        );
        assert!(
            disc.r >= 6.0,
            "{context}: node {i} is too small: {}",
            disc.r
        );
        for (j, other) in discs.iter().enumerate().skip(i + 1) {
            let gap = disc.center.distance(other.center) - disc.r - other.r;
            assert!(gap > 1.0, "{context}: nodes {i} and {j} touch ({gap:.1})");
        }
        for (j, rect) in boxes.iter().enumerate() {
            let gap = rect.distance(disc.center) - disc.r;
            assert!(gap > 2.0, "{context}: node {i} touches box {j} ({gap:.1})");
        }
    }
    for (i, rect) in boxes.iter().enumerate() {
        assert!(
            bounds.contains_rect(*rect),
            "{context}: box {i} sticks out: {rect:?}"
        );
        for (j, other) in boxes.iter().enumerate().skip(i + 1) {
            assert!(
                !rect.overlaps(*other),
                "{context}: boxes {i} and {j} overlap"
            );
        }
    }
}

#[test]
fn layouts_fit_without_overlap_at_every_size() {
    // Large clusters take most of the time, so the quick tier samples them.
    let large = (33..=usize::from(MAX_NODES)).rev();
    let node_counts = (1..33).chain(large.step_by(tier::quick_or_soak(17, 1)));
    for (width, height) in STAGE_SIZES {
        let viewport = Viewport::from_pixels(width, height);
        for nodes in node_counts.clone() {
            for clients in [0, 1, 2, 5, usize::from(MAX_CLIENTS)] {
                for arrangement in [
                    Arrangement::Ring,
                    Arrangement::Logs { leader: None },
                    Arrangement::Chart { coordinator: None },
                    Arrangement::Chart {
                        coordinator: Some(NodeId((nodes / 2) as u8)),
                    },
                ] {
                    let layout = StageLayout::new(viewport, arrangement, nodes, clients);
                    assert_eq!((layout.nodes.len(), layout.clients.len()), (nodes, clients));
                    let context = format!(
                        "{width}×{height}, {nodes} nodes, {clients} clients, {arrangement:?}"
                    );
                    assert_no_overlap(&layout, &context);
                }
            }
        }
    }
}

#[test]
fn captions_below_nodes_cover_no_node() {
    let stages = [(360., 250.), (320., 180.), (390., 420.), (812., 520.)];
    for ((width, height), nodes) in stages
        .into_iter()
        .flat_map(|s| (2..=6).map(move |nodes| (s, nodes)))
    {
        let layout = StageLayout::new(
            Viewport::from_pixels(width, height),
            Arrangement::Ring,
            nodes,
            1,
        );
        let captions = layout.captions.iter().flatten();
        for caption in captions.filter(|caption| caption.side == Side::Below) {
            let center = caption.anchor + point(0.0, 6.5);
            let text_bounds = Rect::from_center(center, caption.max_width.min(68.0), 13.0);
            for (i, disc) in layout.nodes.iter().enumerate() {
                let gap = text_bounds.distance(disc.center) - disc.r;
                assert!(
                    gap > -0.5,
                    "{width}×{height}, {nodes} nodes: on node {i} ({gap:.1})"
                );
            }
        }
    }
}

#[test]
fn node_1_is_on_top_of_the_ring() {
    for nodes in 2..=usize::from(MAX_NODES) {
        let layout = StageLayout::new(
            Viewport::from_pixels(812., 520.),
            Arrangement::Ring,
            nodes,
            1,
        );
        let top = layout.nodes[0].center;
        assert!(
            layout
                .nodes
                .iter()
                .all(|disc| disc.center.y >= top.y - 1e-6),
            "n={nodes}"
        );
        assert!(
            (top.x - layout.center.x).abs() < 1.0,
            "n={nodes}: node 1 is horizontally centered"
        );
    }
}

#[test]
fn ring_of_101_nodes_is_legible_on_a_laptop() {
    let layout = StageLayout::new(Viewport::from_pixels(812., 520.), Arrangement::Ring, 101, 1);
    assert!(layout.node_radius() >= 11.0, "{}", layout.node_radius());
}

#[test]
fn opposite_message_paths_do_not_overlap() {
    for arrangement in [
        Arrangement::Ring,
        Arrangement::Chart {
            coordinator: Some(NodeId(0)),
        },
    ] {
        let layout = StageLayout::new(Viewport::from_pixels(812., 520.), arrangement, 5, 1);
        let endpoints: Vec<Endpoint> = (0..5)
            .map(|i| Endpoint::Node(NodeId(i)))
            .chain([Endpoint::Client(ClientId(0))])
            .collect();
        for &a in &endpoints {
            for &b in endpoints.iter().filter(|&&b| b != a) {
                let forward = layout.message_path(a, b).expect("both are on the stage");
                let reverse = layout.message_path(b, a).expect("both are on the stage");
                let separation = forward.point_at(0.5).distance(reverse.point_at(0.5));
                assert!(separation >= 6.0, "{a:?} and {b:?}: {separation}");
            }
        }
    }
}

#[test]
fn chart_messages_avoid_nodes_in_between() {
    let layout = StageLayout::new(
        Viewport::from_pixels(1290., 700.),
        Arrangement::Chart { coordinator: None },
        5,
        1,
    );
    let path = layout
        .message_path(Endpoint::Node(NodeId(0)), Endpoint::Node(NodeId(4)))
        .expect("both nodes exist");
    for between in &layout.nodes[1..4] {
        assert!(path.distance(between.center) > between.r, "{between:?}");
    }
}
