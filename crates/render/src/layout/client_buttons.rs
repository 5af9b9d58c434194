//! The space for the Write and Read buttons inside each client's box.
//!
//! The buttons are HTML elements laid over the stage. Because the box grows to contain them, every
//! label that avoids clients also avoids the buttons.

use quorate_core::ids::ClientId;

use super::{Arrangement, StageLayout};
use crate::geometry::Rect;
use crate::viewport::Viewport;

/// With more clients, buttons would crowd out the nodes.
const MAX_CLIENTS_WITH_BUTTONS: usize = 4;
/// The width of both buttons together, with their padding, in pixels.
const BUTTONS_WIDTH_PX: f64 = 120.0;
/// The space between the buttons and the edge of the box, in pixels.
const PADDING_PX: f64 = 4.0;

impl Viewport {
    /// Reserves space for buttons that are `height_px` tall, unless there are too many clients.
    /// Call this after the scale is final.
    pub fn with_client_buttons(self, height_px: f64, clients: usize) -> Viewport {
        if clients > MAX_CLIENTS_WITH_BUTTONS {
            return self;
        }
        Viewport {
            client_button_height: (height_px + 2.0 * PADDING_PX) / self.scale,
            ..self
        }
    }

    /// Returns the width and height of a client's buttons, which are 0 if there are none.
    pub(crate) fn client_buttons_size(self) -> (f64, f64) {
        if self.client_button_height == 0.0 {
            return (0.0, 0.0);
        }
        (BUTTONS_WIDTH_PX / self.scale, self.client_button_height)
    }

    /// Returns the size of a client's box that has its buttons below a label of the given size.
    pub(crate) fn client_size(self, (label_width, label_height): (f64, f64)) -> (f64, f64) {
        let (width, height) = self.client_buttons_size();
        (label_width.max(width), label_height + height)
    }
}

impl StageLayout {
    /// Splits a client's box into the area of its label and the area of its buttons. The buttons
    /// are below the label, except in the flowchart, where height is scarce.
    pub(crate) fn client_areas(&self, client: ClientId) -> Option<(Rect, Rect)> {
        let bounds = *self.clients.get(client.index())?;
        let (width, height) = self.viewport.client_buttons_size();
        let (mut label, mut buttons) = (bounds, bounds);
        if matches!(self.arrangement, Arrangement::Chart { .. }) {
            label.w -= width;
            (buttons.x, buttons.w) = (label.right(), width);
        } else {
            label.h -= height;
            (buttons.y, buttons.h) = (label.bottom(), height);
        }
        Some((label, buttons))
    }

    /// Returns the bounds of a client's buttons in pixels, or `None` if it has none.
    pub fn client_buttons_px(&self, client: ClientId) -> Option<Rect> {
        let (_, area) = self.client_areas(client)?;
        let scale = self.viewport.scale;
        let area_px = Rect {
            x: area.x * scale,
            y: area.y * scale,
            w: area.w * scale,
            h: area.h * scale,
        };
        (self.viewport.client_button_height > 0.0).then(|| area_px.inflate(-PADDING_PX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOUCH_TARGET_PX: f64 = 44.0;

    fn layout(
        size: (f64, f64),
        arrangement: Arrangement,
        nodes: usize,
        clients: usize,
    ) -> StageLayout {
        let viewport = Viewport::from_pixels(size.0, size.1);
        let viewport = viewport.with_client_buttons(TOUCH_TARGET_PX, clients);
        StageLayout::new(viewport, arrangement, nodes, clients)
    }

    fn assert_buttons_are_usable(layout: &StageLayout, context: &str) {
        for (index, bounds) in layout.clients.iter().enumerate() {
            let buttons = layout.client_buttons_px(ClientId(index as u8));
            let buttons = buttons.expect("few clients have buttons");
            assert!(buttons.h.round() >= TOUCH_TARGET_PX, "{context}");
            assert!(buttons.w >= 2.0 * TOUCH_TARGET_PX, "{context}");
            assert!(layout.viewport.bounds().contains_rect(*bounds), "{context}");
            let mut nodes = layout.nodes.iter();
            assert!(
                nodes.all(|node| bounds.distance(node.center) > node.r),
                "{context}"
            );
            let mut others = layout.clients[..index].iter();
            assert!(others.all(|other| !other.overlaps(*bounds)), "{context}");
        }
    }

    #[test]
    fn buttons_are_touch_sized_and_cover_nothing() {
        let arrangements = [
            Arrangement::Ring,
            Arrangement::Chart { coordinator: None },
            Arrangement::Logs { leader: None },
        ];
        for size in [
            (886.0, 420.0),
            (390.0, 520.0),
            (390.0, 320.0),
            (844.0, 230.0),
        ] {
            for arrangement in arrangements {
                for (nodes, clients) in [(3, 1), (5, 1), (7, 2), (31, 2), (5, 4)] {
                    let context =
                        format!("{size:?}, {arrangement:?}, {nodes} nodes, {clients} clients");
                    assert_buttons_are_usable(&layout(size, arrangement, nodes, clients), &context);
                }
            }
        }
    }

    #[test]
    fn many_clients_have_no_buttons() {
        let layout = layout(
            (886.0, 420.0),
            Arrangement::Ring,
            5,
            MAX_CLIENTS_WITH_BUTTONS + 1,
        );
        assert_eq!(layout.client_buttons_px(ClientId(0)), None);
    }
}
