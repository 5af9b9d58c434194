//! The vote tally of a node that is collecting a quorum, with one cell per voter.

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocol_api::tally::Requirement;
use quorate_view::facts::TallyView;
use quorate_view::stage::{ClusterView, NodeDetail};
use yew::prelude::*;

use super::tone_class;

pub(crate) fn vote_tally(view: &TallyView, cluster: &ClusterView, lang: Lang) -> Html {
    let cell = |node: NodeId| {
        let (key, tone) = cluster.voter_state(view, node).label();
        let class = tone_class(tone);
        html! { <li key={node.0} {class}><b>{ node.display_number() }</b>{ t(lang, key) }
            if is_byzantine(cluster, node) {
                <i>{ t(lang, key!("stage.equivocates")) }</i>
            }
        </li> }
    };
    // A joint configuration has a row for each of its two sets of voters.
    let tally = &view.tally;
    let voters = match tally.requirement {
        Requirement::Joint { groups, .. } => groups.to_vec(),
        _ => vec![tally.voters],
    };
    let rows = voters.into_iter().zip(tally.count_labels());
    let rows = rows.map(|(voters, count)| {
        html! { <>
            <p>{ render(&count, lang) }</p>
            <ul>{ for voters.iter().map(cell) }</ul>
        </> }
    });
    html! {
        <section class="vote-tally" data-testid="vote-tally">
            <h3>{ render_capitalized(&view.title, lang) }</h3>
            { for rows }
        </section>
    }
}

fn is_byzantine(cluster: &ClusterView, node: NodeId) -> bool {
    let node = cluster.nodes.get(node.index());
    node.is_some_and(NodeDetail::is_byzantine)
}
