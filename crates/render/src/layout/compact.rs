//! The ring layout for small stages, with the only client in a corner.
//!
//! A separate column for the client would push the ring off center, and a separate row would
//! flatten it.

use super::ring::{BESIDE_MIN, MARGIN, Words, captions, seat_nodes};
use super::{Arrangement, Plan};
use crate::geometry::{Rect, at};
use crate::partition::label::is_free;
use crate::viewport::Frame;

/// Wider stages have space for a client column.
const WIDTH_MAX: f64 = 600.0;
const CLIENT: (f64, f64) = (98.0, 46.0);

/// Returns `None` if the stage is wide or the ring does not leave the top right corner free.
pub(crate) fn plan(frame: Frame, nodes: usize) -> Option<Plan> {
    if frame.width > WIDTH_MAX || !(2..BESIDE_MIN).contains(&nodes) {
        return None;
    }
    let room = frame.bounds().grown(-MARGIN);
    let (w, h) = CLIENT;
    let client = Rect::around(at(room.right() - w / 2.0, room.y + h / 2.0), w, h);
    let (nodes, centre) = seat_nodes(room, nodes, Words::Below);
    let captions = captions(&nodes, centre, Words::Below);
    let mut plan = Plan {
        frame,
        arrangement: Arrangement::Ring,
        nodes,
        captions,
        clients: Vec::new(),
        centre,
        chart: None,
        slots: None,
        tree: None,
    };
    // Leave space for a coordinator's vote arcs.
    if !is_free(&plan, client.grown(MARGIN - 1.0)) {
        return None;
    }
    plan.clients.push(client);
    Some(plan)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_phone_has_the_ring_in_its_middle_and_the_client_beside_it() {
        for (width, height) in [(390., 290.), (360., 250.), (390., 420.), (450., 300.)] {
            for n in 2..=5 {
                let frame = Frame::of_pixels(width, height);
                let plan = Plan::new(frame, Arrangement::Ring, n, 1);
                let what = format!("{width}×{height}, {n} nodes");
                let off = (plan.centre.x - frame.width / 2.0).abs();
                assert!(off < 1.0, "{what}: {off:.1} off center");
                assert!(plan.clients[0].bottom() < plan.centre.y, "{what}");
            }
        }
    }
}
