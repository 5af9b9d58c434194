//! The animation loop. Most frames update only the canvases and the clock. Panels re-render only
//! after a simulation event.

use gloo::render::request_animation_frame;

use super::{App, Msg};
use crate::browser::crash;
use crate::shell::clock_text;

/// Minimum interval between clock updates during playback.
const CLOCK_MS: f64 = 90.0;

/// Minimum interval between recovery link updates during playback. A link covers every branch and
/// may encode thousands of actions.
const LINK_MS: f64 = 300.0;

impl App {
    /// Requests an animation frame unless one is pending.
    pub(super) fn wake(&mut self) {
        if self.frame.is_none() && !crash::is_dead() {
            let scope = self.scope.clone();
            self.frame = Some(request_animation_frame(move |now| {
                if !crash::is_dead() {
                    scope.send_message(Msg::Frame(now));
                }
            }));
        }
    }

    /// Advances by one frame. Returns `true` if the page must be rendered again.
    pub(super) fn on_frame(&mut self, now_ms: f64) -> bool {
        self.frame = None;
        if let Some(around) = &mut self.around {
            around.wishes = 0;
        }
        let frame_ms = self.last_frame_ms.map_or(0.0, |last| now_ms - last);
        // Only embedded mode displays the link.
        let mut changed = self.renew_link(now_ms) && self.around.is_some();
        changed |= self.session.frame(frame_ms);
        changed |= self.speak(now_ms);
        if !changed {
            // Otherwise `rendered` paints.
            self.paint();
        }
        // Stop the loop when idle. After a change, run one more frame to announce the new status.
        let speaks = self.spoken.text != self.spoken.next;
        if changed || self.session.is_busy() || self.link_is_old || speaks {
            self.last_frame_ms = Some(now_ms);
            self.wake();
        } else {
            self.last_frame_ms = None;
        }
        changed
    }

    /// Refreshes a stale recovery link, subject to the rate limit, and returns whether it did.
    /// Called before the session advances, so that the link has all user actions if the frame
    /// panics.
    fn renew_link(&mut self, now_ms: f64) -> bool {
        self.link_is_old |= self.session.stage().playing;
        let due = self.link_is_old && now_ms - self.link_kept_ms >= LINK_MS;
        if due {
            self.keep_link();
            self.link_kept_ms = now_ms;
        }
        due
    }

    /// Publishes the pending screen reader status if the rate limit allows. Returns whether it did.
    fn speak(&mut self, now_ms: f64) -> bool {
        const QUIET_MS: f64 = 2_000.0;
        let spoken = &mut self.spoken;
        if spoken.text == spoken.next || now_ms - spoken.at_ms < QUIET_MS {
            return false;
        }
        spoken.text.clone_from(&spoken.next);
        spoken.at_ms = now_ms;
        true
    }

    /// Paints the canvases and the clock, and updates the parent and speaker windows.
    pub(super) fn paint(&mut self) {
        self.report();
        self.tell_speaker();
        let session = &self.session;
        let run = session.stage().run();
        self.stage.paint(run);
        if let Some(beside) = session.stage().comparison.second() {
            self.second.paint(beside.stage.run());
        }
        if session.has_diagram() {
            self.diagram.paint(run);
        }
        self.timeline.paint(session.stage().focused().run());
        // Changing text forces a layout, so the clock updates less often than the canvases.
        let now_ms = web_now();
        if session.stage().playing && now_ms - self.clock_set_ms < CLOCK_MS {
            return;
        }
        self.clock_set_ms = now_ms;
        if let Some(clock) = self.clock.cast::<web_sys::Element>() {
            clock.set_text_content(Some(&clock_text(run.moment().at, session.lang())));
        }
    }
}

/// Returns `performance.now()`, in milliseconds.
pub fn web_now() -> f64 {
    gloo::utils::window()
        .performance()
        .map_or(0.0, |clock| clock.now())
}
