//! The inspector panel: details and actions for the selected node, client, link or message.

mod byzantine;
pub mod client;
mod fields;
pub mod history_chart;
mod link;
pub mod message;
pub mod node;
mod node_list;
pub mod properties;
pub(crate) mod received_matrix;
mod request_form;
pub mod votes;

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::Micros;
use quorate_core::{key, msg};
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_session::{PointerMode, Selection};
use quorate_view::diagram::MessageDetail;
use quorate_view::facts::contents::{MessageContents, NodeState};
use quorate_view::stage::ClusterView;
use quorate_view::wording::Tone;
use yew::prelude::*;

use crate::context::use_app_context;
use crate::widgets::endpoint_name;
use client::ClientPanel;
use link::LinkPanel;
use message::MessagePanel;
use node::NodePanel;
use node_list::node_list;

#[derive(Properties, PartialEq)]
pub struct InspectorProps {
    pub selection: Selection,
    pub cluster: Rc<ClusterView>,
    pub protocol: Rc<ProtocolInfo>,
    /// The variables of the selected node.
    pub node_state: Option<NodeState>,
    /// The selected message, if the run still retains it.
    pub message: Option<(MessageDetail, MessageContents)>,
    /// The current time for timer countdowns, updated a few times per second.
    pub now: Micros,
    pub pointer: PointerMode,
    /// The default value for the next write.
    pub next_value: u32,
    /// More buttons for the selected node.
    pub node_actions: Html,
}

#[component]
pub fn Inspector(props: &InspectorProps) -> Html {
    let lang = use_app_context().lang;
    let cluster = &props.cluster;
    let now = props.now;
    let empty = || node_list(cluster, props.pointer, lang);
    let content = match props.selection {
        Selection::Node(id) => {
            let detail = cluster.nodes.get(id.index()).zip(props.node_state.as_ref());
            detail.map_or_else(empty, |(detail, state)| {
                html! {
                    <NodePanel detail={detail.clone()} state={state.clone()} {now} cluster={cluster.clone()}
                        actions={props.node_actions.clone()} />
                }
            })
        }
        Selection::Client(id) => cluster
            .clients
            .get(id.index())
            .map_or_else(empty, |detail| {
                html! {
                    <ClientPanel detail={detail.clone()} protocol={props.protocol.clone()}
                        nodes={cluster.nodes.len() as u8} next_value={props.next_value} />
                }
            }),
        Selection::Link(a, b) => html! { <LinkPanel {a} {b} faults={cluster.faults.clone()} /> },
        Selection::Message(_) => match &props.message {
            Some((detail, contents)) => {
                html! { <MessagePanel detail={detail.clone()} contents={contents.clone()} {now} /> }
            }
            None => html! { <p class="muted">{ t(lang, key!("inspect.message_gone")) }</p> },
        },
        Selection::Nodes(nodes) if !nodes.is_empty() && props.pointer.draft().is_none() => html! {
            <>
                <h2>{ render(&msg!("inspect.nodes", nodes = nodes), lang) }</h2>
                <p class="muted">{ t(lang, key!("inspect.nodes_hint")) }</p>
            </>
        },
        Selection::Nothing | Selection::Nodes(_) => empty(),
    };
    html! {
        <section class="card inspector" data-testid="inspector"
            aria-label={t(lang, key!("inspect.label"))} data-selected={title(props.selection, lang)}>
            { content }
        </section>
    }
}

/// Returns a short description of the selection.
pub(crate) fn title(selection: Selection, lang: Lang) -> String {
    match selection {
        Selection::Nothing => String::new(),
        Selection::Nodes(nodes) if nodes.is_empty() => String::new(),
        Selection::Node(id) => render_capitalized(&msg!("endpoint.node", node = id), lang),
        Selection::Client(id) => render_capitalized(&msg!("endpoint.client", client = id), lang),
        Selection::Link(a, b) => format!("{} – {}", endpoint_name(a, lang), endpoint_name(b, lang)),
        Selection::Message(_) => t(lang, key!("inspect.message")).to_owned(),
        Selection::Nodes(_) => render(&msg!("inspect.nodes", nodes = selection.nodes()), lang),
    }
}

fn row(name: &'static str, value: impl Into<AttrValue>) -> Html {
    html! {
        <div class="field">
            <dt>{ name }</dt>
            <dd>{ value.into() }</dd>
        </div>
    }
}

/// Returns the CSS class that colors a pill, a bar or a cell.
fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Neutral => "neutral",
        Tone::Open | Tone::Pending => "pending",
        Tone::Passed | Tone::Reached | Tone::Decided => "success",
        Tone::Failed | Tone::Conflict => "danger",
    }
}
