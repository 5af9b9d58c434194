//! Rewrites a scheduled counterexample so that its messages visibly travel during playback.
//!
//! [`schedule`](super::schedule) stalls the network and forces each delivery, which is reliable but
//! shows no movement. This pass keeps the step times but uses the scenario's own network, delaying
//! each message when it is sent so that it arrives on time. A delivery is only forced if the
//! message would be late. Messages that the trace never delivers arrive after the last step.
//!
//! The caller must replay the result to confirm that it still violates the property.

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, Micros, NodeId, Peer};
use quorate_protocols::Protocol;
use quorate_sim::action::{Action, Intervention, LinkTrouble, MessageKey};
use quorate_sim::observer::Deaf;
use quorate_sim::scenario::Scenario;
use quorate_sim::world::World;

use super::initial_state::{run_until, world_at};

/// How long after the last step the undelivered messages arrive.
const AFTER: Micros = Micros::from_millis(10);

/// Replaces forced deliveries by delays, or returns `None` if an action is rejected.
///
/// The first `begun` actions of the plan belong to the original scenario and are complete by the
/// time `from`. The rest is the scheduled trace.
pub fn let_travel<P: Protocol>(
    protocol: &P,
    laid_out: &Scenario,
    from: Micros,
    begun: usize,
) -> Option<Scenario> {
    let (before, after) = laid_out.plan.split_at(begun);
    let begins = Scenario {
        plan: before.to_vec(),
        ..laid_out.clone()
    };
    // Omit the actions that stall the network.
    let steps = after
        .iter()
        .filter(|step| !matches!(step.action, Action::Trouble { .. } | Action::Delay { .. }));
    let steps: Vec<Intervention> = steps.copied().collect();
    let turns = steps.iter().filter_map(|step| match step.action {
        Action::DeliverNow(key) => Some((key, Turn::Arrives(step.at))),
        Action::Drop(key) => Some((key, Turn::IsLost(step.at))),
        _ => None,
    });
    let mut flow = Flow {
        world: world_at(protocol, &begins, from, &mut Deaf),
        turns: turns.collect(),
        over: steps.last()?.at.plus(AFTER),
        seen: BTreeMap::new(),
        plan: begins.plan.clone(),
    };
    if laid_out.network.loss_permille > 0 {
        flow.lose_nothing()?;
    }
    flow.send_off()?;
    for step in steps {
        flow.pass_until(step.at)?;
        let arrives_anyway = matches!(step.action, Action::DeliverNow(key) if flow.arrives(key));
        if !arrives_anyway {
            flow.act(step.action)?;
            run_until(&mut flow.world, step.at, &mut Deaf);
        }
        flow.send_off()?;
    }
    Some(Scenario {
        plan: flow.plan,
        ..begins
    })
}

/// The time at which the schedule delivers or drops a message.
#[derive(Clone, Copy)]
enum Turn {
    Arrives(Micros),
    IsLost(Micros),
}

struct Flow<P: Protocol> {
    world: World<P>,
    turns: BTreeMap<MessageKey, Turn>,
    /// The arrival time of messages that the trace never delivers.
    over: Micros,
    /// The messages handled so far, and whether each arrives on time without being forced.
    seen: BTreeMap<MessageKey, bool>,
    plan: Vec<Intervention>,
}

impl<P: Protocol> Flow<P> {
    fn act(&mut self, action: Action) -> Option<()> {
        let at = self.world.now();
        self.world.act(action, &mut Deaf).ok()?;
        self.plan.push(Intervention { at, action });
        Some(())
    }

    /// Disables random loss on all links.
    fn lose_nothing(&mut self) -> Option<()> {
        let nodes = (0..self.world.protocol.size()).map(|node| Peer::Node(NodeId(node)));
        let clients = (0..self.world.clients.len() as u8).map(|c| Peer::Client(ClientId(c)));
        let peers: Vec<Peer> = nodes.chain(clients).collect();
        let trouble = LinkTrouble {
            slow_percent: None,
            loss_permille: Some(0),
        };
        for (place, &a) in peers.iter().enumerate() {
            let others = peers[place + 1..].iter();
            for &b in others.filter(|_| matches!(a, Peer::Node(_))) {
                self.act(Action::Trouble { a, b, trouble })?;
            }
        }
        Some(())
    }

    fn arrives(&self, key: MessageKey) -> bool {
        self.seen.get(&key).copied().unwrap_or_default()
    }

    /// Advances to the time `at`, retiming every message sent on the way.
    fn pass_until(&mut self, at: Micros) -> Option<()> {
        while let Some(next) = self.world.next_at().filter(|next| *next <= at) {
            run_until(&mut self.world, next, &mut Deaf);
            self.send_off()?;
        }
        self.world.wait_until(at);
        Some(())
    }

    /// Delays each newly sent message until its scheduled time.
    fn send_off(&mut self) -> Option<()> {
        let unseen = |key: &MessageKey| !self.seen.contains_key(key);
        let flights = self.world.in_flight();
        let new = flights.filter(|flight| unseen(&flight.key));
        let new: Vec<(MessageKey, Micros)> = new.map(|flight| (flight.key, flight.due)).collect();
        for (message, due) in new {
            let (wanted, arrives) = match self.turns.get(&message) {
                Some(Turn::Arrives(at)) => (*at, due <= *at),
                Some(Turn::IsLost(at)) => (at.plus(Micros(1)), false),
                None => (self.over, false),
            };
            self.seen.insert(message, arrives);
            if due < wanted {
                let by = wanted.minus(due);
                self.act(Action::Delay { message, by })?;
            }
        }
        Some(())
    }
}
