//! A user-defined protocol, written in a subset of Python and run by the
//! [bytecode interpreter](crate::vm).
//!
//! Every node runs the same program. Everything reachable from `self.disk` is durable, and all
//! other state is lost on restart. Client commands invoke the methods `write`, `read`, `swap` and
//! `append`, and method calls between nodes become messages. A method that waits for replies is
//! suspended as plain data, so the model checker can clone and hash it like any other protocol
//! state.
//!
//! Quorum rules and failure assumptions are up to the program. Membership is fixed.

mod fields;
mod glossary;
mod inspect;
mod source;
mod tally;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::msg;
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::extensions::{Extensions, Timing};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::{
    AttemptTimeout, AttemptTiming, Capabilities, Input, InvariantViolation, Outbox, Property,
    PropertyId, Protocol, ProtocolEvent, Slot, SlotContent, State, TimerDuration,
};

use crate::ast::{SourceOffset, Symbol};
use crate::error::ErrorCategory;
use crate::value::{Obj, Packet, Replies, Val, display_string, repr, str_value};
use crate::vm::{
    Caller as RemoteCaller, DurableState, RuntimeError, Timer, Vm, VmOutput, VolatileState,
};
pub use inspect::DEFINITION;
pub use source::SharedProgram;

/// The id of this protocol in scenario files.
pub const PROTOCOL_ID: &str = "python";

/// A protocol written in Python by the user, and the configuration of the cluster that runs it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ScriptedProtocol {
    pub nodes: u8,
    /// Clients retry an unanswered write at another node.
    pub retry_writes: bool,
    /// Keys are write-once: acknowledging a write counts as deciding its value, which is checked
    /// for agreement.
    pub write_once: bool,
    pub program: SharedProgram,
    pub glossary: glossary::Glossary,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    /// The part of the Python VM's state that is lost on restart.
    pub memory: VolatileState,
    /// The client requests in progress at this node.
    pub requests: Vec<(RequestId, Command)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A remote method call.
    Call {
        call_id: u32,
        method: Symbol,
        payload: Packet,
    },
    /// The return value of a remote call.
    Reply { call_id: u32, payload: Packet },
}

/// Returns the name of the method that handles a command.
fn method_for(command: Command) -> &'static str {
    match command {
        Command::Write { .. } => "write",
        Command::Read { .. } => "read",
        Command::CompareAndSwap { .. } => "swap",
        Command::Append { .. } => "append",
        Command::Noop | Command::Reconfigure { .. } | Command::Opaque { .. } => "",
    }
}

/// Returns the call with which a command reaches the program, such as `write('x', 4)`.
pub fn call_text(command: Command) -> String {
    let arguments: Vec<String> = arguments(command).iter().map(repr).collect();
    format!("{}({})", method_for(command), arguments.join(", "))
}

/// Returns the method's arguments: the key and the command's operands.
fn arguments(command: Command) -> Vec<Val> {
    let to_val = |n: u32| Val::Int(n.into());
    let mut arguments = match command {
        Command::Write { value, .. } => vec![to_val(value)],
        Command::Append { digit, .. } => vec![to_val(digit)],
        Command::CompareAndSwap { from, to, .. } => {
            vec![from.map_or(Val::None, to_val), to_val(to)]
        }
        Command::Read { .. }
        | Command::Noop
        | Command::Reconfigure { .. }
        | Command::Opaque { .. } => Vec::new(),
    };
    let key = command
        .key()
        .map(|key| str_value(&key.letter().to_string()));
    arguments.splice(0..0, key);
    arguments
}

/// Converts a method's return value into a client response.
fn to_response(command: Command, returned: &Val) -> Response {
    match (command, returned) {
        (_, Val::Node(node)) => Response::Redirect(NodeId(*node)),
        (_, Val::Busy) => Response::Busy,
        (Command::Read { .. }, Val::None) => Response::Done { value: None },
        (Command::Read { .. }, Val::Int(n)) => match u32::try_from(*n) {
            Ok(value) => Response::Done { value: Some(value) },
            Err(_) => Response::Indeterminate,
        },
        (Command::CompareAndSwap { .. }, Val::Bool(succeeded)) => Response::Swapped {
            succeeded: *succeeded,
        },
        (Command::Write { .. } | Command::Append { .. }, Val::Bool(true)) => {
            Response::Done { value: None }
        }
        (_, Val::Bool(false)) => Response::Failed,
        _ => Response::Indeterminate,
    }
}

impl Protocol for ScriptedProtocol {
    type Durable = DurableState;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn properties(&self) -> Vec<Property> {
        let has_method = |name| self.program.method_named(name).is_some();
        let properties = [
            (
                ["write", "swap", "append"].into_iter().any(has_method),
                PropertyId::Linearizable,
            ),
            (
                self.program.uses_builtin("lead"),
                PropertyId::ElectionSafety,
            ),
            (
                self.write_once || self.program.uses_builtin("decide"),
                PropertyId::Agreement,
            ),
            (true, PropertyId::NoProgramFailure),
            (true, PropertyId::RequestsAnswered),
        ];
        let applicable = properties.into_iter().filter(|(applies, _)| *applies);
        applicable.map(|(_, id)| id.guaranteed()).collect()
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            accepts_writes: self.program.method_named("write").is_some(),
            // A program's own timeouts are unknown. It gets the client's round trip, and one to other nodes.
            attempt: Some(AttemptTiming {
                round_trips: 2,
                timeout: AttemptTimeout::Client,
            }),
            ..Capabilities::default()
        }
    }

    fn extensions(&self) -> Extensions<'_, Self> {
        Extensions {
            program: Some(self),
            timing: Some(self),
            ..Extensions::NONE
        }
    }

    fn initial_durable(&self) -> DurableState {
        DurableState::default()
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut DurableState,
        _is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut volatile = Volatile::default();
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        let mut cx = StepContext {
            config: self,
            me,
            state,
            out,
        };
        cx.start();
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut cx = StepContext {
            config: self,
            me,
            state,
            out,
        };
        cx.step(input);
    }

    fn default_node(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    /// There are no log slots. The program reports its decisions explicitly.
    fn slot_content(&self, _: &DurableState, _: Slot) -> SlotContent {
        SlotContent::Empty
    }

    /// The quorums of an arbitrary program are unknown.
    fn quorum_disjoint_from(&self, _: NodeSet) -> Option<NodeSet> {
        None
    }

    fn local_value(&self, durable: &DurableState, _: &Volatile, key: Key) -> Option<u32> {
        let Some(Obj::Dict(pairs, _)) = durable.heap.first() else {
            return None;
        };
        let letter = key.letter().to_string();
        let is_key = |val: &Val| matches!(val, Val::Str(text) if **text == *letter);
        let as_u32 = |val: &Val| match val {
            Val::Int(n) => u32::try_from(*n).ok(),
            _ => None,
        };
        match pairs.iter().find(|(key, _)| is_key(key))? {
            (_, Val::Tuple(parts)) => {
                // Use the value's position in the tuple if the compiler inferred it. Otherwise take
                // the last element, since `(version, value)` is the usual layout.
                let value_position = self
                    .program
                    .value_position
                    .filter(|(arity, _)| *arity == parts.len());
                let value = value_position.map_or(parts.last(), |(_, index)| parts.get(index));
                value.and_then(as_u32)
            }
            (_, value) => as_u32(value),
        }
    }

    fn invariant_violation(&self, durable: &DurableState) -> Option<InvariantViolation> {
        let error = durable.error.as_ref()?;
        let (line, _) = self.program.line_column(error.offset.0);
        Some(InvariantViolation::ProgramFailure {
            line: line as u32,
            is_assertion: error.category == ErrorCategory::Assertion,
            reason: error.message.clone(),
        })
    }

    fn is_retryable(&self, command: Command) -> bool {
        self.retry_writes || matches!(command, Command::Read { .. })
    }

    /// A program does not declare its quorums. It must answer while a majority is connected.
    fn can_serve(&self, group: NodeSet) -> bool {
        group.len() >= majority(self.nodes)
    }
}

impl Timing for ScriptedProtocol {
    fn can_expire(&self, volatile: &Volatile, timer: &Timer) -> bool {
        let mut timers = volatile.memory.timers.iter();
        timers.all(|pending| pending.timer != *timer || pending.fires_after.is_empty())
    }
}

/// Everything that a handler needs during one step.
struct StepContext<'a> {
    config: &'a ScriptedProtocol,
    me: NodeId,
    state: State<'a, ScriptedProtocol>,
    out: &'a mut Outbox<ScriptedProtocol>,
}

impl StepContext<'_> {
    fn start(&mut self) {
        let was_error_free = self.state.durable.error.is_none();
        let program = &self.config.program;
        let vm = Vm::start(program, self.me.0, self.config.nodes, self.state.durable);
        self.finish(vm, &[], was_error_free);
    }

    fn step(&mut self, input: Input<ScriptedProtocol>) {
        match input {
            Input::Request { id, command, .. } => self.on_request(id, command),
            Input::Message { from, message } => self.run(|vm| match message {
                Message::Call {
                    call_id,
                    method,
                    payload,
                } => {
                    vm.call(method, payload, RemoteCaller::Node(from.0, call_id));
                }
                Message::Reply { call_id, payload } => vm.on_reply(from.0, call_id, payload),
            }),
            Input::Timeout(timer) => self.run(|vm| vm.fire_timer(timer)),
            Input::Admin(_) => {} // Membership is fixed, and leadership is up to the program.
        }
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        let program = &self.config.program;
        let method = program.symbol(method_for(command));
        let Some((method, code)) = method.and_then(|name| Some((name, program.method(name)?)))
        else {
            return self.out.respond(id, Response::Failed);
        };
        let mut args = arguments(command);
        // Only a method that requires one more argument receives the request name.
        let code = program.code(code);
        if code.params.len() - code.defaults.len() > args.len() {
            args.push(str_value(&format!("{}{}", id.client.letter(), id.number)));
        }
        let payload = Packet {
            heap: Vec::new(),
            vals: args,
        };
        self.state.volatile.requests.push((id, command));
        self.run(|vm| {
            vm.call(
                method,
                payload,
                RemoteCaller::Client(id.client.0, id.number),
            );
        });
    }

    /// Runs `work` on the resumed VM and applies the resulting effects.
    fn run(&mut self, work: impl FnOnce(&mut Vm<'_>)) {
        let was_error_free = self.state.durable.error.is_none();
        let memory = std::mem::take(&mut self.state.volatile.memory);
        let program = &self.config.program;
        let me = self.me.0;
        let nodes = self.config.nodes;
        let mut vm = Vm::resume(program, me, nodes, self.state.durable, memory);
        let earlier_calls = self.calls_to_report(&vm);
        work(&mut vm);
        self.finish(vm, &earlier_calls, was_error_free);
    }

    fn finish(&mut self, vm: Vm<'_>, earlier_calls: &[Replies], was_error_free: bool) {
        let calls = self.calls_to_report(&vm);
        let (memory, effects) = vm.finish(self.state.durable);
        self.state.volatile.memory = memory;
        self.report_calls(earlier_calls, &calls);
        if was_error_free && self.state.durable.error.is_some() {
            self.out.emit(ProtocolEvent::InvariantViolated);
        }
        for effect in effects {
            self.apply_effect(effect);
        }
    }

    fn apply_effect(&mut self, effect: VmOutput) {
        match effect {
            VmOutput::Call {
                to,
                call_id,
                method,
                payload,
            } => self.out.send(
                NodeId(to),
                Message::Call {
                    call_id,
                    method,
                    payload,
                },
            ),
            VmOutput::Reply {
                to,
                call_id,
                payload,
            } => {
                self.out
                    .send(NodeId(to), Message::Reply { call_id, payload });
            }
            VmOutput::Respond {
                client,
                request,
                val,
            } => {
                let client = ClientId(client);
                let number = request;
                self.respond(RequestId { client, number }, &val);
            }
            VmOutput::SetTimer(timer, min_millis, max_millis) => {
                self.out
                    .set_timer(timer, timer_duration(min_millis, max_millis));
            }
            VmOutput::CancelTimer(timer) => self.out.cancel_timer(timer),
            VmOutput::Print(_) => {} // The VM keeps the last line for display.
            VmOutput::Decide(subject, value) => self.decide(&subject, &value),
            VmOutput::Lead(term) => self.out.emit(ProtocolEvent::BecameLeader { term }),
        }
    }

    fn respond(&mut self, id: RequestId, returned: &Val) {
        let requests = &mut self.state.volatile.requests;
        // A duplicated request has two entries and is answered twice.
        let Some(index) = requests.iter().position(|(pending, _)| *pending == id) else {
            return;
        };
        let (_, command) = requests.remove(index);
        let response = to_response(command, returned);
        if let (Command::Read { .. }, Response::Indeterminate) = (command, response) {
            self.report_invalid_read(returned);
        }
        if let (Command::Write { key, value }, Response::Done { .. }) = (command, response) {
            self.out.emit(ProtocolEvent::WriteCommitted { command });
            if self.config.write_once {
                self.decide(&key.letter().to_string(), &value.to_string());
            }
        }
        self.out.respond(id, response);
    }

    /// Records a runtime error for a read that returned what no client can write, such as a list or a
    /// negative number. The consistency checker could not detect that otherwise.
    fn report_invalid_read(&mut self, returned: &Val) {
        if self.state.durable.error.is_some() {
            return;
        }
        self.state.durable.error = Some(RuntimeError {
            offset: self
                .state
                .volatile
                .memory
                .last_output_offset
                .unwrap_or(SourceOffset(0)),
            message: msg!(
                "editor.invalid_read",
                value = &*display_string(&[], returned)
            ),
            category: ErrorCategory::Program,
        });
        self.out.emit(ProtocolEvent::InvariantViolated);
    }

    /// Reports a decision. The agreement property requires all decisions on the same subject to be
    /// equal.
    fn decide(&mut self, subject: &str, value: &str) {
        let program = &self.config.program;
        let command = Command::Write {
            key: Key(0),
            value: program.intern(value),
        };
        let log_command = LogCommand {
            request: None,
            command,
        };
        let slot = program.intern(subject);
        self.out.emit(ProtocolEvent::Decided { slot, log_command });
    }
}

fn timer_duration(min_millis: i64, max_millis: i64) -> TimerDuration {
    let millis = |n: i64| Micros::from_millis(n as u64);
    if min_millis == max_millis {
        TimerDuration::Exactly(millis(min_millis))
    } else {
        TimerDuration::Uniform(millis(min_millis), millis(max_millis))
    }
}
