//! A user-defined protocol, written in a subset of Python and run by the [`quorate_python`]
//! bytecode interpreter.
//!
//! Every node runs the same program. Everything reachable from `self.disk` is durable, and all
//! other state is lost on restart. Client commands invoke the methods `write`, `read`, `swap` and
//! `append`, and method calls between nodes become messages. A method that waits for replies is
//! suspended as plain data, so the model checker can clone and hash it like any other protocol
//! state.
//!
//! Quorum rules and failure assumptions are up to the program. Membership is fixed.

pub mod inspect;
pub mod source;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_core::say;
use quorate_python::ast::{At, Name};
use quorate_python::value::{Obj, Packet, Val, shown, text};
use quorate_python::vm::{Disk, Effect, Fault, From as RemoteCaller, Machine, Memory, Timer};

use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::{build, read};
pub use source::Source;

/// A user's program and the cluster that runs it.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Own {
    pub nodes: u8,
    /// Clients retry an unanswered write at another node.
    pub repeat: bool,
    /// Keys are write-once: acknowledging a write counts as deciding its value, which is checked
    /// for agreement.
    pub once: bool,
    pub program: Source,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    pub memory: Memory,
    /// The client requests in progress at this node.
    pub requests: Vec<(RequestId, Command)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    /// A remote method call.
    Call {
        call: u32,
        method: Name,
        with: Packet,
    },
    /// The return value of a remote call.
    Answer { call: u32, with: Packet },
}

/// Returns the name of the method that handles a command.
fn method_for(command: Command) -> &'static str {
    match command {
        Command::Write { .. } => "write",
        Command::Read { .. } => "read",
        Command::Swap { .. } => "swap",
        Command::Append { .. } => "append",
        Command::Nothing | Command::Members { .. } => "",
    }
}

/// Returns the method's arguments: the key, the command's operands and a unique request name.
fn arguments(id: RequestId, command: Command) -> Vec<Val> {
    let number = |n: u32| Val::Int(n.into());
    let mut arguments = match command {
        Command::Write { value, .. } => vec![number(value)],
        Command::Append { digit, .. } => vec![number(digit)],
        Command::Swap { from, to, .. } => vec![from.map_or(Val::None, number), number(to)],
        Command::Read { .. } | Command::Nothing | Command::Members { .. } => Vec::new(),
    };
    let key = command.key().map(|key| text(&key.letter().to_string()));
    arguments.splice(0..0, key);
    arguments.push(text(&format!("{}{}", id.client.letter(), id.number)));
    arguments
}

/// Converts a method's return value into a client response.
fn response(command: Command, returned: &Val) -> Response {
    match (command, returned) {
        (_, Val::Node(node)) => Response::Redirect(NodeId(*node)),
        (_, Val::Busy) => Response::Busy,
        (Command::Read { .. }, Val::None) => Response::Done { value: None },
        (Command::Read { .. }, Val::Int(n)) => Response::Done {
            value: u32::try_from(*n).ok(),
        },
        (Command::Swap { .. }, Val::Bool(worked)) => Response::Swapped { worked: *worked },
        (Command::Write { .. } | Command::Append { .. }, Val::Bool(true)) => {
            Response::Done { value: None }
        }
        (_, Val::Bool(false)) => Response::Failed,
        _ => Response::Unsure,
    }
}

impl Protocol for Own {
    type Durable = Disk;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.nodes
    }

    fn capabilities(&self) -> Capabilities {
        Capabilities {
            accepts_writes: self.program.method_named("write").is_some(),
            ..Capabilities::default()
        }
    }

    fn blank(&self) -> Disk {
        Disk::default()
    }

    fn start(&self, me: NodeId, durable: &mut Disk, _: bool, out: &mut Outbox<Self>) -> Volatile {
        let mut volatile = Volatile::default();
        let state = State {
            durable,
            volatile: &mut volatile,
            clock: Micros::ZERO,
        };
        Turn::new(self, me, state, out).start();
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let mut turn = Turn::new(self, me, state, out);
        match input {
            Input::Request { id, command } => turn.on_request(id, command),
            Input::Message { from, message } => turn.run(|machine| match message {
                Message::Call { call, method, with } => {
                    machine.call(method, with, RemoteCaller::Node(from.0, call));
                }
                Message::Answer { call, with } => machine.answer(from.0, call, with),
            }),
            Input::Timeout(timer) => turn.run(|machine| machine.ring(timer)),
            Input::Order(_) => {} // Membership is fixed, and leadership is up to the program.
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    /// There are no log slots. The program reports its decisions explicitly.
    fn held(&self, _: &Disk, _: Slot) -> Held {
        Held::Nothing
    }

    /// The quorums of an arbitrary program are unknown.
    fn could_go_on_without(&self, _: NodeSet) -> Option<NodeSet> {
        None
    }

    fn stored(&self, durable: &Disk, _: &Volatile, key: Key) -> Option<u32> {
        let Some(Obj::Dict(pairs)) = durable.heap.first() else {
            return None;
        };
        let letter = key.letter().to_string();
        let is_key = |val: &Val| matches!(val, Val::Text(text) if **text == *letter);
        let number = |val: &Val| match val {
            Val::Int(n) => u32::try_from(*n).ok(),
            _ => None,
        };
        match pairs.iter().find(|(key, _)| is_key(key))? {
            (_, Val::Tuple(parts)) => {
                // Use the value's position in the tuple if the compiler inferred it. Otherwise take
                // the last element, since `(version, value)` is the usual layout.
                let place = self.program.value_at.filter(|(of, _)| *of == parts.len());
                let value = place.map_or(parts.last(), |(_, at)| parts.get(at));
                value.and_then(number)
            }
            (_, value) => number(value),
        }
    }

    fn unsound(&self, durable: &Disk) -> Option<Say> {
        let fault = durable.fault.as_ref()?;
        let (line, _) = self.program.place(fault.at.0);
        let line = line as u32;
        let why = fault.why.clone();
        Some(match fault.asserted {
            true => say!("own.asserted", line = line, why = why),
            false => say!("own.fault", line = line, why = why),
        })
    }

    fn may_repeat(&self, command: Command) -> bool {
        self.repeat || matches!(command, Command::Read { .. })
    }
}

impl Turn<'_, Own> {
    fn start(&mut self) {
        let sound = self.durable.fault.is_none();
        let program = &self.config.program;
        let machine = Machine::start(program, self.me.0, self.config.nodes, self.durable);
        self.finish(machine, sound);
    }

    fn on_request(&mut self, id: RequestId, command: Command) {
        let program = &self.config.program;
        let method = program.named(method_for(command));
        let Some((method, code)) = method.and_then(|name| Some((name, program.method(name)?)))
        else {
            return self.out.answer(id, Response::Failed);
        };
        let mut vals = arguments(id, command);
        // The request name is an optional parameter.
        if program.codes[usize::from(code)].takes.len() < vals.len() {
            vals.pop();
        }
        let with = Packet {
            heap: Vec::new(),
            vals,
        };
        self.volatile.requests.push((id, command));
        self.run(|machine| {
            machine.call(method, with, RemoteCaller::Client(id.client.0, id.number))
        });
    }

    /// Runs `work` on the resumed VM and applies the resulting effects.
    fn run(&mut self, work: impl FnOnce(&mut Machine<'_>)) {
        let sound = self.durable.fault.is_none();
        let memory = std::mem::take(&mut self.volatile.memory);
        let program = &self.config.program;
        let (me, nodes) = (self.me.0, self.config.nodes);
        let mut machine = Machine::resume(program, me, nodes, self.durable, memory);
        work(&mut machine);
        self.finish(machine, sound);
    }

    fn finish(&mut self, machine: Machine<'_>, was_sound: bool) {
        let (memory, effects) = machine.finish(self.durable);
        self.volatile.memory = memory;
        if was_sound && self.durable.fault.is_some() {
            // This note makes the property monitor inspect the disk and find the fault.
            self.out.note(Note::Settled { below: 0 });
        }
        for effect in effects {
            self.carry_out(effect);
        }
    }

    fn carry_out(&mut self, effect: Effect) {
        match effect {
            Effect::Call {
                to,
                call,
                method,
                with,
            } => self
                .out
                .send(NodeId(to), Message::Call { call, method, with }),
            Effect::Answer { to, call, with } => {
                self.out.send(NodeId(to), Message::Answer { call, with });
            }
            Effect::Respond {
                client,
                request,
                val,
            } => {
                let client = ClientId(client);
                let number = request;
                self.respond(RequestId { client, number }, &val);
            }
            Effect::Set(timer, least, most) => self.out.set_timer(timer, wait(least, most)),
            Effect::Cancel(timer) => self.out.cancel_timer(timer),
            Effect::Persist => self.out.persist(),
            Effect::Print(_) => {} // The VM keeps the last line for display.
            Effect::Same(about, value) => self.decide(&about, &value),
            Effect::Lead(term) => self.out.note(Note::Leads { term }),
        }
    }

    fn respond(&mut self, id: RequestId, returned: &Val) {
        let requests = &mut self.volatile.requests;
        // A duplicated request has two entries and is answered twice.
        let Some(at) = requests.iter().position(|request| request.0 == id) else {
            return;
        };
        let (_, command) = requests.remove(at);
        let response = response(command, returned);
        if let (Command::Read { .. }, Response::Unsure) = (command, response) {
            self.blame_read(returned);
        }
        if let (Command::Write { key, value }, Response::Done { .. }) = (command, response) {
            self.out.note(Note::Wrote { command });
            if self.config.once {
                self.decide(&key.letter().to_string(), &value.to_string());
            }
        }
        self.out.answer(id, response);
    }

    /// Records a fault for a read that returned an unsupported type, such as a list or a string.
    /// The consistency checker could not detect that otherwise.
    fn blame_read(&mut self, returned: &Val) {
        if self.durable.fault.is_some() {
            return;
        }
        self.durable.fault = Some(Fault {
            at: self.volatile.memory.spoke.unwrap_or(At(0)),
            why: say!("own.odd_read", what = &*shown(&[], returned)),
            asserted: false,
        });
        self.out.persist();
        self.out.note(Note::Settled { below: 0 });
    }

    /// Reports a decision. The agreement property requires all decisions on the same subject to be
    /// equal.
    fn decide(&mut self, about: &str, value: &str) {
        let program = &self.config.program;
        let command = Command::Write {
            key: Key(0),
            value: program.number(value),
        };
        let decree = Decree {
            request: None,
            command,
        };
        let slot = program.number(about);
        self.out.note(Note::Decided { slot, decree });
    }
}

fn wait(least: i64, most: i64) -> Wait {
    let millis = |n: i64| Micros::from_millis(n as u64);
    match least == most {
        true => Wait::Exactly(millis(least)),
        false => Wait::Between(millis(least), millis(most)),
    }
}
