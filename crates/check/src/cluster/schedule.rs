//! Converts a model checker trace into a timed scenario that the simulator can replay.
//!
//! The scenario's network is so slow that messages only arrive when an action forces them, and the
//! steps are so close together that timers only fire when forced. A simulation runs alongside the
//! conversion to verify this and to supply the per-link sequence numbers that identify messages.

use quorate_core::ids::{ClientId, Micros, NodeId, Peer};
use quorate_protocols::Protocol;
use quorate_sim::action::{Action, Intervention, LinkTrouble, MessageKey};
use quorate_sim::delay::{DELAY_MAX, Delay};
use quorate_sim::observer::Deaf;
use quorate_sim::scenario::validate::PATIENCE;
use quorate_sim::scenario::{Clients, NetworkSettings, Scenario};
use quorate_sim::world::World;

use super::clients::Clientele as _;
use super::initial_state::{planned_until, run_until, world_at};
use super::scripted_clients::Planned;
use super::{Envelope, Step};

/// Candidate intervals between steps. The largest at which no timer fires early is used; the first
/// covers a message on the default network.
const APART: [Micros; 9] = [
    Micros(80_000),
    Micros(50_000),
    Micros(20_000),
    Micros(10_000),
    Micros(5_000),
    Micros(2_000),
    Micros(1_000),
    Micros(100),
    Micros(10),
];

/// How long a skewed clock drifts before the first step.
const DRIFT: Micros = Micros::from_millis(5_000);

/// The largest delay factor of a link, in percent.
const SLOWEST: u32 = 10_000;

/// Clock skews to try, in permille: half speed and double speed.
const SPEEDS: [i16; 2] = [1_000, -500];

/// Returns a scenario that replays the trace, or `None` if a step has no equivalent action or a
/// timer always fires too early.
pub fn lay_out<P: Protocol>(
    protocol: &P,
    clients: &Planned,
    scenario: &Scenario,
    way: &[Step<P>],
) -> Option<Scenario> {
    let laid_out = lay_out_so_that(protocol, clients, scenario, None, way, |_| Some(()));
    laid_out.map(|(laid_out, ())| laid_out.scenario)
}

/// A trace converted to a scenario.
pub struct LaidOut {
    pub scenario: Scenario,
    /// The actions before the first step: clock skew and initial client requests.
    pub begun: Vec<Intervention>,
    /// The time of each step of the trace.
    pub times: Vec<Micros>,
}

/// Returns the first schedule of the trace for which `good_for` returns a value.
///
/// Tries several step intervals and clock skews, since some violations only reproduce with a skewed
/// clock. If `from` is set, the trace follows the scenario's actions up to that time.
pub fn lay_out_so_that<P: Protocol, T>(
    protocol: &P,
    clients: &Planned,
    scenario: &Scenario,
    from: Option<Micros>,
    way: &[Step<P>],
    good_for: impl Fn(&Scenario) -> Option<T>,
) -> Option<(LaidOut, T)> {
    let begun = from.map(|from| Scenario {
        plan: planned_until(scenario, from).copied().collect(),
        ..scenario.clone()
    });
    let quiet = begun.unwrap_or_else(|| Scenario {
        network: NetworkSettings {
            delay: Delay::Fixed(DELAY_MAX),
            loss_permille: 0,
            duplicate_permille: 0,
            reorder: true,
        },
        clients: Clients {
            patience: PATIENCE.1,
            busy_every: None,
            ..scenario.clients
        },
        plan: Vec::new(),
        ..scenario.clone()
    });
    let late = way.iter().find_map(|step| match step {
        Step::Tick(late) => *late,
        _ => None,
    });
    let mut clocks = vec![late.map(|node| (node, SPEEDS[0]))];
    if late.is_none() {
        let nodes = (0..protocol.size()).map(NodeId);
        clocks.extend(nodes.flat_map(|node| SPEEDS.map(|speed| Some((node, speed)))));
    }
    let laid_out = |clock: Option<(NodeId, i16)>, apart| {
        let mut layout = Layout {
            world: world_at(protocol, &quiet, from.unwrap_or_default(), &mut Deaf),
            apart,
            unit: protocol.capabilities().time_unit,
            clocks_matter: clock.is_some(),
            plan: quiet.plan.clone(),
            begun: Vec::new(),
            times: Vec::new(),
            asked: vec![0; clients.scripts.len()],
        };
        if from.is_some() {
            layout.freeze()?;
        }
        if let Some((node, permille)) = clock {
            layout.begin(Action::Skew { node, permille })?;
            layout.let_clocks_drift();
        }
        layout.all(clients, way)?;
        let scenario = Scenario {
            plan: layout.plan,
            ..quiet.clone()
        };
        let good = good_for(&scenario)?;
        let laid_out = LaidOut {
            scenario,
            begun: layout.begun,
            times: layout.times,
        };
        Some((laid_out, good))
    };
    let mut all = clocks
        .iter()
        .flat_map(|&clock| APART.map(|apart| (clock, apart)));
    all.find_map(|(clock, apart)| laid_out(clock, apart))
}

struct Layout<P: Protocol> {
    world: World<P>,
    apart: Micros,
    /// The duration of a tick, for protocols that rely on clocks.
    unit: Option<Micros>,
    /// One node's clock is skewed.
    clocks_matter: bool,
    plan: Vec<Intervention>,
    begun: Vec<Intervention>,
    times: Vec<Micros>,
    /// The number of requests scheduled so far for each client.
    asked: Vec<usize>,
}

impl<P: Protocol> Layout<P> {
    /// Lets a skewed clock drift, unless an event is due in the meantime.
    fn let_clocks_drift(&mut self) {
        let at = self.world.now().plus(DRIFT);
        if self.unit.is_none() && self.world.next_at().is_none_or(|next| next > at) {
            self.world.wait_until(at);
        }
    }

    /// Stalls all in-flight and future messages so that they only arrive when forced.
    fn freeze(&mut self) -> Option<()> {
        let nodes = (0..self.world.protocol.size()).map(|node| Peer::Node(NodeId(node)));
        let clients = (0..self.world.clients.len() as u8).map(|c| Peer::Client(ClientId(c)));
        let peers: Vec<Peer> = nodes.chain(clients).collect();
        let trouble = LinkTrouble {
            slow_percent: Some(SLOWEST),
            loss_permille: Some(0),
        };
        for (place, &a) in peers.iter().enumerate() {
            let others = peers[place + 1..].iter();
            for &b in others.filter(|b| matches!((a, b), (Peer::Node(_), _))) {
                self.do_now(Action::Trouble { a, b, trouble })?;
            }
        }
        let under_way: Vec<MessageKey> = self.world.in_flight().map(|one| one.key).collect();
        for message in under_way {
            let by = DELAY_MAX;
            self.do_now(Action::Delay { message, by })?;
        }
        Some(())
    }

    fn do_now(&mut self, action: Action) -> Option<()> {
        let at = self.world.now();
        self.world.act(action, &mut Deaf).ok()?;
        self.plan.push(Intervention { at, action });
        Some(())
    }

    fn all(&mut self, clients: &Planned, way: &[Step<P>]) -> Option<()> {
        if !clients.choose_when {
            // All requests are queued before the first step.
            for client in (0..clients.count()).map(ClientId) {
                while let Some(request) = self.request(clients, client) {
                    self.begin(request)?;
                }
            }
        }
        for step in way {
            match step {
                Step::Begin(client) => {
                    let request = self.request(clients, *client)?;
                    self.act(request)?;
                }
                Step::Tick(_) => {
                    let until = self.world.now().plus(self.unit?);
                    run_until(&mut self.world, until, &mut Deaf);
                }
                Step::Ring(node, timer, persona) if self.has_rung(*node, timer, *persona) => {}
                step => {
                    let action = self.action(step)?;
                    self.act(action)?;
                }
            }
            self.times.push(self.world.now());
        }
        Some(())
    }

    /// Schedules an action that precedes the first step.
    fn begin(&mut self, action: Action) -> Option<()> {
        self.act(action)?;
        let at = self.world.now();
        self.begun.push(Intervention { at, action });
        Some(())
    }

    /// Schedules an action one interval from now and processes its immediate effects. In an untimed
    /// model, fails if another event is due first.
    fn act(&mut self, action: Action) -> Option<()> {
        let at = self.world.now().plus(self.apart);
        if self.unit.is_some() {
            run_until(&mut self.world, at, &mut Deaf);
        } else if self.world.next_at().is_some_and(|next| next <= at) {
            return None;
        }
        self.world.wait_until(at);
        self.do_now(action)?;
        run_until(&mut self.world, at, &mut Deaf);
        Some(())
    }

    /// Returns whether the timer has already fired by itself, which can happen in a timed model.
    fn has_rung(&self, node: NodeId, timer: &P::Timer, persona: u8) -> bool {
        let mut running = self.world.nodes[node.index()]
            .persona(persona.into())
            .timers
            .iter();
        self.unit.is_some() && running.all(|one| one.timer != *timer)
    }

    /// Returns the client's next scripted request.
    fn request(&mut self, clients: &Planned, client: ClientId) -> Option<Action> {
        let place = &mut self.asked[client.index()];
        let (command, node) = *clients.scripts[client.index()].get(*place)?;
        *place += 1;
        Some(Action::Request {
            client,
            node,
            command,
        })
    }

    fn action(&self, step: &Step<P>) -> Option<Action> {
        Some(match step {
            Step::Deliver(envelope) => Action::DeliverNow(self.key(envelope)?),
            Step::Drop(envelope) => Action::Drop(self.key(envelope)?),
            Step::Duplicate(envelope) => Action::Duplicate(self.key(envelope)?),
            Step::Ring(node, timer, persona) => {
                let slot = &self.world.nodes[node.index()];
                let before =
                    (0..usize::from(*persona)).map(|persona| slot.persona(persona).timers.len());
                let mut timers: Vec<P::Timer> = slot
                    .persona((*persona).into())
                    .timers
                    .iter()
                    .map(|running| running.timer)
                    .collect();
                timers.sort_unstable();
                let place = timers.iter().position(|running| running == timer)?;
                Action::Ring {
                    node: *node,
                    timer: (before.sum::<usize>() + place) as u8,
                }
            }
            Step::Lie(node, to) => Action::Lie {
                node: *node,
                to: *to,
            },
            Step::Kill(node) => Action::Kill(*node),
            Step::Restart(node) => Action::Restart(*node),
            Step::LoseDisk(node) => Action::LoseDisk(*node),
            Step::Pause(node) => Action::Pause(*node),
            Step::Resume(node) => Action::Resume(*node),
            Step::Cut(from, to) => Action::Cut {
                from: (*from).into(),
                to: (*to).into(),
                both: false,
            },
            Step::Order(node, order) => Action::Order {
                node: *node,
                order: *order,
            },
            // A client timeout cannot be forced, and the caller handles the other two.
            Step::Begin(_) | Step::Retry(_) | Step::Tick(_) => return None,
        })
    }

    /// Returns the oldest in-flight message that equals `envelope`.
    ///
    /// With a skewed clock, timestamps in messages differ from those in the search, so this falls
    /// back to the oldest message on the link.
    fn key(&self, envelope: &Envelope<P>) -> Option<MessageKey> {
        let flights = || {
            let ends = (envelope.from, envelope.to);
            let flights = self.world.in_flight();
            flights.filter(move |flight| (flight.key.from, flight.key.to) == ends)
        };
        let same = flights().filter(|flight| flight.body == envelope.body);
        let any = flights().filter(|_| self.clocks_matter);
        let key = same.map(|flight| flight.key).min();
        key.or(any.map(|flight| flight.key).min())
    }
}
