use quorate_core::msg;
use quorate_render::layout::Disc;

use super::*;

const SIZES: [(f64, f64); 2] = [(1_000.0, 540.0), (390.0, 420.0)];

fn node_set(nodes: impl IntoIterator<Item = u8>) -> NodeSet {
    nodes.into_iter().map(NodeId).collect()
}

fn animation(
    node_count: u8,
    members: [NodeSet; 2],
    (width, height): (f64, f64),
    reduced_motion: bool,
) -> IntersectionAnimation {
    let group = |members: NodeSet| Group {
        members,
        yes: members,
        no: NodeSet::EMPTY,
        quorum: Quorum::of_size(members.len()),
        title: msg!("intersection.first"),
        result: None,
    };
    let value = None;
    let note = None;
    let pair = GroupPair {
        nodes: vec![NodeText { value, note }; node_count.into()],
        grid_columns: None,
        has_zones: false,
        groups: members.map(group),
        separation_ms: Some(-INITIAL_PAUSE_MS),
    };
    IntersectionAnimation::new(pair, Viewport::from_pixels(width, height), reduced_motion)
}

/// Runs the animation until it comes to rest, and checks every frame.
fn run_to_rest(animation: &mut IntersectionAnimation, check: impl Fn(&IntersectionAnimation)) {
    for _ in 0..400 {
        check(animation);
        if !animation.advance(16.0) {
            return;
        }
    }
    panic!("the animation does not come to rest");
}

#[test]
fn shared_node_stays_in_the_middle_and_only_disjoint_groups_get_a_crack() {
    for reduced_motion in [false, true] {
        let mut overlapping = animation(5, [0..3, 2..5].map(node_set), SIZES[0], reduced_motion);
        run_to_rest(&mut overlapping, |frame| assert!(!frame.has_crack()));
        let xs: Vec<f64> = overlapping.discs().map(|(_, disc)| disc.center.x).collect();
        assert!((xs[2] - overlapping.viewport.width / 2.0).abs() < 1.0);
        assert!(xs[0] < xs[2] - 100.0 && xs[4] > xs[2] + 100.0, "{xs:?}");

        let mut disjoint = animation(5, [0..2, 3..5].map(node_set), SIZES[0], reduced_motion);
        run_to_rest(&mut disjoint, |_| {});
        assert!(disjoint.has_crack());
    }
}

#[test]
fn nodes_never_overlap_or_leave_their_area() {
    for size in SIZES {
        for nodes in 3..=101u8 {
            let majority = nodes / 2 + 1;
            let groups = [0..majority, nodes - majority..nodes].map(node_set);
            let mut animation = animation(nodes, groups, size, true);
            for elapsed_ms in [0.0, 10_000.0] {
                animation.advance(elapsed_ms);
                let discs: Vec<Disc> = animation.discs().map(|(_, disc)| disc).collect();
                for (index, disc) in discs.iter().enumerate() {
                    assert!(
                        animation.areas().0.contains(disc.center),
                        "{nodes} {disc:?}"
                    );
                    let is_clear_of =
                        |other: &Disc| disc.center.distance(other.center) > disc.r + other.r;
                    assert!(discs[..index].iter().all(is_clear_of), "{nodes} {disc:?}");
                }
            }
        }
    }
}

#[test]
fn outlines_enclose_exactly_their_members_in_every_frame() {
    let sets = (0u8..1 << 5).map(|bits| node_set((0..5).filter(move |node| bits >> node & 1 == 1)));
    let triples: Vec<NodeSet> = sets.filter(|set| set.len() == 3).collect();
    for (size, second) in SIZES
        .iter()
        .flat_map(|size| triples.iter().map(move |set| (size, set)))
    {
        let groups = [node_set([0, 1, 3]), *second];
        let mut animation = animation(5, groups, *size, false);
        run_to_rest(&mut animation, |frame| {
            for (index, members) in groups.into_iter().enumerate() {
                let Some(bounds) = frame.group_bounds(index) else {
                    continue;
                };
                for (node, disc) in frame.discs() {
                    assert_eq!(
                        bounds.distance(disc.center) < disc.r,
                        members.contains(node)
                    );
                }
            }
        });
        assert!(animation.group_bounds(0).is_some() && animation.group_bounds(1).is_some());
    }
}
