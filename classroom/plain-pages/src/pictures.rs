//! The pictures of a page, laid out for a phone.

use quorate_app::stage::{draw_shape, format_coord, text_form_html};
use quorate_classroom::lesson::staging::Staging;
use quorate_classroom::lesson::stops::SlideStop;
use quorate_classroom::overlap::picture::{
    Group, GroupPair, IntersectionAnimation, NodeText, SETTLED_MS,
};
use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::msg;
use quorate_protocol_api::quorum::Quorum;
use quorate_render::layout::min_height::min_height_px;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::picture::{Picture, Shape};
use quorate_render::stage::{StageFrame, TextForm};
use quorate_render::viewport::Viewport;
use quorate_run::Run;
use quorate_run::probe::diagnose;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::{ClusterView, diagnosed_cluster_view};
use yew::prelude::*;

/// The size of a picture on a phone, in pixels.
const WIDTH: f64 = 390.0;
const HEIGHT: f64 = 380.0;
/// The height of a stage that needs no room for counts.
const HEIGHT_WITHOUT_COUNTS: f64 = 360.0;
/// The height of a question's stage, unless it needs more to be legible.
const HEIGHT_ABOVE_OPTIONS: f64 = 350.0;
/// The space below the lowest client of a picture that has been shortened, in its units.
const CLIENT_MARGIN: f64 = 4.0;

/// The room that a page has for a picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Room {
    Ample,
    /// The picture shares a phone's screen with a question and its options.
    AboveOptions,
}

/// Draws a step as it waits at its question, without whatever would give the answer away.
pub fn question(staging: Staging<'_>, lang: Lang) -> Picture {
    let stop = SlideStop {
        at: staging.step.question.ask_at,
        is_answered: false,
    };
    at_stop(staging, stop, Room::AboveOptions, lang)
}

/// Draws a step at its outcome.
pub fn outcome(staging: Staging<'_>, lang: Lang) -> Picture {
    let stop = SlideStop {
        at: staging.step.question.until,
        is_answered: true,
    };
    at_stop(staging, stop, Room::Ample, lang)
}

/// Draws a step as its slide shows it at `stop`.
pub(crate) fn at_stop(staging: Staging<'_>, stop: SlideStop, room: Room, lang: Lang) -> Picture {
    let (run, cluster) = simulate(staging, stop);
    stage(&run, &cluster, staging.layout, room, lang)
}

/// Returns a step's run at `stop`, and what its stage shows of it.
pub(crate) fn simulate(staging: Staging<'_>, stop: SlideStop) -> (Run, ClusterView) {
    let run = run_at(staging, stop.at);
    let mut cluster = diagnosed_cluster_view(&run, Some(&diagnose(&run)));
    let is_open = staging.step.has_question() && !stop.is_answered;
    cluster.hidden_layers = staging.hidden_layers(is_open);
    if is_open {
        cluster.spotlight.conceal_conditions();
    }
    (run, cluster)
}

/// Draws `cluster` at the run's cursor.
pub fn stage(
    run: &Run,
    cluster: &ClusterView,
    layout: LayoutName,
    room: Room,
    lang: Lang,
) -> Picture {
    let text_form = TextForm::of_picture(run, cluster, layout, lang);
    let arrangement = Arrangement::from_layout(layout, cluster.coordinator);
    let viewport_at = |height| Viewport::from_pixels(WIDTH, height);
    let height = match room {
        Room::AboveOptions => {
            min_height_px(viewport_at, arrangement, cluster).max(HEIGHT_ABOVE_OPTIONS)
        }
        Room::Ample if cluster.needs_room_for_counts() => HEIGHT,
        Room::Ample => HEIGHT_WITHOUT_COUNTS,
    };
    let layout = StageLayout::for_cluster(viewport_at(height), arrangement, cluster, true);
    let mut picture = draw(run, cluster, &layout, lang);
    // The label of a message may have moved into the free room.
    let labels = picture.shapes.iter().filter_map(Shape::text_bounds);
    picture.height = labels.fold(used_height(&layout), |height, it| height.max(it.bottom()));
    picture.text_form = Some(text_form);
    picture
}

/// Draws a whole stage.
pub(crate) fn draw(run: &Run, cluster: &ClusterView, layout: &StageLayout, lang: Lang) -> Picture {
    let title = render(
        &msg!("stage.label", nodes = cluster.nodes.len() as u32),
        lang,
    );
    let mut picture = Picture::new(layout.viewport.width, layout.viewport.height, &title);
    let frame = StageFrame::draw(run, cluster, layout, lang);
    picture.shapes.extend(frame.into_shapes());
    picture
}

/// Returns the height of a stage without the room that it keeps free at its bottom for later counts.
fn used_height(layout: &StageLayout) -> f64 {
    let height = layout.viewport.height;
    if !layout.counts.is_empty() || !layout.cards.is_empty() {
        return height;
    }
    let tops = layout.card_areas.iter().map(|area| area.bounds.y);
    // An area that starts higher is beside the nodes.
    let lowest_top = tops.filter(|top| *top > height / 2.0).reduce(f64::max);
    // Below the logs, the clients stand beside the area.
    let clients = layout
        .clients
        .values()
        .map(|card| card.bottom() + CLIENT_MARGIN);
    lowest_top.map_or(height, |top| clients.fold(top, f64::max))
}

/// Draws two majorities of five nodes that have been pulled apart as far as they go.
pub(crate) fn overlap(lang: Lang) -> Picture {
    let group = |members: [u8; 3], title| {
        let members = members.into_iter().map(NodeId).collect();
        Group {
            members,
            yes: members,
            no: NodeSet::EMPTY,
            quorum: Quorum::of_size(3),
            title,
            result: Some(msg!("area.reached")),
        }
    };
    let pair = GroupPair {
        nodes: vec![
            NodeText {
                value: None,
                note: None
            };
            5
        ],
        grid_columns: None,
        has_zones: false,
        groups: [
            group([0, 1, 2], msg!("intersection.first")),
            group([2, 3, 4], msg!("intersection.second")),
        ],
        separation_ms: Some(SETTLED_MS),
    };
    let viewport = Viewport::from_pixels(WIDTH, HEIGHT);
    let animation = IntersectionAnimation::new(pair, viewport, true);
    let title = render(&msg!("intersection.node.both", node = NodeId(2)), lang);
    let mut picture = Picture::new(viewport.width, viewport.height, &title);
    picture.shapes = animation.background(lang);
    for (node, disc) in animation.discs() {
        picture
            .shapes
            .extend(animation.node_shapes(node, disc, lang));
    }
    picture
}

/// Simulates a step up to a time.
pub(crate) fn run_at(staging: Staging<'_>, time: Micros) -> Run {
    let mut run =
        quorate_run::open(&staging.step.scenario).expect("the run of a built-in slide is valid");
    run.advance_to(time);
    run
}

/// Renders a picture as inline SVG, which the style sheet colors, followed by its text form.
pub(crate) fn to_html(picture: &Picture) -> Html {
    let view_box = format!(
        "0 0 {} {}",
        format_coord(picture.width),
        format_coord(picture.height)
    );
    html! {
        <>
            <svg viewBox={view_box} role="img" aria-label={picture.title.clone()}>
                { for picture.shapes.iter().map(draw_shape) }
            </svg>
            { picture.text_form.as_ref().map(text_form_html) }
        </>
    }
}
