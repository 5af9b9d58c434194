//! Delivers messages, steps nodes and clients, and applies their outputs.

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId};
use quorate_protocols::host::Host;
use quorate_protocols::view_model::NodeStatus;
use quorate_protocols::{Input, MessageBody, Protocol, ProtocolEvent, State, TimerDuration};

use crate::action::MessageKey;
use crate::client::ClientAction;
use crate::observer::{DeliveryStatus, LossReason, Observer, SentMessage, SimEvent};
use crate::queue::{PendingEvent, QueuedEvent};
use crate::rng::{KeyedRng, RngPurpose, sample_duration};
use crate::scenario::BACKOFF_PER_ROUND_SINCE;
use crate::world::{ActiveTimer, InFlight, World};

impl<P: Protocol> World<P> {
    /// Delivers a message, or defers it if the receiver is paused.
    pub(crate) fn on_arrival(
        &mut self,
        entry: QueuedEvent,
        index: u32,
        observer: &mut impl Observer<P>,
    ) {
        let table_slot = &mut self.in_flight[index as usize];
        let flight = table_slot
            .as_mut()
            .expect("stale queue entries were discarded");
        if let Endpoint::Node(node) = flight.key.to
            && self.nodes[node.index()].status == NodeStatus::Paused
        {
            flight.deferred = true;
            observer.on_delivery_status(flight.id, DeliveryStatus::Deferred);
            self.nodes[node.index()].deferred.push(entry);
            return;
        }
        let flight = table_slot.take().expect("the message is in flight");
        self.free_indices.push(index);
        self.begin_event(SimEvent::Arrived(flight.id), observer);
        match (flight.key.to, flight.key.from) {
            (Endpoint::Node(node), _) if self.nodes[node.index()].status == NodeStatus::Down => {
                observer.on_delivery_status(
                    flight.id,
                    DeliveryStatus::Lost(self.now, LossReason::ReceiverDown),
                );
            }
            (Endpoint::Node(node), from) => {
                observer.on_delivery_status(flight.id, DeliveryStatus::Delivered(self.now));
                let twin_index = self.nodes[node.index()].twin_for(from);
                self.step_node(
                    node,
                    twin_index,
                    Input::from_delivery(from, flight.body),
                    observer,
                );
            }
            (Endpoint::Client(client), Endpoint::Node(from)) => {
                observer.on_delivery_status(flight.id, DeliveryStatus::Delivered(self.now));
                let MessageBody::Response { id, response } = flight.body else {
                    unreachable!("nodes only send responses to clients")
                };
                let receiver = &mut self.clients[client.index()].client;
                let response = if self.protocol.capabilities().rejection_is_final {
                    response
                } else {
                    receiver.qualify_rejection(response)
                };
                let output = receiver.on_response(from, id, response);
                self.apply_client_output(client, output, observer);
            }
            (Endpoint::Client(_), Endpoint::Client(_)) => {
                unreachable!("clients do not message each other")
            }
        }
    }

    /// Feeds one input to a node or twin and applies its outputs.
    pub(crate) fn step_node(
        &mut self,
        node: NodeId,
        twin_index: usize,
        input: Input<P>,
        observer: &mut impl Observer<P>,
    ) {
        let slot = &mut self.nodes[node.index()];
        let clock = slot.clock(self.now);
        let protocol = if slot.is_byzantine() {
            &self.byzantine_protocol
        } else {
            &self.protocol
        };
        let slot = slot.twin_mut(twin_index);
        observer.on_input(protocol, node, (&slot.durable, &slot.volatile), &input);
        let state = State {
            durable: &mut slot.durable,
            volatile: &mut slot.volatile,
            clock,
        };
        protocol.step(node, state, input, &mut self.outbox);
        self.apply_outputs(node, twin_index, observer);
    }

    /// Applies and clears the outputs in `self.outbox`.
    pub(crate) fn apply_outputs(
        &mut self,
        node: NodeId,
        twin_index: usize,
        observer: &mut impl Observer<P>,
    ) {
        let mut outbox = std::mem::take(&mut self.outbox);
        outbox.apply(&mut WorldHost {
            world: self,
            node,
            twin_index,
            observer,
        });
        self.outbox = outbox;
    }

    fn set_timer(&mut self, node: NodeId, twin_index: usize, timer: P::Timer, wait: TimerDuration) {
        let slot = &mut self.nodes[node.index()];
        let skew_permille = slot.skew_permille;
        let slot = slot.twin_mut(twin_index);
        let seed = self.seed;
        let wait = sample_duration(wait, || {
            slot.rng_counter += 1;
            KeyedRng::new(
                seed,
                RngPurpose::Timer,
                node.0.into(),
                slot.rng_counter.into(),
            )
        });
        let wait = match skew_permille {
            0 => wait.0,
            skew => (wait.0 as i128 * (1_000 + i128::from(skew)) / 1_000) as u64,
        };
        let due = self.now.saturating_add(Micros(wait.max(1)));

        if let Some(running) = slot
            .timers
            .iter_mut()
            .find(|running| running.timer == timer)
        {
            running.due = due;
            // Timers are reset far more often than they fire. When one is postponed, keep its queue
            // entry and let `drop_stale` requeue it, which is cheaper than adding an entry per
            // reset.
            if running.queued_at > due {
                running.queued_at = due;
                running.seq = self.queue.push(due, timer_event(node, twin_index));
            }
            return;
        }
        let seq = self.queue.push(due, timer_event(node, twin_index));
        slot.timers.push(ActiveTimer {
            timer,
            due,
            queued_at: due,
            seq,
        });
    }

    /// Sends a message through the network, which may delay, drop or duplicate it.
    pub(crate) fn send(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        body: MessageBody<P>,
        observer: &mut impl Observer<P>,
    ) {
        let transmission = self.network.transmit(from, to, self.now);
        let key = MessageKey {
            from,
            to,
            number: transmission.number,
            copy: 0,
        };
        match &body {
            MessageBody::Protocol(_) => self.digest.add(&(5u8, from, to)),
            MessageBody::Request { id, command } => self.digest.add(&(6u8, to, id, command)),
            MessageBody::Response { id, response } => self.digest.add(&(7u8, from, id, response)),
        }
        // A lost message travels halfway, so that the animation shows where it was going.
        let halfway = Micros(self.now.0 + (transmission.due.0 - self.now.0) / 2);
        let lost = match (self.network.is_cut(from, to), transmission.lost) {
            (true, _) => Some((halfway, LossReason::Cut)),
            (false, true) => Some((halfway, LossReason::Random)),
            (false, false) => None,
        };
        if let (Some(due), None) = (transmission.duplicate_due, lost) {
            self.put_in_flight(
                MessageKey { copy: 1, ..key },
                body.clone(),
                due,
                None,
                observer,
            );
        }
        self.put_in_flight(key, body, transmission.due, lost, observer);
    }

    /// Reports a message to the observer and schedules its arrival, unless it is lost.
    pub(crate) fn put_in_flight(
        &mut self,
        key: MessageKey,
        body: MessageBody<P>,
        due: Micros,
        lost: Option<(Micros, LossReason)>,
        observer: &mut impl Observer<P>,
    ) {
        if let (MessageBody::Request { id, .. }, 1..) = (&body, key.copy) {
            self.clients[id.client.index()].client.mark_duplicated(*id);
        }
        let id = self.message_count;
        self.message_count += 1;
        observer.on_send(SentMessage {
            id,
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
            id,
            key,
            body,
            due,
            deferred: false,
        };
        let index = match self.free_indices.pop() {
            Some(index) => {
                self.in_flight[index as usize] = Some(flight);
                index
            }
            None => {
                self.in_flight.push(Some(flight));
                (self.in_flight.len() - 1) as u32
            }
        };
        self.queue.push(due, PendingEvent::Arrival { index });
    }

    /// Starts the client's next queued request if it is idle.
    pub(crate) fn start_next_request(&mut self, client: ClientId, observer: &mut impl Observer<P>) {
        let output = self.clients[client.index()].client.start_next();
        if let (ClientAction::Send, Some(pending)) =
            (output, self.clients[client.index()].client.pending)
        {
            observer.on_request(pending.id, pending.command);
        }
        self.apply_client_output(client, output, observer);
    }

    pub(crate) fn apply_client_output(
        &mut self,
        client: ClientId,
        output: ClientAction,
        observer: &mut impl Observer<P>,
    ) {
        let slot = &mut self.clients[client.index()];
        match output {
            ClientAction::Wait => {}
            ClientAction::Send => {
                let pending = slot
                    .client
                    .pending
                    .expect("a sending client has a pending request");
                slot.rng_counter += 1;
                // Exponential backoff: the timeout doubles, up to a factor of four, after each full
                // round over the nodes. This avoids retry storms while still moving past crashed
                // nodes quickly. Jitter keeps clients from synchronizing.
                let retries = pending.attempts - 1;
                let rounds = if self.version < BACKOFF_PER_ROUND_SINCE {
                    retries
                } else {
                    retries / u32::from(slot.retry_nodes.len()).max(1)
                };
                let base = self.client_settings.timeout.0 << rounds.min(2);
                let mut rng = KeyedRng::new(
                    self.seed,
                    RngPurpose::ClientTimeout,
                    client.0.into(),
                    slot.rng_counter.into(),
                );
                let due = self
                    .now
                    .saturating_add(Micros(rng.between(base, base + base / 4)));
                slot.timeout_seq = self.queue.push(due, PendingEvent::ClientTimeout { client });
                let body = MessageBody::Request {
                    id: pending.id,
                    command: pending.command,
                };
                self.send(client.into(), pending.node.into(), body, observer);
            }
            ClientAction::RetrySoon => {
                let due = self
                    .now
                    .saturating_add(Micros(self.client_settings.timeout.0 / 4));
                slot.timeout_seq = self.queue.push(due, PendingEvent::ClientTimeout { client });
            }
            ClientAction::Complete(id, response) => {
                slot.timeout_seq = 0;
                observer.on_response(id, response);
                if let Some(interval) = self.client_settings.request_interval {
                    self.queue.push(
                        self.now.saturating_add(interval),
                        PendingEvent::NextRequest { client },
                    );
                }
                self.start_next_request(client, observer);
            }
        }
    }
}

/// Applies the outputs of one step of a node or twin to the world.
struct WorldHost<'a, P: Protocol, S> {
    world: &'a mut World<P>,
    node: NodeId,
    twin_index: usize,
    observer: &'a mut S,
}

impl<P: Protocol, S: Observer<P>> Host<P> for WorldHost<'_, P, S> {
    fn send(&mut self, to: Endpoint, body: MessageBody<P>) {
        self.world.send(self.node.into(), to, body, self.observer);
    }

    fn set_timer(&mut self, timer: P::Timer, wait: TimerDuration) {
        self.world
            .set_timer(self.node, self.twin_index, timer, wait);
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        let slot = self.world.nodes[self.node.index()].twin_mut(self.twin_index);
        slot.timers.retain(|running| running.timer != timer);
    }

    fn on_event(&mut self, note: ProtocolEvent) {
        self.observer.on_protocol_event(self.node, note);
    }

    fn is_byzantine(&self) -> bool {
        self.world.nodes[self.node.index()].is_byzantine()
    }

    fn can_send_to(&self, to: Endpoint) -> bool {
        self.world.nodes[self.node.index()].twin_for(to) == self.twin_index
    }
}

fn timer_event(node: NodeId, twin_index: usize) -> PendingEvent {
    PendingEvent::Timer {
        node,
        twin_index: twin_index as u8,
    }
}
