//! The animated picture of two quorums. It re-renders on every frame while anything moves.

use gloo::render::{AnimationFrame, request_animation_frame};
use quorate_core::i18n::render;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::MsgArg;
use quorate_core::{key, msg};
use quorate_render::intersection::{
    CanvasSize, GroupPair, IntersectionAnimation, Membership, MessageSprite, NodeSprite,
};
use quorate_session::Intent;
use quorate_session::intersection::IntersectionIntent;
use web_sys::Element;
use yew::prelude::*;

use crate::context::AppContext;
use crate::widgets::endpoint_name;

#[derive(Properties, PartialEq)]
pub(crate) struct IntersectionPictureProps {
    pub pair: GroupPair,
    pub viewport: CanvasSize,
    /// The name of each node.
    pub names: Vec<String>,
    /// Each node's stored state, as short lines under its name, in the steps that show it.
    pub stored: Vec<Option<Vec<String>>>,
    /// Each node's reply to the client.
    pub replies: Vec<Option<String>>,
    /// The client's request or result.
    pub client: Option<String>,
    pub reduced_motion: bool,
    /// Label each quorum with the value that it decided, once they are disjoint.
    pub decided: bool,
    pub context: AppContext,
}

pub(crate) enum Msg {
    Frame(f64),
    /// Carries the pointer's x position in client coordinates.
    PointerDown(f64),
    /// Carries the x position and the pointer id.
    PointerMove(f64, i32),
    PointerUp,
    Click(NodeId),
    KeyPress(NodeId),
}

pub(crate) struct IntersectionPicture {
    animation: IntersectionAnimation,
    root: NodeRef,
    frame: Option<AnimationFrame>,
    /// The timestamp of the previous animation frame.
    last_ms: Option<f64>,
    /// The x position where the pointer went down.
    press_x: Option<f64>,
    /// The pointer has moved too far for a click.
    dragged: bool,
}

/// The assumed duration of the first frame, at 60 frames per second.
const FIRST_FRAME_MS: f64 = 16.0;

/// A pointer that moves at most this many pixels is a click.
const DRAG_THRESHOLD: f64 = 7.0;

impl Component for IntersectionPicture {
    type Message = Msg;
    type Properties = IntersectionPictureProps;

    fn create(ctx: &Context<IntersectionPicture>) -> IntersectionPicture {
        let props = ctx.props();
        let mut animation = IntersectionAnimation::new(props.pair.clone(), props.reduced_motion);
        animation.resize(props.viewport);
        animation.advance(0.0);
        IntersectionPicture {
            animation,
            root: NodeRef::default(),
            frame: None,
            last_ms: None,
            press_x: None,
            dragged: false,
        }
    }

    fn rendered(&mut self, ctx: &Context<IntersectionPicture>, first: bool) {
        if first {
            self.request_frame(ctx);
        }
    }

    fn changed(
        &mut self,
        ctx: &Context<IntersectionPicture>,
        _: &IntersectionPictureProps,
    ) -> bool {
        let props = ctx.props();
        if self.animation.size() != props.viewport {
            self.animation.resize(props.viewport);
        }
        self.animation
            .set_pair(props.pair.clone(), props.reduced_motion);
        self.request_frame(ctx);
        false
    }

    fn update(&mut self, ctx: &Context<IntersectionPicture>, msg: Msg) -> bool {
        match msg {
            Msg::Frame(now_ms) => {
                self.frame = None;
                let elapsed_ms = self.last_ms.map_or(FIRST_FRAME_MS, |last| now_ms - last);
                if self.animation.advance(elapsed_ms) {
                    self.last_ms = Some(now_ms);
                    self.request_frame(ctx);
                } else {
                    self.last_ms = None;
                }
                return true;
            }
            Msg::PointerDown(x) => {
                (self.press_x, self.dragged) = (Some(x), false);
                let root = self.root.cast::<Element>();
                let left = root.map_or(0.0, |root| root.get_bounding_client_rect().left());
                self.animation.start_drag(x - left);
            }
            Msg::PointerMove(x, pointer_id) => {
                let Some(from) = self.press_x else {
                    return false;
                };
                if !self.dragged && (x - from).abs() > DRAG_THRESHOLD {
                    self.dragged = true;
                    // Capture the pointer only now, because capturing would suppress a click.
                    if let Some(root) = self.root.cast::<Element>() {
                        root.set_pointer_capture(pointer_id).unwrap_or_default();
                    }
                }
                if self.dragged {
                    self.animation.drag(x - from);
                }
                // Dragging quorums that are still together pulls them apart.
                let pair = &ctx.props().pair;
                if self.dragged
                    && pair.is_quorum[1]
                    && pair.separation_ms.is_none_or(|elapsed_ms| elapsed_ms < 0.0)
                {
                    let separate = Intent::Intersection(IntersectionIntent::Separate(true));
                    ctx.props().context.dispatch(separate);
                }
            }
            Msg::PointerUp => {
                self.press_x = None;
                self.animation.end_drag();
            }
            Msg::Click(_) if self.dragged => return false,
            Msg::Click(node) | Msg::KeyPress(node) => {
                let pick = Intent::Intersection(IntersectionIntent::ToggleNode(node));
                ctx.props().context.dispatch(pick);
            }
        }
        self.request_frame(ctx);
        false
    }

    fn view(&self, ctx: &Context<IntersectionPicture>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let shapes = self.animation.shapes();
        let CanvasSize { w, h } = props.viewport;
        let ripple = |index: usize| {
            let (path, opacity) = shapes.ripples[index].clone().unzip();
            let class = classes!("ripple", QUORUM_CLASSES[index]);
            html! { <path {class} d={path} opacity={opacity.map(|opacity| format!("{opacity:.2}"))} /> }
        };
        let region = |index: usize| {
            let complete_class = props.pair.is_quorum[index].then_some("complete");
            html! { <path class={classes!("area", QUORUM_CLASSES[index], complete_class)} d={shapes.regions[index].clone()} /> }
        };
        let is_partitioned = shapes.partition_line.is_some();
        let quorum_label = |index: usize| {
            let quorum = [props.pair.first, props.pair.second][index];
            let (position, label) = if is_partitioned && props.decided {
                (
                    shapes.decision_labels[index],
                    ["x = 7", "x = 9"][index].to_owned(),
                )
            } else {
                (shapes.size_labels[index], quorum.len().to_string())
            };
            let label = if quorum.is_empty() {
                String::new()
            } else {
                label
            };
            let class = classes!(
                "side",
                QUORUM_CLASSES[index],
                (is_partitioned && props.decided).then_some("decided")
            );
            html! { <text {class} x={px(position.x)} y={px(position.y)}>{ label }</text> }
        };
        let x = |event: &PointerEvent| f64::from(event.client_x());
        html! {
            <svg ref={self.root.clone()} class="quorums" viewBox={format!("0 0 {w} {h}")} role="group" aria-label={props.context.t(key!("intersection.stage"))}
                onpointerdown={link.callback(move |event: PointerEvent| Msg::PointerDown(x(&event)))}
                onpointermove={link.callback(move |event: PointerEvent| Msg::PointerMove(x(&event), event.pointer_id()))}
                onpointerup={link.callback(|_| Msg::PointerUp)} onpointercancel={link.callback(|_| Msg::PointerUp)}>
                { ripple(0) }{ ripple(1) }
                <path class="partition-line" d={shapes.partition_line.clone()} />
                { region(0) }{ region(1) }
                { quorum_label(0) }{ quorum_label(1) }
                { for self.animation.nodes().map(|(id, node)| self.node(ctx, id, node)) }
                { self.client(props) }
                { for self.animation.messages().into_iter().map(|message| self.message_marker(props, message)) }
            </svg>
        }
    }
}

/// The CSS classes of the two quorums.
const QUORUM_CLASSES: [&str; 2] = ["quorum-a", "quorum-b"];

fn px(length: f64) -> String {
    format!("{length:.1}")
}

impl IntersectionPicture {
    fn request_frame(&mut self, ctx: &Context<IntersectionPicture>) {
        let link = ctx.link().clone();
        self.frame.get_or_insert_with(|| {
            request_animation_frame(move |now| link.send_message(Msg::Frame(now)))
        });
    }

    fn client(&self, props: &IntersectionPictureProps) -> Html {
        let Some(text) = &props.client else {
            return Html::default();
        };
        let position = self.animation.client_position();
        let name = endpoint_name(ClientId(1).into(), props.context.lang);
        html! {
            <g class="client" transform={format!("translate({:.1} {:.1})", position.x, position.y)}>
                <rect x="-52" y="-25" width="104" height="50" rx="11" />
                <text y="-5" font-size="13">{ name }</text>
                <text class="request" y="15" font-size="17">{ text }</text>
            </g>
        }
    }

    fn message_marker(&self, props: &IntersectionPictureProps, message: MessageSprite) -> Html {
        let MessageSprite {
            position,
            node,
            is_reply,
            scale,
        } = message;
        let shared_class = props.pair.first.contains(node).then_some("shared");
        let text = props.replies[node.index()].as_ref().filter(|_| is_reply);
        let r = if is_reply { "20" } else { "8" };
        html! {
            <g class={classes!("envelope", shared_class.filter(|_| is_reply))} transform={format!("translate({:.1} {:.1}) scale({scale:.2})", position.x, position.y)}>
                <circle {r} />
                <text y="4.5" font-size="13">{ text }</text>
            </g>
        }
    }

    fn node(&self, ctx: &Context<IntersectionPicture>, id: NodeId, node: NodeSprite) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let (class, text) = match node.membership {
            Membership::Neither => ("", msg!("intersection.node", node = name_arg(props, id))),
            Membership::First => (
                "quorum-a",
                msg!("intersection.node.first", node = name_arg(props, id)),
            ),
            Membership::Second => (
                "quorum-b",
                msg!("intersection.node.second", node = name_arg(props, id)),
            ),
            Membership::Both => (
                "quorum-a quorum-b",
                msg!("intersection.node.both", node = name_arg(props, id)),
            ),
        };
        let pick = link.callback(move |_: MouseEvent| Msg::Click(id));
        let press = link.batch_callback(move |event: KeyboardEvent| {
            let activates = matches!(event.key().as_str(), "Enter" | " ");
            activates.then(|| {
                event.prevent_default();
                Msg::KeyPress(id)
            })
        });
        let r = node.r;
        // Slightly larger than the disc, whose outline would otherwise show through.
        let half = |sweep_flag: u8| {
            format!(
                "M0 {0:.1}A{1:.1} {1:.1} 0 0 {sweep_flag} 0 {1:.1}Z",
                -r - 0.5,
                r + 0.5
            )
        };
        let is_weighted = props.pair.first_node_votes > 1 && id == NodeId(0);
        html! {
            <g key={id.0} class={classes!("node", class)} role="button" tabindex="0" aria-label={render(&text, props.context.lang)}
                aria-pressed={(node.membership != Membership::Neither).to_string()} data-testid={format!("pick-{}", id.display_number())}
                transform={format!("translate({:.1} {:.1})", node.position.x, node.position.y)} onclick={pick} onkeydown={press}>
                <circle class="hit-area" r={px((r * 1.3).max(22.0))} />
                <circle class="disc" r={px(r)} stroke-width={px((r * 0.1).max(2.0))} />
                if node.membership == Membership::Both {
                    <path class="half quorum-a" d={half(0)} />
                    <path class="half quorum-b" d={half(1)} />
                    <circle class="ring" r={px(r)} stroke-width={px((r * 0.13).max(3.0))} />
                }
                { node_text(r, &props.names[id.index()], props.stored[id.index()].as_deref()) }
                if is_weighted {
                    <text class="weight" font-size={px(r * 0.4)} y={px(r * 0.68)}>{ format!("× {}", props.pair.first_node_votes) }</text>
                }
            </g>
        }
    }
}

/// Renders a node's name and stored state. Very small nodes get no text.
fn node_text(r: f64, name: &str, stored: Option<&[String]>) -> Html {
    let line = |size: f64, y: f64, text: &str| {
        html! { <text font-size={px(r * size)} y={px(r * y)}>{ text }</text> }
    };
    match stored {
        _ if r < 8.0 => Html::default(),
        None => line(0.74, 0.27, name),
        Some(stored) => {
            let lines = stored.iter().zip([(0.46, 0.2), (0.36, 0.62)]);
            html! { <>{ line(0.44, -0.34, name) }{ for lines.map(|(text, (size, y))| line(size, y, text)) }</> }
        }
    }
}

fn name_arg(props: &IntersectionPictureProps, id: NodeId) -> MsgArg {
    MsgArg::Verbatim(props.names[id.index()].clone())
}
