//! A node or client on the stage, as a focusable SVG button.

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
    /// The outline of the selection and focus ring.
    pub ring: Outline,
    /// `None` for clients.
    pub condition: Option<Condition>,
    pub selected: bool,
    /// Part of the set of nodes being selected for a partition.
    pub chosen: bool,
    pub tab_stop: bool,
    /// The accessible name.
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

/// Returns the selection ring's outline, which leaves space for the vote markers around a node.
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

/// Returns the `data-peer` attribute that identifies a peer's element.
pub fn peer_word(peer: Peer) -> String {
    match peer {
        Peer::Node(node) => format!("n{}", node.0),
        Peer::Client(client) => format!("c{}", client.0),
    }
}
