//! Delivers messages, steps nodes and clients, and applies their outputs.

use quorate_core::ids::{ClientId, Micros, NodeId, Peer};
use quorate_protocols::host::Host;
use quorate_protocols::view_model::Condition;
use quorate_protocols::{Body, Input, Note, Protocol, State, Wait};

use crate::action::MessageKey;
use crate::client::Wish;
use crate::observer::{Fate, Happening, Loss, Sent, Sink};
use crate::queue::{Due, Entry};
use crate::rng::{Draw, For, length_of};
use crate::scenario::ASKS_ALL_FIRST;
use crate::world::{InFlight, Running, World};

impl<P: Protocol> World<P> {
    /// Delivers a message, or defers it if the receiver is paused.
    pub(crate) fn arrive(&mut self, entry: Entry, place: u32, sink: &mut impl Sink<P>) {
        let seat = &mut self.flights[place as usize];
        let flight = seat.as_mut().expect("stale queue entries were discarded");
        if let Peer::Node(node) = flight.key.to
            && self.nodes[node.index()].condition == Condition::Paused
        {
            flight.at_the_door = true;
            sink.fate(flight.no, Fate::AtTheDoor);
            self.nodes[node.index()].door.push(entry);
            return;
        }
        let flight = seat.take().expect("the message is in flight");
        self.free.push(place);
        self.begin_event(Happening::Arrived(flight.no), flight.sent_by, sink);
        match (flight.key.to, flight.key.from) {
            (Peer::Node(node), _) if self.nodes[node.index()].condition == Condition::Down => {
                sink.fate(flight.no, Fate::Lost(self.now, Loss::ReceiverDown));
            }
            (Peer::Node(node), from) => {
                sink.fate(flight.no, Fate::Delivered(self.now));
                let persona = self.nodes[node.index()].persona_for(from);
                self.step_node(node, persona, Input::heard(from, flight.body), sink);
            }
            (Peer::Client(client), Peer::Node(from)) => {
                sink.fate(flight.no, Fate::Delivered(self.now));
                let Body::Response { id, response } = flight.body else {
                    unreachable!("nodes only send responses to clients")
                };
                let asker = &mut self.clients[client.index()].client;
                let response = match self.protocol.capabilities().rejection_is_final {
                    true => response,
                    false => asker.doubt(response),
                };
                let wish = asker.hear(from, id, response);
                self.grant(client, wish, sink);
            }
            (Peer::Client(_), Peer::Client(_)) => unreachable!("clients do not message each other"),
        }
    }

    /// Feeds one input to a node or twin and applies its outputs.
    pub(crate) fn step_node(
        &mut self,
        node: NodeId,
        persona: usize,
        input: Input<P>,
        sink: &mut impl Sink<P>,
    ) {
        let slot = &mut self.nodes[node.index()];
        let clock = slot.clock(self.now);
        let protocol = match slot.lies() {
            true => &self.lying,
            false => &self.protocol,
        };
        let slot = slot.persona_mut(persona);
        sink.hears(protocol, node, (&slot.durable, &slot.volatile), &input);
        let state = State {
            durable: &mut slot.durable,
            volatile: &mut slot.volatile,
            clock,
        };
        protocol.step(node, state, input, &mut self.outbox);
        self.apply_outputs(node, persona, sink);
    }

    /// Applies and clears the outputs in `self.outbox`.
    pub(crate) fn apply_outputs(&mut self, node: NodeId, persona: usize, sink: &mut impl Sink<P>) {
        let mut outbox = std::mem::take(&mut self.outbox);
        outbox.apply(&mut Stepped {
            world: self,
            node,
            persona,
            sink,
        });
        self.outbox = outbox;
    }

    fn set_timer(&mut self, node: NodeId, persona: usize, timer: P::Timer, wait: Wait) {
        let slot = &mut self.nodes[node.index()];
        let skew_permille = slot.skew_permille;
        let slot = slot.persona_mut(persona);
        let seed = self.seed;
        let wait = length_of(wait, || {
            slot.draws += 1;
            Draw::new(seed, For::Timer, node.0.into(), slot.draws.into())
        });
        let wait = match skew_permille {
            0 => wait.0,
            skew => (wait.0 as i128 * (1_000 + i128::from(skew)) / 1_000) as u64,
        };
        let due = self.now.plus(Micros(wait.max(1)));
        let set_by = self.steps - 1;
        if let Some(running) = slot
            .timers
            .iter_mut()
            .find(|running| running.timer == timer)
        {
            (running.due, running.set_by) = (due, set_by);
            // Timers are reset far more often than they fire. When one is postponed, keep its queue
            // entry and let `drop_stale` requeue it, which is cheaper than adding an entry per
            // reset.
            if running.queued > due {
                running.queued = due;
                running.ticket = self.queue.put(due, timer_of(node, persona));
            }
            return;
        }
        let ticket = self.queue.put(due, timer_of(node, persona));
        slot.timers.push(Running {
            timer,
            due,
            queued: due,
            ticket,
            set_by,
        });
    }

    /// Sends a message through the network, which may delay, drop or duplicate it.
    pub(crate) fn send(&mut self, from: Peer, to: Peer, body: Body<P>, sink: &mut impl Sink<P>) {
        let passage = self.network.pass(from, to, self.now);
        let key = MessageKey {
            from,
            to,
            number: passage.number,
            copy: 0,
        };
        match &body {
            Body::Between(_) => self.digest.add(&(5u8, from, to)),
            Body::Request { id, command } => self.digest.add(&(6u8, to, id, command)),
            Body::Response { id, response } => self.digest.add(&(7u8, from, id, response)),
        }
        // A lost message travels halfway, so that the animation shows where it was going.
        let half = Micros(self.now.0 + (passage.due.0 - self.now.0) / 2);
        let lost = match (self.network.is_cut(from, to), passage.lost) {
            (true, _) => Some((half, Loss::Cut)),
            (false, true) => Some((half, Loss::Chance)),
            (false, false) => None,
        };
        if let (Some(due), None) = (passage.copy_due, lost) {
            self.launch(MessageKey { copy: 1, ..key }, body.clone(), due, None, sink);
        }
        self.launch(key, body, passage.due, lost, sink);
    }

    /// Reports a message to the observer and schedules its arrival, unless it is lost.
    pub(crate) fn launch(
        &mut self,
        key: MessageKey,
        body: Body<P>,
        due: Micros,
        lost: Option<(Micros, Loss)>,
        sink: &mut impl Sink<P>,
    ) {
        if let (Body::Request { id, .. }, 1..) = (&body, key.copy) {
            self.clients[id.client.index()].client.doubled(*id);
        }
        let no = self.messages;
        self.messages += 1;
        sink.sent(Sent {
            no,
            key,
            body: &body,
            at: self.now,
            due,
            lost,
        });
        if lost.is_some() {
            return;
        }
        let flight = InFlight {
            no,
            key,
            body,
            due,
            at_the_door: false,
            sent_by: self.steps - 1,
        };
        let place = match self.free.pop() {
            Some(place) => {
                self.flights[place as usize] = Some(flight);
                place
            }
            None => {
                self.flights.push(Some(flight));
                (self.flights.len() - 1) as u32
            }
        };
        self.queue.put(due, Due::Arrival { place });
    }

    /// Starts the client's next queued request if it is idle.
    pub(crate) fn ask_next(&mut self, client: ClientId, sink: &mut impl Sink<P>) {
        let wish = self.clients[client.index()].client.begin();
        if let (Wish::Ask, Some(asking)) = (wish, self.clients[client.index()].client.asking) {
            sink.asked(asking.id, asking.command);
        }
        self.grant(client, wish, sink);
    }

    pub(crate) fn grant(&mut self, client: ClientId, wish: Wish, sink: &mut impl Sink<P>) {
        let slot = &mut self.clients[client.index()];
        match wish {
            Wish::Wait => {}
            Wish::Ask => {
                let asking = slot
                    .client
                    .asking
                    .expect("a sending client has a pending request");
                slot.draws += 1;
                // Exponential backoff: the timeout doubles, up to a factor of four, after each full
                // round over the nodes. This avoids retry storms while still moving past crashed
                // nodes quickly. Jitter keeps clients from synchronizing.
                let tries = asking.tries - 1;
                let rounds = match self.version < ASKS_ALL_FIRST {
                    true => tries,
                    false => tries / u32::from(slot.asks.len()).max(1),
                };
                let base = self.habits.patience.0 << rounds.min(2);
                let mut draw = Draw::new(
                    self.seed,
                    For::ClientTimeout,
                    client.0.into(),
                    slot.draws.into(),
                );
                let due = self.now.plus(Micros(draw.between(base, base + base / 4)));
                slot.timeout = self.queue.put(due, Due::ClientTimeout { client });
                let body = Body::Request {
                    id: asking.id,
                    command: asking.command,
                };
                self.send(client.into(), asking.node.into(), body, sink);
            }
            Wish::Soon => {
                let due = self.now.plus(Micros(self.habits.patience.0 / 4));
                slot.timeout = self.queue.put(due, Due::ClientTimeout { client });
            }
            Wish::Settled(id, response) => {
                slot.timeout = 0;
                sink.settled(id, response);
                if let Some(every) = self.habits.busy_every {
                    self.queue
                        .put(self.now.plus(every), Due::NextRequest { client });
                }
                self.ask_next(client, sink);
            }
        }
    }
}

/// Applies the outputs of one step of a node or twin to the world.
struct Stepped<'a, P: Protocol, S> {
    world: &'a mut World<P>,
    node: NodeId,
    persona: usize,
    sink: &'a mut S,
}

impl<P: Protocol, S: Sink<P>> Host<P> for Stepped<'_, P, S> {
    fn send(&mut self, to: Peer, body: Body<P>) {
        self.world.send(self.node.into(), to, body, self.sink);
    }

    fn set_timer(&mut self, timer: P::Timer, wait: Wait) {
        self.world.set_timer(self.node, self.persona, timer, wait);
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        let slot = self.world.nodes[self.node.index()].persona_mut(self.persona);
        slot.timers.retain(|running| running.timer != timer);
    }

    fn note(&mut self, note: Note) {
        self.sink.note(self.node, note);
    }

    fn lies(&self) -> bool {
        self.world.nodes[self.node.index()].lies()
    }

    fn speaks_with(&self, to: Peer) -> bool {
        self.world.nodes[self.node.index()].persona_for(to) == self.persona
    }
}

fn timer_of(node: NodeId, persona: usize) -> Due {
    Due::Timer {
        node,
        persona: persona as u8,
    }
}
