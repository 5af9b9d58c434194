//! A complete protocol in one file: the nodes agree on a single write by a majority vote.
//!
//! The node that receives a client's request proposes it to all others, and every node votes for the first
//! proposal that it sees. A proposal with the votes of a majority is committed. Any two majorities share a
//! node, so no second proposal can be committed, provided that nodes remember their votes. If the votes are
//! split, nothing is ever committed.
//!
//! `docs/rust-protocols.md` leads from a copy of this crate to a protocol of your own.

use quorate_protocol_api::prelude::*;

/// What the protocol menu lists.
pub const DEFINITION: ProtocolDefinition =
    ProtocolDefinition::new("one_vote", text!("One vote each", "每个节点一票"), build);

/// An invariant of this protocol's own. See [`MajorityVote::invariants`].
pub const MAJORITY_REMEMBERS: PropertyId = PropertyId::Own("majority_remembers");

/// A bug that the user can switch on under **Break a rule**.
const FORGET_VOTE: RuleKey = RuleKey {
    key: ParamKey {
        id: "forget_vote",
        name: text!("Forget the vote on restart", "重启后忘记投票"),
        hint: text!(
            "A node that restarts can vote for a second proposal.",
            "重启后的节点可以再投票给另一个提案。"
        ),
    },
    // The faults that the model checker needs in order to expose the bug.
    min_budgets: &[(BudgetKind::Kill, 1), (BudgetKind::Restart, 1)],
};

/// The position of the only decision.
const SLOT: Slot = 0;

const RESEND_AFTER: TimerDuration = TimerDuration::Exactly(Micros::from_millis(500));

/// Constructs the protocol from a scenario's parameters. Each read adds a field to **Settings**.
fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    Ok(DynProtocol::new(MajorityVote {
        nodes: reader.node_count(NODES, 1..=9, 3)?,
        forgets_vote: reader
            .rule_disabled(FORGET_VOTE, &[PropertyId::Agreement, MAJORITY_REMEMBERS]),
    }))
}

/// The configuration, which is the same on all nodes.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct MajorityVote {
    pub nodes: u8,
    pub forgets_vote: bool,
}

/// The state that survives a restart.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Durable {
    /// The node's only vote. Agreement rests on it never changing once it is set.
    voted_for: Option<LogCommand>,
    /// The proposal that this node knows to have a majority.
    committed: Option<LogCommand>,
}

/// The state that is lost on a restart.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Volatile {
    /// The nodes that have voted for this node's proposal.
    voters: NodeSet,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// Asks for the receiver's vote.
    Propose(LogCommand),
    /// A vote. A node that has voted for another proposal does not answer.
    Yes(LogCommand),
    /// Tells the receiver that the proposal has a majority.
    Commit(LogCommand),
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    /// Repeats a proposal, for the nodes that were down or cut off.
    Resend(LogCommand),
}

impl Protocol for MajorityVote {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn properties(&self) -> Vec<Property> {
        vec![
            PropertyId::Agreement.guaranteed(),
            PropertyId::SomeValueCommitted.guaranteed(),
        ]
    }

    fn invariants(&self) -> Vec<Invariant<Self>> {
        vec![Invariant::new(
            MAJORITY_REMEMBERS,
            text!("A majority remembers", "多数节点记得投票"),
            text!(
                "Once a write is committed, a majority keeps its votes for it.",
                "写入提交后，多数节点一直保留投给它的票。"
            ),
            Self::check_votes,
        )]
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= majority(self.nodes)
    }

    fn initial_durable(&self) -> Durable {
        Durable::default()
    }

    fn start(&self, _: NodeId, durable: &mut Durable, _: bool, _: &mut Outbox<Self>) -> Volatile {
        if self.forgets_vote {
            durable.voted_for = None;
        }
        Volatile::default()
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        match input {
            Input::Request { id, command, .. } => self.on_request(me, state, id, command, out),
            Input::Message { from, message } => match message {
                Message::Propose(proposal) => {
                    if vote(state.durable, proposal, out) {
                        out.send(from, Message::Yes(proposal));
                    }
                }
                Message::Yes(proposal) => self.count_vote(me, state, from, proposal, out),
                Message::Commit(proposal) => learn(state.durable, proposal, out),
            },
            Input::Timeout(Timer::Resend(proposal)) => {
                if state.durable.committed.is_none() {
                    self.propose(me, proposal, out);
                }
            }
            Input::Admin(_) => {}
        }
    }

    fn local_value(&self, durable: &Durable, _: &Volatile, key: Key) -> Option<u32> {
        match durable.committed?.command {
            Command::Write {
                key: written,
                value,
            } if written == key => Some(value),
            _ => None,
        }
    }

    fn slot_content(&self, durable: &Durable, slot: Slot) -> SlotContent {
        let vote = durable.voted_for.filter(|_| slot == SLOT);
        vote.map_or(SlotContent::Empty, SlotContent::Value)
    }
}

impl MajorityVote {
    /// Checks that a majority still has its votes for each proposal that some node has committed.
    fn check_votes(&self, nodes: &[NodeState<'_, Self>]) -> Result<(), LocalizedMsg> {
        for learner in nodes {
            let Some(proposal) = learner.durable.committed else {
                continue;
            };
            let voters = nodes
                .iter()
                .filter(|node| node.durable.voted_for == Some(proposal));
            if !self.can_serve(voters.map(|node| node.id).collect()) {
                let number = learner.id.display_number();
                return Err(LocalizedMsg::translated(
                    format!(
                        "Node {number} has committed a write for which no majority has a vote."
                    ),
                    format!("节点 {number} 已提交一次写入，但保留着相应选票的节点不到多数。"),
                ));
            }
        }
        Ok(())
    }

    /// Proposes a client's write, or answers at once if this node knows the outcome. A node that has
    /// voted for another write does neither.
    fn on_request(
        &self,
        me: NodeId,
        state: State<'_, Self>,
        id: RequestId,
        command: Command,
        out: &mut Outbox<Self>,
    ) {
        let request = Some(id);
        let proposal = LogCommand { request, command };
        if state.durable.committed == Some(proposal) {
            out.respond(id, Response::Done { value: None });
        } else if state.durable.committed.is_some() {
            out.respond(id, Response::Failed);
        } else if vote(state.durable, proposal, out) {
            self.propose(me, proposal, out);
            self.count_vote(me, state, me, proposal, out);
        }
    }

    fn propose(&self, me: NodeId, proposal: LogCommand, out: &mut Outbox<Self>) {
        out.broadcast(me, self.nodes, &Message::Propose(proposal));
        out.set_timer(Timer::Resend(proposal), RESEND_AFTER);
    }

    /// Counts a vote for this node's proposal, and commits if that completes a majority.
    fn count_vote(
        &self,
        me: NodeId,
        state: State<'_, Self>,
        voter: NodeId,
        proposal: LogCommand,
        out: &mut Outbox<Self>,
    ) {
        if state.durable.voted_for != Some(proposal) || state.durable.committed.is_some() {
            return;
        }
        // The voters are a set, so a vote that arrives twice counts once.
        state.volatile.voters.insert(voter);
        let yes = state.volatile.voters;
        let is_majority = self.can_serve(yes);
        // The flowchart draws these reports.
        out.report_tally(|| {
            let all = NodeSet::all(self.nodes);
            let needed = Requirement::majority_of(all);
            Tally {
                yes,
                outcome: TallyOutcome::Committed.when(is_majority),
                ..Tally::for_value(VoteKind::Vote, me, SLOT, proposal, all, needed)
            }
        });
        if is_majority {
            learn(state.durable, proposal, out);
            out.broadcast(me, self.nodes, &Message::Commit(proposal));
            if let Some(request) = proposal.request {
                out.respond(request, Response::Done { value: None });
            }
        }
    }
}

/// Votes for `proposal` unless the node has voted for another. Returns whether it has the vote.
fn vote(durable: &mut Durable, proposal: LogCommand, out: &mut Outbox<MajorityVote>) -> bool {
    if durable.voted_for.is_none() {
        durable.voted_for = Some(proposal);
        out.emit(ProtocolEvent::Stored {
            slot: SLOT,
            log_command: proposal,
        });
    }
    durable.voted_for == Some(proposal)
}

/// Records that `proposal` is committed. Agreement is checked by comparing these events.
fn learn(durable: &mut Durable, proposal: LogCommand, out: &mut Outbox<MajorityVote>) {
    if durable.committed.is_none() {
        durable.committed = Some(proposal);
        out.emit(ProtocolEvent::Decided {
            slot: SLOT,
            log_command: proposal,
        });
    }
}

// The rest only describes the protocol to the app. The nodes behave the same without it.
impl Inspect for MajorityVote {
    fn info(&self) -> ProtocolInfo {
        let description = text!(
            "Each node votes once, and the write with a majority is committed for good.",
            "每个节点只投一次票，得到多数票的写入被永久提交。"
        );
        ProtocolInfo {
            counting: Some(Counting::Collector),
            vote_name: VoteKind::Vote.plural_name(),
            intersections: vec![QuorumIntersection::for_votes(
                majority(self.nodes),
                self.nodes,
            )],
            supports_read: false,
            has_write_once_keys: true,
            ..ProtocolInfo::new(self, &DEFINITION, description)
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let kind = match message {
            Message::Propose(_) => MessageKind::Proposal,
            Message::Yes(_) => MessageKind::Ack,
            Message::Commit(_) => MessageKind::Notice,
        };
        MessageReport::from_debug(kind, EXCHANGE, message)
    }

    fn undecided_vote(&self, durable: &Durable) -> Option<(LogCommand, LocalizedMsg)> {
        let vote = durable.voted_for.filter(|_| durable.committed.is_none())?;
        Some((vote, vote.command.into()))
    }
}

// Inspect lists the fields of the states and messages by their `Debug`.
impl ListFields for MajorityVote {}

impl LocateWrites for MajorityVote {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Slots
    }

    fn find_in_message(&self, message: &Message, write: LogCommand) -> Option<WriteForm> {
        let (Message::Propose(carried) | Message::Yes(carried) | Message::Commit(carried)) =
            message;
        (*carried == write).then_some(WriteForm::Entry)
    }
}
