//! Greedy placement of the diagram's labels, so that they overlap neither each other nor other objects.

use crate::geometry::{Point, Rect};

/// Tracks the areas that are already occupied.
#[derive(Default)]
pub(crate) struct LabelPlacer {
    occupied: Vec<Rect>,
}

impl LabelPlacer {
    /// Marks an area that labels must not cover.
    pub(crate) fn reserve(&mut self, rect: Rect) {
        self.occupied.push(rect);
    }

    fn is_free(&self, rect: Rect) -> bool {
        !self.occupied.iter().any(|occupied| occupied.overlaps(rect))
    }

    /// Reserves `rect` if it is free, and returns whether it was.
    pub(crate) fn try_reserve(&mut self, rect: Rect) -> bool {
        let is_free = self.is_free(rect);
        if is_free {
            self.occupied.push(rect);
        }
        is_free
    }

    /// Reserves the first free position around `anchor` for a label of the given size. Candidates
    /// are tried in a fixed order, so that labels do not jump between frames.
    pub(crate) fn place_near(
        &mut self,
        anchor: Point,
        width: f64,
        height: f64,
        bounds: Rect,
    ) -> Option<Rect> {
        let offset = 11.0;
        let (x, y) = (anchor.x, anchor.y);
        let corners = [
            (x + offset, y - height - 2.0),
            (x - offset - width, y - height - 2.0),
            (x + offset, y + 2.0),
            (x - offset - width, y + 2.0),
            (x - width / 2.0, y - offset - height),
            (x - width / 2.0, y + offset),
        ];
        let free = corners
            .into_iter()
            .map(|(x, y)| Rect {
                x,
                y,
                w: width,
                h: height,
            })
            .find(|rect| bounds.contains_rect(*rect) && self.is_free(*rect))?;
        self.occupied.push(free);
        Some(free)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::geometry::point;

    const BOUNDS: Rect = Rect {
        x: 0.0,
        y: 0.0,
        w: 700.0,
        h: 480.0,
    };

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(256, 256))]
        #[test]
        fn labels_never_overlap(
            points in prop::collection::vec((0.0..700.0f64, 0.0..480.0f64, 10.0..120.0f64), 0..60)
        ) {
            let mut placer = LabelPlacer::default();
            let placed: Vec<Rect> = points
                .into_iter()
                .filter_map(|(x, y, width)| placer.place_near(point(x, y), width, 16.0, BOUNDS))
                .collect();
            for (i, a) in placed.iter().enumerate() {
                prop_assert!(BOUNDS.contains_rect(*a));
                for b in &placed[i + 1..] {
                    prop_assert!(!a.overlaps(*b), "{:?} and {:?}", a, b);
                }
            }
        }
    }

    #[test]
    fn placement_prefers_upper_right_then_upper_left() {
        let mut placer = LabelPlacer::default();
        let first = placer
            .place_near(point(100., 100.), 50., 16., BOUNDS)
            .expect("the first position is free");
        assert!(first.x > 100.0 && first.bottom() < 100.0);
        let second = placer
            .place_near(point(100., 100.), 50., 16., BOUNDS)
            .expect("the second position is free");
        assert!(second.right() < 100.0);
        placer.reserve(BOUNDS);
        assert_eq!(placer.place_near(point(100., 100.), 50., 16., BOUNDS), None);
    }
}
