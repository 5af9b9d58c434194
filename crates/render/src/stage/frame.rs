//! Composes the layers of the stage, from back to front: links and other background marks, the objects that
//! move, and the nodes, clients and labels.

use quorate_core::i18n::Lang;
use quorate_run::Run;
use quorate_view::stage::ClusterView;

use super::{DrawContext, Focus, Foreground, MessageLayer, NetworkView, ShapeGroup, draw_cluster};
use crate::layout::StageLayout;
use crate::picture::Shape;

/// All layers of the stage at one moment. The page does not use this, but caches each layer separately.
pub struct StageFrame {
    /// Everything that stays fixed between events.
    pub groups: Vec<ShapeGroup>,
    pub moving: MessageLayer,
    /// The number of groups that lie beneath the moving objects.
    ground_len: usize,
}

impl StageFrame {
    /// Draws `cluster` at the run's cursor.
    pub fn draw(run: &Run, cluster: &ClusterView, layout: &StageLayout, lang: Lang) -> StageFrame {
        let mut groups = NetworkView::new(cluster, None).draw(layout, lang);
        let parts = draw_cluster(cluster, layout, Focus::default(), lang);
        let foreground = Foreground::new(&parts);
        let parts = parts.into_iter();
        let (ground, rest): (Vec<_>, Vec<_>) = parts.partition(|group| group.kind.is_ground());
        groups.extend(ground);
        let ground_len = groups.len();
        groups.extend(rest);
        let context = DrawContext {
            layout,
            foreground: &foreground,
            lang,
            reduced_motion: false,
            selected_node: None,
            selected: None,
        };
        let mut moving = MessageLayer::default();
        moving.draw(run, context);
        StageFrame {
            groups,
            moving,
            ground_len,
        }
    }

    /// Returns all shapes, from back to front.
    pub fn into_shapes(mut self) -> impl Iterator<Item = Shape> {
        let shapes = |groups: Vec<ShapeGroup>| groups.into_iter().flat_map(|group| group.shapes);
        let above = self.groups.split_off(self.ground_len);
        shapes(self.groups)
            .chain(self.moving.picture.shapes)
            .chain(shapes(above))
    }
}
