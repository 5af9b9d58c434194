//! Delivers messages, steps nodes and clients, and applies their outputs.
//!
//! A message passes through `send`, `put_in_flight`, the event queue, `on_arrival` and `deliver`.
//! `run_step` then calls the protocol, whose outputs lead back to `send`.
//!
//! `send` marks a message as lost if its link is cut or the network loses it at random, and `put_in_flight`
//! then does not queue it. `deliver` drops one whose receiver is down. Cutting a link also drops the messages
//! in flight on it (see `cut` in the `apply` module). The sender is never told.
//!
//! A twin is one of the copies that make up a Byzantine node (see the `byzantine` module). An
//! honest node has only twin 0, the node itself.

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId};
use quorate_core::op::Response;
use quorate_protocol_api::host::{Host, NodeStatus};
use quorate_protocol_api::{
    Input, MessageBody, Outbox, Protocol, ProtocolEvent, State, TimerDuration,
};

use crate::action::MessageKey;
use crate::client::ClientAction;
use crate::digest::tag;
use crate::manual::NEVER;
use crate::observer::{DeliveryStatus, LossReason, Observer, SentMessage, SimEvent};
use crate::queue::{PendingEvent, QueuedEvent};
use crate::rng::{KeyedRng, RngPurpose, sample_duration};
use crate::world::{ActiveTimer, InFlight, World};

/// The maximum number of times that a client's timeout doubles.
const MAX_BACKOFF_DOUBLINGS: u32 = 2;

impl<P: Protocol> World<P> {
    /// Delivers a message, or defers it if it takes time to serve or the receiver is paused.
    pub(crate) fn on_arrival(
        &mut self,
        entry: QueuedEvent,
        index: u32,
        observer: &mut impl Observer<P>,
    ) {
        let message = self.in_flight[index as usize].as_ref();
        if let Some(node) = message.and_then(|message| self.server_of(message)) {
            return self.enqueue(node, index, observer);
        }
        let message = self.in_flight[index as usize]
            .as_mut()
            .expect("stale queue entries were discarded");
        if let Endpoint::Node(node) = message.key.to
            && self.nodes[node.index()].status == NodeStatus::Paused
        {
            message.deferred = true;
            observer.on_delivery_status(message.id, DeliveryStatus::Deferred);
            self.nodes[node.index()].deferred.push(entry);
            return;
        }
        self.deliver(index, observer);
    }

    /// Hands a message to its receiver, as one event, or drops it if the receiver is down. `index` is
    /// its place in `in_flight`.
    pub(crate) fn deliver(&mut self, index: u32, observer: &mut impl Observer<P>) {
        let message = self.in_flight[index as usize].take();
        let message = message.expect("the message is in flight");
        self.free_indices.push(index);
        self.begin_event(SimEvent::Arrived(message.id), observer);
        match (message.key.to, message.key.from) {
            (Endpoint::Node(node), _) if self.nodes[node.index()].status == NodeStatus::Down => {
                observer.on_delivery_status(
                    message.id,
                    DeliveryStatus::Lost(self.now, LossReason::ReceiverDown),
                );
            }
            (Endpoint::Node(node), from) => {
                observer.on_delivery_status(message.id, DeliveryStatus::Delivered(self.now));
                let twin_index = self.nodes[node.index()].twin_for(from);
                if observer.wants_trace(node) {
                    observer.on_trace(self.trace_delivery(node, &message, self.now));
                }
                if !message.overrides.is_empty() {
                    // The user has forced the outcome of a rule for this one message.
                    self.outbox = Outbox::recording(&*self.protocol, &message.overrides);
                }
                let input = Input::from_delivery(from, message.body);
                self.run_step(node, twin_index, input, observer);
                if !message.overrides.is_empty() {
                    self.outbox = Outbox::default();
                }
            }
            (Endpoint::Client(client), Endpoint::Node(from)) => {
                observer.on_delivery_status(message.id, DeliveryStatus::Delivered(self.now));
                let MessageBody::Response { id, response } = message.body else {
                    unreachable!("nodes only send responses to clients")
                };
                let response = self.refuse_if_redirect_unreachable(client, response);
                let receiver = &mut self.clients[client.index()].client;
                let response = if self.protocol.capabilities().rejection_is_final {
                    response
                } else {
                    receiver.rejection_to_indeterminate_if_duplicated(response)
                };
                let client_action = receiver.on_response(from, id, response);
                self.apply_client_action(client, client_action, observer);
            }
            (Endpoint::Client(_), Endpoint::Client(_)) => {
                unreachable!("clients do not message each other")
            }
        }
    }

    /// Feeds a timeout or an admin command to a node or twin.
    pub(crate) fn step_node(
        &mut self,
        node: NodeId,
        twin_index: usize,
        input: Input<P>,
        observer: &mut impl Observer<P>,
    ) {
        if observer.wants_trace(node) {
            observer.on_trace(self.trace_step(node, twin_index, input.clone(), self.now, &[]));
        }
        self.run_step(node, twin_index, input, observer);
    }

    /// Feeds one input to a node or twin and applies its outputs. The protocol changes only the node's
    /// own state, and leaves everything else that it wants done in the outbox.
    fn run_step(
        &mut self,
        node: NodeId,
        twin_index: usize,
        input: Input<P>,
        observer: &mut impl Observer<P>,
    ) {
        let sim_node = &mut self.nodes[node.index()];
        let clock = sim_node.clock(self.now);
        let protocol = if sim_node.is_byzantine() {
            &self.byzantine_protocol
        } else {
            &self.protocol
        };
        let sim_node = sim_node.twin_mut(twin_index);
        observer.on_input(
            protocol,
            node,
            (&sim_node.durable, &sim_node.volatile),
            &input,
        );
        let state = State {
            durable: &mut sim_node.durable,
            volatile: &mut sim_node.volatile,
            clock,
        };
        self.outbox.tallies = observer.wants_tallies().then(Vec::new);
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
        let sim_node = &self.nodes[node.index()];
        let reports = outbox.tallies.take();
        if sim_node.is_byzantine() {
            observer.on_byzantine_step(sim_node.left_out_by(twin_index, &outbox.outputs));
        } else if let Some(reports) = reports {
            for report in reports {
                observer.on_tally(node, report);
            }
        }
        outbox.apply(&mut WorldHost {
            world: self,
            node,
            twin_index,
            observer,
        });
        self.outbox = outbox;
    }

    /// Starts a node's timer, or restarts it if it is running. The node's clock skew scales its duration.
    fn set_timer(
        &mut self,
        node: NodeId,
        twin_index: usize,
        timer: P::Timer,
        duration: TimerDuration,
    ) {
        let now = self.timer_clock(self.now);
        let sim_node = &mut self.nodes[node.index()];
        let skew_permille = sim_node.skew_permille;
        let sim_node = sim_node.twin_mut(twin_index);
        let seed = self.seed;
        let duration = sample_duration(duration, || {
            sim_node.rng_counter += 1;
            KeyedRng::new(
                seed,
                RngPurpose::Timer,
                node.0.into(),
                sim_node.rng_counter.into(),
            )
        });
        let duration = match skew_permille {
            0 => duration.0,
            skew => (duration.0 as i128 * (1_000 + i128::from(skew)) / 1_000) as u64,
        };
        let due = now.saturating_add(Micros(duration.max(1)));

        if let Some(active_timer) = sim_node
            .timers
            .iter_mut()
            .find(|active_timer| active_timer.timer == timer)
        {
            active_timer.due = due;
            // Timers are reset far more often than they fire. When one is postponed, keep its queue
            // entry and let `discard_or_requeue_stale_events` requeue it, which is cheaper than
            // adding an entry per reset.
            if active_timer.queue_entry_due > due {
                active_timer.queue_entry_due = due;
                active_timer.seq = self.queue.push(due, timer_event(node, twin_index));
            }
            return;
        }
        let seq = self.queue.push(due, timer_event(node, twin_index));
        sim_node.timers.push(ActiveTimer {
            timer,
            due,
            queue_entry_due: due,
            seq,
        });
    }

    /// Returns the time from which the network delay of a message counts, if it sets off now.
    pub(crate) fn departure(&self, from: Endpoint, to: Endpoint) -> Micros {
        let extra_delay = match (self.protocol.extensions().timing, from, to) {
            (Some(timing), Endpoint::Node(from), Endpoint::Node(to)) => {
                timing.extra_delay(from, to)
            }
            _ => Micros::ZERO,
        };
        self.now.saturating_add(extra_delay)
    }

    /// Sends a message through the network, which may delay, drop or duplicate it.
    pub(crate) fn send(
        &mut self,
        from: Endpoint,
        to: Endpoint,
        body: MessageBody<P>,
        observer: &mut impl Observer<P>,
    ) {
        let transmission = self.network.transmit(from, to, self.departure(from, to));
        let key = MessageKey {
            from,
            to,
            number: transmission.number,
            copy: 0,
        };
        match &body {
            MessageBody::Protocol(_) => self.digest.add(&(tag::SENT_PROTOCOL_MESSAGE, from, to)),
            MessageBody::Request { id, command, .. } => {
                self.digest.add(&(tag::SENT_REQUEST, to, id, command));
            }
            MessageBody::Response { id, response } => {
                self.digest.add(&(tag::SENT_RESPONSE, from, id, response));
            }
        }
        // A lost message is never queued. Its loss is reported for the time at which it would be halfway, so
        // that the animation can show where it was going.
        let halfway = Micros(self.now.0 + (transmission.due.0 - self.now.0) / 2);
        let lost = match (self.network.is_blocked(from, to), transmission.lost) {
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
        // In manual mode, a message between nodes arrives only when the user delivers it.
        let waits = self.is_manual() && key.is_between_nodes() && lost.is_none();
        let due = if waits { NEVER } else { transmission.due };
        self.put_in_flight(key, body, due, lost, observer);
    }

    /// Reports a message to the observer, and schedules its arrival at `due`. If `lost` gives the time and
    /// the reason of a loss, the message is only reported, and so never arrives.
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
        let message = InFlight {
            id,
            key,
            body,
            sent_at: self.now,
            due,
            deferred: false,
            bypasses_queue: false,
            overrides: Vec::new(),
        };
        let index = match self.free_indices.pop() {
            Some(index) => {
                self.in_flight[index as usize] = Some(message);
                index
            }
            None => {
                self.in_flight.push(Some(message));
                (self.in_flight.len() - 1) as u32
            }
        };
        self.schedule_arrival(index, due);
    }

    /// Queues the arrival of the message at this index, unless it waits.
    pub(crate) fn schedule_arrival(&mut self, index: u32, due: Micros) {
        if due != NEVER {
            self.queue.push(due, PendingEvent::Arrival { index });
        }
    }

    /// Starts the client's next queued request if it is idle.
    pub(crate) fn start_next_request(&mut self, client: ClientId, observer: &mut impl Observer<P>) {
        let client_action = self.clients[client.index()].client.start_next();
        if let (ClientAction::Send, Some(pending)) =
            (client_action, self.clients[client.index()].client.pending)
        {
            self.clients[client.index()].invoked_at = self.now;
            observer.on_request(pending.id, pending.command);
        }
        self.apply_client_action(client, client_action, observer);
    }

    /// Carries out what a client has decided to do next. Like a node, a client performs no I/O itself.
    pub(crate) fn apply_client_action(
        &mut self,
        client: ClientId,
        client_action: ClientAction,
        observer: &mut impl Observer<P>,
    ) {
        let timer_clock = self.timer_clock(self.now);
        let sim_client = &mut self.clients[client.index()];
        match client_action {
            ClientAction::Wait => {}
            ClientAction::Send => {
                let pending = sim_client
                    .client
                    .pending
                    .expect("a sending client has a pending request");
                sim_client.rng_counter += 1;
                // Exponential backoff: the timeout doubles, up to a factor of four, after each full
                // round over the nodes. This avoids retry storms while still moving past crashed
                // nodes quickly. Jitter keeps clients from synchronizing.
                let retries = pending.attempts - 1;
                let rounds = retries / u32::from(sim_client.retry_nodes.len()).max(1);
                let base = self.client_settings.timeout.0 << rounds.min(MAX_BACKOFF_DOUBLINGS);
                let max_jitter = base / 4;
                let mut rng = KeyedRng::new(
                    self.seed,
                    RngPurpose::ClientTimeout,
                    client.0.into(),
                    sim_client.rng_counter.into(),
                );
                let due = timer_clock.saturating_add(Micros(rng.between(base, base + max_jitter)));
                sim_client.timeout_seq =
                    self.queue.push(due, PendingEvent::ClientTimeout { client });
                let body = MessageBody::Request {
                    id: pending.id,
                    command: pending.command,
                    replicas: pending.replicas,
                };
                self.send(client.into(), pending.node.into(), body, observer);
            }
            ClientAction::RetrySoon => {
                let due = timer_clock.saturating_add(Micros(self.client_settings.timeout.0 / 4));
                sim_client.timeout_seq =
                    self.queue.push(due, PendingEvent::ClientTimeout { client });
            }
            ClientAction::Complete(id, response) => {
                sim_client.timeout_seq = 0;
                if let Response::Done { .. } = response {
                    self.done.record(sim_client.invoked_at, self.now);
                }
                observer.on_response(id, response);
                // Clients that were added during the run generate no requests.
                if let Some(interval) = self.client_settings.request_interval
                    && client.0 < self.client_settings.count
                {
                    self.queue.push(
                        timer_clock.saturating_add(interval),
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
    /// Which copy of a Byzantine node is taking the step; 0 for an honest node.
    twin_index: usize,
    observer: &'a mut S,
}

impl<P: Protocol, S: Observer<P>> Host<P> for WorldHost<'_, P, S> {
    fn send(&mut self, to: Endpoint, body: MessageBody<P>) {
        self.world.send(self.node.into(), to, body, self.observer);
    }

    fn set_timer(&mut self, timer: P::Timer, duration: TimerDuration) {
        self.world
            .set_timer(self.node, self.twin_index, timer, duration);
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        let sim_node = self.world.nodes[self.node.index()].twin_mut(self.twin_index);
        sim_node
            .timers
            .retain(|active_timer| active_timer.timer != timer);
    }

    fn on_event(&mut self, event: ProtocolEvent) {
        self.observer.on_protocol_event(self.node, event);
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
