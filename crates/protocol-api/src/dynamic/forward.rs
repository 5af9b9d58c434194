//! The list of the methods that a [`DynProtocol`] passes on to the original protocol.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId};

use super::{Adapter, DynProtocol, DynTimer, DynValue, Erasable};
use crate::doubt::KeyReport;
use crate::extensions::{
    AcceptorState, Acceptors, Blockchain, Broadcasts, ChainView, Extensions, Leadership, Leases,
    OpenVotes, Refusals, ReplicaSets, SourceView, Timing, UserProgram, Versions,
};
use crate::fields::{InspectorField, ListFields};
use crate::inspect::{Inspect, LogTransfer, LogView, MessageReport, NodeReport};
use crate::labels::DecisionLabels;
use crate::placement::{Access, KeyPlacement};
use crate::replica_choice::ReplicaChoice;
use crate::rules::DecisionPoint;
use crate::tally::Tally;
use crate::view_model::{Lease, ProtocolInfo};
use crate::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage, WriteVersion};
use crate::{
    Capabilities, Input, Invariant, InvariantViolation, Outbox, Property, PropertyId, Protocol,
    Slot, SlotContent, State,
};

/// Implements a trait for [`DynProtocol`] by way of an object-safe trait with the listed methods.
/// An argument marked `=> get` is converted back to its original type. The items after `with` are
/// added to the implementation as they are.
macro_rules! forward {
    (
        impl $trait:ident via $erased:ident {$(
            fn $name:ident($($arg:ident: $type:ty $(=> $get:ident)?),*)
                -> $result:ty;
        )*}
        $(with { $($items:tt)* })?
    ) => {
        pub(super) trait $erased {
            $(fn $name(&self, $($arg: $type),*) -> $result;)*
        }

        impl<P: Erasable> $erased for Adapter<P> {
            $(fn $name(&self, $($arg: $type),*) -> $result {
                self.0.$name($($arg $(.$get())?),*)
            })*
        }

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl $trait for DynProtocol {
            $($($items)*)?

            $(fn $name(&self, $($arg: $type),*) -> $result {
                self.erased.$name($($arg),*)
            })*
        }
    };
}

forward! {
    impl Protocol via ErasedProtocol {
        fn size() -> u8;
        fn capabilities() -> Capabilities;
        fn properties() -> Vec<Property>;
        fn decision_points() -> &'static [DecisionPoint];
        fn default_node(client: ClientId) -> NodeId;
        fn slot_content(durable: &DynValue => get, slot: Slot) -> SlotContent;
        fn is_external_service(node: NodeId) -> bool;
        fn accepts_requests(node: NodeId) -> bool;
        fn is_retryable(command: Command) -> bool;
        fn local_value(durable: &DynValue => get, volatile: &DynValue => get, key: Key)
            -> Option<u32>;
        fn applied_slots(durable: &DynValue => get, volatile: &DynValue => get) -> Option<Slot>;
        fn is_replica(node: NodeId, durable: &DynValue => get, key: Key) -> bool;
        fn invariant_violation(durable: &DynValue => get) -> Option<InvariantViolation>;
        fn quorum_disjoint_from(holders: NodeSet) -> Option<NodeSet>;
        fn is_recovering(durable: &DynValue => get) -> bool;
        fn initial_voters() -> NodeSet;
        fn can_serve(group: NodeSet) -> bool;
        fn is_quorum_at(node: NodeId, durable: &DynValue => get, group: NodeSet, command: Command)
            -> bool;
    }
    with {
        type Durable = DynValue;
        type Volatile = DynValue;
        type Message = DynValue;
        type Timer = DynTimer;

        fn initial_durable(&self) -> DynValue {
            self.erased.initial_durable()
        }

        fn start(
            &self,
            me: NodeId,
            durable: &mut DynValue,
            is_restart: bool,
            out: &mut Outbox<Self>,
        ) -> DynValue {
            self.run(|| self.erased.start(me, durable, is_restart, out))
        }

        fn step(
            &self,
            me: NodeId,
            state: State<'_, Self>,
            input: Input<Self>,
            out: &mut Outbox<Self>,
        ) {
            self.run(|| self.erased.step(me, state, input, out));
        }

        fn invariants(&self) -> Vec<Invariant<Self>> {
            self.erased.invariants()
        }

        fn byzantine_variant(&self) -> Self {
            DynProtocol {
                name_in_panics: self.name_in_panics,
                ..self.erased.byzantine_variant()
            }
        }

        fn extensions(&self) -> Extensions<'_, Self> {
            self.erased.extensions()
        }
    }
}

forward! {
    impl Inspect via ErasedInspect {
        fn info() -> ProtocolInfo;
        fn labels() -> &dyn DecisionLabels;
        fn property_text(id: PropertyId) -> Option<(TextKey, TextKey)>;
        fn describe_node(me: NodeId, durable: &DynValue => get, volatile: &DynValue => get)
            -> NodeReport;
        fn term(durable: &DynValue => get) -> Option<u64>;
        fn voted_for(durable: &DynValue => get) -> Option<NodeId>;
        fn log_view(durable: &DynValue => get, volatile: &DynValue => get) -> Option<LogView>;
        fn undecided_vote(durable: &DynValue => get) -> Option<(LogCommand, LocalizedMsg)>;
        fn is_processing(volatile: &DynValue => get, request: RequestId) -> bool;
        fn describe_message(message: &DynValue => get) -> MessageReport;
        fn command_in(message: &DynValue => get) -> Option<Command>;
        fn tally_title(tally: &Tally) -> LocalizedMsg;
        fn rejection_reason() -> Option<LocalizedMsg>;
        fn timer_label(timer: &DynTimer => get) -> LocalizedMsg;
        fn timer_effect(volatile: &DynValue => get, timer: &DynTimer => get) -> Option<LocalizedMsg>;
        fn log_transfer(message: &DynValue => get) -> Option<LogTransfer>;
        fn is_election_timer(timer: &DynTimer => get) -> bool;
        fn max_election_timeout(
            me: NodeId,
            durable: &DynValue => get,
            volatile: &DynValue => get,
            timer: &DynTimer => get
        ) -> Option<Micros>;
        fn admin_commands(
            me: NodeId,
            durable: &DynValue => get,
            volatile: &DynValue => get,
            running_nodes: NodeSet
        ) -> Vec<AdminCommand>;
    }
}

forward! {
    impl ListFields via ErasedListFields {
        fn durable_fields(me: NodeId, durable: &DynValue => get) -> Vec<InspectorField>;
        fn volatile_fields(me: NodeId, durable: &DynValue => get, volatile: &DynValue => get)
            -> Vec<InspectorField>;
        fn message_fields(from: NodeId, message: &DynValue => get) -> Vec<InspectorField>;
        fn request_fields(id: RequestId, command: Command) -> Vec<InspectorField>;
        fn response_fields(from: NodeId, id: RequestId, result: LocalizedMsg)
            -> Vec<InspectorField>;
    }
}

forward! {
    impl LocateWrites via ErasedLocateWrites {
        fn write_storage() -> WriteStorage;
        fn deduplication() -> Deduplication;
        fn merges_snapshots() -> bool;
        fn resubmits_committed_writes() -> bool;
        fn find_in_node(
            me: NodeId,
            durable: &DynValue => get,
            volatile: &DynValue => get,
            write: LogCommand
        ) -> Option<WriteForm>;
        fn find_in_message(message: &DynValue => get, write: LogCommand) -> Option<WriteForm>;
    }
}

/// Like [`forward!`], for a trait in the given field of [`Extensions`]. It is object-safe already.
macro_rules! forward_extension {
    ($(
        impl $trait:ident in $field:ident {$(
            fn $name:ident $(<$life:lifetime>)? ($($arg:ident: $type:ty $(=> $get:ident)?),*)
                -> $result:ty;
        )*}
    )*) => {$(
        #[deny(clippy::missing_trait_methods)]
        impl<P: Erasable> $trait<DynProtocol> for Adapter<P> {
            $(fn $name $(<$life>)? (&$($life)? self, $($arg: $type),*) -> $result {
                let extension = self.0.extensions().$field;
                extension.expect(IS_LISTED).$name($($arg $(.$get())?),*)
            })*
        }
    )*};
}

const IS_LISTED: &str = "an adapter offers only the extensions of its protocol";

forward_extension! {
    impl Acceptors in acceptors {
        fn is_chosen_by(acceptors: NodeSet) -> bool;
        fn acceptor_state(durable: &DynValue => get) -> AcceptorState;
    }
    impl Blockchain in blockchain {
        fn chain_view<'a>(me: NodeId, durable: &'a DynValue => get, volatile: &'a DynValue => get)
            -> Box<dyn ChainView + 'a>;
        fn confirmation_depth() -> Option<u8>;
        fn attacker() -> Option<NodeId>;
    }
    impl Broadcasts in broadcasts {
        fn deliveries(durable: &DynValue => get) -> Vec<(Slot, Command)>;
    }
    impl Leadership in leadership {
        fn is_leader(me: NodeId, durable: &DynValue => get, volatile: &DynValue => get) -> bool;
        fn elects_on_demand() -> bool;
    }
    impl Leases in leases {
        fn lease(me: NodeId, durable: &DynValue => get, volatile: &DynValue => get) -> Option<Lease>;
        fn is_lease_timer(timer: &DynTimer => get) -> bool;
    }
    impl OpenVotes in open_votes {
        fn key_report(durable: &DynValue => get, key: Key) -> Option<KeyReport>;
        fn can_recover(slot: Slot, holders: NodeSet) -> bool;
        fn may_propose_in(durable: &DynValue => get, volatile: &DynValue => get, slot: Slot) -> bool;
    }
    impl UserProgram in program {
        fn source_view(durable: &DynValue => get, volatile: &DynValue => get) -> SourceView;
    }
    impl Refusals in refusals {
        fn is_refusing(durable: &DynValue => get) -> bool;
        fn needs_yes_votes(command: Command) -> bool;
    }
    impl ReplicaSets in replica_sets {
        fn key_placement(durable: &DynValue => get, key: Key) -> KeyPlacement;
        fn key_access(group: NodeSet, key: Key) -> Option<Access>;
        fn replica_choice(command: Command) -> Result<ReplicaChoice, LocalizedMsg>;
        fn handed_over_keys(message: &DynValue => get) -> Vec<Key>;
    }
    impl Timing in timing {
        fn service_time(node: NodeId, message: &DynValue => get) -> Micros;
        fn extra_delay(from: NodeId, to: NodeId) -> Micros;
        fn can_expire(volatile: &DynValue => get, timer: &DynTimer => get) -> bool;
    }
    impl Versions in versions {
        fn stored_version(durable: &DynValue => get, key: Key) -> Option<WriteVersion>;
        fn may_return_version(nodes: NodeSet) -> bool;
        fn is_write_quorum(coordinator: NodeId, holders: NodeSet) -> bool;
        fn inherited_from(durable: &DynValue => get, key: Key) -> Option<NodeId>;
    }
}
