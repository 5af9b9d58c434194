//! Faults that strike one request in a chosen round of its calls.
//!
//! A *preemption* holds back the calls until a rival request has run, and does so again whenever the
//! request calls the same method. A program that retries only a few times, and then guesses the
//! result, runs out of attempts.
//!
//! An *interruption* crashes the node halfway through sending the calls. The rest of them arrive
//! after a later request has finished, which exposes a ballot or a version that is used twice.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_sim::action::Action;

use super::clients::Clients;
use super::cluster::{Cluster, MessageKind, Sent};
use super::{GraderRng, Stream};
use crate::task::check::Faults;

/// How long calls are held back if no other request finishes.
const MAX_HOLD: Micros = Micros::from_millis(2_000);
/// The choices for the number of a request's rounds that go through undisturbed.
const SPARED_ROUNDS: [u8; 5] = [0, 0, 1, 1, 2];
/// The share of runs with delays in which every request is struck in its second round. That is
/// usually the update after a query, and several partial updates make the replicas differ most.
const SECOND_ROUND_PERCENT: u64 = 85;
/// The share of interruptions in which one call gets through, instead of none.
const ONE_CALL_PERCENT: u64 = 50;
/// The share of those after which the next request goes to the recipient of that call.
const FOLLOW_CALL_PERCENT: u64 = 65;

struct Victim {
    client: ClientId,
    node: NodeId,
    spared_rounds: u8,
    /// The method of the first round that is not spared.
    method: Option<MessageKind>,
}

pub(super) struct Interference {
    rng: GraderRng,
    remaining: Faults,
    /// Other messages are delayed too, which decides what each node sees. Otherwise the request
    /// after an interrupted one goes to a node that has seen its calls.
    has_delays: bool,
    /// The number of rounds to spare, if it is the same for all requests.
    spared_rounds: Option<u8>,
    victim: Option<Victim>,
}

impl Interference {
    pub fn new(seed: u64, faults: Faults, has_delays: bool) -> Interference {
        let mut rng = Stream::Interference.rng(seed);
        Interference {
            remaining: faults,
            has_delays,
            spared_rounds: (has_delays && rng.chance(SECOND_ROUND_PERCENT)).then_some(1),
            victim: None,
            rng,
        }
    }

    /// Strikes if a request that runs alone has reached its round. Returns the calls to hold back.
    pub fn strike(&mut self, cluster: &mut Cluster, clients: &mut Clients) -> Vec<(Sent, Micros)> {
        if self.remaining.interruptions == 0 && self.remaining.preemptions == 0 {
            return Vec::new();
        }
        let mut calls = self.targeted_calls(cluster, clients);
        if calls.is_empty() {
            return Vec::new();
        }
        let may_crash = self
            .remaining
            .nodes
            .is_none_or(|nodes| nodes.contains(calls[0].from));
        if self.remaining.interruptions > 0 && may_crash {
            self.remaining.interruptions -= 1;
            self.interrupt(cluster, clients, &mut calls);
        } else if self.remaining.preemptions > 0 {
            self.remaining.preemptions -= 1;
            clients.send_rival(cluster);
        } else {
            return Vec::new();
        }
        calls.into_iter().map(|call| (call, MAX_HOLD)).collect()
    }

    /// Returns the calls of the victim's method that it has just sent.
    fn targeted_calls(&mut self, cluster: &Cluster, clients: &Clients) -> Vec<Sent> {
        let Some((client, node)) = clients.lone_request().filter(|_| !clients.is_in_opening())
        else {
            return Vec::new();
        };
        self.victim
            .take_if(|victim| (victim.client, victim.node) != (client, node));
        // Calls that the node makes before the request arrives are not the request's.
        if !cluster
            .handling(|sender, _| sender == client)
            .contains(node)
        {
            return Vec::new();
        }
        let victim = self.victim.get_or_insert_with(|| Victim {
            client,
            node,
            spared_rounds: self
                .spared_rounds
                .unwrap_or_else(|| self.rng.pick(&SPARED_ROUNDS)),
            method: None,
        });
        let sent = cluster.buffer.sent.iter().copied();
        let calls = sent.filter(|sent| sent.from == node && sent.kind != MessageKind::Reply);
        if let (None, Some(call)) = (victim.method, calls.clone().next()) {
            match victim.spared_rounds.checked_sub(1) {
                Some(rounds) => victim.spared_rounds = rounds,
                None => victim.method = Some(call.kind),
            }
        }
        calls
            .filter(|call| Some(call.kind) == victim.method)
            .collect()
    }

    /// Restarts the sender of `calls`, and removes from them any that gets through.
    fn interrupt(&mut self, cluster: &mut Cluster, clients: &mut Clients, calls: &mut Vec<Sent>) {
        let node = calls[0].from;
        clients.before_crash(cluster, node);
        cluster.apply(Action::Kill(node));
        cluster.apply(Action::Restart(node));
        self.victim = None;
        let mut next_node = node;
        // Two nodes are already a majority of three.
        if cluster.size() > 3 && self.rng.chance(ONE_CALL_PERCENT) {
            let index = self.rng.between(0, calls.len() as u64 - 1) as usize;
            let recipient = calls.remove(index).to;
            if self.rng.chance(FOLLOW_CALL_PERCENT) {
                next_node = recipient;
            }
        }
        if !clients.repeats_last_write() {
            clients.continue_at((!self.has_delays).then_some(next_node), cluster.now());
        }
    }
}
