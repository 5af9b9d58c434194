//! The visible time window of a diagram, and the hook that mounts a diagram. The window follows the
//! run until the user zooms or pans.

use gloo::events::{EventListener, EventListenerOptions};
use quorate_core::ids::Micros;
use quorate_render::diagram::Sheet;
use quorate_render::diagram::spacetime::{Lines, Size};
use quorate_render::diagram::timescale::Window;
use quorate_run::Run;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement, HtmlElement, WheelEvent};
use yew::prelude::*;

use super::glide::Glide;
use super::handle::DiagramHandle;
use super::painter::{Parts, Told};
use crate::browser::canvas::{Palette, Surface};
use crate::context::use_page;
use crate::stage::measure::{type_scale, use_size};

/// The longest window chosen automatically, in microseconds. Longer ones are unreadable.
const READABLE: u64 = 4_000_000;

pub struct TimeAxis {
    pub size: Size,
    /// Width and height in CSS pixels.
    pub pixels: (f64, f64),
    /// CSS pixels per diagram unit. Scales with the font size, which is larger in presentation
    /// mode.
    pub unit: f64,
    /// The number of nodes and of clients.
    pub peers: (usize, usize),
    pub window: Window,
    /// The user chose the zoom level. Otherwise it adapts to the run's length.
    zoomed: bool,
    /// The user moved the window. It stops following the cursor until the cursor moves.
    held: bool,
    /// The diagram was just opened or the run was replaced, so the window must be chosen again.
    is_new: bool,
    end: Micros,
    beginning: Micros,
    pub now: Micros,
}

impl Default for TimeAxis {
    fn default() -> TimeAxis {
        TimeAxis {
            size: Size::Small,
            pixels: (0.0, 0.0),
            unit: 1.0,
            peers: (0, 0),
            window: Window::fitting(Micros::ZERO, Micros::ZERO, READABLE),
            zoomed: false,
            held: false,
            is_new: true,
            end: Micros::ZERO,
            beginning: Micros::ZERO,
            now: Micros::ZERO,
        }
    }
}

impl TimeAxis {
    pub fn sheet(&self) -> Sheet {
        Sheet {
            size: self.size,
            room: (self.pixels.0 / self.unit, self.pixels.1 / self.unit),
            nodes: self.peers.0,
            clients: self.peers.1,
            window: self.window,
        }
    }

    pub fn lines(&self) -> Lines {
        self.sheet().lines()
    }

    /// Updates the window for the run's cursor. Returns whether the cursor moved.
    pub fn turn_to(&mut self, player: &Run) -> bool {
        let now = player.moment().at;
        let moves = now != self.now;
        self.held &= !moves;
        self.now = now;
        self.end = player.end().at;
        self.beginning = player.beginning().at;
        if self.size == Size::Thin {
            self.window = Window::fitting(self.beginning, self.end, u64::MAX);
            return moves;
        }
        let fitting = Window::fitting(self.beginning, self.end, READABLE);
        if std::mem::take(&mut self.is_new) {
            self.window = fitting;
        } else if !self.zoomed && fitting.span() != self.window.span() {
            self.window = Window::new(self.window.from, fitting.span());
        }
        if !self.held {
            self.window = self.window.following(self.now, self.beginning);
        }
        moves
    }

    /// Returns the time at `x`, clamped to the window and the run.
    pub fn nearest_time(&self, x: f64) -> Micros {
        let part = self.lines().part(x).clamp(0.0, 1.0);
        let time = self.window.time(part);
        time.min(self.end).max(self.beginning)
    }

    /// Multiplies the window's length by `factor`, keeping the time at x coordinate `around` (or
    /// the cursor) fixed.
    pub fn zoom(&mut self, around: Option<f64>, factor: f64) {
        let around = around.map_or(self.now, |x| self.window.time(self.lines().part(x)));
        self.window = self.window.zoomed(around, factor, self.beginning);
        self.zoomed = true;
        self.held = true;
    }

    /// Shifts the window by a signed fraction of its length.
    pub fn pan(&mut self, parts: f64) {
        self.window = self.window.panned(parts, self.beginning);
        self.held = true;
    }

    /// Zooms to the whole run.
    pub fn fit(&mut self) {
        self.window = Window::fitting(self.beginning, self.end, u64::MAX);
        self.zoomed = true;
        self.held = true;
    }

    /// Discards the user's zoom and pan.
    pub fn begin_anew(&mut self) {
        (self.zoomed, self.held, self.is_new) = (false, false, true);
    }
}

/// A mounted diagram: its container, the container's children, and data for the surrounding
/// components.
pub struct Axis {
    pub root: NodeRef,
    pub inside: Html,
    pub told: Told,
}

#[hook]
pub fn use_axis(handle: &DiagramHandle, size: Size, nodes: usize, clients: usize) -> Axis {
    let lang = use_page().lang;
    let (root, canvas, under) = (use_node_ref(), use_node_ref(), use_node_ref());
    let (now, tip) = (use_node_ref(), use_node_ref());
    let pixels = use_size(root.clone());
    let told = use_state(Told::default);
    let parts = (root.clone(), canvas.clone(), under.clone());
    let more = (now.clone(), tip.clone(), told.setter());
    use_effect_with(handle.clone(), move |handle| {
        let ((root, canvas, under), (now, tip, set_told)) = (parts, more);
        let surface = |canvas: NodeRef| canvas.cast::<HtmlCanvasElement>().and_then(Surface::new);
        let parts = || {
            Some(Parts {
                root: root.cast::<Element>()?,
                surface: surface(canvas)?,
                under: surface(under),
                cursor: now.cast::<HtmlElement>().and_then(Glide::new),
                tip: tip.cast::<HtmlElement>()?,
            })
        };
        let parts = parts();
        let turned = handle.clone();
        let wheel = parts.as_ref().map(|parts| wheel(&parts.root, turned));
        handle.tell(|painter| {
            painter.parts = parts;
            painter.palette = Palette::read("--panel");
            painter.axis.begin_anew();
        });
        handle.on_told(Some(Callback::from(move |told| set_told.set(told))));
        let handle = handle.clone();
        move || {
            drop(wheel);
            handle.on_told(None);
            handle.tell(|painter| painter.parts = None);
        }
    });
    let shape = (handle.clone(), pixels, size, (nodes, clients), lang);
    use_effect_with(shape, |(handle, pixels, size, peers, lang)| {
        handle.tell(|painter| {
            painter.lang = *lang;
            painter.axis.size = *size;
            painter.axis.pixels = pixels.unwrap_or_default();
            let root = painter.parts.as_ref().map(|parts| &parts.root);
            painter.axis.unit = type_scale(root);
            painter.axis.peers = *peers;
        });
    });
    let inside = html! {
        <>
            if size == Size::Large {
                <canvas key="under" aria-hidden="true" ref={under} />
            }
            <canvas key="canvas" aria-hidden="true" ref={canvas} />
            <div key="now" class="timeline-now" ref={now}>
                <div class="timeline-ahead" />
                <div class="timeline-cursor" />
            </div>
            <div key="tip" class="timeline-tip" role="tooltip" hidden=true ref={tip} />
        </>
    };
    Axis {
        root,
        inside,
        told: (*told).clone(),
    }
}

/// Zooms on vertical scrolling and pans on horizontal scrolling. Yew's listeners are passive, so
/// they could not stop the page from scrolling.
fn wheel(root: &Element, handle: DiagramHandle) -> EventListener {
    let element = root.clone();
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(root, "wheel", options, move |event| {
        let Some(event) = event.dyn_ref::<WheelEvent>() else {
            return;
        };
        event.prevent_default();
        let (across, along) = (event.delta_x(), event.delta_y());
        if event.shift_key() || across.abs() > along.abs() {
            let way = if across == 0.0 { along } else { across };
            handle.turn(|axis| axis.pan((way / 800.0).clamp(-0.5, 0.5)));
        } else {
            let pixels = f64::from(event.client_x()) - element.get_bounding_client_rect().left();
            let factor = libm::exp((along / 400.0).clamp(-0.5, 0.5));
            handle.turn(|axis| axis.zoom(Some(pixels / axis.unit), factor));
        }
    })
}
