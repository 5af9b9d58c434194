//! Changes that availability probes make to a cloned world: stopping the workload and steering
//! requests. They are never applied to a recorded run.
//!
//! A probe simulates a copy of the world to find out whether a request would be answered. See
//! `probe` in `quorate-run`.

use quorate_core::ids::{ClientId, Micros, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Protocol;

use crate::client::RetryPolicy;
use crate::observer::{LossReason, NoopObserver, Observer};
use crate::world::World;

/// The longest client timeout in a probe, if writes can be retried and the network is fast.
const MAX_RETRY_TIMEOUT: Micros = Micros::from_millis(500);
/// On a slow network, a probe leaves a client this many message delays. Earlier retries would compete
/// with the attempts before them.
const DELAYS_PER_ATTEMPT: u64 = 6;
/// The shortest client timeout in a probe, if writes cannot be retried.
const MIN_GIVE_UP_TIMEOUT: Micros = Micros::from_millis(5_000);

impl<P: Protocol> World<P> {
    /// Stops the generated workload. Clients treat their pending requests as before.
    pub fn stop_workload(&mut self) {
        self.client_settings.request_interval = None;
        self.discard_or_requeue_stale_events();
    }

    /// Stops the generated workload, enables retries and adjusts the client timeout, so that a
    /// probe measures the cluster and not the clients' settings.
    pub fn prepare_clients_for_probe(&mut self) {
        self.client_settings.request_interval = None;
        for sim_client in &mut self.clients {
            if let Some(pending) = &mut sim_client.client.pending {
                pending.retry_policy = RetryPolicy::UntilAnswered;
            }
        }
        let write = Command::Write {
            key: Key(0),
            value: 0,
        };
        let response_time = self.protocol.capabilities().max_response_time;
        self.client_settings.timeout = if self.protocol.is_retryable(write) {
            let attempt = Micros(self.network.typical_delay().0 * DELAYS_PER_ATTEMPT);
            self.client_settings
                .timeout
                .min(MAX_RETRY_TIMEOUT.max(attempt))
        } else if response_time > Micros::ZERO {
            response_time.max(MIN_GIVE_UP_TIMEOUT)
        } else {
            self.client_settings.timeout.max(MIN_GIVE_UP_TIMEOUT)
        };
        self.discard_or_requeue_stale_events();
    }

    /// Makes every client but `except` forget its requests, whose retries could keep the nodes
    /// overloaded forever.
    pub fn shed_load(&mut self, except: Option<ClientId>) {
        for sim_client in &mut self.clients {
            if Some(sim_client.client.id) != except {
                sim_client.client.pending = None;
                sim_client.client.queued.clear();
            }
        }
    }

    /// Drops the messages that are on their way to `nodes`.
    pub fn drop_messages_to(&mut self, nodes: NodeSet) {
        for index in 0..self.in_flight.len() {
            let message = self.in_flight[index].as_ref();
            let recipient = message.and_then(|message| message.key.to.node());
            if recipient.is_some_and(|node| nodes.contains(node)) {
                self.drop_message(index as u32, LossReason::Dropped, &mut NoopObserver);
            }
        }
        self.discard_or_requeue_stale_events();
    }

    /// Restricts a client's retries to `nodes`. A pending request is retried at once if that is
    /// safe.
    pub fn restrict_client(
        &mut self,
        id: ClientId,
        nodes: NodeSet,
        observer: &mut impl Observer<P>,
    ) {
        let sim_client = &mut self.clients[id.index()];
        sim_client.retry_nodes = nodes;
        let Some(pending) = &mut sim_client.client.pending else {
            return;
        };
        if self.protocol.is_retryable(pending.command) {
            pending.attempts = 0;
            let client_action = sim_client.client.retry(nodes);
            self.apply_client_action(id, client_action, observer);
            self.discard_or_requeue_stale_events();
        }
    }
}
