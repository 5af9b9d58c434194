//! Runs one cluster through random faults and reports the outcome.

use std::collections::BTreeSet;
use std::fmt::Debug;

use quorate_check::consistency::Consistency;
use quorate_core::ids::{ClientId, NodeId, Peer};
use quorate_protocols::any::{AnyMessage, AnyProtocol};
use quorate_protocols::inspect::Teach;
use quorate_protocols::{PropertyId, pbft, zab};
use quorate_run::protocol_of;
use quorate_sim::action::Action;
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::Scenario;
use quorate_test_support::chaos::{self, Chaos, Word};

/// A protocol-specific sequence of faults that makes a rare interleaving likely.
pub type Nudge<P> = fn(&mut Chaos<P>, &mut Draw);

/// The probability of a nudge after each random fault.
const NUDGE_PERMILLE: u16 = 50;

/// Byzantine nodes choose new targets after this many faults.
const LIE_INTERVAL: usize = 100;

/// One run that is about to start.
pub struct Trial<P: Teach> {
    chaos: Chaos<P>,
    seed: u64,
    nudge: Option<Nudge<P>>,
    description: String,
}

/// The result of a [`Trial`].
#[derive(Debug)]
pub struct Outcome {
    /// The seed, the configuration and the explanation of each violation.
    pub description: String,
    /// The violated safety properties, among those that the protocol guarantees.
    pub violated: BTreeSet<PropertyId>,
    /// Whether the protocol guarantees that requests are answered.
    pub guarantees_answers: bool,
    /// Whether every request was answered in time after healing.
    pub answered: bool,
    /// Whether the replicas converged after healing, or the protocol does not guarantee that.
    pub converged: bool,
    /// Whether an honest node sent two conflicting messages.
    pub equivocated: bool,
    /// Whether a request was committed although its client was told that it had failed.
    pub committed_failed_request: bool,
    pub consistency: Consistency,
    pub commits: u64,
    pub writes: u64,
    pub answers: u64,
}

impl<P: Teach> Trial<P> {
    /// Creates a trial on one key whose clients read, write and swap, as far as supported.
    pub fn new(protocol: P, config: impl Debug, seed: u64) -> Self {
        let spec = protocol.spec();
        let mut chaos = Chaos::new(protocol, &chaos::scenario(seed));
        chaos.reads = spec.reads;
        chaos.swaps = spec.swaps;
        Trial {
            chaos,
            seed,
            nudge: None,
            description: format!("seed {seed}, {config:?}"),
        }
    }

    pub fn keys(mut self, keys: u8) -> Self {
        self.chaos.keys = keys;
        self
    }

    /// Replaces every other swap with an append, if `enabled` and supported.
    pub fn appends(mut self, enabled: bool) -> Self {
        self.chaos.appends = enabled && self.chaos.world.protocol.spec().appends;
        self
    }

    pub fn nudge(mut self, nudge: Nudge<P>) -> Self {
        self.nudge = Some(nudge);
        self
    }

    /// Injects `faults` faults, heals the cluster and waits for it to recover.
    pub fn run(mut self, faults: usize) -> Outcome {
        let mut draw = Draw::new(self.seed, For::Command, 3, 0);
        while self.chaos.done.len() < faults {
            if self.chaos.done.len().is_multiple_of(LIE_INTERVAL) {
                self.start_lying();
            }
            self.chaos.one_intervention();
            if let Some(nudge) = self.nudge
                && draw.permille(NUDGE_PERMILLE)
            {
                nudge(&mut self.chaos, &mut draw);
            }
        }
        self.recover()
    }

    /// Makes as many nodes Byzantine as the protocol tolerates. Each equivocates to about half of
    /// its peers.
    fn start_lying(&mut self) {
        let chaos = &mut self.chaos;
        for liar in (0..chaos.world.protocol.capabilities().max_byzantine).map(NodeId) {
            let mut draw = Draw::new(self.seed, For::Up, liar.0.into(), chaos.done.len() as u64);
            let nodes = (0..chaos.world.protocol.size()).map(|id| Peer::Node(NodeId(id)));
            let clients = (0..chaos.world.clients.len() as u8).map(|id| Peer::Client(ClientId(id)));
            let to = nodes
                .chain(clients)
                .filter(|peer| *peer != liar.into() && draw.permille(500))
                .collect();
            chaos.act(Action::Lie { node: liar, to });
        }
    }

    fn recover(self) -> Outcome {
        let mut chaos = self.chaos;
        let spec = chaos.world.protocol.spec();
        let guarantees = |id: PropertyId| {
            let mut promises = spec.promises.iter();
            promises.any(|promise| promise.id == id && promise.guaranteed)
        };
        // The network stays lossy.
        chaos.heal();
        let answered = chaos.answer_all(spec.answer_within).is_some();
        let converged = chaos.converges(&spec);

        let (monitor, judge) = (&chaos.monitor, &chaos.judge);
        let violated: BTreeSet<_> = [
            (PropertyId::OneLeader, monitor.one_leader.is_some()),
            (PropertyId::Agreement, monitor.agreement.is_some()),
            (PropertyId::Survival, monitor.survival.is_some()),
            (PropertyId::SpentOnce, monitor.unsound.is_some()),
            (PropertyId::Fenced, monitor.unsound.is_some()),
            (PropertyId::Once, monitor.unsound.is_some()),
            (PropertyId::Final, monitor.taken_back.is_some()),
            (
                PropertyId::Linearizable,
                judge.verdict() == Consistency::Violated,
            ),
            (
                PropertyId::Sequential,
                judge.sequential().0 == Consistency::Violated,
            ),
        ]
        .into_iter()
        .filter(|&(id, is_violated)| is_violated && guarantees(id))
        .map(|(id, _)| id)
        .collect();

        let mut description = self.description;
        let violations = [
            &monitor.one_leader,
            &monitor.agreement,
            &monitor.survival,
            &monitor.unsound,
            &monitor.taken_back,
        ];
        let reasons = violations.into_iter().flatten().map(|found| &found.why);
        for reason in reasons.chain(judge.broken.iter().map(|found| &found.why)) {
            description += &format!("\n  {reason:?}");
        }
        if let Some(messages) = &chaos.contradiction {
            description += &format!("\n  conflicting messages: {messages:?}");
        }
        Outcome {
            description,
            violated,
            guarantees_answers: guarantees(PropertyId::Answered),
            answered,
            converged,
            equivocated: chaos.contradiction.is_some(),
            committed_failed_request: chaos.refused_and_done.is_some(),
            consistency: judge.verdict(),
            commits: monitor.commits,
            writes: monitor.writes,
            answers: judge.answers,
        }
    }
}

impl Trial<AnyProtocol> {
    /// Creates a trial of the protocol, parameters and disabled rules of `scenario`.
    pub fn from_scenario(scenario: &Scenario, seed: u64) -> Self {
        let protocol = protocol_of(scenario).expect("the scenario is valid");
        let mut trial = Trial::new(protocol, (&scenario.protocol, &scenario.params), seed);
        trial.chaos.once = message_identity;
        trial
    }
}

/// Identifies the messages that an honest node never sends twice with different contents.
pub fn message_identity(message: &AnyMessage) -> Option<Word> {
    Some(match *message {
        AnyMessage::Pbft(ref message) => match *message {
            pbft::Message::PrePrepare { view, slot, .. } => ("pre-prepare", view, slot),
            pbft::Message::Prepare { view, slot, .. } => ("prepare", view, slot),
            pbft::Message::Commit { view, slot, .. } => ("commit", view, slot),
            pbft::Message::NewView { view, .. } => ("new view", view, 0),
            _ => return None,
        },
        AnyMessage::Zab(ref message) => match message.what {
            zab::What::Propose(slot, _) => ("propose", message.epoch, slot),
            _ => return None,
        },
        _ => return None,
    })
}
