//! Memoizes the transitions of individual actors, keyed by state id and event id.

pub mod node;

use quorate_core::ids::{ClientId, Micros, NodeId, Peer, Peers};
use quorate_core::op::{Order, Response};
use quorate_protocols::{Body, Protocol};

use super::byzantine::halves;
use super::clients::{Answer, Clientele, Said};
use super::history_vars::HistoryEvent;
use super::local::{Local, Seat};
use super::{Envelope, Step, Tracked};
use crate::model_checker::fingerprint::{Fingerprint, Fingerprinter};
use crate::model_checker::interner::{Interner, Memo};

// An event id below `KILL` is the id of a message to deliver. The other events follow.
pub(super) const KILL: u32 = 1 << 31;
pub(super) const RESTART: u32 = KILL + 1;
pub(super) const PAUSE: u32 = KILL + 2;
pub(super) const RESUME: u32 = KILL + 3;
pub(super) const BEGIN: u32 = KILL + 4;
pub(super) const RETRY: u32 = KILL + 5;
/// One unit of time passes.
pub(super) const TICK: u32 = KILL + 6;
pub(super) const LOSE_DISK: u32 = KILL + 7;
/// The base id of timer events; see [`ring`].
pub(super) const RING: u32 = KILL + 16;
/// The bit offset of the twin index within a timer event.
const PERSONA: u32 = 24;
/// The base id of the events that make a node Byzantine, one for each peer set.
pub(super) const LIE: u32 = KILL + (1 << 29);
/// The base id of admin commands.
pub(super) const ORDER: u32 = KILL + (1 << 30);

/// The result of applying one event to one actor state.
#[derive(Clone, Copy, Debug)]
pub(super) struct Effect {
    /// The id of the resulting actor state.
    pub seat: u32,
    /// The start of the range of sent messages in `Effects::sends`.
    sends_from: u32,
    sends_to: u32,
    /// The id of the list of history events, if there are any.
    pub facts: Option<u32>,
    /// The change to the global fingerprint from the actor's state and the consumed and sent
    /// messages.
    pub change: Fingerprint,
    /// The event changes nothing and produces no successor.
    pub idle: bool,
}

/// The interned actor states and messages, and the transitions computed so far.
#[derive(Clone, Debug)]
pub(super) struct Effects<P: Protocol, C: Clientele> {
    pub protocol: P,
    pub clients: C,
    pub printer: Fingerprinter,
    pub seats: Interner<Seat<P, C>>,
    pub envelopes: Interner<Envelope<P>>,
    /// The receiving actor of each message, by message id.
    pub receivers: Vec<u8>,
    /// Whether each message is a response that carries a value, by message id.
    pub tells_value: Vec<bool>,
    pub timers: Interner<P::Timer>,
    pub facts: Interner<Vec<HistoryEvent>>,
    /// The admin commands that may be issued, with their target nodes.
    pub orders: Vec<(NodeId, Order)>,
    /// For each node, the peer sets that a twin of it may talk to.
    pub halves: Vec<Vec<Peers>>,
    /// The protocol variant that Byzantine nodes run.
    lying: P,
    /// The duration of a tick, for protocols that rely on clocks.
    pub unit: Option<Micros>,
    pub tracked: Tracked,
    effects: Vec<Effect>,
    sends: Vec<u32>,
    /// Maps a state id and an event id to an index into `effects`.
    known: Memo,
}

/// The message ids and history events produced by a step.
#[derive(Default)]
struct Outcome {
    sends: Vec<u32>,
    facts: Vec<HistoryEvent>,
}

/// Decodes a timer event into its timer id and twin index.
fn timer_and_persona(event: u32) -> (u32, u8) {
    let timer = event - RING;
    (timer & ((1 << PERSONA) - 1), (timer >> PERSONA) as u8)
}

/// Encodes a timer id and twin index as an event id.
pub(super) fn ring(timer: u32, persona: usize) -> u32 {
    RING + timer + ((persona as u32) << PERSONA)
}

impl<P: Protocol, C: Clientele> Effects<P, C> {
    pub fn new(protocol: P, clients: C, tracked: Tracked, printer: Fingerprinter) -> Effects<P, C> {
        assert!(
            usize::from(protocol.size()) + usize::from(clients.count()) <= 128,
            "at most 128 actors are supported"
        );
        Effects {
            orders: Vec::new(),
            unit: protocol.capabilities().time_unit,
            halves: (0..protocol.size())
                .map(|node| halves(NodeId(node), protocol.size(), clients.count()))
                .collect(),
            lying: protocol.lying(),
            protocol,
            clients,
            printer,
            seats: Interner::default(),
            envelopes: Interner::default(),
            receivers: Vec::new(),
            tells_value: Vec::new(),
            timers: Interner::default(),
            facts: Interner::default(),
            tracked,
            effects: Vec::new(),
            sends: Vec::new(),
            known: Memo::default(),
        }
    }

    /// Returns the number of nodes plus clients.
    pub fn actors(&self) -> u8 {
        self.protocol.size() + self.clients.count()
    }

    /// Starts all actors. Returns their state ids, the ids of the messages sent, and the history
    /// events.
    pub fn start(&mut self) -> (Vec<u32>, Vec<u32>, Vec<HistoryEvent>) {
        let (mut seats, mut outcome) = (Vec::new(), Outcome::default());
        for node in (0..self.protocol.size()).map(NodeId) {
            let durable = self.protocol.blank();
            let local = self.start_node(node, durable, None, &mut outcome);
            seats.push(self.seat(node.0, Local::Node(local)));
        }
        for client in (0..self.clients.count()).map(ClientId) {
            let mut said = Said::default();
            let local = self.clients.start(client, &mut said);
            self.say(client, said, &mut outcome);
            let actor = self.protocol.size() + client.0;
            seats.push(self.seat(actor, Local::Client(local)));
        }
        let tracked = self.tracked;
        outcome.facts.retain(|fact| fact.is_tracked(tracked));
        (seats, outcome.sends, outcome.facts)
    }

    /// Returns the transition for an actor state and an event, computing it on first use.
    pub fn of(&mut self, seat: u32, event: u32) -> Effect {
        if let Some(number) = self.known.get(seat, event) {
            return self.effects[number as usize];
        }
        let effect = self.work_out(seat, event);
        let number = self.effects.len() as u32;
        self.effects.push(effect);
        self.known.put(seat, event, number);
        effect
    }

    pub fn sends(&self, effect: &Effect) -> &[u32] {
        &self.sends[effect.sends_from as usize..effect.sends_to as usize]
    }

    /// Decodes an event id.
    pub fn step(&self, actor: u8, event: u32) -> Step<P> {
        let node = NodeId(actor);
        let client = || ClientId(actor - self.protocol.size());
        match event {
            KILL => Step::Kill(node),
            RESTART => Step::Restart(node),
            LOSE_DISK => Step::LoseDisk(node),
            PAUSE => Step::Pause(node),
            RESUME => Step::Resume(node),
            BEGIN => Step::Begin(client()),
            RETRY => Step::Retry(client()),
            order if order >= ORDER => Step::Order(node, self.orders[(order - ORDER) as usize].1),
            lie if lie >= LIE => Step::Lie(node, self.halves[node.index()][(lie - LIE) as usize]),
            timer if timer >= RING => {
                let (timer, persona) = timer_and_persona(timer);
                Step::Ring(node, *self.timers.thing(timer), persona)
            }
            message => Step::Deliver(self.envelopes.thing(message).clone()),
        }
    }

    pub fn seat(&mut self, actor: u8, local: Local<P, C>) -> u32 {
        self.seats.number(Seat { actor, local }, &self.printer)
    }

    pub fn envelope(&mut self, from: Peer, to: Peer, body: Body<P>) -> u32 {
        let receiver = match to {
            Peer::Node(node) => node.0,
            Peer::Client(client) => self.protocol.size() + client.0,
        };
        let tells_value = matches!(
            body,
            Body::Response {
                response: Response::Done { value: Some(_) },
                ..
            }
        );
        let number = self
            .envelopes
            .number(Envelope { from, to, body }, &self.printer);
        if number as usize == self.receivers.len() {
            self.receivers.push(receiver);
            self.tells_value.push(tells_value);
        }
        number
    }

    fn work_out(&mut self, seat: u32, event: u32) -> Effect {
        let Seat { actor, mut local } = self.seats.thing(seat).clone();
        let mut outcome = Outcome::default();
        match &mut local {
            Local::Node(node) => self.step_node(NodeId(actor), node, event, &mut outcome),
            Local::Client(client) => {
                let me = ClientId(actor - self.protocol.size());
                self.step_client(me, client, event, &mut outcome);
            }
        }
        let tracked = self.tracked;
        outcome.facts.retain(|fact| fact.is_tracked(tracked));
        let after = self.seat(actor, local);
        let idle = after == seat && outcome.sends.is_empty() && outcome.facts.is_empty();
        let mut change = self.seats.print(after).minus(self.seats.print(seat));
        if event < KILL {
            change = change.minus(self.envelopes.print(event));
        }
        for &sent in &outcome.sends {
            change = change.plus(self.envelopes.print(sent));
        }
        let facts = match outcome.facts.is_empty() {
            true => None,
            false => Some(self.facts.number(outcome.facts, &self.printer)),
        };
        let sends_from = self.sends.len() as u32;
        self.sends.extend(outcome.sends);
        Effect {
            seat: after,
            sends_from,
            sends_to: self.sends.len() as u32,
            facts,
            change,
            idle,
        }
    }

    fn step_client(&mut self, me: ClientId, client: &mut C::Client, event: u32, to: &mut Outcome) {
        let mut said = Said::default();
        match event {
            BEGIN => self.clients.begin(client, &mut said),
            RETRY => {
                let may_repeat = |command| self.protocol.may_repeat(command);
                self.clients.retry(client, may_repeat, &mut said);
            }
            message => {
                let envelope = self.envelopes.thing(message);
                let (Peer::Node(from), Body::Response { id, response }) =
                    (envelope.from, &envelope.body)
                else {
                    unreachable!("nodes only send responses to clients")
                };
                let (id, response) = (*id, *response);
                self.clients
                    .hear(client, from, Answer { id, response }, &mut said);
            }
        }
        self.say(me, said, to);
    }

    fn say(&mut self, me: ClientId, said: Said, outcome: &mut Outcome) {
        for (node, id, command) in said.asks {
            let body = Body::Request { id, command };
            outcome
                .sends
                .push(self.envelope(me.into(), node.into(), body));
        }
        outcome.facts.extend(said.facts);
    }
}
