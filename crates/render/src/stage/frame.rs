//! Composes the layers of the stage.
//!
//! From back to front, they are the quorum regions, the shape groups, the messages and the vote
//! counts. Labels are placed in another order: vote counts avoid the groups' text, and messages
//! avoid both.

use quorate_core::i18n::Lang;
use quorate_core::ids::NodeSet;
use quorate_run::Run;
use quorate_run::view_model::{ClusterView, TallyView};

use super::{
    DrawContext, MessageLayer, NetworkView, ShapeGroup, draw_stage, occupied_areas,
    quorum_highlight,
};
use crate::geometry::Rect;
use crate::layout::StageLayout;
use crate::picture::{Picture, Shape};

/// The layers that move between events. Reuse them between frames to keep their buffers.
#[derive(Default)]
pub struct MovingLayers {
    /// The quorum regions, behind the shape groups.
    pub back: Picture,
    /// The messages and the vote counts, in front of the shape groups.
    pub front: MessageLayer,
}

impl MovingLayers {
    /// Redraws the layers at the run's cursor. Returns `true` if the back layer has changed.
    pub fn draw(&mut self, run: &Run, tallies: &[TallyView], context: DrawContext) -> bool {
        let highlights = quorum_highlight::draw(tallies, run.position().at, context);
        let label_bounds = highlights.labels.iter().filter_map(Shape::text_bounds);
        let occupied: Vec<Rect> = context
            .occupied
            .iter()
            .copied()
            .chain(label_bounds)
            .collect();
        self.front.draw(
            run,
            DrawContext {
                occupied: &occupied,
                ..context
            },
        );
        self.front.picture.shapes.extend(highlights.labels);
        let has_changed = highlights.regions != self.back;
        self.back = highlights.regions;
        has_changed
    }
}

/// The whole stage at one moment. The page instead keeps each layer until it changes.
pub struct StageFrame {
    /// Everything that stays fixed between events.
    pub groups: Vec<ShapeGroup>,
    pub moving: MovingLayers,
}

impl StageFrame {
    /// Draws `cluster` at the run's cursor. `live_nodes` are the nodes that can make progress, if
    /// that is to be shown.
    pub fn draw(
        run: &Run,
        cluster: &ClusterView,
        layout: &StageLayout,
        live_nodes: Option<NodeSet>,
        lang: Lang,
        is_paused: bool,
    ) -> StageFrame {
        let groups = draw_stage(
            cluster,
            layout,
            &NetworkView::new(cluster, live_nodes),
            lang,
        );
        let occupied: Vec<Rect> = occupied_areas(&groups).collect();
        let context = DrawContext {
            layout,
            occupied: &occupied,
            lang,
            reduced_motion: false,
            is_paused,
            selected: None,
        };
        let mut moving = MovingLayers::default();
        moving.draw(run, &cluster.tallies, context);
        StageFrame { groups, moving }
    }

    /// Returns all shapes, from back to front.
    pub fn into_shapes(self) -> impl Iterator<Item = Shape> {
        let groups = self.groups.into_iter().flat_map(|group| group.shapes);
        let MovingLayers { back, front } = self.moving;
        back.shapes
            .into_iter()
            .chain(groups)
            .chain(front.picture.shapes)
    }
}
