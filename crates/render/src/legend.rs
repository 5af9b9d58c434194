//! The legend: a small picture of each mark, drawn by the same code that draws it on the stage.

use quorate_core::i18n::TextKey;
use quorate_run::Run;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::ClusterView;

use crate::geometry::{Point, Rect, point};
use crate::layout::flow::DiamondSize;
use crate::picture::Picture;
use crate::stage;

/// The area of each mark's picture.
pub(crate) const BOUNDS: Rect = Rect {
    x: 0.0,
    y: 0.0,
    w: 76.0,
    h: 44.0,
};
pub(crate) const CENTER: Point = point(BOUNDS.w / 2.0, BOUNDS.h / 2.0);
pub(crate) const DIAMOND: DiamondSize = DiamondSize {
    width: 56.0,
    height: 38.0,
    has_labels: false,
};
/// The ends of a line through the picture.
pub(crate) const LINE: [Point; 2] = [point(6.0, CENTER.y), point(BOUNDS.w - 6.0, CENTER.y)];

pub struct LegendSection {
    pub title: TextKey,
    pub entries: Vec<LegendEntry>,
}

pub struct LegendEntry {
    pub picture: Picture,
    pub meaning: TextKey,
}

impl LegendEntry {
    pub(crate) fn new(meaning: TextKey, draw: impl FnOnce(&mut Picture)) -> LegendEntry {
        let mut picture = Picture::new(BOUNDS.w, BOUNDS.h, "");
        draw(&mut picture);
        LegendEntry { picture, meaning }
    }
}

/// Explains the marks that a run can show on the stage in `layout`.
pub fn legend(run: &Run, cluster: &ClusterView, layout: LayoutName) -> Vec<LegendSection> {
    stage::legend::sections(run, cluster, layout)
}
