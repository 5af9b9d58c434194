//! A program as it is carried out: each function is a list of instructions for a machine with a stack.

use std::rc::Rc;

use crate::ast::{At, Comparison, Name, Operator};
use crate::builtins::Function;
use crate::quorum_inference::Looked;
use crate::value::Val;

/// What every node has in its `self` without having set it. They are the first words of each program.
pub const GIVEN: [&str; 2] = ["disk", "id"];
pub const DISK: Name = Name(0);
pub const ID: Name = Name(1);

/// Values are taken from the top of the stack, and what comes out is put there.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Op {
    Constant(u16),
    Load(u16),
    Store(u16),
    LoadGlobal(u16),
    StoreGlobal(u16),
    Nodes,
    Others,
    Majority,
    Attribute(Name),
    /// Of the value on top; the new one is below.
    SetAttribute(Name),
    Index,
    SetIndex,
    DeleteIndex,
    Slice,
    Calculate(Operator),
    /// The same for `+=`, which changes a list itself.
    Update(Operator),
    Compare(Comparison),
    Not,
    Negative,
    Jump(u32),
    JumpIfNot(u32),
    /// Jump and leave the value where it is, or take it away and go on.
    JumpOrPop {
        if_is: bool,
        to: u32,
    },
    List(u16),
    Tuple(u16),
    Set(u16),
    Dict(u16),
    /// Into the list or set that lies so far below.
    Append(u16),
    AppendPair(u16),
    /// Begins to go through something. If `taken`, nobody else can look at it.
    Iterate {
        taken: bool,
    },
    /// The next value, or on to where the loop has ended.
    Next(u32),
    Unpack(u16),
    /// Puts the topmost values there once more.
    Copy(u16),
    Pop(u16),
    /// Puts the topmost value below so many others.
    Sink(u16),
    /// So many arguments, the last of them with these names.
    Call(u16, u16),
    Method(Name, u16, u16),
    /// A method of other nodes whose answers nobody will look at.
    Tell(Name, u16, u16),
    /// Puts the one answer in the place of the question, when it is there.
    Await,
    Sleep,
    Return,
    /// Whether there are words for it.
    Failed(bool),
    Format(u16),
    Join(u16),
    Lambda(u16, u16),
}

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Code {
    pub name: Option<Name>,
    pub at: At,
    pub takes: Vec<Name>,
    /// What the last of these are if nobody says.
    pub usual: Vec<Val>,
    /// `self` comes before them, and no caller gives it.
    pub method: bool,
    /// The names of the slots for values; those that the compiler needs have none.
    pub slots: Vec<Option<Name>>,
    pub ops: Vec<Op>,
    /// Where each instruction comes from.
    pub ats: Vec<At>,
    /// For each place, which of the first 64 slots are read from there on: a bit each.
    pub live: Vec<u64>,
    /// Its loops, and when they have enough answers.
    pub looked: Vec<Looked>,
}

impl Code {
    /// Finds out what is read later, from the end to the beginning until nothing changes.
    pub fn find_live(&mut self) {
        self.live = vec![0; self.ops.len() + 1];
        let mut changed = true;
        while changed {
            changed = false;
            for at in (0..self.ops.len()).rev() {
                let live = self.live_at(at);
                changed |= live != self.live[at];
                self.live[at] = live;
            }
        }
    }

    fn live_at(&self, at: usize) -> u64 {
        let bit = |slot: u16| 1u64.checked_shl(slot.into()).unwrap_or(0);
        let next = self.live[at + 1];
        match self.ops[at] {
            Op::Load(slot) => next | bit(slot),
            Op::Store(slot) => next & !bit(slot),
            Op::Jump(to) => self.live[to as usize],
            Op::JumpIfNot(to) | Op::JumpOrPop { to, .. } | Op::Next(to) => {
                next | self.live[to as usize]
            }
            Op::Return => 0,
            _ => next,
        }
    }
}

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Program {
    pub text: String,
    pub words: Vec<Rc<str>>,
    pub codes: Vec<Code>,
    pub consts: Vec<Val>,
    /// Names of arguments that are given by name; the first is empty.
    pub keywords: Vec<Vec<Name>>,
    pub methods: Vec<(Name, u16)>,
    pub globals: Vec<Name>,
    /// What stands outside of functions, if there is anything: it runs before `start`.
    pub module: Option<u16>,
    pub start: Option<u16>,
    /// In tuples of so many parts, the place of what `write` is given as the value.
    pub value_at: Option<(usize, usize)>,
}

impl Program {
    pub fn name(&self, name: Name) -> &str {
        &self.words[usize::from(name.0)]
    }

    pub fn named(&self, word: &str) -> Option<Name> {
        let at = self.words.iter().position(|it| **it == *word)?;
        Some(Name(at as u16))
    }

    pub fn method(&self, name: Name) -> Option<u16> {
        let (_, code) = self.methods.iter().find(|(known, _)| *known == name)?;
        Some(*code)
    }

    pub fn method_named(&self, word: &str) -> Option<u16> {
        self.method(self.named(word)?)
    }

    pub fn code(&self, code: u16) -> &Code {
        &self.codes[usize::from(code)]
    }

    /// Whether a method may return `True`, as far as one can see without running it.
    pub fn may_say_yes(&self, method: u16) -> bool {
        let ops = &self.code(method).ops;
        let is_jumped_to = |place: usize| {
            ops.iter().any(|op| match op {
                Op::Jump(to) | Op::JumpOrPop { to, .. } => *to as usize == place,
                _ => false,
            })
        };
        (1..ops.len()).any(|at| match (ops[at - 1], ops[at]) {
            (Op::Constant(what), Op::Return) => {
                self.consts[usize::from(what)] == Val::Bool(true) || is_jumped_to(at)
            }
            (_, op) => op == Op::Return,
        })
    }

    /// Whether it uses one of our functions, such as `decide`.
    pub fn uses(&self, function: &str) -> bool {
        let function = Function::named(function).map(Val::Native);
        function.is_some_and(|function| self.consts.contains(&function))
    }

    /// Line and column, from 1.
    pub fn place(&self, at: u32) -> (usize, usize) {
        place(&self.text, at)
    }
}

/// Line and column of a byte of a text, from 1.
pub fn place(text: &str, at: u32) -> (usize, usize) {
    let before = &text[..text.floor_char_boundary(at as usize)];
    let line = before.matches('\n').count() + 1;
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    (line, before[start..].chars().count() + 1)
}
