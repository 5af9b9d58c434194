//! Builds the cluster summary: the most relevant vote, the position in the phase chart, and the
//! status line.

use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::say;

use super::input::{Carried, Cluster, Last};
use super::node::tally;
use super::phases::Progress;
use super::tally::{Tally, blocks};
use super::{Phase, Scene, Spec, Tone, Verdict, VerdictKind};
use crate::Slot;
use crate::inspect::{Count, Face, Teach};

/// Summarizes what the cluster is doing.
pub fn scene<P: Teach>(protocol: &P, cluster: &Cluster<'_, P>) -> Scene {
    if cluster.up().is_empty() {
        return all_down();
    }
    let spec = protocol.spec();
    let faces = cluster.up().iter().map(|node| {
        let view = &cluster.nodes[node.index()];
        (node, protocol.node(node, view.durable, view.volatile))
    });
    let faces: Vec<(NodeId, Face<P::Question>)> = faces.collect();
    // In a leaderless protocol, the accent color marks a coordinator rather than a leader.
    let leaders = faces
        .iter()
        .filter(|(_, face)| spec.led && face.tone == Tone::Accent);
    let leaders: NodeSet = leaders.map(|(node, _)| *node).collect();
    let leader = leaders
        .iter()
        .max_by_key(|node| cluster.in_touch_with(*node).len());
    let Some((node, count, tally)) = foremost(protocol, &faces, leader, cluster) else {
        let at_rest = at_rest(protocol, &spec, leader, cluster);
        return with_requests(protocol, &spec.phases, at_rest, cluster);
    };
    // When every node counts votes, nodes can be in different phases at the same time.
    let flights = cluster.flights.iter();
    let answers = flights.filter_map(|flight| match flight.carries {
        Carried::Between(message) => {
            protocol.answer(message, &count.question)?;
            protocol.message(message).phase
        }
        Carried::Request | Carried::Response(_) => None,
    });
    let answers: Vec<usize> = answers.collect();
    let first = answers.iter().copied().min().unwrap_or(count.phase);
    let last = answers.into_iter().fold(count.phase, usize::max);
    let head = match spec.led && !leaders.contains(node) {
        true => say!("verdict.electing"),
        false => say!("present.phase", name = spec.phases[last].name),
    };
    let all = Tally {
        possible: tally.members,
        ..tally.clone()
    };
    let in_vain = protocol.in_vain(&count.question).filter(|_| !all.can());
    // Until the next request, a recent decision takes precedence over a vote that cannot succeed.
    if cluster.is_news && !tally.can() {
        let mut decided = at_rest(protocol, &spec, leader, cluster);
        if decided.verdict.kind == VerdictKind::Committed {
            decided.verdict.more = Some(counted(&tally));
            return decided;
        }
    }
    Scene {
        progress: Progress::among(first..=last),
        verdict: match in_vain {
            Some(why) => Verdict {
                kind: VerdictKind::Blocked,
                head: say!("verdict.blocked"),
                body: why,
                more: None,
            },
            None => counting(head, &tally, cluster.in_touch_with(node)),
        },
        tally: Some(tally),
        coordinator: Some(node),
    }
}

fn all_down() -> Scene {
    Scene {
        progress: Progress::NONE,
        verdict: Verdict {
            kind: VerdictKind::Blocked,
            head: say!("verdict.blocked"),
            body: say!("verdict.all_down"),
            more: None,
        },
        tally: None,
        coordinator: None,
    }
}

/// Selects the vote count to display. In order of priority, it prefers a count that can still
/// succeed, has the latest term, belongs to a leader or coordinator, and has the most votes.
fn foremost<'a, P: Teach>(
    protocol: &P,
    faces: &'a [(NodeId, Face<P::Question>)],
    leader: Option<NodeId>,
    cluster: &Cluster<'_, P>,
) -> Option<(NodeId, &'a Count<P::Question>, Tally)> {
    let decided = cluster.last.and_then(|last| last.decree.request);
    let counts = faces.iter().flat_map(|(node, face)| {
        let asks = face.tone == Tone::Accent;
        let counts = face.counts.iter();
        counts.map(move |count| (asks, *node, count, tally(protocol, *node, count, cluster)))
    });
    let led = leader.and_then(|leader| protocol.term(cluster.nodes[leader.index()].durable));
    let able = cluster.in_touch_with_enough(|group| protocol.can_serve(group));
    let matters = counts.filter(|(asks, node, count, tally)| {
        // Ignore a hopeless candidate while the other nodes have a leader or could elect one, and
        // ignore elections for a term that already has a leader.
        let is_late = !asks && count.request.is_none() && led.is_some_and(|term| count.age <= term);
        let concerns_all = match leader {
            Some(leader) if is_late => leader == *node,
            _ if tally.can() => true,
            Some(leader) => leader == *node,
            None => count.request.is_some() || able.is_empty(),
        };
        let open = |id| cluster.is_awaited(id) && (*asks || decided != Some(id));
        concerns_all && count.request.is_none_or(open)
    });
    let foremost = matters.max_by_key(|(asks, node, count, tally)| {
        let first = std::cmp::Reverse(*node);
        (tally.can(), count.age, *asks, tally.have(), first)
    });
    foremost.map(|(_, node, count, tally)| (node, count, tally))
}

/// Returns the status of a vote in progress, whose collector is connected to `in_touch`.
fn counting(head: Say, tally: &Tally, in_touch: NodeSet) -> Verdict {
    // A node that rejected this attempt may accept the next one.
    let next_time = Tally {
        yes: NodeSet::EMPTY,
        no: NodeSet::EMPTY,
        possible: in_touch.intersection(tally.members),
        ..tally.clone()
    };
    let (kind, head) = if tally.can() {
        (VerdictKind::Working, head)
    } else if next_time.can() {
        (VerdictKind::Working, say!("present.refused"))
    } else {
        (VerdictKind::Blocked, say!("verdict.blocked"))
    };
    Verdict {
        kind,
        head,
        body: counted(tally),
        more: None,
    }
}

/// Formats a tally, such as "Votes for x = 7: 2 of the 3 needed."
fn counted(tally: &Tally) -> Say {
    let (what, have) = (tally.title.clone(), tally.have());
    say!("present.count", what = what, have = have, need = tally.need)
}

/// Summarizes a cluster in which no relevant vote is in progress: it lacks a leader, shows its last
/// decision, or is waiting for its first request.
fn at_rest<P: Teach>(
    protocol: &P,
    spec: &Spec,
    leader: Option<NodeId>,
    cluster: &Cluster<'_, P>,
) -> Scene {
    let verdict = |kind, head, body| Verdict {
        kind,
        head,
        body,
        more: None,
    };
    let told = Progress::told(protocol, &spec.phases, cluster);
    let (progress, verdict, tally) = match &cluster.last {
        _ if spec.led && leader.is_none() => {
            let (head, body) = (say!("present.no_leader"), say!("present.no_leader.body"));
            let verdict = verdict(VerdictKind::Working, head, body);
            (Progress::NONE, verdict, None)
        }
        Some(last) => {
            let what = last.decree.command;
            let led = leader.map(|leader| cluster.nodes[leader.index()].durable);
            let (members, need) = led
                .and_then(|durable| protocol.kept_by(durable))
                .unwrap_or_else(|| {
                    let keeps = |node: &NodeId| {
                        what.key().is_none_or(|key| protocol.is_replica(*node, key))
                    };
                    let all = NodeSet::all(protocol.size());
                    (all.iter().filter(keeps).collect(), spec.keeps)
                });
            let late = late(protocol, last, need, cluster);
            let not_promised = spec.may_lose_commits();
            let tally = Tally {
                title: say!("tally.kept", what = what),
                members,
                yes: last.holders.difference(late).intersection(members),
                no: NodeSet::EMPTY,
                possible: late.intersection(members),
                need,
                heavy: None,
                blocks: false,
            };
            let body = match last.holders {
                NodeSet::EMPTY if spec.hides => say!("present.told", what = what),
                NodeSet::EMPTY => say!("present.nowhere", what = what),
                // The configuration allows committed values to be lost, so warn while this one is
                // at risk.
                holders if not_promised && protocol.could_go_on_without(holders).is_some() => {
                    say!("present.at_risk", what = what, holders = holders)
                }
                holders => {
                    let holders = holders.difference(late);
                    say!("present.committed", what = what, holders = holders)
                }
            };
            // In a leader-based protocol, a decision that no node stores is lost.
            let is_lost = spec.led && last.holders.is_empty();
            let verdict = match is_lost {
                true => verdict(VerdictKind::Blocked, say!("verdict.lost"), body),
                false => verdict(VerdictKind::Committed, say!("verdict.committed"), body),
            };
            let progress = match cluster.waiting.is_empty() {
                true => told.done(),
                false => told,
            };
            (progress, verdict, Some(tally))
        }
        None => {
            let body = match leader {
                Some(leader) => say!("present.ready.led", who = leader),
                None => say!("present.ready"),
            };
            let verdict = verdict(VerdictKind::Idle, say!("verdict.idle"), body);
            (told, verdict, None)
        }
    };
    let (verdict, tally) = match (protocol.capabilities().confirmation_depth, &cluster.last) {
        (Some(need), Some(last)) => match in_a_chain(protocol, last, need, cluster) {
            Some((verdict, tally)) => (verdict, Some(tally)),
            None => (verdict, None),
        },
        _ => (verdict, tally),
    };
    Scene {
        progress,
        verdict,
        tally,
        coordinator: leader,
    }
}

/// Returns the status and confirmation count of a blockchain decision. The decision is never final,
/// but becomes less likely to be reverted with each block.
fn in_a_chain<P: Teach>(
    protocol: &P,
    last: &Last,
    need: u8,
    cluster: &Cluster<'_, P>,
) -> Option<(Verdict, Tally)> {
    let what = last.decree.command;
    let view = &cluster.nodes[last.holders.iter().next()?.index()];
    let log = protocol.log(view.durable, view.volatile)?;
    let end = log.first + log.entries.len() as Slot;
    let have = end.saturating_sub(last.slot?);
    let (yes, members) = blocks(have, need);
    let tally = Tally {
        title: say!("tally.blocks", what = what),
        members,
        yes,
        no: NodeSet::EMPTY,
        possible: members.difference(yes),
        need,
        heavy: None,
        blocks: true,
    };
    let verdict = Verdict {
        kind: VerdictKind::Committed,
        head: say!("verdict.for_now"),
        body: say!("present.in_a_chain", what = what, have = have),
        more: None,
    };
    Some((verdict, tally))
}

/// Returns the nodes whose vote for the last decision is still in flight to the node that responded
/// to the client. This lets the gauge show votes as they arrive, even if all are already durable.
fn late<P: Teach>(protocol: &P, last: &Last, keeps: u8, cluster: &Cluster<'_, P>) -> NodeSet {
    let Some(question) = protocol.question_of(last) else {
        return NodeSet::EMPTY;
    };
    let flights = || cluster.flights.iter();
    let answers = flights().filter(|flight| matches!(flight.carries, Carried::Response(_)));
    let answering: Vec<Peer> = answers.map(|flight| flight.from).collect();
    let late = flights().filter(|flight| match flight.carries {
        Carried::Between(message) if answering.contains(&flight.to) => {
            protocol.answer(message, &question) == Some(true)
        }
        _ => false,
    });
    let late: NodeSet = late.filter_map(|flight| flight.from.node()).collect();
    // Retransmission duplicates votes. If too few would remain, some of these must have been
    // counted already, so treat none as late.
    match last.holders.difference(late).len() >= keeps {
        true => late.intersection(last.holders),
        false => NodeSet::EMPTY,
    }
}

/// Adjusts an idle summary to show pending requests for which no vote has started. If there are
/// none, marks the phase chart as completed after a commit.
fn with_requests<P: Teach>(
    protocol: &P,
    phases: &[Phase],
    mut scene: Scene,
    cluster: &Cluster<'_, P>,
) -> Scene {
    let rests = matches!(
        scene.verdict.kind,
        VerdictKind::Committed | VerdictKind::Idle
    );
    // A decided request is pending only until the node that received it learns the decision.
    let decided = cluster.last.and_then(|last| last.decree.request);
    let waiting = cluster.waiting.iter();
    let mut waiting = waiting.filter(|(id, _)| Some(*id) != decided);
    // A request may be in flight between nodes, because they can forward it.
    let passed_on = cluster.flights.iter().any(|flight| match flight.carries {
        Carried::Between(message) => {
            let phase = protocol.message(message).phase;
            phase.is_some_and(|phase| phases[phase] == Phase::REQUEST)
        }
        Carried::Request | Carried::Response(_) => false,
    });
    match waiting.clone().next() {
        Some((id, oldest)) if rests && !cluster.answers() && !cluster.is_news => {
            let comes = waiting.find(|(id, _)| passed_on || cluster.is_asking(id.client));
            let what = comes.map_or(oldest, |(_, what)| what);
            let (head, body) = match comes {
                Some(_) => (
                    say!("verdict.asked"),
                    say!("verdict.asked.body", what = *what),
                ),
                None => {
                    let works = |node: &NodeId| {
                        protocol.works_on(cluster.nodes[node.index()].volatile, *id)
                    };
                    let body = match cluster.up().iter().find(works) {
                        Some(who) => say!("verdict.waiting.for", who = who, what = *what),
                        None => say!("verdict.waiting.body", what = *what),
                    };
                    (say!("verdict.waiting"), body)
                }
            };
            // No node stores the new value yet, so show the previous gauge with empty seats.
            scene.tally = scene.tally.map(|before| Tally {
                title: say!("tally.kept", what = *what),
                yes: NodeSet::EMPTY,
                possible: match before.blocks {
                    true => before.members,
                    false => cluster.up().intersection(before.members),
                },
                ..before
            });
            scene.verdict = Verdict {
                kind: VerdictKind::Working,
                head,
                body,
                more: scene.verdict.more.take(),
            };
        }
        None if scene.verdict.kind == VerdictKind::Committed
            && scene.progress == Progress::NONE =>
        {
            scene.progress = Progress::END;
        }
        _ => {}
    }
    scene
}
