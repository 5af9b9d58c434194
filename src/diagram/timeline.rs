//! The timeline: a time slider drawn as a small space-time diagram.

use quorate_core::i18n::{span, t};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_render::diagram::Found;
use quorate_render::diagram::spacetime::Size;
use quorate_render::geometry::Point;
use quorate_session::{Intent, Tool};
use yew::prelude::*;

use super::axis::{Axis, TimeAxis, use_axis};
use super::handle::DiagramHandle;
use super::lanes::Lanes;
use super::painter::MOUSE;
use crate::context::{Button, use_page};
use crate::widgets::filled_icons;

#[derive(Clone, PartialEq, Properties)]
pub struct TimelineProps {
    pub handle: DiagramHandle,
    pub nodes: usize,
    pub clients: usize,
    /// Used for the slider's ARIA value. The handle moves the visible cursor.
    pub now: Micros,
    pub end: Micros,
    /// Collapse to a single line that shows only requests, decisions and violations.
    #[prop_or_default]
    pub thin: bool,
}

#[component]
pub fn TimelineView(props: &TimelineProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let handle = &props.handle;
    let size = if props.thin { Size::Thin } else { Size::Small };
    let Axis { root, inside, told } = use_axis(handle, size, props.nodes, props.clients);
    let handlers = Handlers {
        handle: handle.clone(),
        scrub: use_mut_ref(|| None::<bool>),
        on_intent: page.on_intent,
    };
    let pointer = |act: fn(&Handlers, &PointerEvent)| {
        let handlers = handlers.clone();
        Callback::from(move |event: PointerEvent| act(&handlers, &event))
    };
    let onkeydown = {
        let (handlers, now) = (handlers.clone(), props.now);
        Callback::from(move |event: KeyboardEvent| handlers.key(&event, now))
    };
    let zoom = |id: &'static str, sign: &'static str, label, act: fn(&mut TimeAxis)| {
        let (label, handle) = (t(lang, label), handle.clone());
        html! {
            <button key={id} type="button" aria-label={label} title={label} data-testid={id}
                onclick={move |_| handle.turn(act)}>
                { sign }
            </button>
        }
    };
    html! {
        <div class="timeline">
            <div key="axis" class="timeline-axis" role="slider" tabindex="0" data-testid="timeline"
                aria-label={t(lang, key!("stage.time"))} aria-orientation="horizontal" aria-valuemin="0"
                aria-valuemax={millis(props.end)} aria-valuenow={millis(props.now)}
                aria-valuetext={span(props.now, lang)} ref={root} {onkeydown}
                onpointerdown={pointer(Handlers::press)} onpointermove={pointer(Handlers::move_to)}
                onpointerup={pointer(Handlers::release)} onpointercancel={pointer(Handlers::release)}
                onpointerleave={pointer(Handlers::leave)}>
                { inside }
            </div>
            <div key="tools" class="timeline-tools">
                { zoom("zoom-out", "−", key!("stage.zoom_out"), |axis| axis.zoom(None, 2.0)) }
                { zoom("zoom-in", "+", key!("stage.zoom_in"), |axis| axis.zoom(None, 0.5)) }
                { zoom("zoom-fit", "↔", key!("stage.zoom_fit"), TimeAxis::fit) }
                // For narrow windows, where these do not fit in the playback controls.
                <Button key="diagram" id="diagram-narrow" wants={Intent::Use(Tool::Diagram)}
                    icon={filled_icons::DIAGRAM} label={t(lang, key!("transport.diagram"))} class="narrow-only" />
                <Button key="branches" id="branches-narrow" wants={Intent::Use(Tool::Branches)}
                    icon={filled_icons::BRANCHES} label={t(lang, key!("transport.branches"))} class="narrow-only" />
            </div>
            <Lanes key="lanes" shown={told.lanes} />
        </div>
    }
}

fn millis(at: Micros) -> String {
    (at.0 / 1_000).to_string()
}

/// Pointer and keyboard handlers that seek through the run.
#[derive(Clone)]
struct Handlers {
    handle: DiagramHandle,
    /// `Some(moved)` while the pointer is down.
    scrub: std::rc::Rc<std::cell::RefCell<Option<bool>>>,
    on_intent: Callback<Intent>,
}

impl Handlers {
    fn go_to(&self, p: Point) {
        let time = self.handle.ask(|painter| painter.axis.nearest_time(p.x));
        self.on_intent.emit(Intent::GoToTime(time));
    }

    /// Returns the marker at `p` and the step number of its event.
    fn mark(&self, p: Point) -> Option<(Found, u64)> {
        self.handle.ask(|painter| {
            let mark = painter.diagram.mark_at(p, MOUSE)?;
            Some((Found::Mark(mark), painter.diagram.marks[mark].1.moment.step))
        })
    }

    fn press(&self, event: &PointerEvent) {
        if !event.is_primary() || event.button() != 0 {
            return;
        }
        let Some(p) = self.handle.place(event) else {
            return;
        };
        self.handle.hold(event);
        *self.scrub.borrow_mut() = Some(false);
        self.on_intent.emit(Intent::Play(false));
        if self.mark(p).is_none() {
            self.go_to(p);
        }
    }

    fn move_to(&self, event: &PointerEvent) {
        let Some(p) = self.handle.place(event) else {
            return;
        };
        if self.scrub.borrow().is_none() {
            let mark = self.mark(p).map(|(found, _)| found);
            return self.handle.point(Some(p), mark);
        }
        *self.scrub.borrow_mut() = Some(true);
        self.go_to(p);
    }

    fn release(&self, event: &PointerEvent) {
        let moved = self.scrub.borrow_mut().take();
        // Clicking a marker seeks to its exact event, not just its time.
        if moved == Some(false)
            && let Some(p) = self.handle.place(event)
            && let Some((_, step)) = self.mark(p)
        {
            self.on_intent.emit(Intent::GoToStep(step));
        }
    }

    fn leave(&self, _: &PointerEvent) {
        self.handle.point(None, None);
    }

    fn key(&self, event: &KeyboardEvent, now: Micros) {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let span = self.handle.window().span();
        let on = |part: u64| Intent::GoToTime(now.plus(Micros(span / part)));
        let back = |part: u64| Intent::GoToTime(now.minus(Micros(span / part)));
        let intent = match event.key().as_str() {
            "ArrowRight" | "ArrowUp" => on(100),
            "ArrowLeft" | "ArrowDown" => back(100),
            "PageUp" => on(8),
            "PageDown" => back(8),
            "Home" => Intent::GoToStart,
            "End" => Intent::GoToEnd,
            _ => return,
        };
        // Otherwise the global handler would also step or scroll.
        event.prevent_default();
        event.stop_propagation();
        self.on_intent.emit(intent);
    }
}
