//! The list of nodes that the inspector shows while nothing is selected.

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::{key, msg};
use quorate_session::{Intent, PointerMode, Selection};
use quorate_view::stage::ClusterView;
use yew::prelude::*;

use crate::context::Button;
use crate::widgets::{color_class, inline_markup};

/// Renders a button for each node, with its role and caption. While the user is picking nodes,
/// renders instructions instead.
pub(super) fn node_list(cluster: &ClusterView, pointer: PointerMode, lang: Lang) -> Html {
    let instructions = match pointer {
        PointerMode::Partition => Some(key!("inspect.partitioning")),
        PointerMode::Replicas(_) => Some(key!("inspect.choosing_replicas")),
        PointerMode::Select | PointerMode::Armed(_) => None,
    };
    if let Some(instructions) = instructions {
        return html! { <p class="muted">{ inline_markup(t(lang, instructions)) }</p> };
    }
    html! {
        <>
            <p class="muted">{ inline_markup(t(lang, key!("inspect.empty"))) }</p>
            <div class="node-list">
                for node in &cluster.nodes {
                    <Button key={node.id.0} id={format!("inspect-node-{}", node.id.display_number())}
                        intent={Intent::Select(Selection::Node(node.id))}>
                        <span>{ render_capitalized(&msg!("endpoint.node", node = node.id), lang) }</span>
                        <span class={classes!("pill", color_class(node.view.kind.color()))}>
                            { render(&node.view.role, lang) }
                        </span>
                        if let Some(caption) = &node.view.caption {
                            <span class="node-list-caption muted">{ render(caption, lang) }</span>
                        }
                    </Button>
                }
            </div>
        </>
    }
}
