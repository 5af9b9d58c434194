//! Runtime dispatch over all protocols, for callers that select a protocol from a scenario. The
//! model checker's models and the protocol tests use the concrete types directly.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId};
use quorate_protocol_api::doubt::KeyReport;
use quorate_protocol_api::extensions::{ChainView, DecisionLabels, SourceView};
use quorate_protocol_api::fields::{InspectorField, ListFields};
use quorate_protocol_api::inspect::{Inspect, LogTransfer, LogView, MessageReport, NodeReport};
use quorate_protocol_api::placement::{Access, KeyPlacement};
use quorate_protocol_api::replica_choice::ReplicaChoice;
use quorate_protocol_api::rules::DecisionPoint;
use quorate_protocol_api::tally::Tally;
use quorate_protocol_api::view_model::{Lease, ProtocolInfo};
use quorate_protocol_api::writes::{
    Deduplication, LocateWrites, WriteForm, WriteStorage, WriteVersion,
};
use quorate_protocol_api::{
    Capabilities, Input, InvariantViolation, Outbox, Property, PropertyId, Protocol, Slot,
    SlotContent, State,
};

const SAME_PROTOCOL: &str = "state and messages belong to the protocol of the run";

macro_rules! any_protocol {
    ($($name:ident($protocol:ty)),* $(,)?) => {
        /// An enum over all protocols that forwards [`Protocol`] and [`Inspect`] to the active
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

            fn properties(&self) -> Vec<Property> {
                match self { $(Self::$name(protocol) => protocol.properties()),* }
            }

            fn decision_points(&self) -> &'static [DecisionPoint] {
                match self { $(Self::$name(protocol) => protocol.decision_points()),* }
            }

            fn initial_durable(&self) -> AnyDurable {
                match self { $(Self::$name(protocol) => AnyDurable::$name(protocol.initial_durable())),* }
            }

            fn start(
                &self,
                me: NodeId,
                durable: &mut AnyDurable,
                is_restart: bool,
                out: &mut Outbox<Self>,
            ) -> AnyVolatile {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        let mut inner = out.lend_recorders();
                        let volatile = protocol.start(me, durable, is_restart, &mut inner);
                        out.absorb(inner, AnyMessage::$name, AnyTimer::$name);
                        AnyVolatile::$name(volatile)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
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
                            Input::Request { id, command, replicas } => {
                                Input::Request { id, command, replicas }
                            }
                            Input::Admin(command) => Input::Admin(command),
                            _ => unreachable!("{SAME_PROTOCOL}"),
                        };
                        let mut inner = out.lend_recorders();
                        protocol.step(me, State { durable, volatile, clock }, input, &mut inner);
                        out.absorb(inner, AnyMessage::$name, AnyTimer::$name);
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn default_node(&self, client: ClientId) -> NodeId {
                match self { $(Self::$name(protocol) => protocol.default_node(client)),* }
            }

            fn slot_content(&self, durable: &AnyDurable, slot: Slot) -> SlotContent {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.slot_content(durable, slot)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_external_service(&self, node: NodeId) -> bool {
                match self { $(Self::$name(protocol) => protocol.is_external_service(node)),* }
            }

            fn accepts_requests(&self, node: NodeId) -> bool {
                match self { $(Self::$name(protocol) => protocol.accepts_requests(node)),* }
            }

            fn byzantine_variant(&self) -> Self {
                match self { $(Self::$name(protocol) => Self::$name(protocol.byzantine_variant())),* }
            }

            fn is_retryable(&self, command: Command) -> bool {
                match self { $(Self::$name(protocol) => protocol.is_retryable(command)),* }
            }

            fn local_value(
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
                    ) => protocol.local_value(durable, volatile, key),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn applied_slots(&self, durable: &AnyDurable, volatile: &AnyVolatile) -> Option<Slot> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.applied_slots(durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_recovering(&self, durable: &AnyDurable) -> bool {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.is_recovering(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn quorum_disjoint_from(&self, holders: NodeSet) -> Option<NodeSet> {
                match self {
                    $(Self::$name(protocol) => protocol.quorum_disjoint_from(holders)),*
                }
            }

            fn deliveries(&self, durable: &AnyDurable) -> Vec<(Slot, Command)> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.deliveries(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_refusing(&self, durable: &AnyDurable) -> bool {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.is_refusing(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn key_report(&self, durable: &AnyDurable, key: Key) -> Option<KeyReport> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.key_report(durable, key),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn invariant_violation(&self, durable: &AnyDurable) -> Option<InvariantViolation> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.invariant_violation(durable)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_chosen_by(&self, acceptors: NodeSet) -> bool {
                match self { $(Self::$name(protocol) => protocol.is_chosen_by(acceptors)),* }
            }

            fn initial_voters(&self) -> NodeSet {
                match self { $(Self::$name(protocol) => protocol.initial_voters()),* }
            }

            fn can_serve(&self, group: NodeSet) -> bool {
                match self { $(Self::$name(protocol) => protocol.can_serve(group)),* }
            }

            fn is_quorum_at(
                &self,
                node: NodeId,
                durable: &AnyDurable,
                group: NodeSet,
                command: Command,
            ) -> bool {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.is_quorum_at(node, durable, group, command)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn replica_choice(&self, command: Command) -> Result<ReplicaChoice, LocalizedMsg> {
                match self { $(Self::$name(protocol) => protocol.replica_choice(command)),* }
            }

            fn is_replica(&self, node: NodeId, durable: &AnyDurable, key: Key) -> bool {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.is_replica(node, durable, key)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn can_expire(&self, volatile: &AnyVolatile, timer: AnyTimer) -> bool {
                match (self, volatile, timer) {
                    $((Self::$name(protocol), AnyVolatile::$name(volatile), AnyTimer::$name(timer)) => {
                        protocol.can_expire(volatile, timer)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn service_time(&self, node: NodeId, message: &AnyMessage) -> Micros {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.service_time(node, message)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn extra_delay(&self, from: NodeId, to: NodeId) -> Micros {
                match self { $(Self::$name(protocol) => protocol.extra_delay(from, to)),* }
            }
        }

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl LocateWrites for AnyProtocol {
            fn write_storage(&self) -> WriteStorage {
                match self { $(Self::$name(protocol) => protocol.write_storage()),* }
            }

            fn deduplication(&self) -> Deduplication {
                match self { $(Self::$name(protocol) => protocol.deduplication()),* }
            }

            fn merges_snapshots(&self) -> bool {
                match self { $(Self::$name(protocol) => protocol.merges_snapshots()),* }
            }

            fn find_in_node(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
                write: LogCommand,
            ) -> Option<WriteForm> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.find_in_node(me, durable, volatile, write),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn find_in_message(&self, message: &AnyMessage, write: LogCommand) -> Option<WriteForm> {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.find_in_message(message, write)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn can_recover(&self, slot: Slot, holders: NodeSet) -> bool {
                match self { $(Self::$name(protocol) => protocol.can_recover(slot, holders)),* }
            }

            fn may_propose_in(&self, durable: &AnyDurable, volatile: &AnyVolatile, slot: Slot) -> bool {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.may_propose_in(durable, volatile, slot),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn may_return_version(&self, nodes: NodeSet) -> bool {
                match self { $(Self::$name(protocol) => protocol.may_return_version(nodes)),* }
            }

            fn is_write_quorum(&self, coordinator: NodeId, holders: NodeSet) -> bool {
                match self {
                    $(Self::$name(protocol) => protocol.is_write_quorum(coordinator, holders)),*
                }
            }

            fn inherited_from(&self, durable: &AnyDurable, key: Key) -> Option<NodeId> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.inherited_from(durable, key)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn stored_version(&self, durable: &AnyDurable, key: Key) -> Option<WriteVersion> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.stored_version(durable, key)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }
        }

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl Inspect for AnyProtocol {
            fn info(&self) -> ProtocolInfo {
                match self { $(Self::$name(protocol) => protocol.info()),* }
            }

            fn labels(&self) -> &dyn DecisionLabels {
                match self { $(Self::$name(protocol) => protocol.labels()),* }
            }

            fn property_text(&self, id: PropertyId) -> Option<(TextKey, TextKey)> {
                match self { $(Self::$name(protocol) => protocol.property_text(id)),* }
            }

            fn describe_node(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
            ) -> NodeReport {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.describe_node(me, durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn undecided_vote(&self, durable: &AnyDurable) -> Option<(LogCommand, LocalizedMsg)> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.undecided_vote(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn promise(&self, durable: &AnyDurable) -> Option<LocalizedMsg> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.promise(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn term(&self, durable: &AnyDurable) -> Option<u64> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.term(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn voted_for(&self, durable: &AnyDurable) -> Option<NodeId> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => protocol.voted_for(durable),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn lease(&self, me: NodeId, durable: &AnyDurable, volatile: &AnyVolatile) -> Option<Lease> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.lease(me, durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn log_view(&self, durable: &AnyDurable, volatile: &AnyVolatile) -> Option<LogView> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.log_view(durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn chain_view<'a>(
                &'a self,
                me: NodeId,
                durable: &'a AnyDurable,
                volatile: &'a AnyVolatile,
            ) -> Option<Box<dyn ChainView + 'a>> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.chain_view(me, durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn source_view(&self, durable: &AnyDurable, volatile: &AnyVolatile) -> Option<SourceView> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.source_view(durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_processing(&self, volatile: &AnyVolatile, request: RequestId) -> bool {
                match (self, volatile) {
                    $((Self::$name(protocol), AnyVolatile::$name(volatile)) => {
                        protocol.is_processing(volatile, request)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn key_access(&self, group: NodeSet, key: Key) -> Option<Access> {
                match self { $(Self::$name(protocol) => protocol.key_access(group, key)),* }
            }

            fn key_placement(&self, durable: &AnyDurable, key: Key) -> Option<KeyPlacement> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.key_placement(durable, key)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn handed_over_keys(&self, message: &AnyMessage) -> Vec<Key> {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.handed_over_keys(message)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn describe_message(&self, message: &AnyMessage) -> MessageReport {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.describe_message(message)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn command_in(&self, message: &AnyMessage) -> Option<Command> {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.command_in(message)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn tally_title(&self, tally: &Tally) -> LocalizedMsg {
                match self { $(Self::$name(protocol) => protocol.tally_title(tally)),* }
            }

            fn rejection_reason(&self) -> Option<LocalizedMsg> {
                match self { $(Self::$name(protocol) => protocol.rejection_reason()),* }
            }

            fn timer_effect(&self, volatile: &AnyVolatile, timer: AnyTimer) -> Option<LocalizedMsg> {
                match (self, volatile, timer) {
                    $((Self::$name(protocol), AnyVolatile::$name(volatile), AnyTimer::$name(timer)) => {
                        protocol.timer_effect(volatile, timer)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn timer_label(&self, timer: AnyTimer) -> LocalizedMsg {
                match (self, timer) {
                    $((Self::$name(protocol), AnyTimer::$name(timer)) => {
                        protocol.timer_label(timer)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_lease_timer(&self, timer: AnyTimer) -> bool {
                match (self, timer) {
                    $((Self::$name(protocol), AnyTimer::$name(timer)) => {
                        protocol.is_lease_timer(timer)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn log_transfer(&self, message: &AnyMessage) -> Option<LogTransfer> {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.log_transfer(message)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn is_election_timer(&self, timer: AnyTimer) -> bool {
                match (self, timer) {
                    $((Self::$name(protocol), AnyTimer::$name(timer)) => {
                        protocol.is_election_timer(timer)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn max_election_timeout(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
                timer: AnyTimer,
            ) -> Option<Micros> {
                match (self, durable, volatile, timer) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                        AnyTimer::$name(timer),
                    ) => protocol.max_election_timeout(me, durable, volatile, timer),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn admin_commands(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
                running_nodes: NodeSet,
            ) -> Vec<AdminCommand> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.admin_commands(me, durable, volatile, running_nodes),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }
        }

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl ListFields for AnyProtocol {
            fn durable_fields(&self, me: NodeId, durable: &AnyDurable) -> Vec<InspectorField> {
                match (self, durable) {
                    $((Self::$name(protocol), AnyDurable::$name(durable)) => {
                        protocol.durable_fields(me, durable)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn volatile_fields(
                &self,
                me: NodeId,
                durable: &AnyDurable,
                volatile: &AnyVolatile,
            ) -> Vec<InspectorField> {
                match (self, durable, volatile) {
                    $((
                        Self::$name(protocol),
                        AnyDurable::$name(durable),
                        AnyVolatile::$name(volatile),
                    ) => protocol.volatile_fields(me, durable, volatile),)*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn message_fields(&self, from: NodeId, message: &AnyMessage) -> Vec<InspectorField> {
                match (self, message) {
                    $((Self::$name(protocol), AnyMessage::$name(message)) => {
                        protocol.message_fields(from, message)
                    })*
                    _ => unreachable!("{SAME_PROTOCOL}"),
                }
            }

            fn request_fields(&self, id: RequestId, command: Command) -> Vec<InspectorField> {
                match self { $(Self::$name(protocol) => protocol.request_fields(id, command)),* }
            }

            fn response_fields(
                &self,
                from: NodeId,
                id: RequestId,
                result: LocalizedMsg,
            ) -> Vec<InspectorField> {
                match self { $(Self::$name(protocol) => protocol.response_fields(from, id, result)),* }
            }
        }
    };
}

crate::registry::with_protocol_types!(any_protocol);
