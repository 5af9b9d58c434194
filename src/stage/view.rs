//! The stage component: a canvas for messages between two SVG layers.

use std::rc::Rc;

use quorate_core::i18n::render;
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::msg;
use quorate_core::op::Key;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::stage::{
    Focus, Foreground, GroupKind, GroupOwner, NetworkView, Ripple, ShapeGroup, draw_cluster,
};
use quorate_render::viewport::Viewport;
use quorate_run::MessageId;
use quorate_session::Selection;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::ClusterView;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::action_bar::ActionBar;
use super::aria_labels::{client_aria_label, drawn_node_aria_label};
use super::client_buttons::{ClientButtons, ClientRequests, button_height_px};
use super::endpoint_button::{EndpointButton, endpoint_key};
use super::gesture::Drag;
use super::handle::StageHandle;
use super::handlers::StageHandlers;
use super::measure::use_size;
use super::svg::ShapeGroups;
use crate::browser::canvas::{Palette, Surface};
use crate::context::use_app_context;

/// The assumed size of the stage before it is measured: that of a first visit on a small laptop.
const DEFAULT_SIZE: (f64, f64) = (888.0, 431.0);

#[derive(Clone, PartialEq, Properties)]
pub struct StageViewProps {
    pub handle: StageHandle,
    pub cluster: Rc<ClusterView>,
    pub selection: Selection,
    pub layout: LayoutName,
    /// Told whether the stage shows rings in place of `layout`.
    #[prop_or_default]
    pub on_fallback: Option<Callback<bool>>,
    /// The key whose replicas are outlined.
    #[prop_or_default]
    pub selected_key: Option<Key>,
    /// The user is selecting nodes for a partition.
    pub partitioning: bool,
    /// The kill or cut tool is armed.
    #[prop_or_default]
    pub has_tool: bool,
    /// The progress from 0 to 1 while the nodes slide to new places.
    #[prop_or_default]
    pub slide: Option<f64>,
    pub reduced_motion: bool,
    /// Playback is paused, so transitions are shown in their final state.
    #[prop_or_default]
    pub paused: bool,
    /// Decisions are frequent, so cards and values change without an animation.
    #[prop_or_default]
    pub is_under_load: bool,
    /// Puts Write and Read buttons on the clients.
    #[prop_or_default]
    pub requests: Option<ClientRequests>,
    /// Offers actions for the selected node, in place of the inspector.
    #[prop_or_default]
    pub has_action_bar: bool,
    /// Elements on top of the stage. They get its layout from an `Rc<StageLayout>` context.
    #[prop_or_default]
    pub overlay: Html,
    /// The node whose decisions the user makes.
    #[prop_or_default]
    pub played_node: Option<NodeId>,
    /// The message that the user is deciding on. All other messages are hidden.
    #[prop_or_default]
    pub incoming_message: Option<MessageId>,
}

#[component]
pub fn StageView(props: &StageViewProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let (wrapper, canvas) = (use_node_ref(), use_node_ref());
    let (line, affected) = (use_node_ref(), use_node_ref());
    let size = use_size(wrapper.clone());
    let tab_stop = use_state(|| Endpoint::Node(NodeId(0)));
    let drag = use_mut_ref(Drag::default);

    let cluster = &props.cluster;
    let selected_node = match props.selection {
        Selection::Node(node) => Some(node),
        _ => None,
    };
    let focus = Focus {
        selected: selected_node,
        played: props.played_node,
        key: props.selected_key,
    };
    let stage_layout = use_layout(props, size, focus);
    let network = use_memo(NetworkView::new(cluster, selected_node), NetworkView::clone);
    let link_groups = use_memo(
        (stage_layout.clone(), network.clone(), lang),
        |(stage_layout, network, lang)| network.draw(stage_layout, *lang),
    );
    let links = use_memo(
        (stage_layout.clone(), network),
        |(stage_layout, network)| network.visible_links(stage_layout),
    );
    let groups = draw_cluster(cluster, &stage_layout, focus, lang);
    use_painter(props, &canvas, &stage_layout, Foreground::new(&groups));

    let handlers = StageHandlers {
        wrapper: wrapper.clone(),
        line: line.clone(),
        affected: affected.clone(),
        layout: stage_layout.clone(),
        links,
        handle: props.handle.clone(),
        partitioning: props.partitioning,
        has_tool: props.has_tool,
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
    let first_body = groups
        .iter()
        .position(|group| group.kind == GroupKind::Body);
    let (backdrop, bodies) = groups.split_at(first_body.unwrap_or(groups.len()));
    let layer = |is_ground: bool| {
        let groups = backdrop
            .iter()
            .filter(move |group| group.kind.is_ground() == is_ground);
        groups.map(|group| html! { <ShapeGroups groups={Rc::new(vec![group.clone()])} /> })
    };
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
            <EndpointButton key={endpoint_key(endpoint)} {endpoint} groups={groups.to_vec()} ring={stage_layout.ring_around(endpoint)?} {status}
                {selected} {in_selection} tab_stop={tab_stop == endpoint} {name} on_focus={focused.clone()} />
        })
    };
    let selected_link = match props.selection {
        Selection::Link(a, b) => Some((a, b)),
        _ => None,
    };
    let selected_node = selected_node.and_then(|node| cluster.nodes.get(node.index()));
    let client_buttons = cluster.clients.iter().filter_map(|client| {
        let (requests, bounds) = (props.requests?, stage_layout.client_buttons_px(client.id)?);
        Some(html! { <ClientButtons key={client.id.0} client={client.id} {requests} {bounds} scale={stage_layout.viewport.scale} /> })
    });
    let label = msg!("stage.label", nodes = cluster.nodes.len() as u32);
    let components = &cluster.components;
    html! {
        <div class={classes!("stage", props.partitioning.then_some("partitioning"), props.is_under_load.then_some("under-load"))} role="group"
            aria-label={render(&label, lang)} data-testid="stage" tabindex="-1"
            data-components={format_components(components)} data-faults={cluster.faults.len().to_string()}
            data-sliding={props.slide.map(|_| "true")} ref={wrapper}
            onpointerdown={pointer(StageHandlers::press)} onpointermove={pointer(StageHandlers::move_to)}
            onpointerup={pointer(StageHandlers::release)} onpointercancel={pointer(StageHandlers::cancel)} {onclick}
            {onkeydown}>
            <svg key="ground" class="picture" viewBox={stage_layout.viewport.view_box()}>
                <ShapeGroups key="links" groups={link_groups} />
                <path key="selected" class="selected-link" d={stage_layout.links_path(selected_link)} />
                <g key="ground">{ for layer(true) }</g>
            </svg>
            <canvas key="messages" class="messages" aria-hidden="true" ref={canvas} />
            <svg key="picture" class="picture" viewBox={stage_layout.viewport.view_box()} ontouchend={suppress_touch_click}>
                <g key="cards">{ for layer(false) }</g>
                <g key="bodies">{ for bodies.chunk_by(|a, b| a.owner == b.owner).filter_map(body) }</g>
                <path key="affected" class="preview-affected" ref={affected} />
                <path key="line" class="preview-line" ref={line} />
            </svg>
            <div key="overlay">
                <ContextProvider<Rc<StageLayout>> context={stage_layout.clone()}>{ props.overlay.clone() }</ContextProvider<Rc<StageLayout>>>
            </div>
            <div key="client-buttons">{ for client_buttons }</div>
            <div key="node-action-bar">
                if let Some(node) = selected_node.filter(|_| props.has_action_bar) {
                    <ActionBar node={node.id} status={node.status} />
                }
            </div>
        </div>
    }
}

/// Returns the layout for a stage of the given size in pixels. During a slide, it is on the way from
/// the last layout at rest.
#[hook]
fn use_layout(props: &StageViewProps, size: Option<(f64, f64)>, focus: Focus) -> Rc<StageLayout> {
    let cluster = &props.cluster;
    let arrangement = Arrangement::from_layout(props.layout, cluster.coordinator);
    // An iframe on an upcoming slide has zero size, and browsers may report its real size late.
    let size = size.filter(|(width, height)| *width > 0.0 && *height > 0.0);
    let (width, height) = size.unwrap_or(DEFAULT_SIZE);
    let has_buttons = props.requests.is_some();
    let settled = props.reduced_motion || props.paused;
    let members = (
        cluster.nodes.len(),
        cluster.clients.len(),
        cluster.sides.clone(),
        cluster.datacenters.clone(),
    );
    let tree = cluster.blocktree.clone().map(|tree| (tree, settled));
    let charts = cluster
        .flow
        .as_ref()
        .filter(|_| arrangement == Arrangement::Flow);
    let collectors = charts.map(|flow| {
        let sides = 0..cluster.sides.len();
        let collectors = sides.map(|side| {
            (
                cluster.chart_collector(side, focus.into()),
                cluster.chart_hub(side, focus.into()),
                cluster.chart_past_phase(side),
            )
        });
        (
            flow.counting,
            flow.grid_width,
            collectors.collect::<Vec<_>>(),
        )
    });
    let layout = use_memo(
        (
            width,
            height,
            has_buttons,
            arrangement,
            members,
            tree,
            collectors,
        ),
        |_| {
            let mut viewport = Viewport::from_pixels(width, height);
            if has_buttons {
                viewport = viewport.with_client_buttons(button_height_px());
            }
            let mut layout = StageLayout::for_cluster(viewport, arrangement, cluster, settled);
            layout.focus_on(cluster, focus.into());
            layout
        },
    );
    let is_fallback = layout.arrangement != arrangement;
    let on_fallback = props.on_fallback.clone();
    use_effect_with(is_fallback, move |is_fallback| {
        if let Some(on_fallback) = on_fallback {
            on_fallback.emit(*is_fallback);
        }
    });
    let at_rest = use_mut_ref(|| layout.clone());
    match props.slide {
        Some(progress) => Rc::new(layout.sliding_from(&at_rest.borrow(), progress)),
        None => {
            at_rest.replace(layout.clone());
            layout
        }
    }
}

/// Connects the painter to `canvas`, and keeps it up to date.
#[hook]
fn use_painter(
    props: &StageViewProps,
    canvas: &NodeRef,
    layout: &Rc<StageLayout>,
    foreground: Foreground,
) {
    let handle = props.handle.clone();
    use_effect_with((canvas.clone(), handle.clone()), |(canvas, handle)| {
        handle.update_painter(|painter| {
            painter.surface = canvas.cast::<HtmlCanvasElement>().and_then(Surface::new);
            painter.palette = Palette::read("--stage");
        });
        let handle = handle.clone();
        move || handle.update_painter(|painter| painter.surface = None)
    });
    // A ripple would freeze while time stands still.
    let ripples = if props.paused {
        Vec::new()
    } else {
        Ripple::all(&props.cluster, layout)
    };
    let options = (
        use_app_context().lang,
        props.selection,
        props.incoming_message,
        props.reduced_motion,
    );
    let inputs = (handle, layout.clone(), foreground, ripples, options);
    use_effect_with(inputs, |(handle, layout, foreground, ripples, options)| {
        let (lang, selection, incoming_message, reduced_motion) = *options;
        handle.update_painter(|painter| {
            painter.layout = Some(layout.clone());
            painter.foreground.clone_from(foreground);
            painter.ripples.clone_from(ripples);
            (painter.lang, painter.reduced_motion) = (lang, reduced_motion);
            (painter.selected, painter.selected_node) = match selection {
                Selection::Message(id) => (Some(id), None),
                Selection::Node(node) => (incoming_message, Some(node)),
                _ => (incoming_message, None),
            };
            painter.layer.only_message = incoming_message;
        });
    });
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
