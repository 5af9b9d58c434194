//! Finds the marks of a flowchart that overlap, leave the stage or their side, or lack their text.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_render::geometry::outline::Outline;
use quorate_render::geometry::route::Route;
use quorate_render::geometry::{Point, Rect, point};
use quorate_render::layout::StageLayout;
use quorate_render::layout::flow::FlowLayout;
use quorate_render::picture::Shape;
use quorate_render::stage::{GroupKind, GroupOwner, ShapeGroup};

use super::bounds::texts;

/// A box, a diamond or a label.
struct Mark {
    name: String,
    owner: GroupOwner,
    /// The corners of a convex polygon.
    corners: Vec<Point>,
}

/// Returns a description of each problem.
pub fn problems(layout: &StageLayout, flow: &FlowLayout, groups: &[ShapeGroup]) -> Vec<String> {
    let mut problems = Vec::new();
    let marks: Vec<Mark> = groups.iter().flat_map(marks).collect();
    for (index, mark) in marks.iter().enumerate() {
        // A node's outer note lies on its tip.
        let others = marks[index + 1..].iter();
        let others =
            others.filter(|other| other.owner == GroupOwner::Stage || other.owner != mark.owner);
        for other in others.filter(|other| overlap(&mark.corners, &other.corners)) {
            problems.push(format!("{} overlaps {}", mark.name, other.name));
        }
        let home = match mark.owner {
            GroupOwner::Endpoint(endpoint) => layout.side_of(endpoint),
            _ => layout
                .regions
                .iter()
                .position(|region| region.contains(mark.corners[0])),
        };
        let bounds = home.map_or(layout.viewport.bounds(), |side| layout.regions[side]);
        if !mark.corners.iter().all(|corner| bounds.contains(*corner)) {
            problems.push(format!("{} leaves its side of the stage", mark.name));
        }
    }
    for (node, edge) in edges(layout, flow) {
        let others = marks
            .iter()
            .filter(|mark| node.is_none_or(|node| mark.owner != node.into()));
        for mark in others.filter(|mark| {
            edge.segments()
                .any(|(a, b)| overlap(&[a, b], &mark.corners))
        }) {
            problems.push(format!("an edge passes through {}", mark.name));
        }
    }
    problems.extend(groups.iter().flat_map(text_problems));
    problems
}

fn marks(group: &ShapeGroup) -> Vec<Mark> {
    let mark = |name: String, corners| Mark {
        name,
        owner: group.owner,
        corners,
    };
    match group.kind {
        GroupKind::Remarks => texts(group)
            .map(|(text, bounds)| mark(format!("“{text}”"), corners(bounds)))
            .collect(),
        GroupKind::Seats => {
            let hexagon = outlines(group).take(1);
            Vec::from_iter(hexagon.map(|corners| mark("the count".to_owned(), corners)))
        }
        GroupKind::Body
        | GroupKind::OuterNote
        | GroupKind::Summary
        | GroupKind::Steps
        | GroupKind::Collector => {
            let name = match group.owner {
                GroupOwner::Endpoint(endpoint) => {
                    format!("the {:?} of {}", group.kind, endpoint.short_label())
                }
                _ => format!("the {:?}", group.kind),
            };
            outlines(group)
                .map(|corners| mark(name.clone(), corners))
                .collect()
        }
        _ => Vec::new(),
    }
}

fn outlines(group: &ShapeGroup) -> impl Iterator<Item = Vec<Point>> {
    group.shapes.iter().filter_map(|shape| match shape {
        Shape::Path(Outline::Rect(bounds, _), _) => Some(corners(*bounds)),
        Shape::Path(Outline::Polygon(corners), _) => Some(corners.clone()),
        Shape::Path(Outline::Circle(center, r), _) => {
            Some(corners(Rect::from_center(*center, 2.0 * r, 2.0 * r)))
        }
        _ => None,
    })
}

/// Every box needs its words, and they must not run into each other.
fn text_problems(group: &ShapeGroup) -> Vec<String> {
    let texts: Vec<(&str, Rect)> = texts(group).collect();
    let mut problems = Vec::new();
    let is_box = matches!(
        group.kind,
        GroupKind::Steps
            | GroupKind::Collector
            | GroupKind::EmptyCount
            | GroupKind::Tally
            | GroupKind::Quorum
    );
    let is_node = group.kind == GroupKind::Body
        && matches!(group.owner, GroupOwner::Endpoint(Endpoint::Node(_)));
    let is_complete = match group.kind {
        GroupKind::EmptyCount => !texts.is_empty(),
        GroupKind::Tally | GroupKind::Quorum => texts.len() >= 2,
        _ => true,
    };
    if !is_complete {
        problems.push(format!(
            "the count lacks its numbers or its result: {:?}",
            texts.first().map(|(text, _)| text)
        ));
    }
    // A crashed node may hold only its cross, and have its name beneath it.
    let has_cross = |shape: &Shape| matches!(shape, Shape::Path(Outline::Lines(_), _));
    let is_crossed_out = is_node && group.shapes.iter().any(has_cross) && !texts.is_empty();
    for outline in outlines(group).filter(|_| is_box || is_node && !is_crossed_out) {
        if !texts
            .iter()
            .any(|(_, bounds)| overlap(&outline, &corners(*bounds)))
        {
            problems.push(format!("a {:?} has no text", group.kind));
        }
    }
    for (index, (text, bounds)) in texts.iter().enumerate().filter(|_| is_box) {
        let later = texts[index + 1..].iter();
        let overlapping = later.filter(|(_, other)| other.overlaps(*bounds));
        problems.extend(overlapping.map(|(other, _)| format!("“{text}” overlaps “{other}”")));
    }
    problems
}

/// Returns the edges within each side, each with the node whose diamond it belongs to.
fn edges(layout: &StageLayout, flow: &FlowLayout) -> Vec<(Option<NodeId>, Route)> {
    let mut edges = Vec::new();
    for chart in &flow.charts {
        let clients = chart.ports.iter();
        let clients = clients.flat_map(|port| [chart.request_edge(port), chart.reply_edge(port)]);
        let others = chart.frame_edges().into_iter().flatten();
        let unowned = clients.chain(others).chain(chart.cut_off_edge());
        edges.extend(unowned.map(|edge| (None, edge.into())));
        for node in chart.nodes.iter().filter(|_| chart.frame.is_none()) {
            let own = [layout.ask_edge(chart, node), layout.vote_edge(chart, node)];
            edges.extend(own.map(|edge| (Some(node), edge.into())));
        }
    }
    edges
}

fn corners(rect: Rect) -> Vec<Point> {
    let (right, bottom) = (rect.right(), rect.bottom());
    vec![
        point(rect.x, rect.y),
        point(right, rect.y),
        point(right, bottom),
        point(rect.x, bottom),
    ]
}

/// Returns whether two convex polygons do more than touch, by the separating axis theorem.
fn overlap(a: &[Point], b: &[Point]) -> bool {
    const TOLERANCE: f64 = 0.1;
    let separates = |polygon: &[Point], index: usize| {
        let (from, to) = (polygon[index], polygon[(index + 1) % polygon.len()]);
        let axis = point(from.y - to.y, to.x - from.x) * (1.0 / from.distance(to));
        let extent = |corners: &[Point]| {
            let positions = corners.iter().map(|corner| corner.dot(axis));
            positions.fold((f64::MAX, f64::MIN), |(min, max), x| {
                (min.min(x), max.max(x))
            })
        };
        let ((a_min, a_max), (b_min, b_max)) = (extent(a), extent(b));
        a_max < b_min + TOLERANCE || b_max < a_min + TOLERANCE
    };
    ![a, b]
        .into_iter()
        .any(|polygon| (0..polygon.len()).any(|index| separates(polygon, index)))
}
