//! The animation loop. Most frames update only the canvases and the clock. Panels re-render only
//! after a simulation event, and the loop stops while nothing can change without input.
//!
//! The loop also refreshes the recovery link: a permalink to the current state, which the crash
//! dialog offers after a panic.

use gloo::render::request_animation_frame;
use quorate_session::Pane;
use quorate_session::playback::speed::Speed;

use super::{App, Msg, late};
use crate::browser::crash;
use crate::shell::clock_text;

/// Minimum interval between clock updates during playback.
const CLOCK_INTERVAL_MS: f64 = 250.0;

/// Minimum interval between recovery link updates during playback. A link covers every branch and
/// may encode thousands of actions.
const LINK_INTERVAL_MS: f64 = 300.0;

impl App {
    /// Requests an animation frame unless one is pending.
    pub(super) fn request_frame(&mut self) {
        if self.frame.is_none() && !crash::has_panicked() {
            let scope = self.scope.clone();
            self.frame = Some(request_animation_frame(move |now| {
                if !crash::has_panicked() {
                    scope.send_message(Msg::Frame(now));
                }
            }));
        }
    }

    /// Advances by one frame. Returns `true` if the page must be rendered again.
    pub(super) fn on_frame(&mut self, now_ms: f64) -> bool {
        self.frame = None;
        if let Some(parent) = &mut self.parent {
            parent.commands_this_frame = 0;
        }
        let frame_ms = self.last_frame_ms.map_or(0.0, |last| now_ms - last);
        // A new link requires a render only in embedded mode, which displays the link.
        let mut changed = self.refresh_recovery_link(now_ms) && self.parent.is_some();
        self.link_is_stale |= self.session.is_advancing();
        changed |= self.session.tick(frame_ms);
        changed |= self.session.main_button() != self.main_button;
        self.live_status.update(now_ms);
        self.last_frame_ms = Some(now_ms);
        if changed {
            // `App::rendered` paints and requests the next frame. Yew calls it only when no update
            // is waiting, so requesting one here could postpone it indefinitely on a slow machine.
            return true;
        }
        // At maximum speed, messages would flicker. They keep to the rate of the renders.
        if self.session.speed_control().speed != Speed::Max || !self.session.is_advancing() {
            self.paint();
        }
        if self.session.is_busy() || self.link_is_stale || self.live_status.is_pending() {
            self.request_frame();
        } else {
            self.last_frame_ms = None;
        }
        false
    }

    /// Refreshes a stale recovery link, subject to the rate limit, and returns whether it did.
    /// Called before the session advances, so that the link has all user actions if the frame
    /// panics.
    fn refresh_recovery_link(&mut self, now_ms: f64) -> bool {
        let due = self.link_is_stale && now_ms - self.link_saved_ms >= LINK_INTERVAL_MS;
        if due {
            self.save_recovery_link();
            self.link_saved_ms = now_ms;
        }
        due
    }

    /// Paints the canvases and the clock, and updates the parent window.
    pub(super) fn paint(&mut self) {
        // Do not paint while simulating towards a distant position: the intermediate states are
        // irrelevant and slow to draw.
        if self.session.active_run().is_replaying() {
            return;
        }
        self.post_state_changes();
        if let Some(tools) = late::tools() {
            (tools.paint)(self);
        }
        let session = &self.session;
        let active = self.session.active_run();
        self.stage.paint(active.in_pane(Pane::First).run());
        if active.second().is_some() {
            self.second_stage.paint(active.in_pane(Pane::Second).run());
        }
        self.timeline.paint(active);
        // Changing text forces a layout, so the clock updates less often than the canvases.
        let now_ms = performance_now();
        if session.is_advancing() && now_ms - self.clock_updated_ms < CLOCK_INTERVAL_MS {
            return;
        }
        self.clock_updated_ms = now_ms;
        if let Some(clock) = self.clock.cast::<web_sys::Element>() {
            clock.set_text_content(Some(&clock_text(active.now(), session.lang())));
        }
    }

    /// The late part of [`App::paint`].
    pub(super) fn paint_panels(&mut self) {
        let active = self.session.active_run();
        let start = active.constraints().sequence_start;
        self.sequence.paint(active.focused().run(), start);
    }
}

/// Returns `performance.now()`, in milliseconds.
pub fn performance_now() -> f64 {
    thread_local! {
        /// Each frame reads the clock several times, and looking it up takes longer than reading it.
        static CLOCK: Option<web_sys::Performance> = gloo::utils::window().performance();
    }
    CLOCK.with(|clock| clock.as_ref().map_or(0.0, web_sys::Performance::now))
}
