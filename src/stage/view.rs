//! The stage component: an SVG of the cluster between a background canvas and a canvas for
//! messages.

use std::rc::Rc;

use quorate_core::i18n::render;
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::msg;
use quorate_render::geometry::Rect;
use quorate_render::interaction::toolbar_placement;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::stage::{
    GroupKind, GroupOwner, NetworkView, ShapeGroup, draw_cluster, draw_player_label, occupied_areas,
};
use quorate_render::viewport::Viewport;
use quorate_run::view_model::{ClusterView, MessageId};
use quorate_session::Selection;
use quorate_sim::scenario::file::LayoutName;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::action_bar::ActionBar;
use super::aria_labels::{client_aria_label, drawn_node_aria_label};
use super::client_buttons::{ClientButtons, ClientRequests, button_height_px};
use super::endpoint_button::{EndpointButton, endpoint_key, selection_ring};
use super::gesture::Drag;
use super::handle::StageHandle;
use super::handlers::StageHandlers;
use super::measure::{font_scale, use_size};
use super::svg::ShapeGroups;
use crate::browser::canvas::{Palette, Surface};
use crate::context::use_app_context;

/// The assumed size of the intro stage before it is measured, based on a small laptop.
const DEFAULT_INTRO_SIZE: (f64, f64) = (1366.0, 650.0);
/// The assumed size of the stage beside a lesson card.
const DEFAULT_SIZE: (f64, f64) = (1020.0, 541.0);

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct StageViewProps {
    pub handle: StageHandle,
    pub cluster: Rc<ClusterView>,
    pub selection: Selection,
    pub layout: LayoutName,
    /// Show only each node's value, as in the intro.
    #[prop_or_default]
    pub is_intro: bool,
    /// The user is selecting nodes for a partition.
    pub partitioning: bool,
    /// The nodes that can still make progress. `None` if that is unknown or would give away a quiz
    /// answer.
    #[prop_or_default]
    pub live_nodes: Option<NodeSet>,
    pub reduced_motion: bool,
    /// Playback is paused, so transitions are shown in their final state.
    #[prop_or_default]
    pub paused: bool,
    /// Puts Write and Read buttons on the clients.
    #[prop_or_default]
    pub requests: Option<ClientRequests>,
    /// The node whose decisions the user makes.
    #[prop_or_default]
    pub played_node: Option<NodeId>,
    /// The message that the user is deciding on. All other messages are hidden.
    #[prop_or_default]
    pub incoming_message: Option<MessageId>,
}

#[component]
pub(crate) fn StageView(props: &StageViewProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let (wrapper, canvas, background) = (use_node_ref(), use_node_ref(), use_node_ref());
    let (line, affected) = (use_node_ref(), use_node_ref());
    let size = use_size(wrapper.clone());
    let tab_stop = use_state(|| Endpoint::Node(NodeId(0)));
    let drag = use_mut_ref(Drag::default);

    let cluster = &props.cluster;
    let layout_kind = if props.is_intro {
        Arrangement::Intro
    } else {
        Arrangement::from_layout(props.layout, cluster.coordinator)
    };
    let (nodes, clients) = (cluster.nodes.len(), cluster.default_nodes());
    let settled = props.reduced_motion || props.paused;
    let tree = cluster.blocktree.clone();
    let has_buttons = props.requests.is_some();
    let layout_deps = (
        has_buttons,
        size,
        layout_kind,
        nodes,
        clients,
        tree,
        settled,
    );
    let stage_layout = use_memo(layout_deps, |_| {
        let default_size = match layout_kind {
            Arrangement::Intro => DEFAULT_INTRO_SIZE,
            _ => DEFAULT_SIZE,
        };
        // An iframe on an upcoming slide has zero size, and browsers may report its real size late.
        // Use a default that scales to any size.
        let size = size.filter(|(width, height)| *width > 0.0 && *height > 0.0);
        let (width, height) = size.unwrap_or(default_size);
        let mut viewport = Viewport::from_pixels(width, height)
            .with_font_scale(font_scale(wrapper.cast().as_ref()));
        if has_buttons {
            viewport = viewport.with_client_buttons(button_height_px(), cluster.clients.len());
        }
        StageLayout::for_cluster(viewport, layout_kind, cluster, settled)
    });

    use_effect_with(
        (canvas.clone(), background.clone(), props.handle.clone()),
        |(canvas, background, handle)| {
            let surface = |canvas: &NodeRef| Surface::new(canvas.cast::<HtmlCanvasElement>()?);
            let (surface, background) = (surface(canvas), surface(background));
            handle.update_painter(|painter| {
                painter.surface = surface;
                painter.background = background;
                painter.palette = Palette::read("--stage");
            });
            let handle = handle.clone();
            move || {
                handle
                    .update_painter(|painter| (painter.surface, painter.background) = (None, None));
            }
        },
    );
    let painter_deps = (
        stage_layout.clone(),
        lang,
        props.selection,
        props.incoming_message,
        props.reduced_motion,
        props.handle.clone(),
    );
    use_effect_with(
        painter_deps,
        |(stage_layout, lang, selection, incoming_message, reduced_motion, handle)| {
            handle.update_painter(|painter| {
                painter.layout = Some(stage_layout.clone());
                painter.lang = *lang;
                painter.reduced_motion = *reduced_motion;
                painter.selected = match selection {
                    Selection::Message(id) => Some(*id),
                    _ => *incoming_message,
                };
                painter.layers.front.only_message = *incoming_message;
            });
        },
    );

    let tallies = (cluster.tallies.clone(), props.paused, props.handle.clone());
    use_effect_with(tallies, |(tallies, is_paused, handle)| {
        handle.update_painter(|painter| {
            painter.tallies.clone_from(tallies);
            painter.is_paused = *is_paused;
        });
    });

    // Memoized: 100 nodes have about 5,000 links, too many to recompute for every event.
    let network = use_memo(
        NetworkView::new(cluster, props.live_nodes),
        NetworkView::clone,
    );
    let link_groups = use_memo(
        (stage_layout.clone(), network.clone(), lang),
        |(stage_layout, network, lang)| network.draw(stage_layout, *lang),
    );
    let links = use_memo(
        (stage_layout.clone(), network.clone()),
        |(stage_layout, network)| network.visible_links(stage_layout),
    );
    let selected_node = match props.selection {
        Selection::Node(node) => Some(node),
        _ => None,
    };
    let clickable = use_memo(
        (links.clone(), stage_layout.clone(), network, selected_node),
        |(links, stage_layout, network, selected)| {
            network.clickable_links(links, stage_layout, *selected)
        },
    );

    let handlers = StageHandlers {
        wrapper: wrapper.clone(),
        line: line.clone(),
        affected: affected.clone(),
        layout: stage_layout.clone(),
        links,
        clickable,
        handle: props.handle.clone(),
        selection: props.selection,
        partitioning: props.partitioning,
        drag,
        on_intent: context.on_intent,
    };
    // A stable callback, because a new one would re-render every node.
    let focused = {
        let set = tab_stop.setter();
        use_callback((), move |endpoint, ()| set.set(endpoint))
    };
    let onkeydown = {
        let handlers = handlers.clone();
        Callback::from(move |event: KeyboardEvent| handlers.key_down(&event))
    };
    let pointer = |handler: fn(&StageHandlers, &PointerEvent)| {
        let handlers = handlers.clone();
        Callback::from(move |event: PointerEvent| handler(&handlers, &event))
    };
    let onclick = {
        let handlers = handlers.clone();
        Callback::from(move |event: MouseEvent| handlers.synthetic_click(&event))
    };

    let tab_stop = if exists(cluster, *tab_stop) {
        *tab_stop
    } else {
        Endpoint::Node(NodeId(0))
    };
    let groups = draw_cluster(cluster, &stage_layout, lang);
    let label_bounds: Vec<Rect> = occupied_areas(&link_groups)
        .chain(occupied_areas(&groups))
        .collect();
    use_effect_with(
        (label_bounds, props.handle.clone()),
        |(label_bounds, handle)| {
            handle.update_painter(|painter| painter.label_bounds.clone_from(label_bounds));
        },
    );
    let first_body = groups
        .iter()
        .position(|group| group.kind == GroupKind::Body);
    let (backdrop, bodies) = groups.split_at(first_body.unwrap_or(groups.len()));
    let backdrop = backdrop.iter().map(|group| {
        html! { <ShapeGroups groups={Rc::new(vec![group.clone()])} /> }
    });
    // The shape groups of a node or client are contiguous, and the first is its body.
    let body = |groups: &[ShapeGroup]| {
        let GroupOwner::Endpoint(endpoint) = groups.first()?.owner else {
            return None;
        };
        let is_in_selection =
            |node| matches!(props.selection, Selection::Nodes(nodes) if nodes.contains(node));
        let (in_selection, selected, status, name) = match endpoint {
            Endpoint::Node(id) => {
                let (node, in_selection) = (cluster.nodes.get(id.index())?, is_in_selection(id));
                let name = drawn_node_aria_label(groups, node, cluster, in_selection, lang);
                let selected = props.selection == Selection::Node(id);
                (in_selection, selected, Some(node.status), name)
            }
            Endpoint::Client(id) => {
                let name = client_aria_label(groups, cluster.clients.get(id.index())?, lang);
                (false, props.selection == Selection::Client(id), None, name)
            }
        };
        Some(html! {
            <EndpointButton key={endpoint_key(endpoint)} {endpoint} groups={groups.to_vec()} ring={selection_ring(&stage_layout, endpoint)?} {status}
                {selected} {in_selection} tab_stop={tab_stop == endpoint} {name} on_focus={focused.clone()} />
        })
    };
    let selected_link = match props.selection {
        Selection::Link(a, b) => Some((a, b)),
        _ => None,
    };
    let selected_node = selected_node.and_then(|node| cluster.nodes.get(node.index()));
    let selected_node = selected_node.filter(|_| !props.is_intro);
    let bar = selected_node.and_then(|node| {
        Some((
            node,
            toolbar_placement::place_toolbar(&stage_layout, node.id)?,
        ))
    });
    let client_buttons = cluster.clients.iter().filter_map(|client| {
        let (requests, bounds) = (props.requests?, stage_layout.client_buttons_px(client.id)?);
        Some(html! { <ClientButtons key={client.id.0} client={client.id} {requests} {bounds} /> })
    });
    let player_label = props
        .played_node
        .and_then(|node| draw_player_label(node, &stage_layout, lang));
    let label = msg!("stage.label", nodes = cluster.nodes.len() as u32);
    let components = &cluster.components;
    html! {
        <div class={classes!("stage", props.partitioning.then_some("partitioning"))} role="group"
            aria-label={render(&label, lang)} data-testid="stage" tabindex="-1"
            data-components={format_components(components)} data-faults={cluster.faults.len().to_string()} ref={wrapper}
            onpointerdown={pointer(StageHandlers::press)} onpointermove={pointer(StageHandlers::move_to)}
            onpointerup={pointer(StageHandlers::release)} onpointercancel={pointer(StageHandlers::cancel)} {onclick}
            {onkeydown}>
            <canvas key="background" class="stage-background" aria-hidden="true" ref={background} />
            <svg key="picture" class="picture" viewBox={stage_layout.viewport.view_box()}
                preserveAspectRatio="xMidYMid meet" ontouchend={suppress_touch_click}>
                <ShapeGroups key="behind" groups={link_groups} />
                <path key="selected" class="selected-link" d={stage_layout.links_path(selected_link)} />
                <g key="back">{ for backdrop }</g>
                <g key="bodies">{ for bodies.chunk_by(|a, b| a.owner == b.owner).filter_map(body) }</g>
                <g key="player">{ player_label.map(|label| html! { <ShapeGroups groups={Rc::new(vec![label])} /> }) }</g>
                <path key="affected" class="preview-affected" ref={affected} />
                <path key="line" class="preview-line" ref={line} />
            </svg>
            <canvas key="messages" class="messages" aria-hidden="true" ref={canvas} />
            <div key="client-buttons">{ for client_buttons }</div>
            <div key="node-action-bar">
                if let Some((node, bounds)) = bar {
                    <ActionBar node={node.id} status={node.status} {bounds} />
                }
            </div>
        </div>
    }
}

/// Suppresses the click that browsers synthesize after a touch, which would land on a panel that
/// has just opened. A touch that cannot be canceled produces no click.
fn suppress_touch_click(event: TouchEvent) {
    if event.cancelable() {
        event.prevent_default();
    }
}

/// Formats the partition's components for tests, such as `1 2 3|4 5`.
fn format_components(components: &[NodeSet]) -> String {
    let component = |nodes: &NodeSet| {
        let labels: Vec<_> = nodes
            .iter()
            .map(|node| node.display_number().to_string())
            .collect();
        labels.join(" ")
    };
    let parts: Vec<String> = components.iter().map(component).collect();
    parts.join("|")
}

fn exists(cluster: &ClusterView, endpoint: Endpoint) -> bool {
    match endpoint {
        Endpoint::Node(node) => node.index() < cluster.nodes.len(),
        Endpoint::Client(client) => client.index() < cluster.clients.len(),
    }
}
