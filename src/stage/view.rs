//! The stage component: an SVG of the cluster between a background canvas and a canvas for
//! messages.

use std::rc::Rc;

use quorate_core::i18n::render;
use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::say;
use quorate_render::geometry::Rect;
use quorate_render::interaction::toolbar_placement;
use quorate_render::layout::{Arrangement, Plan};
use quorate_render::stage::{Group, Kind, Net, Owner, cluster, words};
use quorate_render::viewport::Frame;
use quorate_run::view_model::Stage;
use quorate_session::Selection;
use quorate_sim::scenario::file::Layout;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::action_bar::ActionBar;
use super::aria_labels::{client_name, drawn_name};
use super::body::{Body, peer_word, ring};
use super::gesture::Drag;
use super::handle::StageHandle;
use super::handlers::Handlers;
use super::measure::{type_scale, use_size};
use super::svg::Drawn;
use crate::browser::canvas::{Palette, Surface};
use crate::context::use_page;

/// The assumed size of the intro stage before it is measured, based on a small laptop.
const PAGE: (f64, f64) = (1366.0, 650.0);
/// The assumed size of the stage beside a lesson card.
const USUAL: (f64, f64) = (1020.0, 541.0);

#[derive(Clone, PartialEq, Properties)]
pub struct StageViewProps {
    pub handle: StageHandle,
    pub stage: Rc<Stage>,
    pub selection: Selection,
    pub layout: Layout,
    /// Show only each node's value, as in the intro.
    #[prop_or_default]
    pub plain: bool,
    /// The user is selecting nodes for a partition.
    pub splitting: bool,
    /// The nodes that can still make progress, if known and not a quiz spoiler.
    #[prop_or_default]
    pub able: Option<NodeSet>,
    pub reduced_motion: bool,
    /// Playback is paused, so transitions are shown in their final state.
    #[prop_or_default]
    pub stands_still: bool,
}

#[component]
pub fn StageView(props: &StageViewProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let (wrapper, canvas, ground) = (use_node_ref(), use_node_ref(), use_node_ref());
    let (line, victims) = (use_node_ref(), use_node_ref());
    let size = use_size(wrapper.clone());
    let tab_stop = use_state(|| Peer::Node(NodeId(0)));
    let drag = use_mut_ref(Drag::default);

    let stage = &props.stage;
    let arrangement = match props.plain {
        true => Arrangement::Number,
        false => Arrangement::of(props.layout, stage.scene.coordinator),
    };
    let (nodes, clients) = (stage.nodes.len(), stage.asked());
    let settled = props.reduced_motion || props.stands_still;
    let tree = stage.blocktree.clone();
    let shape = (size, arrangement, nodes, clients, tree, settled);
    let plan = use_memo(shape, |_| {
        let usual = match arrangement {
            Arrangement::Number => PAGE,
            _ => USUAL,
        };
        // An iframe on an upcoming slide has zero size, and browsers may report its real size late.
        // Use a default that scales to any size.
        let size = size.filter(|(width, height)| *width > 0.0 && *height > 0.0);
        let (width, height) = size.unwrap_or(usual);
        let frame = Frame::of_pixels(width, height).with_type(type_scale(wrapper.cast().as_ref()));
        Plan::of(frame, arrangement, stage, settled)
    });

    use_effect_with(
        (canvas.clone(), ground.clone(), props.handle.clone()),
        |(canvas, ground, handle)| {
            let surface = |canvas: &NodeRef| Surface::new(canvas.cast::<HtmlCanvasElement>()?);
            let (surface, ground) = (surface(canvas), surface(ground));
            handle.tell(|painter| {
                painter.surface = surface;
                painter.ground = ground;
                painter.palette = Palette::read("--stage");
            });
            let handle = handle.clone();
            move || {
                handle.tell(|painter| (painter.surface, painter.ground) = (None, None));
            }
        },
    );
    let told = (
        plan.clone(),
        lang,
        props.selection,
        props.reduced_motion,
        props.handle.clone(),
    );
    use_effect_with(told, |(plan, lang, selection, calm, handle)| {
        handle.tell(|painter| {
            painter.plan = Some(plan.clone());
            painter.lang = *lang;
            painter.calm = *calm;
            painter.selected = match selection {
                Selection::Message(no) => Some(*no),
                _ => None,
            };
        });
    });

    let gatherings = (stage.gatherings.clone(), props.handle.clone());
    use_effect_with(gatherings, |(gatherings, handle)| {
        handle.tell(|painter| painter.gatherings.clone_from(gatherings));
    });

    // Memoized: 100 nodes have about 5,000 links, too many to recompute for every event.
    let net = use_memo(Net::of(stage, props.able), Net::clone);
    let behind = use_memo((plan.clone(), net.clone(), lang), |(plan, net, lang)| {
        net.draw(plan, *lang)
    });
    let links = use_memo((plan.clone(), net.clone()), |(plan, net)| net.links(plan));
    let selected_node = match props.selection {
        Selection::Node(node) => Some(node),
        _ => None,
    };
    let clickable = use_memo(
        (links.clone(), plan.clone(), net, selected_node),
        |(links, plan, net, selected)| net.clickable(links, plan, *selected),
    );

    let handlers = Handlers {
        wrapper: wrapper.clone(),
        line: line.clone(),
        victims: victims.clone(),
        plan: plan.clone(),
        links,
        clickable,
        handle: props.handle.clone(),
        selection: props.selection,
        splitting: props.splitting,
        drag,
        on_intent: page.on_intent,
    };
    // A stable callback, because a new one would re-render every node.
    let focused = {
        let set = tab_stop.setter();
        use_callback((), move |peer, ()| set.set(peer))
    };
    let onkeydown = {
        let handlers = handlers.clone();
        Callback::from(move |event: KeyboardEvent| handlers.key(&event))
    };
    let pointer = |act: fn(&Handlers, &PointerEvent)| {
        let handlers = handlers.clone();
        Callback::from(move |event: PointerEvent| act(&handlers, &event))
    };
    let onclick = {
        let handlers = handlers.clone();
        Callback::from(move |event: MouseEvent| handlers.press_of_a_reader(&event))
    };

    let tab_stop = if exists(stage, *tab_stop) {
        *tab_stop
    } else {
        Peer::Node(NodeId(0))
    };
    let groups = cluster(stage, &plan, lang);
    let taken: Vec<Rect> = words(&behind).chain(words(&groups)).collect();
    use_effect_with((taken, props.handle.clone()), |(taken, handle)| {
        handle.tell(|painter| painter.words.clone_from(taken));
    });
    let first_body = groups.iter().position(|group| group.kind == Kind::Body);
    let (back, bodies) = groups.split_at(first_body.unwrap_or(groups.len()));
    let back = back.iter().map(|group| {
        html! { <Drawn groups={Rc::new(vec![group.clone()])} /> }
    });
    // A peer's groups are contiguous and start with its body.
    let body = |groups: &[Group]| {
        let Owner::Peer(peer) = groups.first()?.owner else {
            return None;
        };
        let is_chosen =
            |node| matches!(props.selection, Selection::Nodes(nodes) if nodes.contains(node));
        let (chosen, selected, condition, name) = match peer {
            Peer::Node(id) => {
                let (node, chosen) = (stage.nodes.get(id.index())?, is_chosen(id));
                let name = drawn_name(groups, node, stage, chosen, lang);
                let selected = props.selection == Selection::Node(id);
                (chosen, selected, Some(node.condition), name)
            }
            Peer::Client(id) => {
                let name = client_name(stage.clients.get(id.index())?, lang);
                (false, props.selection == Selection::Client(id), None, name)
            }
        };
        Some(html! {
            <Body key={peer_word(peer)} {peer} groups={groups.to_vec()} ring={ring(&plan, peer)?} {condition}
                {selected} {chosen} tab_stop={tab_stop == peer} {name} on_focus={focused.clone()} />
        })
    };
    let selected_link = match props.selection {
        Selection::Link(a, b) => Some((a, b)),
        _ => None,
    };
    let selected_node = selected_node.and_then(|node| stage.nodes.get(node.index()));
    let selected_node = selected_node.filter(|_| !props.plain);
    let bar =
        selected_node.and_then(|node| Some((node, toolbar_placement::place(&plan, node.id)?)));
    let label = say!("stage.label", nodes = stage.nodes.len() as u32);
    let islands = &stage.islands;
    html! {
        <div class={classes!("stage", props.splitting.then_some("splitting"))} role="group"
            aria-label={render(&label, lang)} data-testid="stage" tabindex="-1"
            data-islands={islands_word(islands)} data-faults={stage.faults.len().to_string()} ref={wrapper}
            onpointerdown={pointer(Handlers::press)} onpointermove={pointer(Handlers::move_to)}
            onpointerup={pointer(Handlers::release)} onpointercancel={pointer(Handlers::cancel)} {onclick}
            {onkeydown}>
            <canvas key="ground" class="ground-areas" aria-hidden="true" ref={ground} />
            <svg key="picture" class="picture" viewBox={plan.frame.view_box()}
                preserveAspectRatio="xMidYMid meet" ontouchend={end_of_touch}>
                <Drawn key="behind" groups={behind} />
                <path key="selected" class="selected-link" d={plan.links_path(selected_link)} />
                <g key="back">{ for back }</g>
                <g key="bodies">{ for bodies.chunk_by(|a, b| a.owner == b.owner).filter_map(body) }</g>
                <path key="victims" class="preview-victims" ref={victims} />
                <path key="line" class="preview-line" ref={line} />
            </svg>
            <canvas key="messages" class="messages" aria-hidden="true" ref={canvas} />
            <div key="bars" class="bars">
                if let Some((node, place)) = bar {
                    <ActionBar node={node.id} condition={node.condition} {place} />
                }
            </div>
        </div>
    }
}

/// Suppresses the click that browsers synthesize after a touch, which would land on a panel that
/// has just opened. A touch that cannot be canceled produces no click.
fn end_of_touch(event: TouchEvent) {
    if event.cancelable() {
        event.prevent_default();
    }
}

/// Formats the partition's components for tests, such as `1 2 3|4 5`.
fn islands_word(islands: &[NodeSet]) -> String {
    let island = |nodes: &NodeSet| {
        let labels: Vec<_> = nodes.iter().map(|node| node.label().to_string()).collect();
        labels.join(" ")
    };
    let words: Vec<String> = islands.iter().map(island).collect();
    words.join("|")
}

fn exists(stage: &Stage, peer: Peer) -> bool {
    match peer {
        Peer::Node(node) => node.index() < stage.nodes.len(),
        Peer::Client(client) => client.index() < stage.clients.len(),
    }
}
