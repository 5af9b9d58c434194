//! One node that runs a program, from one input until all its tasks wait.
//!
//! A task is the functions that have called each other, as data. One that has to wait stays before the
//! instruction that it could not carry out, and does it again when an answer has come.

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

/// What can go wrong is said in words.
pub type Checked<T> = Result<T, Say>;

pub struct Machine<'a> {
    pub(crate) program: &'a Program,
    pub(crate) me: u8,
    pub(crate) nodes: u8,
    /// All objects, those on disk first. While the machine runs, disk and memory have none.
    pub(crate) heap: Vec<Obj>,
    /// How many of them are on disk.
    on_disk: usize,
    disk_changed: bool,
    disk: Disk,
    memory: Memory,
    effects: Vec<Effect>,
    /// What has been done since the input came: see `memory.rs`.
    work: Cell<u32>,
    /// How many functions are being carried out within others of the language, as in `max(…, key=f)`.
    within: u32,
    /// Where the present instruction comes from.
    at: At,
    /// Whether what went wrong is an `assert`.
    asserted: bool,
}

impl<'a> Machine<'a> {
    /// A node that starts with what is on its disk.
    pub fn start(program: &'a Program, me: u8, nodes: u8, disk: &mut Disk) -> Machine<'a> {
        if disk.heap.is_empty() {
            disk.heap.push(Obj::Dict(Vec::new()));
        }
        // What was still to come will not.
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

    /// A node that goes on.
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

    /// Somebody calls a method of this node.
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

    /// Another node answers.
    pub fn answer(&mut self, from: u8, call: u32, with: Packet) {
        if self.is_open(from, call) {
            let answer = self.unpack(with).pop().unwrap_or_default();
            self.take_answer(from, call, answer);
            self.run_all();
        }
    }

    /// Time has passed.
    pub fn ring(&mut self, timer: Timer) {
        let armed = self.memory.timers.iter().find(|it| it.timer == timer);
        // A search lets any timer go off. But on one clock, a second that began later is not over before 100 ms.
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

    /// Puts everything back, and says what is to be done.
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
