//! Classifies a message by its relation to the counts on the stage, which decides how
//! prominently it is drawn.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::Run;
use quorate_view::stage::InFlightMessage;
use quorate_view::stage::flow::{Routing, message_phase, question_step};

use crate::layout::StageLayout;
use crate::layout::count::CountAreas;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    /// A vote on its way to a count that the stage shows.
    Vote,
    /// A vote for a phase or an attempt that is over.
    LateVote,
    /// A request, a reply, or any other message that is worth following.
    Other,
    /// A message that has nothing to do with the counts, but changes what its receiver shows.
    News,
    /// A heartbeat, or any other message that could be mistaken for part of a count. It is
    /// drawn as a gray dot.
    Incidental,
}

/// A count on the stage, with its state and its geometry. In a flowchart, it may be a still empty hexagon.
#[derive(Clone, Copy)]
pub(super) struct Site<'a> {
    pub routing: &'a Routing,
    pub areas: CountAreas,
}

impl StageLayout {
    pub(super) fn sites(&self) -> impl Iterator<Item = Site<'_>> {
        let charts = self.flow.iter().flat_map(|flow| &flow.charts);
        let charts = charts.map(|chart| Site {
            routing: &chart.routing,
            areas: chart.count_areas(),
        });
        charts.chain(self.counts.iter().map(|place| Site {
            routing: &place.routing,
            areas: place.areas(),
        }))
    }
}

/// Returns the `Part` that a message plays, and the count that it belongs to, if any.
pub(super) fn classify<'a>(
    run: &Run,
    layout: &StageLayout,
    sites: &[Site<'a>],
    message: &InFlightMessage,
) -> (Part, Option<Site<'a>>) {
    let is_answer = matches!(message.kind, MessageKind::Ack | MessageKind::Rejection);
    let [asker, answerer] = if is_answer {
        [message.to, message.from]
    } else {
        [message.from, message.to]
    };
    let collector = |site: &Site| site.routing.collector.map(Endpoint::from);
    let at = |end| sites.iter().find(move |site| collector(site) == Some(end));
    let site = at(asker).or_else(|| at(answerer)).copied();
    let part = site.map(|site| Context::new(run, site.routing, message).part());
    if let Some(part @ (Part::Vote | Part::LateVote | Part::Other)) = part {
        return (part, site);
    }
    // A flowchart has only the edges of its count. Real links carry any message, which recedes only if it is
    // futile, or would distract from the votes. Beside the logs, what a new leader sends is the point.
    let is_near = |site: &&Site| collector(site).is_some_and(|it| !layout.are_separated(it, asker));
    let is_in_focus = |site: &Site| {
        site.routing.is_open || site.routing.election_step.is_some() && layout.log_grid.is_none()
    };
    let recedes = match (message.from, message.to) {
        (Endpoint::Node(from), Endpoint::Node(to))
            if !layout.liars.contains(from) && !run.is_manual() =>
        {
            let is_futile = site.is_some_and(|site| {
                site.routing.down.contains(to) || layout.are_separated(message.from, message.to)
            });
            is_futile || sites.iter().filter(is_near).any(is_in_focus)
        }
        _ => false,
    };
    let is_unrelated = message.background || layout.flow.is_some() || recedes;
    match message.effect {
        _ if !is_unrelated => (Part::Other, None),
        Some(_) => (Part::News, None),
        None => (Part::Incidental, None),
    }
}

/// A message together with the state of a count whose collector sends or receives it, for classifying it.
pub(super) struct Context<'a> {
    run: &'a Run,
    routing: &'a Routing,
    message: &'a InFlightMessage,
}

impl<'a> Context<'a> {
    pub(super) fn new(run: &'a Run, routing: &'a Routing, message: &'a InFlightMessage) -> Self {
        Context {
            run,
            routing,
            message,
        }
    }

    fn part(&self) -> Part {
        let (routing, message) = (self.routing, self.message);
        let is_part = match (message.from, message.to) {
            (Endpoint::Node(from), Endpoint::Node(_)) if self.is_vote() => {
                let is_repeated = routing.seated.contains(from) && !routing.is_count_shared;
                return match () {
                    () if is_repeated || message.background => Part::Incidental,
                    () if self.is_late(from) => Part::LateVote,
                    () if self.is_surplus_answer(from) => Part::Incidental,
                    () => Part::Vote,
                };
            }
            (Endpoint::Node(_), Endpoint::Node(_)) if message.background => false,
            (Endpoint::Node(from), Endpoint::Node(to)) if routing.collector == Some(from) => {
                !self.is_surplus_question(to)
            }
            // A rival's question would be taken for the collector's own.
            (Endpoint::Node(from), Endpoint::Node(_)) => {
                !matches!(message.kind, MessageKind::Poll | MessageKind::Proposal)
                    && !self.is_surplus_answer(from)
            }
            (_, Endpoint::Client(client)) => routing.client == Some(client),
            (Endpoint::Client(_), _) => !message.background,
        };
        if is_part {
            Part::Other
        } else {
            Part::Incidental
        }
    }

    /// Returns whether the message goes to the collector's count, rather than to the node itself.
    pub(super) fn is_vote(&self) -> bool {
        let is_answer = match self.message.kind {
            MessageKind::Ack | MessageKind::Rejection => true,
            // Where every node counts, the messages of the first phase are votes as well.
            MessageKind::Poll => self.routing.is_count_shared,
            _ => self.message.background,
        };
        is_answer && self.message.to.node() == self.routing.collector
    }

    fn is_late(&self, voter: NodeId) -> bool {
        let routing = self.routing;
        let answers_old_question =
            routing.has_asked_since(voter, question_step(self.run, self.message.message));
        // A rejection can end the count, unless the collector has already started over.
        let is_harmless = self.message.kind != MessageKind::Rejection || routing.is_retry;
        self.is_of_past_phase() || answers_old_question && is_harmless
    }

    /// Returns whether a message from the collector adds nothing to its count.
    fn is_surplus_question(&self, to: NodeId) -> bool {
        let (routing, send_step) = (self.routing, self.send_step());
        // A leader keeps sending its entries to a node that is down.
        let is_futile = routing.down.contains(to) && send_step != routing.first_step;
        is_futile
            || routing.has_asked_since(to, send_step)
            || self.is_after(routing.election_step)
            || self.is_of_past_phase()
            || self.is_for_other_command()
    }

    /// Returns whether a message to the collector adds nothing to its count.
    fn is_surplus_answer(&self, from: NodeId) -> bool {
        let routing = self.routing;
        let is_ahead = |phase| message_phase(self.run, self.message.message) > Some(phase);
        self.is_after(routing.answer_steps.get(from.index()).copied().flatten())
            || routing.shared_phase.is_some_and(is_ahead)
            || self.is_of_past_phase()
            || self.is_for_other_command()
    }

    fn is_for_other_command(&self) -> bool {
        self.routing.is_count_shared
            && self
                .routing
                .is_for_other_command(self.run, self.message.message)
    }

    fn is_of_past_phase(&self) -> bool {
        // A rejection can end the current phase, whichever phase it names.
        self.routing.past_phase.is_some_and(|past| {
            self.message.kind != MessageKind::Rejection
                && message_phase(self.run, self.message.message).is_some_and(|it| it <= past)
        })
    }

    /// Returns whether the collector sent the message in the step in which it decided, or later.
    pub(super) fn follows_decision(&self) -> bool {
        let is_later = |(step, _)| self.send_step() >= Some(step);
        self.message.from.node() == self.routing.collector
            && self.routing.decision.is_some_and(is_later)
    }

    fn is_after(&self, step: Option<u64>) -> bool {
        step.is_some() && self.send_step() > step
    }

    fn send_step(&self) -> Option<u64> {
        Some(self.run.trace().message(self.message.message.0)?.send_step)
    }
}
