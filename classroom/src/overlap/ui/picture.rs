//! The animated picture of two quorums. It re-renders on every frame while anything moves.

use gloo::render::{AnimationFrame, request_animation_frame};
use quorate_app::context::AppContext;
use quorate_app::stage::{draw_shape, format_coord};
use quorate_core::i18n::render;
use quorate_core::ids::NodeId;
use quorate_core::{key, msg};
use quorate_render::layout::Disc;
use quorate_render::viewport::Viewport;
use quorate_session::Intent;
use web_sys::Element;
use yew::prelude::*;

use crate::overlap::picture::{GroupPair, IntersectionAnimation};
use crate::overlap::state::IntersectionIntent;

#[derive(Properties, PartialEq)]
pub(crate) struct IntersectionPictureProps {
    pub pair: GroupPair,
    pub viewport: Viewport,
    pub reduced_motion: bool,
    pub context: AppContext,
}

impl IntersectionPictureProps {
    fn start_animation(&self) -> IntersectionAnimation {
        IntersectionAnimation::new(self.pair.clone(), self.viewport, self.reduced_motion)
    }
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

/// The smallest radius of a touch target, in pixels.
const MIN_HIT_RADIUS: f64 = 22.0;

impl Component for IntersectionPicture {
    type Message = Msg;
    type Properties = IntersectionPictureProps;

    fn create(ctx: &Context<IntersectionPicture>) -> IntersectionPicture {
        IntersectionPicture {
            animation: ctx.props().start_animation(),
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
        old: &IntersectionPictureProps,
    ) -> bool {
        let props = ctx.props();
        if old.viewport != props.viewport {
            self.animation = props.start_animation();
        }
        self.animation
            .set_pair(props.pair.clone(), props.reduced_motion);
        self.request_frame(ctx);
        false
    }

    fn update(&mut self, ctx: &Context<IntersectionPicture>, msg: Msg) -> bool {
        let scale = ctx.props().viewport.scale;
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
                self.animation.start_drag((x - left) / scale);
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
                    self.animation.drag((x - from) / scale);
                }
                // Dragging quorums that are still together pulls them apart.
                let pair = &ctx.props().pair;
                if self.dragged
                    && pair.groups[1].is_complete()
                    && pair.separation_ms.is_none_or(|elapsed_ms| elapsed_ms < 0.0)
                {
                    let separate = Intent::from(IntersectionIntent::Separate(true));
                    ctx.props().context.dispatch(separate);
                }
            }
            Msg::PointerUp => {
                self.press_x = None;
                self.animation.end_drag();
            }
            Msg::Click(_) if self.dragged => return false,
            Msg::Click(node) | Msg::KeyPress(node) => {
                let pick = Intent::from(IntersectionIntent::ToggleNode(node));
                ctx.props().context.dispatch(pick);
            }
        }
        self.request_frame(ctx);
        false
    }

    fn view(&self, ctx: &Context<IntersectionPicture>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let Viewport { width, height, .. } = props.viewport;
        let x = |event: &PointerEvent| f64::from(event.client_x());
        let onpointermove = link
            .callback(move |event: PointerEvent| Msg::PointerMove(x(&event), event.pointer_id()));
        let counts = self.animation.describe_counts(props.context.lang);
        html! {
            <>
                <svg ref={self.root.clone()} class="quorums" viewBox={format!("0 0 {width} {height}")} role="group"
                    aria-label={props.context.t(key!("intersection.stage"))}
                    onpointerdown={link.callback(move |event: PointerEvent| Msg::PointerDown(x(&event)))}
                    {onpointermove} onpointerup={link.callback(|_| Msg::PointerUp)}
                    onpointercancel={link.callback(|_| Msg::PointerUp)}>
                    <g aria-hidden="true">{ for self.animation.background(props.context.lang).iter().map(draw_shape) }</g>
                    { for self.animation.discs().map(|(id, disc)| self.node(ctx, id, disc)) }
                </svg>
                <ul class="sr-only">for count in counts { <li>{ count }</li> }</ul>
            </>
        }
    }
}

impl IntersectionPicture {
    fn request_frame(&mut self, ctx: &Context<IntersectionPicture>) {
        let link = ctx.link().clone();
        self.frame.get_or_insert_with(|| {
            request_animation_frame(move |now| link.send_message(Msg::Frame(now)))
        });
    }

    fn node(&self, ctx: &Context<IntersectionPicture>, id: NodeId, disc: Disc) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let lang = ctx.props().context.lang;
        let is_member = props
            .pair
            .groups
            .each_ref()
            .map(|group| group.members.contains(id));
        let label = match is_member {
            [false, false] => msg!("intersection.node", node = id),
            [true, false] => msg!("intersection.node.first", node = id),
            [false, true] => msg!("intersection.node.second", node = id),
            [true, true] => msg!("intersection.node.both", node = id),
        };
        let text = &props.pair.nodes[id.index()];
        let details = text.value.iter().chain(&text.note).cloned();
        let label = details.fold(label, |first, second| {
            msg!("stage.and", first = first, second = second)
        });
        let pick = link.callback(move |_: MouseEvent| Msg::Click(id));
        let press = link.batch_callback(move |event: KeyboardEvent| {
            let activates = matches!(event.key().as_str(), "Enter" | " ");
            activates.then(|| {
                event.prevent_default();
                Msg::KeyPress(id)
            })
        });
        let hit_radius = (disc.r * 1.3).max(MIN_HIT_RADIUS / props.viewport.scale);
        html! {
            <g key={id.0} class="pick" role="button" tabindex="0" aria-label={render(&label, lang)}
                aria-pressed={is_member.contains(&true).to_string()}
                data-testid={format!("pick-{}", id.display_number())} onclick={pick} onkeydown={press}>
                <circle class="hit-area" cx={format_coord(disc.center.x)} cy={format_coord(disc.center.y)}
                    r={format_coord(hit_radius)} />
                <g aria-hidden="true">{ for self.animation.node_shapes(id, disc, lang).iter().map(draw_shape) }</g>
            </g>
        }
    }
}
