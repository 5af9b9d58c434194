//! The lines from the voters to the commit box (which shows the vote count) in the chart layout.

use quorate_core::ids::{NodeId, NodeSet};

use super::{Arrangement, StageLayout};
use crate::geometry::{Point, point};

/// Lines end at most this fraction of the commit box's width from its center.
const SPREAD: f64 = 0.42;

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct VoteLine {
    pub from: Point,
    pub to: Point,
    pub voted_yes: bool,
}

/// Returns one line per node, in node order. Empty for other layouts.
pub(crate) fn vote_lines(layout: &StageLayout, voters: NodeSet) -> Vec<VoteLine> {
    let (Some(chart), Arrangement::Chart { coordinator }) = (layout.chart, layout.arrangement)
    else {
        return Vec::new();
    };
    let (center_x, spread) = (chart.commit_box.center().x, chart.commit_box.w * SPREAD);
    let line = |(index, disc)| {
        let id = NodeId(index as u8);
        // The coordinator's line starts at the placeholder for its own vote.
        let voter = chart.own_vote.filter(|_| coordinator == Some(id));
        let voter = voter.unwrap_or(disc);
        let x = voter.center.x.clamp(center_x - spread, center_x + spread);
        let to = point(x, chart.commit_box.y);
        let direction = (to - voter.center).normalize();
        VoteLine {
            from: voter.center + direction * voter.r,
            to,
            voted_yes: voters.contains(id),
        }
    };
    layout.nodes.iter().copied().enumerate().map(line).collect()
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::viewport::Viewport;

    fn test_layout(arrangement: Arrangement) -> StageLayout {
        let viewport = Viewport {
            width: 900.0,
            height: 560.0,
            scale: 1.0,
            client_button_height: 0.0,
        };
        StageLayout::new(viewport, arrangement, 5, 1)
    }

    #[test]
    fn lines_end_at_commit_box_and_mark_yes_votes() {
        let coordinator = Some(NodeId(1));
        let layout = test_layout(Arrangement::Chart { coordinator });
        let lines = vote_lines(&layout, [NodeId(1), NodeId(3)].into_iter().collect());
        let chart = layout.chart.expect("the layout is a chart");
        assert!(lines.iter().all(|line| line.to.y == chart.commit_box.y));
        let voted_yes = lines.iter().map(|line| line.voted_yes);
        assert_eq!(
            voted_yes.collect::<Vec<_>>(),
            [false, true, false, true, false]
        );
        // The coordinator's line starts at its placeholder among the voters.
        let own_vote = chart.own_vote.expect("there is a coordinator");
        assert!(
            lines[1].from.y > own_vote.center.y && own_vote.center.y > chart.coordinator.center.y
        );
    }

    #[test]
    fn ring_layout_has_no_vote_lines() {
        assert_eq!(
            vote_lines(&test_layout(Arrangement::Ring), NodeSet::EMPTY),
            []
        );
    }
}
