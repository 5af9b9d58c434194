//! What the user can do next, as the probe has found by simulating repairs and further failures.

mod text;

use quorate_core::ids::NodeSet;
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::RoleKind;
use quorate_run::outlook::Obstacle;
use quorate_run::probe::{BlockingNode, Diagnosis, Remedy, Repair};
use quorate_run::{PropertyState, PropertyStatus, Run, WriteFate};

use crate::outcome::doubt::{current_doubt, latest_key};
use crate::outcome::{RequestOutcome, RequestProgress};
use crate::stage::ClusterView;

/// A suggestion or prediction for the user, derived from the probe's diagnosis.
#[derive(Clone, PartialEq, Debug)]
pub enum Advice {
    /// `remedy` gets this pending write committed.
    Rescue {
        id: RequestId,
        command: Command,
        remedy: Remedy,
        blocker: Option<BlockingNode>,
    },
    /// After `remedy`, the cluster answers new requests.
    Restore {
        remedy: Remedy,
        /// Other repairs that have worked in the probe, but that a candidate could defeat while links are cut.
        unreliable: Vec<Repair>,
        blocker: Option<BlockingNode>,
        /// Whether the write that the status reports must be repeated, because it has failed or cannot be rescued.
        write_again: bool,
    },
    /// After this remedy, the nodes learn the outcome of a write in doubt.
    Resolve(Remedy),
    /// The protocol has decided the only value of this key, so no repair lets another write succeed.
    Settled(Key),
    /// The cluster answers requests.
    Available {
        /// The only nodes that can serve, of those that a client can use. Empty if all of those can.
        serving: NodeSet,
        /// Whether the user must select one of the `serving` nodes, because the clients would contact others.
        must_select: bool,
        tolerance: Option<Tolerance>,
    },
}

/// The further crashes after which the cluster still answers requests.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Tolerance {
    /// Any `count` of the running nodes may crash, where `count` is at least 1.
    Failures { count: u8, all_up: bool },
    /// The crash of any one of these nodes stops writes.
    Critical(NodeSet),
}

/// Returns the advice, or `None` if there is none or `cluster` has no diagnosis. A repair that gets a pending
/// write committed is preferred to any other advice.
pub(crate) fn advice(
    run: &Run,
    cluster: &ClusterView,
    properties: &[PropertyState],
) -> Option<Advice> {
    let diagnosis = cluster.spotlight.diagnosis.as_ref()?;
    let mut shown = cluster.spotlight.requests.iter();
    if shown.any(|request| matches!(request.progress, RequestProgress::NotShownYet(_))) {
        return None;
    }
    // No repair helps a request for which the client chose too few replicas.
    let mut obstacles = cluster
        .spotlight
        .requests
        .iter()
        .filter_map(|request| request.obstacle.as_ref());
    if obstacles.any(|obstacle| matches!(obstacle, Obstacle::TooFewChosen { .. })) {
        return None;
    }
    let mut requests = match cluster.load {
        Some(_) => Vec::new(),
        None => run.reported_requests(),
    };
    requests.sort_by_key(|request| (run.side_of(request, &cluster.components), request.id));
    let pending = requests
        .iter()
        .filter(|request| request.write_fate() == Some(WriteFate::Pending));
    let mut probed_requests = pending.filter_map(|request| diagnosis.probed_request(request.id));
    let blocker = diagnosis.blocker;
    let rescue = probed_requests.clone().find_map(|probed| {
        Some(Advice::Rescue {
            id: probed.id,
            command: probed.command,
            remedy: probed.rescue.clone()?,
            blocker,
        })
    });
    let shown = cluster.spotlight.requests.iter();
    let mut ending = shown.filter(|request| request.is_about_to_end(run));
    if let Some(Advice::Rescue { id, .. }) = rescue {
        return rescue.filter(|_| ending.all(|request| request.id != id));
    }
    if let Some(doubt) = current_doubt(run, &cluster.spotlight.requests) {
        return Some(Advice::Resolve(doubt.remedy));
    }
    if let Some(key) = settled_key(run, cluster, properties) {
        return Some(Advice::Settled(key));
    }
    if diagnosis.blocked {
        if ending.next().is_some() {
            return None;
        }
        let is_discarded = requests
            .iter()
            .any(|request| request.write_fate() == Some(WriteFate::Discarded));
        let (remedy, unreliable) = split_remedy(cluster, diagnosis.remedy()?)?;
        return Some(Advice::Restore {
            remedy,
            unreliable,
            blocker,
            write_again: is_discarded || probed_requests.any(|probed| probed.is_doomed),
        });
    }
    availability(run, cluster, diagnosis)
}

/// Splits `remedy` into its reliable part and its unreliable repairs of nodes, or returns `None` if no part is reliable.
/// While links are cut and a node is a candidate, only healing the links is, since the candidate could depose the leader.
fn split_remedy(cluster: &ClusterView, remedy: Remedy) -> Option<(Remedy, Vec<Repair>)> {
    let mut roles = cluster.nodes.iter().map(|node| node.view.kind);
    match remedy {
        _ if !has_cut_links(cluster) || !roles.any(|kind| kind == RoleKind::Candidate) => {
            Some((remedy, Vec::new()))
        }
        Remedy::AnyOf(mut repairs) if repairs.contains(&Repair::HealAll) => {
            repairs.retain(|repair| !matches!(repair, Repair::Heal(_) | Repair::HealAll));
            Some((Remedy::AnyOf(vec![Repair::HealAll]), repairs))
        }
        Remedy::AnyOf(_) => None,
        Remedy::Combined(repair) => repair.heal.then_some((remedy, Vec::new())),
    }
}

/// Returns the key of the latest request, if that key can never be written again.
fn settled_key(run: &Run, cluster: &ClusterView, properties: &[PropertyState]) -> Option<Key> {
    let key = latest_key(run)?;
    let mut nodes = cluster.nodes.iter();
    let is_decided = nodes.any(|node| run.local_value(node.id, key).is_some());
    let is_safe = properties.iter().any(|state| {
        state.property.id == PropertyId::Agreement && state.status == PropertyStatus::Holds
    });
    (is_decided && is_safe && run.protocol().info().has_write_once_keys).then_some(key)
}

fn has_cut_links(cluster: &ClusterView) -> bool {
    let mut scenes = cluster.spotlight.scenes.iter();
    scenes.any(|scene| scene.condition.is_some_and(|it| it.cut_links > 0))
}

fn availability(run: &Run, cluster: &ClusterView, diagnosis: &Diagnosis) -> Option<Advice> {
    // An answer to the probe proves little if it may come from a liar or from a second primary.
    if !run.cursor().world.byzantine_nodes().is_empty()
        || !cluster.faults.is_empty() && run.protocol().info().leader_can_commit_alone()
    {
        return None;
    }
    let has_cut_links = has_cut_links(cluster);
    // Where every node counts, the probe's client may have succeeded only by trying another node.
    if has_cut_links && cluster.vocabulary.names_collector {
        return None;
    }
    let tolerance = match diagnosis.tolerated_failures {
        _ if cluster
            .spotlight
            .requests
            .iter()
            .any(RequestOutcome::is_blocked) =>
        {
            None
        }
        // The write that is under way may be the last one that the key accepts.
        _ if run.protocol().info().has_write_once_keys && latest_key(run).is_some() => None,
        _ if !diagnosis.critical.is_empty() => Some(Tolerance::Critical(diagnosis.critical)),
        0 => None,
        // The node that can still reach a quorum may not be the one that gets the next write.
        _ if has_cut_links => None,
        // The probe never crashes a service, but the user can.
        _ if cluster.nodes.iter().any(|node| node.is_service) => None,
        count => Some(Tolerance::Failures {
            count,
            all_up: diagnosis.all_up,
        }),
    };
    let usable = cluster.clients.iter().map(|client| client.reachable);
    let usable = usable.fold(NodeSet::EMPTY, NodeSet::union);
    // Followers may only redirect a client to the leader that it cannot reach.
    let is_redirected = cluster.has_leader && !diagnosis.accepting.difference(usable).is_empty();
    let serving = diagnosis.accepting.intersection(usable);
    let serving = Some(serving).filter(|it| *it != usable && !is_redirected);
    let serving = serving.unwrap_or_default();
    let mut contacts = cluster.clients.iter().map(|client| client.next_contact);
    (tolerance.is_some() || !serving.is_empty()).then_some(Advice::Available {
        serving,
        must_select: has_cut_links
            && !cluster.has_leader
            && contacts.all(|node| !serving.contains(node)),
        tolerance,
    })
}
