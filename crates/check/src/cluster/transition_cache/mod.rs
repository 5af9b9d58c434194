//! Steps of single nodes and clients, each taken once and then remembered as numbers.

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

/// What happens to somebody, as a number: hearing the message with that number, or one of these.
pub(super) const KILL: u32 = 1 << 31;
pub(super) const RESTART: u32 = KILL + 1;
pub(super) const PAUSE: u32 = KILL + 2;
pub(super) const RESUME: u32 = KILL + 3;
pub(super) const BEGIN: u32 = KILL + 4;
pub(super) const RETRY: u32 = KILL + 5;
/// One unit of time goes by.
pub(super) const TICK: u32 = KILL + 6;
pub(super) const LOSE_DISK: u32 = KILL + 7;
/// Timers by number come from here on.
pub(super) const RING: u32 = KILL + 16;
/// In the number of a timer, the persona of a liar that it belongs to.
const PERSONA: u32 = 24;
/// Whom a node begins to lie to, by number.
pub(super) const LIE: u32 = KILL + (1 << 29);
/// Planned orders by number come from here on.
pub(super) const ORDER: u32 = KILL + (1 << 30);

/// What follows from something happening to somebody.
#[derive(Clone, Copy, Debug)]
pub(super) struct Effect {
    /// What it holds then.
    pub seat: u32,
    /// What it says: a part of [`Effects::sends`].
    sends_from: u32,
    sends_to: u32,
    /// What promises have to know of, by number; `None` when there is nothing.
    pub facts: Option<u32>,
    /// What it adds to the fingerprint, the heard message taken away.
    pub change: Fingerprint,
    /// It changes nothing and is no step.
    pub idle: bool,
}

/// All that is known so far.
#[derive(Clone, Debug)]
pub(super) struct Effects<P: Protocol, C: Clientele> {
    pub protocol: P,
    pub clients: C,
    pub printer: Fingerprinter,
    pub seats: Interner<Seat<P, C>>,
    pub envelopes: Interner<Envelope<P>>,
    /// For each message whom it goes to, and whether it tells a client a value.
    pub receivers: Vec<u8>,
    pub tells_value: Vec<bool>,
    pub timers: Interner<P::Timer>,
    pub facts: Interner<Vec<HistoryEvent>>,
    /// What an administrator may order, and whom.
    pub orders: Vec<(NodeId, Order)>,
    /// For each node whom it may lie to: half of the others, in every way.
    pub halves: Vec<Vec<Peers>>,
    /// What liars run.
    lying: P,
    /// The unit in which time goes on, where a protocol trusts clocks.
    pub unit: Option<Micros>,
    pub tracked: Tracked,
    effects: Vec<Effect>,
    sends: Vec<u32>,
    known: Memo,
}

/// What a step makes somebody say and what it lets promises know.
#[derive(Default)]
struct Outcome {
    sends: Vec<u32>,
    facts: Vec<HistoryEvent>,
}

/// The number of a timer, and the persona that has it, from the number of an event.
fn timer_and_persona(event: u32) -> (u32, u8) {
    let timer = event - RING;
    (timer & ((1 << PERSONA) - 1), (timer >> PERSONA) as u8)
}

/// The event that a timer of this persona goes off.
pub(super) fn ring(timer: u32, persona: usize) -> u32 {
    RING + timer + ((persona as u32) << PERSONA)
}

impl<P: Protocol, C: Clientele> Effects<P, C> {
    pub fn new(protocol: P, clients: C, tracked: Tracked, printer: Fingerprinter) -> Effects<P, C> {
        assert!(
            usize::from(protocol.size()) + usize::from(clients.count()) <= 128,
            "nodes and clients have seven bits together"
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

    /// How many nodes and clients there are.
    pub fn actors(&self) -> u8 {
        self.protocol.size() + self.clients.count()
    }

    /// Everybody starts: what they hold, what they say, and what promises have to know of.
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

    /// What follows when this happens to somebody who holds that.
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

    /// What an event is, in words of types.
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
                    unreachable!("nodes send clients nothing but responses")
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
