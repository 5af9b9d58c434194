//! A protocol that somebody writes in the page, in a small part of Python.
//!
//! Each node runs the program. What `self.disk` reaches is durable, all else is not. Calls between nodes are
//! messages; a method that waits for answers is data, and goes on when they come.

pub mod inspect;
pub mod source;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Decree, Key, RequestId, Response};
use quorate_core::say;
use quorate_python::ast::{At, Name};
use quorate_python::value::{Obj, Packet, Val, shown, text};
use quorate_python::vm::{Disk, Effect, Fault, From as Asker, Machine, Memory, Timer};

use crate::{Capabilities, Held, Input, Note, Outbox, Protocol, Slot, State, Turn, Wait};
pub use inspect::{build, read};
pub use source::Source;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Own {
    pub nodes: u8,
    /// Clients ask again, elsewhere, when nobody answers a write.
    pub repeat: bool,
    /// Of the writes of a key, only one may be done: whoever says so has decided it.
    pub once: bool,
    pub program: Source,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Volatile {
    pub memory: Memory,
    /// What clients wait for here.
    pub requests: Vec<(RequestId, Command)>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Message {
    Call {
        call: u32,
        method: Name,
        with: Packet,
    },
    Answer {
        call: u32,
        with: Packet,
    },
}

/// What a client asks for, as the name of a method.
fn method_for(command: Command) -> &'static str {
    match command {
        Command::Write { .. } => "write",
        Command::Read { .. } => "read",
        Command::Swap { .. } => "swap",
        Command::Append { .. } => "append",
        Command::Nothing | Command::Members { .. } => "",
    }
}

/// What the method is given: the key and what belongs to it, and last a name for the request.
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

/// What a client is told when the method returned this.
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
                    machine.call(method, with, Asker::Node(from.0, call));
                }
                Message::Answer { call, with } => machine.answer(from.0, call, with),
            }),
            Input::Timeout(timer) => turn.run(|machine| machine.ring(timer)),
            Input::Order(_) => {} // membership is fixed, and who leads is up to the program
        }
    }

    fn first_contact(&self, client: ClientId) -> NodeId {
        NodeId(client.0 % self.nodes)
    }

    /// There are no slots: what must not differ is noted by the program itself.
    fn held(&self, _: &Disk, _: Slot) -> Held {
        Held::Nothing
    }

    /// Nobody knows how many nodes a program needs to go on.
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
                // With a version before it, most often; where the program has it with its name, there.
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
        // The name of the request is for those who want it.
        if program.codes[usize::from(code)].takes.len() < vals.len() {
            vals.pop();
        }
        let with = Packet {
            heap: Vec::new(),
            vals,
        };
        self.volatile.requests.push((id, command));
        self.run(|machine| machine.call(method, with, Asker::Client(id.client.0, id.number)));
    }

    /// Lets the program do something, and everything that follows.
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
            self.out.note(Note::Settled { below: 0 }); // somebody has to look at this disk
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
            Effect::Print(_) => {} // the machine remembers the last one, to be shown
            Effect::Same(about, value) => self.decide(&about, &value),
            Effect::Lead(term) => self.out.note(Note::Leads { term }),
        }
    }

    fn respond(&mut self, id: RequestId, returned: &Val) {
        let requests = &mut self.volatile.requests;
        // A request that came twice is answered twice, too.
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

    /// No client can do anything with a list or a text: nobody would ever notice that it is wrong.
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

    /// What is decided about the same thing must be the same.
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
