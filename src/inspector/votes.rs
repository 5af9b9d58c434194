//! The vote tally of a node that is collecting a quorum, with one cell per voter.

use quorate_core::i18n::{Lang, TextKey, render_capitalized, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::view_model::tally::Tally;
use quorate_run::view_model::ClusterView;
use yew::prelude::*;

pub(crate) fn vote_tally(tally: &Tally, cluster: &ClusterView, lang: Lang) -> Html {
    let cell = |node: NodeId| {
        let (class, key) = vote_status(tally, cluster, node);
        html! { <li key={node.0} {class}><b>{ node.display_number() }</b>{ t(lang, key) }
            if is_byzantine(cluster, node) {
                <i>{ t(lang, key!("stage.equivocates")) }</i>
            }
        </li> }
    };
    html! {
        <section class="vote-tally" data-testid="vote-tally">
            <h3>{ render_capitalized(&tally.title, lang) }</h3>
            <ul>{ for tally.members.iter().map(cell) }</ul>
        </section>
    }
}

fn is_byzantine(cluster: &ClusterView, node: NodeId) -> bool {
    let node = cluster.nodes.get(node.index());
    node.is_some_and(|node| !node.twins.is_empty())
}

/// Returns the CSS class and label for a node's vote, or for the reason that none is expected.
fn vote_status(tally: &Tally, cluster: &ClusterView, node: NodeId) -> (&'static str, TextKey) {
    let status = cluster.nodes.get(node.index()).map(|node| node.status);
    match status {
        _ if tally.yes.contains(node) => ("success", key!("vote_state.yes")),
        _ if tally.no.contains(node) => ("danger", key!("vote_state.no")),
        _ if tally.possible.contains(node) => ("pending", key!("vote_state.asked")),
        Some(NodeStatus::Down) => ("unavailable", key!("vote_state.down")),
        Some(NodeStatus::Paused) => ("unavailable", key!("vote_state.paused")),
        _ if cluster.is_partitioned() => ("unavailable", key!("vote_state.cut_off")),
        _ => ("unavailable", key!("vote_state.silent")),
    }
}
