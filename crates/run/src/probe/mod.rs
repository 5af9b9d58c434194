//! What can still become of a cluster is not predicted but tried out. A probe copies the moment shown,
//! does something to the copy, lets time run, and looks whether a request is answered. All that it asks
//! a protocol is which groups of nodes can serve, and that only to choose what is worth trying.
//!
//! It sees a few futures, not all of them. So what it finds holds "as things are" and proves nothing.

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

/// Probes the moment shown in one go.
pub fn advice_on(player: &Run) -> Advice {
    let mut probe = player.probe();
    loop {
        if let Some(advice) = probe.work(u64::MAX) {
            return advice;
        }
    }
}

/// What a probe is about: while all of this is the same, another one has little to add.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Occasion {
    pub branch: BranchId,
    /// How much has been done to the cluster, and when the last of it.
    pub planned: usize,
    pub calm_since: Micros,
    pub waiting: Option<RequestId>,
    /// How many leaders there were.
    pub led: u64,
    /// How many of the times have come at which it is looked again though nothing was done.
    pub looked_again: usize,
}

/// So long after something was done it is looked again: a node that is back is soon counted on, and one that
/// is gone no longer.
const AGAIN: [Micros; 3] = [
    Micros::from_millis(2_000),
    Micros::from_millis(8_000),
    Micros::from_millis(32_000),
];

impl Occasion {
    pub fn looked_again(calm_for: Micros) -> usize {
        AGAIN.iter().filter(|after| calm_for >= **after).count()
    }

    /// Whether nothing was done to the cluster in between.
    pub fn is_as_calm_as(self, other: Occasion) -> bool {
        let done = |it: Occasion| (it.branch, it.planned, it.calm_since);
        done(self) == done(other)
    }
}

/// What is to be expected for a request as things are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Expected {
    /// It comes, or should.
    Answer,
    /// No node is in touch with enough others.
    TooFew,
    /// This node gets nowhere and holds the others up.
    HeldUpBy(NodeId),
    /// Enough nodes run, and mended links would help.
    LinksCut,
}

/// So many of those without whom too few are left speak for all of them in a large cluster.
const SPEAKERS: u8 = 3;

/// There is more to try than there was time for.
struct Unfinished;

/// A job that is done in slices.
///
/// Its steps are plain functions that ask [`Probe::comes`] what came of a trial. What is not known yet
/// ends the slice, and the next one goes through the same steps again with what is known by then.
#[derive(Debug)]
pub struct Probe {
    here: World<AnyProtocol>,
    monitor: Monitor,
    /// The client that has waited longest.
    oldest: Option<ClientId>,
    known: Vec<(Trial, bool)>,
    /// The future of the first trial that is not known.
    running: Option<Future>,
    /// What is left of the slice.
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

    /// Lets so many events happen in all futures together: what to say, once everything is found out.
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
        // An answer may be on its way though there will be no other.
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

    /// Where links are cut: the nodes at which a request is answered.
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

    /// Everything that is enough by itself; if nothing is, what is together.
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

    /// A node that gets nowhere itself and holds the others up: with it gone they go on. Where several get nowhere
    /// they are in each other's way, unless all hear the same one.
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

    /// What is to be expected for the request that has waited longest, found out in one go.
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
        // Among those who all hear each other, and hear nobody else, it must come.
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
        // What mended links do not help either should have been answered.
        let is_cut = self.helps(&[Action::HealAll])?;
        Ok(if is_cut {
            Expected::LinksCut
        } else {
            Expected::Answer
        })
    }

    /// Whom all rests on, or how many can fail, whichever they are.
    fn what_can_fail(&mut self, advice: &mut Advice) -> Result<(), Unfinished> {
        let up = self.can_fail();
        let losses = self.losses();
        let mut harmless = NodeSet::EMPTY;
        if self.here.network.is_healthy() {
            // Whoever can fail together with others can fail alone, which spares many trials.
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
        // It takes even more. Those next to each other may keep the same keys.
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

    /// Whether the oldest request is answered when this is done.
    fn helps(&mut self, deeds: &[Action]) -> Result<bool, Unfinished> {
        let client = self.oldest;
        let anybody = NodeSet::all(self.here.protocol.size());
        let trial = Trial::new(deeds.to_vec(), anybody);
        self.comes(Trial { client, ..trial })
    }

    /// The same, and new requests are answered from then on, too: who has just taken the lead may count all as
    /// there, and take one request and no more.
    fn mends(&mut self, deeds: &[Action]) -> Result<bool, Unfinished> {
        let anybody = NodeSet::all(self.here.protocol.size());
        Ok(self.helps(deeds)? && self.comes(Trial::new(deeds.to_vec(), anybody))?)
    }

    /// Whether a new request is answered after the loss of these nodes.
    fn survives(&mut self, lost: NodeSet) -> Result<bool, Unfinished> {
        let anybody = NodeSet::all(self.here.protocol.size());
        self.comes(Trial::new(lost.iter().map(Action::Kill).collect(), anybody))
    }

    /// Whether the answer comes that a trial is about.
    fn comes(&mut self, trial: Trial) -> Result<bool, Unfinished> {
        if let Some((_, comes)) = self.known.iter().find(|(known, _)| *known == trial) {
            return Ok(*comes);
        }
        let begin = || Future::after(&trial, &self.here, &self.monitor);
        let mut future = self.running.take().unwrap_or_else(begin);
        let comes = future.run(&mut self.events, &self.monitor);
        match comes {
            Some(comes) => self.known.push((trial, comes)),
            // The next slice comes to this trial again.
            None => self.running = Some(future),
        }
        comes.ok_or(Unfinished)
    }
}
