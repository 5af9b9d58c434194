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
    let cut_off = cut_off_components(&cluster.components);
    let partitioned = cut_off
        .iter()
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
        // Without a largest side, there is no rest to be partitioned from.
        _ if cut_off.len() == cluster.components.len() => messages.push(describe_sides(cut_off)),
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

/// Lists the sides of a partition, or counts them if there are more than two.
fn describe_sides(sides: &[NodeSet]) -> LocalizedMsg {
    match *sides {
        [first, second] => msg!("faults.two_sides", nodes = first, others = second),
        _ => msg!("faults.many_sides", count = sides.len() as u32),
    }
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

#[cfg(test)]
mod tests {
    use quorate_run::{catalog, open};
    use quorate_sim::action::Action;

    use super::*;

    #[test]
    fn partitioned_nodes_always_leave_a_rest() {
        let side = |nodes: &[u8]| Action::Partition(nodes.iter().copied().map(NodeId).collect());
        for (actions, expected) in [
            (vec![side(&[3])], "Node 4 is partitioned from the rest."),
            (
                vec![side(&[2, 3])],
                "Nodes 1 and 2 are partitioned from nodes 3 and 4.",
            ),
            (
                vec![side(&[2, 3]), side(&[1, 2])],
                "The network is partitioned into 4 sides.",
            ),
        ] {
            let mut run = open(&catalog::vote("leaderless", 4)).expect("the scenario is valid");
            run.act_as_group(&actions).expect("the actions are valid");
            let faults = describe_faults(&run.cluster_view());
            assert_eq!(render(&faults[0], quorate_core::i18n::Lang::En), expected);
        }
    }
}
