//! A minimal discrete-event simulator for tests, which runs a program on several nodes over a
//! reliable network.

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_python::bytecode::Program;
use quorate_python::compiler::compile;
use quorate_python::value::{Packet, Val, shown};
use quorate_python::vm::{Disk, Effect, From, Machine, Memory, Timer};

/// The message latency in milliseconds.
const DELAY: i64 = 50;

enum Input {
    Call {
        method: &'static str,
        args: Vec<Val>,
    },
    /// A request or reply, and its sender.
    Effect(Effect, u8),
    Ring(Timer),
}

pub struct Cluster {
    pub program: Program,
    pub disks: Vec<Disk>,
    pub memories: Vec<Memory>,
    /// The 0-based indices of nodes that ignore all input.
    pub down: Vec<u8>,
    pub now: i64,
    /// Client responses, printed lines, decisions and leadership claims, in order.
    pub heard: Vec<String>,
    /// The pending events, each with its time and target node.
    coming: Vec<(i64, u8, Input)>,
}

impl Cluster {
    pub fn start(text: &str, nodes: u8) -> Cluster {
        let program = compile(text).unwrap_or_else(|wrong| {
            let why = render(&wrong.why, Lang::En);
            panic!("{text}\n{wrong:?}: {why}")
        });
        let mut cluster = Cluster {
            program,
            disks: vec![Disk::default(); nodes.into()],
            memories: Vec::new(),
            down: Vec::new(),
            now: 0,
            heard: Vec::new(),
            coming: Vec::new(),
        };
        for me in 0..nodes {
            let disk = &mut cluster.disks[usize::from(me)];
            let machine = Machine::start(&cluster.program, me, nodes, disk);
            let (memory, effects) = machine.finish(disk);
            cluster.memories.push(memory);
            cluster.take(me, effects);
        }
        cluster
    }

    /// Sends a client request to a node, numbered from 1, and simulates the next three seconds.
    pub fn call(&mut self, node: u8, method: &'static str, args: Vec<Val>) -> &mut Cluster {
        let call = Input::Call { method, args };
        self.coming.push((self.now, node - 1, call));
        self.run_until(self.now + 3_000)
    }

    pub fn run_until(&mut self, end: i64) -> &mut Cluster {
        while let Some(next) = (0..self.coming.len()).min_by_key(|index| self.coming[*index].0)
            && self.coming[next].0 <= end
        {
            let (at, me, input) = self.coming.remove(next);
            self.now = at;
            if !self.down.contains(&me) {
                self.step(me, input);
            }
        }
        self.now = end;
        self
    }

    fn step(&mut self, me: u8, input: Input) {
        let place = usize::from(me);
        let memory = std::mem::take(&mut self.memories[place]);
        let nodes = self.disks.len() as u8;
        let disk = &mut self.disks[place];
        let mut machine = Machine::resume(&self.program, me, nodes, disk, memory);
        match input {
            Input::Call { method, args } => {
                let method = self
                    .program
                    .named(method)
                    .expect("the program defines the method");
                let with = Packet {
                    heap: Vec::new(),
                    vals: args,
                };
                machine.call(method, with, From::Client(0, 0));
            }
            Input::Effect(effect, from) => match effect {
                Effect::Call {
                    call, method, with, ..
                } => machine.call(method, with, From::Node(from, call)),
                Effect::Answer { call, with, .. } => machine.answer(from, call, with),
                _ => unreachable!("only requests and replies are delivered"),
            },
            Input::Ring(timer) => machine.ring(timer),
        }
        let (memory, effects) = machine.finish(disk);
        self.memories[place] = memory;
        self.take(me, effects);
    }

    fn take(&mut self, me: u8, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Call { to, .. } | Effect::Answer { to, .. } => {
                    let message = Input::Effect(effect, me);
                    self.coming.push((self.now + DELAY, to, message));
                }
                Effect::Set(timer, least, most) => {
                    // Instead of sampling randomly, give lower-numbered nodes shorter delays.
                    let drawn = least + (most - least) * i64::from(me) / self.disks.len() as i64;
                    self.coming.push((self.now + drawn, me, Input::Ring(timer)));
                }
                Effect::Cancel(timer) => self.coming.retain(|(_, node, input)| {
                    *node != me || !matches!(input, Input::Ring(it) if *it == timer)
                }),
                Effect::Respond { val, .. } => self.heard.push(shown(&[], &val)),
                Effect::Print(line) => self.heard.push(line),
                Effect::Same(about, value) => self.heard.push(format!("{about}: {value}")),
                Effect::Lead(term) => self.heard.push(format!("{} leads {term}", me + 1)),
                Effect::Persist => {}
            }
        }
    }

    /// Returns the line and message key of the first error on a node, numbered from 1.
    pub fn fault(&self, node: usize) -> Option<(usize, TextKey)> {
        let fault = self.disks[node - 1].fault.as_ref()?;
        Some((self.program.place(fault.at.0).0, fault.why.key))
    }
}
