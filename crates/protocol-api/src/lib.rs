//! The interface between a protocol and the code that simulates, checks and displays it.
//!
//! A [`Protocol`] maps a node's state and one [`Input`] (a message, client request, timeout or
//! admin command) to a new state and a list of [`Output`]s. It never sends, sleeps, samples random
//! numbers or writes to disk itself. A [`host::Host`] performs the outputs, so the simulator, the
//! model checker and the tests all run the same protocol code.
//!
//! # Writing a protocol
//!
//! Import the [`prelude`], and implement four traits:
//!
//! | Trait | Purpose | Required methods |
//! |---|---|---|
//! | [`Protocol`] | What nodes do, and what they guarantee | Eight |
//! | [`Inspect`](inspect::Inspect) | What the stage calls nodes, messages and timers | `info` |
//! | [`ListFields`](fields::ListFields) | The variables that the inspector lists | None |
//! | [`LocateWrites`](writes::LocateWrites) | Telling a lost write from a pending one | None |
//!
//! Then name the protocol in a [`ProtocolDefinition`](definition::ProtocolDefinition), and pass that
//! to `quorate_run::registry::install`.
//!
//! In this example, the first node stores all values, and the others send their clients to it.
//!
//! ```
//! use std::collections::BTreeMap;
//!
//! use quorate_protocol_api::prelude::*;
//!
//! const SERVER: NodeId = NodeId(0);
//!
//! #[derive(Clone, PartialEq, Eq, Hash, Debug)]
//! struct SingleServer {
//!     nodes: u8,
//! }
//!
//! impl Protocol for SingleServer {
//!     type Durable = BTreeMap<Key, u32>;
//!     type Volatile = ();
//!     type Message = ();
//!     type Timer = ();
//!
//!     fn size(&self) -> u8 {
//!         self.nodes
//!     }
//!
//!     fn properties(&self) -> Vec<Property> {
//!         vec![PropertyId::Linearizable.guaranteed()]
//!     }
//!
//!     fn can_serve(&self, group: NodeSet) -> bool {
//!         group.contains(SERVER)
//!     }
//!
//!     fn initial_durable(&self) -> Self::Durable {
//!         BTreeMap::new()
//!     }
//!
//!     fn start(&self, _: NodeId, _: &mut Self::Durable, _: bool, _: &mut Outbox<Self>) {}
//!
//!     fn step(&self, me: NodeId, state: State<Self>, input: Input<Self>, out: &mut Outbox<Self>) {
//!         let Input::Request { id, command, .. } = input else {
//!             return;
//!         };
//!         let response = match command {
//!             _ if me != SERVER => Response::Redirect(SERVER),
//!             Command::Read { key } => Response::Done {
//!                 value: state.durable.get(&key).copied(),
//!             },
//!             Command::Write { key, value } => {
//!                 state.durable.insert(key, value);
//!                 out.emit(ProtocolEvent::WriteCommitted { command });
//!                 Response::Done { value: None }
//!             }
//!             _ => Response::Failed,
//!         };
//!         out.respond(id, response);
//!     }
//!
//!     fn local_value(&self, durable: &Self::Durable, _: &(), key: Key) -> Option<u32> {
//!         durable.get(&key).copied()
//!     }
//!
//!     fn slot_content(&self, _: &Self::Durable, _: Slot) -> SlotContent {
//!         SlotContent::Empty
//!     }
//!
//!     // The server cannot tell a retry from a new write, and would apply it twice.
//!     fn is_retryable(&self, command: Command) -> bool {
//!         !command.is_write()
//!     }
//! }
//!
//! impl Inspect for SingleServer {
//!     fn info(&self) -> ProtocolInfo {
//!         ProtocolInfo::new(self, &DEFINITION, text!("Node 1 stores everything."))
//!     }
//! }
//!
//! impl ListFields for SingleServer {}
//! impl LocateWrites for SingleServer {}
//!
//! const DEFINITION: ProtocolDefinition =
//!     ProtocolDefinition::new("single_server", text!("Single server", "单服务器"), build);
//!
//! fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
//!     let nodes = reader.node_count(NODES, 1..=9, 3)?;
//!     Ok(DynProtocol::new(SingleServer { nodes }))
//! }
//! #
//! # // A value on the server is safe from the other two nodes, although they are a majority.
//! # let protocol = DynProtocol::new(SingleServer { nodes: 3 });
//! # assert_eq!(protocol.quorum_disjoint_from(NodeSet::all(1)), None);
//! ```
//!
//! Text is a [`text!`](quorate_core::text) in one language or two, or a
//! [`LocalizedMsg::plain`](quorate_core::localized::LocalizedMsg::plain) if it is computed. The macros of
//! this crate, such as [`param!`], refer to Quorate's own catalog, and so serve only built-in protocols.
//!
//! # Going further
//!
//! | To get | Use |
//! |---|---|
//! | Checks of agreement and durability | [`ProtocolEvent::Stored`], [`ProtocolEvent::Decided`] and [`Protocol::slot_content`] |
//! | A check of your own on the states of all nodes | [`Invariant`] |
//! | A flowchart | [`tally`] |
//! | Colors and labels for messages | [`Inspect::describe_message`](inspect::Inspect::describe_message) |
//! | Parameters, and bugs that can be switched on | [`ParamReader`](param_reader::ParamReader) |
//! | Majorities and other quorum systems | [`quorum`] and [`intersection`] |
//! | A log, or a state machine that deduplicates requests | `quorate_protocols::common` |
//! | Conditions that a run can show and override | [`rules`] |
//! | Leases, versions, sharding and other rare mechanisms | [`extensions`] |
//!
//! # Terms
//!
//! - A *step* is the handling of one input by one node.
//! - A *slot* is a zero-based position in the sequence of decisions, such as a log index.
//! - *Durable* state is saved at the end of each step, and survives a restart. *Volatile* state does not.

pub mod budget;
mod capabilities;
mod debug_text;
pub mod definition;
pub mod doubt;
pub mod dynamic;
pub mod extensions;
pub mod fact;
pub mod fields;
pub mod host;
pub mod initial_state;
pub mod inspect;
pub mod intersection;
mod invariant;
pub mod labels;
pub mod param_reader;
pub mod params;
pub mod placement;
pub mod prelude;
mod property;
mod protocol;
pub mod quorum;
pub mod replica_choice;
pub mod rules;
mod step;
pub mod tally;
pub mod view_model;
pub mod writes;

pub use capabilities::{AttemptTimeout, AttemptTiming, Capabilities};
pub use invariant::{Invariant, NodeState, all_properties};
pub use property::{InvariantViolation, Property, PropertyId, PropertyKind, UnknownPropertyError};
pub use protocol::{Protocol, Slot, SlotContent};
pub use step::{Input, MessageBody, Outbox, Output, ProtocolEvent, State, TimerDuration};
