//! A node's state between inputs, and the outputs of the VM.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;

use crate::ast::{SourceOffset, Symbol};
use crate::bytecode::FunctionIndex;
use crate::error::ErrorCategory;
use crate::value::{Obj, Packet, Val};

/// A runtime error or a failed assertion.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RuntimeError {
    pub offset: SourceOffset,
    pub message: LocalizedMsg,
    pub category: ErrorCategory,
}

/// Durable state, which survives a crash.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct DurableState {
    /// The durable objects. The first one is the dict that programs access as `self.disk`.
    pub heap: Vec<Obj>,
    /// The first error that occurred.
    pub error: Option<RuntimeError>,
    /// Whether a runtime error has permanently stopped the node.
    pub stopped: bool,
    /// The number of times the node has started. It is part of each call id, so that replies to
    /// calls made before a crash are not mistaken for new ones.
    pub start_count: u32,
}

/// Volatile state, lost in a crash. Equality and hashing ignore the fields after `call_count`.
#[derive(Clone, Debug, Default)]
pub struct VolatileState {
    /// The volatile objects. Their addresses follow those of the durable ones.
    pub heap: Vec<Obj>,
    /// The attributes of `self`, sorted by symbol.
    pub attributes: Vec<(Symbol, Val)>,
    pub globals: Vec<Val>,
    pub coroutines: Vec<Coroutine>,
    /// The pending timers, sorted by id.
    pub timers: Vec<PendingTimer>,
    /// The number of RPCs made since the node started, modulo 2^16.
    pub call_count: u32,
    /// The number of requests sent since the last client request or timeout. Only used to enforce a
    /// limit.
    pub messages_sent: u32,
    /// The work units spent on the last input, including garbage collection. An instruction costs
    /// 40 units on every platform.
    pub last_input_cost: u32,
    /// The last line printed, for display.
    pub last_printed: Option<Rc<str>>,
    /// The source position of the last client response, `decide` or `lead`, for display.
    pub last_output_offset: Option<SourceOffset>,
    /// What the last input returned to each client that it answered, for display.
    pub last_results: Vec<(u8, Val)>,
}

impl VolatileState {
    /// Visits every value outside the heap, which are the roots for garbage collection.
    pub(super) fn for_each_root(&mut self, visit: &mut impl FnMut(&mut Val)) {
        self.attributes.iter_mut().for_each(|(_, val)| visit(val));
        self.globals.iter_mut().for_each(&mut *visit);
        let frames = self
            .coroutines
            .iter_mut()
            .flat_map(|coroutine| &mut coroutine.frames);
        frames.for_each(|frame| frame.vals.iter_mut().for_each(&mut *visit));
    }

    fn identity(&self) -> impl PartialEq + Hash {
        (
            &self.heap,
            &self.attributes,
            &self.globals,
            &self.coroutines,
            &self.timers,
            self.call_count,
        )
    }
}

impl PartialEq for VolatileState {
    fn eq(&self, other: &VolatileState) -> bool {
        self.identity() == other.identity()
    }
}

impl Eq for VolatileState {}

impl Hash for VolatileState {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.identity().hash(hasher);
    }
}

/// A pending timer, with the range of its duration in milliseconds.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct PendingTimer {
    pub timer: Timer,
    pub min_ms: i64,
    pub max_ms: i64,
    /// The timers that must fire before this one, because they were set earlier and are shorter.
    pub fires_after: Vec<Timer>,
}

/// A method invocation in progress.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Coroutine {
    pub caller: Caller,
    /// The call stack, innermost frame last.
    pub frames: Vec<CallFrame>,
    pub wait: WaitState,
}

/// The recipient of a method's return value.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Caller {
    /// A client and its request id.
    Client(u8, u32),
    /// Another node and its call id, which is 0 for a one-way call.
    Node(u8, u32),
    /// This node, through an RPC to itself with the given call id.
    Local(u32),
    /// The invocation is part of startup, and its result is discarded.
    Startup,
}

/// The scheduling state of a coroutine.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum WaitState {
    Ready,
    Replies,
    /// Waiting for the sleep timer with this id.
    Sleep(u16),
}

/// The activation record of a function call.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CallFrame {
    pub code: FunctionIndex,
    /// The index of the next instruction. While blocked on replies, this is the instruction to
    /// retry.
    pub pc: u32,
    /// The local variable slots, followed by the operand stack.
    pub vals: Vec<Val>,
}

impl CallFrame {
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
pub enum VmOutput {
    Call {
        to: u8,
        call_id: u32,
        method: Symbol,
        payload: Packet,
    },
    Reply {
        to: u8,
        call_id: u32,
        payload: Packet,
    },
    Respond {
        client: u8,
        request: u32,
        val: Val,
    },
    /// Sets a timer, with its minimum and maximum duration in milliseconds.
    SetTimer(Timer, i64, i64),
    CancelTimer(Timer),
    Print(String),
    /// `decide(subject, value)`: all decisions on the same subject must agree.
    Decide(String, String),
    /// `lead(term)`: no other node may ever lead in this term.
    Lead(u32),
}
