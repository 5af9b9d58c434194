//! Derives from a branch's actions the intervals during which each fault was active.

use quorate_core::ids::{Endpoint, Micros, NodeId, NodeSet};
use quorate_core::op::AdminCommand;
use quorate_run::describe_action;
use quorate_sim::action::{Action, LinkOverride};

use crate::FaultInterval;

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
                close(&|fault| {
                    [
                        FaultKind::Paused(node),
                        FaultKind::Down(node),
                        FaultKind::Refusing(node),
                    ]
                    .contains(fault)
                });
                Some((FaultKind::Down(node), Some(Endpoint::Node(node))))
            }
            Action::Pause(node) => Some((FaultKind::Paused(node), Some(Endpoint::Node(node)))),
            Action::Equivocate { node, .. } => {
                Some((FaultKind::Byzantine, Some(Endpoint::Node(node))))
            }
            Action::Admin {
                node,
                command: AdminCommand::VoteNo,
            } => Some((FaultKind::Refusing(node), Some(Endpoint::Node(node)))),
            Action::Admin {
                node,
                command: AdminCommand::VoteYes,
            } => {
                close(&|fault| *fault == FaultKind::Refusing(node));
                None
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
                        FaultKind::Down(_)
                            | FaultKind::Paused(_)
                            | FaultKind::Refusing(_)
                            | FaultKind::Byzantine
                    )
                };
                close(&|fault| !is_node_fault(fault));
                None
            }
            _ => None,
        };
        if let Some((fault, endpoint)) = opened {
            let description = describe_action(&action);
            intervals.push((
                fault,
                FaultInterval {
                    from: at,
                    to: None,
                    endpoint,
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

/// The fault of an interval that has not ended yet.
#[derive(PartialEq)]
enum FaultKind {
    Down(NodeId),
    Paused(NodeId),
    Refusing(NodeId),
    /// The directed links that are still cut.
    Cut(Vec<(Endpoint, Endpoint)>),
    Degraded(Endpoint, Endpoint),
    /// A node is Byzantine. This fault is never repaired.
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
