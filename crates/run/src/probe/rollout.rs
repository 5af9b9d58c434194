//! One future of a moment: a copy of the world in which something is done, a client waits for an
//! answer, and time runs until it comes or is not to be expected any more.

use quorate_check::monitor::Monitor;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocols::Protocol;
use quorate_protocols::any::AnyProtocol;
use quorate_sim::action::Action;
use quorate_sim::observer::{Deaf, Sink};
use quorate_sim::world::World;

use super::connectivity::Touch;

/// It is looked so far ahead, or so many times as long as the longest timer runs.
const AHEAD: Micros = Micros::from_millis(12_000);
const TIMERS: u64 = 10;

/// So many times as long as that, and the nodes know who is gone.
const TIMERS_TO_NOTICE: u64 = 4;

/// Where more than this happens without an answer, none is expected.
const EVENTS_MAX: u64 = 300_000;

/// Something to try.
#[derive(Clone, PartialEq, Debug)]
pub struct Trial {
    /// What is done first.
    pub deeds: Vec<Action>,
    /// Who waits for the answer: a client of the run, or one of our own with a new request.
    pub client: Option<ClientId>,
    /// Whom one of our own turns to. It is on their side of a partition.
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

/// A future under way.
#[derive(Debug)]
pub struct Future {
    world: World<AnyProtocol>,
    /// Who waits for an answer.
    client: ClientId,
    /// The keys that a client of our own asks for one after the other, the current one last; none
    /// while a client of the run waits.
    keys: Vec<Key>,
    /// When a client of our own asks, and whom: the cluster has noticed by then what has happened.
    asks: Option<(Micros, NodeSet)>,
    /// A write failed, and it is looked whether that is because something was decided for good.
    looks: bool,
    /// Nobody knows whether a write took effect, and it is tried again.
    unsure: bool,
    until: Micros,
    /// So long is waited for each answer.
    ahead: Micros,
    events: u64,
}

/// Hears what one client is told.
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
    /// What is to be tried is done now, and then nothing more.
    pub fn after(trial: &Trial, here: &World<AnyProtocol>, monitor: &Monitor) -> Future {
        let mut world = here.clone();
        world.hurry_clients();
        for deed in &trial.deeds {
            // What is not possible is passed over, as in a plan.
            let _ = world.act(*deed, &mut Deaf);
        }
        // What is killed now tells, too, how long things take.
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
                // Who asks a liar may wait for ever, and that says nothing of the others.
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

    /// Time runs on for some events: whether the answer comes, once that is known.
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

    /// The client was told something: whether that settles the matter.
    fn hear(&mut self, response: Response, monitor: &Monitor) -> Option<bool> {
        let is_done = matches!(response, Response::Done { .. } | Response::Swapped { .. });
        let Some(key) = self.keys.last().copied() else {
            if !is_done {
                // It was given up, which need not mean that the next one fares no better.
                self.client = self.world.add_client();
                self.ask(self.all(), monitor);
            }
            return is_done.then_some(true);
        };
        match response {
            // It may be there all the same, so that reading it would prove nothing.
            Response::Unsure | Response::Failed if self.unsure || response == Response::Unsure => {
                self.unsure = true;
                self.request(write(key), None);
            }
            // What is decided once for all cannot be written, but read. A write can also be refused.
            Response::Failed if !self.looks => {
                self.looks = true;
                self.request(Command::Read { key }, None);
            }
            // Refused for now: whoever wants it written tries again.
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

    /// A client of our own begins to ask these nodes.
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
        assert!(done.is_ok(), "one can always ask");
    }

    /// Those of these nodes that a client would turn to sooner or later and not in vain, as far as one
    /// can say that beforehand. So that not all the time goes by while it asks the dead.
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

/// One key for each group of nodes that keep the same keys: the last one that holds nothing yet, if
/// there is any, since nobody else is likely to ask for it.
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
