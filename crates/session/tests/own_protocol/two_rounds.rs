//! A protocol without slots or a leader, written as the guide says.
//!
//! A coordinator first announces a write to a majority, and then has a majority store it. The voters
//! never learn the outcome.

use std::collections::BTreeSet;

use quorate_protocol_api::prelude::*;
use quorate_protocol_api::tally::Subject;

pub const DEFINITION: ProtocolDefinition =
    ProtocolDefinition::new("two_rounds", text!("Two rounds"), build);

pub const ANNOUNCED_FIRST: PropertyId = PropertyId::Own("announced_first");
pub const VOTERS_WERE_ASKED: PropertyId = PropertyId::Own("voters_were_asked");

pub const FORGET: RuleKey = RuleKey {
    key: ParamKey {
        id: "forget",
        name: text!("Forget announcements"),
        hint: text!("A node that restarts forgets which writes were announced."),
    },
    min_budgets: &[(BudgetKind::Kill, 1), (BudgetKind::Restart, 1)],
};

const DEFECT: ParamKey = ParamKey {
    id: "defect",
    name: text!("Defect"),
    hint: text!("The index of a mistake."),
};

const NODE_COUNT: u8 = 3;
const ANNOUNCE: usize = 1;
const STORE: usize = 2;

/// A mistake of the author, which no disabled rule announces.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Defect {
    None,
    CountsEveryone,
    KeepsVotesOfLastWrite,
    CommitsAlone,
    SkipsFirstQuorum,
    ReportsCommitAtOnce,
    ReportsCommitAfterFirstRound,
    PanicsOnMessage,
    PanicsOnRestart,
    PanicsInInvariant,
    /// It reports its rounds as the query and the store of a register.
    BorrowsStore,
    BorrowsWriteBack,
    /// It reports its first round as promises without a slot.
    BorrowsPromises,
}

impl Defect {
    const ALL: [Defect; 13] = [
        Defect::None,
        Defect::CountsEveryone,
        Defect::KeepsVotesOfLastWrite,
        Defect::CommitsAlone,
        Defect::SkipsFirstQuorum,
        Defect::ReportsCommitAtOnce,
        Defect::ReportsCommitAfterFirstRound,
        Defect::PanicsOnMessage,
        Defect::PanicsOnRestart,
        Defect::PanicsInInvariant,
        Defect::BorrowsStore,
        Defect::BorrowsWriteBack,
        Defect::BorrowsPromises,
    ];
}

fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    let index = reader.number(DEFECT, 0..=Defect::ALL.len() as u32 - 1, 0)?;
    Ok(DynProtocol::new(TwoRounds {
        defect: Defect::ALL[index as usize],
        forgets: reader.rule_disabled(FORGET, &[ANNOUNCED_FIRST]),
    }))
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct TwoRounds {
    defect: Defect,
    forgets: bool,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Durable {
    announced: BTreeSet<Option<RequestId>>,
    stored: Option<LogCommand>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Round {
    phase: usize,
    write: LogCommand,
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
struct Volatile {
    round: Option<Round>,
    voters: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Announce(Round),
    Store(Round),
    Yes(Round),
}

impl Protocol for TwoRounds {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = ();

    fn size(&self) -> u8 {
        NODE_COUNT
    }

    fn properties(&self) -> Vec<Property> {
        Vec::new()
    }

    fn invariants(&self) -> Vec<Invariant<Self>> {
        vec![
            Invariant::new(
                ANNOUNCED_FIRST,
                text!("Announced first"),
                text!("A majority knows of each stored write."),
                Self::check_announcements,
            ),
            Invariant::new(
                VOTERS_WERE_ASKED,
                text!("Voters were asked"),
                text!("Each node that is counted for storing a write has stored one."),
                Self::check_voters,
            ),
        ]
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= majority(NODE_COUNT)
    }

    fn initial_durable(&self) -> Durable {
        Durable::default()
    }

    fn start(
        &self,
        _: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        _: &mut Outbox<Self>,
    ) -> Volatile {
        assert!(!(is_restart && self.defect == Defect::PanicsOnRestart));
        if self.forgets {
            durable.announced.clear();
        }
        Volatile::default()
    }

    fn step(
        &self,
        me: NodeId,
        mut state: State<'_, Self>,
        input: Input<Self>,
        out: &mut Outbox<Self>,
    ) {
        match input {
            Input::Request { id, command, .. } => {
                if self.defect != Defect::KeepsVotesOfLastWrite {
                    state.volatile.voters = NodeSet::EMPTY;
                }
                let request = Some(id);
                let write = LogCommand { request, command };
                let phase = ANNOUNCE;
                self.begin(me, &mut state, Round { phase, write }, out);
                if self.defect == Defect::ReportsCommitAtOnce {
                    out.emit(ProtocolEvent::WriteCommitted { command });
                }
            }
            Input::Message { from, message } => match message {
                Message::Announce(round) | Message::Store(round) => {
                    assert_ne!(self.defect, Defect::PanicsOnMessage);
                    vote(state.durable, round);
                    out.send(from, Message::Yes(round));
                }
                Message::Yes(round) => self.count(me, &mut state, from, round, out),
            },
            Input::Timeout(()) | Input::Admin(_) => {}
        }
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        match durable.stored?.command {
            Command::Write { key: stored, value } if stored == key => Some(value),
            _ => None,
        }
    }

    fn slot_content(&self, _: &Durable, _: Slot) -> SlotContent {
        SlotContent::Empty
    }
}

fn vote(durable: &mut Durable, round: Round) {
    if round.phase == ANNOUNCE {
        durable.announced.insert(round.write.request);
    } else {
        durable.stored = Some(round.write);
    }
}

impl TwoRounds {
    fn begin(&self, me: NodeId, state: &mut State<'_, Self>, round: Round, out: &mut Outbox<Self>) {
        state.volatile.round = Some(round);
        let message = match round.phase {
            ANNOUNCE => Message::Announce(round),
            _ => Message::Store(round),
        };
        out.broadcast(me, NODE_COUNT, &message);
        vote(state.durable, round);
        self.count(me, state, me, round, out);
    }

    fn count(
        &self,
        me: NodeId,
        state: &mut State<'_, Self>,
        voter: NodeId,
        round: Round,
        out: &mut Outbox<Self>,
    ) {
        if state.volatile.round != Some(round) {
            return;
        }
        state.volatile.voters.insert(voter);
        let yes = match self.defect {
            Defect::CountsEveryone => NodeSet::all(NODE_COUNT),
            _ => state.volatile.voters,
        };
        let is_won = match (self.defect, round.phase) {
            (Defect::CommitsAlone, STORE) | (Defect::SkipsFirstQuorum, ANNOUNCE) => true,
            _ => self.can_serve(yes),
        };
        out.report_tally(|| self.tally(me, round, yes, is_won));
        state.volatile.voters = yes;
        if !is_won {
            return;
        }
        let command = round.write.command;
        if round.phase == ANNOUNCE {
            state.volatile.voters = NodeSet::EMPTY;
            let phase = STORE;
            self.begin(me, state, Round { phase, ..round }, out);
            if self.defect == Defect::ReportsCommitAfterFirstRound {
                out.emit(ProtocolEvent::WriteCommitted { command });
            }
        } else if let Some(request) = round.write.request {
            // With `CountsEveryone`, the round stays open, so that an invariant can see its voters.
            state.volatile.round = (self.defect == Defect::CountsEveryone).then_some(round);
            out.emit(ProtocolEvent::WriteCommitted { command });
            out.respond(request, Response::Done { value: None });
        }
    }

    fn tally(&self, me: NodeId, round: Round, yes: NodeSet, is_won: bool) -> Tally {
        let (kind, rounds_left, success) = match round.phase {
            ANNOUNCE => (VoteKind::Vote, 1, TallyOutcome::Reached),
            _ => (VoteKind::Copy, 0, TallyOutcome::Committed),
        };
        let all = NodeSet::all(NODE_COUNT);
        let needed = Requirement::majority_of(all);
        let tally = Tally::for_request(kind, me, round.write, rounds_left, all, needed);
        let command = round.write.command;
        let subject = match (self.defect, round.phase) {
            (Defect::BorrowsStore, ANNOUNCE) => Subject::Query { command },
            (Defect::BorrowsStore, _) => Subject::Store { command },
            (Defect::BorrowsWriteBack, STORE) => Subject::WriteBack { command },
            (Defect::BorrowsPromises, ANNOUNCE) => Subject::Promises {
                round: 1,
                slot: None,
            },
            _ => tally.subject,
        };
        Tally {
            subject,
            phase: round.phase,
            yes,
            outcome: success.when(is_won),
            ..tally
        }
    }

    fn check_announcements(&self, nodes: &[NodeState<'_, Self>]) -> Result<(), LocalizedMsg> {
        let mut writes = nodes.iter().filter_map(|node| node.durable.stored);
        let is_known = |write: LogCommand| {
            assert_ne!(self.defect, Defect::PanicsInInvariant);
            let informed = nodes
                .iter()
                .filter(|node| node.durable.announced.contains(&write.request));
            self.can_serve(informed.map(|node| node.id).collect())
        };
        if writes.all(is_known) {
            return Ok(());
        }
        Err(LocalizedMsg::plain("No majority knows of a stored write."))
    }

    fn check_voters(&self, nodes: &[NodeState<'_, Self>]) -> Result<(), LocalizedMsg> {
        let running = nodes.iter().filter_map(|node| node.volatile);
        let storing = running.filter(|it| it.round.is_some_and(|round| round.phase == STORE));
        let mut voters = storing.flat_map(|volatile| volatile.voters.iter());
        let Some(voter) = voters.find(|voter| nodes[voter.index()].durable.stored.is_none()) else {
            return Ok(());
        };
        let number = voter.display_number();
        Err(LocalizedMsg::plain(format!(
            "Node {number} stores nothing."
        )))
    }
}

impl Inspect for TwoRounds {
    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            phases: vec![
                Phase::REQUEST,
                Phase::new(text!("Announce")),
                Phase::new(text!("Store")),
                Phase::ANSWER,
            ],
            counting: Some(Counting::Collector),
            voters_learn_outcome: false,
            supports_read: false,
            ..ProtocolInfo::new(
                self,
                &DEFINITION,
                text!("Announces a write, and then stores it."),
            )
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let (kind, round) = match message {
            Message::Announce(round) => (MessageKind::Poll, round),
            Message::Store(round) => (MessageKind::Proposal, round),
            Message::Yes(round) => (MessageKind::Ack, round),
        };
        MessageReport::from_debug(kind, round.phase, message)
    }
}

impl ListFields for TwoRounds {}
impl LocateWrites for TwoRounds {}
