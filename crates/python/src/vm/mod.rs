//! The stack-based virtual machine (VM) that runs a program on one node.
//!
//! For each input, the caller creates a [`Machine`] from the node's state, delivers the input, and
//! calls [`Machine::finish`] to get back the new state and the outputs. The VM runs until every
//! coroutine is blocked.
//!
//! A coroutine is a stack of call frames stored as plain data. One that needs an outstanding reply
//! stops before the blocking instruction and retries it whenever a reply arrives.

pub mod arguments;
pub mod compare;
pub mod gc;
pub mod loops;
pub mod memory;
pub mod packet;
pub mod rpc;
pub mod run;
pub mod state;
pub mod step;
pub mod tasks;

use std::cell::Cell;

use quorate_core::localized::Say;

use crate::ast::{At, Name};
use crate::bytecode::Program;
use crate::value::{Obj, Packet, Val};
pub(crate) use run::looks_at;
pub use state::{Armed, Disk, Effect, Fault, Frame, From, Memory, Task, Timer, Wait};

/// The result of an operation that can raise a runtime error, given as a localized message.
pub type Checked<T> = Result<T, Say>;

/// The bytecode interpreter for one node, which exists while that node handles one input.
pub struct Machine<'a> {
    pub(crate) program: &'a Program,
    pub(crate) me: u8,
    pub(crate) nodes: u8,
    /// All objects, durable ones first. They are moved here out of `disk` and `memory` while the VM
    /// runs.
    pub(crate) heap: Vec<Obj>,
    /// The number of durable objects at the start of `heap`.
    on_disk: usize,
    disk_changed: bool,
    disk: Disk,
    memory: Memory,
    effects: Vec<Effect>,
    /// The work units spent on the current input. See [`memory`] for the costs.
    work: Cell<u32>,
    /// The nesting depth of callbacks from built-ins, as in `max(…, key=f)`.
    within: u32,
    /// The source offset of the current instruction.
    at: At,
    /// Whether the error being propagated is a failed `assert`.
    asserted: bool,
}

impl<'a> Machine<'a> {
    /// Boots a node from its durable state, running the top-level code and then the start method.
    pub fn start(program: &'a Program, me: u8, nodes: u8, disk: &mut Disk) -> Machine<'a> {
        if disk.heap.is_empty() {
            disk.heap.push(Obj::Dict(Vec::new()));
        }
        // RPCs that were pending before the restart will never complete.
        for obj in &mut disk.heap {
            if let Obj::Answers(answers) = obj {
                *obj = Obj::List(std::mem::take(&mut answers.came));
            }
        }
        disk.starts += 1;
        let memory = Memory {
            globals: vec![Val::Gone; program.globals.len()],
            ..Memory::default()
        };
        let mut machine = Machine::resume(program, me, nodes, disk, memory);
        machine.disk_changed = true;
        for code in [program.module, program.start].into_iter().flatten() {
            machine.begin(code, Vec::new(), From::Nobody);
        }
        machine
    }

    /// Resumes a running node. Takes the contents of `disk`, which [`Self::finish`] restores.
    pub fn resume(
        program: &'a Program,
        me: u8,
        nodes: u8,
        disk: &mut Disk,
        mut memory: Memory,
    ) -> Machine<'a> {
        let mut disk = std::mem::take(disk);
        let mut heap = std::mem::take(&mut disk.heap);
        let on_disk = heap.len();
        heap.append(&mut memory.heap);
        Machine {
            program,
            me,
            nodes,
            heap,
            on_disk,
            disk_changed: false,
            disk,
            memory,
            effects: Vec::new(),
            work: Cell::new(0),
            within: 0,
            at: At(0),
            asserted: false,
        }
    }

    /// Handles an incoming call. Calls to unknown methods are ignored.
    pub fn call(&mut self, method: Name, with: Packet, from: From) {
        if let Some(code) = self.program.method(method) {
            let args = self.unpack(with);
            self.begin(code, args, from);
        }
    }

    fn begin(&mut self, code: u16, args: Vec<Val>, from: From) {
        if self.disk.stopped {
            return;
        }
        if matches!(from, From::Client(..)) {
            self.memory.sent = 0;
        }
        self.at = self.program.code(code).at;
        self.spawn(code, args, from);
        self.run_all();
    }

    /// Handles a reply from another node. Late and duplicate replies are ignored.
    pub fn answer(&mut self, from: u8, call: u32, with: Packet) {
        if self.is_open(from, call) {
            let answer = self.unpack(with).pop().unwrap_or_default();
            self.take_answer(from, call, answer);
            self.run_all();
        }
    }

    /// Handles an expired timer.
    pub fn ring(&mut self, timer: Timer) {
        let armed = self.memory.timers.iter().find(|it| it.timer == timer);
        // The model checker may fire timers in any order, but a node's timers share one clock. If
        // another timer must expire first, re-arm this one instead of firing it.
        if let Some(armed) = armed.filter(|it| !it.behind.is_empty()) {
            let again = Effect::Set(timer, armed.least, armed.most);
            return self.effects.push(again);
        }
        self.forget_timer(timer);
        self.memory.sent = 0;
        match timer {
            Timer::Sleep(id) => self.wake(Wait::Sleep(id)),
            Timer::Call(call) => self.stop_waiting(call),
        }
        self.run_all();
    }

    fn set_timer(&mut self, timer: Timer, least: i64, most: i64) {
        let timers = &mut self.memory.timers;
        let shorter = timers.iter().filter(|it| it.most < least);
        let behind = shorter.map(|it| it.timer).collect();
        let place = timers.partition_point(|it| it.timer < timer);
        let armed = Armed {
            timer,
            least,
            most,
            behind,
        };
        timers.insert(place, armed);
        self.effects.push(Effect::Set(timer, least, most));
    }

    fn cancel(&mut self, timer: Timer) {
        self.forget_timer(timer);
        self.effects.push(Effect::Cancel(timer));
    }

    fn forget_timer(&mut self, timer: Timer) {
        let timers = &mut self.memory.timers;
        timers.retain(|it| it.timer != timer);
        for other in timers {
            other.behind.retain(|it| *it != timer);
        }
    }

    /// Collects garbage, writes the durable state back to `disk`, and returns the volatile state
    /// and the outputs.
    pub fn finish(mut self, disk: &mut Disk) -> (Memory, Vec<Effect>) {
        self.sweep();
        if self.is_full() {
            self.forget();
        }
        if self.disk.stopped {
            self.stop();
            self.sweep();
        }
        self.memory.heap = self.heap.split_off(self.on_disk);
        self.disk.heap = self.heap;
        if self.disk_changed {
            self.effects.insert(0, Effect::Persist);
        }
        *disk = self.disk;
        (self.memory, self.effects)
    }
}
