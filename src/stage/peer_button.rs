//! A node or client on the stage (the drawing of the cluster), as a focusable SVG button.

use quorate_core::ids::Endpoint;
use quorate_protocols::view_model::NodeStatus;
use quorate_render::geometry::outline::Outline;
use quorate_render::layout::StageLayout;
use quorate_render::stage::ShapeGroup;
use yew::prelude::*;

use super::svg::draw_group;

#[derive(PartialEq, Properties)]
pub(crate) struct PeerButtonProps {
    pub peer: Endpoint,
    pub groups: Vec<ShapeGroup>,
    /// The outline of the selection and focus ring.
    pub ring: Outline,
    /// `None` for clients.
    pub status: Option<NodeStatus>,
    pub selected: bool,
    /// Part of the set of nodes being selected for a partition.
    pub in_selection: bool,
    /// Whether the Tab key stops at this button.
    pub tab_stop: bool,
    /// The accessible name.
    pub name: String,
    pub on_focus: Callback<Endpoint>,
}

#[component]
pub(crate) fn PeerButton(props: &PeerButtonProps) -> Html {
    let peer = props.peer;
    let (kind, id) = match peer {
        Endpoint::Node(node) => ("node", format!("node-{}", node.label())),
        Endpoint::Client(client) => ("client", format!("client-{}", client.letter())),
    };
    let status = props.status.map(|status| match status {
        NodeStatus::Up => "up",
        NodeStatus::Paused => "paused",
        NodeStatus::Down => "down",
    });
    let (selected, in_selection) = (props.selected, props.in_selection);
    let class = classes!(
        kind,
        selected.then_some("selected"),
        in_selection.then_some("in-selection")
    );
    let onfocus = props.on_focus.reform(move |_: FocusEvent| peer);
    html! {
        <g {class} role="button" tabindex={if props.tab_stop { "0" } else { "-1" }}
            data-peer={peer_key(peer)} data-testid={id} data-status={status}
            aria-label={props.name.clone()} aria-pressed={(selected || in_selection).to_string()} {onfocus}>
            <path class="ring" d={props.ring.svg_path()} />
            { for props.groups.iter().map(draw_group) }
        </g>
    }
}

/// Returns the selection ring's outline, which leaves space for the vote arcs around a node.
pub(crate) fn selection_ring(layout: &StageLayout, peer: Endpoint) -> Option<Outline> {
    Some(match peer {
        Endpoint::Node(node) => {
            let disc = layout.node(node)?;
            let margin = if disc.r > 15.0 { 13.0 } else { 4.5 };
            Outline::Circle(disc.center, disc.r + margin)
        }
        Endpoint::Client(client) => {
            let block = layout.clients.get(client.index())?;
            Outline::Rect(block.inflate(5.0), 13.0)
        }
    })
}

/// Returns the `data-peer` attribute that identifies a peer's element.
pub(crate) fn peer_key(peer: Endpoint) -> String {
    match peer {
        Endpoint::Node(node) => format!("n{}", node.0),
        Endpoint::Client(client) => format!("c{}", client.0),
    }
}
