//! Derives the status from the spotlight and the violations.

use std::cmp::Reverse;

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::{PropertyId, Protocol};
use quorate_run::probe::{Diagnosis, Outlook};
use quorate_run::prospect::Obstacle;
use quorate_run::{Fate, PropertyState, PropertyStatus, Run};

use super::{Advice, Dissent, Remark, StatusKind, StatusLine, Tolerance};
use crate::ClusterView;
use crate::shards::KeyReach;
use crate::spotlight::{Commit, Progress, RequestAccount, ShownTally, Verdict};

/// Returns the lines and the kind of the status. A lost write is always reported. A violated
/// guarantee displaces the other requests, and so may the condition of the cluster.
pub(super) fn lines(
    run: &Run,
    cluster: &ClusterView,
    properties: &[PropertyState],
) -> (Vec<StatusLine>, StatusKind) {
    let mut requests: Vec<&RequestAccount> = cluster.spotlight.requests.iter().collect();
    // A rejection does not name its request, so a second one would repeat the line.
    requests.dedup_by(|second, first| {
        matches!(
            first.progress,
            Progress::Blocked(Some(Obstacle::Rejected(_)))
        ) && first.progress == second.progress
    });
    let violation = properties
        .iter()
        .find(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let news = match violation {
        Some(violation) => Some(StatusLine::Violated(violation.clone())),
        None => overriding_condition(run, cluster, &foreground(&requests)),
    };
    if news.is_some() {
        requests.retain(|request| request.is_new_loss);
    }
    let kind = foremost(&foreground(&requests)).map(|request| request.progress.kind());
    let kind = kind.or(news.as_ref().map(StatusLine::kind));
    let lines = requests.into_iter().map(request_line).chain(news);
    (
        lines.collect(),
        kind.expect("without a request, there is news"),
    )
}

fn foreground<'a>(requests: &[&'a RequestAccount]) -> Vec<&'a RequestAccount> {
    let requests = requests.iter().copied();
    requests.filter(|request| !request.is_background).collect()
}

/// Returns the request that gives the status its kind. Scenario files assert that kind, so this rule
/// is stable: a new loss, then the larger side, a success, the first client and the latest request.
fn foremost<'a>(requests: &[&'a RequestAccount]) -> Option<&'a RequestAccount> {
    requests.iter().copied().min_by_key(|request| {
        (
            !request.is_new_loss,
            request.component,
            request.progress.kind() != StatusKind::Committed,
            request.state.id.client,
            Reverse(request.state.invoke_step),
        )
    })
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

/// Returns the condition of the cluster, if it says more than the requests do.
fn overriding_condition(
    run: &Run,
    cluster: &ClusterView,
    requests: &[&RequestAccount],
) -> Option<StatusLine> {
    let leader = run.newest_leader();
    let condition = cluster_condition(cluster, leader);
    if let Some(load) = cluster.load.clone() {
        let running = cluster.running_nodes();
        return condition.or(Some(StatusLine::UnderLoad { load, running }));
    }
    let [request] = requests else {
        let idle = || {
            let partial = lost_keys(cluster).map(StatusLine::PartlyAvailable);
            condition
                .or(partial)
                .unwrap_or(StatusLine::Ready { leader })
        };
        return requests.is_empty().then(idle);
    };
    match (&request.progress, &condition) {
        // A failover is what destroys such a write, so the warning stays.
        (
            Progress::Committed(Commit::Exposed(_)),
            Some(StatusLine::Vote(_) | StatusLine::Dissent(_)),
        ) => None,
        // A single request that has succeeded, or that only waits, says less than the condition.
        (Progress::Sent | Progress::Waiting { .. } | Progress::Read(_), _) => condition,
        (progress, _) => condition.filter(|_| progress.kind() == StatusKind::Committed),
    }
}

/// Returns what keeps the cluster, or one of its nodes, from serving requests at the moment.
fn cluster_condition(cluster: &ClusterView, leader: Option<NodeId>) -> Option<StatusLine> {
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
fn lost_keys(cluster: &ClusterView) -> Option<Vec<KeyReach>> {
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
        lost_keys(cluster).filter(|_| !matches!(lines, [StatusLine::PartlyAvailable(_)]));
    convergence(run, reported_requests(cluster))
        .into_iter()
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
        None => availability(diagnosis),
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

fn availability(diagnosis: &Diagnosis) -> Option<Advice> {
    let tolerance = match diagnosis.tolerated_failures {
        _ if !diagnosis.critical.is_empty() => Some(Tolerance::Critical(diagnosis.critical)),
        0 => None,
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
