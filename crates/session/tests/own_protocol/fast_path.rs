//! A write needs four of five votes at first, and a majority after a timeout, as in Fast Paxos.

use quorate_protocol_api::prelude::*;
use quorate_protocol_api::tally::Subject;
use quorate_run::registry;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_test_support::{millis, scenario_with};
use quorate_view::outcome::RequestOutcome;
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::{cluster_view, probed_cluster_view};

use crate::{play, sentence, write};

const DEFINITION: ProtocolDefinition =
    ProtocolDefinition::new("fast_path", text!("Fast path"), build);

const NODE_COUNT: u8 = 5;
const FAST_QUORUM: u8 = 4;
const FALL_BACK_AFTER: TimerDuration = TimerDuration::Exactly(Micros::from_millis(400));
const SLOT: Slot = 0;

fn build(_: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    Ok(DynProtocol::new(FastPath))
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct FastPath;

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
struct Round {
    write: LogCommand,
    is_fast: bool,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Message {
    Propose(Round),
    Yes(Round),
}

/// The round that a node leads, and the nodes that have voted in it.
type Volatile = Option<(Round, NodeSet)>;

impl Protocol for FastPath {
    type Durable = Option<LogCommand>;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = ();

    fn size(&self) -> u8 {
        NODE_COUNT
    }

    fn properties(&self) -> Vec<Property> {
        Vec::new()
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= majority(NODE_COUNT)
    }

    fn initial_durable(&self) -> Self::Durable {
        None
    }

    fn start(&self, _: NodeId, _: &mut Self::Durable, _: bool, _: &mut Outbox<Self>) -> Volatile {
        None
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        match input {
            Input::Request { id, command, .. } if state.volatile.is_none() => {
                let request = Some(id);
                let write = LogCommand { request, command };
                let is_fast = true;
                store(state.durable, write, out);
                out.set_timer((), FALL_BACK_AFTER);
                begin(me, state.volatile, Round { write, is_fast }, out);
            }
            Input::Timeout(()) => {
                if let Some((round, _)) = *state.volatile {
                    let is_fast = false;
                    out.abandon_tallies();
                    begin(me, state.volatile, Round { is_fast, ..round }, out);
                }
            }
            Input::Message { from, message } => match message {
                Message::Propose(round) => {
                    store(state.durable, round.write, out);
                    out.send(from, Message::Yes(round));
                }
                Message::Yes(round) => count(me, state.volatile, from, round, out),
            },
            Input::Request { .. } | Input::Admin(_) => {}
        }
    }

    fn local_value(&self, _: &Self::Durable, _: &Volatile, _: Key) -> Option<u32> {
        None
    }

    fn slot_content(&self, durable: &Self::Durable, slot: Slot) -> SlotContent {
        let vote = durable.filter(|_| slot == SLOT);
        vote.map_or(SlotContent::Empty, SlotContent::Value)
    }
}

fn store(durable: &mut Option<LogCommand>, log_command: LogCommand, out: &mut Outbox<FastPath>) {
    *durable = Some(log_command);
    let slot = SLOT;
    out.emit(ProtocolEvent::Stored { slot, log_command });
}

fn begin(me: NodeId, volatile: &mut Volatile, round: Round, out: &mut Outbox<FastPath>) {
    *volatile = Some((round, NodeSet::EMPTY));
    out.broadcast(me, NODE_COUNT, &Message::Propose(round));
    count(me, volatile, me, round, out);
}

fn count(
    me: NodeId,
    volatile: &mut Volatile,
    voter: NodeId,
    round: Round,
    out: &mut Outbox<FastPath>,
) {
    let Some((_, voters)) = volatile.as_mut().filter(|(own, _)| *own == round) else {
        return;
    };
    voters.insert(voter);
    let (yes, log_command) = (*voters, round.write);
    let (term, required) = if round.is_fast {
        (1, FAST_QUORUM)
    } else {
        (2, majority(NODE_COUNT))
    };
    let is_won = yes.len() >= required;
    let (kind, slot) = (VoteKind::Vote, SLOT);
    let (all, needed) = (NodeSet::all(NODE_COUNT), Requirement::at_least(required));
    out.report_tally(|| Tally {
        subject: Subject::Value {
            kind,
            term,
            slot,
            command: log_command.command,
        },
        yes,
        outcome: TallyOutcome::Committed.when(is_won),
        ..Tally::for_value(kind, me, slot, log_command, all, needed)
    });
    if let Some(request) = log_command.request.filter(|_| is_won) {
        *volatile = None;
        out.emit(ProtocolEvent::Decided { slot, log_command });
        out.respond(request, Response::Done { value: None });
    }
}

impl Inspect for FastPath {
    fn info(&self) -> ProtocolInfo {
        let description = text!("Tries a large quorum, and then a majority.");
        ProtocolInfo {
            counting: Some(Counting::Collector),
            supports_read: false,
            ..ProtocolInfo::new(self, &DEFINITION, description)
        }
    }
}

impl ListFields for FastPath {}

impl LocateWrites for FastPath {
    fn write_storage(&self) -> WriteStorage {
        WriteStorage::Slots
    }
}

/// Returns a scenario in which the first `running` nodes are up, and a client writes.
fn write_with(running: u8) -> Scenario {
    registry::install(&[DEFINITION]);
    let mut scenario = scenario_with(DEFINITION.id, &[]);
    let crashes = (running..NODE_COUNT).map(|node| Action::Kill(NodeId(node)));
    let at = millis(10);
    let actions = crashes.chain([write(7)]);
    scenario.schedule = actions.map(|action| TimedAction { at, action }).collect();
    scenario
}

/// Returns whether the write is called blocked after any event. The page counts nodes until its probe is done.
fn is_ever_blocked(scenario: &Scenario) -> bool {
    let mut run = play(scenario);
    (0..=run.position().step).any(|step| {
        run.seek_to_step(step);
        let clusters = [
            cluster_view(&run),
            probed_cluster_view(&run, UserChoice::default()),
        ];
        let mut requests = clusters.iter().flat_map(|it| &it.spotlight.requests);
        requests.any(RequestOutcome::is_blocked)
    })
}

#[test]
fn write_is_blocked_only_if_it_cannot_fall_back_to_a_majority() {
    assert!(sentence(&play(&write_with(3))).starts_with("Committed."));
    assert!(!is_ever_blocked(&write_with(3)));
    assert!(is_ever_blocked(&write_with(2)));
}
