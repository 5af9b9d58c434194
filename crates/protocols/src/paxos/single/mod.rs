//! Single-decree Paxos, the Synod protocol of "The Part-Time Parliament". Each key is an
//! independent instance and therefore a write-once register.
//!
//! A write proposes its value and fails if that of another request is chosen. A read runs phase 1. If no
//! acceptor in the quorum has accepted a value, the key was unset when the read began. Otherwise
//! the reader completes phase 2 with the value it found and returns the chosen value.
//!
//! Any node that receives a request acts as a proposer. Dueling proposers can preempt each other
//! indefinitely, which violates liveness but not safety. Randomized exponential backoff makes this
//! livelock unlikely.
//!
//! The assumptions, quorum rule and simplifications are those of the [parent module](super).

mod fields;
mod initial_state;
mod inspect;
mod phase1;
mod phase2;
mod writes;

use crate::common::StepContext;
use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::extensions::Extensions;
use quorate_protocol_api::initial_state::Acceptor;
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::tally::{Tally, TallyOutcome};
use quorate_protocol_api::{
    AttemptTimeout, AttemptTiming, Capabilities, Input, Outbox, Property, PropertyId, Protocol,
    Slot, SlotContent, State, TimerDuration,
};

use super::{AcceptedValue, Ballot, Config, rules};

/// The single-decree Paxos protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SinglePaxos {
    pub settings: Config,
    /// The state that each acceptor starts in.
    initial_acceptors: Vec<Acceptor>,
}

/// The state that survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// Indexed by key.
    pub instances: [Instance; Key::COUNT as usize],
}

/// The acceptor and learner state for one key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Instance {
    /// The highest round seen. The node's next ballot uses a higher one.
    pub max_round: u32,
    /// The node rejects lower ballots.
    pub promised: Ballot,
    /// The most recently accepted value. Its ballot is at most `promised`, unless an override has
    /// lowered the promise.
    pub accepted: Option<AcceptedValue>,
    pub chosen: Option<LogCommand>,
}

/// The proposer state, which is lost on a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    pub proposals: BTreeMap<Key, Proposal>,
}

/// The proposer state for one key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub ballot: Ballot,
    pub phase: ProposerPhase,
    /// The acceptors that promised or accepted in the current ballot and phase.
    pub acks: NodeSet,
    /// The acceptors that have promised a higher ballot.
    pub rejections: NodeSet,
    /// The number of ballots tried so far, which determines the backoff.
    pub attempts: u8,
    pub pending: Vec<PendingRequest>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ProposerPhase {
    /// Phase 1. `highest_accepted` is the reported value with the highest ballot so far.
    Prepare {
        highest_accepted: Option<AcceptedValue>,
    },
    /// Phase 2.
    Accept { log_command: LogCommand },
    /// The proposer was preempted and is waiting before it retries.
    BackOff,
}

/// A client request that is waiting for its key to be decided.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct PendingRequest {
    pub id: RequestId,
    pub command: Command,
    /// Whether the request arrived before the current ballot began. The ballot's promises show that
    /// no value was chosen when the ballot began, which says nothing about a request that arrived
    /// later.
    pub predates_ballot: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Phase 1a.
    Prepare { key: Key, ballot: Ballot },
    /// Phase 1b, with the sender's most recently accepted value.
    Promise {
        key: Key,
        ballot: Ballot,
        accepted: Option<AcceptedValue>,
    },
    /// Phase 2a.
    Accept {
        key: Key,
        ballot: Ballot,
        log_command: LogCommand,
    },
    /// Phase 2b.
    Accepted { key: Key, ballot: Ballot },
    /// The sender rejects a `Prepare` or `Accept` because it has promised a higher ballot.
    Rejected {
        key: Key,
        ballot: Ballot,
        promised: Ballot,
    },
    /// Announces the chosen value to learners.
    Chosen { key: Key, log_command: LogCommand },
}

/// The retransmission or backoff timer of the proposal for a key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Timer(pub Key);

impl Protocol for SinglePaxos {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.settings.nodes()
    }

    fn properties(&self) -> Vec<Property> {
        let mut properties = self.settings.properties();
        // A read could return a value that no client of this run has written.
        if self.has_initial_values() {
            properties.retain(|property| property.id != PropertyId::Linearizable);
        }
        properties
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            compares_only_commands: true,
            tolerates_partial_partitions: true,
            // The client's own round trip, and one for each phase.
            attempt: Some(AttemptTiming {
                round_trips: 3,
                timeout: AttemptTimeout::Client,
            }),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            acceptors: Some(self),
            ..Extensions::NONE
        }
    }

    fn decision_points(&self) -> &'static [DecisionPoint] {
        rules::SINGLE_DECISION_POINTS
    }

    fn initial_durable(&self) -> Durable {
        let instance = Instance {
            max_round: 0,
            promised: Ballot::NONE,
            accepted: None,
            chosen: None,
        };
        Durable {
            instances: [instance; Key::COUNT as usize],
        }
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        if !is_restart {
            self.load_initial_state(me, &mut durable.instances[0], out);
        }
        if is_restart && self.settings.defects.forget_promise {
            for instance in &mut durable.instances {
                instance.promised = Ballot::NONE;
                instance.accepted = None;
            }
        }
        Volatile::default()
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext::new(self, me, state, out);
        match input {
            Input::Request { id, command, .. } => cx.on_request(id, command),
            Input::Timeout(Timer(key)) => cx.on_timeout(key),
            Input::Message { from, message } => cx.on_message(from, message),
            Input::Admin(_) => {} // no membership changes and no leader
        }
    }

    /// Spreads clients over the nodes, so that concurrent clients produce competing proposers.
    fn default_node(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.settings.nodes())
    }

    /// Uses the key as the slot.
    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        let instance = durable.instances.get(slot as usize);
        let accepted = instance.and_then(|instance| instance.accepted);
        let chosen = instance.and_then(|instance| instance.chosen);
        match chosen.or(accepted.map(|(_, log_command)| log_command)) {
            Some(log_command) => SlotContent::Value(log_command),
            None => SlotContent::Empty,
        }
    }

    fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(holders);
        self.settings.is_phase1_quorum(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        self.settings.is_phase1_quorum(group) && self.settings.is_phase2_quorum(group)
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        match durable.instances[key_index(key)].chosen?.command {
            Command::Write { value, .. } => Some(value),
            _ => None,
        }
    }
}

impl StepContext<'_, SinglePaxos> {
    fn on_message(&mut self, from: NodeId, message: Message) {
        match message {
            Message::Prepare { key, ballot } => self.on_prepare(from, key, ballot),
            Message::Promise {
                key,
                ballot,
                accepted,
            } => self.on_promise(from, key, ballot, accepted),
            Message::Accept {
                key,
                ballot,
                log_command,
            } => self.on_accept(from, key, ballot, log_command),
            Message::Accepted { key, ballot } => self.on_accepted(from, key, ballot),
            Message::Rejected {
                key,
                ballot,
                promised,
            } => self.on_rejected(from, key, ballot, promised),
            Message::Chosen { key, log_command } => self.learn(key, log_command),
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        let Some(key) = command.key() else { return };
        if let Some(chosen) = self.instance(key).chosen {
            return self.respond_with_chosen(id, command, chosen);
        }
        if let Command::CompareAndSwap { .. } | Command::Append { .. } = command {
            // A write-once register cannot be modified.
            return self.out.respond(id, Response::Failed);
        }
        let request = PendingRequest {
            id,
            command,
            predates_ballot: false,
        };
        if let Some(proposal) = self.volatile.proposals.get_mut(&key) {
            let queue = &mut proposal.pending;
            if queue.iter().all(|queued| queued.id != id) {
                // A client has one outstanding request, so this one supersedes any earlier one.
                queue.retain(|queued| queued.id.client != id.client);
                queue.push(request);
            }
            return self.report_replies(key, TallyOutcome::Open);
        }
        let proposal = Proposal {
            ballot: Ballot::NONE,
            phase: ProposerPhase::BackOff,
            acks: NodeSet::EMPTY,
            rejections: NodeSet::EMPTY,
            attempts: 0,
            pending: vec![request],
        };
        self.volatile.proposals.insert(key, proposal);
        self.prepare(key);
    }

    /// Sends the current phase's message to all acceptors that have not yet agreed, and starts the
    /// retransmission timer.
    fn send_phase_requests(&mut self, key: Key) {
        let proposal = &self.volatile.proposals[&key];
        let ballot = proposal.ballot;
        let message = match proposal.phase {
            ProposerPhase::Prepare { .. } => Message::Prepare { key, ballot },
            ProposerPhase::Accept { log_command } => Message::Accept {
                key,
                ballot,
                log_command,
            },
            ProposerPhase::BackOff => return,
        };
        let others = NodeSet::all(self.config.settings.nodes()).without(self.me);
        for to in others.difference(proposal.acks).iter() {
            self.out.send(to, message.clone());
        }
        let timeout = TimerDuration::Exactly(self.config.settings.timeout);
        self.out.set_timer(Timer(key), timeout);
    }

    fn on_timeout(&mut self, key: Key) {
        let Some(proposal) = self.volatile.proposals.get(&key) else {
            return;
        };
        match proposal.phase {
            ProposerPhase::BackOff => self.prepare(key),
            // Some acceptors rejected the ballot, and the others have not formed a quorum in time.
            _ if !proposal.rejections.is_empty() => self.retry(key),
            _ => self.send_phase_requests(key),
        }
    }

    /// Reports the replies to the current phase of the proposal for `key`.
    fn report_replies(&mut self, key: Key, outcome: TallyOutcome) {
        self.out.report_tallies(|| {
            let config = &self.config.settings;
            let proposal = self.volatile.proposals.get(&key)?;
            let ballot = proposal.ballot;
            let slot = key.0.into();
            let votes = (proposal.acks, proposal.rejections);
            match proposal.phase {
                ProposerPhase::Prepare { .. } => Some(Tally {
                    request: proposal.pending.first().map(|pending| pending.id),
                    ..config.promise_tally(ballot, Some(slot), votes, outcome)
                }),
                ProposerPhase::Accept { log_command } => {
                    Some(config.accept_tally((ballot, log_command), slot, votes, outcome))
                }
                ProposerPhase::BackOff => None,
            }
        });
    }

    fn instance(&mut self, key: Key) -> &mut Instance {
        &mut self.durable.instances[key_index(key)]
    }

    /// Returns the proposal for `key` if it is still using `ballot`.
    fn proposal(&mut self, key: Key, ballot: Ballot) -> Option<&mut Proposal> {
        let proposal = self.volatile.proposals.get_mut(&key);
        proposal.filter(|proposal| proposal.ballot == ballot)
    }
}

fn key_index(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}
