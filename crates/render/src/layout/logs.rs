//! The log layout: one row per node, with its log entries to the right. Messages travel in arcs on
//! the left.

use std::collections::BTreeMap;

use quorate_core::i18n::{Lang, command, render, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_core::op::Command;
use quorate_protocols::Slot;
use quorate_protocols::view_model::{Condition, LogEntry, Tone};
use quorate_run::view_model::Stage;

use super::{Arrangement, CaptionPlace, Disc, Plan, Side};
use crate::geometry::{Curve, Point, Rect, at};
use crate::text_metrics::{shorten, width};
use crate::viewport::Frame;

const MARGIN: f64 = 10.0;
const RADIUS_MAX: f64 = 25.0;
/// The smallest row height that fits a node.
const PITCH_MIN: f64 = 17.0;
/// Space above the rows for slot numbers.
const HEAD: f64 = 34.0;
/// Space below the rows for the legend.
const FOOT: f64 = 26.0;
/// Upper bound on the space around a node for its timer.
const HALO_MAX: f64 = 9.0;
const WORDS: f64 = 92.0;
const CLIENT: (f64, f64) = (74.0, 38.0);
/// Narrower stages have no node captions.
const WIDTH_MIN: f64 = 480.0;
const SLOT_WIDTH: f64 = 74.0;
const SLOT_GAP: f64 = 7.0;
/// Upper bound on the offset of an arc's control point. The arc itself extends half as far.
const WIDE_MAX: f64 = 170.0;

/// The grid in which log slots are drawn.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SlotRoom {
    pub left: f64,
    pub top: f64,
    pub bottom: f64,
    pub height: f64,
    /// The number of columns that fit.
    pub count: usize,
}

impl SlotRoom {
    /// Returns the cell in a node's row. Column 0 is the first visible slot.
    pub fn slot(&self, place: usize, row: Disc) -> Rect {
        Rect {
            x: self.left + place as f64 * (SLOT_WIDTH + SLOT_GAP),
            y: row.at.y - self.height / 2.0,
            w: SLOT_WIDTH,
            h: self.height,
        }
    }

    /// Returns the position of a column's slot number.
    pub fn number(&self, place: usize) -> Point {
        let left = self.left + place as f64 * (SLOT_WIDTH + SLOT_GAP);
        at(left + SLOT_WIDTH / 2.0, self.top - 6.0)
    }
}

/// Returns `None` if the stage is too short for this many nodes.
pub(crate) fn plan(
    frame: Frame,
    leader: Option<NodeId>,
    nodes: usize,
    clients: usize,
) -> Option<Plan> {
    let bounds = frame.bounds().grown(-MARGIN);
    let (top, bottom) = (bounds.y + HEAD, bounds.bottom() - FOOT);
    let pitch = (bottom - top) / nodes.max(1) as f64;
    if pitch < PITCH_MIN {
        return None;
    }
    let halo = (pitch * 0.12).min(HALO_MAX);
    let r = (pitch / 2.0 - halo - 0.4).min(RADIUS_MAX);
    let clients = seat_clients(bounds, clients);
    let seats_end = clients
        .iter()
        .map(|seat| seat.right())
        .fold(bounds.x, f64::max);
    // Reserve space for the message arcs.
    let arcs = (bounds.w * 0.12).clamp(30.0, 110.0);
    let x = seats_end + arcs + r + halo;
    let discs: Vec<Disc> = (0..nodes)
        .map(|row| Disc {
            at: at(x, top + pitch * (row as f64 + 0.5)),
            r,
        })
        .collect();
    // On a phone, omit captions to leave space for the slots.
    let has_words = pitch > 20.0 && bounds.w > WIDTH_MIN;
    let caption = |disc: &Disc| CaptionPlace {
        at: at(disc.at.x + r + halo + 4.0, disc.at.y),
        side: Side::Right,
        width: WORDS,
        lines: if pitch > 34.0 { 2 } else { 1 },
    };
    let captions = discs
        .iter()
        .map(|disc| has_words.then(|| caption(disc)))
        .collect();
    let left = x + r + halo + if has_words { WORDS + 12.0 } else { 8.0 };
    let count = ((bounds.right() - left + SLOT_GAP) / (SLOT_WIDTH + SLOT_GAP)).max(1.0) as usize;
    Some(Plan {
        frame,
        arrangement: Arrangement::Logs { leader },
        nodes: discs,
        captions,
        clients,
        centre: at(x, bounds.centre().y),
        chart: None,
        slots: Some(SlotRoom {
            left,
            top,
            bottom,
            height: (pitch * 0.62).min(44.0),
            count,
        }),
        tree: None,
    })
}

/// Places the clients in columns at the left edge.
fn seat_clients(bounds: Rect, count: usize) -> Vec<Rect> {
    let (w, h) = CLIENT;
    let fits = ((bounds.h / (h + 8.0)) as usize).max(1);
    let columns = count.div_ceil(fits).max(1);
    let per_column = count.div_ceil(columns).max(1);
    let top = bounds.centre().y - per_column as f64 * (h + 8.0) / 2.0;
    let seat = |i: usize| Rect {
        x: bounds.x + (i / per_column) as f64 * (w + 8.0),
        y: top + (i % per_column) as f64 * (h + 8.0),
        w,
        h,
    };
    (0..count).map(seat).collect()
}

/// Returns the message path between two rows. The arc widens with their distance.
pub(crate) fn arc(a: Disc, b: Disc) -> Curve {
    let far = (a.at.y - b.at.y).abs();
    let wide = (22.0 + far * 0.42).min(WIDE_MAX);
    // Offset the two directions so that they do not overlap.
    let aside = if a.at.y < b.at.y { 0.0 } else { 9.0 };
    let rim = |disc: Disc| disc.at.minus(at(disc.r + 2.0, 0.0));
    let c = at(a.at.x - a.r - wide - aside, (a.at.y + b.at.y) / 2.0);
    Curve {
        a: rim(a),
        c,
        b: rim(b),
    }
}

/// The replication state of a slot in one node's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SlotState {
    Committed,
    Open,
    /// The leader has this entry, but the node has not received it yet.
    Coming,
    /// The entry differs from the leader's or from the committed one, and will be overwritten.
    Doomed,
}

#[derive(Clone, PartialEq, Debug)]
pub struct ShownSlot {
    pub node: NodeId,
    pub slot: Slot,
    pub state: SlotState,
    pub attempt: u32,
    pub command: Command,
}

/// The visible part of all nodes' logs.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Logs {
    /// The first visible slot.
    pub first: Slot,
    pub slots: Vec<ShownSlot>,
    /// All slots below this one are committed.
    pub commit: Slot,
    /// The labels of the terms or ballots in which the visible entries were written.
    pub attempts: BTreeMap<u32, Say>,
}

/// An entry in the legend below the rows.
#[derive(Clone, PartialEq, Debug)]
pub struct Meaning {
    pub state: SlotState,
    /// The term or ballot, or `None` for an entry that explains a slot state.
    pub attempt: Option<u32>,
    pub words: String,
    pub at: Point,
}

impl Logs {
    /// Returns the background area of the committed columns, if any are visible.
    pub fn committed(&self, room: SlotRoom) -> Option<Rect> {
        let count = self.commit.checked_sub(self.first)? as usize;
        let count = count.min(room.count) as f64;
        (count > 0.0).then_some(Rect {
            x: room.left - 4.0,
            y: room.top - 32.0,
            w: count * (SLOT_WIDTH + SLOT_GAP) - SLOT_GAP + 8.0,
            h: room.bottom - room.top + 34.0,
        })
    }

    /// Returns the legend entries that fit to the left of x coordinate `end`.
    pub fn legend(&self, room: SlotRoom, end: f64, lang: Lang) -> Vec<Meaning> {
        let meaning = |state, attempt, words| Meaning {
            state,
            attempt,
            words,
            at: at(0.0, room.bottom + 16.0),
        };
        let newest = self.attempts.iter().rev().take(4).rev();
        let mut signs: Vec<Meaning> = newest
            .map(|(attempt, name)| {
                meaning(SlotState::Committed, Some(*attempt), render(name, lang))
            })
            .collect();
        for (state, key) in [
            (SlotState::Coming, key!("logs.coming")),
            (SlotState::Doomed, key!("logs.doomed")),
        ] {
            if self.slots.iter().any(|slot| slot.state == state) {
                signs.push(meaning(state, None, t(lang, key).to_owned()));
            }
        }
        // Drop the oldest terms until the legend fits.
        let wide = |sign: &Meaning| 34.0 + width(&sign.words, 13.0);
        while signs.len() > 1 && signs.iter().map(wide).sum::<f64>() > end - room.left {
            signs.remove(0);
        }
        let mut x = room.left;
        for sign in &mut signs {
            sign.at.x = x;
            x += wide(sign);
        }
        signs
    }
}

impl ShownSlot {
    /// Returns the cell's text, or `None` if the row is too short for text.
    pub fn words(&self, room: SlotRoom, lang: Lang) -> Option<String> {
        let words = || shorten(&command(self.command, lang), 13.0, SLOT_WIDTH - 8.0);
        (room.height >= 16.0).then(words)
    }
}

/// Returns the newest slots of all logs that fit in `count` columns, leaving the last column empty.
pub fn logs(stage: &Stage, count: usize) -> Logs {
    let logs = || {
        stage
            .nodes
            .iter()
            .filter_map(|node| Some((node, node.face.log.as_ref()?)))
    };
    let end = logs().map(|(_, log)| log.end()).max().unwrap_or_default();
    let first = end.saturating_sub(count.saturating_sub(1) as Slot);
    let commit = logs().map(|(_, log)| log.commit).max().unwrap_or_default();
    // Compare only with an elected leader, since a candidate overwrites nothing.
    let leader = stage
        .scene
        .coordinator
        .map(|node| &stage.nodes[node.index()]);
    let leader = leader.filter(|node| node.face.tone == Tone::Accent);
    let leading = leader.and_then(|node| node.face.log.as_ref());
    let decided = |slot| {
        let mut known = logs().filter(|(_, log)| slot < log.commit);
        known.find_map(|(_, log)| log.get(slot))
    };
    let mut shown = Logs {
        first,
        commit,
        ..Logs::default()
    };
    for (node, log) in logs() {
        for slot in first..end {
            let (own, theirs) = (log.get(slot), leading.and_then(|log| log.get(slot)));
            let same = |entry: &LogEntry, other: Option<&LogEntry>| {
                other.is_some_and(|other| {
                    (other.attempt, other.command) == (entry.attempt, entry.command)
                })
            };
            let (entry, state) = match (own, theirs) {
                // This slot was committed and then compacted away.
                (None, _) if slot < log.first => continue,
                (Some(entry), _) if slot < log.commit || same(entry, decided(slot)) => {
                    (entry, SlotState::Committed)
                }
                (Some(entry), _) if leading.is_some() && !same(entry, theirs) => {
                    (entry, SlotState::Doomed)
                }
                (Some(entry), _) if slot < commit => match decided(slot) {
                    Some(decided) if decided.command != entry.command => (entry, SlotState::Doomed),
                    _ => (entry, SlotState::Committed),
                },
                (Some(entry), _) => (entry, SlotState::Open),
                (None, Some(entry)) if node.condition != Condition::Down => {
                    (entry, SlotState::Coming)
                }
                (None, _) => continue,
            };
            shown
                .attempts
                .entry(entry.attempt)
                .or_insert_with(|| entry.name.clone());
            shown.slots.push(ShownSlot {
                node: node.id,
                slot,
                state,
                attempt: entry.attempt,
                command: entry.command,
            });
        }
    }
    shown
}
