//! Computes the transition of a node for one event.
//!
//! A Byzantine node consists of several *twins*: honest copies that talk to different peers. An
//! honest node has a single twin, with index 0.

use quorate_core::ids::{Endpoint, EndpointSet, Micros, NodeId};
use quorate_protocol_api::host::Host;
use quorate_protocol_api::{
    Input, MessageBody, Outbox, Protocol, ProtocolEvent, State, TimerDuration,
};
use smallvec::SmallVec;

use super::{
    ADMIN, EQUIVOCATE, FIRE_TIMER, KILL, LOSE_DISK, PAUSE, RESTART, RESUME, StepOutput, TICK,
    TransitionCache, decode_timer_event,
};
use crate::cluster::byzantine::TwinRouting;
use crate::cluster::clients::ClientModel;
use crate::cluster::history_vars::HistoryEvent;
use crate::cluster::local::{ArmedTimer, NodeLocalState, RunningNode};

impl<P: Protocol, C: ClientModel> TransitionCache<P, C> {
    pub(super) fn step_node(
        &mut self,
        me: NodeId,
        node: &mut NodeLocalState<P>,
        event: u32,
        step_output: &mut StepOutput,
    ) {
        let twin_peers: Vec<EndpointSet> = node.twins.iter().map(|(peers, _)| *peers).collect();
        let all_twins = 0..node.twin_count();
        let (targets, input) = match event {
            KILL => {
                return all_twins.for_each(|twin_index| node.twin_mut(twin_index).running = None);
            }
            LOSE_DISK => {
                return all_twins.for_each(|twin_index| {
                    let twin = node.twin_mut(twin_index);
                    (twin.durable, twin.running) = (self.protocol.initial_durable(), None);
                });
            }
            RESTART => {
                step_output.events.push(HistoryEvent::Restarted(me));
                for twin_index in all_twins {
                    let routing = TwinRouting {
                        twins: &twin_peers,
                        twin_index,
                    };
                    let twin = node.twin_mut(twin_index);
                    debug_assert!(twin.running.is_none(), "only a crashed node restarts");
                    let durable = twin.durable.clone();
                    let restarted = self.start_node(me, durable, Some(routing), step_output);
                    (twin.durable, twin.running) = (restarted.durable, restarted.running);
                }
                return;
            }
            PAUSE | RESUME => {
                return all_twins.for_each(|twin_index| {
                    let running = node.twin_mut(twin_index).running.as_mut();
                    running
                        .expect("only a running node is paused or resumed")
                        .paused = event == PAUSE;
                });
            }
            TICK => {
                for twin_index in all_twins {
                    let Some(running) = &mut node.twin_mut(twin_index).running else {
                        continue;
                    };
                    running.clock += 1;
                    for armed in &mut running.timers {
                        armed.ticks_left = armed.ticks_left.saturating_sub(1);
                    }
                }
                return;
            }
            command if command >= ADMIN => {
                let command = self.admin_commands[(command - ADMIN) as usize].1;
                (all_twins, Input::Admin(command))
            }
            twin_event if twin_event >= EQUIVOCATE => {
                let peers = self.twin_peer_sets[me.index()][(twin_event - EQUIVOCATE) as usize];
                let twin = node.clone();
                return node.twins.push((peers, twin));
            }
            timer if timer >= FIRE_TIMER => {
                let (timer, twin_index) = decode_timer_event(timer);
                let twin_index = usize::from(twin_index);
                let timer = self.timers.resolve(timer).clone();
                let running = node.twin_mut(twin_index).running.as_mut();
                running
                    .expect("a node with timers is running")
                    .cancel_timer(&timer);
                (twin_index..twin_index + 1, Input::Timeout(timer))
            }
            message => {
                let envelope = self.envelopes.resolve(message).clone();
                let twin_index = node.twin_for(envelope.from);
                (
                    twin_index..twin_index + 1,
                    Input::from_delivery(envelope.from, envelope.body),
                )
            }
        };
        for twin_index in targets {
            let twin = node.twin_mut(twin_index);
            // A crashed or paused node ignores the event, so a message stays in flight.
            let Some(running) = twin.running.as_mut().filter(|running| !running.paused) else {
                return;
            };
            let mut out = Outbox::default();
            let state = State {
                durable: &mut twin.durable,
                volatile: &mut running.volatile,
                clock: self.tick.map_or(self.start_clocks[me.index()], |tick| {
                    Micros(tick.0 * u64::from(running.clock))
                }),
            };
            let protocol = if twin_peers.is_empty() {
                &self.protocol
            } else {
                &self.byzantine_protocol
            };
            protocol.step(me, state, input.clone(), &mut out);
            self.apply_outputs(
                me,
                TwinRouting {
                    twins: &twin_peers,
                    twin_index,
                },
                running,
                out,
                step_output,
            );
        }
    }

    /// Starts a node. `restart` is `None` for the initial start and set for a restart.
    pub(super) fn start_node(
        &mut self,
        me: NodeId,
        mut durable: P::Durable,
        restart: Option<TwinRouting<'_>>,
        step_output: &mut StepOutput,
    ) -> NodeLocalState<P> {
        let mut out = Outbox::default();
        let volatile = self
            .protocol
            .start(me, &mut durable, restart.is_some(), &mut out);
        let mut running = RunningNode {
            volatile,
            timers: SmallVec::new(),
            paused: false,
            clock: 0,
        };
        let honest = TwinRouting {
            twins: &[],
            twin_index: 0,
        };
        self.apply_outputs(
            me,
            restart.unwrap_or(honest),
            &mut running,
            out,
            step_output,
        );
        if restart.is_none() {
            // Assume that the cluster has been up for a while, so initial timers may fire at once.
            running
                .timers
                .iter_mut()
                .for_each(|armed| armed.ticks_left = 0);
        }
        NodeLocalState {
            durable,
            running: Some(running),
            twins: Vec::new(),
        }
    }

    fn apply_outputs(
        &mut self,
        me: NodeId,
        routing: TwinRouting<'_>,
        running: &mut RunningNode<P>,
        mut out: Outbox<P>,
        step_output: &mut StepOutput,
    ) {
        out.apply(&mut CacheHost {
            cache: self,
            me,
            routing,
            running,
            step_output,
        });
        for armed in &running.timers {
            self.timers.intern(armed.timer.clone(), &self.fingerprinter);
        }
    }

    /// Returns the minimum number of ticks before a timer can fire.
    fn min_ticks(&self, wait: TimerDuration) -> u16 {
        let min = match wait {
            TimerDuration::Exactly(min) | TimerDuration::Uniform(min, _) => min,
            TimerDuration::Exponential(_) => Micros::ZERO,
        };
        self.tick.map_or(0, |tick| (min.0 / tick.0) as u16)
    }
}

/// Collects the outputs of one step of a node or twin.
struct CacheHost<'a, P: Protocol, C: ClientModel> {
    cache: &'a mut TransitionCache<P, C>,
    me: NodeId,
    routing: TwinRouting<'a>,
    running: &'a mut RunningNode<P>,
    step_output: &'a mut StepOutput,
}

impl<P: Protocol, C: ClientModel> Host<P> for CacheHost<'_, P, C> {
    fn send(&mut self, to: Endpoint, body: MessageBody<P>) {
        let id = self.cache.intern_message(self.me.into(), to, body);
        self.step_output.sends.push(id);
    }

    fn set_timer(&mut self, timer: P::Timer, wait: TimerDuration) {
        let ticks_left = self.cache.min_ticks(wait);
        self.running.set_timer(ArmedTimer {
            timer,
            wait,
            ticks_left,
        });
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        self.running.cancel_timer(&timer);
    }

    fn on_event(&mut self, event: ProtocolEvent) {
        self.step_output
            .events
            .extend(HistoryEvent::from_protocol_event(self.me, event));
    }

    fn is_byzantine(&self) -> bool {
        !self.routing.twins.is_empty()
    }

    fn can_send_to(&self, to: Endpoint) -> bool {
        self.routing.talks_to(to)
    }
}
