//! How fast a run is played, on the page and in exported animations.
//!
//! A *hop* is the journey of one message. Playback is in one of three states:
//!
//! - It *follows* messages that are worth watching, such as the votes for a write, or a heartbeat
//!   that brings a node up to date. A hop with the network's typical delay then takes one second of real time.
//! - It *dwells* when a tally on the stage succeeds or fails: simulated time freezes briefly at the
//!   deciding event, so that the user can see the result.
//! - Any other time is a *wait*, such as the time until an election timeout. A wait is
//!   fast-forwarded, at a speed that grows the longer it lasts.
//!
//! If messages are followed for a long time without any decision, as in repeated split votes,
//! playback gradually speeds up as well.

mod decision;
mod horizon;
mod traffic;

use quorate_core::ids::Micros;
use quorate_core::op::RequestId;
use quorate_run::{Deadline, Run};
use quorate_sim::observer::SimEvent;

use crate::spotlight::UserChoice;
use crate::stage::ClusterView;
use decision::Decision;
pub use horizon::horizon;
use traffic::Traffic;

/// The real time that a typical hop takes at normal speed.
const HOP_MS: f64 = 1_000.0;
/// The real time for which playback stands still at a decision.
const DWELL_MS: f64 = 1_200.0;
/// Playback does not dwell if the user's speed factor is at least this.
const DWELL_SPEED_LIMIT: f64 = 4.0;

/// The speedup with which a wait begins.
const MIN_WAIT_SPEEDUP: f64 = 4.0;
/// The highest speedup of a wait while a message that changes its receiver is in flight.
const MAX_NEWS_SPEEDUP: f64 = 2.0;
/// The minimum hop duration from which the speed of a wait is computed. Timeouts are just as long
/// on a very fast network, so waiting for them would otherwise take too much real time.
const MIN_WAIT_HOP: Micros = Micros::from_millis(1);
/// The real time in which the speedup of a wait grows by a factor of e.
const WAIT_GROWTH_MS: f64 = 330.0;
/// The real time for which messages are followed at normal speed after an action or a decision.
/// Playback then starts to speed up. Under continuous load, this allowance does not apply.
const PATIENCE_MS: f64 = 12_000.0;
/// The real time in which playback gets faster by a factor of e, once [`PATIENCE_MS`] has passed.
const HURRY_GROWTH_MS: f64 = 1_400.0;
const MAX_SPEEDUP: f64 = 4_096.0;

/// Real time to read one byte of UTF-8, for 200 words a minute. A Chinese character has three bytes, and
/// says about as much as three letters.
const READING_MS_PER_BYTE: f64 = 50.0;
const MIN_READING_MS: f64 = 1_500.0;

/// Controls the speed of playback from frame to frame. It resets itself whenever other code moves the cursor.
#[derive(Clone, Debug)]
pub struct Pace {
    /// The `Run::revision` of the first track after the last frame. Another value means that other code has
    /// changed the run.
    revision: u64,
    /// The real time that is left of the dwell.
    dwell_ms: f64,
    wait_speedup: f64,
    /// The real time for which messages have been followed since the last action or decision.
    followed_ms: f64,
    /// The speedup that is applied once messages have been followed for longer than
    /// [`PATIENCE_MS`].
    hurry: f64,
    /// The requests whose tallies have failed since the last action, with `None` for any election.
    /// Playback dwells only on the first failure of each.
    losses: Vec<Option<RequestId>>,
}

/// A run that is being played, with its cluster. A comparison has two tracks, whose cursors are at the same
/// time.
pub struct Track<'a> {
    pub run: &'a mut Run,
    /// The display state of `run`, which may be slightly out of date.
    pub cluster: &'a ClusterView,
}

/// The conditions under which one frame is played.
#[derive(Clone, Copy)]
pub struct Frame {
    pub duration_ms: f64,
    /// The speed that the user has chosen, as a multiple of the normal one.
    pub speed: f64,
    /// Whether the speed adapts to what happens. If not, playback never dwells, and fast-forwards
    /// waits only in manual mode.
    pub is_automatic: bool,
    /// The time that playback is heading for, and must not pass.
    pub limit: Option<Micros>,
    /// The simulated time to treat as one hop while a counterexample is played. Its messages are
    /// delivered by actions, so the network's delay does not apply.
    pub scripted_step: Option<Micros>,
    /// The real time at which this frame must stop simulating. A busy run then plays more slowly instead of
    /// lowering the frame rate.
    pub deadline: Deadline,
}

/// Why a frame ends early, from the least to the most important.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Interruption {
    /// There is a message to follow, or no event left to wait for.
    EndOfWait,
    Action,
    Decision,
}

impl Default for Pace {
    fn default() -> Pace {
        Pace {
            revision: 0,
            dwell_ms: 0.0,
            wait_speedup: MIN_WAIT_SPEEDUP,
            followed_ms: 0.0,
            hurry: 1.0,
            losses: Vec::new(),
        }
    }
}

impl Pace {
    /// Advances the runs in `tracks` by one frame, or counts down the current dwell. Panics if `tracks` is
    /// empty.
    pub fn advance(&mut self, tracks: &mut [Track], frame: Frame) {
        if tracks[0].run.revision() != self.revision {
            *self = Pace::default();
        }
        if self.is_dwelling() {
            self.dwell_ms -= frame.duration_ms * frame.speed.max(1.0);
        } else if let Some(leg) = self.plan(tracks, frame) {
            self.play(tracks, frame, leg);
        }
        self.revision = tracks[0].run.revision();
    }

    pub fn is_dwelling(&self) -> bool {
        self.dwell_ms > 0.0
    }

    /// Freezes `run` for `duration_ms` of real time. The dwell ends early if other code changes the
    /// run or moves its cursor.
    pub fn dwell(&mut self, run: &Run, duration_ms: f64) {
        self.revision = run.revision();
        self.dwell_ms = duration_ms;
    }

    /// Ends the dwell, and returns the real time that it would still have taken.
    pub fn end_dwell(&mut self) -> f64 {
        std::mem::take(&mut self.dwell_ms).max(0.0)
    }

    /// Ends any dwell and resets all speedups, so that playback next continues at its normal speed.
    pub fn rest(&mut self) {
        *self = Pace {
            revision: self.revision,
            losses: std::mem::take(&mut self.losses),
            ..Pace::default()
        };
    }

    /// Returns how far the frame should go, or `None` if time stands still.
    fn plan(&mut self, tracks: &[Track], frame: Frame) -> Option<Leg> {
        let now = tracks[0].run.position().at;
        if frame.limit.is_some_and(|limit| limit <= now) {
            return Some(Leg::to(now));
        }
        let traffic = || {
            let tracks = tracks.iter();
            tracks.map(|track| Traffic::new(track.run, track.cluster, frame.scripted_step))
        };
        let is_adaptive = frame.is_automatic || tracks.iter().all(|track| track.run.is_manual());
        let is_wait = is_adaptive && !traffic().any(|traffic| traffic.is_worth_watching());
        let has_event = tracks.iter().any(|it| it.run.next_event_at().is_some());
        if is_wait && !has_event && frame.limit.is_none() {
            return None;
        }

        let is_awaited = frame.limit.is_some() || traffic().any(|traffic| traffic.awaits_result());
        let real_ms = frame.duration_ms * frame.speed;
        if is_wait && (is_awaited || !traffic().any(|traffic| traffic.has_heartbeats())) {
            self.wait_speedup = grown(self.wait_speedup, real_ms / WAIT_GROWTH_MS);
        } else {
            self.wait_speedup = MIN_WAIT_SPEEDUP;
        }
        if !is_awaited || !frame.is_automatic {
            self.hurry = 1.0;
        } else if !is_wait {
            self.followed_ms += real_ms;
            if self.followed_ms > PATIENCE_MS || tracks[0].run.is_under_load() {
                self.hurry = grown(self.hurry, real_ms / HURRY_GROWTH_MS);
            }
        }

        let speedup = self.hurry * if is_wait { self.wait_speedup } else { 1.0 };
        let hop = traffic().map(|traffic| traffic.hop).max()?;
        let hop = if is_wait { hop.max(MIN_WAIT_HOP) } else { hop };
        let mut per_hop = hop.0 as f64 * speedup.min(MAX_SPEEDUP);
        if is_wait && let Some(news) = traffic().filter_map(|it| it.shortest_news()).min() {
            per_hop = per_hop.min(news.max(hop).0 as f64 * self.hurry * MAX_NEWS_SPEEDUP);
        }
        let step = per_hop * real_ms / HOP_MS;
        let until = now.saturating_add(Micros(step.ceil() as u64));
        Some(Leg {
            until: frame.limit.map_or(until, |limit| until.min(limit)),
            is_wait,
            is_aimless: !is_awaited,
        })
    }

    fn play(&mut self, tracks: &mut [Track], frame: Frame, leg: Leg) {
        let revisions = |tracks: &[Track]| tracks.iter().map(|it| it.run.revision()).sum::<u64>();
        let revisions_before = revisions(tracks);
        let interruption = loop {
            // In a comparison, advance one event at a time, so that neither run gets past the time
            // at which the other is interrupted.
            let events = tracks.iter().filter_map(|track| track.run.next_event_at());
            let until = match tracks.len() {
                1 => leg.until,
                _ => events.fold(leg.until, Micros::min),
            };
            let mut interruption = None;
            for track in tracks.iter_mut() {
                interruption =
                    interruption.max(self.play_track(track, frame, Leg { until, ..leg }));
            }
            if interruption.is_some() || until == leg.until || frame.deadline.has_passed() {
                break interruption;
            }
        };
        if interruption >= Some(Interruption::Action) {
            self.rest();
        }
        if interruption == Some(Interruption::Decision) {
            self.dwell_ms = DWELL_MS;
        }
        // Periodic timers must not make an idle cluster ever faster.
        if leg.is_aimless && revisions(tracks) != revisions_before {
            self.wait_speedup = MIN_WAIT_SPEEDUP;
        }
    }

    fn play_track(&mut self, track: &mut Track, frame: Frame, leg: Leg) -> Option<Interruption> {
        let may_dwell =
            frame.is_automatic && frame.speed < DWELL_SPEED_LIMIT && !track.run.is_under_load();
        let cluster = track.cluster;
        // A request that the user has chosen is in the past, and must not hide the next decision.
        let choice = UserChoice {
            request: None,
            ..cluster.spotlight.choice
        };
        let mut interruption = None;
        track.run.advance_unless(leg.until, frame.deadline, |run| {
            let is_action = is_after_action(run);
            if is_action {
                self.losses.clear();
            }
            // Several events can happen at the time of the limit. Play all of them, so that the run
            // stops in the same state as after a jump to that time.
            let now = run.position().at;
            if frame.limit == Some(now) && run.next_event_at() == Some(now) {
                return false;
            }
            let traffic = Traffic::new(run, cluster, frame.scripted_step);
            let ends_wait = || {
                run.next_event_at().is_none() && frame.limit.is_none() || traffic.has_just_started()
            };
            interruption = if may_dwell && self.is_news(Decision::at_cursor(run, choice), &traffic)
            {
                Some(Interruption::Decision)
            } else if is_action && frame.is_automatic {
                Some(Interruption::Action)
            } else {
                (leg.is_wait && ends_wait()).then_some(Interruption::EndOfWait)
            };
            interruption.is_some()
        });
        interruption
    }

    /// Returns `true` if playback should dwell on `decision`. It does on every success. It does on
    /// a failure only the first time for that request, and not if a futile retry caused it.
    fn is_news(&mut self, decision: Option<Decision>, traffic: &Traffic) -> bool {
        match decision {
            Some(Decision::Won) => true,
            Some(Decision::Lost(request)) if !self.losses.contains(&request) => {
                self.losses.push(request);
                !traffic.has_just_retried()
            }
            Some(Decision::Lost(_)) | None => false,
        }
    }
}

/// The simulated time that one frame sets out to cover.
#[derive(Clone, Copy)]
struct Leg {
    until: Micros,
    is_wait: bool,
    /// Whether there is nothing to wait for: no limit, scheduled action, response or recovery.
    is_aimless: bool,
}

impl Leg {
    fn to(until: Micros) -> Leg {
        Leg {
            until,
            is_wait: false,
            is_aimless: false,
        }
    }
}

/// Returns `true` if playback should run at normal speed rather than fast-forward, because an animation is
/// running or a message that is worth watching is in flight.
pub fn is_worth_watching(run: &Run, cluster: &ClusterView) -> bool {
    Traffic::new(run, cluster, None).is_worth_watching()
}

/// Returns the real time in milliseconds for which playback pauses so that `text` can be read.
pub fn reading_ms(text: &str) -> f64 {
    (text.len() as f64 * READING_MS_PER_BYTE).max(MIN_READING_MS)
}

fn grown(speedup: f64, growth: f64) -> f64 {
    (speedup * (1.0 + growth)).min(MAX_SPEEDUP)
}

fn is_after_action(run: &Run) -> bool {
    let event = run.last_step().and_then(|step| run.trace().event(step));
    event.is_some_and(|event| matches!(event.kind, SimEvent::Action(_)))
}
