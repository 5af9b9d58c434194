//! Single-decree Paxos: each key is an instance of its own, decided once and for good. A write
//! proposes a value; if another value is chosen, the write has failed and always will have. A read
//! is phase 1 alone when no acceptor of a quorum has accepted anything (then nothing was chosen
//! when it was asked); otherwise it finishes what it found, and answers with what is chosen.
//!
//! Any node that a client asks proposes. Two that propose at the same time can reject each other
//! again and again ("duel"): nothing wrong is ever chosen, but nothing need ever be chosen either.
//! Waiting a random, growing while after a rejection makes that unlikely.

pub mod inspect;
pub mod phase1;
pub mod phase2;

use std::collections::BTreeMap;

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Key, RequestId, Response};

use super::{Accepted, Ballot, Config};
use crate::{Held, Input, Outbox, Protocol, Slot, State, Turn, Wait};

/// Paxos that decides each key once.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SinglePaxos(pub Config);

/// What survives a restart.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// By key.
    pub instances: [Instance; Key::COUNT as usize],
}

/// What a node has on its disk about one key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Instance {
    /// The highest round this node has heard of: its next ballot lies above it.
    pub round: u32,
    /// It takes part in no ballot below this one.
    pub promised: Ballot,
    /// What it accepted last; never in a ballot above `promised`.
    pub accepted: Option<Accepted>,
    /// What it knows to be chosen.
    pub chosen: Option<Decree>,
}

/// What does not survive.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// What this node proposes, at most one thing a key.
    pub proposals: BTreeMap<Key, Proposal>,
}

/// A proposer at work on a key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Proposal {
    pub ballot: Ballot,
    pub stage: Stage,
    /// Who promised, or accepted, in this ballot and stage.
    pub yes: NodeSet,
    /// Who did not, having promised a higher ballot.
    pub no: NodeSet,
    /// How many ballots it has taken so far.
    pub tries: u8,
    pub waiting: Vec<Waiting>,
}

/// How far a proposer is.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Stage {
    /// Phase 1: it collects promises, and keeps the acceptance of the highest ballot it is told of.
    Prepare { best: Option<Accepted> },
    /// Phase 2: it collects acceptances.
    Accept { decree: Decree },
    /// It was rejected, and waits.
    BackOff,
}

/// A client's request that waits for the key to be decided.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Waiting {
    pub id: RequestId,
    pub command: Command,
    /// The running ballot began after the request came. Only then can the promises in it tell that
    /// nothing was chosen when the client asked.
    pub before_ballot: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// 1a: promise to take part in no lower ballot.
    Prepare { key: Key, ballot: Ballot },
    /// 1b: promised; this is what I have accepted last.
    Promise {
        key: Key,
        ballot: Ballot,
        accepted: Option<Accepted>,
    },
    /// 2a: accept this.
    Accept {
        key: Key,
        ballot: Ballot,
        decree: Decree,
    },
    /// 2b: accepted.
    Accepted { key: Key, ballot: Ballot },
    /// To 1a or 2a: I have promised a higher ballot.
    Rejected {
        key: Key,
        ballot: Ballot,
        promised: Ballot,
    },
    /// This is chosen, for good.
    Chosen { key: Key, decree: Decree },
}

/// A proposer's time is up: answers are late, or it has backed off for long enough.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Timer(pub Key);

impl Protocol for SinglePaxos {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.0.nodes()
    }

    fn blank(&self) -> Durable {
        let instance = Instance {
            round: 0,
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
        _: NodeId,
        durable: &mut Durable,
        again: bool,
        _: &mut Outbox<Self>,
    ) -> Volatile {
        if again && self.0.broken.forget_promise {
            for instance in &mut durable.instances {
                instance.promised = Ballot::NONE;
                instance.accepted = None;
            }
        }
        Volatile::default()
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Timeout(Timer(key)) => turn.on_time_up(key),
            Input::Message { from, message } => turn.on_message(from, message),
            Input::Order(_) => {} // membership is fixed, and nobody leads
        }
    }

    /// Every client has a node of its own, so that several clients make several proposers.
    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.0.nodes())
    }

    /// Its slots are the keys.
    fn held(&self, durable: &Durable, slot: Slot) -> Held {
        let instance = durable.instances.get(slot as usize);
        let accepted = instance.and_then(|instance| instance.accepted);
        let chosen = instance.and_then(|instance| instance.chosen);
        match chosen.or(accepted.map(|(_, decree)| decree)) {
            Some(decree) => Held::Value(decree),
            None => Held::Nothing,
        }
    }

    fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
        let rest = NodeSet::all(self.size()).difference(keepers);
        self.0.promised(rest).then_some(rest)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        self.0.promised(group) && self.0.accepted(group)
    }

    fn stored(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        match durable.instances[index(key)].chosen?.command {
            Command::Write { value, .. } => Some(value),
            _ => None,
        }
    }
}

impl Turn<'_, SinglePaxos> {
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
                decree,
            } => self.on_accept(from, key, ballot, decree),
            Message::Accepted { key, ballot } => self.on_accepted(from, key, ballot),
            Message::Rejected {
                key,
                ballot,
                promised,
            } => self.on_rejected(from, key, ballot, promised),
            Message::Chosen { key, decree } => self.choose(key, decree),
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        let Some(key) = command.key() else { return };
        if let Some(chosen) = self.instance(key).chosen {
            return self.answer(id, command, chosen);
        }
        if let Command::Swap { .. } | Command::Append { .. } = command {
            // What is decided once is never changed.
            return self.out.answer(id, Response::Failed);
        }
        let waiting = Waiting {
            id,
            command,
            before_ballot: false,
        };
        if let Some(proposal) = self.volatile.proposals.get_mut(&key) {
            let queue = &mut proposal.waiting;
            if queue.iter().all(|known| known.id != id) {
                // A client has one request under way: its earlier one is settled.
                queue.retain(|known| known.id.client != id.client);
                queue.push(waiting);
            }
            return;
        }
        let proposal = Proposal {
            ballot: Ballot::NONE,
            stage: Stage::BackOff,
            yes: NodeSet::EMPTY,
            no: NodeSet::EMPTY,
            tries: 0,
            waiting: vec![waiting],
        };
        self.volatile.proposals.insert(key, proposal);
        self.prepare(key);
    }

    /// Puts the question of its phase to all who have not said yes, now and when the time is up.
    fn ask(&mut self, key: Key) {
        let proposal = &self.volatile.proposals[&key];
        let ballot = proposal.ballot;
        let question = match proposal.stage {
            Stage::Prepare { .. } => Message::Prepare { key, ballot },
            Stage::Accept { decree } => Message::Accept {
                key,
                ballot,
                decree,
            },
            Stage::BackOff => return,
        };
        let others = NodeSet::all(self.config.0.nodes()).without(self.me);
        for to in others.difference(proposal.yes).iter() {
            self.out.send(to, question.clone());
        }
        let patience = Wait::Exactly(self.config.0.patience);
        self.out.set_timer(Timer(key), patience);
    }

    fn on_time_up(&mut self, key: Key) {
        let Some(proposal) = self.volatile.proposals.get(&key) else {
            return;
        };
        match proposal.stage {
            Stage::BackOff => self.prepare(key),
            // Without those who said no it might work, but they do not answer.
            _ if !proposal.no.is_empty() => self.start_over(key),
            _ => self.ask(key),
        }
    }

    fn instance(&mut self, key: Key) -> &mut Instance {
        &mut self.durable.instances[index(key)]
    }

    /// The proposal that an answer belongs to, if it is still in that ballot.
    fn proposal(&mut self, key: Key, ballot: Ballot) -> Option<&mut Proposal> {
        let proposal = self.volatile.proposals.get_mut(&key);
        proposal.filter(|proposal| proposal.ballot == ballot)
    }
}

fn index(key: Key) -> usize {
    usize::from(key.0 % Key::COUNT)
}
