//! Protocols whose type has been erased, so that code can run one without depending on its crate.

mod value;

use std::any::Any;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, Key, LogCommand, RequestId};

use crate::definition::ProtocolDefinition;
use crate::doubt::KeyReport;
use crate::extensions::{ChainView, DecisionLabels, SourceView};
use crate::fields::{InspectorField, ListFields};
use crate::inspect::{Inspect, LogTransfer, LogView, MessageReport, NodeReport};
use crate::param_reader::ParamReader;
use crate::params::ParamError;
use crate::placement::{Access, KeyPlacement};
use crate::replica_choice::ReplicaChoice;
use crate::rules::DecisionPoint;
use crate::tally::Tally;
use crate::view_model::{Lease, ProtocolInfo};
use crate::writes::{Deduplication, LocateWrites, WriteForm, WriteStorage, WriteVersion};
use crate::{
    Capabilities, Input, InvariantViolation, Outbox, Property, PropertyId, Protocol, Slot,
    SlotContent, State,
};
use value::Value;
pub use value::{DynTimer, DynValue, TimerCode};

/// A protocol that is added to the registry at run time.
pub struct DynDefinition {
    pub definition: ProtocolDefinition,
    /// Builds the protocol from a scenario's parameters.
    pub build: fn(&mut ParamReader<'_>) -> Result<DynProtocol, ParamError>,
}

/// A protocol that can be turned into a [`DynProtocol`].
pub trait Erasable: Protocol<Timer: TimerCode> + Inspect + ListFields + LocateWrites {}

impl<P: Protocol<Timer: TimerCode> + Inspect + ListFields + LocateWrites> Erasable for P {}

/// A protocol of any type, which behaves exactly like the original.
///
/// Its methods panic if given a state or message of a different protocol.
#[derive(Clone)]
pub struct DynProtocol(Rc<dyn Erased>);

impl DynProtocol {
    pub fn new(protocol: impl Erasable) -> DynProtocol {
        DynProtocol(Rc::new(Adapter(protocol)))
    }

    /// Returns the original protocol if it is a `P`.
    pub fn downcast_ref<P: Erasable>(&self) -> Option<&P> {
        let adapter: &dyn Any = &*self.0;
        adapter.downcast_ref().map(|Adapter(protocol)| protocol)
    }
}

impl PartialEq for DynProtocol {
    fn eq(&self, other: &DynProtocol) -> bool {
        (*self.0).equals(&*other.0)
    }
}

impl Eq for DynProtocol {}

impl Hash for DynProtocol {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (*self.0).hash_into(hasher);
    }
}

impl Debug for DynProtocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Implements [`Erased`] for a protocol, without making the names of its methods ambiguous.
#[derive(PartialEq, Eq, Hash, Debug)]
struct Adapter<P>(P);

/// The object-safe form of [`Erasable`]. The methods here create or modify states, and those of the
/// supertraits only read them.
trait Erased: Value + ErasedProtocol + ErasedInspect + ErasedListFields + ErasedLocateWrites {
    fn initial_durable(&self) -> DynValue;

    fn start(
        &self,
        me: NodeId,
        durable: &mut DynValue,
        is_restart: bool,
        out: &mut Outbox<DynProtocol>,
    ) -> DynValue;

    fn step(
        &self,
        me: NodeId,
        state: State<'_, DynProtocol>,
        input: Input<DynProtocol>,
        out: &mut Outbox<DynProtocol>,
    );

    fn byzantine_variant(&self) -> DynProtocol;
}

impl<P: Erasable> Erased for Adapter<P> {
    fn initial_durable(&self) -> DynValue {
        DynValue::new(self.0.initial_durable())
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut DynValue,
        is_restart: bool,
        out: &mut Outbox<DynProtocol>,
    ) -> DynValue {
        let mut inner = out.lend_recorders();
        let volatile = self.0.start(me, durable.get_mut(), is_restart, &mut inner);
        out.absorb(inner, DynValue::new, DynTimer::new);
        DynValue::new(volatile)
    }

    fn step(
        &self,
        me: NodeId,
        state: State<'_, DynProtocol>,
        input: Input<DynProtocol>,
        out: &mut Outbox<DynProtocol>,
    ) {
        let state = State {
            durable: state.durable.get_mut(),
            volatile: state.volatile.get_mut(),
            clock: state.clock,
        };
        let input = match input {
            Input::Message { from, message } => Input::Message {
                from,
                message: message.into_inner(),
            },
            Input::Request {
                id,
                command,
                replicas,
            } => Input::Request {
                id,
                command,
                replicas,
            },
            Input::Timeout(timer) => Input::Timeout(timer.get()),
            Input::Admin(command) => Input::Admin(command),
        };
        let mut inner = out.lend_recorders();
        self.0.step(me, state, input, &mut inner);
        out.absorb(inner, DynValue::new, DynTimer::new);
    }

    fn byzantine_variant(&self) -> DynProtocol {
        DynProtocol::new(self.0.byzantine_variant())
    }
}

/// Implements a trait for [`DynProtocol`] by way of an object-safe trait with the listed methods.
/// An argument marked `=> get` is converted back to its original type. The items after `with` are
/// added to the implementation as they are.
macro_rules! forward {
    (
        impl $trait:ident via $erased:ident {$(
            fn $name:ident $(<$life:lifetime>)? ($($arg:ident: $type:ty $(=> $get:ident)?),*)
                -> $result:ty;
        )*}
        $(with { $($items:tt)* })?
    ) => {
        trait $erased {
            $(fn $name $(<$life>)? (&$($life)? self, $($arg: $type),*) -> $result;)*
        }

        impl<P: Erasable> $erased for Adapter<P> {
            $(fn $name $(<$life>)? (&$($life)? self, $($arg: $type),*) -> $result {
                self.0.$name($($arg $(.$get())?),*)
            })*
        }

        // A method that is not forwarded would silently use the trait's default.
        #[deny(clippy::missing_trait_methods)]
        impl $trait for DynProtocol {
            $($($items)*)?

            $(fn $name $(<$life>)? (&$($life)? self, $($arg: $type),*) -> $result {
                self.0.$name($($arg),*)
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
        fn can_expire(volatile: &DynValue => get, timer: DynTimer => get) -> bool;
        fn service_time(node: NodeId, message: &DynValue => get) -> Micros;
        fn extra_delay(from: NodeId, to: NodeId) -> Micros;
        fn local_value(durable: &DynValue => get, volatile: &DynValue => get, key: Key)
            -> Option<u32>;
        fn applied_slots(durable: &DynValue => get, volatile: &DynValue => get) -> Option<Slot>;
        fn is_replica(node: NodeId, durable: &DynValue => get, key: Key) -> bool;
        fn replica_choice(command: Command) -> Result<ReplicaChoice, LocalizedMsg>;
        fn deliveries(durable: &DynValue => get) -> Vec<(Slot, Command)>;
        fn is_refusing(durable: &DynValue => get) -> bool;
        fn key_report(durable: &DynValue => get, key: Key) -> Option<KeyReport>;
        fn invariant_violation(durable: &DynValue => get) -> Option<InvariantViolation>;
        fn quorum_disjoint_from(holders: NodeSet) -> Option<NodeSet>;
        fn is_recovering(durable: &DynValue => get) -> bool;
        fn is_chosen_by(acceptors: NodeSet) -> bool;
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
            self.0.initial_durable()
        }

        fn start(
            &self,
            me: NodeId,
            durable: &mut DynValue,
            is_restart: bool,
            out: &mut Outbox<Self>,
        ) -> DynValue {
            self.0.start(me, durable, is_restart, out)
        }

        fn step(
            &self,
            me: NodeId,
            state: State<'_, Self>,
            input: Input<Self>,
            out: &mut Outbox<Self>,
        ) {
            self.0.step(me, state, input, out);
        }

        fn byzantine_variant(&self) -> Self {
            self.0.byzantine_variant()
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
        fn lease(me: NodeId, durable: &DynValue => get, volatile: &DynValue => get) -> Option<Lease>;
        fn log_view(durable: &DynValue => get, volatile: &DynValue => get) -> Option<LogView>;
        fn undecided_vote(durable: &DynValue => get) -> Option<(LogCommand, LocalizedMsg)>;
        fn promise(durable: &DynValue => get) -> Option<LocalizedMsg>;
        fn chain_view<'a>(me: NodeId, durable: &'a DynValue => get, volatile: &'a DynValue => get)
            -> Option<Box<dyn ChainView + 'a>>;
        fn source_view(durable: &DynValue => get, volatile: &DynValue => get) -> Option<SourceView>;
        fn is_processing(volatile: &DynValue => get, request: RequestId) -> bool;
        fn key_access(group: NodeSet, key: Key) -> Option<Access>;
        fn key_placement(durable: &DynValue => get, key: Key) -> Option<KeyPlacement>;
        fn handed_over_keys(message: &DynValue => get) -> Vec<Key>;
        fn describe_message(message: &DynValue => get) -> MessageReport;
        fn command_in(message: &DynValue => get) -> Option<Command>;
        fn tally_title(tally: &Tally) -> LocalizedMsg;
        fn rejection_reason() -> Option<LocalizedMsg>;
        fn timer_label(timer: DynTimer => get) -> LocalizedMsg;
        fn timer_effect(volatile: &DynValue => get, timer: DynTimer => get) -> Option<LocalizedMsg>;
        fn is_lease_timer(timer: DynTimer => get) -> bool;
        fn log_transfer(message: &DynValue => get) -> Option<LogTransfer>;
        fn is_election_timer(timer: DynTimer => get) -> bool;
        fn max_election_timeout(
            me: NodeId,
            durable: &DynValue => get,
            volatile: &DynValue => get,
            timer: DynTimer => get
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
        fn find_in_node(
            me: NodeId,
            durable: &DynValue => get,
            volatile: &DynValue => get,
            write: LogCommand
        ) -> Option<WriteForm>;
        fn find_in_message(message: &DynValue => get, write: LogCommand) -> Option<WriteForm>;
        fn can_recover(slot: Slot, holders: NodeSet) -> bool;
        fn may_propose_in(durable: &DynValue => get, volatile: &DynValue => get, slot: Slot) -> bool;
        fn stored_version(durable: &DynValue => get, key: Key) -> Option<WriteVersion>;
        fn may_return_version(nodes: NodeSet) -> bool;
        fn is_write_quorum(coordinator: NodeId, holders: NodeSet) -> bool;
        fn inherited_from(durable: &DynValue => get, key: Key) -> Option<NodeId>;
    }
}
