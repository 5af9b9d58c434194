//! Assigns the blocks of a block tree to lanes and groups nodes by the tip that they build on.
//!
//! A lane is a signed offset from the center line, measured in rows.

use std::collections::BTreeMap;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocols::view_model::blocktree::{BlockFace, BlockName, Site};
use quorate_run::view_model::blocktree::ShownBlock;

/// Offset of the outermost lane.
pub const LANE_MAX: f64 = 1.6;
/// Lane of a private chain.
const SECRET: f64 = 1.15;
/// Lane of the trunk while a private chain exists.
const PUBLIC: f64 = -0.5;
/// Minimum offset between blocks of the same height.
const APART: f64 = 0.85;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Branch {
    /// A common ancestor of all tips.
    Trunk,
    /// One of several competing branches, numbered in lane order.
    Open(usize),
    /// A branch that no node builds on any more.
    Dead,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lane {
    pub row: f64,
    pub branch: Branch,
}

/// Nodes that build on the same branch and are in the same network component.
#[derive(Clone, PartialEq, Debug)]
pub struct Crowd {
    pub nodes: NodeSet,
    /// The block in front of which the group is drawn.
    pub end: BlockName,
    pub lane: Lane,
    pub is_secret: bool,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Lanes {
    pub blocks: BTreeMap<BlockName, Lane>,
    /// Sorted by lane.
    pub crowds: Vec<Crowd>,
    /// The greatest block height.
    pub top: u32,
}

/// A block with its tree links, given as indices.
struct Knot<'a> {
    block: &'a BlockFace,
    before: Option<usize>,
    next: Vec<usize>,
    /// Indices of the tips that are this block or its descendants.
    ends: std::ops::Range<usize>,
}

impl Lanes {
    /// Computes the lanes. In `blocks`, every parent must precede its children. `sites` has one
    /// entry per node.
    pub fn new(blocks: &[&ShownBlock], sites: &[Site], islands: &[NodeSet]) -> Lanes {
        let mut knots = knots(blocks);
        let is_end = |name: BlockName| sites.iter().any(|site| site.end == name);
        let secret = |name: BlockName| {
            let mut there = sites.iter().filter(|site| site.end == name).peekable();
            there.peek().is_some() && there.all(|site| site.is_secret)
        };
        let mut ends = Vec::new();
        for root in 0..knots.len() {
            if knots[root].before.is_none() {
                find_ends(&mut knots, root, &is_end, &secret, &mut ends);
            }
        }
        let weight = |end: &usize| (knots[*end].block.justified, knots[*end].block.height);
        let weights: Vec<_> = ends.iter().map(weight).collect();
        let secrets: Vec<bool> = ends
            .iter()
            .map(|end| secret(knots[*end].block.name))
            .collect();
        let has_secret = sites.iter().any(|site| site.is_secret);
        let trunk = if has_secret { PUBLIC } else { 0.0 };
        let rows = rows(&weights, &secrets, trunk);
        let mut lanes = Lanes {
            top: blocks
                .iter()
                .map(|shown| shown.block.height)
                .max()
                .unwrap_or(0),
            ..Lanes::default()
        };
        for knot in &knots {
            let own = &knot.ends;
            let lane = match own.len() {
                0 => continue,
                all if all == ends.len() => Lane {
                    row: trunk,
                    branch: Branch::Trunk,
                },
                some => Lane {
                    row: rows[own.clone()].iter().sum::<f64>() / some as f64,
                    branch: Branch::Open(own.start),
                },
            };
            lanes.blocks.insert(knot.block.name, lane);
        }
        for at in 0..knots.len() {
            let knot = &knots[at];
            let is_root = |before: usize| {
                let first = knots[before].next[0];
                !knots[before].ends.is_empty() || first != at
            };
            if knot.ends.is_empty() && knot.before.is_none_or(is_root) {
                lanes.lay_dead(&knots, at);
            }
        }
        lanes.crowds = crowds(&knots, &ends, &rows, sites, islands, &lanes.blocks);
        lanes
    }

    /// Puts an abandoned branch in the nearest free lane beside its parent.
    fn lay_dead(&mut self, knots: &[Knot<'_>], root: usize) {
        let mut row = vec![root];
        while let Some(next) = row.last().and_then(|last| knots[*last].next.first()) {
            row.push(*next);
        }
        let before = knots[root].before;
        let beside = before.map_or(0.0, |before| {
            let lane = self.blocks.get(&knots[before].block.name);
            lane.map_or(0.0, |lane| lane.row)
        });
        // The first child always goes to the negative side, so it stays there whichever branch
        // wins.
        let siblings = before.map_or(&[][..], |before| &knots[before].next);
        let side = if siblings.first() == Some(&root) {
            -1.0
        } else {
            1.0
        };
        let taken = |at: f64| {
            row.iter().any(|knot| {
                let height = knots[*knot].block.height;
                let level = knots.iter().filter(|other| other.block.height == height);
                let mut lanes = level.filter_map(|other| self.blocks.get(&other.block.name));
                lanes.any(|lane| (lane.row - at).abs() < APART)
            })
        };
        let places = [1.0, 1.3, 1.6].map(|far| [beside + side * far, beside - side * far]);
        let mut places = places.into_iter().flatten();
        let free = places.find(|at| at.abs() <= LANE_MAX && !taken(*at));
        // A branch without a free lane is not drawn.
        let Some(free) = free else { return };
        for knot in row {
            let lane = Lane {
                row: free,
                branch: Branch::Dead,
            };
            self.blocks.insert(knots[knot].block.name, lane);
        }
    }
}

fn knots<'a>(blocks: &[&'a ShownBlock]) -> Vec<Knot<'a>> {
    let mut places = BTreeMap::new();
    let mut knots: Vec<Knot<'a>> = Vec::with_capacity(blocks.len());
    for (at, shown) in blocks.iter().enumerate() {
        let block = &shown.block;
        let before = block.before.and_then(|before| places.get(&before).copied());
        places.insert(block.name, at);
        knots.push(Knot {
            block,
            before,
            next: Vec::new(),
            ends: 0..0,
        });
        if let Some(before) = before {
            let next: &mut Vec<usize> = &mut knots[before].next;
            next.push(at);
            // A stable order keeps the blocks of one network component on the same side.
            next.sort_by_key(|at| {
                let ShownBlock { part, block, .. } = blocks[*at];
                (*part, block.miner, block.name)
            });
        }
    }
    knots
}

/// Collects the tips of the subtree at `at` in lane order, private tips last. A block with a public
/// tip among its descendants is not itself a tip.
fn find_ends(
    knots: &mut [Knot<'_>],
    at: usize,
    is_end: &dyn Fn(BlockName) -> bool,
    is_secret: &dyn Fn(BlockName) -> bool,
    ends: &mut Vec<usize>,
) {
    let start = ends.len();
    let mut next = knots[at].next.clone();
    next.sort_by_key(|next| is_secret(last(knots, *next)));
    for next in next {
        find_ends(knots, next, is_end, is_secret, ends);
    }
    // If all descendant tips are private, honest nodes still build on this block.
    let mut further = ends[start..].iter();
    if is_end(knots[at].block.name) && further.all(|end| is_secret(knots[*end].block.name)) {
        ends.insert(start, at);
        let further = knots.iter_mut().filter(|knot| !knot.ends.is_empty());
        for knot in further.filter(|knot| knot.ends.start >= start) {
            knot.ends = knot.ends.start + 1..knot.ends.end + 1;
        }
    }
    knots[at].ends = start..ends.len();
}

/// Follows first children down to a leaf.
fn last(knots: &[Knot<'_>], mut at: usize) -> BlockName {
    while let Some(next) = knots[at].next.first() {
        at = *next;
    }
    knots[at].block.name
}

/// Returns the lane of each tip. Of two public tips, the heavier one is closer to the center line.
fn rows(weights: &[(u32, u32)], secrets: &[bool], trunk: f64) -> Vec<f64> {
    match (weights, secrets) {
        ([_], _) => vec![trunk],
        ([_, _], [_, true]) => vec![trunk, SECRET],
        ([one, other], _) => {
            let row = |own, other| match Ord::cmp(own, other) {
                std::cmp::Ordering::Greater => 0.55,
                std::cmp::Ordering::Equal => 0.75,
                std::cmp::Ordering::Less => 1.0,
            };
            vec![-row(one, other), row(other, one)]
        }
        _ => {
            let count = weights.len();
            let apart = (2.0 * LANE_MAX / (count.max(2) - 1) as f64).min(1.15);
            let first = -apart * (count.max(1) - 1) as f64 / 2.0;
            (0..count).map(|at| first + apart * at as f64).collect()
        }
    }
}

fn crowds(
    knots: &[Knot<'_>],
    ends: &[usize],
    rows: &[f64],
    sites: &[Site],
    islands: &[NodeSet],
    lanes: &BTreeMap<BlockName, Lane>,
) -> Vec<Crowd> {
    let mut crowds: Vec<(usize, Crowd)> = Vec::new();
    for (node, site) in sites.iter().enumerate() {
        let node = NodeId(node as u8);
        let knot = knots.iter().find(|knot| knot.block.name == site.end);
        // A node whose tip is too old to be shown is placed at the oldest visible block.
        let Some(knot) = knot.or(knots.first()) else {
            continue;
        };
        // A lagging node joins the group at the tip of its branch.
        let end = match knot.ends.len() {
            1 => knots[ends[knot.ends.start]].block.name,
            _ => knot.block.name,
        };
        let mut lane = lanes[&end];
        if let (1, Branch::Open(_)) = (knot.ends.len(), lane.branch) {
            lane.row = rows[knot.ends.start];
        }
        if site.is_secret {
            lane.row = SECRET;
        }
        let island = islands.iter().position(|island| island.contains(node));
        let island = island.unwrap_or(islands.len());
        let known = crowds
            .iter_mut()
            .find(|(at, crowd)| (*at, crowd.end, crowd.is_secret) == (island, end, site.is_secret));
        match known {
            Some((_, crowd)) => {
                crowd.nodes.insert(node);
            }
            None => crowds.push((
                island,
                Crowd {
                    nodes: NodeSet::EMPTY.with(node),
                    end,
                    lane,
                    is_secret: site.is_secret,
                },
            )),
        }
    }
    crowds.sort_by(|(_, one), (_, other)| {
        let rows = one.lane.row.total_cmp(&other.lane.row);
        rows.then(one.nodes.iter().next().cmp(&other.nodes.iter().next()))
    });
    crowds.into_iter().map(|(_, crowd)| crowd).collect()
}
