//! The frames of an exported animation, which plays a run at the same [pace](quorate_view::playback::pace) as the page.

use std::rc::Rc;

use quorate_core::i18n::with_fallback;
use quorate_core::ids::Micros;
use quorate_run::probe::{Diagnosis, ProbeCacheKey, diagnose};
use quorate_run::{Deadline, Run};
use quorate_sim::scenario::file::Caption;
use quorate_view::playback::is_caption_outdated;
use quorate_view::playback::pace::{Frame, Pace, Track, reading_ms};
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::{ClusterView, cluster_view_showing};

use super::TimeSpan;
use super::options::ExportContext;
use super::stage::{self, FrameKind};
use crate::picture::Picture;

/// The duration of a frame in which something moves.
const FRAME_MS: f64 = 80.0;
/// The least duration of the last frame, which is long enough to read the outcome.
const LAST_FRAME_MS: f64 = 2_500.0;

/// An iterator over the frames of an animation.
pub struct Animation {
    run: Run,
    span: TimeSpan,
    captions: Rc<[Caption]>,
    context: ExportContext,
    pace: Pace,
    /// The probe's latest diagnosis, cached with the key of the state that it describes.
    diagnosis: Option<(ProbeCacheKey, Diagnosis)>,
    /// The simulated time of the last caption for which the animation has already paused.
    read_caption_at: Option<Micros>,
    is_finished: bool,
}

pub struct AnimationFrame {
    pub picture: Picture,
    /// The simulated time that the frame shows.
    pub at: Micros,
    pub duration_ms: f64,
}

impl Animation {
    /// Creates an animation of `span` that pauses at each of the `captions`. `run` must be at its start.
    pub fn new(
        mut run: Run,
        span: TimeSpan,
        captions: Rc<[Caption]>,
        context: ExportContext,
    ) -> Animation {
        run.advance_to(span.from);
        Animation {
            run,
            span,
            captions,
            context,
            pace: Pace::default(),
            diagnosis: None,
            read_caption_at: None,
            is_finished: false,
        }
    }

    /// Returns how much of the simulated time has been played.
    pub fn percent_done(&self) -> u32 {
        let played = self.run.position().at.saturating_sub(self.span.from);
        let length = self.span.to.saturating_sub(self.span.from);
        (played.0 * 100).checked_div(length.0).unwrap_or(0) as u32
    }

    fn text_of<'a>(&self, caption: &'a Caption) -> &'a str {
        with_fallback(self.context.lang, &caption.en, &caption.zh).0
    }

    fn caption(&self) -> Option<&Caption> {
        let now = self.run.position().at;
        self.captions.iter().rfind(|caption| caption.at <= now)
    }

    fn cluster(&self, diagnosis: &Diagnosis) -> ClusterView {
        // The chosen request and the next recipient belong to the page's cursor, not to other moments of the run.
        let choice = UserChoice {
            node: self.context.choice.node,
            ..UserChoice::default()
        };
        cluster_view_showing(&self.run, Some(diagnosis), choice)
    }

    fn draw(&self, diagnosis: &Diagnosis) -> Picture {
        let mut captions = self.captions.iter();
        let kind = if captions.all(|caption| self.text_of(caption).is_empty()) {
            FrameKind::Animated
        } else {
            let caption = self.caption();
            FrameKind::Captioned {
                text: caption.map_or("", |caption| self.text_of(caption)),
                is_outdated: caption.is_some_and(|it| is_caption_outdated(&self.run, it.at)),
            }
        };
        let ExportContext {
            lang,
            layout,
            pending_quiz_at,
            withheld,
            ..
        } = self.context;
        stage::picture(
            &self.run,
            self.cluster(diagnosis),
            layout,
            lang,
            kind,
            pending_quiz_at,
            withheld,
        )
    }

    /// Returns how long to pause so that the current caption can be read, and marks it as read. Returns 0 if
    /// there is no caption, or it has been read already.
    fn take_reading_ms(&mut self) -> f64 {
        let caption = self.caption();
        let Some(new) = caption.filter(|caption| Some(caption.at) != self.read_caption_at) else {
            return 0.0;
        };
        let duration_ms = reading_ms(self.text_of(new));
        self.read_caption_at = Some(new.at);
        self.pace.rest();
        duration_ms
    }

    fn advance(&mut self, diagnosis: &Diagnosis) {
        let now = self.run.position().at;
        let times = self.captions.iter().map(|caption| caption.at);
        let limit = times.filter(|at| *at > now).fold(self.span.to, Micros::min);
        let track = Track {
            cluster: &self.cluster(diagnosis),
            run: &mut self.run,
        };
        let frame = Frame {
            duration_ms: FRAME_MS,
            speed: 1.0,
            is_automatic: true,
            limit: Some(limit),
            scripted_step: None,
            deadline: Deadline::NEVER,
        };
        self.pace.advance(&mut [track], frame);
    }
}

impl Iterator for Animation {
    type Item = AnimationFrame;

    fn next(&mut self) -> Option<AnimationFrame> {
        if self.is_finished {
            return None;
        }
        let key = self.run.probe_cache_key();
        let cached = self.diagnosis.take().filter(|(cached, _)| *cached == key);
        let diagnosis = cached.map_or_else(|| diagnose(&self.run), |(_, diagnosis)| diagnosis);
        let picture = self.draw(&diagnosis);
        let at = self.run.position().at;
        let rest_ms = self.pace.end_dwell().max(self.take_reading_ms());
        self.is_finished = at >= self.span.to || self.run.check_message_storm().is_err();
        let least_ms = if self.is_finished {
            LAST_FRAME_MS
        } else {
            self.advance(&diagnosis);
            FRAME_MS
        };
        self.diagnosis = Some((key, diagnosis));
        Some(AnimationFrame {
            picture,
            at,
            duration_ms: rest_ms.max(least_ms),
        })
    }
}
