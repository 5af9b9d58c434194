//! The lines from the voters to the commit box in the chart layout.

use quorate_core::ids::NodeId;
use quorate_protocols::view_model::Tally;

use super::{Arrangement, Plan};
use crate::geometry::{Point, at};

/// Lines end at most this fraction of the commit box's width from its center.
const SPREAD: f64 = 0.42;

#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Flow {
    pub from: Point,
    pub to: Point,
    pub lit: bool,
}

/// Returns one line per node, in node order. Empty for other layouts.
pub fn flows(plan: &Plan, tally: Option<&Tally>) -> Vec<Flow> {
    let (Some(chart), Arrangement::Chart { coordinator }) = (plan.chart, plan.arrangement) else {
        return Vec::new();
    };
    let (middle, spread) = (chart.commit.centre().x, chart.commit.w * SPREAD);
    let said_yes = |node: NodeId| {
        let tally = tally.filter(|tally| !tally.blocks);
        tally.is_some_and(|tally| tally.yes.intersection(tally.members).contains(node))
    };
    let flow = |(number, disc)| {
        let id = NodeId(number as u8);
        // The coordinator's line starts at the placeholder for its own vote.
        let seat = chart.ghost.filter(|_| coordinator == Some(id));
        let seat = seat.unwrap_or(disc);
        let x = seat.at.x.clamp(middle - spread, middle + spread);
        let to = at(x, chart.commit.y);
        let way = to.minus(seat.at).unit();
        Flow {
            from: seat.at.plus(way.times(seat.r)),
            to,
            lit: said_yes(id),
        }
    };
    plan.nodes.iter().copied().enumerate().map(flow).collect()
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::NodeSet;

    use super::*;
    use crate::viewport::Frame;

    fn plan(arrangement: Arrangement) -> Plan {
        let frame = Frame {
            width: 900.0,
            height: 560.0,
            scale: 1.0,
        };
        Plan::new(frame, arrangement, 5, 1)
    }

    #[test]
    fn every_vote_flows_to_the_commit_and_a_yes_is_lit() {
        let coordinator = Some(NodeId(1));
        let plan = plan(Arrangement::Chart { coordinator });
        let tally = Tally {
            title: quorate_core::say!("say.none"),
            members: NodeSet::all(5),
            yes: [NodeId(1), NodeId(3)].into_iter().collect(),
            no: NodeSet::EMPTY,
            possible: NodeSet::EMPTY,
            need: 3,
            heavy: None,
            blocks: false,
        };
        let flows = flows(&plan, Some(&tally));
        let chart = plan.chart.expect("the layout is a chart");
        assert!(flows.iter().all(|flow| flow.to.y == chart.commit.y));
        let lit = flows.iter().map(|flow| flow.lit);
        assert_eq!(lit.collect::<Vec<_>>(), [false, true, false, true, false]);
        // The coordinator's line starts at its placeholder among the voters.
        let ghost = chart.ghost.expect("there is a coordinator");
        assert!(flows[1].from.y > ghost.at.y && ghost.at.y > chart.desk.at.y);
    }

    #[test]
    fn a_ring_has_none() {
        assert_eq!(flows(&plan(Arrangement::Ring), None), []);
    }
}
