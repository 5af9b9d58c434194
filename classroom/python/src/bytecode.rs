//! The bytecode of the stack-based VM, and the compiled form of functions and programs.

use std::ops::Range;
use std::rc::Rc;

use crate::ast::{BinaryOp, CompareOp, SourceOffset, Symbol};
use crate::builtins::BuiltinId;
use crate::class::{Class, MethodKind};
use crate::value::Val;

/// Read-only attributes that `self` always has. They are interned first, as [`DISK`] and [`ID`].
pub(crate) const BUILTIN_ATTRIBUTES: [&str; 2] = ["disk", "id"];
pub(crate) const DISK: Symbol = Symbol(0);
pub(crate) const ID: Symbol = Symbol(1);

/// Built-in variables and the instructions that load them.
pub(crate) const BUILTIN_VARIABLES: [(&str, Instruction); 3] = [
    ("nodes", Instruction::LoadNodes),
    ("others", Instruction::LoadOthers),
    ("majority", Instruction::LoadMajority),
];

/// The keyword under which a call passes its positional arguments as one list, as for `f(*args)`.
pub(crate) const SPREAD_KEYWORD: &str = "*";

/// A function, method, lambda or module body: an index into [`Program::functions`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct FunctionIndex(pub(crate) u16);

impl FunctionIndex {
    pub(crate) fn index(self) -> usize {
        self.0.into()
    }
}

/// A class that the program defines: an index into [`Program::classes`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ClassIndex(pub(crate) u16);

impl ClassIndex {
    pub(crate) fn index(self) -> usize {
        self.0.into()
    }
}

/// A global variable: an index into [`Program::globals`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct GlobalIndex(pub(crate) u16);

impl GlobalIndex {
    pub(crate) fn index(self) -> usize {
        self.0.into()
    }
}

/// A bytecode instruction. Instructions pop their operands from the stack and push their result.
/// Jump targets are instruction indices.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Instruction {
    /// Pushes an entry of the constant pool.
    LoadConst(u16),
    Load(u16),
    Store(u16),
    /// Pushes a slot for a closure to capture. Unlike `Load`, it accepts an unassigned variable.
    Capture(u16),

    /// Moves a local variable into a cell on the heap, so that nested functions can share it.
    MakeCell(u16),
    /// Pushes the contents of the cell that a local slot refers to.
    LoadCell(u16),
    StoreCell(u16),
    LoadGlobal(GlobalIndex),
    StoreGlobal(GlobalIndex),
    /// Pushes this node.
    LoadSelf,
    /// Pushes a tuple of all nodes.
    LoadNodes,
    /// Pushes a tuple of all nodes except this one.
    LoadOthers,
    /// Pushes the size of a majority quorum.
    LoadMajority,
    GetAttribute(Symbol),
    /// Pops an object, then the value to store in its attribute.
    SetAttribute(Symbol),
    GetIndex,
    SetIndex,
    DeleteIndex,
    Slice,
    Binary(BinaryOp),
    /// Augmented assignment such as `+=`, which mutates a list, set or dict in place.
    InPlace(BinaryOp),
    Compare(CompareOp),
    Not,
    Negate,
    Jump(u32),
    JumpIfFalse(u32),
    /// If the truth value of the top of the stack equals `jump_if`, jumps and keeps it; otherwise
    /// pops it. Implements short-circuit evaluation.
    JumpOrPop {
        jump_if: bool,
        target: u32,
    },
    BuildList(u16),
    /// Pushes the empty list to which a generator expression appends its items.
    BuildGenerator,
    BuildTuple(u16),
    BuildSet(u16),
    BuildDict(u16),
    /// Pops a value and adds it to the list or set that lies below this many other values.
    Append(u16),
    /// Pops a value and a key, and inserts them into the dict that lies below this many other
    /// values.
    InsertPair(u16),
    /// Starts a loop by replacing the iterable with two values: a sequence and a position in it. If
    /// `consume` is set, nothing else refers to the iterable, so the loop may discard replies as it
    /// reads them.
    StartLoop {
        consume: bool,
    },
    /// Pushes the loop's next item. At the end, pops the loop's two values and jumps.
    NextItem(u32),
    /// Implements `next`: pops an iterator and pushes its next item, or jumps if it is exhausted.
    Advance(u32),
    Unpack(u16),
    /// Unpacks for a target such as `a, *rest, b`, given the number of names around the star.
    UnpackStarred {
        before: u16,
        after: u16,
    },
    /// Duplicates this many values at the top of the stack.
    Duplicate(u16),
    Pop(u16),
    /// Moves the top of the stack below this many other values.
    Rotate(u16),
    /// Calls a function. The operands are the argument count and an index into
    /// [`Program::keywords`] that names the trailing arguments.
    Call(u16, u16),
    /// Calls a local or remote method. The other operands are as for [`Instruction::Call`].
    CallMethod(Symbol, u16, u16),
    /// Calls a remote method without expecting replies.
    CallOneWay(Symbol, u16, u16),
    /// Blocks until a call to a single node has been answered, and replaces it with the reply.
    /// Leaves any other value unchanged.
    Await,
    Sleep,
    /// Like `Sleep`, for a duration in seconds instead of milliseconds.
    SleepSeconds,
    Return,
    /// Pops an exception, or an exception class, and raises it.
    Raise,
    /// Raises an assertion failure. The operand is true if a message is on the stack.
    AssertFailed(bool),
    /// Formats a value with the format specifier at this index of the constant pool.
    Format(u16),
    /// Concatenates this many values as strings.
    Concat(u16),
    /// Creates a closure. The operands are the function and the number of captured values.
    MakeClosure(FunctionIndex, u16),
}

/// The default value of a parameter.
#[derive(Clone, PartialEq, Debug)]
pub enum DefaultValue {
    Constant(Val),
    /// A hidden global, which is assigned when the definition is executed.
    Global(GlobalIndex),
    /// An index into the values that a closure has captured.
    Captured(u16),
}

/// An entry of a function's exception table.
#[derive(Clone, PartialEq, Debug)]
pub struct ExceptionHandler {
    /// The instructions that the handler protects.
    pub range: Range<u32>,
    /// The handler's first instruction, which finds the exception on the stack.
    pub target: u32,
    /// The number of operands that enclosing loops keep on the stack. Any others are discarded.
    pub stack_size: u16,
}

/// A compiled function, method, lambda or module body.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CodeObject {
    pub name: Option<Symbol>,
    pub offset: SourceOffset,
    /// The parameters, excluding an implicit `self`.
    pub params: Vec<Symbol>,
    /// Default values of the trailing parameters.
    pub defaults: Vec<DefaultValue>,
    /// The number of trailing parameters that must be passed by name.
    pub keyword_only_count: usize,
    /// The index of the parameter `*args`, which gets a tuple of the remaining positional arguments.
    pub variadic_param: Option<usize>,
    /// Whether this is a method of the node class, whose slot 0 holds the node as an implicit `self`.
    pub is_node_method: bool,
    pub kind: MethodKind,
    /// The name of each local variable slot; `None` for compiler temporaries.
    pub slots: Vec<Option<Symbol>>,
    pub ops: Vec<Instruction>,
    /// The source offset of each instruction.
    pub offsets: Vec<SourceOffset>,
    /// For each instruction, a bit mask of the slots that are live before it. Covers the first 64
    /// slots.
    pub live_slots: Vec<u64>,
    /// The exception table, with inner handlers before the ones that enclose them.
    pub handlers: Vec<ExceptionHandler>,
}

impl CodeObject {
    /// Runs live-variable analysis, a backward dataflow pass iterated to a fixed point.
    pub(crate) fn compute_liveness(&mut self) {
        self.live_slots = vec![0; self.ops.len() + 1];
        let handlers: Vec<Option<u32>> = (0..self.ops.len() as u32)
            .map(|pc| Some(self.handler_at(pc)?.target))
            .collect();
        let mut changed = true;
        while changed {
            changed = false;
            for (pc, handler) in handlers.iter().enumerate().rev() {
                let live =
                    self.live_at(pc) | handler.map_or(0, |target| self.live_slots[target as usize]);
                changed |= live != self.live_slots[pc];
                self.live_slots[pc] = live;
            }
        }
    }

    /// Returns the innermost handler that protects the instruction at `pc`.
    pub(crate) fn handler_at(&self, pc: u32) -> Option<&ExceptionHandler> {
        self.handlers
            .iter()
            .find(|handler| handler.range.contains(&pc))
    }

    fn live_at(&self, pc: usize) -> u64 {
        let bit = |slot: u16| 1u64.checked_shl(slot.into()).unwrap_or(0);
        let next = self.live_slots[pc + 1];
        match self.ops[pc] {
            Instruction::Load(slot)
            | Instruction::Capture(slot)
            | Instruction::MakeCell(slot)
            | Instruction::LoadCell(slot)
            | Instruction::StoreCell(slot) => next | bit(slot),
            Instruction::Store(slot) => next & !bit(slot),
            Instruction::Jump(target) => self.live_slots[target as usize],
            Instruction::JumpIfFalse(target)
            | Instruction::JumpOrPop { target, .. }
            | Instruction::Advance(target)
            | Instruction::NextItem(target) => next | self.live_slots[target as usize],
            Instruction::Return | Instruction::Raise => 0,
            _ => next,
        }
    }
}

/// A compiled program.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Program {
    pub source: String,
    /// The symbol table.
    pub symbols: Vec<Rc<str>>,
    pub functions: Vec<CodeObject>,
    pub consts: Vec<Val>,
    /// The keyword argument names used by call sites. Entry 0 is the empty list.
    pub keywords: Vec<Vec<Symbol>>,
    pub classes: Vec<Class>,
    /// The methods of the node class, including inherited ones.
    pub methods: Vec<(Symbol, FunctionIndex)>,
    pub globals: Vec<Symbol>,
    /// The top-level statements, if any. They run before `__init__` and `start`.
    pub module: Option<FunctionIndex>,
    /// The offsets of the loops of those generator expressions that are evaluated as lists.
    pub eager_generators: Vec<SourceOffset>,

    /// The length of the first tuple expression that contains the value parameter of `write`, and
    /// the parameter's position in it. Used to find the client's value in stored tuples.
    pub value_position: Option<(usize, usize)>,
}

impl Program {
    pub fn resolve(&self, name: Symbol) -> &str {
        self.shared_name(name)
    }

    /// Like [`Self::resolve`], for a value that keeps the name and should not copy it.
    pub(crate) fn shared_name(&self, name: Symbol) -> &Rc<str> {
        &self.symbols[usize::from(name.0)]
    }

    pub fn symbol(&self, name: &str) -> Option<Symbol> {
        let index = self.symbols.iter().position(|symbol| **symbol == *name)?;
        Some(Symbol(index as u16))
    }

    pub fn method(&self, name: Symbol) -> Option<FunctionIndex> {
        let (_, code) = self
            .methods
            .iter()
            .find(|(method_name, _)| *method_name == name)?;
        Some(*code)
    }

    pub fn method_named(&self, name: &str) -> Option<FunctionIndex> {
        self.method(self.symbol(name)?)
    }

    pub(crate) fn code(&self, code: FunctionIndex) -> &CodeObject {
        &self.functions[code.index()]
    }

    /// Returns whether `method` may return `True`. The analysis is conservative: it only rules out
    /// methods that always return other constants.
    pub fn may_return_true(&self, method: FunctionIndex) -> bool {
        let ops = &self.code(method).ops;
        let is_jump_target = |pc: usize| {
            ops.iter().any(|op| match op {
                Instruction::Jump(target) | Instruction::JumpOrPop { target, .. } => {
                    *target as usize == pc
                }
                _ => false,
            })
        };
        (1..ops.len()).any(|pc| match (ops[pc - 1], ops[pc]) {
            (Instruction::LoadConst(constant), Instruction::Return) => {
                self.consts[usize::from(constant)] == Val::Bool(true) || is_jump_target(pc)
            }
            (_, op) => op == Instruction::Return,
        })
    }

    /// Returns whether the program refers to the named built-in function, such as `decide`.
    pub fn uses_builtin(&self, function: &str) -> bool {
        let function = BuiltinId::from_name(function).map(Val::Builtin);
        function.is_some_and(|function| self.consts.contains(&function))
    }

    /// Returns the 1-based line and column of a byte offset.
    pub fn line_column(&self, offset: u32) -> (usize, usize) {
        line_column(&self.source, offset)
    }
}

/// Returns the 1-based line and column of a byte offset in `source`.
pub fn line_column(source: &str, offset: u32) -> (usize, usize) {
    let before = &source[..source.floor_char_boundary(offset as usize)];
    let line = before.matches('\n').count() + 1;
    let start = before.rfind('\n').map_or(0, |end| end + 1);
    (line, before[start..].chars().count() + 1)
}
