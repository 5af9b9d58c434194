//! A node's state between inputs, and the outputs of the VM.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::localized::Say;

use crate::ast::{At, Name};
use crate::value::{Obj, Packet, Val};

/// A runtime error or a failed assertion.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Fault {
    pub at: At,
    pub why: Say,
    /// Whether this is a failed `assert`, which indicates a violated property and does not stop the
    /// node.
    pub asserted: bool,
}

/// Durable state, which survives a crash.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Disk {
    /// The durable objects. The first one is the dict that programs access as `self.disk`.
    pub heap: Vec<Obj>,
    /// The first error that occurred.
    pub fault: Option<Fault>,
    /// Whether a runtime error has permanently stopped the node.
    pub stopped: bool,
    /// The number of times the node has started. It is part of each call id, so that replies to
    /// calls made before a crash are not mistaken for new ones.
    pub starts: u32,
}

/// Volatile state, lost in a crash. Equality and hashing ignore `sent`, `said` and `spoke`.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    /// The volatile objects. Their addresses follow those of the durable ones.
    pub heap: Vec<Obj>,
    /// The attributes of `self`, sorted by symbol.
    pub own: Vec<(Name, Val)>,
    pub globals: Vec<Val>,
    pub tasks: Vec<Task>,
    /// The pending timers, sorted by id.
    pub timers: Vec<Armed>,
    /// The number of RPCs made since the node started, modulo 2^16.
    pub calls: u32,
    /// The number of requests sent since the last client request or timeout. Only used to enforce a
    /// limit.
    pub sent: u32,
    /// The last line printed, for display.
    pub said: Option<Rc<str>>,
    /// The source position of the last client response, `decide` or `lead`, for display.
    pub spoke: Option<At>,
}

impl Memory {
    /// Visits every value outside the heap, which are the roots for garbage collection.
    pub(super) fn each(&mut self, change: &mut impl FnMut(&mut Val)) {
        self.own.iter_mut().for_each(|(_, val)| change(val));
        self.globals.iter_mut().for_each(&mut *change);
        let frames = self.tasks.iter_mut().flat_map(|task| &mut task.frames);
        frames.for_each(|frame| frame.vals.iter_mut().for_each(&mut *change));
    }

    fn parts(&self) -> impl PartialEq + Hash {
        (
            &self.heap,
            &self.own,
            &self.globals,
            &self.tasks,
            &self.timers,
            self.calls,
        )
    }
}

impl PartialEq for Memory {
    fn eq(&self, other: &Memory) -> bool {
        self.parts() == other.parts()
    }
}

impl Eq for Memory {}

impl Hash for Memory {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.parts().hash(hasher);
    }
}

/// A pending timer, with the range of its duration in milliseconds.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Armed {
    pub timer: Timer,
    pub least: i64,
    pub most: i64,
    /// The timers that must fire before this one, because they were set earlier and are shorter.
    pub behind: Vec<Timer>,
}

/// A method invocation in progress.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Task {
    pub from: From,
    /// The call stack, innermost frame last.
    pub frames: Vec<Frame>,
    pub wait: Wait,
}

/// The recipient of a method's return value.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum From {
    /// A client and its request id.
    Client(u8, u32),
    /// Another node and its call id, which is 0 for a one-way call.
    Node(u8, u32),
    /// This node, through an RPC to itself with the given call id.
    Me(u32),
    /// The invocation is part of startup, and its result is discarded.
    Nobody,
}

/// The scheduling state of a coroutine.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Wait {
    Ready,
    Answers,
    /// Waiting for the sleep timer with this id.
    Sleep(u16),
}

/// The activation record of a function call.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Frame {
    pub code: u16,
    /// The index of the next instruction. While blocked on replies, this is the instruction to
    /// retry.
    pub next: u32,
    /// The local variable slots, followed by the operand stack.
    pub vals: Vec<Val>,
}

impl Frame {
    pub(super) fn push(&mut self, val: Val) {
        self.vals.push(val);
    }

    pub(super) fn pop(&mut self) -> Val {
        self.vals
            .pop()
            .expect("compiled code never underflows the stack")
    }

    /// Pops `count` values and returns them in the order in which they were pushed.
    pub(super) fn pop_many(&mut self, count: u16) -> Vec<Val> {
        self.vals.split_off(self.vals.len() - usize::from(count))
    }

    /// Returns the top `count` values without popping them.
    pub(crate) fn top(&self, count: usize) -> &[Val] {
        &self.vals[self.vals.len() - count..]
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    Sleep(u16),
    /// The timeout of the RPC with this call id.
    Call(u32),
}

/// An action that the VM asks its host to perform.
#[derive(Clone, PartialEq, Debug)]
pub enum Effect {
    /// The durable state has changed. Always the first output, so the write precedes any message
    /// that depends on it.
    Persist,
    Call {
        to: u8,
        call: u32,
        method: Name,
        with: Packet,
    },
    Answer {
        to: u8,
        call: u32,
        with: Packet,
    },
    Respond {
        client: u8,
        request: u32,
        val: Val,
    },
    /// Sets a timer, with its minimum and maximum duration in milliseconds.
    Set(Timer, i64, i64),
    Cancel(Timer),
    Print(String),
    /// `decide(subject, value)`: all decisions on the same subject must agree.
    Same(String, String),
    /// `lead(term)`: no other node may ever lead in this term.
    Lead(u32),
}
