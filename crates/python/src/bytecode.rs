//! The bytecode of the stack-based VM, and the compiled form of functions and programs.

use std::rc::Rc;

use crate::ast::{At, Comparison, Name, Operator};
use crate::builtins::Function;
use crate::quorum_inference::Looked;
use crate::value::Val;

/// Read-only attributes that `self` always has. They are interned first, as [`DISK`] and [`ID`].
pub const GIVEN: [&str; 2] = ["disk", "id"];
pub const DISK: Name = Name(0);
pub const ID: Name = Name(1);

/// A bytecode instruction. Instructions pop their operands from the stack and push their result.
/// Jump targets are instruction indices.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Op {
    /// Pushes an entry of the constant pool.
    Constant(u16),
    Load(u16),
    Store(u16),
    LoadGlobal(u16),
    StoreGlobal(u16),
    /// Pushes a tuple of all nodes.
    Nodes,
    /// Pushes a tuple of all nodes except this one.
    Others,
    /// Pushes the size of a majority quorum.
    Majority,
    Attribute(Name),
    /// Pops an object, then the value to store in its attribute.
    SetAttribute(Name),
    Index,
    SetIndex,
    DeleteIndex,
    Slice,
    Calculate(Operator),
    /// Augmented assignment such as `+=`, which mutates a list, set or dict in place.
    Update(Operator),
    Compare(Comparison),
    Not,
    Negative,
    Jump(u32),
    JumpIfNot(u32),
    /// If the truth value of the top of the stack equals `if_is`, jumps and keeps it; otherwise
    /// pops it. Implements short-circuit evaluation.
    JumpOrPop {
        if_is: bool,
        to: u32,
    },
    List(u16),
    Tuple(u16),
    Set(u16),
    Dict(u16),
    /// Pops a value and adds it to the list or set that lies below this many other values.
    Append(u16),
    /// Pops a value and a key, and inserts them into the dict that lies below this many other
    /// values.
    AppendPair(u16),
    /// Starts a loop by replacing the iterable with two values: a sequence and a position in it. If
    /// `taken` is set, nothing else refers to the iterable, so the loop may discard replies as it
    /// reads them.
    Iterate {
        taken: bool,
    },
    /// Pushes the loop's next item. At the end, pops the loop's two values and jumps.
    Next(u32),
    Unpack(u16),
    /// Duplicates this many values at the top of the stack.
    Copy(u16),
    Pop(u16),
    /// Moves the top of the stack below this many other values.
    Sink(u16),
    /// Calls a function. The operands are the argument count and an index into
    /// [`Program::keywords`] that names the trailing arguments.
    Call(u16, u16),
    /// Calls a local or remote method. The other operands are as for [`Op::Call`].
    Method(Name, u16, u16),
    /// Calls a remote method without expecting replies.
    Tell(Name, u16, u16),
    /// Blocks until a call to a single node has been answered, and replaces it with the reply.
    /// Leaves any other value unchanged.
    Await,
    Sleep,
    Return,
    /// Raises an assertion failure. The operand is true if a message is on the stack.
    Failed(bool),
    /// Formats a value with the format specifier at this index of the constant pool.
    Format(u16),
    /// Concatenates this many values as strings.
    Join(u16),
    /// Creates a closure. The operands are the function index and the number of captured values.
    Lambda(u16, u16),
}

/// A compiled function, method, lambda or module body.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Code {
    pub name: Option<Name>,
    pub at: At,
    /// The parameters, excluding `self`.
    pub takes: Vec<Name>,
    /// Default values of the trailing parameters.
    pub usual: Vec<Val>,
    /// Whether slot 0 holds an implicit `self`.
    pub method: bool,
    /// The name of each local variable slot; `None` for compiler temporaries.
    pub slots: Vec<Option<Name>>,
    pub ops: Vec<Op>,
    /// The source offset of each instruction.
    pub ats: Vec<At>,
    /// For each instruction, a bit mask of the slots that are live before it. Covers the first 64
    /// slots.
    pub live: Vec<u64>,
    /// The results of quorum inference for each loop.
    pub looked: Vec<Looked>,
}

impl Code {
    /// Runs live-variable analysis, a backward dataflow pass iterated to a fixed point.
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

/// A compiled program. Functions are identified by their index into `codes`.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Program {
    pub text: String,
    /// The symbol table.
    pub words: Vec<Rc<str>>,
    pub codes: Vec<Code>,
    pub consts: Vec<Val>,
    /// The keyword argument names used by call sites. Entry 0 is the empty list.
    pub keywords: Vec<Vec<Name>>,
    pub methods: Vec<(Name, u16)>,
    pub globals: Vec<Name>,
    /// The top-level statements, if any. They run before `start`.
    pub module: Option<u16>,
    /// The `start` method, or else `__init__`.
    pub start: Option<u16>,
    /// The length of the first tuple expression that contains the value parameter of `write`, and
    /// the parameter's position in it. Used to find the client's value in stored tuples.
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

    /// Returns whether `method` may return `True`. The analysis is conservative: it only rules out
    /// methods that always return other constants.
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

    /// Returns whether the program refers to the named built-in function, such as `decide`.
    pub fn uses(&self, function: &str) -> bool {
        let function = Function::named(function).map(Val::Native);
        function.is_some_and(|function| self.consts.contains(&function))
    }

    /// Returns the 1-based line and column of a byte offset.
    pub fn place(&self, at: u32) -> (usize, usize) {
        place(&self.text, at)
    }
}

/// Returns the 1-based line and column of a byte offset in `text`.
pub fn place(text: &str, at: u32) -> (usize, usize) {
    let before = &text[..text.floor_char_boundary(at as usize)];
    let line = before.matches('\n').count() + 1;
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    (line, before[start..].chars().count() + 1)
}
