//! Builds the timeline's markers, fault intervals and leader terms, and describes actions in words.

use quorate_core::ids::{Micros, NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::op::Order;
use quorate_core::say;
use quorate_protocols::Note;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_sim::action::{Action, LinkTrouble};

use super::{Band, Mark, MarkKind, Moment, Reign};
use crate::record::{Marked, MarkedWhat};

/// Returns the display name of an endpoint.
pub fn peer(peer: Peer) -> Say {
    match peer {
        Peer::Node(node) => say!("peer.node", who = node),
        Peer::Client(client) => say!("peer.client", who = client),
    }
}

/// Describes an admin command.
pub fn order(order: Order) -> Say {
    match order {
        Order::HandOver(to) => say!("order.hand_over", who = to),
        Order::AddLearner(node) => say!("order.add_learner", who = node),
        Order::AddVoter(node) => say!("order.add_voter", who = node),
        Order::Remove(node) => say!("order.remove", who = node),
        Order::Voters(nodes) => say!("order.voters", nodes = nodes),
    }
}

/// Describes an action that has been performed.
pub fn describe(action: &Action) -> Say {
    match *action {
        Action::Kill(node) => say!("did.kill", who = node),
        Action::Restart(node) => say!("did.restart", who = node),
        Action::Pause(node) => say!("did.pause", who = node),
        Action::Resume(node) => say!("did.resume", who = node),
        Action::Skew { node, .. } => say!("did.skew", who = node),
        Action::Cut {
            from,
            to,
            both: true,
        } => say!("did.cut", from = peer(from), to = peer(to)),
        Action::Cut {
            from,
            to,
            both: false,
        } => {
            say!("did.cut_one_way", from = peer(from), to = peer(to))
        }
        Action::Mend { from, to, .. } => say!("did.mend", from = peer(from), to = peer(to)),
        Action::Split(group) => say!("did.split", group = group),
        Action::Isolate(node) => say!("did.isolate", who = node),
        Action::HealAll => say!("did.heal_all"),
        Action::Trouble { a, b, .. } => say!("did.trouble", from = peer(a), to = peer(b)),
        Action::Drop(key) => say!("did.drop", from = peer(key.from), to = peer(key.to)),
        Action::Duplicate(key) => say!("did.duplicate", from = peer(key.from), to = peer(key.to)),
        Action::Delay { message, .. } => {
            say!(
                "did.delay",
                from = peer(message.from),
                to = peer(message.to)
            )
        }
        Action::DeliverNow(key) => say!("did.deliver", from = peer(key.from), to = peer(key.to)),
        Action::Request {
            client, command, ..
        } => {
            say!("did.request", who = client, what = command)
        }
        Action::Ring { node, .. } => say!("did.ring", who = node),
        Action::Lie { node, .. } => say!("did.lie", who = node),
        Action::Order { node, order } => say!("did.order", who = node, what = self::order(order)),
        Action::LoseDisk(node) => say!("did.lose_disk", who = node),
    }
}

/// Converts a trace marker for display, or returns `None` if the timeline does not show it.
pub fn mark(marked: &Marked, protocol: &AnyProtocol) -> Option<Mark> {
    let moment = Moment {
        step: marked.step + 1,
        at: marked.at,
    };
    let node = |node: NodeId| Some(Peer::Node(node));
    let (peer, kind, what) = match marked.what {
        MarkedWhat::Acted(action) => {
            let (peer, kind) = match action {
                Action::Kill(n) | Action::LoseDisk(n) => (node(n), MarkKind::Killed),
                Action::Restart(n) => (node(n), MarkKind::Restarted),
                Action::Pause(n) => (node(n), MarkKind::Paused),
                Action::Resume(n) => (node(n), MarkKind::Resumed),
                Action::Skew { node: n, .. } | Action::Isolate(n) | Action::Lie { node: n, .. } => {
                    (node(n), MarkKind::Fault)
                }
                Action::Mend { .. } | Action::HealAll => (None, MarkKind::Healed),
                Action::Request { .. } => return None, // The invocation has its own marker.
                Action::Ring { node: n, .. } => (node(n), MarkKind::Fault),
                Action::Order { node: n, .. } => (node(n), MarkKind::Ordered),
                _ => (None, MarkKind::Fault),
            };
            (peer, kind, describe(&action))
        }
        MarkedWhat::Noted(n, Note::Decided { slot, decree }) => {
            let what = say!(
                "mark.decided",
                who = n,
                what = protocol.labels().decision_label(decree),
                place = protocol.labels().slot_label(slot)
            );
            (node(n), MarkKind::Decided, what)
        }
        MarkedWhat::Noted(n, Note::Wrote { command }) => (
            node(n),
            MarkKind::Decided,
            say!("mark.wrote", who = n, what = command),
        ),
        MarkedWhat::Noted(n, Note::Leads { term }) => (
            node(n),
            MarkKind::Leads,
            say!("mark.leads", who = n, term = term),
        ),
        MarkedWhat::Noted(n, Note::TakenBack { slot, decree, lost }) if lost => (
            node(n),
            MarkKind::GaveUp,
            say!(
                "mark.taken_back",
                who = n,
                what = decree.command,
                place = protocol.labels().slot_label(slot)
            ),
        ),
        MarkedWhat::Noted(n, Note::Dropped { decree }) => (
            node(n),
            MarkKind::GaveUp,
            say!("mark.dropped", who = n, what = decree.command),
        ),
        MarkedWhat::Noted(n, Note::GaveUp { slot }) => (
            node(n),
            MarkKind::GaveUp,
            say!(
                "mark.gave_up",
                who = n,
                place = protocol.labels().slot_label(slot)
            ),
        ),
        MarkedWhat::Noted(
            _,
            Note::Holds { .. }
            | Note::Settled { .. }
            | Note::Cleared { .. }
            | Note::TakenBack { .. }
            | Note::Voters { .. },
        ) => return None,
        MarkedWhat::Asked(id, command) => (
            Some(Peer::Client(id.client)),
            MarkKind::Asked,
            say!("mark.asked", who = id.client, what = command),
        ),
        MarkedWhat::Settled(id) => (
            Some(Peer::Client(id.client)),
            MarkKind::Answered,
            say!("mark.answered", who = id.client),
        ),
    };
    Some(Mark {
        moment,
        peer,
        kind,
        what,
    })
}

/// Returns the intervals of leadership. If several nodes claim to lead, the latest claim counts.
pub fn reigns<'a>(marks: impl Iterator<Item = &'a Marked>) -> Vec<Reign> {
    let mut reigns: Vec<Reign> = Vec::new();
    for mark in marks {
        let next = match mark.what {
            MarkedWhat::Noted(leader, Note::Leads { term }) => Some((leader, term)),
            MarkedWhat::Acted(Action::Kill(node) | Action::LoseDisk(node))
                if reigns.last().is_some_and(|last| last.leader == node) =>
            {
                None
            }
            _ => continue,
        };
        if let Some(last) = reigns.last_mut() {
            last.to.get_or_insert(mark.at);
        }
        reigns.extend(next.map(|(leader, term)| Reign {
            leader,
            term,
            from: mark.at,
            to: None,
        }));
    }
    reigns
}

/// Returns the fault intervals that the actions up to `now` cause in a cluster of `nodes` nodes.
pub fn bands(
    actions: impl Iterator<Item = (u64, Micros, Action)>,
    nodes: u8,
    now: Micros,
) -> Vec<Band> {
    let mut bands: Vec<(Trouble, Band)> = Vec::new();
    for (_, at, action) in actions.take_while(|(_, at, _)| *at <= now) {
        let mut close = |ends: &dyn Fn(&mut Trouble) -> bool| {
            for (trouble, band) in &mut bands {
                if band.to.is_none() && ends(trouble) {
                    band.to = Some(at);
                }
            }
        };
        let opened = match action {
            Action::Kill(node) => {
                close(&|trouble| *trouble == Trouble::Paused(node));
                Some((Trouble::Down(node), Some(Peer::Node(node))))
            }
            Action::LoseDisk(node) => {
                close(&|trouble| [Trouble::Paused(node), Trouble::Down(node)].contains(trouble));
                Some((Trouble::Down(node), Some(Peer::Node(node))))
            }
            Action::Pause(node) => Some((Trouble::Paused(node), Some(Peer::Node(node)))),
            Action::Lie { node, .. } => Some((Trouble::Lies, Some(Peer::Node(node)))),
            Action::Restart(node) => {
                close(&|trouble| *trouble == Trouble::Down(node));
                None
            }
            Action::Resume(node) => {
                close(&|trouble| *trouble == Trouble::Paused(node));
                None
            }
            Action::Cut { from, to, both } => {
                let mut cut = vec![(from, to)];
                if both {
                    cut.push((to, from));
                }
                Some((Trouble::Cut(cut), None))
            }
            Action::Trouble { a, b, trouble } => {
                close(&|old| *old == Trouble::Slow(a, b) || *old == Trouble::Slow(b, a));
                let is_trouble = trouble != LinkTrouble::default();
                is_trouble.then_some((Trouble::Slow(a, b), None))
            }
            Action::Split(group) => Some((Trouble::between(group, nodes), None)),
            Action::Isolate(node) => {
                let alone = NodeSet::EMPTY.with(node);
                Some((Trouble::between(alone, nodes), None))
            }
            Action::Mend { from, to, both } => {
                let mended = |it: &(Peer, Peer)| *it == (from, to) || both && *it == (to, from);
                close(&|trouble| match trouble {
                    Trouble::Cut(cut) => {
                        cut.retain(|it| !mended(it));
                        cut.is_empty()
                    }
                    _ => false,
                });
                None
            }
            Action::HealAll => {
                let of_node = |trouble: &Trouble| {
                    matches!(
                        trouble,
                        Trouble::Down(_) | Trouble::Paused(_) | Trouble::Lies
                    )
                };
                close(&|trouble| !of_node(trouble));
                None
            }
            _ => None,
        };
        if let Some((trouble, peer)) = opened {
            let what = describe(&action);
            bands.push((
                trouble,
                Band {
                    from: at,
                    to: None,
                    peer,
                    what,
                },
            ));
        }
    }
    bands.into_iter().map(|(_, band)| band).collect()
}

/// The fault that an open interval tracks.
#[derive(PartialEq)]
enum Trouble {
    Down(NodeId),
    Paused(NodeId),
    /// The directed links that are still cut.
    Cut(Vec<(Peer, Peer)>),
    Slow(Peer, Peer),
    /// Never ends.
    Lies,
}

impl Trouble {
    /// Returns a cut of every link between `group` and the other nodes.
    fn between(group: NodeSet, nodes: u8) -> Trouble {
        let mut cut = Vec::new();
        for one in group.iter() {
            for other in NodeSet::all(nodes).difference(group).iter() {
                cut.extend([(one.into(), other.into()), (other.into(), one.into())]);
            }
        }
        Trouble::Cut(cut)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the end of each fault interval in milliseconds, for actions one millisecond apart.
    fn ends(actions: &[Action]) -> Vec<Option<u64>> {
        let at = |number: u64| Micros::from_millis(number);
        let numbered = (0u64..).zip(actions);
        let done = numbered.map(|(number, action)| (number, at(number), *action));
        let bands = bands(done, 3, at(actions.len() as u64));
        let ends = bands.iter().map(|band| band.to.map(|to| to.0 / 1_000));
        ends.collect()
    }

    fn cut(from: u8, to: u8, both: bool) -> Action {
        let (from, to) = (NodeId(from).into(), NodeId(to).into());
        Action::Cut { from, to, both }
    }

    fn mend(from: u8, to: u8, both: bool) -> Action {
        let (from, to) = (NodeId(from).into(), NodeId(to).into());
        Action::Mend { from, to, both }
    }

    #[test]
    fn a_link_is_cut_until_both_directions_are_mended() {
        assert_eq!(ends(&[cut(0, 1, true), mend(1, 0, true)]), [Some(1)]);
        assert_eq!(ends(&[cut(0, 1, true), mend(1, 0, false)]), [None]);
        let one_by_one = [cut(0, 1, true), mend(1, 0, false), mend(0, 1, false)];
        assert_eq!(ends(&one_by_one), [Some(2)]);
        assert_eq!(ends(&[cut(0, 1, true), mend(0, 2, true)]), [None]);
        assert_eq!(ends(&[cut(0, 1, true), Action::HealAll]), [Some(1)]);
        let apart = [Action::Isolate(NodeId(0)), mend(0, 1, true)];
        assert_eq!(ends(&apart), [None]);
        assert_eq!(ends(&[apart[0], apart[1], mend(2, 0, true)]), [Some(2)]);
    }

    #[test]
    fn each_direction_that_is_cut_counts_singly() {
        let each = [cut(0, 1, false), cut(1, 0, false)];
        assert_eq!(ends(&each), [None, None]);
        let then = |action| ends(&[each[0], each[1], action]);
        assert_eq!(then(mend(0, 1, false)), [Some(2), None]);
        assert_eq!(then(mend(1, 0, false)), [None, Some(2)]);
        assert_eq!(then(mend(1, 0, true)), [Some(2), Some(2)]);
        assert_eq!(ends(&[cut(0, 1, false), mend(1, 0, false)]), [None]);
    }

    #[test]
    fn a_leader_leads_until_it_is_killed_or_loses_its_disk() {
        let node = NodeId(1);
        let marked = |at, what| Marked {
            step: at,
            at: Micros(at),
            what,
        };
        for end in [Action::Kill(node), Action::LoseDisk(node)] {
            let leads = MarkedWhat::Noted(node, Note::Leads { term: 1 });
            let marks = [marked(1, leads), marked(2, MarkedWhat::Acted(end))];
            let reigns = reigns(marks.iter());
            assert_eq!(reigns.len(), 1);
            assert_eq!((reigns[0].from, reigns[0].to), (Micros(1), Some(Micros(2))));
        }
    }

    #[test]
    fn a_slow_link_is_slow_until_it_is_set_anew() {
        let set = |slow_percent| Action::Trouble {
            a: NodeId(0).into(),
            b: NodeId(1).into(),
            trouble: LinkTrouble {
                slow_percent,
                loss_permille: None,
            },
        };
        assert_eq!(ends(&[set(Some(300)), mend(0, 1, true)]), [None]);
        let slower = [set(Some(300)), set(Some(900)), set(None)];
        assert_eq!(ends(&slower), [Some(1), Some(2)]);
        assert_eq!(ends(&[set(Some(300)), Action::HealAll]), [Some(1)]);
    }
}
