//! The visible time window of a diagram, and the hook that mounts a diagram. The window follows the
//! run until the user zooms or pans.

use gloo::events::{EventListener, EventListenerOptions};
use quorate_core::ids::Micros;
use quorate_render::diagram::DiagramConfig;
use quorate_render::diagram::spacetime::{DiagramSize, Lifelines};
use quorate_render::diagram::timescale::TimeWindow;
use quorate_run::Run;
use quorate_view::typical_message_delay;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement, HtmlElement, WheelEvent};
use yew::prelude::*;

use super::handle::DiagramHandle;
use super::horizontal_mover::HorizontalMover;
use super::painter::{DiagramElements, DiagramInfo};
use crate::browser::canvas::{Palette, Surface};
use crate::context::use_app_context;
use crate::stage::measure::{font_scale, use_size};

/// The message delay used to size the full-size diagram's window if no message has been sent yet.
const ASSUMED_MESSAGE_DELAY: Micros = Micros::from_millis(40);

/// Factors for [`TimeAxis::zoom`].
pub(crate) const ZOOM_IN: f64 = 0.5;
pub(crate) const ZOOM_OUT: f64 = 2.0;

/// The wheel distance, in pixels, that pans by one window.
const WHEEL_PAN_PX: f64 = 800.0;

/// The wheel distance, in pixels, that zooms by a factor of e.
const WHEEL_ZOOM_PX: f64 = 400.0;

pub(crate) struct TimeAxis {
    pub size: DiagramSize,
    /// Width and height in CSS pixels.
    pub size_px: (f64, f64),
    /// CSS pixels per diagram unit. Scales with the font size, which is larger in presentation
    /// mode.
    pub scale: f64,
    /// The number of nodes and of clients.
    pub lifeline_counts: (usize, usize),
    pub window: TimeWindow,
    /// The user moved the window. It stops following the cursor until the cursor moves.
    pinned: bool,
    /// The diagram was just opened or the run was replaced, so the window must be chosen again.
    needs_fit: bool,
    /// The furthest time simulated so far.
    end: Micros,
    start: Micros,
    /// The time of the run's cursor.
    pub now: Micros,
}

impl Default for TimeAxis {
    fn default() -> TimeAxis {
        TimeAxis {
            size: DiagramSize::default(),
            size_px: (0.0, 0.0),
            scale: 1.0,
            lifeline_counts: (0, 0),
            window: TimeWindow::fit(Micros::ZERO, Micros::ZERO),
            pinned: false,
            needs_fit: true,
            end: Micros::ZERO,
            start: Micros::ZERO,
            now: Micros::ZERO,
        }
    }
}

impl TimeAxis {
    pub(crate) fn config(&self) -> DiagramConfig {
        DiagramConfig {
            size: self.size,
            dimensions: (self.size_px.0 / self.scale, self.size_px.1 / self.scale),
            nodes: self.lifeline_counts.0,
            clients: self.lifeline_counts.1,
            window: self.window,
        }
    }

    pub(crate) fn lines(&self) -> Lifelines {
        self.config().lifelines()
    }

    /// Updates the window for the run's cursor. Returns whether the cursor moved.
    pub(crate) fn follow(&mut self, run: &Run) -> bool {
        let now = run.position().at;
        let cursor_moved = now != self.now;
        self.pinned &= !cursor_moved;
        self.now = now;
        self.end = run.end().at;
        self.start = run.earliest_position().at;
        match self.size {
            DiagramSize::SingleLine => self.fit(),
            DiagramSize::Large => self.follow_closely(run),
        }
        cursor_moved
    }

    /// Follows the cursor with a window short enough for individual messages to be legible.
    fn follow_closely(&mut self, run: &Run) {
        // While nothing happens in the run, keep its last event in view instead of showing empty
        // lifelines.
        let is_at_end = self.now == self.end;
        let focus = if is_at_end {
            run.cursor().world.now()
        } else {
            self.now
        };
        if std::mem::take(&mut self.needs_fit) {
            let delay = typical_message_delay(run).unwrap_or(ASSUMED_MESSAGE_DELAY);
            self.window = TimeWindow::readable(self.start, focus, delay);
        }
        if !self.pinned {
            self.window = self.window.following(focus, self.start);
        }
    }

    /// Returns the time at `x`, clamped to the window and the run.
    pub(crate) fn nearest_time(&self, x: f64) -> Micros {
        let fraction = self.lines().fraction_at(x).clamp(0.0, 1.0);
        let time = self.window.time_at(fraction);
        time.min(self.end).max(self.start)
    }

    /// Multiplies the window's length by `factor`, keeping the time at x coordinate `anchor` (or
    /// the cursor) fixed.
    pub(crate) fn zoom(&mut self, anchor: Option<f64>, factor: f64) {
        let anchor = anchor.map_or(self.now, |x| {
            self.window.time_at(self.lines().fraction_at(x))
        });
        self.window = self.window.zoomed(anchor, factor, self.start);
        self.pinned = true;
    }

    /// Shifts the window by a signed fraction of its length.
    pub(crate) fn pan(&mut self, fraction: f64) {
        self.window = self.window.panned(fraction, self.start);
        self.pinned = true;
    }

    /// Zooms to the whole run.
    pub(crate) fn fit(&mut self) {
        self.window = TimeWindow::fit(self.start, self.end);
        self.pinned = true;
    }

    /// Discards the user's zoom and pan.
    pub(crate) fn reset(&mut self) {
        (self.pinned, self.needs_fit) = (false, true);
    }
}

/// A mounted diagram: its container, the container's children, and data for the surrounding
/// components.
pub(crate) struct MountedDiagram {
    pub root: NodeRef,
    pub children: Html,
    pub info: DiagramInfo,
}

#[hook]
pub(crate) fn use_axis(
    handle: &DiagramHandle,
    size: DiagramSize,
    nodes: usize,
    clients: usize,
) -> MountedDiagram {
    let lang = use_app_context().lang;
    let (root, canvas, highlight) = (use_node_ref(), use_node_ref(), use_node_ref());
    let (now, tooltip) = (use_node_ref(), use_node_ref());
    let size_px = use_size(root.clone());
    let info = use_state(DiagramInfo::default);
    let parts = (root.clone(), canvas.clone(), highlight.clone());
    let overlay = (now.clone(), tooltip.clone(), info.setter());
    use_effect_with(handle.clone(), move |handle| {
        let ((root, canvas, highlight), (now, tooltip, set_info)) = (parts, overlay);
        let surface = |canvas: NodeRef| canvas.cast::<HtmlCanvasElement>().and_then(Surface::new);
        let parts = || {
            Some(DiagramElements {
                root: root.cast::<Element>()?,
                surface: surface(canvas)?,
                highlight: surface(highlight),
                cursor: now.cast::<HtmlElement>().and_then(HorizontalMover::new),
                tooltip: tooltip.cast::<HtmlElement>()?,
            })
        };
        let parts = parts();
        let wheel_handle = handle.clone();
        let wheel = parts
            .as_ref()
            .filter(|_| size == DiagramSize::Large)
            .map(|parts| wheel_listener(&parts.root, wheel_handle));
        handle.update_painter(|painter| {
            painter.elements = parts;
            painter.palette = Palette::read("--panel");
            painter.axis.reset();
        });
        handle.on_info(Some(Callback::from(move |info| set_info.set(info))));
        let handle = handle.clone();
        move || {
            drop(wheel);
            handle.on_info(None);
            handle.update_painter(|painter| painter.elements = None);
        }
    });
    let deps = (handle.clone(), size_px, size, (nodes, clients), lang);
    use_effect_with(deps, |(handle, size_px, size, lifeline_counts, lang)| {
        handle.update_painter(|painter| {
            painter.lang = *lang;
            painter.axis.size = *size;
            painter.axis.size_px = size_px.unwrap_or_default();
            let root = painter.elements.as_ref().map(|parts| &parts.root);
            painter.axis.scale = font_scale(root);
            painter.axis.lifeline_counts = *lifeline_counts;
        });
    });
    let children = html! {
        <>
            if size == DiagramSize::Large {
                <canvas key="highlight" aria-hidden="true" ref={highlight} />
            }
            <canvas key="canvas" aria-hidden="true" ref={canvas} />
            <div key="now" class="timeline-now" ref={now}>
                <div class="timeline-ahead" />
                <div class="timeline-cursor" />
            </div>
            <div key="tip" class="timeline-tip" role="tooltip" hidden=true ref={tooltip} />
        </>
    };
    MountedDiagram {
        root,
        children,
        info: (*info).clone(),
    }
}

/// Zooms on vertical scrolling and pans on horizontal scrolling. Yew's listeners are passive, so
/// they could not stop the page from scrolling.
fn wheel_listener(root: &Element, handle: DiagramHandle) -> EventListener {
    let element = root.clone();
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(root, "wheel", options, move |event| {
        let Some(event) = event.dyn_ref::<WheelEvent>() else {
            return;
        };
        event.prevent_default();
        let (dx, dy) = (event.delta_x(), event.delta_y());
        if event.shift_key() || dx.abs() > dy.abs() {
            let delta = if dx == 0.0 { dy } else { dx };
            handle.update_axis(|axis| axis.pan((delta / WHEEL_PAN_PX).clamp(-0.5, 0.5)));
        } else {
            let x_px = f64::from(event.client_x()) - element.get_bounding_client_rect().left();
            let factor = libm::exp((dy / WHEEL_ZOOM_PX).clamp(-0.5, 0.5));
            handle.update_axis(|axis| axis.zoom(Some(x_px / axis.scale), factor));
        }
    })
}
