//! The space-time diagram of a run and Lamport's happened-before relation.
//!
//! Each node or client has a line of events, and messages are edges between events.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, Peer};
use quorate_core::localized::Say;
use quorate_protocols::extensions::SourceView;
use quorate_sim::action::Action;
use quorate_sim::observer::{Fate, Happening};

use super::{Arrow, MessageNo, Moment, Timeline};
use crate::record::{Event, Record};
use crate::tree::Run;

/// A message with its send and receive events.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Way {
    pub arrow: Arrow,
    /// The key of the message's label, which identifies its type.
    pub kind: TextKey,
    /// Index into the table that [`Run::labels`] returns.
    pub label: u16,
    pub sent_in: u64,
    /// The step of the receive event, if that is within the requested range.
    pub taken_in: Option<u64>,
}

/// The kind of a diagram event, which determines its shape.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sort {
    Taken(MessageNo),
    Rang,
    Asked,
    /// A user or scenario action.
    Done,
}

/// An event on the line of a node or client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Spot {
    pub step: u64,
    pub at: Micros,
    pub peer: Peer,
    pub sort: Sort,
}

/// The contents of the diagram for a time range.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Spacetime {
    pub ways: Vec<Way>,
    pub spots: Vec<Spot>,
    pub timeline: Timeline,
}

/// The causal relation of an event to a selected event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Relation {
    /// Happened before the selected event, through local order or a chain of messages.
    Before,
    Chosen,
    /// The selected event happened before this one.
    After,
    /// Causally unrelated, whichever came first in time.
    Apart,
}

/// The causal past and future of an event.
///
/// On each line the past is a prefix and the future a suffix, so two bounds per line describe them
/// completely.
#[derive(Clone, PartialEq, Debug)]
pub struct Causes {
    pub step: u64,
    pub peer: Peer,
    /// The last step in the causal past, per line.
    before: Vec<(Peer, u64)>,
    /// The first step in the causal future, per line.
    after: Vec<(Peer, u64)>,
    /// The number of events in the causal past, excluding the event itself.
    pub led: usize,
    /// The number of events in the causal future, excluding the event itself.
    pub followed: usize,
}

impl Causes {
    /// Returns the relation of the event at `step` on the line of `peer` to the selected event.
    pub fn of(&self, peer: Peer, step: u64) -> Relation {
        if step == self.step {
            return Relation::Chosen;
        }
        let bound = |bounds: &[(Peer, u64)]| {
            let found = bounds.iter().find(|(line, _)| *line == peer);
            found.map(|(_, step)| *step)
        };
        if bound(&self.before).is_some_and(|last| step <= last) {
            Relation::Before
        } else if bound(&self.after).is_some_and(|first| step >= first) {
            Relation::After
        } else {
            Relation::Apart
        }
    }
}

/// Returns the endpoint at which an event occurred, if it belongs to exactly one.
fn line_of(event: &Event, record: &Record) -> Option<Peer> {
    match event.what {
        Happening::Started => None,
        Happening::Arrived(no) => {
            let message = record.message(no)?;
            // A message lost in transit or sent to a crashed node has no receive event.
            let taken = matches!(message.fate, Fate::Delivered(_) | Fate::AtTheDoor);
            taken.then_some(message.key.to)
        }
        Happening::Rang(node, _) => Some(Peer::Node(node)),
        Happening::Asked(client) => Some(Peer::Client(client)),
        Happening::Acted(action) => match action {
            Action::Kill(node)
            | Action::LoseDisk(node)
            | Action::Restart(node)
            | Action::Pause(node)
            | Action::Resume(node)
            | Action::Skew { node, .. }
            | Action::Ring { node, .. }
            | Action::Order { node, .. }
            | Action::Lie { node, .. } => Some(Peer::Node(node)),
            Action::Request { client, .. } => Some(Peer::Client(client)),
            _ => None,
        },
    }
}

fn raise(bounds: &mut Vec<(Peer, u64)>, peer: Peer, step: u64) {
    match bounds.iter_mut().find(|(line, _)| *line == peer) {
        Some((_, last)) => *last = (*last).max(step),
        None => bounds.push((peer, step)),
    }
}

fn has_at_least(bounds: &[(Peer, u64)], peer: Peer, step: u64) -> bool {
    bounds
        .iter()
        .any(|(line, last)| *line == peer && step <= *last)
}

impl Run {
    /// Seeks to a violation and returns the responsible line of the user's program: where a node
    /// produced the offending output or, for a timeout, where the contacted node is blocked.
    pub fn line_to_mend(&mut self, broken_at: Moment) -> Option<u32> {
        self.go_to_break(broken_at);
        let (world, record) = (&self.here.world, &self.branch().record);
        let source = |node: NodeId| {
            let slot = &world.nodes[node.index()];
            self.protocol
                .source_view(node, &slot.durable, &slot.volatile)
        };
        // Step 0 means that a deadline passed.
        if broken_at.step == 0 {
            let mut clients = world.clients.iter();
            let asked = source(clients.find_map(|slot| slot.client.asking)?.node)?;
            let current = asked.current_lines().last().map(|(line, _)| *line);
            return current.or_else(|| asked.last_source_line());
        }
        let event = record.event(world.steps().checked_sub(1)?)?;
        let node = match (line_of(event, record)?, event.what) {
            (Peer::Node(node), _) => node,
            // Blame the node that sent the response, not the client.
            (Peer::Client(_), Happening::Arrived(no)) => match record.message(no)?.key.from {
                Peer::Node(node) => node,
                Peer::Client(_) => return None,
            },
            _ => return None,
        };
        source(node)?.last_source_line()
    }

    pub fn spacetime(&self, from: Micros, to: Micros) -> Spacetime {
        let branch = self.branch();
        let record = &branch.record;
        let mut spots = Vec::new();
        let mut taken: Vec<(u32, u64)> = Vec::new();
        // A message received after `to` has an edge but no receive event.
        for (step, event) in record.events_between(from, to) {
            let Some(peer) = line_of(event, record) else {
                continue;
            };
            let sort = match event.what {
                Happening::Arrived(no) => {
                    taken.push((no, step));
                    Sort::Taken(MessageNo(no))
                }
                Happening::Rang(..) => Sort::Rang,
                Happening::Asked(_) => Sort::Asked,
                _ => Sort::Done,
            };
            let at = event.at;
            spots.push(Spot {
                step,
                at,
                peer,
                sort,
            });
        }
        taken.sort();
        let ways = self.arrows(from, to).into_iter();
        let ways = ways.filter_map(|arrow| {
            let message = record.message(arrow.message.0)?;
            let label = self.label_of(message);
            let found = taken.binary_search_by_key(&arrow.message.0, |(no, _)| *no);
            Some(Way {
                arrow,
                kind: self.labels.borrow().1[usize::from(label)].key,
                label,
                sent_in: message.sent_by,
                taken_in: found.ok().map(|place| taken[place].1),
            })
        });
        Spacetime {
            ways: ways.collect(),
            spots,
            timeline: self.timeline(from, to),
        }
    }

    /// Returns the causal past and future of an event, or `None` if it was discarded or is on no
    /// line.
    pub fn causes(&self, step: u64) -> Option<Causes> {
        let record = &self.branch().record;
        let peer = line_of(record.event(step)?, record)?;
        let mut before = vec![(peer, step)];
        let mut led = 0;
        for earlier in (record.first_step()..=step).rev() {
            let Some(event) = record.event(earlier) else {
                break;
            };
            let Some(line) = line_of(event, record) else {
                continue;
            };
            if !has_at_least(&before, line, earlier) {
                continue;
            }
            led += usize::from(earlier != step);
            if let Happening::Arrived(no) = event.what
                && let Some(message) = record.message(no)
            {
                raise(&mut before, message.key.from, message.sent_by);
            }
        }
        let mut after = vec![(peer, step)];
        let mut followed = 0;
        for later in step + 1..record.steps() {
            let Some(event) = record.event(later) else {
                break;
            };
            let Some(line) = line_of(event, record) else {
                continue;
            };
            let told = match event.what {
                Happening::Arrived(no) => record.message(no).is_some_and(|message| {
                    let from = after.iter().find(|(peer, _)| *peer == message.key.from);
                    from.is_some_and(|(_, first)| message.sent_by >= *first)
                }),
                _ => false,
            };
            let known = after.iter().any(|(peer, _)| *peer == line);
            if told && !known {
                after.push((line, later));
            }
            followed += usize::from(told || known);
        }
        Some(Causes {
            step,
            peer,
            before,
            after,
            led,
            followed,
        })
    }
}

/// Returns the display name of an endpoint.
pub fn peer_words(peer: Peer) -> Say {
    super::timeline::peer(peer)
}
