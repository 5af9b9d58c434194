//! Draws a thumbnail of the stage. Text that would be too small to read is replaced by faint bars.

use quorate_core::i18n::Lang;
use quorate_run::Run;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::{Layer, cluster_view};

use super::stage::STAGE_VIEWPORT;
use crate::geometry::Rect;
use crate::geometry::outline::Outline;
use crate::layout::{Arrangement, StageLayout};
use crate::picture::{Paint, Picture, Shape};
use crate::stage::{Focus, GroupKind, NetworkView, draw_cluster};
use crate::viewport::Viewport;

/// The size of the smallest stage that has two flowcharts side by side, or a ring beside its tally.
pub const WIDTH: f64 = 600.0;
pub const HEIGHT: f64 = 380.0;
const VIEWPORT: Viewport = Viewport {
    width: WIDTH,
    height: HEIGHT,
    ..STAGE_VIEWPORT
};
/// The smallest font size that is kept. It is still legible when the thumbnail is shown at about 60%.
const MIN_FONT_SIZE: f64 = 15.0;
const BAR_HEIGHT: f64 = 5.0;
const BAR_OPACITY: f64 = 0.25;

/// Draws the cluster at the run's cursor, without the messages in flight.
pub fn picture(run: &Run, layout: LayoutName, lang: Lang, title: &str) -> Picture {
    let mut cluster = cluster_view(run);
    cluster.hidden_layers = cluster.hidden_layers.with(Layer::Steps);
    let arrangement = Arrangement::from_layout(layout, cluster.coordinator);
    let layout = StageLayout::for_cluster(VIEWPORT, arrangement, &cluster, true);
    let mut groups = NetworkView::new(&cluster, None).draw(&layout, lang);
    groups.extend(draw_cluster(&cluster, &layout, Focus::default(), lang));
    // These would be empty boxes without their text.
    groups.retain(|group| !matches!(group.kind, GroupKind::OuterNote | GroupKind::Summary));

    let shapes = groups.into_iter().flat_map(|group| group.shapes);
    let mut picture = Picture::new(layout.viewport.width, layout.viewport.height, title);
    picture.shapes.extend(shapes.map(simplify));
    picture
}

/// Replaces text that is too small to read by a faint bar, so that its box does not look empty.
fn simplify(shape: Shape) -> Shape {
    match (&shape, shape.text_bounds()) {
        (Shape::Text { style, .. }, Some(bounds)) if style.size < MIN_FONT_SIZE => {
            let bar = Rect::from_center(bounds.center(), 0.8 * bounds.w, BAR_HEIGHT);
            let paint = Paint::fill(style.color).with_opacity(BAR_OPACITY);
            Shape::Path(Outline::Rect(bar, BAR_HEIGHT / 2.0), paint)
        }
        _ => shape,
    }
}
