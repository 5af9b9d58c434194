//! The bytecode builder for a single function.

use crate::ast::{SourceOffset, Symbol};
use crate::bytecode::{CodeObject, Instruction};

#[derive(Default)]
pub(crate) struct CodeBuilder {
    pub code: CodeObject,
    /// The variables in scope and their slots. Later entries shadow earlier ones.
    pub locals: Vec<(String, u16)>,
    /// The slots that hold a reference to a cell instead of the variable's value.
    pub cells: Vec<u16>,
    /// The enclosing statements that a jump may have to leave, innermost last.
    pub blocks: Vec<Block>,
    /// The slots of the exceptions that enclosing `except` clauses are handling, innermost last.
    pub handled_exceptions: Vec<u16>,
    pub kind: CodeKind,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum CodeKind {
    #[default]
    Function,
    /// The top-level code, whose variables are global.
    Module,
    /// The `__init__` of a helper class. It returns `self`, the result of calling the class.
    Constructor,
}

pub(crate) enum Block {
    Loop(LoopBlock),
    /// The code that a `finally` clause protects.
    Finally(FinallyBlock),
}

pub(crate) struct LoopBlock {
    /// The target of `continue`.
    pub head: u32,
    /// The `break` jumps that have to be patched to point past the loop.
    pub break_jumps: Vec<usize>,
    /// The number of values that the loop keeps on the stack, which `break` has to pop.
    pub stack_size: u16,
}

pub(crate) struct FinallyBlock {
    /// The slot that records which [`Exit`] to resume after the `finally` clause.
    pub exit_slot: u16,
    /// The slot that holds the return value or the exception meanwhile.
    pub value_slot: u16,
    /// The exits that occur in the protected code, each with its jump to the `finally` clause.
    pub exits: Vec<(Exit, usize)>,
}

/// A way to leave a block early. `Return` and `Raise` take their operand from the stack.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Exit {
    Break,
    Continue,
    Return,
    Raise,
}

impl CodeBuilder {
    pub(crate) fn emit(&mut self, offset: SourceOffset, op: Instruction) {
        self.code.ops.push(op);
        self.code.offsets.push(offset);
    }

    /// Emits a forward jump and returns its index, to be passed to [`CodeBuilder::patch_jump`].
    pub(crate) fn emit_jump(&mut self, offset: SourceOffset, op: Instruction) -> usize {
        self.emit(offset, op);
        self.code.ops.len() - 1
    }

    /// Returns the index of the next instruction to be emitted.
    pub(crate) fn next_pc(&self) -> u32 {
        self.code.ops.len() as u32
    }

    /// Points an earlier jump at the next instruction to be emitted.
    pub(crate) fn patch_jump(&mut self, jump: usize) {
        let next_pc = self.next_pc();
        match &mut self.code.ops[jump] {
            Instruction::Jump(target)
            | Instruction::JumpIfFalse(target)
            | Instruction::NextItem(target)
            | Instruction::Advance(target)
            | Instruction::JumpOrPop { target, .. } => {
                *target = next_pc;
            }
            other => unreachable!("{other:?} is not a jump"),
        }
    }

    pub(crate) fn add_slot(&mut self, name: Option<Symbol>) -> u16 {
        self.code.slots.push(name);
        self.code.slots.len() as u16 - 1
    }

    /// Emits code that moves the variable in `slot` into a new cell.
    pub(crate) fn make_cell(&mut self, offset: SourceOffset, slot: u16) {
        self.cells.push(slot);
        self.emit(offset, Instruction::MakeCell(slot));
    }

    pub(crate) fn find_local(&self, name: &str) -> Option<u16> {
        let (_, slot) = self.locals.iter().rev().find(|(local, _)| local == name)?;
        Some(*slot)
    }

    /// Returns the number of values that the enclosing loops keep on the stack.
    pub(crate) fn stack_size(&self) -> u16 {
        let sizes = self.blocks.iter().map(|block| match block {
            Block::Loop(block) => block.stack_size,
            Block::Finally(_) => 0,
        });
        sizes.sum()
    }

    /// Pushes the result of a `return` without a value.
    pub(crate) fn emit_default_result(&mut self, offset: SourceOffset) {
        // Slot 0 of a constructor is `self`, and constant 0 is always `None`.
        let op = match self.kind {
            CodeKind::Constructor if self.cells.contains(&0) => Instruction::LoadCell(0),
            CodeKind::Constructor => Instruction::Load(0),
            CodeKind::Function | CodeKind::Module => Instruction::LoadConst(0),
        };
        self.emit(offset, op);
    }

    /// Appends an implicit `return` and returns the function.
    pub(crate) fn finish(mut self, name: Symbol, offset: SourceOffset) -> CodeObject {
        let last_offset = self.code.offsets.last().copied().unwrap_or(offset);
        self.emit_default_result(last_offset);
        self.emit(last_offset, Instruction::Return);
        self.code.name = Some(name);
        self.code.offset = offset;
        self.code
    }
}
