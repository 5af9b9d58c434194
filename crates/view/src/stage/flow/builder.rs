//! Fills the rows of a chart from the attempt that a side shows.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::tally::Subject;
use quorate_protocol_api::view_model::{Counting, RoleKind};
use quorate_run::describe_response;

use super::content::{ChartContent, Request};
use super::voters::may_vote;
use super::{Chart, Collector, FlowView, RequestEdges, Tone, Wordings, text};
use crate::outcome::{Attempt, AttemptOutcome};
use crate::spotlight::Scene;
use crate::stage::count::traffic::VoteTraffic;
use crate::stage::count::{Count, Transit};
use crate::stage::{ClusterView, Layer, NodeDetail};

pub(super) struct ChartBuilder<'a> {
    pub cluster: &'a ClusterView,
    pub flow: &'a FlowView,
    pub side: usize,
    nodes: NodeSet,
    /// The attempt or request that the side shows, or `None` if it shows neither.
    pub content: Option<&'a ChartContent>,
}

impl<'a> ChartBuilder<'a> {
    pub(super) fn new(cluster: &'a ClusterView, side: usize) -> Option<Self> {
        let flow = cluster.flow.as_ref()?;
        let nodes = cluster.sides.get(side)?.nodes;
        Some(ChartBuilder {
            cluster,
            flow,
            side,
            nodes,
            content: flow.shown(side),
        })
    }

    pub(super) fn build(&self) -> Chart {
        let result = self.result();
        Chart {
            is_at_rest: self.content.is_none(),
            request: self.request().map(|request| self.request_edges(request)),
            collector: self.collector(),
            broadcast: self.vote().map_or_default(|(shown, traffic)| {
                text::broadcast(shown, traffic, self.cluster.has_read_quorums)
            }),
            answers: self
                .vote()
                .map_or_default(|(_, traffic)| traffic.answers.clone()),
            voters: self
                .nodes
                .iter()
                .map(|node| self.voter(self.node(node)))
                .collect(),
            cut_off: self.cut_off().len(),
            count: self.count(&result),
            result,
            steps: self.steps(),
        }
    }

    /// Returns the voters that are on other sides.
    pub(super) fn cut_off(&self) -> NodeSet {
        let members = self.cluster.nodes.iter().filter(|node| may_vote(node));
        let members = || members.map(|node| node.id).collect();
        let voters: NodeSet = self
            .tally()
            .map_or_else(members, |shown| shown.tally.voters);
        voters.difference(self.nodes)
    }

    pub(super) fn scene(&self) -> &Scene {
        &self.cluster.spotlight.scenes[self.side]
    }

    pub(super) fn shown_count(&self) -> Option<&'a Count> {
        self.cluster.counts.get(self.content?.count?)
    }

    pub(super) fn vote(&self) -> Option<(&Attempt, &VoteTraffic)> {
        let count = self.shown_count()?;
        Some((&count.attempt, &count.traffic))
    }

    pub(super) fn tally(&self) -> Option<&Attempt> {
        Some(&self.shown_count()?.attempt)
    }

    pub(super) fn request(&self) -> Option<&Request> {
        self.content.as_ref()?.request.as_ref()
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
        let presumed = || {
            let nodes = self.cluster.presumed_collectors(self.side);
            nodes
                .iter()
                .next()
                .filter(|_| nodes.len() == 1 && self.content.is_none())
        };
        collector
            .or_else(contacted)
            .or_else(leader)
            .or_else(presumed)
    }

    pub(super) fn leads(&self, node: NodeId) -> bool {
        self.node(node).view.kind == RoleKind::Leader
    }

    fn request_edges(&self, request: &Request) -> RequestEdges {
        let traffic = request.traffic;
        let command = request.outcome.command.to_spelled_out_arg();
        let plain = msg!("message.request", operation = command);
        let other_than_collector =
            |node: NodeId| (Some(node) != self.collector_node()).then_some(node);
        let via = traffic.contacted.and_then(other_than_collector);
        let tally = self.tally().map(|shown| &shown.tally);
        let waits_for_election = tally.is_some_and(|tally| tally.subject.is_election());
        // If no one else asks for a new view, the old one still has its leader.
        let needs_leader = self.tally().is_some_and(|shown| {
            waits_for_election && !matches!(shown.outcome, AttemptOutcome::Unsupported { .. })
        });
        // The request may have gone to a node that has been deposed, or is about to be.
        let has_leader = self.nodes.iter().any(|node| self.leads(node));
        let is_counted = tally.is_some_and(|tally| tally.request.is_some());
        let (reply, reply_label, reply_tone) = match (traffic.response, self.deferral(request)) {
            (None, Some((node, deferral))) => {
                let label = text::deferral(deferral, other_than_collector(node));
                (Transit::Delivered, label, Tone::Pending)
            }
            (response, _) => {
                let mut label = text::replies_needed(self.flow.replies_needed);
                let delivered = response.filter(|_| traffic.reply == Transit::Delivered);
                if let Some(response) = delivered.filter(|_| label.is_empty()) {
                    label.push(describe_response(response, Some(request.outcome.command)).label);
                }
                (traffic.reply, label, request.outcome.reply_tone(response))
            }
        };
        RequestEdges {
            client: request.outcome.id.client,
            label: match via {
                _ if needs_leader && !has_leader => {
                    text::waiting_request(plain, via, self.cluster.vocabulary.leader)
                }
                Some(node) if waits_for_election => text::request_elsewhere(plain, node),
                _ => text::forwarded_request(plain, via),
            },
            request: if is_counted {
                Transit::Delivered
            } else {
                traffic.request
            },
            other_recipient: via.filter(|_| waits_for_election),
            reply,
            is_awaited: request.outcome.is_awaited,
            reply_label,
            reply_tone,
        }
    }

    /// Returns the last redirect or busy reply to a request, and its sender. Returns `None` if there is a new
    /// leader since, unless the reply redirects to that leader.
    fn deferral(&self, request: &Request) -> Option<(NodeId, Response)> {
        let (sender, reply) = request.traffic.deferral?;
        let is_elected = self.tally().is_some_and(|it| it.outcome.is_elected());
        let is_new = |node: &NodeId| self.leads(*node) && (is_elected || *node != sender);
        let new_leader = self.collector_node().filter(is_new);
        let is_current = new_leader.is_none_or(|node| reply == Response::Redirect(node));
        is_current.then_some((sender, reply))
    }

    fn collector(&self) -> Collector {
        let role = self.cluster.vocabulary.leader;
        let has_leader = self.cluster.has_leader;
        let Some(id) = self.collector_node() else {
            let title = if has_leader {
                msg!("flow.role.vacant", role = role)
            } else if self.flow.counting == Counting::EveryNode {
                msg!("flow.role.every_node")
            } else if self.content.is_none()
                && self.cluster.presumed_collectors(self.side).len() > 1
            {
                text::collector_of_each_client(role, self.cluster.contacts(self.side))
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
            _ if node.is_byzantine() => vec![msg!("stage.equivocates")],
            _ if let Some(command) = self.adopted_command() => vec![
                msg!("flow.adopted", command = command),
                msg!("flow.adopted.short", command = command),
            ],
            (_, Some((shown, traffic))) => self.rounds_or_term(shown, traffic),
            (_, None) if has_leader && !self.leads(id) => vec![msg!("flow.role.not", role = role)],
            (_, None) if has_leader && self.has_turned_away(id) => {
                vec![msg!("flow.role.not_then", role = role)]
            }
            (_, None) => Vec::new(),
        };
        let mut title = Vec::from_iter(with_role);
        // At rest, the role of a node that has only been chosen for a request would look like leadership.
        if !has_leader && self.content.is_none() && !title.is_empty() && detail.is_empty() {
            title.insert(0, msg!("flow.role.next", node = id, role = role));
        }
        // Without this, a node that has no role would seem to have taken over from the leader.
        if title.is_empty() && self.vote().is_some() && self.flow.counting == Counting::EveryNode {
            title.push(msg!("flow.role.observer", node = id));
        }
        title.push(msg!("stage.node", node = id));
        Collector {
            node: Some(id),
            title,
            detail,
            is_vacant: false,
        }
    }

    /// Returns the value of another request, which the collector has had to propose instead of its own.
    fn adopted_command(&self) -> Option<Command> {
        let tally = &self.tally()?.tally;
        let own = self.request()?.outcome.id;
        let is_adopted = tally.request.is_some_and(|id| id != own);
        tally.subject.command().filter(|_| is_adopted)
    }

    /// Returns whether the client has timed out, and its last redirect or busy reply came from `node`.
    fn has_turned_away(&self, node: NodeId) -> bool {
        let request = self.request().filter(|request| request.has_timed_out());
        let deferral = request.and_then(|request| request.traffic.deferral);
        deferral.is_some_and(|(sender, _)| sender == node)
    }

    /// Returns the role in which a node has counted, which it may have lost since.
    pub(super) fn collector_role(&self, node: NodeId) -> Option<LocalizedMsg> {
        let role = self.cluster.vocabulary.leader;
        let has_leader = self.cluster.has_leader;
        let is_in_charge = match self.tally() {
            _ if self.node(node).is_stale_leader => {
                return Some(msg!("flow.role.stale", role = role));
            }
            Some(shown) if shown.tally.subject.is_election() => return self.election_role(shown),
            Some(shown) if self.flow.counting != Counting::EveryNode => {
                if shown.is_collector_deposed {
                    return Some(if self.leads(node) {
                        msg!("flow.role.stale", role = role)
                    } else {
                        msg!("flow.role.former", role = role)
                    });
                }
                !has_leader || self.leads(node) || self.node(node).status == NodeStatus::Down
            }
            Some(_) if has_leader => self.leads(node),
            Some(_) => self
                .request()
                .is_some_and(|request| request.traffic.contacted == Some(node)),
            // The node may have become the leader only after the client had given up.
            None if has_leader => {
                self.leads(node) && !self.request().is_some_and(Request::has_timed_out)
            }
            None => true,
        };
        is_in_charge.then(|| role.into())
    }

    /// Returns the role of an election's collector: leader if it has won and still leads, and otherwise
    /// candidate. Returns `None` for a view change, in which every node counts the votes.
    fn election_role(&self, shown: &Attempt) -> Option<LocalizedMsg> {
        let has_won = match shown.tally.subject {
            Subject::ViewChange { .. } => return None,
            Subject::History { .. } => true,
            _ => shown.outcome.is_elected(),
        };
        Some(if has_won && self.leads(shown.tally.collector) {
            self.cluster.vocabulary.leader.into()
        } else {
            msg!("role.candidate")
        })
    }

    fn rounds_or_term(&self, shown: &Attempt, traffic: &VoteTraffic) -> Wordings {
        let mut wordings = match shown.tally.subject {
            Subject::Promises { round, .. } | Subject::LeaderPromises { round } => {
                text::proposal_number(round, shown.tally.collector)
            }
            _ => text::rounds(shown, &traffic.earlier_rounds, &self.flow.steps),
        };
        if wordings.is_empty() && traffic.is_second_attempt {
            let refusal = traffic.refusal.clone();
            wordings.extend(refusal.map(|it| msg!("flow.new_attempt.after", refusal = it)));
            wordings.push(msg!("flow.new_attempt"));
        }
        let term = shown.tally.subject.term();
        let has_term = term > 0 && self.cluster.shows(Layer::Terms);
        wordings.extend(has_term.then(|| {
            msg!(
                "flow.term",
                name = self.cluster.vocabulary.term,
                term = term
            )
        }));
        wordings
    }

    /// Returns whether the chart shows a request that has not led to a vote, and is not about to.
    pub(super) fn is_without_vote(&self) -> bool {
        let (None, Some(request)) = (self.tally(), self.request()) else {
            return false;
        };
        let collector = self.collector_node();
        // A Byzantine node may have held a vote without reporting it.
        let is_honest = collector.is_none_or(|node| !self.node(node).is_byzantine());
        let lacks_leader =
            self.cluster.has_leader && !collector.is_some_and(|node| self.leads(node));
        is_honest && (lacks_leader || request.is_stuck || request.is_over())
    }
}
