//! Computes the transition of a node for one event.

use quorate_core::ids::{Micros, NodeId, Peer, Peers};
use quorate_protocols::host::Host;
use quorate_protocols::{Body, Input, Note, Outbox, Protocol, State, Wait};
use smallvec::SmallVec;

use super::{
    Effects, KILL, LIE, LOSE_DISK, ORDER, Outcome, PAUSE, RESTART, RESUME, RING, TICK,
    timer_and_persona,
};
use crate::cluster::byzantine::Voice;
use crate::cluster::clients::Clientele;
use crate::cluster::history_vars::HistoryEvent;
use crate::cluster::local::{Armed, NodeLocal, Running};

impl<P: Protocol, C: Clientele> Effects<P, C> {
    pub(super) fn step_node(
        &mut self,
        me: NodeId,
        node: &mut NodeLocal<P>,
        event: u32,
        outcome: &mut Outcome,
    ) {
        let twins: Vec<Peers> = node.twins.iter().map(|twin| twin.0).collect();
        let all = 0..node.personas();
        let (personas, input) = match event {
            KILL => return all.for_each(|persona| node.persona_mut(persona).running = None),
            LOSE_DISK => {
                return all.for_each(|persona| {
                    let one = node.persona_mut(persona);
                    (one.durable, one.running) = (self.protocol.blank(), None);
                });
            }
            RESTART => {
                for persona in all {
                    let voice = Voice {
                        twins: &twins,
                        persona,
                    };
                    let one = node.persona_mut(persona);
                    debug_assert!(one.running.is_none(), "only a crashed node restarts");
                    let durable = one.durable.clone();
                    let again = self.start_node(me, durable, Some(voice), outcome);
                    (one.durable, one.running) = (again.durable, again.running);
                }
                return;
            }
            PAUSE | RESUME => {
                return all.for_each(|persona| {
                    let running = node.persona_mut(persona).running.as_mut();
                    running
                        .expect("only a running node is paused or resumed")
                        .paused = event == PAUSE;
                });
            }
            TICK => {
                for persona in all {
                    let Some(running) = &mut node.persona_mut(persona).running else {
                        continue;
                    };
                    running.clock += 1;
                    for armed in &mut running.timers {
                        armed.units = armed.units.saturating_sub(1);
                    }
                }
                return;
            }
            order if order >= ORDER => {
                let order = self.orders[(order - ORDER) as usize].1;
                (all, Input::Order(order))
            }
            lie if lie >= LIE => {
                let to = self.halves[me.index()][(lie - LIE) as usize];
                let twin = node.clone();
                return node.twins.push((to, twin));
            }
            timer if timer >= RING => {
                let (timer, persona) = timer_and_persona(timer);
                let persona = usize::from(persona);
                let timer = *self.timers.thing(timer);
                let running = node.persona_mut(persona).running.as_mut();
                running
                    .expect("a node with timers is running")
                    .cancel(timer);
                (persona..persona + 1, Input::Timeout(timer))
            }
            message => {
                let envelope = self.envelopes.thing(message).clone();
                let persona = node.persona_for(envelope.from);
                (
                    persona..persona + 1,
                    Input::heard(envelope.from, envelope.body),
                )
            }
        };
        for persona in personas {
            let one = node.persona_mut(persona);
            // A crashed or paused node ignores the event, so a message stays in flight.
            let Some(running) = one.running.as_mut().filter(|running| !running.paused) else {
                return;
            };
            let mut out = Outbox::default();
            let state = State {
                durable: &mut one.durable,
                volatile: &mut running.volatile,
                // Clocks stay at zero in an untimed model.
                clock: self.unit.map_or(Micros::ZERO, |unit| {
                    Micros(unit.0 * u64::from(running.clock))
                }),
            };
            let protocol = match twins.is_empty() {
                true => &self.protocol,
                false => &self.lying,
            };
            protocol.step(me, state, input.clone(), &mut out);
            self.apply_outputs(
                me,
                Voice {
                    twins: &twins,
                    persona,
                },
                running,
                out,
                outcome,
            );
        }
    }

    /// Starts a node. `again` is `None` for the initial start and set for a restart.
    pub(super) fn start_node(
        &mut self,
        me: NodeId,
        mut durable: P::Durable,
        again: Option<Voice<'_>>,
        outcome: &mut Outcome,
    ) -> NodeLocal<P> {
        let mut out = Outbox::default();
        let volatile = self
            .protocol
            .start(me, &mut durable, again.is_some(), &mut out);
        let mut running = Running {
            volatile,
            timers: SmallVec::new(),
            paused: false,
            clock: 0,
        };
        let first = Voice {
            twins: &[],
            persona: 0,
        };
        self.apply_outputs(me, again.unwrap_or(first), &mut running, out, outcome);
        if again.is_none() {
            // Assume that the cluster has been up for a while, so initial timers may fire at once.
            running.timers.iter_mut().for_each(|armed| armed.units = 0);
        }
        NodeLocal {
            durable,
            running: Some(running),
            twins: Vec::new(),
        }
    }

    fn apply_outputs(
        &mut self,
        me: NodeId,
        voice: Voice<'_>,
        running: &mut Running<P>,
        mut out: Outbox<P>,
        outcome: &mut Outcome,
    ) {
        out.apply(&mut Stepped {
            effects: self,
            me,
            voice,
            running,
            outcome,
        });
        for armed in &running.timers {
            self.timers.number(armed.timer, &self.printer);
        }
    }

    /// Returns the minimum number of ticks before a timer can fire.
    fn units(&self, wait: Wait) -> u16 {
        let least = match wait {
            Wait::Exactly(least) | Wait::Between(least, _) => least,
            Wait::Exponential(_) => Micros::ZERO,
        };
        self.unit.map_or(0, |unit| (least.0 / unit.0) as u16)
    }
}

/// Collects the outputs of one step of a node or twin.
struct Stepped<'a, P: Protocol, C: Clientele> {
    effects: &'a mut Effects<P, C>,
    me: NodeId,
    voice: Voice<'a>,
    running: &'a mut Running<P>,
    outcome: &'a mut Outcome,
}

impl<P: Protocol, C: Clientele> Host<P> for Stepped<'_, P, C> {
    fn send(&mut self, to: Peer, body: Body<P>) {
        let number = self.effects.envelope(self.me.into(), to, body);
        self.outcome.sends.push(number);
    }

    fn set_timer(&mut self, timer: P::Timer, wait: Wait) {
        let units = self.effects.units(wait);
        self.running.set(Armed { timer, wait, units });
    }

    fn cancel_timer(&mut self, timer: P::Timer) {
        self.running.cancel(timer);
    }

    fn note(&mut self, note: Note) {
        self.outcome
            .facts
            .extend(HistoryEvent::noted(self.me, note));
    }

    fn lies(&self) -> bool {
        !self.voice.twins.is_empty()
    }

    fn speaks_with(&self, to: Peer) -> bool {
        self.voice.speaks_with(to)
    }
}
