//! The animated picture of two quorums. It re-renders on every frame while anything moves.

use gloo::render::{AnimationFrame, request_animation_frame};
use quorate_core::i18n::render;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::Arg;
use quorate_core::{key, say};
use quorate_render::intersection::{Letter, Member, Motion, Pair, Room, Shown};
use quorate_session::Intent;
use quorate_session::intersection::OverlapIntent;
use web_sys::Element;
use yew::prelude::*;

use crate::context::Page;
use crate::widgets::peer_name;

#[derive(Properties, PartialEq)]
pub struct PictureProps {
    pub pair: Pair,
    pub room: Room,
    pub names: Vec<String>,
    /// Each node's stored state, as short lines under its name, in the steps that show it.
    pub has: Vec<Option<Vec<String>>>,
    /// Each node's reply to the client.
    pub replies: Vec<Option<String>>,
    /// The client's request or result.
    pub client: Option<String>,
    pub calm: bool,
    /// Label each quorum with the value that it decided, once they are disjoint.
    pub decided: bool,
    pub page: Page,
}

pub enum Msg {
    Frame(f64),
    /// Carries the pointer's x position in client coordinates.
    Hold(f64),
    /// Carries the x position and the pointer id.
    Drag(f64, i32),
    LetGo,
    Click(NodeId),
    Press(NodeId),
}

pub struct Picture {
    motion: Motion,
    root: NodeRef,
    frame: Option<AnimationFrame>,
    last_ms: Option<f64>,
    /// The x position where the pointer went down.
    held: Option<f64>,
    /// The pointer has moved too far for a click.
    dragged: bool,
}

/// A pointer that moves at most this many pixels is a click.
const STILL: f64 = 7.0;

impl Component for Picture {
    type Message = Msg;
    type Properties = PictureProps;

    fn create(ctx: &Context<Picture>) -> Picture {
        let props = ctx.props();
        let mut motion = Motion::new(props.pair.clone(), props.calm);
        motion.fit(props.room);
        motion.pass(0.0);
        Picture {
            motion,
            root: NodeRef::default(),
            frame: None,
            last_ms: None,
            held: None,
            dragged: false,
        }
    }

    fn rendered(&mut self, ctx: &Context<Picture>, first: bool) {
        if first {
            self.wake(ctx);
        }
    }

    fn changed(&mut self, ctx: &Context<Picture>, _: &PictureProps) -> bool {
        let props = ctx.props();
        if self.motion.room() != props.room {
            self.motion.fit(props.room);
        }
        self.motion.follow(props.pair.clone(), props.calm);
        self.wake(ctx);
        false
    }

    fn update(&mut self, ctx: &Context<Picture>, msg: Msg) -> bool {
        match msg {
            Msg::Frame(now_ms) => {
                self.frame = None;
                let ms = self.last_ms.map_or(16.0, |last| now_ms - last);
                if self.motion.pass(ms) {
                    self.last_ms = Some(now_ms);
                    self.wake(ctx);
                } else {
                    self.last_ms = None;
                }
                return true;
            }
            Msg::Hold(x) => {
                (self.held, self.dragged) = (Some(x), false);
                let root = self.root.cast::<Element>();
                let left = root.map_or(0.0, |root| root.get_bounding_client_rect().left());
                self.motion.hold(x - left);
            }
            Msg::Drag(x, finger) => {
                let Some(from) = self.held else {
                    return false;
                };
                if !self.dragged && (x - from).abs() > STILL {
                    self.dragged = true;
                    // Capture the pointer only now, because capturing would suppress a click.
                    if let Some(root) = self.root.cast::<Element>() {
                        root.set_pointer_capture(finger).unwrap_or_default();
                    }
                }
                if self.dragged {
                    self.motion.drag(x - from);
                }
                // Dragging quorums that are still together pulls them apart.
                let pair = &ctx.props().pair;
                if self.dragged && pair.closed[1] && pair.apart_ms.is_none_or(|ms| ms < 0.0) {
                    let part = Intent::Overlap(OverlapIntent::Part(true));
                    ctx.props().page.want(part);
                }
            }
            Msg::LetGo => {
                self.held = None;
                self.motion.let_go();
            }
            Msg::Click(_) if self.dragged => return false,
            Msg::Click(node) | Msg::Press(node) => {
                let pick = Intent::Overlap(OverlapIntent::Pick(node));
                ctx.props().page.want(pick);
            }
        }
        self.wake(ctx);
        false
    }

    fn view(&self, ctx: &Context<Picture>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let shapes = self.motion.shapes();
        let Room { w, h } = props.room;
        let wave = |at: usize| {
            let (path, left) = shapes.waves[at].clone().unzip();
            let class = classes!("wave", SIDES[at]);
            html! { <path {class} d={path} opacity={left.map(|left| format!("{left:.2}"))} /> }
        };
        let area = |at: usize| {
            let shut = props.pair.closed[at].then_some("shut");
            html! { <path class={classes!("area", SIDES[at], shut)} d={shapes.areas[at].clone()} /> }
        };
        let torn = shapes.tear.is_some();
        let side = |at: usize| {
            let group = [props.pair.one, props.pair.other][at];
            let (place, word) = match torn && props.decided {
                true => (shapes.over[at], ["x = 7", "x = 9"][at].to_owned()),
                false => (shapes.sides[at], group.len().to_string()),
            };
            let word = if group.is_empty() {
                String::new()
            } else {
                word
            };
            let class = classes!(
                "side",
                SIDES[at],
                (torn && props.decided).then_some("decided")
            );
            html! { <text {class} x={px(place.x)} y={px(place.y)}>{ word }</text> }
        };
        let x = |event: &PointerEvent| f64::from(event.client_x());
        html! {
            <svg ref={self.root.clone()} class="groups" viewBox={format!("0 0 {w} {h}")} role="group" aria-label={props.page.t(key!("overlap.stage"))}
                onpointerdown={link.callback(move |event: PointerEvent| Msg::Hold(x(&event)))}
                onpointermove={link.callback(move |event: PointerEvent| Msg::Drag(x(&event), event.pointer_id()))}
                onpointerup={link.callback(|_| Msg::LetGo)} onpointercancel={link.callback(|_| Msg::LetGo)}>
                { wave(0) }{ wave(1) }
                <path class="tear" d={shapes.tear.clone()} />
                { area(0) }{ area(1) }
                { side(0) }{ side(1) }
                { for self.motion.nodes().map(|(id, node)| self.node(ctx, id, node)) }
                { self.client(props) }
                { for self.motion.letters().into_iter().map(|letter| self.letter(props, letter)) }
            </svg>
        }
    }
}

/// The CSS classes of the two quorums.
const SIDES: [&str; 2] = ["a", "b"];

fn px(length: f64) -> String {
    format!("{length:.1}")
}

impl Picture {
    fn wake(&mut self, ctx: &Context<Picture>) {
        let link = ctx.link().clone();
        self.frame.get_or_insert_with(|| {
            request_animation_frame(move |now| link.send_message(Msg::Frame(now)))
        });
    }

    fn client(&self, props: &PictureProps) -> Html {
        let Some(words) = &props.client else {
            return Html::default();
        };
        let place = self.motion.client();
        let name = peer_name(ClientId(1).into(), props.page.lang);
        html! {
            <g class="client" transform={format!("translate({:.1} {:.1})", place.x, place.y)}>
                <rect x="-52" y="-25" width="104" height="50" rx="11" />
                <text y="-5" font-size="13">{ name }</text>
                <text class="wants" y="15" font-size="17">{ words }</text>
            </g>
        }
    }

    fn letter(&self, props: &PictureProps, letter: Letter) -> Html {
        let Letter {
            at,
            node,
            is_reply,
            scale,
        } = letter;
        let decides = props.pair.one.contains(node).then_some("decides");
        let words = props.replies[node.index()].as_ref().filter(|_| is_reply);
        let r = if is_reply { "20" } else { "8" };
        html! {
            <g class={classes!("letter", decides.filter(|_| is_reply))} transform={format!("translate({:.1} {:.1}) scale({scale:.2})", at.x, at.y)}>
                <circle {r} />
                <text y="4.5" font-size="13">{ words }</text>
            </g>
        }
    }

    fn node(&self, ctx: &Context<Picture>, id: NodeId, node: Shown) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let (class, words) = match node.member {
            Member::Nobody => ("", say!("overlap.node", node = word(props, id))),
            Member::One => ("a", say!("overlap.node.one", node = word(props, id))),
            Member::Other => ("b", say!("overlap.node.other", node = word(props, id))),
            Member::Both => ("a b", say!("overlap.node.both", node = word(props, id))),
        };
        let pick = link.callback(move |_: MouseEvent| Msg::Click(id));
        let press = link.batch_callback(move |event: KeyboardEvent| {
            let presses = matches!(event.key().as_str(), "Enter" | " ");
            presses.then(|| {
                event.prevent_default();
                Msg::Press(id)
            })
        });
        let r = node.r;
        // Slightly larger than the disc, whose outline would otherwise show through.
        let half = |way: u8| {
            format!(
                "M0 {0:.1}A{1:.1} {1:.1} 0 0 {way} 0 {1:.1}Z",
                -r - 0.5,
                r + 0.5
            )
        };
        let is_heavy = props.pair.weight > 1 && id == NodeId(0);
        html! {
            <g key={id.0} class={classes!("node", class)} role="button" tabindex="0" aria-label={render(&words, props.page.lang)}
                aria-pressed={(node.member != Member::Nobody).to_string()} data-testid={format!("pick-{}", id.label())}
                transform={format!("translate({:.1} {:.1})", node.at.x, node.at.y)} onclick={pick} onkeydown={press}>
                <circle class="reach" r={px((r * 1.3).max(22.0))} />
                <circle class="disc" r={px(r)} stroke-width={px((r * 0.1).max(2.0))} />
                if node.member == Member::Both {
                    <path class="half a" d={half(0)} />
                    <path class="half b" d={half(1)} />
                    <circle class="ring" r={px(r)} stroke-width={px((r * 0.13).max(3.0))} />
                }
                { name(r, &props.names[id.index()], props.has[id.index()].as_deref()) }
                if is_heavy {
                    <text class="weight" font-size={px(r * 0.4)} y={px(r * 0.68)}>{ format!("× {}", props.pair.weight) }</text>
                }
            </g>
        }
    }
}

/// Renders a node's name and stored state. Very small nodes get no text.
fn name(r: f64, name: &str, has: Option<&[String]>) -> Html {
    let line = |size: f64, y: f64, words: &str| {
        html! { <text font-size={px(r * size)} y={px(r * y)}>{ words }</text> }
    };
    match has {
        _ if r < 8.0 => Html::default(),
        None => line(0.74, 0.27, name),
        Some(has) => {
            let lines = has.iter().zip([(0.46, 0.2), (0.36, 0.62)]);
            html! { <>{ line(0.44, -0.34, name) }{ for lines.map(|(words, (size, y))| line(size, y, words)) }</> }
        }
    }
}

fn word(props: &PictureProps, id: NodeId) -> Arg {
    Arg::Word(props.names[id.index()].clone())
}
