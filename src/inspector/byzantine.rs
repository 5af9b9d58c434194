//! The Byzantine section of the node panel. Shows which endpoints each twin of a Byzantine node
//! talks to, and lets the user make the node equivocate.
//!
//! A Byzantine node is simulated as several twins: correct copies of the node that share its
//! identity, each talking to different endpoints.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::{ClientId, Endpoint, EndpointSet, NodeId, NodeSet};
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_session::input::commands::suggested_twin_peers;
use quorate_sim::action::Action;
use quorate_view::stage::{ClusterView, NodeDetail};
use yew::prelude::*;

use crate::context::{Button, use_app_context};
use crate::widgets::endpoint_name;

#[derive(PartialEq, Properties)]
pub(crate) struct ByzantinePanelProps {
    pub detail: NodeDetail,
    pub cluster: std::rc::Rc<ClusterView>,
}

#[component]
pub(crate) fn ByzantinePanel(props: &ByzantinePanelProps) -> Html {
    let lang = use_app_context().lang;
    let node = props.detail.id;
    let cluster = &props.cluster;
    let nodes = cluster.nodes.len() as u8;
    let clients = cluster.clients.len() as u8;
    let choice = use_state(|| suggested_twin_peers(cluster, node));
    let endpoints = offered_endpoints(node, nodes, clients);
    let recipients = offered_part(*choice, endpoints);
    let endpoint = |endpoint: Endpoint| {
        let is_recipient = recipients.contains(endpoint);
        let onclick = {
            let choice = choice.clone();
            Callback::from(move |_: MouseEvent| {
                choice.set(if is_recipient {
                    recipients.without(endpoint)
                } else {
                    recipients.with(endpoint)
                });
            })
        };
        html! {
            <button key={endpoint.short_label()} type="button" class="tiny" aria-label={endpoint_name(endpoint, lang)}
                aria-pressed={is_recipient.to_string()} {onclick}>
                { endpoint.short_label() }
            </button>
        }
    };
    let is_byzantine = props.detail.is_byzantine();
    html! {
        <section class="equivocation">
            if is_byzantine {
                <h3 class="eyebrow">{ t(lang, key!("node.twins")) }</h3>
                <dl data-testid="twins">
                    for (index, (endpoints, report)) in props.detail.twins.iter().enumerate() {
                        <div key={index} class={classes!("field", twin_class(index))}>
                            <dt>
                                { render(
                                    &msg!("node.twin_peers", to = endpoint_list(*endpoints, lang).as_str()),
                                    lang,
                                ) }
                            </dt>
                            <dd>
                                { render(&report.role, lang) }
                                { for report.caption.iter().map(|message| format!(" · {}", render(message, lang))) }
                            </dd>
                        </div>
                    }
                </dl>
            }
            <details data-testid="equivocation">
                <summary>
                    { t(lang, if is_byzantine { key!("node.equivocate_more") } else { key!("node.equivocate") }) }
                </summary>
                <p class="muted small-text">{ t(lang, key!("node.equivocate_hint")) }</p>
                <div class="actions">{ for endpoints.iter().map(endpoint) }</div>
                <div class="actions">
                    <Button id="equivocate" class="danger"
                        intent={Intent::ApplyAction(Action::Equivocate { node, to: recipients })}>
                        { t(lang, key!("node.equivocate")) }
                    </Button>
                </div>
            </details>
        </section>
    }
}

/// Returns the endpoints that a twin of `node` can talk to.
fn offered_endpoints(node: NodeId, nodes: u8, clients: u8) -> EndpointSet {
    let others = NodeSet::all(nodes).without(node).iter().map(Endpoint::Node);
    others
        .chain((0..clients).map(ClientId).map(Endpoint::Client))
        .collect()
}

/// Returns the chosen endpoints that still exist. The panel stays mounted when the cluster shrinks.
fn offered_part(choice: EndpointSet, offered: EndpointSet) -> EndpointSet {
    choice
        .iter()
        .filter(|endpoint| offered.contains(*endpoint))
        .collect()
}

/// Returns the CSS class that colors a twin, here and on its links.
pub(crate) fn twin_class(twin: usize) -> &'static str {
    ["twin-1", "twin-2", "twin-3"][twin % 3]
}

fn endpoint_list(endpoints: EndpointSet, lang: Lang) -> String {
    let names: Vec<String> = endpoints.iter().map(Endpoint::short_label).collect();
    names.join(match lang {
        Lang::En => ", ",
        Lang::Zh => "、",
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recipients_that_a_smaller_cluster_lacks_are_left_out() {
        let choice = quorate_sim::byzantine::default_twin_peers(NodeId(0), 7, 2);
        let recipients = offered_part(choice, offered_endpoints(NodeId(0), 4, 1));
        assert_eq!(recipients, Endpoint::Node(NodeId(2)).into());
    }
}
