//! Greedy placement of labels so that they overlap neither each other nor other objects.

use crate::geometry::{Point, Rect};

/// With more messages in flight than this, none are labeled.
pub const LABELLED_MAX: usize = 60;

/// Tracks the areas that are already occupied. Can be reused between frames.
#[derive(Default)]
pub struct Room {
    taken: Vec<Rect>,
}

impl Room {
    pub fn clear(&mut self) {
        self.taken.clear();
    }

    /// Marks an area that labels must not cover.
    pub fn keep_free(&mut self, block: Rect) {
        self.taken.push(block);
    }

    pub fn is_free(&self, block: Rect) -> bool {
        !self.taken.iter().any(|taken| taken.overlaps(block))
    }

    /// Reserves `block` if it is free, and returns whether it was.
    pub fn take(&mut self, block: Rect) -> bool {
        let free = self.is_free(block);
        if free {
            self.taken.push(block);
        }
        free
    }

    /// Reserves the first free position around `beside` for a label of the given size. Candidates
    /// are tried in a fixed order, so that labels do not jump between frames.
    pub fn place(&mut self, beside: Point, width: f64, height: f64, bounds: Rect) -> Option<Rect> {
        let off = 11.0;
        let (x, y) = (beside.x, beside.y);
        let corners = [
            (x + off, y - height - 2.0),
            (x - off - width, y - height - 2.0),
            (x + off, y + 2.0),
            (x - off - width, y + 2.0),
            (x - width / 2.0, y - off - height),
            (x - width / 2.0, y + off),
        ];
        let free = corners
            .into_iter()
            .map(|(x, y)| Rect {
                x,
                y,
                w: width,
                h: height,
            })
            .find(|block| bounds.holds(*block) && self.is_free(*block))?;
        self.taken.push(free);
        Some(free)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::geometry::at;

    const BOUNDS: Rect = Rect {
        x: 0.0,
        y: 0.0,
        w: 700.0,
        h: 480.0,
    };

    proptest! {
        #![proptest_config(quorate_test_support::tier::proptest_config(256, 256))]
        #[test]
        fn words_never_cover_each_other(
            points in prop::collection::vec((0.0..700.0f64, 0.0..480.0f64, 10.0..120.0f64), 0..60)
        ) {
            let mut room = Room::default();
            let placed: Vec<Rect> = points
                .into_iter()
                .filter_map(|(x, y, width)| room.place(at(x, y), width, 16.0, BOUNDS))
                .collect();
            for (i, a) in placed.iter().enumerate() {
                prop_assert!(BOUNDS.holds(*a));
                for b in &placed[i + 1..] {
                    prop_assert!(!a.overlaps(*b), "{:?} and {:?}", a, b);
                }
            }
        }
    }

    #[test]
    fn the_first_choice_is_up_and_right_and_the_next_when_that_is_taken() {
        let mut room = Room::default();
        let first = room
            .place(at(100., 100.), 50., 16., BOUNDS)
            .expect("the first position is free");
        assert!(first.x > 100.0 && first.bottom() < 100.0);
        let second = room
            .place(at(100., 100.), 50., 16., BOUNDS)
            .expect("the second position is free");
        assert!(second.right() < 100.0);
        room.clear();
        room.keep_free(BOUNDS);
        assert_eq!(room.place(at(100., 100.), 50., 16., BOUNDS), None);
    }
}
