//! Builds the timeline's markers, fault intervals and leader terms, and describes actions in words.

use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::AdminCommand;
use quorate_protocols::ProtocolEvent;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Inspect;
use quorate_sim::action::{Action, LinkOverride};

use super::{FaultInterval, LeaderTerm, MarkerKind, RunPosition, TimelineMarker};
use crate::record::{MarkerEvent, TraceMarker};

/// Returns the display name of an endpoint.
pub(crate) fn endpoint_label(peer: Endpoint) -> LocalizedMsg {
    match peer {
        Endpoint::Node(node) => msg!("peer.node", node = node),
        Endpoint::Client(client) => msg!("peer.client", client = client),
    }
}

/// Describes an admin command.
pub(crate) fn describe_command(command: AdminCommand) -> LocalizedMsg {
    match command {
        AdminCommand::TransferLeadership(to) => msg!("admin.transfer_leadership", node = to),
        AdminCommand::AddLearner(node) => msg!("admin.add_learner", node = node),
        AdminCommand::AddVoter(node) => msg!("admin.add_voter", node = node),
        AdminCommand::Remove(node) => msg!("admin.remove", node = node),
        AdminCommand::SetVoters(nodes) => msg!("admin.voters", nodes = nodes),
    }
}

/// Describes an action that has been performed.
pub fn describe_action(action: &Action) -> LocalizedMsg {
    match *action {
        Action::Kill(node) => msg!("action.kill", node = node),
        Action::Restart(node) => msg!("action.restart", node = node),
        Action::Pause(node) => msg!("action.pause", node = node),
        Action::Resume(node) => msg!("action.resume", node = node),
        Action::Skew { node, .. } => msg!("action.skew", node = node),
        Action::Cut {
            from,
            to,
            both: true,
        } => msg!(
            "action.cut",
            from = endpoint_label(from),
            to = endpoint_label(to)
        ),
        Action::Cut {
            from,
            to,
            both: false,
        } => {
            msg!(
                "action.cut_one_way",
                from = endpoint_label(from),
                to = endpoint_label(to)
            )
        }
        Action::Heal { from, to, .. } => msg!(
            "action.heal",
            from = endpoint_label(from),
            to = endpoint_label(to)
        ),
        Action::Partition(group) => msg!("action.partition", group = group),
        Action::Isolate(node) => msg!("action.isolate", node = node),
        Action::HealAll => msg!("action.heal_all"),
        Action::Degrade { a, b, .. } => msg!(
            "action.degrade_link",
            from = endpoint_label(a),
            to = endpoint_label(b)
        ),
        Action::Drop(key) => msg!(
            "action.drop",
            from = endpoint_label(key.from),
            to = endpoint_label(key.to)
        ),
        Action::Duplicate(key) => {
            msg!(
                "action.duplicate",
                from = endpoint_label(key.from),
                to = endpoint_label(key.to)
            )
        }
        Action::Delay { message, .. } => {
            msg!(
                "action.delay",
                from = endpoint_label(message.from),
                to = endpoint_label(message.to)
            )
        }
        Action::DeliverNow(key) => msg!(
            "action.deliver",
            from = endpoint_label(key.from),
            to = endpoint_label(key.to)
        ),
        Action::Request {
            client, command, ..
        } => {
            msg!("action.request", client = client, command = command)
        }
        Action::FireTimer { node, .. } => msg!("action.fire_timer", node = node),
        Action::Equivocate { node, .. } => msg!("action.equivocate", node = node),
        Action::Admin { node, command } => msg!(
            "action.admin_command",
            node = node,
            command = self::describe_command(command)
        ),
        Action::LoseDisk(node) => msg!("action.lose_disk", node = node),
    }
}

/// Converts a trace marker for display, or returns `None` if the timeline does not show it.
pub(crate) fn timeline_marker(
    marker: &TraceMarker,
    protocol: &AnyProtocol,
) -> Option<TimelineMarker> {
    let position = RunPosition {
        step: marker.step + 1,
        at: marker.at,
    };
    let at_node = |node: NodeId| Some(Endpoint::Node(node));
    let (peer, kind, description) = match marker.event {
        MarkerEvent::Action(action) => {
            let (peer, kind) = match action {
                Action::Kill(node) | Action::LoseDisk(node) => (at_node(node), MarkerKind::Killed),
                Action::Restart(node) => (at_node(node), MarkerKind::Restarted),
                Action::Pause(node) => (at_node(node), MarkerKind::Paused),
                Action::Resume(node) => (at_node(node), MarkerKind::Resumed),
                Action::Skew { node, .. }
                | Action::Isolate(node)
                | Action::Equivocate { node, .. } => (at_node(node), MarkerKind::Fault),
                Action::Heal { .. } | Action::HealAll => (None, MarkerKind::Healed),
                Action::Request { .. } => return None, // The invocation has its own marker.
                Action::FireTimer { node, .. } => (at_node(node), MarkerKind::Fault),
                Action::Admin { node, .. } => (at_node(node), MarkerKind::AdminCommand),
                _ => (None, MarkerKind::Fault),
            };
            (peer, kind, describe_action(&action))
        }
        MarkerEvent::Protocol(node, ProtocolEvent::Decided { slot, log_command }) => {
            let description = msg!(
                "marker.decided",
                node = node,
                value = protocol.labels().decision_label(log_command),
                position = protocol.labels().slot_label(slot)
            );
            (at_node(node), MarkerKind::Decided, description)
        }
        MarkerEvent::Protocol(node, ProtocolEvent::WriteCommitted { command }) => (
            at_node(node),
            MarkerKind::Decided,
            msg!("marker.wrote", node = node, command = command),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::BecameLeader { term }) => (
            at_node(node),
            MarkerKind::Elected,
            msg!("marker.elected", node = node, term = term),
        ),
        MarkerEvent::Protocol(
            node,
            ProtocolEvent::Reverted {
                slot,
                log_command,
                lost,
            },
        ) if lost => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.rolled_back",
                node = node,
                command = log_command.command,
                position = protocol.labels().slot_label(slot)
            ),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::Discarded { log_command }) => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.discarded",
                node = node,
                command = log_command.command
            ),
        ),
        MarkerEvent::Protocol(node, ProtocolEvent::Abandoned { slot }) => (
            at_node(node),
            MarkerKind::GaveUp,
            msg!(
                "marker.gave_up",
                node = node,
                position = protocol.labels().slot_label(slot)
            ),
        ),
        MarkerEvent::Protocol(
            _,
            ProtocolEvent::Stored { .. }
            | ProtocolEvent::Compacted { .. }
            | ProtocolEvent::Truncated { .. }
            | ProtocolEvent::Reverted { .. }
            | ProtocolEvent::VotersCommitted { .. },
        ) => return None,
        MarkerEvent::Invoked(id, command) => (
            Some(Endpoint::Client(id.client)),
            MarkerKind::Requested,
            msg!("marker.request", client = id.client, command = command),
        ),
        MarkerEvent::Completed(id) => (
            Some(Endpoint::Client(id.client)),
            MarkerKind::Answered,
            msg!("marker.response", client = id.client),
        ),
    };
    Some(TimelineMarker {
        position,
        peer,
        kind,
        description,
    })
}

/// Returns the intervals of leadership. If several nodes claim to lead, the latest claim counts.
pub(crate) fn leader_terms<'a>(markers: impl Iterator<Item = &'a TraceMarker>) -> Vec<LeaderTerm> {
    let mut terms: Vec<LeaderTerm> = Vec::new();
    for marker in markers {
        let next = match marker.event {
            MarkerEvent::Protocol(leader, ProtocolEvent::BecameLeader { term }) => {
                Some((leader, term))
            }
            MarkerEvent::Action(Action::Kill(node) | Action::LoseDisk(node))
                if terms.last().is_some_and(|last| last.leader == node) =>
            {
                None
            }
            _ => continue,
        };
        if let Some(last) = terms.last_mut() {
            last.to.get_or_insert(marker.at);
        }
        terms.extend(next.map(|(leader, term)| LeaderTerm {
            leader,
            term,
            from: marker.at,
            to: None,
        }));
    }
    terms
}

/// Returns the fault intervals that the actions up to `now` cause in a cluster of `nodes` nodes.
pub(crate) fn fault_intervals(
    actions: impl Iterator<Item = (u64, Micros, Action)>,
    nodes: u8,
    now: Micros,
) -> Vec<FaultInterval> {
    let mut intervals: Vec<(FaultKind, FaultInterval)> = Vec::new();
    for (_, at, action) in actions.take_while(|(_, at, _)| *at <= now) {
        let mut close = |ends: &dyn Fn(&mut FaultKind) -> bool| {
            for (fault, interval) in &mut intervals {
                if interval.to.is_none() && ends(fault) {
                    interval.to = Some(at);
                }
            }
        };
        let opened = match action {
            Action::Kill(node) => {
                close(&|fault| *fault == FaultKind::Paused(node));
                Some((FaultKind::Down(node), Some(Endpoint::Node(node))))
            }
            Action::LoseDisk(node) => {
                close(&|fault| [FaultKind::Paused(node), FaultKind::Down(node)].contains(fault));
                Some((FaultKind::Down(node), Some(Endpoint::Node(node))))
            }
            Action::Pause(node) => Some((FaultKind::Paused(node), Some(Endpoint::Node(node)))),
            Action::Equivocate { node, .. } => {
                Some((FaultKind::Byzantine, Some(Endpoint::Node(node))))
            }
            Action::Restart(node) => {
                close(&|fault| *fault == FaultKind::Down(node));
                None
            }
            Action::Resume(node) => {
                close(&|fault| *fault == FaultKind::Paused(node));
                None
            }
            Action::Cut { from, to, both } => {
                let mut cut = vec![(from, to)];
                if both {
                    cut.push((to, from));
                }
                Some((FaultKind::Cut(cut), None))
            }
            Action::Degrade {
                a,
                b,
                settings: fault,
            } => {
                close(&|old| {
                    *old == FaultKind::Degraded(a, b) || *old == FaultKind::Degraded(b, a)
                });
                let is_degraded = fault != LinkOverride::default();
                is_degraded.then_some((FaultKind::Degraded(a, b), None))
            }
            Action::Partition(group) => Some((FaultKind::partition(group, nodes), None)),
            Action::Isolate(node) => {
                let alone = NodeSet::EMPTY.with(node);
                Some((FaultKind::partition(alone, nodes), None))
            }
            Action::Heal { from, to, both } => {
                let is_healed = |link: &(Endpoint, Endpoint)| {
                    *link == (from, to) || both && *link == (to, from)
                };
                close(&|fault| match fault {
                    FaultKind::Cut(cut) => {
                        cut.retain(|link| !is_healed(link));
                        cut.is_empty()
                    }
                    _ => false,
                });
                None
            }
            Action::HealAll => {
                let is_node_fault = |fault: &FaultKind| {
                    matches!(
                        fault,
                        FaultKind::Down(_) | FaultKind::Paused(_) | FaultKind::Byzantine
                    )
                };
                close(&|fault| !is_node_fault(fault));
                None
            }
            _ => None,
        };
        if let Some((fault, peer)) = opened {
            let description = describe_action(&action);
            intervals.push((
                fault,
                FaultInterval {
                    from: at,
                    to: None,
                    peer,
                    description,
                },
            ));
        }
    }
    intervals
        .into_iter()
        .map(|(_, interval)| interval)
        .collect()
}

/// The fault that an open interval tracks.
#[derive(PartialEq)]
enum FaultKind {
    Down(NodeId),
    Paused(NodeId),
    /// The directed links that are still cut.
    Cut(Vec<(Endpoint, Endpoint)>),
    Degraded(Endpoint, Endpoint),
    /// Never ends.
    Byzantine,
}

impl FaultKind {
    /// Returns a cut of every link between `group` and the other nodes.
    fn partition(group: NodeSet, nodes: u8) -> FaultKind {
        let mut cut = Vec::new();
        for inside in group.iter() {
            for outside in NodeSet::all(nodes).difference(group).iter() {
                cut.extend([
                    (inside.into(), outside.into()),
                    (outside.into(), inside.into()),
                ]);
            }
        }
        FaultKind::Cut(cut)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the end of each fault interval in milliseconds, for actions one millisecond apart.
    fn ends(actions: &[Action]) -> Vec<Option<u64>> {
        let at = |index: u64| Micros::from_millis(index);
        let numbered = (0u64..).zip(actions);
        let timed = numbered.map(|(index, action)| (index, at(index), *action));
        let intervals = fault_intervals(timed, 3, at(actions.len() as u64));
        let ends = intervals
            .iter()
            .map(|interval| interval.to.map(|to| to.0 / 1_000));
        ends.collect()
    }

    fn cut(from: u8, to: u8, both: bool) -> Action {
        let (from, to) = (NodeId(from).into(), NodeId(to).into());
        Action::Cut { from, to, both }
    }

    fn heal(from: u8, to: u8, both: bool) -> Action {
        let (from, to) = (NodeId(from).into(), NodeId(to).into());
        Action::Heal { from, to, both }
    }

    #[test]
    fn cut_lasts_until_both_directions_heal() {
        assert_eq!(ends(&[cut(0, 1, true), heal(1, 0, true)]), [Some(1)]);
        assert_eq!(ends(&[cut(0, 1, true), heal(1, 0, false)]), [None]);
        let one_by_one = [cut(0, 1, true), heal(1, 0, false), heal(0, 1, false)];
        assert_eq!(ends(&one_by_one), [Some(2)]);
        assert_eq!(ends(&[cut(0, 1, true), heal(0, 2, true)]), [None]);
        assert_eq!(ends(&[cut(0, 1, true), Action::HealAll]), [Some(1)]);
        let isolated = [Action::Isolate(NodeId(0)), heal(0, 1, true)];
        assert_eq!(ends(&isolated), [None]);
        assert_eq!(
            ends(&[isolated[0], isolated[1], heal(2, 0, true)]),
            [Some(2)]
        );
    }

    #[test]
    fn one_way_cuts_have_separate_intervals() {
        let each = [cut(0, 1, false), cut(1, 0, false)];
        assert_eq!(ends(&each), [None, None]);
        let ends_after = |action| ends(&[each[0], each[1], action]);
        assert_eq!(ends_after(heal(0, 1, false)), [Some(2), None]);
        assert_eq!(ends_after(heal(1, 0, false)), [None, Some(2)]);
        assert_eq!(ends_after(heal(1, 0, true)), [Some(2), Some(2)]);
        assert_eq!(ends(&[cut(0, 1, false), heal(1, 0, false)]), [None]);
    }

    #[test]
    fn crash_or_disk_loss_ends_leader_term() {
        let node = NodeId(1);
        let marker = |at, event| TraceMarker {
            step: at,
            at: Micros(at),
            event,
        };
        for end in [Action::Kill(node), Action::LoseDisk(node)] {
            let elected = MarkerEvent::Protocol(node, ProtocolEvent::BecameLeader { term: 1 });
            let markers = [marker(1, elected), marker(2, MarkerEvent::Action(end))];
            let terms = leader_terms(markers.iter());
            assert_eq!(terms.len(), 1);
            assert_eq!((terms[0].from, terms[0].to), (Micros(1), Some(Micros(2))));
        }
    }

    #[test]
    fn degradation_lasts_until_link_is_reconfigured() {
        let set = |slow_percent| Action::Degrade {
            a: NodeId(0).into(),
            b: NodeId(1).into(),
            settings: LinkOverride {
                slow_percent,
                loss_permille: None,
            },
        };
        assert_eq!(ends(&[set(Some(300)), heal(0, 1, true)]), [None]);
        let slower = [set(Some(300)), set(Some(900)), set(None)];
        assert_eq!(ends(&slower), [Some(1), Some(2)]);
        assert_eq!(ends(&[set(Some(300)), Action::HealAll]), [Some(1)]);
    }
}
