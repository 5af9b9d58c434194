//! The vote tally of a node that is collecting a quorum, with one cell per voter.

use quorate_core::i18n::{Lang, TextKey, headline, t};
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocols::view_model::Condition;
use quorate_protocols::view_model::tally::Tally;
use quorate_run::view_model::Stage;
use yew::prelude::*;

pub fn ballot(tally: &Tally, stage: &Stage, lang: Lang) -> Html {
    let cell = |node: NodeId| {
        let (class, key) = said(tally, stage, node);
        html! { <li key={node.0} {class} data-said={class}><b>{ node.label() }</b>{ t(lang, key) }
            if lies(stage, node) {
                <i>{ t(lang, key!("stage.lies")) }</i>
            }
        </li> }
    };
    html! {
        <section class="ballot" data-testid="ballot">
            <h3>{ headline(&tally.title, lang) }</h3>
            <ul>{ for tally.members.iter().map(cell) }</ul>
        </section>
    }
}

fn lies(stage: &Stage, node: NodeId) -> bool {
    let node = stage.nodes.get(node.index());
    node.is_some_and(|node| !node.stories.is_empty())
}

/// Returns the CSS class and label for a node's vote, or for the reason that none is expected.
fn said(tally: &Tally, stage: &Stage, node: NodeId) -> (&'static str, TextKey) {
    let condition = stage.nodes.get(node.index()).map(|node| node.condition);
    match condition {
        _ if tally.yes.contains(node) => ("yes", key!("ballot.yes")),
        _ if tally.no.contains(node) => ("no", key!("ballot.no")),
        _ if tally.possible.contains(node) => ("possible", key!("ballot.asked")),
        Some(Condition::Down) => ("gone", key!("ballot.down")),
        Some(Condition::Paused) => ("gone", key!("ballot.paused")),
        _ if stage.is_split() => ("gone", key!("ballot.cut_off")),
        _ => ("gone", key!("ballot.silent")),
    }
}
