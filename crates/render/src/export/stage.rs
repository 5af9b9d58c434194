//! Exports the stage at the cursor, with the status line below it.

use quorate_core::i18n::{Lang, format_duration, render};
use quorate_core::ids::Micros;
use quorate_core::msg;
use quorate_protocol_api::view_model::{ClusterSummary, StatusKind};
use quorate_run::Run;
use quorate_run::probe::Diagnosis;
use quorate_sim::scenario::file::LayoutName;

use crate::geometry::point;
use crate::layout::{Arrangement, StageLayout};
use crate::picture::{Anchor, ColorToken, Picture, TextStyle};
use crate::stage::StageFrame;
use crate::status_line::{merge_status, status_symbol};
use crate::viewport::Viewport;

/// Chosen so that all text is at least 20 pixels high on a slide 1,200 pixels wide.
const WIDTH: f64 = 780.0;
const HEIGHT: f64 = 335.0;
/// Height of the status area below the stage.
const STATUS_HEIGHT: f64 = 104.0;

/// The viewport of the stage, excluding the status area.
pub const STAGE_VIEWPORT: Viewport = Viewport {
    width: WIDTH,
    height: HEIGHT,
    scale: 1.0,
    client_button_height: 0.0,
};

#[derive(Clone, Copy, PartialEq, Debug)]
pub enum FrameKind<'a> {
    /// A still image, with all transitions completed.
    Still,
    /// An animation frame, with transitions in progress.
    Animated,
    /// An animation frame with a caption below the stage.
    Captioned(&'a str),
}

/// Space for two lines of caption.
const CAPTION_HEIGHT: f64 = 46.0;

/// Draws the stage and its status line. If `pending_quiz_at` gives the time of an unanswered quiz
/// question, anything that would reveal the answer is hidden.
pub fn picture(
    run: &Run,
    diagnosis: &Diagnosis,
    layout: LayoutName,
    lang: Lang,
    kind: FrameKind,
    pending_quiz_at: Option<Micros>,
) -> Picture {
    let mut cluster = run.cluster_view();
    cluster.summary = merge_status(&cluster.summary, Some(diagnosis), &run.properties());
    if let Some(quiz_time) = pending_quiz_at {
        hide_answer(&mut cluster.summary, run.position().at >= quiz_time);
    }
    let status = &cluster.summary.status;
    let (headline, body) = (render(&status.headline, lang), render(&status.body, lang));
    let mut picture = Picture::new(WIDTH, HEIGHT + STATUS_HEIGHT, &format!("{headline} {body}"));
    let arrangement = Arrangement::from_layout(layout, cluster.summary.coordinator);
    let mut viewport = STAGE_VIEWPORT;
    if let FrameKind::Captioned(text) = kind {
        viewport.height -= CAPTION_HEIGHT;
        let top = point(WIDTH / 2.0, viewport.height + 18.0);
        let style = TextStyle::new(16.0, Anchor::Middle, ColorToken::Foreground).bold();
        picture.wrapped_text(top, text, style, WIDTH - 40.0);
    }
    let stage_layout =
        StageLayout::for_cluster(viewport, arrangement, &cluster, kind == FrameKind::Still);
    let live_nodes = pending_quiz_at
        .is_none()
        .then(|| diagnosis.serving_nodes(cluster.running_nodes()));
    let frame = StageFrame::draw(
        run,
        &cluster,
        &stage_layout,
        live_nodes,
        lang,
        kind == FrameKind::Still,
    );
    picture.shapes.extend(frame.into_shapes());

    let clock_position = point(WIDTH - 24.0, HEIGHT + 38.0);
    let now = format_duration(run.position().at, lang);
    picture.text(
        clock_position,
        &now,
        TextStyle::new(14.0, Anchor::End, ColorToken::Muted),
    );
    let text_origin = point(24.0, HEIGHT + 38.0);
    let max_width = WIDTH - text_origin.x - 110.0;
    let color = match status.kind {
        StatusKind::Violated | StatusKind::Blocked | StatusKind::TimedOut => ColorToken::Danger,
        StatusKind::Committed => ColorToken::Success,
        StatusKind::Working => ColorToken::Pending,
        StatusKind::Idle => ColorToken::Foreground,
    };
    let heading = TextStyle::new(17.0, Anchor::Start, color).bold();
    let headline = format!("{} {headline}", status_symbol(status.kind));
    let next_line = picture.wrapped_text(text_origin, &headline, heading, max_width);
    let plain = TextStyle::new(14.0, Anchor::Start, ColorToken::Foreground);
    let next_line = picture.wrapped_text(next_line, &body, plain, max_width);
    if let Some(details) = &status.detail {
        let details = render(details, lang);
        let small = TextStyle::new(13.0, Anchor::Start, ColorToken::Muted);
        picture.wrapped_text(next_line, &details, small, max_width);
    }
    picture
}

/// Replaces the status with a prompt to guess, as the page does. A blocked or violated status is
/// hidden even before the question is asked, since it would answer most questions.
fn hide_answer(summary: &mut ClusterSummary, is_asked: bool) {
    let status = &mut summary.status;
    status.detail = None;
    if is_asked || matches!(status.kind, StatusKind::Blocked | StatusKind::Violated) {
        status.kind = StatusKind::Idle;
        status.headline = msg!("status.quiz");
        status.body = msg!("status.quiz.body");
    }
}
