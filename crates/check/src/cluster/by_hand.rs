//! Converts a model checker trace into the actions with which a user would perform it in manual mode.
//!
//! Each action is followed until nothing moves. The messages of clients do not wait, so a request is
//! issued only at the step that delivers it, and a response may arrive before its step. The caller
//! must replay the result to confirm that it still violates the property.

use quorate_core::ids::{ClientId, Micros};
use quorate_protocol_api::{MessageBody, Protocol};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::observer::NoopObserver;
use quorate_sim::scenario::Scenario;

use super::schedule::{ScheduleBuilder, ScheduledTrace, prefix_of};
use super::scripted_clients::ScriptedClients;
use super::{Envelope, Step};

/// The time between the last effect of an action and the next action.
const PAUSE: Micros = Micros::from_millis(80);

/// Schedules a trace that starts at `from`, when `scenario` is in manual mode. Also returns the time
/// from which nothing moves. The times of the steps need not be in order.
///
/// Returns `None` if a step depends on holding back a message of a client.
pub fn schedule_by_hand<P: Protocol>(
    protocol: &P,
    clients: &ScriptedClients,
    scenario: &Scenario,
    from: Micros,
    trace: &[Step<P>],
) -> Option<(ScheduledTrace, Micros)> {
    let prefix = prefix_of(scenario, from);
    let mut builder = ScheduleBuilder::new(protocol, clients, &prefix, from);
    builder.add_planned_clients(scenario, from)?;
    builder.heal_links(trace)?;
    let prefix_len = builder.schedule.len();
    let mut performer = Performer {
        builder,
        clients,
        arrivals: Vec::new(),
        invocations: Vec::new(),
    };
    performer.perform(trace)?;
    let end = performer.builder.world.now();
    Some((performer.builder.finish(&prefix, prefix_len), end))
}

struct Performer<'a, P: Protocol> {
    builder: ScheduleBuilder<P>,
    clients: &'a ScriptedClients,
    /// The messages that have arrived before their steps, with their times.
    arrivals: Vec<(Envelope<P>, Micros)>,
    /// The requests that the trace has invoked but not delivered, each with the index of that step.
    invocations: Vec<(ClientId, usize)>,
}

impl<P: Protocol> Performer<'_, P> {
    fn perform(&mut self, trace: &[Step<P>]) -> Option<()> {
        self.run_until_rest();
        for (index, step) in trace.iter().enumerate() {
            let at = match step {
                // `heal_links` has scheduled it.
                Step::Heal => continue,
                Step::Invoke(client) => {
                    self.invocations.push((*client, index));
                    Micros::ZERO // set by `issue_request`
                }
                Step::Deliver(envelope) => self.deliver(envelope)?,
                Step::Tick(_) => {
                    let world = &mut self.builder.world;
                    let tick = world.protocol.capabilities().time_unit?;
                    world.advance_to(world.now().saturating_add(tick));
                    world.now()
                }
                step => self.act(self.builder.action_for(step)?)?,
            };
            self.builder.step_times.push(at);
        }
        while let Some(&(client, _)) = self.invocations.first() {
            self.issue_request(client)?;
        }
        Some(())
    }

    /// Makes a message arrive unless it has already, and returns the time of its arrival.
    fn deliver(&mut self, envelope: &Envelope<P>) -> Option<Micros> {
        if let Some(at) = self.take_arrival(envelope) {
            return Some(at);
        }
        if let MessageBody::Request { id, .. } = envelope.body {
            self.issue_request(id.client)?;
        } else {
            let key = self.builder.find_message(envelope)?;
            // Unlike a link without reordering, the model lets any message overtake another.
            match self.builder.world.validate_action(&Action::Deliver(key)) {
                Ok(()) => self.act(Action::Deliver(key))?,
                Err(_) => self.act(Action::DeliverNow(key))?,
            };
        }
        self.take_arrival(envelope)
    }

    fn take_arrival(&mut self, envelope: &Envelope<P>) -> Option<Micros> {
        let mut arrivals = self.arrivals.iter();
        let index = arrivals.position(|(arrived, _)| arrived == envelope)?;
        Some(self.arrivals.remove(index).1)
    }

    /// Issues the client's next request, as its step of the trace or else as part of the setup.
    fn issue_request(&mut self, client: ClientId) -> Option<()> {
        let action = self.builder.next_request(self.clients, client)?;
        let at = self.act(action)?;
        let mut invocations = self.invocations.iter();
        match invocations.position(|(invoker, _)| *invoker == client) {
            Some(position) => {
                let (_, index) = self.invocations.remove(position);
                self.builder.step_times[index] = at;
            }
            None => self.builder.setup_actions.push(TimedAction { at, action }),
        }
        Some(())
    }

    /// Applies an action after a pause, and follows its effects. Returns the time of the action.
    fn act(&mut self, action: Action) -> Option<Micros> {
        let at = self.builder.world.now().saturating_add(PAUSE);
        self.builder.world.advance_to(at);
        self.builder.apply_now(action)?;
        self.run_until_rest();
        Some(at)
    }

    fn run_until_rest(&mut self) {
        let world = &mut self.builder.world;
        while world.next_event_time().is_some() {
            let moving = world.in_flight().filter(|message| !message.is_waiting());
            let moving: Vec<_> = moving.cloned().collect();
            world.step(&mut NoopObserver);
            for message in moving {
                if world.in_flight().all(|other| other.id != message.id) {
                    let from = message.key.from;
                    let to = message.key.to;
                    let body = message.body;
                    let envelope = Envelope { from, to, body };
                    self.arrivals.push((envelope, world.now()));
                }
            }
        }
    }
}
