//! Chooses what the screen is about: for each side of the network, one request, an election or the
//! condition of that side.
//!
//! The stage, the status, the top bar and the exporters all read the [`Spotlight`], and never each other.
//!
//! It is built in one direction. First, `scene` chooses the topic of each side, and `choice` the attempts that
//! go with it. Then [`outcome`](crate::outcome) judges those requests and attempts. Last, `pairing` finds
//! the earlier quorum that explains the one on the stage.

mod choice;
mod pair;
mod pairing;
mod quorum;
pub mod request_row;
mod scene;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::{Counting, TallyView};
use quorate_run::probe::Diagnosis;
use quorate_run::record::TallyRecord;
use quorate_run::tallies::Tallies;
use quorate_run::{RequestState, Run, WriteFate};

use crate::facts::Side;
use crate::facts::sides::sides;
use crate::outcome::{
    Assessor, Attempt, DiscardCause, Judge, RequestOutcome, RequestProgress, loss_to_report,
};
use choice::SideAttempts;
pub use pair::{QuorumPair, Relation};
use pairing::{PairFinder, rival_proposal};
pub use quorum::QuorumSize;
use scene::{ChosenScene, SceneBuilder};
pub use scene::{Scene, Topic};

/// What the user has asked to see.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct UserChoice {
    /// The request that the user has picked. Its side shows it instead of the latest one.
    pub request: Option<RequestId>,
    /// The node whose tally is shown where several nodes count the same vote.
    pub node: Option<NodeId>,
    /// The node that gets the next request.
    pub recipient: Option<NodeId>,
}

/// A value that a quorum has accepted, although no node has counted those acceptances.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct UnlearnedChoice {
    pub command: Command,
    pub acceptors: NodeSet,
}

impl UnlearnedChoice {
    /// Returns `None` if any node is Byzantine, since such a node does not report what it has learned.
    fn at_cursor(run: &Run) -> Option<UnlearnedChoice> {
        let cursor = run.cursor();
        let (_, choice) = cursor.monitor.unlearned_choice()?;
        let is_honest = cursor.world.byzantine_nodes().is_empty();
        is_honest.then_some(UnlearnedChoice {
            command: choice.value.command,
            acceptors: choice.acceptors,
        })
    }
}

/// The requests and attempts that the screen is about at the cursor, with their outcomes.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Spotlight {
    /// What each of the cluster's sides shows.
    pub scenes: Vec<Scene>,
    /// The requests that the scenes are about.
    pub requests: Vec<RequestOutcome>,
    /// The attempts on the stage, at most two per side: the one for its topic, and then a competing attempt
    /// or an ongoing election.
    pub attempts: Vec<Attempt>,
    /// An attempt on the stage and the one that explains it, which need not be among `attempts`.
    pub pair: Option<QuorumPair>,
    /// The later of two writes that compete for one slot, which has a color of its own.
    pub rival_write: Option<Command>,
    pub unlearned_choice: Option<UnlearnedChoice>,
    /// A vote that no client asked for and that can still succeed, whether or not a side shows it.
    pub(crate) ongoing_vote: Option<TallyView>,
    /// The number of votes that a decision currently needs. There are several sizes if nodes disagree about
    /// the membership, and none if the protocol has no quorums.
    pub quorum_sizes: Vec<QuorumSize>,
    /// Whether the probe has found that the cluster would answer no new write.
    pub(crate) is_cluster_blocked: bool,
    /// The probe's result, if the outcomes of the requests rest on one.
    pub(crate) diagnosis: Option<Diagnosis>,
    pub choice: UserChoice,
}

impl Spotlight {
    pub(crate) fn new(tallies: &Tallies, assessor: &Assessor, choice: UserChoice) -> Spotlight {
        let run = tallies.run;
        let judge = Judge::new(tallies, assessor.diagnosis);
        let chosen = choose_scenes(tallies, judge, assessor, choice);
        let requests = judge_requests(run, judge, assessor.sides, &chosen);
        let mut attempts = Vec::new();
        for (side, chosen) in chosen.iter().enumerate() {
            attempts.extend(chosen.records.iter().map(|record| Attempt {
                side,
                ..judge.attempt(record, &requests, chosen.attempts.for_requests())
            }));
        }
        let votes = chosen
            .iter()
            .filter_map(|it| it.attempts.latest_internal_vote());
        let scenes: Vec<Scene> = chosen.iter().map(|chosen| chosen.scene).collect();
        let pair = find_pair(tallies, judge, assessor, &scenes, &attempts);
        let rival_write = pair.as_ref().and_then(|pair| pair.rival_write);
        Spotlight {
            pair,
            rival_write: rival_write.or_else(|| rival_proposal(run)),
            unlearned_choice: UnlearnedChoice::at_cursor(run),
            scenes,
            requests,
            quorum_sizes: quorum::sizes(run, &attempts),
            attempts,
            ongoing_vote: votes.map(|vote| tallies.view(vote)).find(is_under_way),
            is_cluster_blocked: assessor.is_cluster_blocked(),
            diagnosis: assessor.diagnosis.cloned(),
            choice,
        }
    }

    /// Returns the outcome of a request that is the topic of a scene.
    pub fn request(&self, id: RequestId) -> Option<&RequestOutcome> {
        self.requests.iter().find(|request| request.id == id)
    }

    /// Returns each of the `requests` with its progress, even if the screen does not report that progress
    /// yet. For example, a write without a quorum in reach is already blocked while its proposals are in
    /// flight.
    pub(crate) fn foresee(
        &self,
        run: &Run,
        requests: Vec<RequestState>,
    ) -> Vec<(RequestState, RequestProgress)> {
        let tallies = Tallies::new(run);
        let judge = Judge::new(&tallies, self.diagnosis.as_ref());
        let with_progress = |state| (state, judge.foreseen_progress(state));
        requests.into_iter().map(with_progress).collect()
    }

    /// Returns the most important attempt of a side.
    pub fn first_attempt(&self, side: usize) -> Option<&Attempt> {
        self.attempts.iter().find(|attempt| attempt.side == side)
    }

    /// Returns the refused write that a side shows, and the reason for the refusal. Returns `None` if the side
    /// shows no such write, or also shows an attempt.
    pub fn refusal(&self, side: usize) -> Option<(Command, TextKey)> {
        let request = self.request(self.scenes.get(side)?.request()?)?;
        match request.progress {
            RequestProgress::Discarded {
                cause: DiscardCause::Refused(reason),
                ..
            } if self.first_attempt(side).is_none() => Some((request.command, reason)),
            _ => None,
        }
    }

    /// Clears the conditions of the sides and `unlearned_choice`. No node knows these facts, and they would
    /// give away the answer to a quiz question about the next request.
    pub fn conceal_conditions(&mut self) {
        self.unlearned_choice = None;
        for scene in &mut self.scenes {
            scene.condition = None;
        }
    }

    /// Returns the most relevant tally: one that is under way, or else the latest. An election that
    /// cannot be won comes last.
    pub fn current_tally(&self) -> Option<&TallyView> {
        let views = self.attempts.iter().map(|shown| &shown.view);
        views.max_by_key(|view| {
            let is_futile = view.tally.subject.is_election() && !view.tally.outcome.is_success();
            (is_under_way(view), !is_futile, view.step)
        })
    }

    /// Returns a vote that belongs to no request and can still succeed, such as an election.
    pub fn internal_vote(&self) -> Option<&Attempt> {
        let mut attempts = self.attempts.iter();
        attempts.find(|shown| shown.tally.request.is_none() && is_under_way(shown))
    }

    /// Returns whether the spotlight changes as soon as time moves on, even without an event. For example, a
    /// completed quorum of promises is shown for only one instant, before the count of acceptances replaces it.
    pub fn is_momentary(&self) -> bool {
        self.scenes.iter().any(|scene| scene.is_momentary)
    }

    /// Returns whether `command` is one of two that the stage shows as decided in one slot.
    pub fn is_in_conflict(&self, command: Command) -> bool {
        let mut attempts = self.attempts.iter();
        attempts.any(|shown| shown.conflicting_commands().any(|other| other == command))
    }
}

/// Returns the spotlight that `cluster_view_showing` would have for `choice` without a diagnosis, but does
/// not build the rest of the `ClusterView`.
pub(crate) fn spotlight_at_cursor(run: &Run, choice: UserChoice) -> Spotlight {
    let requests: Vec<_> = run.recent_requests().collect();
    let faults = run.cursor().world.network.faults();
    let assessor = Assessor {
        run,
        info: &run.protocol().info(),
        sides: &sides(run, &faults),
        faults: &faults,
        recent: &requests,
        diagnosis: None,
        recipient: choice.recipient,
    };
    Spotlight::new(&Tallies::new(run), &assessor, choice)
}

/// Chooses the scene of each side.
fn choose_scenes<'a>(
    tallies: &'a Tallies<'a>,
    judge: Judge<'a>,
    assessor: &Assessor,
    choice: UserChoice,
) -> Vec<ChosenScene<'a>> {
    let run = tallies.run;
    let sides = assessor.sides;
    let chosen = choice.request.and_then(|id| run.request(id));
    let lost = loss_to_report(run);
    let recent: Vec<RequestState> = lost.iter().chain(assessor.recent).copied().collect();
    let attempts = choice::attempts_for(tallies, recent.iter().chain(&chosen));
    let is_count_shared = assessor.info.counting == Some(Counting::EveryNode);
    let choose = |side: &Side| {
        let is_here = |request: &RequestState| {
            sides.len() == 1 || is_on_side(run, request, &attempts, sides, side)
        };
        let builder = SceneBuilder {
            run,
            judge,
            attempts: SideAttempts::new(
                tallies,
                &attempts,
                side.nodes,
                is_count_shared,
                choice.node,
            ),
            condition: assessor.condition(side),
            requests: recent.iter().copied().filter(is_here).collect(),
            running: side.nodes.intersection(run.running_nodes()),
        };
        builder.build(chosen.filter(is_here))
    };
    sides.iter().map(choose).collect()
}

/// Judges the requests that are the topics of the scenes. If two sides show the same request, the side with its
/// most advanced attempt supplies the attempt.
fn judge_requests(
    run: &Run,
    judge: Judge,
    sides: &[Side],
    scenes: &[ChosenScene],
) -> Vec<RequestOutcome> {
    let mut requests: Vec<RequestOutcome> = Vec::new();
    for state in scenes
        .iter()
        .filter_map(|it| run.request(it.scene.request()?))
    {
        if requests.iter().any(|known| known.id == state.id) {
            continue;
        }
        let collector = run.tally_for(state.id).map(|view| view.tally.collector);
        let mut showing = scenes.iter().zip(sides).filter(|(chosen, side)| {
            chosen.scene.request() == Some(state.id)
                && collector.is_some_and(|node| side.nodes.contains(node))
        });
        let attempt = showing
            .next()
            .and_then(|(chosen, _)| chosen.request_attempt);
        requests.push(judge.request(state, attempt));
    }
    requests
}

fn find_pair(
    tallies: &Tallies,
    judge: Judge,
    assessor: &Assessor,
    scenes: &[Scene],
    shown: &[Attempt],
) -> Option<QuorumPair> {
    if assessor.info.intersections.is_empty() || tallies.run.is_load_test() {
        return None;
    }
    let sides = (0..scenes.len()).filter(|side| scenes[*side].topic != Topic::Cluster);
    let in_focus = sides.filter_map(|side| shown.iter().find(|shown| shown.side == side));
    let finder = PairFinder {
        tallies,
        judge,
        shown,
    };
    finder.find(in_focus)
}

/// Returns whether `request` belongs to `side`. A request belongs to the sides that have counted votes for it,
/// or else to the one that handles it.
fn is_on_side(
    run: &Run,
    request: &RequestState,
    attempts: &[&TallyRecord],
    sides: &[Side],
    side: &Side,
) -> bool {
    let own = attempts
        .iter()
        .filter(|record| record.tally.request == Some(request.id));
    let collectors: NodeSet = own.map(|record| record.tally.collector).collect();
    if collectors.is_empty() {
        side.contains(home(run, request, sides))
    } else {
        !collectors.intersection(side.nodes).is_empty()
    }
}

/// Returns the node or client on whose side a request without a tally is shown. If a partition separates a
/// committed write from its client, the write stays with the nodes that store it.
fn home(run: &Run, request: &RequestState, sides: &[Side]) -> Endpoint {
    let node = run.handling_node(request);
    let handler = node.map_or(request.id.client.into(), Endpoint::from);
    let committed = request.fate.filter(|it| it.fate == WriteFate::Committed);
    let holders = committed.map_or(NodeSet::EMPTY, |write| write.holders);
    let is_stored_there = sides
        .iter()
        .any(|side| side.contains(handler) && !side.nodes.intersection(holders).is_empty());
    match holders.iter().next() {
        Some(holder) if !is_stored_there => holder.into(),
        _ => handler,
    }
}

fn is_under_way(view: &TallyView) -> bool {
    view.tally.outcome.is_open() && view.is_reachable()
}
