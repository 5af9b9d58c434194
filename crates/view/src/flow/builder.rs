//! Fills the rows of a chart from the attempt that a side shows.

use std::borrow::Cow;

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::tally::Subject;
use quorate_protocol_api::view_model::{Counting, RoleKind};

use super::attempts::{Attempt, Request};
use super::traffic::{Exchange, VoteTraffic};
use super::{
    Chart, ChartFocus, Chip, Collector, FlowView, Passage, RequestEdges, Tone, Vote, Voter,
    Wordings, text,
};
use crate::spotlight::{ShownTally, Verdict};
use crate::{ClusterView, NodeDetail, UnappliedWrite};

pub(super) struct ChartBuilder<'a> {
    pub cluster: &'a ClusterView,
    pub flow: &'a FlowView,
    side: usize,
    nodes: NodeSet,
    /// `None` at rest.
    pub attempt: Option<Cow<'a, Attempt>>,
}

impl<'a> ChartBuilder<'a> {
    pub(super) fn new(cluster: &'a ClusterView, side: usize, focus: ChartFocus) -> Option<Self> {
        let (flow, nodes) = (cluster.flow.as_ref()?, cluster.sides.get(side)?.nodes);
        let as_selected = |attempt: &'a Attempt| {
            let node = focus.selected.filter(|node| nodes.contains(*node));
            match node.and_then(|node| attempt.tally()?.as_counted_by(node)) {
                Some(shown) => Cow::Owned(Attempt {
                    vote: Some((shown, VoteTraffic::default())),
                    request: attempt.request.clone(),
                    ..*attempt
                }),
                None => Cow::Borrowed(attempt),
            }
        };
        Some(ChartBuilder {
            cluster,
            flow,
            side,
            nodes,
            attempt: flow.shown(side, focus).map(as_selected),
        })
    }

    pub(super) fn build(&self) -> Chart {
        let members = self.cluster.nodes.iter().filter(|node| may_vote(node));
        let members = || members.map(|node| node.id).collect();
        let voters: NodeSet = self
            .tally()
            .map_or_else(members, |shown| shown.tally.voters);
        Chart {
            request: self.request().map(|request| self.request_edges(request)),
            collector: self.collector(),
            broadcast: self
                .vote()
                .map_or_else(Vec::new, |(_, traffic)| text::broadcast(traffic)),
            voters: self
                .nodes
                .iter()
                .map(|node| self.voter(self.node(node)))
                .collect(),
            cut_off: voters.difference(self.nodes).len(),
            count: self.count(),
            result: self.result(self.attempt.as_deref()),
            steps: self.steps(),
            chips: self.chips(),
        }
    }

    pub(super) fn vote(&self) -> Option<&(ShownTally, VoteTraffic)> {
        self.attempt.as_ref()?.vote.as_ref()
    }

    pub(super) fn tally(&self) -> Option<&ShownTally> {
        self.attempt.as_ref()?.tally()
    }

    pub(super) fn request(&self) -> Option<&Request> {
        self.attempt.as_ref()?.request.as_ref()
    }

    pub(super) fn node(&self, node: NodeId) -> &NodeDetail {
        &self.cluster.nodes[node.index()]
    }

    /// Returns the node that counts, or else the one that has the request, or else the leader.
    pub(super) fn collector_node(&self) -> Option<NodeId> {
        let contacted = || {
            self.request()?
                .traffic
                .contacted
                .filter(|node| self.nodes.contains(*node))
        };
        let leader = || {
            let leaders = self.nodes.iter().filter(|node| self.leads(*node));
            leaders.max_by_key(|node| self.cluster.coordinator == Some(*node))
        };
        let collector = self.tally().map(|shown| shown.tally.collector);
        collector.or_else(contacted).or_else(leader)
    }

    pub(super) fn leads(&self, node: NodeId) -> bool {
        self.node(node).view.kind == RoleKind::Leader
    }

    fn request_edges(&self, request: &Request) -> RequestEdges {
        let traffic = request.traffic;
        let command = request.state.command.to_spelled_out_arg();
        let plain = msg!("message.request", operation = command);
        let via = traffic
            .contacted
            .filter(|node| Some(*node) != self.collector_node());
        let is_election = self
            .tally()
            .is_some_and(|shown| shown.tally.subject.is_election());
        let detailed = match via {
            _ if is_election => Some(msg!(
                "flow.request.needs_leader",
                request = plain.clone(),
                role = self.cluster.leader_name
            )),
            Some(node) => Some(msg!(
                "flow.request.via",
                request = plain.clone(),
                node = node
            )),
            None => None,
        };
        let is_counted = self
            .tally()
            .is_some_and(|shown| shown.tally.request.is_some());
        RequestEdges {
            client: request.state.id.client,
            label: detailed.into_iter().chain([plain]).collect(),
            request: if is_counted {
                Passage::Delivered
            } else {
                traffic.request
            },
            reply: traffic.reply,
            is_refused: !matches!(
                traffic.response,
                None | Some(Response::Done { .. } | Response::Swapped { succeeded: true })
            ),
        }
    }

    fn collector(&self) -> Collector {
        let (role, has_leader) = (self.cluster.leader_name, self.cluster.has_leader);
        let Some(id) = self.collector_node() else {
            let title = if has_leader {
                msg!("flow.role.vacant", role = role)
            } else {
                msg!("flow.role.any_node", role = role)
            };
            return Collector {
                node: None,
                title: vec![title, role.into()],
                detail: Vec::new(),
                is_vacant: has_leader,
            };
        };
        let node = self.node(id);
        let with_role = self
            .collector_role(id)
            .map(|role| msg!("flow.role", role = role, node = id));
        let detail = match (node.status, self.vote()) {
            (NodeStatus::Down, _) => vec![msg!("stage.down")],
            (NodeStatus::Paused, _) => vec![msg!("stage.paused")],
            _ if !node.twins.is_empty() => vec![msg!("stage.equivocates")],
            (_, Some((shown, traffic))) => self.rounds_or_term(shown, traffic),
            (_, None) if has_leader && !self.leads(id) => vec![msg!("flow.role.not", role = role)],
            (_, None) => Vec::new(),
        };
        Collector {
            node: Some(id),
            title: with_role
                .into_iter()
                .chain([msg!("stage.node", node = id)])
                .collect(),
            detail,
            is_vacant: false,
        }
    }

    /// Returns the role in which a node has counted, which it may have lost since.
    fn collector_role(&self, node: NodeId) -> Option<LocalizedMsg> {
        let (role, has_leader) = (self.cluster.leader_name, self.cluster.has_leader);
        let is_deposed =
            has_leader && !self.leads(node) && self.node(node).status != NodeStatus::Down;
        let is_in_charge = match self.tally().map(|shown| shown.tally.subject) {
            Some(Subject::ViewChange { .. }) => false,
            Some(Subject::History { .. }) if self.leads(node) => true,
            Some(subject) if subject.is_election() => return Some(msg!("role.candidate")),
            Some(_) if self.flow.counting != Counting::EveryNode => {
                return Some(if is_deposed {
                    msg!("flow.role.former", role = role)
                } else {
                    role.into()
                });
            }
            _ if has_leader => self.leads(node),
            Some(_) => self
                .request()
                .is_some_and(|request| request.traffic.contacted == Some(node)),
            None => true,
        };
        is_in_charge.then(|| role.into())
    }

    fn rounds_or_term(&self, shown: &ShownTally, traffic: &VoteTraffic) -> Wordings {
        let mut wordings = text::rounds(&shown.tally, &traffic.earlier_rounds, &self.flow.steps);
        let term = shown.tally.subject.term();
        wordings
            .extend((term > 0).then(|| msg!("flow.term", name = self.flow.term_name, term = term)));
        wordings
    }

    fn voter(&self, node: &NodeDetail) -> Voter {
        let without_edges = Voter {
            node: node.id,
            ask: None,
            vote: None,
            tone: Tone::Neutral,
            remark: Vec::new(),
        };
        let Some((shown, traffic)) = self.vote() else {
            return Voter {
                ask: (!node.is_service).then_some(Passage::Unused),
                vote: may_vote(node).then_some(Vote::NotCalled),
                ..without_edges
            };
        };
        let tally = &shown.tally;
        let is_asked = traffic.exchange(node.id).ask != Passage::Unused && !node.is_service
            || tally.yes.union(tally.no).contains(node.id);
        // A register or a program chooses whom to ask, whereas a vote on a slot goes to all voters.
        let is_selective = !self.cluster.has_leader && tally.subject.slot().is_none();
        if !is_asked && is_selective && !traffic.asked().is_empty() {
            let remark = vec![msg!("flow.not_asked")];
            return Voter {
                remark,
                ..without_edges
            };
        }
        if is_asked || tally.voters.contains(node.id) {
            self.participant(node, shown, traffic.exchange(node.id))
        } else {
            without_edges
        }
    }

    fn participant(&self, node: &NodeDetail, shown: &ShownTally, exchange: Exchange) -> Voter {
        let (tally, id) = (&shown.tally, node.id);
        let is_collector = id == tally.collector;
        let has_voted = tally.yes.union(tally.no).contains(id);
        let vote = match exchange.answer {
            _ if tally.yes.contains(id) => Vote::Yes,
            _ if tally.no.contains(id) => Vote::No,
            Passage::Delivered if tally.outcome.is_success() && exchange.is_yes => Vote::Late,
            Passage::Lost => Vote::Lost,
            _ => Vote::Missing,
        };
        // Where every node counts, a vote need not answer a message of the collector.
        let has_answered = has_voted && (is_collector || self.flow.counting != Counting::EveryNode);
        let tone = match vote {
            Vote::Yes => yes_tone(shown, node),
            Vote::No => Tone::Failed,
            _ if exchange.is_yes
                && tally.outcome.is_open()
                && exchange.answer != Passage::Delivered =>
            {
                Tone::Pending
            }
            _ => Tone::Neutral,
        };
        Voter {
            node: id,
            ask: Some(if has_answered {
                Passage::Delivered
            } else {
                exchange.ask
            }),
            vote: tally.voters.contains(id).then_some(vote),
            tone,
            remark: if is_collector && has_voted {
                text::own_vote(tally.subject)
            } else {
                Vec::new()
            },
        }
    }

    fn chips(&self) -> Vec<Chip> {
        let shown = self.attempt.as_ref().map(|attempt| attempt.id);
        let all = &self.flow.sides[self.side].all;
        let others = all.iter().filter(|attempt| Some(attempt.id) != shown);
        let chip = |attempt: &Attempt| {
            let result = self.result(Some(attempt));
            Chip {
                attempt: attempt.id,
                text: text::chip(attempt.tally(), result.text),
                tone: result.tone,
            }
        };
        others.map(chip).collect()
    }
}

fn may_vote(node: &NodeDetail) -> bool {
    !node.is_service && node.view.kind != RoleKind::NonVoter
}

/// A voter takes the color of a decision only once it has learned of it.
fn yes_tone(shown: &ShownTally, node: &NodeDetail) -> Tone {
    let is_unaware = matches!(node.labels.write, Some(UnappliedWrite::Undecided(_)));
    let subject = shown.tally.subject;
    let is_logged_write =
        subject.slot().is_some() && subject.command().is_some_and(Command::is_write);
    let has_lost_value = is_logged_write && node.labels.value.is_none();
    match (shown.verdict, super::result::tone(shown)) {
        (Verdict::Discarded | Verdict::Lost | Verdict::DecidedLater, _) => Tone::Neutral,
        (_, Tone::Decided) if is_unaware => Tone::Pending,
        (_, Tone::Decided) if has_lost_value => Tone::Neutral,
        (_, tone @ (Tone::Decided | Tone::Reached)) => tone,
        _ => Tone::Pending,
    }
}
