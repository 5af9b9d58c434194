//! Derives the status from the spotlight and the violations.

use quorate_core::ids::NodeId;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::{PropertyId, Protocol};
use quorate_run::probe::{Diagnosis, Outlook};
use quorate_run::prospect::Obstacle;
use quorate_run::{Fate, PropertyState, PropertyStatus, Run};

use super::{Advice, Dissent, Remark, StatusKind, StatusLine, Tolerance, kind};
use crate::shards::KeyReach;
use crate::spotlight::{
    Commit, Progress, RequestAccount, Scene, Severity, ShownTally, Topic, Verdict, compare_outcomes,
};
use crate::{ClusterView, UnappliedWrite};

const MAX_LINES: usize = 2;

/// The fields of a [`Status`](super::Status) that say what has happened.
pub(super) struct Report {
    pub lines: Vec<StatusLine>,
    pub main_lines: Vec<StatusLine>,
    pub kind: StatusKind,
}

/// Reports what the scenes show. A violated guarantee displaces everything but a lost write, and so
/// does the throughput of a load test.
pub(super) fn report(run: &Run, cluster: &ClusterView, properties: &[PropertyState]) -> Report {
    let leader = run.newest_leader();
    let obstruction = obstruction(cluster, leader);
    let loss = cluster
        .spotlight
        .requests
        .iter()
        .find(|request| request.is_new_loss);
    let violation = properties
        .iter()
        .find(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let kind = match (loss, violation) {
        (Some(_), _) => StatusKind::Lost,
        (None, Some(_)) => StatusKind::Violated,
        (None, None) => kind::derive(cluster, obstruction.as_ref()),
    };
    let under_load = cluster.load.clone().map(|load| {
        let running = cluster.running_nodes();
        obstruction
            .clone()
            .unwrap_or(StatusLine::UnderLoad { load, running })
    });
    if let Some(line) = violation
        .map(|state| violation_line(run, state))
        .or(under_load)
    {
        let lines: Vec<_> = loss.map(request_line).into_iter().chain([line]).collect();
        let main_lines = lines[..1].to_vec();
        return Report {
            lines,
            main_lines,
            kind,
        };
    }
    let mut main_lines = scene_lines(cluster, obstruction.as_ref());
    let mut lines = with_other_requests(cluster, main_lines.clone());
    if let [
        StatusLine::Request { id: a, .. },
        StatusLine::Request { id: b, .. },
    ] = lines[..]
        && let (Some(a), Some(b)) = (cluster.spotlight.account(a), cluster.spotlight.account(b))
        && compare_outcomes(run, a, b).is_gt()
    {
        lines.reverse();
    }
    if lines.is_empty() {
        let outage = lost_keys(cluster).map(StatusLine::PartlyAvailable);
        lines.push(
            obstruction
                .or(outage)
                .unwrap_or(StatusLine::Ready { leader }),
        );
    }
    if main_lines.is_empty() {
        main_lines.push(lines[0].clone());
    }
    Report {
        lines,
        main_lines,
        kind,
    }
}

fn violation_line(run: &Run, state: &PropertyState) -> StatusLine {
    let last_request = run
        .requests()
        .next_back()
        .map(|request| request.invoke_step);
    let last_change = run.cursor().faults.last_change.map(|change| change.step);
    let last_action = last_request.max(last_change);
    StatusLine::Violated {
        state: state.clone(),
        is_earlier: state
            .violated_at
            .is_some_and(|at| Some(at.step) <= last_action),
    }
}

/// Returns a line for each side that has something to say, in the order of the sides.
fn scene_lines(cluster: &ClusterView, obstruction: Option<&StatusLine>) -> Vec<StatusLine> {
    let mut lines = Vec::new();
    for (side, scene) in cluster.spotlight.scenes.iter().enumerate() {
        let line = scene_line(cluster, side, scene, obstruction);
        lines.extend(line.filter(|line| !lines.contains(line)));
    }
    if lines.len() > MAX_LINES {
        // Two lines cannot cover three sides, so the sides that are only blocked go first.
        let is_blocked =
            |line: &StatusLine| matches!(line, StatusLine::Condition(it) if it.is_blocked());
        if lines.iter().all(is_blocked) {
            return vec![StatusLine::NoQuorumAnywhere];
        }
        lines.sort_by_key(|line| (!is_in_focus(cluster, line), is_blocked(line)));
        lines.truncate(MAX_LINES);
    }
    lines
}

fn scene_line(
    cluster: &ClusterView,
    side: usize,
    scene: &Scene,
    obstruction: Option<&StatusLine>,
) -> Option<StatusLine> {
    let spotlight = &cluster.spotlight;
    match scene.topic {
        Topic::Request { id, .. } => {
            let request = spotlight.account(id)?;
            let says_little = match request.progress {
                Progress::Sent | Progress::Waiting { .. } => cluster.sides.len() == 1,
                // Without a condition to replace it, a success would outlast any fault.
                ref progress => {
                    scene.condition.is_none() && progress.severity() <= Severity::Success
                }
            };
            let obstruction = obstruction.filter(|_| says_little).cloned();
            obstruction.or_else(|| Some(request_line(request)))
        }
        Topic::Vote
            if let Some(vote) = spotlight.first_tally(side)
                && vote.verdict == Verdict::Counting =>
        {
            Some(StatusLine::Vote(vote.view.clone()))
        }
        Topic::Vote | Topic::Cluster => {
            let outage = lost_keys(cluster).map(StatusLine::PartlyAvailable);
            outage.or(scene.condition.map(StatusLine::Condition))
        }
    }
}

/// Adds the requests in focus that no side shows, as long as they are news and there is room.
fn with_other_requests(cluster: &ClusterView, mut lines: Vec<StatusLine>) -> Vec<StatusLine> {
    let spotlight = &cluster.spotlight;
    let has_rival = lines.iter().any(|line| is_in_focus(cluster, line));
    let is_only_news = lines.is_empty();
    // A request that a side shows is more recent than the condition of another.
    lines.sort_by_key(|line| matches!(line, StatusLine::Condition(_)));
    for request in &spotlight.requests {
        if spotlight
            .scenes
            .iter()
            .any(|scene| scene.request() == Some(request.state.id))
        {
            continue;
        }
        let is_in_danger = matches!(
            request.progress,
            Progress::Committed(Commit::Exposed(_) | Commit::MissingFromLeader(_))
                | Progress::Lost { .. }
        );
        let only_waits = matches!(request.progress, Progress::Sent | Progress::Waiting { .. });
        let is_news = if request.progress.severity() > Severity::Success && !only_waits {
            !request.precedes_fault && !lines.iter().any(|line| repeats_rejection(line, request))
        } else {
            has_rival
        };
        if is_in_danger {
            lines.sort_by_key(|line| line.severity() != Severity::Violation);
            lines.truncate(MAX_LINES - 1);
        }
        if (is_in_danger || is_news || is_only_news) && lines.len() < MAX_LINES {
            lines.push(request_line(request));
        }
    }
    lines
}

/// A rejection does not name its request, so a second one would repeat the line.
fn repeats_rejection(line: &StatusLine, request: &RequestAccount) -> bool {
    matches!(
        request.progress,
        Progress::Blocked(Some(Obstacle::Rejected(_)))
    ) && matches!(line, StatusLine::Request { progress, .. } if *progress == request.progress)
}

fn is_in_focus(cluster: &ClusterView, line: &StatusLine) -> bool {
    let mut requests = cluster.spotlight.requests.iter();
    matches!(line, StatusLine::Request { id, .. } if requests.any(|request| request.state.id == *id))
}

fn request_line(request: &RequestAccount) -> StatusLine {
    StatusLine::Request {
        id: request.state.id,
        command: request.state.command,
        progress: request.progress.clone(),
        caveat: request.caveat,
        succession: request.succession,
    }
}

/// Returns what keeps the cluster, or one of its nodes, from serving requests at the moment.
fn obstruction(cluster: &ClusterView, leader: Option<NodeId>) -> Option<StatusLine> {
    let spotlight = &cluster.spotlight;
    let diagnosis = spotlight.diagnosis.as_ref();
    if cluster.running_nodes().is_empty() {
        Some(StatusLine::AllDown)
    } else if diagnosis.is_some_and(|diagnosis| diagnosis.blocked) && !has_writable_shard(cluster) {
        Some(StatusLine::Unavailable)
    } else if let Some(vote) = spotlight.internal_vote() {
        let dissent = dissent(vote).map(StatusLine::Dissent);
        Some(dissent.unwrap_or_else(|| StatusLine::Vote(vote.view.clone())))
    } else {
        (cluster.has_leader && leader.is_none()).then_some(StatusLine::NoLeader)
    }
}

/// A probe calls a cluster blocked if any of its shards is.
fn has_writable_shard(cluster: &ClusterView) -> bool {
    let shards = cluster.shards.as_ref();
    shards.is_some_and(|shards| shards.best_reaches().any(|reach| reach.can_write()))
}

/// Returns the keys without a quorum, unless no key can be written.
pub(super) fn lost_keys(cluster: &ClusterView) -> Option<Vec<KeyReach>> {
    let reaches = cluster.shards.as_ref()?.best_reaches();
    let reaches: Vec<KeyReach> = reaches.filter(|reach| !reach.is_available()).collect();
    (!reaches.is_empty() && has_writable_shard(cluster)).then_some(reaches)
}

fn dissent(vote: &ShownTally) -> Option<Dissent> {
    let Verdict::Unsupported { leader } = vote.verdict else {
        return None;
    };
    Some(Dissent {
        node: vote.tally.collector,
        view: vote.tally.subject.term(),
        leader,
    })
}

pub(super) fn remarks(run: &Run, cluster: &ClusterView, lines: &[StatusLine]) -> Vec<Remark> {
    let spotlight = &cluster.spotlight;
    let dissent = spotlight.internal_vote().and_then(dissent);
    let dissent = dissent.filter(|dissent| !lines.contains(&StatusLine::Dissent(*dissent)));
    let lost_keys =
        lost_keys(cluster).filter(|_| !matches!(lines, [StatusLine::PartlyAvailable(_), ..]));
    convergence(run, reported_requests(cluster))
        .filter(|_| lines.iter().all(|line| is_in_focus(cluster, line)))
        .into_iter()
        .chain(unnoticed_commit(cluster))
        .chain(dissent.map(Remark::Dissent))
        .chain(lost_keys.map(Remark::LostKeys))
        .collect()
}

/// Returns the requests that remarks and advice may refer to.
fn reported_requests(cluster: &ClusterView) -> &[RequestAccount] {
    match cluster.load {
        Some(_) => &[],
        None => &cluster.spotlight.requests,
    }
}

/// Without a quorum, a node that has restarted or missed a commit cannot learn of it.
fn unnoticed_commit(cluster: &ClusterView) -> Option<Remark> {
    let mut requests = reported_requests(cluster).iter();
    let command = requests
        .rfind(|request| request.progress.severity() == Severity::Success)?
        .state
        .command;
    let undecided = Some(UnappliedWrite::Undecided(msg!(
        "value.command",
        command = command
    )));
    let conditions = cluster
        .spotlight
        .scenes
        .iter()
        .filter_map(Scene::shown_condition);
    let mut blocked = conditions
        .filter(|it| it.is_blocked())
        .flat_map(|it| it.running.iter());
    blocked
        .any(|node| cluster.nodes[node.index()].labels.write == undecided)
        .then_some(Remark::StillCommitted(command))
}

/// Says which of two competing writes has prevailed, once every running node has its value.
fn convergence(run: &Run, requests: &[RequestAccount]) -> Option<Remark> {
    let [first, second] = requests else {
        return None;
    };
    let (protocol, running) = (run.protocol(), run.running_nodes());
    let has_prevailed = |write: &Command| {
        let Command::Write { key, value } = *write else {
            return false;
        };
        let mut replicas = running
            .iter()
            .filter(|node| !protocol.is_external_service(*node))
            .peekable();
        replicas.peek().is_some() && replicas.all(|node| run.local_value(node, key) == Some(value))
    };
    let writes = [first.state.command, second.state.command];
    let are_rivals =
        writes.iter().all(|write| write.is_write()) && writes[0].key() == writes[1].key();
    let write = writes
        .into_iter()
        .find(has_prevailed)
        .filter(|_| are_rivals)?;
    let all_up = running.len() == protocol.size();
    Some(Remark::Converged { write, all_up })
}

/// Prefers advice about a reported write, as long as that write is still pending.
pub(super) fn advice(
    run: &Run,
    cluster: &ClusterView,
    properties: &[PropertyState],
) -> Option<Advice> {
    let diagnosis = cluster.spotlight.diagnosis.as_ref()?;
    let requests = reported_requests(cluster).iter();
    let pending = requests.filter(|request| request.state.write_fate() == Some(Fate::Pending));
    let mut outlooks = pending.filter_map(|request| diagnosis.outlook(request.state.id));
    let blocker = diagnosis.blocker;
    let rescue = outlooks.clone().find_map(|outlook| {
        Some(Advice::Rescue {
            id: outlook.id,
            command: outlook.command,
            remedy: outlook.rescue.clone()?,
            blocker,
        })
    });
    if rescue.is_some() {
        return rescue;
    }
    if let Some(key) = settled_key(run, cluster, properties) {
        return Some(Advice::Settled(key));
    }
    let doomed = outlooks.find(|outlook| outlook.is_doomed);
    if diagnosis.blocked {
        let mut requests = reported_requests(cluster).iter();
        let is_discarded =
            requests.any(|request| request.state.write_fate() == Some(Fate::Discarded));
        return diagnosis.remedy().map(|remedy| Advice::Restore {
            remedy,
            blocker,
            write_again: is_discarded || doomed.is_some(),
        });
    }
    match doomed {
        Some(&Outlook { id, command, .. }) => Some(Advice::Doomed { id, command }),
        None => availability(cluster, diagnosis),
    }
}

/// Returns the key of the latest request, if that key can never be written again.
fn settled_key(run: &Run, cluster: &ClusterView, properties: &[PropertyState]) -> Option<Key> {
    let key = run.requests().next_back()?.command.key()?;
    let mut nodes = cluster.nodes.iter();
    let is_decided = nodes.any(|node| run.local_value(node.id, key).is_some());
    let is_safe = properties.iter().any(|state| {
        state.property.id == PropertyId::Agreement && state.status == PropertyStatus::Holds
    });
    (is_decided && is_safe && run.protocol().info().has_write_once_keys).then_some(key)
}

fn availability(cluster: &ClusterView, diagnosis: &Diagnosis) -> Option<Advice> {
    let mut conditions = cluster
        .spotlight
        .scenes
        .iter()
        .filter_map(|scene| scene.condition);
    let has_cut_links = conditions.any(|condition| condition.cut_links > 0);
    let tolerance = match diagnosis.tolerated_failures {
        _ if !diagnosis.critical.is_empty() => Some(Tolerance::Critical(diagnosis.critical)),
        0 => None,
        // The node that can still reach a quorum may not be the one that gets the next write.
        _ if has_cut_links => None,
        count => Some(Tolerance::Failures {
            count,
            all_up: diagnosis.all_up,
        }),
    };
    let serving = diagnosis.accepting;
    (tolerance.is_some() || !serving.is_empty()).then_some(Advice::Available {
        serving,
        only_elects: diagnosis.only_elects,
        tolerance,
    })
}
