//! Randomized fault injection. No trace is recorded, so tests can afford millions of actions.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use quorate_check::consistency::Judge;
use quorate_check::monitor::{Fact, Monitor};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocols::inspect::Teach;
use quorate_protocols::view_model::{Condition, Spec};
use quorate_protocols::{Body, Note, PropertyId, Protocol, Slot};
use quorate_sim::action::{Action, Intervention, LinkTrouble};
use quorate_sim::delay::Delay;
use quorate_sim::observer::{Happening, Sent, Sink};
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::{Clients, NetworkSettings, Scenario, catalog};
use quorate_sim::world::World;

/// A simulated cluster under random faults and requests, with monitors that check its behavior.
pub struct Chaos<P: Protocol> {
    pub world: World<P>,
    pub monitor: Monitor,
    /// The actions applied so far.
    pub done: Vec<Intervention>,
    /// Checks the client history.
    pub judge: Judge,
    /// Whether clients issue reads in addition to writes.
    pub reads: bool,
    /// Whether clients issue compare-and-swap requests.
    pub swaps: bool,
    /// Whether every second compare-and-swap is replaced by an append.
    pub appends: bool,
    /// The number of keys that clients use.
    pub keys: u8,
    /// Identifies the messages on which a correct node must never equivocate, even across restarts:
    /// all of its messages with the same subject must be equal.
    pub once: fn(&P::Message) -> Option<Word>,
    /// The first equivocation by a non-Byzantine node.
    pub contradiction: Option<(NodeId, [P::Message; 2])>,
    said: BTreeMap<(NodeId, Word), P::Message>,
    /// The first request that was both decided and reported to its client as definitely failed.
    pub refused_and_done: Option<RequestId>,
    decided: BTreeSet<RequestId>,
    refused: BTreeSet<RequestId>,
    draw: Draw,
    written: u32,
}

/// The subject of a message: its kind, view or term, and slot.
pub type Word = (&'static str, u32, Slot);

/// The observations collected during one event.
struct Heard<P: Protocol> {
    facts: Vec<Fact>,
    /// `Ok` is an invocation and `Err` is a response.
    clients: Vec<(RequestId, Result<Command, Response>)>,
    /// Sent messages that are checked for equivocation.
    said: Vec<(NodeId, Word, P::Message)>,
    once: fn(&P::Message) -> Option<Word>,
}

impl<P: Protocol> Heard<P> {
    fn new(once: fn(&P::Message) -> Option<Word>) -> Self {
        let (facts, clients, said) = (Vec::new(), Vec::new(), Vec::new());
        Heard {
            facts,
            clients,
            said,
            once,
        }
    }
}

impl<P: Protocol> Sink<P> for Heard<P> {
    fn sent(&mut self, sent: Sent<'_, P>) {
        if let (Peer::Node(from), Body::Between(message)) = (sent.key.from, sent.body)
            && let Some(word) = (self.once)(message)
        {
            self.said.push((from, word, message.clone()));
        }
    }
    fn note(&mut self, node: NodeId, note: Note) {
        self.facts.push(Fact::Noted(node, note));
    }
    fn started(&mut self, node: NodeId) {
        self.facts.push(Fact::Started(node));
    }
    fn disk_lost(&mut self, node: NodeId) {
        self.facts.push(Fact::DiskLost(node));
    }
    fn asked(&mut self, id: RequestId, command: Command) {
        self.clients.push((id, Ok(command)));
    }
    fn settled(&mut self, id: RequestId, response: Response) {
        self.clients.push((id, Err(response)));
    }
    fn event(&mut self, _: Micros, what: Happening<P>, _: u64) {
        if let Happening::Acted(_) = what {
            self.facts.push(Fact::Disturbed);
        }
    }
}

/// Returns a three-client scenario whose network settings are derived from `seed`.
pub fn scenario(seed: u64) -> Scenario {
    let mut draw = Draw::new(seed, For::Command, 1, 0);
    let ms = Micros::from_millis;
    let delay = match draw.between(0, 3) {
        0 => Delay::Fixed(ms(30)),
        1 => Delay::Uniform {
            min: ms(1),
            max: ms(150),
        },
        2 => Delay::Exponential {
            min: ms(5),
            mean: ms(40),
        },
        _ => Delay::LogNormal {
            median: ms(30),
            spread_permille: 900,
        },
    };
    Scenario {
        // Also cover version 1, which old permalinks use.
        version: 1 + (seed / 2 % 2) as u16,
        seed,
        network: NetworkSettings {
            delay,
            loss_permille: draw.between(0, 100) as u16,
            duplicate_permille: draw.between(0, 100) as u16,
            reorder: draw.permille(800),
        },
        clients: Clients {
            count: 3,
            patience: ms(600),
            ..Clients::default()
        },
        ..catalog::vote("coordinator", 5)
    }
}

impl<P: Teach> Chaos<P> {
    pub fn new(protocol: P, scenario: &Scenario) -> Chaos<P> {
        let once: fn(&P::Message) -> Option<Word> = |_| None;
        let mut heard = Heard::new(once);
        let world = World::new(Rc::new(protocol), scenario, &mut heard);
        let draw = Draw::new(scenario.seed, For::Command, 2, 0);
        Chaos {
            world,
            monitor: Monitor::default(),
            done: Vec::new(),
            judge: Judge::default(),
            reads: false,
            swaps: false,
            appends: false,
            keys: 1,
            once,
            contradiction: None,
            said: BTreeMap::new(),
            refused_and_done: None,
            decided: BTreeSet::new(),
            refused: BTreeSet::new(),
            draw,
            written: 0,
        }
    }

    /// Processes one event. Returns `false` if there is none.
    pub fn step(&mut self) -> bool {
        let mut heard = Heard::new(self.once);
        let moved = self.world.step(&mut heard);
        self.take_in(heard);
        moved
    }

    fn take_in(&mut self, heard: Heard<P>) {
        self.monitor.take_in(&self.world, &heard.facts);
        for fact in &heard.facts {
            // An append that overflows the value is legitimately both decided and rejected.
            if let Fact::Noted(_, Note::Decided { decree, .. }) = fact
                && let Some(id) = decree.request
                && !matches!(decree.command, Command::Append { .. })
            {
                self.note_fate(id, true);
            }
        }
        let (step, at) = (self.world.steps(), self.world.now());
        for (id, what) in heard.clients {
            match what {
                Ok(command) => self.judge.asked(id, command),
                Err(response) => {
                    if response == Response::Failed {
                        self.note_fate(id, false);
                    }
                    self.judge.settled(id, response, step, at);
                }
            }
        }
        let liars = self.world.liars();
        for (from, word, message) in heard.said {
            let before = self.said.entry((from, word));
            let before = before.or_insert_with(|| message.clone()).clone();
            if before != message && !liars.contains(from) && self.contradiction.is_none() {
                self.contradiction = Some((from, [before, message]));
            }
        }
    }

    /// Records that a request was decided or rejected, and detects requests that are both.
    fn note_fate(&mut self, id: RequestId, is_decided: bool) {
        let (these, others) = match is_decided {
            true => (&mut self.decided, &self.refused),
            false => (&mut self.refused, &self.decided),
        };
        these.insert(id);
        if others.contains(&id) {
            self.refused_and_done.get_or_insert(id);
        }
    }

    /// Applies an action. Returns `false` if it is invalid in the current state.
    pub fn act(&mut self, action: Action) -> bool {
        let mut heard = Heard::new(self.once);
        if self.world.act(action, &mut heard).is_err() {
            return false;
        }
        self.take_in(heard);
        self.done.push(Intervention {
            at: self.world.now(),
            action,
        });
        true
    }

    /// Processes up to 12 events, then tries a random action. Returns whether the action was valid.
    pub fn one_intervention(&mut self) -> bool {
        for _ in 0..self.draw.between(0, 12) {
            self.step();
        }
        let action = self.any_action();
        self.act(action)
    }

    fn any_node(&mut self) -> NodeId {
        NodeId(
            self.draw
                .between(0, u64::from(self.world.protocol.size()) - 1) as u8,
        )
    }

    fn any_peer(&mut self) -> Peer {
        if self.draw.permille(150) {
            Peer::Client(ClientId(self.draw.between(0, 2) as u8))
        } else {
            self.any_node().into()
        }
    }

    fn any_action(&mut self) -> Action {
        let node = self.any_node();
        match self.draw.between(0, 99) {
            0..=9 => Action::Kill(node),
            10..=24 => Action::Restart(node),
            25..=28 => Action::Pause(node),
            29..=36 => Action::Resume(node),
            37..=38 => Action::Skew {
                node,
                permille: self.draw.between(0, 1_500) as i16 - 500,
            },
            39..=43 => {
                let (from, to) = (self.any_peer(), self.any_peer());
                Action::Cut {
                    from,
                    to,
                    both: self.draw.permille(500),
                }
            }
            44..=48 => {
                let (from, to) = (self.any_peer(), self.any_peer());
                Action::Mend {
                    from,
                    to,
                    both: true,
                }
            }
            49..=51 => {
                let all = NodeSet::all(self.world.protocol.size()).iter();
                Action::Split(all.filter(|_| self.draw.permille(400)).collect())
            }
            52..=53 => Action::Isolate(node),
            54..=59 => Action::HealAll,
            60..=61 => {
                let trouble = LinkTrouble {
                    slow_percent: Some(self.draw.between(50, 500) as u32),
                    loss_permille: Some(self.draw.between(0, 500) as u16),
                };
                Action::Trouble {
                    a: self.any_peer(),
                    b: self.any_peer(),
                    trouble,
                }
            }
            62..=77 => {
                let count = self.world.in_flight().count() as u64;
                if count == 0 {
                    return Action::HealAll;
                }
                let nth = self.draw.between(0, count - 1) as usize;
                let key = self
                    .world
                    .in_flight()
                    .nth(nth)
                    .expect("the index is below the count")
                    .key;
                match self.draw.between(0, 3) {
                    0 => Action::Drop(key),
                    1 => Action::Duplicate(key),
                    2 => Action::Delay {
                        message: key,
                        // Long enough for a message to arrive several terms late.
                        by: Micros::from_millis(self.draw.between(1, 15_000)),
                    },
                    _ => Action::DeliverNow(key),
                }
            }
            _ => {
                let command = self.any_command();
                let client = ClientId(self.draw.between(0, 2) as u8);
                let node = self.draw.permille(500).then_some(node);
                Action::Request {
                    client,
                    node,
                    command,
                }
            }
        }
    }

    fn any_command(&mut self) -> Command {
        let key = match self.keys {
            1 => Key(0), // Leaves the RNG untouched, which pinned seeds rely on.
            keys => Key(self.draw.between(0, u64::from(keys) - 1) as u8),
        };
        self.written += 1;
        let value = self.written;
        // Sample only if there is a choice: pinned seeds depend on the number of samples.
        let kind = match (self.reads, self.swaps) {
            (false, false) => 0,
            (true, false) => self.draw.between(0, 1),
            (reads, true) => self.draw.between(0, 2) + u64::from(!reads),
        };
        match kind {
            0 => Command::Write { key, value },
            1 if self.reads => Command::Read { key },
            _ if self.appends && value.is_multiple_of(2) => Command::Append {
                key,
                digit: value % 9 + 1,
            },
            _ => Command::Swap {
                key,
                from: Some(self.draw.between(1, u64::from(value)) as u32),
                to: value,
            },
        }
    }

    /// Heals all links, resumes or restarts all nodes, and resets clock skew.
    pub fn heal(&mut self) {
        self.act(Action::HealAll);
        for node in (0..self.world.protocol.size()).map(NodeId) {
            match self.world.nodes[node.index()].condition {
                Condition::Up => {}
                Condition::Paused => {
                    self.act(Action::Resume(node));
                }
                Condition::Down => {
                    self.act(Action::Restart(node));
                }
            }
            self.act(Action::Skew { node, permille: 0 });
        }
    }

    /// Runs until every request is answered, and returns the highest latency. Returns `None` if a
    /// request takes longer than `bound` or the events run out.
    pub fn answer_all(&mut self, bound: Micros) -> Option<Micros> {
        let mut asking = vec![None; self.world.clients.len()];
        let mut since = vec![self.world.now(); asking.len()];
        let mut longest = Micros::ZERO;
        loop {
            let mut open = false;
            for (client, slot) in self.world.clients.iter().enumerate() {
                let now = slot.client.asking.map(|asking| asking.id);
                if now != asking[client] {
                    asking[client] = now;
                    since[client] = self.world.now();
                }
                if now.is_some() {
                    longest = longest.max(self.world.now().minus(since[client]));
                }
                open |= now.is_some() || !slot.client.queued.is_empty();
            }
            if longest > bound {
                return None;
            }
            if !open || !self.step() {
                return (!open).then_some(longest);
            }
        }
    }

    /// Runs until the replicas converge. Returns `false` if the protocol guarantees convergence and
    /// they still differ after the response deadline in `spec`.
    pub fn converges(&mut self, spec: &Spec) -> bool {
        let mut promises = spec.promises.iter();
        if !promises.any(|it| it.id == PropertyId::Converges && it.guaranteed) {
            return true;
        }
        let end = self.world.now().plus(spec.answer_within);
        while self.monitor.apart(&self.world).is_some() {
            if self.world.now() > end || !self.step() {
                return false;
            }
        }
        true
    }
}
