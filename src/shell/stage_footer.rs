//! The row below the stage: the layout switcher, and the active tool's prompt or the current
//! faults.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_run::view_model::{ClusterView, cut_off_components};
use quorate_session::{Intent, PendingTool, PointerMode};
use quorate_sim::scenario::file::LayoutName;
use yew::prelude::*;

use crate::context::{Button, use_app_context};

pub(crate) fn layout_switcher(current: LayoutName, has_logs: bool, lang: Lang) -> Html {
    let offered = LayoutName::ALL
        .into_iter()
        .filter(|layout| *layout != LayoutName::Logs || has_logs);
    let layout = |layout: LayoutName| {
        let name = match layout {
            LayoutName::Ring => key!("layout.ring"),
            LayoutName::Chart => key!("layout.flow"),
            LayoutName::Logs => key!("layout.logs"),
        };
        html! {
            <Button key={layout.name()} id={format!("layout-{}", layout.name())} intent={Intent::Layout(layout)}
                pressed={layout == current}>{ t(lang, name) }</Button>
        }
    };
    html! {
        <div class="layouts segmented-control" role="group" aria-label={t(lang, key!("tools.layout"))}>{ for offered.map(layout) }</div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct FaultSummaryProps {
    pub cluster: Rc<ClusterView>,
    pub pointer: PointerMode,
    pub selected_nodes: NodeSet,
}

/// Lists the current faults, or prompts for a tool's target.
#[component]
pub(crate) fn FaultSummary(props: &FaultSummaryProps) -> Html {
    let (cluster, lang) = (&props.cluster, use_app_context().lang);
    if props.pointer.is_partitioning() {
        let selected = props.selected_nodes;
        let is_proper_subset =
            !selected.is_empty() && usize::from(selected.len()) < cluster.nodes.len();
        let prompt = if selected.is_empty() {
            t(lang, key!("tools.choose_partition")).to_owned()
        } else {
            render(&msg!("tools.selected_nodes", nodes = selected), lang)
        };
        return html! {
            <div class="faults prompt" data-testid="partition-prompt">
                <span>{ prompt }</span>
                <Button id="partition-confirm" class="primary" intent={Intent::PartitionSelection} disabled={!is_proper_subset}>{ t(lang, key!("tools.apply_partition")) }</Button>
                <Button id="partition-cancel" class="quiet" intent={Intent::PartitionMode(false)}>{ t(lang, key!("tools.cancel")) }</Button>
            </div>
        };
    }
    if let Some(tool) = props.pointer.armed() {
        let prompt = match tool {
            PendingTool::Kill => key!("tools.choose_node"),
            PendingTool::Cut => key!("tools.choose_link"),
        };
        return html! {
            <div class="faults prompt" data-testid="tool-prompt">
                <span>{ t(lang, prompt) }</span>
                <Button id="tool-cancel" class="quiet" intent={Intent::DisarmTool}>{ t(lang, key!("tools.cancel")) }</Button>
            </div>
        };
    }
    let descriptions: Vec<String> = describe_faults(cluster)
        .iter()
        .map(|message| render_capitalized(message, lang))
        .collect();
    html! {
        <div class="faults" data-testid="faults" hidden={descriptions.is_empty()}>
            <span>{ descriptions.join(" ") }</span>
        </div>
    }
}

/// Describes the current node and link faults in at most three sentences.
fn describe_faults(cluster: &ClusterView) -> Vec<LocalizedMsg> {
    let nodes_with = |status: NodeStatus| -> NodeSet {
        let nodes = cluster.nodes.iter().filter(|node| node.status == status);
        nodes.map(|node| node.id).collect()
    };
    let (down, paused) = (nodes_with(NodeStatus::Down), nodes_with(NodeStatus::Paused));
    // Crashed nodes are not also reported as partitioned.
    let partitioned = cut_off_components(&cluster.components).iter();
    let partitioned = partitioned
        .fold(NodeSet::EMPTY, |all, side| all.union(*side))
        .difference(down);
    let mut messages = Vec::new();
    if !down.is_empty() {
        messages.push(msg!("faults.down", nodes = down));
    }
    if !paused.is_empty() {
        messages.push(msg!("faults.paused", nodes = paused));
    }
    match first_faulty_link(cluster) {
        _ if !partitioned.is_empty() => {
            messages.push(msg!("faults.partitioned", nodes = partitioned));
        }
        Some((from, to)) if cluster.faults.len() <= 2 => {
            messages.push(msg!("faults.link", from = from, to = to));
        }
        Some(_) if !cluster.is_partitioned() => messages.push(msg!("faults.links")),
        _ => {}
    }
    messages
}

/// Returns the endpoints of the first faulty link between two nodes.
fn first_faulty_link(cluster: &ClusterView) -> Option<(NodeId, NodeId)> {
    cluster
        .faults
        .iter()
        .find_map(|fault| match (fault.from, fault.to) {
            (Endpoint::Node(from), Endpoint::Node(to)) => Some((from.min(to), from.max(to))),
            _ => None,
        })
}
