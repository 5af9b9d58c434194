//! Stage layout for blockchain protocols.
//!
//! The chain grows along the *main axis* (rightwards, or downwards on a tall viewport) and forks
//! spread along the *cross axis*. Nodes are grouped in front of the tip that they build on.
//!
//! Animation is stateless: the layout is computed as it was before each recent change, and the
//! results are blended by the age of those changes.

pub mod lanes;

use std::collections::BTreeMap;

use quorate_core::ids::Micros;
use quorate_protocols::view_model::blocktree::BlockName;
use quorate_run::view_model::blocktree::{Blocktree, SETTLES, ShownBlock};

use crate::geometry::{Point, Rect, at};
use crate::layout::{Arrangement, Disc, Plan};
use crate::viewport::Frame;
use lanes::{Branch, Crowd, LANE_MAX, Lanes};

const MARGIN: f64 = 8.0;
const CLIENT: (f64, f64) = (74.0, 38.0);
/// Below this width, clients get a smaller box that shows only their letter.
const NARROW: f64 = 600.0;
const SMALL_CLIENT: (f64, f64) = (52.0, 42.0);
const CLIENT_GAP: f64 = 8.0;
/// Block size as a fraction of the row height. The rest is left for payment labels.
const BLOCK: f64 = 0.6;
/// Limit on the block size as a fraction of the main axis, which applies only above `BLOCK_MIN`.
const OF_LENGTH: f64 = 0.077;
const BLOCK_MIN: f64 = 50.0;
/// Distance between consecutive blocks, in block sizes.
pub const STEP: f64 = 1.36;
/// The minimum number of consecutive blocks that must fit.
const COLUMNS_MIN: f64 = 3.6;
const RADIUS_MAX: f64 = 33.0;
const RADIUS_MIN: f64 = 6.5;
const NODE_GAP: f64 = 18.0;
/// Gap between node groups in the same network component.
const CROWD_GAP: f64 = 20.0;
/// Gap between node groups on different sides of a partition.
const SPLIT_GAP: f64 = 36.0;
/// Rotation of the blocks of an abandoned branch.
const TIP: f64 = 7.0 * std::f64::consts::PI / 180.0;

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BlockPlace {
    pub name: BlockName,
    pub at: Point,
    /// Side length. Blocks grow as they appear and shrink as they leave the viewport.
    pub size: f64,
    pub turn: f64,
    pub branch: Branch,
}

/// The block tree part of a stage layout.
#[derive(Clone, PartialEq, Debug)]
pub struct TreePlan {
    pub blocks: Vec<BlockPlace>,
    pub crowds: Vec<Crowd>,
    /// Side length of a full-size block.
    pub size: f64,
    /// Distance between rows.
    pub row: f64,
    /// Whether the chain grows downwards instead of rightwards.
    pub is_tall: bool,
    /// The shaded area behind an attacker's private chain.
    pub hidden: Option<Rect>,
}

impl TreePlan {
    pub fn block(&self, name: BlockName) -> Option<&BlockPlace> {
        self.blocks.iter().find(|block| block.name == name)
    }
}

/// Sizes that stay constant throughout a run.
#[derive(Clone, Copy)]
struct Room {
    is_tall: bool,
    /// Extent along the main axis, excluding the clients.
    long: f64,
    /// Extent along the cross axis.
    wide: f64,
    size: f64,
    row: f64,
    radius: f64,
    /// Radius of the largest node relative to `radius`. Nodes are sized by mining share.
    largest: f64,
    /// The maximum number of nodes side by side along the main axis.
    columns: usize,
}

/// The target positions of all blocks and nodes at one point in time.
struct Standing {
    lanes: Lanes,
    blocks: BTreeMap<BlockName, Point>,
    nodes: Vec<Disc>,
}

/// Lays out the tree. With `settled`, transitions are skipped and everything is at its target
/// position.
pub fn plan(frame: Frame, tree: &Blocktree, clients: usize, settled: bool) -> Plan {
    let bounds = frame.bounds().grown(-MARGIN);
    // A stricter test than `is_portrait`, so that a small change in height does not flip the
    // orientation.
    let is_tall = frame.width < frame.height * 0.85;
    let clients = seat_clients(bounds, is_tall, clients);
    let room = Room::new(frame, is_tall, &clients, tree);
    let times = times(tree, settled);
    let mut standings: Vec<(f64, Standing)> = Vec::new();
    for (place, ago) in times.iter().enumerate() {
        let weight = times.get(place + 1).map_or(1.0, |ago| come(*ago)) - come(*ago);
        standings.push((weight, room.standing(tree, *ago)));
    }
    let now = &standings[0].1;
    let mean = |place: &dyn Fn(&Standing) -> Point| {
        let places = standings.iter();
        places.fold(at(0.0, 0.0), |sum, (weight, standing)| {
            sum.plus(place(standing).times(*weight))
        })
    };
    let nodes: Vec<Disc> = (0..now.nodes.len())
        .map(|node| Disc {
            at: mean(&|standing| standing.nodes[node].at),
            r: now.nodes[node].r,
        })
        .collect();
    let blocks = tree.blocks.iter().filter_map(|shown| {
        let block = &shown.block;
        let lane = now.lanes.blocks.get(&block.name)?;
        // A new block moves out from the node that mined it.
        let place = mean(&|standing| match standing.blocks.get(&block.name) {
            Some(place) => *place,
            None => standing.nodes[block.miner.index()].at,
        });
        let dead = standings.iter().filter(|(_, standing)| {
            let lane = standing.lanes.blocks.get(&block.name);
            lane.is_some_and(|lane| lane.branch == Branch::Dead)
        });
        let dead: f64 = dead.map(|(weight, _)| weight).sum();
        let grown = if settled {
            1.0
        } else {
            come(shown.age).max(0.2)
        };
        let along = if is_tall { place.y } else { place.x };
        // Shrink blocks near the edge instead of clipping them.
        let leaves = ((along - MARGIN) / room.size * 4.0 - 1.0).clamp(0.0, 1.0);
        let size = room.size * grown * leaves * (1.0 - 0.15 * dead);
        (size > 2.0).then_some(BlockPlace {
            name: block.name,
            at: place,
            size,
            turn: TIP * dead * lane.row.signum(),
            branch: lane.branch,
        })
    });
    let has_secret = now.lanes.crowds.iter().any(|crowd| crowd.is_secret);
    let tree = TreePlan {
        blocks: blocks.collect(),
        crowds: now.lanes.crowds.clone(),
        size: room.size,
        row: room.row,
        is_tall,
        hidden: has_secret.then(|| room.hidden(&nodes)),
    };
    let middle = nodes
        .iter()
        .fold(at(0.0, 0.0), |sum, disc| sum.plus(disc.at));
    Plan {
        frame,
        arrangement: Arrangement::Ring,
        captions: vec![None; nodes.len()],
        centre: middle.times(1.0 / nodes.len().max(1) as f64),
        nodes,
        clients,
        chart: None,
        slots: None,
        tree: Some(tree),
    }
}

/// Returns the eased progress, from 0 to 1, of a transition that started `ago`.
fn come(ago: Micros) -> f64 {
    let part = (ago.0 as f64 / SETTLES.0 as f64).min(1.0);
    part * part * (3.0 - 2.0 * part)
}

/// Returns the keyframe times as ages, newest first: zero, then just before each change that is
/// still animating.
fn times(tree: &Blocktree, settled: bool) -> Vec<Micros> {
    let mut times = vec![Micros::ZERO];
    if !settled {
        let ages = tree.blocks.iter().map(|block| block.age);
        let left = tree.left.iter().map(|left| left.ago);
        times.extend(ages.chain(left).filter(|ago| *ago < SETTLES));
        times[1..].sort();
        // Step back 1 µs so that each keyframe excludes its change, even one of age zero.
        times[1..]
            .iter_mut()
            .for_each(|ago| *ago = ago.plus(Micros(1)));
        times.dedup();
    }
    times
}

impl Room {
    fn new(frame: Frame, is_tall: bool, clients: &[Rect], tree: &Blocktree) -> Room {
        let (end, wide) = match is_tall {
            true => (frame.height, frame.width),
            false => (frame.width, frame.height),
        };
        let seats = clients
            .iter()
            .map(|seat| if is_tall { seat.y } else { seat.x });
        let long = seats.fold(end, f64::min) - MARGIN;
        let count = tree.sites.len().max(1);
        let mean = 100.0 / count as f64;
        let times = |share: u32| (f64::from(share) / mean).sqrt().clamp(0.8, 1.3);
        let largest = tree
            .shares
            .iter()
            .map(|share| times(*share))
            .fold(1.0, f64::max);
        let row = (wide - 2.0 * MARGIN) / (2.0 * LANE_MAX + 1.0);
        let most = (long * 0.26).max(130.0).min(long * 0.4);
        let mut room = Room {
            is_tall,
            long,
            wide,
            size: (row * BLOCK).min((long * OF_LENGTH).max(BLOCK_MIN)),
            row,
            radius: RADIUS_MAX.min(wide * 0.066),
            largest,
            columns: 1,
        };
        // Shrink the nodes until they fit when a fork splits them into two groups.
        loop {
            let cell = room.cell();
            room.columns = ((most / cell) as usize).clamp(1, ceil_root(count));
            let rows = count.div_ceil(room.columns) + 1;
            let fits = rows as f64 * cell + SPLIT_GAP + 2.0 * MARGIN <= wide && cell <= most;
            if fits || room.radius <= RADIUS_MIN {
                break;
            }
            room.radius -= 0.5;
        }
        let blocks = long - room.crowd_length();
        room.size = room.size.min(blocks / (COLUMNS_MIN * STEP));
        room
    }

    /// Returns the side length of one node's grid cell in a group.
    fn cell(&self) -> f64 {
        2.0 * self.radius * self.largest + NODE_GAP
    }

    /// Returns the main-axis space reserved for nodes after the last block.
    fn crowd_length(&self) -> f64 {
        self.columns as f64 * self.cell() + 2.0 * CROWD_GAP
    }

    /// Converts a main-axis position and an offset from the center line to a point.
    fn place(&self, along: f64, aside: f64) -> Point {
        let across = self.wide / 2.0 + aside;
        match self.is_tall {
            true => at(across, along),
            false => at(along, across),
        }
    }

    /// Returns the area of the private chain. It ends before the nodes, since honest nodes may
    /// share its rows.
    fn hidden(&self, nodes: &[Disc]) -> Rect {
        let from = self.wide / 2.0 + self.row * 0.35;
        let starts = nodes.iter().map(|disc| match self.is_tall {
            true => disc.at.y - disc.r,
            false => disc.at.x - disc.r,
        });
        let end = starts.fold(self.long, f64::min) - self.size * 0.5;
        match self.is_tall {
            true => Rect {
                x: from,
                y: 0.0,
                w: self.wide - from,
                h: end,
            },
            false => Rect {
                x: 0.0,
                y: from,
                w: end,
                h: self.wide - from,
            },
        }
    }

    /// Computes the target positions for the tree as it was `ago`.
    fn standing(&self, tree: &Blocktree, ago: Micros) -> Standing {
        let then = tree.blocks.iter().filter(|block| block.age >= ago);
        let blocks: Vec<_> = then.collect();
        let mut sites = tree.sites.clone();
        for left in tree.left.iter().filter(|left| left.ago < ago) {
            sites[left.node.index()] = left.site;
        }
        let lanes = Lanes::new(&blocks, &sites, &tree.islands);
        let step = self.size * STEP;
        let fit = ((self.long - self.crowd_length()) / step).max(1.0);
        let first = blocks
            .iter()
            .map(|shown| shown.block.height)
            .min()
            .unwrap_or(0);
        // Center a short chain together with its nodes.
        let count = f64::from(lanes.top - first + 1).min(fit);
        let end = (self.long + count * step - self.crowd_length()) / 2.0;
        let along = |height: u32| end - step * (f64::from(lanes.top - height) + 0.5);
        let places = blocks.iter().filter_map(|ShownBlock { block, .. }| {
            let lane = lanes.blocks.get(&block.name)?;
            let place = self.place(along(block.height), lane.row * self.row);
            Some((block.name, place))
        });
        Standing {
            blocks: places.collect(),
            nodes: self.nodes(tree, &lanes, end),
            lanes,
        }
    }

    /// Stacks the node groups along the cross axis, each as close to its lane as possible without
    /// overlap.
    fn nodes(&self, tree: &Blocktree, lanes: &Lanes, end: f64) -> Vec<Disc> {
        let crowds = &lanes.crowds;
        let island = |crowd: &Crowd| {
            let mut islands = tree.islands.iter();
            islands.position(|island| !island.intersection(crowd.nodes).is_empty())
        };
        let gaps: Vec<f64> = crowds
            .windows(2)
            .map(|pair| match island(&pair[0]) == island(&pair[1]) {
                true => CROWD_GAP,
                false => SPLIT_GAP,
            })
            .collect();
        let free = self.wide - 2.0 * MARGIN - gaps.iter().sum::<f64>();
        let columns = |crowd: &Crowd, dense: bool| match dense {
            true => self.columns,
            false => self.columns.min(ceil_root(crowd.nodes.len().into())),
        };
        let height = |crowd: &Crowd, dense| {
            usize::from(crowd.nodes.len()).div_ceil(columns(crowd, dense)) as f64 * self.cell()
        };
        let total = |dense| crowds.iter().map(|crowd| height(crowd, dense)).sum::<f64>();
        let dense = total(false) > free;
        // Below 1 only when there are too many forks for the groups to fit at full size.
        let less = (free / total(dense)).min(1.0);
        let mut tops: Vec<f64> = Vec::with_capacity(crowds.len());
        for (at, crowd) in crowds.iter().enumerate() {
            let high = height(crowd, dense) * less;
            let wanted = self.wide / 2.0 + crowd.lane.row * self.row - high / 2.0;
            let before = at
                .checked_sub(1)
                .map(|before| tops[before] + height(&crowds[before], dense) * less + gaps[before]);
            tops.push(wanted.max(before.unwrap_or(MARGIN)));
        }
        let mut bottom = self.wide - MARGIN;
        for (at, crowd) in crowds.iter().enumerate().rev() {
            let high = height(crowd, dense) * less;
            tops[at] = tops[at].min(bottom - high);
            bottom = tops[at] - at.checked_sub(1).map_or(0.0, |before| gaps[before]);
        }
        let mean = 100.0 / tree.sites.len().max(1) as f64;
        let mut discs = vec![
            Disc {
                at: at(0.0, 0.0),
                r: 0.0
            };
            tree.sites.len()
        ];
        for (top, crowd) in tops.into_iter().zip(crowds) {
            let columns = columns(crowd, dense);
            let cell = self.cell() * less;
            for (place, node) in crowd.nodes.iter().enumerate() {
                let (row, column) = (place / columns, place % columns);
                // Center an incomplete last row.
                let in_row = (usize::from(crowd.nodes.len()) - row * columns).min(columns);
                let aside = (columns - in_row) as f64 / 2.0;
                let along = end + CROWD_GAP + self.cell() * (column as f64 + aside + 0.5);
                let across = top + cell * (row as f64 + 0.5);
                let share = f64::from(tree.shares[node.index()]);
                let times = (share / mean).sqrt().clamp(0.8, 1.3);
                discs[node.index()] = Disc {
                    at: self.place(along, across - self.wide / 2.0),
                    r: self.radius * times * less,
                };
            }
        }
        discs
    }
}

fn ceil_root(count: usize) -> usize {
    (1..).find(|root| root * root >= count).unwrap_or(1)
}

/// Places the clients at the end of the main axis, next to the nodes.
fn seat_clients(bounds: Rect, is_tall: bool, count: usize) -> Vec<Rect> {
    let is_narrow = !is_tall && bounds.w < NARROW;
    let (w, h) = if is_narrow { SMALL_CLIENT } else { CLIENT };
    let (across, room) = if is_tall {
        (w, bounds.w)
    } else {
        (h, bounds.h)
    };
    let fits = (((room + CLIENT_GAP) / (across + CLIENT_GAP)) as usize).max(1);
    let lines = count.div_ceil(fits).max(1);
    let per_line = count.div_ceil(lines).max(1);
    let seat = |client: usize| {
        let (line, place) = (client / per_line, client % per_line);
        let in_line = (count - line * per_line).min(per_line);
        // Spread the clients out so that each is near a different part of the network.
        let apart = room / in_line as f64;
        let across = apart * (place as f64 + 0.5);
        let back = (lines - 1 - line) as f64;
        let middle = match is_tall {
            true => at(
                bounds.x + across,
                bounds.bottom() - h / 2.0 - back * (h + CLIENT_GAP),
            ),
            false => at(
                bounds.right() - w / 2.0 - back * (w + CLIENT_GAP),
                bounds.y + across,
            ),
        };
        Rect::around(middle, w, h)
    };
    (0..count).map(seat).collect()
}
