//! What a node is between two inputs, and what it wants done.

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_core::localized::Say;

use crate::ast::{At, Name};
use crate::value::{Obj, Packet, Val};

/// Why a program stopped, and where.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Fault {
    pub at: At,
    pub why: Say,
    /// An `assert` failed: a guarantee is broken, and the program may do just what it says.
    pub asserted: bool,
}

/// What survives a crash.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Disk {
    /// The first object is `self.disk`.
    pub heap: Vec<Obj>,
    /// The first thing that went wrong.
    pub fault: Option<Fault>,
    /// A node whose program has a mistake does nothing any more.
    pub stopped: bool,
    /// How often the node has started. So no answer from before a crash is taken for one from after it.
    pub starts: u32,
}

/// What does not.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    /// Places go on after those of the disk.
    pub heap: Vec<Obj>,
    /// What is in `self`, sorted by name.
    pub own: Vec<(Name, Val)>,
    pub globals: Vec<Val>,
    pub tasks: Vec<Task>,
    /// What it waits for by the clock, sorted.
    pub timers: Vec<Armed>,
    /// How many questions the node has asked since it started.
    pub calls: u32,
    /// How many messages it has sent since a client asked or time passed: a bound, and no part of its state.
    pub sent: u32,
    /// What was printed last. Nothing depends on it, so it makes no two states differ.
    pub said: Option<Rc<str>>,
    /// Where a client was answered or a guarantee given last. Nothing depends on it, either.
    pub spoke: Option<At>,
}

impl Memory {
    /// All values that are not in an object, to be changed.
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

/// A timer that runs, for at least and at most so many milliseconds.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Armed {
    pub timer: Timer,
    pub least: i64,
    pub most: i64,
    /// Those that must go off before it, as they began no later and are shorter.
    pub behind: Vec<Timer>,
}

/// A method that is under way.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Task {
    pub from: From,
    /// The functions that have called each other, the innermost last.
    pub frames: Vec<Frame>,
    pub wait: Wait,
}

/// Who gets what a method returns.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum From {
    /// A client, and the number of its request.
    Client(u8, u32),
    /// Another node, and the number of its question; 0 if it does not wait.
    Node(u8, u32),
    /// The same, when a node asks itself.
    Me(u32),
    Nobody,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Wait {
    Ready,
    Answers,
    Sleep(u16),
}

/// A function that is being carried out.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Frame {
    pub code: u16,
    /// The next instruction. Whoever waits does the same one again.
    pub next: u32,
    /// The slots, and above them the stack.
    pub vals: Vec<Val>,
}

impl Frame {
    pub(super) fn push(&mut self, val: Val) {
        self.vals.push(val);
    }

    pub(super) fn pop(&mut self) -> Val {
        self.vals.pop().expect("the compiler counts")
    }

    /// The topmost values, from below.
    pub(super) fn pop_many(&mut self, count: u16) -> Vec<Val> {
        self.vals.split_off(self.vals.len() - usize::from(count))
    }

    /// The topmost values, left where they are.
    pub(crate) fn top(&self, count: usize) -> &[Val] {
        &self.vals[self.vals.len() - count..]
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Timer {
    Sleep(u16),
    /// Nobody waits any longer for the answers to this question.
    Call(u32),
}

/// What a node wants done.
#[derive(Clone, PartialEq, Debug)]
pub enum Effect {
    /// The disk has changed. It comes before whatever depends on that.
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
    /// After so many milliseconds, from the least to the most.
    Set(Timer, i64, i64),
    Cancel(Timer),
    Print(String),
    /// `decide(about, value)`: whoever decides about the same thing decides the same.
    Same(String, String),
    /// `lead(term)`: nobody else ever leads in this term.
    Lead(u32),
}
