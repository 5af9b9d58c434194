//! The animation loop. Per frame only the canvas and the clock's text change; the panels follow
//! when an event has happened.

use gloo::render::request_animation_frame;

use super::{App, Msg};
use crate::browser::crash;
use crate::shell::clock_text;

/// How often the clock's text changes while time passes.
const CLOCK_MS: f64 = 90.0;

/// How often a link is packed while time passes: with all branches that can be thousands of deeds.
const LINK_MS: f64 = 300.0;

impl App {
    /// Asks for the next frame, unless one is on its way.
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

    pub(super) fn on_frame(&mut self, now_ms: f64) -> bool {
        self.frame = None;
        if let Some(around) = &mut self.around {
            around.wishes = 0;
        }
        let frame_ms = self.last_frame_ms.map_or(0.0, |last| now_ms - last);
        // Only a page within another shows a link.
        let mut changed = self.renew_link(now_ms) && self.around.is_some();
        changed |= self.session.frame(frame_ms);
        changed |= self.speak(now_ms);
        if !changed {
            // A rendering paints by itself when it is done.
            self.paint();
        }
        // Paused with nothing to count down, the page does nothing at all. What was changed just now
        // may have to be spoken.
        let speaks = self.spoken.text != self.spoken.next;
        if changed || self.session.is_busy() || self.link_is_old || speaks {
            self.last_frame_ms = Some(now_ms);
            self.wake();
        } else {
            self.last_frame_ms = None;
        }
        changed
    }

    /// Packs the crash card's link when it is old, and not too often. It comes before what happens in
    /// a frame: if that panics, all that was done by hand is in the link.
    fn renew_link(&mut self, now_ms: f64) -> bool {
        self.link_is_old |= self.session.stage().playing;
        let due = self.link_is_old && now_ms - self.link_kept_ms >= LINK_MS;
        if due {
            self.keep_link();
            self.link_kept_ms = now_ms;
        }
        due
    }

    /// The sentence for screen readers, and whether it is time for it.
    fn speak(&mut self, now_ms: f64) -> bool {
        /// So long one sentence stands before the next may follow.
        const QUIET_MS: f64 = 2_000.0;
        let spoken = &mut self.spoken;
        if spoken.text == spoken.next || now_ms - spoken.at_ms < QUIET_MS {
            return false;
        }
        spoken.text.clone_from(&spoken.next);
        spoken.at_ms = now_ms;
        true
    }

    /// Draws the messages and the clock.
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
        // New text means a new layout, so a running clock ticks less often than the canvas.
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

/// The wall clock in milliseconds.
pub fn web_now() -> f64 {
    gloo::utils::window()
        .performance()
        .map_or(0.0, |clock| clock.now())
}
