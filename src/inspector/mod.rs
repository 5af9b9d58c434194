//! The inspector panel: details and actions for the selected node, client, link or message.

mod byzantine;
pub mod client;
mod link;
pub mod message;
pub mod node;
pub mod properties;
pub(crate) mod received_matrix;
pub mod votes;

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::Micros;
use quorate_core::{key, msg};
use quorate_protocols::view_model::{InspectorField, ProtocolInfo};
use quorate_run::view_model::{ClusterView, MessageDetail};
use quorate_session::Selection;
use yew::prelude::*;

use crate::context::use_app_context;
use crate::widgets::{inline_markup, peer_name};
use client::ClientPanel;
use link::LinkPanel;
use message::MessagePanel;
use node::NodePanel;

#[derive(Properties, PartialEq)]
pub struct InspectorProps {
    pub selection: Selection,
    pub cluster: Rc<ClusterView>,
    pub protocol: Rc<ProtocolInfo>,
    /// The selected message, if the run still retains it.
    pub message: Option<MessageDetail>,
    /// The current time for timer countdowns, updated a few times per second.
    pub now: Micros,
    /// The user is selecting nodes for a partition.
    pub partitioning: bool,
    /// The default value for the next write.
    pub next_value: u32,
}

#[component]
pub fn Inspector(props: &InspectorProps) -> Html {
    let lang = use_app_context().lang;
    let (cluster, now) = (&props.cluster, props.now);
    let empty = || empty_state(lang, props.partitioning);
    let content = match props.selection {
        Selection::Node(id) => {
            let detail = cluster.nodes.get(id.index());
            detail.map_or_else(empty, |detail| {
                html! { <NodePanel detail={detail.clone()} {now} cluster={cluster.clone()} /> }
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
            Some(detail) => html! { <MessagePanel detail={detail.clone()} {now} /> },
            None => html! { <p class="muted">{ t(lang, key!("inspect.message_gone")) }</p> },
        },
        Selection::Nodes(nodes) if !nodes.is_empty() => html! {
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

fn empty_state(lang: Lang, partitioning: bool) -> Html {
    let hint = if partitioning {
        key!("inspect.partitioning")
    } else {
        key!("inspect.empty")
    };
    html! {
        <div class="empty">
            <h2 class="eyebrow">{ t(lang, key!("inspect.label")) }</h2>
            <p class="muted">{ inline_markup(t(lang, hint)) }</p>
        </div>
    }
}

/// Returns a short description of the selection.
pub(crate) fn title(selection: Selection, lang: Lang) -> String {
    match selection {
        Selection::Nothing => String::new(),
        Selection::Nodes(nodes) if nodes.is_empty() => String::new(),
        Selection::Node(id) => render_capitalized(&msg!("peer.node", node = id), lang),
        Selection::Client(id) => render_capitalized(&msg!("peer.client", client = id), lang),
        Selection::Link(a, b) => format!("{} – {}", peer_name(a, lang), peer_name(b, lang)),
        Selection::Message(_) => t(lang, key!("inspect.message")).to_owned(),
        Selection::Nodes(_) => render(&msg!("inspect.nodes", nodes = selection.nodes()), lang),
    }
}

/// Renders protocol-defined fields.
fn field_rows(fields: &[InspectorField], lang: Lang) -> Html {
    html! {
        for (index, field) in fields.iter().enumerate() {
            <div key={index} class="field">
                <dt>{ render(&field.name, lang) }</dt>
                <dd>{ render(&field.value, lang) }</dd>
            </div>
        }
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
