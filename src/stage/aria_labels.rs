//! Accessible names for nodes and clients.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Response;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_render::picture::Shape;
use quorate_render::stage::{ShapeGroup, down_label, tally_text};
use quorate_view::{ClientDetail, ClusterView, NodeDetail, describe_lease};

/// Describes everything that a node's position, shape and badges convey visually.
pub fn node_aria_label(
    node: &NodeDetail,
    cluster: &ClusterView,
    in_selection: bool,
    lang: Lang,
) -> String {
    parts(node, cluster, in_selection, lang).join(", ")
}

/// Like [`node_aria_label`], but with the visible text first, so that voice control users can say
/// what they see.
pub(crate) fn drawn_node_aria_label(
    groups: &[ShapeGroup],
    node: &NodeDetail,
    cluster: &ClusterView,
    in_selection: bool,
    is_paused: bool,
    lang: Lang,
) -> String {
    let number = node.id.display_number().to_string();
    let visible_text = Vec::from_iter(visible_text(groups).filter(|text| *text != number));
    let mut label = parts(node, cluster, in_selection, lang);
    let others = label.split_off(1);
    label.retain(|name| !visible_text.first().is_some_and(|it| it.starts_with(name)));
    label.extend(visible_text);
    let others = others
        .into_iter()
        .filter(|part| !label.iter().any(|text| text.contains(part)));
    let others: Vec<String> = others.collect();
    label.extend(others);
    // During playback, every heartbeat would make a screen reader start over.
    if is_paused {
        label.extend(countdowns(node, cluster).map(|countdown| render(&countdown, lang)));
    }
    label.join(", ")
}

/// Describes the timers and leases whose remaining time the stage draws.
fn countdowns(node: &NodeDetail, cluster: &ClusterView) -> impl Iterator<Item = LocalizedMsg> {
    let timers = node.timers.iter().filter(|_| cluster.shows_election_timers);
    let timers =
        timers.map(|(timer, due)| msg!("stage.timer_due", timer = timer.clone(), time = *due));
    let leases = cluster
        .leases
        .iter()
        .filter(|lease| lease.holder == node.id);
    timers.chain(leases.flat_map(|lease| describe_lease(*lease).into_iter().take(1)))
}

fn grid_cell(node: &NodeDetail, cluster: &ClusterView) -> Option<LocalizedMsg> {
    let width = cluster.grid_width?;
    let row = msg!("stage.row", number = node.id.0 / width + 1);
    let column = msg!("stage.column", number = node.id.0 % width + 1);
    Some(msg!("stage.and", first = row, second = column))
}

fn commit_mark(node: &NodeDetail, cluster: &ClusterView) -> Option<LocalizedMsg> {
    let index = node.view.log.as_ref()?.commit_index;
    Some(msg!("flow.term", name = cluster.commit_mark?, term = index))
}

fn visible_text(groups: &[ShapeGroup]) -> impl Iterator<Item = String> {
    let shapes = groups.iter().flat_map(|group| &group.shapes);
    shapes.filter_map(|shape| match shape {
        Shape::Text { text, .. } => Some(text.clone()),
        Shape::Path(..) => None,
    })
}

fn parts(node: &NodeDetail, cluster: &ClusterView, in_selection: bool, lang: Lang) -> Vec<String> {
    let mut parts = vec![
        render(&msg!("stage.node", node = node.id), lang),
        render(&node.view.role, lang),
    ];
    match node.status {
        NodeStatus::Up => {}
        NodeStatus::Paused => parts.push(t(lang, key!("stage.paused")).to_owned()),
        NodeStatus::Down => parts.push(t(lang, down_label(node)).to_owned()),
    }
    let labels = &node.labels;
    let standing = node.standing.label();
    let acceptor: Vec<_> = labels.acceptor_notes().collect();
    let details = standing
        .iter()
        .chain(&labels.term)
        .chain(acceptor.iter().filter_map(|wordings| wordings.first()))
        .chain(labels.vote.first());
    parts.extend(details.map(|detail| render(detail, lang)));
    // The role may repeat the status or the standing.
    parts.dedup();
    let flags = [
        (cluster.is_cut_off(node.id), key!("stage.cut_off")),
        (node.is_refusing, key!("stage.refusing")),
        (node.skew_permille != 0, key!("stage.skewed")),
        (node.is_byzantine(), key!("stage.equivocates")),
    ];
    let flags = flags.into_iter().filter(|(applies, _)| *applies);
    parts.extend(flags.map(|(_, key)| t(lang, key).to_owned()));
    parts.extend(grid_cell(node, cluster).map(|cell| render(&cell, lang)));
    parts.extend(commit_mark(node, cluster).map(|mark| render(&mark, lang)));
    let caption = node.view.caption.as_ref().map(|it| render(it, lang));
    parts.extend(caption.filter(|caption| !parts.contains(caption)));
    if let Some(tally) = &node.tally {
        parts.push(tally_text(tally, lang));
    }
    if in_selection {
        parts.push(t(lang, key!("stage.selected")).to_owned());
    }
    parts
}

/// Returns a client's accessible name, which starts with the text that `groups` draw for it.
pub(crate) fn client_aria_label(
    groups: &[ShapeGroup],
    client: &ClientDetail,
    lang: Lang,
) -> String {
    let mut parts = vec![render(&msg!("stage.client", client = client.id), lang)];
    match client.pending {
        Some((command, node, _)) => {
            parts.push(render(
                &msg!("stage.pending_request", command = command, node = node),
                lang,
            ));
        }
        None if matches!(client.last_result, Some((_, Response::Indeterminate))) => {
            parts.push(t(lang, key!("client.outcome_unknown")).to_owned());
        }
        None => parts.push(t(lang, key!("stage.idle")).to_owned()),
    }
    if client.queued > 0 {
        let queued = client.queued.min(1_000) as u32;
        parts.push(render(&msg!("stage.queued", count = queued), lang));
    }
    let mut label: Vec<String> = visible_text(groups).collect();
    parts.retain(|part| !label.contains(part));
    label.extend(parts);
    label.join(", ")
}
