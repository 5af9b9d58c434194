//! The votes that a node has collected so far, drawn as a ring around it. It fills clockwise from
//! the top, and a notch marks the quorum size.

use std::f64::consts::TAU;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_protocol_api::tally::Count;
use quorate_protocol_api::view_model::TallyView;

use crate::geometry::Point;
use crate::geometry::outline::CircularArc;
use crate::layout::Disc;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum VoteState {
    Yes,
    /// The node has not answered yet, but still can.
    Pending,
    /// The node has not answered and is unable to.
    Unavailable,
    No,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct VoteArcs {
    pub arcs: Vec<(VoteState, CircularArc)>,
    /// The ends of the tick that marks the quorum size, if that is known.
    pub notch: Option<(Point, Point)>,
    pub width: f64,
}

/// With more votes than this, adjacent equal votes are merged into one arc.
const MAX_SEPARATE_ARCS: usize = 24;
const TOP_ANGLE: f64 = -TAU / 4.0;
/// The distance from the middle of the ring to the outer end of the notch, in stroke widths.
const NOTCH_OVERHANG: f64 = 1.4;

impl VoteArcs {
    pub(crate) fn around(disc: Disc, view: &TallyView) -> VoteArcs {
        let Count {
            voters, required, ..
        } = view.tally.count();
        let votes = ordered_votes(view, voters);
        let count = votes.len().max(1) as f64;
        let (radius, width) = ring_size(disc);
        let angle = |index: usize| TOP_ANGLE + TAU * index as f64 / count;
        // Round caps extend each arc by half the stroke width at both ends.
        let gap = if votes.len() > 1 {
            ((width + 2.0) / radius).min(TAU / count * 0.45)
        } else {
            0.002
        };
        let mut arcs = Vec::new();
        let mut first = 0;
        for index in 0..votes.len() {
            let vote = votes[index].1;
            let is_last_of_kind = votes.get(index + 1).is_none_or(|next| next.1 != vote);
            if votes.len() <= MAX_SEPARATE_ARCS || is_last_of_kind {
                let arc = CircularArc {
                    center: disc.center,
                    r: radius,
                    from: angle(first) + gap / 2.0,
                    to: angle(index + 1) - gap / 2.0,
                };
                arcs.push((vote, arc));
                first = index + 1;
            }
        }
        let notch = required.map(|required| {
            let angle = angle(usize::from(required));
            (
                Point::polar(disc.center, angle, radius - width),
                Point::polar(disc.center, angle, radius + width * NOTCH_OVERHANG),
            )
        });
        VoteArcs { arcs, notch, width }
    }
}

/// Returns the area that a node and its ring of votes may cover.
pub(crate) fn extent(disc: Disc) -> Disc {
    let (radius, width) = ring_size(disc);
    Disc {
        r: radius + width * NOTCH_OVERHANG,
        ..disc
    }
}

/// Returns the radius and the stroke width of the ring around a node.
fn ring_size(disc: Disc) -> (f64, f64) {
    let width = (disc.r * 0.15).clamp(2.5, 5.0);
    (disc.r + 2.5 + width, width)
}

/// Returns the votes in drawing order: yes, pending, unavailable, no. A weighted node appears once per
/// vote.
fn ordered_votes(view: &TallyView, voters: NodeSet) -> Vec<(NodeId, VoteState)> {
    let tally = &view.tally;
    let (yes, no) = (
        tally.yes.intersection(voters),
        tally.no.intersection(voters),
    );
    let unanswered = voters.difference(yes).difference(no);
    let pending = unanswered.intersection(view.possible);
    let votes_of = |set: NodeSet, vote| {
        set.iter().flat_map(move |node| {
            let weight = tally.weight_of(NodeSet::EMPTY.with(node));
            std::iter::repeat_n((node, vote), weight.into())
        })
    };
    votes_of(yes, VoteState::Yes)
        .chain(votes_of(pending, VoteState::Pending))
        .chain(votes_of(
            unanswered.difference(pending),
            VoteState::Unavailable,
        ))
        .chain(votes_of(no, VoteState::No))
        .collect()
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::Micros;
    use quorate_protocol_api::tally::{Outcome, Requirement, Subject, Tally};

    use super::*;
    use crate::geometry::point;

    fn arcs(nodes: u8, yes: u8) -> VoteArcs {
        let disc = Disc {
            center: point(100.0, 100.0),
            r: 30.0,
        };
        let voters = NodeSet::all(nodes);
        let tally = Tally {
            subject: Subject::Election { term: 1 },
            request: None,
            collector: NodeId(0),
            phase: 0,
            voters,
            yes: (0..yes).map(NodeId).collect(),
            no: NodeSet::EMPTY,
            requirement: Requirement::majority_of(voters),
            outcome: Outcome::Open,
        };
        let view = TallyView {
            title: tally.title(),
            tally,
            decision_verb: quorate_core::key!("decided_name.committed"),
            possible: voters,
            recent_votes: Vec::new(),
            since: Micros::ZERO,
            step: 0,
        };
        VoteArcs::around(disc, &view)
    }

    #[test]
    fn arcs_are_merged_only_in_large_clusters() {
        assert_eq!(arcs(5, 2).arcs.len(), 5);
        assert_eq!(arcs(101, 40).arcs.len(), 2);
        assert_eq!(arcs(1, 1).arcs.len(), 1);
    }

    #[test]
    fn notch_is_on_top_when_all_votes_are_required() {
        let notch = arcs(2, 0).notch.expect("the quorum size is known");
        assert!((notch.0.x - 100.0).abs() < 1e-6 && notch.1.y < notch.0.y);
    }
}
