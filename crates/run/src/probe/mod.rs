//! Availability diagnosis by what-if simulation.
//!
//! A [`Probe`] clones the state at the cursor, applies faults or repairs to the clone, and
//! simulates it to see whether a request is answered. The protocol's quorum rule is used only to
//! choose which trials are worth running.
//!
//! A probe samples a few continuations, so its result is evidence, not proof. See [`crate::search`]
//! for model checking.

pub mod candidates;
pub mod connectivity;
pub mod diagnosis;
pub mod rollout;

use quorate_check::monitor::Monitor;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::RequestId;
use quorate_protocols::Protocol;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::inspect::Teach;
use quorate_sim::action::Action;
use quorate_sim::world::World;

use crate::Run;
use crate::view_model::BranchId;
use candidates::{SMALL, in_parts, neighbours};
use connectivity::Touch;
pub use diagnosis::{Advice, HeldUp, Repair, Together};
use rollout::{Future, Trial};

/// Runs a probe of the state at the cursor to completion.
pub fn advice_on(player: &Run) -> Advice {
    let mut probe = player.probe();
    loop {
        if let Some(advice) = probe.work(u64::MAX) {
            return advice;
        }
    }
}

/// The inputs that affect a probe's result. A result can be reused while this key is unchanged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Occasion {
    pub branch: BranchId,
    /// The number of plan entries executed.
    pub planned: usize,
    /// The time of the last fault or repair.
    pub calm_since: Micros,
    /// The oldest pending request.
    pub waiting: Option<RequestId>,
    /// The number of leaders so far.
    pub led: u64,
    /// The number of scheduled refreshes that have come due since `calm_since`.
    pub looked_again: usize,
}

/// Delays after a fault or repair at which to probe again, since nodes take time to notice failures
/// and recoveries.
const AGAIN: [Micros; 3] = [
    Micros::from_millis(2_000),
    Micros::from_millis(8_000),
    Micros::from_millis(32_000),
];

impl Occasion {
    /// Returns the number of refreshes due after `calm_for` without a fault or repair.
    pub fn looked_again(calm_for: Micros) -> usize {
        AGAIN.iter().filter(|after| calm_for >= **after).count()
    }

    /// Returns `true` if no action or branch switch separates the two keys.
    pub fn is_as_calm_as(self, other: Occasion) -> bool {
        let done = |it: Occasion| (it.branch, it.planned, it.calm_since);
        done(self) == done(other)
    }
}

/// The predicted outcome of a pending request if no further action is taken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Expected {
    /// The request will be answered, or nothing explains why it would not.
    Answer,
    /// No node can reach a quorum.
    TooFew,
    /// This node cannot make progress and blocks the others.
    HeldUpBy(NodeId),
    /// Enough nodes are up, and healing the links would help.
    LinksCut,
}

/// In a large cluster, once this many nodes prove critical, other nodes needed for a quorum are
/// assumed critical without a trial.
const SPEAKERS: u8 = 3;

/// The current slice's event budget ran out.
struct Unfinished;

/// An availability diagnosis computed in time slices.
///
/// The analysis is ordinary sequential code with memoized trials. When the budget runs out it
/// returns early; the next slice starts again from the top and reuses the cached results.
#[derive(Debug)]
pub struct Probe {
    here: World<AnyProtocol>,
    monitor: Monitor,
    /// The client with the oldest pending request.
    oldest: Option<ClientId>,
    /// Completed trials, and whether each was answered.
    known: Vec<(Trial, bool)>,
    /// The suspended rollout of the first incomplete trial.
    running: Option<Future>,
    /// Events remaining in the current slice.
    events: u64,
}

impl Probe {
    pub fn new(here: World<AnyProtocol>, monitor: Monitor, oldest: Option<RequestId>) -> Probe {
        Probe {
            here,
            monitor,
            oldest: oldest.map(|id| id.client),
            known: Vec::new(),
            running: None,
            events: 0,
        }
    }

    /// Simulates at most `events` events. Returns the diagnosis once it is complete.
    pub fn work(&mut self, events: u64) -> Option<Advice> {
        self.events = events;
        self.advise().ok()
    }

    fn advise(&mut self) -> Result<Advice, Unfinished> {
        if !self.here.protocol.capabilities().accepts_writes {
            return Ok(Advice {
                unasked: true,
                ..Advice::default()
            });
        }
        // A response may already be in flight although the cluster can serve no further requests.
        if self.oldest.is_some() && self.helps(&[])? && !self.survives(NodeSet::EMPTY)? {
            self.oldest = None;
        }
        let asking = |client: ClientId| self.here.clients[client.index()].client.asking;
        let mut advice = Advice {
            request: self.oldest.and_then(asking).map(|asking| asking.command),
            ..Advice::default()
        };
        let is_answered = self.helps(&[])?;
        advice.able = self.who_can_go_on()?;
        let others_are = is_answered || !advice.able.is_empty() || self.survives(NodeSet::EMPTY)?;
        advice.blocked = !others_are;
        advice.stranded = !is_answered && others_are && self.oldest.is_some();
        if advice.blocked || advice.stranded {
            self.what_helps(&mut advice)?;
        } else {
            self.what_can_fail(&mut advice)?;
            advice.alone = advice.spare + 1 == self.can_fail().len();
        }
        let up = Touch::of(&self.here).up;
        if self.taking_requests(advice.able) != self.taking_requests(up) {
            advice.accept = self.taking_requests(advice.able);
            let spec = self.here.protocol.spec();
            advice.leader = spec.leads_alone().then(|| spec.leader());
        }
        advice.all_up = up.len() == self.here.protocol.size();
        if advice.able == up {
            advice.able = NodeSet::EMPTY;
        }
        Ok(advice)
    }

    /// Returns the nodes that can answer a request, or the empty set if the network is healthy.
    fn who_can_go_on(&mut self) -> Result<NodeSet, Unfinished> {
        let mut able = NodeSet::EMPTY;
        if self.here.network.is_healthy() {
            return Ok(able);
        }
        for nodes in Touch::of(&self.here).alike() {
            if self.comes(Trial::new(Vec::new(), nodes))? {
                able = able.union(nodes);
            }
        }
        Ok(able)
    }

    /// Finds every single repair that restores service or, failing that, one combination that does.
    fn what_helps(&mut self, advice: &mut Advice) -> Result<(), Unfinished> {
        for (repair, deeds) in self.repairs() {
            if self.mends(&deeds)? {
                advice.repairs.push(repair);
            }
        }
        advice.held_up = self.held_up()?;
        if !advice.repairs.is_empty() {
            return Ok(());
        }
        for (together, deeds) in self.repairs_together() {
            if self.mends(&deeds)? {
                advice.together = Some(together);
                break;
            }
        }
        Ok(())
    }

    /// Finds a node that cannot reach a quorum and whose removal lets the others proceed. Among
    /// several candidates, only one that every running node hears can be blamed.
    fn held_up(&mut self) -> Result<Option<HeldUp>, Unfinished> {
        let touch = Touch::of(&self.here);
        let in_vain = self.in_vain(&touch).iter();
        let heard = in_vain.map(|by| HeldUp {
            by,
            heard_by: touch.hearing(by).without(by),
        });
        let mut heard: Vec<HeldUp> = heard.filter(|one| !one.heard_by.is_empty()).collect();
        if heard.len() > 1 {
            heard.retain(|one| one.heard_by.with(one.by) == touch.up);
        }
        match heard[..] {
            [one] if self.mends(&[Action::Kill(one.by)])? => Ok(Some(one)),
            _ => Ok(None),
        }
    }

    /// Predicts the outcome of the oldest pending request, without time slicing.
    pub fn expected(mut self) -> Expected {
        self.events = u64::MAX;
        self.expect().unwrap_or(Expected::Answer)
    }

    fn expect(&mut self) -> Result<Expected, Unfinished> {
        let touch = Touch::of(&self.here);
        let able = self.able(&touch, touch.up);
        let is_linked = |node: NodeId| {
            let client = self.oldest.map(Peer::Client);
            client.is_none_or(|client| self.here.network.links(client, node.into()))
        };
        // A cleanly separated component that has a quorum and is reachable by the client must
        // answer.
        let must_come = touch.is_clear() && able.iter().any(is_linked);
        if must_come || self.helps(&[])? {
            return Ok(Expected::Answer);
        }
        if able.is_empty() {
            return Ok(Expected::TooFew);
        }
        if let Some(held_up) = self.held_up()? {
            return Ok(Expected::HeldUpBy(held_up.by));
        }
        // If healing does not help either, the network is not the cause.
        let is_cut = self.helps(&[Action::HealAll])?;
        Ok(if is_cut {
            Expected::LinksCut
        } else {
            Expected::Answer
        })
    }

    /// Finds the critical nodes or, if there are none, how many arbitrary failures are tolerated.
    fn what_can_fail(&mut self, advice: &mut Advice) -> Result<(), Unfinished> {
        let up = self.can_fail();
        let losses = self.losses();
        let mut harmless = NodeSet::EMPTY;
        if self.here.network.is_healthy() {
            // If a group can fail, so can each of its members, which saves many trials.
            let spare = losses.first().map_or(0, |lost| lost.len() - 1);
            for some in in_parts(up, spare) {
                if self.survives(some)? {
                    harmless = harmless.union(some);
                }
            }
        }
        let needed = self.needed();
        for node in up.difference(harmless).iter() {
            let is_known = needed.contains(node) && advice.vital.len() >= SPEAKERS;
            if is_known || !self.survives(NodeSet::EMPTY.with(node))? {
                advice.vital.insert(node);
            }
        }
        if !advice.vital.is_empty() {
            return Ok(());
        }
        let mut lost = NodeSet::EMPTY;
        for some in losses {
            if !self.survives(some)? {
                advice.spare = some.len() - 1;
                return Ok(());
            }
            lost = some;
        }
        // All candidates were tolerated, so try larger sets. Adjacent nodes may replicate the same
        // keys.
        let ways = if up.len() <= SMALL { up.len() } else { 1 };
        for count in lost.len() + 1..=up.len() {
            for some in neighbours(up, count).into_iter().take(ways.into()) {
                if !self.survives(some)? {
                    advice.spare = count - 1;
                    return Ok(());
                }
            }
        }
        advice.spare = up.len().saturating_sub(1);
        Ok(())
    }

    /// Returns whether the oldest pending request, or a new one if none is pending, is answered
    /// after `deeds`.
    fn helps(&mut self, deeds: &[Action]) -> Result<bool, Unfinished> {
        let client = self.oldest;
        let anybody = NodeSet::all(self.here.protocol.size());
        let trial = Trial::new(deeds.to_vec(), anybody);
        self.comes(Trial { client, ..trial })
    }

    /// Like `helps`, but also requires a new request to be answered. A new leader may assume that
    /// all nodes are up and serve only one request.
    fn mends(&mut self, deeds: &[Action]) -> Result<bool, Unfinished> {
        let anybody = NodeSet::all(self.here.protocol.size());
        Ok(self.helps(deeds)? && self.comes(Trial::new(deeds.to_vec(), anybody))?)
    }

    /// Returns whether a new request is answered after these nodes crash.
    fn survives(&mut self, lost: NodeSet) -> Result<bool, Unfinished> {
        let anybody = NodeSet::all(self.here.protocol.size());
        self.comes(Trial::new(lost.iter().map(Action::Kill).collect(), anybody))
    }

    /// Returns whether a trial's request is answered, running or resuming its rollout unless the
    /// result is cached.
    fn comes(&mut self, trial: Trial) -> Result<bool, Unfinished> {
        if let Some((_, comes)) = self.known.iter().find(|(known, _)| *known == trial) {
            return Ok(*comes);
        }
        let begin = || Future::after(&trial, &self.here, &self.monitor);
        let mut future = self.running.take().unwrap_or_else(begin);
        let comes = future.run(&mut self.events, &self.monitor);
        match comes {
            Some(comes) => self.known.push((trial, comes)),
            // The next slice reaches this trial again and resumes it.
            None => self.running = Some(future),
        }
        comes.ok_or(Unfinished)
    }
}
