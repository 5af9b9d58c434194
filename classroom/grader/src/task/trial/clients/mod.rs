//! Decides when clients send which request to which node.

mod results;

use quorate_core::ids::{ClientId, MAX_CLIENTS, Micros, NodeId, NodeSet};
use quorate_core::op::Command;
use quorate_sim::action::Action;
use quorate_sim::scenario::validate::CLIENT_TIMEOUT_RANGE;

use super::cluster::Cluster;
use super::commands::Commands;
use super::{GraderRng, MAX_DELAY_MS, Stream};
use crate::task::check::{LivenessRequirement, RandomRuns};

/// Each run draws one of these as the share of requests that wait for an earlier one to end or
/// stall, instead of starting after a random pause.
const AFTER_RESPONSE_PERCENTS: [u64; 3] = [0, 40, 100];
/// A request that has taken this long is probably stalled.
const STALL_TIME: Micros = Micros::from_millis(350);
/// The share of reads that the next request waits for however long they take, if it waits at all.
const PATIENT_PERCENT: u64 = 50;
/// The share of requests lost in a crash that are followed by a similar one at the same node, which
/// may have forgotten how far it got.
const REPEAT_AFTER_CRASH_PERCENT: u64 = 75;
/// The same for a write after which the run only reads. Those reads reveal a version that the node
/// has used for both values.
const REPEAT_LAST_WRITE_PERCENT: u64 = 20;
/// The share of runs in which one node gets all requests of the streak.
const ONE_NODE_STREAK_PERCENT: u64 = 40;

/// A request in progress, which may span several attempts.
struct Pending {
    client: ClientId,
    node: NodeId,
    command: Command,
    sent_at: Micros,
    attempt: u8,
    /// The time of the next attempt, while the client is between two.
    retry_at: Option<Micros>,
    /// The progress requirement, if it applies to this request.
    liveness: Option<LivenessRequirement>,
    /// The nodes that have been down at some time during the request.
    nodes_down: NodeSet,
}

/// How the clients behave, which is drawn once for each run.
struct Habits {
    /// The longest pause between two requests.
    max_gap_ms: u64,
    /// One of [`AFTER_RESPONSE_PERCENTS`].
    after_response_percent: u64,
    /// The node that gets the requests of the streak while it is available.
    streak_node: Option<NodeId>,
}

/// What has been decided about the next request.
#[derive(Default)]
struct NextRequest {
    /// Its command, while that waits for a node that can take it.
    command: Option<Command>,
    /// Its node, if that is available then.
    node: Option<NodeId>,
    not_before: Micros,
    /// It waits until this time, or until a pending request ends.
    awaits_response_until: Micros,
}

pub(super) struct Clients<'a> {
    check: &'a RandomRuns,
    rng: GraderRng,
    commands: Commands<'a>,
    habits: Habits,
    next: NextRequest,
    /// Unanswered requests are sent again to other nodes, by the simulator's clients.
    fails_over: bool,
    /// No more ordinary requests are sent.
    is_stopped: bool,
    /// Once the final requests have begun, the nodes that have yet to get theirs.
    final_nodes: Option<NodeSet>,
    pending: Vec<Pending>,
    sent_count: u32,
    pub last_sent_at: Micros,
    /// A client that needed a result and was refused, unless a crash may explain the refusal.
    refused_client: Option<ClientId>,
    /// A request has been lost in a crash since the final requests began, or since the start.
    has_lost_request: bool,
}

impl<'a> Clients<'a> {
    pub fn new(seed: u64, check: &'a RandomRuns, cluster: &Cluster, scale_ms: u64) -> Clients<'a> {
        let mut rng = Stream::Clients.rng(seed);
        let habits = Habits {
            max_gap_ms: rng.pick(&[0, 0, 100, 300, 300, scale_ms / 2, scale_ms]),
            after_response_percent: rng.pick(&AFTER_RESPONSE_PERCENTS),
            streak_node: rng
                .node(cluster.nodes())
                .filter(|_| rng.chance(ONE_NODE_STREAK_PERCENT)),
        };
        Clients {
            check,
            habits,
            next: NextRequest::default(),
            rng,
            commands: Commands::new(seed, check),
            fails_over: cluster.world.protocol.retry_writes,
            is_stopped: false,
            final_nodes: None,
            pending: Vec::new(),
            sent_count: 0,
            last_sent_at: Micros::ZERO,
            refused_client: None,
            has_lost_request: false,
        }
    }

    pub fn is_done(&self) -> bool {
        self.pending.is_empty()
            && !self.has_unsent_requests()
            && self.final_nodes.is_none_or(NodeSet::is_empty)
    }

    fn has_unsent_requests(&self) -> bool {
        !self.is_stopped && !self.commands.is_exhausted()
    }

    /// Returns whether more of the writes with which the run opens are yet to be sent.
    pub fn is_in_opening(&self) -> bool {
        self.commands.is_in_opening()
    }

    /// Returns whether the next request repeats a lost write, although the run otherwise only reads.
    pub fn repeats_last_write(&self) -> bool {
        self.commands.has_stopped_writing()
            && matches!(self.next.command, Some(Command::Write { .. }))
    }

    /// Returns the client and the node of the request in progress, if there is exactly one.
    pub fn lone_request(&self) -> Option<(ClientId, NodeId)> {
        match &self.pending[..] {
            [request] => Some((request.client, request.node)),
            _ => None,
        }
    }

    pub fn awaits_required_result(&self) -> bool {
        self.pending
            .iter()
            .any(|request| request.liveness.is_some())
    }

    /// Returns the times at which the clients may have something to do.
    pub fn wake_times(&self, last_fault_at: Micros) -> impl Iterator<Item = Micros> {
        let pending = self.pending.iter();
        let times =
            pending.flat_map(move |request| [request.retry_at, request.deadline(last_fault_at)]);
        times
            .flatten()
            .chain([self.next.not_before, self.next.awaits_response_until])
    }

    /// Gives up on the ordinary requests.
    pub fn stop(&mut self) {
        self.pending.clear();
        self.is_stopped = true;
    }

    /// Starts sending one request to each of `nodes` in turn.
    pub fn begin_final_requests(&mut self, nodes: NodeSet) {
        self.final_nodes = Some(nodes);
        self.has_lost_request = false;
        self.habits.max_gap_ms = 0;
        self.next.not_before = Micros::ZERO;
    }

    fn is_sequential(&self) -> bool {
        self.check.requests.concurrency == 1 || self.final_nodes.is_some()
    }

    /// Returns the nodes that must not crash now. A request that is interrupted would remain
    /// concurrent with all later ones, and one that is still in flight could not be told from one
    /// that the restarted node is handling.
    pub fn protected_nodes(&self, cluster: &Cluster) -> NodeSet {
        if self.fails_over {
            NodeSet::EMPTY
        } else if self.is_sequential() {
            cluster
                .awaiting_requests()
                .union(cluster.handling(|_, _| true))
        } else {
            cluster.awaiting_requests()
        }
    }

    /// Withdraws the progress requirement from the requests that the crash of `node` excuses.
    pub fn before_crash(&mut self, cluster: &Cluster, node: NodeId) {
        if self.fails_over {
            return;
        }
        let lost = &cluster.volatile(node).requests;
        self.has_lost_request |= !lost.is_empty();
        let repeat_percent = |command| match command {
            _ if !self.commands.has_stopped_writing() => REPEAT_AFTER_CRASH_PERCENT,
            Command::Write { .. } => REPEAT_LAST_WRITE_PERCENT,
            _ => 0,
        };
        if let Some((_, command)) = lost.first()
            && self.check.requests.overwrite
            && self.rng.chance(repeat_percent(*command))
        {
            self.next.command = Some(self.commands.for_next_attempt(*command));
            self.continue_at(Some(node), cluster.now());
        }
        self.pending
            .retain(|request| lost.iter().all(|(id, _)| id.client != request.client));
        for request in &mut self.pending {
            request.nodes_down.insert(node);
            if request.nodes_down.len() > cluster.minority() {
                request.liveness = None;
            }
        }
    }

    /// Sends the next request to `node` if there is one, once the messages that are in flight have arrived.
    pub fn continue_at(&mut self, node: Option<NodeId>, now: Micros) {
        self.next.node = node;
        self.next.not_before = now.saturating_add(Micros::from_millis(MAX_DELAY_MS));
        self.next.awaits_response_until = Micros::ZERO;
    }

    /// Sends the requests that are due.
    pub fn send_requests(&mut self, cluster: &mut Cluster) {
        let now = cluster.now();
        for index in 0..self.pending.len() {
            if self.pending[index]
                .retry_at
                .take_if(|at| *at <= now)
                .is_some()
            {
                let running = cluster.running();
                let request = &mut self.pending[index];
                if !running.contains(request.node) {
                    request.node = self.rng.node(running).unwrap_or(request.node);
                }
                request.attempt += 1;
                request.command = self.commands.for_next_attempt(request.command);
                cluster.apply(self.action_for(&self.pending[index]));
            }
        }
        let concurrency = if self.is_sequential() {
            1
        } else {
            self.check.requests.concurrency
        };
        while self.next.not_before <= now
            && self.pending.len() < concurrency.into()
            && (self.next.awaits_response_until <= now || self.pending.is_empty())
            && let Some((client, node, command)) = self.next_request(cluster)
        {
            if self.send(cluster, client, node, command) && !self.is_sequential() {
                self.plan_next_request(command, now);
            }
        }
    }

    /// Sends a request that competes with the one in progress, in addition to the ordinary ones.
    pub fn send_rival(&mut self, cluster: &mut Cluster) {
        let idle = cluster.running().difference(cluster.handling(|_, _| true));
        if let (Some(node), Some(client)) = (self.rng.node(idle), self.choose_client(cluster)) {
            let command = self.commands.rival_of(self.pending[0].command);
            self.send(cluster, client, node, command);
        }
    }

    /// Returns `false` if the simulator rejects the request.
    fn send(
        &mut self,
        cluster: &mut Cluster,
        client: ClientId,
        node: NodeId,
        command: Command,
    ) -> bool {
        let needs_result = self.final_nodes.is_some() || self.check.recovery_pause().is_none();
        let nodes_down = cluster.nodes().difference(cluster.running());
        let has_majority = self.fails_over || nodes_down.len() <= cluster.minority();
        let request = Pending {
            client,
            node,
            command,
            sent_at: cluster.now(),
            attempt: 1,
            retry_at: None,
            liveness: self.check.progress.filter(|_| needs_result && has_majority),
            nodes_down,
        };
        if !cluster.apply(self.action_for(&request)) {
            return false;
        }
        self.pending.push(request);
        self.sent_count += 1;
        self.last_sent_at = cluster.now();
        true
    }

    /// Decides how much the next request may overlap the one that has just been sent.
    fn plan_next_request(&mut self, sent: Command, now: Micros) {
        if !self.rng.chance(self.habits.after_response_percent) {
            return self.pause(now);
        }
        let is_patient = matches!(sent, Command::Read { .. }) && self.rng.chance(PATIENT_PERCENT);
        let wait = if is_patient {
            CLIENT_TIMEOUT_RANGE.1
        } else {
            STALL_TIME
        };
        self.next.awaits_response_until = now.saturating_add(wait);
    }

    fn pause(&mut self, now: Micros) {
        if !self.commands.is_in_streak() {
            self.next.not_before = now.saturating_add(self.rng.duration(0, self.habits.max_gap_ms));
        }
    }

    fn action_for(&self, request: &Pending) -> Action {
        let client = request.client;
        let node = Some(request.node);
        let command = request.command;
        if self.fails_over {
            Action::Request {
                client,
                node,
                command,
                replicas: None,
            }
        } else {
            Action::RequestOnce {
                client,
                node,
                command,
                replicas: None,
            }
        }
    }

    fn is_free(&self, cluster: &Cluster, client: ClientId) -> bool {
        cluster.is_idle(client) && self.pending.iter().all(|request| request.client != client)
    }

    /// Takes the next request, if a client and a node are available for it.
    fn next_request(&mut self, cluster: &Cluster) -> Option<(ClientId, NodeId, Command)> {
        let candidates = match self.final_nodes {
            Some(nodes) => nodes,
            None if self.has_unsent_requests() => cluster.running(),
            None => return None,
        };
        let command = *self
            .next
            .command
            .get_or_insert_with(|| self.commands.generate());
        let is_write = |command| matches!(command, Command::Write { .. });
        let mut busy = NodeSet::EMPTY;
        if is_write(command) && !self.fails_over && self.final_nodes.is_none() {
            let writes = self
                .pending
                .iter()
                .filter(|request| is_write(request.command));
            busy = writes.map(|request| request.node).collect();
            busy = busy.union(cluster.handling(|_, command| is_write(command)));
        }
        let node = self.choose_node(cluster, candidates.difference(busy))?;
        let client = self.choose_client(cluster)?;
        match &mut self.final_nodes {
            Some(nodes) => nodes.remove(node),
            None => self.commands.on_sent(command),
        }
        self.next.command = None;
        Some((client, node, command))
    }

    /// Uses either of the first two free clients, so that few clients appear in a counterexample.
    fn choose_client(&mut self, cluster: &Cluster) -> Option<ClientId> {
        let free = (0..MAX_CLIENTS)
            .map(ClientId)
            .filter(|client| self.is_free(cluster, *client));
        let free: Vec<ClientId> = free.take(2).collect();
        (!free.is_empty()).then(|| self.rng.pick(&free))
    }

    /// Prefers the nodes that are furthest ahead or behind, since they are the likeliest to disagree.
    fn choose_node(&mut self, cluster: &Cluster, nodes: NodeSet) -> Option<NodeId> {
        let streak_node = self
            .habits
            .streak_node
            .filter(|_| self.commands.is_in_streak());
        let planned = self.next.node.take().or(streak_node);
        if let Some(node) = planned.filter(|node| nodes.contains(*node)) {
            return Some(node);
        }
        let preferred = match self.rng.between(1, 3) {
            1 => cluster.changed_closest_to(Micros::ZERO, nodes),
            2 => cluster.changed_closest_to(cluster.now(), nodes),
            _ => nodes,
        };
        self.rng.node(preferred)
    }
}
