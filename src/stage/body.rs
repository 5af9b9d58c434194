//! A node or a client as something that has a name and takes the focus.

use quorate_core::ids::Peer;
use quorate_protocols::view_model::Condition;
use quorate_render::geometry::outline::Outline;
use quorate_render::layout::Plan;
use quorate_render::stage::Group;
use yew::prelude::*;

use super::svg::draw_group;

#[derive(PartialEq, Properties)]
pub struct BodyProps {
    pub peer: Peer,
    pub groups: Vec<Group>,
    /// Round what is selected, chosen, or has the focus.
    pub ring: Outline,
    /// Of a node.
    pub condition: Option<Condition>,
    pub selected: bool,
    /// Chosen to be cut off.
    pub chosen: bool,
    pub tab_stop: bool,
    /// For screen readers.
    pub name: String,
    pub on_focus: Callback<Peer>,
}

#[component]
pub fn Body(props: &BodyProps) -> Html {
    let peer = props.peer;
    let (kind, id) = match peer {
        Peer::Node(node) => ("node", format!("node-{}", node.label())),
        Peer::Client(client) => ("client", format!("client-{}", client.letter())),
    };
    let condition = props.condition.map(|condition| match condition {
        Condition::Up => "up",
        Condition::Paused => "paused",
        Condition::Down => "down",
    });
    let (selected, chosen) = (props.selected, props.chosen);
    let class = classes!(
        kind,
        selected.then_some("selected"),
        chosen.then_some("chosen")
    );
    let onfocus = props.on_focus.reform(move |_: FocusEvent| peer);
    html! {
        <g {class} role="button" tabindex={if props.tab_stop { "0" } else { "-1" }}
            data-peer={peer_word(peer)} data-testid={id} data-condition={condition}
            aria-label={props.name.clone()} aria-pressed={(selected || chosen).to_string()} {onfocus}>
            <path class="ring" d={props.ring.path()} />
            { for props.groups.iter().map(draw_group) }
        </g>
    }
}

/// The ring round a peer: outside the votes that it may wear.
pub fn ring(plan: &Plan, peer: Peer) -> Option<Outline> {
    Some(match peer {
        Peer::Node(node) => {
            let disc = plan.node(node)?;
            let off = if disc.r > 15.0 { 13.0 } else { 4.5 };
            Outline::Circle(disc.at, disc.r + off)
        }
        Peer::Client(client) => {
            let block = plan.clients.get(client.index())?;
            Outline::Rect(block.grown(5.0), 13.0)
        }
    })
}

/// For finding an element again.
pub fn peer_word(peer: Peer) -> String {
    match peer {
        Peer::Node(node) => format!("n{}", node.0),
        Peer::Client(client) => format!("c{}", client.0),
    }
}
