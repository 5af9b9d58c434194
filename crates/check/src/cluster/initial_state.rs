//! Starts a search from the middle of a run by converting the simulator's state, in-flight messages
//! and history into a model state.

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::{Protocol, ProtocolEvent, TimerDuration};
use quorate_sim::observer::Observer;
use quorate_sim::scenario::Scenario;
use quorate_sim::stepper::simulate;
use quorate_sim::world::SimNode;
use smallvec::SmallVec;

use super::budgets::FaultState;
use super::clients::{ClientModel as _, ClientOutput};
use super::history_vars::{HistoryEvent, HistoryVars};
use super::local::{ArmedTimer, LocalState, NodeLocalState, RunningNode};
use super::scripted_clients::ScriptedClients;
use super::{Cluster, Envelope, GlobalState, insert_message};

/// Collects the history events that precede the start of the search.
#[derive(Default)]
pub(super) struct InitialHistory(Vec<HistoryEvent>);

impl<P: Protocol> Observer<P> for InitialHistory {
    fn on_protocol_event(&mut self, node: NodeId, event: ProtocolEvent) {
        self.0
            .extend(HistoryEvent::from_protocol_event(node, event));
    }
    fn on_restart(&mut self, node: NodeId) {
        self.0.push(HistoryEvent::Restarted(node));
    }
    fn on_request(&mut self, id: RequestId, command: Command) {
        self.0.push(HistoryEvent::Invoked { id, command });
    }
    fn on_response(&mut self, id: RequestId, response: Response) {
        self.0.push(HistoryEvent::Completed { id, response });
    }
}

impl<P: Protocol> Cluster<P, ScriptedClients> {
    /// Uses the state of `scenario` at time `until` as the initial state.
    pub(super) fn starting_at(mut self, scenario: &Scenario, until: Micros) -> Self {
        let mut observer = InitialHistory::default();
        let mut world = simulate(self.protocol().clone(), scenario, until, &mut observer);
        while world.clients.len() < self.cache.clients.count().into() {
            world.add_client();
        }
        self.cache.clients.name_coordinators(|client, replicas| {
            let chosen = world.first_reachable(client, replicas);
            chosen.or_else(|| Some(world.next_contact(client)))
        });
        let tracked = self.cache.tracked;
        let mut history = HistoryVars::new(self.cache.clients.count(), tracked.active_leader);
        let events = observer
            .0
            .into_iter()
            .filter(|event| event.is_tracked(tracked));
        events.for_each(|event| history.apply(&self.cache.protocol, event));
        let mut start = GlobalState::default();
        for node in (0..world.protocol.size()).map(NodeId) {
            let sim_node = &world.nodes[node.index()];
            let clock = sim_node.clock(world.now());
            self.cache.start_clocks[node.index()] = clock;
            let timer_clock = world.timer_clock(world.now());
            let local = self.convert_node(sim_node, sim_node.status, clock, timer_clock);
            start
                .actors
                .push(self.cache.intern_actor(node.0, LocalState::Node(local)));
        }
        let mut in_flight: Vec<Envelope<P>> = world
            .in_flight()
            .map(|message| Envelope {
                from: message.key.from,
                to: message.key.to,
                body: message.body.clone(),
            })
            .collect();
        for (client, sim_client) in (0..).map(ClientId).zip(&world.clients) {
            let mut local = sim_client.client.clone();
            for &request in &self.cache.clients.scripts[client.index()] {
                local.enqueue(request);
            }
            let mut output = ClientOutput::default();
            let clients = &self.cache.clients;
            if !clients.explicit_invocations && local.pending.is_none() && !local.queued.is_empty()
            {
                clients.invoke(&mut local, &mut output);
            }
            for request in output.requests {
                in_flight.push(Envelope {
                    from: client.into(),
                    to: request.node.into(),
                    body: request.body(),
                });
            }
            let actor = world.protocol.size() + client.0;
            start
                .actors
                .push(self.cache.intern_actor(actor, LocalState::Client(local)));
        }
        for envelope in in_flight {
            let Envelope { from, to, body } = envelope;
            insert_message(
                &mut start.in_flight,
                self.cache.intern_message(from, to, body),
            );
        }
        let faults = world.network.faults().into_iter();
        let cut_links = faults.filter(|link| link.cut);
        let fault_state = cut_links.fold(FaultState::default(), |fault_state, link| {
            match (link.from, link.to) {
                (Endpoint::Node(from), Endpoint::Node(to)) => fault_state.with_cut(from, to),
                _ => fault_state,
            }
        });
        let fingerprinter = &self.cache.fingerprinter;
        start.history = self.histories.intern(history, fingerprinter);
        start.faults = self.fault_states.intern(fault_state, fingerprinter);
        start.fingerprint = self.fingerprint_of(&start);
        self.initial_state = Some(start);
        self
    }

    /// Converts a simulated node to its model state.
    ///
    /// `status` and `clock` are arguments because a twin shares them with its original node.
    fn convert_node(
        &mut self,
        sim_node: &SimNode<P>,
        status: NodeStatus,
        clock: Micros,
        timer_clock: Micros,
    ) -> NodeLocalState<P> {
        let tick = self.cache.tick;
        let to_ticks = |duration: Micros| tick.map_or(0, |tick| (duration.0 / tick.0) as u16);
        let mut timers: SmallVec<ArmedTimer<P::Timer>, 4> = SmallVec::new();
        for timer in &sim_node.timers {
            let remaining = timer.due.saturating_sub(timer_clock);
            timers.push(ArmedTimer {
                timer: timer.timer.clone(),
                wait: TimerDuration::Exactly(remaining),
                ticks_left: to_ticks(remaining),
            });
            self.cache
                .timers
                .intern(timer.timer.clone(), &self.cache.fingerprinter);
        }
        timers.sort_unstable_by(|a, b| a.timer.cmp(&b.timer));
        NodeLocalState {
            durable: sim_node.durable.clone(),
            running: (status != NodeStatus::Down).then(|| RunningNode {
                volatile: sim_node.volatile.clone(),
                timers,
                paused: status == NodeStatus::Paused,
                clock: tick.map_or(0, |tick| (clock.0 / tick.0) as u32),
            }),
            twins: sim_node
                .twins
                .iter()
                .map(|twin| {
                    (
                        twin.peers,
                        self.convert_node(&twin.state, status, clock, timer_clock),
                    )
                })
                .collect(),
        }
    }
}
