//! One simulated continuation: applies a trial's actions to a cloned world and runs until a client
//! is answered or times out.

use quorate_check::monitor::Monitor;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocols::Protocol;
use quorate_protocols::any::AnyProtocol;
use quorate_sim::action::Action;
use quorate_sim::observer::{Deaf, Sink};
use quorate_sim::world::World;

use super::connectivity::Touch;

/// Minimum simulated time to wait for a response.
const AHEAD: Micros = Micros::from_millis(12_000);
/// The wait is at least this multiple of the longest pending timer.
const TIMERS: u64 = 10;

/// Nodes are assumed to have detected failures after this multiple of the longest pending timer.
const TIMERS_TO_NOTICE: u64 = 4;

/// A rollout that reaches this many events counts as unanswered.
const EVENTS_MAX: u64 = 300_000;

/// A what-if question: is a request answered after these actions?
#[derive(Clone, PartialEq, Debug)]
pub struct Trial {
    pub deeds: Vec<Action>,
    /// The client whose pending request is observed, or `None` to add a synthetic client with new
    /// requests.
    pub client: Option<ClientId>,
    /// The nodes that a synthetic client contacts. It is placed on their side of any partition.
    pub asks: NodeSet,
}

impl Trial {
    pub fn new(deeds: Vec<Action>, asks: NodeSet) -> Trial {
        let client = None;
        Trial {
            deeds,
            client,
            asks,
        }
    }
}

/// A trial in progress.
#[derive(Debug)]
pub struct Future {
    world: World<AnyProtocol>,
    /// The client being observed.
    client: ClientId,
    /// Keys that the synthetic client has yet to write, the current one last. Empty while observing
    /// an existing client.
    keys: Vec<Key>,
    /// When the synthetic client starts and which nodes it contacts. The delay lets the cluster
    /// detect failures first.
    asks: Option<(Micros, NodeSet)>,
    /// A write failed, and a read is checking whether the key already has a final value.
    looks: bool,
    /// A write had an unknown outcome and is being retried.
    unsure: bool,
    /// The deadline for the current request.
    until: Micros,
    /// The time allowed for each request.
    ahead: Micros,
    events: u64,
}

/// Captures the final response to one client's request.
struct Ear {
    client: ClientId,
    heard: Option<Response>,
}

impl Sink<AnyProtocol> for Ear {
    fn settled(&mut self, id: RequestId, response: Response) {
        if id.client == self.client {
            self.heard = Some(response);
        }
    }
}

impl Future {
    /// Clones the world and applies the trial's actions. No further faults are injected.
    pub fn after(trial: &Trial, here: &World<AnyProtocol>, monitor: &Monitor) -> Future {
        let mut world = here.clone();
        world.hurry_clients();
        for deed in &trial.deeds {
            // Inapplicable actions are skipped, as in a plan.
            let _ = world.act(*deed, &mut Deaf);
        }
        // Timers of nodes that were just killed also indicate the protocol's time scale.
        let nodes = here.nodes.iter().chain(&world.nodes);
        let running = nodes.flat_map(|node| &node.timers);
        let longest = running.map(|timer| timer.due.minus(world.now()).0).max();
        let longest = longest.unwrap_or_default();
        let ahead = AHEAD.max(Micros(longest * TIMERS));
        let ahead = ahead.max(here.protocol.capabilities().slowest_answer);
        let mut future = Future {
            until: world.now().plus(ahead),
            client: trial.client.unwrap_or_else(|| world.add_client()),
            keys: Vec::new(),
            asks: None,
            looks: false,
            unsure: false,
            ahead,
            events: 0,
            world,
        };
        match trial.client {
            Some(client) => {
                let nodes = future.worth_asking(future.all(), monitor);
                future.world.let_client_ask(client, nodes, &mut Deaf);
            }
            None => {
                // A Byzantine node may never answer, which says nothing about the honest ones.
                let honest = trial.asks.difference(here.liars());
                let asks = if honest.is_empty() {
                    trial.asks
                } else {
                    honest
                };
                let noticed = future.world.now().plus(Micros(longest * TIMERS_TO_NOTICE));
                future.until = noticed.plus(ahead);
                future.asks = Some((noticed, asks));
            }
        }
        future
    }

    /// Simulates while `events` remain, decrementing it. Returns whether the request was answered,
    /// or `None` if that is not yet known.
    pub fn run(&mut self, events: &mut u64, monitor: &Monitor) -> Option<bool> {
        let mut ear = Ear {
            client: self.client,
            heard: None,
        };
        while *events > 0 {
            let next = self.world.next_at();
            let is_time = |(at, _): &mut (Micros, _)| next.is_none_or(|next| next > *at);
            if let Some((_, nodes)) = self.asks.take_if(is_time) {
                self.ask(nodes, monitor);
            }
            let is_over = self.world.next_at().is_none_or(|next| next > self.until);
            if is_over || self.events == EVENTS_MAX {
                return Some(false);
            }
            self.world.step(&mut ear);
            self.events += 1;
            *events -= 1;
            if let Some(response) = ear.heard.take()
                && let Some(answered) = self.hear(response, monitor)
            {
                return Some(answered);
            }
            ear.client = self.client;
        }
        None
    }

    /// Handles a response. Returns the trial's result if it is now known.
    fn hear(&mut self, response: Response, monitor: &Monitor) -> Option<bool> {
        let is_done = matches!(response, Response::Done { .. } | Response::Swapped { .. });
        let Some(key) = self.keys.last().copied() else {
            if !is_done {
                // The existing request was abandoned, but a new one might succeed.
                self.client = self.world.add_client();
                self.ask(self.all(), monitor);
            }
            return is_done.then_some(true);
        };
        match response {
            // The write may have taken effect anyway, so a read would prove nothing.
            Response::Unsure | Response::Failed if self.unsure || response == Response::Unsure => {
                self.unsure = true;
                self.request(write(key), None);
            }
            // A write-once value rejects writes but can be read. Read to tell that from a refusal.
            Response::Failed if !self.looks => {
                self.looks = true;
                self.request(Command::Read { key }, None);
            }
            // The key is empty, so the refusal was temporary: retry.
            Response::Done { value: None } if self.looks => {
                self.looks = false;
                self.request(write(key), None);
            }
            _ if !is_done => return Some(false),
            _ => {
                self.keys.pop();
                (self.looks, self.unsure) = (false, false);
                self.until = self.world.now().plus(self.ahead);
                match self.keys.last() {
                    Some(next) => self.request(write(*next), None),
                    None => return Some(true),
                }
            }
        }
        None
    }

    /// Places the synthetic client on the same side as `nodes` and sends its first request.
    fn ask(&mut self, nodes: NodeSet, monitor: &Monitor) {
        let client = Peer::Client(self.client);
        let islands = self.world.network.islands().into_iter();
        let far = islands.filter(|island| island.intersection(nodes).is_empty());
        for node in far.flat_map(NodeSet::iter) {
            self.world.network.set_cut(client, node.into(), true);
            self.world.network.set_cut(node.into(), client, true);
        }
        let nodes = self.worth_asking(nodes, monitor);
        self.world.let_client_ask(self.client, nodes, &mut Deaf);
        self.keys = keys(&self.world);
        if let Some(first) = self.keys.last() {
            self.request(write(*first), nodes.iter().next());
        }
    }

    fn request(&mut self, command: Command, node: Option<NodeId>) {
        let request = Action::Request {
            client: self.client,
            node,
            command,
        };
        let done = self.world.act(request, &mut Deaf);
        assert!(done.is_ok(), "client requests are always applicable");
    }

    /// Narrows `nodes` to those likely to answer, so that the client does not spend its time on
    /// unreachable ones.
    fn worth_asking(&self, nodes: NodeSet, monitor: &Monitor) -> NodeSet {
        let client = Peer::Client(self.client);
        let protocol = &*self.world.protocol;
        let is_linked = |node: &NodeId| {
            let is_linked = self.world.network.links(client, (*node).into());
            is_linked && protocol.takes_requests(*node)
        };
        let linked: NodeSet = nodes.iter().filter(is_linked).collect();
        let touch = Touch::of(&self.world);
        let able = touch.able(touch.up, |group| monitor.can_serve(protocol, group));
        let mut choices = [able, touch.up]
            .map(|some| some.intersection(linked))
            .into_iter();
        choices.find(|some| !some.is_empty()).unwrap_or(nodes)
    }

    fn all(&self) -> NodeSet {
        NodeSet::all(self.world.protocol.size())
    }
}

fn write(key: Key) -> Command {
    Command::Write { key, value: 1 }
}

/// Picks one key per distinct replica set. Prefers the highest unwritten key, which other clients
/// are least likely to use.
fn keys(world: &World<AnyProtocol>) -> Vec<Key> {
    let protocol = &world.protocol;
    let nodes = || (0..protocol.size()).map(NodeId);
    let homes = |key| -> NodeSet {
        nodes()
            .filter(|node| protocol.is_replica(*node, key))
            .collect()
    };
    let is_blank = |key: &Key| {
        let mut nodes = world.nodes.iter();
        nodes.all(|node| {
            let stored = protocol.stored(&node.durable, &node.volatile, *key);
            stored.is_none()
        })
    };
    let all = (0..Key::COUNT).rev().map(Key);
    let (blank, written): (Vec<Key>, Vec<Key>) = all.partition(is_blank);
    let mut known = Vec::new();
    let mut chosen = Vec::new();
    for key in blank.into_iter().chain(written) {
        if !known.contains(&homes(key)) {
            known.push(homes(key));
            chosen.push(key);
        }
    }
    chosen
}
