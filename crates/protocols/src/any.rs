//! Runtime dispatch over all protocols, for callers that select a protocol from a scenario. The
//! model checker's models and the protocol tests use the concrete types directly.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key, Order, RequestId};

use crate::bracha::Broadcast;
use crate::extensions::{ChainView, DecisionLabels, NodeRef, SourceView};
use crate::fenced_lock::Lock;
use crate::inspect::{Face, Label, ShownLog, Teach};
use crate::kafka_isr::InSync;
use crate::nakamoto::Chain;
use crate::paxos::multi::MultiPaxos;
use crate::paxos::single::SinglePaxos;
use crate::pbft::Pbft;
use crate::primary_backup::Primary;
use crate::queue::Queue;
use crate::raft::Raft;
use crate::register::Register;
use crate::scripted::Own;
use crate::view_model::Spec;
use crate::view_model::input::Last;
use crate::vote::ballotless::BallotlessVote;
use crate::vote::coordinator::PrimaryVote;
use crate::zab::Zab;
use crate::{Capabilities, Held, Input, Outbox, Output, Protocol, Slot, State};

const NEVER_MIXED: &str = "state and messages belong to the protocol of the run";

macro_rules! all_as_one {
    ($($name:ident($protocol:ty)),* $(,)?) => {
        /// An enum over all protocols that forwards [`Protocol`] and [`Teach`] to the active
        /// variant.
        ///
        /// Its methods panic if given a state, message or timer of a different variant.
        #[derive(Clone, PartialEq, Eq, Hash, Debug)]
        pub enum AnyProtocol { $($name($protocol)),* }

        #[cfg_attr(
            target_arch = "wasm32",
            expect(
                clippy::large_enum_variant,
                reason = "there is only one value per node, so boxing would cost more than it saves"
            )
        )]
        #[derive(Clone, PartialEq, Eq, Hash, Debug)]
        pub enum AnyDurable { $($name(<$protocol as Protocol>::Durable)),* }

        #[derive(Clone, PartialEq, Eq, Hash, Debug)]
        pub enum AnyVolatile { $($name(<$protocol as Protocol>::Volatile)),* }

        #[derive(Clone, PartialEq, Eq, Hash, Debug)]
        pub enum AnyMessage { $($name(<$protocol as Protocol>::Message)),* }

        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum AnyTimer { $($name(<$protocol as Protocol>::Timer)),* }

        #[derive(Clone, Debug)]
        pub enum AnyQuestion { $($name(<$protocol as Teach>::Question)),* }

        $(impl From<$protocol> for AnyProtocol {
            fn from(protocol: $protocol) -> Self {
                AnyProtocol::$name(protocol)
            }
        })*

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl Protocol for AnyProtocol {
            type Durable = AnyDurable;
            type Volatile = AnyVolatile;
            type Message = AnyMessage;
            type Timer = AnyTimer;

            fn size(&self) -> u8 {
                match self { $(Self::$name(protocol) => protocol.size()),* }
            }

            fn capabilities(&self) -> Capabilities {
                match self { $(Self::$name(protocol) => protocol.capabilities()),* }
            }

            fn blank(&self) -> AnyDurable {
                match self { $(Self::$name(protocol) => AnyDurable::$name(protocol.blank())),* }
            }

            fn start(
                &self,
                me: NodeId,
                durable: &mut AnyDurable,
                again: bool,
                out: &mut Outbox<Self>,
            ) -> AnyVolatile {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        let mut inner = Outbox::default();
                        let volatile = protocol.start(me, durable, again, &mut inner);
                        hand_on(inner, out, AnyMessage::$name, AnyTimer::$name);
                        AnyVolatile::$name(volatile)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn step(
                &self,
                me: NodeId,
                state: State<'_, Self>,
                input: Input<Self>,
                out: &mut Outbox<Self>,
            ) {
                let clock = state.clock;
                match (self, state.durable, state.volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => {
                        let input = match input {
                            Input::Message { from, message: AnyMessage::$name(message) } => {
                                Input::Message { from, message }
                            }
                            Input::Timeout(AnyTimer::$name(timer)) => Input::Timeout(timer),
                            Input::Request { id, command } => Input::Request { id, command },
                            Input::Order(order) => Input::Order(order),
                            _ => unreachable!("{NEVER_MIXED}"),
                        };
                        let mut inner = Outbox::default();
                        protocol.step(me, State { durable, volatile, clock }, input, &mut inner);
                        hand_on(inner, out, AnyMessage::$name, AnyTimer::$name);
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn first_contact(&self, client: ClientId) -> NodeId {
                match self { $(Self::$name(protocol) => protocol.first_contact(client)),* }
            }

            fn held(&self, durable: &AnyDurable, slot: Slot) -> Held {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.held(durable, slot)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn never_fails(&self, node: NodeId) -> bool {
                match self { $(Self::$name(protocol) => protocol.never_fails(node)),* }
            }

            fn takes_requests(&self, node: NodeId) -> bool {
                match self { $(Self::$name(protocol) => protocol.takes_requests(node)),* }
            }

            fn lying(&self) -> Self {
                match self { $(Self::$name(protocol) => Self::$name(protocol.lying())),* }
            }

            fn may_repeat(&self, command: Command) -> bool {
                match self { $(Self::$name(protocol) => protocol.may_repeat(command)),* }
            }

            fn stored(
                &self,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
                key: Key,
            ) -> Option<u32> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.stored(durable, volatile, key),)*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn could_go_on_without(&self, keepers: NodeSet) -> Option<NodeSet> {
                match self {
                    $(Self::$name(protocol) => protocol.could_go_on_without(keepers)),*
                }
            }

            fn unsound(&self, durable: &AnyDurable) -> Option<Say> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.unsound(durable)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn can_serve(&self, group: NodeSet) -> bool {
                match self { $(Self::$name(protocol) => protocol.can_serve(group)),* }
            }

            fn is_replica(&self, node: NodeId, key: Key) -> bool {
                match self { $(Self::$name(protocol) => protocol.is_replica(node, key)),* }
            }
        }

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl Teach for AnyProtocol {
            type Question = AnyQuestion;

            fn spec(&self) -> Spec {
                match self { $(Self::$name(protocol) => protocol.spec()),* }
            }

            fn labels(&self) -> &dyn DecisionLabels {
                match self { $(Self::$name(protocol) => protocol.labels()),* }
            }

            fn node(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
            ) -> Face<AnyQuestion> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.node(me, durable, volatile).map(AnyQuestion::$name),)*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn kept_by(&self, leader: &AnyDurable) -> Option<(NodeSet, u8)> {
                match (self, leader) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.kept_by(durable)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn term(&self, durable: &AnyDurable) -> Option<u64> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.term(durable),)*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn log(&self, durable: &AnyDurable, volatile: &AnyVolatile) -> Option<ShownLog> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.log(durable, volatile),)*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn works_on(&self, volatile: &AnyVolatile, request: RequestId) -> bool {
                match (self, volatile) {
                    $((Self::$name(protocol), AnyVolatile::$name(volatile)) => {
                        protocol.works_on(volatile, request)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn message(&self, message: &AnyMessage) -> Label {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.message(message)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn answer(&self, message: &AnyMessage, question: &AnyQuestion) -> Option<bool> {
                match (self, message, question) {
                    $((
                        Self::$name(protocol),
                        AnyMessage::$name(message),
                        AnyQuestion::$name(question),
                    ) => protocol.answer(message, question),)*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn question_of(&self, last: &Last) -> Option<AnyQuestion> {
                match self {
                    $(Self::$name(protocol) => protocol.question_of(last).map(AnyQuestion::$name)),*
                }
            }

            fn groups(&self, question: &AnyQuestion) -> Vec<NodeSet> {
                match (self, question) {
                    $((Self::$name(protocol), AnyQuestion::$name(question)) => {
                        protocol.groups(question)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn in_vain(&self, question: &AnyQuestion) -> Option<Say> {
                match (self, question) {
                    $((Self::$name(protocol), AnyQuestion::$name(question)) => {
                        protocol.in_vain(question)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn timer(&self, timer: AnyTimer) -> Say {
                match (self, timer) {
                    $((Self::$name(protocol), AnyTimer::$name(timer)) => {
                        protocol.timer(timer)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn election(&self, timer: AnyTimer) -> Option<Micros> {
                match (self, timer) {
                    $((Self::$name(protocol), AnyTimer::$name(timer)) => {
                        protocol.election(timer)
                    })*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }

            fn orders(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
                up: NodeSet,
            ) -> Vec<Order> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.orders(me, durable, volatile, up),)*
                    _ => unreachable!("{NEVER_MIXED}"),
                }
            }
        }
    };
}

all_as_one! {
    PrimaryVote(PrimaryVote),
    BallotlessVote(BallotlessVote),
    SinglePaxos(SinglePaxos),
    MultiPaxos(MultiPaxos),
    Register(Register),
    Raft(Raft),
    InSync(InSync),
    Primary(Primary),
    Zab(Zab),
    Pbft(Pbft),
    Broadcast(Broadcast),
    Chain(Chain),
    Lock(Lock),
    Queue(Queue),
    Own(Own),
}

impl AnyProtocol {
    /// Returns a node's view of the chain, if this protocol is a blockchain.
    pub fn chain_view<'a>(
        &'a self,
        id: NodeId,
        durable: &'a AnyDurable,
        volatile: &'a AnyVolatile,
    ) -> Option<impl ChainView + 'a> {
        match (self, durable, volatile) {
            (Self::Chain(protocol), AnyDurable::Chain(durable), AnyVolatile::Chain(volatile)) => {
                Some(NodeRef {
                    protocol,
                    id,
                    durable,
                    volatile,
                })
            }
            _ => None,
        }
    }

    /// Returns a node's position in the source code, if this protocol runs a user's program.
    pub fn source_view<'a>(
        &'a self,
        id: NodeId,
        durable: &'a AnyDurable,
        volatile: &'a AnyVolatile,
    ) -> Option<impl SourceView + 'a> {
        match (self, durable, volatile) {
            (Self::Own(protocol), AnyDurable::Own(durable), AnyVolatile::Own(volatile)) => {
                Some(NodeRef {
                    protocol,
                    id,
                    durable,
                    volatile,
                })
            }
            _ => None,
        }
    }
}

/// Moves the outputs of a concrete protocol into `out`, wrapping its messages and timers.
fn hand_on<P: Protocol>(
    inner: Outbox<P>,
    out: &mut Outbox<AnyProtocol>,
    message: fn(P::Message) -> AnyMessage,
    timer: fn(P::Timer) -> AnyTimer,
) {
    out.outputs
        .extend(inner.outputs.into_iter().map(|output| match output {
            Output::Send { to, message: inner } => Output::Send {
                to,
                message: message(inner),
            },
            Output::SetTimer { timer: inner, wait } => Output::SetTimer {
                timer: timer(inner),
                wait,
            },
            Output::CancelTimer(inner) => Output::CancelTimer(timer(inner)),
            Output::Persisted => Output::Persisted,
            Output::Answer { id, response } => Output::Answer { id, response },
            Output::Note(note) => Output::Note(note),
        }));
}
